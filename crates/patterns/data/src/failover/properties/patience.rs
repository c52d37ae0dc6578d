//! Measures, on the clock of each monitor, how long it has watched a primary before it votes against it.

use crate::failover::Config;
use crate::failover::message::Msg;
use crate::replication::log::Term;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::sim::World;
use faultlab_core::text;

const WAIT: Property = Property::always(
    "monitors-wait-before-voting",
    "A monitor votes only after it has watched the same primary for `down_after`",
    "Otherwise a restart or a late request replaces a healthy primary.",
);

#[derive(Clone, Copy)]
struct Watch {
    /// The incarnation of the monitor, and its primary.
    subject: (u32, Term),
    since: LocalTime,
    voted: u64,
}

pub(super) struct Patience {
    config: Config,
    watches: OrderedMap<NodeId, Watch>,
}

impl Patience {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), watches: OrderedMap::new() }
    }
}

impl Monitor<Msg> for Patience {
    fn claims(&self) -> Vec<Property> {
        vec![WAIT]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for &node in world.acted().iter().filter(|node| node.0 >= self.config.servers && world.is_up(**node)) {
            let (disk, now) = (world.node(node).disk(), world.steady_clock(node));
            let new = Watch { subject: (world.incarnation(node), disk.term), since: now, voted: disk.vote.0 };
            let watch = self.watches.entry(node).or_insert(new);
            if watch.subject != new.subject {
                *watch = new;
            }
            let watched = now.since(watch.since);
            if std::mem::replace(&mut watch.voted, new.voted) < new.voted && watched < self.config.down_after {
                let [name, primary] = [node, disk.term.primary].map(|id| &world.info(id).name);
                findings.violated(&WAIT, text!("{name} voted to replace {primary} after watching it for {watched}"));
            }
        }
    }
}
