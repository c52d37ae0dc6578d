//! What the breaker does after a few results, and how many requests are sent again.
//!
//! A breaker is judged by what it lets pass, not by the value that stands for it: how an answer uses [`Breaker`] is its own business.

use super::*;
use std::fmt;

/// What a breaker is like from outside. It is told by what passes, since the stored state may be another one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Seen {
    /// Of three requests, all pass.
    Closed,
    /// Only the first one does.
    HalfOpen,
    /// None does.
    Open,
    /// Something else.
    Odd,
}

impl fmt::Debug for Seen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Closed => "one that lets every request pass",
            Self::HalfOpen => "one that lets a single request pass",
            Self::Open => "one that lets no request pass",
            Self::Odd => "one that lets some requests pass and others not",
        })
    }
}

/// What happens to a breaker.
#[derive(Clone, Copy)]
enum Event {
    /// A request is sent, if the breaker lets it pass, and has this result.
    Asks(bool),
    /// A request from before has this result.
    Late(bool),
}

use Event::{Asks, Late};

/// What the clock of a web server shows after so many milliseconds.
fn clock(millis: u64) -> LocalTime {
    LocalTime::from_nanos((60_000 + millis) * 1_000_000)
}

/// A new breaker after these events, each at a time in milliseconds. It is looked at some time later.
fn look(part: &dyn Calls, events: &[(u64, Event)], at: u64) -> Seen {
    let mut breaker = Breaker::Closed { failures: 0 };
    for (millis, event) in events {
        match event {
            Asks(ok) if part.may_pass(&mut breaker, clock(*millis)) => {
                part.on_result(&mut breaker, clock(*millis), *ok)
            }
            Asks(_) => {}
            Late(ok) => part.on_result(&mut breaker, clock(*millis), *ok),
        }
    }
    match [(); 3].map(|()| part.may_pass(&mut breaker, clock(at))) {
        [true, true, true] => Seen::Closed,
        [true, false, false] => Seen::HalfOpen,
        [false, false, false] => Seen::Open,
        _ => Seen::Odd,
    }
}

/// So many results at 10 s, then whatever comes after them.
fn results(failures: usize, more: &[(u64, Event)]) -> Vec<(u64, Event)> {
    [&vec![(10_000, Asks(false)); failures][..], more].concat()
}

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Calls, cases: &mut Cases<'_>) {
    let given = "No request has been sent yet";
    cases.equal("new-breaker", given, "the breaker", Seen::Closed, || look(part, &[], 10_000));
    let given = "The breaker has been open since 10 s, and now it is 11 s";
    let passes = || part.may_pass(&mut Breaker::Open { since: clock(10_000) }, clock(11_000));
    cases.equal("open-breaker", given, "the answer of `may_pass`", false, passes);

    let mut is = |case, given: &str, events: &[(u64, Event)], at, right| {
        cases.equal(case, given, "the breaker", right, || look(part, events, at));
    };
    is("four-failures", "Four requests have failed in a row", &results(4, &[]), 10_000, Seen::Closed);
    is("five-failures", "Five requests have failed in a row", &results(5, &[]), 10_000, Seen::Open);
    let broken = [&results(4, &[(10_000, Asks(true))])[..], &results(4, &[])].concat();
    let given = "Four requests have failed, then one has succeeded, then four have failed";
    is("in-a-row", given, &broken, 10_000, Seen::Closed);
    let given = "Four requests have failed, then one has succeeded, then five have failed";
    is("five-failures", given, &[&broken[..], &results(1, &[])].concat(), 10_000, Seen::Open);

    let open = results(5, &[]);
    is("rest", "The breaker opened at 10 s, and now it is 14.5 s", &open, 14_500, Seen::Open);
    is("one-tries", "The breaker opened at 10 s, and now it is 15.1 s", &open, 15_100, Seen::HalfOpen);

    let tried = |ok| results(5, &[(16_000, Asks(ok))]);
    let given = "The breaker opened at 10 s. One request tried the service at 16 s, and succeeded";
    is("try-succeeds", given, &tried(true), 16_000, Seen::Closed);
    let given = "The breaker was open. One request tried the service and succeeded, and the four after it failed";
    is("counts-anew", given, &[tried(true), vec![(16_100, Asks(false)); 4]].concat(), 16_100, Seen::Closed);
    let given = "The breaker opened at 10 s. One request tried the service at 16 s, and failed";
    is("try-fails", given, &tried(false), 16_000, Seen::Open);
    let given = "The breaker opened at 10 s. One request tried the service at 16 s, and failed. Now it is 20.5 s";
    is("try-fails", given, &tried(false), 20_500, Seen::Open);
    let given = "The breaker opened at 10 s. One request tried the service at 16 s, and failed. Now it is 21.1 s";
    is("next-try", given, &tried(false), 21_100, Seen::HalfOpen);

    let given = "The breaker opened at 10 s. At 10.4 s a request that was sent before has succeeded";
    is("late-success", given, &results(5, &[(10_400, Late(true))]), 10_400, Seen::Open);
    let given = "The breaker opened at 10 s. At 10.9 s a request that was sent before has failed. Now it is 15.1 s";
    is("late-failure", given, &results(5, &[(10_900, Late(false))]), 15_100, Seen::HalfOpen);

    let mut again = |case, requests: u64, retries: u64, right: bool| {
        let given = text!("In the last ten seconds there were {requests} requests and {retries} retries");
        cases.equal(case, given, "the answer of `may_retry`", right, || part.may_retry(requests, retries));
    };
    again("a-few-retries", 50, 0, true);
    again("a-few-retries", 100, 9, true);
    again("too-many-retries", 50, 150, false);
    again("too-many-retries", 100, 10, false);
    again("too-many-retries", 50, 5, false);
}
