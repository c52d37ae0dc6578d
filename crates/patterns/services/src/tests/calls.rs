//! How calls fail, and what callers do then.

use super::{count, run_for};
use faultlab_core::engine::Span;
use faultlab_core::engine::digest::Digest;
use faultlab_services::context::{Aside, Spent};
use faultlab_services::message::{Msg, Status};
use faultlab_services::slab::Slab;

const STEADY: &str = "[workload]\npace = { rate = '20/s', arrivals = 'constant' }";

/// For each kind of failure a service, and a fault that causes it.
const CAUSES: [(&str, &str, &str); 5] = [
    ("refused", "{}", "at = '0s'\ncrash = 'shop'"),
    ("reset", "{ time = '900ms', workers = 50 }", "at = '1s'\ncrash = 'shop'"),
    ("timeout", "{}", "at = '0s'\npause = 'shop'"),
    ("overloaded", "{ limit = { rate = '1/s', burst = 1 } }", "at = '1s'\nsurge = 2"),
    ("error", "{}", "at = '1s'\nerrors = { who = 'shop' }"),
];

#[test]
fn only_the_named_kinds_of_failure_are_retried() {
    for (cause, shop, fault) in CAUSES {
        // What comes after a crash is refused.
        for (kind, ..) in CAUSES.into_iter().filter(|(kind, ..)| (cause, *kind) != ("reset", "refused")) {
            let calls = format!("[config.calls]\nretries = 1\nretry_on = ['{kind}']");
            let report =
                run_for("2s", &format!("[config.services]\nshop = {shop}\n{calls}\n{STEADY}\n[[fault]]\n{fault}"));
            assert_eq!(count(&report, "retries") > 0, kind == cause, "{cause} under retry_on = {kind}");
        }
    }
}

/// Requests are at a worker, in the queue, in the inbox of a paused node, or their answers wait for the node's work.
#[test]
fn a_crash_leaves_no_caller_waiting() {
    let crash = "[[fault]]\nat = '2s'\nfor = '1s'\ncrash = 'shop'";
    for more in ["", "[[fault]]\nat = '1s'\nfor = '1500ms'\npause = 'shop'", "[nodes]\nwork = '40ms'"] {
        let shop = "shop = { workers = 2, time = '200ms', startup = '1h' }";
        let report = run_for(
            "4s",
            &format!("[config.services]\n{shop}\n[config.calls]\ntimeout = '1h'\n{STEADY}\n{crash}\n{more}"),
        );
        let open = count(&report, "calls") - report.stats.ok - report.stats.failed;
        assert!(open <= 3, "{open} calls have not ended: {more}");
    }
}

#[test]
fn a_total_timeout_bounds_attempts_and_waits() {
    let retries = |settings: &str| {
        let calls = format!("[config.calls]\ntimeout = '100ms'\nretries = 9\n{settings}");
        let workload = "[workload]\npace = { think = '1h' }\n[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'Visit { ask: 0, key: 0 }'";
        let report = run_for("2s", &format!("{calls}\n{workload}\n[[fault]]\nat = '0s'\npause = 'service'"));
        assert_eq!(report.stats.failed, 1, "{settings}");
        count(&report, "retries")
    };
    assert_eq!(retries("total_timeout = '100ms'"), 0);
    assert_eq!(retries("total_timeout = '250ms'"), 2);
    assert_eq!(retries("total_timeout = '250ms'\nbackoff = '5s'"), 0);
}

#[test]
fn a_retry_can_avoid_the_instance_that_failed() {
    let failed = |elsewhere: bool| {
        let calls = format!("[config.calls]\nbalancer = 'random'\nretries = 1\nretry_elsewhere = {elsewhere}");
        let fault = "[[fault]]\nat = '0s'\nerrors = { who = 'shop-1' }";
        run_for("3s", &format!("[config.services]\nshop = {{ instances = 2 }}\n{calls}\n{fault}")).stats.failed
    };
    assert_eq!(failed(true), 0);
    assert!((50..100).contains(&failed(false)), "a quarter of 300");
}

