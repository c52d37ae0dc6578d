//! What a sweep keeps of one seed: a line of its journal.
//!
//! A sweep asks other questions than a run. A drawn plan is harsher than the file, so what the file expects of itself
//! (bounds, and how soon the service settles) says nothing about it: only the pattern's properties count. The rest
//! counts where the file stands as it is written. `ignores` is honoured; what the file `violates` counts like
//! everything else, because a sweep counts, and does not demonstrate. A *sometimes* property that did not happen under one
//! seed is no failure of that seed, but one that never happens in a whole sweep leaves its verdict unknown.

use faultlab_check::{Judged, Kind, NO_PANIC, PropertyStatus, Verdict};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::sim::End;
use faultlab_scenario::{
    AnyScenario, Awaited, Class, Cutoff, Expectation, Limit, Orders, RunOptions, RunReport, Status,
};
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};

/// Journals store notes as counters whose names begin with this.
pub(super) const NOTE: &str = "warning: ";

/// The same for the properties that a run has not tested.
pub(super) const UNTESTED: &str = "untested: ";

/// What became of one seed. Lengths of time are nanoseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// The seed.
    pub seed: u64,
    /// The class of its plan.
    pub class: Class,
    /// Whether a property broke or an objective was missed; unknown if the run was stopped, or a search reached
    /// its limits, before everything was judged.
    pub verdict: Verdict,
    /// The property that broke first: the earliest, and of several at once the first in the pattern's own order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first: Option<Broken>,
    /// The others that broke.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<String>,
    /// The objectives in `[expect]` that it missed, if it ran the file as written.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missed: Vec<Broken>,
    /// Why its sweep is no pass, unless another seed has no gap. It stands here so that a journal alone gives the verdict.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<String>,
    /// The properties that could not be decided.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown: Vec<String>,
    /// The *sometimes* properties, and whether each happened.
    pub sometimes: BTreeMap<String, bool>,
    /// Events handled.
    pub events: u64,
    /// When the run was over.
    pub ended_ns: u64,
    /// Operations that took effect, that certainly took none, and of unknown outcome.
    pub operations: [u64; 3],
    /// The median latency of those that took effect.
    pub latency_p50_ns: Option<u64>,
    /// The 99th percentile of their latency.
    pub latency_p99_ns: Option<u64>,
    /// The share of half-second windows in which an operation took effect, in parts per million.
    pub availability_ppm: Option<u32>,
    /// The pattern's counters. The notes of the run stand here too, each as a name that begins with `warning: `,
    /// and the properties that it has not tested, behind `untested: `.
    pub counters: BTreeMap<String, u64>,
    /// How many times each kind of fault had an effect.
    pub troubles: BTreeMap<String, u64>,
    /// The digest of the run; empty if it came to no end.
    pub digest: String,
    /// What Faultlab said when it broke itself: then nothing is known of this seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub our_fault: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broken {
    pub property: String,
    pub at_ns: u64,
    pub seen: String,
}

impl Outcome {
    /// Runs the plan that `seed` leads to in `class`.
    pub fn of(scenario: &dyn AnyScenario, class: Class, orders: Orders, seed: u64) -> Self {
        let plan = scenario.draw(class, orders, seed);
        Self::new(class, &plan.run(&RunOptions::default()))
    }

    fn new(class: Class, report: &RunReport) -> Self {
        let counts = |judged: &&Judged| match judged.claim.kind {
            Kind::Always | Kind::AtEnd => true,
            Kind::Settles => class == Class::Written,
            Kind::Sometimes => false,
        };
        let judged = || {
            let judged = report.properties.iter().filter(|property| property.status != Status::Ignored);
            judged.map(|property| &property.judged)
        };
        let mut broken: Vec<Broken> = judged().filter(counts).filter_map(|judged| broke(judged, report)).collect();
        broken.order_by_key(|broken| broken.at_ns);
        let unknown = judged().filter(counts).filter(|judged| judged.standing == PropertyStatus::Unknown);
        let unknown: Vec<String> = unknown.map(|judged| judged.claim.name.to_owned()).collect();
        let sometimes = judged().filter(|judged| judged.claim.kind == Kind::Sometimes);
        let happened = |judged: &Judged| matches!(judged.standing, PropertyStatus::Happened(_) | PropertyStatus::Held);
        let is_missed =
            |bound: &&Expectation| class == Class::Written && bound.status == Status::Unmet && is_objective(bound);
        let miss = |Expectation { name, bound, actual, .. }: &Expectation| Broken {
            property: name.clone(),
            at_ns: report.ended.as_nanos(),
            seen: format!("expected {name} {bound}, found {actual}"),
        };
        let missed: Vec<Broken> = report.expectations.iter().filter(is_missed).map(miss).collect();
        let is_tested = |name| name != NO_PANIC.name && report.why_untested(name).is_none();
        let has_bounds = class == Class::Written && !report.expectations.is_empty();
        let is_vacuous = !has_bounds && !judged().filter(counts).any(|judged| is_tested(judged.claim.name));
        let verdict = match (broken.is_empty() && missed.is_empty(), unknown.is_empty() && report.end == End::Finished)
        {
            (false, _) => Verdict::Fail,
            (true, false) => Verdict::Unknown,
            (true, true) => Verdict::Pass,
        };
        let mut broken = broken.into_iter();
        let stats = &report.stats;
        let quantile = |per_mille| stats.latency.quantile(per_mille).map(faultlab_core::engine::Span::as_nanos);
        // A real program may have been stopped by a limit in real time, and another run of the seed would not tell why.
        let stops = stats.remarks().iter().filter(|remark| remark.about == "Stopped" && verdict == Verdict::Unknown);
        let notes = stats.note_texts().chain(stops.map(|stop| stop.text.as_str()));
        // What a seed has left untested says why a sweep in which all do so is unknown.
        let gaps = sometimes.clone().filter_map(|judged| report.why_unknown(judged.claim.name));
        let notes = notes.chain(gaps.flat_map(|why| why.split(" · "))).map(|text| (format!("{NOTE}{text}"), 1));
        let untested = report.untested().filter(|_| verdict != Verdict::Unknown);
        let untested = untested.map(|name| (format!("{UNTESTED}{name}"), 1));
        Self {
            seed: report.seed,
            class,
            verdict,
            first: broken.next(),
            others: broken.map(|broken| broken.property).collect(),
            missed,
            gap: is_vacuous.then(|| "no seed tested any guarantee; `faultlab run` says why".into()),
            unknown,
            sometimes: sometimes.map(|judged| (judged.claim.name.to_owned(), happened(judged))).collect(),
            events: stats.events,
            ended_ns: report.ended.as_nanos(),
            operations: [stats.ok, stats.failed, stats.unknown],
            latency_p50_ns: quantile(500),
            latency_p99_ns: quantile(990),
            availability_ppm: report.availability().map(faultlab_core::engine::Share::as_ppm),
            counters: report
                .counters
                .iter()
                .map(|(name, count)| ((*name).to_owned(), *count))
                .chain(notes)
                .chain(untested)
                .collect(),
            troubles: report.troubles.iter().map(|(name, count)| ((*name).to_owned(), *count)).collect(),
            digest: report.digest.to_string(),
            our_fault: None,
        }
    }

