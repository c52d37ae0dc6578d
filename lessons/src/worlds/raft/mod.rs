//! A small Raft: five servers that keep the same log, for the lessons `append`, `commit` and `together`.
//!
//! Clients hand commands to all servers; the leader puts them into its log and copies it to the others. What a majority has is
//! committed, and then a client is told that its command is done. Three decisions are the lessons' parts: who may lead
//! ([`Election`](crate::election::Election)), what a server does with entries that a leader sends ([`Append`](crate::append::Append)), and
//! when an entry is committed ([`Commit`](crate::commit::Commit)). While one is the reader's, the others are the reference; in the lesson
//! `together` all are the reader's.
//!
//! It is the protocol of the paper's figure 2, without snapshots and changes of members. To stay small, a leader speaks only every
//! 20 ms, and then sends each server everything that it has not confirmed.

mod claims;
mod client;
mod server;

pub use crate::append::Entry;
pub use crate::election::{Promise, Term};
pub use faultlab_core::engine::NodeId;

use crate::prelude::*;
use crate::{append, commit, election};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

counters! {
    /// Elections with a winner
    ELECTIONS = "elections";
    /// Entries that leaders put into their logs
    ENTRIES = "entries";
    /// Entries that leaders sent, each time counted
    COPIES = "copies";
    /// Entries that leaders committed
    COMMITTED = "committed";
    /// Times that a leader spoke while an entry was not committed, for all entries together
    ROUNDS = "rounds";
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.command, self.term)
    }
}

/// Entries for people. Of a long list the beginning and the end are shown, with the number of those between.
pub(crate) struct Short<'a>(pub(crate) &'a [Entry]);

impl fmt::Debug for Short<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const ENDS: [usize; 2] = [2, 4];
        let [begin, end] = ENDS;
        let Some(between @ 2..) = self.0.len().checked_sub(begin + end) else { return self.0.fmt(f) };
        let text = |entries: &[Entry]| entries.iter().map(|entry| format!("{entry:?}")).collect::<Vec<_>>().join(", ");
        write!(f, "[{}, .. {between} more .., {}]", text(&self.0[..begin]), text(&self.0[begin + between..]))
    }
}

/// How a log ends. Of two logs the one with the greater end has everything that is committed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct End {
    /// The term of the last entry.
    term: Term,
    /// How many entries there are.
    entries: usize,
}

impl fmt::Debug for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} entries up to term {}", self.entries, self.term)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A candidate asks for a vote in this term, and says how its log ends.
    AskVote(Term, End),
    /// Yes, in this term; or no, because the voter knows this term.
    Vote(Term, bool),
    /// The leader of this term has committed so many entries, and sends these.
    Append(Term, usize, append::Entries),
    /// In this term, so many entries agree with the leader's; none if those before do not, and then this is how many there are.
    Appended(Term, Result<usize, usize>),
    /// A client wants something done.
    Command(u64),
    /// It is.
    Done(u64),
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = Do;
    type Ret = ();
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::AskVote(..) => "ask-vote",
            Self::Vote(..) => "vote",
            Self::Append(..) => "append",
            Self::Appended(..) => "appended",
            Self::Command(_) => "command",
            Self::Done(_) => "done",
        }
    }
}

/// A node's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Alarm {
    /// Nothing was heard for too long: of a leader, or of a command.
    Silence,
    /// The leader speaks.
    Speak,
}

/// A command, no two alike.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Do(u64);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    promise: Promise,
    log: Vec<Entry>,
    /// How often the log was changed.
    changes: u64,
}

/// A change of the disk.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
    /// Another term, or a vote in it.
    Promise(Promise),
    /// So many entries of the log stay, and these follow.
    Log(usize, Vec<Entry>),
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Promise(promise) => write!(f, "Promise({promise:?})"),
            Self::Log(stay, entries) => write!(f, "Log({stay}, {:?})", Short(entries)),
        }
    }
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match record {
            Record::Promise(promise) => self.promise = *promise,
            Record::Log(stay, entries) => {
                self.log.truncate(*stay);
                self.log.extend(entries);
                self.changes += 1;
            }
        }
    }
}

const SERVERS: u32 = 5;
const CLIENTS: u32 = 2;

/// Which part the version is of; the other parts are the reference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Missing {
    /// What a server does with entries.
    #[default]
    Append,
    /// When they are committed.
    Commit,
    /// Both, and who may lead.
    All,
}

settings! {
    /// `[config]`.
    pub(crate) struct Config in "config" {
        /// Which part the version is of: `append`, `commit` or `all`.
        part: Missing = Missing::Append;
        /// Whose version runs.
        version: String = REFERENCE.into();
        /// How long a server waits for a sign of a leader before it stands for election.
        patience: SpanRange = SpanRange::new(Span::from_millis(150), Span::from_millis(300));
        /// How many entries one message may carry.
        batch: u32 = 100, from 1;
        /// How many servers there are.
        servers: u32 = SERVERS, from 3, to SERVERS;
    }
}

impl Config {
    /// The versions of the parts: of `election`, of `append`, and of `commit`.
    fn versions(&self) -> [Version; 3] {
        let of = |parts: &[Missing]| if parts.contains(&self.part) { self.version.as_str() } else { REFERENCE };
        let election = election::PART.checked(of(&[Missing::All]));
        let append = append::PART.checked(of(&[Missing::Append, Missing::All]));
        let commit = commit::PART.checked(of(&[Missing::Commit, Missing::All]));
        [election, append, commit]
    }
}

/// Five servers and two clients, as scenarios run them.
pub(crate) struct Raft;

/// The pattern of the small Raft.
pub(crate) static RAFT: Simulated<Raft> = Simulated::PATTERN;

impl Small for Raft {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "raft";
    const ROLES: &'static [&'static str] = &["leader", "candidate", "follower"];
    const AIMS: &'static [&'static str] = &["leader"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Config) -> Vec<SettingProblem> {
        let name = &config.version;
        let unknown = match config.part {
            Missing::Append => append::PART.problems(name),
            Missing::Commit => commit::PART.problems(name),
            Missing::All => {
                [election::PART.problems(name), append::PART.problems(name), commit::PART.problems(name)].concat()
            }
        };
        unknown.into_iter().take(1).chain(config.problems()).collect()
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for server in (0..config.servers).map(NodeId) {
            cluster.server(election::name(server), server::Server::new(config));
        }
        for number in 1..=CLIENTS {
            cluster.client(format!("c{number}"), client::Client::new(config.servers));
        }
        cluster
    }

    fn monitors(_: &Config) -> Vec<AnyMonitor> {
        vec![claims::Logs::default().boxed()]
    }

    fn pace(_: &Config) -> Pace {
        Pace::Closed { think: (Span::ZERO..=Span::from_millis(50)).into() }
    }

    fn ask(_: &Config, _: &NoSettings, turn: Turn) -> Option<Do> {
        Some(Do(turn.number * 10 + turn.client + 1))
    }

    fn read_op(text: &str) -> Result<Do, String> {
        let command = text.strip_prefix("Do(").and_then(|rest| rest.strip_suffix(')')?.parse().ok());
        command.map(Do).ok_or_else(|| "write a command as `Do(7)`".into())
    }
}
