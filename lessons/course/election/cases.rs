//! What a server and the bank do in a few plain situations.

use super::*;

/// What a list of actions comes to: the answers, what was on disk before the first of them, and what is there in the end.
pub(super) struct Result {
    pub(super) answers: Vec<bool>,
    pub(super) at_answer: Promise,
    pub(super) end: Promise,
}

impl Result {
    pub(super) fn says_yes(&self) -> bool {
        !self.answers.is_empty() && self.answers.iter().all(|yes| *yes)
    }

    pub(super) fn of(acts: &[Act], promise: Promise) -> Self {
        let mut result = Self { answers: Vec::new(), at_answer: promise, end: promise };
        for act in acts {
            match act {
                Act::Keep(kept) => result.end = *kept,
                Act::Answer(answer) => {
                    if result.answers.is_empty() {
                        result.at_answer = result.end;
                    }
                    result.answers.push(*answer);
                }
            }
        }
        result
    }
}

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Election, cases: &mut Cases<'_>) {
    let [n1, n2, n3, n4] = [0, 1, 2, 3].map(NodeId);
    for (term, vote) in [(0, None), (3, Some(n1)), (3, Some(n2))] {
        let promise = Promise { term, vote };
        let right = Promise { term: term + 1, vote: Some(n2) };
        let given = text!("n2 hears from no leader, and its promise is ({promise:?})");
        let (what, yours) = ("its promise as a candidate", || part.on_silence(n2, promise));
        // Terms may be left out.
        let (said, later) = (text!("({right:?})"), |yours: &Promise| yours.term > term);
        cases.accept("a-later-term", &given, what, &said, yours, later);
        cases.accept("its-own-vote", &given, what, &said, yours, |yours| yours.vote == right.vote);
    }

    let mut asked = |case, (term, vote): (Term, Option<NodeId>), (candidate, wanted), yes: bool| {
        let promise = Promise { term, vote };
        let kept = Promise { term: wanted, vote: Some(candidate) };
        let right = if yes { vec![Act::Keep(kept), Act::Answer(true)] } else { vec![Act::Answer(false)] };
        let given = text!("The promise is ({promise:?}), and {} asks for a vote in term {wanted}", name(candidate));
        let yours = || part.on_vote_request(promise, candidate, wanted);
        let (what, right) = ("what the server does", text!("{right:?}"));
        let is = |accepts: fn(&Result, Promise, Promise) -> bool| {
            move |acts: &Vec<Act>| accepts(&Result::of(acts, promise), promise, kept)
        };
        if yes {
            cases.accept(case, &given, what, &right, yours, is(|result, _, _| result.says_yes()));
            cases.accept(
                "keeps-the-vote",
                &given,
                what,
                &right,
                yours,
                is(|result, _, kept| !result.says_yes() || result.end == kept),
            );
            cases.accept(
                "keeps-it-first",
                &given,
                what,
                &right,
                yours,
                is(|result, _, kept| !result.says_yes() || result.at_answer == kept),
            );
        } else {
            // A server that does not answer does not vote either.
            let says_no = is(|result, before, _| !result.answers.contains(&true) && result.end == before);
            cases.accept(case, &given, what, &right, yours, says_no);
        }
    };
    asked("gives-its-vote", (0, None), (n3, 1), true);
    asked("a-vote-each-term", (2, Some(n3)), (n4, 3), true);
    asked("a-vote-each-term", (2, Some(n2)), (n3, 7), true);
    asked("one-vote", (2, Some(n3)), (n4, 2), false);
    asked("an-earlier-term", (5, Some(n1)), (n3, 4), false);
    asked("an-earlier-term", (5, None), (n3, 4), false);
    asked("an-earlier-term", (5, Some(n3)), (n3, 4), false);
    asked("an-earlier-term", (5, Some(n1)), (n3, 3), false);
    asked("an-earlier-term", (90, None), (n3, 1), false);
    asked("the-vote-is-free", (2, None), (n3, 2), true);
    asked("asks-again", (2, Some(n3)), (n3, 2), true);

    for (votes, servers) in [(1, 5), (2, 5), (3, 5), (4, 5), (5, 5), (1, 3), (2, 3), (2, 4), (3, 4), (3, 7), (4, 7)] {
        let right = votes * 2 > servers;
        let case = if right { "enough-votes" } else { "too-few-votes" };
        let given = text!("A candidate has {votes} of {servers} votes");
        cases.equal(case, given, "whether it wins", right, || part.wins(votes, servers));
    }

    let table = [
        ("the-first-payment", 0, 1),
        ("the-same-leader", 4, 4),
        ("a-new-leader", 4, 5),
        ("a-new-leader", 4, 9),
        ("an-old-leader", 5, 4),
        ("an-old-leader", 90, 1),
    ];
    for (case, last, term) in table {
        let given = match last {
            0 => text!("The bank has not paid yet, and the leader of term 1 wants to pay"),
            _ => {
                text!("The bank last paid for the leader of term {last}, and the leader of term {term} wants to pay")
            }
        };
        cases.equal(case, given, "whether the bank pays", term >= last, || part.pays(last, term));
    }
}
