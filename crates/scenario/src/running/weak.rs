//! The settings of a scenario that give up properties: the tradeoffs of its pattern, and disks and faults that no pattern survives.

use super::blueprint::place_in_regions;
use super::configured::AnyConfigured;
use crate::faults::nemesis::Kind as Random;
use crate::faults::table::FaultTable;
use crate::faults::times::{begin_times, longest_wait};
use crate::file::Scenario;
use crate::pattern::tradeoff::{Hazard, Tradeoff};
use crate::tables::machines::{ClockTable, OnCrashSetting};
use crate::tables::select::Selector;
use faultlab_check::{Kind, NO_PANIC};
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::engine::{Drift, Share, Span, Text};
use faultlab_core::text;
use serde::Serialize;
use std::fmt;
use toml::{Table, Value};

/// A setting of a scenario that gives up some of the properties by which it is judged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WeakSetting {
    /// As a file would write it: `acks = "1"`.
    pub setting: Text,
    /// The properties that may break without any bug.
    pub gives_up: Vec<&'static str>,
    /// How they break.
    pub reason: &'static str,
    /// What gets them back. It is empty if a replay has shown that the usual cure breaks another property.
    pub cure: &'static str,
    /// For a setting that is blamed: a sentence about what a replay of the same seed without it has shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replay: Option<Text>,
}

impl WeakSetting {
    /// Whether it gives up this property.
    pub fn explains(&self, property: &str) -> bool {
        self.gives_up.contains(&property)
    }

    /// All that it says in words. A cure is its settings, and perhaps a remark behind a semicolon.
    pub fn texts(self) -> impl Iterator<Item = Text> {
        [self.setting, Text::join(self.cure.splitn(2, "; "), "; ")].into_iter().chain(self.replay)
    }

    /// Why it gives up the property that `name` stands for, the cure, and what a replay has shown.
    pub fn sentences(&self, name: &str) -> String {
        let Self { setting, reason, cure, .. } = self;
        let replay = self.replay.as_ref().map(|replay| format!(" {replay}")).unwrap_or_default();
        let cure = if cure.is_empty() { String::new() } else { format!(" Cure: {cure}.") };
        format!("{setting} gives up {name}: {reason}.{cure}{replay}")
    }
}

#[derive(Clone, Copy)]
pub(crate) enum Weakness {
    Tradeoff(Tradeoff),
    Assumption(Assumption),
}

/// Every pattern assumes that disks keep what they have synced, and that messages arrive unchanged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Assumption {
    Barrier,
    HonestSync,
    OrderedLoss,
    DiskStays,
    IntactMessages,
}

/// All weak settings of a scenario.
pub(crate) fn settings(file: &Scenario, settings: &dyn AnyConfigured) -> Vec<(WeakSetting, Weakness)> {
    let mut judged = settings.properties();
    judged.push(NO_PANIC);
    judged.retain(|property| !file.expect.ignores.iter().any(|name| name == property.name));
    let mut all = Vec::new();
    for assumption in broken_assumptions(file, settings) {
        let [setting, reason, cure] = assumption.words();
        let gives_up = judged.iter().filter(|property| property.kind != Kind::Sometimes);
        let gives_up = gives_up.map(|property| property.name).collect();
        let weak = WeakSetting { setting: setting.into(), gives_up, reason, cure, replay: None };
        all.push((weak, Weakness::Assumption(assumption)));
    }
    for tradeoff in tradeoffs(file, settings) {
        let Tradeoff { keys, properties, reason, cure, .. } = tradeoff;
        let mut gives_up = properties.to_vec();
        gives_up.retain(|name| judged.iter().any(|property| property.name == *name));
        if !gives_up.is_empty() {
            let setting = written(keys, file, settings);
            let setting = if tradeoff.is_about_clocks() { text!("a wrong clock with {setting}") } else { setting };
            all.push((WeakSetting { setting, gives_up, reason, cure, replay: None }, Weakness::Tradeoff(tradeoff)));
        }
    }
    all
}

/// The tradeoffs of the pattern that apply to a scenario.
pub(crate) fn tradeoffs(file: &Scenario, settings: &dyn AnyConfigured) -> Vec<Tradeoff> {
    let mut all = settings.tradeoffs();
    all.retain(|tradeoff| tradeoff.applies && tradeoff.hazard.is_none_or(|hazard| has(file, settings, hazard)));
    all
}

fn broken_assumptions(file: &Scenario, settings: &dyn AnyConfigured) -> impl Iterator<Item = Assumption> {
    let any_fault = |is: fn(&FaultTable) -> bool| file.fault.iter().any(is);
    let all = [
        (Assumption::Barrier, !file.disk.barrier),
        (Assumption::HonestSync, file.disk.lying_sync.is_some() || any_fault(|fault| fault.lying_sync.is_some())),
        (Assumption::OrderedLoss, file.disk.on_crash == OnCrashSetting::Subset && !settings.tolerance().any_write_lost),
        (Assumption::DiskStays, has(file, settings, Hazard::LostDisk)),
        (Assumption::IntactMessages, any_fault(|fault| fault.corrupt_silently.is_some())),
    ];
    all.into_iter().filter_map(|(assumption, is_broken)| is_broken.then_some(assumption))
}

