//! Examines operations that fail in a fault-free period: the client must have tried, and a server that runs must have answered.
//!
//! The counts are those of all clients together. So a mistake shows when the other clients wait too, as they do in an outage.

use super::{Promises, STEPS, all_up};
use crate::keyspace::{Answer, Op};
use crate::replication::{REFUSALS, Replicated};
use faultlab_check::{Findings, GoodPath, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Counter, OpId};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const PERSIST: Property = Property::always(
    "clients-keep-trying",
    "A client repeats a read or a refused write until its deadline",
    "Otherwise the operation fails although the outage has ended in time.",
);
pub(super) const ANSWER: Property = Property::always(
    "servers-refuse-explicitly",
    "While all servers run and nothing goes wrong, a write is executed, redirected or refused",
    "A client cannot repeat a write that got no answer, because it may have been executed.",
);

/// How many requests were sent so far, and how many were refused or redirected.
struct Counts {
    requests: u64,
    declined: u64,
}

#[derive(Default)]
pub(super) struct Attempts {
    retry: Span,
    declined: &'static [Counter],
    open: OrderedMap<OpId, (Op, Counts)>,
    refusals: u64,
    /// How many requests had been sent when an operation was last refused.
    refused: OrderedMap<OpId, u64>,
}

impl Attempts {
    pub(super) fn new(promises: &Promises) -> Self {
        Self { retry: promises.retry, declined: promises.declined, ..Self::default() }
    }

    fn counts<P: Replicated>(&self, world: &World<P>) -> Counts {
        let declined = self.declined.iter().map(|counter| world.stats().note(counter.name)).sum();
        Counts { requests: GoodPath::sent(world.stats(), "request"), declined }
    }

    /// Notes a refusal that has just reached a client with only one open operation.
    pub(super) fn note_refusal<P: Replicated>(&mut self, world: &World<P>) {
        let Some(client) = world.acted().iter().find(|node| world.info(**node).client) else { return };
        if std::mem::replace(&mut self.refusals, world.stats().note(REFUSALS.name)) == self.refusals {
            return;
        }
        let mut open = world.open_ops().filter(|(node, _)| node == client);
        if let (Some((_, id)), None) = (open.next(), open.next()) {
            self.refused.insert(id, self.counts(world).requests);
        }
    }

    pub(super) fn observe<P: Replicated>(
        &mut self,
        world: &World<P>,
        event: &HistoryEvent<P>,
        was_executed: impl Fn(Op) -> bool,
        findings: &mut Findings,
    ) {
        if let HistoryEvent::Invoke { id, op, .. } = event {
            self.open.insert(*id, (*op, self.counts(world)));
        }
        let HistoryEvent::Return { id, client, ret, invoked, .. } = event else { return };
        let refused = self.refused.remove(id);
        let (Some((op, before)), Some(answer @ (Answer::Refused | Answer::TimedOut))) = (self.open.remove(id), ret)
        else {
            return;
        };
        if world.fault_free_since().is_none_or(|since| since >= *invoked) {
            return;
        }
        let (name, after) = (&world.info(*client).name, self.counts(world));
        let (waited, attempt) = (world.now().since(*invoked), self.retry + world.slowest().times(STEPS));
        if *answer == Answer::Refused || op.written().is_none() {
            let repeats = after.requests - before.requests;
            if waited > attempt.times(repeats + 2) {
                findings
                    .violated(&PERSIST, text!("{name} gave up `{op}` after {waited} and at most {repeats} retries"));
            }
        } else if refused == Some(after.requests) {
            findings.violated(&PERSIST, text!("`{op}` was refused, and {name} went on waiting for an answer"));
        } else if waited > attempt && all_up(world) && after.declined == before.declined && !was_executed(op) {
            findings.violated(&ANSWER, text!("no server executed `{op}`, and {name} got no answer in {waited}"));
        }
    }
}
