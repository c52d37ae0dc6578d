//! Liveness in two phases: a healed core of servers converges, whatever happens around it.
//!
//! While faults last, no progress can be demanded. When a run [settles](faultlab_core::sim::Settle), a core of servers gets all that
//! a pattern may require. Then every operation must end before the run does, and the servers of the core must agree. If not,
//! the failure lists the nodes that wait, and what they wait for.

use crate::{Findings, Kind, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

const NAME: &str = "core-settles";

/// The property, for catalogues.
pub const SETTLING: Property = Property {
    name: NAME,
    claim: "Once a core of servers is healed and all else stays as it is, the core converges within a bound",
    why: "A cluster that recovers only when all servers work again is not fault tolerant.",
    kind: Kind::Settles,
};

/// More nodes that wait than this are not listed.
const MOST: usize = 8;

/// The nodes that wait, and what each waits for.
type Waiting<P> = fn(&World<P>, &[NodeId]) -> Vec<(NodeId, Text)>;

/// Checks that a core converges.
pub struct Settling<P: Protocol> {
    unsettled: Waiting<P>,
    done: bool,
}

impl<P: Protocol> Settling<P> {
    /// `unsettled` tells what the pattern's nodes wait for besides open operations.
    pub fn new(unsettled: Waiting<P>) -> Self {
        Self { unsettled, done: false }
    }

    fn waiting(&self, world: &World<P>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let mut waiting = Vec::new();
        for node in core.iter().filter(|node| !world.is_up(**node)) {
            waiting.push((*node, text!("is down")));
        }
        for (client, op) in world.open_ops() {
            waiting.push((client, text!("waits for the answer to operation {}", op.0)));
        }
        waiting.append(&mut (self.unsettled)(world, core));
        waiting
    }
}

impl<P: Protocol> Monitor<P> for Settling<P> {
    fn claims(&self) -> Vec<Property> {
        vec![SETTLING]
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        let Some(settled) = world.settled().filter(|_| !self.done && !world.changed().is_empty()) else { return };
        if self.waiting(world, &settled.core).is_empty() {
            self.done = true;
            findings.happened(NAME);
        }
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        let Some(settled) = world.settled().filter(|_| !self.done) else { return };
        let waiting = self.waiting(world, &settled.core);
        if waiting.is_empty() {
            return findings.happened(NAME);
        }
        let list = listed(&waiting, &|node| &world.info(node).name);
        let within = world.now().since(settled.since);
        findings.broken(NAME, text!("{within} after it was healed the core has not converged: {list}"));
    }
}

/// The first few nodes that wait, by their names.
fn listed<'w>(waiting: &[(NodeId, Text)], name: &dyn Fn(NodeId) -> &'w str) -> Text {
    let mut list: Vec<_> = waiting.iter().take(MOST).map(|(node, text)| text!("{} {text}", name(*node))).collect();
    if waiting.len() > MOST {
        list.push(text!("and {} more", waiting.len() - MOST));
    }
    Text::join(list, "; ")
}
