//! What survives a crash: the books and the branches of a participant, the decisions of a coordinator.
//!
//! Every [`Write`] is a record of the write-ahead log; [`Disk`] is what replaying them gives. Which of them are forced is the
//! whole cost of the protocol, so it says so here:
//!
//! | record | of whom | forced? |
//! |---|---|---|
//! | `Prepared` | participant | yes: a vote is a promise that must survive |
//! | `Decided` (commit) | coordinator | yes: this record *is* the commit |
//! | `Committed` | participant | yes: after its acknowledgement no other node remembers the commit |
//! | `Aborted` | participant | no: a participant that has lost it asks again, and gets the same answer |
//! | `Ended` | coordinator | no: a coordinator that has lost it sends the decision to all participants again |
//!
//! There is no record of an abort at the coordinator. That is *presumed abort* (Mohan, Lindsay and Obermarck, 1986): what is
//! in no log was aborted.

use super::txn::{Serial, Txn};
use crate::business::{Ledger, Lines};
use faultlab_core::actor::Durable;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::table::Table;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How far a participant has got with a transaction that it voted for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum State {
    /// It voted yes and is in doubt.
    Prepared,
    /// Three-phase commit: it knows that all participants voted yes.
    PreCommitted,
    /// It has carried the transaction out.
    Committed,
    /// It has given the transaction up.
    Aborted,
}

impl State {
    /// Whether the participant still waits for a decision.
    pub const fn in_doubt(self) -> bool {
        matches!(self, Self::Prepared | Self::PreCommitted)
    }
}

/// A transaction as a participant's log knows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Branch {
    pub state: State,
    /// Who decides; the participant itself for one that has only refused.
    pub coordinator: NodeId,
    /// Whom else to ask.
    pub peers: Arc<[NodeId]>,
}

/// A transaction as its coordinator's log knows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Logged {
    /// Who must carry it out.
    pub participants: Arc<[NodeId]>,
    /// Whether it is decided; if not, three-phase commit was about to make all participants ready.
    pub decided: bool,
    /// Whose it is, and the client's number for it.
    pub client: Option<(NodeId, Serial)>,
}

/// What survives a crash of any node; each uses its part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// How often the node has started.
    pub boots: u32,
    /// A participant's books; `None` before they were opened.
    pub books: Option<Ledger>,
    /// The transactions for which a participant has voted or which it has refused, until they are over everywhere.
    pub branches: Table<Txn, Branch>,
    /// By coordinator: older transactions are over everywhere and forgotten here.
    pub marks: BTreeMap<u32, Txn>,
    /// The last local transaction of each client, and whether it was carried out.
    pub locals: BTreeMap<NodeId, (Serial, bool)>,
    /// A coordinator's transactions that are not over everywhere.
    pub log: Table<Txn, Logged>,
    /// The last transaction that a coordinator committed for each client.
    pub sessions: BTreeMap<NodeId, (Serial, Txn)>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Boot,
    Open(Arc<Ledger>),
    /// A participant promises to do as is decided, and holds what that takes.
    Prepared {
        txn: Txn,
        /// Who decides.
        coordinator: NodeId,
        /// Whom else to ask.
        peers: Arc<[NodeId]>,
        /// Its part.
        lines: Lines,
        /// Older transactions of this coordinator are over everywhere; their records may go.
        mark: Txn,
    },
    /// Three-phase commit: a participant is ready to commit.
    PreCommitted(Txn),
    /// A participant has carried it out.
    Committed(Txn),
    /// A participant has given it up, or promises never to vote for it.
    Aborted {
        txn: Txn,
        /// Who would have decided.
        coordinator: NodeId,
    },
    /// A participant has carried out a transaction of which it was the only participant.
    Local {
        client: NodeId,
        /// The client's number for it.
        serial: Serial,
        /// All of it.
        lines: Lines,
    },
    /// A participant has refused such a transaction, and will refuse late copies of it.
    LocalRefused {
        client: NodeId,
        /// The client's number for it.
        serial: Serial,
    },
    /// Three-phase commit: the coordinator is about to make these participants ready.
    PreCommitting {
        txn: Txn,
        participants: Arc<[NodeId]>,
        /// Whose it is, and the client's number for it.
        client: Option<(NodeId, Serial)>,
    },
    /// The coordinator has decided to commit.
    Decided {
        txn: Txn,
        /// Who must carry it out.
        participants: Arc<[NodeId]>,
        /// Whose it is, and the client's number for it.
        client: Option<(NodeId, Serial)>,
    },
    /// All participants have carried it out.
    Ended(Txn),
}

