//! Revisions: the order of all changes, and what a reader must know to go on where it stopped.
//!
//! Every change of a catalogue gets the next number, its *revision*, as in etcd. A reader that knows a list as of revision 41
//! and hears of 42 and 43 knows it as of 43; one that hears of 43 without 42 knows nothing, and must ask again.
//!
//! A number says which history it counts only together with its [`Origin`]. Replicas of one log share one history. A
//! registry that keeps its catalogue in memory begins a new one each time it starts, and peers that copy from each other
//! best effort each have their own: revision 43 of one says nothing about the other.

use super::name::{Occupant, Service};
use std::fmt;

/// The number of a change; the catalogue before its first has revision 0.
pub type Revision = u64;

/// Which history revisions count: that of a replicated log, or of one start of one server.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Origin(u64);

impl Origin {
    /// The history that all replicas of a log share.
    pub const SHARED: Self = Self(0);

    /// The history of the server with this number since its start with this number.
    pub fn of(server: u32, boot: u32) -> Self {
        Self((u64::from(server) + 1) << 32 | u64::from(boot))
    }
}

/// A place in a history.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Mark {
    /// Which history.
    pub origin: Origin,
    /// Up to and with which change.
    pub revision: Revision,
}

/// One change, as watchers are told of it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Event {
    pub revision: Revision,
    /// Whose list it changes.
    pub service: Service,
    pub change: Change,
}

/// What changes in a service's list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// An instance is listed at the address, in place of the previous one.
    Put {
        occupant: Occupant,
        /// Whether its checks say that it takes calls.
        ready: bool,
    },
    /// No instance is listed at the address any more.
    Remove {
        occupant: Occupant,
        /// Whether the lease ran out; otherwise the instance said goodbye.
        expired: bool,
    },
}

impl fmt::Debug for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::SHARED => f.write_str("log"),
            Self(origin) => write!(f, "r{}/{}", origin >> 32, origin as u32),
        }
    }
}

impl fmt::Debug for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{:?}", self.revision, self.origin)
    }
}

impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { revision, service, change } = self;
        match change {
            Change::Put { occupant, ready: true } => write!(f, "{revision} {service:?}+{occupant:?}"),
            Change::Put { occupant, ready: false } => write!(f, "{revision} {service:?}~{occupant:?}"),
            Change::Remove { occupant, expired: false } => write!(f, "{revision} {service:?}-{occupant:?}"),
            Change::Remove { occupant, expired: true } => write!(f, "{revision} {service:?}-{occupant:?} expired"),
        }
    }
}
