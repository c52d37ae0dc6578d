//! One look at a server for all who watch it.
//!
//! Most events leave a server unchanged, except for the time when it last heard its leader. So a [`Watch`] compares a few
//! numbers, and calls its watchers only if one of them changed. A run with checks costs little more than one without.

use crate::raft::disk::{Index, RaftDisk};
use crate::raft::{Core, StateMachine};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::sim::World;
use std::mem;

/// Where a node keeps its core and the core's disk; `None` if it is not a server.
pub type View<P, S> = for<'a> fn(&'a World<P>, NodeId) -> Option<(&'a Core<S>, &'a RaftDisk<S>)>;

/// A server that an event changed.
pub struct Look<'a, P: Protocol, S: StateMachine> {
    /// Everything, after the event.
    pub world: &'a World<P>,
    pub node: NodeId,
    pub core: &'a Core<S>,
    /// Its disk, as it sees it.
    pub disk: &'a RaftDisk<S>,
    /// Whether it crashed since it was last looked at.
    pub restarted: bool,
    /// When it had last heard its leader before the event, by its own clock; `None` if it had none.
    pub heard: Option<LocalTime>,
    /// Whether it had ever done anything but follow before the event.
    pub asked: bool,
    view: View<P, S>,
}

impl<'a, P: Protocol, S: StateMachine> Look<'a, P, S> {
    pub fn name(&self) -> &'a str {
        &self.world.info(self.node).name
    }

    pub fn disks(&self) -> impl Iterator<Item = &'a RaftDisk<S>> {
        self.world.ids().filter_map(|node| (self.view)(self.world, node)).map(|(_, disk)| disk)
    }
}

pub trait Watcher<P: Protocol, S: StateMachine>: Send {
    fn claims(&self) -> Vec<Property>;

    /// Looks at a server: its disk, what it has committed or applied, or whether it leads is not what it was.
    fn look(&mut self, look: &Look<P, S>, findings: &mut Findings);

    /// Looks at what clients saw, after an event at which they saw something.
    fn listen(&mut self, world: &World<P>, findings: &mut Findings) {
        let _ = (world, findings);
    }
}

/// What tells whether a server is worth another look.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Standing {
    incarnation: u32,
    writes: u64,
    commit: Index,
    applied: Index,
    leads: bool,
}

/// A server as it was after the last event that it had a part in.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Seen {
    standing: Standing,
    heard: Option<LocalTime>,
    asked: bool,
}

/// Shows the servers of a cluster to its watchers, in their order.
pub struct Watch<P: Protocol, S: StateMachine> {
    view: View<P, S>,
    watchers: Vec<Box<dyn Watcher<P, S>>>,
    servers: Servers,
}

impl<P: Protocol, S: StateMachine> Watch<P, S> {
    /// A watch over the cores that `view` shows.
    pub fn new(view: View<P, S>) -> Self {
        Self { view, watchers: Vec::new(), servers: Servers::default() }
    }

    /// The same with one more watcher.
    pub fn by(mut self, watcher: impl Watcher<P, S> + 'static) -> Self {
        self.watchers.push(Box::new(watcher));
        self
    }
}

/// The servers as they were last seen.
#[derive(Clone, Default, Hash)]
pub(super) struct Servers(Vec<Seen>);

impl Servers {
    /// A look at a node, if it is a server and worth one.
    // It runs after every event and mostly finds nothing, which costs less than a call.
    #[inline(always)]
    pub(super) fn look<'a, P: Protocol, S: StateMachine>(
        &mut self,
        view: View<P, S>,
        world: &'a World<P>,
        node: NodeId,
    ) -> Option<Look<'a, P, S>> {
        let (core, disk) = view(world, node)?;
        if self.0.len() <= node.index() {
            self.0.resize(world.len(), Seen::default());
        }
        let seen = &mut self.0[node.index()];
        let standing = Standing {
            incarnation: world.incarnation(node),
            writes: disk.writes(),
            commit: core.commit(),
            applied: core.applied(),
            leads: core.leads(),
        };
        let (heard, asked) = (seen.heard, seen.asked);
        seen.heard = core.heard_leader();
        seen.asked = asked || !core.is_follower();
        if seen.standing == standing {
            return None;
        }
        let restarted = mem::replace(&mut seen.standing, standing).incarnation != standing.incarnation;
        Some(Look { world, node, core, disk, restarted, heard, asked, view })
    }
}

impl<P: Protocol, S: StateMachine> Monitor<P> for Watch<P, S> {
    fn claims(&self) -> Vec<Property> {
        self.watchers.iter().flat_map(|watcher| watcher.claims()).collect()
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        for node in world.acted() {
            let Some(look) = self.servers.look(self.view, world, *node) else { continue };
            self.watchers.iter_mut().for_each(|watcher| watcher.look(&look, findings));
        }
        if !world.history().is_empty() {
            self.watchers.iter_mut().for_each(|watcher| watcher.listen(world, findings));
        }
    }
}
