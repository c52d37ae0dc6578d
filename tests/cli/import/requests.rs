//! Traces whose requests differ, or whose spans do not mean what they seem to.

use super::traces::{Written, described, requests, span, zipkin};
use super::{assert_at, imported, mentions, table_of};
use faultlab_import::Importer;

#[test]
fn requests_with_one_name_are_told_apart_by_their_path_or_their_caller() {
    let cases = [
        ("url.path=/api/v1/{}/77", "request-to-prices"),
        ("graphql.operation.name={}", "request-prices"),
        ("", "request-for-request-for-web"),
    ];
    for (subject, endpoint) in cases {
        let trace = |trace: u64| {
            let [front, store] = [["web", "prices"], ["admin", "reports"]][trace as usize % 2];
            let subject = subject.replace("{}", store);
            described(trace, [1, 0], "server", &format!("service.name={front}"), "")
                + &described(trace, [2, 1], "server", "service.name=proxy", "")
                + &described(trace, [3, 2], "server", "service.name=catalog", &subject)
                + &described(trace, [4, 3], "server", &format!("service.name={store}"), "")
        };
        let table = table_of(&[&(1..=40).map(trace).collect::<String>()]);
        assert_at(&table, "config.services.web.calls", "['proxy/request-for-web']");
        assert_at(&table, "config.services.proxy.endpoints.request-for-web.calls", &format!("['catalog/{endpoint}']"));
        assert_at(&table, &format!("config.services.catalog.endpoints.{endpoint}.calls"), "['prices']");
    }
}

