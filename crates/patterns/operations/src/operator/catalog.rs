//! Objects at one revision, with the latest changes. The store keeps one on its disk, and API servers, operators and hosts have copies.

use super::message::Ticket;
use super::object::{Key, Object, Revision};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::collections::VecDeque;

/// A change of one object.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Event {
    pub revision: Revision,
    /// Who asked for it.
    pub by: Ticket,
    /// The object after the change, or before if it is gone.
    pub object: Object,
    pub gone: bool,
}

/// Which objects a reader wants to see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Interest {
    All,
    /// The members on a host.
    Host(NodeId),
    /// A cluster, and what belongs to it.
    Cluster(u32),
    Lease,
}

impl Interest {
    fn covers(self, object: &Object) -> bool {
        match self {
            Self::All => true,
            Self::Host(host) => object.member().is_some_and(|member| member.host == host),
            Self::Cluster(cluster) => object.key.cluster() == Some(cluster),
            Self::Lease => object.key == Key::Lease,
        }
    }
}

/// All objects at one revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Catalog {
    /// The last change that is included.
    pub revision: Revision,
    pub objects: OrderedMap<Key, Object>,
    /// The latest changes, the oldest first.
    log: VecDeque<Event>,
    /// The last change that is no longer in the log.
    forgotten: Revision,
}

impl Catalog {
    /// Makes a change, and remembers the latest `keep`.
    pub fn apply(&mut self, event: &Event, keep: usize) {
        if event.revision <= self.revision {
            return;
        }
        self.revision = event.revision;
        match event.gone {
            true => self.objects.remove(&event.object.key),
            false => self.objects.insert(event.object.key, event.object),
        };
        self.log.push_back(*event);
        while self.log.len() > keep {
            self.forgotten = self.log.pop_front().map_or(0, |old| old.revision);
        }
    }

    /// Begins anew with a list of objects.
    pub fn replace(&mut self, revision: Revision, objects: &[Object]) {
        self.objects = objects.iter().map(|object| (object.key, *object)).collect();
        self.log.clear();
        self.revision = revision;
        self.forgotten = revision;
    }

    /// The changes after this revision; `None` if some of them are forgotten.
    pub fn since(&self, after: Revision, interest: Interest) -> Option<Vec<Event>> {
        let begin = self.log.partition_point(|event| event.revision <= after);
        let wanted = self.log.range(begin..).filter(|event| interest.covers(&event.object));
        (after >= self.forgotten).then(|| wanted.copied().collect())
    }

    /// How many changes it remembers.
    pub(super) fn remembered(&self) -> usize {
        self.log.len()
    }

    /// The objects that a reader wants to see.
    pub fn select(&self, interest: Interest) -> Vec<Object> {
        self.objects.values().filter(|object| interest.covers(object)).copied().collect()
    }

    /// An object by its name.
    pub fn get(&self, key: Key) -> Option<&Object> {
        self.objects.get(&key)
    }

    /// The members of a cluster, by their slots.
    pub fn members(&self, cluster: u32) -> impl DoubleEndedIterator<Item = &Object> + Clone {
        self.objects
            .range(Key::Member(cluster, 0, 0)..=Key::Member(cluster, u32::MAX, u64::MAX))
            .map(|(_, object)| object)
    }

    /// The volumes of a cluster, by their slots.
    pub fn volumes(&self, cluster: u32) -> impl DoubleEndedIterator<Item = &Object> + Clone {
        self.objects.range(Key::Volume(cluster, 0)..=Key::Volume(cluster, u32::MAX)).map(|(_, object)| object)
    }
}
