//! What producers, the broker and workers send to each other, and what they keep on their disks.

use faultlab_core::actor::{Context, Durable, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_scenario::kit::client::{self, Reply, Rpc};
use serde::Deserialize;

pub(super) const BROKER: NodeId = NodeId(0);

/// The broker numbers messages from 1, in the order in which it stores them.
pub(super) type MessageId = u64;

/// What happens when a worker processes a job. The broker never looks at it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub enum Kind {
    Good,
    /// The first delivery fails.
    Flaky,
    /// Every delivery fails.
    Poison,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Job {
    pub key: u32,
    pub kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A producer asks the broker to store a job. It repeats this under the same number until it is answered.
    Publish { request: u64, job: Job },
    /// The job is on the broker's disk.
    Stored { request: u64, id: MessageId },
    /// An idle worker asks for a message. The broker answers when it has one, as in a long poll.
    Receive,
    /// The broker lends a message to a worker. `delivery` counts from 1.
    Deliver { id: MessageId, job: Job, delivery: u32 },
    /// The worker has processed the message, and asks for the next.
    Ack { id: MessageId },
    /// The worker has failed to process the message, and asks for the next.
    Nack { id: MessageId },
    /// The worker is still at work on the message.
    Extend { id: MessageId },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// A producer has had no answer.
    Request(client::Timer),
    /// The visibility timeout or the retry delay of this message is over.
    Visible(MessageId),
    /// An idle worker asks again.
    Poll,
    /// A worker has come to the end of its job.
    Work,
    /// A worker extends the visibility timeout of its message.
    Extend,
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        Self::Request(timer)
    }
}

/// A message in the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    pub job: Job,
    pub deliveries: u32,
}

/// What survives a crash. A producer uses only `boots`, and a worker only `processed`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub queue: OrderedMap<MessageId, Entry>,
    /// Two indexes of `queue`, so that the backlog of a blocked key does not slow the broker down.
    by_key: OrderedSet<(u32, MessageId)>,
    pub first_of_each_key: OrderedSet<MessageId>,
    pub dead_letters: Vec<MessageId>,
    pub last_id: MessageId,
    /// The last request of each producer, and the message that it became.
    pub last_request: OrderedMap<NodeId, (u64, MessageId)>,
    pub boots: u32,
    pub processed: u64,
}

impl Disk {
    /// The messages with this key, the oldest first.
    pub fn with_key(&self, key: u32) -> impl Iterator<Item = MessageId> {
        self.by_key.range((key, 0)..=(key, MessageId::MAX)).map(|(_, id)| *id)
    }

    fn append(&mut self, id: MessageId, job: Job) {
        if self.with_key(job.key).next().is_none() {
            self.first_of_each_key.insert(id);
        }
        self.by_key.insert((job.key, id));
        self.queue.insert(id, Entry { job, deliveries: 0 });
    }

    fn remove(&mut self, id: MessageId) {
        let Some(Entry { job, .. }) = self.queue.remove(&id) else { return };
        self.by_key.remove(&(job.key, id));
        self.first_of_each_key.remove(&id);
        let first = self.with_key(job.key).next();
        self.first_of_each_key.extend(first);
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Boot,
    Store {
        id: MessageId,
        job: Job,
        producer: NodeId,
        request: u64,
    },
    CountDelivery(MessageId),
    Delete(MessageId),
    DeadLetter(MessageId),
    /// The effect of a job, at a worker.
    Process(MessageId),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match *write {
            Write::Boot => self.boots += 1,
            Write::Store { id, job, producer, request } => {
                self.append(id, job);
                self.last_request.insert(producer, (request, id));
                self.last_id = id;
            }
            Write::CountDelivery(id) => {
                if let Some(entry) = self.queue.get_mut(&id) {
                    entry.deliveries += 1;
                }
            }
            Write::Delete(id) => self.remove(id),
            Write::DeadLetter(id) => {
                self.remove(id);
                self.dead_letters.push(id);
            }
            Write::Process(_) => self.processed += 1,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Job;
    type Ret = Option<MessageId>;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Publish { .. } => "publish",
            Self::Stored { .. } => "stored",
            Self::Receive => "receive",
            Self::Deliver { .. } => "deliver",
            Self::Ack { .. } => "ack",
            Self::Nack { .. } => "nack",
            Self::Extend { .. } => "extend",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["publish", "stored", "receive", "deliver", "ack", "nack", "extend"]
    }

    fn is_work(timer: &Timer) -> bool {
        *timer == Timer::Work
    }
}

impl Rpc for Msg {
    const NO_ANSWER: Option<MessageId> = None;
    const REFUSED: Option<MessageId> = None;

    fn start(ctx: &mut Context<Self>) -> u32 {
        ctx.write(Write::Boot);
        ctx.disk().boots
    }

    fn request(request: u64, job: Job) -> Self {
        Self::Publish { request, job }
    }

    fn answer(self) -> Option<(u64, Reply<Option<MessageId>>)> {
        let Self::Stored { request, id } = self else { return None };
        Some((request, Reply::Done(Some(id))))
    }
}
