//! The system at its busiest, as it is when it has run for a long time.
//!
//! A fault begins a few seconds into its run. Without these changes it would meet the instances of the night, caches whose answers are
//! all fresh, and no batch job.

use super::experiment::duration;
use crate::Result;
use crate::changes::{get, merged, parsed};
use crate::what_if::{Subject, key_of};
use faultlab_core::engine::{Rate, Share, Span};
use toml::{Table, Value};

/// The tables of a file that would disturb the experiment, or judge it by the wrong measure.
const LEFT_OUT: &[&str] = &["about", "fault", "nemesis", "expect", "check", "schedule", "operation"];

/// A file without faults and releases, and with a steady load.
pub(super) struct Steady {
    pub(super) subject: Subject,
    /// The rate at the peak of the file's curve, if it has one.
    pub(super) peak: Option<Rate>,
    /// What the reader would not expect of it.
    pub(super) notes: Vec<String>,
}

impl Steady {
    /// For faults of this length.
    pub(super) fn of(file: &Subject, lasts: Span) -> Result<Self> {
        let peak = file.curve().into_iter().map(|(_, rate)| rate).max();
        let mut changes = [peak.map_or(Vec::new(), |peak| file.at_rate(peak)), without_releases(file)].concat();
        let mut notes = Vec::from_iter(file.note_on_caches());
        for (name, settings) in file.services() {
            if let Some(load) = settings.get("load").filter(|_| is_scheduled(settings)) {
                changes.push(format!("{}={{ rate = {} }}", key_of(name, "load"), load["rate"]));
                notes.push(format!(
                    "The load of {name} goes on all the time, because a failure may come while it does."
                ));
            }
            if let Some(ttl) = parsed::<Span>(settings, &["cache", "ttl"]).filter(|ttl| *ttl > lasts / 2) {
                let jitter = Table::from_iter([("jitter".to_owned(), "100%".into())]).into();
                changes.push(format!("{}={}", key_of(name, "cache"), merged(settings.get("cache"), &jitter)));
                notes.push(format!(
                    "The cache of {name} keeps answers for {ttl}, and here they expire at different times. It hides a short failure \
                     of what {name} calls. A longer --for costs more."
                ));
            }
        }
        let mut steady = Self { subject: file.without(LEFT_OUT).with(&changes)?, peak, notes };
        steady.scale_up(lasts.times(2))?;
        Ok(steady)
    }

    /// Gives each service as many instances as its autoscaler keeps at this load. A run with all that it may have shows the demand.
    fn scale_up(&mut self, length: Span) -> Result<()> {
        let count = |settings: &Table, keys: &[&str]| Some(get(settings, keys)?.as_integer()?.unsigned_abs());
        let scaled = self.subject.services().filter_map(|(name, it)| Some((name, it, count(it, &["scale", "max"])?)));
        let scaled: Vec<(&str, &Table, u64)> = scaled.collect();
        let sized = |name: &str, settings: &Table, instances: u64, least: u64| {
            let least = Table::from_iter([("min".to_owned(), (least as i64).into())]).into();
            let written = get(&self.subject.written, &["config", "services", name, "scale"]).filter(|it| it.is_table());
            let scale = merged(written.or(settings.get("scale")), &least);
            [format!("{}={instances}", key_of(name, "instances")), format!("{}={scale}", key_of(name, "scale"))]
        };
        let mut changes: Vec<String> =
            scaled.iter().flat_map(|(name, it, most)| sized(name, it, *most, *most)).collect();
        if changes.is_empty() {
            return Ok(());
        }
        changes.push(duration(length));
        // Other settings, such as a list of machines, may allow no other number of instances.
        let Ok(run) = self.subject.run_with_graph(&changes) else { return Ok(()) };
        changes.clear();
        for (name, settings, most) in scaled {
            let Some(service) = run.graph().and_then(|graph| graph.services().iter().find(|it| it.name == name)) else {
                continue;
            };
            let has_cores = ["cores", "cpu_limit"].iter().any(|key| settings.contains_key(*key));
            let is_by_cpu = has_cores && get(settings, &["scale", "on"]).and_then(Value::as_str) != Some("workers");
            let used = if is_by_cpu { service.total.busy } else { service.total.occupied };
            // Kubernetes changes nothing within a tenth of its target.
            let target = u64::from(parsed(settings, &["scale", "target"]).map_or(800_000, Share::as_ppm)).max(1);
            let demand = most * u64::from(used.as_ppm());
            let first = count(settings, &["instances"]).unwrap_or(1);
            let needed = demand.div_ceil(target).min(most);
            if needed > first && demand * 10 > first * target * 11 {
                changes.extend(sized(name, settings, needed, count(settings, &["scale", "min"]).unwrap_or(first)));
                self.notes.push(format!(
                    "At this load the autoscaler of {name} keeps {needed} instances, so all runs begin with those."
                ));
            }
        }
        self.subject = self.subject.with(&changes)?;
        Ok(())
    }
}

fn is_scheduled(service: &Table) -> bool {
    get(service, &["load", "for"]).is_some()
        || parsed::<Span>(service, &["load", "from"]).is_some_and(|from| !from.is_zero())
}

/// The changes that put off the file's own releases beyond any run, and make their versions sound. They keep their way of rolling out.
fn without_releases(file: &Subject) -> Vec<String> {
    let mut changes = Vec::new();
    for (name, settings) in file.services() {
        let Some(release) = settings.get("release") else { continue };
        let mut release = release.as_table().cloned().unwrap_or_default();
        release.retain(|setting, _| !setting.starts_with("errors") && setting != "converts");
        release.insert("at".into(), "100000h".into());
        changes.push(format!("{}={}", key_of(name, "release"), Value::from(release)));
    }
    changes
}
