//! How many instances autoscalers keep once a steady load has gone on for long.
//!
//! A run could show that, but would have to last many minutes. So a short one with all the instances that there may be shows the demand.

use super::{Subject, key_of};
use crate::changes::{get, merged, parsed};
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_report::graph::Service;
use faultlab_scenario::RunReport;
use toml::{Table, Value};

/// How often an autoscaler looks whose settings do not say it.
const LOOKS_EVERY: Span = Span::from_secs(15);

/// Kubernetes reads whole percents, so no instance is seen to be busier than this unless it is overloaded already.
const BUSIEST: u64 = 990_000;

/// An autoscaler that waits for so much load leaves little room while new instances start.
const LATE: u64 = 900_000;

/// A service whose autoscaler has settled.
pub(crate) struct Scaled {
    pub(crate) name: String,
    pub(crate) instances: usize,
    /// The changes that let a run begin in this state.
    pub(crate) changes: [String; 2],
}

impl Subject {
    pub(crate) fn has_autoscaler(&self) -> bool {
        self.services().any(|(_, settings)| settings.contains_key("scale"))
    }

    /// How long the slowest autoscaler takes to see a load, to decide, and to have new instances ready. Zero if there is none.
    pub(crate) fn time_to_scale(&self) -> Span {
        let time = |(_, settings): (&str, &Table)| {
            settings.get("scale")?;
            let every = parsed(settings, &["scale", "every"]).unwrap_or(LOOKS_EVERY);
            let startup = parsed(settings, &["startup"]).map_or(Span::ZERO, |startup: SpanRange| startup.max);
            Some(every.times(2) + parsed(settings, &["scale", "lag"]).unwrap_or_default() + startup)
        };
        self.services().filter_map(time).max().unwrap_or_default()
    }

    /// The services that have an autoscaler, by the demand in a run of this length or of the file's.
    pub(crate) fn scaled(&self, length: Option<Span>) -> Vec<Scaled> {
        let scaled = || self.services().filter_map(|(name, it)| Some((name, it, count(it, &["scale", "max"])?)));
        let sized = |(name, settings, most), halvings| {
            let size = sampled(settings, most, halvings);
            self.sized(name, settings, size, size)
        };
        let length = length.map(|length| format!("duration={length}"));
        let with_sizes =
            |halvings| scaled().flat_map(|it| sized(it, halvings)).chain(length.clone()).collect::<Vec<_>>();
        let sample = |halvings: u32| {
            // Other settings, such as a list of machines, may allow no other number of instances.
            Some((halvings, self.run_with_graph(&with_sizes(halvings)).ok()?))
        };
        let Some(largest) = self.has_autoscaler().then(|| sample(0)).flatten() else { return Vec::new() };
        let any = |(_, run): &(u32, RunReport), holds: &dyn Fn(&Service) -> bool| {
            run.graph().is_some_and(|graph| graph.services().iter().any(holds))
        };
        let rejects = |service: &Service| service.total.errors.overloaded > 0;
        // So many instances may exhaust the connections of a database, and then work on retries. Fewer show the true demand.
        let is_distorted = any(&largest, &|it| rejects(it) && !it.is_full());
        let mut smaller = (1..=5).chain([32]).filter(|_| is_distorted).filter_map(sample);
        let (halvings, run) = smaller.find(|sample| !any(sample, &|it| rejects(it) || it.is_full())).unwrap_or(largest);
        let ample = with_sizes(halvings);
        let settle = |(name, settings, most): (&str, &Table, u64)| {
            let service = run.graph()?.service(name)?;
            let first = count(settings, &["instances"]).unwrap_or(1);
            let least = count(settings, &["scale", "min"]).unwrap_or(first);
            let size = sampled(settings, most, halvings);
            let mut kept = kept(settings, service, size).max(least).min(most);
            if kept > first.max(least) && self.is_stuck(name, settings, demand(settings, service, size), &ample) {
                kept = first.max(least);
            }
            let changes = self.sized(name, settings, kept, least);
            Some(Scaled { name: name.to_owned(), instances: kept as usize, changes })
        };
        scaled().filter_map(settle).collect()
    }

    /// Whether the instances of a service never look busy enough for its autoscaler to add any. Too few workers or a small pool may
    /// keep their cores idle however great the demand is. The changes give the other services `ample` instances.
    fn is_stuck(&self, name: &str, settings: &Table, demand: u64, ample: &[String]) -> bool {
        let Some(threshold) = threshold(settings) else { return false };
        // So few instances that each should be clearly beyond the threshold, as a growing load would make it.
        let few = (demand / (threshold + 100_000)).max(1);
        let scale = format!("{}.max={few}", key_of(name, "scale"));
        let run = self.run_with_graph(&[ample, &self.sized(name, settings, few, few), &[scale]].concat());
        let Some(service) = run.as_ref().ok().and_then(|run| run.graph()?.service(name)) else { return false };
        let seen = u64::from(measured(settings, service).as_ppm());
        // Instances that break down under this sudden load would have been relieved in time under a growing one.
        let is_broken = service.total.oom_kills > 0 || service.total.errors.refused > 0;
        !is_broken && seen <= threshold && seen * few * 20 < demand * 19
    }

