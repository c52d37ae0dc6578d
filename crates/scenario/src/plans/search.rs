//! Causes that no pattern can list, because they depend on the rest of the file.
//!
//! Any timeout can be too short for some network or load, and any run too short for some settings. So replays look for a small change
//! of the file with which a property is kept.

use super::cured::{self, Cured};
use super::is_sensible;
use super::timeouts::{Timeouts, USUAL};
use super::trial::Replay;
use crate::file::own::Common;
use crate::running::configured::AnyConfigured;
use crate::running::run::{self, RunOptions, RunReport, Status};
use crate::running::weak::{self, WeakSetting};
use faultlab_check::{PropertyStatus, intern};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::End;
use std::sync::Arc;
use toml::{Table, Value};

/// A replay for something that never happened stops after so many events. It comes early, if it can come at all.
const EARLY: u64 = 30_000;

/// A replay for a violation must be complete, so a run with more events than this gets none.
const AFFORDABLE: u64 = 200_000;

/// The factors by which timeouts grow.
const FACTORS: [u64; 3] = [4, 16, 64];

/// The lengths of longer runs, in seconds.
const LENGTHS: [u64; 8] = [1, 5, 20, 120, 600, 3_600, 21_600, 86_400];

/// A run that has not kept a property.
pub(super) struct Search<'s> {
    original: Cured,
    report: &'s RunReport,
    property: &'static str,
    /// Any change makes a run take another course, which may be good by chance. So a change must help under so many seeds.
    seeds: u64,
}

impl<'s> Search<'s> {
    pub(super) fn new(
        file: &Common,
        settings: &Arc<dyn AnyConfigured>,
        report: &'s RunReport,
        property: &'static str,
    ) -> Self {
        Self { original: Cured::new(file.clone(), settings.clone()), report, property, seeds: 2 }
    }

    /// For something that never happened: the settings that keep it from happening, or else the length of the run.
    pub(super) fn obstacle(mut self) -> Option<WeakSetting> {
        self.original.file.limits.events = EARLY;
        let candidates = [self.other_timeouts(), self.single_defaults()].concat();
        self.smallest_change(candidates, "with that, this run never gets so far").or_else(|| self.length())
    }

    /// For a violation that other seeds have too: the timeouts on which it depends.
    pub(super) fn timeouts(mut self) -> Option<WeakSetting> {
        self.seeds = 3;
        self.original.file.limits.events = 2 * AFFORDABLE;
        let recurs = |seed| replay(&self.original, seed).violations().any(|(name, _)| name == self.property);
        if self.report.stats.events > AFFORDABLE || !self.seeds().skip(1).all(recurs) {
            return None;
        }
        self.smallest_change(self.other_timeouts(), "the violation also depends on this timing")
    }

    fn seeds(&self) -> impl Iterator<Item = u64> {
        (0..self.seeds).map(|offset| self.report.seed.wrapping_add(offset))
    }

    fn config(&self) -> Table {
        cured::config(&*self.original.settings)
    }

    /// The default timeouts, and then longer and longer ones.
    fn other_timeouts(&self) -> Vec<Table> {
        let keys = self.original.settings.about().timeouts;
        let mut config = self.config();
        config.retain(|key, _| !keys.contains(&key));
        let defaults = self.with(&config).map_or_else(|| self.config(), |cured| cured::config(&*cured.settings));
        let longer = FACTORS.map(|factor| {
            let timeouts = Timeouts { keys, round_trip: USUAL.times(factor) };
            let mut config = defaults.clone();
            config.iter_mut().for_each(|(key, value)| timeouts.stretch(key, value));
            config
        });
        [defaults].into_iter().chain(longer).collect()
    }

