//! Stamps and a clock that are equal, close together, or far apart.

use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Tracer, cases: &mut Cases<'_>) {
    let stamp = |input: &mut Input, now: Millis| {
        let offset = input.around(0, -60_000..=60_000);
        Stamp { time: (now + offset).max(0), count: input.int(0..=100_000) }
    };
    cases.generated(1_000, &|input| {
        let now = input.time();
        let last = stamp(input, now);
        same!(input, part.begin(&last, now));
    });
    cases.generated(1_500, &|input| {
        let now = input.time();
        let (last, caller) = (stamp(input, now), stamp(input, now));
        same!(input, part.receive(&last, &caller, now));
    });
}
