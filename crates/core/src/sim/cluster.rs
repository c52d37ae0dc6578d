//! What a world is built from.

use super::fault::{Fault, Targets};
use super::node_fault::NodeSettings;
use super::workload::{Asking, Load};
use crate::actor::{Actor, Protocol};
use crate::engine::cancel::Cancellation;
use crate::engine::distribution::Distribution;
use crate::engine::network::order::Order;
use crate::engine::network::pipe::Bandwidth;
use crate::engine::network::{LinkSettings, MAX_IN_FLIGHT, Network};
use crate::engine::trace::NodeInfo;
use crate::engine::{NodeId, Span, Time};

/// The nodes of a run, servers and clients, in the order in which they were added.
#[derive(Debug)]
pub struct Cluster<P: Protocol> {
    pub(super) members: Vec<(NodeInfo, Box<dyn Actor<P>>)>,
    /// Those that count as clients and are not asked.
    pub(super) bystanders: Vec<NodeId>,
    pub(super) wiring: Wiring,
    pub(super) keeps_exchanges: bool,
}

/// What the network must know of the nodes.
#[derive(Debug, Default)]
pub(super) struct Wiring {
    environments: Vec<NodeId>,
    bandwidths: Vec<(NodeId, Bandwidth)>,
}

impl Wiring {
    /// Sets up a new network, with the links and the order of a [`Setup`].
    pub(super) fn connect(self, network: &mut Network, links: &[(NodeId, NodeId, LinkSettings)], order: Option<Order>) {
        for (from, to, settings) in links {
            network.set_link(*from, *to, settings);
        }
        for node in self.environments {
            network.add_environment(node);
        }
        for (node, bandwidth) in self.bandwidths {
            network.limit_node(node, bandwidth);
        }
        if let Some(order) = order {
            network.set_order(order);
        }
    }
}

impl<P: Protocol> Default for Cluster<P> {
    fn default() -> Self {
        Self { members: Vec::new(), bystanders: Vec::new(), wiring: Wiring::default(), keeps_exchanges: false }
    }
}

impl<P: Protocol> Cluster<P> {
    /// No nodes yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a server.
    pub fn server(&mut self, name: impl Into<String>, actor: impl Actor<P>) -> NodeId {
        self.add(name.into(), false, actor.boxed())
    }

    /// Adds a client: the workload asks clients for operations, and faults target them only by name.
    pub fn client(&mut self, name: impl Into<String>, actor: impl Actor<P>) -> NodeId {
        self.add(name.into(), true, actor.boxed())
    }

    /// Adds a client that the workload does not ask: one that acts by itself, such as an operator with a timetable.
    pub fn bystander(&mut self, name: impl Into<String>, actor: impl Actor<P>) -> NodeId {
        let id = self.add(name.into(), true, actor.boxed());
        self.bystanders.push(id);
        id
    }

    /// Adds the physical world around the nodes, such as a plant that they measure. No fault reaches it, and its clock is right.
    /// Messages to and from it arrive at once and in order. It counts as a [bystander](Self::bystander).
    ///
    /// The model checker cannot keep faults from it, so a scenario with one cannot be checked.
    pub fn environment(&mut self, name: impl Into<String>, actor: impl Actor<P>) -> NodeId {
        let id = self.bystander(name, actor);
        self.wiring.environments.push(id);
        id
    }

    /// Limits a node's connection. All that it sends shares a line of this bandwidth, and all that it receives shares another.
    pub fn limit_bandwidth(&mut self, node: NodeId, bandwidth: Bandwidth) {
        self.wiring.bandwidths.push((node, bandwidth));
    }

    /// Lets monitors see the input and the effects of each step, in [`World::last_exchange`](super::World::last_exchange). The run stays
    /// the same. It takes longer, because each message is copied twice.
    pub fn keep_last_exchange(&mut self) {
        self.keeps_exchanges = true;
    }

    fn add(&mut self, name: String, client: bool, actor: Box<dyn Actor<P>>) -> NodeId {
        let id = NodeId(self.members.len() as u32);
        self.members.push((NodeInfo { name, client, region: None }, actor));
        id
    }

    /// The nodes' names and actors, in order: for other interpreters than the world, such as a
    /// [script](super::script::Script).
    pub fn into_actors(self) -> impl Iterator<Item = (String, Box<dyn Actor<P>>)> {
        self.members.into_iter().map(|(info, actor)| (info.name, actor))
    }

    /// The nodes' names and kinds.
    pub fn infos(&self) -> impl Iterator<Item = &NodeInfo> {
        self.members.iter().map(|(info, _)| info)
    }

    /// The nodes' names and kinds, to be changed.
    pub fn infos_mut(&mut self) -> impl Iterator<Item = &mut NodeInfo> {
        self.members.iter_mut().map(|(info, _)| info)
    }
}

/// What a run may use before it is stopped with the verdict `unknown`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// How many events are handled.
    pub events: u64,
    /// How many messages of one sender may be in flight; what exceeds it is dropped and counted.
    pub in_flight: u32,
    /// How many inputs may wait at a busy or paused node; what exceeds it is dropped and counted.
    pub inbox: u32,
    /// A token by which another thread can stop it.
    pub cancellation: Option<Cancellation>,
}

impl Default for Limits {
    fn default() -> Self {
        Self { events: 50_000_000, in_flight: MAX_IN_FLIGHT, inbox: 10_000, cancellation: None }
    }
}

/// The second phase of a run, in which a core must converge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settle {
    pub at: Time,
    /// The servers that are healed.
    pub core: Targets,
}

/// Everything that decides a run.
#[derive(Debug)]
pub struct Setup<P: Protocol> {
    /// The nodes.
    pub cluster: Cluster<P>,
    /// From which all chance is drawn.
    pub seed: u64,
    /// How much simulated time the run takes.
    pub duration: Span,
    /// How links behave.
    pub network: LinkSettings,
    /// Links that behave differently; for the same link the last one counts.
    pub links: Vec<(NodeId, NodeId, LinkSettings)>,
    /// Which messages are held back to come in another order.
    pub order: Option<Order>,
    /// How long a disk sync takes.
    pub sync: Distribution,
    /// What nodes find on their disks when they first start, durably; one that is not named finds an empty disk. A disk that is
    /// wiped is empty afterwards.
    pub disks: Vec<(NodeId, P::Disk)>,
    /// How single nodes differ from perfect machines.
    pub nodes: NodeSettings,
    /// The faults to come.
    pub faults: Vec<Fault>,
    /// When and where the run settles; `None` if faults go on to its end.
    pub settle: Option<Settle>,
    /// What clients are asked.
    pub load: Option<Load<P>>,
    /// Operations asked at given moments, in place of what the load would ask; the load says how their answers count.
    pub operations: Vec<Asking<P>>,
    /// When to stop early.
    pub limits: Limits,
}

impl<P: Protocol> Setup<P> {
    /// A run without faults or workload, over default links, with disks that sync in a millisecond.
    pub fn new(cluster: Cluster<P>, seed: u64, duration: Span) -> Self {
        Self {
            cluster,
            seed,
            duration,
            network: LinkSettings::default(),
            links: Vec::new(),
            order: None,
            sync: Distribution::Constant(Span::from_millis(1)),
            disks: Vec::new(),
            nodes: NodeSettings::default(),
            faults: Vec::new(),
            settle: None,
            load: None,
            operations: Vec::new(),
            limits: Limits::default(),
        }
    }
}
