//! `faultlab impact`.

mod blame;
mod compare;
mod headroom;

use super::support::{GOOD, Place, Ran, code};
use serde_json::Value;

/// Two web servers need one database, and can do without their advertisements.
const SHOP: &str = r#"
title    = "A <shop>"
pattern  = "services"
duration = "10s"

[config.services]
web = { instances = 2, startup = "1s", calls = ["db", { to = "db2", optional = true, timeout = "50ms" }] }
db  = { startup = "1s", stateful = false }
db2 = { time = "100us" }

[workload]
pace = { rate = "20/s" }

[[fault]]
at    = "1s"
crash = "web"
"#;

fn impact(place: &Place, more: &[&str]) -> Value {
    let ran = place.run(&[&["impact", "s.toml", "--for", "3s", "--json"], more].concat()).exits(code::PASSED);
    serde_json::from_str(&ran.out).unwrap()
}

fn row<'r>(result: &'r Value, target: &str) -> &'r Value {
    result["rows"].as_array().unwrap().iter().find(|row| row["target"] == target).unwrap()
}

fn share(result: &Value, target: &str, fault: &str) -> f64 {
    row(result, target)["faults"][fault]["share_ppm"].as_f64().unwrap() / 1e6
}

#[test]
fn failures_cost_what_the_graph_implies_and_the_cures_can_be_pasted() {
    let place = Place::with(&[("s.toml", SHOP)]);
    let result = impact(&place, &[]);
    assert_eq!(result["single_points_of_failure"], serde_json::json!(["db"]));
    assert!((0.9..=1.0).contains(&share(&result, "db", "crash")), "{result}");
    assert!((0.3..0.7).contains(&share(&result, "web-1", "crash")), "round robin sends it half: {result}");
    assert_eq!(share(&result, "db2", "cut off"), 0.0);
    assert_eq!(result["rows"].as_array().unwrap().last().unwrap()["target"], "db2");

    let db = row(&result, "db");
    let cures = db["cures"].as_array().unwrap();
    let cure = |name: &str| cures.iter().find(|cure| cure["cure"] == name).unwrap();
    assert_eq!(cure("a timeout")["helps"], false);
    assert_eq!(cure("another instance, and a retry on it")["result"]["lost"], 0);
    // The row's scenario repeats both the failure and its cure.
    let failed = |variant: &str| {
        let file = format!("{}#{variant}", db["scenario"].as_str().unwrap());
        let run: Value = serde_json::from_str(&place.run(&["run", &file, "--json", "--no-files"]).out).unwrap();
        run["operations"]["failed"].as_u64().unwrap() + run["operations"]["unknown"].as_u64().unwrap()
    };
    let worst = db["worst"].as_str().unwrap();
    assert_eq!(failed(worst), db["faults"][worst]["lost"]);
    assert_eq!(failed(&format!("{worst}, with another instance, and a retry on it")), 0);
    assert!(place.read("out/services/s/impact/index.html").contains("<h1>A &lt;shop&gt;</h1>"));
}

#[test]
fn an_outage_that_outlasts_its_cause_comes_first() {
    let storm = "title = 's'\npattern = 'services'\nduration = '10s'\n[workload]\npace = { rate = '15/s' }\n\
        [config]\ncalls = { timeout = '300ms', retries = 3 }\nservices.api = { workers = 1, time = '40ms', queue = 1000 }";
    let result = impact(&Place::with(&[("s.toml", storm)]), &["--no-files"]);
    let api = &result["rows"][0];
    assert_eq!(api["faults"]["slow"]["recovers"], false, "{result}");
    let budget = api["cures"].as_array().unwrap().iter().find(|cure| cure["cure"] == "a retry budget").unwrap();
    assert_eq!((&budget["helps"], &budget["result"]["recovers"]), (&true.into(), &true.into()), "{result}");
}

