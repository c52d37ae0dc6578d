//! One event that was chosen from outside. A model checker and the replay of its counterexample both take their steps here.
//!
//! The rules are those of a simulated run without the lengths: work takes no time, and a message, a timer or a sync waits until it is
//! chosen.

use crate::actor::history::HistoryEvent;
use crate::actor::{Choices, Durable, Effect, Input, OpId, Protocol};
use crate::engine::queue::Queue;
use crate::engine::survival::OnCrash;
use crate::engine::trace::{Delivery, RecordId, RecordKind};
use crate::engine::{NodeId, Time};
use crate::sim::operations::OpenOp;
use crate::sim::steered::{Cause, InFlight, Pending, Stimulus};
use crate::sim::world::handle::code;
use crate::sim::{Panic, World};
use std::hash::Hash;
use std::mem;
use std::panic::{AssertUnwindSafe, catch_unwind};

impl<P: Protocol> World<P> {
    /// From now on nothing happens by itself. The clients get so many operations of the workload, in turn. Returns how many it had.
    pub fn take_control(&mut self, operations: u64) -> usize {
        self.queue = Queue::new();
        // Any message may be late, so there is no fault-free period in which a monitor could demand progress.
        self.fault_free.begin(Time::ZERO);
        let steering = &mut self.driven.steering;
        steering.nodes = vec![Box::new(Pending::new(0)); self.hosts.len()];
        let Some(driver) = &mut self.driver else { return 0 };
        for client in (0..driver.clients()).cycle().take(driver.clients() * operations as usize) {
            if steering.operations.len() < operations as usize {
                steering.operations.extend(driver.next(client).map(|op| (driver.node(client), op)));
            }
        }
        steering.operations.len()
    }

    /// The operations that [`take_control`](Self::take_control) gave to the clients, each in words after the name of its client.
    pub fn steered_operations(&self) -> Vec<String> {
        let operations = self.driven.steering.operations.iter();
        operations.map(|(client, op)| format!("{} {op:?}", self.info(*client).name)).collect()
    }

    pub(super) fn pending_at(&mut self, node: NodeId) -> &mut Pending<P> {
        &mut self.driven.steering.nodes[node.index()]
    }

    /// The operation that a client can begin, and its place in the list. A client has one at a time.
    pub(super) fn next_operation(&self, node: NodeId) -> Option<(u64, &P::Op)> {
        let steering = &self.driven.steering;
        let mut own = (1..).zip(&steering.operations).filter(|(_, (client, _))| *client == node);
        let idle = self.hosts[node.index()].ops.iter().next().is_none();
        own.nth(steering.nodes[node.index()].asked).filter(|_| idle).map(|(number, (_, op))| (number, op))
    }

    /// Lets an event happen that is possible now.
    pub fn steer(&mut self, now: Time, node: NodeId, stimulus: Stimulus<P>, choices: &mut dyn Choices) {
        self.now = now;
        let (input, record, code) = match stimulus {
            Stimulus::Sync => return self.sync_now(node),
            Stimulus::Crash => return self.crash_now(node, choices),
            Stimulus::Start => {
                self.hosts[node.index()].up = true;
                let incarnation = self.incarnation(node);
                (Input::Start, self.note(None, node, &|| RecordKind::Start { incarnation }), code::START)
            }
            Stimulus::Message(from, message, cause) => {
                let (kind, waited) = (message.kind(), Default::default());
                let what = || RecordKind::Deliver { from, kind, text: format!("{message:?}"), waited };
                let record = self.note(Some(cause), node, &what);
                (Input::Message { from, message }, record, code::MESSAGE)
            }
            Stimulus::Timer(place) => {
                let (timer, _, Cause(cause)) = self.pending_at(node).timers.remove(place);
                let what = || RecordKind::Timer { name: format!("{timer:?}"), waited: Default::default() };
                (Input::Timer(timer), self.note(Some(cause), node, &what), code::TIMER)
            }
            Stimulus::Ask => (self.begin_operation(node), self.last_record, code::OP),
        };
        self.digest_event(node, code);
        input.hash(&mut self.digest);
        self.handle_now(node, input, record, choices);
    }

    /// Makes a record. Speed matters less here than the size of the code that each protocol gets.
    #[inline(never)]
    fn note(&mut self, cause: Option<RecordId>, node: NodeId, what: &dyn Fn() -> RecordKind) -> RecordId {
        self.trace(cause, Some(node), what)
    }

    fn begin_operation(&mut self, node: NodeId) -> Input<P> {
        self.ops += 1;
        let (id, op) = (OpId(self.ops), self.next_operation(node).expect("the client can be asked").1.clone());
        self.pending_at(node).asked += 1;
        self.stats.count_invoke(self.now);
        let record = self.note(None, node, &|| RecordKind::Invoke { op: id.0, text: format!("{op:?}") });
        self.history.push(HistoryEvent::Invoke { id, client: node, op: op.clone(), time: self.now });
        self.hosts[node.index()].ops.begin(OpenOp { id, invoked: self.now, record });
        Input::Op { id, op }
    }

