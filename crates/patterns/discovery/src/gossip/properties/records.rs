//! Safety: the rules for every change of a view. The monitor compares each view with its copy from before the event.

use super::accuracy::Accuracy;
use crate::gossip::view::{Name, Record, Status, View};
use crate::gossip::{Config, Msg, running};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;

const MONOTONE: Property = Property::always(
    "old-news-never-wins",
    "A record never returns to an earlier incarnation, or to an earlier state of the same incarnation",
    "Rumours arrive late and in any order. If an old one can win, dead members return and live ones disappear.",
);

const AUTHENTIC: Property = Property::always(
    "records-come-from-their-member",
    "Every incarnation, tag and departure in a view was announced by the member that it is about",
    "A member can refute a rumour only because no other member raises its incarnation.",
);

const PATIENT: Property = Property::always(
    "suspects-have-time-to-refute",
    "The first member that declares another one dead has suspected it for at least `suspicion_mult` probe intervals",
    "Without this time every short pause and every few lost packets remove a healthy member.",
);

/// What was last seen of a running member.
struct Seen {
    view: View,
    /// Since when it has suspected each member, by its own clock.
    suspects: OrderedMap<NodeId, LocalTime>,
}

pub(super) struct Records {
    shortest_suspicion: Span,
    seen: Vec<Option<Seen>>,
    /// What each member has said about itself.
    announced: OrderedSet<(NodeId, Record)>,
    /// The incarnations that were declared dead.
    declared: OrderedSet<(NodeId, u32)>,
    accuracy: Accuracy,
}

impl Records {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            // Clocks that drift round their timers.
            shortest_suspicion: config.probe_interval * config.suspicion_mult.into() - Span::from_micros(1),
            seen: config.ids().map(|_| None).collect(),
            announced: (0..config.members).map(|node| (NodeId(node), Record::FIRST)).collect(),
            declared: OrderedSet::new(),
            accuracy: Accuracy::default(),
        }
    }

    fn look(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(seen) = self.seen.get_mut(node.index()) else { return };
        let Some(member) = running(world, node) else {
            *seen = None;
            return self.accuracy.stop(node, world.now());
        };
        let Some(seen) = seen else {
            *seen = Some(Seen { view: member.view().clone(), suspects: OrderedMap::new() });
            self.announced.insert((node, member.own()));
            return self.accuracy.start(node);
        };
        let changed = member.view().differences(&seen.view);
        if changed.is_empty() {
            return;
        }
        let before = std::mem::replace(&mut seen.view, member.view().clone());
        for about in changed {
            let (old, new) = (before.get(about), member.view().get(about));
            let change = || text!("{} changed {} from {old:?} to {new:?}", Name(node), Name(about));
            if about == node {
                self.announced.insert((node, new));
            }
            if (new.incarnation, new.status) < (old.incarnation, old.status) {
                findings.violated(&MONOTONE, change());
                continue;
            }
            let source = if new.status == Status::Left { new } else { new.with(Status::Alive) };
            if !self.announced.contains(&(about, source)) {
                findings.violated(&AUTHENTIC, text!("{}, but {} never announced {source:?}", change(), Name(about)));
            }
            let clock = world.steady_clock(node);
            let suspected = seen.suspects.remove(&about).map_or(Span::ZERO, |since| clock.since(since));
            if new.status == Status::Suspect {
                seen.suspects.insert(about, clock);
            } else if new.status == Status::Dead && self.declared.insert((about, new.incarnation)) {
                self.accuracy.death(about, world.now());
                if suspected < self.shortest_suspicion {
                    findings.violated(&PATIENT, text!("{} after a suspicion of {suspected}", change()));
                }
            }
        }
    }
}

impl Monitor<Msg> for Records {
    fn claims(&self) -> Vec<Property> {
        vec![MONOTONE, AUTHENTIC, PATIENT]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            self.look(world, *node, findings);
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        findings.remark(self.accuracy.remark());
    }
}
