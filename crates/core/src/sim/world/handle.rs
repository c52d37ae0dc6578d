//! Inputs and effects: the way into a node and out of it.

use super::links::Parted;
use super::retransmit::Tries;
use super::{Event, Panic, World};
use crate::actor::{Effect, Input, Protocol, Undelivered};
use crate::engine::network::Parcel;
use crate::engine::trace::{Delivery, DropReason, RecordId, RecordKind};
use crate::engine::{NodeId, Span};
use crate::sim::host::{Held, Waiting};
use crate::sim::moment::NodeEvent;
use crate::sim::timers::Armed;
use std::any::Any;
use std::hash::Hash;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Kinds of events in the digest. Part of the trace format: never renumber.
pub(super) mod code {
    pub(in super::super) const START: u64 = 1;
    pub(in super::super) const MESSAGE: u64 = 2;
    pub(in super::super) const TIMER: u64 = 3;
    pub(in super::super) const OP: u64 = 4;
    pub(in super::super) const RETURN: u64 = 5;
    pub(in super::super) const FAULT_BEGIN: u64 = 6;
    pub(in super::super) const FAULT_END: u64 = 7;
    pub(in super::super) const CRASH: u64 = 8;
    pub(in super::super) const SYNC: u64 = 9;
    pub(in super::super) const SETTLE: u64 = 10;
}

impl<P: Protocol> World<P> {
    /// Takes the beginning of an event into the digest: when, which record, which node, what.
    #[inline(always)]
    pub(super) fn digest_event(&mut self, node: NodeId, code: u64) {
        self.digest.word(self.now.as_nanos());
        self.digest.word(self.records);
        self.digest.word(u64::from(node.0) << 8 | code);
    }

    #[inline(never)]
    pub(super) fn start(&mut self, node: NodeId, cause: Option<RecordId>) {
        let host = &mut self.hosts[node.index()];
        if host.up || host.downs > 0 {
            return;
        }
        host.up = true;
        self.fault_free.restart(self.now);
        let incarnation = host.incarnation;
        let torn = std::mem::take(&mut host.machine.torn);
        self.count_servers();
        let id = self.trace(cause, Some(node), || RecordKind::Start { incarnation });
        self.digest_event(node, code::START);
        if torn {
            self.stats.writes_torn += 1;
            self.trace(Some(id), Some(node), || RecordKind::TornWrite);
        }
        self.run_handler(node, Input::Start, id);
        if let Some(client) = self.driver.as_mut().and_then(|driver| driver.take_missed(node)) {
            self.ask_again(client);
        }
    }

    #[inline(always)]
    pub(super) fn arrive(&mut self, to: NodeId, from: NodeId, cause: RecordId, message: P) {
        self.network.arrived(from);
        let host = &mut self.hosts[to.index()];
        if host.is_ready() {
            return self.deliver(to, from, message, cause, Span::ZERO);
        }
        let (full, up) = (host.inbox.len() >= self.limits.inbox as usize, host.up);
        if up && !full {
            let input = Input::Message { from, message };
            return host.inbox.push_back(Waiting { input, cause, since: self.now, serial: 0 });
        }
        let kind = message.kind();
        self.stats.kind(kind).dropped += 1;
        if up {
            self.stats.inbox_overflows += 1;
            self.fault_free.disturb(self.now);
        }
        let reason = if up { DropReason::InboxFull } else { DropReason::Down };
        let id = self.trace(Some(cause), Some(to), || RecordKind::Drop { from: Some(from), kind, reason });
        if !up && let Some(refusal) = message.bounce(Undelivered::Refused) {
            self.send_for(to, vec![(from, refusal)], id);
        }
    }

    /// Few messages wait in an inbox, so their way is kept out of `wake`.
    #[inline(never)]
    fn deliver_late(&mut self, to: NodeId, from: NodeId, message: P, cause: RecordId, waited: Span) {
        self.deliver(to, from, message, cause, waited);
    }

    #[inline(always)]
    fn deliver(&mut self, to: NodeId, from: NodeId, message: P, cause: RecordId, waited: Span) {
        let id = self.trace(Some(cause), Some(to), || RecordKind::Deliver {
            from,
            kind: message.kind(),
            text: format!("{message:?}"),
            waited,
        });
        self.digest_event(to, code::MESSAGE);
        message.hash(&mut self.digest);
        if self.timetable.is_waiting() {
            self.noticed(to, NodeEvent::Receives, message.kind());
        }
        self.run_handler(to, Input::Message { from, message }, id);
    }

