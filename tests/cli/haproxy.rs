//! An oracle for the pattern `services`: three HTTP services behind HAProxy, as real programs and as a model.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::PYTHON;
use super::support::Place;
use super::support::code::PASSED;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/haproxy");
const FAULTS: [&str; 3] = ["slow", "pause", "crash"];
/// Seeds, and seconds at which the fault begins. They cover the 2 s between two health checks.
const RUNS: [(&str, &str); 4] = [("440", "4.4"), ("490", "4.9"), ("540", "5.4"), ("590", "5.9")];

/// The failed requests, and two 99th percentiles in nanoseconds: that of the successes, and the one that Faultlab reports. That has the
/// failures too, unless they were quicker than the median.
type Figures = [u64; 3];

fn p99(mut waits: Vec<u64>) -> u64 {
    waits.sort_unstable();
    waits[(waits.len() * 99).div_ceil(100) - 1]
}

fn real(fault: &str, seed: &str, at: &str) -> Figures {
    let place = Place::new();
    let file = format!("{FILES}/real.toml#{fault}");
    let set = format!("variants.{fault}.config.env.{}_AT=\"{at}\"", fault.to_uppercase());
    let path = format!("{}:{}", Path::new(&*PYTHON).parent().unwrap().display(), env!("PATH"));
    let arguments = ["run", &file, "--seed", seed, "--set", &set, "--no-page"];
    place.run_with(&arguments, &[("PATH", &path)]).exits(PASSED);
    let log = place.read(place.tree().iter().find(|name| name.ends_with("nodes.log")).unwrap());
    let visits: Vec<_> = log.lines().filter_map(|line| line.split_once(" visit ")?.1.split_once(' ')).collect();
    assert!(visits.len() > 1_750, "only {} requests were answered", visits.len());
    let mut good: Vec<u64> = visits.iter().filter(|it| it.0 == "200").map(|it| it.1.parse().unwrap()).collect();
    good.sort_unstable();
    let failed = visits.len() - good.len();
    let median = good[good.len() / 2];
    let slow_failures = visits.iter().filter(|it| it.0 != "200").map(|it| it.1.parse().unwrap());
    let counted = slow_failures.filter(|wait| *wait > median).chain(good.iter().copied()).collect();
    [failed as u64, p99(good), p99(counted)]
}

fn model(fault: &str, seed: &str, at: &str) -> Figures {
    let file = format!("{FILES}/model.toml#{fault}");
    let set = format!("variants.{fault}.fault.0.at={at}s");
    let place = Place::new();
    let ran = place.run(&["run", &file, "--seed", seed, "--set", &set, "--no-page", "--json"]).exits(PASSED);
    let summary: Value = serde_json::from_str(&ran.out).unwrap();
    let [failed, reported] = ["failed", "latency_p99_ns"].map(|name| summary["operations"][name].as_u64().unwrap());
    let trace = place.read(place.tree().iter().find(|name| name.ends_with("trace.jsonl")).unwrap());
    let (mut begun, mut good) = (BTreeMap::new(), Vec::new());
    for record in trace.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()) {
        let (Some(op), Some(time)) = (record["op"].as_u64(), record["t"].as_u64()) else { continue };
        let start = *begun.entry(op).or_insert(time);
        good.extend((record["outcome"] == "ok").then_some(time - start));
    }
    [failed, p99(good), reported]
}

/// For each fault, the sums over its runs.
fn sums(side: fn(&str, &str, &str) -> Figures) -> [Figures; 3] {
    FAULTS.map(|fault| {
        let runs = RUNS.map(|(seed, at)| side(fault, seed, at));
        [0, 1, 2].map(|figure| runs.iter().map(|run| run[figure]).sum())
    })
}

#[test]
#[ignore = "needs Python 3 and HAProxy"]
fn the_model_of_services_is_within_a_tenth_of_haproxy_and_ranks_faults_alike() {
    let (real, model) = (sums(real), sums(model));
    let all = format!("[failed, p99 of successes, p99] for {FAULTS:?}\nreal  {real:?}\nmodel {model:?}");
    println!("{all}");
    let near = |truth: u64, other: u64| truth.abs_diff(other) * 10 <= truth;
    for figure in 0..3 {
        let pairs = [0, 1, 2].map(|fault| (real[fault][figure], model[fault][figure]));
        for (real, model) in pairs {
            assert!(near(real, model), "{model} is not within 10 % of {real}: {all}");
            // Faults whose real figures are within a tenth of each other share a rank.
            for other in pairs.iter().filter(|other| !near(real, other.0)) {
                assert_eq!(real.cmp(&other.0), model.cmp(&other.1), "the ranks differ: {all}");
            }
        }
    }
}
