//! The settings that give up a guarantee, and their cures.

use super::config::Config;
use faultlab_check::intern;
use faultlab_scenario::Tradeoff;

/// What a lost write breaks.
const LOST: &[&str] = &["no-write-is-lost", "no-read-is-stale", "linearizable"];

/// What a stale read breaks.
const STALE: &[&str] = &["no-read-is-stale", "linearizable"];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.persistence.is_lossy(), &["persistence"])
            .gives_up(LOST, "a server that crashes loses what it has not saved, and may stay or become the primary")
            .cure("persistence = \"always\"")
            .after_a_crash(),
        Tradeoff::when(config.wait < config.replicas, &["wait"])
            .gives_up(LOST, "a replica that lacks an acknowledged write can be promoted")
            .cure(intern(&format!("wait = {}; that is as many as there are replicas", config.replicas))),
        Tradeoff::when(config.replicas > 0, &["replicas"])
            .gives_up(STALE, "a primary answers reads even if it has been replaced, or no replica has the value yet")
            .cure("replicas = 0, or the pattern `raft`"),
    ]
}