impl Disk {
    /// The books.
    ///
    /// # Panics
    /// If they were not opened: a participant does that first of all.
    pub fn ledger(&self) -> &Ledger {
        self.books.as_ref().expect("a participant opens its books when it starts")
    }

    fn end(&mut self, txn: Txn, state: State) {
        if let Some(branch) = self.branches.get_mut(txn) {
            branch.state = state;
        }
    }
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Boot => self.boots += 1,
            Write::Open(ledger) => self.books = Some((**ledger).clone()),
            Write::Prepared { txn, coordinator, peers, lines, mark } => {
                let Some(books) = &mut self.books else { return };
                books.reserve(txn.deal(), lines);
                let branch = Branch { state: State::Prepared, coordinator: *coordinator, peers: peers.clone() };
                self.branches.insert(*txn, branch);
                let known = self.marks.entry(txn.coordinator()).or_default();
                if *mark > *known {
                    *known = *mark;
                    let first = Txn::first(txn.coordinator(), 0);
                    self.branches.remove_if(first, *mark, |_, branch| !branch.state.in_doubt());
                }
            }
            Write::PreCommitted(txn) => self.end(*txn, State::PreCommitted),
            Write::Committed(txn) => {
                if let Some(books) = &mut self.books {
                    books.commit(txn.deal());
                }
                self.end(*txn, State::Committed);
            }
            Write::Aborted { txn, coordinator } => {
                if let Some(books) = &mut self.books {
                    books.release(txn.deal());
                }
                let branch = Branch { state: State::Aborted, coordinator: *coordinator, peers: [].into() };
                self.branches.insert(*txn, branch);
            }
            Write::Local { client, serial, lines } => {
                if let Some(books) = &mut self.books {
                    books.apply(lines);
                }
                latest(&mut self.locals, *client, *serial, true);
            }
            Write::LocalRefused { client, serial } => {
                latest(&mut self.locals, *client, *serial, false);
            }
            Write::PreCommitting { txn, participants, client } => {
                let participants = participants.clone();
                self.log.insert(*txn, Logged { participants, decided: false, client: *client });
            }
            Write::Decided { txn, participants, client } => {
                let participants = participants.clone();
                self.log.insert(*txn, Logged { participants, decided: true, client: *client });
                if let Some((client, serial)) = client {
                    latest(&mut self.sessions, *client, *serial, *txn);
                }
            }
            Write::Ended(txn) => {
                self.log.remove(*txn);
            }
        }
    }

    /// After a crash that kept a later record and lost an earlier one: what builds on a lost record is dropped as well. Nothing
    /// was said about either.
    fn fits(&self, write: &Write) -> bool {
        match write {
            Write::Boot
            | Write::LocalRefused { .. }
            | Write::PreCommitting { .. }
            | Write::Decided { .. }
            | Write::Ended(_) => true,
            Write::Open(_) => self.books.is_none(),
            Write::Prepared { txn, lines, .. } => {
                let free = |books: &Ledger| books.holds().all(|(_, held)| !conflict(held, lines));
                !self.branches.contains(*txn) && self.books.as_ref().is_some_and(free)
            }
            Write::PreCommitted(txn) | Write::Committed(txn) => self.branches.contains(*txn),
            Write::Aborted { .. } => self.books.is_some(),
            Write::Local { lines, .. } => {
                self.books.as_ref().is_some_and(|books| books.holds().all(|(_, held)| !conflict(held, lines)))
            }
        }
    }
}

/// Keeps what became of a client's latest transaction. One that the client has given up may end after it.
pub(super) fn latest<T>(known: &mut BTreeMap<NodeId, (Serial, T)>, client: NodeId, serial: Serial, what: T) {
    if known.get(&client).is_none_or(|(last, _)| *last <= serial) {
        known.insert(client, (serial, what));
    }
}

/// Whether two parts cannot be under way at once: they share an item, and one of them changes it.
pub fn conflict(one: &Lines, other: &Lines) -> bool {
    let clash = |line: &crate::business::Line| {
        other.iter().any(|known| known.item == line.item && !(known.only_looks() && line.only_looks()))
    };
    one.iter().any(clash)
}
