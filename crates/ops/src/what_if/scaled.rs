//! How many instances autoscalers keep once a steady load has gone on for long.
//!
//! A run could show that, but would have to last many minutes. So a short one with all the instances that there may be shows the demand.

use super::Subject;
use crate::changes::{Intervention, Key};
use faultlab_architecture::operations::{Scale, ScaleOn};
use faultlab_architecture::{self as architecture, ScaleProfile};
use faultlab_core::engine::{Share, Span};
use faultlab_report::graph::Service;
use faultlab_scenario::RunReport;

/// Kubernetes reads whole percents, so no instance is seen to be busier than this unless it is overloaded already.
const BUSIEST: u64 = 990_000;

/// An autoscaler that waits for so much load leaves little room while new instances start.
const LATE: u64 = 900_000;

/// A service whose autoscaler has settled.
pub(crate) struct Scaled {
    pub(crate) name: String,
    pub(crate) instances: usize,
    /// The changes that let a run begin in this state.
    pub(crate) changes: [Intervention; 2],
}

/// A service that has an autoscaler.
#[derive(Clone, Copy)]
struct Autoscaled<'s> {
    name: &'s str,
    settings: &'s architecture::Service,
    scale: Scale,
}

impl Subject {
    fn autoscaled(&self) -> impl Iterator<Item = Autoscaled<'_>> {
        self.services().filter_map(|(name, settings)| Some(Autoscaled { name, settings, scale: settings.scale?.0 }))
    }

    pub(crate) fn has_autoscaler(&self) -> bool {
        self.autoscaled().next().is_some()
    }

    /// How long the slowest autoscaler takes to see a load, to decide, and to have new instances ready. Zero if there is none.
    pub(crate) fn time_to_scale(&self) -> Span {
        let time = |it: Autoscaled| it.scale.every.times(2) + it.scale.lag + it.settings.startup.max;
        self.autoscaled().map(time).max().unwrap_or_default()
    }

    /// The services that have an autoscaler, by the demand in a run of this length or of the file's.
    pub(crate) fn scaled(&self, length: Option<Span>) -> Vec<Scaled> {
        let length = length.map(|length| self.measuring(length));
        let with_sizes = |halvings| {
            let sized = |it: Autoscaled| self.sized(it, it.sampled(halvings), it.sampled(halvings));
            self.autoscaled().flat_map(sized).chain(length.clone()).collect::<Vec<_>>()
        };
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
        let settle = |it: Autoscaled| {
            let service = run.graph()?.service(it.name)?;
            let (first, least) = (u64::from(it.settings.instances), u64::from(it.settings.least()));
            let size = it.sampled(halvings);
            let mut kept = it.kept(service, size).max(least).min(it.scale.max.into());
            if kept > first.max(least) && self.is_stuck(it, it.demand(service, size), &ample) {
                kept = first.max(least);
            }
            Some(Scaled { name: it.name.to_owned(), instances: kept as usize, changes: self.sized(it, kept, least) })
        };
        self.autoscaled().filter_map(settle).collect()
    }

    /// The same, but with the instances that autoscalers then add and keep in a longer run. One that measures often sees peaks which
    /// the mean demand does not show.
    pub(crate) fn scaled_for_peaks(&self, length: Span, longer: Span) -> Vec<Scaled> {
        let scaled = self.scaled(Some(length));
        let changes = Vec::from_iter(scaled.iter().flat_map(|it| it.changes.clone()).chain([self.measuring(longer)]));
        let Some(Ok(run)) = (!scaled.is_empty()).then(|| self.run_with_graph(&changes)) else { return scaled };
        let grown = |before: &Scaled| {
            let it = self.autoscaled().find(|it| it.name == before.name)?;
            let slices = &run.graph()?.service(it.name)?.slices;
            let kept = slices[slices.len() * 3 / 4..].iter().map(|slice| u64::from(slice.instances)).min()?;
            let changes = self.sized(it, kept, it.settings.least().into());
            (kept as usize > before.instances).then(|| Scaled {
                name: it.name.to_owned(),
                instances: kept as usize,
                changes,
            })
        };
        scaled.into_iter().map(|before| grown(&before).unwrap_or(before)).collect()
    }

    /// Whether the instances of a service never look busy enough for its autoscaler to add any. Too few workers or a small pool may
    /// keep their cores idle however great the demand is. The changes give the other services `ample` instances.
    fn is_stuck(&self, autoscaled: Autoscaled, demand: u64, ample: &[Intervention]) -> bool {
        let Some(threshold) = autoscaled.threshold() else { return false };
        // So few instances that each should be clearly beyond the threshold, as a growing load would make it.
        let few = (demand / (threshold + 100_000)).max(1);
        let capped = Autoscaled { scale: Scale { max: few as u32, ..autoscaled.scale }, ..autoscaled };
        let run = self.run_with_graph(&[ample, &self.sized(capped, few, few)].concat());
        let Some(service) = run.as_ref().ok().and_then(|run| run.graph()?.service(capped.name)) else { return false };
        let seen = u64::from(autoscaled.measured(service).as_ppm());
        // Instances that break down under this sudden load would have been relieved in time under a growing one.
        let is_broken = service.total.oom_kills > 0 || service.total.errors.refused > 0;
        !is_broken && seen <= threshold && seen * few * 20 < demand * 19
    }

    /// What a reader must know if an autoscaler acts late, or never.
    pub(crate) fn note_on_targets(&self) -> Option<String> {
        let late = |autoscaled: Autoscaled| {
            let threshold = autoscaled.threshold().filter(|threshold| *threshold >= LATE)?;
            let (name, percent) = (autoscaled.name, threshold / 10_000);
            let effect = match threshold >= BUSIEST {
                true => "so it adds none in time",
                false => "so a growing load may miss the objective before each step",
            };
            Some(format!(
                "With its tolerance, the autoscaler of {name} adds instances only if they are more than {percent}% busy, {effect}."
            ))
        };
        self.autoscaled().filter_map(late).reduce(|all, note| format!("{all} {note}"))
    }

    /// The changes that give a service so many instances at first, and at least.
    fn sized(&self, Autoscaled { name, scale, .. }: Autoscaled, instances: u64, least: u64) -> [Intervention; 2] {
        let scale = self.set(name, "scale", &Scale { min: Some(least as u32), ..scale });
        [Key::service(name, &["instances"]).set(instances), scale]
    }
}

