//! `faultlab impact --against`.

use super::*;

const MAIL: &str = "title = 's'\npattern = 'services'\nduration = '10s'\n\
    workload = { pace.rate = '40/s', ask = { 'web/buy' = 1, 'web/look' = 3 } }\n[config]\n\
    queues.jobs = { consumer = 'work', deliveries = 1 }\n\
    services = { web.endpoints = { buy.calls = ['jobs'], look = {} }, work = { time = '5ms' } }";

#[test]
fn a_shorter_timeout_is_named_with_the_failure_that_now_spreads() {
    let old = "title = 'A | @b'\npattern = 'services'\nduration = '10s'\n[workload]\npace = { rate = '30/s' }\n[config.services]\n\
        web = { startup = '1s', calls = [{ to = 'stock', timeout = '500ms' }] }\nstock = { startup = '1s', time = '5ms' }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("500ms", "50ms"))]);
    let against = |new, old| place.run(&["impact", new, "--against", old, "--for", "3s", "--no-files", "--markdown"]);
    let out = against("new.toml", "old.toml").exits(code::VIOLATED).out;
    assert!(out.contains("| stock is slow | 0 | ") && out.contains("users → web → stock"), "{out}");
    assert!(out.starts_with("### A \\| @\u{2060}b: "), "{out}");
    assert!(against("old.toml", "new.toml").exits(code::PASSED).out.contains("Less is lost if"));
    assert!(!against("old.toml", "old.toml").exits(code::PASSED).out.contains("| before |"));
}

#[test]
fn another_name_another_seed_and_a_repair_are_not_worse() {
    let renamed = SHOP.replace("db2", "ads").replace("\"db\"", "\"store\"").replace("db  =", "store =");
    let broken = SHOP.replace("stateful = false", "errors = '90%'");
    let place =
        Place::with(&[("old.toml", SHOP), ("new.toml", &format!("seed = 7\n{renamed}")), ("broken.toml", &broken)]);
    let against = |old| place.run(&["impact", "new.toml", "--against", old, "--no-files"]).exits(code::PASSED).out;
    assert!(against("old.toml").contains("store is what was called db."));
    assert!(against("broken.toml").contains("it works again"));
}

#[test]
fn a_longer_outage_is_worse_and_a_machine_is_as_bad_as_its_worst_instance() {
    let place =
        Place::with(&[("s.toml", SHOP), ("new.toml", &SHOP.replace("{ startup = \"1s\"", "{ startup = \"15s\""))]);
    let out = place
        .run(&["impact", "new.toml", "--against", "s.toml", "--for", "3s", "--no-files"])
        .exits(code::VIOLATED)
        .out;
    assert!(out.lines().any(|line| line.starts_with("db crashes") && line.contains("recovers in 1")), "{out}");
    let result = impact(&place, &["--no-files", "--cures", "0"]);
    let machine = result["events"].as_array().unwrap().iter().find(|event| event["kind"] == "machine").unwrap();
    assert!(
        machine["faults"][machine["worst"].as_str().unwrap()]["share_ppm"].as_u64().unwrap() > 700_000,
        "{machine}"
    );
}

#[test]
fn a_failover_that_is_gone_is_worse_although_it_outlasts_the_usual_fault() {
    let old = SHOP.replace("stateful = false", "instances = 2, database.failover = '12s'");
    let place = Place::with(&[("old.toml", &old), ("new.toml", &old.replace("12s", "none"))]);
    place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED);
}

#[test]
fn each_bound_on_latency_counts_and_so_does_a_single_zone() {
    let old = SHOP
        .replace("[config.services]", "config.zones = 2\n[config.services]")
        .replace("{ startup", "{ instances = 2, startup")
        + "[expect]\nlatency_p95 = '<= 50ms'\nlatency_p99 = '<= 1500ms'";
    let worse = |new: String| {
        let place = Place::with(&[("old.toml", &old), ("new.toml", &new)]);
        place
            .run(&["impact", "new.toml", "--against", "old.toml", "--for", "3s", "--no-files"])
            .exits(code::VIOLATED)
            .out
    };
    assert!(worse(old.replace("stateful", "wait = '60ms', stateful")).contains("latency_p95"));
    assert!(worse(old.replace("zones = 2", "zones = 1")).contains("the worst zone crashes"));
}

