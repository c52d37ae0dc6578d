//! What scenarios say of nodes, disks and clocks: mistakes are found at their line, with the range or a way out, and the
//! scenarios that teach these faults show what they claim whatever the seed.

use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_core::engine::trace::{Delivery, Record, RecordKind};
use faultlab_scenario as scenario;
use faultlab_scenario::RunOptions;
use std::path::Path;

const HEAD: &str = "title = \"t\"\npattern = \"echo\"\nduration = \"10s\"\n";

/// The first mistake in a scenario that goes on with `rest`, from line 4 on.
fn mistake(rest: &str) -> String {
    let text = format!("{HEAD}{rest}");
    match scenario::load(patterns::ALL, "s", &text) {
        Ok(_) => "none".into(),
        Err(error) => error.to_string(),
    }
}

fn fault(rest: &str) -> String {
    mistake(&format!("[[fault]]\nat = \"1s\"\nfor = \"1s\"\n{rest}\n"))
}

#[test]
fn what_is_right_is_taken() {
    let right = [
        "crash = \"server\"\nwipe = true\nrestart_delay = \"0s..2s\"",
        "slow = { who = \"server\", disk = 5 }",
        "slow = { who = \"server\", work = 10 }\n[nodes]\nwork = \"20us\"",
        "stall = { role = \"server\" }",
        "lying_sync = \"server\"",
        "disk_full = \"server\"",
        "disk_error = \"all\"",
        "clock_step = { who = \"c1\", by = \"-2s\" }",
        "clock_drift = { who = \"c?\", by = \"-10%\" }",
        "pause = \"server\"\n[disk]\nlying_sync = \"server\"\non_crash = \"torn\"\nbarrier = false",
        "pause = \"server\"\n[[clock]]\nnode = [\"c1\", \"server\"]\noffset = \"-50ms\"\ndrift = \"-200ppm\"",
    ];
    for rest in right {
        assert_eq!(fault(rest), "none", "{rest}");
    }
}

#[test]
fn mistakes_in_faults_are_found_at_their_line() {
    let wrong = [
        "",
        "slow = { who = \"server\", disk = 5 }\nstall = \"server\"",
        "slow = { who = \"server\" }",
        "slow = { who = \"server\", disk = 0 }",
        "slow = { who = \"server\", work = 10 }",
        "slow = { disk = 5 }",
        "slow = { who = \"sever\", disk = 5 }",
        "stall = \"server\"\n[disk]\nsync = \"0s\"",
        "disk_full = { role = \"leader\" }",
        "pause = \"server\"\nwipe = true",
        "pause = \"server\"\nrestart_delay = \"1s\"",
        "crash = \"server\"\nrestart_delay = \"2s..1s\"",
        "clock_step = { who = \"c1\", by = \"0s\" }",
        "clock_step = { who = \"c1\", by = \"-9000h\" }",
        "clock_step = { who = \"c1\" }",
        "clock_drift = { who = \"c1\", by = \"-60%\" }",
        "clock_drift = { who = \"c1\", by = \"200\" }",
    ];
    let said: Vec<String> = wrong.iter().map(|rest| fault(rest)).collect();
    insta::assert_snapshot!(said.join("\n"));
}

#[test]
fn mistakes_in_settings_are_found_at_their_line() {
    let wrong = [
        "[nodes]\nwork = \"11s\"",
        "[nodes]\nworks = \"1s\"",
        "[disk]\non_crash = \"burn\"",
        "[disk]\nsync = \"0s\"\non_crash = \"torn\"",
        "[disk]\nsync = \"0s\"\nbarrier = false",
        "[disk]\nlying_sync = \"n9\"",
        "[disk]\nlying_sync = \"random\"",
        "[[clock]]\nnode = \"c1\"",
        "[[clock]]\nnode = \"c9\"\noffset = \"1s\"",
        "[[clock]]\nnode = { role = \"server\" }\noffset = \"1s\"",
        "[[clock]]\nnode = \"c1\"\noffset = \"50\"",
        "[[clock]]\nnode = \"c1\"\ndrift = \"101%\"",
        "[[fault]]\nat = \"1s\"\ncrash = \"server\"\nrestart_delay = \"1s\"",
    ];
    let said: Vec<String> = wrong.iter().map(|rest| mistake(rest)).collect();
    insta::assert_snapshot!(said.join("\n"));
}

