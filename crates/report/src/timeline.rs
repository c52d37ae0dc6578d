//! What pictures show of a run: intervals and counts instead of records.
//!
//! A record says that something changed; a picture needs to know how long it stayed so. [`Timeline::of`] goes once over
//! the trace and pairs beginnings with ends: a crash with the next start, a fault's begin with its end, an invocation
//! with its return. What has no end in the trace lasts until the trace ends, never longer: where the trace was cut,
//! nothing is claimed about what came after.
//!
//! Texts and names are borrowed from the trace.

use faultlab_core::engine::ordered::{OrderedMap, Sorting};

use faultlab_core::engine::trace::{Delivery, DropReason, Impairment, Outcome, Record, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Span, Time};
use std::ops::Range;

#[cfg(test)]
mod tests;

/// A run, condensed to what pictures show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timeline<'t> {
    /// When the run ends: its duration, or its last record if that is later.
    pub end: Time,
    /// Where the trace stops although the run was to go on: records were left out, or a handler panicked, which ends a
    /// run. `None` if the trace tells the whole run.
    pub cut: Option<Time>,
    /// One line a node, by its number.
    pub lines: Vec<NodeLine<'t>>,
    /// Every change of a role after a node's first, in order of time.
    pub changes: Vec<RoleChange>,
    /// Every fault, by its beginning.
    pub faults: Vec<FaultSpan<'t>>,
    /// Every broken property and every panic, in order of time.
    pub violations: Vec<ViolationMark<'t>>,
    /// Every operation, by its invocation.
    pub operations: Vec<Operation<'t>>,
    /// What became of messages, by kind; the most frequent kind first.
    pub messages: Vec<MessageCount>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interval {
    /// Its beginning.
    pub from: Time,
    /// Its end.
    pub to: Time,
}

impl Interval {
    /// Of `count` slices of this `length` from the start of a run, those that have a part of it.
    pub fn slices(&self, length: Span, count: usize) -> Range<usize> {
        let end = count.min(self.to.as_nanos().div_ceil(length.as_nanos()) as usize);
        end.min((self.from.as_nanos() / length.as_nanos()) as usize)..end
    }
}

/// What one node was and went through.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeLine<'t> {
    pub name: &'t str,
    pub client: bool,
    /// The roles that it had while it was up, without overlap, in order of time.
    pub roles: Vec<RoleSpan>,
    /// When it was down: from each crash to the next start.
    pub down: Vec<Interval>,
    pub paused: Vec<Interval>,
    /// What was wrong with its machine, and when, by the end.
    pub impaired: Vec<ImpairedSpan>,
    pub clock_steps: Vec<Time>,
}

/// A stretch of time in which something was wrong with a node's machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ImpairedSpan {
    pub by: Impairment,
    pub during: Interval,
}

/// A stretch of time in one role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleSpan {
    pub role: &'static str,
    /// When the node had it.
    pub during: Interval,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleChange {
    pub node: NodeId,
    pub time: Time,
    pub role: &'static str,
}

/// A fault of the scenario, from its beginning to its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultSpan<'t> {
    /// Its place in the scenario, from zero.
    pub fault: u32,
    /// What it does, for people.
    pub text: &'t str,
    /// The groups that cannot reach each other; empty unless the fault is a partition.
    pub groups: &'t [Vec<NodeId>],
    /// The nodes at the ends of the links that it changes; empty unless it is a fault of single links.
    pub ends: &'t [NodeId],
    /// When it was in force.
    pub during: Interval,
}

impl FaultSpan<'_> {
    /// In place of a fault's number: no fault, but the phase in which the run settles. It belongs in the same rows.
    pub const SETTLING: u32 = u32::MAX;
}

/// A property broke, or a handler panicked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViolationMark<'t> {
    pub time: Time,
    /// On which node, if it concerns one.
    pub node: Option<NodeId>,
    /// The property; `panic` for a panic.
    pub property: &'t str,
    pub text: &'t str,
}

/// What a client was asked, and how it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation<'t> {
    pub op: u64,
    pub client: NodeId,
    pub text: &'t str,
    pub invoked: Time,
    /// When and how it ended; `None` if the trace does not tell.
    pub ended: Option<(Time, Outcome)>,
}

impl Operation<'_> {
    /// How long it took; `None` if the trace shows no end.
    pub fn latency(&self) -> Option<Span> {
        self.ended.map(|(time, _)| time.since(self.invoked))
    }
}

/// What became of the messages of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageCount {
    pub kind: &'static str,
    /// How many were handed to the network.
    pub sent: u64,
    /// How many of these the network delivered twice.
    pub duplicated: u64,
    /// How many were lost by chance.
    pub lost: u64,
    /// How many a partition stopped.
    pub cut: u64,
    /// How many were dropped because too many were in flight.
    pub capped: u64,
    /// How many a fault picked out and dropped.
    pub picked: u64,
    /// How many were changed on the way, found out and dropped.
    pub corrupted: u64,
    /// How many found no room in the queue of a link of limited bandwidth.
    pub overflowed: u64,
    /// How many copies a node handled.
    pub handled: u64,
    /// How many copies reached a node that was down.
    pub met_down: u64,
    /// How many copies reached a full inbox.
    pub met_full: u64,
}

