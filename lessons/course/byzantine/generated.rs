//! Any number of validators, and votes that repeat and contradict each other.

use super::*;

pub(super) fn cases(part: &dyn Votes, cases: &mut Cases<'_>) {
    cases.generated(500, &|input| {
        let validators = input.int(1..=1_000);
        same!(input, part.tolerated(validators));
    });
    cases.generated(500, &|input| {
        let validators = input.int(1..=1_000);
        same!(input, part.quorum(validators));
    });
    cases.generated(1_500, &|input| {
        let quorum = input.int(1..=5);
        let most = input.most(12);
        let voters = input.list(1..=6, |input| input.int(0..=99));
        let blocks = input.list(1..=3, |input| input.int(0..=99));
        let votes = input.list(0..=most, |input| Vote { voter: input.one_of(&voters), block: input.one_of(&blocks) });
        let has_quorum = |block: i64| {
            let own: Vec<Vote> = votes.iter().copied().filter(|vote| vote.block == block).collect();
            reference::Answer.decide(&own, quorum).is_some()
        };
        // If two blocks have a quorum, a right answer in Go may go by the random order of a map, and would be refused as impure.
        let first = reference::Answer.decide(&votes, quorum);
        if blocks.iter().all(|block| Some(*block) == first || !has_quorum(*block)) {
            same!(input, part.decide(&votes, quorum));
        }
    });
}
