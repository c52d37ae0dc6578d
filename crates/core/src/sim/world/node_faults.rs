//! Faults of single nodes: how they begin and end, and what nodes go through meanwhile. `Machine` holds what lasts; here is
//! what happens at once, to events that are under way.

use super::{Event, World};
use crate::actor::{FaultNews, Input, Protocol};
use crate::engine::distribution::Distribution;
use crate::engine::random::{Domain, Draws};
use crate::engine::trace::{Impairment, RecordId, RecordKind};
use crate::engine::{NodeId, Span, SpanRange};
use crate::sim::host::Waiting;
use crate::sim::node_fault::{NodeFault, NodeSettings};

/// Marks the news of a fault in an inbox. No timer has this serial number.
const NEWS: u64 = u64::MAX;

impl<P: Protocol> World<P> {
    /// Gives each node its machine, before the run begins.
    pub(super) fn equip(&mut self, nodes: &NodeSettings) {
        for host in &mut self.hosts {
            if !host.info.client {
                host.machine.work = nodes.work;
            }
        }
        for node in &nodes.lying {
            self.hosts[node.index()].machine.lies = 1;
        }
        self.set_clocks(&nodes.clocks);
        for host in &mut self.hosts {
            host.look_at_machine();
        }
    }

    pub(super) fn begin_node_fault(&mut self, fault: usize, node_fault: &NodeFault, node: NodeId, cause: RecordId) {
        self.hosts[node.index()].machine.begin(fault, node_fault);
        match node_fault {
            NodeFault::Crash { wipe, .. } => self.take_down(node, cause, *wipe),
            NodeFault::Stall => self.halt_sync(node),
            NodeFault::ClockStep(by) => self.step_clock(node, *by, cause),
            NodeFault::Process(process_fault) => {
                let news = FaultNews::Begins { index: fault, fault: process_fault.clone(), lasts: self.lasts(fault) };
                self.tell_process(node, news, cause);
            }
            NodeFault::ClockDrift(_) => self.change_drift(node),
            _ => {}
        }
        self.hosts[node.index()].look_at_machine();
        if let Some(by) = node_fault.impairment() {
            self.trace(Some(cause), Some(node), || RecordKind::Impaired { by });
        }
    }

    pub(super) fn end_node_fault(&mut self, fault: usize, node_fault: &NodeFault, node: NodeId, cause: RecordId) {
        self.hosts[node.index()].machine.end(fault, node_fault);
        match node_fault {
            NodeFault::Crash { restart_delay, .. } => {
                let delay = self.restart_delay(node, *restart_delay);
                self.bring_up(node, delay, cause);
            }
            NodeFault::Stall => self.continue_sync(node),
            NodeFault::Process(ended) if self.lasts(fault) => {
                self.tell_process(node, FaultNews::Ends { index: fault, fault: ended.clone() }, cause);
            }
            NodeFault::ClockStep(by) => self.step_clock(node, by.back(), cause),
            NodeFault::ClockDrift(_) => self.change_drift(node),
            _ => {}
        }
        self.hosts[node.index()].look_at_machine();
        if let Some(of) = node_fault.impairment() {
            let cause = self.trace(Some(cause), Some(node), || RecordKind::Mended { of });
            self.restart_failed(node, cause);
        }
    }

    fn lasts(&self, fault: usize) -> bool {
        self.timetable.faults[fault].lasts != Some(Span::ZERO)
    }

    /// Tells a node of a fault of its process. A paused node learns of it when it goes on.
    fn tell_process(&mut self, node: NodeId, news: FaultNews, cause: RecordId) {
        let host = &mut self.hosts[node.index()];
        if let Some(message) = P::of_fault(node, news).filter(|_| host.up) {
            let input = Input::Message { from: node, message };
            // It comes before all that has waited, so that a killed process does nothing more.
            let earlier = host.inbox.iter().take_while(|waiting| waiting.serial == NEWS).count();
            host.inbox.insert(earlier, Waiting { input, cause, since: self.now, serial: NEWS });
            self.wake_if_waiting(node);
        }
    }

    /// How late a node starts again: for each of its restarts another length.
    fn restart_delay(&self, node: NodeId, range: SpanRange) -> Span {
        let host = &self.hosts[node.index()];
        // Question 0 of a timer's draws is how long it takes.
        let draws = Draws::of(Draws::key(self.seed, Domain::Timer, u64::from(node.0)), u64::from(host.incarnation));
        Distribution::from(range).draw(draws.bits(1))
    }

    /// A node that stopped because its disk failed starts again once the disk is well.
    fn restart_failed(&mut self, node: NodeId, cause: RecordId) {
        let machine = &mut self.hosts[node.index()].machine;
        if machine.full + machine.errors == 0 && std::mem::take(&mut machine.failed) {
            self.queue.push(self.now, Event::Start(node, Some(cause)));
        }
    }

    /// A write or sync failed. What is on the disk can no longer be known, so the node stops rather than go on.
    #[cold]
    pub(super) fn disk_failed(&mut self, node: NodeId, by: Impairment, cause: RecordId) {
        self.stats.disk_failures += 1;
        let id = self.trace(Some(cause), Some(node), || RecordKind::DiskFailed { by });
        self.shut_down(node, id, false);
        self.hosts[node.index()].machine.failed = true;
    }

    /// The disk stops where it is; a sync under way will do the rest later.
    fn halt_sync(&mut self, node: NodeId) {
        let host = &mut self.hosts[node.index()];
        if let Some(event) = host.disk.sync.take() {
            host.machine.rest = self.queue.time_of(event).map(|at| at.since(self.now));
            self.queue.cancel(event);
        }
    }

    /// A sync that stands still goes on, unless something still stalls the disk.
    pub(super) fn continue_sync(&mut self, node: NodeId) {
        let host = &mut self.hosts[node.index()];
        if host.machine.stalls == 0
            && let Some(rest) = host.machine.rest.take()
        {
            self.fault_free.settles(self.now + rest);
            host.disk.sync = Some(self.queue.push(self.now + rest, Event::Synced(node)));
        }
    }

    /// A sync begins on a disk that is not well.
    pub(super) fn begin_odd_sync(&mut self, node: NodeId, span: Span) {
        let host = &mut self.hosts[node.index()];
        let span = host.machine.disk_factor().stretch(span);
        self.fault_free.ends(self.now, self.now + span);
        match host.machine.stalls {
            0 => host.disk.sync = Some(self.queue.push(self.now + span, Event::Synced(node))),
            _ => host.machine.rest = Some(span),
        }
    }

    /// Handling an input takes time: what the node wants done comes after.
    pub(super) fn work_first(&mut self, node: NodeId, cause: RecordId) {
        let host = &mut self.hosts[node.index()];
        self.effects.reverse();
        host.defer(&mut self.effects);
        let span = host.machine.work;
        self.busy(node, span, cause);
    }

    /// Keeps the node busy for `span`, or longer if it is slow; what was deferred waits for the end.
    pub(super) fn busy(&mut self, node: NodeId, span: Span, cause: RecordId) {
        let host = &mut self.hosts[node.index()];
        let span = host.machine.work_factor().stretch(span);
        self.fault_free.ends(self.now, self.now + span);
        host.deferred_cause = cause;
        host.wake = Some(self.queue.push(self.now + span, Event::Wake(node)));
    }
}
