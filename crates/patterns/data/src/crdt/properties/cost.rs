//! Buffers and traffic stay within what the settings allow.

use super::replica;
use crate::crdt::message::Msg;
use crate::crdt::replica::JOURNAL;
use crate::crdt::{Config, HELD_BACK, OVERFLOWS, Replication, STATES};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::sim::World;
use faultlab_core::text;

const BOUNDED: Property = Property::always(
    "overhead-is-bounded",
    "Buffers and version vectors stay within their limits, and a replica sends its whole state only if its log is too short",
    "Metadata and traffic are the price of a CRDT. A replica that wastes them still converges.",
);

pub(crate) struct Cost {
    config: Config,
    /// The most changes that any replica has had in its log.
    logged: usize,
    /// The most changes that any replica has held back.
    held_back: usize,
}

impl Cost {
    pub(crate) fn new(config: &Config) -> Self {
        Self { config: config.clone(), logged: 0, held_back: 0 }
    }
}

impl Monitor<Msg> for Cost {
    fn claims(&self) -> Vec<Property> {
        vec![BOUNDED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Config { buffer, durable, nodes, copies, .. } = self.config;
        for (node, replica) in world.acted().iter().filter_map(|node| Some((*node, replica(world, *node)?))) {
            self.logged = self.logged.max(replica.log.changes.len());
            self.held_back = self.held_back.max(replica.held_back.len());
            let ready = replica.held_back.back().filter(|(_, change)| change.is_ready_for(replica.document.seen()));
            let sizes = [
                ("changes held back that wait for nothing", ready.iter().len(), 0),
                ("changes in its log", replica.log.changes.len(), buffer as usize),
                ("changes held back", replica.held_back.len(), buffer as usize),
                // A crash may keep a change and lose the snapshot after it.
                ("changes on its disk", world.node(node).disk().journal.len(), if durable { 2 * JOURNAL } else { 0 }),
                (
                    "authors",
                    replica.document.seen().runs().filter(|run| durable && run.start().number == 1).count(),
                    nodes as usize,
                ),
                ("updates that wait for copies", replica.unconfirmed.len(), if copies > 1 { usize::MAX } else { 0 }),
            ];
            if let Some((what, size, most)) = sizes.into_iter().find(|(_, size, most)| size > most) {
                findings
                    .violated(&BOUNDED, text!("{} has {size} {what}, and the limit is {most}", world.info(node).name));
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let (config, stats) = (&self.config, world.stats());
        let had_room = |most: usize| most < config.buffer as usize;
        let dropped = stats.note(OVERFLOWS.name) > 0 || stats.note(HELD_BACK.name) > 0 && self.held_back == 0;
        let kinds = stats.kinds();
        let sent = |kind| kinds.get(kind).map_or(0, |counts| counts.sent);
        let pulls = kinds.get("pull").map_or(0, |counts| counts.sent + counts.duplicated);
        let logs_suffice = had_room(self.logged) && config.replicas().all(|node| world.incarnation(node) == 0);
        let wastes = [
            (
                logs_suffice && config.replication != Replication::State && stats.note(STATES.name) > 0,
                "sent a whole state although its log had every update",
            ),
            (dropped && had_room(self.held_back), "dropped an early change although its buffer had room"),
            (config.copies == 1 && sent("confirm") > 0, "confirmed an update that needs no second copy"),
            (!config.push && sent("changes") > pulls, "sent changes that no peer had asked for"),
        ];
        if let Some((_, waste)) = wastes.into_iter().find(|(happened, _)| *happened) {
            findings.violated(&BOUNDED, text!("a replica {waste}"));
        }
    }
}
