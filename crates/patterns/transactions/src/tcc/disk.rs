//! What must survive a crash: the manager's log of transactions, a participant's books and barrier, an application's starts.

use super::message::Parts;
use crate::barrier::{Barrier, Kept, Phase};
use crate::business::{DealId, Ledger, Lines};
use faultlab_core::actor::{Durable, Journal};
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{LocalTime, Span};

/// A disk; each kind of node uses its own part of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The manager's.
    pub log: Log,
    /// A participant's.
    pub books: Books,
    /// An application's: how often it has started.
    pub boots: u16,
}

/// How far the manager is with a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Status {
    /// The application is calling the participants.
    Trying,
    /// The decision is that all participants confirm.
    Confirming,
    /// The decision is that all participants cancel.
    Cancelling,
}

/// A transaction that has not ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Global {
    pub parts: Parts,
    pub status: Status,
    /// When the manager takes it up again, by its own clock.
    pub due: LocalTime,
    /// How long it will wait after that.
    pub interval: Span,
}

/// A line of the manager's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mark {
    /// It is decided, and whether to confirm.
    Decided(bool),
    Ended,
}

/// The manager's log: which transactions are open, how the others were decided, and in which order all that happened.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log {
    pub open: Table<DealId, Global>,
    /// The others, and whether they were confirmed: their numbers must not be used again.
    pub ended: Kept<DealId, bool>,
    /// Decisions and ends, in their order.
    pub journal: Journal<(DealId, Mark)>,
}

/// A line of a participant's journal: a change that has been made in its books.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry {
    pub deal: DealId,
    /// Forward is a reservation, onward its confirmation, back its release.
    pub phase: Phase,
    pub lines: Lines,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Books {
    pub opened: bool,
    /// Balances and reservations.
    pub ledger: Ledger,
    /// Which calls have been answered.
    pub barrier: Barrier<DealId>,
    /// What has been changed, in order.
    pub journal: Journal<Entry>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Open {
        /// What they show at first.
        ledger: Box<Ledger>,
    },
    /// A participant answers a call: the barrier's rows and the business in one local transaction.
    Call {
        deal: DealId,
        /// What it is called for.
        phase: Phase,
        lines: Lines,
        /// Whether the books change, or only the barrier.
        runs: bool,
        /// When, by the participant's clock.
        now: LocalTime,
    },
    Begin {
        deal: DealId,
        parts: Parts,
        /// When it is cancelled unless it is decided.
        due: LocalTime,
    },
    Decide {
        deal: DealId,
        confirm: bool,
        /// When to call again those who have not answered.
        due: LocalTime,
        /// How long to wait after that.
        interval: Span,
    },
    /// The manager has called again, and puts the next time off.
    Later {
        deal: DealId,
        /// When to call again.
        due: LocalTime,
        /// How long to wait after that.
        interval: Span,
    },
    /// All participants have answered the manager.
    End {
        deal: DealId,
        /// When, by the manager's clock.
        now: LocalTime,
    },
    /// What is older than this is deleted: answered calls, and transactions that have ended.
    Forget {
        /// By the node's own clock.
        before: LocalTime,
    },
    Boot,
}

/// What the manager knows of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Standing {
    /// Nothing.
    Unknown,
    /// It is being tried.
    Open,
    /// It is decided, and whether to confirm; perhaps it has ended as well.
    Decided(bool),
}

impl Log {
    /// What is known of a transaction.
    pub fn standing(&self, deal: DealId) -> Standing {
        match self.open.get(deal).map(|global| global.status) {
            Some(Status::Trying) => Standing::Open,
            Some(status) => Standing::Decided(status == Status::Confirming),
            None => self.ended.get(deal).map_or(Standing::Unknown, Standing::Decided),
        }
    }

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Begin { deal, parts, due } => {
                let global = Global { parts: parts.clone(), status: Status::Trying, due: *due, interval: Span::ZERO };
                self.open.insert(*deal, global);
            }
            Write::Decide { deal, confirm, due, interval } => {
                let Some(global) = self.open.get_mut(*deal) else { return };
                global.status = if *confirm { Status::Confirming } else { Status::Cancelling };
                global.due = *due;
                global.interval = *interval;
                self.journal.push((*deal, Mark::Decided(*confirm)));
            }
            Write::Later { deal, due, interval } => {
                let Some(global) = self.open.get_mut(*deal) else { return };
                global.due = *due;
                global.interval = *interval;
            }
            Write::End { deal, now } => {
                let Some(global) = self.open.remove(*deal) else { return };
                self.ended.change(*deal, *now, |_| global.status == Status::Confirming);
                self.journal.push((*deal, Mark::Ended));
            }
            Write::Forget { before } => self.ended.forget(*before),
            Write::Open { .. } | Write::Call { .. } | Write::Boot => {}
        }
    }
}

impl Books {
    /// Carries the business of a call out. It does not detect duplicates: a call that is run twice changes the books twice.
    fn run(&mut self, deal: DealId, phase: Phase, lines: &Lines) {
        match phase {
            Phase::Forward => self.ledger.reserve(deal, lines),
            Phase::Onward if self.ledger.commit(deal) => {}
            Phase::Onward => self.ledger.apply(lines),
            Phase::Back if self.ledger.release(deal) => {}
            Phase::Back => {
                // "free = free + what was reserved", whether or not it was.
                let taken = lines.iter().filter(|line| line.effect() < 0);
                self.ledger.apply(&taken.map(|line| line.undo()).collect::<Vec<_>>());
            }
        }
        self.journal.push(Entry { deal, phase, lines: lines.clone() });
    }
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Open { ledger } => {
                self.books.opened = true;
                self.books.ledger = (**ledger).clone();
            }
            Write::Call { deal, phase, lines, runs, now } => {
                self.books.barrier.pass(*deal, *phase, *now);
                if *runs {
                    self.books.run(*deal, *phase, lines);
                }
            }
            Write::Boot => self.boots += 1,
            Write::Forget { before } => {
                self.books.barrier.forget(*before);
                self.log.apply(write);
            }
            Write::Begin { .. } | Write::Decide { .. } | Write::Later { .. } | Write::End { .. } => {
                self.log.apply(write);
            }
        }
    }

    fn observed(&mut self) {
        self.log.journal.observed();
        self.books.journal.observed();
    }
}