#[test]
fn zones_fail_too_and_threads_change_nothing() {
    let place = Place::with(&[("s.toml", SHOP)]);
    let options = ["--set", "config.zones=2", "--cures", "0", "--no-files", "--jobs"];
    let result = impact(&place, &[&options[..], &["1"]].concat());
    assert_eq!(result, impact(&place, &[&options[..], &["3"]].concat()));
    assert!(share(&result, "zone 1", "crash") > 0.7, "the database is there");
    assert!((0.3..0.7).contains(&share(&result, "zone 2", "crash")));
}

#[test]
fn a_tolerance_makes_it_a_check() {
    let place = Place::with(&[("s.toml", SHOP)]);
    let check = ["impact", "s.toml", "--for", "2s", "--cures", "0", "--no-files", "--tolerate", "10%"];
    let out = place.run(&check).exits(code::VIOLATED).out;
    assert!(out.contains("more than 10% lost, or no recovery: db, web-1"), "{out}");
    let cure = "config.calls={ timeout = '100ms', retries = 1, retry_elsewhere = true }";
    let patience = "workload.call.timeout=300ms";
    place
        .run(&[&check[..], &["--set", cure, "--set", patience, "--set", "config.services.db.instances=2"]].concat())
        .exits(code::PASSED);
}

#[test]
fn what_cannot_be_ranked_is_refused() {
    let place = Place::with(&[("s.toml", SHOP), ("echo.toml", GOOD)]);
    let refused = |arguments: &[&str]| place.run(&[&["impact"], arguments].concat()).exits(code::BAD_INPUT).err;
    assert!(refused(&["echo.toml"]).contains("needs the pattern `services`"));
    assert!(refused(&["s.toml", "--for", "0s"]).contains("from 100ms to 24h"));
    assert!(refused(&["s.toml", "--set", "config.services.db.errors=90%"]).contains("succeed without any fault"));
}

#[test]
fn an_endpoint_is_judged_apart_and_a_late_answer_is_lost() {
    let shop = "title = 's'\npattern = 'services'\nduration = '10s'\n[expect]\nlatency_p99 = '<= 100ms'\n\
        [workload]\nask = { shop = 19, 'shop/pay' = 1 }\n[config.services]\nbank = { time = '10ms', startup = '1s' }\n\
        shop = { workers = 100, startup = '1s', endpoints.pay.calls = ['bank'] }";
    let result = impact(&Place::with(&[("s.toml", shop)]), &["--no-files", "--cures", "0"]);
    for fault in ["slow", "crash"] {
        let loss = &row(&result, "bank")["faults"][fault];
        assert_eq!(loss["parts"][0]["name"], "shop/pay", "{loss}");
        assert!(share(&result, "bank", fault) > 0.9 && loss["share_of_all_ppm"].as_u64().unwrap() < 100_000, "{loss}");
        assert_eq!(loss["late"] == loss["lost"], fault == "slow", "{loss}");
    }
}

#[test]
fn an_import_keeps_its_corrections_and_gets_cures_for_its_own_files() {
    let deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {template: {spec: {containers: [{name: web}]}}}";
    let corrections = "[config.services.web]\nstartup = '1s'\n[workload]\npace = { rate = '20/s' }";
    let wrong = corrections.replace("startup", "start");
    let place = Place::with(&[("k.yaml", deployment), ("c.toml", corrections), ("wrong.toml", &wrong)]);
    let import = |file| place.run(&["import", "k.yaml", "--corrections", file, "--out", "s.toml"]);
    assert!(import("wrong.toml").exits(code::BAD_INPUT).err.contains("wrong.toml:2"));
    import("c.toml").exits(code::PASSED);
    let out = place.run(&["impact", "s.toml", "--no-files"]).exits(code::PASSED).out;
    for line in ["# Deployment web", "spec: {replicas: 2}", "lifecycle: {preStop: {sleep: {seconds: 5}}}", "Guessed"] {
        assert!(out.contains(line), "{line} in {out}");
    }
}

#[test]
fn a_tolerance_does_not_pass_what_misses_its_objective_anyway() {
    let place = Place::with(&[("s.toml", SHOP)]);
    let check = ["impact", "s.toml", "--cures", "0", "--no-files", "--tolerate", "100%", "--set"];
    place.run(&[&check[..], &["expect.latency_p99=<= 1s"]].concat()).exits(code::PASSED);
    let out = place.run(&[&check[..], &["expect.latency_p99=<= 3ms"]].concat()).exits(code::VIOLATED).out;
    assert!(out.contains("The objective is missed even without a fault"), "{out}");
}

