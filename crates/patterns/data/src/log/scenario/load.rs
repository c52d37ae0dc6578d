//! `[workload]`: what producers are asked to write.

use crate::log::protocol::Msg;
use crate::log::{Answer, Op};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::workload::Workload;
use faultlab_scenario::{MAX_CLIENTS, Pace};

faultlab_scenario::settings! {
    /// `[workload]` of a log scenario.
    pub struct Load in "workload" {
        /// How many producers there are: p1, p2, and so on.
        clients: u32 = 2, from 1, to MAX_CLIENTS, sweep [1, 2, 3];
        /// When they write: { think = "50ms..250ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::from_millis(50)..=Span::from_millis(250));
        /// How many records an operation writes. They have consecutive keys, and so go to different partitions.
        records: u32 = 1, from 1, to 10_000;
        /// Among how many keys the first one is drawn.
        keys: u32 = 64, from 1, to 1_000_000;
        /// The ratio of transactions that their producers abort.
        aborts: Share = Share::NEVER;
    }
}

impl Workload<Msg> for Load {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Op> {
        let (key, records) = (rng.below(self.keys.into()) as u32, self.records);
        Some(if rng.happens(self.aborts) { Op::Abort { key, records } } else { Op::Send { key, records } })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Written { .. } | Answer::Sent | Answer::Committed | Answer::Aborted => Outcome::Ok,
            Answer::Failed => Outcome::Failed,
            Answer::Unknown => Outcome::Unknown,
        }
    }
}
