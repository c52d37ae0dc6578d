//! Runs of `services`: the table by service, the sentence on the cause, and the files that show the call graph.

use crate::support::{Place, code};
use serde_json::{Value, json};

/// The users call `front`, which calls `cart` and `api`, which calls `db`.
const SHOP: &str = r#"
title    = "A shop"
pattern  = "services"
duration = "12s"
expect.ignores = ["it-recovers"]
workload.pace.rate = "50/s"
config.calls.timeout = "300ms"
config.services.front = { workers = 20, time = "1ms", calls = ["cart", "api"] }
config.services.cart = { instances = 2, time = "1ms" }
config.services.api = { workers = 10, time = "1ms", calls = ["db"] }
config.services.db = { workers = 2, time = "10ms" }
"#;

fn fault(what: &str) -> String {
    format!("[[fault]]\nat = \"3s\"\nfor = \"4s\"\n{what}\n")
}

fn summary(text: &str) -> Value {
    let ran = Place::with(&[("s.toml", text)]).run(&["run", "s.toml", "--no-files", "--json"]);
    assert!([code::PASSED, code::VIOLATED, code::UNKNOWN].contains(&ran.code), "{}", ran.err);
    serde_json::from_str(&ran.out).unwrap()
}

/// Each cause as its service, its first trouble and its effect.
fn causes(text: &str) -> Vec<String> {
    let words =
        |cause: &Value| [&cause["service"], &cause["troubles"][0]["kind"], &cause["effect"]].map(Value::to_string);
    let summary = summary(text);
    summary["causes"].as_array().unwrap().iter().map(|cause| words(cause).join(", ").replace('"', "")).collect()
}

#[test]
fn a_healthy_run_has_the_numbers_of_its_settings_and_no_cause() {
    let summary = summary(SHOP);
    assert_eq!((&summary["causes"], &summary["bottleneck"]), (&json!([]), &json!("db")));
    let service = |name: &str| summary["services"].as_array().unwrap().iter().find(|one| one["name"] == name).unwrap();
    let number = |name: &str, field: &str| service(name)[field].as_u64().unwrap();
    assert_eq!(summary["operations"]["invoked"], number("front", "requests"));
    // Each request takes 10 ms of the 24 s that two workers have.
    assert!(number("db", "busy_ppm").abs_diff(number("db", "ok") * 10_000 / 24) < 1_000, "{}", service("db"));
    assert!((10_400_000..12_400_000).contains(&number("db", "latency_p50_ns")), "{}", service("db"));
    assert!(number("api", "occupied_ppm") > 10 * number("api", "busy_ppm"), "waiting for `db` is not its own work");
}

