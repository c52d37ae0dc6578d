//! The replicated log: conversations, formulas away from their defaults, what weak settings cost, and refused settings.

use crate::{passed, remarked};
use faultlab_data::log::Log;
use faultlab_scenario::Pattern;
use faultlab_search::explore::study::measure_at;
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Log, "src/log/conversations").check();
}

#[test]
fn formulas_and_measurements_agree_away_from_the_defaults() {
    for (name, trials, settings) in [
        ("log-acks-loss", 300, &["rate=40/s", "latency=20ms"][..]),
        ("log-acks-latency", 1, &["latency=30ms"][..]),
        ("log-durability", 1, &["replicas=5", "min_insync=3"][..]),
        ("log-rebalance", 40, &["partitions=23", "consumers=5", "heartbeat=1s"][..]),
        ("log-consumer-crash", 200, &["session=10s", "heartbeat=2s"][..]),
    ] {
        let model = Log::models().iter().find(|model| model.name == name).unwrap();
        let values = model.at(settings.iter().copied()).unwrap();
        for case in 0..(model.cases)(&values).len() {
            let measured = measure_at(model, &values, case, trials, 1);
            assert!(measured.comparisons.iter().all(|it| it.agrees), "{name} {settings:?}: {measured:?}");
        }
    }
}

#[test]
fn the_summary_counts_the_harm_that_no_property_forbids() {
    let lossy = "[workload]\npace = { rate = '40/s' }\n[network]\nloss = '5%'";
    for (config, expected) in [
        ("idempotence = true", [false; 3]),
        ("idempotence = false", [false, true, true]),
        ("acks = 0", [true, false, true]),
    ] {
        let report = passed("log", &format!("[config]\npartitions = 1\n{config}\n{lossy}"));
        assert_eq!(["lost", "duplicated", "reordered"].map(|name| remarked(&report, name) > 0), expected, "{config}");
    }
}

/// Sweeps draw neither of these faults.
#[test]
fn the_log_outlives_a_broker_that_stays_down_or_returns_empty() {
    for fault in ["", "for = '10ms'\nwipe = true"] {
        let text =
            format!("[[fault]]\nat = '1s'\ncrash = 'b1'\n{fault}\n[expect]\nsettles_within = '1s'\nelections = 1");
        assert_eq!(remarked(&passed("log", &text), "lost"), 0);
    }
}

#[test]
fn a_power_failure_of_all_brokers_loses_only_what_was_not_flushed() {
    let write = |at| format!("[[operation]]\nat = '{at}'\nclient = 'p1'\nask = 'Send {{ key: 0, records: 1 }}'\n");
    let text = format!(
        "[config]\nflush_every = '1s'\nconsumers = 0\n{}{}{}[[fault]]\nat = '2800ms'\nfor = '100ms'\ncrash = 'b?'\n\
         [expect]\nviolates = ['no-acknowledged-record-is-lost', 'replicas-agree']",
        write("500ms"),
        write("1500ms"),
        write("2500ms")
    );
    let report = passed("log", &text);
    assert_eq!((remarked(&report, "lost"), remarked(&report, "reported")), (1, 3));
}

#[test]
fn settings_that_cannot_work_are_refused_with_a_cause() {
    for (settings, cause) in [
        ("brokers = 0", "between 1 and 64"),
        ("acks = 2", "all"),
        ("replication_factor = 4", "more replicas than brokers"),
        ("acks = 1\nidempotence = true", "must wait for all"),
        ("acks = 1\ntransactions = true", "need idempotent producers"),
        ("max_in_flight = 6", "only 5 batches"),
        ("profile = 'kafka'\nsession_timeout = '1s'", "`heartbeat` is 2s"),
        ("acks = 0\n[workload]\npace = { think = '0s' }", "no time pass"),
        ("[workload]\naborts = '1%'", "only transactions"),
        ("[[operation]]\nat = '1s'\nclient = 'p1'\nask = 'Send { key: 0, records: 0 }'", "1 to 320 records"),
    ] {
        crate::assert_refused("log", settings, cause);
    }
}
