//! Why something that a run must reach, such as a first commit, never happened.
//!
//! Any timeout can be too short for some network, and any run too short for some settings. So no pattern lists these causes: replays
//! look for a small change of the file with which it does happen.

use super::cured::{self, Cured};
use super::is_sensible;
use super::timeouts::{Timeouts, USUAL};
use crate::file::own::Common;
use crate::running::configured::AnyConfigured;
use crate::running::run::{self, RunOptions, RunReport};
use crate::running::weak::{self, WeakSetting};
use faultlab_check::{PropertyStatus, intern};
use faultlab_core::engine::Span;
use faultlab_core::sim::End;
use std::sync::Arc;
use toml::Table;

/// Each replay stops after so many events. What a run must reach comes early, if it can come at all.
const EVENTS: u64 = 30_000;

/// The factors by which timeouts grow.
const FACTORS: [u64; 3] = [4, 16, 64];

/// The lengths of longer runs, in seconds.
const LENGTHS: [u64; 8] = [1, 5, 20, 120, 600, 3_600, 21_600, 86_400];

/// A run in which a property never happened.
struct Search<'s> {
    original: Cured,
    report: &'s RunReport,
    property: &'static str,
}

/// The settings that keep a property from happening, and the length of the run if that does too.
pub(super) fn causes(
    file: &Common,
    settings: &Arc<dyn AnyConfigured>,
    report: &RunReport,
    property: &'static str,
) -> Vec<WeakSetting> {
    let search = Search { original: Cured::new(file.clone(), settings.clone()), report, property };
    search.settings().into_iter().chain(search.length()).collect()
}

impl Search<'_> {
    fn settings(&self) -> Option<WeakSetting> {
        let own = cured::config(&*self.original.settings);
        let mut config = self.candidates(&own).into_iter().find(|config| self.is_cured_by(config))?;
        // Only the changes that are needed stay.
        for (key, value) in &own {
            let mut fewer = config.clone();
            if fewer.insert(key.clone(), value.clone()).as_ref() != Some(value)
                && fewer != own
                && self.is_cured_by(&fewer)
            {
                config = fewer;
            }
        }
        let cured = self.with(&config)?;
        let config = cured::config(&*cured.settings);
        let keys = own.iter().filter(|(key, value)| config.get(*key) != Some(value)).map(|(key, _)| key.as_str());
        let setting = weak::written(&Vec::from_iter(keys), &self.original.file, &*self.original.settings);
        let reason = "with that, this run never gets so far";
        self.blame(&cured, setting, reason, &cured.changes(&*self.original.settings).join(", "))
    }

    /// One setting at a time with its default, then all timeouts with theirs, and then longer and longer timeouts.
    fn candidates(&self, own: &Table) -> Vec<Table> {
        let without = |keys: &[&str]| {
            let mut config = own.clone();
            config.retain(|key, _| !keys.contains(&key));
            config
        };
        let [changed, _] = self.original.settings.tables();
        // A table may be the whole architecture, and without a profile it is another system.
        let single = changed.iter().filter(|(key, value)| *key != "profile" && !value.is_table());
        let mut candidates: Vec<Table> = single.map(|(key, _)| without(&[key])).collect();
        let keys = self.original.settings.about().timeouts;
        let defaults = self.with(&without(keys)).map_or(own.clone(), |cured| cured::config(&*cured.settings));
        let longer = FACTORS.iter().map(|factor| {
            let timeouts = Timeouts { keys, round_trip: USUAL.times(*factor) };
            let mut config = defaults.clone();
            config.iter_mut().for_each(|(key, value)| timeouts.stretch(key, value));
            config
        });
        candidates.push(defaults.clone());
        candidates.extend(longer);
        candidates.retain(|config| config != own);
        candidates
    }

    fn with(&self, config: &Table) -> Option<Cured> {
        let settings = self.original.settings.with_config(config)?;
        is_sensible(&self.original.file, &*settings).then(|| Cured::new(self.original.file.clone(), settings))
    }

    /// Any change makes a run take another course, in which it may happen by chance. So the change must help under two seeds.
    fn is_cured_by(&self, config: &Table) -> bool {
        let mut seeds = [self.report.seed, self.report.seed.wrapping_add(1)].into_iter();
        self.with(config).is_some_and(|cured| seeds.all(|seed| has_happened(&replay(&cured, seed), self.property)))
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
            if has_happened(&report, self.property) {
                let [setting, cure] =
                    [&self.original, &longer].map(|it| format!("duration = \"{}\"", it.file.duration));
                return self.blame(&longer, setting, "the run ends too early", &cure);
            }
            if report.end != End::Finished {
                return None;
            }
        }
        None
    }

    /// A setting, with all that has never happened and does with its cure.
    fn blame(&self, cured: &Cured, setting: String, reason: &'static str, cure: &str) -> Option<WeakSetting> {
        let replay = replay(cured, self.report.seed);
        let absent = self.report.properties.iter().filter(|it| it.judged.standing == PropertyStatus::NeverHappened);
        let gives_up = absent.map(|it| it.judged.claim.name).filter(|name| has_happened(&replay, name)).collect();
        let replay = Some("In a replay with this cure it happens.".into());
        (!setting.is_empty()).then(|| WeakSetting { setting, gives_up, reason, cure: intern(cure), replay })
    }
}

fn replay(scenario: &Cured, seed: u64) -> RunReport {
    let mut file = scenario.file.clone();
    file.limits.events = EVENTS;
    run::run(&file, &*scenario.settings, &RunOptions { seed: Some(seed), trace: false }, false)
}

fn has_happened(report: &RunReport, property: &str) -> bool {
    let mut properties = report.properties.iter().map(|it| &it.judged);
    properties.any(|it| it.claim.name == property && matches!(it.standing, PropertyStatus::Happened(_)))
}
