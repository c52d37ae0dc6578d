//! The settings that give up a guarantee, and their cures.

use super::config::Config;
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.election.is_some(), &["election"])
            .gives_up(&["one-leader-at-a-time"], "a member declares itself the leader without asking a majority")
            .cure("elect by majority, as the pattern `raft` does"),
    ]
}
