//! What a queue promises: no loss, order within a key, and progress.

use super::Config;
use super::message::{BROKER, Kind, MessageId, Msg, Timer, Write};
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const NO_LOSS: Property = Property::always(
    "no-message-is-lost",
    "A stored message stays in the queue until a worker has processed it or it is a dead letter",
    "Its producer was told that the work will be done, and does not send it again.",
);
pub(super) const IN_ORDER: Property = Property::always(
    "each-key-keeps-its-order",
    "A message is first processed after all that were stored before it with its key, except dead letters",
    "If an old address is saved after the new one, the parcel goes to the wrong place.",
);
pub(super) const MOVES: Property = Property::always(
    "queue-moves-when-healthy",
    "While nothing goes wrong, the oldest message leaves the queue within a bound that follows from its deliveries",
    "A message that is retried for ever wastes workers, and blocks all messages that must follow it.",
);
const PROCESSED: Property = Property::sometimes(
    "a-message-is-processed",
    "A worker processes a message",
    "A queue that accepts nothing would satisfy all other properties.",
);

/// How many delays of messages and disks a delivery takes, with the request before it and the answer after it.
const STEPS: u64 = 10;

/// Compares what the broker has stored with what workers have done. Only confirmed writes count.
#[derive(Clone, Default, Hash)]
pub(super) struct Promises {
    /// The key of each message that is neither processed nor a dead letter.
    owed: OrderedMap<MessageId, u32>,
    /// Whether a message was stored while another of its key was owed. Otherwise there was no order to keep.
    has_shared_key: bool,
    /// The dead letters that no worker has processed, and how many others took effect.
    dead: OrderedSet<MessageId>,
    processed_dead: u64,
}

impl Promises {
    fn check_order(&mut self, id: MessageId, findings: &mut Findings) {
        findings.reached(&PROCESSED);
        self.processed_dead += u64::from(self.dead.remove(&id));
        // A message that is not owed is a duplicate or a dead letter, and may come at any time.
        let Some(key) = self.owed.remove(&id) else { return };
        let oldest = self.owed.iter().find(|(_, other_key)| **other_key == key);
        if let Some((older, _)) = oldest.filter(|(other, _)| **other < id) {
            findings.violated(&IN_ORDER, text!("m{id} was processed before m{older}, and both have key {key}"));
        }
    }
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        vec![NO_LOSS, IN_ORDER, PROCESSED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for write in world.changed().iter().flat_map(|node| world.became_confirmed(*node)) {
            match *write {
                Write::Store { id, job, .. } => {
                    self.has_shared_key = self.has_shared_key || self.owed.values().any(|key| *key == job.key);
                    self.owed.insert(id, job.key);
                    // A broker that has lost its disk uses the same numbers again.
                    self.dead.remove(&id);
                }
                Write::DeadLetter(id) if self.owed.remove(&id).is_some() => _ = self.dead.insert(id),
                // A worker has processed it, and its acknowledgement was lost or is late.
                Write::DeadLetter(_) => self.processed_dead += 1,
                Write::Delete(id) if self.owed.remove(&id).is_some() => {
                    findings.violated(&NO_LOSS, text!("the broker deleted m{id}, which no worker has processed"));
                }
                Write::Process(id) => self.check_order(id, findings),
                _ => {}
            }
        }
        let disk = world.confirmed(BROKER);
        // A wiped disk loses messages without a write.
        if world.rollbacks(BROKER) > 0
            && let Some(id) = self.owed.keys().find(|id| !disk.queue.contains_key(id))
        {
            findings.violated(&NO_LOSS, text!("the broker's disk lost m{id}, which no worker has processed"));
        }
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(Some(id)), .. } = event
                && *id > disk.last_id
            {
                findings.violated(&NO_LOSS, text!("the broker confirmed m{id}, which its disk has not synced"));
            }
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        if !self.has_shared_key {
            findings.untested(IN_ORDER.name, "no message was stored while another of its key was unprocessed");
        }
        if self.processed_dead > 0 {
            let text =
                format!("{} of the dead letters took effect all the same, perhaps out of order", self.processed_dead);
            findings.remark(Remark::new("Late work", text).with_counts([("processed", self.processed_dead)]));
        }
    }
}

/// Watches how long one message stays the oldest. The length of the backlog behind it does not matter.
pub(super) struct Progress {
    config: Config,
    oldest: Option<MessageId>,
    since: Time,
    /// When the last job ends that a fault has slowed down. It can outlast that fault.
    slow_until: Time,
}

impl Progress {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), oldest: None, since: Time::ZERO, slow_until: Time::ZERO }
    }

    fn bound(&self, world: &World<Msg>) -> Span {
        let config = &self.config;
        let extended = if config.extend_every.is_zero() { Span::ZERO } else { config.work.max };
        let hidden = extended + config.visibility_timeout + config.retry_delay;
        let wait_for_worker = config.work.max + config.request_timeout;
        let round = world.on_slowest_clock(hidden + wait_for_worker) + world.slowest().times(STEPS);
        // A message that can succeed needs two deliveries at most.
        let deliveries = if config.dead_letter_queue { config.max_deliveries } else { 2 };
        // One more round ends a delivery that a fault has spoilt.
        round.times(u64::from(deliveries) + 1)
    }
}

fn servers_are_up(world: &World<Msg>) -> bool {
    world.ids().all(|id| world.info(id).client || world.is_up(id))
}

impl Monitor<Msg> for Progress {
    fn claims(&self) -> Vec<Property> {
        vec![MOVES]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let oldest = world.confirmed(BROKER).queue.keys().next().copied();
        if oldest != self.oldest || !servers_are_up(world) {
            self.oldest = oldest;
            self.since = world.now();
        }
        for (timer, due) in world.acted().iter().flat_map(|node| world.timers(*node)) {
            if let Some(due) = due.filter(|due| timer == Timer::Work && *due > world.now() + self.config.work.max) {
                self.slow_until = self.slow_until.max(due);
            }
        }
        let (Some(id), Some(healthy_since)) = (oldest, world.fault_free_since()) else { return };
        let bound = self.bound(world);
        if world.now() > self.since.max(healthy_since).max(self.slow_until) + bound {
            findings.violated(&MOVES, text!("m{id} has been the oldest message for over {bound} without a fault"));
            self.since = world.now();
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let has_poison = !self.config.dead_letter_queue
            && world.confirmed(BROKER).queue.values().any(|entry| entry.job.kind == Kind::Poison);
        let is_short = world.longest_fault_free() < self.bound(world);
        if is_short && world.fault_free_since().is_none() {
            findings.untested(MOVES.name, "a fault lasted until the end, and even a wrong clock counts as one");
        } else if has_poison && servers_are_up(world) {
            findings.untested(MOVES.name, "the run ended while a message that always fails was in the queue");
        } else if is_short || self.slow_until > world.now() {
            findings.untested(MOVES.name, "no healthy period was long enough for its bound");
        }
    }
}
