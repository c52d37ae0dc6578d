//! Where the profile of Redis Cluster comes from, and what differs.

use super::config::REPLICA_PING_PERIOD;
use super::server::RESTART_DELAY;
use super::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const CONFIG: &str = "src/config.c";
const CLUSTER: &str = "src/cluster_legacy.c";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![redis()]
}

fn redis() -> ProfileInfo {
    ProfileInfo::new("redis", "config", Some("redis"), &Config::of(Some(Profile::Redis)), &Config::default())
        .title("Redis Cluster")
        .also(&["redis-cluster"])
        .read("redis/redis", "commit 4f8cdc2 of 2024-10-18, after 7.4")
        .value("node_timeout", CONFIG, "cluster-node-timeout")
        .value("full_coverage", CONFIG, "cluster-require-full-coverage")
        .value("min_replicas", CONFIG, "min-replicas-to-write")
        .value("max_lag", CONFIG, "min-replicas-max-lag")
        .value("persistence", CONFIG, "appendonly is off")
        .value("save", "src/server.c", "the default save points")
        .value("replica_validity_factor", CONFIG, "cluster-replica-validity-factor")
        .value("election_delay", CLUSTER, "500 ms, up to 500 ms at random, and 1 s for each rank")
        .constant(
            "ping period of a primary",
            REPLICA_PING_PERIOD,
            CONFIG,
            "repl-ping-replica-period; here only part of the age limit",
        )
        .constant("delay after a restart", RESTART_DELAY, CLUSTER, "CLUSTER_WRITABLE_DELAY")
        .assumed("wait", "replication is asynchronous unless a client sends WAIT")
        .rule(
            "A primary that restarts before it is replaced stays the primary. Its replicas discard their data for \
             its own.",
            "src/replication.c",
        )
        .rule("A replica that has not reached its primary since its start asks for no votes.", CLUSTER)
        .rule(
            "A majority of the primaries marks a server as failed and elects its successor. They do not compare \
             logs.",
            CLUSTER,
        )
        .difference(
            "A crash stands for a power failure. If only the process dies, Redis loses nothing under \"everysec\". \
             A clean shutdown saves a snapshot.",
        )
        .difference(
            "Each write takes the time of one disk sync under every persistence, so \"always\" costs nothing extra \
             here. Loading a file takes no time.",
        )
        .difference(
            "A replica's age counts from the last message of its primary. Redis counts from the end of the \
             connection, which repl-timeout can delay by 60 s.",
        )
        .difference("Servers report a suspicion at once, and send no additional random pings.")
        .difference("A range of slots moves together, and replicas know the state of a migration.")
        .difference("A replica stays in its shard. Redis moves spare replicas to primaries that have none.")
        .difference("The timeouts of clients are those of the pattern, because each client library has its own.")
}
