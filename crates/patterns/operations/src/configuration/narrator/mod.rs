//! A run in plain words: what the centre releases, which instances run it, and what it does to them.

mod centre;
mod instances;

use super::config::Config;
use super::message::{FIRST, Msg};
use super::release::Version;
use centre::Centre;
use faultlab_core::sim::World;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::Step;
use instances::Instances;

const CENTRE: &str = "The configuration centre";
const INSTANCES: &str = "The instances, by the revision that they run";
const DAMAGE: &str = "Outages so far";

pub(super) struct Revisions {
    config: Config,
    centre: Centre,
    instances: Instances,
}

impl Revisions {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), centre: Centre::default(), instances: Instances::default() }
    }
}

impl Narrator<Msg> for Revisions {
    const TABLES: &[&str] = &[CENTRE, INSTANCES, DAMAGE];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        for node in world.changed() {
            match *node {
                FIRST => self.centre.follow(world, &self.config, step),
                node => self.instances.follow(node, world, &self.centre, step),
            }
        }
        // A pause changes no node.
        if world.has_fault_changed() {
            self.instances.follow_pauses(world, &self.centre, step);
        }
        self.centre.look_for_straggler(world, &self.config, step);
    }
}

/// Numbers repeat after the centre is restored from a backup, so the name then has the history too.
fn name(Version { history, revision }: Version) -> String {
    match history {
        0 | 1 => format!("revision {revision}"),
        _ => format!("revision {revision} of history {history}"),
    }
}
