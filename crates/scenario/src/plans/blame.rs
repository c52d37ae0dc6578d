//! Which weak settings are to blame for the violations of a run.
//!
//! That a setting *can* break a property does not show that it has. So a setting is blamed only if the run had what makes it harmful,
//! such as a crash or a wrong clock, before the violation, and if replays of the same seed show that the violation depends on it.

use super::cured::Cured;
use super::explicit::explicit;
use crate::file::own::Common;
use crate::running::configured::AnyConfigured;
use crate::running::run::{self, RunOptions, RunReport, Status};
use crate::running::weak::{self, Assumption, WeakSetting, Weakness};
use faultlab_check::PropertyStatus;
use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use std::sync::Arc;

/// A property, and when it was violated.
type Violation = (&'static str, Time);

/// The settings that are to blame, each with the properties that it has cost this run, the earliest first.
pub(crate) fn settings(file: &Common, settings: &Arc<dyn AnyConfigured>, report: &RunReport) -> Vec<WeakSetting> {
    let mut violations = violations(report);
    if violations.is_empty() {
        return Vec::new();
    }
    let weak = weak::settings(file, &**settings);
    violations.retain(|(property, _)| weak.iter().any(|(weak, _)| weak.explains(property)));
    if violations.is_empty() {
        return Vec::new();
    }
    let mut file = file.clone();
    file.seed = report.seed;
    // A schedule names the events of one run, and real programs take too long.
    let can_replay = file.schedule.is_none() && !settings.about().runs_programs;
    let mut original =
        Cured { file: explicit(&file, &**settings, &[]), settings: settings.clone(), removed: Vec::new() };
    // What the correct code does not do just the same is the work of the planted bug.
    if let Some(correct) = without_bug(&**settings) {
        original.settings = correct;
        let remaining = if can_replay { replay(&original) } else { Vec::new() };
        violations.retain(|violation| remaining.contains(violation));
    }
    let mut replays = Replays([(Vec::new(), violations.clone())].into_iter().collect());
    let mut blamed: Vec<WeakSetting> = Vec::new();
    for violation in violations {
        for (weak, weakness) in suspects(&original, violation, report) {
            if can_replay && !replays.confirm(&original, weak.reason, weakness, violation.0) {
                continue;
            }
            match blamed.iter_mut().find(|known| known.reason == weak.reason) {
                Some(known) => known.gives_up.push(violation.0),
                None => blamed.push(WeakSetting { gives_up: vec![violation.0], ..weak }),
            }
        }
    }
    blamed
}

fn violations(report: &RunReport) -> Vec<Violation> {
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

fn replay(scenario: &Cured) -> Vec<Violation> {
    violations(&run::run(&scenario.file, &*scenario.settings, &RunOptions::default(), false))
}

fn without_bug(settings: &dyn AnyConfigured) -> Option<Arc<dyn AnyConfigured>> {
    let [mut config, _] = settings.whole_tables();
    config.remove("bug")?;
    settings.with_config(&config)
}

/// The weak settings that could have done their harm by the time of a violation.
fn suspects(scenario: &Cured, (property, time): Violation, report: &RunReport) -> Vec<(WeakSetting, Weakness)> {
    let mut past = scenario.file.clone();
    let length = past.duration.min(time.since(Time::ZERO));
    past.duration = length;
    past.fault.retain(|fault| fault.at <= length);
    let has_crash = match scenario.file.fault.iter().any(|fault| fault.crash.is_some()) {
        true => past.fault.iter().any(|fault| fault.crash.is_some()),
        // A schedule or a test crashes nodes without a fault.
        false => past.schedule.is_some() || report.stats.writes_lost > 0,
    };
    let mut suspects = weak::settings(&past, &*scenario.settings);
    suspects.retain(|(weak, weakness)| {
        let needs_crash = match weakness {
            Weakness::Tradeoff(tradeoff) => tradeoff.needs_crash,
            // Monitors notice at once that an answer has overtaken its write.
            Weakness::Assumption(assumption) => !matches!(assumption, Assumption::Barrier | Assumption::IntactMessages),
        };
        weak.explains(property) && (!needs_crash || has_crash || report.stats.disk_failures > 0)
    });
    suspects
}

/// The violations of each replay so far, by what was removed from it.
struct Replays(OrderedMap<Vec<&'static str>, Vec<Violation>>);

impl Replays {
    fn violates(&mut self, scenario: &Cured, property: &str) -> bool {
        let violations = self.0.entry(scenario.removed.clone()).or_insert_with(|| replay(scenario));
        violations.iter().any(|(violated, _)| *violated == property)
    }

    /// Whether the violation of a property depends on a weakness.
    fn confirm(&mut self, original: &Cured, reason: &'static str, weakness: Weakness, property: &str) -> bool {
        if original.without(reason, weakness).is_some_and(|cured| !self.violates(&cured, property)) {
            return true;
        }
        // Each of several settings may be enough, so this one is tried alone too.
        let alone = without_all(original, property, Some(reason));
        if !self.violates(&alone, property) {
            return false;
        }
        // If no setting takes it away, no other explanation is left.
        let Some(cured) = alone.without(reason, weakness) else { return true };
        let cured = without_all(&cured, property, None);
        // A replay refutes nothing if the cure has only traded this weakness for another.
        let known = remaining(original, property);
        let is_traded =
            remaining(&cured, property).iter().any(|(new, _)| known.iter().all(|(old, _)| old.reason != new.reason));
        is_traded || !self.violates(&cured, property)
    }
}

/// The weak settings that give up a property, and have not been removed.
fn remaining(scenario: &Cured, property: &str) -> Vec<(WeakSetting, Weakness)> {
    let mut left = weak::settings(&scenario.file, &*scenario.settings);
    left.retain(|(weak, _)| weak.explains(property) && !scenario.removed.contains(&weak.reason));
    left
}

/// Removes the weak settings that give up a property, but for one. A cure may bring another to light, which then goes too.
fn without_all(scenario: &Cured, property: &str, kept: Option<&str>) -> Cured {
    let mut cured = scenario.clone();
    loop {
        let mut left = remaining(&cured, property);
        left.retain(|(weak, _)| Some(weak.reason) != kept);
        match left.iter().find_map(|(weak, weakness)| cured.without(weak.reason, *weakness)) {
            Some(next) => cured = next,
            None => return cured,
        }
    }
}
