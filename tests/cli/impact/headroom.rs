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
