//! Each model by a few words, and the weaker promises.

use super::Model;
use super::multi_register::MultiRegister;
use super::mutex::{Mutex, OwnerMutex, ReentrantMutex};
use super::reading::parts;
use super::unordered_queue::UnorderedQueue;
use crate::Verdict;
use crate::history::{Datum, History};
use crate::judgement::{Consistency, Judgement, MODELS, Request, Subject, assess, linearizable};
use crate::linearizability::{Call, Limits, NEVER};
use crate::sample::Sample;

/// Judges lines such as `1 invoke write 5`, apart by semicolons.
fn judge(model: &str, consistency: Consistency, script: &str) -> Judgement {
    let lines = script.split(';').map(|line| {
        let mut words = line.split_whitespace();
        let mut next = || words.next().expect("process, type, function, value");
        let (process, kind, function) = (next(), next(), next());
        let value: Vec<&str> = words.collect();
        format!("{{:process {process} :type :{kind} :f :{function} :value {}}}\n", value.join(" "))
    });
    let history = History::read(&lines.collect::<String>(), None).expect("a sound script");
    let subject = Subject::named(model).expect("a known model");
    subject.judge(&history, &Request::default().consistency(consistency)).expect("a script of this model")
}

/// Operations one after the other: `write 1; read 1`, each by a process of its own if it says so.
fn sequence(operations: &str) -> String {
    let each = operations.split(';').map(|operation| {
        let mut words = operation.split_whitespace();
        let process = words.next().expect("a process");
        let function = words.next().expect("a function");
        let rest: Vec<&str> = words.collect();
        let (input, answer) = rest.join(" ").split_once("->").map_or_else(
            || (rest.join(" "), "nil".to_owned()),
            |(input, answer)| (input.trim().to_owned(), answer.trim().to_owned()),
        );
        let input = if input.is_empty() { "nil".to_owned() } else { input };
        format!("{process} invoke {function} {input}; {process} ok {function} {answer}")
    });
    each.collect::<Vec<_>>().join(";")
}

fn verdict(model: &str, operations: &str) -> Verdict {
    judge(model, Consistency::Linearizable, &sequence(operations)).verdict
}

