//! What a lock promises: one holder, and no write after the lock has gone to another client.

use super::client::Client;
use super::message::{Answer, Msg, Value};
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const ONE_HOLDER: Property = Property::always(
    "one-holder-at-a-time",
    "No two clients trust the lock at the same time",
    "Otherwise both do the work that the lock should allow only one of them.",
);
pub(super) const NO_STALE_WRITE: Property = Property::always(
    "no-stale-write",
    "A client writes only if no other client has got the lock since it did",
    "Its write would rest on what it read before, and could undo the work of the later holder.",
);
const DONE: Property = Property::sometimes(
    "a-job-is-done",
    "A client writes the result of a job",
    "A lock that is never granted would satisfy all other properties.",
);

/// The locks that running clients trust, each by its own clock.
pub(super) fn trusted(world: &World<Msg>) -> impl Iterator<Item = Value> {
    world.running::<Client>().filter_map(|(id, client)| client.holds(world.steady_clock(id)))
}

#[derive(Clone, Default, Hash)]
pub(super) struct Exclusion {
    /// The latest lock of each client.
    grants: OrderedMap<NodeId, Value>,
    /// The client that has got the lock last.
    latest: Option<NodeId>,
    /// The most clients that have trusted the lock at the same time.
    max_holders: u64,
    stale_writes: u64,
}

impl Monitor<Msg> for Exclusion {
    fn claims(&self) -> Vec<Property> {
        vec![ONE_HOLDER, NO_STALE_WRITE, DONE]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (holders, value) in (1..).zip(trusted(world)) {
            self.max_holders = self.max_holders.max(holders);
            if self.grants.insert(value.client, value) != Some(value) {
                self.latest = Some(value.client);
            }
            if let Some(other) = trusted(world).find(|other| value.client < other.client) {
                let text = text!("{} and {} both trust the lock", world.name(value.client), world.name(other.client));
                findings.violated(&ONE_HOLDER, text);
            }
        }
        for event in world.history() {
            let HistoryEvent::Return { client, ret: Some(Answer::Written), .. } = event else { continue };
            findings.reached(&DONE);
            if let Some(other) = self.latest.filter(|latest| latest != client) {
                let text = text!("{} writes, but {} has got the lock since", world.name(*client), world.name(other));
                findings.violated(&NO_STALE_WRITE, text);
                self.stale_writes += 1;
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let counts = [("max_holders", self.max_holders), ("stale_writes", self.stale_writes)];
        findings.remark(Remark::new("Lock", "").with_counts(counts));
        if world.ids().all(|node| world.node(node).disk().epoch == 0) {
            findings.observations().harmless_settings.push("mode");
        }
        if self.grants.len() < 2 {
            for property in [ONE_HOLDER, NO_STALE_WRITE] {
                findings.untested(property.name, "fewer than two clients got the lock");
            }
        }
    }
}
