//! What servers do about replicas that are away, out of date or new.

use crate::keyspace::Key;
use crate::narration::Once;
use crate::quorum::message::Msg;
use crate::quorum::{Config, HINTS, JOINS, PURGED, READ_REPAIRS, UNAVAILABLE};
use faultlab_core::actor::Input;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::finished_exchange;

pub(super) fn tell(config: &Config, world: &World<Msg>, once: &mut Once, step: &mut Step) {
    let Some((node, exchange)) = finished_exchange(world) else { return };
    let mut sentences = Vec::new();
    if let Input::Message { from, message } = &exchange.input {
        sentences.extend(on_message(world, node, *from, message));
    }
    // The hints of a fallback node have a sentence of their own.
    if sentences.is_empty() && exchange.has_counted(HINTS) {
        let hints = &world.node(node).disk().hints;
        let has_hints = |home: &NodeId| hints.range((*home, Key(0))..=(*home, Key(u32::MAX))).next().is_some();
        let homes = config.servers().filter(has_hints);
        sentences.extend(homes.map(|home| text!("{node} keeps hints: writes that {home} has not confirmed.")));
    }
    if exchange.has_counted(UNAVAILABLE) {
        sentences.push(text!("{node} refuses a request, because it reaches too few replicas for a quorum."));
    }
    if exchange.has_counted(JOINS) {
        sentences.push(match node.0.checked_sub(config.nodes).and_then(|place| config.join.get(place as usize)) {
            Some(join) if !join.bootstrap => {
                text!("{node} joins the ring, and answers reads without copying its keys.")
            }
            _ => text!("{node} has copied its keys, and is now a full member of the ring."),
        });
    }
    for sentence in sentences {
        once.key(world, step, sentence);
    }
    if exchange.has_counted(READ_REPAIRS) {
        step.routine(text!("A read at {node} gets different answers, so {node} repairs the replicas that are behind."));
    }
    if exchange.has_counted(PURGED) {
        let sentence = text!("{node} purges a tombstone, and so forgets that the key was deleted.");
        once.key(world, step, sentence);
    }
}

fn on_message(world: &World<Msg>, node: NodeId, from: NodeId, message: &Msg) -> Option<Text> {
    Some(match message {
        Msg::Write { home, .. } if *home != node => {
            text!("{node} stores writes in place of {home}, as a fallback node that counts towards the quorum.")
        }
        Msg::Handoff(_) => text!("{from} delivers its hints: the writes that it has kept for {node}."),
        // Under load even healthy replicas differ for a moment.
        Msg::Transfer(_) if world.last_fault_change().is_some() => {
            text!("Anti-entropy finds that two replicas differ, and sends keys to {node}.")
        }
        _ => return None,
    })
}
