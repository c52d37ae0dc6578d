//! What every run can be bounded by in `[expect]`, whatever its pattern.

use faultlab_core::engine::Span;
use faultlab_core::sim::Stats;

/// What a measure is measured in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    Count,
    Time,
    Share,
}

/// A number of a run that `[expect]` can bound. Its function returns `None` if there was nothing to measure.
pub struct Measure {
    pub(crate) name: &'static str,
    pub(crate) about: &'static str,
    pub(crate) unit: Unit,
    pub(crate) read: fn(&Stats) -> Option<u64>,
}

impl Measure {
    pub const fn count(name: &'static str, about: &'static str, read: fn(&Stats) -> Option<u64>) -> Self {
        Self { name, about, unit: Unit::Count, read }
    }

    /// A length of time, read in nanoseconds.
    pub const fn time(name: &'static str, about: &'static str, read: fn(&Stats) -> Option<u64>) -> Self {
        Self { name, about, unit: Unit::Time, read }
    }

    /// A share, read in parts per million.
    pub const fn share(name: &'static str, about: &'static str, read: fn(&Stats) -> Option<u64>) -> Self {
        Self { name, about, unit: Unit::Share, read }
    }
}

/// What every run can be bounded by, whatever its pattern.
pub(crate) const MEASURES: &[Measure] = &[
    Measure {
        name: "success_rate",
        about: "The share of operations that succeeded, of those that ended or are stuck",
        unit: Unit::Share,
        read: |stats| stats.success_rate().map(|share| u64::from(share.as_ppm())),
    },
    Measure {
        name: "operations_ok",
        about: "Operations that took effect",
        unit: Unit::Count,
        read: |stats| Some(stats.ok),
    },
    Measure {
        name: "operations_failed",
        about: "Operations that certainly took no effect",
        unit: Unit::Count,
        read: |stats| Some(stats.failed),
    },
    Measure {
        name: "operations_unknown",
        about: "Operations that may or may not have taken effect",
        unit: Unit::Count,
        read: |stats| Some(stats.unknown),
    },
    Measure {
        name: "latency_p50",
        about: "The median latency of successes, and of slow operations that failed or are open",
        unit: Unit::Time,
        read: |stats| quantile(stats, 500),
    },
    Measure {
        name: "latency_p95",
        about: "The 95th percentile of their latency",
        unit: Unit::Time,
        read: |stats| quantile(stats, 950),
    },
    Measure {
        name: "latency_p99",
        about: "The 99th percentile of their latency",
        unit: Unit::Time,
        read: |stats| quantile(stats, 990),
    },
    Measure {
        name: "latency_p999",
        about: "The 99.9th percentile of their latency",
        unit: Unit::Time,
        read: |stats| quantile(stats, 999),
    },
    Measure {
        name: "latency_max",
        about: "The longest that a client waited, also for an operation that failed or is still open",
        unit: Unit::Time,
        read: |stats| stats.longest_wait().filter(|_| stats.ok > 0).map(Span::as_nanos),
    },
    Measure {
        name: "availability",
        about: "Uptime: the share of half-second windows in which an operation took effect, of those in which a client waited for one or no server ran",
        unit: Unit::Share,
        read: |stats| stats.availability().map(|s| u64::from(s.as_ppm())),
    },
    Measure {
        name: "messages_lost",
        about: "Messages lost by chance",
        unit: Unit::Count,
        read: |stats| Some(stats.kinds().values().map(|k| k.lost).sum()),
    },
    Measure {
        name: "inbox_overflows",
        about: "Inputs dropped because a node's inbox was full",
        unit: Unit::Count,
        read: |stats| Some(stats.inbox_overflows),
    },
    Measure {
        name: "writes_lost",
        about: "Writes that crashes took back",
        unit: Unit::Count,
        read: |stats| Some(stats.writes_lost),
    },
    Measure {
        name: "writes_torn",
        about: "Records that were found torn, and dropped",
        unit: Unit::Count,
        read: |stats| Some(stats.writes_torn),
    },
    Measure {
        name: "disk_failures",
        about: "Nodes that stopped because a write or a sync failed",
        unit: Unit::Count,
        read: |stats| Some(stats.disk_failures),
    },
];

fn quantile(stats: &Stats, per_mille: u32) -> Option<u64> {
    stats.latency.quantile(per_mille).map(Span::as_nanos)
}
