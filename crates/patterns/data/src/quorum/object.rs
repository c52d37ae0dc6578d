//! What is stored under a key, and how two copies are merged.
//!
//! The merge is commutative, associative and idempotent. So writes, hints and repairs may arrive in any order, and more than once.

use super::{Bug, Config, Conflicts};
use crate::keyspace::{Answer, Value};
use faultlab_core::debug_as_display;
use faultlab_core::engine::LocalTime;
use faultlab_core::engine::ordered::Sorting;
use std::fmt;

/// The name of a write: its client, counted from 1, and the number of its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Dot {
    pub(super) client: u32,
    pub(super) number: u64,
}

/// One write. Versions are ordered by their timestamps, and the dot breaks a tie.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Version {
    pub(super) timestamp: LocalTime,
    pub(super) dot: Dot,
    /// `None` is a tombstone.
    pub(super) value: Option<Value>,
}

/// The versions of a key that nothing has replaced. It is empty for a key that was never written.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Object {
    pub(super) versions: Vec<Version>,
    /// The vector clock: the last write of each client that this object contains or has replaced. Empty if timestamps alone decide.
    pub(super) clock: Vec<Dot>,
}

impl Object {
    /// A write that replaces what its client has read, and the earlier writes of that client.
    pub(super) fn written(version: Version, read: &Self, config: &Config) -> Self {
        let mut object = Self { versions: vec![version], clock: Vec::new() };
        if config.has_vector_clocks() {
            read.clock.iter().chain([&version.dot]).for_each(|dot| object.advance(*dot));
        }
        object
    }

    fn advance(&mut self, dot: Dot) {
        match self.clock.binary_search_by_key(&dot.client, |own| own.client) {
            Ok(place) => self.clock[place] = self.clock[place].max(dot),
            Err(place) => self.clock.insert(place, dot),
        }
    }

    fn has_replaced(&self, dot: Dot) -> bool {
        let knows = self.clock.iter().any(|own| own.client == dot.client && own.number >= dot.number);
        knows && self.versions.iter().all(|own| own.dot != dot)
    }

    pub(super) fn merged(&self, other: &Self, config: &Config) -> Self {
        let both = self.versions.iter().chain(&other.versions).copied();
        if !config.has_vector_clocks() {
            return Self { versions: Vec::from_iter(both.max()), clock: Vec::new() };
        }
        let mut versions: Vec<_> =
            both.filter(|it| !self.has_replaced(it.dot) && !other.has_replaced(it.dot)).collect();
        // Two coordinators may have given one write different timestamps.
        versions.order_by_key(|version| (version.dot, version.timestamp));
        versions.dedup_by_key(|version| version.dot);
        let mut merged = Self { versions, clock: other.clock.clone() };
        if !config.has(Bug::ClockNotMerged) {
            self.clock.iter().for_each(|dot| merged.advance(*dot));
        }
        merged
    }

    /// What a client gets to see. The vector clock stays, so its next write also replaces the siblings that are hidden.
    pub(super) fn shown(&self, config: &Config) -> Self {
        match config.conflicts {
            Conflicts::Siblings => self.clone(),
            _ => Self { versions: Vec::from_iter(self.versions.iter().copied().max()), clock: self.clock.clone() },
        }
    }

    pub(super) fn answer(&self) -> Answer {
        match &self.versions[..] {
            [] => Answer::Value(None),
            [version] => Answer::Value(version.value),
            siblings => Answer::Siblings(siblings.iter().map(|version| version.value).collect()),
        }
    }

    /// When the key was deleted, if only tombstones are left.
    pub(super) fn deleted_at(&self) -> Option<LocalTime> {
        let is_deleted = self.versions.iter().all(|version| version.value.is_none());
        self.versions.iter().map(|version| version.timestamp).max().filter(|_| is_deleted)
    }
}

impl fmt::Display for Dot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}:{}", self.client, self.number)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let millis = self.timestamp.as_nanos() / 1_000_000;
        match self.value {
            Some(value) => write!(f, "{value}@{millis}ms"),
            None => write!(f, "tombstone@{millis}ms"),
        }
    }
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let versions = self.versions.iter().map(Version::to_string).collect::<Vec<_>>().join("|");
        f.write_str(if versions.is_empty() { "nothing" } else { &versions })?;
        match &self.clock[..] {
            [] => Ok(()),
            clock => write!(f, " [{}]", clock.iter().map(Dot::to_string).collect::<Vec<_>>().join(" ")),
        }
    }
}

debug_as_display!(Object);
