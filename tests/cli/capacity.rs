//! `faultlab capacity`.

use super::support::{Place, code};
use serde_json::Value;

/// One worker needs 50 ms for a request, and requests come evenly. So 20 a second fit, and no more.
const EVEN: &str = r#"
title    = "One worker"
pattern  = "services"
duration = "20s"

[config.services]
api = { workers = 1, time = "50ms" }

[workload]
pace = { rate = "6/s", arrivals = "constant" }

[expect]
success_rate = ">= 99%"
latency_p99  = "<= 200ms"
"#;

fn capacity(text: &str, more: &[&str]) -> Value {
    let place = Place::with(&[("s.toml", text)]);
    let ran = place.run(&[&["capacity", "s.toml", "--json"], more].concat()).exits(code::PASSED);
    if more.is_empty() {
        assert!(place.read("out/services/s/capacity/capacity.svg").contains("latency_p99, in ms"));
    }
    serde_json::from_str(&ran.out).unwrap()
}

fn per_second(answer: &Value) -> f64 {
    answer["limit"].as_f64().unwrap_or_else(|| panic!("{answer}")) / 1_000.0
}

#[test]
fn the_capacity_is_what_the_workers_can_do_and_less_with_a_fault() {
    let result = capacity(&format!("{EVEN}[[fault]]\nat = '0s'\nslow = {{ who = 'api', work = 2 }}"), &[]);
    assert!((19.8..20.4).contains(&per_second(&result["without_faults"])), "{result}");
    assert!((9.9..10.2).contains(&per_second(&result["with_faults"])), "{result}");
    assert_eq!(result["without_faults"]["fails_first"], serde_json::json!(["latency_p99"]));
    assert_eq!(result["without_faults"]["saturates"], "api");
}

#[test]
fn retries_keep_a_system_overloaded_until_the_load_has_fallen_to_their_share() {
    // Every request is sent four times while it times out, so the queue drains only below a quarter of 20 a second.
    let retries = "config.calls={ timeout = '300ms', retries = 3 }";
    let result = capacity(
        EVEN,
        &["--seeds", "1", "--set", retries, "--set", "config.services.api.queue=10", "--set", "duration=60s"],
    );
    assert!((4.0..7.0).contains(&per_second(&result["recovery"])), "{result}");
}

#[test]
fn another_setting_is_searched_in_the_direction_in_which_it_helps() {
    let instances = capacity(EVEN, &["--vary", "config.services.api.instances", "--set", "workload.pace.rate=90/s"]);
    let answer = &instances["without_faults"];
    assert_eq!((&answer["holds"], &answer["limit"]), (&"above".into(), &5.into()), "{instances}");
    let time = capacity(EVEN, &["--vary", "config.services.api.time", "--seeds", "1"]);
    let answer = &time["without_faults"];
    assert_eq!(answer["holds"], "below");
    assert!((164e6..169e6).contains(&answer["limit"].as_f64().unwrap()), "a sixth of a second: {time}");
}

/// The time in an M/M/1 queue is exponential with the rate mu - lambda, so its 95th percentile is ln 20 / (mu - lambda).
#[test]
#[ignore = "long"]
fn it_agrees_with_queueing_theory() {
    let queue = "title = 'M/M/1'\npattern = 'services'\nduration = '300s'\n[network]\nlatency = '1us'\n\
        [config]\ncalls.timeout = '10s'\nservices.api = { workers = 1, queue = 10000, time = { mean = '10ms' } }\n\
        [workload]\npace = { rate = '50/s' }\n[expect]\nlatency_p95 = '<= 150ms'";
    let found = per_second(&capacity(queue, &["--seeds", "5"])["without_faults"]);
    let expected = 100.0 - libm::log(20.0) / 0.15;
    assert!((found / expected - 1.0).abs() < 0.03, "{found} against {expected}");
}

#[test]
fn a_search_needs_an_objective_and_a_number() {
    let place = Place::with(&[("s.toml", EVEN), ("aimless.toml", EVEN.split("[expect]").next().unwrap())]);
    let refused = |arguments: &[&str]| place.run(&[&["capacity"], arguments].concat()).exits(code::BAD_INPUT).err;
    assert!(refused(&["aimless.toml"]).contains("success_rate = \">= 99.9%\""));
    assert!(refused(&["s.toml", "--vary", "config.nothing"]).contains("does not have this setting"));
    assert!(refused(&["s.toml", "--vary", "title"]).contains("is no count"));
    let never = ["capacity", "s.toml", "--no-files", "--set", "expect.latency_p99=< 1ms"];
    assert!(place.run(&never).exits(code::VIOLATED).out.contains("the objective fails at all values that were tried"));
}

