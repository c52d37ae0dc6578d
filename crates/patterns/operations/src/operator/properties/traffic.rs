//! The means of recovery that the control plane does not need while nothing goes wrong: new watches, other API servers and retries.

use super::super::RETRIES;
use super::super::message::Msg;
use super::liveness::{FRUGAL, Liveness, slowly};
use faultlab_check::{Findings, GoodPath};
use faultlab_core::engine::Time;
use faultlab_core::sim::World;
use faultlab_core::text;

/// A count at the first look of a period that is judged, and the time of that look.
type Baseline = Option<(Time, u64)>;

#[derive(Default)]
pub(super) struct Traffic {
    /// The last change in the store, also of the lease.
    pub(super) changed: Time,
    /// The watches that were opened before the store stood still.
    watches: Baseline,
    /// The retries of users before an operator led.
    retries: Baseline,
}

impl Traffic {
    /// Something has gone wrong.
    pub(super) fn forget(&mut self) {
        self.watches = None;
        self.retries = None;
    }
}

/// The time of the first look after `from`, and how much a count has grown since then.
fn growth(baseline: &mut Baseline, from: Time, now: Time, count: u64) -> Option<(Time, u64)> {
    *baseline = baseline.iter().copied().chain([(now, count)]).find(|(at, _)| *at > from);
    baseline.map(|(at, before)| (at, count - before))
}

impl Liveness {
    /// All watches work since `settled`, and the leader since `working`.
    pub(super) fn count(&mut self, settled: Time, working: Option<Time>, world: &World<Msg>, findings: &mut Findings) {
        let now = world.now();
        let delays = world.slowest().times(12);
        // How long it takes until the leader has seen a change, and acted upon it.
        let seen = slowly(self.config.bookmarks.times(2) + self.config.work) + delays.times(2);

        let still = settled.max(self.traffic.changed) + seen;
        let watches = GoodPath::sent(world.stats(), "watch");
        if let Some((at, new @ 1..)) = growth(&mut self.traffic.watches, still, now, watches)
            && delays < self.config.bookmarks
        {
            findings.violated(&FRUGAL, text!("there were {new} new watches since {at}, and the store stood still"));
        }

        let mut led = working.map_or(now, |working| working + delays);
        // A count must not begin while a change is on its way.
        if self.traffic.retries.is_none_or(|(at, _)| at <= led) {
            led = led.max(self.changed + seen);
        }
        let retries = world.stats().note(RETRIES.name);
        let Some((at, retries)) = growth(&mut self.traffic.retries, led, now, retries) else { return };
        if self.copies.turned > at {
            findings.violated(&FRUGAL, text!("a node has turned to another API server, and none failed since {at}"));
        }
        let [api_servers, ..] = &self.nodes;
        if retries > 0 && api_servers.iter().all(|server| world.is_up(*server)) {
            findings.violated(&FRUGAL, text!("users have retried {retries} times since {at}, and all API servers run"));
        }
    }
}
