//! The Merkle trees of two replicas, compared with their data.

use crate::quorum::Config;
use crate::quorum::merkle::Branch;
use crate::quorum::message::Msg;
use crate::quorum::server::Server;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

const MATCHING: Property = Property::always(
    "trees-match-the-data",
    "Two replicas have the same root hash for a range exactly if they have the same data in it",
    "Anti-entropy sees only hashes. It overlooks a difference that they hide, and pursues one that they invent in every round.",
);

/// So many events pass between two looks, and one more for each key that a look reads.
const PAUSE: usize = 200;

pub(crate) struct Roots {
    config: Config,
    pause: usize,
}

impl Roots {
    pub(crate) fn new(config: &Config) -> Self {
        Self { config: config.clone(), pause: PAUSE }
    }

    fn mismatch(&self, world: &World<Msg>, range: u32, pair: [NodeId; 2]) -> Option<Text> {
        let root = Branch::root(range);
        let hash = |node| world.actor::<Server>(node).filter(|_| world.is_up(node)).map(|it| it.trees.hash(root));
        let data = |node| world.node(node).disk().objects.iter().filter(|(key, _)| self.config.range(**key) == range);
        let [one, other] = pair.map(|node| &world.info(node).name);
        match (hash(pair[0])? == hash(pair[1])?, data(pair[0]).eq(data(pair[1]))) {
            (true, false) => Some(text!("{one} and {other} have the same hash for {root}, but different data")),
            (false, true) => Some(text!("{one} and {other} have different hashes for {root}, but the same data")),
            _ => None,
        }
    }
}

impl Monitor<Msg> for Roots {
    fn claims(&self) -> Vec<Property> {
        vec![MATCHING]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.pause -= 1;
        if self.pause == 0 {
            self.end(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.pause = PAUSE;
        for owner in self.config.servers() {
            for replica in self.config.final_ring().replicas(owner.0).skip(1) {
                self.pause += world.node(replica).disk().objects.len();
                if let Some(text) = self.mismatch(world, owner.0, [owner, replica]) {
                    findings.violated(&MATCHING, text);
                }
            }
        }
    }
}
