//! What one member knows about all members.
//!
//! Records are ordered, and the greater one wins. So the order in which news arrives does not matter.
//!
//! A thousand members have a million records, and nearly all are equal. A view therefore consists of pages that its copies share until
//! one of them changes. Copying a view is free, and comparing two views skips the pages that they share.

use faultlab_core::engine::NodeId;
use std::fmt;
use std::sync::Arc;

/// The state of a member. Within one incarnation a later state overrides an earlier one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Status {
    #[default]
    Unknown,
    Alive,
    Suspect,
    Dead,
    Left,
}

/// What is known about one member.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Record {
    /// Only the member itself raises this number.
    pub(super) incarnation: u32,
    pub(super) status: Status,
    /// What the member publishes about itself, such as the version of its software.
    pub(super) tag: u16,
}

impl Record {
    /// The record of every member at the beginning.
    pub(super) const FIRST: Self = Self { incarnation: 1, status: Status::Alive, tag: 0 };

    /// Whether it counts as a member. A suspect still does.
    pub(super) fn is_live(self) -> bool {
        matches!(self.status, Status::Alive | Status::Suspect)
    }

    pub(super) fn with(self, status: Status) -> Self {
        Self { status, ..self }
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let status = match self.status {
            Status::Unknown => return f.write_str("unknown"),
            Status::Alive => "alive",
            Status::Suspect => "suspect",
            Status::Dead => "dead",
            Status::Left => "left",
        };
        write!(f, "{status}@{}", self.incarnation)?;
        if self.tag == 0 { Ok(()) } else { write!(f, " with tag {}", self.tag) }
    }
}

/// Shows a member by its name: `n1`.
pub(super) struct Name(pub(super) NodeId);

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}", self.0.0 + 1)
    }
}

/// How many records a page has.
const PAGE: usize = 64;

/// How many records a view shows by name.
const SHOWN: usize = 10;

/// A record for each node.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct View {
    pages: Arc<[Arc<[Record]>]>,
    live: u32,
}

impl View {
    /// A view of so many nodes, of which the first are alive and the others unknown.
    pub(super) fn new(nodes: u32, live: u32) -> Self {
        let mut records = vec![Record::FIRST; live as usize];
        records.resize(nodes as usize, Record::default());
        Self { pages: records.chunks(PAGE).map(Arc::from).collect(), live }
    }

    pub(super) fn get(&self, node: NodeId) -> Record {
        self.pages[node.index() / PAGE][node.index() % PAGE]
    }

    pub(super) fn set(&mut self, node: NodeId, record: Record) {
        let old = self.get(node);
        if old != record {
            self.live = self.live + u32::from(record.is_live()) - u32::from(old.is_live());
            Arc::make_mut(&mut Arc::make_mut(&mut self.pages)[node.index() / PAGE])[node.index() % PAGE] = record;
        }
    }

    /// How many members are alive or suspect.
    pub(super) fn live(&self) -> u32 {
        self.live
    }

    /// The nodes about which the two views disagree.
    pub(super) fn differences(&self, other: &Self) -> Vec<NodeId> {
        let mut nodes = Vec::new();
        if Arc::ptr_eq(&self.pages, &other.pages) {
            return nodes;
        }
        for (number, (own, theirs)) in self.pages.iter().zip(&*other.pages).enumerate() {
            if !Arc::ptr_eq(own, theirs) {
                let places = (0..own.len()).filter(|place| own[*place] != theirs[*place]);
                nodes.extend(places.map(|place| NodeId((number * PAGE + place) as u32)));
            }
        }
        nodes
    }
}

/// The number of live members, and the records that have changed since the beginning.
impl fmt::Debug for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} live", self.live)?;
        let records = self.pages.iter().flat_map(|page| page.iter()).zip(0..);
        let mut changed = records.filter(|(record, _)| **record > Record::FIRST);
        for (record, node) in changed.by_ref().take(SHOWN) {
            write!(f, ", {} {record:?}", Name(NodeId(node)))?;
        }
        match changed.count() {
            0 => Ok(()),
            more => write!(f, " and {more} more changes"),
        }
    }
}
