//! Typed monitors, as monitors of the one protocol.

use super::actor::Hosted;
use super::{Actor, Erasable, Erased};
use faultlab_check::{self as check, Findings, Memory, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::sim;
use faultlab_search::testing;
use std::hash::Hash;
use std::marker::PhantomData;
use std::ops::Deref;

/// A monitor, as the simulator has it.
pub(crate) type AnyMonitor = Box<dyn check::Monitor<Erased>>;

/// Watches a run and tests properties of it. It is plain data, so that the model checker can make it part of a state.
pub(crate) trait Monitor<P: Erasable>: Clone + Hash + Send + 'static {
    /// What it tests. `properties!` makes the list.
    const PROPERTIES: &'static [Property];

    /// Looks at the world after an event.
    fn step(&mut self, world: &World<P>, findings: &mut Findings);

    /// Looks at the world when the run is over.
    fn end(&mut self, _world: &World<P>, _findings: &mut Findings) {}

    fn boxed(self) -> AnyMonitor {
        Box::new(Watching(self, PhantomData))
    }
}

#[derive(Clone, Hash)]
struct Watching<P, M>(M, PhantomData<P>);

impl<P: Erasable, M: Monitor<P>> check::Monitor<Erased> for Watching<P, M> {
    fn claims(&self) -> Vec<Property> {
        M::PROPERTIES.to_vec()
    }

    fn memory(&self) -> Memory<'_, Erased> {
        Memory::of(self)
    }

    fn step(&mut self, world: &sim::World<Erased>, findings: &mut Findings) {
        self.0.step(&World(world, PhantomData), findings);
    }

    fn end(&mut self, world: &sim::World<Erased>, findings: &mut Findings) {
        self.0.end(&World(world, PhantomData), findings);
    }
}

/// A property that a function tests after every event. Its error says what was seen.
pub(crate) fn always<P: Erasable>(
    name: &'static str,
    claim: &'static str,
    mut holds: impl FnMut(&World<P>) -> Result<(), String> + Send + 'static,
) -> AnyMonitor {
    Box::new(testing::always(name, claim, move |world: &sim::World<Erased>| holds(&World(world, PhantomData))))
}

/// As [`always`], for a function that reads only the present state of the nodes.
pub(crate) fn invariant<P: Erasable>(
    name: &'static str,
    claim: &'static str,
    holds: impl Fn(&World<P>) -> Result<(), String> + Send + 'static,
) -> AnyMonitor {
    Box::new(testing::invariant(name, claim, move |world: &sim::World<Erased>| holds(&World(world, PhantomData))))
}

/// What a monitor sees. What needs no type of the lesson, such as `now` and `changed`, comes from [the library's world](sim::World).
pub(crate) struct World<'a, P>(&'a sim::World<Erased>, PhantomData<P>);

impl<P> Deref for World<'_, P> {
    type Target = sim::World<Erased>;

    fn deref(&self) -> &Self::Target {
        self.0
    }
}

impl<P: Erasable> World<'_, P> {
    /// A node's actor; `None` if it is of another type.
    pub(crate) fn actor<A: Actor<P>>(&self, id: NodeId) -> Option<&A> {
        self.0.actor::<Hosted<P, A>>(id).map(|hosted| &hosted.0)
    }

    /// A node's disk as the node sees it: with what is written and not yet durable.
    pub(crate) fn disk(&self, id: NodeId) -> &P::Disk {
        self.0.node(id).disk().get()
    }

    /// The durable part of a node's disk.
    pub(crate) fn synced(&self, id: NodeId) -> &P::Disk {
        self.0.synced(id).get()
    }

    /// The operations that began in the last step.
    pub(crate) fn invoked(&self) -> impl Iterator<Item = (OpId, &P::Op)> {
        self.0.history().iter().filter_map(|event| match event {
            HistoryEvent::Invoke { id, op, .. } => Some((*id, op.get())),
            HistoryEvent::Return { .. } => None,
        })
    }

    /// The operations that ended in the last step, each with its client and its answer. It has no answer if the client crashed.
    pub(crate) fn returned(&self) -> impl Iterator<Item = (OpId, NodeId, Option<&P::Ret>)> {
        self.0.history().iter().filter_map(|event| match event {
            HistoryEvent::Invoke { .. } => None,
            HistoryEvent::Return { id, client, ret, .. } => Some((*id, *client, ret.as_ref().map(|ret| ret.get()))),
        })
    }
}
