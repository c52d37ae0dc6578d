//! Two logs as Raft can leave them: a common beginning, and then entries of different leaders.

use super::*;
use crate::cases::Cases;
use crate::generated::Input;
use faultlab_core::text;

pub(super) fn cases(part: &dyn Append, cases: &mut Cases<'_>) {
    cases.generated(2_000, &|input| {
        let first = input.int(1..=1_000_000) as Term;
        let common = entries(input, first, 1);
        let term = common.last().map_or(first, |entry| entry.term);
        // At most one log goes on in that term. Later terms are odd in one log and even in the other.
        let (own_term, leaders_term) = input.one_of(&[(1, 0), (0, 1), (1, 2), (2, 1)]);
        let log = [common.clone(), entries(input, term + own_term, 2)].concat();
        let leaders = [common, entries(input, term + leaders_term, 2)].concat();
        let before = input.count(0..=leaders.len());
        let before_term = leaders[..before].last().map_or(0, |entry| entry.term);
        let end = input.count(before..=leaders.len());
        let sent = Entries { before, before_term, entries: leaders[before..end].to_vec() };

        input.given(text!("Log {log:?}, sent {sent:?}"));
        let (mut right, mut yours) = (log.clone(), log.clone());
        let answer = reference::Answer.on_append(&mut right, &sent);
        let returned = part.on_append(&mut yours, &sent);
        // A server that refuses may remove the entry that differs, and what follows it.
        let is_cut = answer.is_none() && log.len() >= before && yours == log[..before - 1];
        input.accept("the log", format!("{right:?}"), &yours, yours == right || is_cut);
        input.equal("what is returned", answer, returned);
    });
}

/// A few entries from this term on. Their commands repeat, so only the terms tell them apart.
fn entries(input: &mut Input, mut term: Term, step: Term) -> Vec<Entry> {
    let most = input.most(4);
    input.list(0..=most, |input| {
        let entry = Entry { term, command: input.one_of(&[7, 8, 0]) };
        term += input.one_of(&[0, step]);
        entry
    })
}
