//! Traces whose requests differ, or whose spans do not mean what they seem to.

use super::traces::{Written, described, names_of_services, requests, span, zipkin};
use super::{assert_at, imported, table_of};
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
fn the_way_between_services_is_not_taken_off_a_store() {
    let call = [span(1, 0, "web", "SERVER", 0, 20_000), span(2, 1, "web", "CLIENT", 0, 14_000)];
    let query = zipkin(&[span(4, 3, "cart", "CLIENT", 3_000, 8_000)]).replace("{}", r#"{"db.system":"redis"}"#);
    let traces = zipkin(&call) + &zipkin(&[span(3, 2, "cart", "SERVER", 2_000, 10_000)]) + &query;
    assert_at(&table_of(&[&traces]), "config.services.redis.time", "'7.2ms'");
}

#[test]
fn a_query_within_another_hides_no_time() {
    let query = |span: Written, text: &str| {
        zipkin(&[span]).replace("{}", &format!(r#"{{"db.system":"mysql","db.statement":"{text}"}}"#))
    };
    let inner = |begin, length| span(3, 2, "web", "CLIENT", begin, length);
    let cases = [
        (query(inner(20_000, 500), "select items"), "['mysql', 'mysql']", "{ median = '498us', p99 = '20ms' }"),
        (query(inner(100, 20_000), "select ?"), "['mysql']", "'20ms'"),
        (query(inner(0, 500), "select orders"), "['mysql']", "'21ms'"),
        (query(Written { operation: "prepare", ..inner(0, 500) }, ""), "['mysql']", "'21ms'"),
    ];
    for (inner, calls, time) in cases {
        let outer = query(span(2, 1, "web", "CLIENT", 0, 21_000), "select orders");
        let table = table_of(&[&(zipkin(&[span(1, 0, "web", "SERVER", 0, 22_000)]) + &outer + &inner)]);
        assert_at(&table, "config.services.web.calls", calls);
        assert_at(&table, "config.services.mysql.time", time);
    }
}

#[test]
fn instances_and_clusters_are_counted_or_named() {
    let traces = |key: &str| {
        let trace = |trace| described(trace, [1, 0], "server", &format!("service.name=web {key}={trace}"), "");
        (1..=3).map(trace).collect::<String>()
    };
    assert_at(&table_of(&[&traces("host.name=localhost faas.instance")]), "config.services.web.instances", "3");
    let clusters = imported("file", &traces("k8s.cluster.name"));
    assert!(clusters.contains("several clusters") && clusters.contains("Guessed to have one instance"), "{clusters}");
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
fn a_trace_that_begins_anew_is_joined_or_named() {
    let web = described(1, [1, 0], "server", "service.name=web", "")
        + &described(1, [2, 1], "client", "service.name=web", "server.address=cart.acme.com");
    let cart = described(2, [3, 0], "server", "service.name=cart", "");
    assert!(imported("file", &(web.clone() + &cart)).contains("Clients ask cart, web."));
    let linked = cart.replace(r#""kind""#, r#""links":[{"traceId":"1","spanId":"2"}],"kind""#);
    assert_at(&table_of(&[&(web + &linked)]), "config.services.web.calls", "['cart']");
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
fn a_request_that_may_be_a_stream_is_named() {
    assert!(imported("file", &zipkin(&[span(1, 0, "web", "SERVER", 0, 30_000_000)])).contains("many seconds: web."));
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
fn no_request_waits_for_a_call_in_its_background() {
    let spans = |length| {
        [
            span(1, 0, "web", "SERVER", 0, 9_000),
            span(2, 1, "web", "", 1_000, length),
            span(3, 2, "users", "SERVER", 2_000, 900),
        ]
    };
    let calls = "[{ to = 'users-queue', optional = true, timeout = '5ms' }]";
    assert_at(&table_of(&[&zipkin(&spans(90_000))]), "config.services.web.calls", calls);
    assert_at(&table_of(&[&zipkin(&spans(9_500))]), "config.services.web.calls", "['users']");
}

#[test]
fn hosts_that_a_mesh_does_not_know_keep_their_names() {
    let call = |host| format!("upstream_cluster=PassthroughCluster http.url=http://{host}/");
    let traces = described(1, [1, 0], "server", "service.name=web", "")
        + &described(1, [2, 1], "client", "service.name=web", &call("erp"))
        + &described(1, [3, 1], "client", "service.name=web", &call("solr"));
    assert_eq!(names_of_services(&traces), "erp solr web");
}

#[test]
fn a_batch_of_messages_is_named() {
    let traces = |count| {
        described(1, [1, 0], "server", "service.name=web", "")
            + &described(
                1,
                [2, 1],
                "consumer",
                "service.name=worker",
                &format!("messaging.batch.message_count={count}"),
            )
    };
    assert!(
        imported("file", &traces(20)).contains("in batches") && !imported("file", &traces(1)).contains("in batches")
    );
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
    assert!(importer.finish(&|_| None).unwrap().contains("their endpoints are a guess"));
}

#[test]
fn a_store_at_one_host_and_port_is_one_service() {
    let traces = |other: &str| {
        let query = |trace, service, attributes: &str| {
            let resource = format!("service.name={service}");
            described(trace, [1, 0], "server", &resource, "")
                + &described(trace, [2, 1], "client", &resource, &format!("server.address=main {attributes}"))
        };
        names_of_services(&(query(1, "a", "server.port=3306 db.system=mariadb") + &query(2, "b", other)))
    };
    assert_eq!(traces("server.port=3306 db.system=mysql"), "a b main-mariadb");
    assert_eq!(traces("db.system=mysql peer.service=orders-mysql"), "a b main-mariadb");
    assert_eq!(traces("server.port=6379 db.system=redis"), "a b main-mariadb main-redis");
}

#[test]
fn a_span_without_a_kind_that_names_its_peer_is_a_call() {
    let call =
        described(1, [2, 1], "internal", "service.name=web", "peer.service=stripe http.url=https://api.stripe.com/");
    assert_eq!(names_of_services(&(described(1, [1, 0], "server", "service.name=web", "") + &call)), "stripe web");
}

#[test]
fn messages_that_become_requests_are_named() {
    assert!(imported("file", &zipkin(&[span(1, 0, "bill", "CONSUMER", 0, 900)])).contains("begin with messages"));
}

#[test]
fn two_spans_of_one_call_may_be_siblings() {
    let request = zipkin(&[span(1, 0, "web", "SERVER", 0, 9_000)]);
    for (operation, calls) in [("SELECT", "['mysql']"), ("work", "[{ to = 'mysql', times = 2 }]")] {
        let queries = zipkin(&[
            span(2, 1, "web", "CLIENT", 100, 5_000),
            Written { operation, ..span(3, 1, "web", "CLIENT", 200, 4_000) },
        ]);
        let queries = queries.replace("{}", r#"{"db.system":"mysql","db.statement":"select 1"}"#);
        assert_at(&table_of(&[&(request.clone() + &queries)]), "config.services.web.calls", calls);
    }
    let client = zipkin(&[span(2, 1, "web", "CLIENT", 100, 5_000)]).replace("{}", r#"{"server.address":"api"}"#);
    let server = zipkin(&[span(3, 1, "api", "SERVER", 200, 4_000)]);
    assert_at(&table_of(&[&(request + &client + &server)]), "config.services.web.calls", "['api']");
}

#[test]
fn the_work_of_a_consumer_may_follow_its_span() {
    let spans = [
        span(1, 0, "web", "SERVER", 0, 900),
        span(2, 1, "ship", "CONSUMER", 1_000, 1),
        span(3, 2, "ship", "", 1_001, 200_000),
    ];
    assert_at(&table_of(&[&zipkin(&spans)]), "config.services.ship.time", "'200ms'");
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
    assert!(scenario.contains("no trace does: cart calls pay."), "{scenario}");
    assert!(scenario.contains("takes 9ms in the traces, and 750ms in the metrics"), "{scenario}");
}
