//! A zone's records: they follow ever later plans, and never say nothing again.

use crate::registry::automation::{Version, ZoneServer};
use crate::registry::config::Config;
use crate::registry::instance::Instance;
use crate::registry::layout::Layout;
use crate::registry::message::Msg;
use crate::registry::name::Service;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;

const FORWARD: &str = "records-never-go-back";
const ANSWERS: &str = "records-keep-their-answers";

pub(super) const CLAIMS: &[Property] = &[
    Property {
        name: FORWARD,
        claim: "If the zone compares versions, no record ever returns to an older plan",
        why: "An old plan directs callers to instances that may be gone.",
        kind: Kind::Always,
    },
    Property {
        name: ANSWERS,
        claim: "Once a record has named an instance, it is never empty while an instance of its service is running",
        why: "An endpoint without an address is unreachable, even if all its servers are healthy.",
        kind: Kind::Always,
    },
];

/// What the records said.
#[derive(Debug)]
pub struct Records {
    layout: Layout,
    compares: bool,
    follows: OrderedMap<u32, Version>,
    answered: OrderedSet<u32>,
}

impl Records {
    pub(super) fn new(layout: Layout, config: &Config) -> Self {
        let compares = config.automation.is_some_and(|automation| automation.version_check);
        Self { layout, compares, follows: OrderedMap::new(), answered: OrderedSet::new() }
    }

    /// Only durable state counts: a crash may take back the rest, which no other node has seen.
    pub(super) fn look_at(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        if world.actor::<ZoneServer>(node).is_none() {
            return;
        }
        let zone = &world.confirmed(node).zone;
        for (record, version) in &zone.records {
            let before = self.follows.insert(*record, *version).unwrap_or_default();
            if self.compares && before > *version {
                let text = text!("record {record} follows plan {version:?}, after it had already followed {before:?}");
                findings.broken(FORWARD, text);
            }
            if zone.answer(*record).is_some_and(|list| !list.is_empty()) {
                self.answered.insert(*record);
            } else if self.answered.contains(record) {
                self.look_at_empty(world, *record, *version, findings);
            }
        }
    }

    fn look_at_empty(&self, world: &World<Msg>, record: u32, version: Version, findings: &mut Findings) {
        let lives = |node: &NodeId| {
            let instance = world.actor::<Instance>(*node);
            world.is_up(*node) && instance.is_some_and(|it| it.serves() && it.service() == Service(record))
        };
        if let Some(living) = self.layout.instances().find(lives) {
            let living = &world.info(living).name;
            let text = text!(
                "record {record} has been empty since plan {version:?} was deleted, although {living} is running"
            );
            findings.broken(ANSWERS, text);
        }
    }
}
