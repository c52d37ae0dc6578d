//! Latencies of any number and size, and a budget that is judged by the hedges that it allows.

use super::*;

pub(super) fn cases(part: &dyn Hedger, cases: &mut Cases<'_>) {
    cases.generated(500, &|input| {
        let most = input.most(24);
        let latencies = input.list(1..=most, |input| input.int(0..=100_000));
        same!(input, part.delay(&latencies));
    });
    cases.generated(1_000, &|input| {
        let [mut right, mut yours] = [Budget { points: MOST }; 2];
        input.given("The budget is full");
        input.repeat(1..=5, &mut |input| {
            let (calls, slow) = (input.int(0..=250), input.count(0..=25));
            input.given(text!("{calls} calls are sent, and then {slow} want a hedge"));
            let allowed = |part: &dyn Hedger, budget: &mut Budget| {
                (0..calls).for_each(|_| part.on_call(budget));
                (0..slow).filter(|_| part.may_hedge(budget)).count()
            };
            let what = "the number of hedges that are allowed";
            input.equal(what, allowed(&reference::Answer, &mut right), allowed(part, &mut yours));
        });
    });
}
