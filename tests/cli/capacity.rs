//! `faultlab capacity`: what it prints and writes, and laws that span several runs. Single answers are in `tests/cases/capacity/`.

use super::support::{Place, code};
use serde_json::Value;

/// One worker needs 50 ms for a request, and requests come evenly. So 20 a second fit, and no more.
const EVEN: &str = r#"
title    = "One worker"
pattern  = "services"
duration = "20s"

[config.services]
api = { workers = 1, time = "50ms" }

[workload]
pace = { rate = "6/s", arrivals = "constant" }

[expect]
success_rate = ">= 99%"
latency_p99  = "<= 200ms"
"#;

fn capacity(text: &str, more: &[&str]) -> Value {
    let place = Place::with(&[("s.toml", text)]);
    let ran = place.run(&[&["capacity", "s.toml", "--json"], more].concat()).exits(code::PASSED);
    serde_json::from_str(&ran.out).unwrap()
}

fn per_second(answer: &Value) -> f64 {
    answer["limit"].as_f64().unwrap_or_else(|| panic!("{answer}")) / 1_000.0
}

#[test]
fn it_prints_the_limit_draws_a_chart_and_exits_with_its_verdict() {
    let place = Place::with(&[("s.toml", EVEN)]);
    let with = |more: &[&str]| place.run(&[&["capacity", "s.toml", "--seeds", "1"], more].concat());
    let out = with(&[]).exits(code::PASSED).out;
    assert!(out.contains("up to 20") && out.contains("api saturates first"), "{out}");
    assert!(place.read("out/services/s/capacity/capacity.svg").contains("latency_p99, in ms"));
    let out = with(&["--vary", "api.instances", "--rate", "90/s"]).exits(code::PASSED).out;
    assert!(out.contains("at least 5"), "{out}");
    let out = with(&["--set", "expect.latency_p99=< 1ms"]).exits(code::VIOLATED).out;
    assert!(out.contains("the objective fails at all values that were tried"), "{out}");
    with(&["--vary", "title"]).exits(code::BAD_INPUT);
}

#[test]
#[ignore = "long"]
fn the_relief_doubles_what_arithmetic_says_is_short_and_nothing_else() {
    // Each allows about 20 requests a second, and all else at least 40.
    let cases: [(&str, &[&str]); 6] = [
        ("api = { calls = ['db'] }\ndb = { cores = 1, time = '50ms' }", &["db.cores=2"]),
        ("api = { workers = 1, calls = ['db'] }\ndb = { cores = 2, time = '50ms' }", &["api.workers=2"]),
        ("api = { calls = [{ to = 'db', pool = 1 }] }\ndb = { time = '50ms' }", &["api.calls.db.pool=2"]),
        ("api = { calls = ['db'] }\ndb = { limit = '20/s' }", &["db.limit=40/s"]),
        ("api = { cpu_limit = '200m', time = '10ms' }", &["api.cpu_limit=400m"]),
        (
            "api = { cores = 1, time = '48ms', calls = ['db'] }\ndb = { workers = 1, time = '50ms' }",
            &["api.cores=2", "db.workers=2"],
        ),
    ];
    for (services, expected) in cases {
        let text = EVEN.replace(r#"api = { workers = 1, time = "50ms" }"#, services);
        let relief = &capacity(&text, &["--seeds", "1"])["without_faults"]["relief"];
        let changes: Vec<&str> = relief["changes"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        let is_there = |change: &&str| changes.contains(&&*format!("config.services.{change}"));
        assert!(changes.len() == expected.len() && expected.iter().all(is_there), "{services}: {relief}");

        let rate = format!("workload.pace.rate={}/s", relief["at"].as_f64().unwrap() / 1e3);
        let mut run = vec!["run", "s.toml", "--no-files", "--set", &rate];
        let place = Place::with(&[("s.toml", &text)]);
        place.run(&run).exits(code::VIOLATED);
        run.extend(changes.iter().flat_map(|change| ["--set", change]));
        place.run(&run).exits(code::PASSED);
    }
}

#[test]
#[ignore = "long"]
fn under_a_hash_any_zone_may_be_the_worst_to_lose() {
    let text = "title = 's'\npattern = 'services'\nduration = '20s'\nworkload.popularity = 'zipf'\nconfig.zones = 3\n\
        expect = { success_rate = '>= 99.5%', latency_p99 = '<= 300ms' }\n[config.services]\n\
        api = { instances = 3, workers = 200, calls = [{ to = 'b', balancer = 'ring-hash' }] }\n\
        b = { instances = 22, cores = 1, time = '10ms' }";
    let limit = |lost| per_second(&capacity(text, &["--seeds", "1", "--lose", lost])["with_faults"]);
    assert!(limit("zone") <= limit("zone-3"));
}
