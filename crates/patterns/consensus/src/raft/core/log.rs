//! The log's vocabulary: terms, positions and entries.

use super::membership::Membership;
use faultlab_core::engine::NodeId;
use std::ops::Deref;
use std::sync::Arc;

/// A period with at most one leader. Terms only grow; 0 is before the first election.
pub type Term = u64;

/// A place in the log, counted from 1.
pub type Index = u64;

/// A place in the log together with the term of the entry there. By log matching, two servers that agree on a
/// position agree on everything before it.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    /// The entry's term. Compared first: of two logs, the one whose last entry has the later term is more complete.
    pub term: Term,
    pub index: Index,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry<C> {
    /// The term of the leader that appended it.
    pub term: Term,
    pub content: Content<C>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Content<C> {
    /// Nothing: the entry opens a term or marks the place of a read.
    Empty,
    Command(Proposal<C>),
    /// Who takes part from here on.
    Membership(Arc<Membership>),
}

impl<C> Entry<C> {
    /// The command, if the entry is one.
    pub fn command(&self) -> Option<&Proposal<C>> {
        match &self.content {
            Content::Command(proposal) => Some(proposal),
            Content::Empty | Content::Membership(_) => None,
        }
    }
}

/// A command as its client named it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Proposal<C> {
    /// Whose command it is.
    pub client: NodeId,
    /// The client's number for it. A client's numbers grow, and a command sent again keeps its number.
    pub sequence: u64,
    pub command: C,
}

/// Consecutive entries, shared rather than copied: the same batch goes to several followers and to the disk.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entries<C>(Option<Arc<[Entry<C>]>>);

impl<C> Default for Entries<C> {
    fn default() -> Self {
        Self(None)
    }
}

impl<C: Clone> From<&[Entry<C>]> for Entries<C> {
    fn from(entries: &[Entry<C>]) -> Self {
        Self((!entries.is_empty()).then(|| entries.into()))
    }
}

impl<C> From<Entry<C>> for Entries<C> {
    fn from(entry: Entry<C>) -> Self {
        Self(Some(Arc::new([entry])))
    }
}

impl<C> Deref for Entries<C> {
    type Target = [Entry<C>];

    fn deref(&self) -> &[Entry<C>] {
        self.0.as_deref().unwrap_or_default()
    }
}