    /// One number or switch at a time with its default. A word or a table, as in `mode = "bb84"`, says what the run is about.
    fn single_defaults(&self) -> Vec<Table> {
        let is_quantity = |value: &Value| match value {
            Value::String(text) => text.starts_with(|first: char| first.is_ascii_digit()),
            _ => !value.is_table(),
        };
        let [changed, _] = self.original.settings.tables();
        let without = |key: &String| self.config().into_iter().filter(|(other, _)| other != key).collect();
        changed.iter().filter(|(_, value)| is_quantity(value)).map(|(key, _)| without(key)).collect()
    }

    /// The first candidate that keeps the property, with only those of its changes that are needed.
    fn smallest_change(&self, candidates: Vec<Table>, reason: &'static str) -> Option<WeakSetting> {
        let own = self.config();
        let is_cure = |config: &Table| {
            let cured = self.with(config).filter(|_| *config != own);
            cured.is_some_and(|cured| self.seeds().all(|seed| keeps(&replay(&cured, seed), self.property)))
        };
        let mut config = candidates.into_iter().find(is_cure)?;
        for (key, value) in &own {
            let mut fewer = config.clone();
            if fewer.insert(key.clone(), value.clone()).as_ref() != Some(value) && is_cure(&fewer) {
                config = fewer;
            }
        }
        let cured = self.with(&config)?;
        let config = cured::config(&*cured.settings);
        let changed = own.iter().filter(|(key, value)| config.get(*key) != Some(value));
        let keys: Vec<&str> = changed.map(|(key, _)| key.as_str()).collect();
        let setting = weak::written(&keys, &self.original.file, &*self.original.settings);
        let cure = cured.changes(&*self.original.settings).join(", ");
        (!keys.is_empty()).then(|| self.blame(&cured, setting, reason, &cure))
    }

    fn with(&self, config: &Table) -> Option<Cured> {
        let settings = self.original.settings.with_config(config)?;
        is_sensible(&self.original.file, &*settings).then(|| Cured::new(self.original.file.clone(), settings))
    }

    fn length(&self) -> Option<WeakSetting> {
        let mut longer = self.original.clone();
        for length in LENGTHS.map(Span::from_secs).into_iter().filter(|length| *length >= self.report.duration.times(2))
        {
            longer.file.duration = length;
            if !is_sensible(&longer.file, &*longer.settings) {
                return None;
            }
            let report = replay(&longer, self.report.seed);
            if keeps(&report, self.property) {
                let [setting, cure] = [self.report.duration, length].map(|length| format!("duration = \"{length}\""));
                return Some(self.blame(&longer, setting, "the run ends too early", &cure));
            }
            if report.end != End::Finished {
                return None;
            }
        }
        None
    }

    /// A setting, with all that the run has not kept and a replay with its cure does.
    fn blame(&self, cured: &Cured, setting: String, reason: &'static str, cure: &str) -> WeakSetting {
        let replay = replay(cured, self.report.seed);
        let unmet = self.report.properties.iter().filter(|property| property.status == Status::Unmet);
        let gives_up = unmet.map(|property| property.judged.claim.name).filter(|name| keeps(&replay, name)).collect();
        let weak = WeakSetting { setting, gives_up, reason, cure: intern(cure), replay: None };
        let violated: Vec<_> = self.report.violations().map(|(name, _)| name).collect();
        let mut replay = Replay::from_report(&replay);
        // What has happened stays so, however early the replay was stopped.
        replay.judged_until = Time::MAX;
        WeakSetting { replay: Some(replay.sentence(&weak, &[cure.to_owned()], &violated)), ..weak }
    }
}

fn replay(scenario: &Cured, seed: u64) -> RunReport {
    run::run(&scenario.file, &*scenario.settings, &RunOptions { seed: Some(seed), trace: false }, false)
}

fn keeps(report: &RunReport, property: &str) -> bool {
    let judged = report.properties.iter().map(|it| &it.judged).find(|it| it.claim.name == property);
    match judged.map(|judged| &judged.standing) {
        Some(PropertyStatus::Happened(_)) => report.why_untested(property).is_none(),
        Some(PropertyStatus::Held) => report.why_untested(property).is_none() && report.end == End::Finished,
        _ => false,
    }
}
