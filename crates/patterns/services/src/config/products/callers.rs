//! Products that call services: libraries, proxies and meshes.

use super::{GO_ZERO, GRPC_GO, ISTIO, LINKERD_PROXY};
use crate::config::CallProfile;
use crate::config::calls::CallSettings;
use crate::config::mesh::{Mesh, MeshProfile};
use faultlab_scenario::ProfileInfo;
use serde_json::json;

const CANCELS: &str = "a proxy resets the stream that it gives up; a service with cancellable = false works on";
const CONNECTS: &str =
    "Connections take no time to open, and there is no timeout for that. A cut-off instance is silent.";

pub(super) fn all() -> Vec<ProfileInfo> {
    let mut all = vec![go_zero(), grpc_go(), envoy(), istio(), linkerd()];
    all.extend(meshes());
    all
}

fn caller(name: &'static str, profile: CallProfile) -> ProfileInfo {
    let settings = json!(profile.call_settings());
    ProfileInfo::new(name, "config.calls", Some(name), &settings, &json!(CallSettings::default()))
}

/// Adds what `eject = {}` means under a profile.
fn with_ejection(info: ProfileInfo, profile: CallProfile, file: &'static str) -> ProfileInfo {
    const ONCE_ON: &str = "with eject = {}";
    let rules = profile.ejection().policy();
    info.constant("ejection after failures in a row", rules.in_a_row, file, ONCE_ON)
        .constant("ejection by success rate", rules.deviations > 0, file, ONCE_ON)
        .constant("first ejection", rules.first, file, ONCE_ON)
        .constant("longest ejection", rules.most, file, ONCE_ON)
        .constant("most ejected instances", rules.share, file, ONCE_ON)
}

/// Adds what grpc-go does for every call.
fn with_grpc(info: ProfileInfo) -> ProfileInfo {
    info.read("grpc/grpc-go", GRPC_GO)
        .value("deadline", "internal/transport/http2_client.go", "the header grpc-timeout")
        .value("cancel", "internal/transport/client_stream.go", "RST_STREAM cancels the handler's context")
        .value("reconnect", "backoff/backoff.go", "BaseDelay and MaxDelay")
        .unset("retries", "stream.go", "only with a retry policy in the service config")
        .assumed("retry_on", "a retry policy must name its status codes, and most name UNAVAILABLE")
        .rule("An instance without a connection gets no requests, and a request that was never sent is no attempt.", "stream.go")
        .rule("`timeout` is the deadline of the whole call, so no retry follows a timeout.", "stream.go")
        .rule("If no instance has a connection, the attempt fails at once, and can be retried after the `backoff`.", "picker_wrapper.go")
        .rule("The waits between tries to connect grow by a factor of 1.6, and vary by up to 20 %.", "backoff/backoff.go")
        .rule(
            "All calls to an instance share one connection. After a partition they wait for the next retransmission of \
             TCP, so the outage can last twice as long as the partition.",
            "internal/transport/http2_client.go",
        )
        .difference("A caller learns of a lost connection from its next request. grpc-go learns of it at once.")
        .difference_under(
            &["pause", "partition", "one_way"],
            "A connection opens at once, even to an instance that hangs. grpc-go uses a new connection only after the \
             server has answered on it, and pick_first tries the next address after 250 ms.",
        )
        .difference_under(
            &["degrade"],
            "Each message that the network loses is sent again by itself. In grpc-go later calls wait behind it, so after \
             a loss of nearly all messages the outage goes on as after a partition.",
        )
        .difference(
            "A silent connection stays open. With keepalive pings, which are off by default, grpc-go closes it. So does Linux \
             after 15 minutes of a partition.",
        )
        .difference("With a `total_timeout`, `timeout` is for each attempt. In grpc-go that takes retries in your own code.")
        .difference("`retries` has no upper limit. grpc-go makes at most five attempts, unless WithMaxCallAttempts allows more.")
        .difference("grpc-go has no hedging. With `hedge`, the copy goes to another instance, as over a second connection.")
        .difference("A service whose own call fails answers with an `error`. If yours passes UNAVAILABLE on, add that kind to `retry_on`.")
}