    #[inline(never)]
    pub(super) fn fire(&mut self, node: NodeId, timer: P::Timer) {
        let host = &mut self.hosts[node.index()];
        if host.is_ready() {
            let armed = host.timers.remove(timer).expect("a timer that fires was set");
            return self.handle_timer(node, timer, armed.cause, Span::ZERO);
        }
        let armed = host.timers.find(timer).expect("a timer that fires was set");
        armed.event = None;
        let (cause, serial) = (armed.cause, armed.serial);
        host.inbox.push_back(Waiting { input: Input::Timer(timer), cause, since: self.now, serial });
    }

    fn handle_timer(&mut self, node: NodeId, timer: P::Timer, cause: RecordId, waited: Span) {
        let id = self.trace(Some(cause), Some(node), || RecordKind::Timer { name: format!("{timer:?}"), waited });
        self.digest_event(node, code::TIMER);
        timer.hash(&mut self.digest);
        self.run_handler(node, Input::Timer(timer), id);
    }

    /// The node has finished its work, or has something in its inbox: it does what it had put off, or takes one input.
    #[inline(never)]
    pub(super) fn wake(&mut self, node: NodeId) {
        let host = &mut self.hosts[node.index()];
        host.wake = None;
        if host.pauses > 0 {
            return;
        }
        if !host.deferred.is_empty() {
            while let Some(effect) = host.deferred.pop_front() {
                self.effects.push(effect);
            }
            let cause = host.deferred_cause;
            self.interpret(node, cause);
            // On a disk that takes no time, the writes that were put off have become durable just now.
            if self.changed.is_empty() && !self.became_confirmed(node).is_empty() {
                self.changed.push(node);
                self.only_synced = true;
            }
        } else if let Some(Waiting { input, cause, since, serial }) = host.inbox.pop_front() {
            let waited = self.now.since(since);
            self.fault_free.waited(since, self.now);
            // The other inputs are under way too. An observer must not learn how long they wait only when it is over.
            let backlog = host.machine.work.times(host.inbox.len() as u64 + 1);
            self.fault_free.ends(self.now, self.now + backlog);
            match input {
                Input::Message { from, message } => self.deliver_late(node, from, message, cause, waited),
                // Unless it was stopped or set anew while it waited.
                Input::Timer(timer) => {
                    if let Some(armed) = host.timers.take_fired(timer, serial) {
                        self.handle_timer(node, timer, armed.cause, waited);
                    }
                }
                Input::Op { id, op } => self.handle_op(node, id, op, cause),
                Input::Start => unreachable!("a start never waits"),
            }
        }
        self.wake_if_waiting(node);
    }

    /// Makes sure that a node that has something to do and is free will do it.
    pub(super) fn wake_if_waiting(&mut self, node: NodeId) {
        let host = &mut self.hosts[node.index()];
        let waiting = !host.inbox.is_empty() || !host.deferred.is_empty();
        if waiting && host.up && host.wake.is_none() && host.pauses == 0 {
            host.wake = Some(self.queue.push(self.now, Event::Wake(node)));
        }
    }

    /// The one place where an actor runs. A panic ends the run and is judged like a violation.
    // Each caller has a copy that knows the kind of input, so that an input is not packed and unpacked.
    #[inline(always)]
    pub(super) fn run_handler(&mut self, node: NodeId, input: Input<P>, id: RecordId) {
        if let Some(exchange) = &mut self.exchange {
            exchange.input = input.clone();
        }
        let (host, effects) = (&mut self.hosts[node.index()], &mut self.effects);
        let (clock, steady) = host.clocks(self.now);
        let handler = AssertUnwindSafe(|| host.node.handle_at(clock, steady, input, &mut host.chooser, effects));
        match catch_unwind(handler) {
            Ok(()) => self.after_handler(node, id),
            Err(payload) => self.panicked(node, payload, id),
        }
    }

    #[cold]
    fn panicked(&mut self, node: NodeId, payload: Box<dyn Any + Send>, id: RecordId) {
        self.effects.clear();
        self.fail(node, panic_text(&*payload), id);
    }

