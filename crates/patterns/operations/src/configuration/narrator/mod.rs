//! A run in plain words: what the centre releases, which instances run it, and what it does to them.

mod centre;
mod instances;

use super::config::Config;
use super::message::{FIRST, Msg};
use super::release::Version;
use centre::Centre;
use faultlab_core::engine::Text;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::{Cell, Ink, Step};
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

    fn follow_centre(&mut self, world: &World<Msg>, step: &mut Step) {
        let before = self.centre.latest();
        self.centre.follow(world, &self.config, step);
        if world.rollbacks(FIRST) > 0 && self.centre.latest() != before {
            self.instances.follow_all(world, &self.centre, step);
            self.instances.tell_reused_number(self.centre.latest(), step);
        }
    }
}

impl Narrator<Msg> for Revisions {
    const TABLES: &[&str] = &[CENTRE, INSTANCES, DAMAGE];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        for node in world.changed() {
            match *node {
                FIRST => self.follow_centre(world, step),
                node => self.instances.follow(node, world, &self.centre, step),
            }
            if node.0 < self.config.servers {
                let down = (!world.is_up(*node)).then(|| Cell::new("down", Ink::Quiet));
                step.show(CENTRE, node.to_string(), Vec::from_iter(down));
            }
        }
        // A pause changes no node.
        if world.has_fault_changed() {
            self.instances.follow_all(world, &self.centre, step);
        }
        self.centre.look_for_straggler(world, &self.config, step);
    }
}

/// Numbers repeat after the centre is restored from a backup, so the name then has the history too.
fn name(Version { history, revision }: Version) -> Text {
    match history {
        0 | 1 => text!("revision {revision}"),
        _ => text!("revision {revision} of history {history}"),
    }
}
