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
use faultlab_core::sim::End;
use std::sync::Arc;

/// A property, and when it was violated.
type Violation = (&'static str, Time);

type Suspect = (WeakSetting, Weakness);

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
    // A cure may need more events to get as far. The replays of a run that was stopped would use up all that they get.
    let factor = if report.end == End::EventLimit { 2 } else { 10 };
    original.file.limits.events = file.limits.events.max(report.stats.events.saturating_mul(factor));
    // What the correct code does not do just the same is the work of the planted bug.
    if let Some(correct) = without_bug(&**settings) {
        original.settings = correct;
        let remaining = if can_replay { replay(&original).violations } else { Vec::new() };
        violations.retain(|violation| remaining.contains(violation));
    }
    let first = Replay { violations: violations.clone(), untested: Vec::new(), judged_until: Time::MAX };
    let mut replays = Replays([((Vec::new(), original.postponed()), first)].into_iter().collect());
    let mut blamed: Vec<WeakSetting> = Vec::new();
    for violation in violations {
        let suspects = suspects(&original, violation, report);
        let guilty = if can_replay { replays.guilty(&original, suspects, violation) } else { suspects };
        for (weak, _) in guilty {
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

/// What a replay has shown.
struct Replay {
    violations: Vec<Violation>,
    /// The properties that had nothing to judge.
    untested: Vec<&'static str>,
    /// When it reached its limit of events.
    judged_until: Time,
}

fn replay(scenario: &Cured) -> Replay {
    let report = run::run(&scenario.file, &*scenario.settings, &RunOptions::default(), false);
    let judged_until = if report.end == End::EventLimit { report.ended } else { Time::MAX };
    let names = report.properties.iter().map(|property| property.judged.claim.name);
    let untested = names.filter(|name| report.why_untested(name).is_some()).collect();
    Replay { violations: violations(&report), untested, judged_until }
}

fn without_bug(settings: &dyn AnyConfigured) -> Option<Arc<dyn AnyConfigured>> {
    let [mut config, _] = settings.whole_tables();
    config.remove("bug")?;
    settings.with_config(&config)
}

/// The weak settings that could have done their harm by the time of a violation.
fn suspects(scenario: &Cured, (property, time): Violation, report: &RunReport) -> Vec<Suspect> {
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
            Weakness::Assumption(assumption) => matches!(assumption, Assumption::OrderedLoss | Assumption::DiskStays),
        };
        weak.explains(property) && (!needs_crash || has_crash || report.stats.disk_failures > 0)
    });
    suspects
}

/// The replays so far, by the weak settings and the number of faults that were removed from them.
struct Replays(OrderedMap<(Vec<&'static str>, usize), Replay>);

impl Replays {
    fn of(&mut self, scenario: &Cured) -> &Replay {
        self.0.entry((scenario.removed.clone(), scenario.postponed())).or_insert_with(|| replay(scenario))
    }

    fn violates(&mut self, scenario: &Cured, (property, _): Violation) -> bool {
        self.of(scenario).violations.iter().any(|(violated, _)| *violated == property)
    }

    /// A replay that was stopped before the moment of the violation shows nothing.
    fn avoids(&mut self, scenario: &Cured, violation: Violation) -> bool {
        !self.violates(scenario, violation) && self.of(scenario).judged_until >= violation.1
    }

    /// The suspects on which a violation depends.
    fn guilty(&mut self, original: &Cured, mut suspects: Vec<Suspect>, violation: Violation) -> Vec<Suspect> {
        let mut guilty = suspects.clone();
        guilty.retain(|(weak, weakness)| self.confirm(original, weak.reason, *weakness, violation));
        if !guilty.is_empty() || suspects.len() < 2 {
            return guilty;
        }
        // None is needed, and none is enough. So they go one by one for as long as the violation stays, and some must remain.
        let mut least = original.clone();
        suspects.retain(|(weak, weakness)| {
            let Some(cured) = least.without(weak.reason, *weakness) else { return false };
            if is_traded(original, &cured, violation.0) || self.avoids(&cured, violation) {
                return true;
            }
            least = cured;
            false
        });
        if self.is_cured(original, &least, violation) { suspects } else { Vec::new() }
    }

    /// Whether a violation needs a weakness, or that alone is enough for it.
    fn confirm(&mut self, original: &Cured, reason: &'static str, weakness: Weakness, violation: Violation) -> bool {
        // A cure can hide a violation, as a timeout does that outlasts the run.
        let is_needed =
            |cured: Cured| self.avoids(&cured, violation) && !self.of(&cured).untested.contains(&violation.0);
        if original.without(reason, weakness).is_some_and(is_needed) {
            return true;
        }
        // What it would do after a later fault is no cause of this violation.
        let alone = without_all(original, violation.0, Some(reason));
        if !alone.removed.is_empty() && !self.violates(&alone.with_faults_until(violation.1), violation) {
            return false;
        }
        // If no setting takes it away, no other explanation is left.
        alone.without(reason, weakness).is_none_or(|cured| self.is_cured(original, &cured, violation))
    }

    /// Whether a violation goes with the weak settings that a scenario still has.
    fn is_cured(&mut self, original: &Cured, scenario: &Cured, violation: Violation) -> bool {
        let cured = without_all(scenario, violation.0, None);
        is_traded(original, &cured, violation.0) || self.avoids(&cured, violation)
    }
}

/// Whether a cure has only traded one weakness for another. Its replay then refutes nothing.
fn is_traded(original: &Cured, cured: &Cured, property: &str) -> bool {
    let known = remaining(original, property);
    remaining(cured, property).iter().any(|(new, _)| known.iter().all(|(old, _)| old.reason != new.reason))
}

/// The weak settings that give up a property, and have not been removed.
fn remaining(scenario: &Cured, property: &str) -> Vec<Suspect> {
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
