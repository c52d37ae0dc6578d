use faultlab::against::trust::*;

const ROTATION: &str =
    "duration = '60h'\nworkload.pace.think = '5m..15m'\nconfig.root_lifetime = '80h'\nconfig.rotate_at = '40%'";

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let proxies = world.proxies();
        for (root, holder) in proxies.iter().filter_map(|proxy| Some((proxy.signed_by?, proxy.name))) {
            for proxy in proxies.iter().filter(|proxy| !proxy.trusts.is_empty()) {
                ensure!(proxy.trusts.contains(&root), "{} does not trust root {root} of {holder}", proxy.name);
            }
        }
        Ok(())
    };
    Test::of(&Trust)
        .scenario(scenario)
        .always("roots-are-trusted", "Each proxy trusts the root of every certificate in use", holds)
        .as_written()
}

#[test]
fn roots_are_trusted() {
    test(ROTATION).seeds(50).check();
}

#[test]
fn the_property_notices_a_weak_setting() {
    test(&format!("{ROTATION}\nconfig.rotation = 'replace'")).must_break("roots-are-trusted");
}
