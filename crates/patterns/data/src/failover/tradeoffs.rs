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
        Tradeoff::when(config.wait == 0, &["wait"])
            .gives_up(LOST, "the primary acknowledges a write that no replica has yet")
            .cure(intern(&format!(
                "wait = 1, fencing = true; stale reads become rare only with wait = {}, which is all replicas",
                config.servers.saturating_sub(1)
            ))),
        Tradeoff::when(config.wait > 0 && !config.fencing, &["fencing"])
            .gives_up(
                LOST,
                "a failover neither stops the old primary nor waits for a replica that has all acknowledged writes",
            )
            .cure("fencing = true"),
        Tradeoff::when(2 * config.votes_needed() <= config.monitors, &["quorum"])
            .gives_up(LOST, "both sides of a partition can promote a primary")
            .cure(intern(&format!("quorum = {}; that is more than half of the monitors", config.monitors / 2 + 1))),
        Tradeoff::when(config.wait > 0 && config.wait + 1 < config.servers, &["wait", "servers"])
            .gives_up(STALE, "a new primary acknowledges writes while the replaced one still answers reads")
            .cure(intern(&format!("wait = {}; writes then stop while a server is away", config.servers - 1))),
        Tradeoff::when(true, &["servers"])
            .gives_up(STALE, "a primary answers reads even if it has been replaced, or no replica has the value yet")
            .cure("no setting rules it out under all faults; the pattern `raft` has fresh reads"),
    ]
}
