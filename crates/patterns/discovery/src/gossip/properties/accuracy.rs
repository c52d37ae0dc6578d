//! The quality of a failure detector, for the summary: how often it was wrong, and how long it took to be right.

use faultlab_check::Remark;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Time};

#[derive(Default)]
pub(super) struct Accuracy {
    /// Since when each node has been down or outside.
    stopped: OrderedMap<NodeId, Time>,
    false_deaths: u64,
    true_deaths: u64,
    /// The sum of the times from a stop to the death.
    delay: Span,
}

impl Accuracy {
    pub(super) fn stop(&mut self, node: NodeId, now: Time) {
        self.stopped.entry(node).or_insert(now);
    }

    pub(super) fn start(&mut self, node: NodeId) {
        self.stopped.remove(&node);
    }

    /// The first member has declared an incarnation of this node dead.
    pub(super) fn death(&mut self, node: NodeId, now: Time) {
        match self.stopped.get(&node) {
            Some(since) => {
                self.true_deaths += 1;
                self.delay = self.delay + now.since(*since);
            }
            None => self.false_deaths += 1,
        }
    }

    pub(super) fn remark(&self) -> Remark {
        let Self { false_deaths, true_deaths, .. } = *self;
        let millis = (self.delay / true_deaths.max(1)).as_nanos() / 1_000_000;
        let mut text = format!("{false_deaths} of running members, {true_deaths} of stopped members");
        if true_deaths > 0 {
            text += &format!(" (after {} on average)", Span::from_millis(millis));
        }
        if false_deaths + true_deaths > 0 {
            text += "; the counter `deaths` counts each once for every member that declared it";
        }
        Remark::new("Deaths", text).with_counts([
            ("running", false_deaths),
            ("stopped", true_deaths),
            ("mean_detection_ms", millis),
        ])
    }
}
