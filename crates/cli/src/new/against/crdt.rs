use faultlab::against::crdt::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let replicas = world.replicas();
        for pair in replicas.windows(2).filter(|pair| pair[0].has_seen_the_same_as(&pair[1])) {
            let [one, other] = [&pair[0], &pair[1]].map(|replica| replica.document.read(Op::Count));
            ensure!(one == other, "{} has {one:?}, and {} has {other:?}", pair[0].name, pair[1].name);
        }
        Ok(())
    };
    Test::of(&Crdt).scenario(scenario).always("counts-agree", "Replicas that have the same updates count alike", holds)
}

#[test]
fn counts_agree() {
    test("config.data = 'counter'").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config = { data = 'counter', bug = 'applied-twice' }").must_break("counts-agree");
}
