//! Runs of `services`: the table by service, and the files that show the call graph. The causes are in `tests/cases/causes/`.

use crate::support::{Place, code};
use serde_json::{Value, json};

/// The users call `front`, which calls `cart` and `api`, which calls `db`.
const SHOP: &str = r#"
title    = "A shop"
pattern  = "services"
duration = "12s"
expect.ignores = ["it-recovers"]
workload.pace.rate = "50/s"
config.calls.timeout = "300ms"
config.services.front = { workers = 20, time = "1ms", calls = ["cart", "api"] }
config.services.cart = { instances = 2, time = "1ms" }
config.services.api = { workers = 10, time = "1ms", calls = ["db"] }
config.services.db = { workers = 2, time = "10ms" }
"#;

fn fault(what: &str) -> String {
    format!("[[fault]]\nat = \"3s\"\nfor = \"4s\"\n{what}\n")
}

fn summary(text: &str) -> Value {
    let ran = Place::with(&[("s.toml", text)]).run(&["run", "s.toml", "--no-files", "--json"]);
    assert!([code::PASSED, code::VIOLATED, code::UNKNOWN].contains(&ran.code), "{}", ran.err);
    serde_json::from_str(&ran.out).unwrap()
}

#[test]
fn a_healthy_run_has_the_numbers_of_its_settings_and_no_cause() {
    let summary = summary(SHOP);
    assert_eq!((&summary["causes"], &summary["bottleneck"]), (&json!([]), &json!("db")));
    let service = |name: &str| summary["services"].as_array().unwrap().iter().find(|one| one["name"] == name).unwrap();
    let number = |name: &str, field: &str| service(name)[field].as_u64().unwrap();
    assert_eq!(summary["operations"]["invoked"], number("front", "requests"));
    // Each request takes 10 ms of the 24 s that two workers have.
    assert!(number("db", "busy_ppm").abs_diff(number("db", "ok") * 10_000 / 24) < 1_000, "{}", service("db"));
    assert!((10_400_000..12_400_000).contains(&number("db", "latency_p50_ns")), "{}", service("db"));
    assert!(number("api", "occupied_ppm") > 10 * number("api", "busy_ppm"), "waiting for `db` is not its own work");
}

#[test]
fn many_services_fit_on_one_screen_with_the_culprit_first() {
    let names: Vec<String> = (0..40).map(|number| format!("s{number}x")).collect();
    let tables: String = names.iter().map(|name| format!("config.services.{name} = {{}}\n")).collect();
    let calls = format!("[{names:?}, \"api\"]");
    let text = SHOP.replace(r#"["cart", "api"]"#, &calls).replace("50/s", "10/s") + &tables + &fault(r#"crash = "db""#);
    let place = Place::with(&[("s.toml", &text)]);
    let out = place.run_with(&["run", "s.toml", "--no-files"], &[("COLUMNS", "80")]).out;
    assert!(out.lines().count() <= 26 && out.lines().all(|line| line.chars().count() <= 80), "{out}");
    assert!(out.lines().skip_while(|line| !line.starts_with("Service")).nth(1).unwrap().starts_with("db "), "{out}");
    assert!(out.contains("38 more services: --verbose") && out.contains("Cause       db was down from 3 s"), "{out}");
    let all = place.run(&["run", "s.toml", "--no-files", "--verbose"]).out;
    assert!(names.iter().all(|name| all.contains(&format!("\n{name} "))), "{all}");
}

#[test]
fn charts_cover_the_whole_run_although_the_trace_is_cut() {
    let text = format!("{SHOP}limits.trace = 500\n{}", fault(r#"slow = { who = "db", work = 10 }"#));
    let place = Place::with(&[("s.toml", &text)]);
    let out = place.run(&["run", "s.toml", "--no-page"]).exits(code::PASSED).out;
    let chart = |name: &str| place.read(&format!("out/services/s/charts/{name}.svg"));
    assert!(chart("graph").contains("db was saturated") && chart("timeline").contains("Trace cut"));
    for name in ["performance", "gauges"] {
        assert!(chart(name).contains("slow db") && !chart(name).contains("nothing recorded"), "{name}");
    }
    let summary: Value = serde_json::from_str(&place.read("out/services/s/summary.json")).unwrap();
    assert!(summary["gauges"]["waiting"]["db"]["most"].as_u64().unwrap() > 20, "{}", summary["gauges"]);
    let all =
        out.split_whitespace().find(|word| word.starts_with("limits.trace=")).expect("the screen says how to get all");
    let out = place.run(&["run", "s.toml", "--no-page", "--set", all]).exits(code::PASSED).out;
    assert!(!out.contains("keeps all of it"), "{out}");
}

/// The first cause of a run in words.
fn cause(duration: &str, more: &str) -> String {
    let summary = summary(&format!("title = 'T'\npattern = 'services'\nduration = '{duration}'\n{more}"));
    summary["causes"][0]["text"].as_str().unwrap().to_owned()
}

/// The crash fails the calls that the partition alone only delays, so the run itself meets the bound on the latency.
#[test]
fn a_fault_breaks_the_bounds_that_a_run_with_it_alone_misses() {
    let file = |faults: &str| {
        format!(
            "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '20/s'\n\
            config = {{ services = {{ api = {{ calls = ['pay'], blocking = false }}, pay = {{}} }}, calls.profile = 'grpc-go' }}\n\
            expect = {{ success_rate = '>= 99%', latency_p99 = '<= 500ms' }}\nfault = [{faults}]"
        )
    };
    let faults =
        ["{ at = '8s', for = '2s', crash = 'pay' }", "{ at = '5s', for = '10s', partition = [['api'], ['pay']] }"];
    let both = summary(&file(&faults.join(", ")));
    for (fault, control) in faults.iter().zip(both["controls"]["faults"].as_array().unwrap()) {
        let alone = summary(&file(fault));
        let missed = alone["expectations"].as_array().unwrap().iter().filter(|bound| bound["status"] == "unmet");
        let missed: Vec<&Value> = missed.map(|bound| &bound["name"]).collect();
        assert!(!missed.is_empty() && control["breaks_alone"] == json!(missed), "{control}: {missed:?}");
    }
}

#[test]
fn a_share_counts_the_requests_that_wait_behind_the_service() {
    let more = "config.services = { api = { calls = ['db'], blocking = false, queue = 2000 }, db = { queue = 2000, time = '1ms' } }\n\
        config.calls.timeout = 'none'\nworkload.pace.rate = '100/s'\n\
        fault = [{ at = '5s', for = '10s', pause = 'db' }, { at = '7s', for = '6s', errors = { who = 'api', share = '20%' } }]";
    let text = cause("30s", more);
    let share = text.strip_prefix("api failed ").and_then(|rest| rest.split_once('%')?.0.parse::<u32>().ok());
    assert!(share.is_some_and(|share| (15..=25).contains(&share)), "{text}");
}
