//! Compose files: what names, images, variables and addresses tell.

use super::{assert_at, imported, services_of, table_of};
use faultlab_import::{Importer, Kind};

/// The line of one service.
fn line<'t>(scenario: &'t str, service: &str) -> &'t str {
    let starts = |line: &&str| line.split(" = ").next().is_some_and(|name| name.trim() == service);
    scenario.lines().find(starts).unwrap_or_else(|| panic!("no {service} in {scenario}"))
}

#[test]
fn images_are_known_under_all_their_names() {
    let text = "services:\n  db: {image: 'localhost:5000/bitnami/postgresql:15'}\n  cache: {image: redis}\n  \
                metrics: {image: 'oliver006/redis_exporter:v1'}\n  api-gateway: {build: ., links: [shop]}\n  redis: {build: .}\n  \
                shop: {image: 'acme/shop:redis-1'}\n";
    let text = imported("compose.yml", text);
    for (service, median) in [("db", "2ms"), ("cache", "200us"), ("redis", "200us"), ("shop", "5ms")] {
        assert!(line(&text, service).contains(&format!("median = \"{median}\"")), "{service}: {text}");
    }
    assert!(line(&text, "api-gateway").contains("blocking = false"), "{text}");
    assert!(text.contains("# Left out, no request waits for them: metrics."), "{text}");
}

#[test]
fn variables_have_their_values_or_defaults() {
    let settings = "# a comment\nTAG=8 # another\nexport HOST = 'db'\nLITERAL='$TAG'\nEMPTY=\nURL=\"http://${HOST}:80\"\nno line\n";
    let cases = [
        ("$TAG", Some(8)),
        ("$TAG$TAG", Some(88)),
        ("${TAG:-7}", Some(8)),
        ("${NONE:-${V-7}}", Some(7)),
        ("${EMPTY:-3}", Some(3)),
        ("${EMPTY-3}", None),
        ("${TAG:+5}", Some(5)),
        ("${NONE:+5}", None),
        ("${NONE:?must be set}", None),
        ("$$TAG", None),
        ("${OPEN", None),
        ("$LITERAL", None),
    ];
    let mut text = "services:\n  db: {image: postgres}\n".to_owned();
    for (place, (scale, _)) in cases.iter().enumerate() {
        text += &format!("  s{place}x: {{image: a, scale: \"{scale}\"}}\n");
    }
    text += "  written: {image: a, environment: [PLACE=$URL]}\n  passed: {image: a, environment: [URL]}\n";
    let mut importer = Importer::new(None);
    importer.add("compose.yml", &text).unwrap();
    let text = importer.finish(&|path| (path == ".env").then(|| settings.to_owned())).unwrap();
    for (place, (scale, expected)) in cases.into_iter().enumerate() {
        let line = line(&text, &format!("s{place}x"));
        let found = line.split_once("instances = ").map(|(_, rest)| rest.split(',').next().unwrap().parse().unwrap());
        assert_eq!(found, expected, "{scale}: {line}");
    }
    for service in ["written", "passed"] {
        assert!(line(&text, service).contains("calls = [\"db\"]"), "{text}");
    }
}

#[test]
fn only_hosts_are_hosts() {
    let cases = [
        ("environment: {DB_HOST: postgres}", "calls = [\"postgres\"]"),
        ("environment: {ORDERS: 'http://orders:8080/api'}", "calls = [\"orders\"]"),
        ("environment: {DATABASE_URL: 'postgres://postgres:secret@db/shop'}", "calls = [\"db\"]"),
        ("environment: {USER_SERVICE_ADDR: 'orders:80', DB_USER: db}", "calls = [\"orders\"]"),
        ("environment: {STORE: 'Host=db;Username=cart;Database=orders'}", "calls = [\"db\"]"),
        ("environment: {DSN: 'cart:1234@tcp(db:3306)/orders'}", "calls = [\"db\"]"),
        ("environment: {CATALOG_URL: 'http://site', LOG_URL: 'http://cart'}", "calls = [\"site\"]"),
        ("command: [serve, --host, db, --name, cart]", "calls = [\"db\"]"),
        ("environment: {PAYMENT_URL: 'https://orders.example.com/v1'}", ""),
        ("environment: {CART: 'http://cart/healthz', HEARTBEAT_URL: 'http://site', WAIT_HOSTS: 'db:5432'}", ""),
        ("environment: {FRONTEND_URL: 'http://site', CART_PUBLIC_URL: 'http://cart'}", ""),
        ("command: '--tracing-url http://cart'", ""),
        ("command: '--redis=cache:6379 --name=db'", "calls = [\"cache\"]"),
        ("environment: {POSTGRES_DB: orders, OTEL_SERVICE_NAME: cart, CORS_ORIGIN: 'http://site:80'}", ""),
    ];
    let mut text = "services:\n".to_owned();
    for service in ["postgres", "orders", "db", "cache", "cart", "site"] {
        text += &format!("  {service}: {{image: a}}\n");
    }
    for (place, (settings, _)) in cases.iter().enumerate() {
        text += &format!("  s{place}x: {{image: a, {settings}}}\n");
    }
    let text = imported("compose.yml", &text);
    for (place, (settings, calls)) in cases.into_iter().enumerate() {
        let line = line(&text, &format!("s{place}x"));
        assert!(line.contains(calls) && line.contains("calls") != calls.is_empty(), "{settings}: {line}");
    }
}