#[test]
fn more_zones_are_not_worse_because_the_primary_is_on_another_machine() {
    for machines in ["", "machines = 3"] {
        let with = |zones| SPREAD.replace("[config]", &format!("[config]\nzones = {zones}\n{machines}"));
        let place = Place::with(&[("one.toml", &with(1)), ("three.toml", &with(3))]);
        let compare = |new, old| place.run(&["impact", new, "--against", old, "--no-files"]);
        compare("three.toml", "one.toml").exits(code::PASSED);
        let out = compare("one.toml", "three.toml").exits(code::VIOLATED).out;
        assert!(out.contains("the worst zone crashes") && !out.contains("machine"), "{out}");
    }
}

#[test]
fn more_dead_letters_are_worse_and_new_names_of_queues_and_endpoints_are_not() {
    let compare = |new: &str| {
        let place = Place::with(&[("old.toml", MAIL), ("new.toml", new)]);
        place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"])
    };
    let out = compare(&MAIL.replace("time = '5ms'", "time = '5ms', errors = '30%'")).exits(code::VIOLATED).out;
    assert!(out.contains("jobs gives up"), "{out}");
    compare(&MAIL.replace("jobs", "outbox").replace("buy", "purchase")).exits(code::PASSED);
}

#[test]
fn a_rare_endpoint_and_an_optional_call_do_not_break_unnoticed() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\n\
        workload = { pace.rate = '40/s', ask = { 'web/look' = 50, 'web/pay' = 1 } }\n[config.services]\nads = {}\nbank = {}\n\
        web = { errors = '5%', endpoints = { look.calls = [{ to = 'ads', optional = true }], pay.calls = ['bank'] } }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("{}", "{ errors = '100%' }"))]);
    let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
    assert!(out.contains("100% of the requests to web/pay fail") && out.contains("Optional calls fail"), "{out}");
}

#[test]
fn an_outage_that_is_half_as_long_again_is_worse() {
    let old = SPREAD.replace("instances = 2, database.failover = \"2s\"", "startup = '20s'");
    let place = Place::with(&[("old.toml", &old), ("new.toml", &old.replace("20s", "30s"))]);
    let compare = ["impact", "new.toml", "--against", "old.toml", "--for", "5s", "--no-files"];
    assert!(place.run(&compare).exits(code::VIOLATED).out.contains("db crashes"));
}

#[test]
fn an_autoscaler_that_can_no_longer_follow_the_load_is_worse() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '40/s'\n\
        config.services.app = { instances = 3, cores = 1, time = '50ms', scale = 10 }";
    for new in [old.replace("= 10", "= 3"), old.replace(", scale = 10", "")] {
        let place = Place::with(&[("old.toml", old), ("new.toml", &new)]);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
        assert!(out.contains("the load grows slowly"), "{out}");
    }
}

#[test]
fn consumers_that_only_just_fall_behind_are_worse() {
    // Ten messages come in a second, and three workers finish 9.8.
    let with = |workers| MAIL.replace("time = '5ms'", &format!("time = '305ms', workers = {workers}"));
    let place = Place::with(&[("old.toml", &with(6)), ("new.toml", &with(3))]);
    let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
    assert!(out.contains("Worse even without a fault"), "{out}");
}

#[test]
fn machines_that_only_the_new_version_declares_count_if_they_crowd_a_service() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '30/s'\n[config]\n\
        calls = { timeout = '100ms', retries = 1, retry_elsewhere = true }\nservices.web.instances = 3\n";
    for (added, code, text) in [
        ("machines = 3\nservices.web.machines = [2, 2, 2]", code::VIOLATED, "the worst machine"),
        ("machines = 1", code::VIOLATED, "the worst machine"),
        ("zones = 2", code::PASSED, "a zone is not compared"),
    ] {
        let place = Place::with(&[("old.toml", old), ("new.toml", &format!("{old}{added}"))]);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code).out;
        assert!(out.contains(text), "{added}: {out}");
    }
}

#[test]
fn more_deliveries_cure_dead_letters() {
    let out = Place::with(&[("s.toml", MAIL)]).run(&["impact", "s.toml", "--no-files"]).out;
    assert!(out.contains("✓ more deliveries: nothing lost"), "{out}");
}

