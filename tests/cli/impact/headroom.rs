//! Failures that overload the instances which they leave.

use super::*;

/// Each of three instances answers 69 requests a second.
const APP: &str = "workload.call.timeout = '5s'\nconfig.zones = 3\n\
    config.services.app = { instances = 3, time = '145ms', platform = 'kubernetes', queue = 1000 }";

fn at(rate: u32, more: &[&str]) -> Value {
    let place = system(&format!("workload.pace = {{ rate = '{rate}/s', arrivals = 'constant' }}\n{APP}"));
    serde_json::from_str(&place.run(&[&["impact", "s.toml", "--json", "--no-files"], more].concat()).out).unwrap()
}

#[test]
fn a_slight_overload_that_a_queue_hides_gets_a_note() {
    for (rate, of_peak, of_zone) in [(95, false, false), (107, true, false), (142, false, true)] {
        let result = at(rate, &["--cures", "0"]);
        let notes = result["notes"].as_array().unwrap();
        let has = |what| notes.iter().filter_map(Value::as_str).any(|it| it.contains(what) && it.contains("pile up"));
        assert_eq!((has("peak"), has("If zone")), (of_peak, of_zone), "at {rate}: {notes:?}");
    }
}

#[test]
#[ignore = "long"]
fn a_zone_that_leaves_too_few_instances_is_cured_by_more() {
    // The load needs 2.6 instances. Four keep it below 70 %, and two thirds of six are four.
    let result = at(180, &["--cures", "4"]);
    let cures = row(&result, "zone 1")["cures"].as_array().unwrap();
    let cure = cures.iter().find(|cure| cure["cure"] == "more instances").unwrap_or_else(|| panic!("{cures:?}"));
    assert_eq!((&cure["changes"][0], &cure["helps"]), (&"config.services.app.instances = 6".into(), &true.into()));
}

#[test]
fn an_only_consumer_that_stays_down_gets_a_note() {
    let place = system("config.queues.jobs.consumer = 'work'\nconfig.services = { web.calls = ['jobs'], work = {} }");
    let notes = impact(&place, &["--no-files", "--cures", "0"])["notes"].to_string();
    assert!(notes.contains("If work crashes") && notes.contains("messages pile up at jobs"), "{notes}");
}

#[test]
fn an_only_instance_behind_a_queue_gets_a_note() {
    let place = system(
        "config.queues.jobs.consumer = 'work'\n\
         config.services = { web.calls = ['jobs'], work = { instances = 2, calls = ['sms'] }, sms = {} }",
    );
    let notes = impact(&place, &["--no-files", "--cures", "0"])["notes"].to_string();
    assert!(notes.contains("There is only one instance of sms, and a queue hides"), "{notes}");
}

#[test]
fn a_long_crash_that_reaches_the_limit_of_events_is_no_pass() {
    let place = system(
        "config.queues.jobs = { consumer = 'work', replicated = true }\nconfig.services = { web = { instances = 2, calls = ['jobs'] }, \
         work = { instances = 2, calls = ['db'] }, db = { instances = 2, database.failover = '1s' } }",
    );
    let tolerating = ["impact", "s.toml", "--for", "2s", "--cures", "0", "--no-files", "--tolerate", "100%"];
    place.run(&tolerating).exits(code::PASSED);
    let ran = place.run(&[&tolerating[..], &["--set", "limits.events=100000"]].concat()).exits(code::UNKNOWN);
    assert_eq!(
        ran.out.lines().filter(|line| line.contains(" ? ")).count(),
        2,
        "only that row and its note: {}",
        ran.out
    );
}

#[test]
fn a_rollout_that_kills_long_work_is_cured_by_time_to_finish() {
    let place = system(
        "workload = { pace.rate = '20/s', call.timeout = '20s' }\nexpect.success_rate = '>= 99%'\n\
         config.services.app = { instances = 2, workers = 200, time = '4s', shutdown = { pre_stop = '2s', grace = '3s' } }",
    );
    let result: Value = serde_json::from_str(&place.run(&["impact", "s.toml", "--json"]).out).unwrap();
    let rollout = result["events"].as_array().unwrap().iter().find(|it| it["target"] == "app").unwrap();
    let cure = &rollout["cures"][0];
    assert_eq!((&cure["cure"], &cure["helps"]), (&"time to finish before an instance stops".into(), &true.into()));
    // The scenario of the row has the file's objective.
    let ran = place.run(&["run", "out/services/s/impact/rollout-app.toml", "--no-files"]).exits(code::VIOLATED);
    assert!(ran.out.contains("FAIL    rollout  "), "{}", ran.out);
}

#[test]
fn a_cure_for_an_only_instance_is_tried_against_the_slowness_of_both() {
    // A slow psp takes 400 ms, which a shorter timeout would not allow.
    let place = system(
        "workload = { pace.rate = '50/s', call.timeout = '2s' }\nexpect.latency_p99 = '<= 800ms'\nconfig.calls.timeout = '500ms'\n\
         config.services = { api = { instances = 3, workers = 50, calls = ['psp'] }, psp = { time = '20ms', workers = 50 } }",
    );
    let result = impact(&place, &["--no-files"]);
    let cures = row(&result, "psp")["cures"].as_array().unwrap();
    assert_eq!(cures[0]["cure"], "another instance, and a retry with the present timeout", "{cures:?}");
    let shorter = cures.iter().find(|cure| cure["cure"] == "another instance, and a retry on it").unwrap();
    assert!(shorter["helps"] == false && shorter["harm"].is_object(), "{shorter}");
}
