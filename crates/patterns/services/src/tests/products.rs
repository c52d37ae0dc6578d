//! What products do by default, as their sources say.

use super::{count, run_for};
use faultlab_check::Verdict;
use faultlab_scenario::Pattern;
use faultlab_services::Services;

const FAILING: &str = "[[fault]]\nat = '0s'\nerrors = { who = 'shop-1', fast = true }";

#[test]
fn each_value_of_a_profile_has_its_source() {
    for info in Services::profiles() {
        assert_eq!(info.mistakes(), [""; 0], "{}", info.title);
    }
}

#[test]
fn no_proxy_ejects_unless_it_is_told_to() {
    for profile in ["envoy", "istio", "linkerd"] {
        let failed = |eject: &str| {
            let calls = format!("[config.calls]\nprofile = '{profile}'\n{eject}");
            run_for("5s", &format!("[config.services]\nshop = {{ instances = 10 }}\n{calls}\n{FAILING}")).stats.failed
        };
        assert!(failed("") > 35, "{profile}: {}", failed(""));
        assert!(failed("eject = {}") < 12, "{profile}: {}", failed("eject = {}"));
    }
}

#[test]
fn istio_retries_a_refused_connection_elsewhere_and_no_error() {
    let run = |fault: &str| {
        run_for(
            "2s",
            &format!("[config.services]\nshop = {{ instances = 2 }}\n[config.calls]\nprofile = 'istio'\n{fault}"),
        )
    };
    assert_eq!(count(&run(FAILING), "retries"), 0);
    let down = run("[[fault]]\nat = '0s'\ncrash = 'shop-1'");
    assert!(count(&down, "retries") > 50);
    assert_eq!(down.stats.failed, 0);
}

#[test]
fn a_grpc_deadline_ends_the_work_behind_it() {
    let services = "[config.services]\nfront = { workers = 100, time = '3s', calls = ['back'] }\nback = {}";
    for calls in ["profile = 'go-zero'", "profile = 'grpc-go'\ntimeout = '2s'"] {
        let report =
            run_for("5s", &format!("{services}\n[config.calls]\n{calls}\n[workload]\npace = {{ rate = '5/s' }}"));
        assert!(count(&report, "cancelled") > 5, "{calls}");
        assert_eq!(report.stats.ok, 0);
    }
}

/// The server has begun the work, and has room for more, so the caller must not hear that it is overloaded.
#[test]
fn a_grpc_deadline_that_passes_first_at_the_server_is_a_timeout() {
    let services = "[config.services]\ndb = { profile = 'grpc-go', time = '3s' }";
    let calls = "[config.calls]\nprofile = 'grpc-go'\ntimeout = '500ms'\nretries = 1\nretry_on = ['overloaded']";
    let rest = "[workload]\npace = { rate = '5/s' }\n[[clock]]\nnode = 'db'\ndrift = '1%'";
    let report = run_for("5s", &format!("{services}\n{calls}\n{rest}"));
    assert!(count(&report, "cancelled") > 5);
    assert_eq!(count(&report, "retries"), 0);
}

/// grpc-go 1.85 with five attempts and this backoff loses no call in such an outage.
#[test]
fn grpc_retries_while_no_instance_has_a_connection() {
    let failed = |retries: &str| {
        let calls = format!("[config.calls]\nprofile = 'grpc-go'\n{retries}");
        let crash = "[[fault]]\nat = '1s'\nfor = '500ms'\ncrash = 'shop'";
        run_for("8s", &format!("[config.services]\nshop = {{ startup = '10ms' }}\n{calls}\n{crash}")).stats.failed
    };
    assert!(failed("") > 10);
    assert!(failed("retries = 1000000") > 10);
    assert_eq!(failed("retries = 4\nbackoff = '1s'"), 0);
}

/// With the library the first call succeeds 26 s after a partition of 15 s has begun: see `tests/oracles/profiles/compare.py`.
/// On Linux, with nftables dropping only what the server sends, it is 27 s.
#[test]
fn grpc_calls_wait_for_one_retransmission_after_a_partition() {
    for cut in ["partition = [['c1'], ['shop']]", "one_way = { from = 'shop', to = 'c1' }"] {
        let ok = |profile: &str, duration: &str| {
            let calls = format!("[config.calls]\nprofile = '{profile}'\ntimeout = '1s'");
            let load = "[workload]\nclients = 1\npace = { rate = '5/s', arrivals = 'constant' }";
            let fault = format!("[[fault]]\nat = '1100ms'\nfor = '15s'\n{cut}");
            run_for(duration, &format!("[config.services]\nshop = {{}}\n{calls}\n{load}\n{fault}")).stats.ok
        };
        assert_eq!(ok("grpc-go", "26s"), ok("grpc-go", "2s"), "{cut}");
        assert!(ok("grpc-go", "28s") > ok("grpc-go", "2s") + 5, "{cut}");
        assert!(ok("envoy", "18s") > ok("envoy", "2s") + 5, "{cut}");
    }
}