#[test]
fn a_further_replica_is_compared_with_a_replica() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.ask = { 'api/read' = 1, 'api/write' = 1 }\n\
        [config.services]\napi = { workers = 200, endpoints = { read.calls = ['pg/read'], write.calls = ['pg'] } }\n\
        pg = { instances = 2, database = { failover = '8s', reads = ['read'] }, endpoints.read = {} }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("instances = 2", "instances = 3"))]);
    place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::PASSED);
}

#[test]
fn a_timeout_that_breaks_a_rare_slow_path_misses_the_objective_and_is_no_cure() {
    for seed in 1..5 {
        let old = format!(
            "title = 's'\npattern = 'services'\nduration = '10s'\nseed = {seed}\n\
        workload = {{ pace.rate = '25/s', call.timeout = '2s' }}\nexpect.success_rate = '>= 99.95%'\n[config.services]\n\
        api = {{ instances = 2, calls = [{{ to = 'fraud', share = '0.2%' }}] }}\nfraud.time = '700ms'"
        );
        let place = Place::with(&[("old.toml", &old), ("new.toml", &old.replace("'2s'", "'200ms'"))]);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
        assert!(out.contains("Worse even without a fault"), "{out}");
        let out = place.run(&["impact", "old.toml", "--no-files"]).out;
        assert!(out.contains("timeout = \"2s\"") && !out.contains("200ms"), "{out}");
    }
}

#[test]
fn a_queue_has_not_recovered_while_messages_wait_to_be_delivered_again() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '25/s'\n[config]\n\
        services = { api.calls = ['jobs'], work = {} }\nqueues.jobs = { consumer = 'work', redeliver_after = '30s' }";
    for (pause, recovery) in [("'2m'", "recovers in 1"), ("'10m'", "no recovery")] {
        let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("'30s'", pause))]);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
        assert!(out.lines().any(|line| line.contains("work returns errors") && line.contains(recovery)), "{out}");
    }
}

#[test]
fn a_rare_slow_endpoint_must_not_die_within_the_error_budget() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nconfig.calls.timeout = '5s'\n\
        expect = { success_rate = '>= 99%', latency_p99 = '<= 500ms' }\n[config.services]\n\
        gateway.calls = [{ one_of = { app = 995, 'app/export' = 5 } }]\n\
        app = { instances = 2, endpoints.export.time = '1500ms' }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("'5s'", "'100ms'"))]);
    let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
    assert!(out.contains("requests fail, and before it was 0"), "{out}");
    let out = place.run(&["impact", "old.toml", "--no-files"]).out;
    assert!(out.contains("timeout = \"5s\"") && !out.contains("100ms"), "{out}");
}

#[test]
fn a_replica_on_the_machine_of_its_primary_is_worse() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '20/s'\nconfig.machines = 3\n\
        [config.services]\napi = { instances = 3, platform = 'kubernetes', calls = ['db'] }\n\
        db = { instances = 2, database = {}, machines = [1, 2] }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("[1, 2]", "[1, 1]"))]);
    place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED);
}

#[test]
#[ignore = "long"]
fn a_pool_that_no_longer_renews_its_connections_is_tried_in_a_failover() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '20/s'\n[config.services]\n\
        api = { instances = 2, calls = [{ to = 'db', pool = { size = 5, lifetime = '30s' } }] }\n\
        db = { instances = 2, database.failover = '12s' }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace(", lifetime = '30s'", ""))]);
    let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
    assert!(out.contains("no recovery"), "{out}");
}

#[test]
fn a_looser_objective_and_a_last_instance_get_notes() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nexpect.latency_p99 = '<= 200ms'\n[config.services]\n\
        api.calls = [{ to = 'tax', share = '1%' }]\ntax.instances = 2";
    let new = old.replace("200ms", "2s").replace("instances = 2", "instances = 1");
    let place = Place::with(&[("old.toml", old), ("new.toml", &new)]);
    let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files", "--markdown"]).out;
    assert!(out.contains("its 200ms count for both") && !out.contains("the file's objective"), "{out}");
    assert!(out.contains("Only one instance is left of tax"), "{out}");
}