#[test]
fn a_tolerance_does_not_pass_an_endpoint_that_nobody_asked_and_a_hidden_overload_is_named() {
    let place = Place::with(&[("s.toml", SHOP)]);
    let with = |more: &[&str]| place.run(&[&["impact", "s.toml", "--for", "3s", "--no-files"], more].concat());
    let rare = with(&["--tolerate", "100%", "--set", "workload.ask={ web = 999, db2 = 1 }"]).exits(code::UNKNOWN);
    assert!(rare.out.contains("too few requests go to db2"), "{}", rare.out);
    let full = with(&["--cures", "0", "--set", "config.services.db2={ workers = 1, queue = 2, time = '100ms' }"]);
    assert!(full.out.contains("Even without a fault, db2 was saturated"), "{}", full.out);
}

#[test]
fn a_cure_that_makes_another_failure_worse_says_so() {
    // With a short timeout, two pods that must do the work of three answer nothing in time.
    let pods = "title = 's'\npattern = 'services'\nduration = '10s'\n[workload]\npace = { rate = '40/s' }\n[config]\nzones = 3\n\
        services.app = { instances = 3, workers = 1, time = '40ms', startup = '1s' }";
    let result = impact(&Place::with(&[("s.toml", pods)]), &["--no-files", "--cures", "9"]);
    let cures = row(&result, "app-1")["cures"].as_array().unwrap();
    let harm = cures.iter().map(|cure| &cure["harm"]).find(|harm| harm.is_object());
    let harm = harm.unwrap_or_else(|| panic!("{cures:?}"));
    assert!(harm["result"]["share_ppm"].as_u64() > harm["before"]["share_ppm"].as_u64(), "{harm}");
}

#[test]
fn corrections_keep_the_imported_policies_and_invent_no_service() {
    let envoy = "static_resources: {listeners: [{filter_chains: [{filters: [{typed_config: {route_config: {virtual_hosts: [{routes: \
        [{route: {cluster: a, timeout: 2s}}, {route: {cluster: b, timeout: 0.3s}}]}]}}}]}]}]}";
    let optional = "config.services.envoy.endpoints.b.calls = [{ to = 'b', optional = true }]";
    let place =
        Place::with(&[("envoy.yaml", envoy), ("c.toml", optional), ("stale.toml", "\nconfig.services.c.workers = 5")]);
    let import = |file| place.run(&["import", "envoy.yaml", "--corrections", file]);
    let out = import("c.toml").exits(code::PASSED).out;
    assert!(
        out.contains("{ to = \"a\", profile = \"envoy\", timeout = \"2s\""),
        "each route has its own timeout: {out}"
    );
    assert!(out.contains("endpoints.b.calls.b = { profile = \"envoy\", timeout = \"300ms\""), "{out}");
    assert!(import("stale.toml").exits(code::BAD_INPUT).err.contains("stale.toml:2"));
}

#[test]
fn the_annotations_of_a_cure_for_linkerd_give_what_it_promised() {
    let manifests = |annotations: &str| {
        let workload = |name, more| {
            let pod = format!(
                "{{metadata: {{labels: {{app: {name}}}, annotations: {{linkerd.io/inject: enabled}}}}, spec: {{containers: [{more}]}}}}"
            );
            format!(
                "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{replicas: 2, template: {pod}}}\n---\n"
            )
        };
        workload("web", "{name: web, env: [{name: STOCK_URL, value: 'http://stock'}]}")
            + &workload("stock", "{name: stock, ports: [{containerPort: 80}]}")
            + "apiVersion: v1\nkind: Service\nspec: {selector: {app: stock}}\nmetadata:\n  name: stock\n  annotations:\n"
            + &annotations.lines().map(|line| format!("    {line}\n")).collect::<String>()
    };
    let ranking = |annotations: &str| {
        let place = Place::with(&[("k.yaml", &manifests(annotations))]);
        place.run(&["import", "k.yaml", "--no-check", "--out", "s.toml"]).exits(code::PASSED);
        impact(&place, &["--no-files"])
    };
    let before = ranking("a: b");
    let stock = row(&before, "stock-1");
    let cure =
        stock["cures"].as_array().unwrap().iter().find(|cure| cure["cure"] == "a retry on another instance").unwrap();
    let after = ranking(cure["manifests"][0].as_str().unwrap());
    assert_eq!(row(&after, "stock-1")["faults"][stock["worst"].as_str().unwrap()]["lost"], cure["result"]["lost"]);
    assert!(cure["helps"] == true || cure["harm"].is_object(), "{cure}");
}

