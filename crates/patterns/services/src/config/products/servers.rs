//! Products that answer requests.

use super::{GO_ZERO, GRPC_GO};
use crate::config::{Service, ServiceProfile};
use faultlab_scenario::ProfileInfo;

const GOROUTINES: &str = "each request has a goroutine, so `workers` stands for the cores";
const WITH_CORES: &str = "A request computes during its `time`, and at most `workers` do so at once: 10 unless you set it. \
     Write the time in which a handler only sleeps or waits as `wait`, which needs no worker. To let all requests \
     share the CPU, set `cores` and many `workers`.";

fn server(name: &'static str, profile: ServiceProfile) -> ProfileInfo {
    ProfileInfo::new(name, "config.services.NAME", Some(name), &Service::of(Some(profile)), &Service::default())
}

pub(super) fn all() -> Vec<ProfileInfo> {
    const SHEDDER: &str = "core/load/adaptiveshedder.go";
    const ENDPOINT: &str = "java/org/apache/tomcat/util/net/AbstractEndpoint.java";
    vec![
        server("go-zero", ServiceProfile::GoZero)
            .title("go-zero's servers")
            .read("zeromicro/go-zero", GO_ZERO)
            .value("queue", "rest/config.go", "MaxConns of REST servers; an RPC server has no such limit")
            .value("shed", "rest/config.go", "CpuThreshold, 90 %")
            .assumed("blocking", GOROUTINES)
            .rule("The shedder stops a second after the CPU was last overloaded.", SHEDDER)
            .rule(
                "For the shedder only a request that misses its deadline has failed.",
                "zrpc/internal/serverinterceptors/sheddinginterceptor.go",
            )
            .difference_under(
                &["slow", "degrade", "surge", "pause"],
                "A request may take as long as its caller waits. A go-zero server ends it after its own timeout, 2s for \
                 RPC and 3s for REST, and has a breaker of its own.",
            )
            .difference(
                "An instance that is removed cuts its open requests off. go-zero goes on with them for up to 5.5 s: for \
                 that write shutdown = { pre_stop = \"1s\", grace = \"5500ms\" }.",
            )
            .difference(WITH_CORES),
        server("grpc-go", ServiceProfile::GrpcGo)
            .title("grpc-go's servers")
            .also(&["grpc"])
            .read("grpc/grpc-go", GRPC_GO)
            .value("queue", "server.go", "MaxConcurrentStreams: no limit")
            .assumed("blocking", GOROUTINES)
            .rule(
                "A request is cancelled when its caller's time is up, even if no message says so.",
                "internal/transport/http2_server.go",
            )
            .difference("A cancelled request stops at once. A real handler stops when it next looks at its context.")
            .difference("An instance that is removed cuts its open requests off. If yours calls GracefulStop, set `shutdown`.")
            .difference(WITH_CORES),
        server("tomcat", ServiceProfile::Tomcat)
            .title("Tomcat, as in Spring Boot")
            .read("apache/tomcat", "commit 001cd8c1")
            .value("workers", ENDPOINT, "maxThreads")
            .value("queue", ENDPOINT, "maxConnections, less the threads, plus acceptCount")
            .assumed("cancellable", "nothing interrupts a servlet whose caller has given up")
            .difference(
                "A full server refuses at once. In reality the connection may hang in the kernel until it times out.",
            ),
    ]
}
