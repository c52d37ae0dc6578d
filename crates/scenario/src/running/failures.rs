//! The failure cards of a run.

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use super::expectations::{PropertyReport, Status};
use crate::pattern::about::About;
use faultlab_check::violation::Scene;
use faultlab_check::{Property, PropertyStatus, Violation};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::trace::Trace;
use faultlab_report::failure::Failure;
use std::collections::{BTreeMap, BTreeSet};

/// How each property broke: the run is run again up to there, with a look at what it contradicts.
pub(super) fn failures(
    settings: &dyn AnyConfigured,
    about: &About,
    run: &Blueprint,
    properties: &[PropertyReport],
    trace: &Trace,
) -> Vec<Failure> {
    let broken = |property: &PropertyReport| match &property.judged.standing {
        PropertyStatus::Broken(violation) if property.status != Status::Ignored => {
            Some((property.judged.claim.clone(), violation.clone()))
        }
        _ => None,
    };
    let mut broken: Vec<_> = properties.iter().filter_map(broken).collect();
    broken.order_by_key(|(_, violation)| violation.event.unwrap_or(u64::MAX));
    if broken.is_empty() {
        return Vec::new();
    }
    let earlier = settings.events_of(run, &broken.iter().filter_map(|(_, violation)| violation.against).collect());
    let event = |violation: &Violation| violation.event.unwrap_or(u64::MAX);
    let events: BTreeSet<u64> =
        broken.iter().map(|(_, violation)| event(violation)).chain(earlier.values().copied()).collect();
    let events: Vec<u64> = events.into_iter().collect();
    let scenes: BTreeMap<u64, Scene> = events.iter().copied().zip(settings.scenes(run, &events)).collect();
    let tell = |(claim, violation): (Property, Violation)| {
        let against = violation.against.and_then(|record| scenes.get(earlier.get(&record)?));
        let failure = Failure::of(&claim, &violation, scenes[&event(&violation)].clone(), against, trace);
        Failure { notation: about.notation, ..failure }
    };
    broken.into_iter().map(tell).collect()
}