/// The step of the GitHub action, with a `gh` that only notes what it was asked.
#[cfg(unix)]
#[test]
#[ignore = "needs git and bash"]
fn the_action_comments_on_a_pull_request_that_makes_something_worse() {
    let place = Place::with(&[("repository/s.toml", SHOP), ("gh.sh", "#!/bin/sh\necho \"$@\" >> ../asked\n")]);
    place.install(place.path("gh.sh"), "bin/gh");
    place.install(env!("CARGO_BIN_EXE_faultlab"), "bin/faultlab");
    let script = "git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm base && \
        sed -i.old 's/optional = true, //' s.toml && PATH=$PWD/../bin:$PATH BASE=$(git rev-parse HEAD) bash \"$0\"";
    let mut step = std::process::Command::new("bash");
    step.args(["-c", script, concat!(env!("CARGO_MANIFEST_DIR"), "/packaging/compare")]);
    step.envs([("ARCHITECTURE", "s.toml"), ("IMPORT", ""), ("OPTIONS", "--for 3s"), ("PULL_REQUEST", "7")]);
    step.envs([("GH_TOKEN", "none"), ("GITHUB_REPOSITORY", "a/b"), ("GITHUB_STEP_SUMMARY", "../summary")]);
    Ran::from(step.current_dir(place.path("repository")).output().unwrap()).exits(code::VIOLATED);
    assert!(place.read("summary").contains("| db2 crashes | 0 | "));
    assert!(place.read("asked").contains("--method POST repos/a/b/issues/7/comments"));
}

#[test]
fn a_fault_meets_the_batch_job_old_answers_and_the_instances_of_the_peak() {
    let file = |services: &str, load: &str| {
        let text = format!(
            "title = 's'\npattern = 'services'\nduration = '600s'\n[workload]\nask.web = 1\n{load}\n[config.services]\n{services}"
        );
        impact(&Place::with(&[("s.toml", &text)]), &["--no-files", "--cures", "0"])
    };
    let web = "web = { instances = 2, workers = 1, time = '20ms', startup = '1s', platform = 'kubernetes'";
    let job = "job = { calls = ['web'], workers = 99, load = { rate = '60/s', from = '100s', for = '20s' } }";
    assert!(share(&file(&format!("{web} }}\n{job}"), "pace.rate = '20/s'"), "web-1", "crash") > 0.0);
    let cached = file("web = { cache = '20s', calls = ['db'] }\ndb.startup = '1s'", "keys = 30\npace.rate = '200/s'");
    assert!(cached["single_points_of_failure"].as_array().unwrap().contains(&"db".into()), "{cached}");
    // 90 requests of 20 ms a second keep four instances 45 % busy.
    let scaled =
        file(&format!("{web}, scale = {{ max = 9, target = '50%' }} }}"), "curve = { 0s = '9/s', 500s = '90/s' }");
    assert_eq!(row(&scaled, "web-1")["instances"], 4);
}

#[test]
fn a_queue_that_crashes_loses_what_it_holds() {
    let queue = "title = 's'\npattern = 'services'\nduration = '10s'\n[config]\nqueues.jobs.consumer = 'work'\n\
        services = { web.calls = ['jobs', 'log'], log = {}, work = { workers = 99, time = '200ms' } }";
    let result = impact(&Place::with(&[("s.toml", queue)]), &["--no-files"]);
    assert!(!row(&result, "jobs")["cures"].to_string().contains("optional"), "that would drop messages: {result}");
    let parts = &row(&result, "jobs")["faults"]["crash"]["parts"];
    assert!((40_000..100_000).contains(&parts[0]["share_ppm"].as_u64().unwrap()), "200 ms of 3 s: {parts}");
}

