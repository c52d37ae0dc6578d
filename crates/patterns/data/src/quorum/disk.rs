//! What survives a crash.

use super::object::Object;
use super::ring::Version;
use crate::keyspace::Key;
use faultlab_core::actor::Durable;
use faultlab_core::debug_as_display;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::fmt;

/// The disk of a node. A client only counts its starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub(super) starts: u32,
    pub(super) objects: OrderedMap<Key, Object>,
    /// Writes for other replicas.
    pub(super) hints: OrderedMap<(NodeId, Key), Object>,
    /// The last write of each client that was refused. A late copy of it must be refused too.
    pub(super) refused: OrderedMap<NodeId, u64>,
    pub(super) ring: Version,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
    Start,
    Object(Key, Object),
    Purge(Key),
    Hint(NodeId, Key, Object),
    Delivered(NodeId, Key),
    Refusal(NodeId, u64),
    /// Changes nothing, and makes all earlier records durable.
    Sync,
    Ring(Version),
    /// A hint has become too old.
    Expired(NodeId, Key),
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match record {
            Record::Start => self.starts += 1,
            Record::Object(key, object) => _ = self.objects.insert(*key, object.clone()),
            Record::Purge(key) => _ = self.objects.remove(key),
            Record::Hint(home, key, object) => _ = self.hints.insert((*home, *key), object.clone()),
            Record::Delivered(home, key) | Record::Expired(home, key) => _ = self.hints.remove(&(*home, *key)),
            Record::Refusal(client, number) => _ = self.refused.insert(*client, *number),
            Record::Sync => {}
            Record::Ring(version) => self.ring = *version,
        }
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Start => f.write_str("start"),
            Self::Object(key, object) => write!(f, "{key}={object}"),
            Self::Purge(key) => write!(f, "purge of {key}"),
            Self::Hint(home, key, object) => write!(f, "hint for n{}: {key}={object}", home.0 + 1),
            Self::Delivered(home, key) => write!(f, "hint for n{} delivered: {key}", home.0 + 1),
            Self::Expired(home, key) => write!(f, "hint for n{} expired: {key}", home.0 + 1),
            Self::Refusal(_, number) => write!(f, "refusal of request {number}"),
            Self::Ring(version) => write!(f, "ring: {version}"),
            Self::Sync => f.write_str("sync"),
        }
    }
}

debug_as_display!(Record);
