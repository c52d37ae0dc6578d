use faultlab::against::services::*;

const SYSTEM: &str = "
    config.services.pages = { workers = 100, cache.ttl = '2s', calls = ['database'] }
    config.services.database.time = '200ms'
    workload.keys = 1";

#[test]
fn no_stampede() {
    let holds = |world: &World<Msg>| {
        for instance in world.instances("database") {
            ensure!(instance.busy <= 1, "the database computes the page {} times at once", instance.busy);
        }
        Ok(())
    };
    let claim = "The database computes an expired page once";
    let test = Test::of(&Services).scenario(SYSTEM).always("no-stampede", claim, holds).as_written();
    test.clone().scenario("config.services.pages.cache.one_flight = true").seeds(20).check();
    test.scenario("config.services.pages.cache.one_flight = false").must_break("no-stampede");
}