/// One of two instances always fails, and each return costs one request.
#[test]
fn an_ejected_instance_returns_as_the_settings_say() {
    let failed = |settings: &str| {
        let calls = format!("[config.calls]\neject = {{ failures = 1, rest = '1s', {settings} }}");
        let fault = "[[fault]]\nat = '0s'\nerrors = { who = 'shop-1' }";
        run_for("9s", &format!("[config.services]\nshop = {{ instances = 2 }}\n{calls}\n{STEADY}\n{fault}"))
            .stats
            .failed
    };
    assert_eq!(failed("most = '50%'"), 4, "at 0, 1, 3 and 6 s");
    assert_eq!(failed("longest = '1s'"), 9, "each second");
    assert_eq!(failed("every = '5s'"), 2, "at 0 and 5 s");
    assert_eq!(failed("panic = '60%'"), 90, "too few are left, so both are asked");
}

#[test]
fn a_breaker_opens_at_its_rate() {
    let held_back = |breaker: &str, shop: &str| {
        let text = format!("[config.services]\nshop = {{ {shop} }}\n[config.calls]\nbreaker = {{ {breaker} }}");
        count(&run_for("3s", &text), "held_back")
    };
    for window in ["100", "'2s'"] {
        let breaker = format!("failure_rate = '50%', window = {window}, least = 50");
        assert_eq!(held_back(&breaker, "errors = '25%'"), 0);
        assert!(held_back(&breaker, "errors = '75%'") > 200);
    }
    assert_eq!(held_back("slow_call = '20ms', window = 10", "time = '10ms'"), 0);
    assert!(held_back("slow_call = '20ms', window = 10", "time = '30ms'") > 200);
}

/// A fifth of the probes fail. That is below the rate, so the breaker closes and stays closed.
#[test]
fn the_probes_of_a_breaker_are_judged_by_their_rate() {
    let calls = "[config.calls]\nbreaker = { failure_rate = '70%', window = 30, probes = 30, rest = '1s' }";
    let fault = "[[fault]]\nat = '0s'\nfor = '1s'\nerrors = { who = 'shop' }";
    let report = run_for("5s", &format!("[config.services]\nshop = {{ errors = '20%' }}\n{calls}\n{fault}"));
    assert!((70..130).contains(&count(&report, "held_back")), "one rest of 100 calls: {:?}", report.counters);
}

#[test]
fn a_call_takes_one_of_several_by_weight() {
    for mesh in ["library", "sidecar"] {
        let services = "shop.calls = [{ one_of = { good = 3, 'bad/pay' = 1, never = 0 } }]\ngood = {}\n\
                        bad.endpoints.pay.errors = '100%'\nnever = { errors = '100%' }";
        let report = run_for("5s", &format!("[config]\nmesh = '{mesh}'\n[config.services]\n{services}"));
        assert!((100..150).contains(&report.stats.failed), "a quarter of 500: {}", report.stats.failed);
    }
}

#[test]
fn a_callers_leaky_bucket_delays_calls_and_retries_none() {
    let limit = "[config.calls]\nlimit = { rate = '10/s', burst = 5, kind = 'leaky-bucket' }";
    let report = run_for("3s", &format!("{limit}\n{STEADY}"));
    assert!((29..=31).contains(&report.stats.ok), "{}", report.stats.ok);
    assert!(report.stats.latency.max().unwrap().as_nanos() > 450_000_000);
    assert_eq!(count(&report, "retries"), 0);
}

/// The model checker keeps one message for each hash, and `retry_on` treats each kind of failure in its own way.
#[test]
fn replies_have_the_same_hash_exactly_if_callers_cannot_tell_them_apart() {
    let queued = |millis| Spent::Handled { queued: Aside(Span::from_millis(millis)), worked: Aside(Span::ZERO) };
    let attempt = Slab::default().add(());
    let mut replies = Vec::new();
    for status in [Status::Refused, Status::Failed] {
        for spent in [queued(0), queued(3), Spent::ConnectionFailed] {
            replies.push(Msg::Reply { attempt, status, spent });
        }
    }
    for one in &replies {
        for other in &replies {
            let has_same_hash = Digest::of(one) == Digest::of(other);
            assert_eq!(has_same_hash, one.failure() == other.failure(), "{one:?} and {other:?}");
        }
    }
}