    #[inline(always)]
    fn after_handler(&mut self, node: NodeId, id: RecordId) {
        if self.exchange.is_some() {
            self.keep_effects(node);
        }
        if P::RUNS_PROGRAMS && self.timetable.is_waiting() {
            self.notice_cues(node);
        }
        match self.hosts[node.index()].works {
            false if self.effects.is_empty() => {}
            false => self.interpret(node, id),
            true => self.work_first(node, id),
        }
        // A write that failed has crashed the node, which is a change too.
        if self.changed.last() != Some(&node) {
            self.changed.push(node);
        }
        let host = &self.hosts[node.index()];
        let role = host.node.role();
        if !std::ptr::eq(role, host.role) {
            self.note_role(node, role, id);
        }
    }

    #[cold]
    fn note_role(&mut self, node: NodeId, role: &'static str, id: RecordId) {
        let host = &mut self.hosts[node.index()];
        if role != host.role && host.up {
            host.role = role;
            self.outline(Some(id), Some(node), || RecordKind::Role { role });
        }
    }

    /// A node's program is broken: the run ends and the node is to blame.
    #[cold]
    fn fail(&mut self, node: NodeId, text: String, id: RecordId) {
        self.hosts[node.index()].up = false;
        self.trace(Some(id), Some(node), || RecordKind::Panic { text: text.clone() });
        self.panic = Some(Panic { node, text });
    }

    /// Does what the node wants done, in order. What follows a piece of work waits until the work is done.
    #[inline(never)]
    pub(super) fn interpret(&mut self, node: NodeId, cause: RecordId) {
        let mut wrote = false;
        // Mostly there are one or two. Taking them off the end of the list costs less than a `Drain`, which must be ready to tidy up.
        self.effects.reverse();
        while let Some(effect) = self.effects.pop() {
            match effect {
                Effect::Send { .. } | Effect::Reply { .. } if self.must_hold(node, &effect) => {
                    let host = &mut self.hosts[node.index()];
                    let after_write = host.disk.queue.forced();
                    host.held.push_back(Held { after_write, effect, cause });
                }
                Effect::Send { to, message } => self.transmit(node, to, message, cause),
                Effect::Arm { timer, after } => self.arm(node, timer, after, cause),
                Effect::Disarm(timer) => self.disarm(node, timer),
                Effect::Write { write, lazily } => {
                    let text = || if lazily { format!("{write:?} (lazily)") } else { format!("{write:?}") };
                    let id = self.trace(Some(cause), Some(node), || RecordKind::Write { text: text() });
                    if self.timetable.is_waiting() {
                        self.noticed(node, NodeEvent::Writes, "");
                    }
                    let host = &mut self.hosts[node.index()];
                    host.disk.cause = id;
                    if !host.odd_disk {
                        host.disk.write(write, lazily);
                    } else if let Some(failure) = host.write_failure() {
                        self.effects.clear();
                        return self.disk_failed(node, failure, id);
                    } else {
                        host.write_oddly(write, lazily);
                    }
                    wrote |= !lazily;
                }
                Effect::Reply { op, ret } => self.complete(node, op, ret, cause),
                Effect::Note { name, amount } => {
                    self.stats.count_note(name, amount);
                    self.outline(Some(cause), Some(node), || RecordKind::Note { name, amount });
                }
                Effect::Work(span) => {
                    self.hosts[node.index()].defer(&mut self.effects);
                    self.busy(node, span, cause);
                    break;
                }
            }
        }
        if wrote {
            self.begin_sync(node);
        }
    }

    /// Whether a message or a reply must wait until the node's writes are durable.
    #[inline(always)]
    fn must_hold(&self, node: NodeId, effect: &Effect<P>) -> bool {
        let host = &self.hosts[node.index()];
        let may_overtake = || matches!(effect, Effect::Send { message, .. } if !message.waits_for_sync(&host.node));
        host.disk.is_behind() && self.barrier && !may_overtake()
    }

