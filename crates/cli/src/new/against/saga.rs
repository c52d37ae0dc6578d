use faultlab::against::saga::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut charged = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for step in world.new_steps().iter().filter(|step| step.is_charge()) {
            charged.insert(step.saga, step.action != Action::Compensate);
        }
        for Ended { saga, is_done, .. } in world.newly_ended() {
            ensure!(is_done || charged.get(&saga) != Some(&true), "{saga} has failed, and its charge stays");
        }
        Ok(())
    };
    Test::of(&Saga).scenario(scenario).always("charges-are-refunded", "A failed saga refunds its charge", holds)
}

#[test]
fn charges_are_refunded() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'unknown-is-failure'").must_break("charges-are-refunded");
}
