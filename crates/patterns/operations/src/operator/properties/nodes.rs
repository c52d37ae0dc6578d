//! What must hold of the operators and the hosts, whatever the store says.

use super::super::Config;
use super::super::api::ApiServer;
use super::super::controller::Operator;
use super::super::host::Host;
use super::super::message::{Msg, STORE};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::Gauge;

const LEADER: Property = Property::always(
    "one-leader-at-a-time",
    "No two operators consider themselves the leader at the same time",
    "They would undo each other's work.",
);
const PROCESS: Property = Property::always(
    "one-process-per-member",
    "No volume is used by two processes at the same time",
    "Both write to it, and the data is destroyed.",
);

/// Compares the operators with each other, and the hosts.
pub struct Nodes {
    operators: Vec<NodeId>,
    hosts: Vec<NodeId>,
    has_led: bool,
}

impl Nodes {
    /// Watches the operators and hosts of this control plane.
    pub fn new(config: &Config) -> Self {
        let [_, operators, hosts] = config.nodes();
        Self { operators, hosts, has_led: false }
    }

    fn leader(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let leads = |node: &&NodeId| {
            world.is_up(**node)
                && world.actor::<Operator>(**node).is_some_and(|one| one.leads(world.steady_clock(**node)))
        };
        if !leads(&&node) {
            return;
        }
        self.has_led = true;
        if let Some(other) = self.operators.iter().filter(|other| **other != node).find(leads) {
            let text =
                text!("{} and {} both consider themselves the leader", world.info(node).name, world.info(*other).name);
            findings.violated(&LEADER, text);
        }
    }

    fn processes(&self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let running = |node: NodeId| world.actor::<Host>(node).filter(|_| world.is_up(node)).map(Host::running);
        let mut own: Vec<(u32, u32)> = running(node).into_iter().flatten().collect();
        let mut others = self.hosts.iter().filter(|other| **other != node);
        let elsewhere = others.find_map(|other| Some((*other, running(*other)?.find(|slot| own.contains(slot))?)));
        if let Some((other, (cluster, slot))) = elsewhere {
            let (one, other) = (&world.info(node).name, &world.info(other).name);
            let text = text!("{one} and {other} both run member {slot} of cluster {cluster}, on the same volume");
            return findings.violated(&PROCESS, text);
        }
        own.sort_unstable();
        if let Some(twice) = own.windows(2).find(|pair| pair[0] == pair[1]) {
            let (name, (cluster, slot)) = (&world.info(node).name, twice[0]);
            findings
                .violated(&PROCESS, text!("{name} runs member {slot} of cluster {cluster} twice, on the same volume"));
        }
    }
}

impl Monitor<Msg> for Nodes {
    fn claims(&self) -> Vec<Property> {
        vec![LEADER, PROCESS]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            if self.operators.contains(node) {
                self.leader(world, *node, findings);
            } else if self.hosts.first() <= Some(node) && Some(node) <= self.hosts.last() {
                self.processes(world, *node, findings);
            }
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        if !self.has_led {
            findings.untested(LEADER.name, "no operator got the lease");
        }
    }
}

/// What is worth watching over a run.
pub const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "revision",
        about: "the last change in the store, and in the copies of API servers and operators",
        read: |world, node| match (world.actor::<ApiServer>(node), world.actor::<Operator>(node)) {
            (Some(api), _) => Some(api.informer().catalog.revision),
            (_, Some(operator)) => Some(operator.informer().catalog.revision),
            _ => (node == STORE).then(|| world.confirmed(STORE).catalog.revision),
        },
    },
    Gauge {
        name: "members",
        about: "members that a host runs",
        read: |world, node| world.actor::<Host>(node).map(|host| host.running().count() as u64),
    },
    Gauge {
        name: "queue",
        about: "clusters that wait in the queue of an operator",
        read: |world, node| world.actor::<Operator>(node).map(|operator| operator.waiting() as u64),
    },
];
