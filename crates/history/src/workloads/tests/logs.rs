//! Logs: each anomaly of Jepsen's `kafka` in a history of a few lines, and histories that only look wrong.

use super::Verdict::{Fail, Pass, Unknown};
use super::{expect, sequence};
use crate::workloads::log::judge;

/// Sends 1, 2, 3 to the key `x`, at the offsets 0, 1 and 5.
const SENT: &str = "9 send [[:send :x 1]] -> [[:send :x [0 1]]]; 9 send [[:send :x 2]] -> [[:send :x [1 2]]]; 9 send [[:send :x 3]] -> [[:send :x [5 3]]]";

fn after_sending(cases: &[(super::Verdict, &str, &str)]) {
    for (verdict, says, operations) in cases {
        expect(judge, &[(*verdict, says, &format!("{SENT}; {operations}"))]);
    }
}

#[test]
fn polls_follow_the_log() {
    after_sending(&[
        (Pass, "3 messages in 1 key", "0 poll [[:poll]] -> [[:poll {:x [[0 1] [1 2] [5 3]]}]]"),
        (
            Pass,
            "3 messages",
            "0 poll [[:poll]] -> [[:poll {:x [[0 1]]}]]; 0 poll [[:poll]] -> [[:poll {:x [[1 2] [5 3]]}]]",
        ),
        (Fail, "skipped: a client polled offset 0 of key x and then offset 5, past message 2 at offset 1", {
            "1 poll -> [[:poll {:x [[0 1] [1 2]]}]]; 0 poll -> [[:poll {:x [[0 1] [5 3]]}]]"
        }),
        (Fail, "backwards: a client polled offset 1 of key x and then offset 0", {
            "1 poll -> [[:poll {:x [[0 1] [1 2] [5 3]]}]]; 0 poll -> [[:poll {:x [[1 2]]}]]; 0 poll -> [[:poll {:x [[0 1]]}]]"
        }),
        (
            Fail,
            "lost: message 2 of key x was acknowledged",
            "0 poll -> [[:poll {:x [[0 1]]}]]; 1 poll -> [[:poll {:x [[5 3]]}]]",
        ),
        (Fail, "unseen: message 3 of key x", "0 poll -> [[:poll {:x [[0 1] [1 2]]}]]"),
        (Unknown, "nothing polled the key after that", "0 assign [:y]; 0 poll -> [[:poll {}]]"),
        (Unknown, "no `poll` succeeded", "0 poll!"),
    ]);
}

#[test]
fn offsets_and_messages_belong_together() {
    after_sending(&[
        (Fail, "conflicting: offset 5 of key x has the messages 3 and 4", {
            "0 send [[:send :x 4]] -> [[:send :x [5 4]]]; 0 poll -> [[:poll {:x [[0 1] [1 2] [5 3]]}]]"
        }),
        (Fail, "duplicated: message 3 of key x has the offsets 5 and 6, but was sent once", {
            "0 poll -> [[:poll {:x [[0 1] [1 2] [5 3] [6 3]]}]]"
        }),
        (Pass, "3 messages", "9 send [[:send :x 3]]!; 0 poll -> [[:poll {:x [[0 1] [1 2] [5 3] [6 3]]}]]"),
        (
            Fail,
            "unexpected: a poll has message 8 of key x, which nothing sent",
            "0 poll -> [[:poll {:x [[0 1] [1 2] [5 3] [6 8]]}]]",
        ),
        (Fail, "failed: a poll has message 8 of key x, whose sending failed", {
            "1 send [[:send :x 8]]?; 0 poll -> [[:poll {:x [[0 1] [1 2] [5 3] [6 8]]}]]"
        }),
        (Fail, "sent backwards: a client sent to offset 5 of key x and then to offset 4", {
            "9 send [[:send :x 4]] -> [[:send :x [4 4]]]; 0 poll -> [[:poll {:x [[0 1] [1 2] [4 4] [5 3]]}]]"
        }),
        (Fail, "unexpected: a poll has message 4 of key x before it was sent", {
            "0 poll -> [[:poll {:x [[0 1] [1 2] [5 3] [6 4]]}]]; 9 send [[:send :x 4]] -> [[:send :x [6 4]]]"
        }),
    ]);
}

#[test]
fn other_keys_are_a_new_beginning() {
    let polls = |between: &str| {
        format!("{SENT}; 0 poll -> [[:poll {{:x [[0 1] [1 2] [5 3]]}}]]; {between}; 0 poll -> [[:poll {{:x [[0 1]]}}]]")
    };
    for (verdict, between) in [
        (Fail, "0 assign [:x :y]"),
        (Pass, "0 assign [:y]; 0 assign [:x]"),
        (Pass, "0 subscribe [:x]"),
        (Pass, "0 crash!"),
        (Fail, "0 assign [:y]?"),
    ] {
        assert_eq!(judge(&sequence(&polls(between))).expect("a log").verdict, verdict, "{between}");
    }
}

#[test]
fn transactions_see_nothing_before_it_is_committed() {
    let cases = [
        (Fail, "uncommitted: a transaction polled message 1 of key x", {
            "0 txn [[:send :x 1] [:poll]] -> [[:send :x [0 1]] [:poll {:x [[0 1]]}]]"
        }),
        (Unknown, "not judged for isolation", {
            "0 txn [[:send :x 1] [:poll]] -> [[:send :x [0 1]] [:poll {}]]; 1 poll -> [[:poll {:x [[0 1]]}]]"
        }),
    ];
    expect(judge, &cases);
}

#[test]
fn messages_of_the_protocol_are_read_as_well() {
    let cases = [
        (Pass, "2 messages in 1 key", {
            "0 send {:key \"7\", :msg 1} -> {:offset 1000000000}; 0 send {:key \"7\", :msg 2} -> {:offset 9000000000}; \
             1 poll {:offsets {\"7\" 0}} -> {:msgs {\"7\" [[1000000000 1] [9000000000 2]]}}; \
             1 commit_offsets {:offsets {\"7\" 5}}; 1 list_committed_offsets {:keys [\"7\"]} -> {:offsets {}}"
        }),
        (
            Fail,
            "unseen: message 1 of key 7",
            "0 send {:key \"7\", :msg 1} -> {:offset 1}; 1 poll {:offsets {\"7\" 0}} -> {:msgs {}}",
        ),
    ];
    expect(judge, &cases);
}
