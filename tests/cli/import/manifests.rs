//! Single fields of Kubernetes and its meshes. The expected values follow from the API definitions of these products.

use super::{assert_at, imported, table_of};

pub(super) fn object(kind: &str, name: &str, spec: &str) -> String {
    format!("---\n{{apiVersion: v1, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}\n")
}

/// A Deployment and its Service, in four lines.
pub(super) fn workload(name: &str, container: &str) -> String {
    let pod =
        format!("metadata: {{labels: {{app: {name}}}}}, spec: {{containers: [{{name: it, image: a, {container}}}]}}");
    object("Deployment", name, &format!("replicas: 2, template: {{{pod}}}"))
        + &object("Service", name, &format!("selector: {{app: {name}}}, ports: [{{port: 80}}]"))
}

/// `web` calls `stock`, which calls `next`. The other objects begin in line 13.
pub(super) fn shop(others: &str) -> String {
    workload("web", "args: ['http://stock']")
        + &workload("stock", "args: ['http://next']")
        + &workload("next", "")
        + others
}

fn virtual_service(rules: &str) -> String {
    object("VirtualService", "stock", &format!("hosts: [stock], http: [{rules}]"))
}

fn destination_rule(host: &str, policy: &str) -> String {
    object("DestinationRule", &format!("r{}", host.len()), &format!("host: '{host}', trafficPolicy: {{{policy}}}"))
}

fn http_route(parent: &str, rules: &str) -> String {
    object("HTTPRoute", "it", &format!("parentRefs: [{{{parent}}}], rules: [{rules}]"))
}

const TO_STOCK: &str = "route: [{destination: {host: stock}}]";

#[test]
fn a_call_follows_the_rule_that_upstream_would_choose() {
    let random = "loadBalancer: {simple: RANDOM}";
    let limit = "connectionPool: {http: {http2MaxRequests: 8}}";
    let retries = |on: &str| virtual_service(&format!("{{{TO_STOCK}, retries: {{attempts: 1, retryOn: '{on}'}}}}"));
    let cases = [
        (destination_rule("*.local", random), "balancer = 'random'"),
        (destination_rule("*.default.svc.cluster.local", random) + &destination_rule("stock", limit), "at_once = 8"),
        (
            destination_rule("stock", &format!("{random}, portLevelSettings: [{{port: {{number: 80}}, {limit}}}]")),
            "at_once = 8",
        ),
        (
            destination_rule("stock", &format!("{limit}, portLevelSettings: [{{port: {{number: 9}}, {random}}}]")),
            "at_once = 8",
        ),
        (destination_rule("stock", &format!("{limit}, outlierDetection: {{consecutive5xxErrors: 0}}")), "at_once = 8"),
        (retries("connect-failure,503,504"), "retries = 1, retry_on = ['refused', 'overloaded']"),
        (retries("409"), "retries = 0"),
        (
            virtual_service(&format!(
                "{{match: [{{uri: {{prefix: /}}}}], timeout: 2s, {TO_STOCK}}}, {{timeout: 9s, {TO_STOCK}}}"
            )),
            "timeout = '2s', total_timeout = '2s'",
        ),
        (
            http_route(
                "kind: Service, name: stock",
                "{timeouts: {backendRequest: 2s}}, {matches: [{headers: [{name: a}]}], backendRefs: [{name: next}]}",
            ),
            "timeout = '2s'",
        ),
        (
            object("ServiceProfile", "stock.default.svc.cluster.local", "routes: [{timeout: 2s, isRetryable: true}]"),
            "timeout = '2s', total_timeout = '2s', retries = 10",
        ),
    ];
    for (rules, settings) in cases {
        assert_at(
            &table_of(&[&shop(&rules)]),
            "config.services.web.calls",
            &format!("[{{ to = 'stock', {settings} }}]"),
        );
    }
}

#[test]
fn a_caller_without_a_sidecar_follows_no_rule() {
    let text = shop(&destination_rule("*", "loadBalancer: {simple: RANDOM}"));
    let table = table_of(&[&text.replace("labels: {app: web", "labels: {sidecar.istio.io/inject: 'false', app: web")]);
    assert_at(&table, "config.services.web.calls", "['stock']");
    assert_at(&table, "config.services.stock.calls", "[{ to = 'next', profile = 'istio', balancer = 'random' }]");
    assert_at(&table, "config.calls.profile", "");
}

