use faultlab::against::services::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        for instance in world.instances("search") {
            ensure!(instance.waiting <= 50, "{} requests wait at {}", instance.waiting, instance.name);
        }
        Ok(())
    };
    Test::of(&Services).scenario(scenario).always("short-waits", "At most 50 requests wait at an instance", holds)
}

#[test]
fn short_waits() {
    test("workload.pace.rate = '150/s'\nconfig.services.search = { time = '100ms', queue = 20 }").seeds(50).check();
}

#[test]
fn the_property_notices_a_long_queue() {
    test("workload.pace.rate = '150/s'\nconfig.services.search = { time = '100ms', queue = 1000 }")
        .must_break("short-waits");
}
