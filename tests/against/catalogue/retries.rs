use faultlab::against::services::*;

const SYSTEM: &str = "
    config.services.prices.errors = '60%'
    config.calls.retries = 3";

#[test]
fn retries_add_little() {
    let holds = |world: &World<Msg>| {
        let requests: u64 = world.instances("prices").iter().map(|instance| instance.received).sum();
        let operations = world.stats().invoked;
        ensure!(requests <= operations * 3 / 2 + 150, "{requests} requests for {operations} operations");
        Ok(())
    };
    let claim = "Retries add at most half to the load, after the first 150";
    let test = Test::of(&Services).always("retries-add-little", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.calls.budget = '20%'").seeds(20).check();
    with("").must_break("retries-add-little");
}
