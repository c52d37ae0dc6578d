//! The pattern as scenario files run it.

use faultlab_check::{Judge, Verdict};
use faultlab_consensus::raft::workload::Load;
use faultlab_consensus::raft::{Client, Config, Raft, Server};
use faultlab_core::engine::{NodeId, Share, Span, Time};
use faultlab_core::sim::{Cluster, Setup, World, workload};
use faultlab_scenario::{AnyPattern, AnyScenario, Pattern, RunOptions};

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
fn fault_free_runs_elect_once_and_serve() {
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

/// The properties must accept every correct Raft. A server with `max_inflight = 1` has no room in its reorder buffer, so it follows as
/// in the paper. Only n1 has the settings that the monitors know, and its short timeout makes it the leader.
#[test]
fn followers_without_a_reorder_buffer_break_no_property() {
    let config = Config { nodes: 4, ..Config::default() };
    let plain = Config { max_inflight: 1, election_timeout: Span::from_secs(1).into(), ..config.clone() };
    let load = Load { clients: 8, ..Load::default() };
    let servers = || (0..config.nodes).map(NodeId);
    let mut cluster = Cluster::new();
    for id in servers() {
        cluster.server(format!("n{}", id.0 + 1), Server::new(servers(), if id.0 == 0 { &config } else { &plain }));
    }
    for number in 1..=load.clients {
        cluster.client(format!("c{number}"), Client::new(servers(), &config));
    }
    let mut setup = Setup::new(cluster, 1, Span::from_secs(5));
    let (workload, pace) = <Raft as Pattern>::load(&config, &load);
    setup.load = Some(workload::Load { workload, pace, from: Time::ZERO, until: Time::MAX });
    setup.network.loss = Share::from_ppm(20_000);
    let mut world = World::new(setup);
    let mut judge = Judge::new(Raft::monitors(&config, &load));
    while let Some(step) = world.step() {
        assert_eq!(judge.step(&world, step.remark), []);
    }
    assert_eq!(world.stats().note("appends_early"), 0);
    assert!(world.stats().ok > 100, "{:?}", world.stats());
}