fn go_zero() -> ProfileInfo {
    let info = caller("go-zero", CallProfile::GoZero)
        .title("go-zero's RPC client")
        .read("zeromicro/go-zero", GO_ZERO)
        .value("timeout", "zrpc/config.go", "RpcClientConf.Timeout")
        .value("balancer", "zrpc/config.go", "BalancerName")
        .value("throttle", "zrpc/internal/config.go", "ClientMiddlewaresConf.Breaker")
        .rule("The results of the last 10s decide how many calls are dropped.", "core/breaker/googlebreaker.go")
        .rule(
            "Timeouts, refusals, overload and internal errors count against the breaker.",
            "zrpc/internal/codes/accept.go",
        )
        .rule(
            "The breaker lies outside gRPC's retries. It is asked once for a call, and counts only its final result.",
            "zrpc/internal/clientinterceptors/breakerinterceptor.go",
        )
        .difference("Every `error` counts against the breaker. go-zero accepts codes such as UNKNOWN and NOT_FOUND.")
        .difference("There is one breaker for each service. go-zero has one for each method.")
        .difference_under(
            &["surge"],
            "Callers learn of new instances, as they do through etcd or Kubernetes. With a target that begins with dns:///, \
             go-zero looks again only when a connection breaks.",
        )
        .difference("A caller uses all instances. go-zero's resolvers give each client at most 32, drawn at random.")
        .difference_under(
            &["crash"],
            "A caller remembers the latency of each instance. go-zero forgets all of them whenever a connection opens \
             or breaks.",
        );
    with_grpc(info)
}

fn grpc_go() -> ProfileInfo {
    const OUTLIERS: &str = "internal/xds/balancer/outlierdetection/balancer.go";
    let info = with_grpc(caller("grpc-go", CallProfile::GrpcGo).title("grpc-go's client").also(&["grpc"]))
        .value("timeout", "stream.go", "none, unless the context has a deadline")
        .value("balancer", "balancer/pickfirst/pickfirst.go", "pick_first")
        .unset("eject", OUTLIERS, "only with an outlier detection policy")
        .rule("A caller stays with its instance until the connection fails.", "balancer/pickfirst/pickfirst.go")
        .rule(
            "Ejection by success rate needs five instances, each with 100 requests from this caller in 10 s.",
            OUTLIERS,
        )
        .rule("The share of ejected instances is rounded up: 10 % of 15 are two.", OUTLIERS)
        .difference_under(
            &["surge"],
            "Callers learn of new instances. grpc-go's DNS resolver looks again only when a connection breaks, so new \
             instances may get no traffic.",
        )
        .difference("`eject` can count failures in a row, as in eject = 5. grpc-go goes only by rates.")
        .difference("Retry throttling and a server's pushback are not modelled. `budget` comes close to the first.");
    with_ejection(info, CallProfile::GrpcGo, OUTLIERS)
}

fn envoy() -> ProfileInfo {
    const LIMITS: &str = "api/envoy/config/cluster/v3/circuit_breaker.proto";
    const OUTLIERS: &str = "api/envoy/config/cluster/v3/outlier_detection.proto";
    const RETRIES: &str = "source/common/router/retry_state_impl.cc";
    let info = caller("envoy", CallProfile::Envoy)
        .title("Envoy, as a caller")
        .read("envoyproxy/envoy", "API v3, commit 000295d2")
        .value("total_timeout", "api/envoy/config/route/v3/route_components.proto", "RouteAction.timeout")
        .read("envoyproxy/envoy", "API v3, commit 01c2c1fa")
        .value("at_once", LIMITS, "max_requests")
        .value("retries_at_once", LIMITS, "max_retries")
        .assumed("cancel", CANCELS)
        .read("envoyproxy/envoy", "commit 00bd11e3")
        .unset("retries", RETRIES, "only with retry_on")
        .unset("retry_on", RETRIES, "Envoy has no default; all kinds together are its 5xx")
        .value("backoff", RETRIES, "base_interval, ten times that, and full jitter")
        .read("envoyproxy/envoy", "API v3, commit 1282f875")
        .unset("eject", OUTLIERS, "only with outlier_detection")
        .rule("An ejected instance returns at the next sweep after its time.", OUTLIERS)
        .difference("With `eject`, none of fewer than ten instances is ejected. Older versions always eject one: set always_one = true.")
        .difference("Pending requests and connections have no limits of their own.")
        .difference(CONNECTS);
    with_ejection(info, CallProfile::Envoy, OUTLIERS)
}

