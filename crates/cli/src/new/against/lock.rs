use faultlab::against::lock::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let names: Vec<&str> = world.holders().iter().map(|holder| holder.name).collect();
        ensure!(names.len() <= 1, "{} hold the lock", names.join(" and "));
        Ok(())
    };
    Test::of(&Lock).scenario(scenario).always("one-holder", "At most one client believes that it has the lock", holds)
}

#[test]
fn one_holder() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'lease-from-answer'").must_break("one-holder");
}
