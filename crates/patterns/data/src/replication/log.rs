//! The data of a server, and the latest changes that have led to it.

use crate::keyspace::{Key, Op, Value};
use faultlab_core::actor::Data;
use faultlab_core::debug_as_display;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

/// How many entries a server keeps. A replica that is further behind needs a full copy.
const BACKLOG: usize = 256;

/// The time in which one server is the primary. The greater of two terms prevails; the server breaks a tie of epochs.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Term {
    pub(crate) epoch: u64,
    pub(crate) primary: NodeId,
}

/// A place in a log. The offset alone does not identify it, because two primaries may use the same offsets.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    pub(crate) term: Term,
    pub(crate) offset: u64,
}

/// What a primary replicates.
pub trait Contents: Data + Default + Sync {
    type Change: Data + Sync + From<Op>;

    fn apply(&mut self, change: &Self::Change);

    fn value(&self, key: Key) -> Option<Value>;

    /// The write of a client that a change carries out.
    fn op(change: &Self::Change) -> Option<Op>;
}

/// Keys with their values.
pub(crate) type Values = OrderedMap<Key, Value>;

impl Contents for Values {
    type Change = Op;

    fn apply(&mut self, op: &Op) {
        match op.written().flatten() {
            Some(value) => self.insert(op.key(), value),
            None => self.remove(&op.key()),
        };
    }

    fn value(&self, key: Key) -> Option<Value> {
        self.get(&key).copied()
    }

    fn op(change: &Op) -> Option<Op> {
        Some(*change)
    }
}

/// One step of a log.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry<C: Contents> {
    pub(crate) after: Position,
    pub(crate) position: Position,
    /// `None` is a marker: it begins a term, or tests whether the replicas still follow.
    pub(crate) change: Option<C::Change>,
}

/// The data of a server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Log<C: Contents> {
    pub(crate) contents: C,
    pub(crate) backlog: VecDeque<Entry<C>>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LogWrite<C: Contents> {
    /// One more entry.
    Append(Entry<C>),
    /// The primary's data replaces everything.
    Replace(Arc<Log<C>>),
}

impl<C: Contents> LogWrite<C> {
    /// The term of the primary that it comes from.
    pub(crate) fn term(&self) -> Term {
        match self {
            Self::Append(entry) => entry.position.term,
            Self::Replace(log) => log.position().term,
        }
    }
}

impl<C: Contents> Default for Log<C> {
    fn default() -> Self {
        Self { contents: C::default(), backlog: VecDeque::new() }
    }
}

impl<C: Contents> Log<C> {
    pub(crate) fn position(&self) -> Position {
        self.backlog.back().map(|entry| entry.position).unwrap_or_default()
    }

    /// The entries that follow a position; `None` if the backlog has no entry that does.
    pub(crate) fn after(&self, position: Position) -> Option<impl Iterator<Item = &Entry<C>>> {
        let first = self.backlog.iter().rposition(|entry| entry.after == position)?;
        Some(self.backlog.range(first..))
    }

    /// Whether a record that a crash has left continues this log.
    pub(crate) fn fits(&self, write: &LogWrite<C>) -> bool {
        !matches!(write, LogWrite::Append(entry) if entry.after != self.position())
    }

    pub(crate) fn apply(&mut self, write: &LogWrite<C>) {
        match write {
            LogWrite::Append(entry) => {
                if let Some(change) = &entry.change {
                    self.contents.apply(change);
                }
                if self.backlog.len() == BACKLOG {
                    self.backlog.pop_front();
                }
                self.backlog.push_back(entry.clone());
            }
            LogWrite::Replace(log) => self.clone_from(log),
        }
    }
}

impl fmt::Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} in epoch {}", self.primary, self.epoch)
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.offset, self.term.epoch)
    }
}

debug_as_display!(Term, Position);

impl<C: Contents> fmt::Debug for Entry<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.change {
            Some(change) => write!(f, "{} {change:?}", self.position),
            None => write!(f, "{} marker", self.position),
        }
    }
}

impl<C: Contents> fmt::Debug for LogWrite<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append(entry) => entry.fmt(f),
            Self::Replace(log) => write!(f, "a full copy up to {}", log.position()),
        }
    }
}
