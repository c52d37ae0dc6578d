use faultlab::against::services::*;

const SYSTEM: &str = "
    config.services.reviews.errors = '90%'
    expect.ignores = ['it-recovers']";

#[test]
fn callers_back_off() {
    let holds = |world: &World<Msg>| {
        let failed: u64 = world.instances("reviews").iter().map(|instance| instance.failed).sum();
        ensure!(failed <= 200, "reviews has failed {failed} requests");
        Ok(())
    };
    let claim = "A service that fails nine requests in ten gets few of them";
    let test = Test::of(&Services).always("callers-back-off", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.calls.breaker = { failures = 5, cooldown = '2s' }").seeds(20).check();
    with("").must_break("callers-back-off");
}
