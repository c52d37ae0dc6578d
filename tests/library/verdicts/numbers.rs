//! Numbers and verdicts take into account what hangs and what is stopped.

use super::load;
use faultlab_check::Verdict;
use faultlab_core::engine::Span;
use faultlab_scenario::{AnyScenario, Class, Orders, RunOptions, RunReport, Status};
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::tally::Tally;

fn run(pattern: &str, duration: &str, more: &str) -> RunReport {
    load(pattern, duration, more).run(&RunOptions::default())
}

fn violated(report: &RunReport) -> Vec<&'static str> {
    report.violations().map(|(name, _)| name).collect()
}

fn uptime_percent(report: &RunReport) -> u32 {
    (report.availability().unwrap().as_ppm() + 5_000) / 10_000
}

fn sweep(file: &dyn AnyScenario, class: Class) -> Tally {
    let mut tally = Tally::default();
    (0..3).for_each(|seed| tally.add(&Outcome::of(file, class, Orders::default(), seed)));
    tally
}

#[test]
fn one_hanging_client_of_a_closed_loop_fails_the_run_and_its_longest_latency() {
    let more = "config.services.api = { instances = 8, time = '20ms' }\nfault = [{ at = '2s', pause = 'api-1' }]\n\
        workload = { clients = 8, pace.think = '200ms', call = { timeout = 'none', balancer = 'per-connection' } }";
    let report = run("services", "10s", more);
    assert!(report.stats.stuck() > 0 && report.stats.failed == 0);
    assert_eq!(violated(&report), ["it-recovers"]);
    assert!(report.stats.longest_wait() > Some(Span::from_secs(7)));
}

#[test]
fn open_operations_count_with_their_ages() {
    // Half of the operations never end. Their ages are spread evenly up to 5 s, so a hundredth of all is older than 4.9 s.
    let more = "config.services.api = {}\nfault = [{ at = '5s', pause = 'api' }]\n\
        workload = { pace.rate = '50/s', call.timeout = 'none' }";
    let p99 = run("services", "10s", more).stats.latency.quantile(990).unwrap();
    assert!((Span::from_millis(4_700)..=Span::from_secs(5)).contains(&p99), "{p99}");
}

#[test]
fn a_timeout_counts_for_the_longest_latency() {
    let more = "config.services.api = {}\nfault = [{ at = '1s', for = '3s', drop.to = 'api' }]\n\
        workload = { pace.rate = '20/s', call.timeout = '2s' }\nexpect.latency_max = '<= 1s'";
    let report = run("services", "10s", more);
    assert_eq!((report.verdict, &*report.expectations[0].actual), (Verdict::Fail, "2s"));
}

#[test]
fn timeouts_raise_the_percentiles_and_quick_refusals_do_not_lower_them() {
    let latency = |more: &str| {
        let file = format!(
            "workload = {{ pace.rate = '50/s', call = {{ timeout = '5s', retries = 0 }} }}\n\
            expect.latency_p99 = '<= 100ms'\n{more}"
        );
        let report = run("services", "30s", &file);
        let millis = |per_mille| report.stats.latency.quantile(per_mille).unwrap().as_nanos() / 1_000_000;
        (report.expectations[0].status, millis(500), millis(990))
    };
    let lose = |seconds| {
        format!("config.services.api.time = '20ms'\nfault = [{{ at = '1s', for = '{seconds}s', drop.to = 'api' }}]")
    };
    assert!(matches!(latency(&lose(10)), (Status::Unmet, 20..=100, 5_000)), "a third gives up");
    assert_eq!(latency(&lose(20)), (Status::Unmet, 5_000, 5_000), "two thirds give up");
    let refuses = latency("config.services.api = { time = '200ms', workers = 1, queue = 0 }");
    assert!(matches!(refuses, (Status::Unmet, 200.., _)), "nine of ten are refused at once: {refuses:?}");
}

#[test]
fn clients_that_wait_long_after_the_last_fault_leave_a_run_of_any_pattern_unknown() {
    for (pattern, config) in [
        ("echo", "{ delivery = 'at-most-once', give_up = '1h' }"),
        ("ids", "{ retry = '1h' }"),
        ("paxos", "{ timeout = '1h' }"),
        ("cache", "{ timeout = '1h' }"),
    ] {
        let judge = |fault: &str| {
            let report = run(pattern, "8s", &format!("config = {config}\n{fault}"));
            assert!(report.stats.open() > 0, "{pattern}: {fault}");
            (report.verdict, report.why_unknown("no-client-hangs").is_some())
        };
        let outage = "fault = [{ at = '1s', for = '2s', drop = {} }]";
        assert_eq!(judge(outage), (Verdict::Unknown, true), "{pattern}");
        assert_eq!(judge(&format!("{outage}\nexpect.ignores = ['no-client-hangs']")).0, Verdict::Pass, "{pattern}");
        // Waiting is right while a fault lasts.
        for fault in ["drop = {}", "crash = 'all'"] {
            assert_eq!(judge(&format!("fault = [{{ at = '1s', {fault} }}]")), (Verdict::Pass, false), "{pattern}");
        }
    }
}

