use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '20s'
    config.services.shop = { instances = 4, startup = '1s', release.at = '2s' }";

#[test]
fn capacity_stays() {
    let holds = |world: &World<Msg>| {
        let ready = world.instances("shop").iter().filter(|instance| instance.phase == "ready").count();
        ensure!(ready >= 3 || world.now() == Time::ZERO, "only {ready} instances are ready");
        Ok(())
    };
    let claim = "Three of four instances are ready throughout a release";
    let test = Test::of(&Services).always("capacity-stays", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("").seeds(20).check();
    with("config.bug = 'stops-too-many'").must_break("capacity-stays");
}
