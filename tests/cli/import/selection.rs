//! Which pods a Service selects, and which routes, rules and recordings apply to them.

use super::manifests::{object, shop, workload};
use super::{assert_at, imported, table_of};
use faultlab_import::Importer;

#[test]
fn a_route_gets_no_request_that_another_one_takes() {
    let prefix =
        |path, to| format!("{{match: [{{uri: {{prefix: {path}}}}}], route: [{{destination: {{host: {to}}}}}]}}");
    let istio = |rules: [String; 2]| {
        object("VirtualService", "it", &format!("gateways: [public], hosts: [a.com], http: [{}]", rules.join(", ")))
    };
    let route = |name, host, to| {
        let rules = format!("rules: [{{backendRefs: [{{name: {to}}}]}}]");
        object("HTTPRoute", name, &format!("parentRefs: [{{name: public}}], hostnames: [{host}], {rules}"))
    };
    let delegate = |path| {
        let inner = format!("http: [{}, {}]", prefix(path, "b"), prefix("/api", "a"));
        istio(["{match: [{uri: {prefix: /api}}], delegate: {name: inner}}".to_owned(), String::new()])
            + &object("VirtualService", "inner", &inner)
    };
    for (routes, asked) in [
        (delegate("/api/b"), "{ a = 1, b = 1 }"),
        (delegate("/old"), "{ a = 1 }"),
        (istio([prefix("/api", "a"), prefix("/api/b", "b")]), "{ a = 1 }"),
        (istio([prefix("/api/b", "b"), prefix("/api", "a")]), "{ a = 1, b = 1 }"),
        (route("second", "a.com", "a") + &route("first", "a.com", "b"), "{ b = 1 }"),
        (route("second, creationTimestamp: '2020'", "a.com", "a") + &route("first", "a.com", "b"), "{ a = 1 }"),
        (route("second", "a.com", "a") + &route("first", "b.com", "b"), "{ a = 1, b = 1 }"),
    ] {
        assert_at(&table_of(&[&(workload("a", "") + &workload("b", "") + &routes)]), "workload.ask", asked);
    }
}

#[test]
fn a_service_may_select_by_the_labels_that_controllers_add() {
    let set = workload("pg", "").replace("Deployment", "StatefulSet");
    for selector in ["statefulset.kubernetes.io/pod-name: pg-0", "app: pg, apps.kubernetes.io/pod-index: '0'"] {
        let first = object("Service", "first", &format!("selector: {{{selector}}}"));
        let scenario = imported("file", &(workload("web", "args: ['http://first']") + &set + &first));
        assert_at(&scenario.parse().unwrap(), "config.services.web.calls", "['pg']");
        assert!(scenario.contains("it selects some pods of a workload"), "{scenario}");
    }
}

