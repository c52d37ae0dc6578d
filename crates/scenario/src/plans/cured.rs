//! A scenario without one of its weak settings.

use super::is_sensible;
use crate::faults::table::FaultTable;
use crate::file::Scenario;
use crate::pattern::tradeoff::Tradeoff;
use crate::running::configured::AnyConfigured;
use crate::running::weak::{self, Assumption, Weakness};
use crate::tables::machines::OnCrashSetting;
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::text;
use std::sync::Arc;
use toml::{Table, Value};

/// A scenario for a replay.
#[derive(Clone)]
pub(super) struct Cured {
    pub(super) file: Scenario,
    pub(super) settings: Arc<dyn AnyConfigured>,
    /// The reasons of the weak settings that are gone.
    pub(super) removed: Vec<&'static str>,
    /// What has changed outside `[config]`, in words that can follow "with".
    pub(super) outside: Vec<&'static str>,
}

impl Cured {
    pub(super) fn new(file: Scenario, settings: Arc<dyn AnyConfigured>) -> Self {
        Self { file, settings, removed: Vec::new(), outside: Vec::new() }
    }

    /// The same without a weakness; `None` if no setting takes it away.
    pub(super) fn without(&self, reason: &'static str, weakness: Weakness) -> Option<Self> {
        let mut cured = self.clone();
        cured.removed.push(reason);
        let file = &mut cured.file;
        let change = match weakness {
            Weakness::Assumption(Assumption::Barrier) => {
                file.disk.barrier = true;
                "barrier = true in [disk]"
            }
            Weakness::Assumption(Assumption::HonestSync) => {
                file.disk.lying_sync = None;
                remove_faults(file, |fault| fault.lying_sync.is_some());
                "no lying_sync"
            }
            Weakness::Assumption(Assumption::OrderedLoss) => {
                file.disk.on_crash = OnCrashSetting::Prefix;
                "on_crash = \"prefix\""
            }
            Weakness::Assumption(Assumption::DiskStays) => {
                file.fault.iter_mut().for_each(|fault| fault.wipe = false);
                "wipe = false"
            }
            Weakness::Assumption(Assumption::IntactMessages) => {
                remove_faults(file, |fault| fault.corrupt_silently.is_some());
                "no corrupt_silently"
            }
            Weakness::Tradeoff(tradeoff) if tradeoff.is_about_clocks() => {
                file.clock.clear();
                remove_faults(file, |fault| fault.clock_drift.is_some() || fault.clock_step.is_some());
                "right clocks"
            }
            Weakness::Tradeoff(tradeoff) => return Some(Self { settings: self.settings_without(tradeoff)?, ..cured }),
        };
        cured.outside.push(change);
        Some(cured)
    }

    /// The same with the example of a tradeoff, if that has one which is valid here.
    pub(super) fn with_example(&self, weakness: Weakness) -> Option<Self> {
        let Weakness::Tradeoff(tradeoff) = weakness else { return None };
        let settings = self.settings.with_config(&merged(config(&*self.settings), parse(tradeoff.example?)?))?;
        let mut cured = Self { settings, ..self.clone() };
        cured.removed.push(tradeoff.reason);
        is_sensible(&self.file_to_validate(), &*cured.settings).then_some(cured)
    }

    /// How it differs from a scenario with these settings: `r = 2`, `no join`, `right clocks`.
    pub(super) fn changes(&self, before: &dyn AnyConfigured) -> Vec<Text> {
        let mut changes = Vec::new();
        differences("", &config(before), &config(&*self.settings), &mut changes);
        changes.extend(self.outside.iter().map(|change| Text::from(*change)));
        changes
    }

    /// The same without the faults that begin after a moment.
    pub(super) fn with_faults_until(&self, moment: Time) -> Self {
        let mut cured = self.clone();
        remove_faults(&mut cured.file, |fault| Time::ZERO + fault.at > moment);
        cured
    }

    pub(super) fn without_faults(&self) -> Self {
        let mut cured = self.clone();
        remove_faults(&mut cured.file, |_| true);
        cured
    }

    pub(super) fn with_seed(&self, seed: u64) -> Self {
        let mut cured = self.clone();
        cured.file.seed = seed;
        cured
    }

    /// For each of its faults, whether it is removed.
    pub(super) fn removed_faults(&self) -> Vec<bool> {
        self.file.fault.iter().map(FaultTable::is_removed).collect()
    }