impl Assumption {
    /// The part of a file that breaks it, the harm, and the cure.
    fn words(self) -> [&'static str; 3] {
        match self {
            Self::Barrier => [
                "[disk] barrier = false",
                "a node answers before its write is durable, so a crash can take the write back",
                "barrier = true in [disk]",
            ],
            Self::HonestSync => [
                "lying_sync",
                "a node acts on writes that are confirmed and not durable, and a crash can take them back",
                "use disks that honour a sync",
            ],
            Self::OrderedLoss => [
                "[disk] on_crash = \"subset\"",
                "the pattern assumes that a crash loses only the last writes",
                "on_crash = \"prefix\"",
            ],
            Self::DiskStays => [
                "wipe = true",
                "a node loses its disk, and with it what it has promised",
                "keep the disk. Data survives its loss only on other nodes, and a node that has voted must rejoin as a new one",
            ],
            Self::IntactMessages => {
                ["corrupt_silently", "nodes trust what they receive", "use checksums, as the fault `corrupt` does"]
            }
        }
    }
}

fn has(file: &Scenario, settings: &dyn AnyConfigured, hazard: Hazard) -> bool {
    let draws = |kind: Random| {
        file.nemesis.as_ref().is_some_and(|nemesis| {
            nemesis.kinds.contains(&kind) || nemesis.phase.iter().any(|phase| phase.kinds.contains(&kind))
        })
    };
    match hazard {
        Hazard::DriftingClocks => {
            let tolerated = i64::from(settings.tolerance().drift.as_ppm());
            draws(Random::ClockDrift) || drifts(file, settings.nodes()).iter().any(|drift| drift.abs() > tolerated)
        }
        Hazard::WrongClocks => {
            let nodes = settings.nodes();
            let has_client = |who: &Selector| {
                who.fixed_nodes(&nodes).is_some_and(|named| named.iter().any(|node| nodes[*node].client))
            };
            let is_wrong =
                |clock: &ClockTable| !clock.offset.is_zero() || clock.drift != Drift::NONE && has_client(&clock.node);
            let is_set = has(file, settings, Hazard::SetClocks);
            let client_drifts =
                file.fault.iter().flat_map(|fault| &fault.clock_drift).any(|drift| has_client(&drift.who));
            is_set || client_drifts || file.clock.iter().any(is_wrong) || has(file, settings, Hazard::DriftingClocks)
        }
        Hazard::SetClocks => draws(Random::ClockStep) || file.fault.iter().any(|fault| fault.clock_step.is_some()),
        Hazard::LastingFault => {
            let stops = |fault: &&FaultTable| {
                let loses = fault.drop.is_some() || fault.degrade.as_ref().is_some_and(|link| link.loss.is_some());
                let cuts = fault.partition.is_some() || fault.one_way.is_some();
                let has_no_disk = fault.disk_error.is_some() || fault.disk_full.is_some() || fault.stall.is_some();
                fault.crash.is_some() || fault.pause.is_some() || fault.clog.is_some() || cuts || loses || has_no_disk
            };
            let lasts = |fault: &FaultTable| fault.lasts.is_none_or(|lasts| fault.at + lasts >= file.duration);
            file.fault.iter().filter(stops).any(lasts)
        }
        Hazard::LostDisk => file.fault.iter().any(|fault| fault.wipe),
        Hazard::RunLongerThan(length) => outlasts(file, settings, length),
        Hazard::TroubledRunLongerThan(length) => {
            let has_faults = !file.fault.is_empty() || file.nemesis.is_some() || file.schedule.is_some();
            let has_own = file
                .written
                .iter()
                .any(|(table, _)| ["network", "disk", "nodes", "workload"].contains(&table.as_str()));
            outlasts(file, settings, length) && (has_faults || has_own || file.network.loss != Share::NEVER)
        }
    }
}

/// Whether the run is longer than this on the fastest of its clocks.
fn outlasts(file: &Scenario, settings: &dyn AnyConfigured, length: Span) -> bool {
    let has_drift = !file.clock.is_empty() || file.fault.iter().any(|fault| fault.clock_drift.is_some());
    let fastest = if has_drift { drifts(file, settings.nodes()).into_iter().max().unwrap_or(0) } else { 0 };
    file.duration + (file.duration / 1_000_000).times(fastest.max(0).unsigned_abs()) > length
}