#[test]
fn a_choice_that_is_not_simulated_is_reported() {
    let ports = workload("a", "ports: [{name: a}]")
        + &workload("b", "ports: [{name: b}]").replace("labels: {app: b}", "labels: {app: a}")
        + &object("Service", "both", "selector: {app: a}, ports: [{targetPort: a}, {targetPort: b}]");
    let wildcard = object("VirtualService", "it", "hosts: ['*.local'], http: [{route: [{destination: {host: next}}]}]");
    for (others, reason) in [
        (ingress("x", "web", &[]) + &ingress("x", "stock", &[]), "an earlier rule has its host and path"),
        (ingress("x", "web", &["service-upstream: 'true'"]), "only the address of the Service"),
        (workload("a", "lifecycle: {preStop: {exec: {command: [sh, -c, sleep, '9']}}}"), "how long the pod serves"),
        (workload("a", "lifecycle: {preStop: {exec: {command: ['sleep 9']}}}"), "how long the pod serves"),
        (
            workload("a", "")
                .replace("containers:", "initContainers: [{command: [sh, -c, 'a || sleep 60']}], containers:"),
            "how long one sleeps",
        ),
        (
            object("DestinationRule", "it", "host: '*.local'")
                + &object("Service", "a, namespace: b", "")
                + &object("Role", "a, namespace: c", ""),
            "replaces the rules of other namespaces",
        ),
        (workload("a", "command: [sh, -c, 'cd /app && sleep 60 && ./a']"), "only a `sleep` at its beginning"),
        (ports, "its ports lead to different pods"),
        (object("Gateway", "it", "gatewayClassName: istio-waypoint"), "A waypoint is simulated as a sidecar"),
        (workload("a", "readinessProbe: {tcpSocket: {port: 80}}"), "it only connects"),
        (
            workload("v2", "args: ['http://web']").replace("app: v2", "app: next").replace("Service", "Role"),
            "different addresses",
        ),
        (workload("a", "readinessProbe: {exec: {command: [cat, /ready]}}"), "may miss a server that hangs"),
        (
            object("ConfigMap", "config-autoscaler", "").replace("spec: {", "data: {max-scale: 3"),
            "defaults of the cluster",
        ),
        (workload("a", "lifecycle: {preStop: {exec: {command: ['kill 1; sleep 9']}}}"), "how long the pod serves"),
        (
            workload("canary", "")
                .replace("labels: {app: canary}", "labels: {app: next, canary: it}")
                .replace("{app: canary}", "{canary: it}"),
            "share a Service",
        ),
        (object("AuthorizationPolicy", "it", ""), "all calls are allowed"),
        (wildcard, "a host with a wildcard is not simulated"),
    ] {
        let scenario = imported("file", &shop(&others));
        assert!(scenario.replace("\n# ", " ").contains(reason), "{scenario}");
    }
}

#[test]
fn notes_name_namesakes_as_the_scenario_does() {
    let other = workload("next", "").replace("{name: next}", "{name: next, namespace: b}");
    let scenario = imported("file", &shop(&other).replace("{name: web}", "{name: web, namespace: default}"));
    assert!(scenario.contains("clients ask them directly: next-b."), "{scenario}");
}

#[test]
fn istio_retries_only_what_passes_its_proxies_as_requests() {
    let namespace =
        "---\n{apiVersion: v1, kind: Namespace, metadata: {name: default, labels: {istio-injection: enabled}}}\n";
    let balanced = object("Service", "public", "type: LoadBalancer, selector: {app: web}");
    let route = "parentRefs: [{kind: Service, name: stock}], rules: [{retry: {attempts: 3, codes: [503]}}]";
    let files = shop(&(balanced + namespace + &object("HTTPRoute", "it", route)));
    let table = table_of(&[&files.replace("{app: next}, ports: [{", "{app: next}, ports: [{name: tcp, ")]);
    assert_at(&table, "workload.call", "{ retries = 0, balancer = 'round-robin' }");
    assert_at(&table, "config.services.stock.calls", "[{ to = 'next', retries = 0 }]");
    let retried = "[{ to = 'stock', retries = 3, retry_on = ['refused', 'overloaded'] }]";
    assert_at(&table, "config.services.web.calls", retried);
}

#[test]
fn a_rare_entrance_keeps_its_share() {
    let line = |(name, count)| {
        format!("istio_requests_total{{reporter=\"destination\",destination_app=\"{name}\"}} {count}\n")
    };
    let scenario = imported("file", &[("web", 20_000), ("export", 1)].map(line).concat());
    assert_at(&scenario.parse().unwrap(), "workload.ask", "{ export = 50, web = 1000000 }");
    assert!(scenario.contains("Guessed to have one instance"), "{scenario}");
}