#[test]
fn a_change_that_the_import_has_not_read_is_not_called_tested() {
    let deployment = |more| {
        format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\nspec: {{{more}, template: {{spec: {{containers: [{{name: web}}]}}}}}}"
        )
    };
    let place = Place::with(&[("old.yaml", &deployment("replicas: 2"))]);
    place.run(&["import", "old.yaml", "--no-check", "--out", "old.toml"]).exits(code::PASSED);
    for (change, is_read) in [("replicas: 2, revisionHistoryLimit: 3", false), ("replicas: 3", true)] {
        place.write("new.yaml", deployment(change));
        place.write("new.toml", place.run(&["import", "new.yaml", "--no-check"]).exits(code::PASSED).out);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files", "--markdown"]).out;
        assert_eq!(out.contains("nothing has tested it"), !is_read, "{out}");
    }
}

#[test]
#[ignore = "long"]
fn an_autoscaler_that_acts_later_is_worse() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '24/s'\n\
        config.services.app = { instances = 4, cores = 1, time = '100ms', scale = { max = 12 } }";
    for slower in ["every = '5m'", "lag = '4m'", "up = { instances = 1, per = '10m' }"] {
        let old = old.replace("24/s", if slower.starts_with("up") { "30/s" } else { "24/s" });
        let new = old.replace("max = 12", &format!("max = 12, {slower}"));
        let place = Place::with(&[("old.toml", &old), ("new.toml", &new)]);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED).out;
        assert!(out.contains("the load has a long peak"), "{out}");
    }
}

#[test]
fn a_pass_names_a_changed_time_that_is_longer_than_the_faults() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '20/s'\n\
        config.services = { api.calls = [{ to = 'db', pool.lifetime = '10m' }], db = {} }";
    let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace("10m", "5m"))]);
    let compare = ["impact", "new.toml", "--against", "old.toml", "--no-files", "--markdown"];
    let out = place.run(&compare).exits(code::PASSED).out;
    assert!(out.contains("pool.lifetime has changed, and its 600s are longer"), "{out}");
}

#[test]
#[ignore = "long"]
fn a_queue_does_not_hide_that_the_database_behind_it_has_lost_its_failover() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '20/s'\n[config]\n\
        queues.jobs = { consumer = 'work', deliveries = 20, replicated = true }\n[config.services]\n\
        api = { instances = 2, calls = ['jobs'] }\nwork = { instances = 2, calls = ['db'] }\n\
        db = { instances = 2, database.failover = '5s' }";
    for (change, is_single_point) in [("'5s'", false), ("'none'", true), ("'2m'", true)] {
        let place = Place::with(&[("old.toml", old), ("s.toml", &old.replace("'5s'", change))]);
        let ran = place.run(&["impact", "s.toml", "--against", "old.toml", "--no-files", "--json"]);
        let result: Value = serde_json::from_str(&ran.out).unwrap();
        assert_eq!(result["against"]["worse"].to_string().contains("long crash"), is_single_point, "{result}");
        assert_eq!(result["single_points_of_failure"].to_string().contains("db-1"), is_single_point, "{result}");
    }
}

#[test]
#[ignore = "long"]
fn faults_outlast_a_probe_that_has_changed() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '40/s'\n[config.services]\n\
        web = { instances = 2, workers = 100, calls = ['cart'] }\ndb = {}\n\
        cart = { instances = 3, platform = 'kubernetes', startup = '20s', calls = ['db'], probe = { every = '5s' } }";
    for probe in [", probe = { every = '5s', deep = true, restart = true }", ""] {
        let place = Place::with(&[("old.toml", old), ("new.toml", &old.replace(", probe = { every = '5s' }", probe))]);
        place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files"]).exits(code::VIOLATED);
    }
}

#[test]
#[ignore = "long"]
fn the_chance_of_a_rare_slow_endpoint_is_no_change_and_no_overload() {
    for seed in 1..=8 {
        let old = format!(
            "title = 's'\npattern = 'services'\nduration = '10s'\nseed = {seed}\nexpect.latency_p99 = '<= 500ms'\n\
             workload = {{ pace.rate = '80/s', call.timeout = '5s', ask = {{ api = 199, 'api/label' = 1 }} }}\n\
             [config.services]\n\
             api = {{ instances = 3, workers = 50, endpoints.label.time = {{ median = '350ms', p99 = '1s' }} }}"
        );
        let place = Place::with(&[("old.toml", &old), ("new.toml", &old.replace("instances = 3", "instances = 6"))]);
        let out = place.run(&["impact", "new.toml", "--against", "old.toml", "--no-files", "--markdown"]).out;
        assert!(!out.contains("**Even without a fault:**") && !out.contains("the loss reaches"), "{out}");
    }
}