#[test]
fn the_cause_is_the_deepest_service_in_trouble() {
    for (what, cause) in [
        (r#"slow = { who = "db", work = 10 }"#, "db, saturated, failed"),
        (r#"slow = { who = "cart", work = 30 }"#, "cart, slow, slowed"),
        (r#"errors = { who = "db", share = "30%" }"#, "db, failing, failed"),
        (r#"errors = { who = "api", share = "30%", fast = true }"#, "api, failing, failed"),
        (r#"crash = "api""#, "api, down, failed"),
        (r#"pause = "db""#, "db, paused, failed"),
        (r#"partition = [["db"], "rest"]"#, "db, cut off, failed"),
        (r#"drop = { from = "api", to = "db" }"#, "db, bad network, failed"),
    ] {
        assert_eq!(causes(&(SHOP.to_owned() + &fault(what))), [cause], "{what}");
    }
}

#[test]
fn a_cause_has_its_time_its_path_and_its_kind_of_errors() {
    let summary = summary(&(SHOP.to_owned() + &fault(r#"errors = { who = "db" }"#)));
    let text = "db failed 100% of its requests from 3 s to 7 s, so requests failed along users → front → api → db.";
    assert_eq!(
        (&summary["causes"][0]["text"], &summary["causes"][0]["path"]),
        (&json!(text), &json!(["front", "api", "db"]))
    );
    let db = summary["services"].as_array().unwrap().iter().find(|one| one["name"] == "db").unwrap();
    assert!(db["errors"]["error"].as_u64().unwrap() > 100 && db["errors"]["timeout"] == 0, "{db}");
}

#[test]
fn settings_alone_can_be_the_cause() {
    let with = |old: &str, new: &str| causes(&SHOP.replace(old, new));
    assert_eq!(with(r#"workers = 2, time = "10ms""#, r#"workers = 99, time = "400ms""#), ["db, timing out, failed"]);
    assert_eq!(with("workers = 2,", r#"workers = 2, limit = "20/s","#), ["db, rejecting, failed"]);
    assert_eq!(with(r#"workers = 2, time = "10ms""#, r#"cores = 1, time = "30ms""#), ["db, saturated, failed"]);
}

#[test]
fn two_causes_are_both_named_and_a_harmless_one_is_not() {
    let faults = fault(r#"crash = "cart-1""#) + &fault(r#"errors = { who = "db", share = "30%" }"#);
    let harmless = fault(r#"slow = { who = "front", work = 3 }"#);
    assert_eq!(causes(&(SHOP.to_owned() + &faults + &harmless)), ["cart, down, failed", "db, failing, failed"]);
    let retried = format!("{SHOP}config.calls.retries = 1\nconfig.calls.retry_elsewhere = true\n");
    assert_eq!(causes(&(retried + &fault(r#"crash = "cart-1""#))), ["cart, down, none"]);
}

#[test]
fn a_backlog_is_blamed_on_the_consumer() {
    let queued = SHOP.replace(r#"["db"]"#, r#"["jobs"]"#) + "config.queues.jobs.consumer = \"db\"\n";
    assert_eq!(causes(&queued), [""; 0]);
    assert_eq!(causes(&(queued.clone() + &fault(r#"crash = "db""#)))[0], "db, down, backlog");
    assert_eq!(causes(&queued.replace("10ms", "80ms")), ["db, saturated, backlog"]);
}

#[test]
fn a_proxy_is_blamed_only_for_its_own_trouble() {
    for (place, proxy) in [("sidecar", "api-proxy"), ("gateway", "mesh-proxy")] {
        let mesh = format!("{SHOP}config.mesh.place = \"{place}\"\n");
        assert_eq!(causes(&(mesh.clone() + &fault(r#"slow = { who = "db", work = 10 }"#))), ["db, saturated, failed"]);
        assert_eq!(causes(&(mesh + &fault(&format!("crash = \"{proxy}\"")))), [format!("{proxy}, down, failed")]);
    }
}

#[test]
fn many_services_fit_on_one_screen_with_the_culprit_first() {
    let names: Vec<String> = (0..40).map(|number| format!("s{number}x")).collect();
    let tables: String = names.iter().map(|name| format!("config.services.{name} = {{}}\n")).collect();
    let calls = format!("[{names:?}, \"api\"]");
    let text = SHOP.replace(r#"["cart", "api"]"#, &calls).replace("50/s", "10/s") + &tables + &fault(r#"crash = "db""#);
    let place = Place::with(&[("s.toml", &text)]);
    let out = place.run_with(&["run", "s.toml", "--no-files"], &[("COLUMNS", "80")]).out;
    assert!(out.lines().count() <= 26 && out.lines().all(|line| line.chars().count() <= 80), "{out}");
    assert!(out.lines().skip_while(|line| !line.starts_with("Service")).nth(1).unwrap().starts_with("db "), "{out}");
    assert!(out.contains("38 more services: --verbose") && out.contains("Cause       db was down from 3 s"), "{out}");
    let all = place.run(&["run", "s.toml", "--no-files", "--verbose"]).out;
    assert!(names.iter().all(|name| all.contains(&format!("\n{name} "))), "{all}");
}

#[test]
fn charts_cover_the_whole_run_although_the_trace_is_cut() {
    let text = format!("{SHOP}limits.trace = 500\n{}", fault(r#"slow = { who = "db", work = 10 }"#));
    let place = Place::with(&[("s.toml", &text)]);
    let out = place.run(&["run", "s.toml", "--no-page"]).exits(code::PASSED).out;
    let chart = |name: &str| place.read(&format!("out/services/s/charts/{name}.svg"));
    assert!(chart("graph").contains("db was saturated") && chart("timeline").contains("Trace cut"));
    for name in ["performance", "gauges"] {
        assert!(chart(name).contains("slow db") && !chart(name).contains("nothing recorded"), "{name}");
    }
    let summary: Value = serde_json::from_str(&place.read("out/services/s/summary.json")).unwrap();
    assert!(summary["gauges"]["waiting"]["db"]["most"].as_u64().unwrap() > 20, "{}", summary["gauges"]);
    let all =
        out.split_whitespace().find(|word| word.starts_with("limits.trace=")).expect("the screen says how to get all");
    let out = place.run(&["run", "s.toml", "--no-page", "--set", all]).exits(code::PASSED).out;
    assert!(!out.contains("keeps all of it"), "{out}");
}

#[test]
fn the_path_of_a_cause_goes_through_the_caller_that_gives_up_or_waits_most() {
    let text = "title = 's'\npattern = 'services'\nduration = '12s'\n\
        workload = { pace.rate = '100/s', ask = { 'gw/browse' = 7, 'gw/buy' = 3 } }\n[config.services]\n\
        gw = { blocking = false, endpoints = { browse.calls = ['catalog'], buy.calls = [{ to = 'orders', timeout = '50ms' }] } }\n\
        catalog = { workers = 50, calls = ['db'] }\norders = { workers = 50, calls = ['db'] }\ndb = { workers = 50, time = '5ms' }\n";
    let summary = summary(&(text.to_owned() + &fault("slow = { who = 'db', work = 20 }")));
    assert_eq!(summary["causes"][0]["path"], json!(["gw", "orders", "db"]), "{}", summary["causes"]);
    // Now nothing fails, and only orders waits.
    let optional = "catalog = { workers = 50, calls = [{ to = 'db', optional = true, timeout = '20ms' }] }";
    let text = text.replace("'50ms'", "'2s'").replace("catalog = { workers = 50, calls = ['db'] }", optional);
    let cause = &self::summary(&(text + &fault("slow = { who = 'db', work = 50 }")))["causes"][0];
    assert_eq!((&cause["effect"], &cause["path"]), (&json!("slowed"), &json!(["gw", "orders", "db"])), "{cause}");
}

/// The first cause of a run in words.
fn cause(duration: &str, more: &str) -> String {
    let summary = summary(&format!("title = 'T'\npattern = 'services'\nduration = '{duration}'\n{more}"));
    summary["causes"][0]["text"].as_str().unwrap().to_owned()
}

#[test]
#[ignore = "long"]
fn a_cause_tells_the_backoff_of_tcp_from_a_bad_network() {
    let file = |fault: &str| {
        format!(
            "config = {{ services.api = {{}}, calls = {{ profile = 'grpc-go', timeout = '1s' }} }}\nworkload.pace.rate = '20/s'\n\
             fault = [{{ at = '10s', for = '14s', {fault} }}]"
        )
    };
    assert!(cause("50s", &file("partition = [['c*'], ['api']]")).contains("waited for TCP to resend"));
    assert!(cause("600s", &file("partition = [['c*'], ['api']]")).contains("(times are rounded to 5 s)"));
    assert!(cause("50s", &file("degrade = { from = 'c*', to = 'api', loss = '90%' }")).contains("lost or delayed"));
}

/// TCP resends 0.2, 0.6, 1.4 … 25.4 s after the first lost segment.
#[test]
fn a_cause_names_the_wait_for_tcp_of_calls_that_hang() {
    let more = "config = { services.api.profile = 'grpc-go', calls.profile = 'grpc-go' }\nworkload.pace.rate = '20/s'\n\
        fault = [{ at = '10s', for = '14s', partition = [['c*'], ['api']] }]";
    let text = cause("60s", more);
    assert!(text.contains("from 10 s to 24 s and waited for TCP to resend from 24 s to 35.5 s"), "{text}");
}

#[test]
fn a_restart_that_does_no_harm_shortens_the_wait_for_tcp() {
    let more = "config = { services.db.startup = '0s', calls = { profile = 'grpc-go', timeout = '1s' } }\n\
        workload.pace.rate = '20/s'\n\
        fault = [{ at = '10s', for = '27s', partition = [['c*'], ['db']] }, { at = '42s', for = '100ms', crash = 'db' }]";
    let text = cause("75s", more);
    assert!(text.contains("waited for TCP to resend from 37 s to 42 s"), "{text}");
}

#[test]
fn a_cause_says_how_many_instances_a_fault_has_hit() {
    for what in ["errors.who = 'db-1'", "slow = { who = 'db-1', work = 20 }", "partition = [['db-1'], ['*']]"] {
        let more = "config.services.db = { instances = 3, time = '10ms' }\nconfig.calls.timeout = '100ms'";
        let text = cause("12s", &format!("{more}\nworkload.pace.rate = '50/s'\n{}", fault(what)));
        assert!(text.contains("(1 of 3 instances"), "{text}");
    }
}

#[test]
fn a_service_that_cannot_reach_its_callees_is_not_cut_off_from_its_callers() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '100/s'\n\
        config.calls = { profile = 'grpc-go', timeout = '1s' }\n\
        config.services = { api = { calls = ['stock', 'pay'], blocking = false }, stock = {}, pay = {} }\n\
        fault = [{ at = '5s', for = '10s', partition = [['api'], ['stock', 'pay']] }]",
    );
    assert!(found[0].starts_with("stock, ") && !found.iter().any(|cause| cause.starts_with("api")), "{found:?}");
}

#[test]
fn a_breaker_does_not_hide_that_a_service_has_no_instance() {
    let db = "{ platform = 'kubernetes', instances = 2, startup = '40s', probe = { every = '2s', restart = true } }";
    let more = format!(
        "config.services = {{ api = {{ profile = 'go-zero', calls = ['db'] }}, db = {db} }}\nconfig.calls.profile = 'go-zero'\n\
        workload.pace.rate = '200/s'\nfault = [{{ at = '20s', for = '10s', pause = 'db' }}]"
    );
    let text = cause("100s", &more);
    assert!(text.contains("was not ready from 3") && text.contains(" to 70 s"), "{text}");
}

#[test]
fn a_cause_names_the_caller_whose_instance_is_cut_off() {
    for other_side in ["'rest'", "['db']"] {
        let more = "config.services = { api = { instances = 3, calls = ['db'], blocking = false }, db.instances = 2 }\n\
            config.calls.timeout = '200ms'\nworkload.pace.rate = '60/s'";
        let text = cause("12s", &format!("{more}\n{}", fault(&format!("partition = [['api-1'], {other_side}]"))));
        assert!(text.contains("(only from 1 of the 3 instances of api)"), "{text}");
    }
}

/// The requests that the first pause holds up take longer than those of the second have waited at the end.
#[test]
fn slow_successes_long_ago_do_not_excuse_requests_that_hang() {
    let stuck = |first: &str| {
        let found = summary(&format!(
            "title = 'T'\npattern = 'services'\nduration = '60s'\nworkload.pace = {{ rate = '40/s', arrivals = 'constant' }}\n\
            config = {{ services.db = {{ instances = 2, queue = 1000 }}, calls.timeout = 'none' }}\n\
            fault = [{{ at = '50s', pause = 'db-1' }}, {first}]"
        ));
        found["operations"]["stuck"].as_u64().unwrap()
    };
    assert!(stuck("") > 150);
    assert!(stuck("{ at = '5s', for = '15s', pause = 'db-2' }") > 150);
}

/// 20 requests a second come for 4 s.
#[test]
fn the_queue_of_a_paused_instance_has_no_cancellations() {
    let more = "config = { services.db.queue = 1000, calls = { timeout = '100ms', cancel = true } }\n\
        workload = { clients = 1, pace = { rate = '20/s', arrivals = 'constant' } }";
    let text = format!("title = 'T'\npattern = 'services'\nduration = '12s'\n{more}\n{}", fault("pause = 'db'"));
    let queue = summary(&text)["services"][0]["longest_queue"].as_u64().unwrap();
    assert!((75..=81).contains(&queue), "{queue}");
}

#[test]
fn a_caller_that_waits_between_its_retries_is_not_to_blame() {
    for calls in ["profile = 'grpc-go', timeout = '1s'", "timeout = '1s'"] {
        let found = causes(&format!(
            "title = 'T'\npattern = 'services'\nduration = '12s'\nworkload.pace.rate = '50/s'\n\
            config.calls = {{ {calls}, retries = 4, backoff = '600ms', retry_on = ['error'] }}\n\
            config.services = {{ order = {{ calls = ['pay'], blocking = false }}, pay.errors = '50%' }}"
        ));
        assert_eq!(found, ["pay, failing, failed"], "{calls}");
    }
}

#[test]
fn a_cause_tells_the_slowdown_of_a_service_whose_goroutines_wait() {
    let more = "config.services.db = { profile = 'grpc-go', time = '5ms', wait = '300ms' }\nworkload.pace.rate = '50/s'\n\
        config.calls.timeout = '5s'\nfault = [{ at = '4s', for = '6s', slow = { who = 'db', work = 10 } }]";
    assert!(cause("15s", more).contains("its work took about 10 times as long"));
}

#[test]
fn a_rolling_crash_is_no_outage_of_all_instances() {
    let more = "config.services.pay.instances = 2\nworkload.pace.rate = '20/s'\n\
        fault = [{ at = '10s', for = '3s', crash = 'pay-1' }, { at = '30s', for = '3s', crash = 'pay-2' }]";
    assert!(cause("50s", more).contains("(1 of 2 instances"));
}

#[test]
fn a_fault_that_no_request_meets_fails_none() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '20s'\nworkload.pace.rate = '50/s'\nconfig.calls.timeout = '200ms'\n\
        config.services = { api = { calls = ['order', 'user'], blocking = false }, order = {}, user = {} }\n\
        fault = [{ at = '4s', for = '10s', partition = [['api'], ['order']] }, { at = '6s', for = '5s', errors.who = 'user' }]",
    );
    assert_eq!(found, ["order, cut off, failed", "user, failing, none"]);
}

/// After the crash the caller stays with `pay-2`.
#[test]
fn a_fault_at_an_instance_that_callers_have_left_is_no_cause() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload = { clients = 1, pace = { rate = '50/s', arrivals = 'constant' } }\n\
        config.calls = { profile = 'grpc-go', timeout = '200ms' }\n\
        config.services = { api = { calls = ['stock', 'pay'], blocking = false }, stock = {}, pay = { instances = 2, startup = '0s' } }\n\
        fault = [{ at = '2015ms', for = '1s', crash = 'pay-1' }, { at = '10s', for = '8s', pause = 'pay-1' }, { at = '20s', for = '2s', errors.who = 'stock' }]",
    );
    assert_eq!(found, ["stock, failing, failed"]);
}

#[test]
fn a_breaker_does_not_shorten_the_fault_that_it_hides() {
    let more = "config = { services = { api.calls = ['db'], db = {} }, calls.breaker = { failures = 3, cooldown = '30s' } }\n\
        workload.pace.rate = '20/s'\nfault = [{ at = '5s', for = '10s', errors.who = 'db' }]";
    let text = cause("20s", more);
    assert!(text.contains("of its requests from 5 s to 15 s"), "{text}");
}

#[test]
fn a_service_that_is_asked_just_before_the_deadline_is_not_to_blame() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '15s'\nworkload.pace.rate = '120/s'\n\
        config.calls = { profile = 'grpc-go', timeout = '1s' }\n[config.services]\n\
        api = { profile = 'grpc-go', calls = ['orders', 'accounts'] }\n\
        orders = { profile = 'grpc-go', workers = 2, time = '20ms' }\naccounts = { profile = 'grpc-go', time = '2ms' }",
    );
    assert_eq!(found, ["orders, saturated, failed"]);
}

#[test]
fn a_cause_has_only_troubles_of_its_own_run() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '20s'\nworkload = { clients = 1, pace.rate = '100/s' }\n\
        config.calls = { profile = 'grpc-go', timeout = '1s' }\n\
        fault = [{ at = '2s', crash = 'orders-1' }, { at = '8s', for = '6s', pause = 'orders-2' },\n\
                 { at = '8s', for = '6s', slow = { who = 'accounts', work = 1000 } }]\n[config.services]\n\
        api = { profile = 'grpc-go', calls = ['orders', 'accounts'] }\n\
        orders = { profile = 'grpc-go', instances = 2 }\naccounts = { profile = 'grpc-go', time = '2ms' }",
    );
    assert_eq!(found, ["orders, down, failed", "accounts, slow, none"]);
}

#[test]
fn a_cause_tells_the_wait_to_reconnect_from_the_breaker_after_it() {
    let more = "config = { services.db.startup = '0s', calls.profile = 'go-zero' }\nworkload.pace.rate = '100/s'\n\
        fault = [{ at = '10s', for = '13s', crash = 'db' }]";
    let text = cause("50s", more);
    assert!(
        text.contains("they waited to reconnect until") && text.contains("a breaker or a limit held back"),
        "{text}"
    );
}

#[test]
fn troubles_that_overlap_are_told_at_their_whole_length() {
    let file = |profile: &str, faults: &str| {
        format!(
            "config = {{ services.api = {{}}, calls = {{ profile = '{profile}', timeout = '1s' }} }}\nworkload.pace.rate = '20/s'\nfault = [{faults}]"
        )
    };
    let partition = "{ at = '12s', for = '28s', partition = [['c*'], ['api']] }";
    let text = cause("100s", &file("grpc-go", &format!("{{ at = '10s', for = '5s', crash = 'api' }}, {partition}")));
    assert!(text.contains("cut off from callers from 12 s to 40 s"), "{text}");
    assert!(text.contains("held back by its callers from 10 s") && text.contains("waited to reconnect"), "{text}");
    let text = cause("100s", &file("go-zero", partition));
    // The breaker's window of 10 s has 1.5 times as many requests as successes when a third of it has failed.
    assert!(text.contains("held back by its callers from 16 s"), "{text}");
}

#[test]
#[ignore = "long"]
fn a_cause_names_the_breaker_that_outlasts_it() {
    let more = "config.calls.breaker = { failures = 3, cooldown = '30s' }\nconfig.services = { shop.calls = ['db'], db = {} }\n\
        fault = [{ at = '5s', for = '1s', errors.who = 'db' }]";
    assert!(cause("20s", more).contains("Afterwards callers held back"));
    let replaced = "config.calls.breaker = { failures = 3, cooldown = '30s' }\n\
        config.services = { shop.calls = ['db'], db = { instances = 2, database.failover = '1s' } }\n\
        fault = [{ at = '5s', crash = 'db-1' }]";
    assert!(cause("20s", replaced).contains("While instances could serve, callers held back"));
}

#[test]
#[ignore = "long"]
fn an_instance_that_stays_down_hides_no_later_fault() {
    let file = |time: &str, work: u32| {
        format!(
            "config.services.api = {{ instances = 3, workers = 2, time = '{time}' }}\nconfig.calls.retries = 2\n\
            fault = [{{ at = '2s', crash = 'api-1' }}, {{ at = '10s', for = '10s', slow = {{ who = 'api', work = {work} }} }}]"
        )
    };
    let harmless = cause("30s", &file("20ms", 6));
    assert!(harmless.contains("its work took about 6 times as long") && !harmless.contains("down"), "{harmless}");
    let both = cause("30s", &file("28ms", 2));
    assert!(both.contains("was down from 2 s") && both.contains("was slow from 10 s to 20 s"), "{both}");
}

#[test]
#[ignore = "long"]
fn a_fault_that_misses_a_bound_is_the_cause_although_some_requests_fail_anyway() {
    let more = "config.services = { web = { calls = ['db', 'pay'], workers = 100 }, db.errors = '3%', pay.instances = 2 }\n\
        config.calls = { retries = 1, retry_on = ['refused', 'reset'], retry_elsewhere = true, backoff = '300ms' }\n\
        expect.latency_p99 = '<= 200ms'\nfault = [{ at = '5s', for = '5s', crash = 'pay-1' }]";
    assert!(cause("20s", more).starts_with("pay was down from 5 s"));
}

#[test]
#[ignore = "long"]
fn a_partition_lasts_longer_than_its_callers_send() {
    let more = "config.services = { api = { workers = 20, calls = [{ to = 'db', timeout = 'none' }] }, db = {} }\n\
        fault = [{ at = '5s', for = '10s', partition = ['api', 'db'] }]";
    assert!(cause("40s", more).starts_with("db was cut off from callers from 5 s to 15 s"));
}

#[test]
fn a_cancelled_request_is_neither_an_overload_nor_a_slowdown() {
    let told = |more: &str| {
        let head = "title = 'T'\npattern = 'services'\nduration = '10s'\nconfig.calls.cancel = true\n";
        Place::with(&[("s.toml", &format!("{head}{more}"))]).run(&["run", "s.toml", "--no-files"]).out
    };
    let slow = "{ time = { mean = '100ms' }, workers = 1000, instances = 2 }";
    let given_up =
        told(&format!("config.services = {{ a.calls = ['b'], b = {slow} }}\nworkload.call.timeout = '200ms'"));
    assert!(given_up.contains("timeout") && !given_up.contains("overloaded"), "{given_up}");
    let hedged = told(&format!("config.services.b = {slow}\nconfig.calls.hedge = '100ms'"));
    assert!(hedged.contains("cancelled") && !hedged.contains("overloaded"), "{hedged}");
    let full = told("config.services.a = { time = '100ms', queue = 1000 }\nworkload.pace.rate = '150/s'");
    assert!(full.contains("saturated") && !full.contains("as long"), "{full}");
}

#[test]
fn a_crash_ends_a_pause() {
    let more = "config = { services.db.startup = '0s', calls.timeout = '200ms' }\nworkload.pace.rate = '20/s'\n\
        fault = [{ at = '5s', pause = 'db' }, { at = '10s', for = '1s', crash = 'db' }]";
    let text = cause("30s", more);
    assert!(text.contains("was paused from 5 s to 10 s"), "{text}");
}

#[test]
fn each_outage_has_its_own_times_and_instances() {
    let more = "config.services.db = { instances = 2, startup = '0s' }\nworkload.pace.rate = '20/s'\n\
        fault = [{ at = '4s', for = '10s', crash = 'db-1' }, { at = '10s', for = '4s', crash = 'db-2' }, { at = '16s', for = '2s', crash = 'db-1' }]";
    let text = cause("30s", more);
    for part in ["from 4 s to 10 s (1 of 2", "from 10 s to 14 s (2 of 2", "from 16 s to 18 s (1 of 2"] {
        assert!(text.contains(part), "{text}");
    }
}

/// The crash fails the calls that the partition alone only delays, so the run itself meets the bound on the latency.
#[test]
fn a_fault_breaks_the_bounds_that_a_run_with_it_alone_misses() {
    let file = |faults: &str| {
        format!(
            "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '20/s'\n\
            config = {{ services = {{ api = {{ calls = ['pay'], blocking = false }}, pay = {{}} }}, calls.profile = 'grpc-go' }}\n\
            expect = {{ success_rate = '>= 99%', latency_p99 = '<= 500ms' }}\nfault = [{faults}]"
        )
    };
    let faults =
        ["{ at = '8s', for = '2s', crash = 'pay' }", "{ at = '5s', for = '10s', partition = [['api'], ['pay']] }"];
    let both = summary(&file(&faults.join(", ")));
    for (fault, control) in faults.iter().zip(both["controls"]["faults"].as_array().unwrap()) {
        let alone = summary(&file(fault));
        let missed = alone["expectations"].as_array().unwrap().iter().filter(|bound| bound["status"] == "unmet");
        let missed: Vec<&Value> = missed.map(|bound| &bound["name"]).collect();
        assert!(!missed.is_empty() && control["breaks_alone"] == json!(missed), "{control}: {missed:?}");
    }
}

#[test]
fn a_service_cannot_serve_behind_a_partition_that_a_breaker_hides() {
    let more = "config = { services = { api.calls = ['db'], db = {} }, calls = { timeout = '100ms', breaker = { failures = 3, cooldown = '5s' } } }\n\
        workload.pace.rate = '20/s'\nfault = [{ at = '5s', partition = [['api'], ['db']] }]";
    let text = cause("30s", more);
    assert!(text.contains("cut off from callers from 5 s to the end") && !text.contains("could serve"), "{text}");
}

/// Without the pause, `api` is saturated by the calls that wait for `db`. That must not pass the blame on to the pause.
#[test]
fn a_harmless_fault_does_not_inherit_the_failures_of_its_service() {
    let found = summary(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '80/s'\n\
        config.calls = { profile = 'grpc-go', timeout = '1s' }\n\
        config.services = { api = { profile = 'grpc-go', instances = 2, time = '10ms', cores = 1, calls = ['db'] }, db = {} }\n\
        fault = [{ at = '5s', pause = 'api-2' }, { at = '10s', partition = [['db'], 'rest'] }]",
    );
    let text = found["causes"].to_string();
    assert!(text.contains("db was cut off") && !text.contains("instances), so requests failed"), "{text}");
}

/// `api` calls both at once, and cancels its call to `search` when `user` fails. `search` then cancels its own.
const FAN_OUT: &str = "title = 'T'\npattern = 'services'\nduration = '30s'\n\
    workload = { ask = { api = 9, web = 1 }, pace.rate = '100/s', call.profile = 'grpc-go' }\nconfig.calls.profile = 'go-zero'\n\
    config.services = { api = { calls = [['user', 'search']], workers = 99 }, web.calls = ['search'], user = { time = '2ms', workers = 9 }, \
        search = { time = '1ms', calls = ['index'], workers = 99 }, index = { time = '30ms', workers = 99 } }\n";

#[test]
fn a_cancellation_that_is_passed_on_is_no_timeout() {
    let found = summary(&format!("{FAN_OUT}fault = [{{ at = '5s', for = '20s', errors.who = 'user' }}]"));
    assert!(found["counters"]["cancelled"].as_u64().unwrap() > 100, "{}", found["counters"]);
    let index = found["services"].as_array().unwrap().iter().find(|it| it["name"] == "index").unwrap();
    assert!(index["errors"]["timeout"] == 0 && index["held_back"] == 0, "{index}");
    assert_eq!(found["causes"].as_array().unwrap().len(), 1, "{}", found["causes"]);
}

#[test]
fn a_queue_elsewhere_does_not_give_an_effect_to_a_fault_that_no_request_meets() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '20s'\nworkload.pace.rate = '50/s'\nconfig.calls.timeout = '200ms'\n\
        config.services = { api = { calls = ['auth', 'db', 'jobs'], blocking = false }, auth = {}, db = {}, mail = {} }\n\
        config.queues.jobs.consumer = 'mail'\n\
        fault = [{ at = '4s', for = '10s', errors.who = 'auth' }, { at = '6s', for = '6s', pause = 'db' }]",
    );
    assert_eq!(found, ["auth, failing, failed", "db, paused, none"]);
}

#[test]
fn a_cause_names_the_only_caller_that_is_cut_off() {
    let more = "config.services = { api = { calls = ['feed', 'db'], blocking = false }, feed.calls = ['db'], db = {} }\n\
        config.calls.timeout = '200ms'\nworkload.pace.rate = '20/s'";
    let text = cause("12s", &format!("{more}\n{}", fault("partition = [['feed'], ['db']]")));
    assert!(text.contains("(only from feed)"), "{text}");
}

#[test]
fn many_outages_are_told_with_their_most_instances() {
    let crashes = (0..4).map(|it| format!("{{ at = '{}s', for = '2s', crash = 'db-2' }}, ", 6 + 5 * it));
    let more = format!(
        "config.services.db = {{ instances = 3, startup = '0s' }}\nworkload.pace.rate = '20/s'\nfault = [{}{{ at = '2s', crash = 'db-1' }}]",
        String::from_iter(crashes)
    );
    let text = cause("30s", &more);
    assert!(text.contains("from 2 s to the end (up to 2 of 3 instances"), "{text}");
}

#[test]
fn an_average_does_not_hide_a_short_outage() {
    let more = "config.services.db = {}\nworkload.pace.rate = '100/s'\n\
        fault = [{ at = '2s', for = '26s', errors = { who = 'db', share = '10%' } }, { at = '10s', for = '2s', errors.who = 'db' }]";
    let text = cause("30s", more);
    assert!(text.contains("and failed 100% of its requests from 10 s to 12 s and failed "), "{text}");
    // The same where a setting makes the usual errors.
    let more = "config.services.db.errors = '10%'\nworkload.pace.rate = '100/s'\nfault = [{ at = '10s', for = '2s', errors.who = 'db' }]";
    let text = cause("30s", more);
    assert!(text.contains("% between 10 s and 12 s, else "), "{text}");
}

/// A request takes 296 ms, and a few take twice that. The histogram's bucket reaches up to 302 ms.
#[test]
fn rounding_does_not_decide_a_bound_on_the_latency() {
    let verdict = |bound: &str| {
        let found = summary(&format!(
            "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '50/s'\nnetwork.latency = '1ms'\n\
            config.services.api = {{ time = '294ms', workers = 99 }}\nexpect.latency_p50 = '{bound}'\n\
            fault = [{{ at = '5s', for = '200ms', slow = {{ who = 'api', work = 2 }} }}]"
        ));
        found["expectations"][0]["status"].clone()
    };
    assert_eq!(["<= 300ms", "<= 296ms", "< 296ms", ">= 300ms"].map(verdict), ["met", "met", "unmet", "unmet"]);
}

#[test]
fn two_partitions_of_one_caller_are_checked_apart() {
    let found = summary(
        "title = 'T'\npattern = 'services'\nduration = '15s'\nworkload.pace.rate = '50/s'\nconfig.calls.timeout = '200ms'\n\
        config.services = { api = { calls = ['auth', 'feed'], blocking = false }, auth = {}, feed = {} }\n\
        fault = [{ at = '2s', for = '2s', partition = ['api', 'auth'] }, { at = '8s', for = '2s', partition = ['api', 'feed'] }]",
    );
    let faults = found["controls"]["faults"].as_array().unwrap().iter().map(|it| &it["fault"]);
    assert_eq!(Vec::from_iter(faults), ["partition api from auth", "partition api from feed"]);
}

/// Alone, `db` is overloaded. The errors of `auth` take so much load away that it answers in time.
#[test]
fn a_slow_service_that_fails_no_request_comes_after_one_that_does() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '100/s'\nconfig.calls.timeout = '1s'\n\
        config.services = { api = { calls = ['auth', 'db'], blocking = false }, auth.time = '1ms', db = { time = '5ms', workers = 8 } }\n\
        fault = [{ at = '5s', for = '10s', slow = { who = 'db', work = 22 } }, { at = '5s', for = '10s', errors = { who = 'auth', share = '40%' } }]",
    );
    assert!(found[0] == "auth, failing, failed" && found[1].ends_with("slowed"), "{found:?}");
}

#[test]
fn a_partition_is_told_with_the_instances_that_it_takes_from_their_callers() {
    let one = |name: &str| format!("{{ at = '3s', for = '4s', partition = [['{name}'], 'rest'] }}");
    for faults in [one("db-1', 'db-2"), format!("{}, {}", one("db-1"), one("db-2"))] {
        let more = "config.services = { api = { calls = ['db'], blocking = false }, db.instances = 3 }\n\
            config.calls.timeout = '200ms'\nworkload.pace.rate = '60/s'";
        let text = cause("12s", &format!("{more}\nfault = [{faults}]"));
        assert!(text.contains("from 3 s to 7 s (2 of 3 instances)"), "{text}");
    }
}

#[test]
fn an_instance_that_is_down_does_not_hide_the_slow_link_to_the_other() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '50/s'\nconfig.calls = { profile = 'grpc-go', timeout = '500ms' }\n\
        config.services = { front = { calls = ['pay'], blocking = false }, pay.instances = 2 }\n\
        fault = [{ at = '5s', crash = 'pay-1' }, { at = '15s', for = '10s', degrade = { from = 'front', to = 'pay-2', latency = '600ms' } }]",
    );
    assert!(found.len() == 1 && found[0].starts_with("pay, "), "{found:?}");
}

#[test]
fn a_share_counts_the_requests_that_wait_behind_the_service() {
    let more = "config.services = { api = { calls = ['db'], blocking = false, queue = 2000 }, db = { queue = 2000, time = '1ms' } }\n\
        config.calls.timeout = 'none'\nworkload.pace.rate = '100/s'\n\
        fault = [{ at = '5s', for = '10s', pause = 'db' }, { at = '7s', for = '6s', errors = { who = 'api', share = '20%' } }]";
    let text = cause("30s", more);
    let share = text.strip_prefix("api failed ").and_then(|rest| rest.split_once('%')?.0.parse::<u32>().ok());
    assert!(share.is_some_and(|share| (15..=25).contains(&share)), "{text}");
}

/// The crash fails all requests that the pause has held up. They are cancelled, so `db` has no errors.
#[test]
fn a_fault_without_which_fewer_requests_fail_has_an_effect() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '50/s'\nconfig.calls.profile = 'grpc-go'\n\
        fault = [{ at = '5s', for = '10s', pause = 'db' }, { at = '14s', for = '1s', crash = 'api' }]\n[config.services]\n\
        api = { profile = 'grpc-go', startup = '0s', calls = ['feed'] }\n\
        feed = { profile = 'grpc-go', calls = ['db'] }\ndb = { profile = 'grpc-go' }",
    );
    assert!(found.iter().any(|it| it.starts_with("db, paused") && !it.ends_with("none")), "{found:?}");
}

/// The pause fails requests at first. Afterwards the link only delays them.
#[test]
fn a_fault_is_told_to_its_end_although_it_stops_failing_requests() {
    let summary = summary(
        "title = 'T'\npattern = 'services'\nduration = '50s'\nworkload.pace.rate = '50/s'\nexpect.latency_p99 = '<= 300ms'\n\
        config.calls = { profile = 'grpc-go', timeout = '1s', balancer = 'round-robin' }\n\
        config.services = { gw = { profile = 'grpc-go', instances = 2, calls = ['db'] }, db = { profile = 'grpc-go', instances = 3 } }\n\
        fault = [{ at = '10s', for = '10s', pause = 'gw-1' }, { at = '12s', for = '30s', degrade = { from = 'gw', to = 'db', latency = '400ms' } }]",
    );
    let causes = summary["causes"].to_string();
    assert!(causes.contains("db had messages lost or delayed by the network from 12 s to 42 s"), "{causes}");
    assert_eq!(summary["controls"]["faults"][0]["fault"], "degrade gw to db");
}

#[test]
fn errors_of_two_instances_are_told_apart() {
    let more = "config.services.db.instances = 2\nworkload.pace.rate = '100/s'\n\
        fault = [{ at = '5s', for = '5s', errors.who = 'db-1' }, { at = '20s', for = '5s', errors.who = 'db-2' }]";
    let text = cause("30s", more);
    for times in ["from 5 s to 10 s", "from 20 s to 25 s"] {
        assert!(text.contains(&format!("{times} (1 of 2 instances)")), "{text}");
    }
}

#[test]
fn a_fault_of_a_zone_is_checked_under_its_name() {
    let summary = summary(
        "title = 'T'\npattern = 'services'\nduration = '20s'\nworkload.pace.rate = '100/s'\nconfig.zones = 2\n\
        config.services = { api = { instances = 4, calls = ['db'] }, db.instances = 4 }\n\
        fault = [{ at = '5s', for = '5s', pause.zone = 1 }]",
    );
    assert_eq!(summary["controls"]["faults"][0]["fault"], "pause zone-1");
}

/// The one instance of `orders` that is called is busy, with or without faults.
#[test]
fn a_service_that_is_as_busy_as_ever_is_not_blamed_for_its_link() {
    let summary = summary(
        "title = 'T'\npattern = 'services'\nduration = '60s'\nseed = 115\nworkload.pace.rate = '80/s'\n\
        config.calls = { profile = 'grpc-go', timeout = '500ms' }\n\
        fault = [{ at = '10s', for = '5s', degrade = { from = 'orders', to = 'stock', latency = '400ms' } }, { at = '11s', slow = { who = 'pay', work = 200 } }]\n\
        [config.services]\napi = { profile = 'grpc-go', time = '5ms', calls = ['orders'] }\n\
        orders = { profile = 'grpc-go', instances = 3, time = '10ms', cores = 1, calls = ['pay', 'stock'] }\n\
        pay = { profile = 'grpc-go', instances = 2, time = '2ms' }\nstock = { profile = 'grpc-go', time = '2ms' }",
    );
    let texts = Vec::from_iter(summary["causes"].as_array().unwrap().iter().map(|it| it["text"].as_str().unwrap()));
    assert!(texts[0].starts_with("pay "), "{texts:?}");
    assert!(texts.iter().all(|it| !it.starts_with("orders ") || it.contains("may have added")), "{texts:?}");
}

/// The breaker of the users lets few requests through, so few calls are held back on their way to `db`.
#[test]
fn a_breaker_further_up_does_not_hide_the_wait_to_reconnect() {
    let more = "config.calls.profile = 'go-zero'\nworkload.pace.rate = '100/s'\nfault = [{ at = '10s', for = '20s', crash = 'db' }]\n\
        config.services = { gw = { profile = 'go-zero', calls = ['db'] }, db = { startup = '10s' } }";
    let text = cause("90s", more);
    assert!(text.contains("had calls held back by its callers") && text.contains("waited to reconnect"), "{text}");
}

#[test]
fn a_pause_does_not_inherit_the_breaker_that_another_fault_opens() {
    let summary = summary(
        "title = 'T'\npattern = 'services'\nduration = '60s'\nworkload.pace.rate = '100/s'\nconfig.calls.profile = 'go-zero'\n\
        config.services = { api = { profile = 'go-zero', instances = 2, calls = ['pay'] }, pay = { profile = 'go-zero', instances = 2 } }\n\
        fault = [{ at = '10s', for = '20s', pause = 'api-1' }, { at = '20s', for = '20s', errors.who = 'pay' }]",
    );
    let causes = summary["causes"].as_array().unwrap();
    assert_eq!(causes[0]["service"], "pay");
    assert!(!causes[1..].iter().any(|it| it["troubles"].to_string().contains("held back")), "{causes:?}");
}

#[test]
fn a_partition_that_comes_and_goes_is_no_long_outage() {
    let more = "config.services = { api.calls = ['db'], db = {} }\nconfig.calls.timeout = '200ms'\nworkload.pace.rate = '50/s'\n\
        fault = [{ at = '10s', every = '3s', until = '17s', for = '1s', partition = ['api', 'db'] }]";
    let text = cause("150s", more);
    for times in ["from 10 s to 11 s", "from 13 s to 14 s", "from 16 s to 17 s"] {
        assert!(text.contains(times), "{text}");
    }
}

/// Alone, the errors fail requests. Here they meet none.
#[test]
fn no_cause_fails_requests_in_a_run_in_which_all_succeed() {
    let found = causes(
        "title = 'T'\npattern = 'services'\nduration = '30s'\nworkload.pace.rate = '40/s'\nconfig.calls.profile = 'grpc-go'\n\
        expect = { success_rate = '>= 90%', latency_p99 = '<= 300ms' }\n\
        config.services = { api = { profile = 'grpc-go', calls = ['pay'] }, pay.profile = 'grpc-go' }\n\
        fault = [{ at = '10s', for = '5s', errors.who = 'pay' }, { at = '10s', for = '5s', pause = 'pay' }]",
    );
    assert_eq!(found, ["pay, paused, slowed"]);
}
