//! From records to spans: a single walk, in which each message begins a span or ends one.

use super::{Headers, Side, Span};
use crate::export::messages::stopped;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::{Outcome, Record, RecordId, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Span as Length, Time};

/// A request: who made it, and the number of the attempt.
type Attempt = (NodeId, u32);

/// The counter that says only that there are spans.
const CALLS: &str = "calls";

#[derive(Default)]
struct Weaver<'t> {
    spans: Vec<Span<'t>>,
    /// The spans of operations, of attempts at their callers, and of attempts at their servers, by their places.
    operations: OrderedMap<u64, usize>,
    calls: OrderedMap<Attempt, usize>,
    served: OrderedMap<Attempt, usize>,
    /// When the callers of open attempts give up.
    deadlines: OrderedMap<usize, Time>,
    /// How many attempts each call has had.
    sent: OrderedMap<(NodeId, u32, u64), u64>,
    /// What the node counted since it began to handle its last input.
    notes: Vec<(Time, &'static str)>,
    node_faults: OrderedMap<NodeId, Vec<&'static str>>,
}

/// All spans of a trace; parents come before their children.
pub(super) fn spans(trace: &Trace) -> Vec<Span<'_>> {
    let mut weaver = Weaver::default();
    trace.records.iter().for_each(|record| weaver.take(record));
    weaver.finish(trace.records.last().map_or(Time::ZERO, |record| record.time))
}

/// What stands behind a field's name, up to the next field.
fn field<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    let rest = &text[text.find(name)? + name.len()..];
    rest.split([',', '}']).next().map(str::trim)
}

fn number(text: &str, name: &str) -> Option<u32> {
    field(text, name)?.parse().ok()
}

/// The request that another one is made for: `#3:817`.
fn attempt(text: &str) -> Option<Attempt> {
    let (node, number) = text.strip_prefix('#')?.split_once(':')?;
    Some((NodeId(node.parse().ok()?), number.parse().ok()?))
}

impl<'t> Weaver<'t> {
    fn take(&mut self, record: &'t Record) {
        let Some(node) = record.node else { return };
        let time = record.time;
        match &record.what {
            RecordKind::Invoke { op, text } => {
                self.notes.clear();
                let name = text.split([' ', '(']).next().unwrap_or(text);
                let place = self.begin(record, Side::Operation, node, name, *op);
                self.operations.insert(*op, place);
            }
            RecordKind::Return { op, text, outcome } => {
                if let Some(place) = self.operations.get(op).copied() {
                    self.note(place);
                    let error = (*outcome != Outcome::Ok).then_some(text.as_str());
                    self.end(place, time, error);
                }
            }
            RecordKind::Send { to, kind: "request", text, passage: delivery } => {
                let stopped = stopped(*delivery).map(|why| (time, format!("request {why}")));
                self.request(record, node, *to, text, stopped);
            }
            RecordKind::Deliver { from, kind: "request", text, waited } => {
                self.notes.clear();
                self.arrival(record, node, *from, text, *waited);
            }
            RecordKind::Drop { from: Some(_), kind: "request", .. } => {
                let call = record.cause.and_then(|send| self.of_record(send));
                if let Some(place) = call {
                    self.spans[place].events.push((time, "request dropped by the receiver".into()));
                }
            }
            RecordKind::Send { to, kind: "reply", text, .. } => self.answer(node, *to, text, time),
            RecordKind::Deliver { kind: "reply", text, .. } => {
                self.notes.clear();
                self.answered(node, text, time);
            }
            RecordKind::Send { kind: "cancel", text, .. } => {
                let call = number(text, "attempt: ").and_then(|number| self.calls.get(&(node, number))).copied();
                if let Some(place) = call.filter(|place| self.spans[*place].ended.is_none()) {
                    self.spans[place].events.push((time, "cancelled".into()));
                    let late = self.deadlines.get(&place).is_some_and(|deadline| *deadline <= time);
                    self.end(place, time, late.then_some("TimedOut"));
                }
            }
            RecordKind::Deliver { .. } | RecordKind::Timer { .. } => self.notes.clear(),
            RecordKind::Note { name, .. } if *name != CALLS => self.notes.push((time, *name)),
            RecordKind::Crash { .. } | RecordKind::Panic { .. } => {
                for place in self.open_on(node) {
                    self.spans[place].events.push((time, "crash".into()));
                    self.end(place, time, Some("crash"));
                }
            }
            RecordKind::Pause => self.fault(node, time, "paused"),
            RecordKind::Resume => self.cure(node, time, "paused"),
            RecordKind::Impaired { by } => self.fault(node, time, by.word()),
            RecordKind::Mended { of } => self.cure(node, time, of.word()),
            _ => {}
        }
    }

