use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '10s'
    config.services.prices = { instances = 3, workers = 2, time = '10ms' }
    fault = [{ at = '2s', for = '4s', slow = { who = 'prices-1', work = 20 } }]";

#[test]
fn no_long_queue() {
    let holds = |world: &World<Msg>| {
        for instance in world.instances("prices") {
            ensure!(instance.waiting <= 20, "{} requests wait at {}", instance.waiting, instance.name);
        }
        Ok(())
    };
    let claim = "At most 20 requests wait at an instance, also at a slow one";
    let test = Test::of(&Services).always("no-long-queue", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.calls.balancer = 'least'").seeds(20).check();
    with("config.calls.balancer = 'round-robin'").must_break("no-long-queue");
}
