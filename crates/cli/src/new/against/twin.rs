use faultlab::against::twin::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut reported = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for device in world.devices() {
            let now = device.reported_revision;
            let before = reported.insert((device.id, world.incarnation(world.id_of("shadow"))), now).flatten();
            ensure!(now.is_none() || now >= before, "the shadow of {} went from {before:?} to {now:?}", device.name);
        }
        Ok(())
    };
    Test::of(&Twin).scenario(scenario).always("reports-get-newer", "No report replaces a newer one", holds)
}

#[test]
fn reports_get_newer() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'arrival-order'").must_break("reports-get-newer");
}
