//! Cores, queues and loads that change.

use super::{count, run_for};
use faultlab_scenario::RunReport;

fn slowest_millis(report: &RunReport) -> u64 {
    report.stats.latency.max().unwrap().as_nanos() / 1_000_000
}

/// Four requests come at the same moment, and each needs 100 ms.
#[test]
fn work_that_computes_shares_the_cores_and_work_that_waits_does_not() {
    let takes = |shop: &str, fault: &str| {
        let ask = "[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'Visit { ask: 0, key: 0 }'\n".repeat(4);
        let text = format!("[config.services]\nshop = {{ {shop} }}\n[config.calls]\ntimeout = '2s'\n{ask}{fault}");
        // In whole tens, without the time on the network.
        slowest_millis(&run_for("3s", &text)) / 10 * 10
    };
    assert_eq!(takes("time = '100ms'", ""), 100);
    assert_eq!(takes("time = '100ms', cores = 8", ""), 100, "one request uses one core at most");
    assert_eq!(takes("time = '100ms', cores = 2", ""), 200);
    assert_eq!(takes("time = '100ms', cores = '500m'", ""), 800);
    assert_eq!(takes("time = '1ms', wait = '100ms', cores = 1", ""), 100);
    assert_eq!(takes("time = '100ms', cores = 2", "[[fault]]\nat = '0s'\nslow = { who = 'shop', work = 3 }"), 600);
}

/// With processor sharing the mean time is that of the work, divided by the idle share, whatever the distribution of the work.
#[test]
fn a_shared_core_agrees_with_queueing_theory() {
    let report = run_for(
        "60s",
        "[config.services]\nshop = { cores = 1, workers = 1000, time = '5ms' }\n[network]\nlatency = '1us'",
    );
    let mean = report.stats.latency.mean().unwrap().as_nanos() / 1_000;
    assert!(
        (9_200..10_800).contains(&mean),
        "5 ms / (1 - 0.5) is 10 ms, and first come, first served gives 7.5: {mean} us"
    );
}

/// The workers are busy, but they wait.
#[test]
fn an_autoscaler_on_cpu_does_not_see_requests_that_wait() {
    let changes = |on: &str| {
        let scale = format!("{{ max = 3, every = '1s', target = '50%', on = '{on}' }}");
        let shop = format!("shop = {{ cores = 1, wait = '90ms', startup = '1s', scale = {scale} }}");
        count(&run_for("5s", &format!("[config.services]\n{shop}")), "endpoint_changes")
    };
    assert_eq!(changes("cpu"), 0);
    assert!(changes("workers") > 0);
}

fn queue(settings: &str, fault: &str) -> RunReport {
    let services = "[config.services]\nshop.calls = ['orders']\nbilling = { instances = 2, startup = '100ms' }";
    let load = "[workload]\ncurve = { '2s' = '50/s', '2001ms' = '0/s' }";
    run_for(
        "8s",
        &format!("{services}\n[config.queues]\norders = {{ consumer = 'billing', {settings} }}\n{load}\n{fault}"),
    )
}

#[test]
fn a_queue_loses_no_message_when_its_consumers_fail() {
    for fault in ["crash = 'billing'", "crash = 'billing-1'", "pause = 'billing'", "errors = { who = 'billing' }"] {
        let report = queue("timeout = '500ms'", &format!("[[fault]]\nat = '1s'\nfor = '2s'\n{fault}"));
        assert_eq!(report.stats.failed, 0, "{fault}");
        assert!(report.stats.ok > 70);
        assert_eq!(
            (count(&report, "enqueued"), count(&report, "consumed")),
            (report.stats.ok, report.stats.ok),
            "{fault}"
        );
    }
}

#[test]
fn a_message_that_always_fails_becomes_a_dead_letter() {
    let report = queue("deliveries = 3", "[[fault]]\nat = '0s'\nerrors = { who = 'billing' }");
    let messages = count(&report, "enqueued");
    assert_eq!((count(&report, "dead_letters"), count(&report, "redelivered")), (messages, 2 * messages));
}

/// The number of requests is the area under the curve.
#[test]
fn clients_follow_a_curve() {
    let calls = |curve: &str| {
        let workload = format!("[workload]\nclients = 2\npace = {{ arrivals = 'constant' }}\ncurve = {curve}");
        count(&run_for("6s", &workload), "calls")
    };
    for curve in [
        "{ '0s' = '0/s', '4s' = '100/s' }",
        "{ '1s' = '0/s', '2s' = 200, '5s' = '0/s' }",
        r#""0,0\n4,100\n""#,
        r#""Load of the shop\r\nTime;Requests/s\r\n0;0,0\r\n4s;100,0004;\r\n""#,
        r#""\"Time\",\"rps\"\n2024-02-29 23:59:58,0\n2024-03-01T00:00:02Z,6000/m\n""#,
        r#""time\trps\n1700000000000\t0\n1700000004000\t100\n""#,
        r#""0;0\n1,25\n2,50\n3\t75\n4;\t100,0\n""#,
        // The first line has another delimiter than the rest, and is no title.
        r#""0;0\n4,100\n5,100\n""#,
        r#""\"Load of the shop\n#\"May\ntime,rps\n\"0s,0\"\n4,\"100,00\"\n""#,
        r#""\"Time\n(s)\"|rps\n0|0\n4|100\n""#,
    ] {
        assert!((398..=402).contains(&calls(curve)), "{curve}: {}", calls(curve));
    }
}
