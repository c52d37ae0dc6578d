//! Wrong answers, each with the case that refuses it and its advice.

use super::*;

mistakes! {
    /// tolerates exactly a third
    "a-whole-third" {
        case: "a-third",
        look: "The liars must be fewer than a third, and you should tolerate as many as that allows. One of three is \
               too many.",
        hints: [
            "How many validators does it take to tolerate one liar, and two?",
            "Three times the result must be less than `validators`.",
            "Subtract one, and then divide by three.",
        ],
        fn tolerated(&self, validators: i64) -> i64 { validators / 3 }
    }

    /// waits for a majority
    "naive" {
        case: "overlap",
        fails: ("two-of-seven", "agreement"),
        look: "Two quorums must share one validator more than may lie. A smaller quorum allows a fork, and a larger \
               one lets silent liars stop all.",
        hints: [
            "How many do two sets of your size share at least?",
            "Two sets of q among n share 2q - n.",
            "Add `tolerated` to `validators`, halve, round down, and add one.",
        ],
        fn quorum(&self, validators: i64) -> i64 { validators / 2 + 1 }
    }

    /// uses the formula of the textbooks for every size
    "two-f-plus-one" {
        case: "any-size",
        fails: ("one-of-five", "agreement"),
        look: "Formulas such as 2f + 1 or n - f are the smallest safe quorum only for some sizes. Compute it from \
               the overlap, and check how your division rounds.",
        hints: [
            "How many do two sets of your size share here? Would a smaller set do?",
            "2q - n must be greater than f.",
            "Add `tolerated` to `validators`, halve, round down, and add one.",
        ],
        fn quorum(&self, validators: i64) -> i64 { 2 * Right.tolerated(validators) + 1 }
    }

    /// needs one vote more than a quorum
    "one-more" {
        case: "enough",
        fails: ("two-of-seven", "decided"),
        look: "A block is decided exactly if it has `quorum` votes or more. If the liars are silent, no further vote \
               may come.",
        hints: [
            "How many votes does this block have?",
            "Look at `>` against `>=`, and at an empty list.",
            "Return a block whose count is at least `quorum`, and else none.",
        ],
        fn decide(&self, votes: &[Vote], quorum: i64) -> Option<i64> { Right.decide(votes, quorum + 1) }
    }

    /// counts votes for any block
    "any-block" {
        case: "same-block",
        look: "Votes must be counted for each block by itself. The first vote can be for a block that loses.",
        hints: [
            "How many validators want each block?",
            "You need a count for every block that occurs.",
            "For each vote, count the voters of its block.",
        ],
        fn decide(&self, votes: &[Vote], quorum: i64) -> Option<i64> {
            Right.decide(&votes.iter().map(|vote| Vote { block: votes[0].block, ..*vote }).collect::<Vec<_>>(), quorum)
        }
    }

    /// counts messages
    "counts-messages" {
        case: "once-each",
        fails: ("two-of-seven", "agreement"),
        look: "You count messages, so one liar can make a quorum by repeating itself. Count different voters.",
        hints: [
            "How many validators have voted here?",
            "The repeated vote need not be next to the first.",
            "Keep a set of voters for each block, and compare its size.",
        ],
        fn decide(&self, votes: &[Vote], quorum: i64) -> Option<i64> {
            votes.iter().map(|vote| vote.block).find(|block| votes.iter().filter(|vote| vote.block == *block).count() as i64 >= quorum)
        }
    }

    /// keeps only the last vote of each validator
    "last-vote" {
        case: "two-blocks",
        look: "You count only one vote of a validator that has signed two blocks. A quorum has signed this block, \
               whatever else its members have signed.",
        hints: [
            "Who has signed block 70?",
            "One entry for each voter is not enough.",
            "Keep a set of voters for each block, and compare its size.",
        ],
        fn decide(&self, votes: &[Vote], quorum: i64) -> Option<i64> {
            let last: std::collections::BTreeMap<i64, Vote> = votes.iter().map(|vote| (vote.voter, *vote)).collect();
            Right.decide(&last.into_values().collect::<Vec<_>>(), quorum)
        }
    }
}
