//! The situations that other checkers of transactions are tested on, with the anomalies and the weakest levels ruled out.
//!
//! The judge agrees with Elle on them, except where a comment gives the reason. Most differences have one: Elle takes it as
//! given that single registers are sequentially consistent or linearizable, and blames the weakest level. Here the order of two
//! writes is concluded from a level, and only that level is ruled out.

use super::textbook::{concurrent, one_by_one};
use crate::history::Datum;
use crate::judgement::{Request, assess};
use crate::transactions::Level::{self, *};
use crate::transactions::{Options, judge};

fn assert_judged(text: &str, names: &[&str], ruled_out: &[Level]) {
    let report = judge(text, &Options::default()).unwrap_or_else(|bad| panic!("{bad}\n{text}"));
    assert_eq!((report.names().as_slice(), report.ruled_out.as_slice()), (names, ruled_out), "{text}\n{report}");
}

#[test]
fn lists() {
    let cases: [(&[&str], &[&str], &[Level]); 17] = [
        (
            &["[:append x 1] [:append y 1]", "[:append x 2] [:append y 2]", "[:r x [1 2]] [:r y [2 1]]"],
            &["G0"],
            &[ReadUncommitted],
        ),
        (
            &["[:append x 1] [:r y [1]]", "[:append x 2] [:append y 1]", "[:r x [1 2]] [:r y [1]]"],
            &["G1c"],
            &[ReadCommitted],
        ),
        (
            &["[:append x 1] [:append y 1]", "[:append x 2] [:r y nil]", "[:r x [1 2]]"],
            &["G-single"],
            &[ConsistentView, RepeatableRead],
        ),
        (&["[:append x 1] [:r y nil]", "[:append y 1] [:r x nil]"], &["G2-item"], &[RepeatableRead]),
        // A value that is tried again after a time-out was written by the second attempt.
        (&["?[:append x 1]", "[:append x 1] [:r y nil]", "[:append y 1] [:r x nil]"], &["G2-item"], &[RepeatableRead]),
        // Neighbouring rw edges are allowed by snapshot isolation.
        (
            &["[:r y nil] [:r z [1]]", "[:append y 1] [:r x nil]", "[:append x 1] [:append z 1]"],
            &["G2-item"],
            &[RepeatableRead],
        ),
        (
            &[
                "[:append x 1] [:append t 1]",
                "[:r x [1]] [:r y nil]",
                "[:append y 1] [:append z 2]",
                "[:r z [2]] [:r t nil]",
            ],
            &["G-nonadjacent"],
            &[RepeatableRead, SnapshotIsolation],
        ),
        (&["![:append x 1]", "[:append x 2]", "[:r x [1 2]]"], &["G1a", "dirty update"], &[ReadCommitted]),
        (
            &["![:append x 1]", "?[:append x 2]", "[:append x 3]", "[:r x [1 2 3]]"],
            &["G1a", "dirty update"],
            &[ReadCommitted],
        ),
        // The short read shows that 2 was missing once; the longest one gives the order for the cycle.
        (
            &[
                "[:append x 1] [:r y [1]]",
                "[:append x 2]",
                "[:append x 3] [:append y 1]",
                "[:r x [1 3]]",
                "[:r x [1 2 3]]",
            ],
            &["incompatible order", "G1c"],
            &[ReadCommitted],
        ),
        (
            &["[:append x 1] [:r y [1]]", "[:append x 2] [:append y 1]", "[:r x [1 2 1]]"],
            &["duplicate elements", "G1c"],
            &[ReadUncommitted],
        ),
        (
            &["[:append x 1] [:append x 2] [:append x 4]", "[:append x 3] [:r x [1 2 3 4]]"],
            &["internal", "G0", "G1c"],
            &[ReadUncommitted],
        ),
        // Appends that no read shows come after those that the longest read shows.
        (
            &[
                "[:append x 1] [:append y 1]",
                "[:append x 2] [:append y 2]",
                "[:append x 3] [:append y 3]",
                "[:r x [1 2]]",
                "[:r y [2]]",
            ],
            &["G0", "G-single"],
            &[ReadUncommitted],
        ),
        (
            &["[:append x 0]", "[:r x [0]] [:append x 1]", "[:r x [0]] [:append x 2]"],
            &["lost update", "G2-item"],
            &[CursorStability],
        ),
        (&["[:r x nil] [:append x 1] [:append x 2]", "[:r x [1 2]]"], &[], &[]),
        (&["[:r x [1]] [:append x 1]"], &["future read"], &[ReadCommitted]),
        // Elle says nothing about an element that was never appended, or fails.
        (&["[:r x [1]] [:append y 1]"], &["garbage read"], &[ReadUncommitted]),
    ];
    for (transactions, names, ruled_out) in cases {
        assert_judged(&concurrent(transactions), names, ruled_out);
    }
}

