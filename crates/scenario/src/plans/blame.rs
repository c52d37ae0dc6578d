//! Which weak settings are to blame for the violations of a run.
//!
//! That a setting *can* break a property does not show that it has. So a setting is blamed only if the run had what makes it harmful,
//! such as a crash or a wrong clock, before the violation, and if replays of the same seed show that the violation depends on it.

use super::absence;
use super::cured::Cured;
use super::explicit::explicit;
use super::trial::{self, Replay, Violation};
use crate::file::own::Common;
use crate::pattern::tradeoff::{Harmless, Needs};
use crate::running::configured::AnyConfigured;
use crate::running::run::RunReport;
use crate::running::weak::{self, Assumption, WeakSetting, Weakness};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::End;
use std::sync::Arc;

type Suspect = (WeakSetting, Weakness);

/// The settings that are to blame, each with the properties that it has cost this run, the earliest first.
pub(crate) fn settings(file: &Common, settings: &Arc<dyn AnyConfigured>, report: &RunReport) -> Vec<WeakSetting> {
    let mut blamed = weak_settings(file, settings, report);
    if can_replay(file, &**settings) && without_bug(&**settings).is_none() {
        blamed.extend(absence::causes(file, settings, report, &blamed));
    }
    blamed
}

/// A schedule names the events of one run, and real programs take too long.
fn can_replay(file: &Common, settings: &dyn AnyConfigured) -> bool {
    file.schedule.is_none() && !settings.about().runs_programs
}

