//! What clients see of a healthy system, and when they see it again after a fault.

use faultlab_core::engine::metrics::{Bin, Series};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Rate, Span};
use faultlab_experiment::{Count, Test};

/// How many requests a window of time should have. With fewer, chance would decide whether it looks healthy.
const SAMPLE: u64 = 50;

/// By how much chance may raise a number of bad requests above its usual value, in any of the stretches of a run.
pub(crate) fn chance(usual: u64) -> u64 {
    Test::ANY.among(4).scatter(usual)
}

/// The requests of each slice, if an answer is late after this time.
pub(crate) fn counts(series: &Series, late_after: Span) -> Vec<Count> {
    let count = |bin: &Bin| {
        let has_late = bin.latency.max().is_some_and(|longest| longest > late_after);
        let late = bin.latency.buckets().take_while(|_| has_late).filter(|(latency, _)| *latency > late_after);
        let unanswered = bin.failed + bin.unknown;
        Count { all: bin.latency.count() + unanswered, bad: unanswered + late.map(|(_, count)| count).sum::<u64>() }
    };
    series.bins().iter().map(count).collect()
}

/// The 99th percentile of the latency; zero if nothing succeeded.
pub(crate) fn percentile_99(slices: &[Bin]) -> Span {
    let mut buckets: Vec<(Span, u64)> = slices.iter().flat_map(|bin| bin.latency.buckets()).collect();
    buckets.order_by_key(|(latency, _)| *latency);
    let mut above = buckets.iter().map(|(_, count)| count).sum::<u64>() / 100;
    while let Some((latency, count)) = buckets.pop() {
        let Some(rest) = above.checked_sub(count) else { return latency };
        above = rest;
    }
    Span::ZERO
}

/// How a healthy run went.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Normal {
    /// The share of bad requests, in thousandths.
    bad: u64,
    /// The time from one request to the next.
    gap: Span,
}

impl Normal {
    /// From the slices of a healthy run, which have this width.
    pub(crate) fn of(healthy: &[Count], width: Span) -> Self {
        let Count { all, bad } = healthy.iter().sum();
        Self { bad: (bad * 1_000).div_ceil(all.max(1)), gap: width.times(healthy.len() as u64) / all.max(1) }
    }

    /// The same system under another load.
    pub(crate) fn at(self, rate: Rate) -> Self {
        Self { gap: rate.interval(), ..self }
    }

    /// How long after `from` a run was back to normal for good; `None` if it was not when it ended.
    pub(crate) fn recovery(&self, run: &[Count], width: Span, from: Span) -> Option<Span> {
        let slices = run.get(from.as_nanos().div_ceil(width.as_nanos()) as usize..)?;
        let size = self.window(width).min(slices.len() / 2).max(1);
        // The last window decides whether the system has recovered, so that one must be whole.
        let normal = slices.rchunks_exact(size).take_while(|window| self.describes(window, width)).count();
        let before = &slices[..slices.len() - normal * size];
        let is_at_once = before.len() < size && self.describes(before, width);
        (normal > 0).then(|| if is_at_once { Span::ZERO } else { width.times(before.len() as u64) })
    }

    /// Whether a run was normal at its end.
    pub(crate) fn holds_at_end(&self, run: &[Count], width: Span) -> bool {
        self.describes(&run[run.len().saturating_sub(self.window(width))..], width)
    }

    /// How many slices of this width make a window.
    fn window(&self, width: Span) -> usize {
        self.gap.times(SAMPLE).max(Span::from_secs(1)).as_nanos().div_ceil(width.as_nanos()) as usize
    }

    fn describes(&self, window: &[Count], width: Span) -> bool {
        let Count { all, bad } = window.iter().sum();
        // Clients that wait for an answer ask no more, so requests may be missing. Of a few, half may be missing by chance.
        let expected = width.times(window.len() as u64).as_nanos() / self.gap.as_nanos().max(1);
        let is_quiet = all < expected / 2 && all + chance(expected) < expected;
        // A healthy system has its usual failures, and some more by chance. One request in twenty is allowed besides.
        let usual = all * self.bad / 1_000;
        !is_quiet && bad <= usual + chance(usual) + all.div_ceil(20).max(2)
    }
}
