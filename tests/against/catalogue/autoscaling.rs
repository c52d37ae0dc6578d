use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '60s'
    workload.pace.rate = '68/s'
    expect.ignores = ['it-recovers']
    [config.services.shop]
    instances = 2
    scale.every = '5s'
    workers = 1
    time = '40ms'";

#[test]
fn within_budget() {
    let holds = |world: &World<Msg>| {
        let running = world.instances("shop").len();
        ensure!(running <= 3, "{running} instances run");
        Ok(())
    };
    let claim = "At most three instances run, whatever the load";
    let test = Test::of(&Services).always("within-budget", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("scale.max = 3").seeds(20).check();
    with("scale.max = 10").must_break("within-budget");
}
