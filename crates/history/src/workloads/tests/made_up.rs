//! Judges against histories made up by a system that keeps its promise, and the same with one answer spoiled.

use super::Verdict::{Fail, Pass};
use super::{Verdict, history};
use crate::history::History;
use crate::linearizability::Limits;
use crate::models::unordered_queue::UnorderedQueue;
use crate::sample::Sample;
use crate::workloads::{final_sum, growing_set, log, queues};
use faultlab_core::engine::random::{Domain, Stream};

/// Four nodes with a set each. A node learns what others have after some time, and everything before the last reads.
fn gossip(seed: u64, spoil: bool) -> History {
    let mut rng = Stream::new(seed, Domain::Client, 0);
    let mut nodes = vec![Vec::new(); 4];
    let mut lines = Vec::new();
    for element in 0..5 + rng.below(20) {
        let node = rng.below(4) as usize;
        let lost = rng.below(5) == 0;
        lines.push(format!("{node} invoke add {element}; {node} {} add {element}", if lost { "info" } else { "ok" }));
        if !lost || rng.below(2) == 0 {
            nodes[node].push(element);
        }
        let [from, to, reader] = [0; 3].map(|_| rng.below(4) as usize);
        let news: Vec<u64> = nodes[from].iter().filter(|element| !nodes[to].contains(element)).copied().collect();
        nodes[to].extend(news);
        lines.push(format!("{reader} invoke read nil; {reader} ok read {:?}", nodes[reader]).replace(',', ""));
    }
    let mut all: Vec<u64> = nodes.concat();
    all.sort_unstable();
    all.dedup();
    if spoil {
        all.remove(rng.below(all.len() as u64) as usize);
    }
    lines.extend((0..4).map(|node| format!("{node} invoke read nil; {node} ok read {all:?}").replace(',', "")));
    history(&lines.join(";"))
}

#[test]
fn gossip_loses_nothing_unless_an_element_is_taken_away() {
    for seed in 0..100 {
        let judge = |spoil| growing_set::judge(&gossip(seed, spoil)).expect("a set");
        assert_eq!(judge(false).verdict, Pass, "{seed}: {}", judge(false).headline);
        // An addition of unknown outcome that only its own node had may be the one taken away, if it was never read.
        let spoiled = judge(true);
        let is_unseen = spoiled.verdict == Pass && spoiled.detail["never_read"]["count"] != 0;
        assert!(spoiled.verdict == Fail || is_unseen, "{seed}: {}", spoiled.headline);
    }
}

/// The short way for queues without order, against the search.
#[test]
fn a_queue_without_order_needs_no_search() {
    let mut counts = [0; 2];
    for seed in 0..1_500 {
        let unknown = [0, 40][seed as usize % 2];
        let sample = Sample { clients: 3, operations: 4 + seed as u32 % 6, unknown, keys: 0, distinct: false };
        let history = match seed % 3 {
            0 => sample.legal(&UnorderedQueue, seed),
            _ => sample.mutated(&UnorderedQueue, seed),
        };
        let [short, long]: [Verdict; 2] = [
            queues::unordered(&history, Limits::default()).expect("a queue").verdict,
            crate::judgement::linearizable(&UnorderedQueue, &history, Limits::default()).expect("a queue").verdict,
        ];
        assert_eq!(short, long, "{seed}: {history:?}");
        counts[usize::from(short == Pass)] += 1;
    }
    assert!(counts.into_iter().all(|count| count > 150), "{counts:?}");
}

/// Every sum that a counter shows in the end is possible, whatever became of what was given up.
#[test]
fn a_counter_that_forgets_unknown_additions_is_right() {
    for seed in 0..100 {
        let mut rng = Stream::new(seed, Domain::Client, 0);
        let (mut sum, mut known) = (0, 0);
        let mut lines = Vec::new();
        for process in 0..1 + rng.below(200) {
            let number = rng.below(10) as i64 - 5;
            let kind = ["ok", "ok", "info", "fail"][rng.below(4) as usize];
            if kind == "ok" || kind == "info" && rng.below(2) == 0 {
                sum += number;
            }
            known += i64::from(kind == "ok") * number;
            lines.push(format!("{process} invoke add {number}; {process} {kind} add {number}"));
        }
        let judge = |sum: i64| {
            let last = format!("900 invoke read nil; 900 ok read {sum}");
            final_sum::judge(&history(&format!("{};{last}", lines.join(";")))).expect("a counter").verdict
        };
        assert_eq!([judge(sum), judge(known), judge(sum + 5_000)], [Pass, Pass, Fail], "{seed}");
    }
}

/// Two clients send to one log while two others read it to its end.
#[test]
fn a_log_is_right_until_two_messages_change_places() {
    for seed in 0..100 {
        let mut rng = Stream::new(seed, Domain::Client, 0);
        let (mut offset, mut log, mut lines) = (0, Vec::new(), Vec::new());
        for message in 0..4 + rng.below(20) {
            offset += 1 + rng.below(3) * rng.below(1_000_000);
            log.push((offset, message));
            let sender = rng.below(2);
            lines.push(format!(
                "{sender} invoke send [[:send 1 {message}]]; {sender} ok send [[:send 1 [{offset} {message}]]]"
            ));
        }
        let judge = |log: &[(u64, u64)], batch: usize| {
            let mut lines = lines.clone();
            for reader in 2..4 {
                lines.extend(log.chunks(batch).map(|batch| {
                    let pairs: Vec<String> =
                        batch.iter().map(|(offset, message)| format!("[{offset} {message}]")).collect();
                    let pairs = pairs.join(" ");
                    format!("{reader} invoke poll [[:poll]]; {reader} ok poll [[:poll {{1 [{pairs}]}}]]")
                }));
            }
            log::judge(&history(&lines.join(";"))).expect("a log").verdict
        };
        let batch = 1 + rng.below(4) as usize;
        assert_eq!(judge(&log, batch), Pass, "{seed}");
        let at = rng.below(log.len() as u64 - 1) as usize;
        log.swap(at, at + 1);
        assert_eq!(judge(&log, batch), Fail, "{seed}");
        log.swap(at, at + 1);
        log.remove(at);
        assert_eq!(judge(&log, batch), Fail, "{seed}");
    }
}