#[test]
fn the_instances_that_survive_a_lost_zone_must_carry_the_load() {
    // 90 a second need five workers. Of seven instances in three zones four are left, and of eight five.
    let result = capacity(EVEN, &["--rate", "90/s", "--lose", "zone", "--vary", "api.instances", "--seeds", "1"]);
    assert_eq!(
        (&result["without_faults"]["limit"], &result["with_faults"]["limit"]),
        (&5.into(), &8.into()),
        "{result}"
    );
}

#[test]
fn the_machine_that_is_lost_is_the_worst_and_no_failover_is_invented() {
    let place =
        Place::with(&[("s.toml", &EVEN.replace("workers = 1", "instances = 3, machines = [1, 5, 5], workers = 1"))]);
    let lose =
        |more: &[&str]| place.run(&[&["capacity", "s.toml", "--seeds", "1", "--no-files", "--lose"], more].concat());
    let out = lose(&["machine", "--set", "config.machines=5"]).exits(code::PASSED).out;
    assert!(out.contains("With a machine lost: up to 20") && out.contains("machine 5, because"), "{out}");
    let no_failover = "config.services.api={ instances = 2, database.failover = 'none' }";
    lose(&["api-1", "--set", no_failover]).exits(code::VIOLATED);
}

#[test]
fn a_batch_job_counts_although_it_begins_after_the_run_or_lies_in_the_first_zone() {
    // The job takes half of the 20 requests a second that the database can answer.
    let services = "api = { instances = 3, calls = ['db'] }\njob = { load = { rate = '10/s', from = '1h' }, calls = ['db'] }\n\
        db = { instances = 2, workers = 1, time = '50ms', database.failover = '1s' }";
    let file = EVEN.replace("api = { workers = 1, time = \"50ms\" }", services).replace("200ms", "2s");
    let result = capacity(&file, &["--seeds", "1", "--lose", "zone"]);
    for question in ["without_faults", "with_faults"] {
        assert!((7.0..11.5).contains(&per_second(&result[question])), "{result}");
    }
}

#[test]
fn what_sets_the_limit_is_named() {
    for (services, limit) in [
        (
            "api.calls = ['jobs']\nwork.calls = ['db']\ndb.limit = '20/s'\n[config.queues]\njobs = { consumer = 'work', deliveries = 1 }",
            "gives_up",
        ),
        (
            "api.calls = ['jobs']\ndb = { workers = 1, calls = ['far'] }\nfar.time = '46ms'\n[config.queues]\njobs.consumer = 'db'",
            "piles_up",
        ),
        (
            "api = { workers = 99, calls = [{ to = 'ads', optional = true, timeout = '150ms' }, 'jobs'] }\n\
             ads = { workers = 1, time = '60ms', queue = 1 }\ndb = { workers = 1, time = '48ms' }\n[config.queues]\njobs.consumer = 'db'",
            "piles_up",
        ),
        (
            "api = { workers = 4, cores = 1, time = '30ms', calls = [{ to = 'db', pool = 1 }] }\ndb.time = '49ms'",
            "latency_p99",
        ),
        (
            "api = { workers = 1, time = '30ms', calls = ['jobs'] }\ndb.time = '48ms'\n[config.queues]\njobs = { consumer = 'db', prefetch = 1 }",
            "piles_up",
        ),
        (
            "api.calls = ['jobs']\nwork = { workers = 250, calls = [{ to = 'db', pool = 1 }] }\ndb.time = '49ms'\n[config.queues]\njobs.consumer = 'work'",
            "piles_up",
        ),
        (
            "api = { workers = 99, calls = [{ to = 'ads', optional = true, timeout = '9ms' }, 'db'] }\nads.calls = ['model']\n\
             model = { workers = 1, time = '200ms', queue = 2 }\ndb = { workers = 1, time = '50ms' }",
            "latency_p99",
        ),
        ("api = { workers = 99, calls = [{ to = 'db', pool = 1 }] }\ndb.time = '49ms'", "latency_p99"),
        (
            "api = { workers = 99, calls = [{ to = 'ads', optional = true, timeout = '9ms' }, 'db'] }\n\
             ads = { workers = 1, time = '200ms', queue = 2 }\ndb = { workers = 1, time = '50ms' }",
            "latency_p99",
        ),
    ] {
        let result = capacity(&with_services(services), &["--seeds", "1"]);
        let answer = &result["without_faults"];
        assert!((19.0..21.0).contains(&per_second(answer)), "{result}");
        assert_eq!((&answer["saturates"], &answer["fails_first"][0]), (&"db".into(), &limit.into()), "{result}");
    }
}

