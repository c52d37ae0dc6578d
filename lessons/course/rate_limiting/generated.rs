//! A bucket is judged by what it admits, while its clock runs, jumps ahead and is set back.

use super::*;

pub(super) fn cases(part: &dyn Limiter, cases: &mut Cases<'_>) {
    cases.generated(500, &|input| {
        let mut now = input.time();
        let [mut right, mut yours] = [Bucket { tokens: BURST, refilled: now }; 2];
        input.given(text!("The bucket is new at {now}"));
        input.repeat(1..=5, &mut |input| {
            let is_set_back = input.one_of(&[false, false, false, true]) && right.tokens < BURST;
            // The milliseconds of a month do not fit into 32 bits.
            let gap = input.gap(INTERVAL) * input.one_of(&[1, 1, 1, 1, 5, 10_000]);
            now = if is_set_back { (now - gap).max(0) } else { now + gap };
            // A full bucket may keep the rest of its interval or drop it, so there is none to keep.
            let passed = now - right.refilled;
            if right.tokens + passed.max(0) / INTERVAL >= BURST {
                now -= passed % INTERVAL;
            }
            let requests = input.count(1..=11);
            input.given(text!("At {now} the number of requests is {requests}"));
            let admitted =
                |part: &dyn Limiter, bucket: &mut Bucket| (0..requests).filter(|_| part.admit(bucket, now)).count();
            let due = admitted(&reference::Answer, &mut right);
            input.equal("the number of these that are admitted", due, admitted(part, &mut yours));
            if due < requests {
                let wait = reference::Answer.retry_after(&right, now);
                input.equal("the result of `retry_after`", wait, part.retry_after(&yours, now));
            }
        });
    });
}