    fn handle_now(&mut self, node: NodeId, input: Input<P>, cause: RecordId, choices: &mut dyn Choices) {
        let (clock, steady) = (self.local_clock(node), self.steady_clock(node));
        let copy = self.exchange.is_some().then(|| input.clone());
        let (host, mut effects) = (&mut self.hosts[node.index()], Vec::new());
        let handler = AssertUnwindSafe(|| host.node.handle_at(clock, steady, input, choices, &mut effects));
        if let Err(payload) = catch_unwind(handler) {
            return self.blame(node, crate::sim::panic_text(&*payload), cause);
        }
        if let Some((exchange, input)) = self.exchange.as_mut().zip(copy) {
            exchange.set(input, &effects);
            self.exchanged = Some(node);
        }
        for effect in effects {
            self.apply(node, effect, cause);
        }
        self.changed.push(node);
        let role = self.node(node).role();
        if mem::replace(&mut self.hosts[node.index()].role, role) != role {
            self.note(Some(cause), node, &|| RecordKind::Role { role });
        }
    }

    fn blame(&mut self, node: NodeId, text: String, cause: RecordId) {
        self.note(Some(cause), node, &|| RecordKind::Panic { text: text.clone() });
        self.panic = Some(Panic { node, text });
    }

    fn apply(&mut self, node: NodeId, effect: Effect<P>, cause: RecordId) {
        let (host, pending) = (&mut self.hosts[node.index()], &mut self.driven.steering.nodes[node.index()]);
        match effect {
            Effect::Send { to, message } if !message.waits_for_sync(&host.node) => {
                self.send_now(node, to, message, cause)
            }
            Effect::Send { .. } | Effect::Reply { .. } if pending.awaits_sync.is_some() && self.barrier => {
                pending.held.push((effect, Cause(cause)));
            }
            Effect::Send { to, message } => self.send_now(node, to, message, cause),
            Effect::Reply { op, ret } => self.complete(node, op, ret, cause),
            Effect::Arm { timer, after } => {
                let after = if P::is_work(&timer) { after.min } else { host.machine.clock.lasts(after.min) };
                let armed = (timer, self.now + after, Cause(cause));
                match pending.timers.binary_search_by_key(&timer, |armed| armed.0) {
                    Ok(place) => pending.timers[place] = armed,
                    Err(place) => pending.timers.insert(place, armed),
                }
            }
            Effect::Disarm(timer) => pending.timers.retain(|armed| armed.0 != timer),
            Effect::Write { write, lazily } => {
                host.disk.queue.write();
                let (instant, manner) = (host.disk.queue.is_instant(), if lazily { " (lazily)" } else { "" });
                let record = self.note(Some(cause), node, &|| RecordKind::Write { text: format!("{write:?}{manner}") });
                self.pending_at(node).unsynced.push(write);
                if instant {
                    self.make_durable(node);
                } else if !lazily {
                    self.pending_at(node).awaits_sync = Some(Cause(record));
                }
            }
            Effect::Note { name, amount } => {
                pending.notes.push((name, amount));
                self.stats.count_note(name, amount);
                self.note(Some(cause), node, &|| RecordKind::Note { name, amount });
            }
            Effect::Work(_) => {}
        }
    }

    fn send_now(&mut self, from: NodeId, to: NodeId, message: P, cause: RecordId) {
        if to.index() >= self.hosts.len() {
            return self.blame(from, format!("it sent to {to}, but there is no such node"), cause);
        }
        let (kind, mut label, mut passage) = (message.kind(), None, Delivery::Lost);
        if let Some(following) = &mut self.driven.steering.following {
            passage = following.schedule.passage(to, label.insert(following.labels.next(from, to, kind)), self.until);
            self.stats.count_send(kind, message.size(), &passage);
        }
        let cause =
            self.note(Some(cause), from, &|| RecordKind::Send { to, kind, text: format!("{message:?}"), passage });
        self.driven.steering.in_flight.push(InFlight { from, to, message, cause, label });
    }

    fn make_durable(&mut self, node: NodeId) {
        let host = &mut self.hosts[node.index()];
        if host.machine.lies == 0 {
            self.driven.steering.nodes[node.index()].unsynced.drain(..).for_each(|write| host.disk.keep(write));
        }
    }

    fn sync_now(&mut self, node: NodeId) {
        let queue = &mut self.hosts[node.index()].disk.queue;
        let writes = queue.begin().map_or(0, |_| queue.end());
        self.make_durable(node);
        let cause = self.pending_at(node).awaits_sync.take().map(|cause| cause.0);
        self.note(cause, node, &|| RecordKind::Sync { writes });
        self.digest_event(node, code::SYNC);
        self.changed.push(node);
        self.only_synced = true;
        for (effect, Cause(cause)) in mem::take(&mut self.pending_at(node).held) {
            self.apply(node, effect, cause);
        }
    }

    /// For each write that may survive, a choice says whether it does.
    fn crash_now(&mut self, node: NodeId, choices: &mut dyn Choices) {
        let pending = self.pending_at(node);
        let Pending { unsynced, .. } = mem::replace(pending, Pending::new(pending.asked));
        let (disk, policy) = (&mut self.hosts[node.index()].disk, mem::take(&mut self.on_crash));
        let mut may_survive = policy != OnCrash::Lose;
        for write in unsynced {
            if may_survive && choices.choose(2) == 1 && disk.synced.fits(&write) {
                disk.keep(write);
                continue;
            }
            may_survive &= policy == OnCrash::Subset;
            // The crash below counts what it finds on the way to the disk.
            if !disk.queue.is_instant() {
                disk.write(write, true);
            }
        }
        self.driven.steering.in_flight.retain(|sent| (sent.from, sent.to) != (node, node));
        self.shut_down(node, self.last_record, false);
        self.on_crash = policy;
    }
}
