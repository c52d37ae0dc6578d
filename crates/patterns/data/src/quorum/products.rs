//! Where the profiles of Dynamo, Cassandra and Riak come from, and what differs.

use super::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const SCHEMA: &str = "priv/riak_kv.schema";
const CONFIG: &str = "src/java/org/apache/cassandra/config/Config.java";
const TABLE: &str = "src/java/org/apache/cassandra/schema/TableParams.java";
const DRIVER: &str = "core/src/main/resources/reference.conf";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![dynamo(), cassandra(), riak()]
}

fn describe(product: &'static str, name: &'static str, profile: Profile) -> ProfileInfo {
    ProfileInfo::new(product, "config", Some(name), &Config::of(Some(profile)), &Config::default())
}

fn dynamo() -> ProfileInfo {
    describe("dynamo", "dynamo", Profile::Dynamo)
        .title("Amazon's Dynamo of 2007, which is not DynamoDB")
        .read("Dynamo: Amazon's Highly Available Key-value Store", "SOSP 2007")
        .value("n", "section 6", "the common (N, R, W) is (3, 2, 2)")
        .value("r", "section 6", "R")
        .value("w", "section 6", "W")
        .value("sloppy", "section 4.6", "the first N healthy servers form the quorum")
        .value("hint_window", "section 4.6", "only fallback nodes keep hints")
        .value("conflicts", "section 4.4", "vector clocks, and the application merges")
        .value("read_repair", "section 5", "it follows the answer")
        .assumed("timestamps", "they decide nothing while all siblings are shown")
        .difference("The source is not public. Timeouts and intervals are those of the pattern.")
        .difference("Each server has one range of the ring, and no virtual nodes.")
        .difference(
            "Vector clocks have an entry for each client and are never pruned. Dynamo has one for each \
             coordinator, and prunes them.",
        )
}

fn cassandra() -> ProfileInfo {
    describe("cassandra", "cassandra", Profile::Cassandra)
        .title("Apache Cassandra with three replicas, and its Java driver")
        .read("apache/cassandra", "trunk for version 6, commits 0021907 and 003aa26")
        .value("timeout", CONFIG, "write_request_timeout")
        .value("hint_window", CONFIG, "max_hint_window")
        .value("suspect_after", CONFIG, "phi_convict_threshold 8 with gossip every second is 8 ln 10 seconds")
        .value("sync_every", "conf/cassandra.yaml", "commitlog_sync is periodic")
        .value("tombstone_grace", TABLE, "gc_grace_seconds")
        .value("read_repair", TABLE, "read_repair")
        .assumed("anti_entropy", "repair runs only when an operator starts or schedules it")
        .assumed("n", "each keyspace chooses its replication factor")
        .rule("A joining server copies its ranges before it answers reads, unless auto_bootstrap is off.", CONFIG)
        .read("apache/cassandra", "commit 0c5faef")
        .rule("A hint that is older than gc_grace_seconds is dropped.", "src/java/org/apache/cassandra/hints/Hint.java")
        .read("apache/cassandra-java-driver", "4.x, commit f98e343 of 2024-10-16")
        .value("r", DRIVER, "consistency LOCAL_ONE")
        .value("w", DRIVER, "consistency LOCAL_ONE")
        .value("give_up", DRIVER, "request timeout")
        .value("retry", DRIVER, "a request that times out is not repeated")
        .value("timestamps", DRIVER, "AtomicTimestampGenerator")
        .difference("A read asks all replicas. Cassandra asks only as many as it needs, and one more if they are slow.")
        .difference(
            "The age of a hint counts from the timestamp of its write. Cassandra counts from the hint's creation.",
        )
        .difference("Reads have the timeout of writes. In Cassandra they have 5 s.")
        .difference("Hints are delivered every `handoff_every`, which is sooner than in Cassandra.")
        .difference(
            "Each server has one range of the ring, and no virtual nodes. There is one data centre, and no \
             lightweight transaction.",
        )
}

fn riak() -> ProfileInfo {
    describe("riak", "riak", Profile::Riak)
        .title("Riak KV, with a bucket that has no type")
        .read("basho/riak_kv", "commit b02f24e of 2023-07-25, after 3.0.16")
        .value("r", SCHEMA, "r is quorum")
        .value("w", SCHEMA, "w and dw are quorum")
        .value("sloppy", SCHEMA, "pr and pw are 0, so fallback nodes count")
        .value("conflicts", SCHEMA, "allow_mult is false")
        .value("anti_entropy", SCHEMA, "anti_entropy.trigger_interval")
        .value("exchanges", "src/riak_kv_entropy_manager.erl", "each tick starts one exchange")
        .value("reap_after", "src/riak_kv_vnode.erl", "delete_mode")
        .value("read_repair", "src/riak_kv_get_fsm.erl", "it follows the answer")
        .assumed("hint_window", "only fallback nodes keep hints")
        .assumed("timestamps", "clients send none")
        .rule("A read follows each deletion.", "src/riak_kv_delete.erl")
        .rule(
            "A tombstone is reaped only after a read has found it at all primary replicas.",
            "src/riak_kv_get_core.erl",
        )
        .difference(
            "Each server has one range. Riak has many partitions on each server, so a full pass of anti-entropy \
             takes much longer.",
        )
        .difference("An exchange repairs only the other replica. Riak repairs both.")
        .difference("Replicas sync each write. Riak leaves that to its storage backend.")
        .difference(
            "A fallback node is asked after `timeout`, and gets its hints back every `handoff_every`. Both times are \
             those of the pattern, and short.",
        )
        .difference("Vector clocks have an entry for each client and are never pruned.")
}
