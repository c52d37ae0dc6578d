//! What clients ask and answer, as scenario files write it, and the workload that asks it.

use super::Data;
use super::message::Msg;
use crate::keyspace::{self, Key, Value};
use faultlab_core::debug_as_display;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::workload::Workload;
use std::fmt;
use std::str::FromStr;

/// What a client is asked to do.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Op {
    /// Raise the counter.
    Increment(u32),
    /// Lower the counter.
    Decrement(u32),
    /// Read the counter.
    Count,
    /// Add an element to the set.
    Add(Key),
    /// Remove an element from the set.
    Remove(Key),
    /// Ask whether the set has an element.
    Contains(Key),
    /// Read or write the map.
    Map(keyspace::Op),
    /// Insert a letter after so many letters, or at the end of a shorter text.
    Insert(char, u32),
    /// Erase the letter at this position, counted from 0, if there is one.
    Erase(u32),
    /// Read the text.
    Text,
}

/// What a client answers.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Answer {
    /// The value of the counter.
    Count(i64),
    /// Whether the set has the element.
    Contains(bool),
    /// The text.
    Text(String),
    /// A value of the map, an acknowledgement or a failure, as every store answers them.
    Store(keyspace::Answer),
}

impl Op {
    pub(super) fn data(self) -> Data {
        match self {
            Self::Increment(_) | Self::Decrement(_) | Self::Count => Data::Counter,
            Self::Add(_) | Self::Remove(_) | Self::Contains(_) => Data::Set,
            Self::Map(_) => Data::Map,
            Self::Insert(..) | Self::Erase(_) | Self::Text => Data::Text,
        }
    }

    /// The read that shows the effect of this operation. For a read, that is the operation itself.
    pub(super) fn query(self) -> Self {
        match self {
            Self::Increment(_) | Self::Decrement(_) | Self::Count => Self::Count,
            Self::Add(key) | Self::Remove(key) | Self::Contains(key) => Self::Contains(key),
            Self::Map(op) => Self::Map(keyspace::Op::Get(op.key())),
            Self::Insert(..) | Self::Erase(_) | Self::Text => Self::Text,
        }
    }

    pub(super) fn is_read(self) -> bool {
        self.query() == self
    }
}

impl Answer {
    pub(super) const DONE: Self = Self::Store(keyspace::Answer::Done);
    pub(super) const REFUSED: Self = Self::Store(keyspace::Answer::Refused);
    pub(super) const TIMED_OUT: Self = Self::Store(keyspace::Answer::TimedOut);
}

impl TryFrom<Op> for keyspace::Op {
    type Error = Op;

    fn try_from(op: Op) -> Result<Self, Op> {
        if let Op::Map(op) = op { Ok(op) } else { Err(op) }
    }
}

impl TryFrom<Answer> for keyspace::Answer {
    type Error = Answer;

    fn try_from(answer: Answer) -> Result<Self, Answer> {
        if let Answer::Store(answer) = answer { Ok(answer) } else { Err(answer) }
    }
}

/// Turns the reads, writes and deletions of a key-value workload into operations of a data type.
pub(super) struct Operations(pub(super) Data, pub(super) keyspace::Operations);

impl Workload<Msg> for Operations {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Op> {
        use keyspace::Op::{Delete, Get, Put};
        Some(match (self.0, self.1.draw(rng)) {
            (Data::Map, op) => Op::Map(op),
            (Data::Counter, Get(_)) => Op::Count,
            (Data::Counter, Put(..)) => Op::Increment(1),
            (Data::Counter, Delete(_)) => Op::Decrement(1),
            (Data::Set, Get(key)) => Op::Contains(key),
            (Data::Set, Put(key, _)) => Op::Add(key),
            (Data::Set, Delete(key)) => Op::Remove(key),
            (Data::Text, Get(_)) => Op::Text,
            (Data::Text, Put(Key(at), Value(number))) => Op::Insert(char::from(b'a' + (number % 26) as u8), at),
            (Data::Text, Delete(Key(at))) => Op::Erase(at),
        })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        if let Answer::Store(answer) = answer { answer.outcome() } else { Outcome::Ok }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Increment(by) => write!(f, "increment {by}"),
            Self::Decrement(by) => write!(f, "decrement {by}"),
            Self::Count => f.write_str("count"),
            Self::Add(key) => write!(f, "add {key}"),
            Self::Remove(key) => write!(f, "remove {key}"),
            Self::Contains(key) => write!(f, "contains {key}"),
            Self::Map(op) => op.fmt(f),
            Self::Insert(letter, at) => write!(f, "insert {letter} at {at}"),
            Self::Erase(at) => write!(f, "erase {at}"),
            Self::Text => f.write_str("text"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Count(count) => count.fmt(f),
            Self::Contains(contains) => f.write_str(if *contains { "yes" } else { "no" }),
            Self::Text(text) => write!(f, "\"{text}\""),
            Self::Store(answer) => answer.fmt(f),
        }
    }
}

debug_as_display!(Op, Answer);

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = |word: &str| word.parse().map_err(|_| format!("`{word}` is not a number from 0 to {}", u32::MAX));
        let letter = |word: &str| word.parse().map_err(|_| format!("`{word}` is not a single letter"));
        match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["increment", by] => number(by).map(Self::Increment),
            ["decrement", by] => number(by).map(Self::Decrement),
            ["count"] => Ok(Self::Count),
            ["add", key] => key.parse().map(Self::Add),
            ["remove", key] => key.parse().map(Self::Remove),
            ["contains", key] => key.parse().map(Self::Contains),
            ["get" | "put" | "delete", ..] => text.parse().map(Self::Map),
            ["insert", word, "at", at] => Ok(Self::Insert(letter(word)?, number(at)?)),
            ["erase", at] => number(at).map(Self::Erase),
            ["text"] => Ok(Self::Text),
            _ => Err("write `increment 1`, `decrement 1` or `count`; `add k1`, `remove k1` or `contains k1`; \
                      `put k1=7`, `delete k1` or `get k1`; `insert a at 0`, `erase 0` or `text`"
                .into()),
        }
    }
}
