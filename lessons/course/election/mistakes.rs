//! Wrong answers, each with the case and the check that refuse it.

use super::*;

mistakes! {
    /// is the version that most people write first
    "naive" {
        case: "keeps-it-first",
        fails: ("power-failures", "a-term-has-one-leader"),
        fn on_silence(&self, me: NodeId, promise: Promise) -> Promise {
            Promise { term: promise.term + 1, vote: Some(me) }
        }

        fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
            if term > promise.term {
                vec![Act::Answer(true), Act::Keep(Promise { term, vote: Some(candidate) })]
            } else {
                vec![Act::Answer(false)]
            }
        }

        fn wins(&self, votes: usize, servers: usize) -> bool {
            votes > servers / 2
        }

        fn pays(&self, _: Term, _: Term) -> bool {
            true
        }
    }

    /// never votes
    "inert" {
        case: "gives-its-vote",
        fails: ("a-quiet-day", "in-the-end-salaries-are-paid"),
        look: "This server has not voted in this term, and it refuses. If all servers do this, there is never a \
               leader. An `Act::Answer` with `true` is a yes.",
        hints: [
            "How many votes has the server given in this term so far?",
            "Compare `term`, in which the candidate asks, with `promise.term`.",
            "Say yes if the term is later than that of the promise.",
        ],
        fn on_vote_request(&self, _: Promise, _: NodeId, _: Term) -> Vec<Act> {
            Vec::new()
        }
    }

    /// votes for every candidate in the current term
    "votes-twice" {
        case: "one-vote",
        fails: ("a-crowd", "a-term-has-one-leader"),
        look: "The server has already voted for another candidate in this term, and now it votes again. Then two \
               candidates can both have a majority, and the term has two leaders.",
        hints: [
            "How can two servers both have more than half of the votes?",
            "`promise.vote` says which candidate got the vote in `promise.term`.",
            "In the same term say yes only if the vote is still free, or was given to this candidate.",
        ],
        fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
            Right.on_vote_request(Promise { vote: None, ..promise }, candidate, term)
        }
    }

    /// votes in a later term, but stays in its own
    "stays-behind" {
        case: "keeps-the-vote",
        fails: ("a-crowd", "a-term-has-one-leader"),
        look: "The server says yes, but its promise does not record the vote in this term for this candidate. At the \
               next request it no longer knows that it has voted, and votes again.",
        hints: [
            "What must the server know when another candidate asks in the same term?",
            "`Act::Keep` replaces the whole promise. Check both fields: the term is the one in \
             which the candidate asks.",
            "Keep a promise with the candidate's term and the candidate.",
        ],
        fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
            match term > promise.term {
                true => vec![Act::Keep(Promise { vote: Some(candidate), ..promise }), Act::Answer(true)],
                false => Right.on_vote_request(promise, candidate, term),
            }
        }
    }

    /// its bank pays for every leader, also for old ones
    "no-fence" {
        case: "an-old-leader",
        fails: ("sleepers", "an-old-leader-pays-no-more"),
        fn pays(&self, _: Term, _: Term) -> bool {
            true
        }
    }

    /// takes two of five votes for a majority
    "half" {
        case: "too-few-votes",
        fails: ("a-crowd", "a-term-has-one-leader"),
        look: "These votes are not more than half. Another candidate can have as many in the same term, and then \
               there are two leaders. The function must be right for every number of servers.",
        hints: [
            "How many votes can only one candidate have?",
            "`servers / 2` is rounded down. What is it for 5, and for 4?",
            "More than half of all votes win.",
        ],
        fn wins(&self, votes: usize, servers: usize) -> bool {
            votes >= servers / 2
        }
    }

    /// wants the votes of all servers, also of those that are down
    "waits-for-all" {
        case: "enough-votes",
        fails: ("two-down", "in-the-end-salaries-are-paid"),
        look: "These votes are more than half, so no other candidate can have as many. Your candidate waits for more. \
               If the others are down, it waits forever.",
        hints: [
            "How many of five servers may be down while the others elect a leader?",
            "How many votes are more than half of `servers`?",
            "More than half of all votes win. It is not necessary to have all of them.",
        ],
        fn wins(&self, votes: usize, servers: usize) -> bool {
            votes == servers
        }
    }

    /// never votes again, because it does not see that a new term brings a new vote
    "votes-once" {
        case: "a-vote-each-term",
        fails: ("two-down", "in-the-end-salaries-are-paid"),
        look: "The server has voted, but in an earlier term. Each term brings a new vote. A server that never votes \
               again is as useless as a crashed one.",
        hints: [
            "In which term did the server vote, and in which term does this candidate ask?",
            "Check the term before you look at the vote.",
            "A later term always frees the vote, whatever was promised before.",
        ],
        fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
            if promise.vote.is_none() && term >= promise.term {
                vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
            } else {
                vec![Act::Answer(false)]
            }
        }
    }

    /// becomes a candidate, and then also votes for another server
    "forgets-itself" {
        case: "its-own-vote",
        fails: ("a-crowd", "a-term-has-one-leader"),
        look: "A candidate counts its own vote. Your promise does not say so, so the server may still vote for \
               another candidate in the same term. Then its vote counts twice, and a term can have two leaders.",
        hints: [
            "Who gets the vote of a server that wants to lead?",
            "`promise.vote` is a server or none, and `me` is this server.",
            "Write down that you voted for yourself in the new term.",
        ],
        fn on_silence(&self, _: NodeId, promise: Promise) -> Promise {
            Promise { term: promise.term + 1, vote: None }
        }
    }

    /// its bank demands a new term for each payment
    "one-payment" {
        case: "the-same-leader",
        fails: ("a-quiet-day", "in-the-end-salaries-are-paid"),
        fn pays(&self, last: Term, term: Term) -> bool {
            term > last
        }
    }
}
