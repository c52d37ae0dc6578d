//! Where the profiles of this pattern come from, and what differs.

use super::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const AKKA: &str = "akka-cluster/src/main/resources/reference.conf";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![consul(), consul_wan(), swim(), akka(), cassandra()]
}

fn describe(product: &'static str, name: &'static str, profile: Profile) -> ProfileInfo {
    ProfileInfo::new(product, "config", Some(name), &Config::of(Some(profile)), &Config::default())
}

fn consul() -> ProfileInfo {
    with_serf(describe("consul", "consul", Profile::Consul))
        .title("memberlist and Serf in a local network, and the catalog of Consul")
        .also(&["memberlist", "serf"])
        .read("hashicorp/consul", "commit 00ca99b")
        .value("catalog_interval", "agent/config/default.go", "ae_interval")
}

fn consul_wan() -> ProfileInfo {
    with_serf(describe("consul", "consul-wan", Profile::ConsulWan))
        .title("memberlist and Serf between data centres: DefaultWANConfig")
        .also(&["memberlist", "serf"])
        .difference("The fanout is that of memberlist. Consul's agent replaces it by the 3 of a local network.")
}

fn swim() -> ProfileInfo {
    describe("swim", "swim", Profile::Swim)
        .title("SWIM with the times of memberlist, and without Lifeguard")
        .read("hashicorp/memberlist", "commit 1b4c746 of 2026-07-24, after 0.6.0")
        .value("probe_interval", "config.go", "ProbeInterval")
        .value("probe_timeout", "config.go", "ProbeTimeout")
        .value("indirect_checks", "config.go", "IndirectChecks")
        .value("suspicion_mult", "config.go", "SuspicionMult")
        .assumed("awareness_max", "switches local health off")
        .assumed("suspicion_max_mult", "gives each suspicion the same length")
        .difference("This is no product. It shows what Lifeguard adds.")
        .difference(
            "Rumours also have rounds of their own, and members exchange whole views. In SWIM rumours travel only \
             with probes.",
        )
}

fn akka() -> ProfileInfo {
    describe("akka", "akka", Profile::Akka)
        .title("The failure detector of Akka Cluster")
        .read("akka/akka", "commit 9892c5e of 2025-10-24, after 2.10.9")
        .value("detector", AKKA, "PhiAccrualFailureDetector")
        .value("probe_interval", AKKA, "heartbeat-interval")
        .value("phi_threshold", AKKA, "threshold")
        .value("min_deviation", AKKA, "min-std-deviation")
        .value("acceptable_pause", AKKA, "acceptable-heartbeat-pause")
        .value("gossip_interval", AKKA, "gossip-interval")
        .assumed("dissemination", "two members reconcile their states")
        .assumed("fanout", "one partner in each round")
        .assumed("suspicion_max_mult", "Akka has no Lifeguard")
        .difference(
            "A suspect is declared dead after a few seconds. Akka only marks it as unreachable, which is what a \
             suspicion stands for here. It downs no member unless a downing provider is set, whose stable-after \
             is 20 s.",
        )
        .difference("A dead member can return. A downed member of Akka cannot.")
        .difference("All members watch each other. In Akka nine others watch each member.")
}

fn cassandra() -> ProfileInfo {
    describe("cassandra", "cassandra", Profile::Cassandra)
        .title("The failure detector of Cassandra")
        .read("apache/cassandra", "trunk for version 6, commit 0021907")
        .value("phi_threshold", "src/java/org/apache/cassandra/config/Config.java", "phi_convict_threshold")
        .read("apache/cassandra", "commit 0095f0c")
        .value(
            "detector",
            "src/java/org/apache/cassandra/gms/FailureDetector.java",
            "phi follows from the mean gap alone",
        )
        .value("suspicion_mult", "src/java/org/apache/cassandra/gms/FailureDetector.java", "it convicts at once")
        .assumed("gossip_interval", "one round a second")
        .assumed("dissemination", "two members reconcile their states")
        .assumed("fanout", "one partner in each round")
        .difference("All members send heartbeats directly to each other. In Cassandra heartbeats spread by gossip.")
        .difference("A death spreads as a rumour. In Cassandra each member convicts by itself.")
}

/// What both profiles of Consul take from memberlist and Serf.
fn with_serf(info: ProfileInfo) -> ProfileInfo {
    info.read("hashicorp/memberlist", "commit 1b4c746 of 2026-07-24, after 0.6.0")
        .value("probe_interval", "config.go", "ProbeInterval")
        .value("probe_timeout", "config.go", "ProbeTimeout")
        .value("indirect_checks", "config.go", "IndirectChecks")
        .value("awareness_max", "config.go", "AwarenessMaxMultiplier")
        .value("scale_probe_timeout", "state.go", "local health stretches only the interval")
        .value("suspicion_mult", "config.go", "SuspicionMult")
        .value("suspicion_max_mult", "config.go", "SuspicionMaxTimeoutMult")
        .value("gossip_interval", "config.go", "GossipInterval")
        .value("fanout", "config.go", "GossipNodes")
        .value("retransmit_mult", "config.go", "RetransmitMult")
        .value("gossip_to_dead", "config.go", "GossipToTheDeadTime")
        .value("sync_interval", "config.go", "PushPullInterval")
        .rule(
            "Suspicions, retransmissions and the interval of whole views grow with the logarithm of the cluster.",
            "util.go",
        )
        .read("hashicorp/serf", "commit a24f620 of 2026-06-30, after 0.10.2")
        .value("reconnect_interval", "serf/config.go", "ReconnectInterval")
        .value("throttle_reconnects", "serf/serf.go", "reconnect")
        .difference_under(
            &["partition", "one_way"],
            "Members try to reach the dead again, as Serf does. With memberlist alone, sides that have declared each \
             other dead stay apart until your program joins them again. In a small cluster a partition of 10 s can be \
             enough. To model that, write bug = \"no-reconnect\".",
        )
        .difference("There is no second ping over TCP.")
        .difference(
            "A helper's nack leaves in time to arrive within the period. memberlist sends it after ProbeTimeout, \
             which can be too late.",
        )
        .difference("The partners for whole views are taken in turn. memberlist and Serf draw them.")
        .difference("The record of a dead member stays for ever. Serf deletes it after 24 hours.")
}
