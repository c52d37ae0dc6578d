//! Grants and releases in any order. An answer may number its tokens in its own way.

use super::*;

pub(super) fn cases(part: &dyn Locks, cases: &mut Cases<'_>) {
    cases.generated(700, &|input| {
        let (mut now, first) = (input.time(), input.int(0..=1 << 40));
        let [mut right, mut yours] = [Lock { token: first, expires: 0 }; 2];
        input.given(format_args!("The lock is free, and its last token was {first}"));
        // The reference's token and the answer's, for each grant.
        let mut grants: Vec<(i64, i64)> = Vec::new();
        input.repeat(1..=8, &mut |input| {
            if input.bool() && !grants.is_empty() {
                let grant = grants.len() - input.int(0..=grants.len() as i64 - 1) as usize;
                input.given(format_args!("The token {} is released", grants[grant - 1].1));
                reference::Answer.release(&mut right, grants[grant - 1].0);
                return part.release(&mut yours, grants[grant - 1].1);
            }
            now += input.one_of(&[0, LEASE, LEASE - 1, 1, 10 * LEASE]);
            input.given(format_args!("A request comes at {now}"));
            let (due, token) = (reference::Answer.acquire(&mut right, now), part.acquire(&mut yours, now));
            input.equal("whether the last request gets the lock", due.is_some(), token.is_some());
            if let Some((due, token)) = due.zip(token) {
                let last = grants.last().map_or(first, |(_, last)| *last);
                input.accept("its token", &format_args!("above {last}"), &token, token > last);
                grants.push((due, token));
            }
        });
    });
    cases.generated(1_000, &|input| {
        let [mut right, mut yours] = [Fence::default(); 2];
        input.repeat(1..=6, &mut |input| {
            let token = input.around(right.highest, 1..=1 << 40);
            input.given(format_args!("A request comes with the token {token}"));
            let is_due = reference::Answer.allows(&mut right, token);
            input.equal("whether the last is allowed", is_due, part.allows(&mut yours, token));
        });
    });
}
