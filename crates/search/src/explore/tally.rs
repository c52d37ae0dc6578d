//! What many outcomes come to, in memory that does not grow with them.
//!
//! A tally hears of outcomes one by one, in the order of their seeds. Whether they come from runs, from the journal of a sweep that
//! was interrupted, or from several parts put together makes no difference: the summary is the same to the byte.

use super::journal::Header;
pub use super::notes::Note;
use super::notes::Notes;
use super::outcome::{Broken, NOTE, Outcome, UNTESTED};
use super::statistics::wilson;
use faultlab_check::Verdict;
use faultlab_core::engine::Span;
use faultlab_core::engine::metrics::Histogram;
use faultlab_scenario::{Class, troubles};
use serde::Serialize;
use std::collections::BTreeMap;

/// What was counted.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    classes: BTreeMap<Class, Verdicts>,
    properties: BTreeMap<String, Property>,
    sometimes: BTreeMap<String, u64>,
    troubles: BTreeMap<String, Trouble>,
    measures: BTreeMap<String, Measured>,
    events: u128,
    idle: u64,
    /// The gap of the first seed, as long as all seeds have one.
    gap: Option<String>,
    notes: Notes,
    /// Under how many seeds each property was not tested.
    untested: BTreeMap<String, u64>,
    /// For each property the first seed under which it was unknown.
    first_unknown: BTreeMap<String, (u64, Class)>,
    /// For each property the first few seeds under which it was the first to break.
    samples: BTreeMap<String, Vec<Example>>,
    our_fault: Option<OurFault>,
}

/// How many failing seeds of each property are kept.
const SAMPLES: usize = 8;

/// The [gap](Tally::gap) of a sweep whose faults all missed.
pub(super) const NO_FAULT: &str =
    "no fault had an effect in any seed; run more seeds, or for real programs check `tolerates` in [config]";

/// How one measure is spread over seeds.
#[derive(Clone, Debug, Default)]
pub struct Measured {
    /// Over all seeds.
    pub all: Histogram,
    /// Over those of each class.
    pub by_class: BTreeMap<Class, Histogram>,
}

/// A seed under which Faultlab itself broke.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OurFault {
    pub seed: u64,
    pub class: Class,
    pub said: String,
}

/// How many seeds came to which verdict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Verdicts {
    /// All of them.
    pub seeds: u64,
    /// Those under which a property broke.
    pub failed: u64,
    /// Those that could not be decided.
    pub unknown: u64,
    /// Of these, those under which Faultlab itself broke.
    pub our_faults: u64,
}

/// How often one property broke.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Property {
    /// Whether it is a bound of `[expect]`, which only the seeds that run the file as written can miss.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_bound: bool,
    /// Under how many seeds.
    pub broken: u64,
    /// Under how many of them it was the first to break.
    pub broken_first: u64,
    /// Under how many seeds it could not be decided.
    pub unknown: u64,
    /// By class, under how many seeds it broke.
    pub by_class: BTreeMap<Class, u64>,
    /// The first seed under which it was the first to break.
    pub first: Option<Example>,
    /// The seed with the fewest events under which it was the first to break.
    pub fewest_events: Option<Example>,
}

/// A seed that shows a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Example {
    /// The seed.
    pub seed: u64,
    /// The class of its plan.
    pub class: Class,
    /// How many events its run takes.
    pub events: u64,
    /// When the property broke.
    pub at_ns: u64,
    /// What was seen.
    pub seen: String,
}

/// How often one kind of fault had an effect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Trouble {
    /// In how many runs.
    pub seeds: u64,
    /// How many times in all.
    pub strikes: u64,
}

