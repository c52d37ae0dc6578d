//! The map of a cluster: which shard owns which slots, and which server is the primary of each shard.
//!
//! Each part of the map has a number that only grows. Two maps are merged part by part, so the order of the messages does not matter.

use super::Reshard;
use crate::keyspace::Key;
use crate::replication::log::Term;
use faultlab_core::actor::Line;
use faultlab_core::engine::{NodeId, Span};
use std::fmt;

pub(super) const SLOTS: u16 = 16_384;

/// A shard, counted from 0. Texts count from 1.
pub(super) type Shard = usize;

/// The hash slot of a key as Redis computes it: the CRC-16 (XMODEM) of its name, modulo 16,384.
pub fn slot(key: Key) -> u16 {
    let shift = |crc: u16, _| (crc << 1) ^ ((crc >> 15) * 0x1021);
    let add = |crc: u16, byte: u8| (0..8).fold(crc ^ (u16::from(byte) << 8), shift);
    itoa::Buffer::new().format(key.0).bytes().fold(add(0, b'k'), add) % SLOTS
}

/// Slots that are MIGRATING on one shard and IMPORTING on another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Migration {
    pub(super) first: u16,
    pub(super) last: u16,
    pub(super) from: Shard,
    pub(super) to: Shard,
}

impl Migration {
    pub(super) fn contains(&self, key: Key) -> bool {
        (self.first..=self.last).contains(&slot(key))
    }
}

/// The owners of the slots. Each layout follows from the one before it and the operator's list, so a version names one layout.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Layout {
    pub(super) version: u32,
    /// How many entries of the operator's list were done when the latest migration began.
    done: usize,
    /// The first slot of each range, and its owner.
    ranges: Vec<(u16, Shard)>,
    pub(super) migration: Option<Migration>,
}

impl Layout {
    pub(super) fn owner(&self, slot: u16) -> Shard {
        self.ranges[self.ranges.partition_point(|(first, _)| *first <= slot) - 1].1
    }

    /// Each range with its first slot, its last slot and its owner.
    pub(super) fn ranges(&self) -> impl Iterator<Item = (u16, u16, Shard)> {
        let ends = self.ranges.iter().skip(1).map(|(next, _)| *next).chain([SLOTS]);
        self.ranges.iter().zip(ends).map(|((first, owner), end)| (*first, end - 1, *owner))
    }

    /// The layout with the migration that is under way or comes next, and when that is due. A migration has one source.
    pub(super) fn next(&self, list: &[Reshard]) -> Option<(Span, Self)> {
        if self.migration.is_some() {
            return Some((Span::ZERO, self.clone()));
        }
        list.iter().enumerate().skip(self.done).find_map(|(done, step)| {
            let to = step.to as Shard - 1;
            let part = |(first, last, from): (u16, u16, _)| Migration {
                first: first.max(step.first),
                last: last.min(step.last),
                from,
                to,
            };
            let migration = self.ranges().map(part).find(|part| part.first <= part.last && part.from != to)?;
            Some((
                step.at,
                Self { version: self.version + 1, done, ranges: self.ranges.clone(), migration: Some(migration) },
            ))
        })
    }

    /// The layout after its migration.
    pub(super) fn handed_over(&self, Migration { first, last, to, .. }: Migration) -> Self {
        let before = self.ranges.iter().copied().filter(|(start, _)| *start < first);
        let after =
            self.ranges().filter(|(_, end, _)| *end > last).map(|(start, _, owner)| (start.max(last + 1), owner));
        let mut ranges: Vec<_> = before.chain([(first, to)]).chain(after).collect();
        ranges.dedup_by_key(|(_, owner)| *owner);
        Self { version: self.version + 1, done: self.done, ranges, migration: None }
    }
}

/// What a node knows of the cluster.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Map {
    /// The primary of each shard with the epoch of its election: configEpoch in Redis.
    pub(super) terms: Vec<Term>,
    pub(super) layout: Layout,
}

impl Map {
    /// The map of a new cluster, in which all shards have the same number of slots.
    pub(super) fn new(shards: u32) -> Self {
        let terms = (0..shards).map(|shard| Term { epoch: 0, primary: NodeId(shard) }).collect();
        let range = |shard: u32| (((shard * u32::from(SLOTS) + shards / 2) / shards) as u16, shard as Shard);
        Self { terms, layout: Layout { ranges: (0..shards).map(range).collect(), ..Layout::default() } }
    }

    /// The primary of the shard that owns a key.
    pub(super) fn server(&self, key: Key) -> NodeId {
        self.terms[self.layout.owner(slot(key))].primary
    }

    pub(super) fn primaries(&self) -> impl Iterator<Item = NodeId> {
        self.terms.iter().map(|term| term.primary)
    }

    pub(super) fn epoch(&self) -> u64 {
        self.terms.iter().map(|term| term.epoch).max().unwrap_or(0)
    }

    /// This map with the parts of another one that are newer; `None` if there are none.
    pub(super) fn merged(&self, other: &Self) -> Option<Self> {
        let pairs = || self.terms.iter().zip(&other.terms);
        let has_news = other.layout.version > self.layout.version || pairs().any(|(own, other)| other > own);
        has_news.then(|| Self {
            terms: pairs().map(|(own, other)| *own.max(other)).collect(),
            layout: (&self.layout).max(&other.layout).clone(),
        })
    }

    /// The same map after a failover.
    pub(super) fn with_term(&self, shard: Shard, term: Term) -> Self {
        let mut map = self.clone();
        map.terms[shard] = term;
        map
    }

    pub(super) fn show(&self) -> Vec<Line> {
        let shard = |(shard, term): (Shard, &Term)| {
            let owned = self.layout.ranges().filter(|(.., owner)| *owner == shard);
            let slots = owned.map(|(first, last, _)| format!("{first}-{last}")).reduce(|all, next| all + ", " + &next);
            Line::new(format!("shard {}", shard + 1), format!("{term}, slots {}", slots.as_deref().unwrap_or("none")))
        };
        let migration = self.layout.migration.map(|migration| Line::new("migration", migration.to_string()));
        self.terms.iter().enumerate().map(shard).chain(migration).collect()
    }
}

impl fmt::Display for Migration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "slots {}-{} from shard {} to shard {}", self.first, self.last, self.from + 1, self.to + 1)
    }
}

impl fmt::Debug for Layout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "layout {}", self.version)?;
        self.migration.iter().try_for_each(|migration| write!(f, ", moving {migration}"))
    }
}

impl fmt::Debug for Map {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "map of epoch {} with primaries", self.epoch())?;
        self.primaries().try_for_each(|primary| write!(f, " {primary}"))?;
        write!(f, " and {:?}", self.layout)
    }
}
