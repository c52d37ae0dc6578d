//! A run in plain words. The picture shows roles and logs already, so the only table is that of the requests.

mod logs;
mod reads;
mod requests;
mod roles;
mod votes;

use super::Msg;
use super::server::core_of;
use faultlab_core::sim::World;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange};

#[derive(Default)]
pub(super) struct Story {
    votes: votes::Votes,
    roles: roles::Roles,
    logs: logs::Logs,
    reads: reads::Reads,
    requests: requests::Requests,
}

impl Narrator<Msg> for Story {
    const TABLES: &[&str] = &[requests::TITLE];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        // A vote is told before the role that it brings, and a new leader before what its log lacks.
        self.votes.follow(world, step);
        if let Some((node, exchange)) = finished_exchange(world)
            && let Some((core, disk)) = core_of(world, node)
        {
            self.roles.follow(node, core, disk.term, &exchange.input, step);
            self.logs.note_acknowledgement(world, &exchange.input);
            if self.logs.follow(node, core, disk, &exchange.input, step) {
                self.requests.check_new_leader(node, disk, step);
            }
        }
        let stale = self.reads.follow(world, step);
        self.requests.follow(world, &stale, step);
    }
}
