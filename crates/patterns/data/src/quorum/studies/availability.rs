//! How often a quorum is available if replicas fail independently.

use super::{Bench, PUT, choose, happened};
use crate::keyspace::Answer;
use faultlab_core::engine::Span;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values};

pub(super) const AVAILABILITY: Model =
    Model::new("quorum-availability", "How often a write succeeds if each replica may be down", predictions, trial)
        .with_source(
            "Each of n replicas is down with probability p. At least w are up with the probability that is the sum of \
             C(n,k) (1-p)^k p^(n-k) for k from w to n. A majority of an even n is no more available than one of n - 1",
            "Replicas fail independently, the coordinator is up, and the quorum is strict",
        )
        .with_parameters(&[
            Parameter::count("n", "How many replicas a key has", 3, 1, 25),
            Parameter::percent("down", "The probability that a replica is down", 10, 0, 100),
        ])
        .with_trials(10_000);

fn quorums(n: u32) -> [(&'static str, u32); 3] {
    [("a majority", n / 2 + 1), ("one replica", 1), ("all replicas", n)]
}

fn predictions(values: &Values) -> Vec<Prediction> {
    let (n, down) = (values.count("n"), values.float("down"));
    let exactly = |up: u32| choose(n, up) * libm::pow(1.0 - down, up.into()) * libm::pow(down, (n - up).into());
    let predict = |(name, w)| {
        Prediction::new(format!("{name}: {w} of {n}"), Measurement::Happens)
            .share((w..=n).map(exactly).sum(), By::Formula)
    };
    quorums(n).map(predict).to_vec()
}

fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let n = values.count("n");
    let mut bench = Bench::new(n, 1, quorums(n)[case].1, seed);
    let mut rng = Stream::new(seed, Domain::Fault, u64::MAX);
    for replica in bench.replicas.iter().filter(|_| rng.happens(values.share("down"))) {
        bench.world.crash(*replica);
    }
    happened(bench.call(0, PUT) == Some(Answer::Done))
}