#[test]
fn a_lost_instance_does_not_hide_a_pool_that_is_too_small() {
    let services = "api = { workers = 5, calls = [{ to = 'db', pool = 1 }] }\ndb = { instances = 2, time = '49ms' }";
    let result = capacity(
        &EVEN.replace("api = { workers = 1, time = \"50ms\" }", services),
        &["--seeds", "1", "--lose", "db-1"],
    );
    assert_eq!(result["with_faults"]["saturates"], "db", "{result}");
}

#[test]
fn jobs_that_outlast_the_run_obey_the_bottleneck_law() {
    let jobs = "api.calls = ['jobs']\nwork = { workers = 20, time = '100s' }\n[config.queues]\njobs = { consumer = 'work', timeout = '1h' }";
    let text = EVEN.replace("api = { workers = 1, time = \"50ms\" }", jobs).replace("6/s", "0.1/s");
    assert!((0.19..0.22).contains(&per_second(&capacity(&text, &["--seeds", "1"])["without_faults"])));
}

#[test]
fn cores_are_searched_in_thousandths() {
    let result = capacity(&EVEN.replace("workers = 1", "cores = '500m'"), &["--seeds", "1", "--vary", "api.cores"]);
    assert!((295..310).contains(&result["without_faults"]["limit"].as_u64().unwrap()), "6 × 50 ms a second: {result}");
}

fn with_services(services: &str) -> String {
    EVEN.replace("api = { workers = 1, time = \"50ms\" }", services)
}

#[test]
fn consumers_that_scale_on_their_backlog_take_what_the_most_of_them_can() {
    for backlog in [5, 1_000] {
        let text = with_services(&format!(
            "api.calls = ['jobs']\nwork = {{ workers = 1, time = '100ms', scale = {{ max = 4, backlog = {backlog} }} }}\n\
             [config.queues]\njobs.consumer = 'work'"
        ));
        let result = capacity(&text, &["--seeds", "1", "--set", "duration=60s"]);
        assert!((39.0..41.5).contains(&per_second(&result["without_faults"])), "{result}");
        // 15 s of 80 a second leave 600 messages, which must be gone after 85 s: the rest of the run, two looks and a start.
        assert!((30.0..36.0).contains(&per_second(&result["recovery"])), "{result}");
    }
}

#[test]
fn a_search_finds_the_values_between_too_few_and_too_many() {
    let text = with_services(
        "api = { instances = 4, workers = 1, time = '45ms', calls = ['db'], scale = 16 }\n\
         db = { time = '1ms', connections = { most = 55, each = 10 } }",
    );
    let ask =
        ["capacity", "s.toml", "--no-files", "--rate", "95/s", "--vary", "api.instances", "--set", "duration=10s"];
    let out = Place::with(&[("s.toml", &text)]).run(&ask).exits(code::PASSED).out;
    assert!(out.contains("at least 5") && out.contains("also fails at 6"), "{out}");
    let from_above = text.replace("instances = 4", "instances = 12");
    let out = Place::with(&[("s.toml", &from_above)]).run(&ask).exits(code::PASSED).out;
    assert!(out.contains("up to 5") && out.contains("also fails at 4"), "{out}");
}

#[test]
fn a_lost_zone_spares_a_replicated_queue_and_leaves_nothing_of_a_single_zone() {
    let text = with_services(
        "api = { instances = 3, calls = ['jobs'] }\nwork = { instances = 3, workers = 1, time = '98ms' }\n\
         [config.queues]\njobs = { consumer = 'work', replicated = true }",
    );
    let answer = &capacity(&text, &["--seeds", "1", "--lose", "zone"])["with_faults"];
    assert!((19.0..21.5).contains(&per_second(answer)) && answer["saturates"] == "work", "{answer}");
    let ask = ["capacity", "s.toml", "--lose", "zone", "--set", "config.zones=1"];
    assert!(
        Place::with(&[("s.toml", &text)]).run(&ask).exits(code::BAD_INPUT).err.contains("no instance would be left")
    );
}

