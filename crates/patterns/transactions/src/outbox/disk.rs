//! What must survive a crash: a bank's books, outbox and inbox; the broker's queue; an application's starts.

use super::known::Known;
use super::message::{Event, EventId, Events};
use crate::business::{DealId, Ledger, Lines};
use faultlab_core::actor::{Durable, Journal};
use faultlab_core::engine::LocalTime;
use faultlab_core::engine::table::Table;
use std::collections::BTreeMap;

/// A disk; each kind of node uses its own part of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub bank: Bank,
    pub queue: Queue,
    /// An application's: how often it has started.
    pub boots: u16,
}

/// A line of a bank's journal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry {
    /// A transfer of one of its own accounts was committed, of which others are to be told.
    Committed {
        deal: DealId,
        /// What the payer lost.
        lines: Lines,
        /// What others are to be told.
        events: Events,
    },
    Marked(EventId),
    Consumed(Event),
}

/// Something that is sent until it is answered, and when it is sent again.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    pub event: Event,
    /// When it is sent again, by the clock of the node that sends it.
    pub due: LocalTime,
}

/// A bank's disk: its own transfers, and what it is told of others'.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Bank {
    pub opened: bool,
    pub ledger: Ledger,
    /// Transfers that were answered, and whether they are committed.
    pub answered: Table<DealId, bool>,
    /// The outbox: events that are not marked.
    pub outbox: BTreeMap<EventId, Pending>,
    /// The inbox: events of others that were carried out.
    pub inbox: Known,
    /// What was done, in order.
    pub journal: Journal<Entry>,
}

/// A line of the broker's journal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mark {
    Accepted(EventId),
    /// It was acknowledged by its receiver.
    Delivered(EventId),
}

/// The broker's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Queue {
    /// Events that are not known to be delivered.
    pub open: BTreeMap<EventId, Pending>,
    /// Those that are.
    pub delivered: Known,
    /// What became of events, in order.
    pub journal: Journal<Mark>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Open {
        /// What they show at first.
        ledger: Box<Ledger>,
    },
    /// A bank commits a transfer: the payer's loss, the answer to be repeated, and the outbox's rows if it keeps any, in one local
    /// transaction.
    Commit {
        deal: DealId,
        /// What the payer loses.
        lines: Lines,
        /// What others are to be told.
        events: Events,
        /// When the events are published again; `None` if no outbox keeps them.
        keep: Option<LocalTime>,
    },
    /// A bank refuses a transfer for good.
    Refuse {
        deal: DealId,
    },
    Mark {
        id: EventId,
    },
    /// An event was sent again; the next time is put off.
    Later {
        id: EventId,
        /// The next time.
        due: LocalTime,
    },
    /// A bank carries out an event: its effect and the inbox's row in one local transaction.
    Consume {
        event: Event,
    },
    Accept {
        event: Event,
        /// When it is delivered again.
        due: LocalTime,
    },
    Delivered {
        id: EventId,
    },
    Boot,
}

impl Bank {
    fn apply(&mut self, write: &Write) {
        match write {
            Write::Open { ledger } => {
                self.opened = true;
                self.ledger = (**ledger).clone();
            }
            Write::Commit { deal, lines, events, keep } => {
                self.ledger.apply(lines);
                self.answered.insert(*deal, true);
                for event in events.iter() {
                    if let Some(due) = *keep {
                        self.outbox.insert(event.id(), Pending { event: event.clone(), due });
                    }
                }
                self.journal.push(Entry::Committed { deal: *deal, lines: lines.clone(), events: events.clone() });
            }
            Write::Refuse { deal } => {
                self.answered.insert(*deal, false);
            }
            Write::Mark { id } => {
                let pending = self.outbox.remove(id);
                if pending.is_some() {
                    self.journal.push(Entry::Marked(*id));
                }
            }
            Write::Later { id, due } => {
                if let Some(pending) = self.outbox.get_mut(id) {
                    pending.due = *due;
                }
            }
            Write::Consume { event } => {
                self.ledger.apply(&event.lines);
                self.inbox.insert(event.id());
                self.journal.push(Entry::Consumed(event.clone()));
            }
            _ => {}
        }
    }
}

impl Queue {
    fn apply(&mut self, write: &Write) {
        match write {
            Write::Accept { event, due } => {
                self.open.insert(event.id(), Pending { event: event.clone(), due: *due });
                self.journal.push(Mark::Accepted(event.id()));
            }
            Write::Delivered { id } => {
                self.open.remove(id);
                self.delivered.insert(*id);
                self.journal.push(Mark::Delivered(*id));
            }
            Write::Later { id, due } => {
                if let Some(pending) = self.open.get_mut(id) {
                    pending.due = *due;
                }
            }
            _ => {}
        }
    }
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Boot => self.boots += 1,
            Write::Accept { .. } | Write::Delivered { .. } => self.queue.apply(write),
            // A bank has no queue, and the broker no outbox.
            Write::Later { .. } => {
                self.queue.apply(write);
                self.bank.apply(write);
            }
            _ => self.bank.apply(write),
        }
    }

    fn observed(&mut self) {
        self.bank.journal.observed();
        self.queue.journal.observed();
    }
}
