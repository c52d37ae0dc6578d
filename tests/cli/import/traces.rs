//! Small traces, written in all notations.

use super::{assert_at, imported, services_of, table_of};
use faultlab_import::Importer;
use std::fmt::Write as _;

/// A span in microseconds. The identifier 0 is none.
#[derive(Clone, Copy)]
pub(super) struct Written {
    pub(super) trace: u64,
    pub(super) id: u64,
    pub(super) parent: u64,
    pub(super) service: &'static str,
    pub(super) operation: &'static str,
    pub(super) kind: &'static str,
    pub(super) begin: u64,
    pub(super) length: u64,
    pub(super) failed: bool,
}

/// A span that belongs to the first trace and succeeded.
pub(super) fn span(
    id: u64,
    parent: u64,
    service: &'static str,
    kind: &'static str,
    begin: u64,
    length: u64,
) -> Written {
    let begin = begin + 1_700_000_000_000_000;
    Written { trace: 1, id, parent, service, operation: "work", kind, begin, length, failed: false }
}

pub(super) fn zipkin(spans: &[Written]) -> String {
    let one = |span: &Written| {
        let mut text = format!(r#"{{"traceId":"{:016x}","id":"{:016x}""#, span.trace, span.id);
        if span.parent > 0 {
            let _ = write!(text, r#","parentId":"{:016x}""#, span.parent);
        }
        if !span.kind.is_empty() {
            let _ = write!(text, r#","kind":"{}""#, span.kind);
        }
        let tags = if span.failed { r#"{"error":"500"}"# } else { "{}" };
        let (name, begin, length, service) = (span.operation, span.begin, span.length, span.service);
        text + &format!(
            r#","name":"{name}","timestamp":{begin},"duration":{length},"localEndpoint":{{"serviceName":"{service}"}},"tags":{tags}}}"#
        )
    };
    format!("[{}]", spans.iter().map(one).collect::<Vec<_>>().join(","))
}

fn jaeger(spans: &[Written]) -> String {
    let one = |span: &Written| {
        let (trace, id, parent) = (span.trace, span.id, span.parent);
        let references = match parent {
            0 => String::new(),
            _ => format!(r#"{{"refType":"CHILD_OF","traceID":"{trace:x}","spanID":"{parent:x}"}}"#),
        };
        format!(
            r#"{{"traceID":"{trace:x}","spanID":"{id:x}","references":[{references}],"operationName":"{}","startTime":{},"duration":{},
               "tags":[{{"key":"span.kind","type":"string","value":"{}"}},{{"key":"error","type":"bool","value":{}}}],
               "process":{{"serviceName":"{}"}}}}"#,
            span.operation,
            span.begin,
            span.length,
            span.kind.to_lowercase(),
            span.failed,
            span.service
        )
    };
    format!(r#"{{"data":[{{"traceID":"1","spans":[{}]}}]}}"#, spans.iter().map(one).collect::<Vec<_>>().join(","))
}

/// As a collector writes it: one document for each span.
fn otlp(spans: &[Written]) -> String {
    let one = |span: &Written| {
        format!(
            r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{}"}}}}]}},"scopeSpans":[{{"spans":[
               {{"traceId":"{:032x}","spanId":"{:016x}","parentSpanId":"{}","name":"{}","kind":"SPAN_KIND_{}","startTimeUnixNano":"{}000",
                 "endTimeUnixNano":"{}000","status":{{"code":{}}}}}]}}]}}]}}"#,
            span.service,
            span.trace,
            span.id,
            if span.parent == 0 { String::new() } else { format!("{:016x}", span.parent) },
            span.operation,
            if span.kind.is_empty() { "INTERNAL" } else { span.kind },
            span.begin,
            span.begin + span.length,
            if span.failed { 2 } else { 0 },
        )
        .replace('\n', "")
    };
    spans.iter().map(one).collect::<Vec<_>>().join("\n")
}

/// The lines of the services, the same from all notations.
fn services(spans: &[Written]) -> String {
    let texts = [zipkin(spans), jaeger(spans), otlp(spans)].map(|text| imported("traces.json", &text));
    assert_eq!(texts[0], texts[1]);
    assert_eq!(texts[0], texts[2]);
    services_of(&texts[0])
}

#[test]
fn both_ends_of_a_call_are_one_call() {
    let spans = [
        span(1, 0, "shop", "SERVER", 0, 10_000),
        span(2, 1, "shop", "", 1_000, 8_000),
        span(3, 2, "shop", "CLIENT", 2_000, 5_000),
        span(4, 3, "orders", "SERVER", 3_000, 3_000),
    ];
    assert_eq!(
        services(&spans),
        "[config.services]\n\
         shop   = { time = \"5ms\", calls = [\"orders\"] }\n\
         orders = { time = \"3ms\" }"
    );
}

#[test]
fn calls_that_overlap_are_made_at_once() {
    let spans = [
        span(1, 0, "shop", "SERVER", 0, 10_000),
        span(2, 1, "stock", "SERVER", 1_000, 4_000),
        span(3, 1, "users", "SERVER", 2_000, 4_000),
        span(4, 1, "cards", "SERVER", 6_000, 1_000),
        span(5, 1, "cards", "SERVER", 8_000, 1_000),
    ];
    assert_eq!(
        services(&spans),
        "[config.services]\n\
         shop  = { time = \"3ms\", calls = [[\"stock\", \"users\"], \"cards\", \"cards\"] }\n\
         cards = { time = \"1ms\" }\n\
         stock = { time = \"4ms\" }\n\
         users = { time = \"4ms\" }"
    );
}