    fn begin(&mut self, record: &Record, side: Side, node: NodeId, name: &'t str, operation: u64) -> usize {
        let place = self.spans.len();
        let node_faults = self.node_faults.get(&node).into_iter().flatten();
        self.spans.push(Span {
            record: record.id,
            side,
            node,
            peer: None,
            name,
            operation,
            parent: None,
            is_linked: true,
            root: place,
            began: record.time,
            ended: None,
            error: None,
            headers: Headers::default(),
            resent: 0,
            is_hedge: false,
            spent: None,
            events: node_faults.map(|what| (record.time, format!("fault: {what}"))).collect(),
        });
        place
    }

    fn within(&mut self, place: usize, parent: Option<usize>, is_linked: bool) {
        let root = parent.filter(|_| is_linked).map_or(place, |parent| self.spans[parent].root);
        let span = &mut self.spans[place];
        (span.parent, span.is_linked, span.root) = (parent, is_linked, root);
    }

    fn end(&mut self, place: usize, time: Time, error: Option<&'t str>) {
        let span = &mut self.spans[place];
        if span.ended.is_none() {
            (span.ended, span.error) = (Some(time), error);
        }
    }

    /// Gives a span what its node has counted meanwhile.
    fn note(&mut self, place: usize) {
        let notes = self.notes.drain(..).map(|(time, name)| (time, name.replace('_', " ")));
        self.spans[place].events.extend(notes);
    }

    fn request(&mut self, record: &Record, node: NodeId, to: NodeId, text: &'t str, stopped: Option<(Time, String)>) {
        let Some(context) = field(text, "context: ") else { return };
        let (Some(own), Some(visit)) = (number(text, "attempt: "), number(text, "visit: ")) else { return };
        let mut words = context.split(' ');
        let name = words.next().unwrap_or(context);
        let place = self.begin(record, Side::Caller, node, name, visit.into());
        let (mut parent, mut call) = (self.operations.get(&u64::from(visit)).copied(), 0);
        let mut headers = Headers { w3c: true, b3: false };
        while let Some(word) = words.next() {
            match word {
                "for" => parent = words.next().and_then(attempt).and_then(|of| self.served.get(&of)).copied(),
                "call" => call = words.next().and_then(|number| number.parse().ok()).unwrap_or(0),
                "hedge" => self.spans[place].is_hedge = true,
                "b3" => headers = Headers { w3c: false, b3: true },
                "w3c+b3" => headers.b3 = true,
                "untraced" => headers = Headers::default(),
                _ => {}
            }
        }
        if let Some(parent) = parent {
            self.note(parent);
            let above = &mut self.spans[parent];
            if above.side == Side::Operation {
                above.name = name;
            }
        }
        self.within(place, parent, true);
        let sent = self.sent.entry((node, call, visit.into())).or_default();
        let span = &mut self.spans[place];
        (span.peer, span.headers, span.resent) = (Some(to), headers, *sent);
        span.events.extend(stopped);
        *sent += 1;
        self.calls.insert((node, own), place);
        if let Some(left) = field(text, "left: ").and_then(|left| left.parse::<Length>().ok()) {
            self.deadlines.insert(place, record.time + left);
        }
    }

