//! Nodes' clocks: set, and made to run wrong.

use super::World;
use crate::actor::Protocol;
use crate::engine::clock::Clock;
use crate::engine::trace::{RecordId, RecordKind};
use crate::engine::{Drift, NodeId, SignedSpan, Span, Time};

impl<P: Protocol> World<P> {
    /// Sets all clocks before the run begins, to a reading from which no step of the scenario leads below zero.
    pub(super) fn set_clocks(&mut self, clocks: &[(NodeId, SignedSpan, Drift)]) {
        let epoch = self.timetable.steps_back(furthest_behind(clocks));
        for host in &mut self.hosts {
            host.machine.clock = Clock::beginning_at(epoch);
        }
        for (node, offset, drift) in clocks {
            if self.network.is_environment(*node) {
                continue;
            }
            self.hosts[node.index()].machine.set_clock(epoch, *offset, *drift);
            if drift.as_ppm() < self.slowest_clock.drift().as_ppm() {
                self.slowest_clock.set_drift(Time::ZERO, *drift);
            }
            if drift.as_ppm() > self.fastest_clock.drift().as_ppm() {
                self.fastest_clock.set_drift(Time::ZERO, *drift);
            }
        }
    }

    /// Sets a node's clock forwards or backwards. Its timers follow the steady reading and stay where they are.
    pub(super) fn step_clock(&mut self, node: NodeId, by: SignedSpan, cause: RecordId) {
        self.hosts[node.index()].machine.clock.step(by);
        self.trace(Some(cause), Some(node), || RecordKind::ClockStep { by });
    }

    /// A node's clock runs differently from now on, and with it the timers that are set. Work goes on as before.
    pub(super) fn change_drift(&mut self, node: NodeId) {
        let host = &mut self.hosts[node.index()];
        let before = host.machine.clock.clone();
        let drift = host.machine.drift();
        host.machine.clock.set_drift(self.now, drift);
        for armed in host.timers.armed() {
            let Some(event) = armed.event else { continue };
            if P::is_work(&armed.timer) {
                continue;
            }
            let at = self.queue.time_of(event).expect("an armed timer has an event");
            // A timer that is never due stays so.
            if at < Time::MAX {
                let rest = before.counts(at.since(self.now));
                self.queue.reschedule(event, self.now + host.machine.clock.lasts(rest));
            }
        }
    }
}

/// How far the clock that is set back most begins behind the others.
fn furthest_behind(clocks: &[(NodeId, SignedSpan, Drift)]) -> Span {
    clocks.iter().map(|(_, offset, _)| offset.behind()).max().unwrap_or(Span::ZERO)
}
