//! A run in plain words: what the clocks show, and which IDs the clients get.

use super::generator::{Generator, millis};
use super::message::{Answer, Id, Msg};
use faultlab_core::actor::Input;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};
use std::collections::BTreeSet;

const GENERATORS: &str = "The generators at their latest requests";
const IDS: &str = "The latest ID of each client";

#[derive(Default)]
pub(super) struct Issues {
    seen: BTreeSet<Id>,
    /// The generators whose clocks were behind at their last requests.
    behind: BTreeSet<NodeId>,
}

fn follow_generator(behind: &mut BTreeSet<NodeId>, world: &World<Msg>, step: &mut Step) {
    let Some((node, exchange)) = finished_exchange(world) else { return };
    let Some(generator) = world.actor::<Generator>(node) else { return };
    let now = millis(world.local_clock(node));
    let last = generator.snowflake.last;
    let is_request = matches!(exchange.input, Input::Message { .. });
    if is_request || exchange.sent().next().is_some() {
        let clock = Cell::new(text!("clock {now}"), if now < last { Ink::Pending } else { Ink::Plain });
        step.show(GENERATORS, world.name(node), vec![clock, Cell::new(text!("last timestamp {last}"), Ink::Plain)]);
    }
    if now >= last {
        behind.remove(&node);
    } else if is_request {
        let sentence = text!("The clock of {node} shows {now}, which is behind its last timestamp, {last}.");
        if behind.insert(node) { step.key(sentence) } else { step.routine(sentence) }
    }
}

impl Narrator<Msg> for Issues {
    const TABLES: &[&str] = &[GENERATORS, IDS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        follow_generator(&mut self.behind, world, step);
        for event in world.history() {
            let HistoryEvent::Return { client, ret: Some(Answer::Id(id)), .. } = event else { continue };
            let is_new = self.seen.insert(*id);
            if is_new {
                step.routine(text!("{client} gets the ID {id}."));
            } else {
                step.harm(text!("{client} gets the ID {id}, which was issued before."));
            }
            let ink = if is_new { Ink::Done } else { Ink::Wrong };
            step.show(IDS, world.name(*client), vec![Cell::new(id.to_string(), ink)]);
        }
    }
}
