//! A verdict says no more than the run has shown: about the settings that it blames, and the guarantees that hold.

mod cases;
mod numbers;

use crate::common;
use faultlab::patterns;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, Class, Orders, RunOptions};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::scoreboard;
use faultlab_search::explore::tally::Tally;

fn load(pattern: &str, duration: &str, more: &str) -> Box<dyn AnyScenario> {
    let text = format!("title = 'T'\npattern = '{pattern}'\nduration = '{duration}'\n{more}");
    scenario::load(patterns::ALL, pattern, &text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

#[track_caller]
fn blamed(scenario: &dyn AnyScenario, property: &str) -> Vec<String> {
    assert!(scenario.run(&RunOptions::default()).violations().any(|(name, _)| name == property));
    scenario.blamed_settings(property).into_iter().map(|weak| weak.setting.into()).collect()
}

#[test]
fn a_setting_that_did_no_harm_is_not_blamed() {
    let lossy = load("echo", "2s", "config = { delivery = 'at-most-once', give_up = '500ms' }\nnetwork.loss = '10%'");
    assert_eq!(blamed(&*lossy, "every-request-is-answered"), ["delivery = \"at-most-once\", give_up = \"500ms\""]);
    let twice = "config.delivery = 'at-least-once'\nnetwork.duplicate = '30%'\ndisk.barrier = false";
    assert_eq!(blamed(&*load("echo", "2s", twice), "no-request-is-executed-twice"), ["delivery = \"at-least-once\""]);
    let bug = "config.bug = 'any-reply'\nnetwork.duplicate = '50%'\ndisk.barrier = false\nworkload.pace.think = '0s'";
    assert_eq!(blamed(&*load("echo", "2s", bug), "a-reply-echoes-its-request"), [""; 0]);
}

#[test]
fn an_answer_that_overtakes_its_write_needs_no_crash() {
    let file = load("outbox", "1s", "disk = { barrier = false, sync = '50ms' }");
    assert_eq!(blamed(&*file, "clients-are-told-what-is-committed"), ["[disk] barrier = false"]);
}

#[test]
fn a_dead_letter_whose_acknowledgement_was_lost_has_taken_effect() {
    let more = "operation = [{ at = '100ms', client = 'c1', ask = 'Job { key: 1, kind: Good }' }]\n\
        fault = [{ at = '0s', drop = { kind = 'ack' } }]";
    let report = load("queue", "5s", more).run(&RunOptions::default());
    let remarks = format!("{:?}", report.stats.remarks());
    assert!(remarks.contains("1 of the dead letters took effect"), "{remarks}");
}

#[test]
fn a_lying_sync_is_blamed_for_what_a_crash_takes_back() {
    let more = "fault = [{ at = '100ms', lying_sync = 'all' }, { at = '500ms', for = '10ms', crash = 'all' }]";
    assert_eq!(blamed(&*load("tcc", "1s", more), "money-is-conserved"), ["lying_sync"]);
}

/// No node can tell that its disk lies until it crashes, so nothing that is said about the run may differ.
#[test]
#[ignore = "long"]
fn a_lying_disk_changes_nothing_without_a_crash() {
    for pattern in patterns::ALL {
        let said = |more| {
            let report = load(pattern.name(), "3s", more).run(&RunOptions::default());
            let untested: Vec<_> = report.untested().collect();
            format!("{:#?}", (&report.properties, untested, report.stats.remarks()))
        };
        assert_eq!(said("disk.lying_sync = 'all'"), said(""), "{}", pattern.name());
    }
}

#[test]
fn a_wiped_broker_loses_the_events_that_it_has_not_delivered() {
    let more = "fault = [{ at = '500ms', for = '600ms', drop = { kind = 'deliver' } }, { at = '1s', for = '10ms', crash = 'broker', wipe = true }]";
    let file = load("outbox", "3s", more);
    assert_eq!(blamed(&*file, "no-event-is-lost"), ["wipe = true"]);
    assert!(file.run(&RunOptions::default()).stats.note_texts().any(|warning| warning.starts_with("broker lost")));
}

#[test]
fn a_server_that_stays_down_loses_what_it_would_lose_in_a_restart() {
    let store = "config.persistence = 'none'\nworkload.relies_on = ['no-write-is-lost']";
    for (pattern, more, property, setting) in [
        ("failover", store, "no-write-is-lost", "persistence = \"none\""),
        ("shards", store, "no-write-is-lost", "persistence = \"none\""),
        ("log", "config.flush_every = '10s'", "no-acknowledged-record-is-lost", "flush_every = \"10s\""),
    ] {
        let file = load(pattern, "2s", &format!("{more}\nfault = [{{ at = '1s', crash = 'all' }}]"));
        assert_eq!(blamed(&*file, property), [setting]);
    }
}

#[test]
fn a_checker_reports_an_instance_that_has_never_answered_in_time() {
    let more = "config.checks = { every = '200ms', timeout = '100ms', fall = 3 }\n\
        fault = [{ at = '0s', degrade = { from = 'h1', latency = '150ms' } }]";
    assert_eq!(load("registry", "5s", more).run(&RunOptions::default()).stats.note("health_changes"), 5);
}

#[test]
fn a_participant_that_is_paused_until_the_end_cannot_release_its_locks() {
    let file = load("two_phase_commit", "10s", "config.phases = 'three'\nfault = [{ at = '1s', pause = 'bank2' }]");
    assert!(file.run(&RunOptions::default()).violations().all(|(name, _)| name != "nobody-stays-blocked"));
}

#[test]
fn a_timeout_is_blamed_whatever_the_clocks_do() {
    let more = "config = { give_up = '600ms', numbering = 'clock', timeout = '100ms' }\n\
        clock = [{ node = 'c1', offset = '-2s' }]\nfault = [{ at = '1s', for = '1s', pause = 'server' }]";
    let fast = "config.give_up = '600ms'\nclock = [{ node = 'c2', drift = '30%' }]\nfault = [{ at = '0s', for = '1s', pause = 'server' }]";
    for more in [more, fast] {
        assert_eq!(blamed(&*load("echo", "3s", more), "every-request-is-answered"), ["give_up = \"600ms\""]);
    }
}

#[test]
fn a_healthy_beginning_does_not_vouch_for_calls_that_fail_until_the_end() {
    let more = "config = { cert_lifetime = '1h', root_lifetime = '4h', rotation = 'never' }\n\
        workload.pace.think = '5m'\nfault = [{ at = '1h', crash = 'p6' }]";
    assert!(load("trust", "8h", more).run(&RunOptions::default()).why_untested("permitted-calls-succeed").is_some());
}

#[test]
#[ignore = "long"]
fn a_cure_that_only_changes_the_timing_convicts_nothing() {
    let more = "seed = 6\nconfig = { wait = 0, persistence = 'everysec' }\nfault = [{ at = '1s', crash = 'n1' }]\n\
        workload = { mix.insert = 1, relies_on = ['no-write-is-lost'], pace = { rate = '300/s', arrivals = 'poisson' }, clients = 20 }\n\
        network.link = [{ from = 'n1', to = 'n4', latency = '5ms..25ms' }]";
    assert_eq!(blamed(&*load("shards", "3s", more), "no-write-is-lost"), ["wait = 0"]);
}

#[test]
#[ignore = "long"]
fn retries_that_never_happen_are_not_blamed() {
    let more = "config.services = { a = { calls = ['b'], workers = 200 }, b = { workers = 1, time = '10ms', queue = 1000 } }\n\
        config.calls = { retries = 2, retry_on = ['refused'], timeout = '500ms' }\nworkload.pace.rate = '85/s'\n\
        fault = [{ at = '10s', for = '10s', slow = { who = 'b', work = 10 } }]";
    assert_eq!(blamed(&*load("services", "60s", more), "it-recovers"), ["services.b.queue = 1000"]);
}

#[test]
fn an_outage_that_no_property_judges_gives_a_warning() {
    let deep = "config.checks = { every = '200ms', timeout = '100ms', fall = 2, deep = 'readiness' }\nfault = [{ at = '1s', crash = 'db' }]";
    let bad = "config = { validate = false, keep_last_good = false }\noperation = [{ at = '1s', client = 'c1', ask = 'Publish(Malformed)' }]";
    for (pattern, more, part) in [("registry", deep, "not ready"), ("configuration", bad, "out of service")] {
        let report = load(pattern, "3s", more).run(&RunOptions::default());
        assert!(report.stats.note_texts().any(|warning| warning.contains(part)), "{pattern}");
    }
}

#[test]
#[ignore = "long"]
fn a_reading_that_is_on_its_way_when_the_broker_crashes_is_not_lost() {
    let more = "config = { persistence = 'off', qos = 2 }\nnetwork.latency = '50ms..100ms'\n\
        fault = [{ at = '5s', for = '100ms', crash = 'broker', every = '3s' }]";
    let stalled = "config.persistence = 'off'\n\
        fault = [{ at = '5s', for = '2500ms', stall = 'shadow' }, { at = '6900ms', for = '200ms', crash = 'broker' }]";
    for more in [more, stalled] {
        assert_eq!(load("twin", "30s", more).run(&RunOptions::default()).violations().next(), None);
    }
}

#[test]
fn a_lost_disk_is_blamed_with_the_setting_that_left_it_the_only_copy() {
    let faults = "fault = [{ at = '500ms', partition = ['n1', 'rest'] }, { at = '1500ms', crash = 'n1', wipe = true }]";
    assert_eq!(blamed(&*load("crdt", "2s", faults), "no-update-is-lost"), ["wipe = true", "copies = 1"]);
    let more = format!(
        "config = {{ w = 1, r = 3 }}\nworkload = {{ mix.insert = 1, relies_on = ['no-write-is-lost'] }}\n{faults}"
    );
    assert_eq!(blamed(&*load("quorum", "2s", &more), "no-write-is-lost"), ["wipe = true", "w = 1"]);
}

#[test]
fn a_rate_that_the_clients_cannot_send_gives_a_warning() {
    let warns = |clients| {
        let file = load("quorum", "1s", &format!("workload = {{ clients = {clients}, pace.rate = '400/s' }}"));
        file.run(&RunOptions::default()).stats.note_texts().any(|warning| warning.contains("raise `clients`"))
    };
    assert!(warns(3) && !warns(30));
}

#[test]
fn commits_that_overtake_their_syncs_keep_the_money() {
    let file = load("two_phase_commit", "1s", "disk = { barrier = false, sync = '20ms' }");
    assert_eq!(file.run(&RunOptions::default()).violations().next(), None);
}

#[test]
fn a_single_registry_may_wait_for_renewals_after_its_restart() {
    let more = "config = { registry = 'single', registries = 1, lease = '60s', instances = 2 }\n\
        workload.pace.think = '1s'\nfault = [{ at = '21s', for = '1s', crash = 'r1' }]";
    assert_eq!(load("registry", "45s", more).run(&RunOptions::default()).violations().next(), None);
}

#[test]
#[ignore = "long"]
fn the_retries_of_one_call_are_blamed() {
    let more = "config.services.web = { workers = 200, calls = [{ to = 'db', retries = 4, timeout = '200ms' }] }\n\
        config.services.db = { time = '30ms', workers = 4, queue = 1000 }\nworkload.pace.rate = '100/s'\n\
        fault = [{ at = '10s', for = '3s', pause = 'db' }]";
    let expected = ["services.web.calls.retries = 4", "services.db.queue = 1000"];
    assert_eq!(blamed(&*load("services", "40s", more), "it-recovers"), expected);
}

#[test]
fn a_group_skips_the_records_that_replace_those_it_has_read() {
    let more = "config = { unclean_election = true, min_insync_replicas = 1 }\n\
        fault = [{ at = '1s', for = '2s', crash = ['b2', 'b3'] }, { at = '2500ms', crash = 'b1' }]";
    assert_eq!(blamed(&*load("log", "6s", more), "consumers-read-the-log"), ["unclean_election = true"]);
}

#[test]
fn a_later_write_of_its_author_does_not_excuse_a_dropped_sibling() {
    let more = "config.conflicts = 'newest-sibling'\nworkload.relies_on = ['no-write-is-lost']\nnetwork.latency = '5ms'\n\
        operation = [{ at = '100ms', client = 'c1', ask = 'put k0=1' }, { at = '102ms', client = 'c2', ask = 'put k0=2' }, \
        { at = '1s', client = 'c1', ask = 'put k0=3' }]";
    let file = load("quorum", "2s", more);
    assert_eq!(blamed(&*file, "no-write-is-overwritten-unseen"), ["conflicts = \"newest-sibling\""]);
}

#[test]
fn a_crash_during_work_loses_the_writes_of_that_work() {
    let more = "nodes.work = '100ms'\ndisk.sync = '0s'\nnetwork.latency = '1ms'\nworkload.clients = 1\n\
        operation = [{ at = '1s', client = 'c1', ask = 'echo 1' }]\nfault = [{ at = '1050ms', crash = 'server' }]";
    assert_eq!(load("echo", "2s", more).run(&RunOptions::default()).stats.writes_lost, 1);
}

#[test]
fn the_rest_leaves_nodes_for_a_random_target() {
    let more = "fault = [{ at = '1s', for = '1s', one_way = { from = 'rest', to = 'random' } }]";
    assert!(!load("raft", "3s", more).run(&RunOptions::default()).faults[0].is_idle());
}

#[test]
fn waiting_is_blamed_only_if_pairs_would_be_good_enough_without_it() {
    let weak = |more: &str| {
        let config = format!("config = {{ fidelity = '90%', repeaters = 1, min_fidelity = '85%', {more} }}");
        load("quantum", "1s", &config).weak_settings()[0].setting.clone()
    };
    assert!(weak("purify = true").starts_with("cutoff"));
    assert!(weak("purify = false").starts_with("repeaters"));
}

#[test]
#[ignore = "long"]
fn clients_that_never_look_for_the_new_primary_are_not_said_to_succeed() {
    let file = load("shards", "20s", "config.refresh_on_timeout = false\nfault = [{ at = '5s', crash = 'n1' }]");
    assert!(file.run(&RunOptions::default()).why_untested("operations-succeed-when-healthy").is_some());
}

#[test]
fn a_stale_read_has_a_cure_in_copies_on_all_replicas() {
    let more = "workload = { keys = 2, relies_on = ['no-read-is-stale'] }\nfault = [{ at = '500ms', partition = ['n1', 'rest'] }]";
    assert_eq!(blamed(&*load("crdt", "2s", more), "no-read-is-stale"), ["copies = 1"]);
    let more = "config = { copies = 3, durable = false }\nfault = [{ at = '1s', for = '100ms', crash = 'all' }]\n\
        workload.relies_on = ['no-read-is-stale']";
    assert_eq!(blamed(&*load("crdt", "2s", more), "no-read-is-stale"), ["durable = false"]);
}

#[test]
#[ignore = "long"]
fn an_outcome_that_is_open_at_the_end_does_not_hold() {
    let missed = "config.ping_every = '24h'\nfault = [{ at = '19s', for = '3s', drop.kind = 'news' }]\n\
        operation = [{ at = '10s', client = 'c1', ask = 'Publish(Good)' }, { at = '20s', client = 'c1', ask = 'Publish(Good)' }]";
    let split = "config = { miners = 5, peers = 2, attack = 'race', attacker_power = '0%' }\n\
        fault = [{ at = '3h', partition = [['m1', 'merchant'], ['m2', 'm3', 'm4', 'm5']] }]";
    for (file, property) in [
        (load("configuration", "1h", missed), "changes-arrive"),
        (load("chain", "20h", split), "accepted-payments-stay"),
    ] {
        assert!(file.run(&RunOptions::default()).why_untested(property).is_some(), "{property}");
    }
}

#[test]
fn a_setting_is_named_by_the_service_that_has_it() {
    let more = "config.services.a = { calls = ['b'], release = '100ms' }\nconfig.services.b.release = { at = '1s', errors = '90%' }";
    let weak = load("services", "2s", more).weak_settings();
    assert_eq!(weak[0].setting, "services.b.release.errors = \"90%\"");
}

#[test]
fn traces_without_headers_are_a_weak_setting() {
    let file = load("services", "1s", "config = { services.shop.errors = '10%', tracing.headers = 'none' }");
    assert_eq!(blamed(&*file, "bad-requests-leave-traces"), ["tracing.headers = \"none\""]);
}

#[test]
#[ignore = "long"]
fn settings_that_do_harm_only_together_are_blamed_together() {
    let more = "config = { profile = 'dynamo', sticky = true, join = [{ at = '100ms', bootstrap = false }, { at = '5s', bootstrap = false }] }\n\
        workload = { relies_on = ['linearizable'], pace.think = '6ms..54ms' }\nclock = [{ node = 'n2', drift = '4%' }]\n\
        network = { duplicate = '0%', latency = { median = '40ms', p99 = '150ms' } }\ndisk.sync = { median = '2ms', p99 = '100ms' }";
    let plan = load("quorum", "60s", more).draw(Class::Storm, Orders::default(), 5_197_000_008);
    assert!(blamed(&*plan, "linearizable").iter().any(|setting| setting.contains("siblings")));
}

#[test]
fn a_cure_that_only_trades_one_weakness_for_another_refutes_nothing() {
    let slow = load("echo", "5s", "config.delivery = 'at-most-once'\nnetwork.latency = '1100ms'");
    let crash =
        load("echo", "5s", "config.delivery = 'at-most-once'\nfault = [{ at = '1s', for = '3s', crash = 'server' }]");
    for file in [slow, crash] {
        assert_eq!(blamed(&*file, "every-request-is-answered"), ["delivery = \"at-most-once\", give_up = \"2s\""]);
    }
}

#[test]
fn a_setting_that_does_the_same_harm_after_a_later_fault_is_named_second() {
    let later =
        "config.reads = 'local'\ndisk.lying_sync = 'all'\nfault = [{ at = '2s', for = '100ms', crash = 'all' }]";
    assert_eq!(blamed(&*load("raft", "4s", later), "reads-are-fresh"), ["reads = \"local\"", "lying_sync"]);
}

#[test]
fn each_setting_that_was_enough_is_blamed() {
    let more = "config.sync_every = '1s'\nworkload.relies_on = ['no-read-is-stale']\n\
        fault = [{ at = '500ms', for = '10ms', crash = 'all', wipe = true }]";
    assert_eq!(blamed(&*load("quorum", "2s", more), "no-read-is-stale"), ["wipe = true", "sync_every = \"1s\""]);
}

#[test]
fn a_loss_that_the_settings_allow_gives_a_warning() {
    let warns = |workload: &str| {
        let more = format!(
            "config.persistence = 'none'\nfault = [{{ at = '1900ms', for = '10ms', crash = 'all' }}]\n{workload}"
        );
        let report = load("failover", "2s", &more).run(&RunOptions::default());
        report.stats.note_texts().any(|warning| warning.contains("no-write-is-lost"))
    };
    assert!(warns(""));
    assert!(!warns("workload.relies_on = ['no-write-is-lost']"));
}

#[test]
fn a_sweep_knows_what_none_of_its_seeds_has_tested() {
    let file = load("log", "1s", "config = { idempotence = false, transactions = false }");
    let mut tally = Tally::default();
    for seed in 0..3 {
        tally.add(&Outcome::of(&*file, Class::Calm, Orders::default(), seed));
    }
    let untested: Vec<&str> = tally.never_tested().collect();
    assert!(untested.contains(&"records-are-written-once") && !untested.contains(&"replicas-agree"), "{untested:?}");
}

#[test]
fn the_column_of_the_clients_decides_whether_liars_win() {
    let rows: String = (0..40).map(|row| format!("{},{row},{}\\n", row % 4, row > 20)).collect();
    let data = format!("workload = {{ client = 'site', label = 'ill', data = \"site,age,ill\\n{rows}\" }}");
    let file = load("federated", "1s", &format!("config = {{ rule = 'median', liars = 2, min_updates = 4 }}\n{data}"));
    assert!(file.weak_settings().iter().any(|weak| weak.setting.contains("client =")));
}

#[test]
fn a_fault_that_lets_the_clock_of_a_client_drift_is_a_wrong_clock() {
    let file = load("quorum", "2s", "fault = [{ at = '1s', clock_drift = { who = 'c2', by = '3%' } }]");
    assert!(file.weak_settings().iter().any(|weak| weak.explains("no-read-is-stale")));
}

#[test]
fn a_released_half_of_a_confirmed_transfer_is_lost_money() {
    let more = "config = { expiry = '10ms', on_expiry = 'release', scan_interval = '10ms..20ms' }";
    assert_eq!(blamed(&*load("tcc", "2s", more), "money-is-conserved"), ["on_expiry = \"release\""]);
}

#[test]
fn a_sweep_does_not_hide_a_lost_request_behind_a_long_wait() {
    let file = load("echo", "5s", "config.delivery = 'at-most-once'\nnetwork.loss = '10%'");
    let plan = file.draw(Class::Calm, Orders::default(), 1);
    assert_eq!(blamed(&*plan, "every-request-is-answered").len(), 1);
}

#[test]
fn three_phases_that_abort_after_a_yes_lose_a_commit_and_no_vote() {
    let file = "config.phases = 'three'\nfault = [{ at = '1s', for = '100ms', drop = { kind = 'pre-commit' } }]";
    let report = load("two_phase_commit", "5s", file).run(&RunOptions::default());
    let is_violated = |property| report.violations().any(|(name, _)| name == property);
    assert!(is_violated("atomicity") && is_violated("acknowledged-commits-survive"));
    assert!(!is_violated("commit-needs-every-vote"));
}

#[test]
fn a_sweep_draws_no_round_that_the_liars_of_the_file_can_win() {
    let file = load("federated", "10s", "config = { rule = 'median', liars = 1 }");
    for seed in 0..20 {
        let plan = file.draw(Class::Swarm, Orders::default(), seed).document().0;
        for key in ["per_round", "goal", "buffer"] {
            assert_ne!(plan["config"].get(key), Some(&2.into()), "{key}, seed {seed}");
        }
    }
}

/// Mutants run under these plans too. Without a weak setting, nothing can be blamed in the place of a bug.
#[test]
#[ignore = "long"]
fn the_plans_that_look_for_bugs_have_no_weak_setting() {
    let mut weak = std::collections::BTreeSet::new();
    for pattern in patterns::ALL {
        let file = scoreboard::scenario(*pattern, None).unwrap();
        for seed in 0..100 {
            let plan = file.draw(Mix::default().class(seed), Orders::default(), seed);
            weak.extend(plan.weak_settings().into_iter().map(|weak| (pattern.name(), weak.reason)));
        }
    }
    assert!(weak.is_empty(), "{weak:#?}");
}

#[test]
fn a_guarantee_is_tested_only_by_a_run_that_has_its_subject() {
    for (pattern, property, without, with) in [
        ("crdt", "replicas-converge", "config = { push = false, anti_entropy = '1h' }", ""),
        ("federated", "no-client-is-unmasked", "", "config.secure = 'shares'"),
        ("federated", "liars-are-outvoted", "config.liars = 6", "config = { liars = 1, rule = 'median' }"),
        ("lock", "served-when-healthy", "fault = [{ at = '1s', crash = 'all' }]", ""),
        ("log", "no-acknowledged-record-is-lost", "config.acks = '0'", ""),
        ("log", "transactions-are-atomic", "", "config.transactions = true"),
        ("raft", "reads-are-fresh", "workload.mix = { read = 0, write = 1 }", ""),
        ("raft", "served-when-healthy", "network.loss = '30%'", ""),
        ("saga", "a-compensation-follows-its-step", "", "config.refuse = '30%'"),
        ("services", "it-recovers", "", "fault = [{ at = '500ms', for = '50ms', pause = 'all' }]"),
        ("two_phase_commit", "looks-add-up", "", "workload.deals.mix.look = 1"),
        ("lock", "one-lease-at-a-time", "workload.clients = 1", ""),
        ("lock", "work-ends-when-healthy", "", "config.lease = '500ms'"),
        ("raft", "leaders-stay-when-healthy", "config.heartbeat = '145ms'", ""),
        (
            "configuration",
            "changes-arrive",
            "workload.pace.think = '1s'\nconfig.follow = 'poll'",
            "workload.pace.think = '1s'",
        ),
        ("operator", "one-leader-at-a-time", "fault = [{ at = '0s', crash = 'store' }]", ""),
        (
            "registry",
            "the-new-become-visible",
            "config = { registry = 'single', registries = 1, lease = '1s' }",
            "config = { registry = 'single', registries = 1 }",
        ),
        ("gossip", "views-converge-when-healthy", "network.latency = '300ms'", ""),
        ("raft", "election-safety", "config.nodes = 1", ""),
        ("failover", "operations-succeed-when-healthy", "config.give_up = '100ms'", ""),
        (
            "failover",
            "failed-primaries-are-replaced",
            "fault = [{ at = '500ms', partition = [['n1'], 'rest'] }]",
            "fault = [{ at = '500ms', crash = 'n1' }]",
        ),
        ("shards", "only-failovers-lose-data", "fault = [{ at = '500ms', crash = 'n1' }]", ""),
        ("crdt", "replicas-converge", "config.anti_entropy = '1h'", ""),
        (
            "quorum",
            "replicas-catch-up",
            "config = { hint_window = '0s', read_repair = 'off', anti_entropy = '1h' }\nfault = [{ at = '100ms', for = '300ms', crash = 'n1' }]\nworkload.keys = 1000",
            "",
        ),
        ("log", "served-when-healthy", "config.session_timeout = '1h'", ""),
        ("two_phase_commit", "nobody-stays-blocked", "fault = [{ at = '1s', crash = 'coordinator' }]", ""),
        ("outbox", "no-event-without-its-change", "fault = [{ at = '0s', crash = 'broker' }]", ""),
        ("bft", "agreement", "config.validators = 1", ""),
        (
            "chain",
            "accepted-payments-stay",
            "config = { miners = 3, interval = '50ms', confirmations = 1 }\nworkload.payment_every = '100ms'",
            "config = { miners = 3, interval = '50ms', confirmations = 1, attack = 'race', attacker_power = '0%' }\nworkload.payment_every = '100ms'",
        ),
        (
            "chain",
            "payments-are-included",
            "config = { miners = 3, interval = '50ms', confirmations = 1 }",
            "config = { miners = 3, interval = '50ms', confirmations = 1 }\nworkload.payment_every = '100ms'",
        ),
        ("trust", "permitted-calls-succeed", "workload.pace.think = '100ms'", ""),
        ("twin", "devices-converge-when-healthy", "config.keep_alive = '40ms'", ""),
        ("federated", "rounds-end-when-healthy", "fault = [{ at = '1s', crash = 'c1' }]", ""),
        ("quantum", "memories-become-free", "config.timeout = '1h'", ""),
        ("spiking", "spikes-equal-one-core", "config.neurons = 200", "config.neurons = 300"),
        ("lock", "clients-give-up-in-time", "", "config.give_up = '500ms'\nfault = [{ at = '500ms', crash = 'lock' }]"),
        ("lock", "no-retry-without-a-fault", "network.latency = '300ms'", ""),
        (
            "echo",
            "every-request-is-answered",
            "config.give_up = '1900ms'\nfault = [{ at = '500ms', crash = 'server' }]",
            "",
        ),
        (
            "echo",
            "no-request-is-executed-twice",
            "disk.lying_sync = 'all'\nfault = [{ at = '1999ms', crash = 'server' }]",
            "disk.lying_sync = 'all'",
        ),
        ("lock", "no-addition-is-lost", "fault = [{ at = '1s', for = '10ms', crash = 'storage', wipe = true }]", ""),
        ("services", "a-limit-holds", "", "config.services.shop.limit = '50/s'"),
    ] {
        let why = |more| load(pattern, "2s", more).run(&RunOptions::default()).why_untested(property);
        assert!(why(without).is_some(), "{property}");
        assert_eq!(why(with), None, "{property}");
    }
}

/// A run that violates a property has put it to the test, so this finds premises that demand too much.
#[test]
#[ignore = "long"]
fn shipped_violations_meet_their_premises_and_blame_no_setting_for_a_bug() {
    let mut wrong = Vec::new();
    for (name, text) in common::scenarios() {
        let file = scenario::load(patterns::ALL, &name, &text).unwrap();
        if file.violates().is_empty() {
            continue;
        }
        let report = file.run(&RunOptions::default());
        let untested = &report.observations.untested;
        let lacks = untested.iter().filter(|(property, _)| file.violates().iter().any(|violated| violated == property));
        // What these lack is the very thing that they demand.
        let demands = [
            "failures-are-detected",
            "withdrawn-permissions-end",
            "changes-arrive",
            "rollbacks-hold",
            "rollouts-go-on",
            "no-lease-outlives-its-bound",
            "revisions-never-go-back",
            "only-valid-certificates",
        ];
        // How a run ends says nothing about an earlier violation.
        let is_about_the_end = |why: &str| why.contains("run end") || why.contains("the end");
        let lacks = lacks.filter(|(property, why)| !demands.contains(property) && !is_about_the_end(why));
        // These two monitors lose track as a result of a violation, so their reasons are no premises.
        let results = ["after another violation", "a token was granted twice"];
        let lacks = lacks.filter(|(_, why)| !results.iter().any(|result| why.starts_with(result)));
        wrong.extend(lacks.map(|lack| format!("{name}: {lack:?}")));
        let blamed = file.violates().iter().filter(|_| name.contains("bugs")).flat_map(|it| file.blamed_settings(it));
        wrong.extend(blamed.map(|weak| format!("{name}: {}", weak.setting)));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
