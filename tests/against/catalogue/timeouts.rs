use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '10s'
    config.services = { shop = { workers = 30, calls = ['reviews'] }, reviews = {} }
    workload.pace.rate = '50/s'
    fault = [{ at = '2s', for = '3s', pause = 'reviews' }]";

#[test]
fn a_worker_is_free() {
    let holds = |world: &World<Msg>| {
        for instance in world.instances("shop") {
            ensure!(instance.busy < instance.workers, "all workers of {} are busy", instance.name);
        }
        Ok(())
    };
    let claim = "The shop always has a free worker";
    let test = Test::of(&Services).always("a-worker-is-free", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.calls.timeout = '100ms'").seeds(20).check();
    with("config.calls.timeout = '10s'").must_break("a-worker-is-free");
}
