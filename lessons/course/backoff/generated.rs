//! Pauses are judged by their bounds, after so many attempts that a power of two would overflow.

use super::*;

pub(super) fn cases(part: &dyn Retries, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let (attempts, random) = (input.int(1..=100), input.int(0..=1_999_999_999));
        let (yours, longest) = (call!(input, part.pause(attempts, random)), longest(attempts));
        input.accept("the result", text!("from 0 to {longest}"), &yours, (0..=longest).contains(&yours));
    });
    cases.generated(300, &|input| {
        let attempts = input.count(1..=100) as i64;
        input.given(text!("Attempt number {attempts} has failed for 20 calls"));
        let yours = (1..=20).map(|call| part.pause(attempts, call * 99_999_989)).max().unwrap_or(0);
        let half = longest(attempts) / 2;
        input.accept("their longest pause", text!("above {half}"), &yours, yours > half);
    });
    cases.generated(1_000, &|input| {
        let (attempts, pause) = (input.int(1..=ATTEMPTS + 2), input.int(0..=CAP));
        let left = input.around(pause + WORK, -1_000..=100_000);
        same!(input, part.may_retry(attempts, pause, left));
    });
    cases.generated(1_000, &|input| {
        let (waited, left) = (input.around(LONGEST_WAIT, 0..=100_000), input.around(WORK, -1_000..=100_000));
        same!(input, part.may_begin(waited, left));
    });
}

fn longest(attempts: i64) -> Millis {
    (BASE << (attempts - 1).min(8)).min(CAP)
}
