//! What the value must be, given the updates. This specification shares no code with the data types, and has no merge.

use crate::crdt::types::{Dot, Identity};
use crate::crdt::{Answer, Op};
use crate::keyspace::{self, Key, Value};
use faultlab_core::engine::LocalTime;
use faultlab_core::engine::ordered::OrderedMap;
use std::cmp::Reverse;
use std::sync::Arc;

/// The way from the beginning of the text to a letter, along the letters that follow each other. Sorted paths are in reading order.
type Path = Arc<[Reverse<(u32, Identity)>]>;

/// How many updates of each author a replica has.
pub(super) type Vector = OrderedMap<Identity, u32>;

pub(super) fn has(vector: &Vector, dot: Dot) -> bool {
    vector.get(&dot.author).is_some_and(|last| dot.number <= *last)
}

/// An update in `needed` that `vector` lacks.
pub(super) fn lacking(vector: &Vector, needed: &Vector) -> Option<Dot> {
    needed.iter().map(|(&author, &number)| Dot { author, number }).find(|dot| !has(vector, *dot))
}

/// An update, and what its author knew.
pub(super) struct Event {
    pub(super) dot: Dot,
    pub(super) op: Op,
    pub(super) past: Vector,
    /// How many updates the past has. Sorted by this, events are in causal order.
    pub(super) depth: u32,
    time: LocalTime,
    /// The letter that it inserts or erases.
    letter: Option<Path>,
}

/// The value that a replica must have.
#[derive(Clone, Default)]
pub(super) struct Model {
    pub(super) vector: Vector,
    sum: i64,
    /// For each key, the writes that no update of that key has seen.
    writes: OrderedMap<Key, Vec<(LocalTime, Value, Dot)>>,
    letters: OrderedMap<Path, char>,
}

impl Model {
    /// The event of an operation that is carried out on this value.
    pub(super) fn event(&self, dot: Dot, op: Op, time: LocalTime) -> Event {
        let depth = self.vector.values().sum();
        let letter = match op {
            Op::Insert(_, at) => {
                let left = self.letters.keys().take(at as usize).last().map_or(&[][..], |path| path);
                Some(left.iter().copied().chain([Reverse((depth, dot.author))]).collect())
            }
            Op::Erase(at) => self.letters.keys().nth(at as usize).cloned(),
            _ => None,
        };
        Event { dot, op, past: self.vector.clone(), depth, time, letter }
    }

    pub(super) fn apply(&mut self, event: &Event) {
        self.vector.insert(event.dot.author, event.dot.number);
        match (event.op, &event.letter) {
            (Op::Increment(by), _) => self.sum += i64::from(by),
            (Op::Decrement(by), _) => self.sum -= i64::from(by),
            (Op::Add(key), _) => self.write(key, Some(Value::default()), event),
            (Op::Remove(key), _) => self.write(key, None, event),
            (Op::Map(op), _) => self.write(op.key(), op.written().flatten(), event),
            (Op::Insert(symbol, _), Some(path)) => _ = self.letters.insert(path.clone(), symbol),
            (Op::Erase(_), Some(path)) => _ = self.letters.remove(path),
            _ => {}
        }
    }

    fn write(&mut self, key: Key, value: Option<Value>, event: &Event) {
        let writes = self.writes.entry(key).or_default();
        writes.retain(|(.., dot)| !has(&event.past, *dot));
        writes.extend(value.map(|value| (event.time, value, event.dot)));
    }

    pub(super) fn read(&self, query: Op) -> Answer {
        let latest = |key| self.writes.get(&key)?.iter().max().map(|(_, value, _)| *value);
        match query {
            Op::Contains(key) => Answer::Contains(latest(key).is_some()),
            Op::Map(op) => Answer::Store(keyspace::Answer::Value(latest(op.key()))),
            Op::Text => Answer::Text(self.letters.values().collect()),
            _ => Answer::Count(self.sum),
        }
    }
}
