//! Grants and releases in any order, and at any time. An answer may number its tokens in its own way.
//!
//! A later step seldom happens to expose a wrong state, so each step ends by testing the rule on a copy of the state.

use super::*;

pub(super) fn cases(part: &dyn Locks, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let (mut now, first) = (input.time(), input.int(0..=1 << 40));
        let mut lock = Lock { token: first, expires: 0 };
        input.given(text!("The lock is free, and its last token was {first}"));
        let (mut tokens, mut held_until) = (Vec::new(), 0);
        input.repeat(1..=8, &mut |input| {
            let last = tokens.last().copied().unwrap_or(first);
            if input.bool() && !tokens.is_empty() {
                let token = input.one_of(&tokens);
                input.given(text!("The token {token} is released"));
                part.release(&mut lock, token);
                held_until = if token == last { 0 } else { held_until };
            } else {
                now += input.gap(LEASE);
                input.given(text!("A request comes at {now}"));
                let granted = part.acquire(&mut lock, now);
                input.equal("whether the last request gets the lock", now >= held_until, granted.is_some());
                if let Some(token) = granted {
                    input.accept("its token", text!("above {last}"), &token, token > last);
                    tokens.push(token);
                    held_until = now + LEASE;
                }
            }
            for next in [now.max(held_until - 1), now.max(held_until)] {
                let is_granted = part.acquire(&mut { lock }, next).is_some();
                input.equal(text!("whether a further request at {next} gets it"), next >= held_until, is_granted);
            }
        });
    });
    cases.generated(1_000, &|input| {
        let (mut fence, mut highest) = (Fence::default(), 0);
        input.repeat(1..=6, &mut |input| {
            let token = input.around(highest, 1..=1 << 40);
            input.given(text!("A request comes with the token {token}"));
            input.equal("whether the last is allowed", token >= highest, part.allows(&mut fence, token));
            highest = highest.max(token);
            let older = highest - 1;
            let is_allowed = older > 0 && part.allows(&mut { fence }, older);
            input.equal(text!("whether a further one with {older} is allowed"), false, is_allowed);
        });
    });
}