#[test]
fn rules_hold_for_the_service_that_is_called() {
    let rule =
        object("DestinationRule", "it", "host: b, trafficPolicy: {connectionPool: {http: {http2MaxRequests: 8}}}");
    let route = object(
        "VirtualService",
        "it",
        "hosts: [b], http: [{retries: {attempts: 0}, route: [{destination: {host: b}}]}]",
    );
    for (spec, call) in [
        ("selector: {app: b}", "['b']"),
        ("type: ExternalName, externalName: b.default.svc.cluster.local", "[{ to = 'b', retries = 0, at_once = 8 }]"),
    ] {
        let files = workload("a", "args: ['http://other']") + &workload("b", "") + &object("Service", "other", spec);
        assert_at(&table_of(&[&(files + &rule + &route)]), "config.services.a.calls", call);
    }
}

#[test]
fn an_annotation_that_may_inject_nothing_is_reported() {
    let pod = workload("a", "").replace("{labels:", "{annotations: {sidecar.istio.io/inject: 'true'}, labels:");
    assert!(imported("file", &(pod + &object("Namespace", "default", ""))).contains("in a namespace without a label"));
}

#[test]
fn what_metrics_lack_or_have_elsewhere_is_named() {
    let to_web = r#"reporter="destination",destination_app="web",destination_workload_namespace="test""#;
    let series = format!(
        "istio_requests_total{{{to_web}}} 9\n\
         istio_request_duration_milliseconds_bucket{{{to_web},le=\"5\"}} 9\n\
         istio_request_duration_milliseconds_bucket{{{to_web},le=\"+Inf\"}} 9\n\
         istio_requests_total{{reporter=\"destination\",destination_app=\"api\"}} 9\n"
    );
    let mut importer = Importer::new(None);
    importer.add("series", &series).unwrap();
    importer.add("web", &workload("web", "").replace("{name: web}", "{name: web, namespace: prod}")).unwrap();
    let scenario = importer.finish(&|_| None).unwrap().replace("\n# ", " ");
    assert!(
        scenario.contains("for the rest: api.") && scenario.contains("recorded in the namespace test"),
        "{scenario}"
    );
}

#[test]
fn a_subset_without_requests_lends_no_policy() {
    let subsets = "{name: a, trafficPolicy: {connectionPool: {http: {http2MaxRequests: 2}}}}, {name: b}";
    let to = |subset, weight| format!("{{destination: {{host: next, subset: {subset}}}, weight: {weight}}}");
    let route = format!("hosts: [next], http: [{{route: [{}, {}]}}]", to("a", 0), to("b", 100));
    let rules = object("VirtualService", "it", &route)
        + &object("DestinationRule", "it", &format!("host: next, subsets: [{subsets}]"));
    assert_at(&table_of(&[&shop(&rules)]), "config.services.stock.calls", "['next']");
}

#[test]
fn a_default_backend_gets_nothing_beside_a_rule_for_all_paths() {
    let spec =
        "defaultBackend: {service: {name: b}}, rules: [{http: {paths: [{path: /, backend: {service: {name: a}}}]}}]";
    let files = workload("a", "") + &workload("b", "") + &object("Ingress", "it", spec);
    assert_at(&table_of(&[&files]), "workload.ask", "{ a = 1 }");
}

/// An Ingress of ingress-nginx with one rule.
fn ingress(host: &str, service: &str, annotations: &[&str]) -> String {
    let annotations = Vec::from_iter(annotations.iter().map(|it| format!("nginx.ingress.kubernetes.io/{it}")));
    let name = format!("{service}-{host}, annotations: {{{}}}", annotations.join(", "));
    let path = format!("{{path: /, backend: {{service: {{name: {service}}}}}}}");
    object("Ingress", &name, &format!("ingressClassName: nginx, rules: [{{host: {host}, http: {{paths: [{path}]}}}}]"))
}

/// This follows `mergeAlternativeBackends` and `balancer.lua` of ingress-nginx.
#[test]
fn the_first_canary_of_a_service_shares_all_routes_to_it() {
    let canary = ["canary: 'true'", "canary-weight: '30'"];
    let mains =
        ["a", "b", "c"].map(|name| workload(name, "")).concat() + &ingress("x", "a", &[]) + &ingress("y", "a", &[]);
    let files = mains + &ingress("x", "b", &canary) + &ingress("y", "c", &canary);
    assert_at(&table_of(&[&files]), "workload.ask", "{ a = 140, b = 60 }");
    assert!(imported("file", &files).contains("only one canary"));
}

