use faultlab::against::federated::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let model = world.model();
        ensure!(model.norm < 100.0, "model {} has the norm {:.0}", model.version, model.norm);
        Ok(())
    };
    Test::of(&Federated)
        .scenario(scenario)
        .always("weights-stay-small", "The norm of the model stays below 100", holds)
        .as_written()
}

#[test]
fn weights_stay_small() {
    test("config = { liars = 2, lie = -1000.0, rule = 'median' }").seeds(50).check();
}

#[test]
fn the_property_notices_a_weak_setting() {
    test("config = { liars = 2, lie = -1000.0, rule = 'mean' }").must_break("weights-stay-small");
}
