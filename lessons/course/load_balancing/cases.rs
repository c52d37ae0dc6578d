//! Draws are judged by their shares, costs by their order, and averages to within their rounding.

use super::*;
use faultlab_core::engine::random::{Domain, Stream};

#[rustfmt::skip]
pub(super) fn cases(part: &dyn Balancer, cases: &mut Cases<'_>) {
    let draws = |count: i64, first: i64| {
        let mut rng = Stream::new(1, Domain::Node, 0);
        (0..300).map(|_| part.second(count, first, rng.below(1 << 31) as i64)).collect::<Vec<_>>()
    };
    for (count, first) in [(2, 0), (2, 1), (4, 0), (4, 2), (4, 3)] {
        let given = text!("There are {count} servers, and the first is {first}. `second` is called 300 times");
        let outside = || draws(count, first).iter().filter(|drawn| !(0..count).contains(drawn)).count();
        cases.equal("exists", &given, "the number of results that are no server", 0, outside);
        let each = || {
            let drawn = draws(count, first);
            (0..count).map(|server| drawn.iter().filter(|drawn| **drawn == server).count() as i64).collect::<Vec<_>>()
        };
        cases.equal("another", &given, "the number of times that it returns the first", 0, || each()[first as usize]);
        let share = 300 / (count - 1);
        let is_even = |each: &Vec<i64>| (0..count).all(|server| server == first || (each[server as usize] - share).abs() < 35);
        cases.accept("even", &given, "how often it returns each server", text!("about {share} for each other one"), each, is_even);
    }
    let cheaper = |servers: [(i64, Millis, Millis); 2]| {
        let [a, b] = servers.map(|(in_flight, latency, idle)| part.cost(&Server { in_flight, latency, idle }));
        ["A", "neither", "B"][(a.cmp(&b) as i32 + 1) as usize]
    };
    cases.table("the cheaper one", cheaper, [
        ("in-flight", "Two servers take 50 ms. A has 3 requests in flight, and B has 1", [(3, 50, 0), (1, 50, 0)], "B"),
        ("latency", "Two servers have 2 requests in flight. A takes 50 ms, and B 500 ms", [(2, 50, 0), (2, 500, 0)], "A"),
        ("new-request", "A takes 500 ms and has no request in flight. B takes 50 ms and has 2", [(0, 500, 0), (2, 50, 0)], "B"),
        ("product", "A takes 100 ms and has no request in flight. B takes 50 ms and has 2", [(0, 100, 0), (2, 50, 0)], "A"),
        ("product", "A takes 100 ms and has 1 request in flight. B takes 50 ms and has 3", [(1, 100, 0), (3, 50, 0)], "neither"),
        ("stale", "A took 900 ms, and has been idle for 3000 ms. B takes 1 ms and is free", [(0, 900, 3000), (0, 1, 0)], "A"),
        ("stale", "A took 900 ms, and has been idle for a minute. B takes 50 ms and is free", [(0, 900, 60_000), (0, 50, 0)], "A"),
        ("stale", "A took 900 ms, and has been idle for 2999 ms. B takes 50 ms and is free", [(0, 900, 2999), (0, 50, 0)], "B"),
    ]);
    cases.table("the new average", |(average, latency, ok)| part.observe(average, latency, ok), [
        ("average", "The average is 100 ms, and a request succeeds after 500 ms", (100, 500, true), 200),
        ("average", "The average is 800 ms, and a request succeeds after 40 ms", (800, 40, true), 610),
        ("errors", "The average is 100 ms, and a request fails after 4 ms", (100, 4, false), 325),
        ("errors", "The average is 100 ms, and a request fails after 600 ms", (100, 600, false), 325),
    ]);
}
