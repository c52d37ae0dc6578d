use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '40s'
    config.services.shop = { instances = 2, workers = 1, time = '40ms', scale = { max = 3 } }
    workload.pace.rate = '68/s'
    expect.ignores = ['it-recovers']";

#[test]
fn within_budget() {
    let holds = |world: &World<Msg>| {
        let running = world.instances("shop").len();
        ensure!(running <= 3, "{running} instances run");
        Ok(())
    };
    let claim = "At most three instances run, whatever the load";
    let test = Test::of(&Services).scenario(SYSTEM).always("within-budget", claim, holds).as_written();
    test.clone().seeds(20).check();
    test.scenario("config.bug = 'ignores-the-maximum'").must_break("within-budget");
}
