use faultlab::against::tcc::*;

fn test(scenario: &str) -> Test {
    let mut reserved: Vec<DealId> = Vec::new();
    let holds = move |world: &World<Msg>| {
        let reservations = world.reservations();
        for transaction in reserved.iter().filter(|old| reservations.iter().all(|new| new.transaction != **old)) {
            ensure!(world.is_confirmed(*transaction).is_some(), "{transaction} is released and undecided");
        }
        reserved = reservations.iter().map(|reservation| reservation.transaction).collect();
        Ok(())
    };
    Test::of(&Tcc).scenario(scenario).always(
        "reserved-until-decided",
        "A reservation goes only after the decision",
        holds,
    )
}

#[test]
fn reserved_until_decided() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'call-before-durable'").must_break("reserved-until-decided");
}
