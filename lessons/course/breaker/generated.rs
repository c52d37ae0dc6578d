//! A breaker is judged by what it lets pass, in a random order of requests, results and waits.

use super::*;
use Step::{Fail, Late, Send, Succeed, Wait};

#[derive(Clone, Copy)]
enum Step {
    Send,
    Fail,
    Succeed,
    /// The result of a request that has passed before.
    Late(bool),
    Wait,
}

pub(super) fn cases(part: &dyn Calls, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let mut now = LocalTime::from_nanos(input.time() as u64 * 1_000_000);
        let [mut right, mut yours] = [Breaker::Closed { failures: 0 }; 2];
        // How many requests have passed and have no result yet.
        let mut open = 0;
        let mut times = Vec::new();
        input.given("The breaker is new");
        input.repeat(1..=12, &mut |input| {
            let step = input.one_of(&[Send, Fail, Fail, Wait, Succeed, Late(false), Late(true)]);
            let (requests, result) = match step {
                Send => (1, None),
                Fail => (input.count(1..=6), Some(false)),
                Succeed => (1, Some(true)),
                Late(ok) if open > 0 => (0, Some(ok)),
                Late(_) => return,
                Wait => {
                    // Exactly at the end of a rest a request may pass or not, so no step comes then.
                    times.push(now);
                    let mut wait = input.gap(millis(REST));
                    while times.iter().any(|time| *time + REST == now + span(wait)) {
                        wait += 1;
                    }
                    now = now + span(wait);
                    return input.given(text!("Then {wait} ms pass"));
                }
            };
            match step {
                Fail => input.given(text!("The server wants to send {requests} more, and each that passes fails")),
                Succeed => input.given("It wants to send one, which succeeds if it passes"),
                Late(true) => input.given("A request that is under way succeeds"),
                Late(false) => input.given("A request that is under way fails"),
                Send | Wait => input.given("It wants to send one, whose result comes later"),
            }
            let pass = |part: &dyn Calls, breaker: &mut Breaker| {
                let late = result.filter(|_| requests == 0);
                late.into_iter().for_each(|ok| part.on_result(breaker, now, ok));
                let passes = |_: &usize| {
                    let passes = part.may_pass(breaker, now);
                    result.filter(|_| passes).into_iter().for_each(|ok| part.on_result(breaker, now, ok));
                    passes
                };
                (0..requests).filter(passes).count()
            };
            let passed = pass(&reference::Answer, &mut right);
            input.equal("the number of these that pass", passed, pass(part, &mut yours));
            match step {
                Send => open += passed,
                Late(_) => open -= 1,
                _ => {}
            }
            // An open breaker must rest to the end, whatever result still arrives. A copy is asked.
            if let Breaker::Open { since } = right {
                let (last, ok) = (now.max(since + span(millis(REST) - 1)), input.bool());
                let passes = |part: &dyn Calls, mut copy: Breaker| {
                    part.on_result(&mut copy, now, ok);
                    part.may_pass(&mut copy, last)
                };
                let later = millis(last.since(now));
                let what = match ok {
                    true => text!("if an old request succeeds now, whether one passes {later} ms later"),
                    false => text!("if an old request fails now, whether one passes {later} ms later"),
                };
                input.equal(&what, passes(&reference::Answer, right), passes(part, yours));
            }
        });
    });
    cases.generated(1_000, &|input| {
        let requests = input.int(0..=1_000_000);
        let (requests, retries) = (requests as u64, input.around(requests / 10, 0..=4 * requests) as u64);
        same!(input, part.may_retry(requests, retries));
    });
}
