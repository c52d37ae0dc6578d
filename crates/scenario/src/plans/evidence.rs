//! Replays that convict or clear the settings that are suspected of a violation.

use super::blame::{Suspect, suspects};
use super::cured::Cured;
use super::trial::{self, Replay, Violation};
use crate::running::configured::AnyConfigured;
use crate::running::run::RunReport;
use crate::running::weak::{self, WeakSetting};
use faultlab_core::engine::{Text, Time};
use faultlab_core::text;
use faultlab_experiment::{Count, Runner, Test};
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;

/// Under so many other seeds the cures of several suspects are compared: the shorter a run is, the more.
const OTHER_SEEDS: RangeInclusive<u64> = 3..=12;

/// A replay that a lower limit has stopped too early is repeated with this one.
pub(super) const AFFORDABLE_EVENTS: u64 = 1_000_000;

/// What replays say about a suspect.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Evidence {
    Guilty,
    /// No replay shows that the violation depends on it.
    Innocent,
    /// It has no cure to replay, or one that proves nothing: the cure leaves the property untested, or brings a weakness that has no cure.
    Open,
}

/// What tells replays apart.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    changes: Vec<Text>,
    removed_faults: Vec<bool>,
    seed: u64,
    events: u64,
}

pub(super) struct Replays<'r> {
    /// The run that they repeat, and its settings.
    report: &'r RunReport,
    original: Arc<dyn AnyConfigured>,
    runner: Runner<Key, Rc<Replay>>,
}

impl<'r> Replays<'r> {
    /// The run itself counts as the first replay.
    pub(super) fn new(original: &Cured, report: &'r RunReport, violations: Vec<Violation>) -> Self {
        let replays =
            Self { report, original: original.settings.clone(), runner: Runner::with_budget(AFFORDABLE_EVENTS) };
        let first =
            Replay { violations, untested: Vec::new(), judged_until: Time::MAX, operations: trial::operations(report) };
        replays.runner.run(replays.key(original), || first.into());
        replays
    }

    fn key(&self, scenario: &Cured) -> Key {
        Key {
            changes: scenario.changes(&*self.original),
            removed_faults: scenario.removed_faults(),
            seed: scenario.file.seed,
            events: scenario.file.limits.events,
        }
    }

    pub(super) fn of(&self, scenario: &Cured) -> Rc<Replay> {
        self.runner.run(self.key(scenario), || Replay::of(scenario).into())
    }

    /// The suspects on which a violation depends. Unless it goes with all of these, they include those that replays cannot clear.
    pub(super) fn guilty(&self, original: &Cured, suspects: Vec<Suspect>, violation: Violation) -> Vec<Suspect> {
        let examine_all =
            |until| Vec::from_iter(suspects.iter().map(|suspect| self.examine(original, suspect, violation, until)));
        // What the others would do after a later fault is no cause of this violation, unless that has needed all of them.
        let mut evidence = examine_all(violation.1);
        if evidence.iter().all(|evidence| *evidence == Evidence::Innocent) {
            evidence = examine_all(Time::MAX);
        }
        self.rule_out_chance(original, &suspects, &mut evidence, violation.0);
        let with = |wanted: fn(Evidence) -> bool| -> Vec<Suspect> {
            let found = suspects.iter().zip(&evidence).filter(|(_, evidence)| wanted(**evidence));
            found
                .map(|((weak, weakness), _)| (WeakSetting { gives_up: vec![violation.0], ..weak.clone() }, *weakness))
                .collect()
        };
        let mut convicted = with(|evidence| evidence == Evidence::Guilty);
        if !convicted.is_empty() {
            let cured = cure_all(original, &convicted, cure);
            if !self.of(&cured).violates(violation.0) {
                return convicted;
            }
            if let Some(next) = self.next_cause(original, &cured, violation.0) {
                convicted.push(next);
                return convicted;
            }
        }
        with(|evidence| evidence != Evidence::Innocent)
    }

    /// The weak setting that still violates a property in a `cured` scenario, perhaps after a later fault.
    fn next_cause(&self, original: &Cured, cured: &Cured, property: &'static str) -> Option<Suspect> {
        let violation = *self.of(cured).violations.iter().find(|(violated, _)| *violated == property)?;
        let left = remaining(cured, property);
        suspects(original, violation, self.report).into_iter().find_map(|(weak, weakness)| {
            let suspect = left.iter().find(|(other, _)| other.reason == weak.reason)?;
            let is_guilty = self.try_cure(cured, suspect, violation) == Evidence::Guilty;
            is_guilty.then(|| (WeakSetting { gives_up: vec![property], ..weak }, weakness))
        })
    }

