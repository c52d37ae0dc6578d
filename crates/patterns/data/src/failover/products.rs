//! Where the profiles of Sentinel and Orchestrator come from, and what differs.

use super::{Config, Profile};
use faultlab_scenario::ProfileInfo;

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![sentinel(), orchestrator()]
}

fn describe(product: &'static str, name: &'static str, profile: Profile) -> ProfileInfo {
    ProfileInfo::new(product, "config", Some(name), &Config::of(Some(profile)), &Config::default())
}

fn sentinel() -> ProfileInfo {
    describe("redis", "sentinel", Profile::Sentinel)
        .title("Redis with Sentinel")
        .read("redis/redis", "commit 4f8cdc2 of 2024-10-18, after 7.4")
        .value("down_after", "sentinel.conf", "down-after-milliseconds")
        .value("min_replicas", "src/config.c", "min-replicas-to-write")
        .value("max_lag", "src/config.c", "min-replicas-max-lag")
        .value("persistence", "src/config.c", "appendonly is off")
        .value("save", "src/server.c", "the default save points")
        .value("fencing", "src/sentinel.c", "a failover does not wait until the old primary is cut off")
        .assumed("wait", "replication is asynchronous unless a client sends WAIT")
        .rule(
            "A primary that restarts before it is replaced stays the primary. Its replicas discard their data for \
             its own.",
            "src/sentinel.c",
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
            "Any replica that answers may be promoted. Sentinel skips one that had lost its primary ten times \
             down-after-milliseconds before the failure.",
        )
        .difference(
            "A failed election is repeated soon. Sentinel's waits follow from failover-timeout, which is 3 \
             minutes.",
        )
        .difference(
            "One `quorum` decides both that the primary is down and which monitor leads. Sentinel always needs a \
             majority for the second.",
        )
}

fn orchestrator() -> ProfileInfo {
    describe("orchestrator", "orchestrator", Profile::Orchestrator)
        .title("MySQL with Orchestrator")
        .also(&["mysql"])
        .read("openark/orchestrator", "commit 730db91 of 2025-02-01, after 3.2.6")
        .value(
            "down_after",
            "go/config/config.go",
            "InstancePollSeconds; Orchestrator has no timeout, and notices a failure when it polls",
        )
        .assumed("wait", "replication is asynchronous unless a plugin makes it semi-synchronous")
        .assumed("fencing", "cutting the old primary off is left to the operator's hooks")
        .assumed("persistence", "MySQL is taken to sync each commit")
        .assumed("max_lag", "as for Sentinel; it has no effect without `min_replicas`")
        .difference(
            "Failovers are automatic. Orchestrator recovers no cluster until RecoverMasterClusterFilters names \
             it.",
        )
        .difference(
            "The monitors follow the outline of Sentinel. Orchestrator takes a primary for dead only if its \
             replicas have lost it too.",
        )
        .difference(
            "A second failover may follow at once. Orchestrator blocks it for RecoveryPeriodBlockSeconds, which \
             is an hour.",
        )
}
