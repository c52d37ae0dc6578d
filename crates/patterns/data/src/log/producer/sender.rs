//! Collects records into batches, and repeats each batch until a leader acknowledges it.

use crate::log::protocol::metadata::{Metadata, Routes};
use crate::log::protocol::records::{Batch, BatchId, Body, Record};
use crate::log::protocol::{Epoch, Error, Msg, Offset, Partition, Timer};
use crate::log::{ACKNOWLEDGED, Acks, Config, Op, RETRIES};
use faultlab_core::actor::{Context, OpId};
use std::collections::VecDeque;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Sender {
    config: Arc<Config>,
    pub(super) routes: Routes,
    producer: u32,
    epoch: Option<Epoch>,
    queues: Vec<Queue>,
    /// Batches that need nothing more, with their offsets if they were acknowledged. The producer takes them from here.
    pub(super) done: Vec<(Batch, Option<Offset>)>,
}

/// What is on its way to one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Queue {
    unsent: VecDeque<Record>,
    /// Whether the unsent records still wait for others to fill their batch.
    lingers: bool,
    sequence: u32,
    in_flight: VecDeque<Batch>,
    /// The first batch that reached the leader before an earlier one. It is repeated when that one is acknowledged.
    early: Option<u32>,
    /// Whether the retry timer runs.
    watched: bool,
}

impl Queue {
    /// The window begins at the oldest open batch, because the leader must still remember that one.
    fn can_send(&self, config: &Config) -> bool {
        let room =
            self.in_flight.front().is_none_or(|oldest| self.sequence - oldest.id.sequence < config.max_in_flight);
        let needed = if self.lingers { config.batch_size as usize } else { 1 };
        room && self.unsent.len() >= needed
    }
}

impl Sender {
    pub(super) fn new(config: &Arc<Config>, producer: u32) -> Self {
        let queues = vec![Queue::default(); config.partitions as usize];
        Self { config: config.clone(), routes: Routes::new(config), producer, epoch: None, queues, done: Vec::new() }
    }

    pub(super) fn epoch(&self) -> Option<Epoch> {
        self.epoch
    }

    /// Drops all batches. Sequence numbers begin with 0 in each epoch.
    pub(super) fn reset(&mut self, epoch: Option<Epoch>) {
        self.epoch = epoch;
        self.queues.fill(Queue::default());
    }

    pub(super) fn submit(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        for key in op.keys() {
            let partition = self.config.partition_of(key);
            let queue = &mut self.queues[partition as usize];
            if queue.unsent.is_empty() && !self.config.linger.is_zero() {
                queue.lingers = true;
                ctx.arm(Timer::Linger(partition), self.config.linger);
            }
            queue.unsent.push_back(Record { op: id, key });
        }
        for key in op.keys().take(self.queues.len()) {
            self.drain(self.config.partition_of(key), ctx);
        }
    }

    /// Takes back the unsent records of the oldest operation, and returns how many they were.
    pub(super) fn withdraw(&mut self, op: OpId) -> usize {
        let withdraw =
            |Queue { unsent, .. }: &mut Queue| unsent.drain(..unsent.partition_point(|record| record.op == op)).count();
        self.queues.iter_mut().map(withdraw).sum()
    }

    /// Sends as many new batches as the window allows.
    fn drain(&mut self, partition: Partition, ctx: &mut Context<Msg>) {
        let Some(epoch) = self.epoch else { return };
        let queue = &mut self.queues[partition as usize];
        while queue.can_send(&self.config) {
            let size = queue.unsent.len().min(self.config.batch_size as usize);
            let id = BatchId { producer: self.producer, epoch, sequence: queue.sequence };
            let batch = Batch { id, body: Body::Records(queue.unsent.drain(..size).collect()) };
            queue.sequence += 1;
            let oldest = queue.in_flight.is_empty();
            self.routes.send(partition, Msg::Produce { partition, batch: batch.clone(), oldest }, ctx);
            match self.config.acks {
                Acks::None => self.done.push((batch, None)),
                Acks::Leader | Acks::All => queue.in_flight.push_back(batch),
            }
            if !std::mem::replace(&mut queue.watched, true) {
                ctx.arm(Timer::Retry(partition), self.config.request_timeout);
            }
        }
    }

    /// Sends the batches in flight again, in their order.
    fn repeat(&mut self, partition: Partition, ctx: &mut Context<Msg>) {
        let queue = &mut self.queues[partition as usize];
        queue.early = None;
        for (place, batch) in queue.in_flight.iter().enumerate() {
            self.routes.send(partition, Msg::Produce { partition, batch: batch.clone(), oldest: place == 0 }, ctx);
        }
        self.watch(partition, ctx);
    }

    /// Restarts the timeout of the batches in flight.
    fn watch(&mut self, partition: Partition, ctx: &mut Context<Msg>) {
        let queue = &mut self.queues[partition as usize];
        queue.watched = !queue.in_flight.is_empty();
        match (queue.watched, self.routes.leader(partition)) {
            (true, Some(_)) => ctx.arm(Timer::Retry(partition), self.config.request_timeout),
            (true, None) => ctx.arm(Timer::Retry(partition), self.config.retry_backoff),
            (false, _) => ctx.disarm(Timer::Retry(partition)),
        }
    }

    pub(super) fn on_produced(
        &mut self,
        partition: Partition,
        id: BatchId,
        result: Result<Offset, Error>,
        ctx: &mut Context<Msg>,
    ) {
        let queue = &mut self.queues[partition as usize];
        let Some(place) = queue.in_flight.iter().position(|batch| batch.id == id) else { return };
        match result {
            Ok(offset) => {
                ctx.count(ACKNOWLEDGED, queue.in_flight[place].records().len() as u64);
                self.done.extend(queue.in_flight.remove(place).map(|batch| (batch, Some(offset))));
                self.watch(partition, ctx);
            }
            Err(Error::OutOfOrder) => {
                queue.early = Some(queue.early.map_or(id.sequence, |early| early.min(id.sequence)))
            }
            Err(_) => ctx.arm(Timer::Retry(partition), self.config.retry_backoff),
        }
        let Queue { early, in_flight, .. } = &self.queues[partition as usize];
        if early.is_some_and(|early| in_flight.front().is_none_or(|oldest| early <= oldest.id.sequence)) {
            self.repeat(partition, ctx);
        }
        self.drain(partition, ctx);
    }

    pub(super) fn on_metadata(&mut self, metadata: Arc<Metadata>, ctx: &mut Context<Msg>) {
        for partition in self.routes.learn(metadata).iter() {
            self.repeat(partition, ctx);
        }
    }

    pub(super) fn on_linger(&mut self, partition: Partition, ctx: &mut Context<Msg>) {
        self.queues[partition as usize].lingers = false;
        self.drain(partition, ctx);
    }

    /// A producer that waits for no acknowledgements has nothing to repeat, but it learns of new leaders here too.
    pub(super) fn on_retry(&mut self, partition: Partition, ctx: &mut Context<Msg>) {
        ctx.count(RETRIES, u64::from(!self.queues[partition as usize].in_flight.is_empty()));
        self.routes.refresh(ctx);
        self.repeat(partition, ctx);
    }

    pub(super) fn in_flight(&self) -> impl Iterator<Item = &VecDeque<Batch>> {
        self.queues.iter().map(|queue| &queue.in_flight)
    }
}