#[test]
fn slow_queries_of_a_store_are_an_endpoint() {
    let traces = requests(|trace| {
        let query = |operation, length| Written { operation, ..span(0, 0, "web", "CLIENT", 0, length) };
        [query("GET key", 100), query("SCAN all", 5_000)][..if trace % 5 == 0 { 2 } else { 1 }].to_vec()
    });
    let table = table_of(&[&traces.replace("{}", r#"{"db.system":"redis"}"#)]);
    assert_at(
        &table,
        "config.services.web.calls",
        "['redis/GET-for-web', { to = 'redis/SCAN-for-web', share = '20%' }]",
    );
    assert_at(&table, "config.services.redis.endpoints.SCAN-for-web.time", "'5ms'");
}

#[test]
fn a_failure_that_is_passed_on_makes_no_call_optional() {
    for [inner, outer] in [[429, 429], [408, 408], [500, 424]] {
        let trace = |trace| {
            let status = |failed| format!("http.status_code={}", if trace == 1 { failed } else { 200 });
            described(trace, [1, 0], "server", "service.name=web", &status(outer))
                + &described(
                    trace,
                    [2, 1],
                    "client",
                    "service.name=web",
                    &format!("error={} {}", trace == 1, status(inner)),
                )
                + &described(trace, [3, 2], "server", "service.name=cart", &status(inner))
        };
        assert_at(&table_of(&[&(1..30).map(trace).collect::<String>()]), "config.services.web.calls", "['cart']");
    }
}

#[test]
fn a_fan_out_keeps_its_narrow_and_its_wide_requests() {
    for (narrow, calls) in [(1, "[['item', { to = 'item', times = 39 }]]"), (0, "[{ to = 'item', times = 40 }]")] {
        let trace = |trace| {
            let items =
                (0..if trace % 10 == 0 { 40 } else { narrow }).map(|id| span(id + 2, 1, "item", "SERVER", 100, 500));
            items.chain([span(1, 0, "web", "SERVER", 0, 900)]).map(move |span| Written { trace, ..span })
        };
        let table = table_of(&[&zipkin(&Vec::from_iter((1..=50).flat_map(trace)))]);
        assert_at(&table, "config.services.web.endpoints.with-item.calls", calls);
        assert_at(&table, "workload.ask", "{ web = 900, 'web/with-item' = 100 }");
    }
}

#[test]
fn errors_that_are_answers_make_no_call_optional() {
    for answer in [
        r#""rpc.connect_rpc.error_code":"not_found","error":"true""#,
        r#""error":"NOT_FOUND: no cart""#,
        r#""error":"rpc error: code = AlreadyExists desc = twice""#,
        r#""error":"ERROR: duplicate key value violates unique constraint""#,
    ] {
        let traces = requests(|trace| vec![Written { failed: trace < 9, ..span(0, 0, "cart", "SERVER", 0, 500) }]);
        assert_at(&table_of(&[&traces.replace(r#""error":"500""#, answer)]), "config.services.web.calls", "['cart']");
    }
}

#[test]
fn a_call_that_is_cancelled_after_the_same_time_has_a_timeout() {
    let traces = |error| {
        let call = |trace| Written {
            failed: trace < 5,
            ..span(0, 0, "web", "CLIENT", 0, if trace < 5 { 5_000 } else { 500 })
        };
        let tags = |error: &str| format!(r#""tags":{{{error}"http.url":"http://ads/"}}"#);
        requests(|trace| vec![call(trace)])
            .replace(r#""tags":{"error":"500"}"#, &tags(&format!(r#""error":"{error}","#)))
            .replace(r#""tags":{}"#, &tags(r#""http.status_code":"200","#))
    };
    let table = table_of(&[&traces("context canceled")]);
    assert_at(&table, "config.services.web.calls", "[{ to = 'ads', optional = true, timeout = '5ms' }]");
    assert_at(
        &table_of(&[&traces("read ECONNRESET")]),
        "config.services.web.calls",
        "[{ to = 'ads', optional = true }]",
    );
}

#[test]
#[ignore = "long"]
fn no_free_text_of_a_span_is_written() {
    let tags = [
        "{}",
        r#"{"url.path":"/users/hunter","http.request.method":"hunter"}"#,
        r#"{"db.system":"redis","db.statement":"GET hunter"}"#,
        r#"{"messaging.system":"kafka","messaging.destination.name":"hunter"}"#,
        r#"{"url.full":"https://hunter:hun/ter@api/hunter?hunter"}"#,
        r#"{"db.system":"mysql","server.address":"Password=hunter;Server=db"}"#,
    ];
    let names = ["hunter", "GET", "POST /hook/hunter", "mail hunter@example.com", "SELECT 'hunter'", "a.B/hunter"];
    for (tags, name) in tags.into_iter().flat_map(|tags| names.map(|name| (tags, name))) {
        for kind in ["SERVER", "CLIENT", "CONSUMER", "PRODUCER", ""] {
            let service = if matches!(kind, "SERVER" | "CONSUMER") { "api" } else { "web" };
            let call = |operation, length| Written { operation, ..span(0, 0, service, kind, 0, length) };
            let job = zipkin(&[Written { trace: 9_999, operation: name, ..span(1, 0, "web", "", 0, 100) }]);
            let traces = requests(|_| vec![call(name, 100), call("GET /hunter", 900)]) + &job;
            let scenario = imported("traces.json", &traces.replace("{}", tags));
            assert!(!scenario.contains("hunter"), "{name} {kind} {tags}\n{scenario}");
        }
    }
}

#[test]
fn an_endpoint_is_named_after_what_is_known_to_be_a_name() {
    for (tags, name) in [
        ("http.request.method=GET http.route=/orders/{id}", "GET-orders-id"),
        ("rpc.service=shop.Cart rpc.method=AddItem", "AddItem"),
        ("uri=/owners/{id} outcome=SUCCESS", "owners-id"),
        ("code.function.name=send_mail", "send_mail"),
    ] {
        let trace = |trace: u64| match trace % 2 {
            0 => described(trace, [1, 0], "server", "service.name=web", ""),
            _ => {
                described(trace, [1, 0], "server", "service.name=web", tags)
                    + &described(trace, [2, 1], "server", "service.name=db", "")
            }
        };
        let table = table_of(&[&(1..=40).map(trace).collect::<String>()]);
        assert_at(&table, &format!("config.services.web.endpoints.{name}.calls"), "['db']");
    }
}

#[test]
fn endpoints_with_one_title_keep_their_names_when_the_mix_changes() {
    for (quick, slow) in [(1, 3), (3, 1)] {
        let call = |operation, length| Written { operation, ..span(0, 0, "api", "SERVER", 0, length) };
        let traces = requests(|_| [vec![call("GET /b", 100); quick], vec![call("GET /a", 900); slow]].concat());
        assert_at(&table_of(&[&traces]), "config.services.api.endpoints.GET-local.time", "'100us'");
        assert_at(&table_of(&[&traces]), "config.services.api.endpoints.GET-local-b.time", "'900us'");
    }
}

#[test]
fn load_that_only_the_metrics_have_is_shared_as_the_traced_calls_are() {
    let call = |operation, length| Written { operation, ..span(0, 0, "cart", "SERVER", 0, length) };
    let traces = requests(|trace| vec![if trace % 4 == 0 { call("put", 900) } else { call("get", 100) }]);
    let series =
        ["web", "cart"].map(|to| format!(r#"{{"metric":{{"client":"user","server":"{to}"}},"value":[1,"2.5"]}}"#));
    let metrics = format!(r#"{{"status":"success","data":{{"resultType":"vector","result":[{}]}}}}"#, series.join(","));
    assert_at(&table_of(&[&traces, &metrics]), "workload.ask", "{ web = 500, 'cart/get' = 375, 'cart/put' = 125 }");
    let mut importer = Importer::new(None);
    [traces, metrics].iter().for_each(|text| importer.add("file", text).unwrap());
    assert!(importer.finish(&|_| None).unwrap().contains("endpoints are a guess"));
}

#[test]
fn calls_and_times_of_metrics_that_contradict_the_traces_are_named() {
    let traces = requests(|_| vec![span(0, 0, "cart", "SERVER", 0, 500), span(0, 0, "pay", "SERVER", 0, 500)]);
    let series = |name: &str, labels: &str, count: u64| {
        let values = Vec::from_iter((0..5).map(|step| format!(r#"[{},"{}"]"#, step * 10, step * count)));
        let metric = format!(r#"{{"__name__":"traces_service_graph_request_{name}",{labels}}}"#);
        format!(r#"{{"metric":{metric},"values":[{}]}}"#, values.join(","))
    };
    let mut all = Vec::new();
    for (client, server) in [("user", "web"), ("web", "cart"), ("cart", "pay")] {
        all.push(series("total", &format!(r#""client":"{client}","server":"{server}""#), 100));
    }
    for (bound, count) in [("0.5", 0), ("1", 100), ("+Inf", 100)] {
        all.push(series("server_seconds_bucket", &format!(r#""client":"user","server":"web","le":"{bound}""#), count));
    }
    let metrics = format!(r#"{{"status":"success","data":{{"resultType":"matrix","result":[{}]}}}}"#, all.join(","));
    let mut importer = Importer::new(None);
    [traces, metrics].iter().for_each(|text| importer.add("file", text).unwrap());
    let scenario = importer.finish(&|_| None).unwrap();
    assert!(scenario.contains("cart calls pay"), "{scenario}");
    assert!(mentions(&scenario, &["9ms", "750ms"]), "{scenario}");
}
