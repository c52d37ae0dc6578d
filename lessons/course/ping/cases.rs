//! What client and till do in a few plain situations.

use super::world::CLIENTS;
use super::*;

/// A till with the memory that the part itself keeps: how it is kept is the part's own business.
pub(super) struct Counter<'a> {
    part: &'a dyn Delivery,
    memory: Memory,
    taken: u64,
}

impl<'a> Counter<'a> {
    /// A till that has got these requests before, each a client and a number.
    pub(super) fn after(part: &'a dyn Delivery, requests: &[(u32, u64)]) -> Self {
        let mut till = Self { part, memory: Memory::new(), taken: 0 };
        for (client, number) in requests {
            till.gets(*client, *number);
        }
        till
    }

    /// A request arrives.
    pub(super) fn gets(&mut self, client: u32, number: u64) -> Decision {
        let request = Request { number, coin: number * 100 + u64::from(client) };
        let decision = self.part.on_request(&self.memory, NodeId(client), request);
        if decision == Decision::Take {
            self.taken += 1;
            self.part.on_taken(&mut self.memory, NodeId(client), request, self.taken);
        }
        decision
    }
}

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Delivery, cases: &mut Cases<'_>) {
    let open = Request { number: 3, coin: 301 };
    let given = "The client has sent request 3, and no receipt has come";
    let sends = "what it sends now";
    cases.accept("asks-again", given, sends, text!("{:?}", Some(open)), || part.on_silence(open), Option::is_some);
    cases.equal("same-request", given, sends, Some(open), || part.on_silence(open));

    let does = "what the till does";
    let mut takes = |case, given: &str, before: &[(u32, u64)], (client, number)| {
        cases.equal(case, given, does, Decision::Take, || Counter::after(part, before).gets(client, number));
    };
    takes("first-request", "The first request of c1 arrives at an empty till", &[], (1, 1));
    takes("next-request", "c1 has its receipt for request 1, and request 2 arrives", &[(1, 1)], (1, 2));
    let gap = "c1 has its receipt for request 1. Requests 2 and 3 were lost until c1 gave up, and request 4 arrives";
    takes("after-a-gap", gap, &[(1, 1)], (1, 4));
    let other = "c1 has its receipts for requests 1, 2 and 3, and the first request of c2 arrives";
    takes("other-client", other, &[(1, 1), (1, 2), (1, 3)], (2, 1));
    let same = "c1 has its receipt for request 1, and request 1 of c2 arrives";
    takes("other-client", same, &[(1, 1)], (2, 1));

    let mut repeats = |case, given: &str, before: &[(u32, u64)], (client, number), receipt| {
        let right = Decision::Repeat(receipt);
        cases.equal(case, given, does, right, || Counter::after(part, before).gets(client, number));
    };
    let lost = "The till has taken request 1 of c1 as coin number 1. The receipt was lost, and request 1 arrives again";
    repeats("second-attempt", lost, &[(1, 1)], (1, 1), 1);
    let later = "The till has taken requests 1, 2 and 3 of c1, and request 3 arrives again";
    repeats("second-attempt", later, &[(1, 1), (1, 2), (1, 3)], (1, 3), 3);
    let each = "The till has taken request 1 of c1, then request 1 of c2, and request 1 of c1 arrives again";
    repeats("each-client", each, &[(1, 1), (2, 1)], (1, 1), 1);

    let mut late = |given: &str, before: &[(u32, u64)], number| {
        let yours = || Counter::after(part, before).gets(1, number);
        // Its client has gone on and reads no receipt for it, so one more does no harm.
        cases.accept("late-copy", given, does, "Ignore", yours, |decision| *decision != Decision::Take);
    };
    late("The till has taken requests 1 and 2 of c1, and a late copy of request 1 arrives", &[(1, 1), (1, 2)], 1);
    late("The till has taken requests 1 and 9 of c1, and a late copy of request 1 arrives", &[(1, 1), (1, 9)], 1);

    let given = "Three clients have made five payments each";
    let yours = || {
        let requests: Vec<(u32, u64)> = (1..=5).flat_map(|number| (1..=CLIENTS).map(move |it| (it, number))).collect();
        Counter::after(part, &requests).memory.len()
    };
    cases.accept("small-memory", given, "the number of entries in `memory`", "3", yours, |kept| *kept <= 3);
}
