//! Which majorities decide, as the memberships in a server's log say.
//!
//! Counting votes and confirmed entries is frequent, so sets of servers are bits here ([`Slots`]).

use super::log::{Content, Entry, Index};
use super::membership::{Change, Membership};
use super::slots::Slots;
use faultlab_core::engine::NodeId;

/// The same as [`Membership`] in slots, which is quick to count by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Parts {
    pub(super) voters: Slots,
    pub(super) outgoing: Slots,
    pub(super) learners: Slots,
}

impl Parts {
    /// All servers with a vote.
    pub(super) fn electors(self) -> Slots {
        self.voters.or(self.outgoing)
    }

    /// All members, including learners.
    pub(super) fn all(self) -> Slots {
        self.electors().or(self.learners)
    }

    /// Whether two majorities are needed.
    pub(super) fn is_joint(self) -> bool {
        !self.outgoing.is_empty()
    }

    /// The joint membership on the way from here to `goal`.
    pub(super) fn joint_with(self, goal: Self) -> Self {
        Self { outgoing: self.voters, ..goal }
    }

    /// A joint membership without the old voters.
    pub(super) fn left(self) -> Self {
        Self { outgoing: Slots::NONE, ..self }
    }

    /// The membership after `change`; `None` if it is impossible, because no voter would be left.
    pub(super) fn changed(self, change: &Change, book: &[NodeId]) -> Option<Self> {
        let slot = |node: &NodeId| book.binary_search(node).ok();
        let one = |node: &NodeId| Some([slot(node)?].into_iter().collect::<Slots>());
        let to = match change {
            Change::Add(node) => {
                let node = one(node)?;
                Self { voters: self.voters.or(node), learners: self.learners.without(node), ..self }
            }
            Change::AddLearner(node) => {
                let node = one(node)?;
                Self { voters: self.voters.without(node), learners: self.learners.or(node), ..self }
            }
            Change::Remove(node) => {
                let node = one(node)?;
                Self { voters: self.voters.without(node), learners: self.learners.without(node), ..self }
            }
            Change::Become(nodes) => {
                Self { voters: nodes.iter().map(slot).collect::<Option<Slots>>()?, ..Self::default() }
            }
        };
        (!to.voters.is_empty()).then_some(to)
    }

    /// By name, as entries have it.
    pub(super) fn named(self, book: &[NodeId]) -> Membership {
        let named = |slots: Slots| slots.iter().map(|slot| book[slot]).collect();
        Membership { voters: named(self.voters), outgoing: named(self.outgoing), learners: named(self.learners) }
    }

    /// From names; servers that the address book does not know are left out.
    fn of(membership: &Membership, book: &[NodeId]) -> Self {
        let slots = |nodes: &[NodeId]| nodes.iter().filter_map(|node| book.binary_search(node).ok()).collect();
        Self {
            voters: slots(&membership.voters),
            outgoing: slots(&membership.outgoing),
            learners: slots(&membership.learners),
        }
    }
}

/// Whose word counts, and how many of them it takes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Electorate([(Slots, usize); 2]);

impl Electorate {
    /// Majorities of `parts`; `majority` says how many of a number of servers are one.
    pub(super) fn of(parts: Parts, majority: impl Fn(usize) -> usize) -> Self {
        let need = |set: Slots| (set, if set.is_empty() { 0 } else { majority(set.count()) });
        // Without voters nothing is ever decided.
        let voters = if parts.voters.is_empty() { (parts.voters, 1) } else { need(parts.voters) };
        Self([voters, need(parts.outgoing)])
    }

    /// Whether those who said yes decide.
    pub(super) fn wins(&self, yes: Slots) -> bool {
        self.0.iter().all(|(set, need)| yes.and(*set).count() >= *need)
    }

    /// The largest number that a majority has reached; in a joint membership, a majority of both sets.
    pub(super) fn reached(&self, mark: impl Fn(usize) -> u64) -> u64 {
        let [(voters, need), (outgoing, also)] = self.0;
        let new = nth_largest(voters, need, &mark);
        if outgoing.is_empty() { new } else { new.min(nth_largest(outgoing, also, &mark)) }
    }
}

/// So many voters are counted without clearing room for all that there could be: a leader counts with every answer.
const FEW: usize = 8;

/// The largest number that at least `need` of the slots have reached.
fn nth_largest(slots: Slots, need: usize, mark: impl Fn(usize) -> u64) -> u64 {
    match slots.count() <= FEW {
        true => nth_largest_among::<FEW>(slots, need, mark),
        false => nth_largest_among::<{ Slots::MOST }>(slots, need, mark),
    }
}

/// The same for at most `MOST` slots.
fn nth_largest_among<const MOST: usize>(slots: Slots, need: usize, mark: impl Fn(usize) -> u64) -> u64 {
    let mut marks = [0; MOST];
    let mut count = 0;
    for slot in slots.iter() {
        marks[count] = mark(slot);
        count += 1;
    }
    let marks = &mut marks[..count];
    marks.sort_unstable();
    count.checked_sub(need.max(1)).map_or(0, |place| marks[place])
}

/// The memberships in a server's log, the one that it started with first.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Memberships {
    /// Where the log begins, and the membership there.
    base: (Index, Parts),
    /// Those in the log, in order.
    later: Vec<(Index, Parts)>,
}

impl Memberships {
    /// A cluster that begins with `parts`.
    pub(super) fn new(parts: Parts) -> Self {
        Self { base: (0, parts), later: Vec::new() }
    }

    /// The membership in force, and the index of its entry.
    pub(super) fn in_force(&self) -> (Index, Parts) {
        *self.later.last().unwrap_or(&self.base)
    }

    /// The index of the membership in force, and of the one before it.
    pub(super) fn last_two(&self) -> (Index, Index) {
        match self.later.as_slice() {
            [.., before, last] => (last.0, before.0),
            [last] => (last.0, self.base.0),
            [] => (self.base.0, 0),
        }
    }

    /// The membership as of `index`.
    pub(super) fn at(&self, index: Index) -> Parts {
        self.later.iter().rev().find(|(at, _)| *at <= index).unwrap_or(&self.base).1
    }

    /// The membership as of `index`, if an entry said so; otherwise it is the one that the cluster began with.
    pub(super) fn said_at(&self, index: Index) -> Option<Parts> {
        let later = self.later.iter().rev().find(|(at, _)| *at <= index);
        later.or(Some(&self.base)).filter(|(at, _)| *at > 0).map(|(_, parts)| *parts)
    }

    /// Everything after `after` is replaced by `entries`.
    pub(super) fn replace<C>(&mut self, after: Index, entries: &[Entry<C>], book: &[NodeId]) {
        while self.later.last().is_some_and(|(at, _)| *at > after) {
            self.later.pop();
        }
        for (place, entry) in entries.iter().enumerate() {
            if let Content::Membership(membership) = &entry.content {
                self.later.push((after + 1 + place as Index, Parts::of(membership, book)));
            }
        }
    }

    /// The log now begins after `index`, where `membership` was in force, if entries said so at all.
    pub(super) fn begin_at(&mut self, index: Index, membership: Option<&Membership>, book: &[NodeId]) {
        if let Some(membership) = membership {
            self.base = (index, Parts::of(membership, book));
        }
        self.later.retain(|(at, _)| *at > index);
    }
}
