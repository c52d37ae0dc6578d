use faultlab::against::quantum::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut hashes = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        if let Some(key) = world.new_key() {
            let first = *hashes.entry(key.block).or_insert(key.hash);
            ensure!(first == key.hash, "{} has accepted another key from block {}", key.end, key.block);
        }
        Ok(())
    };
    Test::of(&Quantum).scenario(scenario).always("equal-keys", "Alice and Bob accept the same key", holds)
}

#[test]
fn equal_keys() {
    test("config.mode = 'bb84'").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config = { mode = 'bb84', bug = 'no-confirmation' }").must_break("equal-keys");
}