#[test]
fn a_new_route_is_worse_only_if_it_needs_what_none_needed() {
    let old = "title = 's'\npattern = 'services'\nduration = '10s'\n\
        workload = { pace.rate = '60/s', ask = { 'web/buy' = 1, 'web/look' = 3 } }\n[config.services]\ndb = {}\nads = {}\nweb.blocking = false\n\
        web.endpoints = { buy.calls = ['db'], look.calls = [{ to = 'ads', optional = true, timeout = '20ms' }] }\n";
    let with_route = |calls| {
        format!(
            "{old}[[change]]\nconfig.services.web.endpoints.tip.calls = {calls}\nworkload.ask = {{ 'web/buy' = 1, 'web/look' = 3, 'web/tip' = 2 }}"
        )
    };
    for (new, exit) in [
        (old.replace("buy", "v2_buy").replace("look", "v2_look"), code::PASSED),
        (with_route("['db']"), code::PASSED),
        (with_route("['ads']"), code::VIOLATED),
    ] {
        let place = Place::with(&[("old.toml", old), ("s.toml", &new)]);
        place.run(&["impact", "s.toml", "--against", "old.toml", "--for", "4s", "--no-files"]).exits(exit);
    }
}

#[test]
#[ignore = "long"]
fn a_new_pool_is_watched_until_it_reaches_its_connection_to_the_former_primary() {
    let old = "title = 's'\npattern = 'services'\nduration = '60s'\nworkload = { pace.rate = '40/s', call.timeout = '900ms' }\n\
        [config]\nzones = 2\ncalls.timeout = '200ms'\n[config.services]\n\
        api = { instances = 2, workers = 40, time = '5ms', calls = [{ to = 'db' }] }\n\
        db = { instances = 2, time = '2ms', workers = 30, database.failover = '5s' }";
    let place = Place::with(&[("old.toml", old), ("s.toml", &old.replace("'db' }", "'db', pool = 10 }"))]);
    let ran = place.run(&["impact", "s.toml", "--against", "old.toml", "--for", "10s", "--no-files"]);
    assert!(ran.exits(code::VIOLATED).out.contains("no recovery"));
}

#[test]
fn a_queue_that_gives_up_sooner_gets_a_note_and_a_default_gets_none() {
    let old = MAIL
        .replace("deliveries = 1", "deliveries = 90")
        .replace("look = {}", "look.calls = [{ to = 'work', pool = 50 }]");
    let new = old.replace("= 90", "= 30").replace("pool = 50", "pool = { size = 50, close_on_error = true }");
    let place = Place::with(&[("old.toml", &old), ("s.toml", &new)]);
    let out =
        place.run(&["impact", "s.toml", "--against", "old.toml", "--for", "3s", "--no-files"]).exits(code::PASSED).out;
    assert!(out.contains("jobs now gives up a message after about 30s") && !out.contains("pool.wait"), "{out}");
}

#[test]
#[ignore = "long"]
fn a_queue_that_throws_its_late_messages_away_is_worse_and_not_better() {
    let keeps = "title = 's'\npattern = 'services'\nduration = '10s'\nworkload.pace.rate = '30/s'\nexpect.backlog_age = '<= 8s'\n\
        [config]\nqueues.jobs = { consumer = 'work', replicated = true }\n[config.services]\n\
        api = { instances = 2, calls = ['jobs'] }\nwork = { instances = 2, time = '200ms', calls = ['db'] }\ndb.startup = '1s'";
    let drops = keeps.replace("replicated = true", "replicated = true, deliveries = 7");
    let place = Place::with(&[("keeps.toml", keeps), ("drops.toml", &drops)]);
    let against = |new, old| place.run(&["impact", new, "--against", old, "--for", "2s", "--no-files"]);
    assert!(against("drops.toml", "keeps.toml").exits(code::VIOLATED).out.contains("for jobs (never delivered)"));
    against("keeps.toml", "drops.toml").exits(code::PASSED);
}
