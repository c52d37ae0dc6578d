//! A run in plain words. The picture shows roles and logs already, so there are no tables.

mod logs;
mod reads;
mod roles;
mod votes;

use super::Msg;
use super::server::core_of;
use faultlab_core::sim::World;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::Step;

#[derive(Default)]
pub(super) struct Story {
    votes: votes::Votes,
    roles: roles::Roles,
    logs: logs::Logs,
    reads: reads::Reads,
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        // A vote is told before the role that it brings, and a new leader before what its log lacks.
        self.votes.follow(world, step);
        if let Some((node, exchange)) = world.last_exchange()
            && let Some((core, disk)) = core_of(world, node)
        {
            self.roles.follow(node, core, disk.term, &exchange.input, step);
            self.logs.note_acknowledgement(world, &exchange.input);
            self.logs.follow(node, core, disk, &exchange.input, step);
        }
        self.reads.follow(world, step);
    }
}
