use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '20s'
    [config.services.shop]
    instances = 4
    startup = '1s'
    errors = '20%'
    healing.runbooks.ill = { when = 'errors > 1%', every = '1s' }";

#[test]
fn repairs_go_slowly() {
    let holds = |world: &World<Msg>| {
        let ready = world.instances("shop").iter().filter(|instance| instance.phase == "ready").count();
        ensure!(ready >= 3 || world.now() == Time::ZERO, "only {ready} instances are ready");
        Ok(())
    };
    let claim = "A runbook takes out at most one of four instances at a time";
    let test = Test::of(&Services).always("repairs-go-slowly", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("healing.limit = { most = 1, per = '10s' }").seeds(20).check();
    with("healing.limit = { most = 4, per = '10s' }").must_break("repairs-go-slowly");
}
