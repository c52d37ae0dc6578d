use faultlab::against::services::*;

const SYSTEM: &str = "
    config.services.search.instances = 2
    workload.pace.rate = '200/s'
    expect.ignores = ['it-recovers']";

#[test]
fn the_rate_is_kept() {
    let holds = |world: &World<Msg>| {
        let served: u64 = world.instances("search").iter().map(|instance| instance.succeeded).sum();
        let seconds = world.now().as_nanos().div_ceil(1_000_000_000);
        ensure!(served <= 50 * seconds + 50, "{served} requests were served in {seconds} s");
        Ok(())
    };
    let claim = "All instances together serve at most 50 requests a second, and a burst";
    let test = Test::of(&Services).always("the-rate-is-kept", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.services.search.limit = '25/s'").seeds(20).check();
    with("config.services.search.limit = '50/s'").must_break("the-rate-is-kept");
}
