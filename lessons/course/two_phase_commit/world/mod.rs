//! The desk, the banks and the customers: what they say and keep, and how scenarios set them up.

mod nodes;
mod watch;

use super::*;
use nodes::{Coordinator, Customer, Participant};
use std::fmt;

counters! {
    /// Aborts that the desk wrote into its log
    ABORTS_WRITTEN = "aborts_written";
    /// Promises about which a bank had to ask
    DOUBTS = "doubts";
    /// How long those stayed in doubt after the first question, in all
    DOUBT_MS = "doubt_ms";
}

/// A transfer's number: that of the customer's account, which each bank has, and a hundred times how-manieth it is.
type Id = u64;

fn account(id: Id) -> u64 {
    id % 100
}

/// Some money from a customer's account at one bank to theirs at the other.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Transfer {
    id: Id,
    from: NodeId,
    amount: i64,
}

impl fmt::Debug for Transfer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} from {}", self.id, self.amount, if self.from == BANKS[0] { "north" } else { "south" })
    }
}

/// What desk, banks and customers say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// A customer wants a transfer.
    Order(Transfer),
    /// The desk asks a bank for its promise.
    Prepare(Transfer),
    /// The bank's answer.
    Vote(Id, Vote),
    /// The desk tells a bank what was decided.
    Decide(Id, Decision),
    /// A bank asks what was decided.
    Ask(Id),
    /// A bank has done as it was told, so the desk may forget it.
    Settled(Id),
    /// The desk tells the customer.
    Answer(Id, Decision),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
    /// The desk has waited long enough for votes.
    Waited(Id),
    /// A bank has heard nothing about what it promised.
    Silence(Id),
    /// A customer has no answer.
    NoAnswer,
}

/// What is on a disk: the desk has a log, a bank the rest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    /// The decisions of the desk that the banks have not both carried out yet.
    log: OrderedMap<Id, Decision>,
    /// What each account has won or lost.
    accounts: OrderedMap<u64, i64>,
    /// What the bank has promised: what it would add to the account.
    promised: OrderedMap<Id, i64>,
    settled: Vec<(Id, Decision)>,
}

/// A change of a disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Record {
    /// The desk has decided.
    Decided(Id, Decision),
    /// Both banks have done it.
    Over(Id),
    /// A bank has promised.
    Promised(Id, i64),
    /// A bank has carried it out, or dropped it.
    Settled(Id, Decision),
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match *record {
            Record::Decided(id, decision) => drop(self.log.insert(id, decision)),
            Record::Over(id) => drop(self.log.remove(&id)),
            Record::Promised(id, change) => drop(self.promised.insert(id, change)),
            Record::Settled(id, decision) => {
                let change = self.promised.remove(&id).filter(|_| decision == Decision::Commit);
                *self.accounts.entry(account(id)).or_default() += change.unwrap_or(0);
                self.settled.push((id, decision));
            }
        }
    }
}

impl Disk {
    fn has_settled(&self, id: Id) -> bool {
        self.settled.iter().rev().any(|(settled, _)| *settled == id)
    }

    /// Whether a bank can promise this.
    fn allows(&self, id: Id, change: i64) -> bool {
        let locked = self.promised.keys().any(|promised| account(*promised) == account(id));
        !locked && OPENING + self.accounts.get(&account(id)).unwrap_or(&0) + change >= 0
    }
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = Transfer;
    type Ret = Told;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Order(_) => "order",
            Self::Prepare(_) => "prepare",
            Self::Vote(..) => "vote",
            Self::Decide(_, Decision::Commit) => "commit",
            Self::Decide(_, Decision::Abort) => "abort",
            Self::Ask(_) => "ask",
            Self::Settled(_) => "settled",
            Self::Answer(..) => "answer",
        }
    }
}

const DESK: NodeId = NodeId(0);
const BANKS: [NodeId; 2] = [NodeId(1), NodeId(2)];
const CUSTOMERS: u32 = 3;
/// What is in each account at first.
const OPENING: i64 = 100;
const ENOUGH: Span = Span::from_millis(100);
const SILENCE: Span = Span::from_millis(50);
const PATIENCE: Span = Span::from_millis(500);

/// Whose transfer it is.
fn customer(id: Id) -> NodeId {
    NodeId(3 + account(id) as u32)
}

/// The desk, two banks and three customers, as scenarios run them.
pub(super) struct Banks;

impl Small for Banks {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "two-phase-commit";
    const ROLES: &'static [&'static str] = &["desk", "bank"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        cluster.server("desk", Coordinator { version, voting: OrderedMap::new(), done: OrderedSet::new() });
        for name in ["north", "south"] {
            cluster.server(name, Participant { version, doubts: OrderedMap::new() });
        }
        for number in 1..=CUSTOMERS {
            cluster.client(format!("c{number}"), Customer { version, open: None });
        }
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        vec![watch::Auditor::default().boxed()]
    }

    fn pace(_: &Plain) -> Pace {
        Pace::Closed { think: (Span::ZERO..=Span::from_millis(20)).into() }
    }

    /// A few coins there, a few coins back.
    fn ask(_: &Plain, _: &NoSettings, turn: Turn) -> Option<Transfer> {
        let from = if turn.number % 2 == 1 { BANKS[0] } else { BANKS[1] };
        Some(Transfer { id: turn.number * 100 + turn.client, from, amount: 1 + turn.chance.below(9) as i64 })
    }

    fn outcome(told: &Told) -> Outcome {
        match told {
            Told::Done => Outcome::Ok,
            Told::Refused => Outcome::Failed,
            Told::Unknown => Outcome::Unknown,
        }
    }
}
