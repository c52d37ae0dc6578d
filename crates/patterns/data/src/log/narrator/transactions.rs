//! Why a transaction ends, and which producers are fenced.

use super::records::{Records, TITLE};
use crate::log::protocol::disk::{Phase, Transaction};
use crate::log::protocol::{self, Msg, Timer};
use crate::log::{Config, Op};
use crate::narration::Once;
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{finished_exchange, has_drifted};

#[derive(Default)]
pub(super) struct Transactions {
    /// The state of each transactional id after the last step.
    states: OrderedMap<u32, Transaction>,
    /// How many a late request has ended against the will of their producers.
    spoiled: u64,
    once: Once,
}

impl Transactions {
    pub(super) fn step(&mut self, config: &Config, records: &Records, world: &World<Msg>, step: &mut Step) {
        let coordinator = config.coordinator();
        if !world.changed().contains(&coordinator) {
            return;
        }
        let states = &world.node(coordinator).disk().transactions;
        let before = std::mem::replace(&mut self.states, states.clone());
        let Some((_, exchange)) = finished_exchange(world).filter(|(node, _)| *node == coordinator) else { return };
        for (id, new) in states {
            if let Some(old) = before.get(id) {
                self.tell(records, &exchange.input, has_drifted(world, coordinator), old, new, step);
            }
        }
        for (producer, message) in exchange.sent() {
            if let Msg::Fenced { .. } = message {
                let sentence =
                    text!("The coordinator fences {producer}, because a newer session has its transactional id.");
                self.once.key(world, step, sentence);
            }
        }
    }

    fn tell(
        &mut self,
        records: &Records,
        input: &Input<Msg>,
        is_clock_wrong: bool,
        old: &Transaction,
        new: &Transaction,
        step: &mut Step,
    ) {
        let producer = old.owner;
        if new.owner != producer {
            step.key(text!("{} takes over the transactional id of {producer}.", new.owner));
        }
        if (old.phase, new.phase) != (Phase::Open, Phase::Decided) {
            return;
        }
        match input {
            Input::Timer(Timer::Transaction(_)) if is_clock_wrong => {
                step.key(text!("By its own clock, the coordinator finds that the transaction of {producer} has been open for too long. It aborts it."));
            }
            Input::Timer(Timer::Transaction(_)) => {
                step.key(text!(
                    "The transaction of {producer} has been open for too long, so the coordinator aborts it."
                ));
            }
            Input::Message { message: Msg::Transact { step: protocol::Step::End { epoch, .. }, .. }, .. } => {
                match (*epoch == old.epoch, new.commit) {
                    (true, true) => step.routine(text!("The coordinator commits the transaction of {producer}.")),
                    (true, false) => step.routine(text!("The coordinator aborts a transaction, as {producer} asks.")),
                    (false, _) => self.tell_late_end(records, new, step),
                }
            }
            _ => step.key(text!("The coordinator aborts the transaction that {producer} has left open.")),
        }
    }

    /// A request that was meant for an earlier transaction has ended this one. By luck that may be what the producer wanted.
    fn tell_late_end(&mut self, records: &Records, transaction: &Transaction, step: &mut Step) {
        let producer = transaction.owner;
        let sentence = match (records.oldest_of(producer), transaction.commit) {
            (Some((Op::Send { .. }, false)), true) => {
                text!("A late request for an earlier transaction commits one that {producer} has not fully written.")
            }
            (Some((Op::Abort { .. }, _)), true) => {
                text!("A late request for an earlier transaction commits one that {producer} wants to abort.")
            }
            (Some((Op::Send { .. }, _)), false) => {
                text!("A late request for an earlier transaction aborts one that {producer} wants to commit.")
            }
            _ => {
                return step.key(text!("A late request for an earlier transaction ends the open one of {producer}."));
            }
        };
        step.harm(sentence);
        self.spoiled += 1;
        step.show(TITLE, "transactions", vec![Cell::new(text!("{} ended wrongly", self.spoiled), Ink::Wrong)]);
    }
}
