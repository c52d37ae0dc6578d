//! The setting that a search changes, as a whole number.

use super::sample::Sampling;
use super::search::rounded;
use crate::changes::{self, Intervention, Key, get};
use crate::what_if::{FAULTS, Scaled, Subject};
use crate::{Error, Result};
use faultlab_architecture::Cores;
use faultlab_core::engine::printable::thousands;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_scenario::{Limit, RunReport};
use toml::Value;

/// So many instances take a run noticeably longer.
const LARGE: u64 = 100;

/// What a number counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unit {
    /// Things, such as instances.
    Count,
    /// A rate, in thousandths of a request a second.
    Millihertz,
    /// A length of time.
    Nanoseconds,
    /// A share.
    PartsPerMillion,
    /// Thousandths of a core.
    Millicores,
}

impl Unit {
    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Count => "count",
            Self::Millihertz => "millihertz",
            Self::Nanoseconds => "ns",
            Self::PartsPerMillion => "ppm",
            Self::Millicores => "millicores",
        }
    }

    /// Reads a number with its unit.
    pub fn read(text: &str) -> Option<(Self, u64)> {
        let count = || text.parse().ok().map(|count| (Self::Count, count));
        let rate = || text.parse().ok().map(|rate: Rate| (Self::Millihertz, rate.as_millihertz()));
        let time = || text.parse().ok().map(|time: Span| (Self::Nanoseconds, time.as_nanos()));
        let share = || text.parse().ok().map(|share: Share| (Self::PartsPerMillion, u64::from(share.as_ppm())));
        count().or_else(rate).or_else(time).or_else(share)
    }

    pub fn of(limit: Limit) -> (Self, u64) {
        match limit {
            Limit::Count(count) => (Self::Count, count),
            Limit::Time(time) => (Self::Nanoseconds, time.as_nanos()),
            Limit::Share(share) => (Self::PartsPerMillion, u64::from(share.as_ppm())),
        }
    }

    /// A number as a scenario file says it.
    pub fn write(self, value: u64) -> String {
        match self {
            Self::Count => value.to_string(),
            Self::Millihertz => rate(value).to_string(),
            Self::Nanoseconds => Span::from_nanos(value).to_string(),
            Self::PartsPerMillion => Share::from_ppm(value.min(1_000_000) as u32).to_string(),
            Self::Millicores => format!("{value}m"),
        }
    }

    /// The same as a value of TOML, if that has so great a number.
    fn value(self, number: u64) -> Option<Value> {
        Some(if self == Self::Count { i64::try_from(number).ok()?.into() } else { self.write(number).into() })
    }

    /// The same for a reader: a count has separators.
    pub fn show(self, value: u64) -> String {
        if self == Self::Count { thousands(value) } else { self.write(value) }
    }

    /// The unit of a chart's axis.
    pub fn axis(self) -> &'static str {
        match self {
            Self::Count => "",
            Self::Millihertz => " a second",
            Self::Nanoseconds => ", in ms",
            Self::PartsPerMillion => ", in %",
            Self::Millicores => ", in cores",
        }
    }

    /// A number in thousandths of that unit.
    pub fn thousandths(self, value: u64) -> u64 {
        match self {
            Self::Count => value.saturating_mul(1_000),
            Self::Millihertz | Self::Millicores => value,
            Self::Nanoseconds => value / 1_000,
            Self::PartsPerMillion => value / 10,
        }
    }
}

pub(super) fn rate(millihertz: u64) -> Rate {
    format!("{}.{:03}/s", millihertz / 1_000, millihertz % 1_000).parse().unwrap_or(Rate::per_second(0))
}

/// The setting that a search changes.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Setting {
    pub(super) path: Option<Key>,
    /// What its values count.
    pub unit: Unit,
    /// Its value in the file.
    pub start: u64,
    /// Whether the file has no value, so that this one is measured in a run.
    pub is_measured: bool,
    /// A lower value at which the search begins, because a run at the file's would take too long.
    pub(super) lowered: Option<u64>,
    pub(super) sampling: Sampling,
}

