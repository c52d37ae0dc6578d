//! Names: a service, and who lives at an address.
//!
//! An address outlives the instance that uses it. A process crashes and another starts in its place, perhaps of
//! another service; a cloud gives the address of yesterday's database to today's cache. So a registration names an
//! *occupant*: the address together with the count of starts there.

use faultlab_core::engine::NodeId;
use std::fmt;

/// A service: `s0`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Service(pub u32);

/// Who lives at an address: `#3.2` is the second that starts at node 3.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Occupant {
    /// The address: here, the node.
    pub address: NodeId,
    /// The how many-th that starts there, from 1.
    pub boot: u32,
}

impl fmt::Debug for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s{}", self.0)
    }
}

impl fmt::Debug for Occupant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.address, self.boot)
    }
}
