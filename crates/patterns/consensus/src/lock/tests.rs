//! Rules that are tried on copies of nodes, with the lock as the subject.

use faultlab_check::{Fork, Lookahead, Property, Ruling};
use faultlab_consensus::lock::Lock;
use faultlab_consensus::lock::message::{LOCK, Msg, STORAGE, Timer};
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_search::testing::Test;
use faultlab_search::testing::conversations::Conversations;

const RULE: Property = Property::always("rule", "The rule of a test holds", "It shows what a fork does.");

fn with(rule: fn(Fork<Msg>, NodeId) -> Ruling) -> Test {
    Test::of(&Lock).also(move || Lookahead::new(vec![RULE], rule)).seeds(20)
}

#[test]
fn a_rule_that_a_node_would_break_fails_the_test() {
    with(|mut fork, node| {
        let answers = fork.send(node, STORAGE, Msg::Release(1)).to(node).is_some();
        fork.demand(answers, &RULE, STORAGE, "not answer a release")
    })
    .must_break("rule");
}

/// If the write reached the run, `no-addition-is-lost` would break.
#[test]
fn a_copy_changes_and_the_run_and_other_forks_do_not() {
    with(|mut fork, node| {
        let (other, before) = (fork.clone(), fork.disk(STORAGE).number);
        let writes = fork.send(node, STORAGE, Msg::Write(u64::MAX, before + 7)).writes();
        let numbers = [fork.disk(STORAGE), other.disk(STORAGE), fork.world().node(STORAGE).disk()].map(|it| it.number);
        fork.demand(writes && numbers == [before + 7, before, before], &RULE, STORAGE, "share its disk")
    })
    .check();
}

#[test]
fn a_restart_keeps_the_disk_and_forgets_the_memory() {
    with(|mut fork, node| {
        let acquire = Msg::Acquire(faultlab_core::actor::OpId(u64::MAX), LocalTime::default());
        // The first timer ends a lease, and the second the delay after it.
        for _ in 0..2 {
            fork.fire(LOCK, Timer::Expire);
        }
        let grants = fork.send(node, LOCK, acquire.clone()).to(node).is_some();
        let waits = fork.restart(LOCK).armed(Timer::Expire).is_some();
        let renews = !fork.send(node, LOCK, acquire).is_empty();
        fork.demand(grants && waits && !renews, &RULE, LOCK, "remember its holder, or forget that it had one")
    })
    .check();
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Lock, "src/lock/conversations").check();
}
