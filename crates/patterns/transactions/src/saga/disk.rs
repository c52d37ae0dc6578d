//! What must survive a crash: a log of sagas, a participant's books and barrier, an application's starts.

use super::slip::Slip;
use crate::barrier::{Barrier, Phase};
use crate::business::{DealId, Ledger, Lines};
use faultlab_core::actor::{Durable, Journal};
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::collections::{BTreeMap, BTreeSet};

/// A disk; each kind of node uses its own part of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The orchestrator's.
    pub log: Log,
    /// A participant's: what it has done.
    pub books: Books,
    /// A participant's in a choreography: what it has to pass on.
    pub hops: Hops,
    /// An application's: how often it has started.
    pub boots: u16,
}

/// When a node is called again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Due {
    /// The moment, by the clock of the node that calls.
    pub at: LocalTime,
    /// How long it waits after that.
    pub interval: Span,
    /// How often it has called again since the last answer.
    pub again: u32,
}

/// A saga that has not ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Saga {
    /// Who wants to hear of its end.
    pub client: NodeId,
    pub slip: Slip,
    /// Which way it goes: forward through its steps, back through compensations, onward through making them final.
    pub phase: Phase,
    /// Those who still have to answer in this phase, as bits by place.
    pub left: u128,
    /// When those who have not answered are called again.
    pub due: Due,
}

/// What happened to a saga, in its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mark {
    /// It turned back, with these steps still to be taken.
    Turned(u128),
    Ended {
        /// Whether all steps are done; otherwise all are compensated.
        done: bool,
        steps: u8,
    },
}

/// The orchestrator's log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log {
    pub open: Table<DealId, Saga>,
    /// The others, and whether all steps are done.
    pub ended: Table<DealId, bool>,
    /// Turns and ends, in their order.
    pub journal: Journal<(DealId, Mark)>,
}

/// A line of a participant's journal: a change that has been made in its books.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry {
    pub deal: DealId,
    /// Forward is the step, back its compensation, onward the end of its pending.
    pub phase: Phase,
    /// The step's place in the saga.
    pub place: u8,
    /// What the step changes.
    pub lines: Lines,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Books {
    pub opened: bool,
    /// Balances, and what is pending.
    pub ledger: Ledger,
    /// Which calls have been answered.
    pub barrier: Barrier<DealId>,
    /// Sagas whose step has failed for good by chance.
    pub failed: BTreeSet<DealId>,
    /// What has been changed, in order.
    pub journal: Journal<Entry>,
}

/// A saga that a participant of a choreography has taken over and passes on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hop {
    /// Which way it goes.
    pub phase: Phase,
    /// The receiver's place.
    pub place: u8,
    pub slip: Slip,
    /// When it is passed again.
    pub due: Due,
}

/// What a participant of a choreography has to pass on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Hops {
    /// The sagas that the next participant has not taken over yet.
    pub open: BTreeMap<DealId, Hop>,
    /// Which way it passed each saga last.
    pub passed: Table<DealId, Phase>,
    /// For the participant of the first step: sagas that have not ended, with the application that wants to hear of it.
    pub begun: BTreeMap<DealId, (NodeId, Slip)>,
    /// For the same: those that have, and whether all steps are done.
    pub ended: BTreeMap<DealId, bool>,
    /// Their ends, in order.
    pub journal: Journal<(DealId, Mark)>,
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
        /// The step's place in the saga.
        place: u8,
        /// What the step changes.
        lines: Lines,
        /// Whether the books change, or only the barrier.
        runs: bool,
        /// Whether what is given stays pending until the saga has ended.
        locks: bool,
        /// When, by the participant's clock.
        now: LocalTime,
    },
    /// A participant's step has failed for good.
    Fail {
        deal: DealId,
    },
    Start {
        deal: DealId,
        /// Who wants it.
        client: NodeId,
        slip: Slip,
        /// When those who have not answered are called again.
        due: Due,
    },
    /// A participant has answered the orchestrator.
    Answered {
        deal: DealId,
        place: u8,
        /// When the others are called again.
        due: Due,
    },
    /// The saga goes back, or all steps are done and are made final.
    Turn {
        deal: DealId,
        /// Which way it goes.
        phase: Phase,
        /// Those who have to answer, as bits by place.
        left: u128,
        /// When those who have not answered are called again.
        due: Due,
    },
    /// The orchestrator has called again, or a participant has passed a saga again, and puts the next time off.
    Later {
        deal: DealId,
        /// The next time.
        due: Due,
    },
    End {
        deal: DealId,
        done: bool,
    },
    /// The first participant of a choreography begins a saga.
    Begin {
        deal: DealId,
        /// Who wants it.
        client: NodeId,
        slip: Slip,
    },
    /// A participant of a choreography has something to pass on; it is written together with what it has done.
    Hop {
        deal: DealId,
        hop: Box<Hop>,
    },
    /// The next participant has taken the saga over.
    Passed {
        deal: DealId,
    },
    /// The saga is back at the first participant of a choreography.
    Back {
        deal: DealId,
        done: bool,
    },
    Boot,
}