impl Tally {
    /// Takes in one outcome.
    pub fn add(&mut self, outcome: &Outcome) {
        if self.classes.is_empty() || outcome.gap.is_none() {
            self.gap.clone_from(&outcome.gap);
        }
        let verdicts = self.classes.entry(outcome.class).or_default();
        verdicts.seeds += 1;
        verdicts.failed += u64::from(outcome.verdict == Verdict::Fail);
        verdicts.unknown += u64::from(outcome.verdict == Verdict::Unknown);
        if let Some(said) = &outcome.our_fault {
            verdicts.our_faults += 1;
            let fault = || OurFault { seed: outcome.seed, class: outcome.class, said: said.clone() };
            self.our_fault.get_or_insert_with(fault);
            return;
        }
        self.add_properties(outcome);
        for (name, happened) in &outcome.sometimes {
            *entry(&mut self.sometimes, name) += u64::from(*happened);
        }
        for (name, count) in &outcome.troubles {
            let trouble = entry(&mut self.troubles, name);
            trouble.seeds += 1;
            trouble.strikes += count;
        }
        self.events += u128::from(outcome.events);
        self.idle += u64::from(outcome.is_idle());
        self.measure(outcome);
        self.notes.add(outcome);
        for name in outcome.counters.keys().filter_map(|name| name.strip_prefix(UNTESTED)) {
            *entry(&mut self.untested, name) += 1;
        }
    }

    /// The notes of the runs, the commonest first.
    pub fn notes(&self) -> Vec<&Note> {
        self.notes.commonest_first()
    }

    /// The first few seeds under which a property was the first to break.
    pub fn samples(&self, property: &str) -> &[Example] {
        self.samples.get(property).map_or(&[], Vec::as_slice)
    }

    /// The first seed under which a property was unknown, and its class.
    pub fn first_unknown(&self, property: &str) -> Option<(u64, Class)> {
        self.first_unknown.get(property).copied()
    }

    fn add_properties(&mut self, outcome: &Outcome) {
        for name in outcome.violated() {
            let property = entry(&mut self.properties, name);
            property.broken += 1;
            *property.by_class.entry(outcome.class).or_default() += 1;
        }
        for name in &outcome.unknown {
            entry(&mut self.properties, name).unknown += 1;
            self.first_unknown.entry(name.clone()).or_insert((outcome.seed, outcome.class));
        }
        for bound in &outcome.missed {
            entry(&mut self.properties, &bound.property).is_bound = true;
        }
        if let Some(first) = outcome.first.as_ref().or(outcome.missed.first()) {
            self.add_example(outcome, first);
        }
    }

    fn add_example(&mut self, outcome: &Outcome, first: &Broken) {
        let property = entry(&mut self.properties, &first.property);
        property.broken_first += 1;
        let example = || Example {
            seed: outcome.seed,
            class: outcome.class,
            events: outcome.events,
            at_ns: first.at_ns,
            seen: first.seen.clone(),
        };
        if property.fewest_events.as_ref().is_none_or(|fewest| outcome.events < fewest.events) {
            property.fewest_events = Some(example());
        }
        if property.first.is_none() {
            property.first = Some(example());
        }
        let samples = entry(&mut self.samples, &first.property);
        if samples.len() < SAMPLES {
            samples.push(example());
        }
    }

    fn measure(&mut self, outcome: &Outcome) {
        let [ok, failed, unknown] = outcome.operations;
        let measures = [
            ("events", Some(outcome.events)),
            ("operations_ok", Some(ok)),
            ("operations_failed", Some(failed)),
            ("operations_unknown", Some(unknown)),
            ("latency_p50_ns", outcome.latency_p50_ns),
            ("latency_p99_ns", outcome.latency_p99_ns),
            ("availability_ppm", outcome.availability_ppm.map(u64::from)),
        ];
        let counters = outcome.counters.iter().map(|(name, count)| (name.as_str(), Some(*count)));
        let counters = counters.filter(|(name, _)| !name.starts_with(NOTE) && !name.starts_with(UNTESTED));
        for (name, value) in measures.into_iter().chain(counters) {
            if let Some(value) = value {
                let measured = entry(&mut self.measures, name);
                measured.all.record(Span::from_nanos(value));
                measured.by_class.entry(outcome.class).or_default().record(Span::from_nanos(value));
            }
        }
    }

    /// How many seeds came to which verdict, all classes together.
    pub fn verdicts(&self) -> Verdicts {
        self.classes.values().fold(Verdicts::default(), |sum, class| Verdicts {
            seeds: sum.seeds + class.seeds,
            failed: sum.failed + class.failed,
            unknown: sum.unknown + class.unknown,
            our_faults: sum.our_faults + class.our_faults,
        })
    }