/// One server is cut off together with the primary, and keeps its connections to it.
const REPLICAS: &str = r#"
title    = "A primary and two replicas"
pattern  = "services"
duration = "30s"
workload = { ask = { "api/read" = 8, "api/write" = 2 }, pace.rate = "60/s" }
expect   = { success_rate = ">= 99%", latency_p99 = "<= 500ms" }

[config.services.api]
instances       = 3
workers         = 50
endpoints.read  = { calls = [{ to = "pg/select", pool = 4 }] }
endpoints.write = { calls = [{ to = "pg/update", pool = 4 }] }

[config.services.pg]
instances = 3
cores     = 1
database  = { failover = "20s", reads = ["select"] }
endpoints = { select.time = "12ms", update.time = "20ms" }
"#;

#[test]
fn a_quick_failover_that_leaves_writes_at_the_old_primary_is_no_cure() {
    let place = Place::with(&[("s.toml", REPLICAS), ("quick.toml", &REPLICAS.replace("20s", "5s"))]);
    let out = place.run(&["impact", "s.toml", "--cures", "1", "--no-files"]).exits(code::PASSED).out;
    assert!(out.contains("✗ a quick failover: it helps here, but if one "), "{out}");
    assert!(out.contains("✓ a quick failover, and pools that reconnect after an error"), "{out}");
    place.run(&["impact", "quick.toml", "--against", "s.toml", "--no-files"]).exits(code::VIOLATED);
    let cut = "fault=[{ at = '10s', for = '10s', partition = [['api-1', 'pg-1'], '*'] }]";
    let out = place.run(&["run", "quick.toml", "--no-files", "--set", "duration=200s", "--set", cut]).out;
    assert!(out.contains("api/write has not recovered"), "{out}");
}

#[test]
fn pools_are_not_blamed_for_a_replica_that_is_saturated() {
    let place = Place::with(&[("s.toml", REPLICAS)]);
    let out = place.run(&["capacity", "s.toml", "--lose", "zone", "--seeds", "1", "--no-files"]).out;
    assert!(out.matches("pg saturates first").count() == 2 && !out.contains("pools"), "{out}");
}

/// Three instances of each service, and a database of two. Without zones, its primary is not on the first machine.
const SPREAD: &str = r#"
title    = "Spread"
pattern  = "services"
duration = "10s"
workload.pace.rate = "40/s"

[config]
calls = { timeout = "100ms", retries = 2, retry_elsewhere = true }

[config.services]
api = { instances = 3, calls = ["db"] }
db  = { instances = 2, database.failover = "2s" }
"#;

#[test]
fn the_machine_of_the_primary_is_the_worst_wherever_it_is() {
    for zones in ["config.zones=1", "config.zones=3"] {
        let result = impact(&Place::with(&[("s.toml", SPREAD)]), &["--no-files", "--cures", "0", "--set", zones]);
        let machine = result["events"].as_array().unwrap().iter().find(|event| event["kind"] == "machine").unwrap();
        let lost = machine["faults"][machine["worst"].as_str().unwrap()]["share_ppm"].as_f64().unwrap() / 1e6;
        assert!(lost >= share(&result, "db-1", "crash") * 0.9, "{machine}");
    }
}

#[test]
fn a_quick_start_of_one_service_does_not_prolong_the_crash_of_its_zone() {
    let quick = SPREAD.replace("api = {", "api = { startup = '0s',").replace("[config]", "[config]\nzones = 3");
    let result = impact(&Place::with(&[("s.toml", &quick.replace("2s", "none"))]), &["--no-files", "--cures", "0"]);
    let recovery = |target| row(&result, target)["faults"]["crash"]["recovery_ns"].as_f64().unwrap() / 1e9;
    assert!((recovery("zone 1") - recovery("db-1")).abs() < 1.5, "{result}");
}

