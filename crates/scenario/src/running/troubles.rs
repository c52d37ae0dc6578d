//! What went wrong in a run, counted by kind: not the planned faults, but those that had an effect.

use crate::faults::kinds::{Drawn, Whom};
use crate::faults::table::FaultTable;
use crate::file::Scenario;
use faultlab_core::engine::Share;
use faultlab_core::sim::fault::Fault;
use faultlab_core::sim::{FaultEffect, Stats};
use std::collections::BTreeMap;

/// What the network does to messages throughout a run.
const NETWORK: [&str; 3] = ["messages lost", "messages duplicated", "messages reordered"];

/// Whether drawn plans may have this kind of trouble.
pub fn is_drawn(kind: &str) -> bool {
    !FaultTable::all_kinds().any(|known| known.name == kind && matches!(known.drawn, Drawn::Never))
}

/// Every kind of trouble that any pattern can have. Real programs have the faults of processes too.
pub fn kinds() -> impl Iterator<Item = &'static str> {
    FaultTable::all_kinds()
        .filter(|kind| !matches!(kind.drawn, Drawn::ForPrograms))
        .map(|kind| kind.name)
        .chain(NETWORK)
}

/// The key of each kind of `[[fault]]`, also of those that only real programs have.
pub fn fault_keys() -> impl Iterator<Item = &'static str> {
    FaultTable::all_kinds().map(|kind| kind.name)
}

/// Whether this is the key of a `[[fault]]` whose value is its target, as in `kill = "n1"`.
pub fn names_target(key: &str) -> bool {
    FaultTable::all_kinds().any(|kind| kind.name == key && matches!(kind.whom, Whom::Nodes { within: None, .. }))
}

/// How many faults of each kind had an effect. Random losses, duplicates and reorderings on the network count as one
/// each if they occurred at all, and so do disks that always lie. Kinds that did not occur are left out.
pub(crate) fn of(
    file: &Scenario,
    faults: &[Fault],
    fault_effects: &[FaultEffect],
    stats: &Stats,
) -> BTreeMap<&'static str, u64> {
    let mut counts = BTreeMap::new();
    for (fault, effect) in faults.iter().zip(fault_effects) {
        if effect.met > 0 {
            *counts.entry(fault.action.word()).or_default() += 1;
        }
    }
    if file.disk.lying_sync.is_some() {
        *counts.entry("lying_sync").or_default() += 1;
    }
    let network = &file.network;
    let kinds = stats.kinds();
    let reorders = |share: Share| share != Share::NEVER;
    let happened = [
        kinds.values().any(|kind| kind.lost > 0),
        kinds.values().any(|kind| kind.duplicated > 0),
        reorders(network.reorder) || network.link.iter().any(|link| link.reorder.is_some_and(reorders)),
    ];
    counts.extend(NETWORK.into_iter().zip(happened).filter(|(_, happened)| *happened).map(|(name, _)| (name, 1)));
    counts
}
