//! What clients ask for: a service by its weight, and a key by its popularity.

use super::config::{Curve, Load, Popularity};
use super::message::{Msg, Status, Visit};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::workload::Workload;

/// Visits without end.
pub(super) struct Visits {
    /// The sums of the weights up to each target.
    targets: Vec<u64>,
    keys: u32,
    /// The sums of the popularities up to each key; empty if all are equally popular.
    popular: Vec<u64>,
    curve: Option<Curve>,
}

impl Visits {
    pub(super) fn new(load: &Load, weights: impl Iterator<Item = u32>) -> Self {
        let popular = match load.popularity {
            Popularity::Equal => Vec::new(),
            Popularity::Zipf => sums((1..=u64::from(load.keys)).map(|rank| (1 << 32) / rank)),
        };
        Self { targets: sums(weights.map(u64::from)), keys: load.keys, popular, curve: load.curve.clone() }
    }
}

fn sums(weights: impl Iterator<Item = u64>) -> Vec<u64> {
    weights
        .scan(0, |sum, weight| {
            *sum += weight;
            Some(*sum)
        })
        .collect()
}

/// One of the things with these sums of weights.
fn draw(sums: &[u64], rng: &mut Stream) -> u32 {
    let drawn = rng.below(sums.last().copied().unwrap_or(1));
    sums.partition_point(|sum| *sum <= drawn) as u32
}

impl Workload<Msg> for Visits {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Visit> {
        let ask = if self.targets.len() > 1 { draw(&self.targets, rng) } else { 0 };
        let key = if self.popular.is_empty() { rng.below(self.keys.into()) as u32 } else { draw(&self.popular, rng) };
        Some(Visit { ask, key })
    }

    fn stretch(&self, now: Time, gap: Span) -> Span {
        self.curve.as_ref().map_or(gap, |curve| curve.stretch(now.since(Time::ZERO), gap))
    }

    /// A visit changes nothing, so one without an answer has failed.
    fn outcome(&self, status: &Status) -> Outcome {
        match status {
            Status::Ok => Outcome::Ok,
            Status::Refused | Status::Failed | Status::TimedOut => Outcome::Failed,
        }
    }
}
