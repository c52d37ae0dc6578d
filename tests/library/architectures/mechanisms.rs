//! Single mechanisms of platforms and networks, against arithmetic.

use faultlab_core::engine::Span;
use faultlab_core::sim::Stats;

/// Ten seconds of requests at even intervals, with these settings.
fn run(rate: u32, settings: &str) -> Stats {
    let pace = format!("workload.pace = {{ rate = '{rate}/s', arrivals = 'constant' }}");
    super::run(&format!("title = 't'\npattern = 'services'\nduration = '10s'\n{pace}\n{settings}")).unwrap().stats
}

#[test]
fn a_cpu_limit_stops_a_request_until_the_next_period() {
    let slowest =
        |time: &str| run(1, &format!("config.services.api = {{ cpu_limit = '500m', time = '{time}' }}")).latency.max();
    assert!(slowest("40ms") < Some(Span::from_millis(45)), "within its quota it runs at full speed");
    // 160 ms need four periods, or three and the end of one before.
    assert!((Span::from_millis(260)..Span::from_millis(320)).contains(&slowest("160ms").unwrap()));
}

#[test]
fn what_a_cut_has_stopped_arrives_after_it() {
    let cut = "fault = [{ at = '1s', for = '2s', partition = ['api', '*'] }]";
    let stats = run(10, &format!("config.services.api = {{}}\nconfig.calls.timeout = 'none'\n{cut}"));
    assert!(stats.failed == 0 && stats.open() <= 1, "{stats:?}");
    // The first request in the cut is sent again after 0.2, 0.6, 1.4 and 3 s.
    assert!((Span::from_secs(3)..Span::from_millis(3_010)).contains(&stats.latency.max().unwrap()));
}

#[test]
fn a_request_that_needs_a_call_needs_it_in_each_retry() {
    let services = "config.services = { web.calls = [{ to = 'bank', share = '50%' }], bank.errors = '100%' }";
    let stats = run(100, &format!("{services}\nworkload.call.retries = 3"));
    assert!((430..570).contains(&stats.failed), "{} of 1,000 fail", stats.failed);
}

#[test]
fn a_load_of_its_own_keeps_its_schedule() {
    let job =
        "job = { instances = 2, calls = ['api'], load = { rate = '100/s', from = '2s', for = '1s', every = '4s' } }";
    let stats = run(1, &format!("workload.ask.api = 1\nconfig.services = {{ api = {{}}, {job} }}"));
    assert!((320..480).contains(&stats.note("own_requests")), "two instances, twice for a second: {stats:?}");
    assert!(stats.invoked <= 11);
}

#[test]
fn a_zone_and_a_machine_have_their_part_of_the_instances() {
    let system = "config = { zones = 2, machines = 4, services.api.instances = 4 }";
    for (place, lost) in [("zone = 2", 450), ("machine = 3", 225)] {
        let stats = run(100, &format!("{system}\n[[change]]\nfault = [{{ at = '1s', crash = {{ {place} }} }}]"));
        assert!(stats.failed.abs_diff(lost) <= 3, "{place}: {}", stats.failed);
    }
}

#[test]
fn an_autoscaler_starts_no_pod_in_a_zone_that_is_lost() {
    let api = "api = { platform = 'kubernetes', instances = 3, workers = 1, time = '20ms', startup = '1s', \
        scale = { max = 9, target = '50%', every = '1s' } }";
    let fault = "fault = [{ at = '100ms', crash = { zone = 1 } }]";
    let stats = run(120, &format!("config = {{ zones = 3, services.{api} }}\n{fault}"));
    assert!(stats.ok > 1_100, "two pods answer only 1,000: {stats:?}");
}

#[test]
fn a_pool_spreads_its_new_connections_over_all_instances() {
    for instance in 1..=4 {
        let web = "web.calls = [{ to = 'api', pool.lifetime = '100ms' }]";
        let fault = format!("fault = [{{ at = '0s', errors.who = 'api-{instance}' }}]");
        let stats = run(100, &format!("config.services = {{ {web}, api.instances = 4 }}\n{fault}"));
        assert!((200..300).contains(&stats.failed), "api-{instance} gets {} of 1,000", stats.failed);
    }
}

#[test]
fn a_pool_does_not_lead_back_to_an_instance_that_is_avoided() {
    for (policy, most) in [("retries = 1, retry_elsewhere = true", 0), ("eject = { failures = 5, most = '50%' }", 10)] {
        let web = format!("web.calls = [{{ to = 'api', pool = 4, {policy} }}]");
        let services = format!("config.services = {{ {web}, api = {{ instances = 2, time = '15ms' }} }}");
        let stats = run(100, &format!("{services}\nfault = [{{ at = '1s', errors.who = 'api-1' }}]"));
        assert!(stats.failed <= most, "{policy}: {}", stats.failed);
    }
}

#[test]
fn a_rollout_stops_all_that_may_be_missing_although_they_drain() {
    let api = "{ instances = 8, platform = 'kubernetes', startup = '4s', shutdown = '2s', \
        release = { at = '1s', missing = '100%', surge = '0%' } }";
    let stats = run(100, &format!("config.services.api = {api}"));
    assert!(stats.failed.abs_diff(400) <= 5, "no pod is ready for four seconds: {stats:?}");
}

/// The oracle is a run that ends with the warm-up.
#[test]
fn a_warm_up_changes_no_run_and_leaves_out_what_ended_in_it() {
    let run = |times: &str| {
        let text = format!(
            "title = 't'\npattern = 'services'\n{times}\nworkload.pace.rate = '100/s'\n\
             config.services.api = {{ time = '200ms', workers = 50, errors = '10%', startup = '100ms' }}\n\
             fault = [{{ at = '1s', for = '2s', crash = 'api' }}]"
        );
        super::load(&text).unwrap().scenario().run_with_graph(&Default::default())
    };
    let [whole, early, late] =
        ["duration = '10s'", "duration = '4050ms'", "duration = '10s'\nmeasure_from = '4050ms'"].map(run);
    assert_eq!(late.digest, whole.digest);
    assert_eq!(late.stats.ok, whole.stats.ok - early.stats.ok);
    assert_eq!(late.stats.failed, whole.stats.failed - early.stats.failed);
    assert_eq!(late.stats.open(), whole.stats.open());
    let users = &late.graph().unwrap().users().total;
    assert_eq!([users.requests, users.ok], [late.stats.invoked, late.stats.ok]);
    assert_eq!([&whole, &late].map(|run| run.stats.availability().unwrap().as_ppm() == 1_000_000), [false, true]);
}
