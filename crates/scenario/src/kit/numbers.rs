//! Numbers that the groups of patterns write and read.

use faultlab_core::engine::Share;
use faultlab_core::sim::Stats;

/// A share in whole percent.
pub const fn percent(percent: u32) -> Share {
    Share::from_ppm(percent * 10_000)
}

/// The count with this name in the remark that is `about` something.
pub fn remarked(stats: &Stats, about: &str, name: &str) -> Option<u64> {
    let remark = stats.remarks().iter().find(|remark| remark.about == about)?;
    remark.counts.get(name).copied()
}
