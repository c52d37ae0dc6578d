//! Each profile of a real product says where its values come from, and behaves as `tests/oracles/profiles/compare.py` has seen the product behave.

use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_core::engine::Span;
use faultlab_discovery::registry;
use faultlab_scenario as scenario;
use faultlab_scenario::{ProfileInfo, RunOptions};
use serde_json::{Value, json};

/// Collects the strings that an enum of a schema allows.
fn choices<'s>(schema: &'s Value, found: &mut Vec<&'s str>) {
    found.extend(schema["const"].as_str());
    found.extend(schema["enum"].as_array().into_iter().flatten().filter_map(Value::as_str));
    schema["oneOf"].as_array().into_iter().flatten().for_each(|choice| choices(choice, found));
}

#[test]
fn every_profile_has_a_description() {
    let mut profiles = 0;
    for pattern in patterns::ALL.iter() {
        let schema = pattern.schema();
        let types = ["definitions", "$defs"].into_iter().filter_map(|key| schema.get(key)?.as_object()).flatten();
        let mut allowed = Vec::new();
        types.filter(|(name, _)| name.contains("Profile")).for_each(|(_, schema)| choices(schema, &mut allowed));
        let mut described: Vec<&str> = pattern.profiles().iter().filter_map(|info| info.profile).collect();
        allowed.sort_unstable();
        described.sort_unstable();
        assert_eq!(described, allowed, "{}: `Pattern::profiles` must describe each profile once", pattern.name());
        profiles += allowed.len();
    }
    assert!(profiles > 20, "the schemas have only {profiles} profiles");
}

#[test]
fn descriptions_agree_with_their_profiles() {
    for pattern in patterns::ALL.iter() {
        let nested = pattern.tables().into_iter().flat_map(|table| table.settings);
        let settings: Vec<String> = pattern.config_settings().into_iter().chain(nested).map(|it| it.name).collect();
        for info in pattern.profiles() {
            assert_eq!(info.mistakes(), [""; 0], "{}: {}", pattern.name(), info.title);
            for value in info.values.iter().filter(|value| value.is_setting) {
                let first = value.name.split('.').next().unwrap();
                assert!(settings.iter().any(|name| name == first), "{}: there is no `{first}`", info.title);
            }
        }
    }
}

#[test]
fn a_description_that_lags_behind_its_profile_has_mistakes() {
    let profile = json!({ "retries": 2, "eject": { "failures": 7, "rest": "1s" } });
    let defaults = json!({ "retries": 0, "timeout": "1s", "eject": { "failures": 5, "rest": "1s" } });
    let info = ProfileInfo::new("courier", "config", Some("courier"), &profile, &defaults)
        .title("Courier")
        .read("example/courier", "1.4")
        .unset("retries", "config.go", "no retries")
        .value("budget", "config.go", "Budget");
    let expected = [
        "`retries` is 2, and its line says otherwise",
        "`budget` is none, and its line says otherwise",
        "the profile changes `eject.failures`, and no line says why",
        "the profile changes `timeout`, and no line says why",
        "it names no known difference",
    ];
    assert_eq!(info.mistakes(), expected);
}

/// The value of a counter at the end of a run.
fn counted(counter: &str, pattern: &str, milliseconds: u32, more: &str, seed: u64) -> u64 {
    let text = format!("title = 'T'\npattern = '{pattern}'\nduration = '{milliseconds}ms'\n{more}");
    let scenario = scenario::load(patterns::ALL, pattern, &text).unwrap_or_else(|error| panic!("{error}"));
    scenario.run(&RunOptions { seed: Some(seed), trace: false }).stats.note(counter)
}

/// The library takes 2.1 s on average, although its timeouts are 1 to 2 s.
#[test]
fn hashicorps_election_waits_for_the_slower_survivor() {
    let file = "config = { profile = 'hashicorp', nodes = 3 }\nworkload.clients = 0\n\
        fault = [{ at = '8s', crash = { role = 'leader' } }]";
    let replaced_within =
        |wait: u32| (0..40).filter(|seed| counted("elections", "raft", 8_000 + wait, file, *seed) == 2).count();
    assert!(replaced_within(1_500) < 12, "{}", replaced_within(1_500));
    assert!(replaced_within(3_100) > 34, "{}", replaced_within(3_100));
}

/// `tests/oracles/profiles/compare.py` shows the same with the library.
#[test]
fn hashicorps_heartbeats_do_not_wait_for_the_disk() {
    let stall = "fault = [{ at = '15s', for = '25s', stall = { role = 'leader' } }]";
    let slow = "disk.sync = '6ms'\nfault = [{ at = '15s', slow = { who = 'all', disk = 100 } }]";
    let new_leaders = |pattern, profile, faults| {
        let file = format!("config.profile = '{profile}'\n{faults}");
        counted("elections", pattern, 50_000, &file, 1) - counted("elections", pattern, 15_100, &file, 1)
    };
    assert_eq!(new_leaders("raft", "hashicorp", stall), 0);
    assert_eq!(new_leaders("raft", "hashicorp", slow), 0);
    assert_eq!(new_leaders("raft", "etcd", stall), 1);
    // A registry writes nothing until a lease ends.
    let stall = "fault = [{ at = '15s', for = '35s', stall = { role = 'leader' } }, { at = '15s', crash = 'i1' }]";
    assert_eq!(new_leaders("registry", "consul", stall), 0);
    assert_eq!(new_leaders("registry", "etcd", stall), 1);
}