#[test]
fn ingress_nginx_repeats_no_request_of_grpc_that_it_has_sent() {
    let files = workload("a", "") + &ingress("x", "a", &["backend-protocol: GRPC", "proxy-next-upstream: http_500"]);
    assert_at(&table_of(&[&files]), "workload.call.retry_on", "['refused']");
}

#[test]
fn a_sidecar_sees_no_encrypted_request() {
    let rule = "hosts: [b], http: [{route: [{destination: {host: b}}], retries: {attempts: 3}}]";
    let files = |port| {
        let caller = workload("a", &format!("env: [{{name: URL, value: 'https://b:{port}'}}]"));
        caller + &workload("b", "").replace("80", port) + &object("VirtualService", "b", rule)
    };
    assert_at(&table_of(&[&files("8443")]), "config.services.a.calls", "[{ to = 'b', retries = 0 }]");
    assert!(imported("file", &files("9000")).contains("A sidecar cannot repeat"));
}

#[test]
fn the_controller_names_its_config_map() {
    let map = object("ConfigMap", "edge", "").replace("spec: {", "data: {proxy-read-timeout: '5'");
    let files =
        workload("a", "") + &workload("lb", "args: ['--configmap=$(NS)/edge']") + &map + &ingress("x", "a", &[]);
    assert_at(&table_of(&[&files]), "workload.call.timeout", "'5s'");
}

#[test]
fn a_pod_has_only_the_addresses_that_its_program_sees() {
    let map = object("ConfigMap", "c", "").replace("spec: {", "data: {a.yml: 'url: http://a', b.yml: 'url: http://b'");
    let logs = "containers: [{name: logs, image: elastic/filebeat, env: [{name: HOST, value: b}]}, ";
    let init = |mounts| format!("initContainers: [{{volumeMounts: [{mounts}]}}], containers: [");
    for (items, mounts, others, calls) in [
        ("", "{name: v}", "containers: [", "['a', 'b']"),
        ("", "{name: v, subPath: b.yml}", "containers: [", "['b']"),
        ("{key: a.yml, path: in/it}", "{name: v, subPath: in}", logs, "['a']"),
        ("", "{name: empty}", &init("{name: v}"), ""),
        ("", "{name: empty}", &init("{name: v, subPath: a.yml}, {name: empty}"), "['a']"),
    ] {
        let volumes = format!(
            "volumes: [{{name: empty, emptyDir: {{}}}}, {{name: v, configMap: {{name: c, items: [{items}]}}}}]"
        );
        let own = workload("it", &format!("volumeMounts: [{mounts}]"))
            .replace("containers: [", &format!("{volumes}, {others}"));
        let table = table_of(&[&(own + &workload("a", "") + &workload("b", "") + &map)]);
        assert_at(&table, "config.services.it.calls", calls);
    }
}

#[test]
fn a_workload_without_a_namespace_replaces_none_that_has_one() {
    let stated = workload("a", "").replace("{name: a}", "{name: a, namespace: auth}");
    let scenario = imported("file", &(workload("a", "") + &stated));
    assert!(scenario.contains("guessed to be in default") && !scenario.contains("replaces it"), "{scenario}");
}

#[test]
fn a_service_without_pods_hides_its_namesake_in_another_namespace() {
    let files = [
        workload("web", "args: ['postgres://db', 'http://$(PAY_SERVICE_HOST)']"),
        workload("pay", ""),
        object("Service", "db", "type: ExternalName, externalName: a.example.com"),
    ];
    let own = files.concat().replace("}, spec: {r", ", namespace: shop}, spec: {r");
    let other = workload("db", "").replace("{name: db}", "{name: db, namespace: auth}");
    let namespace = object("Namespace", "shop", "");
    assert_at(&table_of(&[&(own + &other + &namespace)]), "config.services.web.calls", "['external-db', 'pay']");
}

