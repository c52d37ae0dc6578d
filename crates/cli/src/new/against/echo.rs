use faultlab::against::echo::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let (executions, requests) = (world.executions(), world.requests());
        ensure!(executions <= requests, "{executions} executions for {requests} requests");
        Ok(())
    };
    Test::of(&Echo).scenario(scenario).always("executed-once", "No more executions than requests", holds)
}

#[test]
fn executed_once() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_weak_setting() {
    test("config.delivery = 'at-least-once'").must_break("executed-once");
}
