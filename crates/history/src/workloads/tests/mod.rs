//! Each judge with a history that is right, one for each way to be wrong, and one that shows nothing.

mod locks_and_jobs;
mod logs;
mod made_up;
mod sets;
mod transactions;

use super::*;
use crate::linearizability::Limits;

type Judge = fn(&History) -> Result<Judgement, BadHistory>;

/// Reads lines such as `0 invoke add 1`, apart by semicolons: process, type, function and value.
pub(super) fn history(script: &str) -> History {
    let lines = script.split(';').map(|line| {
        let mut words = line.trim().splitn(4, ' ');
        let mut next = || words.next().expect("process, type, function, value");
        let (process, kind, function, value) = (next(), next(), next(), next());
        format!("{{:process {process} :type :{kind} :f :{function} :value {value}}}\n")
    });
    History::read(&lines.collect::<String>(), None).expect("a sound script")
}

/// Operations that do not overlap: `0 add 1; 1 read -> [1]`. An ending of `!` means an unknown outcome, `?` a failure.
pub(super) fn sequence(operations: &str) -> History {
    let each = operations.split(';').map(|operation| {
        let operation = operation.trim();
        let (operation, kind) = match (operation.strip_suffix('!'), operation.strip_suffix('?')) {
            (Some(rest), _) => (rest, "info"),
            (_, Some(rest)) => (rest, "fail"),
            _ => (operation, "ok"),
        };
        let (asked, answer) = operation.split_once("->").unwrap_or((operation, ""));
        let mut words = asked.trim().splitn(3, ' ');
        let (process, function) = (words.next().expect("a process"), words.next().expect("a function"));
        let input = words.next().unwrap_or("nil");
        let answer = if answer.is_empty() { input } else { answer.trim() };
        format!("{process} invoke {function} {input}; {process} {kind} {function} {answer}")
    });
    history(&each.collect::<Vec<_>>().join(";"))
}

/// Holds histories against a judge: what is expected, a part of the headline, and the operations.
pub(super) fn expect(judge: Judge, cases: &[(Verdict, &str, &str)]) {
    for (verdict, says, operations) in cases {
        let judgement = judge(&sequence(operations)).unwrap_or_else(|bad| panic!("{operations}: {bad}"));
        assert_eq!(judgement.verdict, *verdict, "{operations}: {}", judgement.headline);
        assert!(judgement.headline.contains(says), "{operations}: {}", judgement.headline);
        assert_eq!(judgement.picture.is_some(), *verdict == Verdict::Fail, "{operations}");
    }
}

use Verdict::{Fail, Pass, Unknown};

#[test]
fn ids_are_unique() {
    let cases = [
        (Pass, "3 ids", "0 generate -> 1; 1 generate -> [1 2]; 0 generate -> \"1\"; 1 generate!"),
        (Fail, "the id 7 was given twice, to process 0, line 2 and to process 1, line 6", {
            "0 generate -> 7; 0 generate -> 8; 1 generate -> 7"
        }),
        (Unknown, "no id was given", "0 generate!; 1 generate?"),
    ];
    expect(unique_ids::judge, &cases);
}

#[test]
fn an_echo_repeats_what_it_hears() {
    let cases = [
        (Pass, "2 answers", "0 echo \"a b\"; 0 echo 5 -> {:type \"echo_ok\", :echo 5}"),
        (Fail, "different: `5` was answered with `6`", "0 echo 5 -> 6"),
        (Fail, "unanswered: the request `5`", "0 echo 5!"),
    ];
    expect(echo::judge, &cases);
}

#[test]
fn what_goes_into_a_total_queue_comes_out() {
    let cases = [
        (Pass, "what was acknowledged came out, 2 values", "0 enqueue 1; 0 enqueue 2; 1 dequeue -> 2; 1 drain -> [1]"),
        (Pass, "1 value more than once", "0 enqueue 1; 1 dequeue -> 1; 1 drain -> [1]"),
        (Pass, "0 values in all", "0 enqueue 1!; 1 drain -> [1]"),
        (Fail, "lost: 1 was acknowledged (process 0, line 2) and never came out", "0 enqueue 1; 1 drain -> []"),
        (Fail, "lost: 1 was", "0 enqueue 1; 0 enqueue 1; 1 drain -> [1]"),
        (Fail, "lost: 1 was", "0 enqueue 1; 0 enqueue 2; 1 dequeue!; 1 drain -> []"),
        (Fail, "unexpected: 3 came out", "0 enqueue 1; 1 drain -> [1 3]"),
        (Fail, "failed: 1 came out", "0 enqueue 1?; 1 dequeue -> 1"),
        (Unknown, "nothing shows that the queue was emptied", "0 enqueue 1; 0 enqueue 2; 1 dequeue -> 2"),
        (Unknown, "1 dequeue of unknown outcome", "0 enqueue 1; 1 dequeue!; 1 drain -> []"),
        (Unknown, "a `drain` of unknown outcome", "0 enqueue 1; 1 drain!; 1 drain -> []"),
    ];
    expect(queues::total, &cases);
}

