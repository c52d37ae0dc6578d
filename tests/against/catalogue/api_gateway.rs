use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '10s'
    config.services.gateway.blocking = false
    config.services.gateway.calls = ['orders']
    config.services.orders = { workers = 1, time = '10ms', queue = 1000 }
    workload.pace.rate = '30/s'
    fault = [{ at = '2s', for = '3s', surge = 10 }]";

#[test]
fn backend_is_shielded() {
    let holds = |world: &World<Msg>| {
        for instance in world.instances("orders") {
            ensure!(instance.waiting <= 60, "{} requests wait at {}", instance.waiting, instance.name);
        }
        Ok(())
    };
    let claim = "A flood at the gateway builds no queue behind it";
    let test = Test::of(&Services).always("backend-is-shielded", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.services.gateway.limit = '50/s'").seeds(20).check();
    with("").must_break("backend-is-shielded");
}
