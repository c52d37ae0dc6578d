//! What an export of a window needs of a trace, kept while the trace is read.
//!
//! A trace may be larger than the memory. Of what lies outside the window three things matter: the state in which the window finds the
//! nodes and the network (roles, crashes, faults), messages that are in flight when it begins or ends, and operations that are open then.

use super::Part;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use faultlab_core::engine::trace::{Delivery, Record, RecordId, RecordKind, Trace};
use faultlab_report::timeline::Interval;

/// Gathers an excerpt from records that come in order.
#[derive(Debug, Default)]
pub struct Excerpt {
    window: Option<Interval>,
    records: Vec<Record>,
    /// Messages in flight by their sending, and how many copies are to arrive. What was sent before the window is not among the records yet.
    in_flight: OrderedMap<RecordId, (u8, Option<Record>)>,
    /// The same of operations that are open.
    open: OrderedMap<u64, Option<Record>>,
    kinds: OrderedSet<&'static str>,
}

impl Excerpt {
    /// An excerpt for this window; the whole trace if there is none.
    pub fn new(window: Option<Interval>) -> Self {
        Self { window, ..Self::default() }
    }

    /// Takes the next record, if it matters.
    pub fn take(&mut self, record: Record) {
        if let RecordKind::Send { kind, .. } = record.what {
            self.kinds.insert(kind);
        }
        let part = Part { window: self.window, ..Part::default() };
        let (inside, after) = (part.at(record.time), self.window.is_some_and(|window| window.to < record.time));
        match &record.what {
            RecordKind::Send { passage: delivery, .. } => {
                let copies = copies(*delivery);
                if copies > 0 && !after {
                    self.in_flight.insert(record.id, (copies, (!inside).then(|| record.clone())));
                }
                if inside {
                    self.records.push(record);
                }
            }
            RecordKind::Deliver { .. } | RecordKind::Drop { .. } => {
                let awaited = record.cause.and_then(|send| self.arrived(send, inside));
                if inside || awaited == Some(true) && after {
                    self.records.push(record);
                }
            }
            RecordKind::Invoke { op, .. } => {
                if !after {
                    self.open.insert(*op, (!inside).then(|| record.clone()));
                }
                if inside {
                    self.records.push(record);
                }
            }
            RecordKind::Return { op, .. } => {
                let begun = self.open.remove(op);
                if inside || begun.is_some() && after {
                    self.records.extend(begun.flatten());
                    self.records.push(record);
                }
            }
            RecordKind::Timer { .. } | RecordKind::Write { .. } | RecordKind::Sync { .. } | RecordKind::Note { .. }
                if !inside => {}
            _ => self.records.push(record),
        }
    }

    /// A copy of a message has arrived: returns whether it was awaited, and keeps its sending if the excerpt has the end.
    fn arrived(&mut self, send: RecordId, inside: bool) -> Option<bool> {
        let (copies, sent) = self.in_flight.get_mut(&send)?;
        *copies -= 1;
        let last = *copies == 0;
        let in_records = sent.is_none();
        if inside {
            self.records.extend(sent.take());
        }
        if last {
            self.in_flight.remove(&send);
        }
        Some(in_records)
    }

    /// The kinds of all messages of the trace, in the excerpt or not.
    pub fn kinds(&self) -> &OrderedSet<&'static str> {
        &self.kinds
    }

    /// The excerpt as a trace; `head` is what the trace says of itself.
    pub fn finish(mut self, head: Trace) -> Trace {
        // What is still open when the trace ends belongs to the window as well.
        self.records.extend(self.in_flight.into_values().filter_map(|(_, sent)| sent));
        self.records.extend(self.open.into_values().flatten());
        self.records.order_by_key(|record| (record.time, record.id));
        Trace { records: self.records, ..head }
    }
}

/// How many copies of a message are to arrive.
fn copies(delivery: Delivery) -> u8 {
    match delivery {
        Delivery::Arrives { .. } | Delivery::Altered { .. } | Delivery::Clogged { .. } => 1,
        Delivery::Duplicated { .. } => 2,
        _ => 0,
    }
}
