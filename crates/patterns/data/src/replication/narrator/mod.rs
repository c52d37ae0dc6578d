//! A primary and its replicas in plain words: `servers` tells who is the primary, and `writes` what becomes of acknowledged writes.

mod servers;
mod writes;

use super::Replicated;
use super::log::Term;
use super::message::Call;
use super::stream::Primary;
use crate::keyspace::narrator::CLIENTS;
use crate::keyspace::{Key, Value};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_scenario::drawing::Step;
use servers::Servers;
use writes::Writes;

pub(crate) const TABLES: &[&str] = &[servers::TITLE, CLIENTS];

/// What the narrator must know of a pattern.
pub(crate) trait Store<P: Replicated> {
    /// The servers that hold the same data.
    fn groups(&self) -> Vec<Vec<NodeId>>;

    /// Whether a server that restarts goes back to the data that it has saved last.
    fn is_lossy(&self) -> bool;

    /// The group that owns a key, and the value that the key will have if no more failovers happen.
    fn locate(&self, world: &World<P>, key: Key) -> (usize, Option<Value>);

    /// The term in which a server of this group takes part; `None` while it is fenced.
    fn term(disk: &P::Disk, group: usize) -> Option<Term>;

    /// The memory of a server that acts as the primary.
    fn primary(world: &World<P>, node: NodeId) -> Option<&Primary<P>>;

    fn call(message: &P) -> Option<&Call>;
}

/// Follows the servers of a store and their clients.
pub(crate) struct Replicas {
    servers: Servers,
    writes: Writes,
}

impl Replicas {
    pub(crate) fn new<P: Replicated>(store: &impl Store<P>) -> Self {
        Self { servers: Servers::new(store.groups()), writes: Writes::new(store.groups()) }
    }

    pub(crate) fn step<P: Replicated>(&mut self, store: &impl Store<P>, world: &World<P>, step: &mut Step) {
        self.servers.step(store, world, step);
        self.writes.step(store, world, step);
    }

    /// Keys have changed their owner, so the next step looks for all writes again.
    pub(crate) fn recount(&mut self) {
        self.writes.must_recount = true;
    }

    /// Notes whether a primary refuses all requests, and returns whether that is news.
    pub(crate) fn set_stopped(&mut self, server: NodeId, is_stopped: bool) -> bool {
        self.servers.set_stopped(server, is_stopped)
    }
}