/// The drifts that clocks can have, in parts per million. A fault adds to the drift that a clock has already, so it may also
/// take some away: a sweep makes a clock 40 % fast, and then slows it down by 80 %.
fn drifts(file: &Scenario, mut nodes: Vec<NodeInfo>) -> Vec<i64> {
    place_in_regions(&mut nodes, &file.regions);
    let end = |fault: &FaultTable| {
        let last = begin_times(fault, file.duration).last().unwrap_or(fault.at);
        fault.lasts.map_or(file.duration, |lasts| last + longest_wait(fault, file.duration) + lasts)
    };
    let mut drifts = Vec::new();
    for (index, node) in nodes.iter().enumerate() {
        // Who has a role is not known before the run, so it may be any server.
        let may_select = |who: &Selector| who.fixed_nodes(&nodes).map_or(!node.client, |named| named.contains(&index));
        let clocks = file.clock.iter().filter(|clock| may_select(&clock.node));
        let own: i64 = clocks.map(|clock| i64::from(clock.drift.as_ppm())).sum();
        let faults = file.fault.iter().filter_map(|fault| {
            let drift = fault.clock_drift.as_ref().filter(|drift| may_select(&drift.who))?;
            Some((fault.at..end(fault), i64::from(drift.by.as_ppm())))
        });
        let faults: Vec<_> = faults.collect();
        drifts.push(own);
        for (window, by) in &faults {
            let together = faults
                .iter()
                .filter(|(other, by_other)| other.contains(&window.start) && by_other.signum() == by.signum());
            drifts.push(own + together.map(|(_, by)| by).sum::<i64>());
        }
    }
    drifts
}

/// Of the values that one key stands for, so many are named.
pub(crate) const MOST_NAMED: usize = 6;

/// One of the values that a key stands for.
pub(crate) struct Named<'t> {
    /// The key, with a name in the place of each `*`.
    pub(crate) key: String,
    /// The way to it, with the place of each entry of a list.
    pub(crate) path: Vec<String>,
    pub(crate) value: &'t Value,
}

impl fmt::Display for Named<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} = {}", self.key, self.value)
    }
}

/// Settings with their values, and the profile if it is their origin.
pub(crate) fn written(keys: &[&str], file: &Scenario, settings: &dyn AnyConfigured) -> Text {
    let tables = settings.whole_tables();
    // Of several services, a `*` means those whose value is not the default.
    let one = |key: &&str| {
        let changed = key.contains('*').then(|| settings.tables());
        let found = changed.iter().flatten().chain(&tables).map(|table| values(table, key)).find(|it| !it.is_empty());
        let Some(found) = found else { return text!("no {key}") };
        let mut named = Vec::from_iter(found.iter().take(MOST_NAMED).map(Named::to_string));
        named.extend((found.len() > MOST_NAMED).then(|| "…".to_owned()));
        Text::join(named, ", ")
    };
    let text = Text::join(keys.iter().map(one), ", ");
    let is_written = keys.iter().any(|key| file.writes("config", key) || file.writes("workload", key));
    match tables[0].get("profile") {
        Some(profile) if !is_written && keys.iter().all(|key| tables[0].contains_key(*key)) => {
            text!("{text} (profile {profile})")
        }
        _ => text,
    }
}

/// The values under a key with dots.
pub(crate) fn values<'t>(table: &'t Table, key: &str) -> Vec<Named<'t>> {
    let Some((first, rest)) = key.split_once('.') else {
        return Vec::from_iter(table.get(key).map(|value| Named { key: key.into(), path: vec![key.into()], value }));
    };
    let inner = table.iter().filter(|(name, _)| first == "*" || *name == first);
    inner.flat_map(|(name, inner)| below(Some(name), name, values_within(inner, rest))).collect()
}

/// The same in a table, or in the entries of a list. If several entries have the key, each is named by its target or its place.
fn values_within<'t>(inner: &'t Value, key: &str) -> Vec<Named<'t>> {
    let entries = match inner {
        Value::Table(table) => return values(table, key),
        Value::Array(entries) => entries,
        _ => return Vec::new(),
    };
    let mut found = Vec::from_iter(entries.iter().enumerate().map(|(place, it)| (place, values_within(it, key))));
    found.retain(|(_, values)| !values.is_empty());
    let are_several = found.len() > 1;
    let within = |(place, values): (usize, Vec<Named<'t>>)| {
        let number = place.to_string();
        let name = entries[place].get("to").and_then(Value::as_str).unwrap_or(&number);
        below(are_several.then_some(name), &number, values)
    };
    found.into_iter().flat_map(within).collect()
}

fn below<'t>(name: Option<&str>, step: &str, mut values: Vec<Named<'t>>) -> Vec<Named<'t>> {
    for Named { key, path, .. } in &mut values {
        if let Some(name) = name {
            *key = format!("{name}.{key}");
        }
        path.insert(0, step.to_owned());
    }
    values
}