#[test]
fn the_service_that_a_caller_names_counts() {
    let second = |spec: &str| workload("b", "") + &object("Service", "other", &format!("selector: {{app: b}}, {spec}"));
    let pod = workload("a", "args: ['redis://b-0.other']") + &second("clusterIP: None");
    assert!(imported("file", &pod).contains("a caller names single pods"));
    let mesh = object("DestinationRule", "it", "host: a");
    let tcp = workload("a", "args: ['other:7000']") + &second("ports: [{name: tcp, port: 7000}]") + &mesh;
    assert_at(&table_of(&[&tcp]), "config.services.a.calls", "[{ to = 'b', retries = 0 }]");
}

#[test]
fn grpc_with_one_request_per_connection_is_limited_by_connections() {
    let pool = "connectionPool: {tcp: {maxConnections: 7}, http: {maxRequestsPerConnection: 1}}";
    let rule = object("DestinationRule", "it", &format!("host: stock, trafficPolicy: {{{pool}}}"));
    assert!(imported("file", &shop(&rule).replace("{port: 80}", "{name: grpc, port: 80}")).contains("size = 7"));
}

#[test]
fn numbers_are_those_of_kubectl() {
    for (written, pods) in [("010", "8"), ("1_0", "10")] {
        let manifest = workload("a", "").replace("replicas: 2", &format!("replicas: {written}"));
        assert_at(&table_of(&[&manifest]), "config.services.a.instances", pods);
    }
}

#[test]
fn pods_share_the_database_behind_their_proxies_of_cloud_sql() {
    let pod = |name, instance: &str| {
        let proxy = format!("}}, {{name: sql, image: gcr.io/cloud-sql-proxy:2, args: ['--port=5432', '{instance}']");
        workload(name, &format!("args: ['postgres://127.0.0.1/shop']{proxy}"))
    };
    let table = table_of(&[&(pod("a", "p:eu:main") + &pod("b", "p:eu:main") + &pod("c", "p:eu:other"))]);
    for (name, store) in [("a", "external-database"), ("b", "external-database"), ("c", "external-database-b")] {
        assert_at(&table, &format!("config.services.{name}.calls"), &format!("['{store}']"));
    }
}

#[test]
fn only_a_database_with_one_writer_has_a_primary() {
    for (name, image, database, calls) in [
        ("orders-db", "postgres", "{ failover = 'none' }", ""),
        ("orders-db", "ghcr.io/zalando/spilo-16", "{ failover = '30s' }", ""),
        ("postgresql-read", "bitnami/postgresql", "", ""),
        ("postgres-pgbouncer", "bitnami/pgbouncer", "", "['main']"),
        ("postgres-lb", "haproxy", "", "['main']"),
        ("it", "mysql/mysql-router", "", "['main']"),
    ] {
        let own = workload(name, "env: [{name: DB_HOST, value: main}]").replace("image: a", &format!("image: {image}"));
        let table = table_of(&[&(own + &workload("main", "").replace("image: a", "image: mysql"))]);
        assert_at(&table, &format!("config.services.{name}.database"), database);
        assert_at(&table, &format!("config.services.{name}.calls"), calls);
    }
}

#[test]
fn two_services_that_share_some_pods_are_two_calls() {
    let labelled = |name| workload(name, "").replace("labels: {", "labels: {tier: api, ");
    let all = object("Service", "all", "selector: {tier: api}");
    let table =
        table_of(&[&(workload("web", "args: ['http://all', 'http://a']") + &labelled("a") + &labelled("b") + &all)]);
    assert_at(&table, "config.services.web.calls", "[{ one_of = { a = 1, b = 1 } }, 'a']");
}

