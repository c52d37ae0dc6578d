//! What holds for every group of a primary and its replicas, whichever way the primary is chosen.

mod attempts;
mod copies;
mod liveness;
mod reads;
mod succession;
pub(crate) mod votes;

use super::Replicated;
use super::log::Log;
use crate::keyspace::Key;
use faultlab_check::{Deadline, Monitor, Task};
use faultlab_core::actor::Counter;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// How many delays of messages and disks an operation may need with all its redirections.
pub(crate) const STEPS: u64 = 20;

/// What a pattern promises under its settings.
#[derive(Clone)]
pub(crate) struct Promises {
    /// The servers that hold the same data.
    pub(crate) groups: Vec<Vec<NodeId>>,
    /// How many replicas have a write when it is acknowledged.
    pub(crate) wait: u32,
    /// Whether acknowledged writes survive every failover.
    pub(crate) lossless: bool,
    /// Whether a server that restarts goes back to the data that it has saved last.
    pub(crate) restarts_lose_data: bool,
    /// The shortest timeout of a server. Nothing is promised in time if messages take a large part of it.
    pub(crate) timeout: Span,
    /// How long after the last fault servers know which others are down.
    pub(crate) detection: Span,
    /// How long after the last fault all servers serve again.
    pub(crate) recovery: Span,
    /// How long it takes to replace a primary, with time for elections that fail.
    pub(crate) failover: Span,
    /// When clients try again, and when they give up.
    pub(crate) retry: Span,
    pub(crate) give_up: Span,
    /// The counters of requests that were refused or redirected.
    pub(crate) declined: &'static [Counter],
}

/// What follows from the servers that are down.
pub(crate) trait Quorums<P: Replicated>: Send + 'static {
    /// Whether enough servers run to replace this primary.
    fn can_replace(&self, world: &World<P>, primary: NodeId) -> bool;

    /// Whether enough servers run to serve this key, and for clients to find its primary.
    fn can_serve(&self, world: &World<P>, key: Key) -> bool;

    /// Whether a healthy store may tell a client to try this key again later.
    fn may_defer(&self, _world: &World<P>, _key: Key) -> bool {
        false
    }

    /// Whether so few servers run that this primary must refuse writes.
    fn must_refuse(&self, world: &World<P>, primary: NodeId) -> bool;
}

impl Promises {
    pub(crate) fn monitors<P: Replicated>(self, quorums: impl Quorums<P>) -> [Box<dyn Monitor<P>>; 4] {
        [
            Box::new(Deadline::new(self.give_up)),
            Box::new(reads::Reads::default()),
            Box::new(copies::Copies::new(&self)),
            Box::new(liveness::Liveness::new(self, quorums)),
        ]
    }

    /// For how long before `time` there was no fault; zero if there was one since, or if the network is too slow.
    pub(crate) fn healthy_for<P: Replicated>(&self, world: &World<P>, time: Time) -> Span {
        let since = world.fault_free_since().filter(|_| is_quick(world, self.timeout));
        since.map_or(Span::ZERO, |since| time.since(since) - world.slowest().times(STEPS / 2))
    }
}

pub(crate) fn all_up<P: Replicated>(world: &World<P>) -> bool {
    world.ids().all(|node| world.is_up(node))
}

/// Whether messages and disks are quick enough for this timeout.
pub(crate) fn is_quick<P: Replicated>(world: &World<P>, timeout: Span) -> bool {
    world.slowest().times(8) < timeout
}

/// How many of these servers run.
pub(crate) fn running<P: Replicated>(world: &World<P>, servers: impl Iterator<Item = NodeId>) -> u32 {
    servers.filter(|server| world.is_up(*server)).count() as u32
}

/// The log that the servers of a group will all have if no more failovers happen.
pub(crate) fn prevailing<P: Replicated>(world: &World<P>, group: impl Iterator<Item = NodeId>) -> &Log<P::Contents> {
    surviving(world, group, false)
}

/// The same without what existed only in the memory of servers that are down. They would lose it when they start.
pub(crate) fn surviving<P: Replicated>(
    world: &World<P>,
    group: impl Iterator<Item = NodeId>,
    is_lossy: bool,
) -> &Log<P::Contents> {
    let logs = group.map(|server| match world.is_up(server) || !is_lossy {
        true => (server, P::log(world.confirmed(server))),
        false => (server, P::saved(world.confirmed(server))),
    });
    // A primary that has lost its disk can reach the position of its replicas with other data. Clients then get the primary's.
    let rank = |(server, log): &(NodeId, &Log<P::Contents>)| (log.position(), log.position().term.primary == *server);
    logs.max_by_key(rank).expect("a group has a server").1
}

/// The servers of a group that have to catch up.
pub(crate) fn lagging<P: Replicated>(world: &World<P>, group: impl Iterator<Item = NodeId> + Clone) -> Vec<Task> {
    let end = prevailing(world, group.clone()).position();
    let positions = group.map(|server| (server, P::log(world.confirmed(server)).position()));
    let task = |(server, position): (NodeId, super::log::Position)| {
        Task::new(server, text!("lags behind its primary at {position}"))
    };
    positions.filter(|(_, position)| *position < end).map(task).collect()
}
