use faultlab::against::chain::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        let peers = world.peers();
        let lowest = peers.iter().map(|peer| peer.tip.height).min().unwrap_or(0);
        for peer in peers {
            ensure!(peer.tip.height <= lowest + 3, "{} is at {}, and another at {lowest}", peer.name, peer.tip.height);
        }
        Ok(())
    };
    Test::of(&Chain)
        .scenario(scenario)
        .always("shallow-forks", "No peer is more than three blocks ahead of another", holds)
        .as_written()
}

#[test]
fn shallow_forks() {
    test("duration = '6h'").seeds(50).check();
}

#[test]
fn the_property_notices_a_partition() {
    test("duration = '6h'\nfault = [{ at = '1h', for = '3h', partition = ['m1', 'rest'] }]")
        .must_break("shallow-forks");
}