#[test]
fn every_model_does_what_it_says() {
    let legal = [
        ("register", "0 read -> nil; 0 write 1; 1 read -> 1"),
        ("key-value", "0 get -> nil; 0 append \"a\"; 0 append \"b\"; 1 get -> \"ab\"; 0 delete; 1 get -> \"\""),
        ("counter", "0 add 2; 1 add -3; 0 read -> -1"),
        ("set", "0 add 1; 0 add 2; 1 read -> [2 1]; 0 remove 1; 1 contains 1 -> false"),
        ("queue", "0 enqueue 1; 1 enqueue 2; 0 dequeue -> 1; 0 dequeue -> 2; 0 dequeue -> nil"),
        (
            "lock",
            "0 acquire -> 3; 1 acquire -> nil; 0 release 3 -> true; 1 acquire -> 4; 1 use 4 -> true; 0 use 3 -> false",
        ),
        ("list", "0 append 1; 1 append 2; 0 read -> [1 2]"),
        ("mutex", "0 acquire; 1 release; 1 acquire"),
        ("owner-mutex", "0 acquire; 0 release; 1 acquire"),
        ("reentrant-mutex", "0 acquire; 0 acquire; 0 acquire; 0 release; 0 release; 0 release; 1 acquire"),
        ("reentrant-mutex-2", "0 acquire; 0 acquire; 0 release; 0 release; 1 acquire"),
        ("multi-register", "0 txn [[:write :x 1] [:read :y nil]] -> [[:write :x 1] [:read :y nil]]"),
        ("multi-register", "0 txn [[:w :x 1]] -> [[:w :x 1]]; 1 txn [[:r :x nil]] -> [[:r :x 1]]"),
        ("unordered-queue", "0 enqueue 1; 1 enqueue 2; 0 dequeue -> 2; 0 dequeue -> 1; 0 dequeue -> nil"),
    ];
    for (model, operations) in legal {
        assert_eq!(verdict(model, operations), Verdict::Pass, "{model}: {operations}");
    }
    let illegal = [
        ("register", "0 write 1; 0 write 2; 1 read -> 1"),
        ("key-value", "0 put 1; 0 delete; 1 get -> 1"),
        ("counter", "0 add 2; 0 read -> 3"),
        ("set", "0 add 1; 1 read -> []"),
        ("set", "0 add 1; 0 add 2; 1 read -> [1 1]"),
        ("set", "0 add 1; 0 add 2; 1 read -> [1 1 2]"),
        ("queue", "0 enqueue 1; 1 enqueue 2; 0 dequeue -> 2"),
        ("lock", "0 acquire -> 3; 0 release 3 -> true; 1 acquire -> 3"),
        ("lock", "0 acquire -> 3; 1 acquire -> 4"),
        ("lock", "0 acquire -> 3; 0 release 3 -> true; 1 acquire -> 4; 1 use 4 -> true; 0 use 3 -> true"),
        ("list", "0 append 1; 1 append 2; 0 read -> [2 1]"),
        ("mutex", "0 acquire; 1 acquire"),
        ("mutex", "0 release"),
        ("owner-mutex", "0 acquire; 1 release"),
        ("owner-mutex", "0 acquire; 0 acquire"),
        ("reentrant-mutex", "0 acquire; 0 acquire; 0 release; 1 acquire"),
        ("reentrant-mutex-2", "0 acquire; 0 acquire; 0 acquire"),
        (
            "multi-register",
            "0 txn [[:write :x 1] [:write :y 1]]; 1 txn [[:r :x nil] [:r :y nil]] -> [[:r :x 1] [:r :y 2]]",
        ),
        ("unordered-queue", "0 enqueue 1; 0 dequeue -> 1; 0 dequeue -> 1"),
        ("unordered-queue", "0 enqueue 1; 0 dequeue -> nil"),
    ];
    for (model, operations) in illegal {
        assert_eq!(verdict(model, operations), Verdict::Fail, "{model}: {operations}");
    }
}

#[test]
fn a_stale_read_is_explained_in_words() {
    let script = sequence("0 write 3; 0 write 5; 1 read -> 3");
    let judgement = judge("register", Consistency::Linearizable, &script);
    insta::assert_snapshot!(judgement.text);
}

#[test]
fn a_stale_read_is_sequentially_consistent_and_two_orders_are_not() {
    let stale = sequence("0 write 1; 0 write 2; 1 read -> 1");
    assert_eq!(judge("register", Consistency::Linearizable, &stale).verdict, Verdict::Fail);
    assert_eq!(judge("register", Consistency::Sequential, &stale).verdict, Verdict::Pass);
    let disagree = sequence("0 write 1; 1 write 2; 2 read -> 1; 2 read -> 2; 3 read -> 2; 3 read -> 1");
    assert_eq!(judge("register", Consistency::Sequential, &disagree).verdict, Verdict::Fail);
}

#[test]
fn an_unknown_write_may_be_read_late_but_not_before_its_time() {
    let late = "0 invoke write 1; 0 info write nil; 1 invoke read nil; 1 ok read nil; 1 invoke read nil; 1 ok read 1";
    for consistency in [Consistency::Linearizable, Consistency::Sequential] {
        assert_eq!(judge("register", consistency, late).verdict, Verdict::Pass);
        let vanished = format!("{late}; 1 invoke read nil; 1 ok read nil");
        assert_eq!(judge("register", consistency, &vanished).verdict, Verdict::Fail);
    }
}

