//! Faults that begin and end.

use super::handle::code;
use super::{Event, World};
use crate::actor::{Effect, Input, Protocol};
use crate::engine::trace::{Outcome, RecordId, RecordKind};
use crate::engine::{NodeId, Span};
use crate::sim::fault::Action;
use crate::sim::host::candidates;
use crate::sim::node_fault::NodeFault;

impl<P: Protocol> World<P> {
    #[cold]
    pub(super) fn begin_fault(&mut self, index: usize) {
        // Once the run settles nothing new goes wrong.
        if self.settled.is_some() {
            return;
        }
        let candidates = candidates(&self.hosts);
        if self.timetable.waits(index, self.now, &candidates) {
            return;
        }
        let fault = self.timetable.faults[index].clone();
        let paced = if matches!(fault.action, Action::Surge(_)) { self.paced_clients() } else { Vec::new() };
        self.timetable.choose(index, &candidates, paced, &self.network);
        let shown = self.sink.is_some().then(|| self.timetable.beginning(index, &candidates, &self.network));
        let record = self.outline(None, None, || shown.expect("there is a recorder"));
        self.digest_event(NodeId(index as u32), code::FAULT_BEGIN);
        self.timetable.states[index].record = record;
        self.timetable.last_change = Some(self.now);
        match self.timetable.outlasts(index) {
            true => self.fault_free.begin(self.now),
            false => self.fault_free.disturb(self.now),
        }
        match &fault.action {
            Action::Surge(times) => self.surge(index, Some(*times)),
            Action::Partition(_) | Action::Bridge(_) | Action::OneWay(_) | Action::Ring(_) | Action::Window(..) => {
                self.timetable.disturb_links(index, &mut self.network);
                self.review_stalls();
            }
            Action::Crash(_) | Action::Pause(_) | Action::Node(..) => {
                for node in self.timetable.states[index].targets[0].clone() {
                    self.strike(index, &fault.action, node, record);
                }
            }
        }
        if let Some(lasts) = fault.lasts {
            self.queue.push(self.now + lasts, Event::FaultEnd(index));
        }
    }

    /// A fault of nodes begins at one of its targets.
    fn strike(&mut self, index: usize, action: &Action, node: NodeId, cause: RecordId) {
        match action {
            // A machine without power has no process.
            Action::Node(_, NodeFault::Process(_)) if !self.hosts[node.index()].up => {
                return self.timetable.miss(index);
            }
            Action::Node(_, node_fault) => self.begin_node_fault(index, node_fault, node, cause),
            Action::Crash(_) => self.take_down(node, cause, false),
            Action::Pause(_) if self.hosts[node.index()].up => {
                self.hosts[node.index()].pauses += 1;
                self.count_servers();
                self.hosts[node.index()].look_at_machine();
                self.trace(Some(cause), Some(node), || RecordKind::Pause);
            }
            _ => return,
        }
        self.timetable.states[index].nodes.push((node, self.hosts[node.index()].incarnation));
    }

    #[cold]
    pub(super) fn end_fault(&mut self, index: usize) {
        // Once the run settles the core is well, and what is wrong elsewhere stays so.
        if self.settled.is_some() {
            return;
        }
        let began = self.timetable.states[index].record;
        let cause = self.outline(Some(began), None, || RecordKind::FaultEnd { fault: index as u32 });
        self.digest_event(NodeId(index as u32), code::FAULT_END);
        if self.now < self.until {
            self.timetable.last_change = Some(self.now);
        }
        match self.timetable.outlasts(index) {
            true => self.fault_free.end(self.now),
            false => self.fault_free.disturb(self.now),
        }
        let action = self.timetable.faults[index].action.clone();
        if let Action::Surge(_) = action {
            return self.surge(index, None);
        }
        self.timetable.restore_links(index, &mut self.network);
        self.review_stalls();
        if let Action::Window(..) = action {
            return self.let_go_after(index);
        }
        for (node, incarnation) in std::mem::take(&mut self.timetable.states[index].nodes) {
            let has_crashed = self.hosts[node.index()].incarnation != incarnation;
            match &action {
                // The crash has ended these already.
                Action::Pause(_) | Action::Node(_, NodeFault::Process(_)) if has_crashed => {}
                Action::Node(_, node_fault) => self.end_node_fault(index, node_fault, node, cause),
                Action::Crash(_) => self.bring_up(node, Span::ZERO, cause),
                _ => self.resume(node, cause),
            }
        }
    }

    /// A fault takes the node down, or keeps it down if another has done so already.
    pub(super) fn take_down(&mut self, node: NodeId, cause: RecordId, wipe: bool) {
        let host = &mut self.hosts[node.index()];
        host.downs += 1;
        if host.up {
            self.shut_down(node, cause, wipe);
        }
    }

    /// A fault lets go of a node; it starts again, after `delay`, when no other fault keeps it down.
    pub(super) fn bring_up(&mut self, node: NodeId, delay: Span, cause: RecordId) {
        let host = &mut self.hosts[node.index()];
        host.downs -= 1;
        if host.downs == 0 {
            self.queue.push(self.now + delay, Event::Start(node, Some(cause)));
        }
    }

    /// The node loses everything but what is durable. Messages to it that are still in flight will find it down, or in
    /// its next incarnation; its open operations end with an unknown outcome.
    pub(super) fn shut_down(&mut self, node: NodeId, cause: RecordId, wipe: bool) {
        let resets = self.resets(node);
        let host = &mut self.hosts[node.index()];
        host.pauses = 0;
        let lost_writes = host.wreck(self.seed, self.on_crash, wipe);
        // A node that is still at work already sees the writes that have not reached its disk.
        let not_begun = host.deferred.iter().filter(|effect| matches!(effect, Effect::Write { .. })).count();
        self.stats.writes_lost += lost_writes + not_begun as u64;
        host.node.crash(host.disk.synced.clone());
        host.up = false;
        host.incarnation += 1;
        self.fault_free.disturb(self.now);
        host.held.clear();
        host.deferred.clear();
        for armed in host.timers.take_all() {
            if let Some(event) = armed.event {
                self.queue.cancel(event);
            }
        }
        for event in [host.wake.take(), host.disk.sync.take()].into_iter().flatten() {
            self.queue.cancel(event);
        }
        while let Some(waiting) = host.inbox.pop_front() {
            if let Input::Message { message, .. } = waiting.input {
                self.stats.kind(message.kind()).dropped += 1;
            }
        }
        let open = host.ops.clone();
        self.count_servers();
        let id = self.outline(Some(cause), Some(node), || RecordKind::Crash { lost_writes });
        self.digest_event(node, code::CRASH);
        self.close_connections(node);
        self.send_for(node, resets, id);
        for op in open.iter() {
            self.end_op(node, op.id, None, Outcome::Unknown, op.record);
        }
        self.changed.push(node);
    }

    /// A service without a running server is down, even if no client asks for anything.
    pub(super) fn count_servers(&mut self) {
        let servers = || self.ids().filter(|id| !self.info(*id).client);
        let any = servers().any(|id| self.is_up(id) && !self.is_paused(id)) || servers().next().is_none();
        self.stats.availability.servers_run(any, self.now);
    }

    pub(super) fn resume(&mut self, node: NodeId, cause: RecordId) {
        let host = &mut self.hosts[node.index()];
        host.pauses -= 1;
        if host.pauses == 0 {
            host.look_at_machine();
            self.count_servers();
            self.trace(Some(cause), Some(node), || RecordKind::Resume);
            self.release_held(node);
            self.wake_if_waiting(node);
        }
    }
}
