//! Control runs: the same run without some of its faults.

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use super::simulation::{Keep, Ran};
use crate::file::own::Common;
use faultlab_check::{Judged, Kind, PropertyStatus, Reasons};
use faultlab_core::engine::Time;
use faultlab_core::sim::Attachment;

/// A run in which the faults with these numbers never begin.
pub(super) fn without(file: &Common, settings: &dyn AnyConfigured, seed: u64, faults: &[usize]) -> Blueprint {
    let mut run = Blueprint::of(file, &settings.about(), settings.nodes(), seed);
    // They stay in the list, so that the others keep their numbers.
    for fault in faults {
        run.faults[*fault].at = Time::ZERO + file.duration.times(2);
    }
    run
}

/// A system that is at its limit may end badly whatever happens to it. So an unexpected failure to recover is unknown if the monitor
/// doubts the same run without faults.
pub(super) fn doubt_recovery(file: &Common, settings: &dyn AnyConfigured, run: &Blueprint, ran: &mut Ran) {
    let is_suspect = |Judged { claim, standing }: &Judged| {
        let mut named = file.expect.violates.iter().chain(&file.expect.ignores);
        claim.kind == Kind::Settles
            && matches!(standing, PropertyStatus::Broken(_))
            && !named.any(|name| name == claim.name)
    };
    if !ran.judged.iter().any(is_suspect)
        || run.faults.is_empty()
        || file.schedule.is_some()
        || settings.about().runs_programs
    {
        return;
    }
    let all = Vec::from_iter(0..run.faults.len());
    let control = settings.run(&without(file, settings, run.seed, &all), Keep::Nothing, false);
    let mut reasons = ran.stats.attached::<Reasons>().map(|reasons| reasons.0.clone()).unwrap_or_default();
    for (name, why) in control.stats.attached::<Reasons>().into_iter().flat_map(|reasons| &reasons.0) {
        if let Some(judged) = ran.judged.iter_mut().find(|judged| judged.claim.name == *name && is_suspect(judged)) {
            judged.standing = PropertyStatus::Unknown;
            reasons.push((name, format!("a run without the faults does not end well either: {why}")));
        }
    }
    ran.stats.attach([Attachment::new(Reasons(reasons))]);
}
