//! Wrong answers, each with the case and the check that refuse it.

use super::*;

/// How many entries a majority has, whatever their term is.
fn held_by_most(committed: usize, agreed: &[usize]) -> usize {
    let mut agreed = agreed.to_vec();
    agreed.sort_unstable();
    committed.max(agreed[agreed.len() / 2])
}

mistakes! {
    /// is the version that most people write first
    "naive" {
        case: "an-earlier-term",
        fails: ("figure-8", "all-commit-the-same"),
        fn on_confirmed(&self, committed: usize, _: Term, _: &[Entry], agreed: &[usize]) -> usize {
            held_by_most(committed, agreed)
        }

        fn on_told(&self, committed: usize, leader: usize, agreed: usize) -> usize {
            committed.max(leader.min(agreed))
        }
    }

    /// commits nothing
    "inert" {
        case: "a-majority",
        fails: ("a-quiet-day", "in-the-end-commands-are-done"),
        look: "`agreed` has a number for each server: how many entries of the leader's log it has. How many entries \
               do more than half of the servers have? The order of the numbers has no meaning.",
        hints: [
            "Five servers have 9, 9, 7, 4 and 3 entries. How many entries do three of them have?",
            "Copy `agreed` and sort the numbers. Which position \
             do you read?",
            "The number in the middle is what a majority has.",
        ],
        fn on_confirmed(&self, committed: usize, _: Term, _: &[Entry], _: &[usize]) -> usize {
            committed
        }

        fn on_told(&self, committed: usize, _: usize, _: usize) -> usize {
            committed
        }
    }

    /// takes two of five servers for a majority
    "half" {
        case: "a-minority",
        fails: ("cut-in-two", "all-commit-the-same"),
        look: "Fewer than three of five servers have these entries, and your leader commits them. The other three can \
               elect a leader that has never seen them. Then an entry is lost after a client was told that it is \
               done.",
        hints: [
            "How many servers must have an entry so that every majority contains one of them?",
            "Sort `agreed`. The number in the middle is what three of five servers have at least. Which position do \
             you read, and is the order ascending or descending?",
            "Commit up to the number in the middle. Without a third server nothing new is committed.",
        ],
        fn on_confirmed(&self, committed: usize, term: Term, log: &[Entry], agreed: &[usize]) -> usize {
            let mut most = agreed.to_vec();
            most.sort_unstable_by(|one, other| other.cmp(one));
            let held = most[most.len() / 2 - 1];
            if held > committed && log[held - 1].term == term { held } else { committed }
        }
    }

    /// accepts the leader's number, whether it has those entries or not
    "believes-all" {
        case: "has-less",
        fails: ("cut-in-two", "what-is-committed-stays"),
        fn on_told(&self, committed: usize, leader: usize, _: usize) -> usize {
            committed.max(leader)
        }
    }

    /// looks for its own term at the end of its log, where it always is
    "looks-at-the-end" {
        case: "an-earlier-term",
        fails: ("figure-8", "all-commit-the-same"),
        fn on_confirmed(&self, committed: usize, term: Term, log: &[Entry], agreed: &[usize]) -> usize {
            let own = log.last().is_some_and(|entry| entry.term == term);
            if own { held_by_most(committed, agreed) } else { committed }
        }
    }

    /// commits only what all servers have
    "waits-for-all" {
        case: "a-majority",
        fails: ("two-down", "in-the-end-commands-are-done"),
        fn on_confirmed(&self, committed: usize, term: Term, log: &[Entry], agreed: &[usize]) -> usize {
            let least = agreed.iter().min().copied().unwrap_or_default();
            Right.on_confirmed(committed, term, log, &vec![least; agreed.len()])
        }
    }

    /// commits entries of its own term, but never the ones before them
    "only-its-own" {
        case: "covers-earlier-ones",
        fails: ("two-down", "in-the-end-commands-are-done"),
        look: "A majority has an entry of the leader's own term, so it is committed. The entries before it are \
               committed too, whatever their term is, because logs match up to there. Your leader waits for them \
               forever.",
        hints: [
            "A majority has entry 3. Can a future leader have entry 3 and not entries 1 and 2?",
            "Which entry's term do you check: the first that is not committed, or the last that a majority has?",
            "If the last entry that a majority has is of the leader's own term, commit everything up to it.",
        ],
        fn on_confirmed(&self, committed: usize, term: Term, log: &[Entry], agreed: &[usize]) -> usize {
            let next = log.get(committed).is_some_and(|entry| entry.term == term);
            if next { Right.on_confirmed(committed, term, log, agreed) } else { committed }
        }
    }

    /// returns the current number, although a late message can make it smaller
    "starts-over" {
        case: "late-news",
        fails: ("cut-in-two", "commits-are-not-taken-back"),
        fn on_told(&self, _: usize, leader: usize, agreed: usize) -> usize {
            leader.min(agreed)
        }
    }

    /// takes half of an even number of servers for a majority
    "half-of-four" {
        case: "generated",
        look: "Half of the servers are no majority. The other half can elect a leader that lacks the entry.",
        hints: [
            "How many of four servers must have an entry?",
            "An even number of values has two in the middle, and you take the larger.",
            "Count the servers that have the entry. Twice that must be more than all servers.",
        ],
        fn on_confirmed(&self, committed: usize, term: Term, log: &[Entry], agreed: &[usize]) -> usize {
            let mut sorted = agreed.to_vec();
            sorted.sort_unstable();
            let held = sorted[sorted.len() / 2];
            if held > committed && log[held - 1].term == term { held } else { committed }
        }
    }
}
