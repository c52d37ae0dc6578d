//! What clients see of a healthy system, and when they see it again after a fault.

use faultlab_core::engine::metrics::Bin;
use faultlab_core::engine::{Rate, Span};
use faultlab_scenario::RunReport;

/// How many requests a window of time should have. With fewer, chance would decide whether it looks healthy.
const SAMPLE: u64 = 50;

/// How a healthy run went. A *good* request is one that succeeded and was not slow.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Normal {
    /// Twice the 99th percentile of the latency: a request that takes longer is slow.
    slow: Span,
    /// The share of good requests, in thousandths.
    good: u64,
    /// The time from one request to the next.
    gap: Span,
}

impl Normal {
    pub(crate) fn of(healthy: &RunReport) -> Self {
        let stats = &healthy.stats;
        let slow = stats.latency.quantile(990).unwrap_or(Span::ZERO).times(2);
        let (good, ended) = count(stats.series.bins(), slow);
        Self { slow, good: good * 1_000 / ended.max(1), gap: healthy.duration / ended.max(1) }
    }

    /// The same system under another load.
    pub(crate) fn at(self, rate: Rate) -> Self {
        Self { gap: rate.interval(), ..self }
    }

    /// How long after `from` the run was back to normal for good; `None` if it was not when it ended.
    pub(crate) fn recovery(&self, run: &RunReport, from: Span) -> Option<Span> {
        let width = run.stats.series.width();
        let bins = &run.stats.series.bins()[(from.as_nanos().div_ceil(width.as_nanos()) as usize)..];
        let size = self.window(width).min(bins.len() / 2).max(1);
        // The last window decides whether the system has recovered, so that one must be whole.
        let normal = bins.rchunks_exact(size).take_while(|window| self.describes(window, width)).count();
        let is_at_once = normal == bins.len() / size;
        (normal > 0).then(|| if is_at_once { Span::ZERO } else { width.times((bins.len() - normal * size) as u64) })
    }

    /// Whether the run was normal just before this moment.
    pub(crate) fn holds_before(&self, run: &RunReport, moment: Span) -> bool {
        let width = run.stats.series.width();
        let bins = &run.stats.series.bins()[..(moment.as_nanos() / width.as_nanos()) as usize];
        self.describes(&bins[bins.len().saturating_sub(self.window(width))..], width)
    }

    /// How many slices of this width make a window.
    fn window(&self, width: Span) -> usize {
        self.gap.times(SAMPLE).max(Span::from_secs(1)).as_nanos().div_ceil(width.as_nanos()) as usize
    }

    fn describes(&self, window: &[Bin], width: Span) -> bool {
        let (good, ended) = count(window, self.slow);
        // Requests that hang are neither good nor bad: they are missing.
        let expected = width.times(window.len() as u64).as_nanos() / self.gap.as_nanos().max(1);
        // A healthy system has its usual failures, give or take three standard deviations. One request in twenty is allowed besides.
        let usual = ended * (1_000 - self.good) / 1_000;
        let allowed = usual + 3 * usual.isqrt() + ended.div_ceil(20);
        ended >= expected / 2 && ended - good <= allowed
    }
}

/// How many requests were good, and how many ended.
fn count(bins: &[Bin], slow: Span) -> (u64, u64) {
    let buckets = bins.iter().flat_map(|bin| bin.latency.buckets());
    let good = buckets.filter(|(latency, _)| *latency <= slow).map(|(_, count)| count).sum();
    (good, bins.iter().map(|bin| bin.latency.count() + bin.failed + bin.unknown).sum())
}
