//! Why something that a run must reach, such as a first commit or progress after its faults, never happened.
//!
//! Any timeout can be too short for some network, and any run too short for some settings. So no pattern lists these causes: replays
//! look for a small change of the file with which it does happen. Other violations get no such search, because a long timeout also
//! moves their harm beyond the end of the run.

use super::cured::{self, Cured};
use super::evidence::AFFORDABLE_EVENTS;
use super::is_sensible;
use super::timeouts::{Timeouts, USUAL};
use super::trial::Replay;
use crate::file::Scenario;
use crate::running::configured::AnyConfigured;
use crate::running::expectations::Status;
use crate::running::run::{self, RunOptions, RunReport};
use crate::running::weak::{self, WeakSetting};
use faultlab_check::{Judged, PROGRESS, PropertyStatus, intern};
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::sim::End;
use faultlab_experiment::{Runner, minimal};
use std::rc::Rc;
use std::sync::Arc;
use toml::{Table, Value};

/// Each replay stops after so many events. What a run must reach comes early, if it can come at all and follows no fault.
const EVENTS: u64 = 30_000;

/// The factors by which timeouts grow.
const FACTORS: [u64; 3] = [4, 16, 64];

/// The lengths of longer runs, in seconds.
const LENGTHS: [u64; 8] = [1, 5, 20, 120, 600, 3_600, 21_600, 86_400];

/// The settings that keep properties from happening, or else the length of the run. Those that are `known` have their causes.
pub(super) fn causes(
    file: &Scenario,
    settings: &Arc<dyn AnyConfigured>,
    report: &RunReport,
    known: &[WeakSetting],
) -> Vec<WeakSetting> {
    let mut original = Cured::new(file.clone(), settings.clone());
    let mut causes: Vec<WeakSetting> = Vec::new();
    for property in absent(report) {
        if known.iter().chain(&causes).any(|weak| weak.explains(property)) {
            continue;
        }
        original.file.limits.events = if property == PROGRESS.name { AFFORDABLE_EVENTS } else { EVENTS };
        for cause in (Search { original: &original, report, property, runner: Runner::default() }).causes() {
            // This cure goes further than an earlier one of the same setting.
            causes.retain(|earlier| earlier.setting != cause.setting);
            causes.push(cause);
        }
    }
    causes
}

/// The properties that never happened, against what the file expects.
fn absent(report: &RunReport) -> impl Iterator<Item = &'static str> {
    let unmet = report.properties.iter().filter(|property| property.status == Status::Unmet).map(|it| &it.judged);
    let is_absent = |judged: &&Judged| match judged.standing {
        PropertyStatus::Broken(_) => judged.claim.name == PROGRESS.name,
        _ => judged.standing == PropertyStatus::NeverHappened,
    };
    unmet.filter(is_absent).map(|judged| judged.claim.name)
}

/// A run in which a property never happened.
struct Search<'s> {
    original: &'s Cured,
    report: &'s RunReport,
    property: &'static str,
    /// By the changes of the settings, the duration and the seed.
    runner: Runner<(Vec<Text>, Span, u64), Rc<RunReport>>,
}

