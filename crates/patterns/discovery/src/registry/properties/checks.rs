//! Checks: only an unbroken row of results changes what an instance counts as.

use crate::registry::checker::{Checker, Finding};
use crate::registry::config::{Checks, Config};
use crate::registry::message::Msg;
use crate::registry::name::Occupant;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;

const ROW: &str = "checks-need-a-row";

pub(super) const CLAIMS: &[Property] = &[Property {
    name: ROW,
    claim: "An instance becomes unhealthy after exactly `fall` failed checks in a row, and healthy after exactly `rise` successful ones",
    why: "A single lost packet is not an outage, and ten on one day are not either.",
    kind: Kind::Always,
}];

/// The row of each instance.
#[derive(Debug)]
pub struct Rows {
    checks: Option<Checks>,
    /// How many results were seen of each checker since its start.
    seen: OrderedMap<NodeId, (u32, u64)>,
    /// What each instance counted as, and how many results in a row have been like the last one.
    rows: OrderedMap<Occupant, (bool, bool, u32)>,
}

impl Rows {
    pub(super) fn new(config: &Config) -> Self {
        Self { checks: config.checks, seen: OrderedMap::new(), rows: OrderedMap::new() }
    }

    pub(super) fn look_at(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(checks) = self.checks else { return };
        let Some(finding) = world.actor::<Checker>(node).map(Checker::finding) else { return };
        let incarnation = world.incarnation(node);
        let seen = self.seen.entry(node).or_default();
        if seen.0 != incarnation {
            *seen = (incarnation, 0);
            self.rows.clear();
        }
        let Some(Finding { occupant, good, healthy, .. }) = finding.filter(|finding| finding.count != seen.1) else {
            return;
        };
        seen.1 += 1;
        let (was_healthy, last, row) = self.rows.entry(occupant).or_insert((true, good, 0));
        *row = if *last == good { *row + 1 } else { 1 };
        *last = good;
        if healthy != good && *row >= if good { checks.rise } else { checks.fall } {
            let (word, what) = if good { ("unready", "good") } else { ("ready", "bad") };
            findings.broken(ROW, text!("{occupant:?} still counts as {word} after {row} {what} results in a row"));
        }
        let needed = if healthy { checks.rise } else { checks.fall };
        if std::mem::replace(was_healthy, healthy) != healthy && (healthy != good || *row < needed) {
            let (word, what) = if healthy { ("ready", "good") } else { ("unready", "bad") };
            let text = text!("{occupant:?} counts as {word} after {row} {what} results in a row, not {needed}");
            findings.broken(ROW, text);
        }
    }
}