impl MessageCount {
    /// Copies that were neither handled nor dropped: at the end they were on their way or in an inbox, or their node
    /// crashed with them in its inbox.
    pub fn unhandled(&self) -> u64 {
        let sent_in_vain = self.lost + self.cut + self.capped + self.picked + self.corrupted + self.overflowed;
        let gone = sent_in_vain + self.handled + self.met_down + self.met_full;
        (self.sent + self.duplicated).saturating_sub(gone)
    }
}

impl<'t> Timeline<'t> {
    /// Condenses a trace.
    pub fn of(trace: &'t Trace) -> Self {
        let (end, cut) = ends(trace);
        let mut pairing = Pairing::of(trace);
        for record in &trace.records {
            pairing.take(record);
        }
        pairing.finish(end, cut)
    }

    /// Where the trace's knowledge ends: the cut, or the end of the run.
    pub fn horizon(&self) -> Time {
        self.cut.unwrap_or(self.end)
    }
}

/// A timeline's [`end`](Timeline::end) and [`cut`](Timeline::cut), without the rest of it.
pub fn ends(trace: &Trace) -> (Time, Option<Time>) {
    let last = trace.records.last().map_or(Time::ZERO, |record| record.time);
    let panicked = || trace.records.iter().any(|record| matches!(record.what, RecordKind::Panic { .. }));
    // A violation is kept even beyond the limit of a trace, and tells nothing of what lies between.
    let known = || trace.records.iter().rfind(|record| !matches!(record.what, RecordKind::Violation { .. }));
    let cut = (trace.left_out > 0 || panicked()).then(|| known().map_or(Time::ZERO, |record| record.time));
    ((Time::ZERO + trace.header.duration).max(last), cut)
}

/// What is open while the trace is read.
struct Pairing<'t> {
    lines: Vec<(NodeLine<'t>, OpenLine)>,
    changes: Vec<RoleChange>,
    faults: Vec<FaultSpan<'t>>,
    open_faults: OrderedMap<u32, usize>,
    violations: Vec<ViolationMark<'t>>,
    operations: Vec<Operation<'t>>,
    open_operations: OrderedMap<u64, usize>,
    messages: OrderedMap<&'static str, MessageCount>,
}

/// What is open on one node.
#[derive(Default)]
struct OpenLine {
    /// Since when the node has been up in its role; `None` while it is down.
    up: Option<Time>,
    down: Option<Time>,
    paused: Option<Time>,
    role: Option<&'static str>,
    /// What is wrong, one entry for each fault, and since when.
    impaired: Vec<(Impairment, Time)>,
    /// Stretches before the first role was recorded: the node had that role already.
    nameless: Vec<Interval>,
}