/// `tests/oracles/profiles/compare.py` shows the same with HashiCorp's library.
#[test]
fn the_products_hold_no_election_during_a_snapshot() {
    let run = |profile: &str| {
        let text = format!(
            "title = 'T'\npattern = 'raft'\nduration = '20s'\n\
             config = {{ {profile} snapshot_after = 10, snapshot_work = '3s' }}"
        );
        let scenario = scenario::load(patterns::ALL, "raft", &text).unwrap_or_else(|error| panic!("{error}"));
        scenario.run(&RunOptions { seed: Some(1), trace: false })
    };
    assert!(run("").stats.note("elections") > 1);
    for profile in ["profile = 'etcd',", "profile = 'hashicorp',"] {
        let report = run(profile);
        assert_eq!(report.stats.note("elections"), 1, "{profile}");
        assert!((10..=30).contains(&report.stats.note("snapshots_taken")), "{profile}");
        assert_eq!(report.verdict, Verdict::Pass, "{profile}");
    }
}

#[test]
fn etcds_client_renews_at_its_next_look() {
    let every = |lease| {
        let lease = Span::from_millis(lease);
        registry::Config { lease, ..registry::Config::of(Some(registry::Profile::Etcd)) }.renew_every()
    };
    assert_eq!([2_000, 10_000, 400].map(every), [1_000, 3_500, 200].map(Span::from_millis));
}

/// The lease lasts 10 s and an election at least one more, so without that addition the first run would end after the expiry.
#[test]
fn a_new_leader_of_etcd_adds_an_election_timeout_to_each_lease() {
    let file = "config = { profile = 'etcd', instances = 2 }\nworkload.clients = 1\n\
        fault = [{ at = '8s', crash = 'i1' }, { at = '10s', crash = { role = 'leader' } }]";
    for seed in 0..10 {
        assert_eq!(counted("expiries", "registry", 21_850, file, seed), 0, "seed {seed}");
    }
    assert_eq!(counted("expiries", "registry", 26_000, file, 0), 1);
}

#[test]
fn a_grpc_server_keeps_a_deadline_without_its_caller() {
    let file = "config.services.api = { profile = 'grpc-go', time = '5s' }\nconfig.calls.profile = 'grpc-go'\n\
        workload = { pace = { rate = '0.1/s', arrivals = 'constant' }, call.timeout = '1s' }\n\
        fault = [{ at = '500ms', partition = [['c1'], ['api']] }]";
    assert_eq!(counted("cancelled", "services", 950, file, 0), 0);
    assert_eq!(counted("cancelled", "services", 1_100, file, 0), 1);
}

#[test]
fn grpc_rounds_the_share_of_ejected_instances_up() {
    let file = "config.services.api = { instances = 15, time = '5ms' }\nworkload.pace.rate = '300/s'\n\
        workload.clients = 1\nconfig.calls = { profile = 'grpc-go', balancer = 'round-robin', eject = {} }\n\
        fault = [{ at = '1s', errors = { who = ['api-1', 'api-2'] } }]";
    let failed = |duration: &str| {
        let text = format!("title = 'T'\npattern = 'services'\nduration = '{duration}'\n{file}");
        let scenario = scenario::load(patterns::ALL, "services", &text).unwrap_or_else(|error| panic!("{error}"));
        scenario.run(&RunOptions { seed: Some(1), trace: false }).stats.failed
    };
    assert!(failed("11s") > 300);
    assert_eq!(failed("11s"), failed("30s"), "both are ejected at the look after 10 s");
}

#[test]
fn a_hedge_that_loses_opens_no_breaker() {
    let file = "config.services.api = { instances = 2, workers = 1000, time = '100ms' }\n\
        config.calls = { cancel = true, hedge = '20ms', breaker = 1 }";
    assert!(counted("cancelled", "services", 5_000, file, 0) > 20);
    assert_eq!(counted("held_back", "services", 5_000, file, 0), 0);
}

/// Of 16 calls one fails four times in a row. The real breaker dropped none of 8,000 calls.
#[test]
fn go_zeros_breaker_counts_calls_and_not_their_attempts() {
    let file = "config.services.api = { instances = 3, time = '1ms', errors = '50%' }\nworkload.pace.rate = '200/s'\n\
        config.calls = { profile = 'go-zero', retries = 3, retry_on = ['error'] }";
    assert!(counted("retries", "services", 20_000, file, 0) > 3_000);
    assert_eq!(counted("held_back", "services", 20_000, file, 0), 0);
}

/// The instance is down from 10 s to 36 s, and the caller connects again at 41 s.
#[test]
fn go_zeros_breaker_counts_calls_that_had_no_connection() {
    let file = "config.services.api = { instances = 1, time = '1ms' }\nworkload.pace.rate = '50/s'\n\
        config.calls.profile = 'go-zero'\nfault = [{ at = '10s', for = '26s', crash = 'api' }]";
    let held_back = |milliseconds| counted("held_back", "services", milliseconds, file, 0);
    assert!(held_back(55_000) > held_back(42_000) + 100);
}

#[test]
fn a_grpc_deadline_covers_all_attempts() {
    let file = |calls: &str| {
        format!(
            "config.services.api = {{ instances = 3, time = '1ms' }}\nfault = [{{ at = '1s', pause = 'api-1' }}]\n\
             config.calls = {{ profile = 'go-zero', retries = 2, retry_on = ['timeout']{calls} }}"
        )
    };
    assert_eq!(counted("retries", "services", 10_000, &file(""), 0), 0);
    assert!(counted("retries", "services", 10_000, &file(", timeout = '2s', total_timeout = '6s'"), 0) > 0);
}
