//! Where the profile of Akka comes from, and what differs.

use super::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const REFERENCE: &str = "akka-distributed-data/src/main/resources/reference.conf";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![akka()]
}

fn akka() -> ProfileInfo {
    ProfileInfo::new("akka", "config", Some("akka"), &Config::of(Some(Profile::Akka)), &Config::default())
        .title("Akka Distributed Data, with local writes")
        .read("akka/akka", "commit 9892c5e of 2025-10-24, after 2.10.9")
        .value("anti_entropy", REFERENCE, "gossip-interval")
        .value("replication", REFERENCE, "delta-crdt.enabled")
        .value("durable", REFERENCE, "durable.keys is empty")
        .assumed("copies", "each update chooses its consistency; this is WriteLocal")
        .difference(
            "Anti-entropy asks all peers in each interval. Akka gossips with one random peer, so it repairs more \
             slowly.",
        )
        .difference(
            "A delta goes to all peers at once. Akka collects deltas, and sends them to some peers every 400 ms.",
        )
        .difference("The entries of replicas that have left are never pruned.")
}
