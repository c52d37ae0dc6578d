//! What a test sees of a Raft cluster.

use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::{Answer, Command, Config, Key, Op, Output, Profile, Raft, Store, Value};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::Msg;

/// A server that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Server<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `n2`.
    pub name: &'w str,
    /// Whether it takes itself for the leader. A server that is cut off goes on doing so for a while, in an old term.
    pub is_leader: bool,
    /// The latest term that it has seen.
    pub term: u64,
    /// The server for which it has voted in that term.
    pub voted_for: Option<&'w str>,
    /// The index of the last entry of its log. The first entry has the index 1.
    pub last_index: u64,
    /// Up to this index it knows that the log is committed. It begins again at its snapshot after a restart.
    pub commit_index: u64,
    /// Up to this index it has applied the log to its store.
    pub applied_index: u64,
    /// Its keys and values.
    pub store: &'w Store,
}

/// An entry of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Entry {
    /// Its place in the log, from 1.
    pub index: u64,
    /// The term of the leader that has appended it.
    pub term: u64,
    /// What a client has asked. Entries that begin a term or change the members have none.
    pub command: Option<Command>,
}

/// The methods that a `World<Msg>` has in a test of `raft`.
pub trait View: AsRef<World<Msg>> {
    /// The servers that are running.
    fn servers(&self) -> Vec<Server<'_>> {
        let world = self.as_ref();
        let servers = world.running::<super::Server>().map(|(id, server)| {
            let disk = &world.node(id).disk().raft;
            let core = server.core();
            Server {
                id,
                name: world.name(id),
                is_leader: core.leads(),
                term: disk.term,
                voted_for: disk.vote.map(|vote| world.name(vote)),
                last_index: disk.last_index(),
                commit_index: core.commit(),
                applied_index: core.applied(),
                store: core.machine(),
            }
        });
        servers.collect()
    }

    /// Of the servers that take themselves for the leader, the one with the latest term.
    fn leader(&self) -> Option<Server<'_>> {
        self.servers().into_iter().filter(|server| server.is_leader).max_by_key(|server| server.term)
    }

    /// The log of a server, without the entries that a snapshot has replaced.
    fn log(&self, server: NodeId) -> Vec<Entry> {
        let world = self.as_ref();
        let disk = &world.node(server).disk().raft;
        (disk.start().index + 1..=disk.last_index()).filter_map(|index| self.entry(server, index)).collect()
    }

    /// One entry of that log.
    fn entry(&self, server: NodeId, index: u64) -> Option<Entry> {
        let world = self.as_ref();
        let entry = world.node(server).disk().raft.entry(index)?;
        Some(Entry { index, term: entry.term, command: entry.command().map(|proposal| proposal.command) })
    }
}

impl View for World<Msg> {}
