//! Compares each decision of the controller with the one before it.

use super::claims::ELECTED;
use crate::log::Config;
use crate::log::protocol::Partition;
use crate::log::protocol::metadata::{Incarnation, Metadata};
use crate::log::protocol::set::Set;
use faultlab_check::Findings;
use faultlab_core::text;

pub(super) fn check(config: &Config, before: &Metadata, after: &Metadata, findings: &mut Findings) {
    if let Some(broker) = before.registered.iter().zip(&after.registered).position(|(old, new)| new < old) {
        findings.violated(&ELECTED, text!("b{} is registered with an earlier start than before", broker + 1));
    }
    for (partition, (old, new)) in (0..).zip(before.partitions.iter().zip(&after.partitions)) {
        if let Some(flaw) = flaw(config, partition, before, after) {
            findings.violated(&ELECTED, text!("t-{partition} had {old} and now has {new}: {flaw}"));
        }
    }
}

/// The brokers whose registration has changed in some way.
fn changed(before: &Metadata, after: &Metadata, differs: fn(Incarnation, Incarnation) -> bool) -> Set {
    let pairs = (0..).zip(before.registered.iter().zip(&after.registered));
    pairs.filter_map(|(broker, (old, new))| differs((*old)?, (*new)?).then_some(broker)).collect()
}

fn flaw(config: &Config, partition: Partition, before: &Metadata, after: &Metadata) -> Option<&'static str> {
    let (old, new) = (before.partitions[partition as usize], after.partitions[partition as usize]);
    let restarted = changed(before, after, |old, new| old != new);
    let emptied =
        if config.syncs() { changed(before, after, |old, new| old.formatted != new.formatted) } else { restarted };
    let (candidates, earlier) = (new.isr | new.eligible, old.isr | old.eligible);
    let (moved, unclean) = (new.leader != old.leader, new.leader.is_some_and(|leader| !earlier.contains(leader.0)));
    // A broker that has just lost its records is no candidate any more, so its election drops the others like any unclean one.
    let drops_others =
        unclean || config.unclean_election && new.leader.is_some_and(|leader| emptied.contains(leader.0));
    let needed =
        if config.eligible_leaders && !drops_others { config.min_isr().min((earlier - emptied).len()) } else { 1 };
    let flaws = [
        (!(new.isr - after.live).is_empty(), "a dead broker is in sync"),
        (new.leader.is_some_and(|leader| !new.isr.contains(leader.0)), "the leader is not in sync"),
        (new.leader.is_none() && !(candidates & after.live).is_empty(), "a replica could lead"),
        (
            moved && old.leader.is_some_and(|leader| (after.live - emptied).contains(leader.0)),
            "the old leader has not failed",
        ),
        (unclean && !config.unclean_election, "the election is unclean"),
        (moved && new.epoch <= old.epoch, "two leaders share an epoch"),
        (!moved && restarted.is_empty() && new.epoch != old.epoch, "the epoch has ended without a reason"),
        (candidates.len() < needed, "a replica that has all records may no longer lead"),
        (
            !config.eligible_leaders && !new.eligible.is_empty() && candidates.len() > 1,
            "eligible leaders are switched off",
        ),
    ];
    flaws.into_iter().find_map(|(wrong, flaw)| wrong.then_some(flaw))
}
