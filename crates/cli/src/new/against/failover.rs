use faultlab::against::failover::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut primaries = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for server in world.servers().iter().filter(|server| server.is_primary) {
            let first = primaries.entry(server.epoch).or_insert(server.id);
            ensure!(*first == server.id, "{} and {} share epoch {}", world.name(*first), server.name, server.epoch);
        }
        Ok(())
    };
    Test::of(&Failover).scenario(scenario).always("one-primary-an-epoch", "A failover promotes only one server", holds)
}

#[test]
fn one_primary_an_epoch() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'votes-twice'").must_break("one-primary-an-epoch");
}
