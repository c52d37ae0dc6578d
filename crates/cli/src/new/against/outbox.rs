use faultlab::against::outbox::*;

fn test(scenario: &str) -> Test {
    let mut at_first = None;
    let holds = move |world: &World<Msg>| {
        let money: i64 = world.balances().iter().map(Balance::money).sum();
        let first = *at_first.get_or_insert(money);
        ensure!(money <= first, "the banks have {money}, and began with {first}");
        Ok(())
    };
    Test::of(&Outbox).scenario(scenario).always(
        "no-money-is-made",
        "The banks never have more money than at first",
        holds,
    )
}

#[test]
fn no_money_is_made() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'no-inbox'").must_break("no-money-is-made");
}
