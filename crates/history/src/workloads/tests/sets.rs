//! Sets: what Jepsen's `set-full` and `set` tell apart.

use super::Verdict::{Fail, Pass, Unknown};
use super::{expect, history, sequence};
use crate::Verdict;
use crate::workloads::growing_set::{judge, judge_everywhere, judge_final};

#[test]
fn a_growing_set_loses_nothing() {
    let cases = [
        (Pass, "the set, 2 elements", "0 add 1; 0 add 2; 1 read -> [2 1]"),
        (Pass, "earlier reads lack 1 of them", "0 broadcast 1; 1 read -> []; 1 read -> [1]"),
        (Pass, "the set, 1 element", "0 broadcast 1; 1 read -> {:messages [1]}; 0 topology {}"),
        (Fail, "lost: 1 was acknowledged (process 0, line 2), and the last read does not have it", {
            "0 add 1; 0 add 2; 1 read -> [1]; 1 read -> [2]"
        }),
        (Fail, "lost: 1 was read (process 1, line 4)", "0 add 1!; 1 read -> [1]; 1 read -> []"),
        (Fail, "duplicated: a read has 1 more than once", "0 add 1; 1 read -> [1 1]"),
        (Fail, "unexpected: a read has 7, which nothing added", "0 add 1; 1 read -> [1 7]"),
        (Fail, "failed: a read has 1, whose `add` failed", "0 add 1?; 0 add 2; 1 read -> [1 2]"),
        (Unknown, "no read succeeded", "0 add 1; 0 read!"),
        (Unknown, "no element is known", "0 add 1!; 1 read -> []"),
    ];
    expect(judge, &cases);
}

#[test]
fn a_converging_set_reaches_every_process() {
    let cases = [
        (Pass, "the last reads have everything", "0 add 1; 1 read -> []; 0 add 2!; 1 read -> [1]; 0 read -> [1]"),
        (
            Fail,
            "lost: 1 was acknowledged (process 0, line 2), and the last read does not have it (process 1, line 4)",
            { "0 add 1; 1 read -> []; 0 read -> [1]" },
        ),
        (Unknown, "no process ended with a read", "1 read -> []; 0 add 1; 1 read!"),
    ];
    expect(judge_everywhere, &cases);
    assert_eq!(judge(&sequence("0 add 1; 1 read -> []; 0 read -> [1]")).expect("a set").verdict, Pass);
}

/// An element that is added while a read runs may be in it or not, and neither shows anything about a loss.
#[test]
fn a_read_that_overlaps_the_addition_proves_no_loss() {
    let verdict = |script: &str| judge(&history(script)).expect("a set").verdict;
    let [add, added, read] = ["0 invoke add 5", "0 ok add 5", "1 invoke read nil"];
    for order in [[read, add, "R", added], [read, add, added, "R"], [add, read, "R", added], [add, read, added, "R"]] {
        let script = |answer: &str| order.map(|line| if line == "R" { answer } else { line }).join(";");
        assert_eq!(verdict(&script("1 ok read #{5}")), Pass);
        assert_eq!(verdict(&script("1 ok read #{}")), Unknown);
    }
    assert_eq!(verdict(&[add, added, read, "1 ok read #{}"].join(";")), Fail);
}

#[test]
fn lost_and_late_elements_are_told_apart() {
    // 0 and 1 are known; 1 is missing once and comes back, 0 does not.
    let script = "0 invoke add 0; 0 ok add 0; 1 invoke add 1; 2 invoke read nil; 2 ok read #{1}; 1 ok add 1; \
        2 invoke read nil; 3 invoke read nil; 3 ok read #{1}; 2 ok read #{0}";
    let judgement = judge(&history(script)).expect("a set");
    assert_eq!(judgement.verdict, Fail);
    assert_eq!(judgement.detail["lost"], serde_json::json!({ "count": 1, "elements": [0] }));
    assert_eq!(judgement.detail["stale"], serde_json::json!({ "count": 1, "elements": [1] }));
    assert_eq!((&judgement.detail["anomaly"], &judgement.detail["culprit"]["line"]), (&"lost".into(), &8.into()));
    insta::assert_snapshot!(judgement.text);
}

#[test]
fn a_final_read_has_what_was_acknowledged() {
    let cases = [
        (Pass, "2 elements in all", "0 add 1; 0 add 2!; 0 add 3!; 0 read -> []; 1 read -> #{1 2}"),
        (Pass, "0 elements in all", "0 add 1!; 1 read -> #{}"),
        (Fail, "lost: 1 was acknowledged", "0 add 1; 1 read -> #{1}; 1 read -> #{}"),
        (Fail, "unexpected: a read has 30", "0 add 1; 1 read -> #{1 30}"),
        (Fail, "failed: a read has 20", "0 add 1; 0 add 20?; 1 read -> #{1 20}"),
        (Unknown, "no read succeeded", "0 add 1; 1 read?"),
        (Unknown, "1 element acknowledged only after the last read", "0 add 1; 1 read -> [1]; 0 add 2"),
    ];
    expect(judge_final, &cases);
    let all = "0 add 0; 0 add 1; 1 add 10!; 1 add 11!; 2 add 21?; 4 read -> #{0 10 30}";
    let judgement = judge_final(&sequence(all)).expect("a set");
    assert_eq!(judgement.verdict, Verdict::Fail);
    for (class, element) in [("lost", 1), ("recovered", 10), ("unexpected", 30)] {
        assert_eq!(judgement.detail[class], serde_json::json!({ "count": 1, "elements": [element] }));
    }
}
