//! Which service is named as the cause when several show symptoms.

use super::*;

#[test]
fn a_consumer_that_is_cut_off_is_the_cause_of_its_backlog() {
    let file = "title = 's'\npattern = 'services'\nduration = '20s'\nworkload.pace.rate = '20/s'\n\
        fault = [{ at = '4s', for = '10s', partition = [['work'], '*'] }]\n[config]\nqueues.jobs.consumer = 'work'\n\
        services = { web.calls = ['jobs'], mail = {}, work = { workers = 9, time = '300ms', calls = ['mail'] } }";
    let out = Place::with(&[("s.toml", file)]).run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("Cause       work was cut off"), "{out}");
}

#[test]
fn the_cause_in_a_lost_zone_is_not_the_service_that_passes_errors_on() {
    let place = system(
        "fault = [{ at = '2s', crash.zone = 2 }]\nconfig.zones = 3\n[config.services]\n\
         api = { instances = 6, platform = 'kubernetes', calls = ['auth'] }\n\
         auth = { instances = 3, platform = 'kubernetes', limit = { rate = '40/s', burst = 20 } }",
    );
    let out = place.run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("Cause       auth was down") && out.contains("the rest rejected"), "{out}");
}

#[test]
fn a_saturated_database_is_the_cause_although_requests_wait_longer_in_its_caller() {
    for fault in ["", "fault = [{ at = '1s', crash = 'api-1' }]"] {
        let place = system(&format!(
            "{fault}\nworkload.pace.rate = '600/s'\n[config.services]\ndb = {{ cores = 4, workers = 100, time = '10ms' }}\n\
             api = {{ instances = 3, platform = 'kubernetes', workers = 5, calls = ['db'] }}"
        ));
        let out = place.run(&["run", "s.toml", "--no-files"]).out;
        assert!(out.contains("Cause       db was saturated") && !out.contains("not clear"), "{out}");
    }
}

#[test]
fn a_gateway_is_not_blamed_for_a_database_two_calls_away() {
    let place = system(
        "workload.pace.rate = '200/s'\n[config.services]\ngw = { blocking = false, calls = ['api'] }\n\
         api = { workers = 45, queue = 300, calls = ['db', 'pay'] }\npay = { workers = 200, wait = '200ms' }\n\
         db = { cores = 2, workers = 100, time = '3ms' }\n\
         job = { workers = 45, calls = ['db'], load = { rate = '900/s', from = '5s' } }",
    );
    let out = place.run(&["run", "s.toml", "--no-files", "--set", "duration=15s", "--set", "workload.ask.gw=1"]).out;
    let out = out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(out.contains("Cause db was saturated"), "{out}");
    assert!(out.contains("job added its own load), so requests failed along"), "{out}");
}

#[test]
fn a_needed_service_comes_before_an_optional_one_that_is_slow_at_the_same_time() {
    let place = system(
        "fault = [{ at = '2s', slow = { who = 'db', work = 3 } }, { at = '2s', slow = { who = 'ads', work = 20 } }]\n\
         workload.pace.rate = '300/s'\n[config.services]\ndb = { cores = 4, workers = 100, time = '8ms' }\nads.time = '20ms'\n\
         api = { workers = 90, calls = ['db', { to = 'ads', optional = true, timeout = '100ms' }] }",
    );
    let out = place.run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("Cause       db was saturated"), "{out}");
}

#[test]
fn a_slow_service_is_named_if_its_caller_runs_out_of_memory() {
    let place = system(
        "fault = [{ at = '2s', slow = { who = 'pay', work = 15 } }]\n[config.services]\npay = { time = '50ms', workers = 500 }\n\
         api = { blocking = false, memory = { limit = '56Mi' }, calls = ['pay'] }",
    );
    for rate in [100, 700] {
        let out = place.run(&["run", "s.toml", "--no-files", "--set", &format!("workload.pace.rate={rate}/s")]).out;
        assert!(out.contains("api ran out of memory") && out.contains("pay was slow"), "{out}");
    }
}

#[test]
fn a_small_slowdown_that_fills_the_workers_of_a_caller_is_the_cause() {
    let place = system(
        "fault = [{ at = '2s', slow = { who = 'bank', work = 1.6 } }]\n[config.services]\n\
         bank = { time = '150ms', workers = 500 }\napi = { workers = 20, calls = ['bank'] }",
    );
    let out = place.run(&["run", "s.toml", "--no-files", "--set", "workload.pace.rate=110/s"]).out;
    assert!(out.contains("Cause       bank was slow"), "{out}");
}

#[test]
fn a_bad_network_is_named_where_it_is_and_not_by_its_symptoms() {
    for (fault, cause) in [
        ("from = 'web-1', latency = '600ms', both_ways = true", "web"),
        ("to = 'web', latency = '300ms'", "web"),
        ("from = 'web', to = 'db', latency = '250ms'", "db"),
    ] {
        let place = system(&format!(
            "fault = [{{ at = '4s', degrade = {{ {fault} }} }}]\n[config.services]\ngw = {{ blocking = false, calls = ['web'] }}\n\
             web = {{ instances = 3, calls = [{{ to = 'db', pool = 3 }}, 'search'] }}\ndb = {{}}\nsearch = {{}}"
        ));
        let out = place.run(&["run", "s.toml", "--no-files"]).out;
        assert!(out.contains(&format!("Cause       {cause} had messages lost or delayed")), "{fault}: {out}");
    }
}

