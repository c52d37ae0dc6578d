//! A control run for a failure to recover: the same run without its faults.

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use super::simulation::{Keep, Ran};
use crate::file::Scenario;
use faultlab_check::{Judged, Kind, PropertyStatus};
use faultlab_core::text;

/// A system that is at its limit may end badly whatever happens to it. So an unexpected failure to recover is unknown if the monitor
/// doubts the control run too.
pub(super) fn doubt_recovery(file: &Scenario, settings: &dyn AnyConfigured, run: &Blueprint, ran: &mut Ran) {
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
    let harmless = Blueprint::of(file, &settings.about(), settings.nodes(), run.seed).without(0..run.faults.len());
    let control = settings.run(&harmless, Keep::Nothing, false);
    for (name, why) in control.observations.unknown {
        if let Some(judged) = ran.judged.iter_mut().find(|judged| judged.claim.name == name && is_suspect(judged)) {
            judged.standing = PropertyStatus::Unknown;
            ran.observations.unknown.push((name, text!("a control run without the faults is undecided: {why}")));
        }
    }
}