#[test]
fn a_gateway_keeps_its_weights_and_the_timeout_of_each_route() {
    let table = |rules| table_of(&[&shop(&http_route("name: public", rules))]);
    let weighted = table("{backendRefs: [{name: web, weight: 19}, {name: stock}, {name: next, weight: 0}]}");
    assert_at(&weighted, "workload.ask", "{ web = 95, stock = 5 }");
    let timed = table(
        "{backendRefs: [{name: web}]}, {matches: [{path: {value: /a}}], backendRefs: [{name: stock}], timeouts: {backendRequest: 2s}}",
    );
    assert_at(&timed, "config.services.ingress.endpoints.stock.calls", "[{ to = 'stock', timeout = '2s' }]");
}

#[test]
fn an_autoscaler_aims_at_the_cpu_that_kubernetes_would() {
    let both = "requests: {cpu: 100m}, limits: {cpu: 1}";
    let cases = [
        (both, "", "{ max = 9, target = '8%' }"),
        ("limits: {cpu: 1}", "targetCPUUtilizationPercentage: 50", "{ max = 9, target = '50%' }"),
        (both, "metrics: [{resource: {name: cpu, target: {averageValue: 200m}}}]", "{ max = 9, target = '20%' }"),
        (
            both,
            "behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 30}]}}",
            "{ max = 9, target = '8%', up = { instances = 1, percent = 0, per = '30s' } }",
        ),
        (both, "metrics: [{resource: {name: memory, target: {averageUtilization: 50}}}]", ""),
        ("", "", ""),
    ];
    for (resources, spec, scale) in cases {
        let spec = format!("scaleTargetRef: {{kind: Deployment, name: web}}, minReplicas: 2, maxReplicas: 9, {spec}");
        let text =
            workload("web", &format!("resources: {{{resources}}}")) + &object("HorizontalPodAutoscaler", "web", &spec);
        assert_at(&table_of(&[&text]), "config.services.web.scale", scale);
    }
}

#[test]
fn a_guessed_load_gives_way_to_a_cpu_limit() {
    for (limit, rate) in [("50m", "'40/s'"), ("1", "'50/s'")] {
        let table = table_of(&[&workload("web", &format!("resources: {{limits: {{cpu: {limit}}}}}"))]);
        assert_at(&table, "config.services.web.time", "'1ms'");
        assert_at(&table, "workload.pace.rate", rate);
    }
}

#[test]
fn what_is_not_followed_has_its_file_and_line() {
    assert!(!imported("a.yaml", &shop("")).contains("# Ignored"));
    let cases = [
        (
            virtual_service(&format!("{{{TO_STOCK}, mirror: {{host: next}}}}")),
            "VirtualService spec.http.mirror (it is not simulated",
        ),
        (virtual_service(&format!("{{{TO_STOCK}, timeout: '${{T}}'}}")), "timeout (its variable was not substituted"),
        (virtual_service(&format!("{{{TO_STOCK}, timeout: 5}}")), "timeout (its value is not understood"),
        (destination_rule("gone", "outlierDetection: {}"), "no imported service has its host"),
        (object("Deployment", "web", "replicas: 9"), "it is only a patch"),
        (object("Service", "lost", "selector: {app: typo}"), "it matches no imported pod"),
        (object("Service", "web", "selector: {app: web}, clusterIP: None"), "a headless Service"),
        (object("Service", "web", "selector: {app: web}, type: $TYPE"), "type (its variable"),
        (destination_rule("stock", "loadBalancer: {consistentHash: {useSourceIp: true}}"), "useSourceIp (it ties"),
        (
            http_route("kind: Service, name: stock, port: 81", "{timeouts: {request: 1s}}")
                + &object("Service", "stock", "selector: {app: stock}, ports: [{port: 80}, {port: 81}]"),
            "port (the route applies to all ports",
        ),
        (object("Pod", "a", "containers: [{image: a}], initContainers: [{restartPolicy: Always}]"), "as a sidecar"),
        (object("NetworkPolicy", "deny", "podSelector: {}"), "NetworkPolicy spec"),
        (workload("two", "readinessProbe: &p {periodSeconds: 5}, livenessProbe: *p"), "livenessProbe"),
    ];
    for (others, expected) in cases {
        let text = imported("a.yaml", &shop(&others));
        assert!(
            text.contains(expected) && text.contains("a.yaml:14") && text.contains("[config.services.web]"),
            "{text}"
        );
    }
}

