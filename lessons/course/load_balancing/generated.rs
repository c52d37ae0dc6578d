//! Draws are judged by their bounds, costs by their order, and averages to within their rounding.

use super::*;

pub(super) fn cases(part: &dyn Balancer, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let count = input.int(2..=1_000);
        let (first, random) = (input.around(count - 1, 0..=count - 1), input.int(0..=(1 << 31) - 1));
        let yours = call!(input, part.second(count, first, random));
        input.accept("the result", "another of the servers", &yours, yours != first && (0..count).contains(&yours));
    });
    cases.generated(1_000, &|input| {
        let [a, b] = [(); 2].map(|()| Server {
            in_flight: input.int(0..=1_000),
            latency: input.int(1..=100_000),
            idle: input.around(STALE, 0..=100_000),
        });
        input.given(text!("A is {a:?}, and B is {b:?}"));
        let cheaper =
            |part: &dyn Balancer| ["A", "neither", "B"][(part.cost(&a).cmp(&part.cost(&b)) as i32 + 1) as usize];
        input.equal("the cheaper one", cheaper(&reference::Answer), cheaper(part));
    });
    cases.generated(1_000, &|input| {
        let (average, latency, ok) = (input.int(1..=100_000), input.int(0..=100_000), input.bool());
        let yours = call!(input, part.observe(average, latency, ok));
        let right = reference::Answer.observe(average, latency, ok);
        // Rounding up is right too. Rounding each part down lets the average sink below all latencies.
        input.accept("the result", right.to_string(), &yours, (right..=right + 1).contains(&yours));
    });
}
