//! While nothing goes wrong, every update reaches every replica.

use super::model::{Vector, lacking};
use super::{merged, replica};
use crate::crdt::message::Msg;
use crate::crdt::types::Dots;
use crate::crdt::{Config, OVERFLOWS, UPDATES};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const SPREADS: Property = Property::always(
    "replicas-converge",
    "While nothing goes wrong, every update reaches every replica within a round of anti-entropy, or at once if it is pushed",
    "Replicas that exchange nothing satisfy all other properties.",
);

/// How many delays of messages and disks an exchange may take.
const STEPS: u64 = 10;
/// The shortest time between two looks.
const PAUSE: Span = Span::from_millis(20);

/// The updates that any of these replicas has.
fn updates(world: &World<Msg>, nodes: &[NodeId]) -> Vector {
    let mut vector = Vector::new();
    for run in nodes.iter().filter_map(|node| replica(world, *node)).flat_map(|it| it.document.seen().runs()) {
        let last = vector.entry(run.end().author).or_default();
        *last = run.end().number.max(*last);
    }
    vector
}

fn lagging(world: &World<Msg>, nodes: &[NodeId], needed: &Vector) -> Vec<(NodeId, Text)> {
    let lacks =
        |node: &NodeId| Some((*node, text!("lacks the update {}", lacking(&updates(world, &[*node]), needed)?)));
    nodes.iter().filter_map(lacks).collect()
}

/// The replicas that lack an update which another of them has.
pub(crate) fn behind(world: &World<Msg>, nodes: &[NodeId]) -> Vec<(NodeId, Text)> {
    lagging(world, nodes, &updates(world, nodes))
}

/// Notes which updates exist, and looks later whether all replicas have them.
pub(crate) struct Spread {
    config: Config,
    look: Option<Look>,
    /// Whether an update has been due at another replica.
    has_judged: bool,
    /// When the last look was taken whose updates have become due.
    judged_from: Time,
}

struct Look {
    at: Time,
    nodes: Vec<NodeId>,
    updates: Vector,
    overflows: u64,
    /// Whether the replicas had caught up before, so that pushes alone must keep them up to date.
    caught_up: bool,
}

impl Spread {
    pub(crate) fn new(config: &Config) -> Self {
        Self { config: config.clone(), look: None, has_judged: false, judged_from: Time::ZERO }
    }
}

impl Monitor<Msg> for Spread {
    fn claims(&self) -> Vec<Property> {
        vec![SPREADS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let now = world.now();
        let Some(healed) = world.fault_free_since().filter(|healed| *healed + PAUSE.times(5) <= now) else { return };
        let (overflows, mut caught_up) = (|| world.stats().note(OVERFLOWS.name), false);
        if let Some(look) = self.look.as_ref().filter(|look| healed < look.at) {
            let (age, delays) = (now.since(look.at), PAUSE + world.slowest().times(STEPS));
            // Clocks may run at half the speed.
            if age < delays + self.config.anti_entropy.times(2)
                && (age < delays || !look.caught_up || look.overflows != overflows())
            {
                return;
            }
            self.has_judged |= look.nodes.len() > 1 && !look.updates.is_empty();
            self.judged_from = look.at;
            if let Some((node, lacks)) = lagging(world, &look.nodes, &look.updates).first() {
                findings.violated(
                    &SPREADS,
                    text!("{} still {lacks} after {age} without any fault", world.info(*node).name),
                );
            }
            // A late message can bring an update that no running replica has. Only anti-entropy spreads that one.
            let complete = self.config.durable && look.nodes.len() == self.config.nodes as usize;
            caught_up = self.config.push && complete && look.overflows == overflows();
        }
        let nodes: Vec<NodeId> = self.config.replicas().filter(|node| world.is_up(*node)).collect();
        self.look = Some(Look { at: now, updates: updates(world, &nodes), nodes, overflows: overflows(), caught_up });
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // Without updates, the pattern's premises give the reason.
        if !self.has_judged && world.stats().note(UPDATES.name) > 0 {
            findings.untested(
                SPREADS.name,
                "after an update, no two replicas stayed healthy for two rounds of `anti_entropy`",
            );
        }
        let running: Vec<NodeId> = self.config.replicas().filter(|node| world.is_up(*node)).collect();
        let is_unsettled = world.fault_free_since().is_none_or(|healed| self.judged_from <= healed);
        if is_unsettled && !behind(world, &running).is_empty() {
            findings.untested(SPREADS.name, "the replicas differed at the end, during a fault or shortly after one");
        }
        let mut at_hand = Dots::default();
        running.iter().filter_map(|node| replica(world, *node)).for_each(|it| at_hand.merge(it.document.seen()));
        if !running.is_empty() && !at_hand.covers(merged(world).seen()) {
            findings.untested(SPREADS.name, "some updates are only on replicas that stayed down");
        }
    }
}
