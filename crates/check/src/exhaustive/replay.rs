//! The properties of a run that follows a schedule. They confirm a cycle without help from the search that found it.

use crate::{Findings, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

pub const FOLLOWED: Property = Property::always(
    "every-step-is-possible",
    "Every step of the schedule can be taken",
    "A schedule fits the settings and the code that it was found with. After a change, check again.",
);

pub const LIVE: Property = Property::at_end(
    "no-node-waits-for-ever",
    "No node waits for ever in a run in which every message arrives and every timer fires",
    "A cluster that repeats a cycle, or stands still, breaks no safety property.",
);

/// What the servers of a pattern wait for.
pub(crate) type Unsettled<P> = fn(&World<P>, &[NodeId]) -> Vec<(NodeId, Text)>;

/// The clients with an open operation, and the servers that have not converged.
pub(super) fn waiting<P: Protocol>(world: &World<P>, unsettled: Unsettled<P>) -> Vec<(NodeId, Text)> {
    let servers: Vec<NodeId> = world.ids().filter(|node| !world.info(*node).client).collect();
    let mut all = unsettled(world, &servers);
    for (client, op) in world.open_ops() {
        all.push((client, text!("waits for the answer to operation {}", op.0)));
    }
    all
}

/// Watches a world that follows a schedule.
pub struct Replay<P: Protocol> {
    repeats_after: Option<usize>,
    unsettled: Unsettled<P>,
    cycle: Option<Cycle>,
}

/// What has been so since the cycle began.
struct Cycle {
    first: u128,
    last: u128,
    steps: usize,
    waiting: Vec<(NodeId, Text)>,
    /// What could happen all the time, and did not.
    neglected: Vec<u128>,
}

impl Cycle {
    fn extend(&mut self, next: &Self, met: Option<u128>) {
        (self.last, self.steps) = (next.last, self.steps + 1);
        self.waiting.retain(|(node, _)| next.waiting.iter().any(|(other, _)| other == node));
        self.neglected.retain(|obligation| next.neglected.contains(obligation) && Some(*obligation) != met);
    }

    /// The node that waits for ever, and why.
    fn verdict(&self) -> Option<(NodeId, Text)> {
        let (node, what) = self.waiting.first().filter(|_| self.first == self.last && self.neglected.is_empty())?;
        let why = match self.steps {
            0 => text!("nothing can happen any more"),
            1 => text!("the last event repeats for ever"),
            steps => text!("the last {steps} events repeat for ever"),
        };
        Some((*node, text!("{what}, and {why}")))
    }
}

impl<P: Protocol> Replay<P> {
    pub fn new(repeats_after: Option<usize>, unsettled: Unsettled<P>) -> Self {
        Self { repeats_after, unsettled, cycle: None }
    }
}

impl<P: Protocol> Monitor<P> for Replay<P> {
    fn claims(&self) -> Vec<Property> {
        if self.repeats_after.is_some() { vec![FOLLOWED, LIVE] } else { vec![FOLLOWED] }
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if let Some(step) = world.stuck_at() {
            self.cycle = None;
            let text = text!("step {} is not possible: the nodes do not do what the schedule expects", step + 1);
            return findings.violated(&FOLLOWED, text);
        }
        if self.repeats_after.is_none_or(|steps| world.stats().events < steps as u64) {
            return;
        }
        let node = |id| {
            let mut disk = world.node(id).disk().clone();
            faultlab_core::actor::Durable::observed(&mut disk);
            Digest::of(&(id, world.node(id).actor().fingerprint(), disk))
        };
        let neglected = world.obligations();
        let state = world.ids().map(node).chain(neglected.iter().copied()).fold(0, u128::wrapping_add);
        let now = Cycle { first: state, last: state, steps: 0, waiting: waiting(world, self.unsettled), neglected };
        match &mut self.cycle {
            Some(cycle) => cycle.extend(&now, world.obligation_met()),
            None => self.cycle = Some(now),
        }
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        if let Some((node, text)) = self.cycle.as_ref().and_then(Cycle::verdict) {
            findings.violated(&LIVE, format!("{} {text}", world.info(node).name));
        }
    }
}
