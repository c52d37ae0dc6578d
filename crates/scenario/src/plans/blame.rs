//! Which weak settings are to blame for the violations of a run.
//!
//! That a setting *can* break a property does not show that it has. So a setting is blamed only if the run had what makes it harmful,
//! such as a crash or a wrong clock, before the violation, and if replays of the same seed show that the violation depends on it.

use super::absence;
use super::bystanders;
use super::cured::Cured;
use super::evidence::Replays;
use super::explicit::explicit;
use super::trial::{self, Replay, Violation};
use crate::file::Scenario;
use crate::pattern::tradeoff::Needs;
use crate::running::configured::AnyConfigured;
use crate::running::run::RunReport;
use crate::running::weak::{self, Assumption, WeakSetting, Weakness};
use faultlab_check::intern;
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::sim::End;
use faultlab_core::text;
use std::sync::Arc;

pub(super) type Suspect = (WeakSetting, Weakness);

/// The settings that are to blame, each with the properties that it has cost this run, the earliest first.
pub(crate) fn settings(file: &Scenario, settings: &Arc<dyn AnyConfigured>, report: &RunReport) -> Vec<WeakSetting> {
    let mut blamed = weak_settings(file, settings, report);
    if can_replay(file, &**settings) && without_bug(&**settings).is_none() {
        blamed.extend(absence::causes(file, settings, report, &blamed));
    }
    blamed
}

/// A schedule names the events of one run, and real programs take too long.
fn can_replay(file: &Scenario, settings: &dyn AnyConfigured) -> bool {
    file.schedule.is_none() && !settings.about().runs_programs
}

/// Those among the settings that are known to give up a property.
fn weak_settings(file: &Scenario, settings: &Arc<dyn AnyConfigured>, report: &RunReport) -> Vec<WeakSetting> {
    let mut violations = trial::violations(report);
    if violations.is_empty() {
        return Vec::new();
    }
    let violated: Vec<&str> = violations.iter().map(|(property, _)| *property).collect();
    let weak = weak::settings(file, &**settings);
    violations.retain(|(property, _)| weak.iter().any(|(weak, _)| weak.explains(property)));
    if violations.is_empty() {
        return Vec::new();
    }
    let mut file = file.clone();
    file.seed = report.seed;
    let can_replay = can_replay(&file, &**settings);
    let mut original = Cured::new(explicit(&file, &**settings, &[]), settings.clone());
    // A cure may need more events to get as far. The replays of a run that was stopped would use up all that they get.
    let factor = if report.end == End::EventLimit { 2 } else { 10 };
    original.file.limits.events = file.limits.events.max(report.stats.events.saturating_mul(factor));
    // What the correct code does not do just the same is the work of the planted bug.
    if let Some(correct) = without_bug(&**settings) {
        original.settings = correct;
        let remaining = if can_replay { Replay::of(&original).violations } else { Vec::new() };
        violations.retain(|violation| remaining.contains(violation));
    }
    let replays = Replays::new(&original, report, violations.clone());
    let mut blamed: Vec<Suspect> = Vec::new();
    for violation in violations {
        let suspects = suspects(&original, violation, report);
        let guilty = if can_replay { replays.guilty(&original, suspects, violation) } else { suspects };
        for (weak, weakness) in guilty {
            match blamed.iter_mut().find(|(known, _)| known.reason == weak.reason) {
                Some((known, _)) => known.gives_up.push(violation.0),
                None => blamed.push((WeakSetting { gives_up: vec![violation.0], ..weak }, weakness)),
            }
        }
    }
    let with_replay = |suspect: &Suspect| {
        let mut weak = suspect.0.clone();
        let needless = match suspect.1 {
            Weakness::Tradeoff(tradeoff) if can_replay => bystanders::leave_out(&original, &mut weak, tradeoff),
            _ => Vec::new(),
        };
        let is_needed = |change: &Text| !needless.iter().any(|other| change == other);
        let tried = can_replay.then(|| replays.best_cure(&original, suspect, &blamed)).flatten();
        weak.replay = Some(match tried {
            None => text!("No replay has tried this cure."),
            Some(tried) => {
                let broken = replays.of(&tried).broken_anew(&violated).join(", ");
                let changes =
                    |cured: &Cured| Text::join(cured.changes(&**settings).into_iter().filter(is_needed), ", ");
                match replays.made_safe(tried.clone(), &violated) {
                    Some(cured) => {
                        if !broken.is_empty() {
                            weak.cure = intern(&changes(&cured));
                        }
                        let shown = replays.of(&cured).sentence(&weak, &changes(&cured), &violated);
                        Text::join([shown].into_iter().chain(replays.price(&original, &cured)), " ")
                    }
                    None => {
                        weak.cure = "";
                        text!("No safe cure was found: a replay with {} violates {broken}.", changes(&tried))
                    }
                }
            }
        });
        weak
    };
    blamed.iter().map(with_replay).collect()
}

fn without_bug(settings: &dyn AnyConfigured) -> Option<Arc<dyn AnyConfigured>> {
    let [mut config, _] = settings.whole_tables();
    config.remove("bug")?;
    settings.with_config(&config)
}

/// The weak settings that could have done their harm by the time of a violation.
pub(super) fn suspects(scenario: &Cured, (property, time): Violation, report: &RunReport) -> Vec<Suspect> {
    let mut past = scenario.file.clone();
    let length = past.duration.min(time.since(Time::ZERO));
    // A timeout that ends at the very moment of the violation has ended.
    past.duration = past.duration.min(length + Span::from_nanos(1));
    past.fault.retain(|fault| fault.at <= length);
    let has_crash = match scenario.file.fault.iter().any(|fault| fault.crash.is_some()) {
        true => past.fault.iter().any(|fault| fault.crash.is_some()),
        // A schedule or a test crashes nodes without a fault.
        false => past.schedule.is_some() || report.stats.writes_lost > 0,
    };
    let mut suspects = weak::settings(&past, &*scenario.settings);
    let harmless = &report.observations.harmless_settings;
    suspects.retain(|(weak, weakness)| {
        let needs = match weakness {
            Weakness::Tradeoff(tradeoff) if harmless.iter().any(|key| tradeoff.keys == [*key]) => return false,
            Weakness::Tradeoff(tradeoff) => tradeoff.needs,
            // Monitors notice at once that an answer has overtaken its write, or that a message is wrong.
            Weakness::Assumption(Assumption::Barrier | Assumption::IntactMessages) => Needs::Nothing,
            Weakness::Assumption(Assumption::HonestSync | Assumption::OrderedLoss | Assumption::DiskStays) => {
                Needs::Crash
            }
        };
        let has_stopped = has_crash || report.stats.disk_failures > 0;
        let has_happened = match needs {
            Needs::Nothing => true,
            Needs::Crash => has_stopped,
            Needs::LostWrites => has_stopped && report.stats.writes_lost > 0,
        };
        weak.explains(property) && has_happened
    });
    suspects
}
