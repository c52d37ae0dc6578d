//! Any number of replicas, and copies of a few writes in any order.

use super::*;
use crate::generated::Input;

pub(super) fn cases(part: &dyn Quorums, cases: &mut Cases<'_>) {
    let records = |input: &mut Input| {
        let (oldest, mut write) = (input.int(0..=1_000_000), 0);
        let most = input.most(6);
        let writes = input.list(1..=4, |input| {
            write += input.int(1..=1 << 40);
            Record { version: oldest + input.int(0..=2), write }
        });
        input.list(1..=most, |input| input.one_of(&writes))
    };
    cases.generated(500, &|input| {
        let replicas = input.int(1..=1_000);
        same!(input, part.quorum(replicas));
    });
    cases.generated(1_000, &|input| {
        let records = records(input);
        same!(input, part.newest(&records));
    });
    cases.generated(1_000, &|input| {
        let records = records(input);
        same!(input, part.must_repair(&records));
    });
}
