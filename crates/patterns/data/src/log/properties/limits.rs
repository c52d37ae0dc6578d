//! Holds producers to their settings: how much they keep and send at once, and when they give up.

use crate::log::producer::Producer;
use crate::log::protocol::Msg;
use crate::log::{Answer, Config, Op};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::sim::fault::Action;
use faultlab_core::text;
use std::collections::VecDeque;
use std::sync::Arc;

const LIMITED: Property = Property::always(
    "producers-keep-their-limits",
    "A producer keeps to its buffer, batch size, window and linger, answers within the delivery timeout, and gives up no sooner",
    "These settings bound the memory of a producer and the time for which an application waits.",
);

const ASKED: Property = Property::always(
    "aborts-have-a-reason",
    "A transaction is aborted only if its producer asks for that, times out or is replaced",
    "A late request to abort one transaction must not discard the records of the next.",
);

/// The flaw of an operation that is given up too soon.
const EARLY: &str = "before any timeout";

/// Covers the rounding of clocks that drift.
const SLACK: Span = Span::from_micros(10);

pub(super) struct Limits {
    config: Arc<Config>,
    /// The open operations of each producer.
    producers: Vec<VecDeque<Asked>>,
}

struct Asked {
    id: OpId,
    op: Op,
    at: LocalTime,
    /// How many operations were open then.
    behind: u32,
}

impl Limits {
    pub(super) fn new(config: &Arc<Config>, producers: u32) -> Self {
        Self { config: config.clone(), producers: (0..producers).map(|_| VecDeque::new()).collect() }
    }

    /// An operation that was `alone` had no others to fill its batch.
    fn flaw(&self, asked: &Asked, answer: Answer, took: Span, alone: bool) -> Option<&'static str> {
        let (config, gave_up) = (&self.config, matches!(answer, Answer::Failed | Answer::Unknown));
        if asked.behind >= config.buffer {
            return (answer != Answer::Failed).then_some("although the buffer was full");
        }
        // The clock of the coordinator may run four times as fast as that of the producer.
        let expired = config.transactions && took.times(4) >= config.transaction_timeout;
        let aborted = expired && matches!((asked.op, answer), (Op::Send { .. }, Answer::Failed));
        let shares_id = config.transactional_ids.is_some_and(|ids| (ids as usize) < self.producers.len());
        let lingers = alone && asked.op.keys().len() < config.batch_size as usize;
        if took > config.delivery_timeout + SLACK {
            Some("which is more than the delivery timeout")
        } else if gave_up {
            (took + SLACK < config.delivery_timeout && !aborted && !shares_id).then_some(EARLY)
        } else {
            (lingers && took + SLACK < config.linger && answer != Answer::Aborted)
                .then_some("without waiting for its batch to fill")
        }
    }

    fn check_window(&self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        for batches in world.actor::<Producer>(node).into_iter().flat_map(Producer::in_flight) {
            let (count, size) = (batches.len(), batches.back().map_or(0, |batch| batch.records().len()));
            if count > self.config.max_in_flight as usize || size > self.config.batch_size as usize {
                let name = &world.info(node).name;
                findings
                    .violated(&LIMITED, text!("{name} has {count} batches in flight, the last with {size} records"));
            }
        }
    }
}

impl Monitor<Msg> for Limits {
    fn claims(&self) -> Vec<Property> {
        vec![LIMITED, ASKED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // New operations are the most frequent events, and a window that is too large outlasts them.
        let is_asked = matches!(world.history(), [HistoryEvent::Invoke { .. }]);
        for &node in world.acted().iter().filter(|_| !is_asked) {
            self.check_window(world, node, findings);
        }
        for event in world.history() {
            let (HistoryEvent::Invoke { id, client, .. } | HistoryEvent::Return { id, client, .. }) = *event;
            let (open, now) =
                (&mut self.producers[client.index() - self.config.producer(0).index()], world.steady_clock(client));
            match *event {
                HistoryEvent::Invoke { op, .. } => open.push_back(Asked { id, op, at: now, behind: open.len() as u32 }),
                HistoryEvent::Return { ret, .. } => {
                    let Some((asked, answer)) = open.remove(open.partition_point(|asked| asked.id < id)).zip(ret)
                    else {
                        continue;
                    };
                    // The time of a transaction begins when the one before it ends.
                    if let Some(next) = open.front_mut().filter(|next| self.config.transactions && next.id > id) {
                        next.at = now;
                    }
                    let (took, alone) = (now.since(asked.at), asked.behind == 0 && open.is_empty());
                    if let Some(flaw) = self.flaw(&asked, answer, took, alone).filter(|_| !was_paused(world, client)) {
                        // A transaction that fails early was aborted by the coordinator.
                        if self.config.transactions && flaw == EARLY && answer == Answer::Failed {
                            let text = text!("{id} is aborted after {took}, {flaw}, and it has not asked for that");
                            findings.violated(&ASKED, text);
                        } else {
                            findings.violated(&LIMITED, text!("{id} ends as {answer:?} after {took}, {flaw}"));
                        }
                    }
                }
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (client, open) in (0..).map(|place| self.config.producer(place)).zip(&self.producers) {
            let Some(Asked { id, at, .. }) = open.front() else { continue };
            if world.steady_clock(client).since(*at) > self.config.delivery_timeout + SLACK
                && !was_paused(world, client)
            {
                findings.violated(&LIMITED, text!("{id} is still open after its delivery timeout"));
            }
        }
    }
}

/// A producer that was paused is late through no fault of its own.
fn was_paused(world: &World<Msg>, producer: NodeId) -> bool {
    let mut pauses = world.faults().iter().enumerate().filter(|(_, fault)| matches!(fault.action, Action::Pause(_)));
    pauses.any(|(fault, _)| world.fault_targets(fault).iter().any(|nodes| nodes.contains(&producer)))
}
