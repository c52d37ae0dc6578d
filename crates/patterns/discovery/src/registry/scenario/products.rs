//! Where the profiles of four registries come from, and what differs.

use crate::registry::config::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const EUREKA_SERVER: &str = "eureka-core/src/main/java/com/netflix/eureka/DefaultEurekaServerConfig.java";
const EUREKA_CLIENT: &str = "eureka-client/src/main/java/com/netflix/discovery/DefaultEurekaClientConfig.java";
const NACOS_CLIENT: &str =
    "common/src/main/java/com/alibaba/nacos/common/remote/client/grpc/DefaultGrpcClientConfig.java";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![etcd(), consul(), eureka(), nacos()]
}

fn describe(product: &'static str, name: &'static str, profile: Profile) -> ProfileInfo {
    ProfileInfo::new(product, "config", Some(name), &Config::of(Some(profile)), &Config::default())
}

fn etcd() -> ProfileInfo {
    describe("etcd", "etcd", Profile::Etcd)
        .title("etcd as a registry, with the leases of go-zero")
        .read("etcd-io/etcd", "commit c34dc7e of 2026-08-20, before 3.8")
        .value("heartbeat", "server/embed/config.go", "heartbeat-interval")
        .value(
            "election_timeout",
            "server/embed/config.go",
            "election-timeout is 10 ticks, and a server waits for 10 to 19",
        )
        .value("sweep", "server/lease/lessor.go", "runLoop")
        .unset("renew", "client/v3/lease.go", "a keepalive after a third of the lease")
        .rule("The client looks every 500 ms whether a keepalive is due, so it renews a lease of 10 s every 3.5 s.", "client/v3/lease.go")
        .rule("A new leader restarts all leases, and adds an election timeout to them.", "server/lease/lessor.go")
        .read("zeromicro/go-zero", "commit 11f2109 of 2026-08-15")
        .value("lease", "core/discov/clients.go", "TimeToLive")
        .assumed("discovery", "clients watch a prefix")
        .difference(
            "A lease is as short as you write it. etcd grants whole seconds, and at least one and a half election \
             timeouts: 2 s by default.",
        )
        .difference_under(
            &["pause", "partition", "one_way"],
            "An instance turns to another server after `request_timeout`. etcd's client keeps its keepalives on one \
             member until the connection breaks, so even a follower that hangs can end the leases of its clients.",
        )
        .difference("A watch is a series of messages that may be lost, and not a stream over TCP.")
        .difference_under(&["clock_step"], "Leases use a clock that can be set. etcd uses one that cannot.")
        .difference_under(
            &["partition", "one_way", "pause"],
            "A client keeps its last list when the new one is empty. go-zero takes the empty list, so all calls fail once \
             all leases have expired.",
        )
        .difference_under(
            &["crash", "partition"],
            "An instance keeps its lease through an outage of all servers. If that lasts longer than the lease, go-zero \
             revokes it afterwards, and is missing from the list for a second.",
        )
}

fn consul() -> ProfileInfo {
    describe("consul", "consul", Profile::Consul)
        .title("Consul as a registry, with TTL checks and blocking queries")
        .read("hashicorp/consul", "commit 00ca99b")
        .value("wait", "agent/config/default.go", "default_query_time")
        .value(
            "election_timeout",
            "agent/consul/config.go",
            "the 1 to 2 s of hashicorp/raft, times DefaultRaftMultiplier",
        )
        .assumed("heartbeat", "a tenth of the shortest election timeout, as in hashicorp/raft")
        .assumed("discovery", "the way in which Consul's watches work")
        .assumed("lease", "each service chooses the TTL of its check")
        .assumed("renew", "each service chooses how often it reports")
        .assumed("sweep", "stands for a timer that fires at the TTL")
        .difference(
            "Instances talk to the servers. In Consul a local agent keeps the TTL, so it goes on while the \
             servers have no leader.",
        )
        .difference(
            "Only the TTL shows a crash. Consul's gossip notices a dead machine sooner; `faultlab explain serf` \
             has its times.",
        )
        .difference("Reads need a leader. Consul's DNS allows stale answers by default.")
}

fn eureka() -> ProfileInfo {
    describe("eureka", "eureka", Profile::Eureka)
        .title("Netflix's Eureka")
        .read("Netflix/eureka", "1.10.19-rc.4, commit 61acc83")
        .value(
            "lease",
            "eureka-core/src/main/java/com/netflix/eureka/lease/Lease.java",
            "a renewal adds the configured 90 s twice",
        )
        .value(
            "renew",
            "eureka-client/src/main/java/com/netflix/appinfo/AbstractInstanceConfig.java",
            "LEASE_RENEWAL_INTERVAL_SECONDS",
        )
        .value("sweep", EUREKA_SERVER, "evictionIntervalTimerInMs")
        .value("self_preservation", EUREKA_SERVER, "renewalPercentThreshold")
        .value("response_cache", EUREKA_SERVER, "responseCacheUpdateIntervalMs")
        .value(
            "preserve_window",
            "eureka-core/src/main/java/com/netflix/eureka/registry/AbstractInstanceRegistry.java",
            "renewals of the last minute",
        )
        .value("discovery", EUREKA_CLIENT, "clients fetch the registry")
        .value("poll_every", EUREKA_CLIENT, "the refresh interval")
        .value("request_timeout", EUREKA_CLIENT, "the connect timeout")
        .assumed("registry", "servers copy to each other, without a leader")
        .rule(
            "One sweep expires no more instances than the threshold leaves.",
            "eureka-core/src/main/java/com/netflix/eureka/registry/AbstractInstanceRegistry.java",
        )
        .difference("Clients fetch the whole list. Eureka's fetch the changes and compare a hash.")
        .difference(
            "A client keeps its last list when the new one is empty, because `keep_last_good` covers both cases.",
        )
        .difference("The cache of a load balancer such as Ribbon is left out. It adds its own interval.")
}

fn nacos() -> ProfileInfo {
    describe("nacos", "nacos", Profile::Nacos)
        .title("Alibaba's Nacos since version 2 as a registry, with ephemeral instances")
        .read("alibaba/nacos", "commit 486e198 of 2025-09-02, after 3.0.3")
        .value("lease", "core/src/main/java/com/alibaba/nacos/core/remote/NacosRuntimeConnectionEjector.java", "a connection that is idle for 20 s gets a probe, and 5 s to answer it")
        .value("sweep", "core/src/main/java/com/alibaba/nacos/core/remote/ConnectionManager.java", "the delay between two looks for idle connections")
        .value("renew", NACOS_CLIENT, "connectionKeepAlive")
        .value("request_timeout", NACOS_CLIENT, "timeOutMills")
        .assumed("registry", "servers copy to each other, without a leader")
        .assumed("discovery", "the server pushes each change")
        .rule("An instance lives by its connection. One that exits or crashes is removed at once.", "naming/src/main/java/com/alibaba/nacos/naming/core/v2/client/manager/impl/ConnectionBasedClientManager.java")
        .difference("The close of a connection is one message. If it is lost, the instance stays until its lease ends.")
        .difference("Clients of version 1 send heartbeats. For them leave the profile out, and write registry = \"peers\", \
             lease = \"15s\", renew = \"5s\" and sweep = \"5s\".")
        .difference("Changes are pushed and copied at once. Nacos delays a push by 500 ms, and a copy by 1 s.")
        .difference("A client keeps its last list when the new one is empty. Nacos does so only with \
             namingPushEmptyProtection.")
}
