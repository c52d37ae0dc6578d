//! The tests of `book/src/guides/test_a_pattern.md`, but for those that `new --against` writes.

use faultlab::against::raft::*;
use proptest::prelude::*;

#[test]
fn a_leader_is_replaced() {
    Test::of(&Raft)
        .scenario("duration = '10s'")
        .drive(|world: &mut World<Msg>| {
            assert!(world.run_until(|world| world.leader().is_some_and(|leader| leader.commit_index >= 5)));
            let (first, committed) = world.leader().map(|leader| (leader.id, leader.commit_index)).unwrap();
            world.crash(first);
            assert!(world.run_until(|world| world.leader().is_some()), "no new leader was elected");
            assert!(world.leader().unwrap().last_index >= committed, "the new leader lacks committed entries");
        })
        .seeds(50)
        .check();
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(20))]

    #[test]
    fn a_leader_is_elected_in_clusters_of_any_size(nodes in 1..=7, heartbeat in 10..=50) {
        Test::of(&Raft)
            .scenario(&format!("duration = '3s'\nconfig = {{ nodes = {nodes}, heartbeat = '{heartbeat}ms' }}"))
            .sometimes("a-leader", "Some server leads", |world: &World<Msg>| world.leader().is_some())
            .as_written()
            .seeds(5)
            .run()?;
    }
}

#[test]
fn the_story_of_a_double_vote() {
    let broken = Test::of(&Raft).scenario("config = { nodes = 3, bug = 'double-vote' }").must_break("election-safety");
    insta::assert_snapshot!(broken.card);
}
