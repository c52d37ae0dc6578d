use faultlab::against::services::*;

const SYSTEM: &str = "
    config.services.pages.calls = ['database']
    config.services.pages.cache.ttl = '2s'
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
    let test = Test::of(&Services).always("no-stampede", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.services.pages.cache.one_flight = true").seeds(20).check();
    with("config.services.pages.cache.one_flight = false").must_break("no-stampede");
}