/// Those among the settings that are known to give up a property.
fn weak_settings(file: &Common, settings: &Arc<dyn AnyConfigured>, report: &RunReport) -> Vec<WeakSetting> {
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
    let first = Replay { violations: violations.clone(), untested: Vec::new(), judged_until: Time::MAX };
    let known = [((Vec::new(), original.postponed()), first)].into_iter().collect();
    let mut replays = Replays { original: original.settings.clone(), known };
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
        let tried = can_replay.then(|| replays.best_cure(&original, suspect, &blamed)).flatten();
        let replay = match tried {
            Some(cured) => replays.of(&cured).sentence(&suspect.0, &cured.changes(&**settings), &violated),
            None => "No replay has tried this cure.".into(),
        };
        WeakSetting { replay: Some(replay), ..suspect.0.clone() }
    };
    blamed.iter().map(with_replay).collect()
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
    // A timeout that ends at the very moment of the violation has ended.
    past.duration = past.duration.min(length + Span::from_nanos(1));
    past.fault.retain(|fault| fault.at <= length);
    let has_crash = match scenario.file.fault.iter().any(|fault| fault.crash.is_some()) {
        true => past.fault.iter().any(|fault| fault.crash.is_some()),
        // A schedule or a test crashes nodes without a fault.
        false => past.schedule.is_some() || report.stats.writes_lost > 0,
    };
    let mut suspects = weak::settings(&past, &*scenario.settings);
    let harmless = report.stats.attached::<Harmless>();
    suspects.retain(|(weak, weakness)| {
        let needs = match weakness {
            Weakness::Tradeoff(tradeoff) if harmless.is_some_and(|Harmless(key)| tradeoff.keys == [*key]) => {
                return false;
            }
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

/// What replays say about a suspect.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Evidence {
    Guilty,
    /// No replay shows that the violation depends on it.
    Innocent,
    /// It has no cure to replay, or one that proves nothing: the cure leaves the property untested, or brings a weakness that has no cure.
    Open,
}

/// The replays so far, by their changes and the number of faults that were removed from them.
struct Replays {
    original: Arc<dyn AnyConfigured>,
    known: OrderedMap<(Vec<String>, usize), Replay>,
}

impl Replays {
    fn of(&mut self, scenario: &Cured) -> &Replay {
        self.known
            .entry((scenario.changes(&*self.original), scenario.postponed()))
            .or_insert_with(|| Replay::of(scenario))
    }

    /// The suspects on which a violation depends. Unless it goes with all of these, they include those that replays cannot clear.
    fn guilty(&mut self, original: &Cured, suspects: Vec<Suspect>, violation: Violation) -> Vec<Suspect> {
        let evidence: Vec<_> = suspects.iter().map(|suspect| self.examine(original, suspect, violation)).collect();
        let with = |wanted: fn(Evidence) -> bool| -> Vec<Suspect> {
            let found = suspects.iter().zip(&evidence).filter(|(_, evidence)| wanted(**evidence));
            found
                .map(|((weak, weakness), _)| (WeakSetting { gives_up: vec![violation.0], ..weak.clone() }, *weakness))
                .collect()
        };
        let convicted = with(|evidence| evidence == Evidence::Guilty);
        let is_explained = !convicted.is_empty()
            && (!evidence.contains(&Evidence::Open)
                || !self.of(&cure_all(original, &convicted, cure)).violates(violation.0));
        if is_explained { convicted } else { with(|evidence| evidence != Evidence::Innocent) }
    }

    /// The scenario with the cure of a blamed setting, and with those of all blamed settings if that is not enough.
    fn best_cure(&mut self, original: &Cured, suspect: &Suspect, blamed: &[Suspect]) -> Option<Cured> {
        let alone = advised(original, suspect, suspect.0.gives_up[0])?;
        let replay = self.of(&alone);
        let is_enough = !suspect.0.gives_up.iter().any(|property| replay.violates(property));
        Some(if is_enough { alone } else { cure_all(&alone, blamed, advised) })
    }

    fn examine(&mut self, original: &Cured, suspect: &Suspect, violation: Violation) -> Evidence {
        if self.try_cure(original, suspect, violation) == Evidence::Guilty {
            return Evidence::Guilty;
        }
        // Other settings may do the same harm, and hide what this one does.
        let least = self.without_others(original, suspect, violation);
        let is_alone = || others(&least, suspect, violation.0).all(|other| cure(&least, &other, violation.0).is_none());
        match self.try_cure(&least, suspect, violation) {
            Evidence::Open if is_alone() => Evidence::Guilty,
            evidence => evidence,
        }
    }

    /// Whether the violation of a scenario goes with a suspect.
    fn try_cure(&mut self, scenario: &Cured, suspect: &Suspect, (property, time): Violation) -> Evidence {
        let Some(cured) = cure(scenario, suspect, property) else { return Evidence::Open };
        let replay = self.of(&cured);
        // A replay that was stopped before the moment of the violation shows nothing.
        if !replay.violates(property) && replay.judged_until >= time {
            // A cure can hide a violation, as a timeout does that outlasts the run.
            return if replay.has_tested(property) { Evidence::Guilty } else { Evidence::Open };
        }
        if new_weaknesses(scenario, &cured, property).is_empty() { Evidence::Innocent } else { Evidence::Open }
    }

    /// Cures the other weak settings one by one, for as long as the violation stays.
    fn without_others(&mut self, original: &Cured, suspect: &Suspect, (property, time): Violation) -> Cured {
        let mut least = original.clone();
        for other in others(original, suspect, property) {
            let Some(cured) = cure(&least, &other, property) else { continue };
            // What the rest would do after a later fault is no cause of this violation.
            if new_weaknesses(&least, &cured, property).is_empty()
                && self.of(&cured.with_faults_until(time)).violates(property)
            {
                least = cured;
            }
        }
        least
    }
}

/// The weak settings that give up a property, and have not been removed.
fn remaining(scenario: &Cured, property: &str) -> Vec<Suspect> {
    let mut left = weak::settings(&scenario.file, &*scenario.settings);
    left.retain(|(weak, _)| weak.explains(property) && !scenario.removed.contains(&weak.reason));
    left
}

/// The same without one of them.
fn others(scenario: &Cured, (suspect, _): &Suspect, property: &str) -> impl Iterator<Item = Suspect> {
    remaining(scenario, property).into_iter().filter(|(weak, _)| weak.reason != suspect.reason)
}

/// The weak settings that a cure has brought to light.
fn new_weaknesses(before: &Cured, after: &Cured, property: &str) -> Vec<Suspect> {
    let known = remaining(before, property);
    let mut new = remaining(after, property);
    new.retain(|(new, _)| known.iter().all(|(old, _)| old.reason != new.reason));
    new
}

/// A scenario without a suspect, and without what its cure brings to light, as far as that has a cure too.
fn cure(scenario: &Cured, (weak, weakness): &Suspect, property: &str) -> Option<Cured> {
    let mut cured = scenario.without(weak.reason, *weakness)?;
    loop {
        let new = new_weaknesses(scenario, &cured, property);
        match new.iter().find_map(|(weak, weakness)| cured.without(weak.reason, *weakness)) {
            Some(next) => cured = next,
            None => return Some(cured),
        }
    }
}

/// The same as a reader would do it, who takes the example of a cure.
fn advised(scenario: &Cured, suspect: &Suspect, property: &str) -> Option<Cured> {
    scenario.with_example(suspect.1).or_else(|| cure(scenario, suspect, property))
}

/// A scenario without all of these suspects that it still has, as far as they have a cure.
fn cure_all(scenario: &Cured, suspects: &[Suspect], with: fn(&Cured, &Suspect, &str) -> Option<Cured>) -> Cured {
    suspects.iter().fold(scenario.clone(), |cured, (weak, _)| {
        // An earlier cure may have removed it, or changed the value that its own cure needs.
        let property = weak.gives_up[0];
        let left = remaining(&cured, property).into_iter().find(|(left, _)| left.reason == weak.reason);
        left.and_then(|suspect| with(&cured, &suspect, property)).unwrap_or(cured)
    })
}
