//! Where the profiles of etcd and HashiCorp's raft come from, and what differs.

use crate::raft::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const EMBED: &str = "server/embed/config.go";
const SERVER: &str = "server/etcdserver/server.go";
const RANGE: &str = "`election_timeout` is the range that servers draw from. For the product's 5 s write \"5s..10s\".";
const SNAPSHOTS: &str = "Heartbeats go on while a server takes a snapshot. Its log is cut after `snapshot_work`.";
const INSTALLS: &str = "A follower that installs a snapshot is silent for `snapshot_work`. In the product it goes on \
     answering heartbeats, so a leader that needs it for its majority stays.";
const LOSS: &str = "A lost message is repeated only after a timeout of Raft or of the client. The product uses TCP, which \
     mostly repeats it sooner, so it suffers less from a lossy network.";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![etcd(), hashicorp()]
}

fn describe(product: &'static str, name: &'static str, profile: Profile) -> ProfileInfo {
    ProfileInfo::new(product, "config", Some(name), &Config::of(Some(profile)), &Config::default())
}

fn etcd() -> ProfileInfo {
    describe("etcd", "etcd", Profile::Etcd)
        .title("The Raft of etcd's server")
        .read("etcd-io/etcd", "commit c34dc7e of 2026-08-20, before 3.8")
        .value("tick", EMBED, "heartbeat-interval; all timeouts are whole ticks")
        .value("heartbeat", EMBED, "heartbeat-interval")
        .value("election_timeout", EMBED, "election-timeout is 10 ticks, and a server waits for 10 to 19")
        .value("pre_vote", EMBED, "pre-vote")
        .value("check_quorum", "server/etcdserver/bootstrap.go", "CheckQuorum")
        .value(
            "changes",
            SERVER,
            "each ConfChange adds or removes one member; the library's joint consensus is not used",
        )
        .value("catch_up", SERVER, "readyPercentThreshold")
        .value("snapshot_after", SERVER, "DefaultSnapshotCount")
        .value("snapshot_keep", SERVER, "DefaultSnapshotCatchUpEntries")
        .value("max_batch", "server/etcdserver/raft.go", "maxSizePerMsg of 1 MiB, in entries of 40 bytes")
        .value("max_inflight", "server/etcdserver/raft.go", "maxInflightMsgs")
        .value("max_inflight_bytes", "server/etcdserver/raft.go", "the product of both")
        .value("op_timeout", "server/config/config.go", "ReqTimeout: 5 s and two election timeouts")
        .rule(SNAPSHOTS, SERVER)
        .assumed("reads", "a linearizable read asks a majority")
        .assumed("follower_reads", "every member answers reads")
        .assumed("request_timeout", "how long a client waits for a silent server is up to the application")
        .difference(
            "A learner is promoted as soon as it has caught up. In etcd an operator asks for that, and a member \
             is a voter at once unless it is added as a learner.",
        )
        .difference(
            "A leader syncs an entry before it sends it, so a write waits for two syncs in a row. etcd's leader does \
             both at once.",
        )
        .difference(
            "Every change of members is tried. By default etcd refuses a removal that would leave no working majority, \
             and an addition while a voter is unreachable (strict-reconfig-check).",
        )
        .difference_under(
            &["crash"],
            "Clients also try a server that is down, and wait for `request_timeout`. etcd's client skips a member whose \
             connection has broken.",
        )
        .difference("A member that has lost its disk joins again by itself. In etcd it must be removed and added anew.")
        .difference(RANGE)
        .difference(INSTALLS)
        .difference(LOSS)
        .difference(
            "Repeated writes are recognised by the client's session. etcd has no such sessions, so a write that \
             is repeated can apply twice.",
        )
}

fn hashicorp() -> ProfileInfo {
    describe("hashicorp", "hashicorp", Profile::Hashicorp)
        .title("HashiCorp's raft library")
        .also(&["hashicorp-raft"])
        .read("hashicorp/raft", "commit 1837036 of 2026-06-11, after 1.7.3")
        .value("election_timeout", "config.go", "one to two times HeartbeatTimeout")
        .value("heartbeat", "replication.go", "a tenth of HeartbeatTimeout")
        .value("pre_vote", "config.go", "PreVoteDisabled is false")
        .value("check_quorum", "config.go", "a leader steps down after LeaderLeaseTimeout")
        .value("leader_lease", "config.go", "LeaderLeaseTimeout")
        .value("changes", "configuration.go", "one server at a time")
        .value("catch_up", "configuration.go", "AddVoter gives the vote at once")
        .value("max_batch", "config.go", "MaxAppendEntries")
        .value("max_inflight", "net_transport.go", "DefaultMaxRPCsInFlight")
        .value("snapshot_after", "config.go", "SnapshotThreshold")
        .value("snapshot_keep", "config.go", "TrailingLogs")
        .rule("A follower notices a lost leader only when its timer fires, which heartbeats do not restart.", "raft.go")
        .rule("It refuses votes until then, so an election waits for the slowest server of a majority.", "raft.go")
        .rule("Heartbeats do not wait for the disk. A leader whose disk has stalled stays, and commits nothing.", "replication.go")
        .rule(SNAPSHOTS, "snapshot.go")
        .assumed("reads", "the application calls VerifyLeader; for Consul's default mode write \"lease\"")
        .assumed("follower_reads", "only the leader verifies")
        .assumed("request_timeout", "clients belong to the application")
        .assumed("op_timeout", "clients belong to the application")
        .difference("Heartbeats are regular. The library waits a tenth to a fifth of HeartbeatTimeout.")
        .difference(
            "The threshold alone decides on a snapshot. The library looks only every SnapshotInterval, which is \
             120 s.",
        )
        .difference(
            "With reads = \"lease\" a leader looks at its lease for each read. Consul's default mode does not, so there \
             a leader that was paused can give a stale answer before it steps down.",
        )
        .difference_under(
            &["stall"],
            "A leader that is cut off steps down even while its disk has stalled. The library waits for the disk first.",
        )
        .difference_under(
            &["crash", "partition"],
            "A follower that returns gets its entries at once. The library waits up to 10 s between failed appends, so \
             in a quick rolling restart writes can stall for that long, without an election.",
        )
        .difference(RANGE)
        .difference(INSTALLS)
        .difference(LOSS)
        .difference_under(
            &["disk_full", "disk_error"],
            "A server stops at its first failed write. A follower of the library goes on answering heartbeats, so its \
             leader stays and only writes fail.",
        )
        .difference("Consul multiplies the timeouts by 5 unless raft_multiplier says otherwise.")
}
