use faultlab::against::bft::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut chain = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for validator in world.validators() {
            for (height, block) in validator.blocks.into_iter().enumerate() {
                let first = *chain.entry(height).or_insert(block);
                ensure!(first == block, "{} has committed block {block} in place of {first}", validator.name);
            }
        }
        Ok(())
    };
    Test::of(&Bft).scenario(scenario).always("one-chain", "All validators commit the same blocks", holds)
}

#[test]
fn one_chain() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'small-quorum'").must_break("one-chain");
}