    /// As [`of`](Self::of); a panic outside of the handlers of nodes is a fault of Faultlab, and an outcome as well.
    pub fn guarded(scenario: &dyn AnyScenario, class: Class, orders: Orders, seed: u64) -> Self {
        Self::catching(class, seed, &|| Self::of(scenario, class, orders, seed))
    }

    /// As [`guarded`](Self::guarded), for the first events of the run.
    pub(super) fn of_start(scenario: &dyn AnyScenario, class: Class, orders: Orders, seed: u64, events: u64) -> Self {
        let cutoff = Cutoff { events, violation: Awaited::Nothing };
        Self::catching(class, seed, &|| Self::new(class, &scenario.draw(class, orders, seed).run_until(seed, cutoff)))
    }

    fn catching(class: Class, seed: u64, run: &dyn Fn() -> Self) -> Self {
        panic::catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|panic| Self::broken_off(class, seed, text(&*panic)))
    }

    fn broken_off(class: Class, seed: u64, said: String) -> Self {
        Self {
            seed,
            class,
            verdict: Verdict::Unknown,
            first: None,
            others: Vec::new(),
            missed: Vec::new(),
            gap: None,
            unknown: Vec::new(),
            sometimes: BTreeMap::new(),
            events: 0,
            ended_ns: 0,
            operations: [0; 3],
            latency_p50_ns: None,
            latency_p99_ns: None,
            availability_ppm: None,
            counters: BTreeMap::new(),
            troubles: BTreeMap::new(),
            digest: String::new(),
            our_fault: Some(said),
        }
    }

    /// Whether the run had operations and completed almost none: fewer than one in ten, or at most two while clients mostly waited.
    pub fn is_idle(&self) -> bool {
        let [ok, failed, unknown] = self.operations;
        let mostly_waited = self.availability_ppm.is_some_and(|ppm| ppm < 500_000);
        10 * ok < ok + failed + unknown || ok <= 2 && mostly_waited
    }

    /// The properties that broke, the first one first.
    pub fn broken(&self) -> impl Iterator<Item = &str> {
        self.first.iter().map(|first| first.property.as_str()).chain(self.others.iter().map(String::as_str))
    }

    /// The same, and then the objectives that it missed.
    pub(crate) fn violated(&self) -> impl Iterator<Item = &str> {
        self.broken().chain(self.missed.iter().map(|bound| bound.property.as_str()))
    }
}

/// Whether a bound says how bad a run may get. One that the best run would miss, such as `elections = 2` or `latency_p99 = "> 1s"`,
/// describes what the file's own seed shows.
fn is_objective(Expectation { name, bound, .. }: &Expectation) -> bool {
    match bound.limit {
        Limit::Share(_) if name.ends_with("success_rate") || name == "availability" => bound.allows(1_000_000),
        Limit::Share(_) => true,
        _ if name == "operations_ok" => bound.allows(u64::MAX),
        Limit::Count(_) | Limit::Time(_) => bound.allows(0),
    }
}

/// What a panic said.
fn text(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str).or_else(|| panic.downcast_ref::<&str>().copied());
    text.unwrap_or("a panic without words").to_owned()
}

fn broke(judged: &Judged, report: &RunReport) -> Option<Broken> {
    let (at, seen) = match &judged.standing {
        PropertyStatus::Broken(violation) => (violation.time, violation.text.to_string()),
        PropertyStatus::NeverHappened => (report.ended, "it never happened".to_owned()),
        _ => return None,
    };
    Some(Broken { property: judged.claim.name.to_owned(), at_ns: at.as_nanos(), seen })
}