    /// The first valid settings that do not have a tradeoff: those with its cure, with a time limit that outlasts the run, or with
    /// the defaults of more and more of its keys.
    fn settings_without(&self, tradeoff: Tradeoff) -> Option<Arc<dyn AnyConfigured>> {
        let mut config = config(&*self.settings);
        let mut cures = vec![tradeoff.stated_cure().to_owned()];
        if let [key] = tradeoff.keys
            && tradeoff.is_time_limit()
        {
            cures.push(format!("{key} = '{}'", self.file.duration.times(2)));
        }
        let mut choices: Vec<Table> =
            cures.iter().filter_map(|cure| Some(merged(config.clone(), parse(cure)?))).collect();
        for key in tradeoff.keys {
            remove(&mut config, key);
            choices.push(config.clone());
        }
        // Other settings may make no sense without these, as `retry_on` without `retries`.
        for problem in self.settings.with_config(&config).iter().flat_map(|settings| settings.problems(Span::ZERO)) {
            let names = problem.path.into_iter().skip(1).filter(|name| name.parse::<usize>().is_err());
            remove(&mut config, &Vec::from_iter(names).join("."));
            choices.push(config.clone());
        }
        // The cures of two tradeoffs can undo each other.
        let is_unwanted = |left: &Tradeoff| {
            left.reason == tradeoff.reason || left.hazard.is_none() && self.removed.contains(&left.reason)
        };
        let mut choices = choices.iter().filter_map(|config| self.settings.with_config(config));
        let file = self.file_to_validate();
        choices.find(|settings| {
            is_sensible(&file, &**settings) && !weak::tradeoffs(&file, &**settings).iter().any(is_unwanted)
        })
    }

    /// Removed faults, and the names of properties that other settings do not have, would count as mistakes.
    pub(super) fn file_to_validate(&self) -> Scenario {
        let mut file = self.file.clone();
        file.fault.retain(|fault| !fault.is_removed());
        file.expect = Default::default();
        file
    }
}

/// All values of a profile are in the table. Without its name, a missing key has the pattern's own default.
pub(super) fn config(settings: &dyn AnyConfigured) -> Table {
    let [mut config, _] = settings.whole_tables();
    config.remove("profile");
    config
}

/// Changes such as `r = 2, calls.budget = "10%"`; `None` if they are other words.
pub(super) fn parse(changes: &str) -> Option<Table> {
    format!("{{ {changes} }}").parse::<Value>().ok()?.try_into().ok()
}

fn merged(mut table: Table, changes: Table) -> Table {
    for (key, change) in changes {
        let value = match (table.remove(&key), change) {
            (Some(Value::Table(inner)), Value::Table(changes)) => merged(inner, changes).into(),
            (Some(list @ Value::Array(_)), Value::Table(changes)) => with_calls_changed(list, &changes),
            (_, change) => change,
        };
        table.insert(key, value);
    }
    table
}

/// Changes the calls in a list by the names of their targets, as a variant does.
fn with_calls_changed(value: Value, changes: &Table) -> Value {
    let own = value.get("to").and_then(Value::as_str).and_then(|to| changes.get(to)?.as_table());
    match (value, own) {
        (Value::Array(list), _) => Value::Array(list.into_iter().map(|it| with_calls_changed(it, changes)).collect()),
        (Value::Table(call), Some(own)) => merged(call, own.clone()).into(),
        (value, _) => value,
    }
}

/// Lists the keys whose values differ, as `--set` names them.
fn differences(prefix: &str, before: &Table, after: &Table, found: &mut Vec<Text>) {
    let numbered =
        |list: &[Value]| list.iter().enumerate().map(|(at, entry)| (at.to_string(), entry.clone())).collect();
    for (key, new) in after.iter().filter(|(key, new)| before.get(*key) != Some(new)) {
        let inner = format!("{prefix}{key}.");
        match (before.get(key), new) {
            (Some(Value::Table(old)), Value::Table(new)) => differences(&inner, old, new, found),
            (Some(Value::Array(old)), Value::Array(new))
                if old.len() == new.len() && old.iter().any(Value::is_table) =>
            {
                differences(&inner, &numbered(old), &numbered(new), found);
            }
            _ => found.push(format!("{prefix}{key} = {new}").into()),
        }
    }
    found.extend(
        before.keys().filter(|key| !after.contains_key(*key)).map(|key| text!("no {}", format!("{prefix}{key}"))),
    );
}

fn remove_faults(file: &mut Scenario, is_meant: impl Fn(&FaultTable) -> bool) {
    file.fault.iter_mut().filter(|fault| is_meant(fault)).for_each(FaultTable::remove);
}

/// Removes a key with dots, in which `*` stands for any name.
fn remove(table: &mut Table, key: &str) {
    let Some((first, rest)) = key.split_once('.') else { return drop(table.remove(key)) };
    let inner = table.iter_mut().filter(|(name, _)| first == "*" || *name == first);
    inner.for_each(|(_, value)| remove_within(value, rest));
}

/// The same in a table, or in each entry of a list.
fn remove_within(value: &mut Value, key: &str) {
    match value {
        Value::Table(table) => remove(table, key),
        Value::Array(entries) => entries.iter_mut().for_each(|entry| remove_within(entry, key)),
        _ => {}
    }
}
