use faultlab::against::quorum::*;

fn test(scenario: &str) -> Test {
    let mut stored: Vec<(NodeId, u32)> = Vec::new();
    let holds = move |world: &World<Msg>| {
        let replicas = world.replicas(Key(1));
        for (server, start) in
            stored.iter().filter(|(server, start)| world.is_up(*server) && world.incarnation(*server) == *start)
        {
            ensure!(
                replicas.iter().any(|replica| replica.id == *server),
                "{} has lost k1 in start {start}",
                world.name(*server)
            );
        }
        stored = replicas.iter().map(|replica| (replica.id, world.incarnation(replica.id))).collect();
        Ok(())
    };
    Test::of(&Quorum).scenario(scenario).always(
        "deletions-leave-a-trace",
        "A replica that has stored k1 keeps a value or a tombstone",
        holds,
    )
}

#[test]
fn deletions_leave_a_trace() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'no-tombstone'").must_break("deletions-leave-a-trace");
}