impl Log {
    /// Whether a saga ended with all steps done; `None` if it is open or unknown.
    pub fn done(&self, deal: DealId) -> Option<bool> {
        self.ended.get(deal).copied()
    }

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Start { deal, client, slip, due } => {
                let saga =
                    Saga { client: *client, slip: slip.clone(), phase: Phase::Forward, left: slip.all(), due: *due };
                self.open.insert(*deal, saga);
            }
            Write::Answered { deal, place, due } => {
                let Some(saga) = self.open.get_mut(*deal) else { return };
                saga.left &= !(1 << place);
                saga.due = *due;
            }
            Write::Turn { deal, phase, left, due } => {
                let Some(saga) = self.open.get_mut(*deal) else { return };
                if *phase == Phase::Back {
                    self.journal.push((*deal, Mark::Turned(saga.left)));
                }
                saga.phase = *phase;
                saga.left = *left;
                saga.due = *due;
            }
            Write::Later { deal, due } => {
                let Some(saga) = self.open.get_mut(*deal) else { return };
                saga.due = *due;
            }
            Write::End { deal, done } => {
                let Some(Saga { slip, .. }) = self.open.remove(*deal) else { return };
                self.ended.insert(*deal, *done);
                self.journal.push((*deal, Mark::Ended { done: *done, steps: slip.len() as u8 }));
            }
            _ => {}
        }
    }
}

impl Books {
    /// Carries the business of a call out. It does not detect duplicates: a call that is run twice changes the books
    /// twice.
    fn run(&mut self, deal: DealId, phase: Phase, place: u8, lines: &Lines, locks: bool) {
        match phase {
            Phase::Forward if locks => self.ledger.reserve(deal, lines),
            Phase::Forward => self.ledger.apply(lines),
            Phase::Onward => {
                self.ledger.commit(deal);
            }
            Phase::Back if self.ledger.release(deal) => {}
            Phase::Back => self.ledger.apply(&lines.iter().map(|line| line.undo()).collect::<Vec<_>>()),
        }
        self.journal.push(Entry { deal, phase, place, lines: lines.clone() });
    }
}

impl Hops {
    fn apply(&mut self, write: &Write) {
        match write {
            Write::Begin { deal, client, slip } => {
                self.begun.insert(*deal, (*client, slip.clone()));
            }
            Write::Hop { deal, hop } => {
                self.open.insert(*deal, (**hop).clone());
                self.passed.insert(*deal, hop.phase);
            }
            Write::Passed { deal } => {
                self.open.remove(deal);
            }
            Write::Later { deal, due } => {
                let Some(hop) = self.open.get_mut(deal) else { return };
                hop.due = *due;
            }
            Write::Back { deal, done } => {
                let Some((_, slip)) = self.begun.remove(deal) else { return };
                self.ended.insert(*deal, *done);
                self.passed.insert(*deal, if *done { Phase::Onward } else { Phase::Back });
                self.journal.push((*deal, Mark::Ended { done: *done, steps: slip.len() as u8 }));
            }
            _ => {}
        }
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
            Write::Call { deal, phase, place, lines, runs, locks, now } => {
                self.books.barrier.pass(*deal, *phase, *now);
                if *runs {
                    self.books.run(*deal, *phase, *place, lines, *locks);
                }
            }
            Write::Fail { deal } => {
                self.books.failed.insert(*deal);
            }
            Write::Boot => self.boots += 1,
            Write::Start { .. } | Write::Answered { .. } | Write::Turn { .. } | Write::End { .. } => {
                self.log.apply(write);
            }
            Write::Begin { .. } | Write::Hop { .. } | Write::Passed { .. } | Write::Back { .. } => {
                self.hops.apply(write);
            }
            // An orchestrator has no hops, and a participant no log.
            Write::Later { .. } => {
                self.log.apply(write);
                self.hops.apply(write);
            }
        }
    }

    fn observed(&mut self) {
        self.log.journal.observed();
        self.books.journal.observed();
        self.hops.journal.observed();
    }
}
