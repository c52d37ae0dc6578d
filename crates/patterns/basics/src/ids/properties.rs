//! What generators promise: no ID twice.

use super::OnStepBack;
use super::generator::{Generator, millis};
use super::message::{Answer, Id, Msg};
use faultlab_check::{Findings, Interest, Memory, Monitor, Property, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::sim::World;
use faultlab_core::text;
use std::collections::BTreeSet;

pub(super) const UNIQUE: Property = Property::always(
    "ids-are-unique",
    "No two requests get the same ID",
    "The second record fails on a duplicate key, overwrites the first, or is dropped as a repetition of it.",
);
const ISSUED: Property = Property::sometimes(
    "an-id-is-issued",
    "A client gets an ID",
    "Generators that refuse every request would never repeat an ID.",
);

/// Remembers every ID that a client has received.
#[derive(Clone, Default, Hash)]
pub(super) struct Uniqueness {
    seen: BTreeSet<Id>,
    duplicates: u64,
}

impl Monitor<Msg> for Uniqueness {
    fn claims(&self) -> Vec<Property> {
        vec![UNIQUE, ISSUED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn interest(&self) -> Interest {
        Interest::OPERATIONS
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            let HistoryEvent::Return { client, ret: Some(Answer::Id(id)), .. } = event else { continue };
            findings.reached(&ISSUED);
            if !self.seen.insert(*id) {
                self.duplicates += 1;
                findings.violated(&UNIQUE, text!("{} got the ID {id}, which was issued before", world.name(*client)));
            }
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        let issued = self.seen.len() as u64 + self.duplicates;
        let remark = Remark::new("IDs", format!("{} of {issued} IDs are duplicates", self.duplicates));
        findings.remark(remark.with_counts([("duplicates", self.duplicates), ("issued", issued)]));
    }
}

/// Requests must be answered while all nodes run, and no generator has to wait or to refuse because of its clock.
pub(super) fn can_serve(world: &World<Msg>) -> Option<u64> {
    let must_wait = world.actors::<Generator>().any(|(node, Generator { config, snowflake, .. })| {
        let now = millis(world.local_clock(node));
        let is_used_up = now == snowflake.last && snowflake.used == 1 << config.sequence_bits;
        is_used_up || now < snowflake.last && matches!(config.on_step_back, OnStepBack::Wait | OnStepBack::Refuse)
    });
    (!must_wait && world.ids().all(|node| world.is_up(node))).then_some(0)
}
