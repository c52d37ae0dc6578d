//! Locks and job queues of programs, and the scenarios of real servers that the command contains.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::{FIXTURES, PYTHON, says};
use super::support::Place;
use super::support::code::{BAD_INPUT, PASSED, UNKNOWN, VIOLATED};

/// A folder with a scenario of the test node in `s.toml`.
fn place(kind: &str, flaw: &str, more: &str) -> Place {
    let text = format!(
        "title = 'T'\npattern = 'process'\nduration = '4s'\nconfig.nodes = 1
config.command = ['{}', '-S', '{FIXTURES}/locks_and_jobs.py', '{flaw}']\nworkload.kind = '{kind}'\nworkload.clients = 3
workload.pace.rate = '60/s'\nworkload.until = '2s'\nworkload.finish = '1s'\nworkload.timeout = '100ms'\n{more}",
        *PYTHON
    );
    Place::with(&[("s.toml", &text)])
}

#[test]
#[ignore = "needs Python 3"]
fn a_right_lock_or_queue_passes_and_the_judge_agrees_about_each_wrong_one() {
    let lease = "workload.lease = '80ms'";
    let pause = "fault = [{ at = '500ms', for = '500ms', pause = 'n0' }]";
    let both = format!("{lease}\n{pause}");
    for (kind, flaw, more, code, finding) in [
        ("lock", "none", &*both, PASSED, "with growing tokens"),
        ("lock", "no-token", pause, PASSED, "with no tokens"),
        ("lock", "anyone-releases", "", VIOLATED, "held twice:"),
        ("lock", "hasty", lease, VIOLATED, "its lease had not run out"),
        ("lock", "same-token", "", VIOLATED, "stale token:"),
        ("job-queue", "none", pause, PASSED, "no job was lost"),
        ("job-queue", "forgets", "", VIOLATED, "never came back"),
        ("job-queue", "invents", "", VIOLATED, "job 1 was enqueued"),
    ] {
        let place = place(kind, flaw, more);
        says(&place.run(&["run", "s.toml", "--no-page"]).exits(code), finding);
        says(&place.run(&["judge", "out/process/s/history.jsonl"]).exits(code), finding);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_lost_job_shrinks_to_two_operations() {
    let place = place("job-queue", "forgets", "");
    place.run(&["shrink", "s.toml"]);
    let shrunk = place.read("out/process/s/shrunk.toml");
    assert!(shrunk.contains("\"abandon\"") && shrunk.matches("ask =").count() == 2, "{shrunk}");
}

#[test]
#[ignore = "needs Python 3"]
fn an_unknown_verdict_has_its_reason() {
    let place = place("lock", "stuck", "");
    let reason = "locks-are-exclusive: the lock was granted only once";
    says(&place.run(&["run", "s.toml", "--no-files"]).exits(UNKNOWN), &format!("UNKNOWN: {reason}"));
    says(&place.run(&["run", "s.toml", "--no-files", "-q"]).exits(UNKNOWN), reason);
    says(&place.run(&["run", "s.toml", "s.toml", "--no-files"]).exits(UNKNOWN), reason);
    let compared = place.run(&["compare", "s.toml", "s.toml", "--same-faults", "--seeds", "2"]);
    says(&compared, &format!("B UNKNOWN s.toml ({reason}"));
    says(&compared, "B is unknown with seed");
}

#[test]
#[ignore = "needs Python 3"]
fn only_a_node_for_maelstrom_hears_of_maelstrom() {
    let listener = "import socket, time; s = socket.create_server(('', 1)); time.sleep(999)";
    for (kind, flaw, finding) in [("g-set", "none", "✗ sets-converge"), ("job-queue", "surplus", "surplus field")] {
        let place = place(kind, flaw, "");
        let direct = place.run(&["run", "s.toml", "--no-files"]).exits(VIOLATED);
        let server = format!("config.command = ['{}', '-c', \"{listener}\"]\nconfig.driver", *PYTHON);
        place.write("s.toml", place.read("s.toml").replace("config.command", &server));
        let driven = place.run(&["run", "s.toml", "--no-files"]).exits(VIOLATED);
        says(&driven, finding);
        assert_eq!(direct.out.contains("Maelstrom"), kind == "g-set", "{}", direct.out);
        assert!(!driven.out.contains("Maelstrom"), "{}", driven.out);
    }
}

#[test]
fn a_server_is_copied_with_its_driver_and_replaces_nothing() {
    let place = Place::new();
    for list in [["list", "process"], ["list", "--all"]] {
        says(&place.run(&list).exits(PASSED), "process/postgres");
    }
    says(&place.run(&["run", "process/etcd"]).exits(BAD_INPUT), "faultlab show process/etcd --out etcd.toml");
    place.run(&["show", "process/postgres", "--out", "driver.py"]).exits(BAD_INPUT);
    place.write("driver.py", "mine");
    says(&place.run(&["show", "process/postgres", "--out", "db.toml"]).exits(BAD_INPUT), "driver.py exists");
    assert_eq!(place.tree(), ["driver.py"]);
    for _ in 0..2 {
        place.run(&["show", "process/service#no-sync", "--out", "new/s.toml"]).exits(PASSED);
    }
    place.write("new/s.toml", place.read("new/s.toml") + "# mine\n");
    place.run(&["show", "process/redis", "--out", "new/s.toml"]).exits(BAD_INPUT);
    assert_eq!(place.tree(), ["driver.py", "new/", "new/s.toml", "new/service.py"]);
    let beside = place.run(&["show", "process/postgres", "--out", "db/s.toml"]).exits(PASSED);
    says(&beside, "and beside it postgres_driver.py, driver.py");
}

#[test]
#[ignore = "needs Redis"]
fn redis_is_a_lock_and_a_queue() {
    let place = Place::new();
    place.run(&["show", "process/redis_lock", "--out", "lock.toml"]).exits(PASSED);
    place.run(&["show", "process/redis_queue", "--out", "queue.toml"]).exits(PASSED);
    let ran = place.run(&["run", "lock.toml", "queue.toml", "--no-files"]);
    says(&ran.exits(PASSED), "4 passed (2 with an expected");
}
