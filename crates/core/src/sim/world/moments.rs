//! Faults that wait for a moment.

use super::{Event, FaultEffect, World};
use crate::actor::Protocol;
use crate::engine::digest::Digest;
use crate::engine::ordered::OrderedMap;
use crate::engine::random::{Domain, Stream};
use crate::engine::{NodeId, Span, SpanRange, Time};
use crate::sim::host::Host;
use crate::sim::moment::{Moment, NodeEvent, aim};
use std::hash::{Hash as _, Hasher as _};

/// The moments of a run.
#[derive(Debug, Default)]
pub(super) struct Moments {
    /// For each fault that will wait what it waits for.
    planned: OrderedMap<usize, Moment>,
    /// What faults wait for now.
    awaited: Vec<Awaited>,
}

/// What a fault waits for now.
#[derive(Debug)]
struct Awaited {
    fault: usize,
    event: NodeEvent,
    kind: Option<String>,
    /// By node, whether it counts.
    on: Vec<bool>,
    /// How often it must still happen.
    left: u64,
    after: Span,
    until: Option<Time>,
}

impl Moments {
    /// Whether any fault waits now.
    #[inline]
    pub(super) fn are_awaited(&self) -> bool {
        !self.awaited.is_empty()
    }
}

impl<P: Protocol> World<P> {
    /// From its time on this fault of the timetable waits for a moment, and begins then. To be called before the first step.
    pub fn begin_upon(&mut self, fault: usize, moment: Moment) {
        self.moments.planned.insert(fault, moment);
    }

    /// Copies that this fault of the timetable makes of messages arrive so much later. To be called before the first step.
    pub fn delay_copies(&mut self, fault: usize, by: SpanRange) {
        self.network.delay_copies(fault as u32, by);
    }

    /// The time of a fault has come: whether it has to wait for a moment first.
    pub(super) fn waits(&mut self, fault: usize) -> bool {
        let Some(moment) = self.moments.planned.remove(&fault) else { return false };
        let candidates: Vec<_> = self.hosts.iter().map(Host::candidate).collect();
        // Not the key of the fault: that depends on its targets, and here they may be named only when the moment has come.
        let mut key = Digest::default();
        key.word(self.now.as_nanos());
        moment.on.hash(&mut key);
        let mut rng = Stream::new(self.seed, Domain::Fault, key.finish());
        let mut on = vec![false; candidates.len()];
        moment.on.choose(&candidates, &mut rng).into_iter().for_each(|node| on[node.index()] = true);
        let Moment { deed: event, kind, nth, after, within, .. } = moment;
        let until = within.map(|within| self.now + within);
        self.moments.awaited.push(Awaited { fault, event, kind, on, left: nth.max(1), after, until });
        // If the moment never comes, the fault had its time and met nothing.
        self.fault_effects[fault] = FaultEffect { begun: true, met: 0 };
        true
    }

    /// A node does something that faults may wait for.
    #[cold]
    pub(super) fn noticed(&mut self, node: NodeId, event: NodeEvent, kind: &str) {
        let now = self.now;
        self.moments.awaited.retain(|awaited| awaited.until.is_none_or(|until| now <= until));
        let mut come = Vec::new();
        for awaited in &mut self.moments.awaited {
            let is_meant = awaited.kind.as_deref().is_none_or(|meant| meant == kind);
            if awaited.event == event && is_meant && awaited.on[node.index()] {
                awaited.left -= 1;
                if awaited.left == 0 {
                    come.push((awaited.fault, awaited.after));
                }
            }
        }
        if come.is_empty() {
            return;
        }
        self.moments.awaited.retain(|awaited| awaited.left > 0);
        for (fault, after) in come {
            aim(&mut self.faults[fault].action, &self.hosts[node.index()].info.name);
            self.queue.push(now + after, Event::FaultBegin(fault));
        }
    }
}
