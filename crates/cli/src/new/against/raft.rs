use faultlab::against::raft::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut leaders = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for server in world.servers().iter().filter(|server| server.is_leader) {
            let first = leaders.entry(server.term).or_insert(server.id);
            ensure!(*first == server.id, "{} and {} both lead term {}", world.name(*first), server.name, server.term);
        }
        Ok(())
    };
    Test::of(&Raft).scenario(scenario).always("one-leader-a-term", "A term has at most one leader", holds)
}

#[test]
fn one_leader_a_term() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'double-vote'").must_break("one-leader-a-term");
}
