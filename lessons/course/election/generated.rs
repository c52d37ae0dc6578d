//! Any promise and any candidate, also the server with the number 0, in clusters of any size.

use super::cases::Result;
use super::*;
use crate::generated::Input;

/// A promise shows a server by its name, and an argument by its number.
const NUMBERS: &str = "The server n1 has the number #0, n2 has #1, and so on";

pub(super) fn cases(part: &dyn Election, cases: &mut Cases<'_>) {
    let node = |input: &mut Input| NodeId(input.count(0..=4) as u32);
    let promise = |input: &mut Input| {
        let term = input.int(0..=1_000_000) as Term;
        Promise { term, vote: (term > 0 && input.bool()).then(|| node(input)) }
    };
    cases.generated(500, &|input| {
        let (me, promise) = (node(input), promise(input));
        input.given(NUMBERS);
        let (yours, right) = (call!(input, part.on_silence(me, promise)), reference::Answer.on_silence(me, promise));
        // Terms may be left out.
        let is_right = yours.term > promise.term && yours.vote == right.vote;
        input.accept("the result", format!("{right:?}"), &yours, is_right);
    });
    cases.generated(1_500, &|input| {
        let (promise, candidate) = (promise(input), node(input));
        let term = input.around(promise.term as i64, 1..=2_000_000) as Term;
        input.given(NUMBERS);
        let yours = call!(input, part.on_vote_request(promise, candidate, term));
        let right = reference::Answer.on_vote_request(promise, candidate, term);
        let [did, should] = [&yours, &right].map(|acts| Result::of(acts, promise));
        let answers_rightly = if should.says_yes() { did.says_yes() } else { !did.answers.contains(&true) };
        let is_right = answers_rightly && did.end == should.end && (!did.says_yes() || did.at_answer == should.end);
        input.accept("what the server does", format!("{right:?}"), &yours, is_right);
    });
    cases.generated(500, &|input| {
        let servers = input.int(1..=100);
        let (votes, servers) = (input.around(servers / 2, 1..=servers) as usize, servers as usize);
        same!(input, part.wins(votes, servers));
    });
    cases.generated(500, &|input| {
        let last = input.int(0..=1_000_000);
        let (last, term) = (last as Term, input.around(last, 1..=2_000_000) as Term);
        same!(input, part.pays(last, term));
    });
}