#[test]
fn one_workload_that_is_called_in_two_namespaces_is_named() {
    let web = workload("web", "args: ['http://db.one.svc', 'http://db.two.svc']");
    assert!(imported("file", &(web + &workload("db", ""))).contains("db (one, two)."));
    let own = workload("api", "args: ['http://api.billing.svc']");
    assert!(imported("file", &own).contains("api (billing)."));
    let web = workload("web", "args: ['http://db.one.svc', 'http://cart.one.svc']");
    assert!(!imported("file", &(web + &workload("db", "") + &workload("cart", ""))).contains("no namespace"));
}

#[test]
fn a_program_may_be_named_after_its_store() {
    let orders = workload("orders", "env: [{name: DB_URL, value: 'mysql://main/x'}]")
        .replace("image: a", "image: a/springboot-mysql");
    let table = table_of(&[&(orders + &workload("main", "").replace("image: a", "image: mysql"))]);
    assert_at(&table, "config.services.orders.calls", "['main']");
}

#[test]
fn external_names_for_one_host_are_one_service() {
    let name = |name| object("Service", name, "externalName: main.example.com");
    let table = table_of(&[&(workload("a", "args: ['http://one']")
        + &workload("b", "args: ['http://two']")
        + &name("one")
        + &name("two"))]);
    assert_at(&table, "config.services.b.calls", "['external-one']");
}

#[test]
fn the_queue_of_several_brokers_is_replicated() {
    let user = |name| workload(name, "args: ['kafka:9092']");
    let table = table_of(&[&(user("web") + &user("worker") + &workload("kafka", ""))]);
    assert_at(&table, "config.queues.worker-queue.replicated", "true");
}

#[test]
fn a_pod_shows_what_the_cluster_has_added() {
    let owned = "a-1-x, ownerReferences: [{kind: ReplicaSet, name: a-1}]";
    let pod = object("Pod", owned, "containers: [{name: it, resources: {limits: {cpu: 200m}}}, {name: linkerd-proxy}]");
    let table = table_of(&[&(workload("a", "") + &pod.replace("spec:", "status: {phase: Running}, spec:"))]);
    assert_at(&table, "config.services.a.cpu_limit", "'200m'");
    assert_at(&table, "config.calls.profile", "'linkerd'");
}

#[test]
fn the_profile_of_a_mesh_reaches_neither_nginx_nor_the_connections_to_a_store() {
    let meshed = |name, container| {
        workload(name, container)
            .replace("metadata: {labels", "metadata: {annotations: {linkerd.io/inject: enabled}, labels")
    };
    let shop = meshed("web", "args: ['http://stock', 'db:5432']") + &meshed("stock", "");
    for (others, global) in [
        (String::new(), "'linkerd'"),
        (ingress("x", "web", &["proxy-read-timeout: '5'"]), ""),
        (meshed("db", "").replace("port: 80", "port: 5432"), ""),
    ] {
        let table = table_of(&[&(shop.clone() + &others)]);
        assert_at(&table, "config.calls.profile", global);
        assert_eq!(table.to_string().matches("\"linkerd\"").count(), 1, "{table}");
    }
}

#[test]
fn what_an_ingress_leads_to_is_no_job() {
    let manifests =
        workload("job-board", "args: ['http://orders']") + &workload("orders", "") + &ingress("x", "job-board", &[]);
    assert_at(&table_of(&[&manifests]), "workload.ask", "");
}

#[test]
fn routes_pass_through_the_pods_that_follow_them() {
    let edge = |image: &str, container| workload("edge", container).replace("image: a", &format!("image: {image}"));
    let of_class = |class: &str| {
        object("Ingress", "it", &format!("ingressClassName: {class}, defaultBackend: {{service: {{name: web}}}}"))
    };
    let route = object("HTTPRoute", "it", "parentRefs: [{name: public}], rules: [{backendRefs: [{name: web}]}]");
    for manifests in [
        edge("mirror/controller", "args: [/nginx-ingress-controller]") + &of_class("nginx"),
        edge("kong", "") + &of_class("kong"),
        edge("b", "").replace("labels: {", "labels: {gateway.networking.k8s.io/gateway-name: public, ") + &route,
    ] {
        let table = table_of(&[&(manifests + &workload("web", ""))]);
        assert!(table["config"]["services"]["edge"]["calls"].to_string().contains("web"), "{table}");
        assert_at(&table, "workload.ask", "");
    }
    let of_istio = object("VirtualService", "it", "gateways: [other], http: [{route: [{destination: {host: web}}]}]");
    let pods = edge("b", "").replace("labels: {", "labels: {gateway.networking.k8s.io/gateway-name: public, ");
    assert_at(&table_of(&[&(pods + &of_istio + &workload("web", ""))]), "config.services.edge", "");
}