#[test]
fn the_usual_tail_of_a_callee_does_not_explain_the_limits_of_its_caller() {
    for (limit, cause) in [("workers = 100, limit = '200/s'", "api rejected"), ("workers = 8", "api was saturated")] {
        let place = system(&format!(
            "workload.pace.rate = '400/s'\n[config.services]\nads = {{ workers = 100, time = {{ median = '25ms', p99 = '100ms' }} }}\n\
             api = {{ {limit}, calls = [{{ to = 'ads', optional = true, timeout = '100ms' }}] }}"
        ));
        let out = place.run(&["run", "s.toml", "--no-files", "--set", "duration=30s"]).out;
        assert!(out.contains(&format!("Cause       {cause}")) && !out.contains("→ ads"), "{out}");
    }
}

#[test]
fn failures_without_any_fault_come_before_the_delay_that_a_fault_adds() {
    let place = system(
        "fault = [{ at = '2s', slow = { who = 'ads', work = 10 } }]\n[config.services]\n\
         api.calls = ['ads', 'bank']\nads.time = '4ms'\nbank.errors = '20%'",
    );
    let out = place.run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("Cause       bank failed") && out.contains("failed or hung"), "{out}");
}

#[test]
fn the_fault_that_breaks_a_bound_comes_before_one_that_users_feel_more() {
    let queue = "config.queues.jobs = { consumer = 'work', deliveries = 1 }\nconfig.services.api.calls = ['jobs']\n\
        config.services.work.calls = ['bank']";
    let job = "workload.ask.api = 1\nconfig.services.api = {}\nconfig.services.job = { load.rate = '20/s', calls = ['bank'] }";
    let endpoint = "workload.ask = { api = 19, 'api/pay' = 1 }\nconfig.services.api.endpoints.pay.calls = ['bank']";
    for (services, harmless, bound, effect) in [
        (queue, "slow = { who = 'api', work = 5 }", "dead_letters = '<= 0'", "along jobs → work → bank"),
        (job, "slow = { who = 'api', work = 5 }", "own_failures = '<= 0'", "along job → bank"),
        (endpoint, "errors = { who = 'api', share = '30%' }", "endpoint_success_rate = '>= 75%'", "api → bank"),
    ] {
        let place = system(&format!(
            "{services}\nconfig.services.bank = {{}}\nexpect.{bound}\n\
             fault = [{{ at = '1s', for = '4s', errors.who = 'bank' }}, {{ at = '6s', for = '4s', {harmless} }}]"
        ));
        let out = place.run(&["run", "s.toml", "--no-files"]).exits(code::VIOLATED).out;
        let out = out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            out.contains("Cause bank failed") && out.contains(effect) && out.contains("api` breaks no bound"),
            "{out}"
        );
    }
}

#[test]
fn a_consumer_that_fails_comes_before_the_queue_that_it_fills() {
    let place = system(
        "fault = [{ at = '2s', for = '6s', errors.who = 'mail' }]\n[config]\nservices = { api.calls = ['jobs'], mail = {} }\n\
         queues.jobs = { consumer = 'mail', capacity = 200, deliveries = 99 }",
    );
    let out = place.run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("Cause       mail failed"), "{out}");
}

#[test]
fn a_bad_network_behind_a_consumer_comes_before_the_catching_up() {
    let place = system(
        "fault = [{ at = '4s', for = '12s', degrade = { from = 'work', to = 'db', latency = '300ms' } }]\n\
         workload.pace.rate = '25/s'\nexpect.backlog_age = '<= 3s'\nconfig.queues.jobs.consumer = 'work'\n[config.services]\n\
         api.calls = ['db', 'jobs']\nwork = { workers = 4, wait = '50ms', calls = [{ to = 'db', times = 3 }] }\ndb = {}",
    );
    let out = place.run(&["run", "s.toml", "--no-files", "--set", "duration=40s"]).out;
    assert!(out.contains("Cause       db had messages lost or delayed"), "{out}");
}

#[test]
fn a_consumer_that_fails_comes_before_the_database_that_its_backlog_floods() {
    let place = system(
        "fault = [{ at = '1s', for = '4s', errors.who = 'mail' }]\n[config]\nqueues.jobs.consumer = 'mail'\n[config.services]\n\
         api = { workers = 99, calls = ['db', 'jobs'] }\nmail = { instances = 2, calls = ['db'] }\ndb = { workers = 3, time = '10ms' }",
    );
    let out = place.run(&["run", "s.toml", "--no-files"]).out;
    assert!(out.contains("Cause       mail failed") && out.contains("took longer than"), "{out}");
}
