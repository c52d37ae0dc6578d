use faultlab::against::two_phase_commit::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut outcomes = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for branch in world.branches().iter().filter(|branch| !branch.state.in_doubt()) {
            let first = outcomes.entry(branch.transaction).or_insert(branch.state);
            ensure!(*first == branch.state, "{} is {first:?}, but not at {}", branch.transaction, branch.party);
        }
        Ok(())
    };
    Test::of(&TwoPhaseCommit).scenario(scenario).always(
        "all-or-none",
        "No transaction is committed here and aborted there",
        holds,
    )
}

#[test]
fn all_or_none() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'peer-guesses'").must_break("all-or-none");
}