    /// By class.
    pub fn classes(&self) -> &BTreeMap<Class, Verdicts> {
        &self.classes
    }

    /// The properties that broke, or that could not be decided, by name.
    pub fn properties(&self) -> &BTreeMap<String, Property> {
        &self.properties
    }

    /// The *sometimes* properties that happened under no seed.
    pub fn never_happened(&self) -> impl Iterator<Item = &str> {
        self.sometimes.iter().filter(|(_, seeds)| **seeds == 0).map(|(name, _)| name.as_str())
    }

    /// The properties that no seed with a verdict has put to the test.
    pub fn never_tested(&self) -> impl Iterator<Item = &str> {
        let Verdicts { seeds, unknown, .. } = self.verdicts();
        self.untested.iter().filter(move |(_, untested)| **untested == seeds - unknown).map(|(name, _)| name.as_str())
    }

    /// The kinds of faults that had an effect under no seed, although plans may have them.
    pub fn never_injected(&self) -> impl Iterator<Item = &'static str> {
        self.missing(true)
    }

    /// The kinds of faults that had an effect under no seed because no plan has them, unless the scenario itself does.
    pub fn never_drawn(&self) -> impl Iterator<Item = &'static str> {
        self.missing(false)
    }

    /// Whether a kind of fault had an effect under some seed.
    pub fn has_injected(&self, kind: &str) -> bool {
        self.troubles.contains_key(kind)
    }

    fn missing(&self, drawn: bool) -> impl Iterator<Item = &'static str> {
        troubles::kinds().filter(move |kind| troubles::is_drawn(kind) == drawn && !self.has_injected(kind))
    }

    /// The distribution over seeds of a measure: `events`, `latency_p99_ns`, or a counter of the pattern.
    pub fn distribution(&self, name: &str) -> Option<&Measured> {
        self.measures.get(name)
    }

    /// All distributions, by name.
    pub fn distributions(&self) -> impl Iterator<Item = (&str, &Measured)> {
        self.measures.iter().map(|(name, measured)| (name.as_str(), measured))
    }

    /// How many runs completed [almost no operation](Outcome::is_idle).
    pub fn idle(&self) -> u64 {
        self.idle
    }

    /// Events of all runs together.
    pub fn events(&self) -> u128 {
        self.events
    }

    /// The first seed under which Faultlab itself broke.
    pub fn our_fault(&self) -> Option<&OurFault> {
        self.our_fault.as_ref()
    }

    /// Why these runs prove too little for a pass, even if each of them has passed.
    pub fn gap(&self) -> Option<String> {
        let has_drawn_faults = self.classes.keys().any(|class| *class > Class::Calm);
        self.gap.clone().or((has_drawn_faults && self.troubles.is_empty()).then(|| NO_FAULT.into()))
    }

    /// The verdict of the whole: a failure is one even if something else is unknown. If what must happen sometimes never
    /// happened, or there is a [gap](Self::gap), what was seen proves too little for a pass.
    pub fn verdict(&self) -> Verdict {
        match self.verdicts() {
            Verdicts { failed: 1.., .. } => Verdict::Fail,
            Verdicts { unknown: 1.., .. } => Verdict::Unknown,
            _ if self.never_happened().next().is_some() || self.gap().is_some() => Verdict::Unknown,
            _ => Verdict::Pass,
        }
    }
}

/// The entry of a name, which is copied only if it is new.
fn entry<'a, V: Default>(table: &'a mut BTreeMap<String, V>, name: &str) -> &'a mut V {
    if !table.contains_key(name) {
        table.insert(name.to_owned(), V::default());
    }
    table.get_mut(name).expect("it was put in if it was missing")
}