#[test]
fn a_namespace_in_a_host_fits_a_workload_unless_that_states_another() {
    let text = workload("web", "args: ['http://stock.depot', 'http://next.com']")
        + &workload("stock", "")
        + &workload("next", "");
    assert_at(&table_of(&[&text]), "config.services.web.calls", "['stock']");
    assert_at(
        &table_of(&[&text.replace("{name: stock}", "{name: stock, namespace: shop}")]),
        "config.services.web.calls",
        "",
    );
}

#[test]
fn a_rule_in_another_namespace_does_not_apply() {
    let profile = object("ServiceProfile", "stock.shop.svc.cluster.local", "routes: [{timeout: 7s}]");
    let route = virtual_service("{timeout: 7s, route: [{destination: {host: stock.shop.svc.cluster.local}}]}");
    let within =
        |text: &str, home: &str| text.replace("metadata: {name", &format!("metadata: {{namespace: {home}, name"));
    for rule in [profile, route, destination_rule("stock.shop.svc.cluster.local", "outlierDetection: {interval: 7s}")] {
        let text = imported("a.yaml", &(within(&shop(""), "shop") + &within(&rule, "test")));
        assert!(!text.contains("7s") && text.contains("a.yaml:14"), "{text}");
    }
}

#[test]
fn pods_that_are_switched_away_from_get_no_request() {
    let text = shop(&workload("green", "")).replace("selector: {app: next}", "selector: {app: green}");
    let table = table_of(&[&text]);
    assert_at(&table, "config.services.stock.calls", "['green']");
    assert_at(&table, "config.services.next", "");
    let route = http_route("name: public", "{backendRefs: [{name: web}, {name: green, weight: 0}]}");
    assert_at(&table_of(&[&shop(&(workload("green", "") + &route))]), "workload.ask", "{ web = 1 }");
}

#[test]
fn a_recording_gets_the_workloads_of_one_namespace() {
    let within = |home: &str| shop("").replace("metadata: {name", &format!("metadata: {{namespace: {home}, name"));
    let links = r#"[{"parent":"web","child":"stock","callCount":9}]"#;
    let table = table_of(&[&within("dev"), &within("prod").replace("replicas: 2", "replicas: 8"), links]);
    assert_at(&table, "config.services.stock.instances", "8");
}

#[test]
fn a_proxy_beside_a_program_does_not_hide_its_calls() {
    let sidecar = "volumes: [{name: v, configMap: {name: c}}], containers: [{name: web, image: nginx, volumeMounts: [{name: v}]}, ";
    let map = "---\n{kind: ConfigMap, metadata: {name: c}, data: {a.conf: 'server { location / { proxy_pass http://127.0.0.1:81; } }'}}";
    let text = imported("a.yaml", &shop(map).replacen("containers: [", sidecar, 1));
    assert_at(&text.parse().unwrap(), "config.services.web.calls", "['stock']");
    assert!(text.contains("a proxy in the pod of a program"), "{text}");
}

#[test]
fn a_sidecar_sees_no_requests_on_a_port_for_tcp() {
    let text = shop(&virtual_service(&format!("{{timeout: 7s, {TO_STOCK}}}")))
        .replace("{port: 80", "{name: tcp-api, port: 80");
    assert_at(&table_of(&[&text]), "config.services.web.calls", "[{ to = 'stock', retries = 0 }]");
}

#[test]
fn versions_that_a_recording_tells_apart_keep_their_own_pods() {
    let text = shop("").replace("labels: {app: next", "labels: {app: stock");
    let links = r#"[{"parent":"web","child":"stock","callCount":9},{"parent":"web","child":"next","callCount":1}]"#;
    assert_at(&table_of(&[&text]), "config.services.stock.instances", "4");
    assert_at(&table_of(&[&text, links]), "config.services.stock.instances", "2");
}

