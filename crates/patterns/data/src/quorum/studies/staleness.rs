//! How often a read misses the write before it: probabilistically bounded staleness.

use super::{Bench, KEY, PUT, choose, happened};
use crate::keyspace::{Answer, Op};
use faultlab_core::engine::Span;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(super) const STALE_READS: Model = Model::new(
    "quorum-stale-reads",
    "How often a read misses a write that was just acknowledged",
    predictions,
    trial,
)
.with_source(
    "Probabilistically bounded staleness: r random replicas miss all w that have the write with a probability of \
             C(n-w,r) / C(n,r). That is 0 if r + w > n",
    "Messages take an exponential time with a mean of 2 ms. The coordinators are not replicas of the key",
)
.with_parameters(&[
    Parameter::count("n", "How many replicas a key has", 3, 1, 25),
    Parameter::count("r", "How many must answer a read", 1, 1, 25),
    Parameter::count("w", "How many must store a write", 1, 1, 25),
])
.with_problem(|values| {
    let (n, quorum) = (values.count("n"), values.count("r").max(values.count("w")));
    (quorum > n).then(|| {
        (
            format!("a quorum of {quorum} needs more than {n} replicas"),
            format!("choose `r` and `w` up to {n}, or raise `n`"),
        )
    })
})
.with_trials(10_000);

fn predictions(values: &Values) -> Vec<Prediction> {
    let [n, r, w] = ["n", "r", "w"].map(|name| values.count(name));
    vec![
        Prediction::new(format!("the write has reached only {w} of {n}"), Measurement::Happens)
            .share(choose(n - w, r) / choose(n, r), By::Formula),
        Prediction::new("the write goes on to the others", Measurement::Happens)
            .with_remark("The formula is an upper bound here: the write spreads while the read is on its way"),
    ]
}

fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let [n, r, w] = ["n", "r", "w"].map(|name| values.count(name));
    let mut bench = Bench::new(n, r, w, seed);
    for replica in bench.replicas.iter().skip(w as usize).filter(|_| case == 0) {
        bench.world.hold(bench.coordinators[0], *replica);
    }
    match (bench.call(0, PUT), bench.call(1, Op::Get(KEY))) {
        (Some(Answer::Done), Some(Answer::Value(value))) if case == 0 => happened(value.is_none()),
        // Without a published probability, the result is the mean of ratios.
        (Some(Answer::Done), Some(Answer::Value(value))) => vec![ratio(value.is_none().into(), 1)],
        _ => Vec::new(),
    }
}
