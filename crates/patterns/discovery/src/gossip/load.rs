//! `[workload]`: the random commands that the operator gives.

use super::config::Config;
use super::message::{Answer, Change, Command, Msg};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::workload::Workload;
use faultlab_scenario::Pace;

faultlab_scenario::settings! {
    /// `[workload]` of a gossip scenario. Members are busy without it.
    pub struct Load in "workload" {
        /// How many random commands the operator gives: "join n6", "leave n4", "kill n5" or "tag n3=7". Seeds only get tags.
        commands: u32 = 0, sweep [0, 4, 10];
        /// When it gives them: { think = "100ms..1s" } after each answer, or at a fixed { rate = "2/s" }.
        pace: Pace = Pace::closed(Span::from_millis(100)..=Span::from_secs(1));
    }
}

/// Draws commands.
pub(super) struct Churn {
    commands: u32,
    seeds: u32,
    /// Whether each node was last told to be a member.
    inside: Vec<bool>,
}

impl Churn {
    pub(super) fn new(config: &Config, load: &Load) -> Self {
        let inside = config.ids().map(|node| node.0 < config.members).collect();
        Self { commands: load.commands, seeds: config.seeds, inside }
    }
}

impl Workload<Msg> for Churn {
    fn next(&mut self, _: usize, number: u64, rng: &mut Stream) -> Option<Command> {
        if number >= self.commands.into() {
            return None;
        }
        let member = NodeId(rng.below(self.inside.len() as u64) as u32);
        let change = match self.inside[member.index()] {
            false => Change::Join,
            true if member.0 >= self.seeds && rng.below(2) == 0 => rng.one_of(&[Change::Leave, Change::Kill]),
            true => Change::Tag(1 + rng.below(99) as u16),
        };
        self.inside[member.index()] = !matches!(change, Change::Leave | Change::Kill);
        Some(Command { member, change })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Done => Outcome::Ok,
            Answer::TimedOut => Outcome::Unknown,
        }
    }
}
