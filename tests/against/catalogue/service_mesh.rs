use faultlab::against::services::*;

const SYSTEM: &str = "
    config.services = { shop.calls = ['prices'], prices.errors = '80%' }
    config.calls.retries = 2
    workload = { pace.rate = '10/s', call.retries = 0 }
    expect.ignores = ['it-recovers']";

#[test]
fn three_attempts() {
    let holds = |world: &World<Msg>| {
        let requests: u64 = world.instances("prices").iter().map(|instance| instance.received).sum();
        let calls: u64 = world.instances("shop").iter().map(|instance| instance.received).sum();
        ensure!(requests <= 3 * calls, "{requests} requests for {calls} calls");
        Ok(())
    };
    let claim = "The application and its sidecar together ask at most three times";
    let test = Test::of(&Services).always("three-attempts", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.mesh = { place = 'sidecar', direct.retries = 0 }").seeds(20).check();
    with("config.mesh = { place = 'sidecar', direct.retries = 2 }").must_break("three-attempts");
}
