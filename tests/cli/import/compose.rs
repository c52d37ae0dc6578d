//! Compose files: what names, images, variables and addresses tell.

use super::{imported, services_of};
use faultlab::import::{Importer, Kind};

/// The line of one service.
fn line<'t>(scenario: &'t str, service: &str) -> &'t str {
    let starts = |line: &&str| line.split(" = ").next().is_some_and(|name| name.trim() == service);
    scenario.lines().find(starts).unwrap_or_else(|| panic!("no {service} in {scenario}"))
}

#[test]
fn images_are_known_under_all_their_names() {
    let text = "services:\n  db: {image: 'localhost:5000/bitnami/postgresql:15'}\n  cache: {image: redis}\n  \
                metrics: {image: 'oliver006/redis_exporter:v1'}\n  api-gateway: {build: .}\n  redis: {build: .}\n  \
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
        ("environment: {DATABASE_URL: 'postgres://postgres:secret@db/shop'}", "calls = [\"postgres\", \"db\"]"),
        ("environment: {BROKERS: 'kafka-1:9092,kafka-2:9092'}", "calls = [\"kafka-1\", \"kafka-2\"]"),
        ("command: '--redis=cache:6379 --name=db'", "calls = [\"cache\"]"),
        ("environment: {POSTGRES_DB: orders, OTEL_SERVICE_NAME: cart, CORS_ORIGIN: 'http://site:80'}", ""),
    ];
    let mut text = "services:\n".to_owned();
    for service in ["postgres", "orders", "db", "kafka-1", "kafka-2", "cache", "cart", "site"] {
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
fn merge_keys_fill_in_what_a_map_does_not_say() {
    let text = "x-x: &x {image: redis, scale: 2}\nx-y: &y\n  depends_on: [b]\n  image: mongo\nservices:\n  \
                b: {image: mongo}\n  z:\n    <<: [*x, *y]\n    scale: 3\n";
    assert_eq!(
        services_of(&imported("compose.yml", text)),
        "[config.services]\n\
         z = { instances = 3, time = { median = \"200us\", p99 = \"2ms\" }, calls = [\"b\"] }\n\
         b = { time = { median = \"2ms\", p99 = \"30ms\" } }"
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
