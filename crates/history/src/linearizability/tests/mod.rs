//! The checker against a checker that tries everything, and against histories whose verdicts are known.

mod words;

use super::*;
use crate::Verdict;
use crate::history::{Datum, Event, EventKind, Recorder};
use crate::judgement::{Request, Subject};
use crate::models::cas_register::CasRegister;
use crate::models::counter::Counter;
use crate::models::key_value::KeyValue;
use crate::models::list::List;
use crate::models::lock::Lock;
use crate::models::queue::Queue;
use crate::models::register::Register;
use crate::models::set::Set;
use crate::models::starting::Starting;
use crate::sample::Sample;
use faultlab_core::engine::trace::Outcome;
use std::collections::BTreeSet;
use std::path::Path;

/// Tries every order of what is left, with no memory and no cleverness.
fn any_order<M: Model>(model: &M, calls: &[Call<'_, M::Op>], left: &mut Vec<usize>, state: &M::State) -> bool {
    if left.iter().all(|place| calls[*place].end == NEVER) {
        return true;
    }
    for at in 0..left.len() {
        let call = &calls[left[at]];
        if left.iter().any(|other| calls[*other].end < call.begin) {
            continue;
        }
        if let Some(next) = model.step(state, &call.op, call.seen) {
            let place = left.remove(at);
            let found = any_order(model, calls, left, &next);
            left.insert(at, place);
            if found {
                return true;
            }
        }
    }
    false
}

/// Histories of one model on which both checkers must agree; returns how many were linearizable.
fn compare<M: Model>(model: &M, count: u64) -> u64 {
    let mut holds = 0;
    for seed in 0..count {
        let sample = Sample {
            clients: 2 + seed as u32 % 4,
            operations: 3 + seed as u32 % 5,
            unknown: [0, 0, 30, 60][seed as usize / 7 % 4],
            keys: 0,
            distinct: seed / 4 % 3 == 0,
        };
        let legal = seed % 4 == 0;
        let history = if legal { sample.legal(model, seed) } else { sample.mutated(model, seed) };
        let whole = check(model, &history, Limits::default()).expect("a made-up history can be read");
        check_small_budgets(model, &history, &whole);
        for part in parts(model, &history).expect("a made-up history can be read") {
            let mut all: Vec<usize> = (0..part.calls.len()).collect();
            let expected = any_order(model, &part.calls, &mut all, &model.initial());
            assert_eq!(matches!(whole, Linearizability::Holds { .. }), expected, "{} {seed}: {history:?}", M::NAME);
            assert!(expected || !legal, "{} {seed}: a legal history must be legal: {history:?}", M::NAME);
            holds += u64::from(expected);
            let plain = search(model, &part.calls, &mut Limits::default());
            let short = settle::find(model, &part.calls, &mut Budget::from(Limits::default()));
            for found in [plain, short] {
                match &found {
                    Found::Order(order) => {
                        assert!(expected, "{} {seed}: {history:?}", M::NAME);
                        // The way for distinct writes tells no order.
                        if !order.is_empty() {
                            check_order(model, &part.calls, order);
                        }
                    }
                    Found::Stuck { order, culprit } => {
                        assert!(!expected, "{} {seed}: {history:?}", M::NAME);
                        assert!(!order.contains(culprit));
                        explain(model, &history, &part, order, *culprit);
                        check_culprit(model, &part.calls, *culprit);
                    }
                    Found::Exhausted => panic!("{} {seed}: small histories exhaust nothing", M::NAME),
                }
            }
        }
    }
    holds
}

/// With few steps less is known, but nothing else: the same operation is at fault, unless the answer says that it was not found.
fn check_small_budgets<M: Model>(model: &M, history: &History, whole: &Linearizability) {
    for steps in [1, 4] {
        let found = check(model, history, Limits { steps, ..Limits::default() }).expect("it was read before");
        match (&found, whole) {
            (Linearizability::Unknown { .. }, _) => {}
            (Linearizability::Broken(found), Linearizability::Broken(_)) if !found.is_located() => {}
            (Linearizability::Broken(found), Linearizability::Broken(whole)) => {
                // The elements of a set are judged one by one, and the first of them may be undecided.
                if model.collection().is_none() {
                    assert_eq!(found.culprit, whole.culprit, "{history:?}");
                    assert_eq!(ended_before_the_culprit(history, found), ended_before_the_culprit(history, whole));
                }
            }
            _ => assert_eq!(found, *whole, "{history:?}"),
        }
    }
}

/// What every legal order has. An operation that is still under way may be in it or not.
fn ended_before_the_culprit(history: &History, violation: &Violation) -> BTreeSet<u32> {
    let end = |place: u32| {
        let completion = history.operations[place as usize].completion.as_ref();
        completion
            .filter(|completion| completion.outcome != Outcome::Unknown)
            .map_or(NEVER, |completion| completion.at.order)
    };
    violation.order.iter().copied().filter(|place| end(*place) < end(violation.culprit)).collect()
}

/// An order that was found is legal, respects time and leaves nothing out that must be in.
fn check_order<M: Model>(model: &M, calls: &[Call<'_, M::Op>], order: &[u32]) {
    let mut state = model.initial();
    for (at, place) in order.iter().enumerate() {
        let call = &calls[*place as usize];
        assert!(order[at + 1..].iter().all(|later| calls[*later as usize].end > call.begin), "against time: {order:?}");
        state = model.step(&state, &call.op, call.seen).expect("a legal order");
    }
    let missing = |place: &u32| calls[*place as usize].end != NEVER && !order.contains(place);
    assert!(!(0..calls.len() as u32).any(|place| missing(&place)));
}

/// Up to just before the culprit's end the history has an order, and with that end it has none.
fn check_culprit<M: Model>(model: &M, calls: &[Call<'_, M::Op>], culprit: u32) {
    let end = calls[culprit as usize].end;
    for (limit, expected) in [(end, true), (end + 1, false)] {
        let begun = calls.iter().filter(|call| call.begin < limit);
        let cut: Vec<_> = begun
            .map(|call| {
                let over = call.end < limit;
                // What has not ended by then may be left out, but if it takes effect, its answer is known to us.
                Call {
                    op: call.op.clone(),
                    seen: call.seen,
                    begin: call.begin,
                    end: if over { call.end } else { NEVER },
                }
            })
            .collect();
        let mut all: Vec<usize> = (0..cut.len()).collect();
        assert_eq!(any_order(model, &cut, &mut all, &model.initial()), expected);
    }
}

#[test]
#[ignore = "long"]
fn the_search_agrees_with_trying_everything() {
    let count = 4_000;
    let holds = [
        compare(&Register, count),
        compare(&CasRegister, count),
        compare(&KeyValue, count),
        compare(&Counter, count),
        compare(&Set, count),
        compare(&Queue, count),
        compare(&Lock, count),
        compare(&List, count),
    ];
    let items = Datum::list([0, 1, 0].map(Datum::Int));
    compare(&Starting::with(Queue, &items).expect("a queue holds a list"), count / 4);
    compare(&Starting::with(List, &items).expect("a list holds a list"), count / 4);
    let items = Datum::list([0, 3].map(Datum::Int));
    compare(&Starting::with(Set, &items).expect("a set holds a list"), count / 4);
    for holds in holds {
        // Neither verdict may be rare, or the comparison shows little.
        assert!(holds > count / 3 && holds < count * 49 / 50, "{holds} of {count} were linearizable");
    }
}

#[test]
fn the_short_way_agrees_with_trying_everything() {
    let mut counts = [0; 2];
    for seed in 0..20_000 {
        let (clients, unknown) = (2 + seed as u32 % 4, [0, 40][seed as usize / 8 % 2]);
        let sample = Sample { clients, operations: 3 + seed as u32 % 5, unknown, keys: 0, distinct: true };
        let history = if seed % 3 == 0 { sample.legal(&Register, seed) } else { sample.mutated(&Register, seed) };
        for part in parts(&Register, &history).expect("a made-up history can be read") {
            let Some(found) = zones::linearizable(&Register, &part.calls) else { continue };
            let mut all: Vec<usize> = (0..part.calls.len()).collect();
            assert_eq!(found, any_order(&Register, &part.calls, &mut all, &Datum::Nil), "{seed}: {history:?}");
            counts[usize::from(found)] += 1;
        }
    }
    assert!(counts.into_iter().all(|count| count > 1_000), "{counts:?}");
}

#[test]
#[ignore = "needs the public histories, in the folder FAULTLAB_HISTORIES"]
#[allow(clippy::disallowed_methods, reason = "the folder lies outside the repository")]
fn public_histories_get_their_known_verdicts() {
    let folder = std::env::var_os("FAULTLAB_HISTORIES").expect("FAULTLAB_HISTORIES names the folder of histories");
    let folder = Path::new(&folder);
    let verdicts = std::fs::read_to_string(folder.join("verdicts.tsv")).expect("FAULTLAB_HISTORIES has verdicts.tsv");
    let mut count = 0;
    for line in verdicts.lines().skip(1) {
        let (file, expected) = line.split_once('\t').expect("a file and its verdict");
        let text = std::fs::read_to_string(folder.join(file)).expect("a file that verdicts.tsv names");
        let history = History::read(&text, None).unwrap_or_else(|error| panic!("{file}: {error}"));
        let model = if file.starts_with("etcd") { "cas-register" } else { "key-value" };
        let subject = Subject::named(model).expect("a known model");
        let judgement = subject.judge(&history, &Request::default()).unwrap_or_else(|error| panic!("{file}: {error}"));
        let verdict = if expected == "linearizable" { Verdict::Pass } else { Verdict::Fail };
        assert_eq!(judgement.verdict, verdict, "{file}: {}", judgement.headline);
        count += 1;
    }
    assert!(count > 0, "verdicts.tsv names no history");
}

/// `count` operations of unknown outcome that overlap, and reads, one after the other, of values that nothing explains.
fn open(count: i64, [function, look]: [&str; 2], argument: impl Fn(i64) -> i64, seen: &[i64]) -> History {
    let mut recorder = Recorder::default();
    let mut take = |kind, process: i64, value| {
        let (process, function) = (process.to_string(), if process < 0 { look } else { function });
        recorder.take(Event {
            kind,
            process: &process,
            function: Some(function),
            key: None,
            value,
            time: None,
            line: 0,
        })
    };
    for process in 0..count {
        take(EventKind::Invoke, process, Datum::Int(argument(process))).expect("a first operation");
    }
    for value in seen {
        take(EventKind::Invoke, -1, Datum::Nil).expect("one at a time");
        take(EventKind::Complete(Outcome::Ok), -1, Datum::Int(*value)).expect("one at a time");
    }
    recorder.finish(None)
}

/// Sums of even numbers are never odd, but to see that the search would have to try them all.
fn exploding(count: i64) -> History {
    open(count, ["add", "read"], |number| 2 << number.min(40), &[(4 << count.min(40)) + 1])
}

#[test]
fn a_history_that_explodes_is_unknown_within_the_limits() {
    let history = exploding(40);
    for limits in [Limits { steps: 100_000, ..Limits::default() }, Limits { bytes: 10 << 20, ..Limits::default() }] {
        let found = check(&Counter, &history, limits).expect("a counter's history");
        assert!(matches!(found, Linearizability::Unknown { keys: 1, .. }), "{found:?}");
    }
}

#[test]
fn a_small_explosion_is_still_decided() {
    let found = check(&Counter, &exploding(8), Limits::default()).expect("a counter's history");
    assert!(matches!(found, Linearizability::Broken(_)), "{found:?}");
}

/// Clients that give up leave many commands of unknown outcome behind. Those whose effect no answer shows must cost
/// nothing.
#[test]
fn commands_that_were_given_up_do_not_explode() {
    let limits = Limits { steps: 20_000, ..Limits::default() };
    for (last, legal) in [(7, true), (50, false), (3, false)] {
        let history = open(50, ["write", "read"], |number| number, &[0, 3, 5, last]);
        let found = check(&CasRegister, &history, limits).expect("a register's history");
        match legal {
            true => assert_eq!(found, Linearizability::Holds { keys: 1 }),
            false => assert!(matches!(found, Linearizability::Broken(_)), "{found:?}"),
        }
    }
}

#[test]
fn long_histories_take_little() {
    for (clients, distinct) in [(5, true), (5, false), (20, false)] {
        let sample = Sample { clients, operations: 5_000, unknown: 0, keys: 0, distinct };
        let history = sample.legal(&Register, 7);
        let limits = Limits { steps: 3_000_000, bytes: 64 << 20, cancellation: None };
        let found = check(&Register, &history, limits).expect("a register's history");
        assert_eq!(found, Linearizability::Holds { keys: 1 }, "{clients} clients");
    }
}
