//! A replay of a cured scenario, and what it shows.

use super::cured::Cured;
use crate::pattern::premises::UNSOUND_DISK;
use crate::running::expectations::Status;
use crate::running::run::{self, RunOptions, RunReport};
use crate::running::weak::WeakSetting;
use faultlab_check::PropertyStatus;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Text, Time};
use faultlab_core::sim::End;
use faultlab_core::text;
use faultlab_experiment::Count;

/// A property, and when it was violated.
pub(super) type Violation = (&'static str, Time);

/// The violations of a run that its file does not ignore, the earliest first.
pub(super) fn violations(report: &RunReport) -> Vec<Violation> {
    let judged = report.properties.iter().filter(|property| property.status != Status::Ignored);
    let violations = judged.filter_map(|property| match &property.judged.standing {
        PropertyStatus::Broken(violation) => Some((property.judged.claim.name, violation.time)),
        PropertyStatus::NeverHappened => Some((property.judged.claim.name, Time::MAX)),
        _ => None,
    });
    let mut violations: Vec<Violation> = violations.collect();
    violations.order_by_key(|(_, time)| *time);
    violations
}

/// The operations of a run that have ended or are stuck. Those that did not succeed are bad.
pub(super) fn operations(report: &RunReport) -> Count {
    let bad = report.stats.unsuccessful();
    Count { all: report.stats.ok + bad, bad }
}

pub(super) struct Replay {
    pub(super) violations: Vec<Violation>,
    /// The properties that had nothing to judge, or stayed undecided, and why.
    pub(super) untested: Vec<(&'static str, &'static str)>,
    /// When it reached its limit of events.
    pub(super) judged_until: Time,
    pub(super) operations: Count,
}

impl Replay {
    pub(super) fn of(scenario: &Cured) -> Self {
        Self::from_report(&run::run(&scenario.file, &*scenario.settings, &RunOptions::default(), false))
    }

    pub(super) fn from_report(report: &RunReport) -> Self {
        let judged_until = if report.end == End::EventLimit { report.ended } else { Time::MAX };
        let mut untested: Vec<_> =
            report.untested().filter_map(|name| Some((name, report.why_untested(name)?))).collect();
        let undecided =
            report.properties.iter().filter(|it| it.status == Status::Unknown && report.end == End::Finished);
        untested.extend(undecided.map(|property| (property.judged.claim.name, "undecided")));
        Self { violations: violations(report), untested, judged_until, operations: operations(report) }
    }

    /// Whether it means anything that it has kept a property. A check that may miss what a lost disk does has seen the original violation.
    pub(super) fn has_tested(&self, property: &str) -> bool {
        self.untested.iter().all(|(name, why)| *name != property || *why == UNSOUND_DISK)
    }

    pub(super) fn violates(&self, property: &str) -> bool {
        self.violations.iter().any(|(violated, _)| *violated == property)
    }

    /// The guarantees that it violates although the original run, which has `violated` these, kept them.
    pub(super) fn broken_anew(&self, violated: &[&str]) -> Vec<&'static str> {
        let broken = self.violations.iter().filter(|(_, time)| *time < Time::MAX).map(|(property, _)| *property);
        broken.filter(|property| !violated.contains(property)).collect()
    }

    /// What it says about a cure that breaks no guarantee. `violated` has all properties that the original run has violated.
    pub(super) fn sentence(&self, weak: &WeakSetting, changes: &Text, violated: &[&str]) -> Text {
        let is_its_cure = weak.cure.split(';').next() == Some(changes);
        let cure = if is_its_cure { text!("this cure") } else { changes.clone() };
        let in_replay = self.violations.iter().map(|(property, _)| *property);
        let left: Vec<_> = in_replay.clone().filter(|property| weak.explains(property)).collect();
        let unreached: Vec<_> = in_replay.filter(|property| !violated.contains(property)).collect();
        let untested: Vec<_> =
            self.untested.iter().map(|(name, _)| *name).filter(|property| weak.explains(property)).collect();
        if !left.is_empty() {
            text!("A replay with {cure} still violates {}, so that is not enough.", left.join(", "))
        } else if self.judged_until < Time::MAX {
            text!("A replay with {cure} has no such violation as far as it gets before its limit of events.")
        } else if !unreached.is_empty() {
            text!("A replay with {cure} has no such violation, but does not get as far as {}.", unreached.join(", "))
        } else if !untested.is_empty() {
            text!("A replay with {cure} has no such violation, but does not put {} to the test.", untested.join(", "))
        } else {
            text!("A replay with {cure} has no such violation.")
        }
    }
}