#[test]
fn grpc_calls_that_wait_for_a_retransmission_fail_if_their_server_has_crashed() {
    let failed = |crash: &str| {
        let calls = "[config.calls]\nprofile = 'grpc-go'\n[workload]\npace = { rate = '5/s' }";
        let fault = "[[fault]]\nat = '1s'\nfor = '4s'\npartition = [['c*'], ['shop']]";
        run_for("12s", &format!("[config.services]\nshop = {{ instances = 2 }}\n{calls}\n{fault}\n{crash}"))
            .stats
            .failed
    };
    assert_eq!(failed(""), 0);
    assert!(failed("[[fault]]\nat = '3s'\ncrash = 'shop-1'") > 10);
    assert!(failed("[[fault]]\nat = '3s'\nfor = '100ms'\ncrash = 'shop-1'") > 10);
}

/// Left alone, the connection would resume at 26.5 s. The FIN of the crashed server comes first, even if it is repeated for a while.
#[test]
fn a_crash_of_the_server_ends_the_wait_for_a_retransmission() {
    for crash in ["15s", "17s"] {
        let ok = |duration: &str| {
            let config = "[config.services]\nshop = { startup = '0s' }\n[config.calls]\nprofile = 'grpc-go'";
            let load = "[workload]\nclients = 1\npace = { rate = '5/s', arrivals = 'constant' }";
            let partition = "[[fault]]\nat = '1100ms'\nfor = '15s'\npartition = [['c1'], ['shop']]";
            let crash = format!("[[fault]]\nat = '{crash}'\nfor = '100ms'\ncrash = 'shop'");
            run_for(duration, &format!("{config}\n{load}\n{partition}\n{crash}")).stats.ok
        };
        assert!(ok("24s") > ok("18s") + 15, "{crash}");
    }
}

/// The old connection would resume at 53 s. grpc-go closes it when its resolver drops the address, and later opens a new one.
#[test]
fn an_instance_that_returns_to_the_list_gets_a_new_connection() {
    let failed = |duration: &str| {
        let shop = "[config.services]\nshop = { platform = 'kubernetes', instances = 2, probe.every = '2s' }";
        let calls = "[config.calls]\nprofile = 'grpc-go'\nbalancer = 'round-robin'\ntimeout = '1s'";
        let partition = "[[fault]]\nat = '2s'\nfor = '30s'\npartition = [['shop-1'], ['*']]";
        run_for(duration, &format!("{shop}\n{calls}\n[workload]\npace = {{ rate = '20/s' }}\n{partition}")).stats.failed
    };
    assert!(failed("31s") > 0);
    assert_eq!(failed("60s"), failed("31s"));
}

#[test]
fn a_restarted_caller_has_a_new_connection() {
    let ok = |duration: &str| {
        let services = "[config.services]\napi = { calls = ['db'], startup = '0s', blocking = false }\ndb = {}";
        let calls = "[config.calls]\nprofile = 'grpc-go'\n[workload]\npace = { rate = '20/s' }";
        let partition = "[[fault]]\nat = '1s'\nfor = '16s'\npartition = [['api'], ['db']]";
        let crash = "[[fault]]\nat = '3s'\nfor = '14s'\ncrash = 'api'";
        run_for(duration, &format!("{services}\n{calls}\n{partition}\n{crash}")).stats.ok
    };
    assert!(ok("27s") > ok("18s") + 20);
}

/// The hedges go to the second instance, and win. What has waited for the first one arrives there with its cancellation.
#[test]
fn attempts_that_a_hedge_has_cancelled_stay_cancelled_in_a_partition() {
    let run = |calls: &str| {
        let services = "[config.services]\nshop = { instances = 2, workers = 100, time = '10ms' }";
        let calls = format!("[config.calls]\nprofile = 'grpc-go'\nhedge = '50ms'\n{calls}");
        let fault = "[[fault]]\nat = '1s'\nfor = '4s'\npartition = [['c*'], ['shop-1']]";
        run_for("10s", &format!("{services}\n{calls}\n[workload]\nclients = 1\npace = {{ rate = '20/s' }}\n{fault}"))
    };
    let patient = run("");
    assert!(count(&patient, "hedges") > 80);
    // The request that was under way at the cut may have ended by itself.
    assert!(count(&patient, "cancelled") + 1 >= count(&patient, "hedges"));
    // An ejected instance would need no more hedges.
    assert!(count(&run("timeout = '1s'\neject = { failures = 5, most = '50%' }"), "hedges") > 80);
}

