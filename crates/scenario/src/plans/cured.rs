//! A scenario without one of its weak settings.

use super::is_sensible;
use crate::faults::table::FaultTable;
use crate::file::own::Common;
use crate::pattern::tradeoff::{Hazard, Tradeoff};
use crate::running::configured::AnyConfigured;
use crate::running::weak::{self, Assumption, Weakness};
use crate::tables::machines::OnCrashSetting;
use faultlab_core::engine::{Span, Time};
use std::sync::Arc;
use toml::{Table, Value};

/// A scenario for a replay.
#[derive(Clone)]
pub(super) struct Cured {
    pub(super) file: Common,
    pub(super) settings: Arc<dyn AnyConfigured>,
    /// The reasons of the weak settings that are gone.
    pub(super) removed: Vec<&'static str>,
}

impl Cured {
    /// The same without a weakness; `None` if no setting takes it away.
    pub(super) fn without(&self, reason: &'static str, weakness: Weakness) -> Option<Self> {
        let mut cured = self.clone();
        cured.removed.push(reason);
        let file = &mut cured.file;
        match weakness {
            Weakness::Assumption(Assumption::Barrier) => file.disk.barrier = true,
            Weakness::Assumption(Assumption::HonestSync) => {
                file.disk.lying_sync = None;
                postpone(file, |fault| fault.lying_sync.is_some());
            }
            Weakness::Assumption(Assumption::OrderedLoss) => file.disk.on_crash = OnCrashSetting::Prefix,
            Weakness::Assumption(Assumption::DiskStays) => file.fault.iter_mut().for_each(|fault| fault.wipe = false),
            Weakness::Assumption(Assumption::IntactMessages) => {
                postpone(file, |fault| fault.corrupt_silently.is_some())
            }
            Weakness::Tradeoff(Tradeoff { hazard: Some(Hazard::DriftingClocks | Hazard::WrongClocks), .. }) => {
                file.clock.clear();
                postpone(file, |fault| fault.clock_drift.is_some() || fault.clock_step.is_some());
            }
            Weakness::Tradeoff(tradeoff) => cured.settings = self.settings_without(tradeoff)?,
        }
        Some(cured)
    }

    /// The same without the faults that begin after a moment.
    pub(super) fn with_faults_until(&self, moment: Time) -> Self {
        let mut cured = self.clone();
        postpone(&mut cured.file, |fault| Time::ZERO + fault.at > moment);
        cured
    }

    /// How many of its faults never begin.
    pub(super) fn postponed(&self) -> usize {
        self.file.fault.iter().filter(|fault| fault.at > self.file.duration).count()
    }

    /// The first valid settings that do not have a tradeoff: those with its cure, or with the defaults of more and more of its keys.
    fn settings_without(&self, tradeoff: Tradeoff) -> Option<Arc<dyn AnyConfigured>> {
        let [mut config, _] = self.settings.whole_tables();
        // All values of the profile are in the table. Without its name, a missing key has the pattern's own default.
        config.remove("profile");
        let mut choices = Vec::new();
        if let Ok(cure) = tradeoff.cure.split(';').next()?.parse::<Table>() {
            choices.push(config.clone().into_iter().chain(cure).collect());
        }
        for key in tradeoff.keys {
            remove(&mut config, key);
            choices.push(config.clone());
        }
        // Other settings may make no sense without these, as `retry_on` without `retries`.
        for mistake in self.settings.with_config(&config).iter().flat_map(|settings| settings.mistakes(Span::ZERO)) {
            let names = mistake.path.into_iter().skip(1).filter(|name| name.parse::<usize>().is_err());
            remove(&mut config, &Vec::from_iter(names).join("."));
            choices.push(config.clone());
        }
        // Postponed faults, and the names of properties that other settings do not have, would count as mistakes.
        let mut file = self.file.clone();
        file.fault.retain(|fault| fault.at <= self.file.duration);
        file.expect = Default::default();
        // The cures of two tradeoffs can undo each other.
        let is_unwanted = |left: &Tradeoff| {
            left.reason == tradeoff.reason || left.hazard.is_none() && self.removed.contains(&left.reason)
        };
        let mut choices = choices.iter().filter_map(|config| self.settings.with_config(config));
        choices.find(|settings| {
            is_sensible(&file, &**settings) && !weak::tradeoffs(&file, &**settings).iter().any(is_unwanted)
        })
    }
}

/// Moves faults beyond the end. They stay in the list, so that the others keep their numbers, and with them their random targets.
fn postpone(file: &mut Common, is_meant: impl Fn(&FaultTable) -> bool) {
    let never = file.duration.times(2);
    file.fault.iter_mut().filter(|fault| is_meant(fault)).for_each(|fault| fault.at = never);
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