#[test]
fn lists_in_the_order_of_clients_and_clocks() {
    let stale =
        |reader| one_by_one(&[(0, "[:append x 1]"), (1, "[:append x 2]"), (reader, "[:r x [1]]"), (3, "[:r x [1 2]]")]);
    assert_judged(&stale(2), &["G-single-realtime"], &[StrongSnapshotIsolation]);
    assert_judged(&stale(1), &["G-single-process"], &[StrongSessionSnapshotIsolation]);
    let fork = [(0, "[:r x nil] [:r z [1]]"), (1, "[:append x 1]"), (1, "[:r z nil]"), (2, "[:append z 1]")];
    assert_judged(
        &one_by_one(&fork),
        &["G-nonadjacent-process", "G1c-realtime"],
        &[StrongSessionSnapshotIsolation, StrongReadCommitted],
    );
    let flow = [(1, "[:r x [1]] [:append y 1]"), (2, "[:r y [1]]"), (2, "[:append x 1]")];
    assert_judged(&one_by_one(&flow), &["G1c-process"], &[StrongSessionReadCommitted]);
}

#[test]
fn registers() {
    let cases: [(&[&str], &[&str], &[Level]); 12] = [
        (&["![:w x 1]", "[:r x 1]"], &["G1a"], &[ReadCommitted]),
        (&["[:w x 1] [:w x 2]", "[:r x 1]"], &["G1b"], &[ReadCommitted]),
        (&["[:w x 1] [:w x 2]", "[:r x nil] [:r x 2]"], &["internal", "G-single"], &[ConsistentView, RepeatableRead]),
        (&["[:w x 1] [:r y 1]", "[:w y 1] [:r x 1]"], &["G1c"], &[ReadCommitted]),
        // Two writes of two keys in unknown order: nothing can be wrong.
        (&["[:w x 1] [:w y 2]", "[:w x 2] [:w y 1]"], &[], &[]),
        (&["[:r x nil] [:r y 1]", "[:w y 1] [:w x 2]"], &["G-single"], &[ConsistentView, RepeatableRead]),
        // Who read 1 and wrote 2 shows that 2 came later.
        (
            &["[:w y 1]", "[:r y 1] [:w x 1] [:w y 2]", "[:r x 1] [:r y 1]"],
            &["G-single"],
            &[ConsistentView, RepeatableRead],
        ),
        // The same through a third transaction: the writer of 2 had seen the transaction that wrote 1.
        (
            &["[:w x 1] [:w y 1]", "[:r y 1] [:w x 2] [:w z 1]", "[:r z 1] [:r x 1]"],
            &["G-single"],
            &[ConsistentView, RepeatableRead],
        ),
        (&["[:w x 0]", "[:r x 0] [:w x 1]", "[:r x 0] [:w x 2]"], &["lost update", "G-single"], &[CursorStability]),
        (&["[:r x nil] [:w y 1]", "[:r y nil] [:w x 1]"], &["G2-item"], &[RepeatableRead]),
        (
            &["[:w x 1]", "[:w y 1]", "[:r x 1] [:r y nil]", "[:r y 1] [:r x nil]"],
            &["G-nonadjacent"],
            &[RepeatableRead, SnapshotIsolation],
        ),
        // Elle accepts values that were never written, and calls that a gap of its own.
        (&["[:w x 1]", "[:r x 2]"], &["garbage read"], &[ReadUncommitted]),
    ];
    for (transactions, names, ruled_out) in cases {
        assert_judged(&concurrent(transactions), names, ruled_out);
    }
}