    /// Hands a message to the network.
    #[inline(always)]
    pub(super) fn transmit(&mut self, from: NodeId, to: NodeId, message: P, cause: RecordId) {
        if to.index() >= self.hosts.len() {
            return self.fail(from, format!("it sent to {to}, but there is no such node"), cause);
        }
        let (kind, size) = (message.kind(), message.size());
        if self.timetable.is_waiting() {
            self.noticed(from, NodeEvent::Sends, kind);
        }
        if self.meets_outage(from, to, &message) {
            return self.send_in_outage(Parted { from, to, cause, message });
        }
        if !self.is_traced
            && let Some(at) = self.network.send_plainly(self.now, from, to)
        {
            self.stats.count_message(kind, size);
            let cause = self.number_record();
            self.fault_free.ends(self.now, at);
            self.queue.push_with(at, || Event::Arrive { to, from, cause, message });
            return;
        }
        self.pass(Parted { from, to, cause, message }, Tries::default());
    }

    /// The way of a message that is traced, or that may not simply arrive.
    #[inline(never)]
    pub(super) fn pass(&mut self, parted: Parted<P>, tries: Tries) {
        let passage = self.passage(&parted);
        self.travel(parted, passage, tries);
    }

    /// What the network does with a message that is sent now.
    #[inline]
    pub(super) fn passage(&mut self, Parted { from, to, message, .. }: &Parted<P>) -> Delivery {
        let parcel = Parcel { kind: message.kind(), size: message.size() };
        self.network.send_in_phase(self.now, (*from, *to), parcel, message.phase())
    }

    /// Counts and traces a message that is sent.
    #[inline]
    pub(super) fn record_send(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: &P,
        passage: Delivery,
        cause: RecordId,
    ) -> RecordId {
        let kind = message.kind();
        self.stats.count_send(kind, message.size(), &passage);
        self.trace(Some(cause), Some(from), || RecordKind::Send { to, kind, text: format!("{message:?}"), passage })
    }

    #[inline]
    pub(super) fn travel(&mut self, Parted { from, to, cause, message }: Parted<P>, passage: Delivery, tries: Tries) {
        if let Delivery::Altered { at, by } = passage {
            return self.send_altered(at, by, Parted { from, to, cause, message });
        }
        let cause = self.record_send(from, to, &message, passage, cause);
        match passage {
            Delivery::Arrives { at } => {
                self.fault_free.ends(self.now, at);
                self.queue.push_with(at, || Event::Arrive { to, from, cause, message });
            }
            Delivery::Duplicated { at, again } => {
                self.fault_free.ends(self.now, at);
                self.fault_free.lingers(again);
                self.queue.push(at, Event::Arrive { to, from, cause, message: message.clone() });
                self.queue.push(again, Event::Arrive { to, from, cause, message });
            }
            Delivery::Lost | Delivery::Cut | Delivery::Corrupted | Delivery::Overflowed => {
                self.lose(Parted { from, to, cause, message }, tries);
            }
            Delivery::Dropped | Delivery::Capped => self.fault_free.disturb(self.now),
            Delivery::Clogged { by, place } => self.hold_up(by, place, Parted { from, to, cause, message }),
            Delivery::Altered { .. } => unreachable!("it was sent above"),
        }
    }

    #[inline]
    fn arm(&mut self, node: NodeId, timer: P::Timer, after: crate::engine::SpanRange, cause: RecordId) {
        let host = &mut self.hosts[node.index()];
        let after = host.timers.draw(after);
        let after = match P::is_work(&timer) {
            true => host.takes(after),
            false if host.odd_clock => host.machine.clock.lasts(after),
            false => after,
        };
        let at = self.now + after;
        let serial = host.timers.serial();
        if let Some(armed) = host.timers.find(timer) {
            armed.cause = cause;
            armed.serial = serial;
            match armed.event {
                Some(event) => {
                    let moved = self.queue.reschedule(event, at);
                    assert!(moved, "an armed timer has an event");
                }
                None => armed.event = Some(self.queue.push(at, Event::Timer(node, timer))),
            }
            return;
        }
        let event = Some(self.queue.push_with(at, || Event::Timer(node, timer)));
        host.timers.add(Armed { timer, event, cause, serial });
    }

    fn disarm(&mut self, node: NodeId, timer: P::Timer) {
        if let Some(Armed { event: Some(event), .. }) = self.hosts[node.index()].timers.remove(timer) {
            self.queue.cancel(event);
        }
    }
}

/// What a panic said.
pub fn panic_text(payload: &(dyn Any + Send)) -> String {
    let text = payload.downcast_ref::<&str>().map(ToString::to_string);
    text.or_else(|| payload.downcast_ref::<String>().cloned()).unwrap_or_else(|| "a panic".into())
}
