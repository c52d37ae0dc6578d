//! The settings that give up a guarantee, and their cures.

use super::Data;
use super::config::Config;
use faultlab_check::intern;
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let on_all_replicas = intern(&format!("copies = {}; updates then wait while a replica is away", config.nodes));
    vec![
        Tradeoff::when(!config.durable, &["durable", "copies"])
            .gives_up(
                &["no-update-is-lost", "no-write-is-lost"],
                "an update is lost if all replicas that have it crash",
            )
            .cure("durable = true; more `copies` make it rarer")
            .after_a_crash(),
        Tradeoff::when(config.copies == 1, &["copies"])
            .gives_up(
                &["no-update-is-lost", "no-write-is-lost"],
                "an update is acknowledged when it is on only one disk",
            )
            .cure("copies = 2; more if several disks may be lost")
            .only_with(Hazard::LostDisk),
        Tradeoff::when(config.data == Data::Map, &["data"])
            .gives_up(&["no-write-is-lost"], "a later put loses if its replica has an earlier clock")
            .cure("right clocks")
            .only_with(Hazard::WrongClocks),
        Tradeoff::when(config.data == Data::Map && config.copies < config.nodes, &["data", "copies"])
            .gives_up(&["no-write-is-lost"], "an acknowledged value survives a later write at a replica that lacks it")
            .cure(on_all_replicas),
        Tradeoff::when(config.data == Data::Map, &["data"])
            .gives_up(
                &["no-write-is-lost"],
                "an older value that a replica has not seen yet survives a deletion there, \
                 or a put with an earlier timestamp",
            )
            .cure("no setting rules it out under all faults; `no-update-is-lost` is what replicas promise"),
        Tradeoff::when(!config.durable, &["durable"])
            .gives_up(&["no-read-is-stale"], "a replica that restarts answers reads before it has its state back")
            .cure("durable = true")
            .after_a_crash(),
        Tradeoff::when(config.copies < config.nodes, &["copies"])
            .gives_up(&["no-read-is-stale"], "an update is acknowledged before every replica has it")
            .cure(on_all_replicas),
        Tradeoff::when(true, &["nodes"])
            .gives_up(&["no-read-is-stale", "linearizable"], "a replica answers reads without asking the others")
            .cure("no setting rules it out under all faults; the pattern `raft` has fresh reads"),
    ]
}