#[test]
fn a_proxy_calls_exactly_one_backend() {
    let text = "services:\n  edge: {image: kong, depends_on: [db, left, right]}\n  db: {image: postgres}\n  \
                left: {image: a, depends_on: [card-gateway]}\n  right: {image: a}\n  \
                card-gateway: {image: a, depends_on: [bank, fraud]}\n  bank: {image: a}\n  fraud: {image: a}\n";
    let table = table_of(&[text]);
    assert_at(&table, "config.services.edge.calls", r#"["db", { one_of = { left = 1, right = 1 } }]"#);
    assert_at(&table, "config.services.card-gateway.calls", r#"["bank", "fraud"]"#);
}

#[test]
fn no_call_goes_to_logs_load_or_jobs() {
    let text = "services:\n  web: {image: a, depends_on: [log, mail-worker, rabbitmq, stock]}\n  log: {image: acme/log}\n  \
                load: {build: ., environment: {HOST: 'http://web'}}\n  mail-worker: {image: a, depends_on: [rabbitmq]}\n  \
                cron: {image: a, depends_on: [stock]}\n  rabbitmq: {image: rabbitmq}\n  stock: {image: a}\n  other: {image: a}\n";
    let table = table_of(&[text]);
    assert_at(&table, "config.services.web.calls", r#"["rabbitmq", "stock"]"#);
    assert_at(&table, "config.services.rabbitmq.calls", r#"["mail-worker-queue"]"#);
    assert_at(&table, "config.queues.mail-worker-queue.consumer", r#""mail-worker""#);
    assert_at(&table, "workload.ask", "{ web = 1, other = 1 }");
    assert_at(&table, "config.services.load", "");
}

#[test]
fn jobs_are_known_by_their_command_or_by_having_no_port() {
    let text = "services:\n  shop: {image: a, ports: ['80:80'], depends_on: [redis, tasks]}\n  redis: {image: redis}\n  \
                tasks: {image: a, command: celery -A shop worker, depends_on: [redis]}\n  \
                indexer: {image: a, depends_on: [redis]}\n  admin: {image: a, expose: [80], command: gunicorn --workers 4}\n";
    let table = table_of(&[text]);
    assert_at(&table, "config.services.shop.calls", r#"["redis", "tasks-queue"]"#);
    assert_at(&table, "workload.ask", "{ shop = 1, admin = 1 }");
}

#[test]
fn what_only_a_job_calls_is_asked_by_clients() {
    let text = "services:\n  crawler-job: {image: a, depends_on: [shop]}\n  shop: {image: a, ports: ['80:80']}\n";
    assert_at(&table_of(&[text]), "workload.ask", "{ shop = 1 }");
}

#[test]
fn a_name_like_a_tools_drops_no_service() {
    let kept = [
        ("vault", "build: ./vault"),
        ("tempo", "image: acme/tempo"),
        ("temporal", "image: temporalio/server"),
        ("consulting", "image: acme/consulting"),
        ("pdf-exporter", "image: acme/pdf-exporter"),
        ("influencers", "image: acme/affluent"),
        ("prometheus-shop", "build: ."),
        ("logger", "build: ."),
    ];
    let tools = [("secrets", "image: hashicorp/vault"), ("traces", "image: grafana/tempo"), ("grafana", "build: .")];
    let mut text = "services:\n  web: {image: a, environment: {AUDIT_URL: 'http://logger'}}\n".to_owned();
    kept.iter().chain(&tools).for_each(|(name, settings)| text += &format!("  {name}: {{{settings}}}\n"));
    let table = table_of(&[&text]);
    let services = table["config"]["services"].as_table().unwrap();
    assert!(kept.iter().all(|(name, _)| services.contains_key(*name)), "{table}");
    assert_eq!(services.len(), kept.len() + 1, "{table}");
}

#[test]
fn a_list_of_all_addresses_is_not_called_by_all() {
    let text = "services:\n  web: {image: a, env_file: all.env}\n  cart: {image: a, env_file: all.env}\n  \
                stock: {image: a, env_file: all.env}\n  db: {image: postgres, env_file: all.env}\n  \
                edge: {image: nginx, volumes: ['./nginx.conf:/etc/nginx/nginx.conf']}\n";
    let mut importer = Importer::new(None);
    importer.add("compose.yml", text).unwrap();
    let beside = |path: &str| match path {
        "all.env" => Some("CART_HOST=cart\nSTOCK_HOST=stock\nDB_HOST=db\n".to_owned()),
        "./nginx.conf" => Some("# proxy_pass http://cart;\nlocation / { proxy_pass http://web; }\n".to_owned()),
        _ => None,
    };
    let table = importer.finish(&beside).unwrap().parse().unwrap();
    assert_at(&table, "config.services.edge.calls", r#"[{ to = "web", timeout = "60s" }]"#);
    assert_at(&table, "config.services.web.calls", r#"["cart", "stock", "db"]"#);
    assert_at(&table, "config.services.cart.calls", r#"["db"]"#);
}

#[test]
fn replicas_stay_within_what_can_run() {
    let table =
        table_of(&["services:\n  web: {image: a, scale: 999999999, depends_on: [off]}\n  off: {image: a, scale: 0}\n"]);
    assert_at(&table, "config.services.web.instances", "1000");
    assert_at(&table, "config.services.off", "");
    assert_at(&table_of(&["services:\n  off: {image: a, scale: 0}\n"]), "config.services.off.instances", "");
}

#[test]
fn names_in_other_scripts_keep_their_calls() {
    let text = imported(
        "compose.yml",
        "services:\n  商店: {image: a, environment: {URL: 'http://库存:80'}}\n  库存: {image: a}\n",
    );
    assert!(line(&text, "service").contains("calls = [\"service-b\"]") && text.contains("# This is 库存."), "{text}");
}

#[test]
fn variables_that_multiply_stay_small() {
    let mut settings = "V0=xxxxxxxxxx\n".to_owned();
    (1..40).for_each(|level| settings += &format!("V{level}={}\n", format!("${{V{}}}", level - 1).repeat(10)));
    settings += &format!("DEEP={}\n", "${NONE:-".repeat(10_000));
    let mut importer = Importer::new(None);
    importer.add("compose.yml", "services:\n  web: {image: a, environment: [V39]}\n").unwrap();
    let text = importer.finish(&|_| Some(settings.clone())).unwrap();
    assert!(text.contains("Variables that grow too large"), "{text}");
}

#[test]
fn merge_keys_fill_in_what_a_map_does_not_say() {
    let text = "x-x: &x {image: redis, scale: 2}\nx-y: &y\n  depends_on: [b]\n  image: mongo\nservices:\n  \
                b: {image: mongo}\n  z:\n    <<: [*x, *y]\n    scale: 3\n";
    assert_eq!(
        services_of(&imported("compose.yml", text)),
        "[config.services]\n\
         z = { instances = 3, time = { median = \"200us\", p99 = \"2ms\" }, calls = [\"b\"], stateful = true, origin = \"compose/z\" }\n\
         b = { time = { median = \"2ms\", p99 = \"30ms\" }, stateful = true, origin = \"compose/b\" }"
    );
}

#[test]
fn a_bracket_may_close_below_its_key() {
    let text = "services:\n  a:\n    image: x\n    depends_on: [\n      b,\n    ]\n  b: {\n    image: mongo\n  }\n";
    assert!(line(&imported("compose.yml", text), "a").contains("calls = [\"b\"]"));
}

#[test]
fn mistakes_have_their_line() {
    let refused = |text: &str| Importer::new(Some(Kind::Compose)).add("compose.yml", text).unwrap_err();
    let refusal = refused("services:\n  a:\n    image: b\n   c: d\n");
    assert_eq!(refusal.line, 4, "{refusal}");
    assert_eq!(refused(&"[".repeat(100_000)).line, 1);
}

#[test]
fn names_for_names_stay_small() {
    let mut text = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..60 {
        let name = format!("*a{}", level - 1);
        text += &format!("a{level}: &a{level} [{}]\n", vec![name; 9].join(", "));
    }
    let services = services_of(&imported("compose.yml", &format!("{text}services:\n  shop: {{image: a}}\n")));
    assert_eq!(services.lines().count(), 2, "{services}");
}

#[test]
fn what_is_not_followed_is_reported_with_its_line() {
    let text = "services:\n  web:\n    image: a\n    user: me\n    scale: $MANY\n    cpus: half\n    mem_limit: 1g\n";
    let mut importer = Importer::new(None);
    importer.add("compose.yml", text).unwrap();
    let imported = importer.import(&|_| None).unwrap();
    let found: Vec<_> = imported.ignored().iter().map(|field| (&*field.path[0], field.places[0].1)).collect();
    assert_eq!(found, [("cpus", 6), ("scale", 5), ("mem_limit", 7)]);
}

#[test]
fn a_later_document_replaces_what_its_tags_say() {
    let text = "services:\n  web: {image: a, scale: 3, depends_on: [old]}\n  old: {image: a}\n  new: {image: a}\n  gone: {image: a}\n\
                ---\nservices:\n  web: {scale: !reset 0, depends_on: !override [new]}\n  gone: !reset {}\n";
    let table = table_of(&[text]);
    assert_at(&table, "config.services.web.calls", r#"["new"]"#);
    assert_at(&table, "config.services.web.instances", "");
    assert_at(&table, "config.services.gone", "");
}

#[test]
fn clients_ask_a_gateway_that_its_backends_call() {
    let text = "services:\n  orders: {image: a, environment: {URL: 'http://gateway'}}\n  mail: {image: a}\n  \
                gateway: {image: a, environment: {URL: 'http://orders'}}\n";
    let table = table_of(&[text]);
    assert_at(&table, "workload.ask", "{ gateway = 1, mail = 1 }");
    assert_at(&table, "config.services.gateway.calls", "['orders']");
}

/// The expected values are those of `docker compose config`.
#[test]
fn each_file_has_its_own_folder_and_variables() {
    let place = crate::support::Place::new();
    let api = "services: {api: {image: a, scale: '${N:-1}', extends: {file: ../lib/base.yml, service: base}}}";
    let main =
        "include: [api/compose.yml, {path: web/web.yml, env_file: web/prod.env}]\nservices: {db: {image: redis}}";
    for (file, text) in [
        ("compose.yml", main),
        (".env", "CPUS=3"),
        ("api/compose.yml", api),
        ("api/.env", "N=8"),
        ("lib/base.yml", "services: {base: {image: a, env_file: app.env}}"),
        ("lib/app.env", "HOST=db"),
        ("web/web.yml", "services: {web: {image: a, scale: $N, cpus: $CPUS}}"),
        ("web/prod.env", "N=5\nCPUS=1"),
    ] {
        place.write(file, text);
    }
    for path in ["compose.yml", "."] {
        let ran = place.run(&["import", path, "--no-check"]);
        let table = ran.out.parse().unwrap();
        for (key, value) in
            [("api.instances", "8"), ("api.calls", "['db']"), ("web.instances", "5"), ("web.cpu_limit", "'3000m'")]
        {
            assert_at(&table, &format!("config.services.{key}"), value);
        }
        assert!(!ran.out.contains("Not ") && !ran.out.contains("compose/base"), "{}", ran.out);
    }
}

#[test]
fn an_env_file_may_use_its_own_variables_and_those_before_it() {
    let mut importer = Importer::new(None);
    let compose = "services: {shop: {image: a, env_file: [a.env, b.env]}, one: {image: a}, two: {image: a}}";
    importer.add("compose.yml", compose).unwrap();
    let files = [("a.env", "A=one\nB=two\nA_URL=http://${A:-x}"), ("b.env", "B_URL=http://$B")];
    let scenario = importer.finish(&|path| Some(files.iter().find(|(name, _)| *name == path)?.1.to_owned()));
    assert_at(&scenario.unwrap().parse().unwrap(), "config.services.shop.calls", "['one', 'two']");
}

#[test]
fn traefik_may_expose_only_what_is_enabled() {
    for (exposed, calls) in [("true", "['shop']"), ("false", "")] {
        let traefik = format!("edge: {{image: traefik, command: [--providers.docker.exposedByDefault={exposed}]}}");
        let text = format!("services: {{{traefik}, shop: {{image: a, labels: [traefik.http.routers.a.rule=x]}}}}");
        assert_at(&table_of(&[&text]), "config.services.edge.calls", calls);
    }
}

#[test]
fn a_proxy_without_backends_and_the_options_of_a_url_are_named() {
    let compose = "services:\n  api: {image: a/api, ports: ['80'], environment: {DB: 'postgres://db/x?connect_timeout=3'}}\n  \
                   db: {image: postgres}\n  lb: {image: haproxy, depends_on: [api]}\n  docs: {image: nginx}";
    let scenario = imported("compose.yml", compose);
    assert!(scenario.contains("ask them directly: docs") && scenario.contains("it may set a timeout"), "{scenario}");
}
