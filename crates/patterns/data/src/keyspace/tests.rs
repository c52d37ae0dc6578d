//! Which reads of a key-value history are stale, and which writes are lost.

use faultlab_check::history::{Datum, Recorder};
use faultlab_core::engine::Time;
use faultlab_core::engine::trace::Outcome;
use faultlab_data::keyspace::{Op, Tally};

/// The stale reads and the lost writes of a history of one key. `a put 1` begins an operation of the process `a`. `a ok`, `a fail` and
/// `a info` end it, and a read names its values.
fn anomalies(events: &str) -> (Vec<usize>, Vec<usize>) {
    let mut recorder = Recorder::default();
    for event in events.split(", ") {
        let words: Vec<&str> = event.split(' ').collect();
        let process = recorder.process(words[0]);
        let mut values: Vec<Datum> = words[2..].iter().map(|word| Datum::Int(word.parse().unwrap())).collect();
        let value = if values.len() > 1 { Datum::list(values) } else { values.pop().unwrap_or_default() };
        match words[1] {
            "ok" => recorder.end(process, Outcome::Ok, value, Time::ZERO),
            "fail" => recorder.end(process, Outcome::Failed, value, Time::ZERO),
            "info" => recorder.end(process, Outcome::Unknown, value, Time::ZERO),
            function => {
                let function = recorder.function(function);
                recorder.begin(process, function, Some(Datum::Int(1)), value, Time::ZERO);
            }
        }
    }
    let tally = Tally::of(recorder.history());
    (tally.stale, tally.lost)
}

#[test]
fn a_write_is_lost_only_if_the_last_read_misses_it() {
    assert_eq!(anomalies("a put 1, a ok, a put 2, a ok, b get, b ok 1"), (vec![2], vec![1]));
    assert_eq!(anomalies("a put 1, a ok, a put 2, a ok, b get, b ok"), (vec![2], vec![0, 1]));
    assert_eq!(anomalies("a put 1, a ok, a delete, a ok, b get, b ok 1"), (vec![2], vec![1]));
    assert_eq!(anomalies("a put 1, a ok, b get, b ok, b get, b ok 1"), (vec![1], vec![]));
}

#[test]
fn concurrent_unknown_and_refused_writes_may_be_missed() {
    for events in [
        "a put 1, b put 2, a ok, b ok, b get, b ok 1",
        "a put 1, b get, a ok, b ok",
        "a put 1, a info, b put 2, b ok, b get, b ok 1",
        "a put 1, a ok, a put 2, a info, a put 3, a fail, b get, b ok 1",
        "a put 1, a ok, a put 2, a ok, b get, b ok 1 2",
    ] {
        assert_eq!(anomalies(events), (vec![], vec![]), "{events}");
    }
}

#[test]
fn operations_are_read_as_they_are_shown() {
    for text in ["get k1", "put k1=7", "delete k20"] {
        assert_eq!(format!("{:?}", text.parse::<Op>().unwrap()), text);
    }
    assert!("put 1=7".parse::<Op>().unwrap_err().contains("write a key as k1"));
}
