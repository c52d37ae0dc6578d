//! Traces that are generated: in all notations, or with many requests.

use super::{assert_at, imported, mentions, services_of, table_of};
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

/// Draws traces of a hundred spans: the notations agree, and so do the order of the spans and their number of files.
#[test]
#[ignore = "long"]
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

#[test]
fn the_rarest_of_very_many_hosts_are_one_service() {
    let request = |trace| {
        described(trace, [1, 0], "server", "service.name=hooks", "")
            + &described(trace, [2, 1], "client", "service.name=hooks", &format!("server.address=h{trace}.com"))
    };
    assert!(mentions(&imported("file", &(1..=510).map(request).collect::<String>()), &["10 hosts"]));
}

#[test]
fn rare_slow_requests_that_the_quantiles_miss_are_named() {
    let request = |trace| Written {
        trace,
        ..span(1, 0, "db", "SERVER", trace * 10_000, if trace == 1 { 3_000_000 } else { 2_000 })
    };
    assert!(mentions(&imported("file", &zipkin(&Vec::from_iter((1..=200).map(request)))), &["17ms", "2ms"]));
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
    assert!(mentions(&imported("file", &shards), &["call", "drawn"]));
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
    assert!(mentions(&imported("file", &zipkin(&Vec::from_iter((1..=60).map(request)))), &["period", "web"]));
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
    assert!(mentions(&imported("file", &slow), &["capacity", "too low"]));
    let request = |trace| {
        [
            Written { trace, failed: trace % 5 == 0, ..span(1, 0, "web", "SERVER", 0, 900) },
            Written { trace, id: 2, parent: 1, ..query },
        ]
    };
    assert!(mentions(&imported("file", &zipkin(&Vec::from_iter((1..=50).flat_map(request)))), &["20%", "load"]));
}

#[test]
fn a_row_of_calls_beside_a_long_one_is_named() {
    let call = |id, service, begin, length| span(id, 1, service, "SERVER", begin, length);
    let row = [span(1, 0, "shop", "SERVER", 0, 70_000), call(2, "cart", 0, 30_000), call(3, "stock", 30_000, 30_000)];
    assert!(!services(&row).contains("overlap"));
    let scenario = services(&[&row[..], &[call(4, "ads", 0, 60_000)]].concat());
    assert!(mentions(&scenario, &["ads", "stock", "overlap"]), "{scenario}");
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
fn the_time_of_slow_failures_is_named() {
    let request = |trace| Written {
        trace,
        failed: trace == 1,
        ..span(1, 0, "pay", "SERVER", 0, if trace == 1 { 900_000 } else { 10_000 })
    };
    assert!(mentions(&services(&Vec::from_iter((1..30).map(request))), &["40.7ms", "10ms"]));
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