#[test]
fn the_old_roles_do_not_overtake_the_news_of_a_failover() {
    // The primary is missed at 5 s and replaced at 10 s, when its controller also repeats the roles. Few seeds reorder the two.
    let file = "title = 's'\npattern = 'services'\nduration = '16s'\nconfig.calls.timeout = '1s'\n\
        fault = [{ at = '4s', for = '12s', partition = [['db-1'], '*'] }]\n\
        config.services = { api.calls = ['db'], db = { instances = 2, database.failover = '5s' } }";
    let place = Place::with(&[("s.toml", file)]);
    for seed in 1..=24 {
        let out = place.run(&["run", "s.toml", "--no-files", "--seed", &seed.to_string()]).out;
        assert!(out.contains("failovers 1") && !out.contains("read_only"), "{out}");
    }
}

/// A scenario of ten seconds with these settings.
fn system(settings: &str) -> Place {
    Place::with(&[("s.toml", &format!("title = 's'\npattern = 'services'\nduration = '10s'\n{settings}"))])
}

#[test]
fn a_fault_meets_the_few_instances_that_an_autoscaler_has_left() {
    // The load needs 1.4 cores, so two pods are below the target of 80 %.
    let place = system(
        "workload.pace.rate = '40/s'\n\
         config.services.app = { instances = 6, cores = 1, time = '35ms', scale = { min = 1, max = 8 } }",
    );
    let result = impact(&place, &["--no-files", "--cures", "0"]);
    assert!((0.4..0.6).contains(&share(&result, "app-1", "errors")), "{result}");
}

#[test]
fn a_backlog_that_drains_slowly_loses_no_message() {
    // Ten seconds leave 180 messages, and two more are finished in a second than come.
    let place = system(
        "workload.pace = { rate = '18/s', arrivals = 'constant' }\nconfig.queues.jobs.consumer = 'work'\n\
         config.services = { web.calls = ['jobs'], work = { workers = 4, time = '198ms' } }",
    );
    let out = place.run(&["impact", "s.toml", "--for", "10s", "--json", "--no-files", "--cures", "0"]).out;
    let result: Value = serde_json::from_str(&out).unwrap();
    let recovery = row(&result, "work")["faults"]["crash"]["recovery_ns"].as_f64().unwrap() / 1e9;
    assert!(share(&result, "work", "crash") == 0.0 && (70.0..110.0).contains(&recovery), "{result}");
}

#[test]
#[ignore = "long"]
fn a_retry_that_keeps_the_services_behind_it_down_is_no_cure() {
    let place = system(
        "workload.call = { timeout = '1s', retries = 0 }\nconfig.calls = { timeout = '300ms', retries = 1 }\n\
         [config.services]\nweb = { instances = 3, workers = 100, time = '2ms', calls = ['app'] }\n\
         app = { instances = 4, workers = 30, cores = 1, time = '15ms', calls = ['pg'] }\npg.time = '3ms'",
    );
    let out = place.run(&["impact", "s.toml", "--no-files"]).out;
    let cures = out.split("\n\n").find(|part| part.starts_with("If web-1")).unwrap();
    assert!(cures.contains("✗ a retry on another instance (") && cures.contains("no recovery"), "{out}");
}

#[test]
fn a_failover_that_outlasts_the_faults_is_tried_too() {
    let result = impact(&Place::with(&[("s.toml", &SPREAD.replace("2s", "12s"))]), &["--cures", "0"]);
    let event = result["events"].as_array().unwrap().iter().find(|event| event["worst"] == "failover").unwrap();
    let lost = event["faults"]["failover"]["lost"].as_u64().unwrap();
    assert!((450..680).contains(&lost), "40 a second, for 12 s and the time to notice: {event}");
}

