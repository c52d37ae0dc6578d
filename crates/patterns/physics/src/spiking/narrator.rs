//! A run in plain words: where spikes are lost, who waits for whom, and when the result goes wrong.

use super::message::{Msg, Timer};
use super::processor::Core;
use super::reference::Reference;
use super::{Config, DROPPED, EARLY, LATE};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange};

/// What happens to a node again and again once it has begun, and so is told only the first time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Condition {
    Overflows,
    IsLate,
    IsEarly,
    Asks,
    HoldsUp,
    FiresWrongly,
}

/// When a core last went on after a wait, and for whom it waits now, since when.
#[derive(Default)]
struct Pace {
    resumed: Time,
    waiting: Option<(NodeId, Time)>,
    /// Its longest wait that has been told.
    longest: Span,
}

pub(super) struct Story {
    reference: Reference,
    paces: OrderedMap<NodeId, Pace>,
    told: OrderedSet<(NodeId, Condition)>,
}

impl Story {
    pub(super) fn new(config: &Config) -> Self {
        Self { reference: Reference::new(config), paces: OrderedMap::new(), told: OrderedSet::new() }
    }

    fn tell_drops(&mut self, node: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        let Input::Message { message: Msg::Spikes { core, .. }, .. } = exchange.input else { return };
        let source = NodeId(core as u32);
        if exchange.has_counted(DROPPED) && self.told.insert((node, Condition::Overflows)) {
            step.key(text!("The queue of {node} is full, so it drops spikes of {source}."));
        } else if exchange.has_counted(LATE) && self.told.insert((source, Condition::IsLate)) {
            step.key(text!("Spikes of {source} reach {node} after the step in which they were due, so it drops them."));
        } else if exchange.has_counted(EARLY) && self.told.insert((node, Condition::IsEarly)) {
            step.key(text!("{node} is so far behind {source} that it cannot store its spikes, and drops them."));
        }
    }

    fn follow_pace(&mut self, node: NodeId, core: &Core, now: Time, step: &mut Step) {
        let pace = self.paces.entry(node).or_default();
        match (core.awaited(), pace.waiting) {
            (Some(source), waiting) => pace.waiting = Some((source, waiting.map_or(now, |(_, since)| since))),
            (None, Some((source, since))) => {
                let waited = now.since(since);
                // Every barrier takes a moment. It matters when a core waits longer than it works.
                let matters = waited > since.since(pace.resumed) && waited > pace.longest / 2;
                let is_record = waited > pace.longest.times(3) / 2;
                if matters && (self.told.insert((source, Condition::HoldsUp)) || is_record) {
                    pace.longest = pace.longest.max(waited);
                    let waited = Span::from_micros(waited.as_nanos().div_ceil(1_000));
                    step.key(text!(
                        "{node} could not go on for {waited}, because it had to wait for the spikes of {source}."
                    ));
                }
                pace.resumed = now;
                pace.waiting = None;
            }
            (None, None) => {}
        }
    }

    fn check_spikes(&mut self, node: NodeId, core: &Core, step: &mut Step) {
        let Some(fired) = core.log().last() else { return };
        let number = core.step() - 1;
        if !self.told.contains(&(node, Condition::FiresWrongly))
            && *fired.0 != *self.reference.fired(number, core.range())
        {
            self.told.insert((node, Condition::FiresWrongly));
            step.trouble(node, Some("fires wrong spikes"));
            step.harm(text!("The result is wrong: in step {number}, {node} fires other spikes than the same network does on a single core."));
        }
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        // A paused core is held up by its pause, and not by another core.
        if world.has_fault_changed() {
            for (_, pace) in self.paces.iter_mut().filter(|(node, _)| world.is_paused(**node)) {
                pace.waiting = None;
            }
        }
        let Some((node, exchange)) = finished_exchange(world) else { return };
        self.tell_drops(node, exchange, step);
        let Some(core) = world.actor::<Core>(node) else { return };
        match exchange.input {
            Input::Start if world.incarnation(node) > 0 => {
                self.paces.insert(node, Pace { resumed: world.now(), ..Pace::default() });
                self.told.remove(&(node, Condition::FiresWrongly));
                step.trouble(node, None::<&str>);
                step.key(text!("{node} restarts, and computes everything again from step 0."));
            }
            Input::Timer(Timer::Step) => self.check_spikes(node, core, step),
            Input::Timer(Timer::Retry) => {
                if let Some(source) = core.awaited().filter(|_| self.told.insert((node, Condition::Asks))) {
                    step.key(text!("{node} still lacks spikes of {source}, and asks for them directly."));
                }
            }
            _ => {}
        }
        self.follow_pace(node, core, world.now(), step);
    }
}
