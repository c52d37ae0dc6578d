use faultlab::against::services::*;

const SYSTEM: &str = "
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
    let test = Test::of(&Services).scenario(SYSTEM).always("a-worker-is-free", claim, holds).as_written();
    test.clone().scenario("config.calls.timeout = '100ms'").seeds(20).check();
    test.scenario("config.calls.timeout = '10s'").must_break("a-worker-is-free");
}
