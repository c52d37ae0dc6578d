//! Series of Prometheus. In those of each product, clients ask `shop` 100 times, which calls `stock` 50 times, of which 5 fail.

use super::traces::{span, zipkin};
use super::{assert_at, imported, table_of};
use faultlab_import::{Imported, Importer, Refusal};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::process::Command;

#[track_caller]
fn assert_shop(table: &toml::Table) {
    assert_at(table, "config.services.shop.calls", r#"[{ to = "stock", share = "50%" }]"#);
    assert_at(table, "config.services.stock.errors", r#""10%""#);
    // The failures of the shop are those of its calls.
    assert_at(table, "config.services.shop.errors", "");
}

#[test]
fn istio_reports_each_call_twice() {
    let mut text = "# TYPE istio_requests_total counter\nenvoy_up 1\n".to_owned();
    for reporter in ["source", "destination"] {
        for (from, to, good, quick) in [("istio-ingressgateway", "shop", 95, 20), ("shop", "stock", 45, 10)] {
            let edge = format!(r#"reporter="{reporter}",source_workload="{from}",destination_workload="{to}""#);
            text += &format!("istio_requests_total{{{edge},response_code=\"200\"}} {good}\n");
            text += &format!("istio_requests_total{{{edge},response_code=\"503\"}} 5\n");
            for bound in [quick.to_string(), "+Inf".to_owned()] {
                text += &format!("istio_request_duration_milliseconds_bucket{{{edge},le=\"{bound}\"}} {}\n", good + 5);
            }
        }
    }
    let table = table_of(&[&text]);
    assert_shop(&table);
    assert_at(&table, "config.services.stock.time", r#"{ median = "5ms", p99 = "9.9ms" }"#);
    // Half of its 10 ms wait for 5 ms.
    assert_at(&table, "config.services.shop.time.median", r#""7.5ms""#);
}

#[test]
fn labels_that_a_sum_has_dropped_are_named() {
    let rate = |labels: &str| (labels.to_owned(), r#""value":[1,"2.5"]"#.to_owned());
    let text = super::imported("a.json", &answer(&[rate(r#""destination_app":"shop""#)]));
    assert!(text.contains("`reporter`") && text.contains("`response_code`"), "{text}");
    let both = [r#""server":"shop","failed":"true""#, r#""server":"shop","failed":"false""#];
    assert_at(&table_of(&[&answer(&both.map(rate))]), "config.services.shop.errors", "'50%'");
}

#[test]
fn a_request_asks_exactly_one_version_of_a_service() {
    let edge = |to, count| {
        format!(
            "istio_requests_total{{source_app=\"web\",destination_workload=\"{to}\",destination_service_name=\"cart\"}} {count}\n"
        )
    };
    let text = edge("old", 90) + &edge("new", 10) + "istio_requests_total{destination_app=\"web\"} 100\n";
    let apart = super::manifests::workload("old", "") + &super::manifests::workload("new", "");
    assert_at(&table_of(&[&text, &apart]), "config.services.web.calls", "[{ one_of = { old = 90, new = 10 } }]");
}

#[test]
fn the_requests_that_do_not_fail_make_all_recorded_calls() {
    let text = "istio_requests_total{destination_app=\"api\",response_code=\"500\"} 40\nistio_requests_total{destination_app=\"api\"} 60\n\
                istio_requests_total{source_app=\"api\",destination_app=\"db\"} 30\n";
    assert_at(&table_of(&[text]), "config.services.api.calls", "[{ to = 'db', share = '50%' }]");
}

/// The answer of the API: the labels of each series, and what follows them.
fn answer(series: &[(String, String)]) -> String {
    let all: Vec<String> =
        series.iter().map(|(labels, values)| format!(r#"{{"metric":{{{labels}}},{values}}}"#)).collect();
    format!(r#"{{"status":"success","data":{{"resultType":"vector","result":[{}]}}}}"#, all.join(","))
}

#[test]
fn rates_of_linkerd_give_the_pace() {
    let one = |labels: &str, class: &str, rate: u32| {
        (
            format!(r#""deployment":"shop",{labels},"classification":"{class}""#),
            format!(r#""value":[1700000000.5,"{rate}"]"#),
        )
    };
    let inbound = r#""direction":"inbound","tls":"no_identity""#;
    let outbound = r#""direction":"outbound","dst_deployment":"stock""#;
    let text = answer(&[
        one(inbound, "success", 95),
        one(inbound, "failure", 5),
        one(outbound, "success", 45),
        one(outbound, "failure", 5),
    ]);
    assert_shop(&table_of(&[&text]));
    // Traces are a sample, so the rate is that of the metrics.
    let both = table_of(&[&zipkin(&[span(1, 0, "shop", "SERVER", 0, 7_000)]), &text]);
    assert_at(&both, "workload.pace.rate", r#""100/s""#);
    assert_at(&both, "config.services.shop.time", r#""7ms""#);
}

#[test]
fn a_range_of_the_connector_gives_rates_across_restarts() {
    let one = |name: &str, client: &str, server: &str, kind: &str, step: u32| {
        let labels = format!(
            r#""__name__":"traces_service_graph_request_{name}","client":"{client}","server":"{server}","connection_type":"{kind}""#
        );
        (labels, format!(r#""values":[[0,"900"],[2,"{}"],[4,"{step}"]]"#, 900 + step))
    };
    let table = table_of(&[&answer(&[
        one("total", "user", "shop", "virtual_node", 100),
        one("failed_total", "user", "shop", "virtual_node", 5),
        one("total", "shop", "stock", "", 50),
        one("failed_total", "shop", "stock", "", 5),
        one("total", "stock", "audit", "messaging_system", 50),
    ])]);
    assert_shop(&table);
    assert_at(&table, "workload.pace.rate", r#""50/s""#);
    assert_at(&table, "config.queues.audit-queue.consumer", r#""audit""#);
}

const REQUESTS: &str = "istio_requests_total";
const BUCKETS: &str = "istio_request_duration_milliseconds_bucket";

/// A series of requests to `web`. Its values are ten seconds apart, and `_` is a gap, as promtool writes them.
fn range(name: &str, mut labels: Value, values: &str) -> Value {
    labels["destination_workload"] = json!("web");
    if !name.is_empty() {
        labels["__name__"] = json!(name);
    }
    let samples: Vec<_> = (0..).step_by(10).zip(values.split(' ')).filter(|(_, value)| *value != "_").collect();
    json!({ "metric": labels, "values": samples })
}

fn import(series: &[Value]) -> Result<Imported, Refusal> {
    let mut importer = Importer::new(None);
    importer.add("file", &json!({ "data": { "resultType": "matrix", "result": series } }).to_string())?;
    importer.import(&|_| None)
}

#[test]
fn a_rate_is_checked_only_against_one_that_is_computed_otherwise() {
    // The series of two pods, what the result says, and the rate that it is checked against.
    for (name, pods, said, checked) in [
        (REQUESTS, ["500 600 700 _ _", "_ _ 0 100 200"], "\"11.3/s\"", Some(10.0)),
        (REQUESTS, ["500 _ 700 _ 900 _", "_ 500 _ 700 _ 900"], "\"20/s\"", Some(20.0)),
        (REQUESTS, ["0 100 200", "_ 7 _"], "too few samples: 1 of istio_requests_total", Some(10.0)),
        ("", ["100 200 300", "0 10 20"], "read as counters", Some(11.0)),
        ("", ["9.5 9.5 _ _", "_ _ 9.5 9.5"], "\"9.5/s\"", None),
        ("", ["52000", "17"], "the counters do not say since when", None),
        ("", ["100 200 150 250", "1 2 3 4"], "may be rates or sums of counters", None),
    ] {
        let result = import(&[0, 1].map(|pod| range(name, json!({ "pod": pod.to_string() }), pods[pod])));
        assert_eq!(result.as_ref().ok().and_then(|imported| imported.recorded()?.rate), checked, "{pods:?}");
        let text = result.map_or_else(|refusal| refusal.message, |imported| imported.scenario);
        assert!(text.contains(said), "{pods:?}: {text}");
    }
}

/// Ten minutes of four counters, each of which includes the one before. Pod 0 spans all of that time.
fn drawn_counters(random: &mut ChaCha8Rng, pod: usize) -> [String; 4] {
    let birth = if pod == 0 { 0 } else { random.random_range(0..=60) };
    let death = birth + [60, 0, 1, 5, 20, 60][pod];
    // Versions of Prometheus differ on a counter that seems to have begun about one scrape before its first sample.
    let mut counts = [[0, 3, 90_000][random.random_range(0..3)]; 4];
    let most = [900, 2_000, 900, 60].map(|most| random.random_range(21..most));
    let mut values: [Vec<String>; 4] = Default::default();
    for step in 0..=60 {
        let is_scraped = step == birth || step == death || (birth..death).contains(&step) && random.random_bool(0.8);
        let is_reset = random.random_bool(0.04);
        let mut added = 0;
        for (index, count) in counts.iter_mut().enumerate() {
            added += random.random_range(20..most[index]);
            if step > birth {
                *count = if is_reset { added } else { *count + added };
            }
            values[index].push(if is_scraped { count.to_string() } else { "_".to_owned() });
        }
    }
    values.map(|values| values.join(" "))
}

/// A test for promtool, which says that Prometheus gets the numbers of the scenario from the same series.
fn drawn_test(seed: u64) -> Value {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let mut series = Vec::new();
    let mut inputs = Vec::new();
    for pod in 0..6 {
        let mut add = |name: &str, label: &str, value: &str, values: &str| {
            series.push(range(name, json!({ "pod": pod.to_string(), label: value }), values));
            inputs.push(json!({ "series": format!("{name}{{pod='{pod}',{label}='{value}'}}"), "values": values }));
        };
        let counters = drawn_counters(&mut random, pod);
        add(REQUESTS, "response_code", if pod == 5 || pod == 0 { "503" } else { "200" }, &counters[3]);
        for (bound, values) in ["10", "50", "250", "+Inf"].into_iter().zip(&counters) {
            add(BUCKETS, "le", bound, values);
        }
    }
    let scenario: toml::Table = import(&series).unwrap().scenario.parse().unwrap();
    let web = &scenario["config"]["services"]["web"];
    // From version 3 on, a range lacks its first instant.
    let rate = |series: &str| format!("sum by (le) (rate({series}[10m1ms]))");
    let failures = rate(&format!("{REQUESTS}{{response_code='503'}}"));
    let checks = [
        (rate(REQUESTS), &scenario["workload"]["pace"]["rate"], "/s"),
        (format!("100 * {failures} / {}", rate(REQUESTS)), &web["errors"], "%"),
        (format!("histogram_quantile(0.5, {})", rate(BUCKETS)), &web["time"]["median"], "ms"),
        (format!("histogram_quantile(0.99, {})", rate(BUCKETS)), &web["time"]["p99"], "ms"),
    ];
    let checks = checks.map(|(query, ours, unit)| {
        // A scenario has three digits.
        let agrees = format!("abs({query} / {} - 1) < bool 0.0051", ours.as_str().unwrap().trim_end_matches(unit));
        json!({ "expr": agrees, "eval_time": "10m", "exp_samples": [{ "labels": "{}", "value": 1 }] })
    });
    json!({ "name": format!("seed {seed}"), "interval": "10s", "input_series": inputs, "promql_expr_test": checks })
}

#[test]
#[ignore = "needs promtool"]
fn rates_and_quantiles_are_those_of_prometheus() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, json!({ "tests": (0..100).map(drawn_test).collect::<Vec<_>>() }).to_string()).unwrap();
    let output = Command::new("promtool").args(["test", "rules"]).arg(file.path()).output().expect("promtool");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&[output.stdout, output.stderr].concat()));
}

#[test]
fn a_call_is_optional_only_if_its_caller_often_saw_it_fail() {
    let calls = |ends: &[(&str, u32, u32)]| {
        let line = |(reporter, code, count): &(&str, u32, u32)| {
            let labels =
                format!(r#"source_app="web",destination_app="cart",reporter="{reporter}",response_code="{code}""#);
            format!("istio_requests_total{{{labels}}} {count}\n")
        };
        let web = "istio_requests_total{destination_app=\"web\"} 10000\n\
                   istio_request_duration_milliseconds_bucket{destination_app=\"web\",le=\"+Inf\"} 10000\n";
        table_of(&[&(ends.iter().map(line).collect::<String>() + web)])
    };
    let path = "config.services.web.calls";
    assert_at(&calls(&[("source", 200, 9_999), ("source", 503, 1)]), path, "['cart']");
    assert_at(
        &calls(&[("source", 200, 10_000), ("destination", 200, 10_000), ("destination", 503, 2_500)]),
        path,
        "['cart']",
    );
    assert_at(&calls(&[("source", 200, 9_000), ("source", 503, 1_000)]), path, "[{ to = 'cart', optional = true }]");
}

#[test]
fn meshed_callers_that_the_series_lack_are_clients() {
    let inbound =
        |to, count| format!("response_total{{deployment=\"{to}\",direction=\"inbound\",client_id=\"a.b\"}} {count}\n");
    let text =
        inbound("web", 100) + &inbound("cart", 500) + "response_total{deployment=\"web\",dst_deployment=\"cart\"} 200";
    let table = table_of(&[&text]);
    assert_at(&table, "config.services.web.calls", "[{ to = 'cart', times = 2 }]");
    assert_at(&table, "workload.ask", "{ cart = 750, web = 250 }");
}

#[test]
fn traces_get_the_rate_of_the_services_that_they_have() {
    let rate = |to, rate| (format!(r#""destination_app":"{to}""#), format!(r#""value":[1,"{rate}"]"#));
    let metrics = answer(&[rate("web", "100.5"), rate("search", "904.5")]);
    let table = table_of(&[&zipkin(&[span(1, 0, "web.shop", "SERVER", 0, 900)]), &metrics]);
    assert_at(&table, "workload.pace.rate", "'101/s'");
    let both = zipkin(&[span(1, 0, "web", "SERVER", 0, 900), span(2, 0, "search", "SERVER", 0, 900)]);
    assert_at(&table_of(&[&both, &metrics]), "workload.ask", "{ web = 100, search = 900 }");
}

#[test]
fn more_than_one_call_for_each_request_leaves_no_request_without_one() {
    let text = "istio_requests_total{destination_app=\"web\"} 100\nistio_requests_total{source_app=\"web\",destination_app=\"db\"} 110\n";
    assert_at(&table_of(&[text]), "config.services.web.calls", "['db', { to = 'db', share = '10%' }]");
}

#[test]
fn an_answer_that_may_lack_series_is_named() {
    let whole = answer(&[(r#""server":"shop""#.to_owned(), r#""value":[1,"2.5"]"#.to_owned())]);
    for (field, is_partial) in
        [(r#""warnings":["no store"]"#, true), (r#""isPartial":true"#, true), (r#""warnings":[]"#, false)]
    {
        let text = super::imported("a.json", &whole.replacen('{', &format!("{{{field},"), 1));
        assert_eq!(text.contains("series may be missing"), is_partial, "{text}");
    }
}

#[test]
fn a_pod_counts_once_whatever_labels_its_scrapes_add() {
    let rate = |labels: &str| {
        (format!(r#""reporter":"destination","destination_app":"shop",{labels}"#), r#""value":[1,"2.5"]"#.to_owned())
    };
    for (second, expected) in [
        (r#""pod":"a","job":"two","app":"shop""#, "'2.5/s'"),
        (r#""pod":"a","job":"one","replica":"b""#, "'2.5/s'"),
        (r#""pod":"a","job":"one","request_path":"/b""#, "'5/s'"),
        (r#""pod":"b","job":"two""#, "'5/s'"),
    ] {
        assert_at(
            &table_of(&[&answer(&[r#""pod":"a","job":"one""#, second].map(rate))]),
            "workload.pace.rate",
            expected,
        );
    }
    let text = super::imported("a.json", &answer(&[r#""pod":"a""#, r#""job":"federate""#].map(rate)));
    assert!(text.contains("both with and without a pod"), "{text}");
}

#[test]
fn linkerds_encrypted_requests_come_from_the_mesh() {
    let series = [
        r#""deployment":"web","direction":"inbound","tls":"no_identity""#,
        r#""deployment":"web","direction":"outbound","dst_deployment":"cart""#,
        r#""deployment":"cart","direction":"inbound","tls":"true""#,
    ];
    let table = table_of(&[&answer(&series.map(|labels| (labels.to_owned(), r#""value":[1,"2.5"]"#.to_owned())))]);
    assert_at(&table, "workload.pace.rate", "'2.5/s'");
}

#[test]
fn workloads_behind_one_service_stand_in_for_each_other() {
    let rate = |labels: String| (labels, r#""value":[1,"2.5"]"#.to_owned());
    let istio =
        |to| format!(r#""source_workload":"web","destination_workload":"{to}","destination_service_name":"cart""#);
    let linkerd = |to| format!(r#""deployment":"web","dst_deployment":"{to}","dst_service":"cart""#);
    for series in [["old", "new"].map(istio), ["old", "new"].map(linkerd)] {
        assert_at(&table_of(&[&answer(&series.map(rate))]), "config.services.web.calls", "['cart']");
    }
}

#[test]
fn calls_that_their_server_takes_for_those_of_clients_are_named() {
    let series = [r#""reporter":"source","source_app":"web""#, r#""reporter":"destination","source_app":"unknown""#];
    let series =
        series.map(|labels| (format!(r#"{labels},"destination_app":"cart""#), r#""value":[1,"2.5"]"#.to_owned()));
    assert!(super::imported("a.json", &answer(&series)).contains("report requests without a caller"));
}

#[test]
fn a_recorded_service_is_found_by_its_workload_or_its_label() {
    let manifests = super::manifests::workload("prod-cart", "");
    for (labels, app) in [(r#""destination_workload":"prod-cart","#, "other"), ("", "cart")] {
        let series = answer(&[(format!(r#"{labels}"destination_app":"cart""#), r#""value":[1,"2.5"]"#.to_owned())]);
        let table = table_of(&[&series, &manifests.replace("app: prod-cart", &format!("app: {app}"))]);
        assert_at(&table, "config.services.cart.instances", "2");
    }
}

#[test]
fn a_request_of_a_gateway_goes_to_one_backend() {
    let edge =
        |to| (format!(r#""source_app":"istio-ingress","destination_app":"{to}""#), r#""value":[1,"2.5"]"#.to_owned());
    let table = table_of(&[&answer(&["cart", "stock"].map(edge))]);
    assert_at(&table, "workload.pace.rate", "'5/s'");
    assert_at(&table, "config.services.istio-ingress.calls", "[{ one_of = { cart = 1, stock = 1 } }]");
}

/// The rates of a service graph, from lines such as `web orders 2.5`.
fn service_graph(edges: &[&str]) -> toml::Table {
    let series = |edge: &&str| {
        let [client, server, rate] = edge.split(' ').collect::<Vec<_>>()[..] else { panic!("{edge}") };
        let kind = if server == "front" { "virtual_node" } else { "" };
        (
            format!(r#""client":"{client}","server":"{server}","connection_type":"{kind}""#),
            format!(r#""value":[1,"{rate}"]"#),
        )
    };
    table_of(&[&answer(&edges.iter().map(series).collect::<Vec<_>>())])
}

#[test]
fn a_rare_call_back_is_not_the_load_of_its_service() {
    for back in ["web web 0.5", "orders web 0.5"] {
        let table = service_graph(&["web orders 50.5", back]);
        assert_at(&table, "config.services.web.calls", "['orders']");
        assert_at(&table, "workload.pace.rate", "'50.5/s'");
    }
}

#[test]
fn a_service_may_have_the_name_of_the_connectors_clients() {
    let table = service_graph(&["user front 2.5", "front user 2.5", "user db 2.5"]);
    assert_at(&table, "config.services.user.calls", "['db']");
    assert_at(&table, "workload.pace.rate", "'2.5/s'");
}

#[test]
fn only_the_recorded_version_counts() {
    let series = answer(&[(
        r#""destination_app":"cart","destination_workload":"cart-v2""#.to_owned(),
        r#""value":[1,"2.5"]"#.to_owned(),
    )]);
    let manifests = super::manifests::workload("cart", "")
        + &super::manifests::workload("cart-v2", "").replace("replicas: 2", "replicas: 4");
    assert_at(&table_of(&[&series, &manifests]), "config.services.cart.instances", "4");
}

#[test]
fn a_call_is_optional_if_no_request_fails_with_it() {
    let series =
        [r#""server":"web""#, r#""client":"web","server":"cart""#, r#""client":"web","server":"cart","failed":"true""#];
    let table = table_of(&[&answer(&series.map(|labels| (labels.to_owned(), r#""value":[1,"2.5"]"#.to_owned())))]);
    assert_at(&table, "config.services.web.calls", "[{ to = 'cart', times = 2, optional = true }]");
}

#[test]
fn scrapes_are_not_the_requests_of_a_gateway() {
    assert_at(&service_graph(&["user nginx 0.1", "nginx web 50.5"]), "workload.pace.rate", "'50.5/s'");
}

#[test]
fn a_stated_call_that_is_recorded_as_one_of_clients_is_named() {
    let series = ["web", "stock"].map(|to| (format!(r#""destination_app":"{to}""#), r#""value":[1,"2.5"]"#.to_owned()));
    let mut importer = Importer::new(None);
    importer.add("a.json", &answer(&series)).unwrap();
    importer.add("a.yaml", &super::manifests::shop("")).unwrap();
    let notes = importer.import(&|_| None).unwrap().notes();
    assert!(notes.iter().any(|note| note.contains("in their place: web calls stock.")), "{notes:?}");
}

#[test]
fn failures_that_the_series_cannot_place_are_named() {
    for (labels, note) in [
        (r#""response_code":"503","response_flags":"UO""#, "Some calls failed at a limit"),
        (r#""response_code":"200","request_protocol":"grpc""#, "no label for the status"),
    ] {
        let series = (format!(r#""destination_app":"shop",{labels}"#), r#""value":[1,"2.5"]"#.to_owned());
        assert!(super::imported("a.json", &answer(&[series])).contains(note), "{labels}");
    }
}

/// The series of `web`, which calls `pay`. Each array has how many took up to 25, 50, 100, 500 and 1,000 ms.
fn timed(requests: [u32; 5], calls: [u32; 5]) -> String {
    let edge = |ends: &str, counts: [u32; 5]| {
        let buckets = ["25", "50", "100", "500", "1000", "+Inf"].iter().zip(counts.iter().chain(&counts[4..]));
        let lines: String =
            buckets.map(|(bound, count)| format!("{BUCKETS}{{{ends},le=\"{bound}\"}} {count}\n")).collect();
        format!("{lines}istio_requests_total{{{ends}}} {}\n", counts[4])
    };
    edge(r#"destination_app="web""#, requests) + &edge(r#"source_app="web",destination_app="pay""#, calls)
}

#[test]
fn repeated_calls_follow_each_other_if_they_fit_into_their_request() {
    let requests = [0, 0, 100, 100, 100];
    for (calls, written) in
        [([300; 5], "['pay', 'pay', 'pay']"), ([0, 300, 300, 300, 300], "[{ to = 'pay', times = 3 }]")]
    {
        assert_at(&table_of(&[&timed(requests, calls)]), "config.services.web.calls", written);
    }
}

#[test]
fn a_service_works_for_the_time_that_its_calls_leave() {
    for (requests, calls, median) in [
        // 75 ms less 1.2 times 37.5 ms.
        ([0, 0, 100, 100, 100], [0, 120, 120, 120, 120], "30ms"),
        ([0, 95, 95, 95, 100], [0, 0, 0, 0, 5], "36.3ms"),
    ] {
        let table = table_of(&[&timed(requests, calls)]);
        let time = &table["config"]["services"]["web"]["time"];
        assert_eq!(time.get("median").unwrap_or(time).as_str(), Some(median), "{table}");
    }
}

#[test]
fn a_workload_is_one_service_at_both_ends_of_calls() {
    let series = [
        r#""destination_workload":"cart-v2","destination_app":"cart""#,
        r#""source_workload":"cart-v2","destination_app":"db""#,
    ];
    let table = table_of(&[&answer(&series.map(|labels| (labels.to_owned(), r#""value":[1,"2.5"]"#.to_owned())))]);
    assert_at(&table, "config.services.cart.calls", "['db']");
}

#[test]
fn a_call_through_the_ingress_gateway_is_named() {
    let series = [
        r#""source_app":"istio-ingressgateway","destination_app":"web""#,
        r#""source_app":"web","destination_app":"istio-ingressgateway""#,
    ];
    let text = answer(&series.map(|labels| (labels.to_owned(), r#""value":[1,"2.5"]"#.to_owned())));
    assert!(super::imported("a.json", &text).contains("Some services call an ingress gateway"));
}

#[test]
fn a_service_graph_keeps_namespaces_apart() {
    let series = ["a", "b"].map(|home| format!(r#""server":"api","server_service_namespace":"{home}""#));
    let table = table_of(&[&answer(&series.map(|labels| (labels, r#""value":[1,"2.5"]"#.to_owned())))]);
    assert_at(&table, "workload.ask", "{ api-a = 500, api-b = 500 }");
}

#[test]
fn requests_are_counted_once_and_where_they_arrive() {
    let rate = |labels: &str, rate| (labels.to_owned(), format!(r#""value":[1,"{rate}"]"#));
    let of_mesh = rate(r#""destination_app":"front""#, "20.5");
    let of_graph = rate(r#""client":"user","server":"front""#, "20.5");
    assert_at(&table_of(&[&answer(&[of_mesh.clone(), of_graph.clone()])]), "workload.pace.rate", "'20.5/s'");
    let inner = rate(r#""source_app":"front","destination_app":"web""#, "102.5");
    let traces = zipkin(&[span(1, 0, "web", "SERVER", 0, 900)]);
    assert_at(&table_of(&[&traces, &answer(&[of_mesh, inner])]), "workload.pace.rate", "'103/s'");
    let query = rate(r#""client":"front","server":"front","connection_type":"database""#, "20.5");
    assert_at(&table_of(&[&answer(&[of_graph, query])]), "config.services.front.calls", "['front-db']");
}

#[test]
fn a_consumer_gets_its_load_once_and_another_load_is_named() {
    let rate = |labels: &str, rate| (labels.to_owned(), format!(r#""value":[1,"{rate}"]"#));
    let traces = zipkin(&[
        span(1, 0, "web", "SERVER", 0, 900),
        span(2, 1, "worker", "CONSUMER", 1_000, 900),
        span(3, 2, "api", "SERVER", 1_100, 100),
    ]);
    let metrics = |calls| {
        answer(&[
            rate(r#""destination_app":"web""#, "20.5"),
            rate(r#""source_app":"worker","destination_app":"api""#, calls),
        ])
    };
    assert_at(&table_of(&[&traces, &metrics("20.5")]), "workload.pace.rate", "'20.5/s'");
    let mut importer = Importer::new(None);
    [traces, metrics("80.5")].iter().for_each(|text| importer.add("file", text).unwrap());
    assert!(importer.import(&|_| None).unwrap().notes().concat().contains("api (80.5/s there, 20.5/s here)"));
}

#[test]
fn a_service_may_call_another_and_send_it_messages() {
    let rate = |labels: &str, rate| (format!(r#""server":"orders",{labels}"#), format!(r#""value":[1,"{rate}"]"#));
    let asked = (r#""server":"web""#.to_owned(), r#""value":[1,"100.5"]"#.to_owned());
    let series = [
        asked,
        rate(r#""client":"web""#, "100.5"),
        rate(r#""client":"web","connection_type":"messaging_system""#, "10.05"),
    ];
    assert_at(
        &table_of(&[&answer(&series)]),
        "config.services.web.calls",
        "['orders', { to = 'orders-queue', share = '10%' }]",
    );
}

#[test]
fn traces_get_only_the_series_of_their_own_system() {
    let rate = |labels: &str, rate| (labels.to_owned(), format!(r#""value":[1,"{rate}"]"#));
    let web =
        |home, value| rate(&format!(r#""destination_app":"web","destination_workload_namespace":"{home}""#), value);
    let metrics = answer(&[web("shop", "10.5"), web("staging", "60.5")]);
    let traces = zipkin(&[span(1, 0, "web", "SERVER", 0, 900)]);
    assert_at(&table_of(&[&traces, &metrics]), "workload.pace.rate", "'60.5/s'");
    let of_shop = traces.replace(r#""tags":{}"#, r#""tags":{"k8s.namespace.name":"shop"}"#);
    assert_at(&table_of(&[&of_shop, &metrics]), "workload.pace.rate", "'10.5/s'");
    // The metrics know the first service by another name.
    let calls = ["a", "b"].map(|to| rate(&format!(r#""source_app":"front","destination_app":"{to}""#), "10.5"));
    let spans =
        [span(1, 0, "web", "SERVER", 0, 900), span(2, 1, "a", "SERVER", 0, 9), span(3, 1, "b", "SERVER", 50, 9)];
    assert_at(&table_of(&[&zipkin(&spans), &answer(&calls)]), "workload.pace.rate", "'10.5/s'");
}

#[test]
fn a_service_graph_fails_no_request_that_is_not_found() {
    let scenario = |status| {
        let labels = |failed| format!(r#""client":"user","server":"cart","failed":"{failed}"{status}"#);
        imported("file", &answer(&[true, false].map(|failed| (labels(failed), r#""value":[1,"2.5"]"#.to_owned()))))
    };
    assert!(!scenario(r#","client_http_response_status_code":"404""#).contains("errors"));
    assert!(scenario("").contains(r#"errors = "50%""#) && scenario("").contains("such as 404"));
}

#[test]
fn times_of_hits_and_misses_are_named() {
    assert!(imported("file", &timed([60, 60, 60, 60, 100], [1; 5])).contains("on average"));
    // The slow requests are those that make a slow call.
    let scenario = imported("file", &timed([70, 70, 70, 100, 100], [0, 0, 0, 30, 30]));
    assert!(!scenario.contains("on average"), "{scenario}");
}

#[test]
fn calls_that_reach_no_pod_are_failures_of_the_service() {
    let rate = |labels: &str, rate| {
        (format!(r#""destination_service_name":"cart-svc",{labels}"#), format!(r#""value":[1,"{rate}"]"#))
    };
    let good = rate(r#""destination_app":"cart","destination_workload":"cart","response_code":"200""#, "4.5");
    let table = table_of(&[&answer(&[good, rate(r#""destination_workload":"unknown","response_code":"503""#, "0.5")])]);
    assert_at(&table, "config.services.cart.errors", "'10%'");
}

#[test]
fn the_host_of_a_service_is_that_service() {
    let rate = |server| (format!(r#""client":"web","server":"{server}""#), r#""value":[1,"2.5"]"#.to_owned());
    let table = table_of(&[&answer(&["cart", "cart.shop.svc.cluster.local", "cart:8080"].map(rate))]);
    assert_at(&table, "config.services.web.calls", "['cart']");
}

#[test]
fn no_request_waits_for_a_stream() {
    let long = |requests| timed(requests, [0, 0, 0, 0, 1]).replace(r#"le="1000""#, r#"le="60000""#);
    let scenario = imported("file", &long([1_000; 5]));
    assert!(scenario.contains("as streams and long polls do") && !scenario.contains("timeout ="), "{scenario}");
    assert_at(
        &table_of(&[&long([999, 999, 999, 999, 1_000])]),
        "config.services.web.calls",
        "[{ to = 'pay', share = '0.1%' }]",
    );
}

#[test]
fn the_pods_of_a_rollout_are_one_service() {
    let rate = |labels: &str| (format!(r#"{labels},"classification":"success""#), r#""value":[1,"2.5"]"#.to_owned());
    let series = [
        r#""direction":"outbound","deployment":"web","dst_replicaset":"cart-6d4f8b9c7d""#,
        r#""direction":"outbound","replicaset":"cart-6d4f8b9c7d","dst_deployment":"stock""#,
        r#""direction":"outbound","k8s_job":"report","dst_deployment":"stock""#,
    ];
    let series = answer(&series.map(rate));
    assert_at(&table_of(&[&series]), "config.services.web.calls", "['cart']");
    assert_at(&table_of(&[&series]), "config.services.cart.calls", "['stock']");
    assert!(imported("file", &series).contains("name no workload"));
}

#[test]
fn workloads_with_one_label_and_their_own_services_stay_apart() {
    let rate = |name| {
        let to =
            format!(r#""destination_app":"shop","destination_workload":"shop-{name}","destination_service":"{name}""#);
        (format!(r#""source_app":"web",{to}"#), r#""value":[1,"2.5"]"#.to_owned())
    };
    assert_at(
        &table_of(&[&answer(&["cart", "pay"].map(rate))]),
        "config.services.web.calls",
        "['shop-cart', 'shop-pay']",
    );
    assert_at(&table_of(&[&answer(&["canary", "stable"].map(rate))]), "config.services.web.calls", "['shop']");
}

#[test]
fn pods_with_one_name_in_two_clusters_are_added_up_and_named() {
    let rate = |site| {
        let labels = format!(r#""client":"user","server":"cart","pod":"otel-0","instance":"{site}","region":"{site}""#);
        (labels, r#""value":[1,"2.5"]"#.to_owned())
    };
    let series = answer(&["eu", "us"].map(rate));
    assert_at(&table_of(&[&series]), "workload.pace.rate", "'5/s'");
    assert!(imported("file", &series).contains(r#"{region="eu"}"#));
}

#[test]
fn stores_with_the_name_of_their_product_are_told_apart_or_named() {
    let series = |label| {
        let rate = |client| {
            let labels = format!(
                r#""client":"{client}","server":"redis","connection_type":"virtual_node","{label}":"{client}""#
            );
            (labels, r#""value":[1,"2.5"]"#.to_owned())
        };
        answer(&["cart", "search"].map(rate))
    };
    assert!(imported("file", &series("team")).contains("A service graph often names a store"));
    assert_at(&table_of(&[&series("client_server_address")]), "config.services.cart.calls", "['cart-db']");
}

#[test]
fn counters_of_one_moment_from_two_clusters_are_named() {
    let count = |site| format!("istio_requests_total{{destination_app=\"cart\",cluster=\"{site}\"}} 9\n");
    assert!(imported("file", &["eu", "us"].map(count).concat()).contains("several clusters"));
}
