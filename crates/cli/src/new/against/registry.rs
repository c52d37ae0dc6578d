use faultlab::against::registry::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut last_seen = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        last_seen.extend(world.instances().iter().map(|instance| (instance.id, world.now())));
        for client in world.clients() {
            for listed in client.instances {
                let down = world.now().since(last_seen[&listed.id]);
                ensure!(down < Span::from_secs(15), "{} lists {} after {down}", client.name, listed.name);
            }
        }
        Ok(())
    };
    Test::of(&Registry)
        .scenario(scenario)
        .always("the-dead-are-dropped", "No client lists an instance that has been down for 15 s", holds)
        .as_written()
}

#[test]
fn the_dead_are_dropped() {
    test("duration = '25s'\nfault = [{ at = '5s', crash = 'i1' }]").seeds(50).check();
}

#[test]
fn the_property_notices_a_long_lease() {
    test("duration = '25s'\nfault = [{ at = '5s', crash = 'i1' }]\nconfig.lease = '30s'")
        .must_break("the-dead-are-dropped");
}
