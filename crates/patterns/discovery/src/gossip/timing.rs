//! How times and counts grow with the cluster: the formulas of memberlist and Consul, in integers.

use super::config::Config;
use faultlab_core::engine::distribution::log2;
use faultlab_core::engine::{Span, SpanRange};

/// `span` times the logarithm of `number` to this base.
fn times_log(span: Span, number: u32, base: u32) -> Span {
    Span::from_nanos((u128::from(span.as_nanos()) * log2(number.into()) / log2(base.into())) as u64)
}

/// 1 for up to `threshold` members, and one more for each doubling.
fn doublings(members: u32, threshold: u32) -> u64 {
    1 + u64::from(members.div_ceil(threshold).next_power_of_two().ilog2())
}

impl Config {
    /// How many confirmations reduce a suspicion to its shortest time. None if the cluster is too small to give them.
    pub(super) fn confirmations_needed(&self, members: u32) -> u32 {
        if members < self.suspicion_mult { 0 } else { self.suspicion_mult.saturating_sub(2) }
    }

    /// How long a suspicion lasts. The first confirmation shortens it most.
    pub(super) fn suspicion_timeout(&self, members: u32, confirmations: u32) -> Span {
        let shortest = times_log(self.probe_interval.times(self.suspicion_mult.into()), members.max(10), 10);
        let needed = self.confirmations_needed(members);
        if confirmations >= needed {
            return shortest;
        }
        let longest = shortest.times(self.suspicion_max_mult.into());
        longest - times_log(longest - shortest, confirmations + 1, needed + 1)
    }

    /// How often a member sends a rumour.
    pub(super) fn retransmits(&self, members: u32) -> u32 {
        self.retransmit_mult * (members.max(1).ilog10() + 1)
    }

    /// The time between two exchanges of the whole view.
    pub(super) fn sync_period(&self, members: u32) -> Span {
        self.sync_interval.times(doublings(members, 32))
    }

    /// The time between two reports to the catalog. Large clusters spread them further apart.
    pub(super) fn catalog_period(&self, members: u32) -> Option<SpanRange> {
        self.catalog_interval.map(|interval| SpanRange::new(interval, interval.times(1 + doublings(members, 128))))
    }
}
