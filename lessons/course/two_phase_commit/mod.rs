//! Two banks, a desk that moves money between them, and customers who wait for it.
//!
//! Each bank can change its own books safely, and neither can change the other's. A transfer takes money at one and adds it at the other,
//! so the desk has both promise first and then decides. Messages get lost, the desk and the banks crash, and accounts are locked
//! meanwhile. Who says and writes what, and in which order, is the lesson's part, [`Commitment`].

mod cases;
mod mistakes;
mod nodes;
mod reference;
mod watch;

use crate::Lesson;
use crate::prelude::*;
use crate::worlds::small::Plain as Settings;
use cases::cases;
use faultlab_check::Monitor;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use nodes::{Coordinator, Customer, Participant};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

exercise! {
    /// A bank's answer when it is asked to promise its part of a transfer.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Vote {
        /// It will carry out the transfer if told to, whatever happens.
        Yes,
        /// It will not.
        No,
    }

    /// The outcome of a transfer, the same at both banks.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Decision {
        /// The money moves.
        Commit,
        /// Nothing happens.
        Abort,
    }

    /// What a bank can do.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Bank {
        /// Write the promise to disk, and lock the account until the transfer is settled.
        Promise,
        /// Answer the desk.
        Vote(Vote),
        /// Ask the desk for the decision.
        Ask,
        /// Carry out the transfer or drop it, permanently, and unlock the account.
        Settle(Decision),
    }

    /// What the desk can do.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Desk {
        /// Write the decision to its log.
        Write(Decision),
        /// Send the decision to both banks and the customer.
        Tell(Decision),
    }

    /// What a customer is told.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Told {
        /// The money has moved.
        Done,
        /// The money has not moved, and will not.
        Refused,
        /// The money may have moved, or may still move.
        Unknown,
    }

    /// The missing part. Lists are carried out in their order. A message after a write waits until the write is on disk.
    pub trait Commitment: Sync {
        /// A bank is asked for its promise. `possible`: the account is not locked and has enough money.
        fn on_prepare(&self, possible: bool) -> Vec<Bank>;

        /// The desk has received a vote, or has `waited` long enough (100 ms). `votes` has one place for each bank. Called again until
        /// the desk does something.
        fn on_votes(&self, votes: [Option<Vote>; 2], waited: bool) -> Vec<Desk>;

        /// A bank has promised a transfer and has heard nothing for 50 ms. Called every 50 ms.
        fn on_silence(&self) -> Vec<Bank>;

        /// The desk's answer when a bank asks about a transfer, or when the desk restarts and finds the transfer in its log. `written`: the
        /// decision in the log. `voting`: the desk is still collecting votes; a crash makes it forget this.
        fn recover(&self, written: Option<Decision>, voting: bool) -> Option<Decision>;

        /// A customer has waited half a second without a reply.
        fn on_no_answer(&self) -> Told;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("two-phase-commit", &Banks, &PART);

/// A transfer's number: that of the customer's account, which each bank has, and a hundred times how-manieth it is.
type Id = u64;

fn account(id: Id) -> u64 {
    id % 100
}

/// Some money from a customer's account at one bank to theirs at the other.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transfer {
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
pub enum Msg {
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
pub enum Alarm {
    /// The desk has waited long enough for votes.
    Waited(Id),
    /// A bank has heard nothing about what it promised.
    Silence(Id),
    /// A customer has no answer.
    NoAnswer,
}

/// What is on a disk: the desk has a log, a bank the rest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The decisions of the desk that the banks have not both carried out yet.
    log: BTreeMap<Id, Decision>,
    /// What each account has won or lost.
    accounts: BTreeMap<u64, i64>,
    /// What the bank has promised: what it would add to the account.
    promised: BTreeMap<Id, i64>,
    settled: Vec<(Id, Decision)>,
}

/// A change of a disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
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

/// A few coins there, a few coins back.
struct Transfers;

impl workload::Workload<Msg> for Transfers {
    fn next(&mut self, client: usize, number: u64, chance: &mut Stream) -> Option<Transfer> {
        let id = (number + 1) * 100 + client as u64;
        Some(Transfer { id, from: BANKS[(number % 2) as usize], amount: 1 + chance.below(9) as i64 })
    }

    fn outcome(&self, told: &Told) -> Outcome {
        match told {
            Told::Done => Outcome::Ok,
            Told::Refused => Outcome::Failed,
            Told::Unknown => Outcome::Unknown,
        }
    }
}

/// The desk, two banks and three customers, as scenarios run them.
pub(crate) struct Banks;

impl Pattern for Banks {
    type Protocol = Msg;
    type Config = Settings;
    type Load = NoSettings;

    const NAME: &'static str = "two-phase-commit";
    const ROLES: &'static [&'static str] = &["desk", "bank"];

    fn problems(config: &Settings, _: &NoSettings) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Settings, _: &NoSettings) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
        let mut cluster = Cluster::new();
        cluster.server("desk", Coordinator { version, voting: BTreeMap::new(), done: BTreeSet::new() });
        for name in ["north", "south"] {
            cluster.server(name, Participant { version, doubts: BTreeMap::new() });
        }
        for number in 1..=CUSTOMERS {
            cluster.client(format!("c{number}"), Customer { version, open: None });
        }
        cluster
    }

    fn load(_: &Settings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Transfers), workload::Pace::Closed { think: (Span::ZERO..=Span::from_millis(20)).into() })
    }

    fn monitors(_: &Settings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(watch::Auditor::default())]
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "aborts_written", about: "Aborts that the desk wrote into its log" },
            Counter { name: "doubts", about: "Promises about which a bank had to ask" },
            Counter { name: "doubt_ms", about: "How long those stayed in doubt after the first question, in all" },
        ]
    }
}
