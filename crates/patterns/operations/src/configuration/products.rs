//! Where the profiles of four configuration centres come from, and what differs.

use super::{Config, Profile};
use faultlab_scenario::ProfileInfo;

const NACOS_CONSTANTS: &str = "api/src/main/java/com/alibaba/nacos/api/common/Constants.java";
const NACOS_POLLS: &str = "config/src/main/java/com/alibaba/nacos/config/server/service/LongPollingService.java";
const APOLLO_SERVER: &str = "apollo-biz/src/main/java/com/ctrip/framework/apollo/biz/config/BizConfig.java";
const APOLLO_POLLS: &str =
    "apollo-client/src/main/java/com/ctrip/framework/apollo/internals/RemoteConfigLongPollService.java";

pub(super) fn all() -> Vec<ProfileInfo> {
    vec![etcd(), consul(), nacos(), apollo()]
}

fn describe(product: &'static str, name: &'static str, profile: Profile) -> ProfileInfo {
    ProfileInfo::new(product, "config", Some(name), &Config::of(Some(profile)), &Config::default())
}

fn etcd() -> ProfileInfo {
    describe("etcd", "etcd", Profile::Etcd)
        .title("etcd as a configuration centre, watched as the API server of Kubernetes does")
        .read("etcd-io/etcd", "commit c34dc7e of 2026-08-20, before 3.8")
        .value("copy_every", "server/embed/config.go", "a follower learns with the next heartbeat what is committed")
        .assumed("follow", "clients watch a prefix")
        .assumed("ping_every", "the keepalive time that the API server of Kubernetes sets")
        .assumed("request_timeout", "its keepalive timeout")
        .difference("The first server decides, and no other takes over. etcd elects a leader.")
        .difference_under(
            &["crash", "partition"],
            "A lost event or a restarted server is noticed only at the next ping. etcd's watch is a stream over TCP, \
             which retransmits, and resumes at once if its connection is reset. So short faults delay it far less.",
        )
        .difference(
            "`file`, `validate` and `keep_last_good` are on. etcd stores any bytes, and its client keeps no file, \
             so your application must do all three.",
        )
}

fn consul() -> ProfileInfo {
    describe("consul", "consul", Profile::Consul)
        .title("Consul as a configuration centre, with blocking queries")
        .read("hashicorp/consul", "commit 00ca99b")
        .value("wait", "agent/config/default.go", "default_query_time")
        .read("hashicorp/consul", "commit 04ca807")
        .value("follow", "api/watch/plan.go", "a watch repeats a blocking query")
        .value("reconnect", "api/watch/plan.go", "retryInterval")
        .difference(
            "The pause after a failure is constant. Consul's grows with the square of the failures, up to 180 s.",
        )
        .difference("A query waits exactly for `wait`. Consul adds a random part.")
        .difference("The first server decides, and no other takes over. Consul elects a leader.")
        .difference(
            "`file`, `validate` and `keep_last_good` are on. Consul stores any bytes, and its watch keeps no \
             file, so your application must do all three.",
        )
}

fn nacos() -> ProfileInfo {
    describe("nacos", "nacos", Profile::Nacos)
        .title("Alibaba's Nacos as a configuration centre, with the long polls of version 1")
        .read("alibaba/nacos", "commit 486e198 of 2025-09-02, after 3.0.3")
        .value("follow", NACOS_POLLS, "the server holds the request")
        .value("wait", NACOS_POLLS, "the client's 30 s, less half a second")
        .value("request_timeout", NACOS_POLLS, "that half second")
        .value("reconnect", NACOS_CONSTANTS, "CONFIG_RETRY_TIME")
        .difference(
            "Clients since version 2 get changes pushed over their connection. For them write follow = \"watch\".",
        )
        .difference("The first server decides, and the others copy from it. The servers of Nacos share a database.")
        .difference("`validate` and `keep_last_good` are on. Whether a value can be read is up to your application.")
}

fn apollo() -> ProfileInfo {
    describe("apollo", "apollo", Profile::Apollo)
        .title("Ctrip's Apollo, with long polls and a regular pull")
        .read("apolloconfig/apollo", "commit b4ab0ea of 2026-08-22, after 2.5.0")
        .value("wait", APOLLO_SERVER, "DEFAULT_LONG_POLLING_TIMEOUT")
        .value("copy_every", APOLLO_SERVER, "a server scans the database for releases")
        .read("apolloconfig/apollo-java", "commit 023217c of 2026-06-21, after 2.5.0")
        .value("follow", APOLLO_POLLS, "a notification, and then a request for the values")
        .value("reconnect", APOLLO_POLLS, "the pause after the first failure")
        .value(
            "pull_every",
            "apollo-client/src/main/java/com/ctrip/framework/apollo/util/ConfigUtil.java",
            "refreshInterval",
        )
        .value(
            "file",
            "apollo-client/src/main/java/com/ctrip/framework/apollo/spi/DefaultConfigFactory.java",
            "LocalFileConfigRepository",
        )
        .difference("The pause after a failure is constant. Apollo's doubles, up to 120 s.")
        .difference("A client gives a silent server up `request_timeout` after `wait`. Apollo's waits for 90 s in all.")
        .difference("A server notifies all clients at once. Apollo notifies 100 every 100 ms.")
        .difference("The first server decides, and the others copy from it. The servers of Apollo share a database.")
}
