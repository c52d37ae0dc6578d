//! What the theory says about a consistent and an available store, for `faultlab reproduce cap`.

use super::{Availability, CRDT, Experiment, LOCAL, OpOutcome, RAFT, Request, Run, Store, anti_entropy};
use faultlab_core::engine::Span;
use faultlab_scenario::Catalogue;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const PARAMETERS: &[Parameter] = &[
    Parameter::count("sites", "How many sites there are", Experiment::USUAL.sites, 3, 9),
    Parameter::percent("cut", "The share of the sites that is cut off, rounded down", 40, 12, 49),
    Parameter::length(
        "partition",
        "How long the partition lasts",
        Span::from_secs(8),
        Span::from_secs(6),
        Span::from_secs(120),
    ),
    Parameter::length(
        "latency",
        "The time from one site to the next",
        Experiment::USUAL.latency,
        Span::from_millis(1),
        Span::from_millis(12),
    ),
];

/// The study needs patterns of several groups, so its caller binds [`trial`] to those that it has.
pub const fn model(trial: fn(&Values, usize, u64) -> Vec<Span>) -> Model {
    Model::new(
    "cap",
    "What Raft and a CRDT answer during a partition, and what a majority costs without one",
    |values| CASES.iter().map(|case| case.prediction(&experiment(values, 0))).collect(),
    trial,
)
.with_source(
    "CAP and PACELC. If a share m of the clients is cut off, a consistent store answers 1 - m of the operations, and none wrongly. An \
     available store answers all. Its sides miss each other's writes, and agree one round of anti-entropy after the partition. A write \
     to a majority of n servers waits for the n/2 nearest followers, rounded down",
    "The experiment of `faultlab cap`. Raft's availability counts from 4 s after the partition began, when it has a new leader",
)
.with_parameters(PARAMETERS)
.with_problem(|values| {
    let help = format!("choose a `cut` of at least {}%", 100_u32.div_ceil(values.count("sites")));
    (experiment(values, 0).cut() == 0).then(|| ("`cut` is less than one site".into(), help))
})
.with_trials(10)
}

/// What one run of a case measures.
pub fn trial(patterns: &Catalogue, values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (case, it) = (&CASES[case], &experiment(values, seed));
    case.store.run(patterns, it, &(case.requests)(it)).map(|run| (case.measured)(it, &run)).unwrap_or_default()
}

fn experiment(values: &Values, seed: u64) -> Experiment {
    let (sites, partition, latency) = (values.count("sites"), values.length("partition"), values.length("latency"));
    let minority = Some(sites * values.share("cut").as_ppm() / 1_000_000);
    Experiment { sites, minority, partition, latency, seed, ..Experiment::USUAL }
}

/// One statement of the theory, and how to measure it.
struct Case {
    name: &'static str,
    store: &'static Store,
    measures: Measurement,
    expected: fn(&Experiment) -> f64,
    requests: fn(&Experiment) -> Vec<Request>,
    measured: fn(&Experiment, &Run) -> Vec<Span>,
}

const CASES: [Case; 6] = [
    Case {
        name: "operations answered during the partition",
        store: &RAFT,
        measures: Measurement::Happens,
        expected: |it| 1.0 - f64::from(it.cut()) / f64::from(it.sites),
        requests: Experiment::requests,
        measured: |it, run| answered(it, run, it.detection * 4),
    },
    Case {
        name: "stale reads and lost writes",
        store: &RAFT,
        measures: Measurement::Count,
        expected: |_| 0.0,
        requests: Experiment::requests,
        measured: |_, run| {
            vec![ratio((run.marks.len() - run.count(OpOutcome::Ok) - run.count(OpOutcome::Refused)) as u64, 1)]
        },
    },
    Case {
        name: "a write at the leader's site, without a partition",
        store: &RAFT,
        measures: Measurement::Length,
        expected: |it| ((it.latency * (it.sites / 2).into() + LOCAL) * 2).as_nanos() as f64 / 1e6,
        requests: |it| vec![Request { at: it.start(), client: 0, key: 0, value: Some(1) }],
        measured: |_, run| run.marks.iter().filter_map(|mark| mark.latency).collect(),
    },
    Case {
        name: "operations answered during the partition",
        store: &CRDT,
        measures: Measurement::Happens,
        expected: |_| 1.0,
        requests: Experiment::requests,
        measured: |it, run| answered(it, run, Span::ZERO),
    },
    Case {
        name: "writes of the other side that are visible at the end of the partition",
        store: &CRDT,
        measures: Measurement::Happens,
        expected: |_| 0.0,
        requests: |it| across(it, it.outage().end - it.slot()),
        measured: visible,
    },
    Case {
        name: "the same one round of anti-entropy later",
        store: &CRDT,
        measures: Measurement::Happens,
        expected: |_| 1.0,
        requests: |it| across(it, it.outage().end + anti_entropy(it) + it.farthest() * 4),
        measured: visible,
    },
];

impl Case {
    fn prediction(&self, it: &Experiment) -> Prediction {
        let within = if self.measures == Measurement::Length { 0.03 } else { 0.001 };
        Prediction::new(format!("{}: {}", self.store.title, self.name), self.measures).mean(
            (self.expected)(it),
            within,
            By::Formula,
        )
    }
}

/// The share of answers from so long after the partition began.
fn answered(it: &Experiment, run: &Run, after: Span) -> Vec<Span> {
    let from = it.outage().start + after;
    let Availability { answered, asked } = Availability::of(run, &|mark| mark.at >= from && it.is_partitioned(mark.at));
    vec![ratio(answered, asked)]
}

/// Each client writes when the partition begins. At the given time it reads a write of the other side.
fn across(it: &Experiment, at: Span) -> Vec<Request> {
    let write = |client| Request { at: it.outage().start, client, key: client, value: Some(client + 1) };
    let opposite = |client| if it.is_cut_off(client) { client + it.cut() } else { client % it.cut() };
    let read = |client| Request { at, client, key: opposite(client), value: None };
    (0..it.clients()).map(write).chain((0..it.clients()).map(read)).collect()
}

fn visible(it: &Experiment, run: &Run) -> Vec<Span> {
    let fresh = run.marks.iter().filter(|mark| !mark.is_write && mark.outcome == OpOutcome::Ok);
    vec![ratio(fresh.count() as u64, it.clients().into())]
}