impl<'t> Pairing<'t> {
    fn of(trace: &'t Trace) -> Self {
        let line = |node: &'t faultlab_core::engine::trace::NodeInfo| NodeLine {
            name: &node.name,
            client: node.client,
            roles: Vec::new(),
            down: Vec::new(),
            paused: Vec::new(),
            impaired: Vec::new(),
            clock_steps: Vec::new(),
        };
        let open = || OpenLine { up: Some(Time::ZERO), ..OpenLine::default() };
        Self {
            lines: trace.header.nodes.iter().map(|node| (line(node), open())).collect(),
            changes: Vec::new(),
            faults: Vec::new(),
            open_faults: OrderedMap::new(),
            violations: Vec::new(),
            operations: Vec::new(),
            open_operations: OrderedMap::new(),
            messages: OrderedMap::new(),
        }
    }

    fn take(&mut self, record: &'t Record) {
        if let Some(node) = record.node {
            self.take_of_node(record, node);
        }
        match &record.what {
            RecordKind::FaultBegin { fault, text, groups, ends } => {
                let during = Interval { from: record.time, to: Time::MAX };
                // A fault that begins again without an end starts over.
                if let Some(open) = self.open_faults.insert(*fault, self.faults.len()) {
                    self.faults[open].during.to = record.time;
                }
                self.faults.push(FaultSpan { fault: *fault, text, groups, ends, during });
            }
            RecordKind::FaultEnd { fault } => {
                if let Some(open) = self.open_faults.remove(fault) {
                    self.faults[open].during.to = record.time;
                }
            }
            RecordKind::Settle { text, .. } => {
                let during = Interval { from: record.time, to: Time::MAX };
                self.faults.push(FaultSpan { fault: FaultSpan::SETTLING, text, groups: &[], ends: &[], during });
            }
            RecordKind::Violation { property, text } => {
                self.violations.push(ViolationMark { time: record.time, node: record.node, property, text });
            }
            RecordKind::Panic { text } => {
                self.violations.push(ViolationMark { time: record.time, node: record.node, property: "panic", text });
            }
            RecordKind::Return { op, outcome, .. } => {
                if let Some(open) = self.open_operations.remove(op) {
                    self.operations[open].ended = Some((record.time, *outcome));
                }
            }
            what => self.count(what),
        }
    }

    fn take_of_node(&mut self, record: &'t Record, node: NodeId) {
        if let RecordKind::Invoke { op, text } = &record.what {
            self.open_operations.insert(*op, self.operations.len());
            self.operations.push(Operation { op: *op, client: node, text, invoked: record.time, ended: None });
        }
        let Some((line, open)) = self.lines.get_mut(node.index()) else { return };
        match record.what {
            RecordKind::Start { incarnation } => {
                if let Some(from) = open.down.take() {
                    line.down.push(Interval { from, to: record.time });
                    open.up = Some(record.time);
                } else if incarnation == 0 && open.role.is_none() {
                    // A node that joins late was nothing before.
                    open.up = Some(record.time);
                }
            }
            RecordKind::Crash { .. } => {
                open.close_role(line, record.time);
                open.close_pause(line, record.time);
                open.down.get_or_insert(record.time);
            }
            RecordKind::Pause => {
                open.paused.get_or_insert(record.time);
            }
            RecordKind::Resume => open.close_pause(line, record.time),
            RecordKind::Impaired { by } => open.impaired.push((by, record.time)),
            RecordKind::Mended { of } => open.close_impaired(line, of, record.time),
            RecordKind::ClockStep { .. } => line.clock_steps.push(record.time),
            RecordKind::Role { role } => {
                if open.role.is_some_and(|before| before != role) {
                    self.changes.push(RoleChange { node, time: record.time, role });
                    let up = open.up.is_some();
                    open.close_role(line, record.time);
                    open.up = up.then_some(record.time);
                }
                open.role = Some(role);
                line.roles.extend(open.nameless.drain(..).map(|during| RoleSpan { role, during }));
            }
            _ => {}
        }
    }

    fn count(&mut self, what: &RecordKind) {
        match *what {
            RecordKind::Send { kind, passage, .. } => {
                let count = self.messages.entry(kind).or_default();
                count.sent += 1;
                match passage {
                    Delivery::Arrives { .. } | Delivery::Clogged { .. } | Delivery::Altered { .. } => {}
                    Delivery::Dropped => count.picked += 1,
                    Delivery::Corrupted => count.corrupted += 1,
                    Delivery::Overflowed => count.overflowed += 1,
                    Delivery::Duplicated { .. } => count.duplicated += 1,
                    Delivery::Lost => count.lost += 1,
                    Delivery::Cut => count.cut += 1,
                    Delivery::Capped => count.capped += 1,
                }
            }
            RecordKind::Deliver { kind, .. } => self.messages.entry(kind).or_default().handled += 1,
            RecordKind::Drop { from: Some(_), kind, reason } => {
                let count = self.messages.entry(kind).or_default();
                match reason {
                    DropReason::Down => count.met_down += 1,
                    DropReason::InboxFull => count.met_full += 1,
                }
            }
            _ => {}
        }
    }

    fn finish(self, end: Time, cut: Option<Time>) -> Timeline<'t> {
        let horizon = cut.unwrap_or(end);
        let mut faults = self.faults;
        for fault in &mut faults {
            fault.during.to = fault.during.to.min(horizon);
        }
        let lines = self.lines.into_iter().map(|(mut line, mut open)| {
            open.close_role(&mut line, horizon);
            open.close_pause(&mut line, horizon);
            while let Some((by, _)) = open.impaired.first().copied() {
                open.close_impaired(&mut line, by, horizon);
            }
            line.down.extend(open.down.map(|from| Interval { from, to: horizon }));
            line
        });
        let mut messages =
            self.messages.into_iter().map(|(kind, count)| MessageCount { kind, ..count }).collect::<Vec<_>>();
        // The sort is stable, so kinds sent equally often stay in alphabetical order.
        messages.order_by_key(|count| std::cmp::Reverse(count.sent));
        Timeline {
            end,
            cut,
            lines: lines.collect(),
            changes: self.changes,
            faults,
            violations: self.violations,
            operations: self.operations,
            messages,
        }
    }
}

impl OpenLine {
    /// The node's role ends; a role that lasted no time was never seen.
    fn close_role(&mut self, line: &mut NodeLine, to: Time) {
        let Some(from) = self.up.take().filter(|from| *from < to) else { return };
        let during = Interval { from, to };
        match self.role {
            Some(role) => line.roles.push(RoleSpan { role, during }),
            None => self.nameless.push(during),
        }
    }

    /// One of the faults that impair the node ends; of several of a kind, the one that began first.
    fn close_impaired(&mut self, line: &mut NodeLine, by: Impairment, to: Time) {
        let Some(place) = self.impaired.iter().position(|(open, _)| *open == by) else { return };
        let (_, from) = self.impaired.remove(place);
        line.impaired.push(ImpairedSpan { by, during: Interval { from, to } });
    }

    fn close_pause(&mut self, line: &mut NodeLine, to: Time) {
        line.paused.extend(self.paused.take().map(|from| Interval { from, to }));
    }
}
