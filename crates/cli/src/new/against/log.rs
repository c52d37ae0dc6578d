use faultlab::against::log::*;
use std::collections::BTreeMap;

fn test(scenario: &str) -> Test {
    let mut committed = BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for replica in world.replicas().iter().filter(|replica| replica.is_leader) {
            let (epoch, offset) = *committed.entry(replica.partition).or_insert((0, 0));
            if replica.epoch >= epoch {
                ensure!(replica.end_offset >= offset, "{} ends before offset {offset}", replica.name);
                committed.insert(replica.partition, (replica.epoch, offset.max(replica.high_watermark)));
            }
        }
        Ok(())
    };
    Test::of(&Log).scenario(scenario).always("committed-stays", "A new leader has all committed records", holds)
}

#[test]
fn committed_stays() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_weak_setting() {
    test("config.unclean_election = true").must_break("committed-stays");
}
