use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '10s'
    config.services.report = { instances = 0, startup = '4s', scale = { profile = 'knative', min = 0, max = 5 } }
    workload.pace.rate = '2/s'";

#[test]
fn cold_starts_fit() {
    let holds = |world: &World<Msg>| {
        let failed = world.stats().failed + world.stats().unknown;
        ensure!(failed == 0, "a request has failed during a cold start");
        Ok(())
    };
    let claim = "No request fails while the first instance starts";
    let test = Test::of(&Services).always("cold-starts-fit", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.calls.timeout = '10s'").seeds(20).check();
    with("config.calls.timeout = '1s'").must_break("cold-starts-fit");
}
