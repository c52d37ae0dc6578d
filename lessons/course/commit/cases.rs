//! How many entries are committed, for a few numbers.

use super::*;
use crate::cases::Cases;
use faultlab_core::text;

/// The case; how many were committed before; the leader's term; the terms of its log's entries; the servers' numbers; the right answer.
type Row = (&'static str, usize, Term, &'static [Term], [usize; 5], usize);

const CONFIRMED: &[Row] = &[
    ("a-minority", 0, 1, &[1; 9], [1, 0, 0, 0, 0], 0),
    ("a-minority", 0, 1, &[1; 9], [5, 5, 0, 0, 0], 0),
    ("a-majority", 0, 1, &[1; 9], [9, 9, 7, 4, 3], 7),
    ("a-majority", 0, 1, &[1; 9], [4, 9, 3, 9, 7], 7),
    ("a-majority", 2, 1, &[1; 9], [9, 3, 3, 3, 3], 3),
    ("two-down", 0, 1, &[1; 9], [6, 6, 6, 0, 0], 6),
    ("never-less", 5, 2, &[1, 1, 1, 1, 1, 1, 1, 2], [8, 0, 0, 0, 0], 5),
    ("never-less", 5, 2, &[1, 1, 2, 2, 2, 2], [6, 4, 4, 0, 0], 5),
    ("an-earlier-term", 0, 3, &[1, 1, 3], [3, 2, 2, 0, 0], 0),
    ("an-earlier-term", 0, 2, &[1, 1, 2], [3, 2, 2, 0, 0], 0),
    ("an-earlier-term", 1, 4, &[1, 2, 2, 4], [4, 3, 3, 3, 1], 1),
    ("covers-earlier-ones", 0, 2, &[1, 1, 2], [3, 3, 3, 1, 0], 3),
    ("covers-earlier-ones", 1, 4, &[1, 2, 2, 4], [4, 4, 4, 3, 1], 4),
];

/// The case; how many were known to be committed; the leader's number; how many entries match; the right answer.
const TOLD: &[(&str, usize, usize, usize, usize)] = &[
    ("learns", 0, 3, 3, 3),
    ("has-less", 2, 5, 3, 3),
    ("has-more", 2, 3, 5, 3),
    ("late-news", 4, 2, 2, 4),
    ("late-news", 4, 6, 1, 4),
];

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Commit, cases: &mut Cases<'_>) {
    let what = "the number of committed entries";
    for (case, committed, term, terms, agreed, right) in CONFIRMED {
        let log: Vec<Entry> = (1..).zip(*terms).map(|(command, term)| Entry { term: *term, command }).collect();
        let given = text!(
            "The leader of term {term} has the log {log:?}, the servers have {agreed:?} entries of it, and {committed} were committed"
        );
        cases.equal(case, given, what, *right, || part.on_confirmed(*committed, *term, &log, agreed));
    }
    for (case, committed, leader, agreed, right) in TOLD {
        let given = text!(
            "A follower knew {committed} committed entries. Its leader has committed {leader}, and {agreed} entries of the follower match"
        );
        cases.equal(case, given, what, *right, || part.on_told(*committed, *leader, *agreed));
    }
}