#[test]
fn a_store_without_a_manifest_is_known_by_its_name_in_the_cluster() {
    let caller = |name, namespace, host| {
        let own = workload(name, &format!("args: ['redis://{host}']"));
        own.replace(&format!("name: {name}}}"), &format!("name: {name}, namespace: {namespace}}}"))
    };
    for (namespace, host, store) in
        [("x", "redis-main.x.svc.cluster.local", "external-redis"), ("y", "redis-main", "external-redis-b")]
    {
        let table = table_of(&[&(caller("a", "x", "redis-main") + &caller("b", namespace, host))]);
        assert_at(&table, "config.services.b.calls", &format!("['{store}']"));
    }
}

#[test]
fn an_exporter_that_a_service_selects_is_no_instance() {
    let exporter = workload("it", "")
        .replace("labels: {app: it}", "labels: {app: next}")
        .replace("image: a", "image: a/redis_exporter");
    assert_at(&table_of(&[&shop(&exporter)]), "config.services.next.instances", "2");
}

#[test]
fn a_url_with_a_standby_leads_to_its_first_server() {
    let store = |name| workload(name, "").replace("image: a", "image: postgres");
    let web = workload("web", "args: ['jdbc:postgresql://main:5432,standby:5432/x']");
    assert_at(&table_of(&[&(web + &store("main") + &store("standby"))]), "config.services.web.calls", "['main']");
}

#[test]
fn a_registry_with_a_database_of_its_own_is_a_service() {
    let caller = |name| workload(name, "args: ['http://device-registry']");
    let manifests =
        caller("a") + &caller("b") + &workload("device-registry", "args: ['postgres://db']") + &workload("db", "");
    assert_at(&table_of(&[&manifests]), "config.services.a.calls", "['device-registry']");
}

#[test]
fn the_variables_of_a_service_are_an_address() {
    let web = workload("web", "args: ['--cart=$(CART_SERVICE_HOST):$(CART_SERVICE_PORT)']");
    assert_at(&table_of(&[&(web + &workload("cart", ""))]), "config.services.web.calls", "['cart']");
}

#[test]
fn a_port_without_a_protocol_may_be_one_for_grpc() {
    let rule =
        object("DestinationRule", "it", "host: stock, trafficPolicy: {connectionPool: {tcp: {maxConnections: 1}}}");
    assert!(imported("file", &shop(&rule)).contains("its port names no protocol"));
    assert!(
        !imported(
            "file",
            &shop(&rule)
                .replace("port: 80", "port: 80, targetPort: grpc")
                .replace("image: a", "image: a, ports: [{name: grpc}]")
        )
        .contains("pool =")
    );
}

#[test]
fn options_and_mounted_files_with_timeouts_are_reported() {
    let volume = "volumeMounts: [{name: v, mountPath: /etc}]}], volumes: [{name: v, configMap: {name: own}";
    let map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: own}\ndata:\n  app.toml: |\n    a = 1\n    retries = 3\n";
    for (manifests, report) in [
        (workload("web", "args: [--orders-timeout=10s]"), "containers.args (it may set"),
        (workload("web", "env: [{name: GUNICORN_CMD_ARGS, value: '--workers 2'}]"), "containers.env (it may set"),
        (
            workload("web", volume) + map,
            "Mounted app.toml (it may set a timeout, retries or a pool, but only your program knows): file:12",
        ),
    ] {
        let scenario = imported("file", &manifests);
        assert!(scenario.contains(report), "{scenario}");
    }
}

