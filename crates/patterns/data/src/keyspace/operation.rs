//! What clients ask and what they answer, as scenario files and histories write it: `get k1`, `put k1=7`, `delete k1`.

use faultlab_check::Words;
use faultlab_core::debug_as_display;
use faultlab_core::engine::trace::Outcome;
use faultlab_history::history::Datum;
use std::fmt;
use std::str::FromStr;

/// A key: `k3`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(pub u32);

/// A value: `7`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Value(pub u32);

/// What a client is asked to do.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Op {
    /// Read a key.
    Get(Key),
    /// Give a key a value.
    Put(Key, Value),
    /// Take the value of a key away.
    Delete(Key),
}

/// What a client answers.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Answer {
    /// To a read: the value, if the key has one.
    Value(Option<Value>),
    /// To a read: the values of concurrent writes, all of which the store has kept. `None` is a deletion.
    Siblings(Vec<Option<Value>>),
    /// The write is acknowledged.
    Done,
    /// The operation has not taken effect, and never will.
    Refused,
    /// The operation may have taken effect, and may still do so.
    TimedOut,
}

impl Op {
    /// The key that it reads or writes.
    pub fn key(self) -> Key {
        let (Self::Get(key) | Self::Put(key, _) | Self::Delete(key)) = self;
        key
    }

    /// What the key holds after this write; `None` for a read.
    pub fn written(self) -> Option<Option<Value>> {
        match self {
            Self::Get(_) => None,
            Self::Put(_, value) => Some(Some(value)),
            Self::Delete(_) => Some(None),
        }
    }

    pub(super) fn words(&self) -> Words {
        let function = match self {
            Self::Get(_) => "get",
            Self::Put(..) => "put",
            Self::Delete(_) => "delete",
        };
        Words { function, key: Some(Datum::Int(self.key().0.into())), input: datum(self.written().flatten()) }
    }
}

impl Answer {
    /// How the operation counts.
    pub fn outcome(&self) -> Outcome {
        match self {
            Self::Value(_) | Self::Siblings(_) | Self::Done => Outcome::Ok,
            Self::Refused => Outcome::Failed,
            Self::TimedOut => Outcome::Unknown,
        }
    }

    /// What a read has returned; empty for other answers.
    pub fn values(&self) -> &[Option<Value>] {
        match self {
            Self::Value(value) => std::slice::from_ref(value),
            Self::Siblings(values) => values,
            Self::Done | Self::Refused | Self::TimedOut => &[],
        }
    }

    pub(super) fn datum(&self) -> Datum {
        match self.values() {
            [] => Datum::Nil,
            [value] => datum(*value),
            values => Datum::list(values.iter().copied().map(datum)),
        }
    }
}

fn datum(value: Option<Value>) -> Datum {
    value.map_or(Datum::Nil, |value| Datum::Int(value.0.into()))
}

/// Values in words: `7`, `none`, `7 and 9`.
pub(super) fn listed(values: &[Option<Value>]) -> String {
    let word = |value: &Option<Value>| value.map_or("none".to_owned(), |value| value.to_string());
    values.iter().map(word).collect::<Vec<_>>().join(" and ")
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "k{}", self.0)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Get(key) => write!(f, "get {key}"),
            Self::Put(key, value) => write!(f, "put {key}={value}"),
            Self::Delete(key) => write!(f, "delete {key}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value(_) | Self::Siblings(_) => f.write_str(&listed(self.values())),
            Self::Done => f.write_str("done"),
            Self::Refused => f.write_str("refused"),
            Self::TimedOut => f.write_str("timed out"),
        }
    }
}

debug_as_display!(Key, Value, Op, Answer);

impl FromStr for Key {
    type Err = String;

    fn from_str(word: &str) -> Result<Self, String> {
        let number = word.strip_prefix('k').and_then(|number| number.parse().ok());
        number.map(Self).ok_or_else(|| format!("`{word}` is not a key; write a key as k1"))
    }
}

impl FromStr for Value {
    type Err = String;

    fn from_str(word: &str) -> Result<Self, String> {
        word.parse().map(Self).map_err(|_| format!("`{word}` is not a value; a value is a whole number"))
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.replace('=', " ").split_whitespace().collect::<Vec<_>>()[..] {
            ["get", key] => Ok(Self::Get(key.parse()?)),
            ["put", key, value] => Ok(Self::Put(key.parse()?, value.parse()?)),
            ["delete", key] => Ok(Self::Delete(key.parse()?)),
            _ => Err("write `get k1`, `put k1=7` or `delete k1`".into()),
        }
    }
}
