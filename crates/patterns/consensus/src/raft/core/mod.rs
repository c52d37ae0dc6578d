//! The consensus: one server's part in it, apart from what is replicated and who asks for it.
//!
//! A [`Core`] is embedded in an actor, which passes messages, timers and operations to it through [`Context::embed`] and
//! carries out what it answers. It has four roles. A follower listens to a leader. When it has not heard from one for too
//! long, it checks whether it could win an election (pre-candidate), requests votes (candidate), and becomes the leader
//! if a majority grants them. A server that hears of a later term becomes a follower again.
//!
//! A core sends nothing that its disk does not cover: it writes first and sends afterwards, and the simulator holds
//! messages back until the write is durable. The leader's own log counts for a majority in the same way: it sends appends
//! after its own write, so no follower can confirm an entry that the leader could still lose. Only a server that is alone
//! has no follower to wait for; it waits for a message to itself instead.
//!
//! This file has the state of a core and passes each input to its handler. The first group of files below are the data; they
//! do not use [`Core`]. The second group are the rules, each an `impl Core`. Sections are those of Ongaro and Ousterhout's
//! paper, or of Ongaro's dissertation.
//!
//! | file | what it contains | source |
//! |---|---|---|
//! | `state_machine` | what is replicated | |
//! | `log` | terms, positions, entries | 5.3 |
//! | [`disk`] | what survives a crash: term, vote, log, snapshot | figure 2, "persistent state" |
//! | [`message`] | the messages between servers, and the requests of the host | figure 2, both calls |
//! | [`membership`] | who takes part, and how that can change | 6; dissertation 4 |
//! | `electorate` | which majorities decide | 6; dissertation 4 |
//! | `session` | a command that is sent twice takes effect once | 8; dissertation 6.3 |
//! | `progress` | flow control: what a leader may send to a follower next | dissertation 10.2.1; etcd |
//! | `reorder_buffer` | appends that arrived out of order | none |
//! | `slots` | sets of servers as bits, for counting votes | |
//! | `settings`, `bugs` | what a host can set, and the bugs that can be planted | |
//! | | | |
//! | `election` | candidates, votes, preliminary votes | 5.2, 5.4.1; dissertation 9.6 |
//! | `leader` | what only a leader knows | figure 2, "volatile state on leaders" |
//! | `replication` | the leader sends entries, and finds where two logs part | 5.3 |
//! | `follow` | the follower takes over the leader's log | 5.3 |
//! | `commit` | when an entry is committed, and applying it | 5.3, 5.4.2 (figure 8) |
//! | [`snapshot`] | removing the beginning of the log | 7 (figure 13); dissertation 5.1 |
//! | `read` | reads that write nothing and are never stale | 8; dissertation 6.4 |
//! | `lease` | reads without messages, by the clock | dissertation 6.4.1 |
//! | `transfer` | handing over the leadership | dissertation 3.10 |
//! | `membership_change` | changing the members, step by step | 6; dissertation 4.2 |
//! | `ticks` | time measured in ticks | etcd |
//! | `hashicorp` | followers that poll, and heartbeats that pass the disk | HashiCorp's raft |
//! | `observe`, `summary`, `notation` | what hosts, properties and reports see of a core | |

pub(super) mod bugs;
mod commit;
pub mod disk;
mod election;
mod electorate;
mod follow;
mod hashicorp;
mod leader;
mod lease;
mod log;
pub mod membership;
mod membership_change;
pub mod message;
pub(super) mod notation;
mod observe;
mod progress;
mod read;
mod reorder_buffer;
mod replication;
pub(super) mod session;
mod settings;
mod slots;
pub mod snapshot;
mod state_machine;
pub(super) mod summary;
mod ticks;
mod transfer;

pub use settings::{Reads, Settings};
pub use state_machine::StateMachine;

use crate::raft::counters::LEADER_STEP_DOWNS;
use bugs::Bug;
use disk::RaftWrite;
use electorate::{Electorate, Memberships, Parts};
use faultlab_core::actor::{Context, OpId};
use faultlab_core::engine::{LocalTime, NodeId};
use leader::Leader;
use log::{Entry, Index, Term};
use message::{CoreOp, CoreRet, CoreTimer, Message};
use read::Forwarded;
use reorder_buffer::Early;
use session::Replica;
use slots::Slots;
use snapshot::Taking;
use std::mem;
use std::sync::Arc;

