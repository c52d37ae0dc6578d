//! How often votes split and how long elections take, for any cluster, timeout and latency.

use super::studies::{ELECTION_TIME, SPLIT_VOTES, elected, election};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{Span, SpanRange, Time};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values};

pub(super) const ALL: &[Model] = &[SPLITS, TIMES];

const SERVERS: Parameter = Parameter::count("servers", "How many servers there are", 5, 3, 15);
const DOWN: Parameter = Parameter::count("down", "How many of them are down", 1, 0, 7);
const TIMEOUT: Parameter = Parameter::length(
    "timeout",
    "The shortest election timeout, of a range up to twice that",
    Span::from_millis(300),
    Span::from_millis(10),
    Span::from_secs(10),
);
const LATENCY: Parameter = Parameter::length(
    "latency",
    "How long a message takes, one way",
    Span::from_millis(30),
    Span::from_micros(100),
    Span::from_secs(3),
);

const SPLITS: Model = Model::new(
    SPLIT_VOTES.name,
    SPLIT_VOTES.about,
    |values| vec![Prediction::new(cluster(values), Measurement::Happens).share(split(values), By::Formula)],
    |values, _, seed| {
        elected_at(values, seed).map(|(_, term)| Span::from_nanos(u64::from(term > 1))).into_iter().collect()
    },
)
.with_source(SPLIT_VOTES.source, SPLIT_VOTES.assumes)
.with_parameters(&[SERVERS, DOWN, TIMEOUT, LATENCY])
.with_trials(SPLIT_VOTES.trials)
.with_problem(problem);

const TIMES: Model = Model::new(
    ELECTION_TIME.name,
    "Time to elect a leader, from the start of all timers",
    |values| {
        let (timeout, latency) = (values.float("timeout"), values.float("latency"));
        let first = timeout * (1.0 + 1.0 / (f64::from(alive(values)) + 1.0));
        let mean = (first + latency) / (1.0 - split(values)) + latency;
        vec![Prediction::new(cluster(values), Measurement::Length).mean(mean, 0.06, By::Formula)]
    },
    |values, _, seed| elected_at(values, seed).map(|(at, _)| at.since(Time::ZERO)).into_iter().collect(),
)
.with_source(
    "Ongaro (2014), chapter 9: with timeouts from t to 2 t, the first of s servers asks for votes after t (1 + 1 / (s + 1)) on average. It \
     has them after two latencies, unless the vote is split; then all begin again",
    "Fixed latency, no disk latency, no pre-votes. The formula takes later terms for as long as the first one, which is nearly true",
)
.with_parameters(&[SERVERS, DOWN, TIMEOUT, LATENCY])
.with_trials(5_000)
.with_problem(problem);

fn alive(values: &Values) -> u32 {
    values.count("servers") - values.count("down")
}

fn cluster(values: &Values) -> String {
    format!("{} of {} servers alive", alive(values), values.count("servers"))
}

/// How often the first term has no winner.
fn split(values: &Values) -> f64 {
    let (alive, latency) = (alive(values), values.float("latency") / values.float("timeout"));
    let binomial = |k: u32| (0..k).fold(1.0, |product, i| product * f64::from(alive - i) / f64::from(i + 1));
    let together = |k: u32| binomial(k) * libm::pow(latency, k.into()) * libm::pow(1.0 - latency, (alive - k).into());
    (alive - values.count("servers") / 2..=alive).map(together).sum()
}

fn problem(values: &Values) -> Option<(String, String)> {
    let (servers, down) = (values.count("servers"), values.count("down"));
    if down > (servers - 1) / 2 {
        let message =
            format!("{} of {servers} servers are no majority and elect no leader", servers.saturating_sub(down));
        return Some((message, format!("choose `down` up to {}, or more `servers`", (servers - 1) / 2)));
    }
    let (timeout, latency) = (values.length("timeout"), values.length("latency"));
    (latency.times(10) > timeout.times(4)).then(|| {
        let message =
            format!("with a latency of {latency} and timeouts from {timeout} on, most votes are split for ever");
        (message, format!("choose a `latency` of at most {}", Span::from_nanos(timeout.as_nanos() * 4 / 10)))
    })
}

fn elected_at(values: &Values, seed: u64) -> Option<(Time, u64)> {
    let timeout = values.length("timeout");
    let timeouts = SpanRange::new(timeout, timeout.times(2));
    elected(&mut faultlab_core::sim::World::new(election(
        values.count("servers"),
        alive(values),
        timeouts,
        Distribution::Constant(values.length("latency")),
        seed,
    )))
}