#[test]
fn keda_gives_the_fewest_pods() {
    let scaled =
        object("ScaledObject", "it", "scaleTargetRef: {name: web}, minReplicaCount: 5, triggers: [{type: cron}]");
    assert_at(&table_of(&[&(workload("web", "") + &scaled)]), "config.services.web.instances", "5");
}

#[test]
fn the_manifest_for_production_counts() {
    for production in ["prod/web.yaml", "web.yaml"] {
        let mut importer = faultlab_import::Importer::new(None);
        importer.add(production, &workload("web", "").replace("replicas: 2", "replicas: 8")).unwrap();
        importer.add("staging/web.yaml", &workload("web", "")).unwrap();
        let autoscaler = object("HorizontalPodAutoscaler", "it", "scaleTargetRef: {name: web}, maxReplicas: 2");
        importer.add("staging/hpa.yaml", &autoscaler).unwrap();
        assert_at(&importer.finish(&|_| None).unwrap().parse().unwrap(), "config.services.web.instances", "8");
    }
}

#[test]
fn a_port_for_metrics_takes_no_requests() {
    let broker = "args: ['kafka:9092']";
    let mailer = workload("mailer", broker).replace("{port: 80}", "{name: metrics, port: 80}");
    let table = table_of(&[&(workload("web", broker) + &workload("kafka", "") + &mailer)]);
    assert_at(&table, "config.queues.mailer-queue.consumer", "'mailer'");
}

#[test]
fn a_canary_without_a_known_caller_keeps_its_share() {
    let routes = "{destination: {host: orders}, weight: 95}, {destination: {host: canary}, weight: 5}";
    let split = object("VirtualService", "it", &format!("hosts: [orders], http: [{{route: [{routes}]}}]"));
    let table = table_of(&[&(workload("orders", "") + &workload("canary", "") + &split)]);
    assert_at(&table, "workload.ask", "{ orders = 95, canary = 5 }");
}

#[test]
fn secrets_that_may_hold_addresses_are_read_or_named() {
    let mounting = |name| {
        workload(
            "web",
            &format!(
                "volumeMounts: [{{name: v, mountPath: /a}}]}}], volumes: [{{name: v, secret: {{secretName: {name}}}"
            ),
        )
    };
    assert!(imported("file", &mounting("web-config")).contains("from them: web-config."));
    assert!(!imported("file", &mounting("web-tls")).contains("web-tls"));
    let template =
        "annotations: {vault.hashicorp.com/agent-inject-template-db: 'URL=mysql://{{ .Data.user }}@db/a'}, labels:";
    let scenario = imported("file", &(workload("web", "").replace("labels:", template) + &workload("db", "")));
    assert!(scenario.contains("Calls: 1 from addresses"), "{scenario}");
}

#[test]
fn the_timeout_of_a_program_in_a_mesh_is_a_guess() {
    let mut importer = faultlab_import::Importer::new(None);
    let rule = object("DestinationRule", "it", "host: orders");
    importer.add("file", &(workload("web", "args: ['http://orders']") + &workload("orders", "") + &rule)).unwrap();
    let guesses = importer.import(&|_| None).unwrap().guesses();
    assert!(
        guesses.iter().any(|guess| guess.assumed.contains("no timeout") && guess.trial.contains(r#"timeout = "1s""#))
    );
}

#[test]
fn a_sidecar_retries_no_message_of_a_broker() {
    let broker = workload("rabbitmq", "").replace("{port: 80}", "{name: amqp, port: 80}");
    let rule = object("DestinationRule", "it", "host: rabbitmq");
    let table = table_of(&[&(workload("web", "args: ['amqp://rabbitmq']") + &broker + &rule)]);
    assert_eq!(table["config"]["services"]["web"]["calls"][0]["retries"].as_integer(), Some(0), "{table}");
}