#[test]
fn clients_that_wait_for_a_lock_a_busy_server_or_a_timeout_do_not_hang() {
    let lock = run("lock", "20s", "config = { work = '3s', give_up = '1h' }\nworkload.clients = 3");
    let overloaded = run("quorum", "6s", "config.give_up = '1h'\nworkload = { clients = 1, pace.rate = '200/s' }");
    let patient = run("cache", "8s", "config.timeout = '30s'\nfault = [{ at = '1s', for = '2s', drop = {} }]");
    assert!(patient.stats.stuck() > 0);
    // Each of some hundred operations takes its turn for seconds, so even the longer run ends with a backlog.
    let backlog = run(
        "quorum",
        "20s",
        "config = { give_up = '1h', timeout = '1m' }\nnetwork.latency = '1s'\nworkload = { clients = 1, pace.rate = '10/s' }",
    );
    for report in [lock, overloaded, patient, backlog] {
        assert!(report.stats.longest_wait() > Some(Span::from_secs(2)), "{}", report.pattern);
        assert_eq!(report.verdict, Verdict::Pass, "{}", report.pattern);
    }
}

#[test]
fn a_service_without_a_running_server_is_down_although_nobody_asks() {
    for fault in ["crash", "pause"] {
        let more = format!(
            "workload.pace.think = '100ms'\n\
            fault = [{{ at = '2s', crash = ['c1', 'c2'] }}, {{ at = '3s', for = '2s', {fault} = 'server' }}]"
        );
        assert!((40..=50).contains(&uptime_percent(&run("echo", "10s", &more))), "{fault}");
    }
}

#[test]
fn the_uptime_of_settings_is_that_of_their_instances() {
    let publish = |quality| {
        format!("config.shows_after = '1ms'\noperation = [{{ at = '2s', client = 'c1', ask = 'Publish({quality})' }}]")
    };
    assert_eq!(uptime_percent(&run("configuration", "8s", &publish("Good"))), 100);
    assert!((25..=27).contains(&uptime_percent(&run("configuration", "8s", &publish("Harmful")))));
}

#[test]
fn records_that_are_only_sent_are_no_uptime() {
    let more = "config.acks = '0'\nfault = [{ at = '2s', crash = 'all' }]";
    assert!(uptime_percent(&run("log", "4s", more)) <= 60);
}

#[test]
fn an_acknowledged_commit_that_one_participant_lacks_is_lost() {
    for (bug, lost, lasts) in [("forget-before-acks", "commit", "1s"), ("silence-is-consent", "prepare", "100ms")] {
        let more = format!(
            "config = {{ bug = '{bug}', termination = 'coordinator' }}\n\
            operation = [{{ at = '1s', client = 'c1', ask = 'transfer 30 a1 -> a2' }}]\n\
            fault = [{{ at = '1s', for = '{lasts}', drop = {{ kind = '{lost}', to = 'bank2' }} }}]"
        );
        let violated = violated(&run("two_phase_commit", "8s", &more));
        assert!(violated.contains(&"atomicity") && violated.contains(&"acknowledged-commits-survive"), "{violated:?}");
    }
}

#[test]
fn a_replica_that_breaks_causal_order_does_not_hide_a_later_loss() {
    let more = "config = { bug = 'no-causal-order', data = 'set', replication = 'operations', anti_entropy = '1h' }\n\
        operation = [{ at = '100ms', client = 'c1', ask = 'add k1' }, { at = '200ms', client = 'c2', ask = 'remove k1' }, \
            { at = '2s', client = 'c1', ask = 'add k2' }]\n\
        fault = [{ at = '50ms', for = '1s', clog = { from = 'n1', to = 'n3' } }, \
            { at = '1500ms', partition = [['n1', 'c1'], 'rest'] }, { at = '2500ms', crash = 'n1', wipe = true }]";
    let violated = violated(&run("crdt", "3s", more));
    assert_eq!(violated, ["updates-arrive-in-causal-order", "same-updates-same-value", "no-update-is-lost"]);
}

#[test]
fn a_token_that_is_granted_twice_does_not_hide_an_addition_that_was_never_written() {
    // Both additions get token 1, so the storage acknowledges the second as a repeat of the first.
    let more = "config.bug = 'token-in-memory'\nfault = [{ at = '1s', for = '100ms', crash = 'lock' }]\n\
        operation = [{ at = '100ms', client = 'c1', ask = 'Add' }, { at = '4s', client = 'c2', ask = 'Add' }]";
    let report = run("lock", "6s", more);
    assert_eq!((report.stats.ok, violated(&report)), (2, vec!["tokens-ascend", "answers-are-true"]));
}

#[test]
fn a_sweep_judges_bounds_only_on_the_file_as_written() {
    let file = load("services", "1s", "config.services.shop.errors = '20%'\nexpect.success_rate = '>= 99%'");
    let written = sweep(&*file, Class::Written);
    let missed = &written.properties()["success_rate"];
    assert_eq!((written.verdict(), missed.broken, missed.first.as_ref().unwrap().seed), (Verdict::Fail, 3, 0));
    assert_eq!(sweep(&*file, Class::Calm).verdict(), Verdict::Pass);
    let story = load("services", "1s", "config.services.shop = {}\nexpect.operations_failed = 2");
    assert_eq!(sweep(&*story, Class::Written).verdict(), Verdict::Pass);
}

#[test]
fn a_sweep_that_proves_too_little_is_unknown() {
    let file = load("echo", "1s", "");
    let passed = Outcome::of(&*file, Class::Calm, Orders::default(), 0);
    let judge = |outcome: Outcome| {
        let mut tally = Tally::default();
        tally.add(&outcome);
        (tally.verdict(), tally.gap().is_some())
    };
    assert_eq!(judge(passed.clone()), (Verdict::Pass, false));
    let without_faults = Outcome { class: Class::Storm, troubles: Default::default(), ..passed.clone() };
    for outcome in [without_faults, Outcome { gap: Some("nothing was tested".into()), ..passed }] {
        assert_eq!(judge(outcome), (Verdict::Unknown, true));
    }
}
