use faultlab::against::configuration::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        for instance in world.instances() {
            ensure!(instance.quality != Some(Quality::Malformed), "{} runs with {:?}", instance.name, instance.version);
        }
        Ok(())
    };
    Test::of(&Configuration).scenario(scenario).always(
        "only-readable-settings",
        "No instance runs with settings that cannot be read",
        holds,
    )
}

#[test]
fn only_readable_settings() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'saves-unread'").must_break("only-readable-settings");
}
