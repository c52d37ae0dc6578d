//! The settings that give up a guarantee, and their cures.

use super::config::{Config, Reads};
use faultlab_check::intern;
use faultlab_scenario::Tradeoff;

/// What a lost write breaks.
const LOST: &[&str] = &["no-write-is-lost", "no-read-is-stale", "linearizable"];

/// The same if clients read from replicas.
const LOST_FOR_SESSIONS: &[&str] = &["no-write-is-lost", "no-read-is-stale", "linearizable", OWN_WRITES];
const OWN_WRITES: &str = "clients-read-their-writes";

/// What a stale read breaks.
const STALE: &[&str] = &["no-read-is-stale", "linearizable"];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let lost = if config.reads == Reads::Primary { LOST } else { LOST_FOR_SESSIONS };
    // With other reads, a stale one needs no replaced primary, and `reads` is the setting to blame.
    let reads_primary = config.reads == Reads::Primary;
    vec![
        Tradeoff::when(config.reads == Reads::Replica, &["reads"])
            .gives_up(&[OWN_WRITES], "a replica answers before it has the client's write")
            .cure("reads = \"caught-up-replica\""),
        Tradeoff::when(config.reads != Reads::Primary, &["reads"])
            .gives_up(STALE, "a replica may lack the writes of other clients")
            .cure("reads = \"primary\""),
        Tradeoff::when(config.persistence.is_lossy(), &["persistence"])
            .gives_up(lost, "a server that crashes loses what it has not saved, and may stay or become the primary")
            .cure("persistence = \"always\"")
            .after_a_crash(),
        Tradeoff::when(config.wait == 0, &["wait"])
            .gives_up(lost, "the primary acknowledges a write that no replica has yet")
            .cure("wait = 1, fencing = true; stale reads become rare only if `wait` is the number of all replicas"),
        Tradeoff::when(config.wait > 0 && !config.fencing, &["fencing"])
            .gives_up(
                lost,
                "a failover neither stops the old primary nor waits for a replica that has all acknowledged writes",
            )
            .cure("fencing = true"),
        Tradeoff::when(2 * config.votes_needed() <= config.monitors, &["quorum"])
            .gives_up(lost, "both sides of a partition can promote a primary")
            .cure(intern(&format!("quorum = {}; that is more than half of the monitors", config.monitors / 2 + 1))),
        Tradeoff::when(reads_primary && config.wait > 0 && config.wait + 1 < config.servers, &["wait", "servers"])
            .gives_up(STALE, "a new primary acknowledges writes while the replaced one still answers reads")
            .cure(intern(&format!("wait = {}; writes then stop while a server is away", config.servers - 1))),
        Tradeoff::when(reads_primary, &["servers"])
            .gives_up(STALE, "a primary answers reads even if it has been replaced, or no replica has the value yet")
            .cure("no setting rules it out under all faults; the pattern `raft` has fresh reads"),
    ]
}