#[test]
fn clocks_that_differ_change_nothing() {
    let shop = span(1, 0, "shop", "SERVER", 0, 10_000);
    let expected = services(&[shop, span(2, 1, "stock", "SERVER", 3_000, 4_000)]);
    for skewed in [0, 9_000, 3_600_000_000] {
        assert_eq!(services(&[shop, span(2, 1, "stock", "SERVER", skewed, 4_000)]), expected, "{skewed}");
    }
}

#[test]
fn operations_that_call_others_become_endpoints() {
    let mut spans = Vec::new();
    for trace in 1..=20 {
        let of = |span: Written, operation| Written { trace, operation, begin: span.begin + trace * 100_000, ..span };
        let pays = trace % 4 == 0;
        spans.push(of(span(1, 0, "shop", "SERVER", 0, 5_000), if pays { "POST /pay" } else { "GET /" }));
        spans.push(of(span(2, 1, "stock", "SERVER", 1_000, 1_000), "read"));
        if pays {
            let failed = trace == 4;
            spans.push(Written { failed, ..of(span(3, 1, "cards", "SERVER", 3_000, 1_000), "charge") });
        }
    }
    assert_eq!(
        services(&spans),
        "[config.services]\n\
         cards = { time = \"1ms\" }\n\
         stock = { time = \"1ms\" }\n\
         \n\
         # Its call of cards is guessed to be optional, as requests went on after 1 failure.\n\
         [config.services.shop.endpoints]\n\
         GET  = { time = \"4ms\", calls = [\"stock\"] }\n\
         POST = { time = \"3ms\", calls = [\"stock\", { to = \"cards\", optional = true }] }"
    );
    let text = imported("traces.json", &zipkin(&spans));
    assert!(text.contains("pace = { rate = \"10/s\" }\nask  = { \"shop/GET\" = 15, \"shop/POST\" = 5 }\n"), "{text}");
}