/// The partition ends at 37 s, and the connection resumes at 61 s, in the last tenth of the run.
#[test]
fn a_connection_that_resumes_late_is_no_failure_to_recover() {
    let verdict = |duration: &str, lasts: &str| {
        let calls = "[config.calls]\nprofile = 'grpc-go'\ntimeout = '1s'\n[workload]\npace = { rate = '20/s' }";
        let fault = format!("[[fault]]\nat = '10s'\n{lasts}\npartition = [['c*'], ['shop']]");
        run_for(duration, &format!("[config.services]\nshop = {{}}\n{calls}\n{fault}")).verdict
    };
    assert_eq!(verdict("65s", "for = '27s'"), Verdict::Unknown);
    assert_eq!(verdict("80s", "for = '27s'"), Verdict::Pass);
    assert_eq!(verdict("65s", ""), Verdict::Fail);
}

/// Four breakers lie on the way, and each remembers failures for 10 s.
#[test]
fn breakers_that_close_one_after_the_other_are_no_failure_to_recover() {
    let verdict = |duration: &str| {
        let services = "[config.services]\na.calls = ['b']\nb.calls = ['c']\nc.calls = ['db']\ndb = {}";
        let calls = "[config.calls]\nprofile = 'go-zero'\n[workload]\npace = { rate = '120/s' }";
        run_for(duration, &format!("{services}\n{calls}\n[[fault]]\nat = '10s'\nfor = '10s'\nerrors.who = 'db'"))
            .verdict
    };
    assert_eq!(verdict("35s"), Verdict::Unknown);
    assert_eq!(verdict("60s"), Verdict::Pass);
}

#[test]
fn a_total_timeout_alone_is_the_deadline_of_go_zero() {
    let services = "[config.services]\nshop = { workers = 100, time = '3s' }\n[workload]\npace = { rate = '5/s' }";
    let report = run_for("10s", &format!("{services}\n[config.calls]\nprofile = 'go-zero'\ntotal_timeout = '6s'"));
    assert!(report.stats.ok > 20);
    assert_eq!(report.stats.failed, 0);
}

/// A hundred requests wait at any time, which is ten times the number of workers.
#[test]
fn a_goroutine_that_waits_needs_no_worker() {
    let failed = |service: &str| {
        let service = format!("[config.services]\nshop = {{ {service}, wait = '500ms' }}");
        run_for("5s", &format!("{service}\n[workload]\npace = {{ rate = '200/s' }}")).stats.failed
    };
    assert_eq!(failed("profile = 'grpc-go'"), 0);
    assert_eq!(failed("profile = 'go-zero'"), 0);
    assert!(failed("blocking = false") > 500);
}

/// The waits to reconnect to `shop-1` would have grown to half a minute.
#[test]
fn pick_first_forgets_the_instances_that_it_has_left() {
    let config = "[config.services]\nshop = { instances = 2, startup = '0s' }\n[config.calls]\nprofile = 'grpc-go'";
    let faults = "[[fault]]\nat = '1s'\nfor = '48s'\ncrash = 'shop-1'\n[[fault]]\nat = '50s'\ncrash = 'shop-2'";
    let report = run_for("60s", &format!("{config}\n[workload]\npace = {{ rate = '20/s' }}\n{faults}"));
    assert!(report.stats.failed <= 2, "only a call under way can fail, but {} did", report.stats.failed);
}

#[test]
fn a_hedge_does_not_move_a_grpc_caller() {
    let services = "[config.services]\nshop = { instances = 2, time = '10ms' }";
    let calls = "[config.calls]\nprofile = 'grpc-go'\nhedge = '50ms'";
    let pause = "[[fault]]\nat = '1s'\nfor = '200ms'\npause = 'shop-1'";
    let errors = "[[fault]]\nat = '2s'\nerrors = { who = 'shop-2' }";
    let report = run_for("4s", &format!("{services}\n{calls}\n{pause}\n{errors}"));
    assert!(count(&report, "hedges") > 0);
    assert_eq!(report.stats.failed, 0);
}

#[test]
fn tomcat_works_on_when_its_caller_has_given_up() {
    let text = "[config.services]\nshop = { profile = 'tomcat', time = '2s' }\n[config.calls]\ncancel = true";
    assert_eq!(count(&run_for("2s", text), "cancelled"), 0);
}

/// Each instance is down for a while, one after the other. Only a request that is open at a crash may fail.
#[test]
fn grpc_skips_an_instance_without_a_connection_and_finds_it_again() {
    for profile in ["grpc-go", "go-zero"] {
        let services = "[config.services]\nshop = { instances = 2, startup = '100ms' }";
        let faults = "[[fault]]\nat = '1s'\nfor = '500ms'\ncrash = 'shop-1'\n[[fault]]\nat = '3s'\ncrash = 'shop-2'";
        let report = run_for("4s", &format!("{services}\n[config.calls]\nprofile = '{profile}'\n{faults}"));
        assert!(report.stats.failed <= 2 && report.stats.ok > 350, "{profile}: {}", report.stats.failed);
    }
}