#[test]
fn registers_in_the_order_of_clients_and_clocks() {
    // Elle calls the orders of versions cyclic and rules out read uncommitted. But that allows reading old versions; it is the
    // session that should not see them.
    let back = |reader| one_by_one(&[(0, "[:w x 1]"), (0, "[:w x 2]"), (reader, "[:r x 1]")]);
    assert_judged(&back(0), &["G-single-process"], &[StrongSessionSnapshotIsolation]);
    assert_judged(&back(1), &["G-single-realtime"], &[StrongSnapshotIsolation]);
    // Both clients read 2 in the end, so the writes of each key came in another order.
    let both = [(0, "[:w x 1] [:w y 2]"), (1, "[:w x 2] [:w y 1]"), (0, "[:r x 2]"), (1, "[:r y 2]")];
    assert_judged(&one_by_one(&both), &["G-single-process"], &[StrongSessionSnapshotIsolation]);
    // However long the history between them, two transactions show a stale read.
    let writes = (1..9).map(|value| (value, format!("[:append x {value}]"))).collect::<Vec<_>>();
    let mut history: Vec<(u32, &str)> = writes.iter().map(|(process, ops)| (*process, ops.as_str())).collect();
    history.extend([(10, "[:r x nil]"), (11, "[:r x [1 2 3 4 5 6 7 8]]")]);
    let report = judge(&one_by_one(&history), &Options::default()).expect("the history is in order");
    assert_eq!(report.anomalies[0].examples[0].transactions.len(), 2, "{report}");
    // A read that overlaps a write may miss it, and the next one may show it.
    let overlapping = "\
        {:type :invoke, :process 0, :value [[:r 1 nil]]}\n{:type :invoke, :process 1, :value [[:w 1 4]]}\n\
        {:type :ok, :process 0, :value [[:r 1 nil]]}\n{:type :ok, :process 1, :value [[:w 1 4]]}\n\
        {:type :invoke, :process 0, :value [[:r 1 nil]]}\n{:type :ok, :process 0, :value [[:r 1 4]]}\n";
    assert_judged(overlapping, &[], &[]);
}

/// The order of two writes of one value cannot be known. It matters as soon as somewhere a read may have missed them.
#[test]
fn a_value_is_committed_once() {
    let judged = |workload: &str, txns: &[&str]| assess(&concurrent(txns), None, Some(workload), &Request::default());
    assert!(judged("rw-register", &["[:w x 0]", "[:w x 0]"]).is_ok());
    assert!(judged("rw-register", &["[:w x 0]", "[:w x 0]", "[:r x nil]"]).is_err());
    assert!(judged("list-append", &["[:append x 0]", "[:append x 0]"]).is_err());
}

/// Elle takes a result that is left out for nil.
#[test]
fn a_read_may_leave_its_result_out() {
    let events = |kind: &str| {
        format!(
            "{{:type :{kind}, :process 0, :value [[:append :x 1] [:r :y]]}}\n\
             {{:type :{kind}, :process 1, :value [[:append :y 1] [:r :x]]}}\n"
        )
    };
    assert_judged(&(events("invoke") + &events("ok")), &["G2-item"], &[RepeatableRead]);
}

/// Rows that exist before the first transaction show a value that none wrote.
#[test]
fn registers_may_begin_with_a_value() {
    let text = concurrent(&["[:r x 0] [:r y 0]", "[:r x 0] [:w y 2]", "[:r y 2] [:r x 0]"]);
    let judged = |request: &Request| {
        let judged = assess(&text, None, Some("rw-register"), request).expect("the history is in order").judged;
        (judged.judgement.verdict.word(), judged.judgement.headline)
    };
    let (verdict, headline) = judged(&Request::default());
    assert!(verdict == "fail" && headline.ends_with("`--initial 0`"), "{headline}");
    assert_eq!(judged(&Request::default().initial(Datum::Int(0))).0, "pass");
    assert_eq!(judged(&Request::default().initial(Datum::Int(1))).0, "fail");
}