#[test]
fn broken_session_guarantees_are_found() {
    let cases = [
        ("read your writes", "0 write 1; 0 read -> nil"),
        ("monotonic reads", "0 write 1; 1 write 2; 2 read -> 1; 2 read -> 2; 3 read -> 2; 3 read -> 1"),
        ("writes follow reads", "0 read -> 2; 0 write 1; 1 read -> 1; 1 write 2"),
        ("together", "0 write 1; 0 write 2; 1 read -> 2; 1 read -> 1"),
    ];
    for (name, operations) in cases {
        let judgement = judge("register", Consistency::Session, &sequence(operations));
        assert_eq!(judgement.verdict, Verdict::Fail, "{name}");
        assert!(judgement.headline.contains(name), "{name}: {}", judgement.headline);
    }
    let fine = "0 write 1; 0 write 2; 1 read -> nil; 1 read -> 2; 2 read -> 1";
    assert_eq!(judge("register", Consistency::Session, &sequence(fine)).verdict, Verdict::Pass);
}

#[test]
fn convergence_looks_only_at_what_is_read_after_the_last_write() {
    let head = "0 write 1; 1 read -> nil; 0 write 2; ";
    let end = |reads: &str| judge("register", Consistency::Convergence, &sequence(&format!("{head}{reads}"))).verdict;
    assert_eq!(end("1 read -> 1; 1 read -> 2; 0 read -> 2"), Verdict::Pass);
    assert_eq!(end("1 read -> 1; 0 read -> 2"), Verdict::Fail);
    assert_eq!(end("1 read -> 7; 0 read -> 7"), Verdict::Fail);
    assert_eq!(end("1 read -> 2"), Verdict::Unknown);
}

/// Two registers that each have a legal order and none in common.
#[test]
fn registers_of_one_transaction_are_judged_together() {
    let pair = |x: i64, y: i64| format!("[[:read :x {x}] [:read :y {y}]]");
    let read = "[[:read :x nil] [:read :y nil]]";
    let script = |first: &str, second: &str| {
        format!(
            "0 invoke txn [[:write :x 1]]; 1 invoke txn [[:write :y 1]]; 2 invoke txn {read}; 2 ok txn {first}; \
             3 invoke txn {read}; 3 ok txn {second}; 0 ok txn [[:write :x 1]]; 1 ok txn [[:write :y 1]]"
        )
    };
    let text = |script: &str| {
        let lines = script.split(';').map(|line| {
            let words: Vec<&str> = line.trim().splitn(4, ' ').collect();
            format!("{{:process {} :type :{} :f :{} :value {}}}\n", words[0], words[1], words[2], words[3])
        });
        lines.collect::<String>()
    };
    let judge = |first: &str, second: &str| {
        let request = Request::default().initial(Datum::Int(0));
        assess(&text(&script(first, second)), None, Some("multi-register"), &request)
            .expect("registers")
            .judged
            .judgement
    };
    assert_eq!(judge(&pair(1, 0), &pair(1, 1)).verdict, Verdict::Pass);
    assert_eq!(judge(&pair(1, 0), &pair(0, 1)).verdict, Verdict::Fail);
}

/// Who failed to acquire a mutex proves nothing, and who gave up may hold it for ever.
#[test]
fn a_mutex_may_be_held_by_a_process_that_gave_up() {
    let script = |rest: &str| format!("0 invoke acquire nil; 0 info acquire nil; 1 invoke acquire nil; {rest}");
    let verdict = |model, rest: &str| judge(model, Consistency::Linearizable, &script(rest)).verdict;
    for model in ["mutex", "owner-mutex", "reentrant-mutex"] {
        assert_eq!(verdict(model, "1 fail acquire nil; 2 invoke acquire nil; 2 ok acquire nil"), Verdict::Pass);
        assert_eq!(verdict(model, "1 ok acquire nil; 2 invoke acquire nil; 2 ok acquire nil"), Verdict::Fail);
    }
    // Only without owners may another process release what the first one perhaps holds.
    let released = "1 fail acquire nil; 2 invoke release nil; 2 ok release nil";
    assert_eq!(verdict("mutex", released), Verdict::Pass);
    assert_eq!(verdict("owner-mutex", released), Verdict::Fail);
}

