//! `[config]`, `[workload]` and the planted bugs.

use faultlab_core::engine::Span;
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a generator does while its clock is behind its last timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OnStepBack {
    /// It uses the clock as it is.
    Ignore,
    /// It holds requests until the clock has caught up.
    Wait,
    /// It answers with an error.
    Refuse,
    /// It goes on from the last timestamp, and adds a millisecond whenever the sequence is used up.
    Continue,
}

faultlab_scenario::settings! {
    /// `[config]` of an ids scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// The worker number of each generator, from 0 to 1023. The generators are g1, g2 and so on.
        workers: Vec<u16> = vec![1, 2], sweep [vec![1], vec![1, 2], vec![1, 2, 3]];
        /// What a generator does while its clock is behind its last timestamp.
        on_step_back: OnStepBack = OnStepBack::Continue, sweep [OnStepBack::Wait, OnStepBack::Refuse, OnStepBack::Continue];
        /// How far ahead of its timestamps a generator saves a high-water mark, from which it begins after a restart. "0s" saves none.
        reserve: Span = Span::from_millis(500), to Span::from_secs(3_600), sweep [10, 500].map(Span::from_millis);
        /// How many bits the sequence has. 12 allow 4,096 IDs in a millisecond.
        sequence_bits: u32 = 12, from 1, to 12, sweep [1, 12];
        /// How long a client waits before it repeats a request, to the next generator. It gives up after ten times this.
        retry: Span = Span::from_millis(200), from Span::from_millis(1), to Span::from_secs(3_600);
        /// A bug to plant: `faultlab explain ids` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of an ids scenario.
    pub struct Load in "workload" {
        /// How many clients ask for IDs.
        clients: u32 = 4, from 1, to MAX_CLIENTS, sweep [2, 4, 8];
        /// When they do: { think = "5ms..20ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::from_millis(5)..=Span::from_millis(20));
    }
}

faultlab_scenario::planted_bugs! {
    "ids";
    SequenceWraps = "sequence-wraps", caught by "ids-are-unique" in "sequence_wraps":
        "A generator that has used up the sequence of a millisecond begins with 0 again, in the same millisecond. Needs a burst.";
        "A bit mask keeps the sequence in its field, and hides the overflow unless the code tests for it.";
    MarkNotSynced = "mark-not-synced", caught by "ids-are-unique" in "mark_not_synced":
        "A generator issues IDs before their high-water mark is durable. Needs a crash, and a clock that is behind afterwards.";
        "A file that is written without fsync can lose its latest content when the machine loses power.";
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(super) fn workers_problem(&self) -> Option<SettingProblem> {
        let is_valid = (1..=99).contains(&self.workers.len()) && self.workers.iter().all(|worker| *worker < 1024);
        (!is_valid).then(|| {
            let message = "`workers` must list 1 to 99 numbers, each of which fits into 10 bits";
            SettingProblem::config("workers", message, "give each generator a number from 0 to 1023, as in [1, 2]")
        })
    }
}
