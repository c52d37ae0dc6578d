use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '10s'
    config.services.shop.workers = 30
    config.services.reviews = {}
    fault = [{ at = '2s', for = '3s', pause = 'reviews' }]";

#[test]
fn a_worker_is_free() {
    let holds = |world: &World<Msg>| {
        for instance in world.instances("shop") {
            ensure!(instance.busy < instance.workers, "all workers of {} are busy", instance.name);
        }
        Ok(())
    };
    let claim = "Slow reviews never take all workers of the shop";
    let test = Test::of(&Services).always("a-worker-is-free", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.services.shop.calls = [{ to = 'reviews', at_once = 10 }]").seeds(20).check();
    with("config.services.shop.calls = ['reviews']").must_break("a-worker-is-free");
}