#[test]
#[ignore = "long"]
fn a_cure_that_prolongs_a_total_outage_has_a_price() {
    let place = system(
        "workload.call.timeout = '1s'\nconfig.calls.timeout = '500ms'\nexpect.latency_p99 = '<= 500ms'\n\
         config.services.pg = { time = '3ms', workers = 50 }\n[config.services.app]\ninstances = 4\ncores = 1\nworkers = 50\n\
         time = '15ms'\nstartup = '20s'\nplatform = 'kubernetes'\nknown_after = '2s'\nshutdown = '5s'\ncalls = ['pg']",
    );
    let out = place.run(&["impact", "s.toml", "--no-files"]).out;
    assert!(out.contains("✗ another instance, and a retry on it") && out.contains(" requests to "), "{out}");
}

#[test]
fn a_failover_that_makes_messages_late_is_a_single_point() {
    let place = system(
        "workload.pace.rate = '20/s'\nexpect.backlog_age = '<= 10s'\n[config]\n\
         queues.jobs = { consumer = 'work', replicated = true }\n\
         services = { web.calls = ['jobs'], work = { startup = '1s', calls = ['db'] }, db = { instances = 2, database.failover = '20s' } }",
    );
    let result = impact(&place, &["--no-files", "--cures", "0"]);
    assert_eq!(result["single_points_of_failure"], serde_json::json!(["web", "db-1"]));
}

#[test]
fn a_sleep_cures_a_rollout_whose_way_of_stopping_was_assumed() {
    for service in ["instances = 3", "instances = 3, scale = 6"] {
        let out =
            system(&format!("config.services.app = {{ {service} }}")).run(&["impact", "s.toml", "--no-files"]).out;
        assert!(out.contains("✓ a sleep before an instance stops: nothing lost"), "{out}");
    }
}

#[test]
fn a_maximum_that_would_exhaust_a_database_does_not_distort_the_demand() {
    let place = system(
        "workload.pace.rate = '20/s'\nconfig.queues.jobs.consumer = 'work'\n[config.services]\nweb.calls = ['jobs']\n\
         work = { instances = 3, workers = 4, time = '300ms', calls = ['db'], scale = { max = 40, backlog = 100 } }\n\
         db.connections = { most = 60, each = 10 }",
    );
    assert_eq!(row(&impact(&place, &["--no-files", "--cures", "0"]), "work")["instances"], 3);
}

#[test]
fn a_cure_is_tried_against_the_failures_that_cost_nothing_before() {
    let place = system(
        "workload = { pace.rate = '40/s', call.timeout = '2s' }\nexpect.latency_p99 = '<= 800ms'\n\
         config.calls = { timeout = '300ms', retries = 1, retry_elsewhere = true }\n[config.services]\n\
         web = { instances = 3, workers = 60, calls = ['cat'] }\ncat = { instances = 2, workers = 50, calls = ['pg/read'] }\n\
         pg = { instances = 3, database = { failover = '3s', reads = ['read'] }, endpoints.read = {} }",
    );
    // A client that waits 200 ms gives up before web has retried.
    let out = place.run(&["impact", "s.toml", "--no-files", "--cures", "1"]).out;
    assert!(out.contains("✗ a timeout (each attempt gets 200ms): it helps here, but if cat-1 is cut off"), "{out}");
}

#[test]
fn a_cache_hides_as_much_of_an_outage_as_the_ages_of_its_answers_allow() {
    let place = system(
        "workload = { pace.rate = '300/s', keys = 150 }\n[config.services]\nweb = { cache = '20s', calls = ['flags'] }\nflags = {}",
    );
    let out = place.run(&["impact", "s.toml", "--no-files", "--cures", "0"]).out;
    let row = out.lines().find_map(|line| line.strip_prefix("flags (only instance)")).unwrap();
    let errors: u32 = row.split_whitespace().nth(1).unwrap().trim_end_matches('%').parse().unwrap();
    // Half of the answers expire within ten seconds, so on average a quarter is missing.
    assert!((20..=33).contains(&errors), "{out}");
}

#[test]
fn a_lost_machine_shows_the_fault_that_loses_most_requests() {
    let place = system(
        "[config.services]\nweb = { instances = 3, calls = [{ to = 'rates', share = '90%' }] }\nrates.startup = '45s'",
    );
    let out = place.run(&["impact", "s.toml", "--no-files", "--cures", "0"]).out;
    // The start takes 35 s longer than a cut lasts.
    assert!(out.lines().any(|line| line.starts_with("a machine is lost") && line.contains(" 35")), "{out}");
}

