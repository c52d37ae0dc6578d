//! Random series of Prometheus, whose rates and quantiles must be those that Prometheus itself computes.

use faultlab_import::{Imported, Importer, Refusal};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::process::Command;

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
