//! Versions on both sides of the current one, and fleets of any size.

use super::*;

pub(super) fn cases(part: &dyn Rollout, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| {
        let current = Config { version: input.int(1..=1_000_000), timeout: input.int(1..=LONGEST) };
        let limit = input.one_of(&[1, LONGEST, current.timeout]);
        let version = input.around(current.version, 1..=2_000_000);
        let incoming = Config { version, timeout: input.around(limit, -1_000..=10 * LONGEST) };
        same!(input, part.accepts(&current, &incoming));
    });
    cases.generated(1_000, &|input| {
        let all = input.int(1..=100_000);
        let updated = input.around(all / 2, 0..=all);
        same!(input, part.next_stage(updated, all));
    });
    cases.generated(500, &|input| {
        let good = Config { version: input.int(1..=1_000_000), timeout: input.int(1..=LONGEST) };
        let bad = Config { version: good.version + input.int(1..=1_000), timeout: input.int(1..=LONGEST) };
        let Config { version, timeout } = call!(input, part.roll_back(&good, &bad));
        input.equal("the timeout that is published", good.timeout, timeout);
        let above = text!("above {}", bad.version);
        input.accept("the version that is published", &above, &version, version > bad.version);
    });
}