#[test]
fn clients_that_wait_lose_requests_only_if_an_answer_is_bad() {
    let place = system(
        "workload = { clients = 20, pace.think = '200ms', call.timeout = '30s' }\nexpect.latency_p99 = '<= 1s'\n\
         config.services.app = { workers = 50, time = '10ms' }",
    );
    let result = impact(&place, &["--no-files", "--cures", "0"]);
    // Answers take 200 ms, so half as many are asked for. In a cut, each client waits for one answer and asks no more.
    assert!(share(&result, "app", "slow") == 0.0 && share(&result, "app", "cut off") > 0.9, "{result}");
}

#[test]
fn callers_do_not_reach_new_pods_at_the_addresses_of_the_old_ones() {
    let place = system(
        "workload = { pace.rate = '20/s', call = { retries = 2, retry_elsewhere = true } }\n[config.services]\n\
         app = { instances = 3, platform = 'kubernetes', startup = '2s', shutdown = '1s', known_after = '20s' }",
    );
    let result = impact(&place, &["--no-files", "--cures", "0"]);
    let rollout = result["events"].as_array().unwrap().iter().find(|event| event["worst"] == "rollout").unwrap();
    // The last old pod is gone after about 7 s, and callers learn of the first new one after 22 s.
    assert!((220..380).contains(&rollout["faults"]["rollout"]["lost"].as_u64().unwrap()), "{rollout}");
}

#[test]
#[ignore = "long"]
fn a_slow_consumer_does_not_set_the_timeout_of_a_cure_for_its_zone() {
    let place = system(
        "workload.pace.rate = '30/s'\n[config]\nzones = 3\ncalls.timeout = '300ms'\n\
         queues.jobs = { consumer = 'work', replicated = true, prefetch = 50 }\n[config.services]\n\
         web = { instances = 3, calls = ['jobs'] }\nwork = { instances = 3, workers = 50, time = '2s' }",
    );
    let result: Value = serde_json::from_str(&place.run(&["impact", "s.toml", "--json", "--no-files"]).out).unwrap();
    let cures = row(&result, "zone 2")["cures"].as_array().unwrap();
    assert!(
        cures.iter().any(|cure| cure["helps"] == true && cure["changes"].to_string().contains("00ms")),
        "{cures:?}"
    );
}

#[test]
fn the_worst_zone_and_machine_are_those_of_the_instance_with_most_weight() {
    let place = system(
        "config.calls.balancer = 'weighted-round-robin'\nconfig.services.api = { instances = 3, weights = [1, 1, 8] }",
    );
    let result = impact(&place, &["--no-files", "--cures", "0"]);
    for kind in ["zone", "machine"] {
        let event = result["events"].as_array().unwrap().iter().find(|event| event["kind"] == kind).unwrap();
        assert!(event["faults"][event["worst"].as_str().unwrap()]["share_ppm"].as_u64() > Some(700_000), "{event}");
    }
}

#[test]
fn a_service_that_no_request_reaches_gets_a_note() {
    let services = "api = { endpoints.list.calls = ['db'] }\ndb = {}\nspare = { load = { rate = '1/s' } }";
    let place = system(&format!("workload = {{ pace.rate = '20/s', ask.api = 1 }}\n[config.services]\n{services}"));
    let result = place.run(&["impact", "s.toml", "--json", "--no-files", "--cures", "0", "--for", "1s"]).out;
    assert!(result.contains("No request reaches db without"), "{result}");
}

#[test]
fn a_service_with_the_name_of_an_instance_is_refused() {
    let place = system("[config.services]\nsearch = { instances = 2 }\nsearch-1 = {}");
    let ran = place.run(&["impact", "s.toml", "--no-files"]).exits(code::BAD_INPUT);
    assert!(ran.err.contains("`search-1` is a service, and also an instance of `search`"), "{}", ran.err);
}