/// Each scenario teaches one thing, and not by the luck of its seed.
#[test]
#[ignore = "long"]
fn the_lessons_hold_for_other_seeds() {
    let lessons = [
        "echo/clock_set_back",
        "echo/full_disk_stops_the_server",
        "echo/overloaded_inbox",
        "echo/torn_log_tail",
        "raft/clocks_that_disagree",
        "raft/leader_with_a_slow_clock",
        "raft/leader_on_a_slow_disk",
        "raft/lying_disks_lose_acknowledged_writes",
        "raft/staggered_restart",
        "raft/sync_off_forgets_votes",
        "raft/wiped_disk_breaks_the_promise",
    ];
    for lesson in lessons {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("scenarios/{lesson}.toml"));
        let text = std::fs::read_to_string(path).unwrap();
        let scenario = scenario::load(patterns::ALL, lesson, &text).unwrap();
        for seed in 1..=5 {
            let report = scenario.run(&RunOptions { seed: Some(seed), trace: false });
            let broken: Vec<_> = report.violations().collect();
            assert_eq!(report.verdict, Verdict::Pass, "{lesson} {seed}: {broken:?} {:?}", report.expectations);
        }
    }
}

/// A run of two-phase commit with this fault, and its trace.
fn traced(fault: &str) -> faultlab_scenario::RunReport {
    let text = format!(
        "title = \"t\"\npattern = \"two_phase_commit\"\nduration = \"5s\"\n[network]\nlatency = \"1ms..8ms\"\n[[fault]]\n{fault}"
    );
    let scenario = scenario::load(patterns::ALL, "s", &text).unwrap_or_else(|error| panic!("{error}"));
    scenario.run(&RunOptions { trace: true, ..RunOptions::default() })
}

#[test]
fn a_fault_begins_right_after_the_moment_that_it_waits_for() {
    let report = traced(
        "at = \"1s\"\nfor = \"100ms\"\nupon = { received = \"vote\", on = \"coordinator\", nth = 3 }\ncrash = \"there\"",
    );
    let trace = report.trace.unwrap();
    let waits = |record: &Record| record.time.as_nanos() >= 1_000_000_000;
    let votes = trace.records.iter().filter(|record| match record.what {
        RecordKind::Deliver { kind: "vote", .. } => waits(record),
        _ => false,
    });
    let third = votes.take(3).last().unwrap();
    let crash = trace.records.iter().find(|record| matches!(record.what, RecordKind::Crash { .. })).unwrap();
    assert_eq!((crash.time, crash.node), (third.time, third.node));
    assert_eq!(report.struck, [vec![vec!["coordinator".to_owned()]]]);
    assert_eq!(report.verdict, Verdict::Pass);
}

#[test]
fn a_moment_that_never_comes_leaves_the_verdict_open() {
    let report = traced("at = \"1s\"\nupon = { sent = \"vote\", on = \"coordinator\" }\npause = \"all\"");
    assert_eq!((report.faults[0].begun, report.faults[0].struck_nobody), (1, 1));
    assert_eq!(report.verdict, Verdict::Unknown);
}

#[test]
fn a_copy_comes_as_late_as_the_fault_says() {
    let report = traced("at = \"1s\"\nlate_copy = { kind = \"prepare\", nth = 2, by = \"2s\" }");
    let late = report.trace.unwrap().records.into_iter().filter_map(|record| match record.what {
        RecordKind::Send { passage: Delivery::Duplicated { at, again }, .. } => {
            Some(again.since(at).as_nanos() / 1_000_000)
        }
        _ => None,
    });
    let late: Vec<u64> = late.collect();
    assert!(!late.is_empty() && late.iter().all(|late| (2_001..=2_008).contains(late)), "{late:?}");
}

#[test]
fn mistakes_in_moments_are_found_at_their_line() {
    let wrong = [
        "crash = \"there\"",
        "crash = \"there\"\nupon = {}",
        "crash = \"there\"\nupon = { received = \"request\", write = true }",
        "crash = \"there\"\nupon = { received = \"reqest\" }",
        "crash = \"there\"\nupon = { received = \"request\", on = \"sever\" }",
        "crash = \"there\"\nupon = { received = \"request\", nth = 0 }",
        "crash = \"there\"\nupon = { received = \"request\", within = \"0s\" }",
        "crash = \"server\"\nupon = { received = \"request\", on = \"there\" }",
        "late_copy = { kind = \"request\", by = \"0s\" }",
    ];
    let said: Vec<String> = wrong.iter().map(|rest| fault(rest)).collect();
    insta::assert_snapshot!(said.join("\n"));
}