impl Setting {
    /// The rate of requests: that of the file, of its curve's peak, or that at which its clients asked in this run.
    pub(super) fn rate(subject: &Subject, run: &RunReport, sampling: Sampling) -> Self {
        let peak = subject.curve().iter().map(|(_, rate)| rate.as_millihertz()).max();
        let written = get(&subject.written, &["workload", "pace", "rate"]).and_then(read).map(|(_, rate)| rate);
        let asked = u128::from(run.stats.invoked) * 1_000_000_000_000 / u128::from(run.measured().as_nanos().max(1));
        let start = peak.or(written).unwrap_or(rounded(asked as u64).max(1_000));
        Self {
            path: None,
            unit: Unit::Millihertz,
            start,
            is_measured: peak.or(written).is_none(),
            lowered: None,
            sampling,
        }
    }

    pub(super) fn named(subject: &Subject, key: &str, sampling: Sampling) -> Result<Self> {
        // `shop.instances` is short for the setting of a service.
        let of_service = key.split_once('.').filter(|(service, _)| subject.service(service).is_some());
        let is_whole = |first: &str| get(&subject.complete, &[first]).is_some();
        let key = &match of_service.filter(|(service, _)| !is_whole(service)) {
            Some((service, setting)) => format!("{}.{setting}", Key::service(service, &[])),
            None => key.to_owned(),
        };
        let path = Key(changes::keys(key).unwrap_or_default());
        let keys = path.parts();
        let Some(value) = get(&subject.written, &keys).or_else(|| get(&subject.complete, &keys)) else {
            let help = format!(
                "name a setting as in config.services.shop.instances, and give it a first value with --set {key}=VALUE"
            );
            return Err(Error::input(format!("--vary {key}: the file does not have this setting"), help));
        };
        let of_service = if let ["config", "services", _, setting] = keys[..] { setting } else { "" };
        let Some((unit, start)) = number(of_service, value) else {
            let message = format!("--vary {key}: {value} is no count, rate, length of time or share");
            return Err(Error::input(message, "name one number; a key within a table follows a dot"));
        };
        Ok(Self { path: Some(path), unit, start, is_measured: false, lowered: None, sampling })
    }

    /// Its key, or `None` for the rate of requests.
    pub fn key(&self) -> Option<String> {
        self.path.as_ref().map(Key::to_string)
    }

    pub fn is_rate(&self) -> bool {
        self.path.is_none()
    }

    pub(super) fn is_of_faults(&self) -> bool {
        self.path.as_ref().is_some_and(|key| FAULTS.contains(&&*key.0[0]))
    }

    /// Whether it is this setting of a service.
    pub(super) fn is(&self, service: &str, setting: &[&str]) -> bool {
        self.path == Some(Key::service(service, setting))
    }

    /// Where a search begins. From nothing, doubling would take too long to come to a share or a time that matters.
    pub(super) fn first(&self) -> u64 {
        match (self.start, self.unit) {
            (0, Unit::PartsPerMillion) => 1_000,
            (0, Unit::Nanoseconds) => 10_000_000,
            (start, _) => self.lowered.unwrap_or(start),
        }
    }

