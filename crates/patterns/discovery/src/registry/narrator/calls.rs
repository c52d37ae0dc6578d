//! Calls that fail. The same failure repeats many times a second, so it is told once and then only counted.

use super::{CALLS, Fate, fate};
use crate::registry::client::Client;
use crate::registry::counters::{EJECTIONS, FAILED_CALLS, RELISTS};
use crate::registry::instance::Instance;
use crate::registry::message::{Answer, Msg, Timer};
use crate::registry::name::Occupant;
use faultlab_core::actor::Exchange;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

/// After so many calls in a row are served, an outage of a client is over.
const RECOVERY: u32 = 10;

#[derive(Default)]
struct Caller {
    /// The instance that it called last, and whether it had marked its list as old.
    picked: Option<(Occupant, bool)>,
    /// What was told about its present outage.
    outage: OrderedSet<&'static str>,
    served_in_a_row: u32,
    avoided: OrderedSet<Occupant>,
}

#[derive(Default)]
pub(super) struct Calls {
    callers: OrderedMap<NodeId, Caller>,
    /// The instances to which a failed attempt was told.
    told: OrderedSet<(Occupant, Fate)>,
    totals: OrderedMap<&'static str, u64>,
}

impl Calls {
    pub(super) fn follow(
        &mut self,
        node: NodeId,
        client: &Client,
        exchange: Option<&Exchange<Msg>>,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        // The step in which an attempt fails also picks the next instance.
        let picked = client.picked().last;
        let before = std::mem::replace(&mut self.callers.entry(node).or_default().picked, picked);
        let Some(exchange) = exchange else { return };
        if let Some((called, _)) = before.filter(|_| exchange.has_counted(FAILED_CALLS)) {
            // A new instance at the address answers like the old one, so only a refusal is due to the replacement.
            let callee = match world.actor::<Instance>(called.address) {
                Some(instance) if exchange.fired(Timer::Call) => Occupant { boot: instance.boot(), ..called },
                _ => called,
            };
            self.tell_attempt(node, callee, fate(callee, world), step);
            if exchange.has_counted(EJECTIONS) && self.callers.entry(node).or_default().avoided.insert(called) {
                step.key(text!("{node} avoids {} for a while, because its calls there fail.", called.address));
            }
        }
        if let (Some((_, false)), Some((_, true))) = (before, picked) {
            step.key(text!("{node} goes on calling with its last list, which may be out of date."));
        }
        if exchange.has_counted(RELISTS) {
            step.key(text!("{node} cannot continue its watch, and asks for the whole list."));
        }
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(answer), .. } = event {
                self.tell_answer(node, client, *answer, exchange, step);
            }
        }
    }

    fn count(&mut self, row: &'static str, step: &mut Step) {
        let total = self.totals.entry(row).or_default();
        *total += 1;
        let text = if *total == 1 { text!("once") } else { text!("{total} times") };
        step.show(CALLS, row, vec![Cell::new(text, Ink::Wrong)]);
    }

    fn tell_attempt(&mut self, node: NodeId, called: Occupant, fate: Fate, step: &mut Step) {
        match fate {
            Fate::Dead | Fate::Replaced => self.count("to a dead instance", step),
            Fate::Hangs => self.count("to a hung instance", step),
            Fate::Runs | Fate::Paused => {}
        }
        if !self.told.insert((called, fate)) {
            return;
        }
        let address = called.address;
        match fate {
            Fate::Dead => step.harm(text!(
                "{node} calls {address} and gets no answer: {address} is dead, but was still on its list."
            )),
            Fate::Replaced => step.harm(text!(
                "{node} calls {address} in vain: the instance on its list is dead, and a new one has that address."
            )),
            Fate::Hangs => step.harm(text!("{node} calls {address}, which hangs, and gets no answer.")),
            Fate::Paused => step.key(text!("{node} calls {address}, which is paused, and gets no answer.")),
            Fate::Runs => {
                step.key(text!("An attempt of {node} to call {address} fails, although {address} is running."))
            }
        }
    }

    fn tell_answer(
        &mut self,
        node: NodeId,
        client: &Client,
        answer: Answer,
        exchange: &Exchange<Msg>,
        step: &mut Step,
    ) {
        let caller = self.callers.entry(node).or_default();
        let (row, sentence) = match answer {
            Answer::Served { service, .. } if service == client.service() => {
                caller.served_in_a_row = caller.served_in_a_row.saturating_add(1);
                if caller.served_in_a_row == RECOVERY && !caller.outage.is_empty() {
                    caller.outage.clear();
                    step.key(text!("The last {RECOVERY} calls of {node} were served."));
                }
                return;
            }
            Answer::Served { by, .. } => (
                "wrong service",
                text!(
                    "Another service now has the address of {}, and carries out a call of {node} that was not meant for it.",
                    by.address
                ),
            ),
            // All runs begin with empty lists.
            _ if !client.cache().knew() => {
                if caller.outage.insert("no list yet") {
                    step.key(text!("A call of {node} fails, because {node} has not learnt of any instance yet."));
                }
                return;
            }
            Answer::NobodyKnown if client.cache().is_empty() => {
                ("empty list", text!("A call of {node} fails, because its list is empty."))
            }
            Answer::NobodyKnown => {
                ("nobody ready", text!("A call of {node} fails, because no instance on its list is marked as ready."))
            }
            Answer::Failed if exchange.fired(Timer::Refresh) => (
                "no list",
                text!("A call of {node} fails, because {node} asks for the list before each call and gets none."),
            ),
            Answer::Failed => {
                ("all attempts failed", text!("A call of {node} fails, because all its attempts have failed."))
            }
        };
        caller.served_in_a_row = 0;
        if caller.outage.insert(row) {
            step.harm(sentence);
        }
        self.count(row, step);
    }
}
