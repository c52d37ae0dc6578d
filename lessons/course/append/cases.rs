//! What becomes of a few logs.

use super::*;
use crate::cases::Cases;
use faultlab_core::text;

/// Reads `1@1 2@1`: commands, and the terms of the leaders that added them.
fn entries(text: &str) -> Vec<Entry> {
    let entry = |word: &str| {
        let (command, term) = word.split_once('@')?;
        Some(Entry { term: term.parse().ok()?, command: command.parse().ok()? })
    };
    text.split_whitespace().map(|word| entry(word).expect("entries are written as 7@2")).collect()
}

/// The case for the log and the one for the answer; the log; what is sent: entries after so many, of which the last has this term; what
/// should come of it.
type Row = ((&'static str, &'static str), &'static str, (&'static str, usize, Term), &'static str, Option<usize>);

const TABLE: &[Row] = &[
    (("appends", "confirms"), "", ("1@1", 0, 0), "1@1", Some(1)),
    (("appends", "confirms"), "1@1", ("2@1", 1, 1), "1@1 2@1", Some(2)),
    (("appends", "confirms"), "1@1", ("2@1 3@1", 1, 1), "1@1 2@1 3@1", Some(3)),
    (("appends", "confirms"), "1@1 2@1", ("", 2, 1), "1@1 2@1", Some(2)),
    (("repeated", "confirms-repeated"), "1@1 2@1", ("2@1", 1, 1), "1@1 2@1", Some(2)),
    (("overlaps", "confirms-repeated"), "1@1 2@1", ("2@1 3@1 4@1", 1, 1), "1@1 2@1 3@1 4@1", Some(4)),
    (("late", "confirms-no-more"), "1@1 2@1 3@1 4@1", ("2@1", 1, 1), "1@1 2@1 3@1 4@1", Some(2)),
    (("late", "confirms-no-more"), "1@1 2@1 3@1", ("", 1, 1), "1@1 2@1 3@1", Some(1)),
    (("late", "confirms-no-more"), "1@1 2@1 3@1", ("", 0, 0), "1@1 2@1 3@1", Some(0)),
    (("gap", "refuses"), "1@1", ("3@1", 2, 1), "1@1", None),
    (("gap", "refuses"), "", ("3@1", 2, 1), "", None),
    (("differs-before", "refuses"), "1@1 5@1", ("6@2", 2, 2), "1@1 5@1", None),
    (("differs-before", "refuses"), "1@1 5@1 7@1", ("", 2, 2), "1@1 5@1 7@1", None),
    (("conflict", "confirms-replaced"), "1@1 2@1 3@1", ("5@2", 1, 1), "1@1 5@2", Some(2)),
    (("conflict", "confirms-replaced"), "1@1 2@1 3@1 4@1", ("2@1 6@3", 1, 1), "1@1 2@1 6@3", Some(3)),
    (("conflict", "confirms-replaced"), "1@1", ("0@2", 0, 0), "0@2", Some(1)),
];

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Append, cases: &mut Cases<'_>) {
    for ((about_log, about_answer), log, (sent, before, before_term), right, answer) in TABLE {
        let (log, right) = (entries(log), entries(right));
        let sent = Entries { before: *before, before_term: *before_term, entries: entries(sent) };
        let given = text!("Log {log:?}, sent {sent:?}");
        let become_of = || {
            let mut log = log.clone();
            part.on_append(&mut log, &sent);
            log
        };
        // A server that refuses may remove the entry that differs, and what follows it.
        let cut = &log[..log.len().min(before.saturating_sub(1))];
        let may_be_cut = answer.is_none() && log.len() >= *before;
        let accepts = |yours: &Vec<Entry>| *yours == right || may_be_cut && yours == cut;
        cases.accept(about_log, &given, "the log", text!("{right:?}"), become_of, accepts);
        cases.equal(about_answer, &given, "what is returned", *answer, || part.on_append(&mut log.clone(), &sent));
    }
}