    /// What a reader must know if an autoscaler acts late, or never.
    pub(crate) fn note_on_targets(&self) -> Option<String> {
        let late = |(name, settings): (&str, &Table)| {
            let threshold = threshold(settings).filter(|threshold| *threshold >= LATE)?;
            let percent = threshold / 10_000;
            let effect = match threshold >= BUSIEST {
                true => "so it adds none in time",
                false => "so a growing load may miss the objective before each step",
            };
            Some(format!(
                "With its tolerance, the autoscaler of {name} adds instances only if they are more than {percent}% busy, {effect}."
            ))
        };
        self.services().filter_map(late).reduce(|all, note| format!("{all} {note}"))
    }

    /// The changes that give a service so many instances at first, and at least.
    fn sized(&self, name: &str, settings: &Table, instances: u64, least: u64) -> [String; 2] {
        let least = Table::from_iter([("min".to_owned(), (least as i64).into())]).into();
        let written = get(&self.written, &["config", "services", name, "scale"]).filter(|it| it.is_table());
        let scale = merged(written.or(settings.get("scale")), &least);
        [format!("{}={instances}", key_of(name, "instances")), format!("{}={scale}", key_of(name, "scale"))]
    }
}

/// The most instances, or a number that is nearer to that of the file by so many halvings.
fn sampled(settings: &Table, most: u64, halvings: u32) -> u64 {
    let first = count(settings, &["instances"]).unwrap_or(1).max(1).min(most);
    first + ((most - first) >> halvings)
}

/// Whether the autoscaler of a service sees what waits. Otherwise Kubernetes takes lost pods for idle, and adds none in their place.
fn sees_what_waits(settings: &Table) -> bool {
    let rule = |name| get(settings, &["scale", name]);
    rule("profile").and_then(Value::as_str) == Some("knative") || rule("backlog").is_some()
}

/// The target of a service's autoscaler and its tolerance, in parts per million.
fn target(settings: &Table) -> (u64, u64) {
    let ppm = |name, usual| u64::from(parsed(settings, &["scale", name]).map_or(usual, Share::as_ppm));
    (ppm("target", 800_000), ppm("tolerance", 100_000))
}

/// How busy the instances of a service must be before its autoscaler adds any, if that is what it measures. In parts per million.
fn threshold(settings: &Table) -> Option<u64> {
    let (target, tolerance) = target(settings);
    (settings.contains_key("scale") && !sees_what_waits(settings)).then_some(target + target * tolerance / 1_000_000)
}

/// How busy the instances of a service looked to its autoscaler.
fn measured(settings: &Table, service: &Service) -> Share {
    let is_on_workers = get(settings, &["scale", "on"]).and_then(Value::as_str) == Some("workers");
    let counts_requests = is_on_workers || sees_what_waits(settings);
    let has_cores = ["cores", "cpu_limit"].iter().any(|key| settings.contains_key(*key));
    if has_cores && !counts_requests { service.total.computing } else { service.total.occupied }
}

/// How many of the instances of a service with this `size` served.
fn serving(service: &Service, size: u64) -> u64 {
    service.slices.last().map_or(size, |last| last.instances.into()).clamp(1, size.max(1))
}

/// How many instances its load keeps fully busy, in millionths.
fn demand(settings: &Table, service: &Service, size: u64) -> u64 {
    serving(service, size) * u64::from(measured(settings, service).as_ppm())
}

/// How many instances meet the autoscaler's target, if the service fared so with this `size`.
fn kept(settings: &Table, service: &Service, size: u64) -> u64 {
    let (target, tolerance) = target(settings);
    let serving = serving(service, size);
    // In millionths of an instance.
    let needed = demand(settings, service, size) * 1_000_000 / target.max(1);
    let first = count(settings, &["instances"]).unwrap_or(1);
    let is_tolerated = needed.abs_diff(first * 1_000_000) <= first * tolerance;
    match sees_what_waits(settings) && serving < size {
        // A zone that is lost takes the same share of fewer instances.
        true => (needed.div_ceil(1_000_000) * size).div_ceil(serving),
        false if is_tolerated => first,
        false if threshold(settings) >= Some(BUSIEST) => needed.div_ceil(1_000_000).min(first),
        false => needed.div_ceil(1_000_000),
    }
}

fn count(settings: &Table, keys: &[&str]) -> Option<u64> {
    Some(get(settings, keys)?.as_integer()?.unsigned_abs())
}