    fn arrival(&mut self, record: &Record, node: NodeId, from: NodeId, text: &'t str, waited: Length) {
        let (Some(context), Some(own)) = (field(text, "context: "), number(text, "attempt: ")) else { return };
        // A second copy of a message begins no second span.
        if self.served.contains_key(&(from, own)) {
            return;
        }
        let name = context.split(' ').next().unwrap_or(context);
        let caller = self.calls.get(&(from, own)).copied();
        let operation = number(text, "visit: ").unwrap_or(0).into();
        let place = self.begin(record, Side::Server, node, name, operation);
        self.within(place, caller, !context.ends_with(" unread") && !context.contains(" untraced"));
        let headers = caller.map(|caller| self.spans[caller].headers).unwrap_or_default();
        let span = &mut self.spans[place];
        (span.peer, span.headers) = (Some(from), headers);
        span.began = Time::from_nanos(record.time.as_nanos().saturating_sub(waited.as_nanos()));
        self.served.insert((from, own), place);
    }

    fn answer(&mut self, node: NodeId, to: NodeId, text: &'t str, time: Time) {
        let Some(place) = number(text, "attempt: ").and_then(|own| self.served.get(&(to, own))).copied() else {
            return;
        };
        if self.spans[place].node != node || self.spans[place].ended.is_some() {
            return;
        }
        self.note(place);
        let mut spent = field(text, "spent: ").unwrap_or_default().split(' ');
        let queued = spent.next().and_then(|length| length.parse().ok());
        let worked = spent.nth(1).and_then(|length| length.parse().ok());
        self.spans[place].spent = queued.zip(worked);
        self.end(place, time, error(text));
    }

    /// An answer reaches the caller, perhaps too late.
    fn answered(&mut self, node: NodeId, text: &'t str, time: Time) {
        let Some(place) = number(text, "attempt: ").and_then(|own| self.calls.get(&(node, own))).copied() else {
            return;
        };
        match self.deadlines.remove(&place).filter(|deadline| *deadline < time) {
            Some(deadline) => {
                self.end(place, deadline, Some("TimedOut"));
                self.spans[place].events.push((time, "late answer".into()));
            }
            None => self.end(place, time, error(text)),
        }
    }

    /// The attempt that a record has sent.
    fn of_record(&self, send: RecordId) -> Option<usize> {
        let place = self.spans.partition_point(|span| span.record < send);
        (self.spans.get(place)?.record == send).then_some(place)
    }

    fn open_on(&self, node: NodeId) -> Vec<usize> {
        let open = |(_, span): &(usize, &Span<'_>)| span.node == node && span.ended.is_none();
        self.spans.iter().enumerate().filter(open).map(|(place, _)| place).collect()
    }

    fn fault(&mut self, node: NodeId, time: Time, what: &'static str) {
        self.node_faults.entry(node).or_default().push(what);
        for place in self.open_on(node) {
            self.spans[place].events.push((time, format!("fault: {what}")));
        }
    }

    fn cure(&mut self, node: NodeId, time: Time, what: &'static str) {
        if let Some(node_faults) = self.node_faults.get_mut(&node)
            && let Some(place) = node_faults.iter().position(|known| *known == what)
        {
            node_faults.remove(place);
        }
        for place in self.open_on(node) {
            self.spans[place].events.push((time, format!("fault ends: {what}")));
        }
    }

    /// Callers give up at their deadlines, whether an answer is still to come or not.
    fn finish(mut self, end: Time) -> Vec<Span<'t>> {
        for (place, deadline) in std::mem::take(&mut self.deadlines).iter() {
            if *deadline <= end {
                self.end(*place, *deadline, Some("TimedOut"));
            }
        }
        self.spans
    }
}

/// Why an answer is none.
fn error(text: &str) -> Option<&str> {
    field(text, "status: ").filter(|status| *status != "Ok")
}
