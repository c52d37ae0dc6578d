//! From a path of numbered steps to a schedule that the simulator can follow, and to lines that a person can read.

use super::state::Edge;
use super::tables::{Event, Input, Packet, Store};
use crate::violation::named;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::schedule::{Cue, Label, Labels, Schedule, Scheduled};

/// A run that breaks a property.
pub struct Witness {
    pub property: &'static str,
    /// Each step after the start of the nodes, in words.
    pub steps: Vec<String>,
    /// The steps after so many repeat for ever.
    pub repeats_after: Option<usize>,
    /// With the moments of the search, at which only timers take time.
    pub schedule: Schedule,
    /// For each event the length of its timer, if the clocks were stopped.
    waits: Vec<Span>,
}

impl Witness {
    /// The run along a path. If it ends in a cycle, the `stem` before that has so many steps.
    pub(super) fn of(store: &Store, property: &'static str, path: &[Edge], stem: Option<usize>) -> Self {
        let names = &store.bounds.names;
        let repeats_after = stem.map(|stem| stem - names.len());
        let mut witness = Self { property, steps: vec![], repeats_after, schedule: Schedule::default(), waits: vec![] };
        let (mut labels, mut in_flight) = (Labels::default(), Vec::<(Packet, Label)>::new());
        for (place, edge) in path.iter().enumerate() {
            let step = &store.transitions[edge.transition()];
            let (node, mut words) = (NodeId(step.node as u32), Vec::new());
            for event in &step.events {
                // Where any message may come again, all stay in flight. Only those that do come again are duplicates.
                let again = |later: &Edge| store.transitions[later.transition()].events[0].input == event.input;
                let duplicated = edge.is_duplicated() && (stem.is_some() || path[place + 1..].iter().any(again));
                let cue = cue(store, event, duplicated, &mut in_flight);
                words.extend(describe(store, event, duplicated));
                witness.waits.push(wait(store, event));
                witness.schedule.steps.push(Scheduled { at: step.now, node, cue, choices: event.choices.clone() });
            }
            let is_own = |packet: &Packet| (packet.from(), packet.to()) == (step.node, step.node);
            in_flight.retain(|(packet, _)| step.crashes == 0 || !is_own(packet));
            for (nth, packet) in step.sends.iter().enumerate() {
                let (kind, _) = store.subject.describe(&store.messages.values[packet.content()]);
                let label = labels.next(node, NodeId(packet.to() as u32), kind);
                in_flight.extend((nth >= step.sent_before_crash || !is_own(packet)).then_some((*packet, label)));
            }
            if place >= names.len() {
                let text = format!("{} {}", names[step.node], words.join(", "));
                witness.steps.push(named(&text, |node| names.get(node.index()).cloned()));
            }
            if stem == Some(place + 1) {
                witness.schedule.repeats_after = Some(witness.schedule.steps.len());
            }
        }
        if stem.is_some() {
            witness.schedule.timers_off = timers_off(store, path);
        }
        witness
    }

    /// The schedule with a gap between any two events, and with time for every timer.
    pub fn spread(&self, gap: Span) -> Schedule {
        let (mut schedule, mut delay) = (self.schedule.clone(), Span::ZERO);
        for (step, wait) in schedule.steps.iter_mut().zip(&self.waits) {
            step.at = step.at + delay + *wait;
            delay = delay + *wait + gap;
        }
        schedule
    }
}

/// The timers that are set at the end of a path and are turned off.
fn timers_off(store: &Store, path: &[Edge]) -> Vec<String> {
    let mut all = Vec::new();
    for (node, name) in store.bounds.names.iter().enumerate() {
        let mut steps = path.iter().map(|edge| &store.transitions[edge.transition()]);
        let Some(last) = steps.rfind(|step| step.node == node) else { continue };
        let local = &store.locals[last.target as usize];
        let off = local.prospects.timers.iter().zip(&local.budgets).filter(|(_, budget)| store.bounds.is_off(**budget));
        all.extend(off.map(|((timer, _), _)| format!("{name} {timer}")));
    }
    all
}

fn wait(store: &Store, event: &Event) -> Span {
    match event.input {
        Input::Timer(place) if !store.bounds.clocks_run => {
            store.locals[event.before as usize].prospects.timers[place as usize].1.since(Time::ZERO)
        }
        _ => Span::ZERO,
    }
}

fn cue(store: &Store, event: &Event, duplicated: bool, in_flight: &mut Vec<(Packet, Label)>) -> Cue {
    let prospects = &store.locals[event.before as usize].prospects;
    let mut label = |packet| {
        let place = in_flight.iter().position(|(sent, _)| *sent == packet).expect("the message was sent");
        if duplicated { in_flight[place].1.clone() } else { in_flight.remove(place).1 }
    };
    match event.input {
        Input::Start => Cue::Start,
        Input::Receive(packet) => Cue::Receive { message: label(packet), duplicated },
        Input::Lose(packet) => Cue::Lose(label(packet)),
        Input::Timer(place) => Cue::Timer(prospects.timers[place as usize].0.clone()),
        Input::Ask => Cue::Ask(prospects.operation.as_ref().map_or(0, |(number, _)| *number)),
        Input::Sync => Cue::Sync,
        Input::Crash => Cue::Crash,
    }
}

/// What the node does. A sync that is no step of its own goes without saying.
fn describe(store: &Store, event: &Event, duplicated: bool) -> Option<String> {
    let prospects = &store.locals[event.before as usize].prospects;
    let message = |packet: Packet| {
        let (_, text) = store.subject.describe(&store.messages.values[packet.content()]);
        format!("from {}: {text}", store.bounds.names[packet.from()])
    };
    let text = match event.input {
        Input::Start => "restarts".to_owned(),
        Input::Receive(packet) if duplicated => format!("receives a copy {}", message(packet)),
        Input::Receive(packet) => format!("receives {}", message(packet)),
        Input::Lose(packet) => format!("never receives {}", message(packet)),
        Input::Timer(place) => format!("handles its timer {}", prospects.timers[place as usize].0),
        Input::Ask => format!("begins {}", prospects.operation.as_ref()?.1),
        Input::Sync if store.bounds.syncs_at_once => return None,
        Input::Sync => "syncs".to_owned(),
        Input::Crash if prospects.awaits_sync => "crashes before the sync".to_owned(),
        Input::Crash => "crashes".to_owned(),
    };
    Some(if event.choices.is_empty() { text } else { format!("{text} (choices {:?})", event.choices) })
}
