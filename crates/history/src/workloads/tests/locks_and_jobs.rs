//! Locks with leases, and queues of jobs.

use super::Verdict::{Fail, Pass, Unknown};
use super::{Judge, Verdict, expect, history, sequence};
use crate::history::History;
use crate::workloads::{job_queue, leased_lock};
use faultlab_core::engine::{Span, Time};

/// The same history, with this many milliseconds from each event to the next.
fn timed(mut history: History, gap: u64) -> History {
    history.timed = true;
    for operation in &mut history.operations {
        let end = operation.completion.as_mut().map(|end| &mut end.at);
        for moment in end.into_iter().chain([&mut operation.invoked]) {
            moment.time = Time::ZERO + Span::from_millis(gap * u64::from(moment.order));
        }
    }
    history
}

fn verdict(judge: Judge, history: &History) -> Verdict {
    judge(history).expect("the operations fit").verdict
}

#[test]
fn a_lock_has_one_holder_and_its_tokens_grow() {
    let contended = "0 acquire {:owner 1} -> 5; 1 acquire {:owner 2} -> false";
    let cases = [
        (Pass, "2 grants with growing tokens", "0 release 1; 1 acquire {:owner 3} -> 9"),
        (Pass, "2 grants", "0 release 1!; 1 acquire {:owner 3} -> 9"),
        (Pass, "1 grant", "1 acquire {:owner 3}!"),
        (Pass, "2 grants", "0 acquire {:owner 1} -> 5"),
        (Fail, "held twice: owner 3 got the lock", "1 acquire {:owner 3} -> 9"),
        (Fail, "while owner 1 held it", "1 release 2; 1 acquire {:owner 3} -> nil"),
        (Fail, "the token 4 was given", "0 release 1; 1 acquire {:owner 3} -> 4"),
        (Fail, "after the token 5", "0 release 1; 1 acquire {:owner 3} -> 5"),
    ];
    for (verdict, says, rest) in cases {
        expect(leased_lock::judge, &[(verdict, says, &format!("{contended}; {rest}"))]);
    }
    let cases = [
        (Unknown, "never granted", "0 acquire {:owner 1} -> false"),
        (Unknown, "was not tested", "0 acquire {:owner 1} -> nil; 0 release 1; 1 acquire {:owner 2} -> nil"),
        (Unknown, "was not tested", "0 release 1!; 0 acquire {:owner 1} -> nil; 1 acquire {:owner 2} -> nil"),
    ];
    expect(leased_lock::judge, &cases);
}

#[test]
fn a_lease_counts_from_its_request() {
    let both = sequence("0 acquire {:owner 1 :lease_ms 1000} -> 1; 1 acquire {:owner 2 :lease_ms 1000} -> 2");
    assert_eq!(verdict(leased_lock::judge, &timed(both.clone(), 299)), Fail);
    assert_ne!(verdict(leased_lock::judge, &timed(both.clone(), 300)), Fail);
    assert!(leased_lock::judge(&both).is_err(), "a lease needs times");
    // The first answer is so slow that its lease is over, and its token is old.
    let slow = history(
        "0 invoke acquire {:owner 1 :lease_ms 100}; 1 invoke acquire {:owner 2 :lease_ms 1000}; \
         1 ok acquire 2; 0 ok acquire 1",
    );
    assert_eq!(verdict(leased_lock::judge, &timed(slow, 100)), Pass);
}

#[test]
fn a_job_is_delivered_until_it_is_done() {
    let cases = [
        (Pass, "of 1 job; 0 redelivered", "0 enqueue 1; 1 take -> 1; 1 acknowledge 1; 1 drain"),
        (Pass, "1 redelivered", "0 enqueue 1; 1 take -> 1; 1 drain -> 1; 1 drain"),
        (Pass, "1 redelivered", "0 enqueue 1; 1 take -> 1; 1 acknowledge 1; 0 take -> 1"),
        (Pass, "no job was lost", "0 enqueue 1; 0 enqueue 2!; 0 take -> 2; 1 take -> 1; 1 acknowledge 1!; 1 drain"),
        (Fail, "lost: job 1 was enqueued", "0 enqueue 1; 1 drain"),
        (Fail, "never came back", "0 enqueue 1; 1 take -> 1; 1 acknowledge 1?; 1 drain"),
        (Fail, "lost: job 1", "0 enqueue 1; 0 enqueue 2; 1 take!; 1 drain"),
        (Fail, "unexpected: job 1", "1 take -> 1; 0 enqueue 1; 1 acknowledge 1"),
        (Fail, "failed: job 1", "0 enqueue 1?; 1 drain -> 1"),
        (Unknown, "1 take of unknown outcome", "0 enqueue 1; 1 take!; 1 drain"),
        (Unknown, "no drain emptied", "1 drain; 0 enqueue 1"),
        (Unknown, "no drain emptied", "0 enqueue 1; 0 drain; 1 drain?"),
        (Unknown, "no job was enqueued", "0 enqueue 1?; 0 drain"),
    ];
    expect(job_queue::judge, &cases);
    let late = sequence("0 enqueue 1; 1 take -> 1; 1 drain {:after_ms 100} -> nil");
    assert_eq!(verdict(job_queue::judge, &timed(late.clone(), 99)), Unknown);
    assert_eq!(verdict(job_queue::judge, &timed(late, 100)), Fail);
}
