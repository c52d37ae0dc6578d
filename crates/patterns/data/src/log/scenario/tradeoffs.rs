//! The settings that give up a guarantee, and their cures.

use crate::log::{Acks, Config};
use faultlab_scenario::{Hazard, Tradeoff};

/// What breaks when committed records vanish. Sequence numbers and the ends of transactions are records too.
const LOST: &[&str] = &[
    "no-acknowledged-record-is-lost",
    "replicas-agree",
    "in-sync-replicas-are-complete",
    "records-are-written-once",
    "keys-keep-their-order",
    "answers-are-true",
    "transactions-are-atomic",
    "zombies-are-fenced",
    "consumers-read-the-log",
    "work-ends-when-healthy",
];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    // With acks = "all" producers become idempotent, and that limits their window.
    let is_too_wide = config.idempotence.is_none() && config.max_in_flight > Config::REMEMBERED_BATCHES;
    vec![
        Tradeoff::when(config.transactions && config.transaction_version < 2, &["transaction_version"])
            .gives_up(
                &[
                    "transactions-are-atomic",
                    "aborts-have-a-reason",
                    "answers-are-true",
                    "no-acknowledged-record-is-lost",
                ],
                "a late request to commit or abort ends the next transaction",
            )
            .cure("transaction_version = 2, as since Kafka 4"),
        Tradeoff::when(config.acks != Acks::All, &["acks"])
            .gives_up(
                &["no-acknowledged-record-is-lost", "answers-are-true"],
                "a producer does not wait until the followers have its record",
            )
            .cure(if is_too_wide { "acks = \"all\", max_in_flight = 5" } else { "acks = \"all\"" }),
        Tradeoff::when(config.copies() == 1, &["replication_factor"])
            .gives_up(LOST, "a partition is on only one disk")
            .cure(if config.brokers < 3 { "brokers = 3, replication_factor = 3" } else { "replication_factor = 3" })
            .only_with(Hazard::LostDisk),
        Tradeoff::when(config.copies() > 1 && config.min_isr() == 1, &["min_insync_replicas"])
            .gives_up(LOST, "a record can be committed when it is on only one disk")
            .cure("min_insync_replicas = 2")
            .only_with(Hazard::LostDisk),
        Tradeoff::when(config.copies() > 1 && !config.eligible_leaders, &["eligible_leaders"])
            .gives_up(LOST, "the last in-sync replica leads again, even if it has lost its disk")
            .cure("eligible_leaders = true")
            .only_with(Hazard::LostDisk),
        Tradeoff::when(config.unclean_election, &["unclean_election"])
            .gives_up(LOST, "a replica that lacks committed records may lead")
            .cure("unclean_election = false"),
        Tradeoff::when(!config.syncs(), &["flush_every"])
            .gives_up(LOST, "a broker that crashes loses the records that it has not flushed, and may lead afterwards")
            .cure("flush_every = \"0s\"; more replicas in sync, and `eligible_leaders`, make it rarer")
            .after_lost_writes(),
        Tradeoff::when(true, &["session_timeout", "replica_lag", "group_session_timeout"])
            .gives_up(
                &["served-when-healthy", "stable-when-healthy", "work-ends-when-healthy"],
                "with clocks that drift by more than 5%, a timeout can expire although its node is healthy",
            )
            .cure("better clocks, or longer timeouts")
            .only_with(Hazard::DriftingClocks),
    ]
}
