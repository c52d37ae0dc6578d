use faultlab::against::shards::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut versions = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for server in world.servers() {
            let before = versions.insert((server.id, world.incarnation(server.id)), server.map_version).unwrap_or(0);
            ensure!(server.map_version >= before, "{} went from map {before} to {}", server.name, server.map_version);
        }
        Ok(())
    };
    Test::of(&Shards).scenario(scenario).always("maps-get-newer", "A server never goes back to an older map", holds)
}

#[test]
fn maps_get_newer() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'last-map-wins'").must_break("maps-get-newer");
}