#[test]
fn a_consumer_is_not_waited_for() {
    let spans = [
        span(1, 0, "shop", "SERVER", 0, 3_000),
        span(2, 1, "shop", "PRODUCER", 1_000, 1_000),
        span(3, 2, "mailer", "CONSUMER", 500_000, 9_000),
    ];
    // The same consumer without a parent, and in a trace of its own with a link.
    let orphan = otlp(&[spans[0], spans[1], Written { trace: 2, parent: 0, ..spans[2] }]);
    let link = r#""links":[{"traceId":"1","spanId":"2"}],"kind":"SPAN_KIND_CONSUMER""#;
    let linked = orphan.replace(r#""kind":"SPAN_KIND_CONSUMER""#, link);
    for (text, is_guess) in [(jaeger(&spans), false), (linked, false), (orphan, true)] {
        let table = table_of(&[&text]);
        let calls =
            if is_guess { "[{ to = 'mailer-queue', optional = true, timeout = '5ms' }]" } else { "['mailer-queue']" };
        assert_at(&table, "config.services.shop.calls", calls);
        assert_at(&table, "config.queues.mailer-queue.consumer", r#""mailer""#);
        assert_at(&table, "workload.ask", "");
        assert_eq!(imported("traces.json", &text).contains("No span links some messages"), is_guess);
    }
}

/// Forty requests of `shop`, which makes calls in a row. The function gives the service of each, and whether it fails.
fn rows(calls: impl Fn(u64) -> Vec<(&'static str, bool)>) -> toml::Table {
    let mut spans = Vec::new();
    for trace in 1..=40 {
        spans.push(Written { trace, ..span(1, 0, "shop", "SERVER", trace * 100_000, 90_000) });
        for ((service, failed), id) in calls(trace).into_iter().zip(2..) {
            spans.push(Written {
                trace,
                failed,
                ..span(id, 1, service, "SERVER", trace * 100_000 + id * 2_000, 1_900)
            });
        }
    }
    table_of(&[&zipkin(&spans)])
}

#[test]
fn a_retry_is_told_from_a_loop() {
    let retried =
        rows(|trace| [vec![("pay", true); [0, 0, 0, 1, 2][trace as usize % 5]], vec![("pay", false)]].concat());
    assert_at(&retried, "config.services.shop.calls", r#"[{ to = "pay", retries = 2 }]"#);
    let looped = rows(|trace| vec![("pay", trace % 4 == 0), ("pay", trace % 4 == 1)]);
    assert_at(
        &looped,
        "config.services.shop.calls",
        r#"[{ to = "pay", optional = true }, { to = "pay", optional = true }]"#,
    );
}

#[test]
fn calls_in_a_row_stay_in_a_row() {
    let table = rows(|_| [vec![("db", false); 30], vec![("cache", false), ("db", false)]].concat());
    assert_at(&table, "config.services.shop.calls", &format!(r#"[{} "cache", "db"]"#, r#""db","#.repeat(30)));
}

#[test]
fn calls_that_exclude_each_other_are_a_choice() {
    let table = rows(|trace| vec![(if trace % 4 == 0 { "new" } else { "old" }, false)]);
    assert_at(&table, "config.services.shop.calls", "[{ one_of = { new = 25, old = 75 } }]");
    let independent = rows(|trace| {
        [("a", 2), ("b", 5)].iter().filter(|(_, each)| trace % each == 0).map(|(to, _)| (*to, false)).collect()
    });
    assert!(!independent.to_string().contains("one_of"), "{independent}");
}

#[test]
fn calls_that_come_together_stay_together() {
    let table = rows(|trace| {
        if trace % 4 == 0 { vec![("cache", false), ("db", false), ("cache", false)] } else { vec![("cache", false)] }
    });
    assert_at(&table, "config.services.shop.calls", r#"["cache"]"#);
    assert_at(&table, "config.services.shop.endpoints.with-db.calls", r#"["cache", "db", "cache"]"#);
    assert_at(&table, "workload.ask", r#"{ shop = 750, "shop/with-db" = 250 }"#);
}

/// Half of the requests call `pay`, and half of these fail because it does.
#[test]
fn a_call_that_fails_its_request_keeps_its_share() {
    let mut spans = Vec::new();
    for trace in 1..=40 {
        let failed = trace % 4 == 0;
        spans.push(Written { trace, failed, ..span(1, 0, "shop", "SERVER", 0, 9_000) });
        spans.extend((trace % 2 == 0).then(|| Written { trace, failed, ..span(2, 1, "pay", "SERVER", 1_000, 1_000) }));
    }
    assert_at(&table_of(&[&zipkin(&spans)]), "config.services.shop.calls", r#"[{ to = "pay", share = "50%" }]"#);
}

#[test]
fn times_may_have_fractions() {
    let text = zipkin(&[span(1, 0, "shop", "SERVER", 0, 30_000)]);
    for written in [r#""30000.0""#, "3e4", "30000.4"] {
        let table = table_of(&[&text.replace(r#""duration":30000"#, &format!(r#""duration":{written}"#))]);
        assert_at(&table, "config.services.shop.time", r#""30ms""#);
    }
}

#[test]
fn callers_that_are_not_in_the_file_are_clients() {
    let text = imported(
        "traces.json",
        &otlp(&[span(2, 1, "stock", "SERVER", 0, 1_000), span(3, 1, "cards", "SERVER", 0, 1_000)]),
    );
    assert!(text.contains("# The callers of 2 requests are not in the file."), "{text}");
}

#[test]
fn a_circle_loses_its_rarest_call() {
    let mut spans =
        vec![span(1, 0, "a", "SERVER", 0, 90), span(2, 1, "b", "SERVER", 10, 70), span(4, 1, "b", "SERVER", 82, 5)];
    spans.extend([span(5, 0, "b", "SERVER", 100, 70), span(6, 5, "a", "SERVER", 110, 50)]);
    let text = imported("traces.json", &zipkin(&spans));
    assert!(
        text.contains("# Calls a as well. That is left out, because it would close a cycle of calls.\nb"),
        "{text}"
    );
}

#[test]
fn spans_that_are_parts_of_each_other_do_no_harm() {
    let text = imported(
        "traces.json",
        &zipkin(&[span(1, 2, "a", "", 0, 9), span(2, 1, "a", "", 0, 9), span(3, 3, "a", "", 0, 9)]),
    );
    assert!(text.contains("\na = { time = \"9us\" }\n"), "{text}");
}

/// Draws traces of a hundred spans: the notations agree, and so do the order of the spans and their number of files.
#[test]
fn the_notation_and_the_order_mean_nothing() {
    use rand::seq::SliceRandom as _;
    use rand::{RngExt as _, SeedableRng as _};
    for seed in 0..20 {
        let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(seed);
        let mut spans: Vec<Written> = Vec::new();
        for id in 1..=100 {
            let parent = random.random_range(0..id);
            let service = ["a", "b", "c", "d", "e"][random.random_range(0..5)];
            let kind = ["SERVER", "CLIENT", "", "PRODUCER", "CONSUMER"][random.random_range(0..5)];
            let span = span(id, parent, service, kind, random.random_range(0..100_000), random.random_range(0..10_000));
            let operation = ["x", "y", "z"][random.random_range(0..3)];
            spans.push(Written { operation, failed: random.random_range(0..9) == 0, ..span });
        }
        let expected = services(&spans);
        spans.shuffle(&mut random);
        assert_eq!(services(&spans), expected, "{seed}");
        let mut importer = Importer::new(None);
        importer.add("one.json", &zipkin(&spans[..50])).unwrap();
        importer.add("two.json", &jaeger(&spans[40..])).unwrap();
        assert_eq!(
            importer.finish(&|_| None).unwrap().lines().next(),
            imported("traces.json", &zipkin(&spans)).lines().next(),
            "{seed}"
        );
    }
}

/// Both ends of a call, in the notation of OpenTelemetry. `spans` is how the spans of a service are written.
fn call(trace: &str, parent: &str, begin: &str, name: &str, spans: fn(&str) -> String) -> String {
    let service = |name: &str, span: &str| {
        format!(
            r#"{{"resource":{{"attributes":[{{"key":"service.name","value":{name}}}]}},"scopeSpans":{}}}"#,
            spans(&format!(r#"{{"spans":{}}}"#, spans(span)))
        )
    };
    let shop = r#"{"traceId":"4290b5877a9930de79bb428365398ecc","spanId":"d606579e57787587","kind":2,"startTimeUnixNano":"1000000","endTimeUnixNano":"11000000"}"#;
    let stock = format!(
        r#"{{"traceId":"{trace}","spanId":"2","parentSpanId":"{parent}","kind":2,"startTimeUnixNano":{begin},"endTimeUnixNano":"6000000"}}"#
    );
    let (shop, stock) = (service(r#"{"stringValue":"shop"}"#, shop), service(name, &stock));
    services_of(&imported("otlp.json", &format!(r#"{{"resourceSpans":[{shop},{stock}]}}"#)))
}

#[test]
fn an_identifier_is_the_same_in_both_notations() {
    let list = |text: &str| format!("[{text}]");
    let call = |trace, parent| call(trace, parent, "\"2000000\"", r#"{"stringValue":"stock"}"#, list);
    let hexadecimal = call("4290b5877a9930de79bb428365398ecc", "d606579e57787587");
    assert!(hexadecimal.contains("calls = [\"stock\"]"), "{hexadecimal}");
    assert_eq!(call("QpC1h3qZMN55u0KDZTmOzA==", "1gZXnld4dYc="), hexadecimal);
    assert!(!call("QpC1h3qZMN55u0KDZTmOzA==", "1gZXnld4dYg=").contains("calls"), "another span");
    assert!(!call("trace-1", "d606579e57787587").contains("calls"), "another trace");
}

#[test]
fn values_are_read_however_they_are_wrapped() {
    let call = |begin, name, spans| call("4290b5877a9930de79bb428365398ecc", "d606579e57787587", begin, name, spans);
    let list = |text: &str| format!("[{text}]");
    let usual = call("\"2000000\"", r#"{"stringValue":"stock"}"#, list);
    for begin in ["2000000", "2000000.0", r#"{"intValue":"2000000"}"#, r#"{"value":{"Value":{"int_value":2000000}}}"#] {
        assert_eq!(call(begin, r#""stock""#, list), usual, "{begin}");
    }
    assert_eq!(call("2000000", r#"{"Value":{"string_value":"stock"}}"#, |one| one.to_owned()), usual, "a list of one");
    assert_eq!(call("2000000", r#"{"stringValue":"stock"}"#, |one| format!("[[], [{one}]]")), usual, "lists of lists");
}

#[test]
fn a_service_without_spans_has_the_best_name_that_there_is() {
    let tags = [
        r#"{"peer.service":"orders","db.system":"redis"}"#,
        r#"[{"key":"db.system","value":{"stringValue":"postgresql"}}]"#,
        r#"{"db.system":"mysql","server.address":"users.shop.svc.cluster.local"}"#,
        r#"{"db.system":"redis","net.peer.name":"redis-cart","net.peer.port":6379}"#,
        r#"{"http.url":"https://api.example.com:443/v1?key=1"}"#,
        r#"{"http.url":"http://10.0.0.7:8080/"}"#,
        r#"{"http.method":"GET"}"#,
    ];
    let mut spans = vec![zipkin(&[span(1, 0, "shop", "SERVER", 0, 100_000)])];
    for (tags, id) in tags.into_iter().zip(2..) {
        let call = span(id, 1, "shop", "CLIENT", id * 10_000, 2_000);
        spans.push(zipkin(&[call]).replace(r#""tags":{}"#, &format!(r#""tags":{tags}"#)));
    }
    let text = imported("traces.json", &spans.join("\n"));
    let calls = "['orders-redis', 'postgresql', 'users-mysql', 'redis-cart', 'api-example-com']";
    assert_at(&text.parse().unwrap(), "config.services.shop.calls", calls);
}

#[test]
fn three_digits_are_enough() {
    // A request every 810 microseconds.
    let one = |trace| Written { trace, ..span(1, 0, "shop", "SERVER", trace * 810, 41_943) };
    let text = imported("traces.json", &zipkin(&(1..=1_235).map(one).collect::<Vec<_>>()));
    for part in ["# 1,235 spans of 1,235 requests", "time = \"41.9ms\"", "rate = \"1230/s\""] {
        assert!(text.contains(part), "{text}");
    }
    let text = imported("traces.json", &zipkin(&[span(1, 0, "shop", "SERVER", 0, 0)]));
    assert!(text.contains("# 1 span of 1 request.") && text.contains("time = \"1us\""), "{text}");
}

#[test]
fn the_spans_of_sidecars_give_way_to_those_of_their_programs() {
    for sidecars in [["web.shop", "cart.shop"], ["linkerd-proxy"; 2]] {
        let own = [span(1, 0, "web", "SERVER", 0, 9_000), span(2, 1, "web", "CLIENT", 1_000, 7_000)];
        let proxies =
            [span(3, 2, sidecars[0], "CLIENT", 1_100, 6_800), span(4, 3, sidecars[1], "SERVER", 1_200, 6_600)];
        let cart = |parent| span(5, parent, "cart", "SERVER", 1_300, 6_400);
        let tagged = zipkin(&proxies).replace(r#""tags":{}"#, r#""tags":{"component":"proxy"}"#);
        let meshed = table_of(&[&zipkin(&own), &tagged, &zipkin(&[cart(4)])]);
        assert_eq!(meshed["config"], table_of(&[&zipkin(&own), &zipkin(&[cart(2)])])["config"]);
    }
}

/// A span of 1 ms in OpenTelemetry's notation. The attributes of its resource and its own are pairs such as `key=value`.
pub(super) fn described(trace: u64, [id, parent]: [u64; 2], kind: &str, resource: &str, attributes: &str) -> String {
    let pairs = |text: &str| {
        let pairs = text.split_whitespace().filter_map(|pair| pair.split_once('='));
        serde_json::Value::from_iter(pairs.map(|(key, value)| (key.to_owned(), value.to_owned())))
    };
    let span = serde_json::json!({
        "traceId": format!("{trace:x}"), "spanId": format!("{id:x}"), "parentSpanId": format!("{parent:x}"), "name": "work",
        "kind": kind, "startTimeUnixNano": trace * 100_000_000, "endTimeUnixNano": trace * 100_000_000 + 1_000_000,
        "attributes": pairs(attributes),
    });
    let batch = serde_json::json!({"resource": {"attributes": pairs(resource)}, "scopeSpans": [{"spans": [span]}]});
    format!("{}\n", serde_json::json!({"resourceSpans": [batch]}))
}

pub(super) fn names_of_services(traces: &str) -> String {
    let table = table_of(&[traces]);
    Vec::from_iter(
        table["config"]["services"].as_table().unwrap().keys().cloned().collect::<std::collections::BTreeSet<_>>(),
    )
    .join(" ")
}

#[test]
fn stores_are_one_service_only_if_they_have_one_address() {
    let a = "service.name=a k8s.namespace.name=x";
    let b = "service.name=b k8s.namespace.name=y";
    for (second_caller, one, other, names) in [
        (b, "main.one.rds.amazonaws.com", "main.two.rds.amazonaws.com", "a b main-one-redis main-two-redis"),
        (b, "cache", "cache", "a b cache-x cache-y"),
        (b, "cache.data", "cache.data.svc.cluster.local", "a b cache"),
        (b, "cache", "cache.x.svc.cluster.local", "a b cache"),
        (b, "10.0.0.1", "10.0.0.2", "a b redis-10-0-0-1 redis-10-0-0-2"),
        (a, "10.0.0.1", "10.0.0.2", "a redis"),
        (b, "one peer.service=redis", "two peer.service=redis", "a b redis-one redis-two"),
    ] {
        let request = |trace, caller, host| {
            described(trace, [1, 0], "server", caller, "")
                + &described(trace, [2, 1], "client", caller, &format!("db.system=redis server.address={host}"))
        };
        assert_eq!(names_of_services(&(request(1, a, one) + &request(2, second_caller, other))), names);
    }
}

#[test]
fn namespaces_and_environments_have_their_own_services() {
    for (key, names) in [
        ("k8s.namespace.name", "a-x a-y"),
        ("service.namespace", "a-x a-y"),
        ("deployment.environment", "a-x a-y"),
        ("host.name", "a"),
    ] {
        let request = |trace, value| described(trace, [1, 0], "server", &format!("service.name=a {key}={value}"), "");
        assert_eq!(names_of_services(&(request(1, "x") + &request(2, "y"))), names);
    }
}

#[test]
fn probes_and_jobs_are_no_requests_of_clients() {
    let trace = |trace, kind, attributes, called: &str| {
        described(trace, [1, 0], kind, "service.name=web", attributes)
            + &described(trace, [2, 1], "server", &format!("service.name={called}"), "")
    };
    for (kind, attributes, names) in [
        ("server", "url.path=/orders", "a b web"),
        ("server", "url.path=/actuator/health", "a web"),
        ("server", "url.path=/ user_agent.original=kube-probe/1.30", "a web"),
        ("internal", "", "a web"),
        ("client", "", "a web"),
    ] {
        let traces = trace(1, "server", "", "a") + &trace(2, kind, attributes, "b");
        assert_eq!(names_of_services(&traces), names);
        assert_eq!(imported("file", &traces).contains(" of web (1)"), names == "a web");
    }
    assert_eq!(names_of_services(&trace(1, "server", "url.path=/ping", "a")), "a web");
}

#[test]
fn an_answer_that_blames_the_request_is_no_failure() {
    for (status, is_optional) in [
        ("http.status_code=404", false),
        ("rpc.grpc.status_code=5", false),
        ("rpc.status_code=NOT_FOUND", false),
        ("http.status_code=429", true),
    ] {
        let traces = described(1, [1, 0], "server", "service.name=web", "")
            + &described(1, [2, 1], "client", "service.name=web", &format!("server.address=users error=true {status}"));
        assert_eq!(services_of(&imported("file", &traces)).contains("optional"), is_optional, "{status}");
    }
}

#[test]
fn a_span_of_a_client_is_not_always_a_call_or_a_retry() {
    let request =
        |attributes, calls: &[String]| described(1, [1, 0], "server", "service.name=web", attributes) + &calls.concat();
    let call = |id, attributes| described(1, [id, 1], "client", "service.name=web", attributes);
    let step = call(2, "server.address=api").replace("work", "http.getconn");
    assert_eq!(names_of_services(&request("", &[step, call(3, "db.system=sqlite")])), "web");
    let duplicate = request("http.status_code=409", &[call(2, "db.system=mysql error=true")]);
    assert!(!services_of(&imported("file", &duplicate)).contains("optional"));
    for (second, is_retried) in [("url.full=http://api/x?at=2", true), ("url.full=http://api/y", false)] {
        let first = call(2, "url.full=http://api/x?at=1 error=true").replace("101000000", "100000001");
        let scenario = imported("file", &request("", &[first, call(3, second)]));
        assert_eq!(services_of(&scenario).contains("retries"), is_retried, "{scenario}");
    }
}

#[test]
fn spans_are_read_as_their_tracers_mean_them() {
    let request = |attributes| described(1, [1, 0], "server", "service.name=web", attributes);
    let call = |kind, attributes| described(1, [2, 1], kind, "service.name=web", attributes);
    let late = call("producer", "messaging.system=kafka").replace("101000000", "105000000");
    let alone = |kind, attributes| described(2, [1, 0], kind, "service.name=worker", attributes);
    for (traces, names) in [
        (call("internal", "db.statement=SELECT"), "database web"),
        (call("client", "db.system=mysql db.connection_string=mysql://cartdb;password=a@b"), "cartdb web"),
        (call("client", "db.system=mysql db.connection_string=mysql://alice:hun;ter2@cartdb/x"), "cartdb web"),
        (call("client", "url.full=http://users/by-mail/alice@example.org"), "users web"),
        (alone("client", "db.system=redis"), "web"),
        (call("client", "db.system=mysql peer.service=web server.address=main"), "main-mysql web"),
        (call("client", "jdbc.query[0]=SELECT peer.service=web"), "web web-database"),
        (call("client", "rpc.system=aws-api rpc.service=DynamoDB"), "DynamoDB web"),
        (described(2, [1, 0], "server", "service.name=ward", "http.route=/patients/{id}/health"), "ward web"),
        (
            call("client", "db.system=mysql")
                .replace(r#""name""#, r#""status":{"message":"driver: skip fast-path"},"name""#),
            "web",
        ),
        (described(1, [9, 0], "client", "service.name=ui telemetry.sdk.language=webjs", ""), "web"),
        (alone("consumer", "messaging.operation=receive"), "web"),
    ] {
        assert_eq!(names_of_services(&(request("") + &traces)), names);
    }
    assert_at(
        &table_of(&[&(request("") + &late)]),
        "config.services.web.calls",
        "[{ to = 'kafka-queue', optional = true, timeout = '5ms' }]",
    );
    let of_micrometer = request("status=502") + &call("client", "server.address=stock error=503");
    assert!(!services_of(&imported("file", &of_micrometer)).contains("optional"));
}

#[test]
fn the_rarest_of_very_many_hosts_are_one_service() {
    let request = |trace| {
        described(trace, [1, 0], "server", "service.name=hooks", "")
            + &described(trace, [2, 1], "client", "service.name=hooks", &format!("server.address=h{trace}.com"))
    };
    assert!(
        imported("file", &(1..=510).map(request).collect::<String>()).contains("The 10 hosts that are called least")
    );
}

#[test]
fn a_refused_call_goes_to_the_service_behind_its_host() {
    let request = |trace| {
        described(trace, [1, 0], "server", "service.name=web", "")
            + &described(trace, [2, 1], "client", "service.name=web", "server.address=release-cart")
    };
    let traces = request(1) + &described(1, [3, 2], "server", "service.name=cart", "") + &request(2);
    assert_eq!(names_of_services(&traces), "cart web");
    let other_port = described(2, [3, 1], "client", "service.name=web", "server.address=release-cart server.port=9200");
    assert_eq!(names_of_services(&(traces + &other_port)), "cart release-cart web");
}

#[test]
fn workloads_without_a_common_operation_are_two_services() {
    let request = |trace, workload| {
        described(trace, [1, 0], "server", &format!("service.name=app k8s.deployment.name={workload}"), "")
    };
    assert_eq!(names_of_services(&(request(1, "a") + &request(2, "b"))), "app");
    assert_eq!(names_of_services(&(request(1, "a") + &request(2, "b").replace("work", "task"))), "a b");
}

#[test]
fn work_that_no_client_waits_for_is_no_request() {
    let web = described(1, [1, 0], "server", "service.name=web", "");
    let relay = described(2, [1, 0], "internal", "service.name=relay", "");
    assert_eq!(names_of_services(&(web.clone() + &relay)), "web");
    let call = described(1, [2, 1], "client", "service.name=web", "");
    let long = described(1, [3, 2], "server", "service.name=flow", "").replace("101000000", "900000000");
    assert_at(&table_of(&[&format!("{web}{call}{long}")]), "config.services.web.calls", "['flow']");
    let later = long.replace("100000000", "102000000");
    assert_at(&table_of(&[&(web + &call + &later)]), "config.services.web.calls", "['flow-queue']");
}

#[test]
fn rare_slow_requests_that_the_quantiles_miss_are_named() {
    let request = |trace| Written {
        trace,
        ..span(1, 0, "db", "SERVER", trace * 10_000, if trace == 1 { 3_000_000 } else { 2_000 })
    };
    assert!(
        imported("file", &zipkin(&Vec::from_iter((1..=200).map(request))))
            .contains("took 17ms on average, and takes 2ms")
    );
}

#[test]
fn a_call_that_all_requests_make_is_certain_however_often_some_make_it() {
    let request = |trace| {
        let calls = if trace % 10 == 0 { 2 } else { 1 };
        let queries = (0..calls).map(|id| span(2 + id, 1, "db", "SERVER", 1_000, 2_000));
        queries.chain([span(1, 0, "web", "SERVER", 0, 5_000)]).map(move |span| Written { trace, ..span })
    };
    let table = table_of(&[&zipkin(&Vec::from_iter((1..=20).flat_map(request)))]);
    assert_at(&table, "config.services.web.calls", "[['db', { to = 'db', share = '10%' }]]");
}

#[test]
fn calls_that_overlap_only_by_rounding_are_in_a_row() {
    let spans = [
        span(1, 0, "web", "SERVER", 0, 9_000),
        span(2, 1, "db", "SERVER", 1_000, 2_700),
        span(3, 1, "db", "SERVER", 3_000, 2_700),
    ];
    assert_at(&table_of(&[&zipkin(&spans)]), "config.services.web.calls", "['db', 'db']");
}

#[test]
fn instances_that_only_consume_are_a_worker() {
    let one = |trace| {
        let kind = if trace % 2 == 0 { "server" } else { "consumer" };
        described(trace, [1, 0], kind, &format!("service.name=shop host.name={kind}"), "")
    };
    assert_eq!(names_of_services(&(1..=10).map(one).collect::<String>()), "shop shop-worker");
}

/// The spans of 100 requests to `web`, each with these calls in a row.
pub(super) fn requests(calls: impl Fn(u64) -> Vec<Written>) -> String {
    let request = |trace| {
        let own = calls(trace).into_iter().zip(1..).map(|(call, id)| Written {
            id: id + 1,
            parent: 1,
            begin: call.begin + id * 1_000,
            ..call
        });
        own.chain([span(1, 0, "web", "SERVER", 0, 9_000)]).map(move |span| Written { trace, ..span })
    };
    zipkin(&Vec::from_iter((1..=100).flat_map(request)))
}

#[test]
fn the_later_calls_of_a_loop_are_made_only_after_its_first() {
    let query = span(0, 0, "db", "SERVER", 0, 500);
    let table = table_of(&[&requests(|trace| vec![query; [1, 2, 0, 0, 0, 0, 0, 0, 0, 0][trace as usize % 10]])]);
    assert_at(&table, "config.services.web.endpoints.with-db.calls", "['db', { to = 'db', share = '50%' }]");
    let shards = requests(|trace| vec![Written { service: ["a", "b", "c"][trace as usize % 3], ..query }; 3]);
    assert!(imported("file", &shards).contains("Each call is drawn by itself"));
}

#[test]
fn an_operation_that_fails_far_more_often_is_an_endpoint() {
    let query = span(0, 0, "db", "SERVER", 0, 500);
    let table = table_of(&[&requests(|trace| {
        vec![query, Written { operation: "aggregate", failed: trace % 2 == 0, ..query }]
    })]);
    assert_at(&table, "config.services.db.endpoints.aggregate.errors", "'50%'");
}

#[test]
fn exports_of_different_periods_are_named() {
    let request = |trace| match trace % 2 {
        0 => Written { trace, ..span(1, 0, "web", "SERVER", trace * 1_000, 500) },
        _ => Written { trace, ..span(1, 0, "admin", "SERVER", trace * 100_000, 500) },
    };
    assert!(
        imported("file", &zipkin(&Vec::from_iter((1..=60).map(request))))
            .replace("\n# ", " ")
            .contains("one period for all: web.")
    );
}

#[test]
fn a_message_that_is_delivered_again_is_one_message() {
    let delivery = |failed| Written { failed, ..span(0, 0, "worker", "CONSUMER", 0, 500) };
    let traces =
        requests(|trace| if trace % 2 == 0 { vec![delivery(true), delivery(false)] } else { vec![delivery(false)] });
    assert_at(&table_of(&[&traces]), "config.services.web.calls", "['worker-queue']");
    assert_at(&table_of(&[&traces]), "config.services.worker.errors", "'33.3%'");
}

#[test]
fn a_load_that_the_scenario_gets_wrong_is_named() {
    let query = span(0, 0, "db", "SERVER", 0, 500);
    let slow = requests(|trace| vec![Written { length: if trace <= 2 { 900_000 } else { 500 }, ..query }]);
    assert!(imported("file", &slow).replace("\n# ", " ").contains("its capacity may be too low"));
    let request = |trace| {
        [
            Written { trace, failed: trace % 5 == 0, ..span(1, 0, "web", "SERVER", 0, 900) },
            Written { trace, id: 2, parent: 1, ..query },
        ]
    };
    assert!(imported("file", &zipkin(&Vec::from_iter((1..=50).flat_map(request)))).contains("up to 20% less load"));
}

#[test]
fn a_row_of_calls_beside_a_long_one_is_named() {
    let call = |id, service, begin, length| span(id, 1, service, "SERVER", begin, length);
    let row = [span(1, 0, "shop", "SERVER", 0, 70_000), call(2, "cart", 0, 30_000), call(3, "stock", 30_000, 30_000)];
    assert!(!services(&row).contains("overlap"));
    let scenario = services(&[&row[..], &[call(4, "ads", 0, 60_000)]].concat());
    assert!(scenario.contains("calls of ads and stock overlap in the traces"), "{scenario}");
}

#[test]
fn the_share_that_a_sampler_keeps_is_named() {
    let request = |attributes| described(1, [1, 0], "server", "service.name=web", attributes);
    // The specification of OpenTelemetry has this threshold for one in a hundred.
    let with_state = request("").replace(r#""name""#, r#""traceState":"a=b,ot=th:fd70a4","name""#);
    for traces in [with_state, request("sampler.type=probabilistic sampler.param=0.01")] {
        let scenario = imported("traces.json", &traces);
        assert!(scenario.contains("a sampler kept 1% of the traces"), "{scenario}");
    }
    assert!(!imported("traces.json", &request("sampler.type=const sampler.param=1")).contains("a sampler"));
}

#[test]
fn a_call_after_the_answer_cannot_fail_its_request() {
    let request = span(1, 0, "shop", "SERVER", 0, 3_000);
    let call = [span(2, 1, "shop", "CLIENT", 2_900, 9_000), span(3, 2, "audit", "SERVER", 3_000, 8_000)];
    let table = table_of(&[&zipkin(&[request, call[0], call[1]])]);
    assert_at(&table, "config.services.shop.calls", "[{ to = 'audit-queue', optional = true, timeout = '5ms' }]");
}

#[test]
fn a_cancelled_request_shows_neither_failures_nor_optional_calls() {
    for (of_request, of_query) in [("http.status_code=499", "error=aborted"), ("", "error=true rpc.grpc.status_code=1")]
    {
        let request = described(1, [1, 0], "server", "service.name=web", of_request);
        let query = described(1, [2, 1], "client", "service.name=web", &format!("db.system=redis {of_query}"));
        assert_at(&table_of(&[&(request + &query)]), "config.services.web.calls", "['redis']");
    }
}

#[test]
fn a_call_through_the_gateway_is_no_request_of_a_client() {
    let chain = ["gateway", "orders", "gateway", "users"].into_iter().zip(1..);
    let spans =
        Vec::from_iter(chain.map(|(service, id)| span(id, id - 1, service, "SERVER", id * 100, 9_000 - id * 1_000)));
    let table = table_of(&[&zipkin(&spans)]);
    assert_at(&table, "config.services.gateway.endpoints.request.calls", "['orders']");
    assert_at(&table, "config.services.orders.calls", "['gateway/request-inner']");
}

#[test]
fn a_call_without_an_answer_shows_a_timeout() {
    for has_errors in [true, false] {
        let trace = |trace| {
            let is_slow = trace < 4;
            // One timer is late.
            let length = if is_slow { 100_000 + 50_000 * u64::from(trace == 1) } else { 5_000 };
            let own = |span| Written { trace, failed: is_slow, ..span };
            let status = match (is_slow, has_errors) {
                (false, _) => r#""http.status_code":"200","#,
                (true, true) => r#""error":"context deadline exceeded","#,
                (true, false) => "",
            };
            let tags = format!(r#""tags":{{{status}"http.url":"http://search/"}}"#);
            let client = zipkin(&[Written { trace, ..span(2, 1, "web", "CLIENT", 0, length) }]);
            let server = Written { failed: is_slow && has_errors, ..own(span(3, 2, "search", "SERVER", 0, length)) };
            client.replace(r#""tags":{}"#, &tags) + &zipkin(&[own(span(1, 0, "web", "SERVER", 0, length)), server])
        };
        let table = table_of(&[&(1..30).map(trace).collect::<String>()]);
        assert_at(&table, "config.services.web.calls", "[{ to = 'search', timeout = '100ms' }]");
    }
}

#[test]
fn the_wait_for_a_message_is_no_work() {
    let sent = zipkin(&[span(1, 0, "shop", "SERVER", 90_000, 3_000), span(2, 1, "shop", "PRODUCER", 91_000, 1_000)]);
    let poll = zipkin(&[span(3, 2, "worker", "CONSUMER", 0, 95_000)]);
    let poll = poll.replace(r#""tags":{}"#, r#""tags":{"messaging.operation":"receive"}"#);
    let work = zipkin(&[Written { operation: "process", ..span(4, 2, "worker", "CONSUMER", 95_000, 9_000) }]);
    for (work, time) in [("", "'4ms'"), (&*work, "'9ms'")] {
        let table = table_of(&[&[&*sent, &poll, work].concat()]);
        assert_at(&table, "config.services.worker.time", time);
        assert_at(&table, "config.services.shop.calls", "['worker-queue']");
    }
}

#[test]
fn the_time_of_slow_failures_is_named() {
    let request = |trace| Written {
        trace,
        failed: trace == 1,
        ..span(1, 0, "pay", "SERVER", 0, if trace == 1 { 900_000 } else { 10_000 })
    };
    assert!(services(&Vec::from_iter((1..30).map(request))).contains("took 40.7ms on average, and takes 10ms"));
}

#[test]
fn work_that_begins_after_its_request_is_not_waited_for() {
    // A delay that is always the same may be that of a clock.
    for (step, calls) in [(20_000, "[{ to = 'relay-queue', optional = true, timeout = '5ms' }]"), (0, "['relay']")] {
        let trace = |trace| {
            let relay = span(2, 1, "relay", "", 300_000 + trace * step, 1_000);
            [span(1, 0, "web", "SERVER", 0, 9_000), relay].map(|span| Written { trace, ..span })
        };
        assert_at(&table_of(&[&zipkin(&Vec::from_iter((1..20).flat_map(trace)))]), "config.services.web.calls", calls);
    }
}

#[test]
fn a_host_that_only_passes_a_trace_on_is_named() {
    let traces = |host| {
        described(1, [1, 0], "server", "service.name=web", "")
            + &described(1, [2, 1], "client", "service.name=web", &format!("server.address={host}"))
            + &described(1, [3, 2], "server", "service.name=stock", "")
    };
    assert!(imported("file", &traces("orders")).contains("(stock)"));
    assert!(!imported("file", &traces("stock-svc")).contains("(stock)"));
}

#[test]
fn a_span_of_two_exporters_counts_once() {
    let spans = [span(1, 0, "shop", "SERVER", 0, 9_000), span(2, 1, "cart", "SERVER", 1_000, 2_000)];
    let exact = otlp(&spans).replace(r#"000","#, r#"400","#);
    assert_at(&table_of(&[&exact, &jaeger(&spans)]), "config.services.shop.calls", "['cart']");
}
