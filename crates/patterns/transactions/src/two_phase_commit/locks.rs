//! Locks on items, and who waits for whom.
//!
//! Locks live in memory: a crash forgets them, and recovery takes those of prepared transactions again. A transaction asks
//! for one item after the other. Two transactions that hold what the other wants, at one participant or at two, would wait for
//! ever; [`Waiting`] says what is done about it.

use super::txn::Txn;
use crate::business::Item;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// What a transaction does when another one holds a lock that it needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Waiting {
    /// It waits for its turn. A cycle of waiting transactions ends when a coordinator times out.
    Queue,
    /// It waits if it is older than all who hold it or wait for it, and is refused if not: no cycle can form
    /// (Rosenkrantz, Stearns and Lewis, 1978).
    WaitDie,
    /// It is refused.
    NoWait,
}

/// What came of asking for a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Got {
    /// It is there.
    Granted,
    /// It will come, perhaps.
    Waits,
    Refused,
}

/// What a transaction has on an item: the lock, or a place among those who wait for it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Claim {
    item: Item,
    txn: Txn,
    /// Whether it may change the item; no other transaction holds the item then.
    exclusive: bool,
    held: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Locks {
    policy: Waiting,
    /// By item; for each item in the order of their coming, so that those who hold it are before those who wait.
    claims: Vec<Claim>,
}

/// Whether an item can be locked after these claims.
fn admits(before: &[Claim], exclusive: bool) -> bool {
    before.iter().all(|claim| claim.held && !claim.exclusive && !exclusive)
}

impl Locks {
    /// No locks are held.
    pub fn new(policy: Waiting) -> Self {
        Self { policy, claims: Vec::new() }
    }

    /// Where the claims on an item are.
    fn places(&self, item: Item) -> Range<usize> {
        let begin = self.claims.partition_point(|claim| claim.item.number() < item.number());
        let count = self.claims[begin..].iter().take_while(|claim| claim.item == item).count();
        begin..begin + count
    }

    /// Asks for an item, to change it or to look at it.
    pub fn ask(&mut self, txn: Txn, item: Item, exclusive: bool) -> Got {
        let places = self.places(item);
        let others = &self.claims[places.clone()];
        let held = admits(others, exclusive);
        let waits = match self.policy {
            Waiting::Queue => true,
            Waiting::WaitDie => others.iter().all(|other| txn.age() < other.txn.age()),
            Waiting::NoWait => false,
        };
        if !held && !waits {
            return Got::Refused;
        }
        self.claims.insert(places.end, Claim { item, txn, exclusive, held });
        if held { Got::Granted } else { Got::Waits }
    }

    /// Takes a lock without a check: during recovery no other transaction can hold it.
    pub fn take(&mut self, txn: Txn, item: Item, exclusive: bool) {
        let end = self.places(item).end;
        self.claims.insert(end, Claim { item, txn, exclusive, held: true });
    }

    /// Gives an item back, or no longer waits for it. Those who get it now are appended to `granted`.
    pub fn give_back(&mut self, txn: Txn, item: Item, granted: &mut Vec<Txn>) {
        let places = self.places(item);
        self.claims.extract_if(places, |claim| claim.txn == txn).for_each(drop);
        let places = self.places(item);
        let claims = &mut self.claims[places];
        for place in 0..claims.len() {
            let before = &claims[..place];
            let claim = &claims[place];
            if claim.held {
                continue;
            }
            if !admits(before, claim.exclusive) {
                return;
            }
            granted.push(claim.txn);
            claims[place].held = true;
        }
    }

    /// Who holds what.
    pub fn held(&self) -> impl Iterator<Item = (Item, Txn)> {
        self.claims.iter().filter(|claim| claim.held).map(|claim| (claim.item, claim.txn))
    }

    pub fn waiting(&self) -> impl Iterator<Item = (Item, Txn)> {
        self.claims.iter().filter(|claim| !claim.held).map(|claim| (claim.item, claim.txn))
    }
}
