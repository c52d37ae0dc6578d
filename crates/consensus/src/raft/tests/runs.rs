//! The pattern as scenario files run it.

use faultlab_check::Verdict;
use faultlab_consensus::raft::Raft;
use faultlab_scenario::{AnyPattern, AnyScenario, RunOptions};

fn scenario(text: &str) -> Box<dyn AnyScenario> {
    let head = "title = \"A test\"\npattern = \"raft\"\nduration = \"10s\"\n";
    Raft.load("test.toml", &format!("{head}{text}")).unwrap_or_else(|error| panic!("{error:?}"))
}

#[test]
fn a_leader_cut_off_loses_no_acknowledged_write() {
    let scenario = scenario(
        r#"
        [config]
        nodes = 5
        election_timeout = "150ms..300ms"
        [workload]
        clients = 3
        mix = { read = 7, write = 3 }
        [[fault]]
        at = "2s"
        for = "2s"
        partition = [["n1", "n2"], ["n3", "n4", "n5"]]
        [[fault]]
        at = "5s"
        crash = { role = "leader" }
        for = "1s"
        [expect]
        elections = "<= 5"
        "#,
    );
    for seed in 0..20 {
        let report = scenario.run(&RunOptions { seed: Some(seed), trace: false });
        assert_eq!(report.verdict, Verdict::Pass, "seed {seed}: {report:?}");
        assert!(report.stats.ok > 100, "seed {seed}");
    }
}

#[test]
fn local_reads_are_shown_to_be_stale() {
    let scenario = scenario(
        r#"
        [config]
        reads = "local"
        [expect]
        violates = ["reads-are-fresh", "linearizable"]
        "#,
    );
    assert_eq!(scenario.run(&RunOptions::default()).verdict, Verdict::Pass);
}

#[test]
fn calm_runs_elect_once_and_serve() {
    let text = "[expect]\nelections = \"= 1\"\noperations_ok = \"> 0\"\n";
    for nodes in [1, 5] {
        let scenario = scenario(&format!("[config]\nnodes = {nodes}\n{text}"));
        for seed in 0..20 {
            let report = scenario.run(&RunOptions { seed: Some(seed), trace: false });
            assert_eq!(report.verdict, Verdict::Pass, "{nodes} nodes, seed {seed}: {:?}", report.expectations);
        }
    }
}

/// Observers replay the log, of which servers replace and cut off parts, and in which commands are twice. They must neither miscount
/// nor take a copy for a second command.
#[test]
fn observers_follow_a_log_that_is_cut_at_both_ends() {
    let scenario = scenario(
        r#"
        [config]
        nodes = 5
        snapshot_after = 20
        snapshot_keep = 5
        request_timeout = "30ms"
        [workload]
        clients = 4
        [network]
        loss = "10%"
        [[fault]]
        at = "1s"
        every = "1s"
        for = "500ms"
        partition = [{ role = "leader" }, "rest"]
        [expect]
        snapshots_taken = "> 0"
        log_truncations = "> 0"
        duplicates_answered = "> 0"
        "#,
    );
    for seed in 0..5 {
        let report = scenario.run(&RunOptions { seed: Some(seed), trace: false });
        assert_eq!(report.verdict, Verdict::Pass, "seed {seed}: {report:?}");
    }
}
