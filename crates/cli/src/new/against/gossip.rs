use faultlab::against::gossip::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        for member in world.members() {
            ensure!(member.dead.is_empty(), "{} takes {} for dead", member.name, member.dead.join(" and "));
        }
        Ok(())
    };
    Test::of(&Gossip)
        .scenario(scenario)
        .always("nobody-is-buried-alive", "No member takes a running one for dead", holds)
        .as_written()
}

#[test]
fn nobody_is_buried_alive() {
    test("network.loss = '5%'").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("network.loss = '5%'\nconfig.bug = 'no-suspicion'").must_break("nobody-is-buried-alive");
}
