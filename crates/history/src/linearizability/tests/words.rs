//! The operation that is named is the one that contradicts, and the sentence says what.

use super::*;

/// The conflict in a history of lines such as `0 invoke write 1`, apart by semicolons.
fn conflict<M: Model>(model: &M, script: &str) -> String {
    let lines = script.split(';').map(|line| {
        let mut words = line.split_whitespace();
        let mut next = || words.next().expect("process, type, function, value");
        let (process, kind, function) = (next(), next(), next());
        let value: Vec<&str> = words.collect();
        format!("{{:process {process} :type :{kind} :f :{function} :value {}}}\n", value.join(" "))
    });
    let history = History::read(&lines.collect::<String>(), None).expect("a sound script");
    match check(model, &history, Limits::default()).expect("a script of this model") {
        Linearizability::Broken(violation) => violation.conflict.into(),
        other => panic!("{script}: {other:?}"),
    }
}

const ENQUEUED: &str = "0 invoke enqueue 1; 0 ok enqueue 1; 0 invoke enqueue 2; 0 ok enqueue 2; 1 invoke dequeue nil";

#[test]
fn a_queue_names_the_dequeue_and_what_it_contradicts() {
    let cases = [
        ("2 invoke enqueue 3; 1 ok dequeue 2; 2 ok enqueue 3", "1 was put in before 2, by `enqueue 1` of process 0"),
        ("2 invoke enqueue 3; 1 ok dequeue nil; 2 ok enqueue 3", "had put"),
        ("1 ok dequeue 7; 2 invoke enqueue 7; 2 ok enqueue 7", "nothing had put 7 in before"),
        ("1 ok dequeue 1; 2 invoke dequeue nil; 2 ok dequeue 1", "1 was put in once"),
    ];
    for (end, reason) in cases {
        let conflict = conflict(&Queue, &format!("{ENQUEUED}; {end}"));
        assert!(conflict.starts_with("`dequeue → "), "{conflict}");
        assert!(conflict.contains(reason), "{conflict}");
    }
}

#[test]
fn the_smallest_set_that_contradicts_is_named() {
    // Of many operations two claim the same value.
    let script = "0 invoke write 5; 0 ok write 5; 3 invoke read nil; 3 ok read 5; 0 invoke write 1; 0 ok write 1; \
        1 invoke cas [1 2]; 2 invoke cas [1 3]; 1 ok cas true; 2 ok cas true";
    let found = conflict(&CasRegister, script);
    assert_eq!(
        found,
        "`cas [1 3] → true` of process 2 ended at line 10 and contradicts `cas [1 2] → true` of process 1: \
         no order explains both, whatever the other operations did."
    );
    let script = "0 invoke add 4; 0 ok add 4; 0 invoke add 1; 0 ok add 1; 1 invoke read nil; 1 ok read 4";
    let found = conflict(&Counter, script);
    assert!(found.starts_with("`read → 4` of process 1") && found.contains("contradicts `add 1`"), "{found}");
}

#[test]
fn a_doubt_says_what_was_judged_and_what_helps() {
    let limits = Limits { steps: 100_000, ..Limits::default() };
    let history = exploding(40);
    let (answer, doubt) = examine(&Counter, &history, limits).expect("a counter's history");
    let doubt = doubt.expect("it explodes");
    assert!(matches!(answer, Linearizability::Unknown { keys: 1, .. }), "{answer:?}");
    assert!(doubt.headline().contains("limit of steps after 10"), "{}", doubt.headline());
    assert!(doubt.advice(&history).contains("--budget 100"), "{}", doubt.advice(&history));
}
