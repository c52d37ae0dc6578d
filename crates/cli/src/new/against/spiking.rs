use faultlab::against::spiking::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let cores = world.cores();
        let slowest = cores.iter().map(|core| core.step).min().unwrap_or(0);
        for core in cores {
            ensure!(core.step <= slowest + 20, "{} is at step {}, and another at {slowest}", core.name, core.step);
        }
        Ok(())
    };
    Test::of(&Spiking)
        .scenario(scenario)
        .always("cores-keep-together", "No core is more than 20 steps ahead of another", holds)
        .as_written()
}

#[test]
fn cores_keep_together() {
    test("duration = '1s'\nfault = [{ at = '200ms', for = '300ms', pause = 'core-1' }]").seeds(50).check();
}

#[test]
fn the_property_notices_a_weak_setting() {
    test("duration = '1s'\nfault = [{ at = '200ms', for = '300ms', pause = 'core-1' }]\nconfig.sync = 'free'")
        .must_break("cores-keep-together");
}
