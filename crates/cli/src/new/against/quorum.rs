use faultlab::against::quorum::*;

fn test(scenario: &str) -> Test {
    let mut stored = Vec::new();
    let holds = move |world: &World<Msg>| {
        let replicas = world.replicas(Key(1));
        // A crash may take a write back.
        stored.retain(|&(server, start)| world.is_up(server) && world.incarnation(server) == start);
        for &(server, _) in &stored {
            ensure!(replicas.iter().any(|replica| replica.id == server), "{} has lost k1", world.name(server));
        }
        stored = replicas.iter().map(|replica| (replica.id, world.incarnation(replica.id))).collect();
        Ok(())
    };
    let claim = "A replica that has stored k1 keeps a value or a tombstone";
    Test::of(&Quorum).scenario(scenario).always("deletions-leave-a-trace", claim, holds)
}

#[test]
fn deletions_leave_a_trace() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'no-tombstone'").must_break("deletions-leave-a-trace");
}