#[test]
fn autoscalers_have_settled_before_a_limit_is_measured_and_named() {
    let text = with_services(
        "api = { instances = 3, cores = 1, time = '100ms', calls = ['db'], scale = { max = 9, target = '40%' } }\n\
         db = { instances = 3, workers = 1, time = '1ms' }",
    );
    let result = capacity(&text, &["--seeds", "1", "--lose", "zone"]);
    assert!((85.0..91.0).contains(&per_second(&result["without_faults"])), "nine pods: {result}");
    assert!((57.0..61.0).contains(&per_second(&result["with_faults"])), "six pods: {result}");
    // At 80 %, a lost third overloads the rest. The average stays below the target, so no pod is added.
    let result = capacity(&text.replace("40%", "80%"), &["--seeds", "1", "--lose", "zone"]);
    assert!((19.0..21.0).contains(&per_second(&result["with_faults"])), "two pods: {result}");
    let answer = &capacity(&text.replace("1ms", "60ms").replace("200ms", "1s"), &["--seeds", "1"])["without_faults"];
    assert!((48.0..52.0).contains(&per_second(answer)) && answer["saturates"] == "db", "{answer}");
}

#[test]
fn the_burst_of_a_rate_limit_is_no_capacity() {
    let limit = "limit = { rate = '20/s', burst = 600 }";
    for services in [
        format!("api = {{ {limit} }}"),
        format!("api.calls = [{{ to = 'pay', {limit} }}]\npay = {{}}"),
        format!("api.calls = ['pay']\npay = {{ {} }}", limit.replace("limit", "limit_per_caller")),
    ] {
        let result = capacity(&with_services(&services), &["--seeds", "1"]);
        assert!((19.5..21.5).contains(&per_second(&result["without_faults"])), "{result}");
    }
}

#[test]
fn a_busy_consumer_is_not_blamed_for_the_latency_of_users() {
    let text = with_services(
        "api.calls = ['db', 'jobs']\ndb = { workers = 1, time = { mean = '25ms' } }\nwork = { workers = 1, time = '32ms' }\n\
         [config.queues]\njobs.consumer = 'work'",
    );
    let answer = &capacity(&text, &["--seeds", "1"])["without_faults"];
    assert!(answer["fails_first"][0] == "latency_p99" && answer["saturates"] == "db", "{answer}");
}

#[test]
fn a_busy_service_is_not_blamed_for_workers_that_wait_for_another() {
    let text = with_services(
        "api = { workers = 10, calls = ['db', 'pay'] }\ndb = { workers = 1, time = '10ms' }\npay = { workers = 99, time = '100ms' }",
    );
    let answer = &capacity(&text, &["--seeds", "1"])["without_faults"];
    assert!((80.0..90.0).contains(&per_second(answer)) && answer["saturates"] == "api", "{answer}");
}

#[test]
fn a_backlog_that_shrinks_after_a_late_fault_does_not_pile_up() {
    let text = with_services(
        "api.calls = ['jobs']\nwork = { workers = 1, time = '50ms' }\n[config.queues]\njobs.consumer = 'work'\n\
         [[fault]]\nat = '10s'\nfor = '7s'\npause = 'work'",
    );
    let result = capacity(&text, &["--seeds", "1", "--rate", "30/s", "--vary", "work.instances"]);
    assert_eq!(result["with_faults"]["limit"], 2, "{result}");
}