impl Search<'_> {
    /// A setting that makes the work slow and the timeout that it exceeds are both causes.
    fn causes(&self) -> Vec<WeakSetting> {
        let mut causes = Vec::from_iter(self.smallest_change(self.single_defaults()));
        // The file bounds the time for progress, so neither more patience nor a longer run helps.
        if self.property != PROGRESS.name {
            causes.extend(self.smallest_change(self.other_timeouts()));
            // Beside another cause, a much longer run would only wait for luck.
            let tries = if causes.is_empty() { LENGTHS.len() } else { 1 };
            causes.extend(self.length(tries));
        }
        causes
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

    /// The first of these settings with which it happens, with only those of its changes that are needed.
    fn smallest_change(&self, choices: Vec<Table>) -> Option<WeakSetting> {
        let own = self.config();
        // Any change makes a run take another course, in which it may happen by chance. So the change must help under two seeds.
        let seeds = [self.report.seed, self.report.seed.wrapping_add(1)];
        let is_cure = |config: &Table| {
            let cured = self.with(config).filter(|_| *config != own);
            cured.is_some_and(|cured| seeds.iter().all(|seed| self.is_cured(&self.replay(&cured, *seed))))
        };
        let choice = choices.into_iter().find(is_cure)?;
        let with_changed = |keys: &[&String]| {
            let kept = own.iter().filter(|(key, _)| !keys.contains(key));
            choice.iter().chain(kept).map(|(key, value)| (key.clone(), value.clone())).collect()
        };
        let changed = own.keys().filter(|key| choice.get(*key) != own.get(*key)).collect();
        let cured = self.with(&with_changed(&minimal(changed, |keys| is_cure(&with_changed(keys)))))?;
        let config = cured::config(&*cured.settings);
        let changed = own.iter().filter(|(key, value)| config.get(*key) != Some(value));
        let keys: Vec<&str> = changed.map(|(key, _)| key.as_str()).collect();
        let setting = weak::written(&keys, &self.original.file, &*self.original.settings);
        let cure = Text::join(cured.changes(&*self.original.settings), ", ");
        let reason = match self.property == PROGRESS.name {
            true => "with that, no operation completes in time after the faults",
            false => "with that, this run never gets so far",
        };
        (!keys.is_empty()).then(|| self.blame(&cured, setting, reason, &cure))
    }

    /// Whether it happens in a replay, and nothing breaks that held in the run.
    fn is_cured(&self, replay: &RunReport) -> bool {
        let has_held = |property: &str| self.report.violations().all(|(name, _)| name != property);
        let broken = replay.properties.iter().filter(|it| it.status == Status::Unmet).map(|it| &it.judged);
        let mut broken = broken.filter(|it| matches!(it.standing, PropertyStatus::Broken(_)));
        has_happened(replay, self.property) && !broken.any(|it| has_held(it.claim.name))
    }

    fn with(&self, config: &Table) -> Option<Cured> {
        let settings = self.original.settings.with_config(config)?;
        is_sensible(&self.original.file, &*settings).then(|| Cured::new(self.original.file.clone(), settings))
    }

    fn length(&self, tries: usize) -> Option<WeakSetting> {
        let mut longer = self.original.clone();
        let lengths =
            LENGTHS.map(Span::from_secs).into_iter().filter(|length| *length >= self.report.duration.times(2));
        for length in lengths.take(tries) {
            longer.file.duration = length;
            if !is_sensible(&longer.file, &*longer.settings) {
                return None;
            }
            let report = self.replay(&longer, self.report.seed);
            if self.is_cured(&report) {
                let [setting, cure] = [self.report.duration, length].map(|length| format!("duration = \"{length}\""));
                return Some(self.blame(&longer, setting.into(), "the run ends too early", &cure));
            }
            if report.end != End::Finished {
                return None;
            }
        }
        None
    }

    /// A setting, with all that never happened and does in a replay with its cure.
    fn blame(&self, cured: &Cured, setting: Text, reason: &'static str, cure: &str) -> WeakSetting {
        let replay = self.replay(cured, self.report.seed);
        let gives_up = absent(self.report).filter(|name| has_happened(&replay, name)).collect();
        let weak = WeakSetting { setting, gives_up, reason, cure: intern(cure), replay: None };
        let violated: Vec<_> = self.report.violations().map(|(name, _)| name).collect();
        let mut replay = Replay::from_report(&replay);
        // What has happened stays so, however early the replay was stopped.
        replay.judged_until = Time::MAX;
        WeakSetting { replay: Some(replay.sentence(&weak, &cure.into(), &violated)), ..weak }
    }

    fn replay(&self, scenario: &Cured, seed: u64) -> Rc<RunReport> {
        let options = RunOptions { seed: Some(seed), trace: false };
        let variant = (scenario.changes(&*self.original.settings), scenario.file.duration, seed);
        self.runner.run(variant, || run::run(&scenario.file, &*scenario.settings, &options, false).into())
    }
}

fn has_happened(report: &RunReport, property: &str) -> bool {
    let mut properties = report.properties.iter().map(|it| &it.judged);
    properties.any(|it| it.claim.name == property && matches!(it.standing, PropertyStatus::Happened(_)))
}