#[test]
fn a_recorded_gateway_has_the_settings_of_its_route() {
    let text = shop(&http_route("name: public", "{backendRefs: [{name: web}], timeouts: {backendRequest: 4s}}"));
    let table = table_of(&[&text, r#"[{"parent":"gateway","child":"web","callCount":9}]"#]);
    assert_at(&table, "config.services.gateway.calls", "[{ to = 'web', timeout = '4s' }]");
}

/// The expected values are those of `policy-controller/grpc/src/outbound` in Linkerd's source.
#[test]
fn linkerd_follows_the_route_or_else_the_service_that_is_called() {
    let annotated = |object: String, annotations: &str| {
        object.replacen("metadata: {", &format!("metadata: {{annotations: {{{annotations}}}, "), 1)
    };
    let service = |name: &str, port: &str, annotations: &str| {
        annotated(object("Service", name, &format!("selector: {{app: {name}}}, ports: [{{{port}}}]")), annotations)
    };
    let timed = service("stock", "port: 80", "timeout.linkerd.io/request: 1s");
    let retrying = |name| service(name, "port: 80", "retry.linkerd.io/http: '500', retry.linkerd.io/limit: '3'");
    let route = |rules, annotations| annotated(http_route("kind: Service, name: stock", rules), annotations);
    let profile = |spec| object("ServiceProfile", "stock.default.svc.cluster.local", spec);
    let split = "dstOverrides: [{authority: 'stock.default.svc.cluster.local:80', weight: 900m}, \
                 {authority: next.default.svc.cluster.local, weight: 100m}]";
    let one_second = "[{ to = 'stock', timeout = '1s', total_timeout = '1s' }]";
    let three_retries = "[{ to = 'stock', retries = 3, retry_on = ['error'], \
        backoff = { first = '25ms', most = '250ms', jitter = true }, \
        budget = { share = '100%', least = '1000000/s', burst = 10000000 } }]";
    let cases = [
        (retrying("stock"), three_retries),
        (retrying("stock") + &route("", "retry.linkerd.io/limit: '2'"), "['stock']"),
        (retrying("next") + &timed + &route("{backendRefs: [{name: next}]}", ""), &one_second.replace("stock", "next")),
        (route("{timeouts: {request: 5s, backendRequest: 9ms}}", "timeout.linkerd.io/request: 1s"), one_second),
        (timed.clone() + &route("{timeouts: {request: 0s}}", ""), one_second),
        (timed.clone() + &profile("retryBudget: {retryRatio: 0.1}"), one_second),
        (timed.replace("port: 80", "port: 80, appProtocol: grpc"), "['stock']"),
        (service("stock", "port: 80", "retry.linkerd.io/grpc: unavailable"), "['stock']"),
        (profile("routes: [{condition: {pathRegex: .*}}, {condition: {pathRegex: .*}, timeout: 1s}]"), "['stock']"),
        (profile("routes: [{condition: {pathRegex: /livestream}, timeout: 1s}, {timeout: 9s}]"), one_second),
        (profile("routes: [{condition: {pathRegex: /health/live}, timeout: 9s}, {timeout: 1s}]"), one_second),
        (profile(split), "[{ one_of = { stock = 90, next = 10 } }]"),
    ];
    for (rules, calls) in cases {
        assert_at(&table_of(&[&shop(&rules)]), "config.services.web.calls", calls);
    }
}

#[test]
fn an_autoscaler_counts_the_requests_of_sidecars_and_of_the_whole_pod() {
    let autoscaler = object("HorizontalPodAutoscaler", "web", "scaleTargetRef: {name: web}, maxReplicas: 9");
    let sidecar = "initContainers: [{name: istio-proxy, restartPolicy: Always, resources: {requests: {cpu: 100m}}}]";
    for (pod, target) in [(sidecar, "'24%'"), ("resources: {requests: {cpu: 500m}}", "'40%'")] {
        let web = workload("web", "resources: {requests: {cpu: 200m}, limits: {cpu: 1}}");
        let text = web.replace("containers:", &format!("{pod}, containers:")) + &autoscaler;
        assert_at(&table_of(&[&text]), "config.services.web.scale.target", target);
    }
}

#[test]
fn knative_starts_pods_at_its_target_and_does_not_limit_them_to_it() {
    let pod = "metadata: {annotations: {autoscaling.knative.dev/target: '10'}}, spec: {containers: [{image: a}]}";
    let text = object("Service", "web", &format!("template: {{{pod}}}")).replace("v1", "serving.knative.dev/v1");
    assert_at(&table_of(&[&text]), "config.services.web.scale.target", "'7%'");
    assert_at(&table_of(&[&text]), "config.services.web.workers", "100");
}

#[test]
fn ingress_nginx_tries_three_times() {
    let ingress = object("Ingress", "it", "ingressClassName: nginx, defaultBackend: {service: {name: web}}");
    let call = "{ timeout = '60s', retries = 2, retry_on = ['refused', 'reset', 'timeout'] }";
    assert_at(&table_of(&[&shop(&ingress)]), "workload.call", call);
}

/// Calls of `stock` as Istio counts them, each with the namespace and the workload of its end.
fn series(ends: &[(&str, &str, u32)]) -> String {
    let line = |(namespace, workload, count): &(&str, &str, u32)| {
        format!(
            "istio_requests_total{{source_app=\"web\",destination_app=\"stock\",destination_service=\"stock\",\
             destination_workload_namespace=\"{namespace}\",destination_workload=\"{workload}\"}} {count}\n"
        )
    };
    ends.iter().map(line).collect::<String>() + "istio_requests_total{destination_app=\"web\"} 100\n"
}

#[test]
fn recorded_versions_stay_apart_if_a_route_gives_each_its_share() {
    let version = |name: &str| {
        let pod =
            format!("metadata: {{labels: {{app: stock, version: {name}}}}}, spec: {{containers: [{{image: a}}]}}");
        object("Deployment", &format!("stock-{name}"), &format!("template: {{{pod}}}"))
    };
    let pods = version("v1") + &version("v2") + &object("Service", "stock", "selector: {app: stock}");
    let route = virtual_service("{route: [{destination: {host: stock, subset: v1}, weight: 1}]}");
    let recorded = series(&[("default", "stock-v1", 90), ("default", "stock-v2", 10)]);
    let apart = table_of(&[&(pods.clone() + &route), &recorded]);
    assert_at(&apart, "config.services.web.calls", "[{ one_of = { stock-v1 = 90, stock-v2 = 10 } }]");
    assert_at(&table_of(&[&pods, &recorded]), "config.services.stock.instances", "2");
}

#[test]
fn series_say_in_which_namespace_a_service_runs() {
    let within = |home: &str| shop("").replace("metadata: {name", &format!("metadata: {{namespace: {home}, name"));
    let manifests = within("dev") + &within("prod").replace("replicas: 2", "replicas: 8");
    assert_at(&table_of(&[&manifests, &series(&[("dev", "stock", 9)])]), "config.services.stock.instances", "2");
    let both = table_of(&[&manifests, &series(&[("dev", "stock", 9), ("prod", "stock", 9)])]);
    assert_at(&both, "config.services.stock-dev.instances", "2");
    assert_at(&both, "config.services.stock-prod.instances", "8");
}

#[test]
fn a_pod_with_dapr_calls_the_stores_that_are_scoped_to_it() {
    let component = |name: &str, scope: &str| {
        let spec = format!(
            "type: state.redis, metadata: [{{name: redisHost, value: '{name}:6379'}}]}}, scopes: [{scope}], x: {{"
        );
        object("Component", name, &spec)
    };
    let annotated = "annotations: {dapr.io/enabled: 'true', dapr.io/app-id: it}, labels: {app: web";
    let text =
        workload("web", "").replace("labels: {app: web", annotated) + &component("a", "it") + &component("b", "other");
    assert_at(&table_of(&[&text]), "config.services.web.calls", "['a']");
}

#[test]
fn all_ingresses_pass_through_their_controller() {
    let controller =
        workload("edge", "").replace("image: a", "image: 'registry.k8s.io/ingress-nginx/controller:v1@sha256:0'");
    let settings =
        "---\n{kind: ConfigMap, metadata: {name: ingress-nginx-controller}, data: {proxy-next-upstream: 'off'}}\n";
    let ingress = |name| object("Ingress", name, &format!("defaultBackend: {{service: {{name: {name}}}}}"));
    let table = table_of(&[&shop(&(controller + settings + &ingress("web") + &ingress("stock")))]);
    assert_at(
        &table,
        "config.services.edge.calls",
        "[{ one_of = { web = 1, stock = 1 }, timeout = '60s', retries = 0 }]",
    );
    assert_at(&table, "workload.ask", "");
}

#[test]
fn a_store_that_a_recording_lacks_is_named() {
    let text = workload("web", "env: [{name: DB, value: 'postgres://db.example.com/shop'}]") + &workload("stock", "");
    let mut importer = faultlab_import::Importer::new(None);
    [&text, &series(&[("default", "stock", 9)])].iter().for_each(|text| importer.add("file", text).unwrap());
    let notes = importer.import(&|_| None).unwrap().notes().concat();
    assert!(notes.contains("the recording lacks: web calls external-postgres."), "{notes}");
}

#[test]
fn the_test_of_a_chart_is_no_instance() {
    let test = "---\n{kind: Pod, metadata: {name: it, labels: {app: web}, annotations: {helm.sh/hook: test}}, spec: {containers: [{image: a}]}}";
    assert_at(&table_of(&[&shop(test)]), "config.services.web.instances", "2");
}

#[test]
fn a_pod_without_the_named_port_is_not_behind_a_service() {
    let worker = workload("jobs", "").replace("labels: {app: jobs", "labels: {app: web");
    let web = workload("web", "ports: [{name: http}]").replace("{port: 80", "{targetPort: http, port: 80");
    assert_at(&table_of(&[&(web + &worker)]), "config.services.web.instances", "2");
}

#[test]
fn the_policy_of_a_subset_is_not_that_of_a_recorded_service() {
    let limit = |max| format!("trafficPolicy: {{connectionPool: {{http: {{http2MaxRequests: {max}}}}}}}");
    let subsets = format!("subsets: [{{name: new, labels: {{version: new}}, {}}}]", limit(7));
    let canary = workload("canary", "").replace("labels: {app: canary", "labels: {version: new, app: stock");
    let rules = object("DestinationRule", "it", &format!("host: stock, {}, {subsets}", limit(100)))
        + &virtual_service("{route: [{destination: {host: stock, subset: new}}]}");
    let table = table_of(&[&shop(&(canary + &rules)), r#"[{"parent":"web","child":"stock","callCount":9}]"#]);
    assert_at(&table, "config.services.web.calls", "[{ to = 'stock', at_once = 100 }]");
}

#[test]
fn a_controller_in_the_mesh_calls_pods_past_its_rules() {
    let controller = workload("nginx", "").replace("image: a", "image: ingress-nginx/controller");
    let ingress = object("Ingress", "it", "defaultBackend: {service: {name: stock}}");
    let text = shop(&(controller + &ingress + &virtual_service(&format!("{{timeout: 2s, {TO_STOCK}}}"))));
    assert_at(&table_of(&[&text]), "config.services.nginx.calls", "['stock']");
    let recorded = table_of(&[&text, r#"[{"parent":"nginx","child":"stock","callCount":9}]"#]);
    assert_at(&recorded, "config.services.nginx.blocking", "false");
}

#[test]
fn a_recorded_call_follows_the_rules_of_the_service_that_it_names() {
    let other = object("Service", "batch", "selector: {app: stock}")
        + &object(
            "VirtualService",
            "a",
            "hosts: [batch], http: [{timeout: 9s, route: [{destination: {host: batch}}]}]",
        );
    let links = r#"[{"parent":"web","child":"stock","callCount":9},{"parent":"stock","child":"next.example.com","callCount":9}]"#;
    let table = table_of(&[&shop(&other), links]);
    assert_at(&table, "config.services.web.calls", "['stock']");
    assert_at(&table, "config.services.next-example-com.instances", "");
    let table = table_of(&[&shop(&other).replace("http://stock", "http://batch"), links]);
    assert_at(&table, "config.services.web.calls", "[{ to = 'stock', timeout = '9s', total_timeout = '9s' }]");
}

#[test]
fn clients_keep_the_settings_of_a_controller_that_is_not_recorded() {
    let controller = workload("nginx", "").replace("image: a", "image: ingress-nginx/controller");
    let ingress = object("Ingress", "it", "ingressClassName: nginx, defaultBackend: {service: {name: web}}");
    let table = table_of(&[&shop(&(controller + &ingress)), &series(&[("default", "stock", 9)])]);
    assert_at(&table, "workload.call.timeout", "'60s'");
}

#[test]
fn the_attempts_that_linkerd_counts_are_not_retried_again() {
    let line = |to: &str, class, count| {
        format!("response_total{{deployment=\"web\",{to},classification=\"{class}\"}} {count}\n")
    };
    let series = line("direction=\"inbound\",tls=\"no\"", "success", 200)
        + &line("dst_deployment=\"stock\"", "success", 100)
        + &line("dst_deployment=\"stock\"", "failure", 25)
        + &line("dst_deployment=\"otel-collector\"", "success", 25);
    let profile = object("ServiceProfile", "stock.default.svc.cluster.local", "routes: [{isRetryable: true}]");
    let table = table_of(&[&shop(&profile), &series]);
    assert_at(&table, "config.services.web.calls", "[{ to = 'stock', share = '50%', retries = 10 }]");
}

#[test]
fn an_autoscaler_starts_with_the_pods_that_report_at_the_end() {
    let pod = |(name, end): (&str, u32)| {
        let samples: Vec<String> = (0..end).map(|step| format!(r#"[{},"{}"]"#, 15 * step, 9 * step)).collect();
        let labels = format!(
            r#""__name__":"istio_requests_total","reporter":"destination","destination_app":"web","pod":"{name}""#
        );
        format!(r#"{{"metric":{{{labels}}},"values":[{}]}}"#, samples.join(","))
    };
    let pods = [("a", 9), ("b", 9), ("c", 9), ("gone", 5)].map(pod).join(",");
    let series = format!(r#"{{"data":{{"resultType":"matrix","result":[{pods}]}}}}"#);
    let fixed = workload("web", "resources: {limits: {cpu: 1}}");
    let scaled =
        fixed.clone() + &object("HorizontalPodAutoscaler", "web", "scaleTargetRef: {name: web}, maxReplicas: 9");
    let free = fixed.replace("replicas: 2,", "");
    for (files, instances) in [
        (vec![&*series], "3"),
        (vec![&series, &free], "3"),
        (vec![&series, &scaled], "3"),
        (vec![&series, &fixed], "2"),
    ] {
        assert_at(&table_of(&files), "config.services.web.instances", instances);
    }
}

#[test]
fn a_short_name_that_leaves_its_namespace_is_named() {
    let within = |namespace: &str, text: String| {
        text.replace("metadata: {name", &format!("metadata: {{namespace: {namespace}, name"))
    };
    for (host, is_named) in [("stock", true), ("stock.b", false)] {
        let files =
            within("a", workload("web", &format!("args: ['http://{host}']"))) + &within("b", workload("stock", ""));
        assert_eq!(imported("file", &files).contains("short name of another namespace"), is_named, "{host}");
    }
}

#[test]
fn the_controller_of_f5_follows_no_annotation_of_ingress_nginx() {
    let ingress = object("Ingress", "it", "ingressClassName: nginx, defaultBackend: {service: {name: web}}")
        .replace("name: it", "name: it, annotations: {nginx.ingress.kubernetes.io/proxy-read-timeout: '7'}");
    for (image, is_followed) in [("nginx/nginx-ingress:3", false), ("k8s.io/ingress-nginx/controller:1", true)] {
        let controller = workload("edge", "").replace("image: a", &format!("image: '{image}'"));
        let scenario = imported("file", &shop(&(controller + &ingress)));
        assert_eq!((scenario.contains("\"7s\""), !scenario.contains("read-timeout")), (is_followed, is_followed));
    }
}

#[test]
fn a_status_is_retried_only_on_a_port_that_has_it() {
    for (port, conditions, kinds) in [
        ("http", "connect-failure,unavailable", "['refused']"),
        ("grpc", "connect-failure,unavailable", "['refused', 'overloaded']"),
        ("grpc", "5xx,503", "['refused', 'reset', 'timeout']"),
    ] {
        let rule = virtual_service(&format!("{{{TO_STOCK}, retries: {{attempts: 1, retryOn: '{conditions}'}}}}"));
        let table = table_of(&[&shop(&rule).replace("{port: 80}", &format!("{{port: 80, name: {port}}}"))]);
        assert_at(table["config"]["services"]["web"]["calls"][0].as_table().unwrap(), "retry_on", kinds);
    }
}

#[test]
fn sleeps_before_a_start_and_before_a_signal_count() {
    let hook =
        "lifecycle: {preStop: {exec: {command: [sh, -c, 'sleep 15; nginx -s quit; while pgrep a; do sleep 1; done']}}}";
    let pod = workload("web", &format!("{hook}, readinessProbe: {{initialDelaySeconds: 5}}"));
    let table = table_of(&[&pod.replace("containers:", "initContainers: [{command: [sleep, '60']}], containers:")]);
    assert_at(&table, "config.services.web.shutdown", "{ pre_stop = '15s' }");
    assert_at(&table, "config.services.web.startup", "'65s'");
}

#[test]
fn linkerd_does_not_retry_the_calls_of_a_headless_service() {
    for (address, is_retried) in [("10.0.0.1", true), ("None", false)] {
        let service = object(
            "Service",
            "stock",
            &format!("clusterIP: {address}, selector: {{app: stock}}, ports: [{{port: 80}}]"),
        );
        let service = service.replace("name: stock", "name: stock, annotations: {retry.linkerd.io/http: 5xx}");
        assert_eq!(imported("file", &shop(&service)).contains("retries = 1"), is_retried, "{address}");
    }
}

#[test]
fn the_main_container_has_the_port_of_its_service() {
    let first = "ports: [{containerPort: 9}], resources: {limits: {cpu: 50m}}";
    let second = "name: server, image: a, ports: [{containerPort: 80}], resources: {limits: {cpu: 2}}";
    let scenario = imported("file", &workload("api", &format!("{first}}}, {{{second}")));
    assert!(scenario.contains("2000m") && scenario.contains("Of its containers, server"), "{scenario}");
}

#[test]
fn two_services_of_one_workload_keep_their_rules() {
    let second = object("Service", "slow", "selector: {app: stock}, ports: [{port: 80}]");
    let files = workload("web", "args: ['http://stock', 'http://slow']") + &workload("stock", "") + &second;
    let table = table_of(&[&(files + &destination_rule("slow", "loadBalancer: {simple: RANDOM}"))]);
    assert_at(&table, "config.services.web.calls", "['stock', { to = 'stock', balancer = 'random' }]");
}

#[test]
fn a_start_lasts_for_the_sleeps_outside_of_loops() {
    let pod = |script: &str| format!("initContainers: [{{command: [sh, -c, '{script}']}}], containers:");
    for script in ["echo waiting for db; sleep 60", "until nc db; do sleep 2; done; sleep 60"] {
        let table = table_of(&[&workload("web", "").replace("containers:", &pod(script))]);
        assert_at(&table, "config.services.web.startup", "'60s'");
    }
    assert_at(
        &table_of(&[&workload("web", "command: [sh, -c, 'sleep 90 && run']")]),
        "config.services.web.startup",
        "'90s'",
    );
    assert!(
        imported("file", &workload("web", "").replace("containers:", &pod("sleep $T"))).contains("how long one sleeps")
    );
}

#[test]
fn a_canary_on_the_same_pods_does_not_limit_all_calls() {
    let canary = object("Service", "canary", "selector: {app: stock}, ports: [{port: 80}]");
    let route = virtual_service(
        "{route: [{destination: {host: canary}, weight: 5}, {destination: {host: stock}, weight: 95}]}",
    );
    let limit = |host, most| destination_rule(host, &format!("connectionPool: {{http: {{http2MaxRequests: {most}}}}}"));
    let scenario = imported("file", &shop(&[canary, route, limit("canary", 2), limit("stock", 500)].concat()));
    assert!(scenario.contains("at_once = 500") && scenario.contains("Several destinations of a route"), "{scenario}");
}

#[test]
fn a_call_in_metrics_follows_the_rules_of_its_recorded_service() {
    let second = object("Service", "batch", "selector: {app: stock}, ports: [{port: 80}]");
    let limit = destination_rule("batch", "connectionPool: {http: {http2MaxRequests: 7}}");
    for (through, to, expected) in [
        ("stock", "stock", "timeout = '2s', total_timeout = '2s'"),
        ("batch", "stock", "at_once = 7"),
        ("batch", "batch", "timeout = '2s', total_timeout = '2s', at_once = 7"),
        ("stock", "batch", "timeout = '2s', total_timeout = '2s', at_once = 7"),
    ] {
        let route = virtual_service(&format!("{{timeout: 2s, route: [{{destination: {{host: {to}}}}}]}}"));
        let labels = format!(r#"source_app="web",destination_workload="stock",destination_service_name="{through}""#);
        let table =
            table_of(&[&shop(&format!("{second}{limit}{route}")), &format!("istio_requests_total{{{labels}}} 9")]);
        assert_at(&table, "config.services.web.calls", &format!("[{{ to = 'stock', {expected} }}]"));
    }
}

#[test]
fn an_ingress_class_names_the_controller() {
    let ingress = object("Ingress", "it", "ingressClassName: edge, defaultBackend: {service: {name: web}}")
        .replace("name: it", "name: it, annotations: {nginx.ingress.kubernetes.io/proxy-read-timeout: '7'}");
    for (controller, timeout) in [("k8s.io/ingress-nginx", "'7s'"), ("ingress.k8s.aws/alb", "")] {
        let class = object("IngressClass", "edge", &format!("controller: {controller}"));
        assert_at(&table_of(&[&shop(&(class + &ingress))]), "workload.call.timeout", timeout);
    }
}

#[test]
fn a_pod_that_has_ended_is_no_instance() {
    let pod = |phase| {
        let metadata = format!("metadata: {{name: web-{phase}, labels: {{app: web}}}}");
        format!(
            "---\n{{apiVersion: v1, kind: Pod, {metadata}, spec: {{containers: [{{image: a}}]}}, status: {{phase: {phase}}}}}\n"
        )
    };
    let pods = ["Running", "Pending", "Failed", "Succeeded"].map(pod).concat();
    let table = table_of(&[&(pods + &object("Service", "web", "selector: {app: web}"))]);
    assert_at(&table, "config.services.web.instances", "2");
}
