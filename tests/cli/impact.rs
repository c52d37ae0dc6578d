//! `faultlab impact`: what it prints and writes, and laws that span several runs. Single answers are in `tests/cases/impact/`.

use super::support::{Place, Ran, code};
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
    // At this rate one seed has enough requests for a round, so a replay loses about as many as the mean.
    let place = Place::with(&[("s.toml", &SHOP.replace("20/s", "40/s"))]);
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
    let mean = db["faults"][worst]["lost"].as_u64().unwrap();
    assert!((mean..mean * 11 / 10).contains(&failed(worst)), "it has the seed that lost most: {db}");
    assert_eq!(failed(&format!("{worst}, with another instance, and a retry on it")), 0);
    assert!(place.read("out/services/s/impact/index.html").contains("<h1>A &lt;shop&gt;</h1>"));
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
fn an_import_keeps_its_corrections_and_gets_cures_for_its_own_files() {
    let deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {template: {spec: {containers: [{name: web}]}}}";
    let corrections = "[config.services.web]\nstartup = '1s'\n[workload]\npace = { rate = '20/s' }";
    let wrong = corrections.replace("startup", "start");
    let place = Place::with(&[("k.yaml", deployment), ("c.toml", corrections), ("wrong.toml", &wrong)]);
    let import = |file| place.run(&["import", "k.yaml", "--corrections", file, "--out", "s.toml"]);
    assert!(import("wrong.toml").exits(code::BAD_INPUT).err.contains("wrong.toml:2"));
    import("c.toml").exits(code::PASSED);
    let out = place.run(&["impact", "s.toml", "--no-files", "--verbose"]).exits(code::PASSED).out;
    for line in ["# Deployment web", "spec: {replicas: 2}", "lifecycle: {preStop: {sleep: {seconds: 5}}}", "Guessed"] {
        assert!(out.contains(line), "{line} in {out}");
    }
}

#[test]
#[ignore = "long"]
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
#[ignore = "long"]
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
#[ignore = "long"]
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
fn a_budget_too_small_for_the_healthy_run_leaves_the_answer_unknown() {
    let place = Place::with(&[("s.toml", SHOP)]);
    for command in ["impact", "capacity"] {
        let changes = ["--set", "limits.events=50", "--set", "expect.success_rate=>= 99%"];
        let ran = place.run(&[&[command, "s.toml", "--no-files"], &changes[..]].concat()).exits(code::UNKNOWN);
        assert!(ran.err.starts_with("unknown: ") && ran.err.contains("limits.events="), "{}", ran.err);
    }
}

#[test]
#[ignore = "long"]
fn a_long_crash_that_reaches_the_limit_of_events_is_no_pass() {
    let place = system(
        "config.queues.jobs = { consumer = 'work', replicated = true }\nconfig.services = { web = { instances = 2, calls = ['jobs'] }, \
         work = { instances = 2, calls = ['db'] }, db = { instances = 2, database.failover = '1s' } }",
    );
    let tolerating = ["impact", "s.toml", "--for", "2s", "--cures", "0", "--no-files", "--tolerate", "100%"];
    place.run(&tolerating).exits(code::PASSED);
    let ran = place.run(&[&tolerating[..], &["--set", "limits.events=100000", "-v"]].concat()).exits(code::UNKNOWN);
    assert_eq!(
        ran.out.lines().filter(|line| line.contains(" ? ")).count(),
        2,
        "only that row and its note: {}",
        ran.out
    );
}

#[test]
fn a_rollout_that_kills_long_work_is_cured_by_time_to_finish() {
    let place = system(
        "workload = { pace.rate = '20/s', call.timeout = '20s' }\nexpect.success_rate = '>= 99%'\n\
         config.services.app = { instances = 2, workers = 200, time = '4s', shutdown = { pre_stop = '2s', grace = '3s' } }",
    );
    let result: Value = serde_json::from_str(&place.run(&["impact", "s.toml", "--json"]).out).unwrap();
    let rollout = result["events"].as_array().unwrap().iter().find(|it| it["target"] == "app").unwrap();
    let cure = &rollout["cures"][0];
    assert_eq!((&cure["cure"], &cure["helps"]), (&"time to finish before an instance stops".into(), &true.into()));
    // The scenario of the row has the file's objective.
    let ran = place.run(&["run", "out/services/s/impact/rollout-app.toml", "--no-files"]).exits(code::VIOLATED);
    assert!(ran.out.contains("FAIL    rollout  "), "{}", ran.out);
}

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
#[ignore = "long"]
fn more_deliveries_cure_dead_letters() {
    let out = Place::with(&[("s.toml", MAIL)]).run(&["impact", "s.toml", "--no-files"]).out;
    assert!(out.contains("✓ more deliveries: nothing lost"), "{out}");
}

#[test]
#[ignore = "long"]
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
