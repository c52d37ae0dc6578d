//! Services that are known by their own configuration: those of go-zero and Spring.

use super::{assert_at, imported, table_of};
use faultlab_import::Importer;

const SHOP: &str = "spring.application.name=shop\n";

/// Asserts that each addition to a text brings its words into the scenario.
#[track_caller]
fn assert_brings(base: &str, cases: &[(&str, &str)]) {
    for (added, expected) in cases {
        assert!(!imported("file", base).contains(expected), "{expected} is there anyway");
        let scenario = imported("file", &format!("{base}{added}\n")).replace("\n# ", " ");
        assert!(scenario.contains(expected) && !scenario.contains("hunter2"), "{added}: {expected} in\n{scenario}");
    }
}

/// The scenario of named files, which containers may also mount.
fn scenario_of(files: &[(&str, &str)]) -> String {
    let mut importer = Importer::new(None);
    files.iter().for_each(|(name, text)| importer.add(name, text).unwrap());
    importer.finish(&|path| Some(files.iter().find(|(name, _)| path.ends_with(name))?.1.to_owned())).unwrap()
}

#[test]
fn clients_of_go_zero_find_servers_by_key_or_port() {
    let api = "Name: shop\nPort: 8888\nOrders: {Etcd: {Hosts: ['etcd:2379'], Key: orders.rpc}, Timeout: 5000}\n\
               Users: {Endpoints: ['127.0.0.1:9002']}\nTelemetry: {Endpoint: 'http://jaeger:14268'}\n";
    let orders = "Name: orders\nListenOn: :9001\nEtcd: {Key: orders.rpc}\nTimeout: 500\n";
    let table = table_of(&[api, orders, "Name: users\nListenOn: 0.0.0.0:9002\n"]);
    let calls = r#"[{ to = "orders", profile = "go-zero", timeout = "500ms" }, { to = "users", profile = "go-zero" }]"#;
    assert_at(&table, "config.services.shop.calls", calls);
    assert_at(&table, "config.services.orders.profile", r#""go-zero""#);
    assert_at(&table, "workload.call.timeout", r#""3s""#);
    assert_eq!(table["config"]["services"].as_table().unwrap().len(), 3, "{table}");
}

#[test]
fn settings_of_go_zero_are_followed_or_reported() {
    let cases = [
        ("mode: dev", "grpc-go"),
        ("CpuThreshold: 0", "grpc-go"),
        ("Middlewares: {Shedding: false}", "grpc-go"),
        ("CpuThreshold: 500", "begins at 900): file:3"),
        ("MaxConns: 50", "= 50\n"),
        ("Timeout: soon", "not understood"),
        ("a: {target: 'k8s://ns/b:1', balancername: consistent_hash}", "ring-hash"),
        (
            "A: {Endpoints: ['b:1'], Middlewares: {Breaker: false}}",
            r#""grpc-go", timeout = "2s", balancer = "p2c-ewma""#,
        ),
        ("Upstreams: [{Http: {Target: 'b:1', Timeout: 70}}]", r#"to = "b", timeout = "70ms""#),
        ("DB: {DataSource: 'me:a@hunter2@tcp(127.0.0.1:3306)/a'}", r#""mysql", timeout = "3s", pool = { size = 64"#),
        ("DataSource: 'me@tcp(db)/a?readTimeout=1s'", r#""db", timeout = "1s""#),
        ("Cache: [{Host: 'cache:6379'}]", r#"to = "cache""#),
        ("---\nother: 1", "another kind"),
    ];
    assert_brings("Name: shop\nPort: 80\n", &cases);
}

#[test]
fn settings_of_spring_are_followed_or_reported() {
    let cases = [
        ("server.tomcat.threads.max=${A:${B:17}}", "workers = 17"),
        ("server.tomcat.threads.max=${server.tomcat.threads.max}", "not substituted"),
        ("spring.datasource.url=jdbc:mysql://db/a?password=a@hunter2", r#""db", timeout = "none", pool = { size = 10"#),
        ("spring.data.mongodb.uri=mongodb://me:hunter2@docs/a", r#"to = "docs""#),
        ("spring.data.mongodb.uri=mongodb://a,b/c?maxPoolSize=5", "only its first server"),
        ("spring.rabbitmq.addresses=amqp://me:hunter2@one:1,amqp://me:hunter2@two:1", "backend/one"),
        ("spring.data.mongodb.uri=mongodb://hunter2:a,b@docs/a?proxy=http://b", r#"to = "docs""#),
        ("server.tomcat.max-threads=20", "Spring Boot 3 reads only"),
        ("spring.redis.timeout=PT2S", r#""redis", timeout = "2s""#),
        ("feign.client.config.default.readTimeout=700", r#""stock", timeout = "700ms""#),
        ("feign.circuitbreaker.enabled=true", r#"timeout = "1s", breaker"#),
        ("resilience4j.retry.instances.stockClient.max_attempts=4", "retries = 3"),
        ("resilience4j.retry.instances.other.maxAttempts=4", "instances.other (its name matches no call"),
        ("resilience4j.bulkhead.instances.stock.maxConcurrentCalls=7", "at_once = 7"),
        ("resilience4j.ratelimiter.instances.stock.limitRefreshPeriod=10s", r#"rate = "5/s", burst = 50"#),
        ("resilience4j.circuitbreaker.instances.stock.baseConfig=small", "window = 6, least = 6"),
        ("#---\nspring.config.activate.on-profile=!(a | b)\nserver.tomcat.max-threads=9", "workers = 9"),
        ("#---\nspring.config.activate.on-profile=a\nserver.port=9", "for another profile"),
    ];
    let base = "stock.url=http://stock:80\nresilience4j.circuitbreaker.configs.small.slidingWindowSize=6\n";
    assert_brings(&format!("{SHOP}{base}"), &cases);
}

#[test]
fn routes_of_spring_have_weights_and_filters() {
    let cases = [
        ("  predicates: ['Weight=g, 95']\n- {uri: 'lb://b', predicates: ['Weight=g, 5']}", "a = 95, b = 5"),
        ("  metadata: {response-timeout: 200}", r#"timeout = "200ms""#),
        ("  filters: [CircuitBreaker=c, Retry=2]", r#"total_timeout = "1s", retries = 2"#),
        ("  filters: [Retry=2, CircuitBreaker=c]", r#" timeout = "1s", retries = 2"#),
        ("  filters: [{name: Retry, args: {methods: POST}}]", "not for GET"),
    ];
    assert_brings("spring.cloud.gateway.routes:\n- uri: lb://a\n", &cases);
}

#[test]
fn an_application_has_its_files_its_config_server_and_its_environment() {
    let compose = "services:\n  shop-app: {image: a, depends_on: [config], \
                   environment: {SPRING_PROFILES_ACTIVE: eu, THREADS: 30}}\n  config: {image: b}\n";
    let scenario = scenario_of(&[
        ("compose.yml", compose),
        ("a/src/main/resources/application-eu.yml", "server.tomcat.threads.max: ${THREADS:5}"),
        ("a/src/main/resources/application-us.yml", "spring.redis.host: cache"),
        ("a/src/main/resources/bootstrap.properties", &format!("{SHOP}spring.cloud.config.uri=http://config:8888")),
        ("a/src/test/resources/application.yml", "spring.redis.host: cache"),
        ("repo/application.yml", "feign.client.config.default.read-timeout: 300"),
        ("repo/shop.yml", "server.port: 81\nsupplier.url: http://localhost:82"),
        ("repo/stock.yml", "server.port: 82"),
    ]);
    let table = scenario.parse().unwrap();
    assert_at(&table, "config.services.shop-app.calls", r#"[{ to = "stock", timeout = "300ms" }]"#);
    assert_at(&table, "config.services.shop-app.workers", "30");
    assert_eq!(table["config"]["services"].as_table().unwrap().len(), 2, "{table}");
}

#[test]
fn a_mounted_file_configures_its_container_once() {
    let compose = "services:\n  a: {image: a, volumes: ['./my.yml:/application.yml']}\n  b: {image: b}\n";
    let file = "server.tomcat.threads.max: 7\n---\nspring.profiles: other\nb.url: http://b:80\n";
    let table = scenario_of(&[("compose.yml", compose), ("my.yml", file)]).parse().unwrap();
    assert_at(&table, "config.services.a.workers", "7");
    assert_at(&table, "config.services.a.calls", "");
    assert_eq!(table["config"]["services"].as_table().unwrap().len(), 2, "{table}");
}

#[test]
fn spring_needs_no_file() {
    let cases = [
        ("{SERVER_TOMCAT_THREADS_MAX: 22}", "workers = 22"),
        ("{JAVA_OPTS: -Dserver.tomcat.threads.max=22}", "workers = 22"),
        (r#"{SPRING_APPLICATION_JSON: '{"server":{"tomcat.threads.max":22}}'}"#, "workers = 22"),
        ("{SPRING_APPLICATION_JSON: hunter2}", "not understood"),
        ("{SERVER_JETTY_THREADS_MAX: 22}", "of shop: SERVER_JETTY_THREADS_MAX"),
    ];
    assert_brings("services:\n  shop:\n    image: shop\n    environment: ", &cases);
}

#[test]
fn a_gateway_reports_what_it_does_not_follow() {
    let cases = [
        ("- {uri: 'lb://b', order: -1, predicates: [Path=/**]}", "takes all its requests): file:2"),
        ("  filters: [{name: Retry, args: {backoff.factor: 3}}]", "backoff doubles"),
    ];
    assert_brings("spring.cloud.gateway.routes:\n- uri: lb://a\n", &cases);
}

#[test]
fn a_section_of_go_zero_with_the_name_of_a_store_is_a_call() {
    let table = super::table_of(&[
        "Name: shop\nPort: 80\nRabbitmq: {Host: 127.0.0.1}\nEs: {Addresses: ['http://search:9200']}\n",
    ]);
    assert_at(&table, "config.services.shop.calls", "['rabbitmq', 'search']");
}

#[test]
fn an_application_uses_only_the_shared_variables_that_it_mentions() {
    let compose = "services:\n  shop-orders: {image: a, env_file: all}\n  other: {image: a, env_file: all}\n  db: {image: postgres}\n  redis: {image: redis}\n";
    let mut importer = faultlab_import::Importer::new(None);
    importer.add("compose.yml", compose).unwrap();
    importer.add("application.properties", "spring.application.name=orders\nspring.redis.host=${CACHE_HOST}").unwrap();
    let table = importer.finish(&|_| Some("DB_HOST=db\nCACHE_HOST=redis".to_owned())).unwrap().parse().unwrap();
    assert_at(&table, "config.services.shop-orders.calls", "[{ to = 'redis', timeout = '60s' }]");
}

#[test]
fn links_and_inputs_are_not_calls() {
    assert!(!imported("file", &format!("{SHOP}api.contact.url=https://example.com")).contains("example"));
    assert_brings(SHOP, &[("pay.base-url=https://example.com", "outside host example.com")]);
    let writer = "Name: a\nPort: 1\nOut: {Addrs: [kafka], Topic: t}";
    let spring = format!("{SHOP}server.port=2\nspring.kafka.host=kafka\nspring.cloud.stream.bindings.x-in-0.group=g");
    for reader in ["Name: shop\nPort: 2\nIn: {Brokers: [kafka], Group: g}", &spring] {
        assert!(scenario_of(&[("a", writer), ("b", reader)]).contains("shop from kafka"), "{reader}");
        assert_at(&table_of(&[reader]), "config.services.shop.calls", "");
    }
}

#[test]
fn each_port_of_a_machine_and_each_pool_counts() {
    let called = |settings: &str| {
        let table = table_of(&[&format!("{SHOP}{settings}"), "spring.application.name=stock\nserver.port=82"]);
        let calls = table["config"]["services"]["shop"]["calls"].as_array().unwrap().iter();
        let size = |call: &toml::Value| call.get("pool").map_or(String::new(), |pool| format!(" {}", pool["size"]));
        calls
            .map(|call| format!("{}{}", call.get("to").unwrap_or(call).as_str().unwrap(), size(call)))
            .collect::<Vec<_>>()
    };
    let machine = "spring.datasource.url=jdbc:mysql://dev/a\nspring.redis.host=dev\nremote.url=http://dev:82";
    assert_eq!(called(machine), ["dev-3306 10", "dev-6379", "stock"]);
    let pools = "spring.datasource.a.jdbc-url=jdbc:mysql://db/a\nspring.datasource.b.jdbc-url=jdbc:mysql://db/b\n";
    assert_eq!(called(&format!("{pools}spring.datasource.b.maximum-pool-size=3")), ["db 10", "db 3"]);
    assert_eq!(called(pools), ["db 20"]);
}

#[test]
fn a_list_in_the_environment_replaces_that_of_the_files() {
    let compose = "services: {shop: {image: a, environment: ['SPRING_CLOUD_GATEWAY_ROUTES_0_URI=http://new']}}";
    let routes = "spring.cloud.gateway.routes[0].uri=http://a\nspring.cloud.gateway.routes[0].filters[0]=Retry=2\n\
                  spring.cloud.gateway.routes[1].uri=http://b";
    let scenario = scenario_of(&[("compose.yml", compose), ("application.properties", &format!("{SHOP}{routes}"))]);
    assert_at(&scenario.parse().unwrap(), "config.services.shop.calls", "[{ to = 'new', timeout = 'none' }]");
    assert!(scenario.contains("replaces this list"), "{scenario}");
}

#[test]
fn the_file_of_a_profile_is_known_by_its_name() {
    let base = format!("{SHOP}spring.profiles.active=k8s");
    let profile = "stock-url=stock.shop.svc.cluster.local:80\n\n# remark\nlimit=3";
    let scenario = scenario_of(&[("application.properties", &base), ("application-k8s.properties", profile)]);
    assert_at(&scenario.parse().unwrap(), "config.services.shop.calls", "['stock-shop-svc-cluster-local']");
}

#[test]
fn a_file_of_go_zero_joins_the_container_of_its_folder_and_keeps_one_connection() {
    let compose = "services: {api: {build: ./api}, user: {build: ./user/rpc, scale: 3}}";
    let table = scenario_of(&[
        ("compose.yml", compose),
        ("api/etc/shop.yaml", "Name: shop-api\nPort: 80\nUserRpc: {Endpoints: ['user:81']}"),
        ("user/rpc/etc/user.yaml", "Name: user.rpc\nListenOn: :81"),
    ]);
    let calls = "[{ to = 'user', profile = 'go-zero', balancer = 'per-connection' }]";
    assert_at(&table.parse().unwrap(), "config.services.api.calls", calls);
    assert_at(&table.parse().unwrap(), "config.services.user.profile", "'go-zero'");
}

#[test]
fn the_gateway_for_spring_mvc_holds_threads() {
    let table = table_of(&[
        "spring.application.name: edge\nspring.cloud.gateway.mvc.routes: [{uri: 'lb://a', filters: [Retry=3]}]",
    ]);
    assert_at(&table, "config.services.edge.profile", "'tomcat'");
    assert_at(&table, "config.services.edge.blocking", "");
    assert_eq!(table["config"]["services"]["edge"]["calls"][0]["retries"].as_integer(), Some(2));
}

#[test]
fn a_client_of_a_registry_and_a_config_server_is_neither() {
    let compose =
        "services: {shop: {image: a, environment: ['EUREKA_SERVER_ADDRESS=http://eureka']}, db: {image: mysql}}";
    let table = scenario_of(&[
        ("compose.yml", compose),
        ("shop/src/main/resources/application.properties", &format!("{SHOP}spring.config.import=configserver:")),
        ("config/application.properties", "spring.datasource.url=jdbc:mysql://db/all"),
    ]);
    assert_eq!(
        table.parse::<toml::Table>().unwrap()["config"]["services"]["shop"]["calls"][0]["to"].as_str(),
        Some("db")
    );
}

#[test]
fn a_mounted_file_of_spring_has_the_profile_of_its_name_in_the_container() {
    for (mount, workers) in
        [("application-prod.yml:/config/application.yml", "7"), ("application-prod.yml:/application-eu.yml", "5")]
    {
        let table = scenario_of(&[
            ("compose.yml", &format!("services: {{shop: {{image: a, volumes: ['./deploy/{mount}']}}}}")),
            ("shop/application.properties", &format!("{SHOP}server.tomcat.threads.max=5")),
            ("deploy/application-prod.yml", "server.tomcat.threads.max: 7"),
        ]);
        assert_at(&table.parse().unwrap(), "config.services.shop.workers", workers);
    }
}

#[test]
fn all_containers_of_one_program_have_its_files() {
    let compose =
        "services: {shop: {build: ./shop}, two: {build: ./shop}, other: {build: {context: ./shop, target: b}}}";
    let spring = ("shop/application.properties", &*format!("{SHOP}spring.redis.host=cache"));
    for file in [spring, ("shop/etc/shop.yaml", "Name: shop\nPort: 80\nRedis: {Host: cache}")] {
        let table: toml::Table = scenario_of(&[("compose.yml", compose), file]).parse().unwrap();
        let calls = |name: &str| table["config"]["services"][name].get("calls");
        assert!(calls("shop").is_some() && calls("two") == calls("shop") && calls("other").is_none(), "{table}");
    }
}

#[test]
fn a_mounted_file_of_go_zero_replaces_that_of_its_module() {
    let file = |millis| format!("Name: shop\nPort: 80\nStock: {{Target: 'dns:///stock:1', Timeout: {millis}}}");
    let compose = "services: {shop: {image: a, volumes: ['./prod.yaml:/etc/shop.yaml']}}";
    let table = scenario_of(&[("compose.yml", compose), ("etc/shop.yaml", &file(500)), ("prod.yaml", &file(900))]);
    assert_at(
        &table.parse().unwrap(),
        "config.services.shop.calls",
        "[{ to = 'stock', profile = 'go-zero', timeout = '900ms' }]",
    );
}

#[test]
fn only_the_exceptions_that_a_client_throws_are_retried() {
    let feign = format!(
        "{SHOP}feign.client.config.stock.url=http://stock\nresilience4j.retry.instances.stock.retry-exceptions="
    );
    assert_brings(
        &feign,
        &[("java.io.IOException", "retries = 0"), ("feign.RetryableException", r#"["refused", "reset", "timeout"]"#)],
    );
    let limited = "java.util.concurrent.TimeoutException\nresilience4j.timelimiter.instances.stock.timeout-duration=2s";
    assert_brings(&feign, &[(limited, r#"retry_on = ["timeout"]"#)]);
    let no_timeout = r#"retry_on = ["refused", "reset", "overloaded", "error"]"#;
    let cases = [
        ("  filters: [Retry=2, CircuitBreaker=c]", no_timeout),
        ("  filters: [{name: Retry, args: {exceptions: java.io.IOException}}]", no_timeout),
        ("  metadata: {response-timeout: 2s}", "not understood"),
    ];
    assert_brings("spring.cloud.gateway.routes:\n- uri: lb://a\n", &cases);
}

#[test]
fn nginx_does_not_retry_the_answer_with_which_go_zero_ends_a_request() {
    let compose = "services: {edge: {image: nginx}, shop: {image: a, scale: 3}}";
    let table =
        table_of(&[compose, "Name: shop\nPort: 80\nTimeout: 500", "server { location / { proxy_pass http://shop; } }"]);
    assert_eq!(
        table["config"]["services"]["edge"]["calls"][0]["retry_on"],
        toml::Value::from(vec!["refused", "reset"])
    );
}

#[test]
fn numbered_containers_of_one_application_are_its_instances() {
    let compose = "services: {shop-1: {build: ./shop, ports: [80]}, shop-2: {build: ./shop, ports: [80]}, \
                   a: {image: mysql, ports: ['3307:3306']}, b: {image: mysql, ports: ['3308:3306']}}";
    let file = format!("{SHOP}spring.kafka.consumer.group-id=g\nspring.datasource.url=jdbc:mysql://localhost:3308/x");
    let table = scenario_of(&[("compose.yml", compose), ("shop/application.properties", &file)]).parse().unwrap();
    assert_at(&table, "config.services.shop.instances", "2");
    assert_at(&table, "config.services.shop.profile", "'tomcat'");
    assert_eq!(table["config"]["services"]["shop"]["calls"][0]["to"].as_str(), Some("b"));
}

/// The values are those that Spring Boot 3.3 has with such files.
#[test]
fn files_count_in_the_order_of_spring_boot() {
    let threads = |count| format!("server.tomcat.threads.max: {count}");
    let client = format!("{SHOP}spring.profiles.active=eu\nspring.config.import=configserver:\n{}", threads(11));
    for (others, workers) in [
        (vec![("repo/shop.yml", 13)], "13"),
        (vec![("repo/shop.yml", 13), ("a/src/main/resources/application-eu.yml", 12)], "12"),
        (vec![("a/src/main/resources/config/application.yml", 33)], "33"),
    ] {
        let texts: Vec<_> = others.iter().map(|(name, count)| (*name, threads(*count))).collect();
        let mut files = vec![("a/src/main/resources/application.properties", &*client)];
        files.extend(texts.iter().map(|(name, text)| (*name, &**text)));
        assert_at(&scenario_of(&files).parse().unwrap(), "config.services.shop.workers", workers);
    }
}

#[test]
fn what_only_an_idle_consumer_calls_is_not_said_to_lack_a_caller() {
    let calls = "spring.kafka.consumer.group-id=a\na.url=http://a:80\nb.url=http://b:80";
    let scenario = imported("application.properties", &format!("{SHOP}{calls}"));
    assert!(scenario.contains("Only programs that get no request call these"), "{scenario}");
    assert!(scenario.contains("A guess: it only reads messages") && !scenario.contains("No file names"), "{scenario}");
}

#[test]
fn the_gateway_for_spring_mvc_has_no_response_timeout() {
    let route = "spring.cloud.gateway.mvc.routes: [{id: a, uri: 'http://a', metadata: {response-timeout: 200}}]";
    let scenario = imported("application.yml", route);
    assert!(!scenario.contains("200ms") && scenario.contains("only the gateway for WebFlux"), "{scenario}");
}

#[test]
fn the_command_chooses_among_the_files_of_go_zero() {
    let file = |store| format!("Name: shop\nPort: 80\nRedis: {{Host: '{store}:6379'}}");
    let compose = "services: {shop: {image: a, command: -f etc/b.yaml}}";
    let scenario = scenario_of(&[("compose.yml", compose), ("etc/a.yaml", &file("a")), ("etc/b.yaml", &file("b"))]);
    assert!(scenario.contains(r#"to = "b""#) && !scenario.contains(r#"to = "a""#), "{scenario}");
}

#[test]
fn options_count_where_java_and_a_shell_take_them() {
    for (command, workers) in [
        (r#"sh -c "java -jar a.jar --server.tomcat.threads.max=7""#, "7"),
        ("java -jar -Dserver.tomcat.threads.max=7 a.jar", "7"),
        ("java -jar a.jar -Dserver.tomcat.threads.max=7", ""),
    ] {
        let compose = format!("services: {{shop: {{image: a, command: '{command}'}}}}");
        let scenario = scenario_of(&[("compose.yml", &compose), ("application.properties", SHOP)]);
        assert_at(&scenario.parse().unwrap(), "config.services.shop.workers", workers);
    }
}

#[test]
fn mounted_parameters_of_nginx_replace_the_stock_ones() {
    let compose = "services: {edge: {image: nginx, volumes: ['./a.conf:/etc/nginx/a.conf', './proxy_params:/etc/nginx/proxy_params']}}";
    let site = "server { location / { proxy_pass http://a; include proxy_params; } }";
    let scenario =
        scenario_of(&[("compose.yml", compose), ("a.conf", site), ("proxy_params", "proxy_read_timeout 7s;")]);
    assert!(scenario.contains(r#"timeout = "7s""#) && !scenario.contains("60s\" }"), "{scenario}");
}

#[test]
fn a_variable_that_is_only_passed_on_changes_nothing() {
    let compose = "services: {shop: {image: a, environment: [THREADS]}}";
    let file = format!(
        "{SHOP}server.tomcat.threads.max=${{THREADS:7}}\nspring.cloud.discovery.client.simple.instances.a[0].uri=b"
    );
    let scenario = scenario_of(&[("compose.yml", compose), ("application.properties", &file)]);
    assert_at(&scenario.parse().unwrap(), "config.services.shop.workers", "7");
    assert!(scenario.contains("Spring spring.cloud.discovery"), "{scenario}");
}

#[test]
fn what_chooses_instances_is_reported_within_harmless_sections() {
    let cases = [
        ("eureka.instance.leaseExpirationDurationInSeconds=5", "the registry is left out"),
        ("spring.cloud.nacos.discovery.weight=5", "the registry is left out"),
        ("management.endpoint.health.group.readiness.include=readinessState,db", "when a dependency does"),
    ];
    assert_brings(SHOP, &cases);
}

#[test]
fn hikari_replaces_a_lifetime_that_is_too_short() {
    let source = format!("{SHOP}spring.datasource.url=jdbc:mysql://db/a\nspring.datasource.hikari.max-lifetime=");
    for (millis, lifetime) in [("1800", Some("1800s")), ("45000", Some("45s")), ("0", None)] {
        let table = table_of(&[&format!("{source}{millis}")]);
        let pool = &table["config"]["services"]["shop"]["calls"][0]["pool"];
        assert_eq!(pool.get("lifetime").and_then(toml::Value::as_str), lifetime, "{pool}");
    }
}

#[test]
fn a_local_store_is_the_container_that_speaks_its_protocol() {
    let compose = "services: {shop: {image: a}, events: {image: redpandadata/redpanda, ports: ['19092:19092']}}";
    let table = table_of(&[compose, &format!("{SHOP}spring.kafka.bootstrap-servers=localhost:19092")]);
    assert_at(&table, "config.services.shop.calls", "['events']");
}

#[test]
fn a_container_reads_only_the_file_that_it_starts_with() {
    let main = |to| format!("events {{}}\nhttp {{ server {{ location / {{ proxy_pass http://{to}; }} }} }}");
    let service = |store| format!("Name: {store}-api\nPort: 80\nRedis:\n  Host: {store}:6379");
    for (container, files, called) in [
        ("image: nginx", [("nginx.conf", main("a")), ("dev.conf", main("b"))], "a"),
        (
            "image: nginx, command: nginx -c /etc/nginx/dev.conf",
            [("nginx.conf", main("a")), ("dev.conf", main("b"))],
            "b",
        ),
        (
            "image: nginx, command: 'sh -c \"rm -f /tmp/pid; nginx\"'",
            [("nginx.conf", main("a")), ("dev.conf", main("b"))],
            "a",
        ),
        ("image: a, command: -f b.yaml", [("a.yaml", service("a")), ("b.yaml", service("b"))], "b"),
    ] {
        let mut importer = Importer::new(None);
        let stores = "a: {image: redis}, b: {image: redis}";
        importer
            .add("compose.yml", &format!("services: {{it: {{{container}, volumes: [./x:/etc/nginx]}}, {stores}}}"))
            .unwrap();
        let beside = |path: &str| match path.strip_prefix("./x/")? {
            "" => Some(format!("{}\n{}", files[0].0, files[1].0)),
            name => Some(files.iter().find(|file| file.0 == name)?.1.clone()),
        };
        let table: toml::Table = importer.finish(&beside).unwrap().parse().unwrap();
        let calls = table["config"]["services"]["it"]["calls"].as_array().unwrap();
        assert!(calls.len() == 1 && calls[0]["to"].as_str() == Some(called), "{table}");
    }
}

#[test]
fn the_gateway_takes_the_keys_of_maps_as_they_are_spelt() {
    let route = "spring.cloud.gateway.routes[0]";
    let base = format!("{SHOP}{route}.uri=http://a\n{route}.filters[0]=CircuitBreaker=a-cb\n");
    let cases = [
        ("resilience4j.timelimiter.instances.a-cb.timeoutDuration=7s", r#"timeout = "7s""#),
        ("resilience4j.timelimiter.instances.aCb.timeoutDuration=7s", "another spelling"),
        (&format!("{route}.metadata.responseTimeout=300"), "another spelling"),
    ];
    assert_brings(&base, &cases);
}

/// The expected values are what Resilience4j 2.2 and Feign 13 did with a server that hangs.
#[test]
fn a_timeout_is_retried_only_if_its_exception_is_named() {
    for (read, class, is_retried) in [
        (9000, "feign.RetryableException", false),
        (9000, "java.util.concurrent.TimeoutException", true),
        (500, "feign.RetryableException", true),
        (500, "java.util.concurrent.TimeoutException", false),
    ] {
        let settings = format!(
            "feign.client.config.pay.readTimeout={read}\nresilience4j.timelimiter.instances.pay.timeoutDuration=1s\n\
             resilience4j.retry.instances.pay.retryExceptions={class}"
        );
        let call = table_of(&[&format!("{SHOP}{settings}")])["config"]["services"]["shop"]["calls"].to_string();
        assert_eq!(call.contains(r#""timeout""#), is_retried, "{read} {class}: {call}");
    }
}

#[test]
fn machines_with_different_numbers_are_different_services() {
    let with_store =
        |name, host| format!("spring.application.name={name}\nspring.datasource.url=jdbc:mysql://{host}/a");
    for (host, services) in [("10.0.0.1", 3), ("10.0.0.2", 4)] {
        let table = table_of(&[&with_store("shop", "10.0.0.1"), &with_store("stock", host)]);
        assert_eq!(table["config"]["services"].as_table().unwrap().len(), services, "{table}");
    }
    let table = table_of(&["Name: shop\nPort: 80\nA: {Target: 'k8s://a/rpc:1'}\nB: {Target: 'k8s://b/rpc:1'}"]);
    assert_eq!(table["config"]["services"]["shop"]["calls"].as_array().unwrap().len(), 2, "{table}");
    let regions = "east.stock.base-url=http://10.0.0.1\nwest.stock.base-url=http://10.0.0.2";
    assert_brings(SHOP, &[("feign.client.config.crm.url=http://10.0.0.1:8080", r#"to = "crm""#), (regions, "stock-2")]);
}

#[test]
fn a_machine_has_a_service_at_each_port() {
    let clients = "feign.client.config.a.url=http://box\nfeign.client.config.b.url=http://box:9000";
    assert_brings(SHOP, &[(clients, r#"to = "box-80""#), (clients, r#"to = "box-9000""#)]);
}

#[test]
fn a_default_in_place_of_an_empty_variable_is_reported() {
    let compose = "services: {shop: {image: a, environment: {THREADS: ''}}}";
    let own = format!("{SHOP}server.tomcat.threads.max=${{THREADS:7}}");
    assert!(
        scenario_of(&[("compose.yml", compose), ("application.properties", &own)]).contains("its default applies here")
    );
}

/// The expected waits are those of Resilience4j 2.2 under Spring Boot 3.3.
#[test]
fn a_backoff_is_worked_out_where_its_wait_is_set() {
    let base = "ex: {waitDuration: 1s, enableExponentialBackoff: true, exponentialBackoffMultiplier: 2, exponentialMaxWaitDuration: 3s}";
    for (own, first, most) in [
        ("enableExponentialBackoff: true, exponentialBackoffMultiplier: 2", "500ms", "500ms"),
        ("baseConfig: ex, enableExponentialBackoff: false", "1s", "3s"),
        ("baseConfig: ex, exponentialMaxWaitDuration: 10s", "1s", "3s"),
        ("baseConfig: ex, waitDuration: 100ms", "100ms", "3s"),
    ] {
        let text =
            format!("pay.url: http://pay\nresilience4j.retry: {{configs: {{{base}}}, instances: {{pay: {{{own}}}}}}}");
        let scenario = imported("application.yml", &text);
        assert!(scenario.contains(&format!(r#"first = "{first}", most = "{most}""#)), "{own}: {scenario}");
    }
}

#[test]
fn a_client_of_spring_wraps_the_failures_of_connections() {
    let retry = "pay.url=http://pay\nresilience4j.retry.instances.pay.retryExceptions=java.io.IOException";
    let usual = ",org.springframework.web.client.HttpServerErrorException,java.util.concurrent.TimeoutException";
    let cases = [(retry, "here your client throws them"), (&format!("{retry}{usual}"), r#"["overloaded", "error"]"#)];
    assert_brings(SHOP, &cases);
}

#[test]
fn the_jvm_reads_its_variables_in_its_own_order() {
    let threads = |count| format!("-Dserver.tomcat.threads.max={count}");
    let variables = format!("JDK_JAVA_OPTIONS: {}, JAVA_TOOL_OPTIONS: {}", threads(40), threads(20));
    let table = table_of(&[&format!("services: {{shop: {{image: a, environment: {{{variables}}}}}}}"), SHOP]);
    assert_at(&table, "config.services.shop.workers", "40");
}

#[test]
fn a_key_is_read_word_by_word() {
    let cases = [
        ("loan-origination.url=http://loans", "['loans']"),
        ("app.licenseService.url=http://permits", "['permits']"),
        ("doctor.client.url=http://localhost:9001", "['doctor']"),
        ("app.redirectUri=http://web", ""),
        ("api.license.url=http://localhost:9001", ""),
    ];
    for (setting, calls) in cases {
        assert_at(&table_of(&[&format!("{SHOP}{setting}")]), "config.services.shop.calls", calls);
    }
}

#[test]
fn a_client_says_which_files_of_a_config_server_it_gets() {
    let threads = |count| format!("server.tomcat.threads.max={count}");
    let served = [("shop", threads(2)), ("shop-prod", threads(3)), ("common", threads(4))];
    for (setting, workers) in
        [("label=main", "2"), ("enabled=false", "1"), ("profile=prod", "3"), ("name=shop,common", "4")]
    {
        let own = format!("{SHOP}spring.config.import=configserver:\n{}\nspring.cloud.config.{setting}", threads(1));
        let served = served.each_ref().map(|(name, text)| (format!("repo/{name}.properties"), text));
        let mut files = vec![("shop/application.properties", &*own)];
        files.extend(served.iter().map(|(name, text)| (name.as_str(), text.as_str())));
        assert_at(&scenario_of(&files).parse().unwrap(), "config.services.shop.workers", workers);
    }
}

#[test]
fn a_config_server_without_its_files_is_named() {
    let scenario = imported("application.properties", &format!("{SHOP}spring.config.import=configserver:"));
    assert!(scenario.contains("These name a config server"), "{scenario}");
}

#[test]
fn a_second_container_has_all_the_files_that_it_mounts() {
    let mounts =
        "volumes: ['./application.yml:/config/application.yml', './application-a.yml:/config/application-a.yml']";
    let compose = format!("services: {{shop: &it {{image: a, {mounts}}}, canary: *it}}");
    let common = "spring:\n  application: {name: shop}\nserver.tomcat.threads.max: 7";
    let scenario =
        scenario_of(&[("compose.yml", &compose), ("application.yml", common), ("application-a.yml", "a: b")]);
    assert_at(&scenario.parse().unwrap(), "config.services.canary.workers", "7");
}

#[test]
fn a_default_of_feign_takes_no_retries_from_another_client() {
    let base = format!("{SHOP}feign.client.config.default.loggerLevel=basic\npay.base-url=http://pay\n");
    let retry =
        "resilience4j.retry.instances.pay.retryExceptions=org.springframework.web.client.ResourceAccessException";
    assert_brings(&base, &[(retry, "retries = 2")]);
}

#[test]
fn limits_that_resilience4j_applies_to_each_attempt_are_named() {
    let base = format!("{SHOP}pay.url=http://pay\nresilience4j.bulkhead.instances.pay.maxConcurrentCalls=9\n");
    let cases = [
        ("resilience4j.retry.instances.pay.maxAttempts=2", "between attempts"),
        ("resilience4j.circuitbreaker.instances.pay.slidingWindowSize=9", "the breaker opens later"),
    ];
    assert_brings(&base, &cases);
}

#[test]
fn r2dbc_has_a_pool_and_an_own_exception_is_retried() {
    let own = "feign.client.config.pay.readTimeout=9\nresilience4j.retry.instances.pay.retryExceptions=com.acme.Busy";
    let cases =
        [("spring.r2dbc.url=r2dbc:postgresql://db/a", r#"pool = { size = 10, wait = "none" }"#), (own, "retries = 2")];
    assert_brings(SHOP, &cases);
}

#[test]
fn the_defaults_of_feign_hold_for_an_address_that_only_the_container_has() {
    let compose = "services: {shop: {image: a/shop, environment: {PAY_URL: 'http://pay', DB_HOST: db}}, pay: {image: a/pay}, \
                   db: {image: postgres}}";
    let spring = format!("{SHOP}feign.client.config.default.read-timeout=300");
    let table = scenario_of(&[("compose.yml", compose), ("application.properties", &spring)]).parse().unwrap();
    assert_at(&table, "config.services.shop.calls", "[{ to = 'pay', timeout = '300ms' }, 'db']");
}

/// Spring Cloud 2023.0.3 ended such a call after 1 s.
#[test]
fn feign_keeps_its_time_limiter_beside_one_with_the_name_of_the_service() {
    let base = format!("{SHOP}stock.url=http://stock\nresilience4j.timelimiter.instances.stock.timeout-duration=10s\n");
    let breaker = "spring.cloud.openfeign.circuitbreaker.enabled=true\n";
    assert_brings(&base, &[(breaker, r#"timeout = "1s""#)]);
    assert_brings(
        &(base + breaker),
        &[("spring.cloud.openfeign.circuitbreaker.group.enabled=true", r#"timeout = "10s""#)],
    );
}

#[test]
fn a_data_source_may_have_any_prefix() {
    let url = "url=jdbc:postgresql://db/x?socketTimeout=30";
    let expected = r#"to = "db", timeout = "30s", pool = { size = 10"#;
    assert_brings(
        SHOP,
        &[(&format!("app.datasource.{url}"), expected), (&format!("spring.second.jdbc-{url}"), expected)],
    );
    assert!(!imported("file", &format!("{SHOP}spring.flyway.{url}")).contains(expected));
    for helper in ["db", "app.datasource"] {
        let scenario = imported("file", &format!("{SHOP}{helper}.{url}\nspring.datasource.url=${{{helper}.url}}"));
        assert!(scenario.matches("to = \"db\"").count() == 1 && scenario.contains(expected), "{scenario}");
    }
}

#[test]
fn only_a_rate_limiter_does_without_the_redis_of_a_gateway() {
    let gateway = format!("{SHOP}spring.data.redis.host=redis\nspring.cloud.gateway.routes[0].uri=http://stock\n");
    assert_brings(&gateway, &[("spring.cloud.gateway.default-filters[0].name=RequestRateLimiter", "optional = true")]);
}

#[test]
fn r2dbc_replaces_the_data_source() {
    let both = format!("{SHOP}spring.r2dbc.url=r2dbc:postgresql://db/x\nspring.datasource.url=jdbc:postgresql://db/x");
    assert_eq!(imported("file", &both).matches("to = \"db\"").count(), 1);
}

#[test]
fn each_attempt_of_a_program_is_a_whole_call_to_its_sidecar() {
    use super::manifests::{object, workload};
    let scenario = |settings: &str, retries: &str| {
        let rule =
            format!("hosts: [stock], http: [{{route: [{{destination: {{host: stock}}}}], retries: {{{retries}}}}}]");
        let manifests = workload("shop", "") + &workload("stock", "") + &object("VirtualService", "it", &rule);
        let spring = format!("{SHOP}stock.url=http://stock\nfeign.client.config.stock.read-timeout=500\n{settings}");
        scenario_of(&[("shop.yaml", &manifests), ("application.properties", &spring)]).replace("\n# ", " ")
    };
    let own = "resilience4j.retry.instances.stock.max-attempts=3";
    assert!(scenario("", "attempts: 3, retryOn: 5xx").contains(r#"total_timeout = "500ms", retries = 3"#));
    assert!(scenario(own, "attempts: 0").contains(r#"retries = 2, retry_on = ["refused", "reset", "timeout""#));
    assert!(scenario(own, "attempts: 3").contains("multiplies the load on: stock"));
}

#[test]
fn a_setting_decides_what_its_variable_and_its_list_mean() {
    let compose = "services: {shop: {image: a/shop, environment: {AUTH_URL: 'http://auth'}}, auth: {image: a/auth}, \
                   kafka1: {image: kafka}, kafka2: {image: kafka}}";
    let calls = |settings: &str| {
        let table: toml::Table =
            scenario_of(&[("compose.yml", compose), ("application.properties", &format!("{SHOP}{settings}"))])
                .parse()
                .unwrap();
        table["config"]["services"]["shop"].to_string()
    };
    assert!(!calls("spring.security.oauth2.resourceserver.jwt.issuer-uri=${AUTH_URL}/realm").contains("auth"));
    let compose = compose.replace("AUTH_URL: 'http://auth'", "").replace("auth: {image: a/auth}, ", "");
    let spring = format!("{SHOP}spring.kafka.bootstrap-servers=kafka1:9092,kafka2:9092");
    let table = scenario_of(&[("compose.yml", &compose), ("application.properties", &spring)]).parse().unwrap();
    assert_at(&table, "config.services.shop.calls", "[{ one_of = { kafka1 = 1, kafka2 = 1 } }]");
}

#[test]
fn an_instance_called_default_is_no_default() {
    let base = format!("{SHOP}stock.url=http://stock\nfeign.circuitbreaker.enabled=true\n");
    let limiter =
        |kind| imported("file", &format!("{base}resilience4j.timelimiter.{kind}.default.timeout-duration=10s"));
    assert!(limiter("configs").contains(r#"timeout = "10s""#) && limiter("instances").contains(r#"timeout = "1s""#));
}

/// The binder of Spring Boot 3.3.5 takes these spellings, and leaves the last.
#[test]
fn a_variable_counts_if_spring_binds_it() {
    let spring =
        format!("{SHOP}spring.datasource.url=jdbc:postgresql://db/x\nserver.tomcat.threads.max=${{THREADS:9}}");
    for (ending, size) in [("MAXIMUM_POOL_SIZE", 66), ("MAXIMUMPOOLSIZE", 66), ("MAXIMUM_POOLSIZE", 10)] {
        let compose =
            format!("services: {{shop: {{image: a, environment: [SPRING_DATASOURCE_HIKARI_{ending}=66, THREADS=4]}}}}");
        let scenario = scenario_of(&[("compose.yml", &compose), ("application.properties", &spring)]);
        assert!(scenario.contains(&format!("size = {size},")), "{scenario}");
        assert_eq!(scenario.contains("Ignored"), size == 10, "{scenario}");
    }
}

#[test]
fn an_overridden_address_is_no_call() {
    let compose = "services: {shop: {image: a/shop, command: '--spring.datasource.url=jdbc:postgresql://new/x', \
                   environment: {SPRING_DATASOURCE_URL: 'jdbc:postgresql://old/x'}}, old: {image: postgres}, new: {image: postgres}}";
    assert!(imported("compose.yml", compose).contains("No request reaches these: old."));
}

#[test]
fn a_route_to_one_of_two_like_containers_keeps_them_apart() {
    let compose = "services: {shop1: {build: shop}, shop2: {build: shop}, lb: {image: nginx}}";
    let nginx = "upstream all { server shop1; server shop2 down; }\nserver { location / { proxy_pass http://all; } }";
    let table = scenario_of(&[("compose.yml", compose), ("shop/application.properties", SHOP), ("nginx.conf", nginx)]);
    assert!(table.contains(r#"to = "shop1""#), "{table}");
}

#[test]
fn a_variable_may_have_an_index_in_brackets() {
    let compose = "services: {edge: {image: a, environment: ['SPRING_CLOUD_GATEWAY_ROUTES[0]_URI=http://stock', \
                   'SPRING_CLOUD_GATEWAY_ROUTES[0]_FILTERS[0]=Retry=3']}, stock: {image: b}}";
    assert!(imported("compose.yml", compose).contains("retries = 3"));
}

#[test]
fn go_zero_has_one_pool_for_a_data_source() {
    let source = "'a@tcp(db:3306)/x'";
    let scenario = imported("file", &format!("Name: shop\nListenOn: :80\nDataSource: {source}\nReadSource: {source}"));
    assert!(scenario.contains("size = 64"), "{scenario}");
}

#[test]
fn a_server_that_checks_tokens_or_runs_h2_is_called() {
    assert_brings(
        SHOP,
        &[
            ("jwt.validation-url=http://auth/check", r#"["auth"]"#),
            ("spring.datasource.url=jdbc:h2:tcp://db/x", r#"to = "db""#),
        ],
    );
}

#[test]
fn properties_need_no_sign_of_equality() {
    for separator in [":", " "] {
        let scenario = imported("application.properties", &format!("server.tomcat.threads.max{separator}33"));
        assert!(scenario.contains("= 33"), "{scenario}");
    }
}

#[test]
fn files_for_other_environments_are_not_merged() {
    let threads = |count| format!("{SHOP}server.tomcat.threads.max={count}\n");
    for (used, other) in [
        ("shop/src/main/resources/application.properties", "shop/src/main/resources/sample/application.properties"),
        ("shop/src/main/resources/application.properties", "shop/src/main/resources/application.example.properties"),
        ("shop/src/main/resources-prod/application.properties", "shop/src/main/resources-local/application.properties"),
        ("config/prod/shop.properties", "config/staging/shop.properties"),
    ] {
        let scenario = scenario_of(&[(used, &threads(40)), (other, &threads(2))]);
        assert_at(&scenario.parse().unwrap(), "config.services.shop.workers", "40");
        assert!(scenario.contains(other), "{scenario}");
    }
    let compose = "services: {nginx: {build: ./nginx}, a: {image: a}, b: {image: a}}";
    let nginx = |to| format!("events {{}}\nhttp {{ server {{ location / {{ proxy_pass http://{to}; }} }} }}");
    for other in ["nginx/nginx.dev.conf", "nginx/ssl.conf"] {
        let scenario =
            scenario_of(&[("compose.yml", compose), (other, &nginx("b")), ("nginx/nginx.conf", &nginx("a"))]);
        assert_at(&scenario.parse().unwrap(), "config.services.nginx.calls", "[{ to = 'a', timeout = '60s' }]");
        assert!(scenario.contains(&format!("{other} beside")), "{scenario}");
    }
}

#[test]
fn a_client_that_is_switched_off_makes_no_call() {
    let client = |flag| format!("{SHOP}ads.enabled={flag}\nads.url=http://ads\n");
    assert_at(&table_of(&[&client(true)]), "config.services.shop.calls", "['ads']");
    assert_at(&table_of(&[&client(false)]), "config.services.shop.calls", "");
}

#[test]
fn all_containers_of_a_program_get_its_files() {
    let threads = format!("{SHOP}server.tomcat.threads.max=40\n");
    for (services, file) in [
        ("one: {build: ./shop, image: it}, two: {image: it}", "shop/"),
        ("one: {build: ./shop, image: 'acme/it:1'}, two: {image: 'acme/it:2'}", "shop/"),
        ("one: {build: ./shop, command: serve}, two: {build: ./shop, command: report}", "shop/"),
        ("one: {build: .}, two: {build: .}, ui: {build: {dockerfile: ui.Dockerfile}}", ""),
        ("one: {build: &it {context: .., dockerfile: docker/Dockerfile}}, two: {build: *it}", ""),
    ] {
        let file = format!("{file}src/main/resources/application.properties");
        let scenario = scenario_of(&[("compose.yml", &format!("services: {{{services}}}")), (&file, &threads)]);
        assert_eq!(scenario.matches("= 40\n").count(), 2, "{scenario}");
        assert_at(&scenario.parse().unwrap(), "config.services.shop", "");
    }
}

#[test]
fn a_container_runs_the_module_that_it_is_built_from() {
    let threads = |count| format!("{SHOP}server.tomcat.threads.max={count}\n");
    for other in ["new/src/it/resources", "new/deploy/eu", "shop/src/main/resources"] {
        let scenario = scenario_of(&[
            ("compose.yml", "services: {shop: {build: ./new}}"),
            (&format!("{other}/application.properties"), &threads(2)),
            ("new/src/main/resources/application.properties", &threads(40)),
        ]);
        let table: toml::Table = scenario.parse().unwrap();
        assert_at(&table, "config.services.shop.workers", "40");
        assert_eq!(table["config"]["services"].as_table().unwrap().len(), 1, "{scenario}");
    }
}

#[test]
fn a_container_completes_the_settings_of_spring() {
    let scenario = |container: &str, settings: &str| {
        let others = "mongo1: {image: mongo}, mongo2: {image: mongo}, pay: {image: a, ports: ['8082:80']}";
        let compose = format!("services: {{shop: {{image: a, {container}}}, {others}}}");
        scenario_of(&[("compose.yml", &compose), ("application.properties", &format!("{SHOP}{settings}"))])
    };
    let unset = scenario("environment: ['SERVER_TOMCAT_THREADS_MAX=${THREADS}']", "");
    assert!(unset.contains("threads.max (its variable has no value"), "{unset}");
    let replicas = scenario("depends_on: [mongo1, mongo2]", "spring.data.mongodb.uri=mongodb://mongo1,mongo2/a");
    assert!(replicas.contains("No request reaches these: mongo2."), "{replicas}");
    for settings in ["base=${ONE}/a\njwt.issuer-uri=${base}", "cors.origins=${ONE}", "swagger.one=http://localhost"] {
        let variable = if settings.contains("swagger") { "SWAGGER_ONE" } else { "ONE" };
        let scenario = scenario(&format!("environment: ['{variable}=http://pay']"), settings);
        assert_at(&scenario.parse().unwrap(), "config.services.shop.calls", "");
    }
    let published = scenario("", "spring.cloud.gateway.routes[0].uri=http://localhost:8082");
    assert!(published.contains(r#"to = "pay""#), "{published}");
}

#[test]
fn a_library_is_no_service_and_an_empty_address_no_call() {
    let scenario = scenario_of(&[
        ("compose.yml", "services: {shop: {build: ./shop}, stock: {image: a}}"),
        ("shop/src/main/resources/application.properties", &format!("{SHOP}spring.profiles.include=db\nstock.url=")),
        ("common/src/main/resources/application-db.properties", "spring.datasource.url=jdbc:mysql://main/a"),
    ]);
    let table: toml::Table = scenario.parse().unwrap();
    assert_at(&table, "config.services.common", "");
    let calls = table["config"]["services"]["shop"]["calls"].to_string();
    assert!(calls.contains("main") && !calls.contains("stock"), "{scenario}");
}

#[test]
fn the_endpoints_of_a_client_are_instances() {
    let scenario = scenario_of(&[
        ("compose.yml", "services: {api: {build: ./api}, user1: {build: ./user}, user2: {build: ./user}}"),
        ("api/etc/api.yaml", "Name: api\nPort: 1\nUserRpc: {Endpoints: ['user1:2', 'user2:2']}"),
        ("user/etc/user.yaml", "Name: user.rpc\nListenOn: :2"),
    ]);
    assert_at(&scenario.parse().unwrap(), "config.services.user.instances", "2");
}

#[test]
fn the_address_of_a_front_on_this_machine_is_a_link() {
    let scenario = scenario_of(&[
        ("compose.yml", "services: {shop: {image: a}, web: {image: a, ports: ['3000:80']}}"),
        ("application.properties", &format!("{SHOP}stripe.success-url=http://localhost:3000/done")),
    ]);
    assert_at(&scenario.parse().unwrap(), "config.services.shop.calls", "");
}

#[test]
fn a_file_beside_the_sources_is_named() {
    let scenario = scenario_of(&[
        ("shop/src/main/resources/application.properties", SHOP),
        ("shop/config/application.properties", SHOP),
    ]);
    assert!(scenario.contains("Guessed to lie beside its jar"), "{scenario}");
}

#[test]
fn no_part_of_a_password_a_path_or_an_address_is_written() {
    let spring = "spring: {application: {name: shop}, data: {redis: {url: 'redis://hunter:hunter?a=hunter@cache'}}}\n\
                  tenants: {'hunter@example.com': {timeout: 3}}\n";
    let nginx = "http { server { location /hunter { proxy_pass http://unix:/run/shop.sock:/hunter; } } }";
    let spans = r#"[[{"traceId":"1","id":"1","name":"get","kind":"SERVER","timestamp":1,"duration":9,
        "localEndpoint":{"serviceName":"shop"}},{"traceId":"1","id":"2","parentId":"1","name":"get","kind":"CLIENT",
        "timestamp":2,"duration":5,"localEndpoint":{"serviceName":"shop"},
        "tags":{"db.system":"redis","peer.service":"redis://:hunter@cache:6379/0"}}]]"#;
    for (file, text) in [("application.yml", spring), ("nginx.conf", nginx), ("zipkin.json", spans)] {
        let scenario = super::imported(file, text);
        assert!(!scenario.contains("hunter"), "{scenario}");
    }
    let refusal =
        faultlab_import::Importer::new(None).add("a.json", r#"{"resourceSpans":[{"scopeSpans":["hunter"]}]}"#);
    assert!(!refusal.unwrap_err().message.contains("hunter"));
}