/// The part that a server plays just now.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
// Monitors read it after every event, and a tag of its own is quicker to read than one that hides in a field.
#[repr(u8)]
enum Role<S: StateMachine> {
    /// Listens to a leader.
    Follower {
        /// The leader of the current term, once it has been heard.
        leader: Option<NodeId>,
        /// When it was last heard.
        heard: LocalTime,
    },
    /// Asks whether it could win an election.
    PreCandidate {
        /// Who said yes.
        votes: Slots,
    },
    /// Asks to be elected for the current term.
    Candidate {
        /// Who voted for it.
        votes: Slots,
        /// Whether a leader told it to.
        told: bool,
    },
    /// Was elected for the current term.
    Leader(Box<Leader<S::Query>>),
}

/// How a follower notices that its leader is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Watch {
    /// Each message of the leader restarts the election timeout, as in the paper.
    Restarting,
    /// The timeout runs on, and at each of its ends the follower looks how long ago it has `heard` a leader, by its steady clock.
    Polling { heard: LocalTime },
}

/// One server's part in the consensus.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Core<S: StateMachine> {
    settings: Settings,
    /// The address book: all servers that may ever take part, this one included, in ascending order.
    members: Arc<[NodeId]>,
    /// Who takes part.
    memberships: Memberships,
    /// This server's place in the address book, once it has started.
    own: Option<usize>,
    /// When it started.
    started: LocalTime,
    /// The reads that it has asked the leader about.
    forwarded: Forwarded<S::Query>,
    role: Role<S>,
    /// Up to here the log is known to be committed.
    commit: Index,
    /// Up to here the log has been applied to the replica.
    applied: Index,
    replica: Replica<S>,
    /// Entries of the current leader's that came before their time.
    early: Early<S::Command>,
    watch: Watch,
    taking: Taking,
}

impl<S: StateMachine> Core<S> {
    /// A core that replicates `machine` among `members`, of which this server is one.
    ///
    /// # Panics
    /// If there are no members, or more than 128.
    pub fn new(members: impl IntoIterator<Item = NodeId>, machine: S, settings: Settings) -> Self {
        let mut members: Vec<NodeId> = members.into_iter().collect();
        members.sort_unstable();
        members.dedup();
        assert!(!members.is_empty(), "a cluster has at least one member");
        assert!(members.len() <= Slots::MOST, "votes are counted in 128 bits");
        let role = Role::Follower { leader: None, heard: LocalTime::default() };
        let everybody = Parts { voters: Slots::first(members.len()), ..Parts::default() };
        Self {
            settings,
            members: members.into(),
            memberships: Memberships::new(everybody),
            own: None,
            started: LocalTime::default(),
            forwarded: Forwarded::default(),
            role,
            commit: 0,
            applied: 0,
            replica: Replica::new(machine),
            early: Early::default(),
            watch: Watch::Restarting,
            taking: Taking::Blocks,
        }
    }

    /// The same, where only `voters` take part in the beginning, and the others stand by until they are added.
    ///
    /// # Panics
    /// If there are none among the members.
    pub fn beginning_with(mut self, voters: impl IntoIterator<Item = NodeId>) -> Self {
        let voters: Slots = voters.into_iter().filter_map(|node| self.slot(node)).collect();
        assert!(!voters.is_empty(), "a cluster needs at least one voter");
        self.memberships = Memberships::new(Parts { voters, ..Parts::default() });
        self
    }

    /// The server starts, for the first time or again. Its disk says what it promised before.
    pub fn on_start(&mut self, ctx: &mut Context<Message<S>>) {
        let term = ctx.disk().term;
        let last = ctx.disk().last();
        if self.planted(Bug::ForgetVote) && term > 0 {
            ctx.write(RaftWrite::Term { term, vote: None });
        }
        if self.planted(Bug::ForgetTerm) && term > 0 {
            ctx.write(RaftWrite::Term { term: last.term, vote: None });
        }
        self.own = self.slot(ctx.id());
        self.started = ctx.clock();
        self.recover(ctx);
        self.await_leader(ctx);
    }

    /// A message from another server. Strangers are ignored.
    pub fn on_message(&mut self, from: NodeId, message: Message<S>, ctx: &mut Context<Message<S>>) {
        let Some(slot) = self.slot(from) else { return };
        match message {
            Message::RequestVote { term, last, pre: true, .. } => self.on_request_pre_vote(from, term, last, ctx),
            Message::RequestVote { term, last, pre: false, transfer } => {
                self.on_request_vote(from, term, last, transfer, ctx);
            }
            Message::Vote { term, granted, pre: true } => self.on_pre_vote(slot, term, granted, ctx),
            Message::Vote { term, granted, pre: false } => self.on_vote(slot, term, granted, ctx),
            Message::Append { term, prev, entries, commit, round } => {
                if self.hear_leader(from, term, round, ctx) {
                    self.on_append(from, prev, entries, commit, round, ctx);
                }
            }
            Message::InstallSnapshot { term, snapshot, round } => {
                if self.hear_leader(from, term, round, ctx) {
                    self.on_install_snapshot(from, snapshot, round, ctx);
                }
            }
            Message::Appended { term, round, outcome } => self.on_appended(slot, term, round, outcome, ctx),
            Message::TimeoutNow { term } => self.on_timeout_now(term, ctx),
            Message::ReadIndex { op } => self.on_read_index(from, op, ctx),
            Message::ReadReady { op, index } => self.on_read_ready(op, index, ctx),
        }
    }

