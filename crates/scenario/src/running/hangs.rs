//! Clients that hang although all faults are over, in a run of any pattern.
//!
//! A stuck operation may just wait for a timeout or a lease, so a longer run decides. Even after that a timeout may come, so this
//! gives unknown. Where a pattern promises an answer within a bound, its own monitor reports a violation.

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use super::simulation::{Keep, Ran};
use crate::file::Scenario;
use faultlab_check::{Judged, Property, PropertyStatus};
use faultlab_core::engine::Span;
use faultlab_core::sim::End;
use faultlab_core::text;

/// A run has this property only if it is in doubt.
pub const NO_HANG: Property = Property::always(
    "no-client-hangs",
    "Once all faults are over, every operation ends",
    "The successes of other clients hide one that waits for ever.",
);

const MIN_OVERTIME: Span = Span::from_secs(600);

/// Adds the property as unknown if operations never end, and neither a fault nor another property explains it.
pub(super) fn doubt_waiting(file: &Scenario, settings: &dyn AnyConfigured, seed: u64, ran: &mut Ran) {
    let is_good = |it: &Judged| matches!(it.standing, PropertyStatus::Held | PropertyStatus::Happened(_));
    let is_healthy = ran.healed.is_some() && ran.are_all_up && ran.are_clients_up;
    let is_suspect = ran.stats.stuck() > 0 && is_healthy && ran.end == End::Finished && ran.judged.iter().all(is_good);
    if !is_suspect || file.expect.ignores.iter().any(|name| name == NO_HANG.name) {
        return;
    }
    // The load still ends when the file says.
    let mut longer = Blueprint::of(file, &settings.about(), settings.nodes(), seed);
    longer.duration = file.duration + file.duration.max(MIN_OVERTIME);
    let Ran { stats, ended, .. } = settings.run(&longer, Keep::Nothing, false);
    // The limit of events may end it sooner.
    let overtime = ended.since(ran.ended);
    // Clients that still work off a backlog do not hang.
    let (open, bins) = (stats.open(), stats.series.bins());
    let has_halted = bins[bins.len() * 9 / 10..].iter().all(|bin| bin.latency.count() + bin.failed + bin.unknown == 0);
    if open > 0 && has_halted {
        let why = text!("operations that are still open if the run goes on for {overtime}: {open}");
        ran.observations.unknown.push((NO_HANG.name, why));
        ran.judged.push(Judged { claim: NO_HANG, standing: PropertyStatus::Unknown });
    }
}