fn istio() -> ProfileInfo {
    const POLICY: &str = "pilot/pkg/networking/core/cluster_traffic_policy.go";
    const RETRY: &str = "pilot/pkg/networking/core/route/retry/retry.go";
    caller("istio", CallProfile::Istio)
        .title("Istio's sidecar, as a caller")
        .read("istio/istio", ISTIO)
        .value("timeout", "pilot/pkg/networking/core/route/route.go", "Notimeout")
        .value("retries", RETRY, "NumRetries")
        .value("retry_on", RETRY, "connect-failure and refused-stream; a 503 is not retried")
        .value("retry_elsewhere", RETRY, "RetryPreviousHosts")
        .value("balancer", POLICY, "LEAST_REQUEST")
        .unset("at_once", POLICY, "Envoy's limits are lifted")
        .unset("eject", POLICY, "only with outlierDetection")
        .assumed("cancel", CANCELS)
        .rule("A balancer that goes by keys retries at the same instance.", RETRY)
        .rule("With `eject`, at most 10 % of the instances are ejected, success rates are not compared, and there is no panic threshold.", POLICY)
        .read("envoyproxy/envoy", "commit 00bd11e3")
        .value("backoff", "source/common/router/retry_state_impl.cc", "Envoy's default")
        .difference("The profile is for HTTP. For gRPC Istio also retries UNAVAILABLE: add \"reset\" and \"overloaded\" to `retry_on`.")
        .difference("Before 1.24 Istio also retried a 503: add the same kinds.")
        .difference("The called side has no sidecar. If only the application is down, a real one answers 503, which is not retried.")
        .difference("A retry avoids the last instance. Envoy tries five times to avoid all that it has asked.")
        .difference(CONNECTS)
}

fn linkerd() -> ProfileInfo {
    const BREAKER: &str = "linkerd/app/outbound/src/http/breaker/consecutive_failures.rs";
    const RETRY: &str = "linkerd/app/outbound/src/http/logical/policy/route/retry.rs";
    const ANNOTATIONS: &str = "policy-controller/k8s/index/src/outbound/index.rs";
    let info = caller("linkerd", CallProfile::Linkerd)
        .title("Linkerd's proxy, as a caller")
        .read("linkerd/linkerd2-proxy", LINKERD_PROXY)
        .value("balancer", "linkerd/app/outbound/src/http/logical/profile.rs", "30ms presumed, forgotten over 10s")
        .unset("retries", RETRY, "only on routes that ask for them")
        .unset("retry_elsewhere", RETRY, "a retry is balanced like any request")
        .assumed("timeout", "none, unless a route has one")
        .assumed("cancel", CANCELS)
        .rule("With `eject`, one failure of an instance that has returned ejects it again, for twice as long.", BREAKER)
        .read("linkerd/linkerd2", "2.13 and later")
        .value("budget", "controller/api/destination/profile_translator.go", "the budget of a ServiceProfile")
        .unset("eject", ANNOTATIONS, "only with the annotation failure-accrual")
        .difference("Retries that annotations configure have a limit and no budget.")
        .difference(
            "All calls add to the budget. In Linkerd failed calls add nothing, so it retries less in an outage.",
        )
        .difference("`budget` and `eject` work together. In Linkerd a ServiceProfile switches ejection off.")
        .difference("If all instances are ejected, calls fail at once. Linkerd holds them for 3s first.")
        .difference(
            "An instance that has returned may get several requests before the first has ended. Linkerd sends one.",
        )
        .difference(CONNECTS);
    with_ejection(info, CallProfile::Linkerd, ANNOTATIONS)
}

fn meshes() -> [ProfileInfo; 3] {
    let mesh = |product, name, profile| {
        ProfileInfo::new(product, "config.mesh", Some(name), &Mesh::of(Some(profile)), &Mesh::default())
            .difference("A call passes one proxy, on the caller's side. A real mesh has one on the other side too.")
    };
    [
        mesh("istio", "istio", MeshProfile::Istio)
            .title("Istio's sidecars, as a mesh")
            .read("istio/istio", ISTIO)
            .assumed("place", "a proxy beside each instance")
            .assumed("time", "0.2 cores for 1,000 requests a second, by the performance summary of Istio 1.24"),
        mesh("istio", "istio-ambient", MeshProfile::IstioAmbient)
            .title("Istio's ambient mode, as a mesh")
            .read("istio/istio", ISTIO)
            .assumed("place", "waypoint proxies that services share")
            .assumed("time", "0.25 cores for 1,000 requests a second, by the performance summary of Istio 1.24")
            .difference("The ztunnel on each machine is not modelled."),
        mesh("linkerd", "linkerd", MeshProfile::Linkerd)
            .title("Linkerd's sidecars, as a mesh")
            .read("linkerd/linkerd2-proxy", LINKERD_PROXY)
            .assumed("place", "a proxy beside each instance")
            .assumed("time", "55 % of Istio's, by Linkerd's benchmark of November 2021"),
    ]
}