    /// The services whose autoscalers have settled when a run begins. With a curve, the question is how fast they follow it.
    pub(super) fn settling<'s>(&self, subject: &'s Subject) -> Vec<&'s str> {
        let scaled = subject.services().filter(|(_, it)| it.scale.is_some() && subject.curve().is_empty());
        scaled.map(|(name, _)| name).filter(|name| !self.is(name, &["instances"])).collect()
    }

    /// The [changes](Self::changes) for a value, with a duration that gives a sample, and the instances that autoscalers then keep.
    pub(super) fn settled(&self, subject: &Subject, value: u64) -> Option<Vec<Intervention>> {
        let mut changes = self.changes(subject, value)?;
        let duration = self.sampling.duration(subject, value).filter(|_| self.is_rate());
        changes.extend(duration.map(Intervention::duration));
        let settling = self.settling(subject);
        if !settling.is_empty() {
            let scaled = self.scaled(subject, value).into_iter().filter(|service| settling.contains(&&*service.name));
            changes.extend(scaled.flat_map(|service| service.changes));
        }
        Some(changes)
    }

    /// The autoscalers once they have settled with this value.
    fn scaled(&self, subject: &Subject, value: u64) -> Vec<Scaled> {
        let changed = self.changed(subject, value);
        // The file's own faults come as a surprise.
        let changed =
            changed.map(|changed| if self.sampling.is_after_loss { changed } else { changed.without_faults() });
        changed.map_or(Vec::new(), |changed| changed.scaled(None))
    }

    /// How many instances a service keeps under a steady load, if it has an autoscaler and this is the `setting` of that service.
    fn kept(&self, setting: &[&str], subject: &Subject, value: u64) -> Option<u64> {
        let is_varied = |name: &str| self.is(name, setting);
        subject.services().find(|(name, it)| is_varied(name) && it.scale.is_some() && subject.curve().is_empty())?;
        Some(self.scaled(subject, value).into_iter().find(|service| is_varied(&service.name))?.instances as u64)
    }

    /// If this is a number of instances that an autoscaler changes: what becomes of it.
    pub(super) fn final_instances(&self, subject: &Subject, value: u64) -> Option<u64> {
        self.kept(&["instances"], subject, value).filter(|kept| *kept != value)
    }

    /// If this is an autoscaler's maximum far beyond any need: how many instances it keeps. A higher one only makes runs slow.
    pub(super) fn unused_maximum(&self, subject: &Subject, value: u64) -> Option<u64> {
        let kept = (value > self.start.max(LARGE)).then(|| self.kept(&["scale", "max"], subject, value))??;
        (kept * 8 < value).then_some(kept)
    }

    /// Whether this value moves a fault or an event such as a release into the warm-up, where it would not count.
    pub(super) fn moves_into_warm_up(&self, subject: &Subject, value: u64) -> bool {
        let within = |it: &Subject| it.fault_times().chain(it.events()).filter(|at| *at < it.measure_from).count();
        let may_move = self.unit == Unit::Nanoseconds && !subject.measure_from.is_zero();
        may_move && self.changed(subject, value).is_some_and(|changed| within(&changed) > within(subject))
    }

    /// The scenario with this value, unless it is refused.
    fn changed(&self, subject: &Subject, value: u64) -> Option<Subject> {
        subject.with(&self.changes(subject, value)?).ok()
    }

    /// The changes that give it this value; `None` if its unit has no such value.
    pub(super) fn changes(&self, subject: &Subject, value: u64) -> Option<Vec<Intervention>> {
        if self.unit == Unit::PartsPerMillion && value > 1_000_000 {
            return None;
        }
        if let Some(key) = &self.path {
            return Some(vec![key.clone().set(self.unit.value(value)?)]);
        }
        // A curve keeps its shape, and the value is its peak.
        let scaled = |own: Rate| (u128::from(own.as_millihertz()) * u128::from(value) / u128::from(self.start)) as u64;
        let points: Vec<_> = subject.curve().iter().map(|&(time, own)| (time, rate(scaled(own)))).collect();
        Some(if points.is_empty() { subject.at_rate(rate(value)) } else { vec![Intervention::curve(&points)] })
    }
}

/// The value of a service's setting. In some, "500m" is half a core, and no length of time.
fn number(setting: &str, value: &Value) -> Option<(Unit, u64)> {
    match setting {
        "cores" | "cpu_limit" => Some((Unit::Millicores, value.clone().try_into::<Cores>().ok()?.thousandths().into())),
        _ => read(value),
    }
}

fn read(value: &Value) -> Option<(Unit, u64)> {
    match value {
        Value::Integer(count) => Some((Unit::Count, u64::try_from(*count).ok()?)),
        Value::String(text) => Unit::read(text),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_reads_back_as_it_was_written() {
        for unit in [Unit::Count, Unit::Millihertz, Unit::Nanoseconds, Unit::PartsPerMillion] {
            for value in [1, 999, 1_500, 123_000, 1_000_000] {
                assert_eq!(Unit::read(&unit.write(value)), Some((unit, value)));
            }
        }
    }
}