/// A sweep in numbers: what `summary.json` holds.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Summary {
    pub format_version: u32,
    pub version: String,
    pub pattern: String,
    pub title: String,
    /// The digest of the scenario's file.
    pub file_digest: String,
    pub mix: String,
    pub order: String,
    pub from: u64,
    /// Whether every seed was run; if not, the user stopped the sweep, or it stopped at a failure.
    pub complete: bool,
    /// How many seeds came to which verdict.
    #[serde(flatten)]
    pub verdicts: Verdicts,
    /// `pass`, `fail` or `unknown`.
    pub verdict: Verdict,
    pub classes: BTreeMap<Class, Verdicts>,
    /// The properties that broke, or that could not be decided.
    pub properties: BTreeMap<String, PropertySummary>,
    /// By *sometimes* property, under how many seeds it happened.
    pub sometimes: BTreeMap<String, u64>,
    /// By kind of fault, how often it had an effect, those that never did with zeros.
    pub troubles: BTreeMap<String, Trouble>,
    /// Distributions over seeds.
    pub distributions: BTreeMap<String, DistributionSummary>,
    /// The first seed under which Faultlab itself broke.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub our_fault: Option<OurFault>,
}

/// One property, with the share of seeds under which it broke and the 95 % confidence interval (Wilson).
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct PropertySummary {
    /// Its counts.
    #[serde(flatten)]
    pub property: Property,
    /// The share of seeds under which it broke.
    pub rate: f64,
    pub rate_low: f64,
    pub rate_high: f64,
}

/// A distribution over seeds; all but the count, the mean and the largest are up to 3 % too large.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DistributionSummary {
    count: u64,
    mean: u64,
    p1: u64,
    p10: u64,
    p50: u64,
    p90: u64,
    p99: u64,
    max: u64,
    /// The median by class, if there are several.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    p50_by_class: BTreeMap<Class, u64>,
}

/// What a sweep is a sweep of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subject {
    pub pattern: String,
    pub title: String,
    pub file_digest: String,
    /// The mix, as it is written in `--mix`.
    pub mix: String,
    /// The orders of messages, as they are written in `--order`.
    pub order: String,
    pub from: u64,
    /// How many seeds there are to run.
    pub seeds: u64,
}

impl From<&Header> for Subject {
    fn from(header: &Header) -> Self {
        let Header { pattern, title, file_digest, mix, order, .. } = header.clone();
        let part = header.part();
        Self { pattern, title, file_digest, mix, order, from: part.start, seeds: part.end - part.start }
    }
}

impl Tally {
    /// The summary.
    pub fn summary(&self, subject: &Subject) -> Summary {
        let verdicts = self.verdicts();
        let property = |(name, property): (&String, &Property)| {
            let (rate_low, rate_high) = wilson(property.broken, verdicts.seeds);
            let rate = property.broken as f64 / verdicts.seeds.max(1) as f64;
            (name.clone(), PropertySummary { property: property.clone(), rate, rate_low, rate_high })
        };
        let trouble = |name: &str| (name.to_owned(), self.troubles.get(name).copied().unwrap_or_default());
        Summary {
            format_version: 1,
            version: env!("CARGO_PKG_VERSION").into(),
            pattern: subject.pattern.clone(),
            title: subject.title.clone(),
            file_digest: subject.file_digest.clone(),
            mix: subject.mix.clone(),
            order: subject.order.clone(),
            from: subject.from,
            complete: verdicts.seeds == subject.seeds,
            verdicts,
            verdict: self.verdict(),
            classes: self.classes.clone(),
            properties: self.properties.iter().map(property).collect(),
            sometimes: self.sometimes.clone(),
            troubles: troubles::kinds().map(trouble).chain(self.troubles.clone()).collect(),
            distributions: self.measures.iter().map(|(name, measure)| (name.clone(), distribution(measure))).collect(),
            our_fault: self.our_fault.clone(),
        }
    }
}

fn distribution(measured: &Measured) -> DistributionSummary {
    let number = |span: Option<Span>| span.map_or(0, Span::as_nanos);
    let Measured { all: measure, by_class } = measured;
    let several = by_class.iter().filter(|_| by_class.len() > 1);
    let p50_by_class = several.map(|(class, measure)| (*class, number(measure.quantile(500)))).collect();
    let quantile = |per_mille| number(measure.quantile(per_mille));
    DistributionSummary {
        count: measure.count(),
        mean: number(measure.mean()),
        p1: quantile(10),
        p10: quantile(100),
        p50: quantile(500),
        p90: quantile(900),
        p99: quantile(990),
        max: number(measure.max()),
        p50_by_class,
    }
}
