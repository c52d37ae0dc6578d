//! Workloads of transactions that show their mistakes in one or two reads.

use super::*;
use crate::judgement::Request;

fn bank(history: &History) -> Result<Judgement, BadHistory> {
    bank::judge(history, &Request::default(), false)
}

#[test]
fn the_money_stays_in_the_bank() {
    const TRANSFER: &str = "0 transfer {:from 0, :to 1, :amount 5}";
    expect(
        bank,
        &[
            (Verdict::Pass, "each of 2 reads shows the total 20", "0 read -> {0 10, 1 10}; 1 read -> {0 5, 1 15}"),
            (
                Verdict::Fail,
                "wrong total: a read shows the total 15, expected 20",
                "0 read -> {0 10, 1 10}; 1 read -> {0 5, 1 10}; 0 read -> {0 5, 1 15}",
            ),
            (Verdict::Fail, "negative balance: a read shows the balance -5 of account 1", "0 read -> [25 -5]"),
            (Verdict::Fail, "missing balance", "0 read -> {0 10, 1 nil}"),
            (Verdict::Unknown, "no read succeeded", TRANSFER),
        ],
    );
    let overdrawn = sequence("0 read -> [25 -5]");
    let judged = |request: Request| bank::judge(&overdrawn, &request, true).expect("a sound script").verdict;
    assert_eq!(judged(Request::default()), Verdict::Pass);
    // A total that every read has wrong shows only against a given one.
    assert_eq!(judged(Request::default().initial(Datum::Int(20))), Verdict::Pass);
    assert_eq!(judged(Request::default().initial(Datum::Int(30))), Verdict::Fail);
}

#[test]
fn readers_agree_about_the_order_of_two_writes() {
    let after = |reads: &str| format!("0 write [[:w 1 1]]; 1 write [[:w 2 1]]; {reads}");
    let (one, other) =
        ("0 read [[:r 1] [:r 2]] -> [[:r 1 1] [:r 2 nil]]", "1 read [[:r 2] [:r 1]] -> [[:r 2 1] [:r 1 nil]]");
    expect(
        long_fork::judge,
        &[
            (
                Verdict::Fail,
                "long fork: one read shows the write of key 1 without that of key 2",
                &after(&format!("{one}; {other}")),
            ),
            (Verdict::Pass, "agree", &after(&format!("{one}; 1 read [[:r 1] [:r 2]] -> [[:r 1 1] [:r 2 1]]"))),
            // Reads that show all keys or none could not have shown a fork.
            (Verdict::Unknown, "none of 1 reads", &after("0 read [[:r 1] [:r 2]] -> [[:r 1 1] [:r 2 1]]")),
        ],
    );
}

#[test]
fn two_inserts_that_exclude_each_other_do_not_both_succeed() {
    expect(
        adya::judge,
        &[
            (Verdict::Pass, "one insert succeeded for each of 2 keys", "0 insert [7 [1 nil]]; 1 insert [8 [nil 2]]"),
            (Verdict::Pass, "each of 1 keys", "0 insert [7 [1 nil]]; 1 insert [7 [nil 2]]?"),
            (Verdict::Fail, "G2: two inserts of key 7", "0 insert [7 [1 nil]]; 1 insert [7 [nil 2]]"),
        ],
    );
}