    /// A timer has expired.
    pub fn on_timer(&mut self, timer: CoreTimer, ctx: &mut Context<Message<S>>) {
        match timer {
            CoreTimer::Election => self.on_election_timeout(ctx),
            CoreTimer::Heartbeat => self.on_heartbeat_due(ctx),
            CoreTimer::Quorum => self.on_quorum_due(ctx),
            CoreTimer::Transfer => self.on_transfer_due(ctx),
        }
    }

    /// The host asks for something.
    pub fn on_op(&mut self, op: OpId, asked: CoreOp<S>, ctx: &mut Context<Message<S>>) {
        match asked {
            CoreOp::Propose { client, sequence, command } => self.on_propose(op, client, sequence, command, ctx),
            CoreOp::Read { query } => self.on_read(op, query, ctx),
            CoreOp::Change { change } => self.on_change(op, &change, ctx),
            CoreOp::Transfer { to } => self.on_transfer(op, to, ctx),
        }
    }

    /// Falls back to following, in `term` if that is later than the current one. A leader lets go of everything that it
    /// was asked: its entries may be committed by its successor or replaced, so it cannot say what becomes of them.
    fn follow(&mut self, term: Term, leader: Option<NodeId>, ctx: &mut Context<Message<S>>) {
        if term > ctx.disk().term {
            ctx.write(RaftWrite::Term { term, vote: None });
        }
        // Operations that wait for an answer through the previous leader must be sent again.
        if !self.forwarded.is_empty() {
            for op in self.forwarded.take() {
                ctx.reply(op, CoreRet::NotLeader { leader });
            }
        }
        let before = mem::replace(&mut self.role, Role::Follower { leader, heard: ctx.clock() });
        if let Role::Leader(deposed) = before {
            ctx.count(LEADER_STEP_DOWNS, 1);
            ctx.disarm(CoreTimer::Heartbeat);
            ctx.disarm(CoreTimer::Quorum);
            if deposed.transfer.is_some() {
                ctx.disarm(CoreTimer::Transfer);
            }
            // A leader has no election timeout running.
            self.await_leader(ctx);
            for op in deposed.waiting() {
                ctx.reply(op, CoreRet::Deposed { leader });
            }
        }
    }

    /// How many of `count` servers are a majority: any two majorities share one.
    fn majority(&self, count: usize) -> usize {
        if self.planted(Bug::QuorumOffByOne) { count / 2 } else { count / 2 + 1 }
    }

    /// Whose word counts now.
    fn electorate(&self) -> Electorate {
        Electorate::of(self.parts(), |count| self.majority(count))
    }

    /// Who takes part now.
    fn parts(&self) -> Parts {
        self.memberships.in_force().1
    }

    /// This server alone.
    fn own(&self) -> Slots {
        self.own.into_iter().collect()
    }

    /// Whether this server may become the leader: it has a vote, or had one under what is committed so far.
    fn may_lead(&self) -> bool {
        let Some(own) = self.own else { return true };
        let has_vote = |parts: Parts| parts.electors().contains(own);
        has_vote(self.parts()) || has_vote(self.memberships.at(self.commit))
    }

    /// The log was changed after `after`, and perhaps the membership with it.
    fn log_changed(&mut self, after: Index, entries: &[Entry<S::Command>]) {
        self.memberships.replace(after, entries, &self.members);
    }

    /// A server's place in tables of servers.
    fn slot(&self, node: NodeId) -> Option<usize> {
        // Servers are mostly the first nodes of a cluster.
        if self.members.get(node.index()) == Some(&node) {
            return Some(node.index());
        }
        self.members.binary_search(&node).ok()
    }

    /// Whether no other server has a vote: this one is a majority in itself.
    fn alone(&self) -> bool {
        self.parts().electors() == self.own()
    }

    /// Whether this bug is planted.
    fn planted(&self, bug: Bug) -> bool {
        self.settings.bug == Some(bug)
    }
}