impl Autoscaled<'_> {
    /// The most instances, or a number that is nearer to that of the file by so many halvings.
    fn sampled(self, halvings: u32) -> u64 {
        let first = self.settings.instances.max(1).min(self.scale.max);
        u64::from(first) + (u64::from(self.scale.max - first) >> halvings)
    }

    /// Whether the autoscaler sees what waits. Otherwise Kubernetes takes lost pods for idle, and adds none in their place.
    fn sees_what_waits(self) -> bool {
        self.scale.profile == Some(ScaleProfile::Knative) || self.scale.backlog.is_some()
    }

    /// The target and its tolerance, in parts per million.
    fn target(self) -> (u64, u64) {
        (self.scale.target.as_ppm().into(), self.scale.tolerated().as_ppm().into())
    }

    /// How busy the instances must be before the autoscaler adds any, if that is what it measures. In parts per million.
    fn threshold(self) -> Option<u64> {
        let (target, tolerance) = self.target();
        (!self.sees_what_waits()).then_some(target + target * tolerance / 1_000_000)
    }

    /// How busy the instances looked to the autoscaler.
    fn measured(self, service: &Service) -> Share {
        let counts_requests = self.scale.on == Some(ScaleOn::Workers) || self.sees_what_waits();
        if self.settings.cpu().is_some() && !counts_requests { service.total.computing } else { service.total.occupied }
    }

    /// How many instances its load keeps fully busy, in millionths.
    fn demand(self, service: &Service, size: u64) -> u64 {
        serving(service, size) * u64::from(self.measured(service).as_ppm())
    }

    /// How many instances meet the target, if the service fared so with this `size`.
    fn kept(self, service: &Service, size: u64) -> u64 {
        let (target, tolerance) = self.target();
        let serving = serving(service, size);
        // In millionths of an instance.
        let needed = self.demand(service, size) * 1_000_000 / target.max(1);
        let first = u64::from(self.settings.instances);
        let is_tolerated = needed.abs_diff(first * 1_000_000) <= first * tolerance;
        match self.sees_what_waits() && serving < size {
            // A zone that is lost takes the same share of fewer instances.
            true => (needed.div_ceil(1_000_000) * size).div_ceil(serving),
            false if is_tolerated => first,
            false if self.threshold() >= Some(BUSIEST) => needed.div_ceil(1_000_000).min(first),
            false => needed.div_ceil(1_000_000),
        }
    }
}

/// How many of the instances of a service with this `size` served.
fn serving(service: &Service, size: u64) -> u64 {
    service.slices.last().map_or(size, |last| last.instances.into()).clamp(1, size.max(1))
}
