//! The settings that give up a guarantee, and their cures.

use super::{Config, Conflicts, ReadRepair, Timestamps};
use faultlab_check::intern;
use faultlab_core::engine::Span;
use faultlab_scenario::{Hazard, Tradeoff};

/// What a lost write breaks.
const LOST: &[&str] = &["no-write-is-lost", "no-read-is-stale", "no-write-is-overwritten-unseen", "linearizable"];

/// What a wrong timestamp breaks. `newest-sibling` overwrites unseen writes with any clocks, and has its own tradeoff for that.
const MISORDERED: &[&str] = &["no-write-is-lost", "no-read-is-stale", "linearizable"];

/// What a stale read breaks.
const STALE: &[&str] = &["no-read-is-stale", "linearizable"];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let by_time = config.conflicts != Conflicts::Siblings;
    let is_blocking = config.read_repair == ReadRepair::Blocking;
    let majority = config.r.max(config.n / 2 + 1);
    let overlapping = config.w.max((config.n + 1).saturating_sub(majority));
    // Siblings are not linearizable whatever else is set, and other settings would be blamed by chance.
    let lost = if config.has_vector_clocks() { &LOST[..3] } else { LOST };
    let stale = if by_time { STALE } else { &STALE[..1] };
    let never_refills = config.anti_entropy.is_zero() && config.profile.is_some();
    let after_a_join = Hazard::RunLongerThan(config.join.iter().map(|join| join.at).min().unwrap_or_default());
    vec![
        Tradeoff::when(!config.sync_every.is_zero(), &["sync_every"])
            .gives_up(lost, "replicas confirm a write before it is on disk, and a crash loses it")
            .cure("sync_every = \"0s\"; a larger `w` makes it rarer")
            .after_lost_writes(),
        Tradeoff::when(config.w == 1, &["w"])
            .gives_up(lost, "a write is acknowledged when it is on only one disk")
            .cure("w = 2; more if several disks may be lost")
            .only_with(Hazard::LostDisk),
        Tradeoff::when(never_refills || config.anti_entropy > Span::from_secs(1), &["anti_entropy"])
            .gives_up(&["no-write-is-lost"], "a replica that lost its disk is still empty when the next one does")
            .cure("anti_entropy = \"1s\"; each replica must be refilled before the next disk is lost")
            .only_with(Hazard::LostDisk),
        Tradeoff::when(config.tombstone_grace.is_some(), &["tombstone_grace"])
            .gives_up(
                lost,
                "hints and tombstones expire, so a replica that is not repaired in time misses a write or a deletion",
            )
            .cure("tombstone_grace = \"240h\"; it must outlast every outage and the repair after it")
            .only_with(Hazard::RunLongerThan(config.tombstone_grace.unwrap_or_default())),
        Tradeoff::when(config.reap_after.is_some(), &["reap_after"])
            .gives_up(lost, "a hint or a late write brings a deleted value back")
            .cure("reap_after = \"24h\"; it must outlast every outage")
            .only_with(Hazard::RunLongerThan(config.reap_after.unwrap_or_default())),
        Tradeoff::when(config.join.iter().any(|join| !join.bootstrap), &["join.bootstrap"])
            .gives_up(lost, "a server replaces a replica without having its keys")
            .cure("bootstrap = true in each `join`").only_with(after_a_join),
        Tradeoff::when(config.sloppy && !config.join.is_empty(), &["sloppy", "join"])
            .gives_up(lost, "a hint can reach the old replica after the new one has copied its keys")
            .cure("sloppy = false").only_with(after_a_join),
        Tradeoff::when(by_time && !config.join.is_empty(), &["join"])
            .gives_up(&["linearizable"], "a read repairs the old replicas, and the next read asks the new ones")
            .cure("no joins, or the pattern `raft`").only_with(after_a_join),
        Tradeoff::when(by_time && config.timestamps == Timestamps::Coordinator, &["conflicts", "timestamps"])
            .gives_up(
                MISORDERED,
                "an earlier write can get the later timestamp: \
                 from a clock that is ahead, or because its request is repeated",
            )
            .cure("timestamps = \"client\"; that needs right clocks. conflicts = \"siblings\" loses no write with any clocks, but is not linearizable"),
        Tradeoff::when(by_time && config.timestamps == Timestamps::Client, &["conflicts"])
            .gives_up(MISORDERED, "a later write loses if its client has an earlier clock")
            .cure("right clocks; conflicts = \"siblings\" loses no write with any clocks, but is not linearizable")
            .only_with(Hazard::WrongClocks),
        Tradeoff::when(config.conflicts == Conflicts::NewestSibling, &["conflicts"])
            .gives_up(&["no-write-is-overwritten-unseen"], "of two concurrent writes only the newer one stays")
            .cure("conflicts = \"siblings\""),
        Tradeoff::when(config.r + config.w <= config.n, &["r", "w", "n"])
            .gives_up(stale, "a read can miss all replicas that have the last write")
            .cure(intern(&format!("r = {majority}, w = {overlapping}; `r` + `w` must be above `n`"))),
        Tradeoff::when(config.sloppy, &["sloppy"])
            .gives_up(stale, "fallback nodes count towards quorums, and hand their writes to the replicas only later")
            .cure("sloppy = false"),
        Tradeoff::when(
            by_time && (!is_blocking || 2 * config.r <= config.n),
            if is_blocking { &["r", "n"] } else { &["read_repair", "r"] },
        )
        .gives_up(&["linearizable"], "a read can return a write that the next read misses")
        .cure(intern(&format!("r = {majority}, read_repair = \"blocking\"; `r` must be a majority"))),
        Tradeoff::when(config.has_vector_clocks(), &["conflicts"])
            .gives_up(&["linearizable"], "concurrent writes have no order")
            .cure("conflicts = \"timestamps\"; these must come from clients with right clocks"),
    ]
}