#[test]
fn a_queue_without_order_gives_each_value_once() {
    let judge = |history: &History| queues::unordered(history, Limits::default());
    let cases = [
        (Pass, "linearizable", "0 enqueue 1; 0 enqueue 2; 1 dequeue -> 2"),
        (Pass, "linearizable", "0 enqueue 1!; 1 dequeue -> 1; 1 dequeue!"),
        (Pass, "linearizable", "0 enqueue 1; 0 enqueue 2; 1 dequeue!; 2 dequeue!; 3 dequeue -> nil"),
        (Fail, "not linearizable", "0 enqueue 1; 0 enqueue 2; 1 dequeue!; 3 dequeue -> nil"),
        (Fail, "not linearizable", "0 enqueue 1; 1 dequeue -> 1; 1 dequeue -> 1"),
        (Fail, "not linearizable", "1 dequeue -> 1; 0 enqueue 1"),
    ];
    expect(judge, &cases);
}

#[test]
fn a_counter_settles_on_a_possible_sum() {
    let cases = [
        (Pass, "all last reads are possible: 5", "0 add 2; 1 read -> 0; 0 add 3; 0 read -> 5; 1 read -> 5"),
        (Pass, "possible: 5, 7", "0 add 5; 1 add 2!; 2 add 9?; 0 read -> 5; 3 read -> 7"),
        (Fail, "a last read is 4 (process 1, line 8), but the acknowledged additions come to 5; possible: 5", {
            "0 add 2; 0 add 3; 0 read -> 5; 1 read -> 4"
        }),
        (
            Fail,
            "3 additions of unknown outcome; possible: 8 to 10, 13 to 15",
            "0 add 10; 1 add 5!; 2 add -1!; 3 add -1!; 0 read -> 15; 4 read -> 11",
        ),
        (Unknown, "no process ended with a read", "0 read -> 0; 0 add 2"),
        (Unknown, "no process ended with a read", "0 add 2; 0 read -> 0; 0 read!"),
    ];
    expect(final_sum::judge, &cases);
}

#[test]
fn keys_are_judged_apart() {
    let text = |second: &str| {
        let line =
            |key, kind, f, value: &str| format!("{{:process {key} :type :{kind} :f :{f} :key {key} :value {value}}}\n");
        let one = |key, f, input, answer| line(key, "invoke", f, input) + &line(key, "ok", f, answer);
        [one(1, "add", "5", "5"), one(2, "add", "6", "6"), one(1, "read", "nil", "[5]"), one(2, "read", "nil", second)]
            .concat()
    };
    let judge = |text: &str| growing_set::judge(&History::read(text, None).expect("sound")).expect("a set");
    let right = judge(&text("[6]"));
    assert_eq!(right.verdict, Pass);
    assert!(right.headline.contains("2 keys"), "{}", right.headline);
    let wrong = judge(&text("[]"));
    assert_eq!(wrong.verdict, Fail);
    assert!(wrong.headline.starts_with("key 2: lost: 6"), "{}", wrong.headline);
}

#[test]
fn what_means_nothing_is_named_with_its_line() {
    let judges: [(Judge, &str); 7] = [
        (growing_set::judge, "0 add 1; 0 read -> 5"),
        (growing_set::judge, "0 add 1; 0 remove 5"),
        (final_sum::judge, "0 add 1; 0 add \"a\""),
        (queues::total, "0 enqueue 1; 0 peek -> 1"),
        (unique_ids::judge, "0 generate -> 1; 0 generate -> nil"),
        (log::judge, "0 poll -> {}; 0 poll -> [[:poll {1 [5]}]]"),
        (log::judge, "0 poll -> {}; 0 seek 5"),
    ];
    let problems = judges.map(|(judge, operations)| judge(&sequence(operations)).expect_err(operations).to_string());
    insta::assert_snapshot!(problems.join("\n"));
}
