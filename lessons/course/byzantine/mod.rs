//! Votes on a block among validators of which some lie.

mod generated;
mod mistakes;
mod reference;
mod world;

use crate::prelude::*;

exercise! {
    /// A vote. Its signature is checked already, so no liar can vote in another's name.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Vote {
        /// The number of the validator.
        pub voter: i64,
        /// The block that it votes for.
        pub block: i64,
    }

    /// The missing part.
    pub trait Votes: Sync {
        /// How many of so many validators may lie: the most that are fewer than a third.
        fn tolerated(&self, validators: i64) -> i64;

        /// The size of a quorum: the fewest such that any two sets of this size share more validators than may lie.
        fn quorum(&self, validators: i64) -> i64;

        /// The block for which a quorum of different validators has voted, or none. A liar can vote often, and for several blocks.
        /// If two blocks have a quorum, either will do.
        fn decide(&self, votes: &[Vote], quorum: i64) -> Option<i64>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("byzantine", &Simulated::<world::Validators>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Votes, cases: &mut Cases<'_>) {
    for (validators, right) in [(4, 1), (7, 2), (3, 0), (6, 1), (100, 33), (1, 0)] {
        cases.equal("a-third", text!("There are {validators} validators"), "the number that may lie", right, || part.tolerated(validators));
    }
    let rows = [("overlap", 4, 3), ("overlap", 7, 5), ("overlap", 100, 67), ("any-size", 5, 4), ("any-size", 6, 4), ("any-size", 9, 6)];
    for (case, validators, right) in rows {
        cases.equal(case, text!("There are {validators} validators"), "the quorum", right, || part.quorum(validators));
    }
    let decide = |votes: &[(i64, i64)]| part.decide(&votes.iter().map(|&(voter, block)| Vote { voter, block }).collect::<Vec<_>>(), 3);
    cases.table("the decision with a quorum of 3", decide, [
        ("enough", "There is no vote", &[][..], None),
        ("enough", "Validators 0 and 1 vote for block 70", &[(0, 70), (1, 70)], None),
        ("enough", "Validators 0, 1 and 2 vote for block 70", &[(0, 70), (1, 70), (2, 70)], Some(70)),
        ("enough", "Validators 0 to 3 vote for block 70", &[(0, 70), (1, 70), (2, 70), (3, 70)], Some(70)),
        ("same-block", "Validators 0 and 1 vote for block 70, and 2 for block 80", &[(0, 70), (1, 70), (2, 80)], None),
        ("same-block", "Validator 0 votes for block 80, and 1, 2 and 3 for block 70", &[(0, 80), (1, 70), (2, 70), (3, 70)], Some(70)),
        ("once-each", "Validator 0 votes for block 70, then 1 does, and 0 again", &[(0, 70), (1, 70), (0, 70)], None),
        ("two-blocks", "Validators 0, 1 and 2 vote for block 70, and then 0 votes for block 80", &[(0, 70), (1, 70), (2, 70), (0, 80)], Some(70)),
        ("two-blocks", "Validator 0 votes for block 80, and then 0, 1 and 2 vote for block 70", &[(0, 80), (0, 70), (1, 70), (2, 70)], Some(70)),
    ]);
}