    /// Any cure makes a run take another course, in which a violation may be missing by chance. So if one cure also helps under other
    /// seeds, that clears the suspects whose cures help only under this one.
    fn rule_out_chance(&self, original: &Cured, suspects: &[Suspect], evidence: &mut [Evidence], property: &str) {
        let guilty = (0..suspects.len()).filter(|place| evidence[*place] == Evidence::Guilty);
        let cures = guilty.filter_map(|place| Some((place, cure(original, &suspects[place], property)?)));
        let helping: Vec<_> = cures.filter(|(_, cured)| !self.of(cured).violates(property)).collect();
        // A cure whose settings also remove another suspect may help only for that reason.
        let has = |cured: &Cured, place: usize| {
            remaining(cured, property).iter().any(|(weak, _)| weak.reason == suspects[place].0.reason)
        };
        let is_borrowed = |(place, cured): &&(usize, Cured)| {
            let changes_settings = cured.outside == original.outside;
            changes_settings
                && helping.iter().any(|(other, its)| other != place && !has(cured, *other) && has(its, *place))
        };
        let (borrowed, helping): (Vec<_>, Vec<_>) = helping.iter().partition(is_borrowed);
        borrowed.into_iter().for_each(|(place, _)| evidence[*place] = Evidence::Innocent);
        if helping.len() < 2 {
            return;
        }
        let seeds = self.runner.affords(self.report.stats.events).clamp(*OTHER_SEEDS.start(), *OTHER_SEEDS.end());
        let (lucky, reliable): (Vec<_>, Vec<_>) = helping.into_iter().partition(|(_, cured)| {
            (1..=seeds).any(|step| self.of(&cured.with_seed(cured.file.seed.wrapping_add(step))).violates(property))
        });
        if !reliable.is_empty() {
            lucky.into_iter().for_each(|(place, _)| evidence[*place] = Evidence::Innocent);
        }
    }

    /// The scenario with the cure of a blamed setting, and with those of all blamed settings if that is not enough.
    pub(super) fn best_cure(&self, original: &Cured, suspect: &Suspect, blamed: &[Suspect]) -> Option<Cured> {
        let alone = advised(original, suspect, suspect.0.gives_up[0])?;
        let replay = self.of(&alone);
        let is_enough = !suspect.0.gives_up.iter().any(|property| replay.violates(property));
        Some(if is_enough { alone } else { cure_all(&alone, blamed, advised) })
    }

    /// A cure may bring another weak setting to light. This cures those too, until nothing breaks but what the run had `violated`.
    pub(super) fn made_safe(&self, mut cured: Cured, violated: &[&str]) -> Option<Cured> {
        while let Some(property) = self.of(&cured).broken_anew(violated).first().copied() {
            cured = remaining(&cured, property).iter().find_map(|suspect| advised(&cured, suspect, property))?;
        }
        Some(cured)
    }

    /// What other settings cost while nothing goes wrong, if more operations fail with them.
    pub(super) fn price(&self, original: &Cured, cured: &Cured) -> Option<Text> {
        if cured.changes(&*original.settings).len() == cured.outside.len() {
            return None;
        }
        // Operations that succeed only by a violation, such as calls that should be denied, are no loss.
        let before = Some(self.of(&original.without_faults())).filter(|it| it.violations.is_empty())?.operations;
        let after = self.of(&cured.without_faults()).operations;
        (before.all > 0 && Test::NOTABLE.is_worse(after, before)).then(|| {
            let [now, then] = [after, before].map(|Count { all, bad }| (bad * 100 + all / 2) / all);
            text!("It has a price: even without faults, {now}% of the operations fail, instead of {then}%.")
        })
    }

    /// Other weak settings are judged by the faults that begin `until` a moment.
    fn examine(&self, original: &Cured, suspect: &Suspect, violation: Violation, until: Time) -> Evidence {
        if self.try_cure(original, suspect, violation) == Evidence::Guilty {
            return Evidence::Guilty;
        }
        // Other settings may do the same harm, and hide what this one does.
        let least = self.without_others(original, suspect, violation.0, until);
        let is_alone = || others(&least, suspect, violation.0).all(|other| cure(&least, &other, violation.0).is_none());
        match self.try_cure(&least, suspect, violation) {
            Evidence::Open if is_alone() => Evidence::Guilty,
            evidence => evidence,
        }
    }

    /// Whether the violation of a scenario goes with a suspect.
    fn try_cure(&self, scenario: &Cured, suspect: &Suspect, (property, time): Violation) -> Evidence {
        let Some(mut cured) = cure(scenario, suspect, property) else { return Evidence::Open };
        // A system that works can need many times the events of one that is stuck.
        let replay = self.of(&cured);
        if !replay.violates(property) && replay.judged_until < time && time < Time::MAX {
            cured.file.limits.events = cured.file.limits.events.max(AFFORDABLE_EVENTS);
        }
        let replay = self.of(&cured);
        // A replay that was stopped before the moment of the violation shows nothing.
        if !replay.violates(property) && replay.judged_until >= time {
            // A cure can hide a violation, as a timeout does that outlasts the run.
            return if replay.has_tested(property) { Evidence::Guilty } else { Evidence::Open };
        }
        if new_weaknesses(scenario, &cured, property).is_empty() { Evidence::Innocent } else { Evidence::Open }
    }

    /// Cures the other weak settings one by one, for as long as the violation stays.
    fn without_others(&self, original: &Cured, suspect: &Suspect, property: &str, until: Time) -> Cured {
        let mut least = original.clone();
        for other in others(original, suspect, property) {
            let Some(cured) = cure(&least, &other, property) else { continue };
            if new_weaknesses(&least, &cured, property).is_empty()
                && self.of(&cured.with_faults_until(until)).violates(property)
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
