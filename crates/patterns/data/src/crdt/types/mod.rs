//! The data types, in one document with one set of dots. They know no network.
//!
//! An update has two steps. [`Document::prepare`] looks at the state of its author and changes nothing. [`Document::apply`] makes the change,
//! at any replica. States and deltas are both documents, and [`Document::merge`] takes either.

mod counter;
mod dots;
mod set;
mod text;

pub use dots::Identity;
pub(super) use dots::{Dot, Dots};

use super::{Answer, Bug, Op};
use crate::keyspace::{self, Key, Value};
use counter::Counter;
use faultlab_core::engine::LocalTime;
use set::{Map, Set};
use text::{Letter, Text};

/// An operation in the form in which it commutes with all concurrent ones.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Update {
    pub(super) dot: Dot,
    /// What the client asked for, for readers of a trace.
    pub(super) op: Op,
    /// The additions to the set or the map that it replaces.
    pub(super) observed: Vec<Dot>,
    effect: Effect,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Effect {
    Counter(i64),
    Set(Key, Option<()>),
    Map(Key, Option<(LocalTime, Value)>),
    Text(Letter),
    Nothing,
}

/// The state of a replica, or a delta of it: a counter, a set, a map and a text.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Document {
    seen: Dots,
    counter: Counter,
    set: Set<()>,
    map: Map,
    text: Text,
    bug: Option<Bug>,
}

impl Document {
    pub(super) fn with(bug: Option<Bug>) -> Self {
        Self { bug, ..Self::default() }
    }

    /// The updates that it contains.
    pub(super) fn seen(&self) -> &Dots {
        &self.seen
    }

    /// How many entries it stores, tombstones included.
    pub(super) fn entries(&self) -> usize {
        self.counter.len() + self.set.len() + self.map.len() + self.text.len()
    }

    /// The key of each entry of the set and of the map.
    pub(super) fn keys(&self) -> impl Iterator<Item = Key> {
        self.set.keys().chain(self.map.keys())
    }

    /// The value of what this operation reads or writes.
    pub fn read(&self, op: Op) -> Answer {
        match op {
            Op::Count | Op::Increment(_) | Op::Decrement(_) => Answer::Count(self.counter.value()),
            Op::Contains(key) | Op::Add(key) | Op::Remove(key) => Answer::Contains(self.set.contains(key)),
            Op::Map(op) => Answer::Store(keyspace::Answer::Value(self.map.get(op.key()))),
            Op::Text | Op::Insert(..) | Op::Erase(_) => Answer::Text(self.text.value()),
        }
    }

    /// The next update of this author, whose clock shows `now`.
    pub fn prepare(&self, op: Op, author: Identity, now: LocalTime) -> Update {
        let effect = match op {
            Op::Increment(by) => Effect::Counter(by.into()),
            Op::Decrement(by) => Effect::Counter(-i64::from(by)),
            Op::Add(key) => Effect::Set(key, Some(())),
            Op::Remove(key) => Effect::Set(key, None),
            Op::Map(keyspace::Op::Put(key, value)) => Effect::Map(key, Some((now, value))),
            Op::Map(keyspace::Op::Delete(key)) => Effect::Map(key, None),
            Op::Insert(symbol, at) => Effect::Text(self.text.insertion((self.seen.len(), author), symbol, at)),
            Op::Erase(at) => self.text.tombstone(at).map_or(Effect::Nothing, Effect::Text),
            Op::Count | Op::Contains(_) | Op::Map(_) | Op::Text => Effect::Nothing,
        };
        let observed = match effect {
            Effect::Set(key, _) => self.set.observed(key),
            Effect::Map(key, _) => self.map.observed(key),
            _ => Vec::new(),
        };
        Update { dot: self.seen.next(author), op, observed, effect }
    }

    /// Applies an update. This must happen once, and after all updates that its author had seen.
    pub fn apply(&mut self, update: &Update) {
        match update.effect {
            Effect::Counter(amount) => self.counter.add(update.dot.author, amount),
            Effect::Set(key, content) => self.set.replace(key, &update.observed, update.dot, content, self.bug),
            Effect::Map(key, content) => self.map.replace(key, &update.observed, update.dot, content, self.bug),
            Effect::Text(letter) => self.text.integrate(letter, self.bug),
            Effect::Nothing => {}
        }
        self.seen.insert(update.dot);
    }

    /// A small document whose merge has the same effect as the update that was just applied to this one.
    pub fn delta(&self, update: &Update) -> Self {
        let mut delta = Self::default();
        delta.apply(update);
        delta.counter = self.counter.part(update.dot.author);
        update.observed.iter().for_each(|dot| delta.seen.insert(*dot));
        delta
    }

    /// Takes all updates of a state or a delta. A delta must come after the updates that its author had seen.
    pub fn merge(&mut self, other: &Self) {
        self.counter.merge(&other.counter, self.bug);
        self.set.merge(&self.seen, &other.set, &other.seen, self.bug);
        self.map.merge(&self.seen, &other.map, &other.seen, self.bug);
        self.text.merge(&other.text, self.bug);
        self.seen.merge(&other.seen);
    }
}