#[test]
fn the_relief_doubles_what_arithmetic_says_is_short_and_nothing_else() {
    // Each allows about 20 requests a second, and all else at least 40.
    let cases: [(&str, &[&str]); 6] = [
        ("api = { calls = ['db'] }\ndb = { cores = 1, time = '50ms' }", &["db.cores=2"]),
        ("api = { workers = 1, calls = ['db'] }\ndb = { cores = 2, time = '50ms' }", &["api.workers=2"]),
        ("api = { calls = [{ to = 'db', pool = 1 }] }\ndb = { time = '50ms' }", &["api.calls.db.pool=2"]),
        ("api = { calls = ['db'] }\ndb = { limit = '20/s' }", &["db.limit=40/s"]),
        ("api = { cpu_limit = '200m', time = '10ms' }", &["api.cpu_limit=400m"]),
        (
            "api = { cores = 1, time = '48ms', calls = ['db'] }\ndb = { workers = 1, time = '50ms' }",
            &["api.cores=2", "db.workers=2"],
        ),
    ];
    for (services, expected) in cases {
        let text = EVEN.replace(r#"api = { workers = 1, time = "50ms" }"#, services);
        let relief = &capacity(&text, &["--seeds", "1"])["without_faults"]["relief"];
        let changes: Vec<&str> = relief["changes"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        let is_there = |change: &&str| changes.contains(&&*format!("config.services.{change}"));
        assert!(changes.len() == expected.len() && expected.iter().all(is_there), "{services}: {relief}");

        let rate = format!("workload.pace.rate={}/s", relief["at"].as_f64().unwrap() / 1e3);
        let mut run = vec!["run", "s.toml", "--no-files", "--set", &rate];
        let place = Place::with(&[("s.toml", &text)]);
        place.run(&run).exits(code::VIOLATED);
        run.extend(changes.iter().flat_map(|change| ["--set", change]));
        place.run(&run).exits(code::PASSED);
    }
}

#[test]
fn a_batch_job_that_sheds_its_load_does_not_fit() {
    // Users take 0.3 of two cores, which leaves room for 34 requests a second.
    let services =
        "api = { cores = 2, time = '50ms' }\njob = { workers = 3, queue = 5, load.rate = '5/s', calls = ['api'] }";
    let text = EVEN
        .replace(r#"api = { workers = 1, time = "50ms" }"#, services)
        .replace("[workload]", "[workload]\nask.api = 1");
    let answer = &capacity(&text, &["--seeds", "1", "--vary", "job.load.rate"])["without_faults"];
    assert!((20.0..35.0).contains(&per_second(answer)) && answer["fails_first"][0] == "jobs_fail", "{answer}");
}

#[test]
fn a_curve_is_followed_to_its_peak_although_the_run_is_shorter() {
    let text = EVEN.replace("[workload]", "[workload]\ncurve = { '0s' = '2/s', '100s' = '40/s', '120s' = '2/s' }");
    let answer = &capacity(&text.replace(r#"rate = "6/s", "#, ""), &["--seeds", "1"])["without_faults"];
    assert!((19.0..23.0).contains(&per_second(answer)), "{answer}");
}

#[test]
fn consumers_must_keep_up_with_the_mean_of_a_curve_that_ends_quietly() {
    // Nearly 3,000 messages come in a minute, and an instance does 600.
    let text = "title = 's'\npattern = 'services'\nduration = '60s'\nexpect.success_rate = '>= 99%'\n\
        workload.curve = { '0s' = '100/s', '20s' = '100/s', '35s' = '2/s' }\n[config]\nqueues.jobs.consumer = 'work'\n\
        services = { web.calls = ['jobs'], work = { instances = 9, workers = 1, time = '100ms' } }";
    assert_eq!(capacity(text, &["--seeds", "1", "--vary", "work.instances"])["without_faults"]["limit"], 5);
}

#[test]
fn callers_know_of_a_lost_gateway_too() {
    let services = "api = { instances = 3, cores = 1, time = '50ms', calls = ['db'] }\ndb.instances = 3";
    let text = EVEN.replace(r#"api = { workers = 1, time = "50ms" }"#, services);
    let answer = &capacity(&text, &["--seeds", "1", "--lose", "zone", "--set", "config.mesh=gateway"])["with_faults"];
    assert!((38.0..42.0).contains(&per_second(answer)), "{answer}");
}

#[test]
fn the_instances_that_a_lost_zone_needs_may_be_too_many_for_a_database() {
    // Three are needed, so five with a zone lost, and the database accepts four.
    let services =
        "api = { cores = 1, time = '50ms', calls = ['db'] }\ndb = { instances = 2, database = {}, connections = 40 }";
    let place = Place::with(&[("s.toml", &EVEN.replace(r#"api = { workers = 1, time = "50ms" }"#, services))]);
    for (instances, rate, has_conflict) in [(3, "50/s", true), (6, "50/s", true), (3, "30/s", false)] {
        let line = format!(
            "capacity s.toml --no-files --seeds 1 --lose zone --vary api.instances --rate {rate} \
             --set config.services.api.instances={instances}"
        );
        let out = place.run(&Vec::from_iter(line.split(' '))).out;
        assert_eq!(out.contains("No value suits both"), has_conflict, "{out}");
    }
}

#[test]
fn runs_last_until_a_release_is_done() {
    // Two instances answer 40 requests a second. The release stops one before its successor starts.
    let api = "api = { instances = 2, workers = 1, time = '50ms', startup = '30s', \
        release = { at = '70s', drain = '1s', surge = '0%', missing = '50%' } }";
    let text = EVEN.replace(r#"api = { workers = 1, time = "50ms" }"#, api);
    let answer = &capacity(&text, &["--seeds", "1"])["without_faults"];
    assert!((18.0..22.0).contains(&per_second(answer)), "{answer}");

    let place = Place::with(&[("s.toml", &text)]);
    for (duration, is_unfinished) in [("duration=60s", true), ("duration=90s", true), ("duration=150s", false)] {
        let out = place.run(&["run", "s.toml", "--no-files", "--set", duration]).out;
        assert_eq!(out.contains("the run ends before the release of api is done"), is_unfinished, "{out}");
    }
}

#[test]
fn a_busy_service_is_not_blamed_for_the_errors_or_the_tail_of_another() {
    let text = "title = 's'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '115/s'\n\
        expect.success_rate = '>= 99.5%'\n[config.services]\nweb = { workers = 200, calls = ['db', 'bank'] }\n\
        db = { workers = 2, time = '15ms' }\nbank.workers = 100\n";
    for (bank, key, cause) in [
        ("bank.errors = '0.1%'", "bank.errors", "bank failed"),
        (
            "bank.wait = { median = '40ms', p99 = '600ms' }\n[config.calls]\ntimeout = '2s'",
            "config.calls.timeout",
            "bank answered",
        ),
    ] {
        let place = Place::with(&[("s.toml", &format!("{text}{bank}"))]);
        let out = place.run(&["capacity", "s.toml", "--no-files", "--seeds", "1", "--vary", key]).out;
        assert!(out.contains(cause) && !out.contains("db saturates"), "{out}");
    }
}

#[test]
fn under_a_hash_any_zone_may_be_the_worst_to_lose() {
    let text = "title = 's'\npattern = 'services'\nduration = '20s'\nworkload.popularity = 'zipf'\nconfig.zones = 3\n\
        expect = { success_rate = '>= 99.5%', latency_p99 = '<= 300ms' }\n[config.services]\n\
        api = { instances = 3, workers = 200, calls = [{ to = 'b', balancer = 'ring-hash' }] }\n\
        b = { instances = 22, cores = 1, time = '10ms' }";
    let limit = |lost| per_second(&capacity(text, &["--seeds", "1", "--lose", lost])["with_faults"]);
    assert!(limit("zone") <= limit("zone-3"));
}

#[test]
fn runs_outlast_the_warm_up_that_follows_a_release() {
    let api = "api = { workers = 1, time = '50ms', startup = '1s', warmup = { lasts = '30s', slow = 2 }, \
        release = { at = '10s', drain = '1s', finish = '1s' } }";
    let result = capacity(&EVEN.replace(r#"api = { workers = 1, time = "50ms" }"#, api), &["--seeds", "1"]);
    assert!(result["notes"].to_string().contains("Runs last 50s"), "{result}");
}

#[test]
#[ignore = "long"]
fn an_autoscaler_removes_its_idle_instances_during_a_long_fault() {
    let text = "title = 's'\npattern = 'services'\nduration = '200s'\nworkload.pace = { rate = '9/s', arrivals = 'constant' }\n\
        fault = [{ at = '10s', for = '120s', partition = [['jobs'], ['work']] }]\nexpect.backlog_at_end = '<= 20'\n\
        config.queues.jobs.consumer = 'work'\n[config.services]\nweb.calls = ['jobs']\n\
        work = { instances = 1, cores = 1, time = '100ms', startup = '90s', scale = { max = 8, target = '20%', window = '60s' } }";
    // One instance is left, and no other starts in time. It finishes 700 messages in the last 70 s, and those came in 190 s.
    let limit = per_second(&capacity(text, &["--seeds", "1"])["with_faults"]);
    assert!((3.0..4.0).contains(&limit), "{limit}");
}

#[test]
fn an_autoscaler_whose_target_and_tolerance_exceed_all_use_adds_nothing() {
    let with = |target| {
        let text = EVEN.replace("workers = 1,", &format!("workers = 1, scale = {{ max = 4, target = '{target}' }},"));
        capacity(&text, &["--seeds", "1"])
    };
    assert!(per_second(&with("70%")["without_faults"]) > 70.0);
    let result = with("95%");
    assert!(
        per_second(&result["without_faults"]) < 21.0 && result["notes"].to_string().contains("adds none"),
        "{result}"
    );
}

#[test]
fn a_limit_at_which_a_storm_of_retries_begins_gets_a_warning() {
    let text =
        format!("{}[config.calls]\ntimeout = '200ms'\nretries = 3", EVEN.replace(", arrivals = \"constant\"", ""));
    let text = text.replace("latency_p99  = \"<= 200ms\"", "");
    let out = Place::with(&[("s.toml", &text)]).run(&["capacity", "s.toml", "--no-files", "--seeds", "1"]).out;
    assert!(out.contains("a storm of retries to api"), "{out}");
}

#[test]
fn a_number_of_instances_that_the_autoscaler_leaves_gets_a_warning() {
    // Four instances can take the load. The autoscaler wants eight, and the database has connections for five.
    let text = "title = 's'\npattern = 'services'\nduration = '20s'\nworkload.pace = { rate = '70/s', arrivals = 'constant' }\n\
        expect.success_rate = '>= 99%'\n[config.services]\ndb = { time = '1us', connections = { most = 50, each = 10 } }\n\
        api = { instances = 2, cores = 1, time = '50ms', calls = ['db'], scale = { max = 8, target = '45%' } }";
    let answer = &capacity(text, &["--seeds", "1", "--vary", "api.instances"])["without_faults"];
    assert!(answer["limit"] == 4 && answer["warnings"].to_string().contains("goes to 8"), "{answer}");
}

#[test]
fn a_search_ends_at_a_maximum_that_no_autoscaler_would_use() {
    let text = EVEN.replace("workers = 1,", "workers = 1, errors = '50%', scale.max = 4,");
    let ran = Place::with(&[("s.toml", &text)]).run(&["capacity", "s.toml", "--no-files", "--vary", "api.scale.max"]);
    assert!(ran.exits(code::VIOLATED).out.contains("from 1 to 100"));
}

#[test]
fn the_backlog_of_a_batch_job_must_be_gone_before_its_next_round() {
    // The consumer finishes 120 messages a second, and the job sends 67 on average.
    for from in [0, 2, 7, 10, 13] {
        let text = format!(
            "title = 's'\npattern = 'services'\nduration = '24s'\nworkload = {{ pace.rate = '20/s', ask.api = 1 }}\n\
             expect.success_rate = '>= 99.9%'\nconfig.queues.jobs.consumer = 'work'\n[config.services]\n\
             api.calls = ['jobs']\nwork = {{ instances = 3, workers = 4, time = '100ms' }}\n\
             job = {{ load = {{ rate = '100/s', from = '{from}s', for = '6s', every = '9s' }}, calls = ['jobs'] }}"
        );
        let limit = per_second(&capacity(&text, &["--seeds", "1"])["without_faults"]);
        assert!((45.0..62.0).contains(&limit), "{limit} from {from}s");
    }
}

#[test]
fn an_autoscaler_on_cpu_adds_nothing_while_few_workers_or_connections_keep_the_cores_idle() {
    // A request computes for 10 ms and waits for 90. Six at a time use 60 % of a core, and serve 60 a second at most.
    for (workers, pool, is_stuck) in [(6, 50, true), (50, 5, true), (50, 50, false)] {
        let text = format!(
            "title = 's'\npattern = 'services'\nduration = '20s'\nworkload.pace.rate = '150/s'\n\
             expect.success_rate = '>= 99%'\n[config.services]\ndb = {{ workers = 999, time = '90ms' }}\n\
             api = {{ cores = 1, time = '10ms', workers = {workers}, calls = [{{ to = 'db', pool = {pool} }}], \
             scale = {{ max = 4, target = '70%' }} }}"
        );
        let limit = per_second(&capacity(&text, &["--seeds", "1"])["without_faults"]);
        assert!(if is_stuck { limit < 65.0 } else { limit > 300.0 }, "{limit} with {workers} and {pool}");
    }
}

#[test]
fn recovery_is_watched_until_the_instances_for_an_overload_have_started() {
    // The database has connections for three instances, and the overload calls for more.
    let text = "title = 's'\npattern = 'services'\nduration = '60s'\nworkload.pace.rate = '10/s'\n\
        expect.success_rate = '>= 99.9%'\n[config.services]\ndb.connections = { most = 30, each = 10 }\n\
        api = { startup = '45s', cores = 1, time = '50ms', calls = ['db'], scale = { max = 9, target = '50%' } }";
    let result = capacity(text, &["--seeds", "1"]);
    assert_eq!(result["recovery"]["result"], "never", "{result}");
}

#[test]
fn a_batch_job_that_begins_earlier_still_meets_the_other() {
    // The database answers 100 requests a second, and each job sends 30.
    for late in ["from = '14s', for = '8s'", "from = '21s', for = '8s'"] {
        let text = format!(
            "title = 's'\npattern = 'services'\nduration = '20s'\nworkload = {{ pace.rate = '10/s', ask.db = 1 }}\n\
             expect = {{ success_rate = '>= 99.9%', latency_p99 = '<= 300ms' }}\n[config.services]\n\
             db = {{ workers = 1, time = '10ms' }}\n\
             report = {{ workers = 99, calls = ['db'], load = {{ rate = '30/s', from = '13s', for = '6s' }} }}\n\
             export = {{ workers = 99, calls = ['db'], load = {{ rate = '30/s', {late} }} }}"
        );
        let limit = per_second(&capacity(&text, &["--seeds", "1"])["without_faults"]);
        assert!((25.0..50.0).contains(&limit), "{limit} with {late}");
    }
}

#[test]
fn a_curve_that_ends_at_its_peak_is_held_until_a_backlog_shows() {
    // An instance does 50 messages a second.
    let text = "title = 's'\npattern = 'services'\nduration = '60s'\nexpect.success_rate = '>= 99%'\n\
        workload.curve = { '0s' = '10/s', '60s' = '175/s' }\n[config]\nqueues.jobs.consumer = 'work'\n\
        services = { web.calls = ['jobs'], work = { instances = 3, workers = 1, time = '20ms' } }";
    assert_eq!(capacity(text, &["--seeds", "1", "--vary", "work.instances"])["without_faults"]["limit"], 4);
    let result = capacity(text, &["--seeds", "1"]);
    assert!((135.0..155.0).contains(&per_second(&result["without_faults"])), "{result}");
}

#[test]
fn a_fault_that_begins_just_before_the_end_gets_a_warning() {
    for (at, is_late) in [("10s", false), ("18s", true)] {
        let result =
            capacity(&format!("{EVEN}[[fault]]\nat = '{at}'\nslow = {{ who = 'api', work = 2 }}"), &["--seeds", "1"]);
        assert_eq!(result["notes"].to_string().contains("Try a duration of 36s"), is_late, "{result}");
    }
}

#[test]
fn an_optional_service_that_is_always_full_delays_no_recovery_and_limits_no_curve() {
    let text = with_services(
        "api = { workers = 50, calls = [{ to = 'audit', optional = true, timeout = '50ms' }, 'db'] }\n\
         audit = { workers = 1, time = '1s', queue = 10 }\ndb = { workers = 1, time = '20ms', queue = 5 }",
    );
    let result = capacity(&text, &["--seeds", "1"]);
    assert!((48.0..52.0).contains(&per_second(&result["without_faults"])), "{result}");
    assert_eq!(result["recovery"]["result"], "always", "it recovers at the limit: {result}");
    let flat = ["--seeds", "1", "--set", "workload.pace.rate=", "--set", "workload.curve={ 0s = '6/s', 5s = '6/s' }"];
    assert!((48.0..52.0).contains(&per_second(&capacity(&text, &flat)["without_faults"])));
}

#[test]
fn a_late_release_does_not_hide_a_pile() {
    let text =
        with_services("api = { workers = 1, time = '50ms', queue = 9999, release = { at = '15s', drain = '1s' } }");
    let patient = ["--seeds", "1", "--set", "expect.latency_p99=", "--set", "config.calls.timeout=none"];
    let result = capacity(&text, &patient);
    assert!((19.0..23.0).contains(&per_second(&result["without_faults"])), "{result}");
}
