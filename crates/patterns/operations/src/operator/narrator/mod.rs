//! A run in plain words: the desired and the actual state of the clusters, and who leads or believes so.

mod clusters;
mod leaders;

use super::Config;
use super::message::{Answer, Msg, STORE};
use clusters::Clusters;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::Step;
use leaders::Leaders;

const OPERATORS: &str = "The operators";
const CLUSTERS: &str = "Desired and actual state";
const DAMAGE: &str = "Damage so far";

pub(super) struct Reconciliation {
    config: Config,
    clusters: Clusters,
    leaders: Leaders,
}

impl Reconciliation {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), clusters: Clusters::default(), leaders: Leaders::new(config) }
    }
}

impl Narrator<Msg> for Reconciliation {
    const TABLES: &[&str] = &[OPERATORS, CLUSTERS, DAMAGE];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        self.leaders.follow(world, &self.config, step);
        for node in world.changed() {
            match *node {
                STORE => self.clusters.follow_store(world, &self.config, step),
                node => self.clusters.follow_host(node, world, step),
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { client, ret: Some(Answer::Unknown), .. } = event {
                step.key(text!("{client} gives up without knowing whether its change was made."));
            }
        }
    }
}
