// Answers of readers, for tests/lessons/answers.rs.

// Terms may be left out.
// equivalent: Promise { term: promise.term + 2, vote: Some(me) }

// right: writes only what is new
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    if term == promise.term && promise.vote == Some(candidate) {
        vec![Act::Answer(true)]
    } else if term > promise.term || term == promise.term && promise.vote.is_none() {
        vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
    } else {
        vec![Act::Answer(false)]
    }
}

// right: first learns the term, then decides
fn on_vote_request(&self, mut promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    let mut acts = vec![];
    if term > promise.term {
        promise = Promise { term, vote: None };
        acts.push(Act::Keep(promise));
    }
    if term == promise.term && (promise.vote.is_none() || promise.vote == Some(candidate)) {
        promise.vote = Some(candidate);
        acts.push(Act::Keep(promise));
        acts.push(Act::Answer(true));
    } else {
        acts.push(Act::Answer(false));
    }
    acts
}

// right: says nothing instead of no
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    let free = term > promise.term || term == promise.term && promise.vote.is_none_or(|vote| vote == candidate);
    if !free {
        return vec![];
    }
    vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
}

// right: another way to say more than half
fn wins(&self, votes: usize, servers: usize) -> bool {
    votes >= servers / 2 + 1
}
fn pays(&self, last: Term, term: Term) -> bool {
    !(term < last)
}

// wrong a-later-term: asks in the current term
fn on_silence(&self, me: NodeId, promise: Promise) -> Promise {
    Promise { vote: Some(me), ..promise }
}

// wrong its-own-vote: keeps the vote of the last term
fn on_silence(&self, _: NodeId, promise: Promise) -> Promise {
    Promise { term: promise.term + 1, ..promise }
}

// wrong keeps-it-first: answers before the vote is on disk
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    let free = term > promise.term || term == promise.term && promise.vote.is_none_or(|vote| vote == candidate);
    if !free {
        return vec![Act::Answer(false)];
    }
    vec![Act::Answer(true), Act::Keep(Promise { term, vote: Some(candidate) })]
}

// wrong keeps-the-vote: says yes and writes nothing
fn on_vote_request(&self, promise: Promise, _: NodeId, term: Term) -> Vec<Act> {
    vec![Act::Answer(term > promise.term)]
}

// wrong keeps-the-vote: writes the term and not the vote
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    let free = term > promise.term || term == promise.term && promise.vote.is_none_or(|vote| vote == candidate);
    if !free {
        return vec![Act::Answer(false)];
    }
    vec![Act::Keep(Promise { term, vote: None }), Act::Answer(true)]
}

// wrong one-vote: compares only terms
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    if term >= promise.term {
        vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
    } else {
        vec![Act::Answer(false)]
    }
}

// wrong an-earlier-term: looks only at the vote
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    if term > promise.term || promise.vote.is_none_or(|vote| vote == candidate) {
        vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
    } else {
        vec![Act::Answer(false)]
    }
}

// wrong a-vote-each-term: never votes for another candidate
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    if term >= promise.term && promise.vote.is_none_or(|vote| vote == candidate) {
        vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
    } else {
        vec![Act::Answer(false)]
    }
}

// wrong the-vote-is-free: votes only in a later term
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    if term > promise.term {
        vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
    } else {
        vec![Act::Answer(false)]
    }
}

// wrong asks-again: refuses a candidate that asks again
fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act> {
    if term > promise.term || term == promise.term && promise.vote.is_none() {
        vec![Act::Keep(Promise { term, vote: Some(candidate) }), Act::Answer(true)]
    } else {
        vec![Act::Answer(false)]
    }
}

// wrong too-few-votes: rounds the wrong way for an even number
fn wins(&self, votes: usize, servers: usize) -> bool {
    votes >= (servers + 1) / 2
}

// wrong enough-votes: waits for one more than a majority
fn wins(&self, votes: usize, servers: usize) -> bool {
    votes > servers / 2 + 1
}

// wrong enough-votes: waits for all
fn wins(&self, votes: usize, servers: usize) -> bool {
    votes == servers
}

// wrong enough-votes: counts as if there were always five
fn wins(&self, votes: usize, _: usize) -> bool {
    votes >= 3
}

// wrong the-same-leader: one payment for each leader
fn pays(&self, last: Term, term: Term) -> bool {
    term == last + 1
}

// wrong a-new-leader: only the leader that paid first
fn pays(&self, last: Term, term: Term) -> bool {
    last == 0 || term == last
}

// wrong a-new-leader: expects that each term has a leader who pays
fn pays(&self, last: Term, term: Term) -> bool {
    term == last || term == last + 1
}
