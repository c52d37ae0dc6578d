//! A step of a server as the rules see it: the input, the effects, and the state before and after.

use crate::raft::disk::{Content, Index, Position, RaftDisk, Term};
use crate::raft::membership::Membership;
use crate::raft::message::Message;
use crate::raft::{Config, Core, Store};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{LocalTime, NodeId};

/// A set of servers, with one bit for each.
pub(super) type Set = u128;

/// The set of one server.
pub(super) fn only(node: NodeId) -> Set {
    Set::checked_shl(1, node.0).unwrap_or(0)
}

/// The set of these servers.
pub(super) fn set_of(nodes: &[NodeId]) -> Set {
    nodes.iter().fold(0, |set, node| set | only(*node))
}

/// A membership. The rules read it from the disk, and do not ask the core.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Group {
    pub(super) voters: Set,
    pub(super) outgoing: Set,
    pub(super) learners: Set,
}

impl Group {
    fn of(Membership { voters, outgoing, learners }: &Membership) -> Self {
        Self { voters: set_of(voters), outgoing: set_of(outgoing), learners: set_of(learners) }
    }

    /// The last membership among the entries after `after` and up to `last`, with its index.
    fn between(disk: &RaftDisk<Store>, after: Index, last: Index) -> Option<(Index, Self)> {
        (after + 1..=last).rev().find_map(|index| match &disk.entry(index)?.content {
            Content::Membership(membership) => Some((index, Self::of(membership))),
            _ => None,
        })
    }

    /// The membership as of an entry, with its index, or with 0 if it is older than the log.
    pub(super) fn at(config: &Config, disk: &RaftDisk<Store>, index: Index) -> (Index, Self) {
        Self::between(disk, disk.start().index, index).unwrap_or_else(|| {
            let first = Self { voters: Set::MAX >> (128 - config.voters()), ..Self::default() };
            (0, disk.snapshot().and_then(|snapshot| snapshot.membership.as_deref()).map_or(first, Self::of))
        })
    }

    pub(super) fn electors(&self) -> Set {
        self.voters | self.outgoing
    }

    pub(super) fn all(&self) -> Set {
        self.electors() | self.learners
    }

    /// Whether these servers are a majority; in a joint membership, of both sides.
    pub(super) fn majority(&self, servers: Set) -> bool {
        [self.voters, self.outgoing]
            .iter()
            .all(|side| *side == 0 || 2 * (side & servers).count_ones() > side.count_ones())
    }

    /// Whether these servers miss a majority by more than one.
    pub(super) fn far_too_few(&self, servers: Set) -> bool {
        [self.voters, self.outgoing].iter().any(|side| (side & servers).count_ones() < side.count_ones() / 2)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// A server between two steps.
pub(super) struct State {
    pub(super) role: Role,
    pub(super) leader: Option<NodeId>,
    pub(super) term: Term,
    pub(super) vote: Option<NodeId>,
    pub(super) last: Position,
    pub(super) commit: Index,
    /// The last index that its snapshot covers.
    pub(super) snapshot: Index,
    pub(super) writes: u64,
    pub(super) group: Group,
    /// The index of the entry that holds the membership.
    pub(super) group_at: Index,
}

impl State {
    /// The state now. The one `before` saves a search through the whole log.
    pub(super) fn of(config: &Config, core: &Core<Store>, disk: &RaftDisk<Store>, before: Option<&Self>) -> Self {
        let last = disk.last();
        let (group_at, group) = match before {
            Some(before) if before.writes == disk.writes() => (before.group_at, before.group),
            Some(before) if disk.term_at(before.last.index) == Some(before.last.term) => {
                Group::between(disk, before.last.index, last.index).unwrap_or((before.group_at, before.group))
            }
            _ => Group::at(config, disk, last.index),
        };
        let role = match core {
            core if core.leads() => Role::Leader,
            core if core.is_follower() => Role::Follower,
            core if core.is_candidate() => Role::Candidate,
            _ => Role::PreCandidate,
        };
        let snapshot = disk.snapshot().map_or(0, |snapshot| snapshot.last.index);
        let (leader, commit, writes) = (core.leader_hint(), core.commit(), disk.writes());
        Self { role, leader, term: disk.term, vote: disk.vote, last, commit, snapshot, writes, group, group_at }
    }

    pub(super) fn leads(&self) -> bool {
        self.role == Role::Leader
    }
}

/// One step of a server. `core` and `disk` are as the step left them.
pub(super) struct Step<'a> {
    pub(super) config: &'a Config,
    pub(super) node: NodeId,
    pub(super) now: LocalTime,
    pub(super) core: &'a Core<Store>,
    pub(super) disk: &'a RaftDisk<Store>,
    pub(super) exchange: &'a Exchange<Message<Store>>,
    pub(super) before: &'a State,
    pub(super) after: &'a State,
}

impl Step<'_> {
    /// The message that was received, and its sender.
    pub(super) fn received(&self) -> Option<(NodeId, &Message<Store>)> {
        match &self.exchange.input {
            Input::Message { from, message } => Some((*from, message)),
            _ => None,
        }
    }

    /// The sender, if the message comes from a leader that this server must follow.
    pub(super) fn heard_leader(&self) -> Option<NodeId> {
        let (from, Message::Append { term, .. } | Message::InstallSnapshot { term, .. }) = self.received()? else {
            return None;
        };
        (*term > self.before.term || *term == self.before.term && !self.before.leads()).then_some(from)
    }

    /// The last message that was sent to a server.
    pub(super) fn sent_to(&self, node: NodeId) -> Option<&Message<Store>> {
        self.exchange.sent().filter(|(to, _)| *to == node).last().map(|(_, message)| message)
    }

    /// Whether each of these servers, except this one, was sent such a message.
    pub(super) fn sent_to_all(&self, servers: Set, such: impl Fn(&Message<Store>) -> bool) -> bool {
        let sent = self.exchange.sent().filter(|(_, message)| such(message));
        sent.fold(servers & !only(self.node), |left, (to, _)| left & !only(to)) == 0
    }

    /// Whether the log became longer.
    pub(super) fn appended(&self) -> bool {
        self.after.last.index > self.before.last.index
    }

    pub(super) fn wrote(&self) -> bool {
        self.after.writes != self.before.writes
    }

    /// Whether the server began a term of its own.
    pub(super) fn campaigned(&self) -> bool {
        self.after.term > self.before.term && self.after.role != Role::Follower
    }
}