/// Whether the calls that are left have a legal order, tried in every order.
fn any_order<M: Model>(model: &M, left: &[&Call<'_, M::Op>], state: &M::State) -> bool {
    let follows = |at: usize| {
        let others = [&left[..at], &left[at + 1..]].concat();
        let next = model.step(state, &left[at].op, left[at].seen);
        others.iter().all(|other| other.end > left[at].begin)
            && next.is_some_and(|next| any_order(model, &others, &next))
    };
    left.iter().all(|call| call.end == NEVER) || (0..left.len()).any(follows)
}

/// Holds the search for legal orders of a model against trying everything. Of some histories an operation is missing, of others an
/// answer is changed.
fn compare<M: Model>(model: &M) {
    let mut counts = [0; 2];
    for seed in 0..1_000 {
        let unknown = [0, 40][seed as usize / 3 % 2];
        let sample = Sample { clients: 1 + seed as u32 % 4, operations: 6, unknown, keys: 0, distinct: false };
        let mut history = if seed % 3 == 1 { sample.mutated(model, seed) } else { sample.legal(model, seed) };
        if seed % 3 == 2 {
            history.operations.remove(seed as usize / 3 % history.operations.len());
        }
        let parts = match parts(model, &history) {
            Ok(parts) => parts,
            // The answer of another transaction does not fit.
            Err(_) if seed % 3 == 1 => continue,
            Err(bad) => panic!("{} {seed}: {bad}", M::NAME),
        };
        for part in parts {
            let expected = any_order(model, &part.calls.iter().collect::<Vec<_>>(), &model.initial());
            let found = linearizable(model, &history, Limits::default()).expect("it was read before").verdict;
            assert_eq!(found == Verdict::Pass, expected, "{} {seed}: {history:?}", M::NAME);
            counts[usize::from(expected)] += 1;
        }
    }
    assert!(counts.into_iter().all(|count| count > 20), "{}: {counts:?}", M::NAME);
}

#[test]
fn mutexes_queues_and_registers_agree_with_trying_everything() {
    compare(&Mutex);
    compare(&OwnerMutex::default());
    compare(&ReentrantMutex::default());
    compare(&MultiRegister);
    compare(&UnorderedQueue);
}

#[test]
fn a_set_converges_in_any_order_of_its_elements() {
    let end =
        |reads: &str| judge("set", Consistency::Convergence, &sequence(&format!("0 add 1; 0 add 2; {reads}"))).verdict;
    assert_eq!(end("0 read -> [1 2]; 1 read -> [2 1]"), Verdict::Pass);
    assert_eq!(end("0 read -> [1 2]; 1 read -> [2]"), Verdict::Fail);
}

#[test]
fn other_spellings_of_functions_mean_the_same() {
    let legal = [
        ("register", "0 put 1; 1 get -> 1"),
        ("cas-register", "0 set 1; 1 get -> 1"),
        ("key-value", "0 write 1; 1 read -> 1; 0 remove; 1 get -> nil"),
        ("counter", "0 inc; 0 increment 3; 1 dec; 1 get -> 3"),
        ("set", "0 insert 1; 0 insert 2; 1 delete 1; 1 read -> [2]"),
        ("queue", "0 enq 1; 0 offer 2; 1 deq -> 1; 1 poll -> 2"),
        ("lock", "0 lock -> 1; 0 unlock 1 -> true"),
        ("list", "0 add 1; 0 add 2; 1 read -> [1 2]"),
        ("mutex", "0 lock; 0 unlock"),
    ];
    for (model, operations) in legal {
        assert_eq!(verdict(model, operations), Verdict::Pass, "{model}: {operations}");
    }
}

/// What `faultlab judge --help` shows can be judged, under each name of the model.
#[test]
fn the_example_of_each_model_means_something_to_it() {
    for subject in MODELS {
        let example = subject.example.strip_prefix('{').expect("a map");
        let text = format!("{{:process 0, :type :invoke, {example}\n");
        for name in [subject.name].iter().chain(subject.aliases) {
            let judged = assess(&text, None, Some(name), &Request::default());
            let judged = judged.unwrap_or_else(|problem| panic!("{name}: {problem:?}")).judged;
            assert_eq!(judged.model, subject.name);
        }
    }
}
