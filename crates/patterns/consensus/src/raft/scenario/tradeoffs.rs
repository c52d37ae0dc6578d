//! The settings that give up a guarantee, and their cures.

use crate::raft::{Config, Reads};
use faultlab_scenario::{Hazard, Tradeoff};

/// What a stale read breaks.
const FRESH: &[&str] = &["reads-are-fresh", "linearizable"];

/// What breaks if no election succeeds.
const ELECTED: &[&str] = &["leaders-return-when-healthy", "a-leader-is-elected", "an-operation-completes"];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let spread = config.election_timeout.max - config.election_timeout.min;
    vec![
        Tradeoff::when(config.tick.is_some_and(|tick| tick > spread), &["tick", "election_timeout"])
            .gives_up(ELECTED, "the servers time out at the same tick, and can split their votes for ever")
            .cure("a `tick` that is much shorter than the range of `election_timeout`"),
        Tradeoff::when(
            config.tick.is_some_and(|tick| tick >= config.election_timeout.min),
            &["tick", "election_timeout"],
        )
        .gives_up(&["work-ends-when-healthy"], "a heartbeat waits for a tick, so followers keep losing their leader")
        .cure("a `tick` that is much shorter than `election_timeout`"),
        Tradeoff::when(config.tick.is_none() && spread.is_zero(), &["election_timeout"])
            .gives_up(ELECTED, "all servers wait equally long, and can split their votes for ever")
            .cure("a range for `election_timeout`, such as \"150ms..300ms\""),
        Tradeoff::when(config.reads == Reads::Local, &["reads"])
            .gives_up(FRESH, "a server answers from its own state, which may be behind")
            .cure("reads = \"read-index\""),
        Tradeoff::when(config.reads == Reads::Lease, &["reads", "clock_drift"])
            .gives_up(FRESH, "clocks drift by more than that, so a leader trusts its lease for too long")
            .cure("reads = \"read-index\", or a larger `clock_drift`")
            .only_with(Hazard::DriftingClocks),
    ]
}
