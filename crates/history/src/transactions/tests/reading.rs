//! What the notation allows, and what is said about what it does not.

use super::textbook::concurrent;
use crate::generate;
use crate::transactions::history::{Action, Status};
use crate::transactions::{History, Level, Options, edn, judge};

const ASK: &str = "{:type :invoke, :f :txn, :process 0, :value [[:append x 1]]}\n";

#[test]
fn maps_may_stand_in_any_form() {
    let plain = concurrent(&["[:append x 1]", "[:r x [1]]"]);
    let expected = edn::read(&plain, None).expect("plain");
    let vector = format!("[\n{plain}]");
    let tagged = plain.replace("{:type", "#jepsen.history.Op{:error [:a \\b 1.5 #{2}] #_ignored :type");
    let pretty = plain.replace(", ", "\n ; a comment\n ");
    for text in [&vector, &tagged, &pretty] {
        let history = edn::read(text, None).expect("allowed");
        let ops = |history: &History| history.transactions.iter().map(|one| one.ops.clone()).collect::<Vec<_>>();
        assert_eq!(ops(&history), ops(&expected), "{text}");
    }
    let turned = "{:value [[:r :k nil]] :process 1 :f :txn :type :invoke}{:process :nemesis :type :info :f :cut}";
    let history = edn::read(turned, None).expect("allowed");
    assert_eq!(history.keys, [":k"]);
    assert_eq!(history.transactions[0].status, Status::Unknown);
    assert_eq!(history.transactions[0].ops[0].action, Action::Unread);
}

/// What recorders leave out, or write differently, as long as nothing depends on it.
#[test]
fn what_means_nothing_may_be_missing_or_different() {
    let plain = concurrent(&["[:append x 1]", "[:r x [1]]", "![:append x 2]"]);
    let expected = edn::read(&plain, None).expect("plain");
    let variants = [
        plain.replace(" :f :txn,", ""),
        plain.replace(":f :txn", ":f :write"),
        plain.replace(":f :txn", ":f :txn, :time -1"),
        plain.replacen(":f :txn", ":f :txn, :time 9", 1).replacen(
            ":f :txn, :process 1",
            ":f :txn, :time 8, :process 1",
            1,
        ),
        plain.replace("[:r x nil]", "[:r x]"),
        plain.replace("[:r x nil]", "[:r x [1]]"),
        plain.replace(":fail, :f :txn, :process 2, :value [[:append x 2]]", ":fail, :process 2, :value :conflict"),
        plain.replace(" x ", " [:table 1] "),
    ];
    for text in variants {
        let history = edn::read(&text, None).unwrap_or_else(|bad| panic!("{bad}\n{text}"));
        let ops = |history: &History| history.transactions.iter().map(|one| one.ops.clone()).collect::<Vec<_>>();
        assert_eq!(ops(&history), ops(&expected), "{text}");
    }
}

/// A value may be tried again after an abort: its write is the one that may have taken effect.
#[test]
fn a_value_may_be_written_again_after_an_abort() {
    let text = concurrent(&["![:append x 1]", "[:append x 1]", "[:r x [1]]"]);
    let report = judge(&text, &Options::default()).expect("the history is in order");
    assert!(report.anomalies.is_empty(), "{report}");
}

/// Examples are often written as completions alone. Then nothing is known about real time.
#[test]
fn completions_alone_are_concurrent() {
    let both = concurrent(&["[:append x 1]", "[:r x nil]", "[:r x [1]]"]);
    let ends: String = both.lines().filter(|line| line.contains(":ok")).map(|line| format!("{line}\n")).collect();
    let report = judge(&ends, &Options { level: Level::Serializable, ..Options::default() }).expect("in order");
    assert_eq!((report.verdict.word(), report.committed), ("pass", 3), "{report}");
    // Strict serializability is a promise about real time, so it was not checked.
    let strict = judge(&ends, &Options::default()).expect("in order");
    assert_eq!(strict.verdict.word(), "unknown", "{strict}");
}

#[test]
fn what_is_written_is_read_again() {
    let settings = generate::Settings { aborts: 10, unknowns: 10, ..generate::Settings::default() };
    let history = generate::history(&settings);
    let text = generate::edn(&history);
    let again = edn::read(&text, None).expect("written by us");
    assert_eq!(generate::edn(&again), text);
}

#[test]
fn every_mistake_is_named_with_its_line() {
    let cases = [
        "",
        "; only a comment\n",
        "{:process :nemesis, :type :info, :f :start}",
        "{:type :ok, :f :txn, :process 0, :value [[:r x nil]]} ASK",
        "ASK {:type :ok, :f :txn, :process 1, :value [[:r x nil]]}",
        "ASK ASK",
        "ASK {:type :ok, :f :txn, :process 0, :value [[:append x 2]]}",
        "ASK {:type :ok, :f :txn, :process 0, :value [[:append x 1] [:r x nil]]}",
        "ASK {:type :ok, :f :txn, :process 0}",
        "ASK {:type :ok, :f :txn, :process 0, :value [[:append x 1]",
        "ASK {:type :done, :f :txn, :process 0, :value []}",
        "ASK {:type :ok, :f :read, :process 0, :value []}",
        "ASK {:type :ok, :f :txn, :process zero, :value []}",
        "ASK {:f :txn, :process 0, :value []}",
        "ASK {:type :ok, :type :fail, :f :txn, :process 0, :value []}",
        "ASK {:process 1, :type :invoke, :value [[:append x 1]]}\n{:process 2, :type :invoke, :value [[:r x nil]]}\n\
         {:process 2, :type :ok, :value [[:r x [1]]]}",
        "ASK {:type :invoke, :f :txn, :process 1, :value [[:w x 1]]}",
        "ASK {:type :invoke, :f :txn, :process 1, :value [[:cas x 1]]}",
        "ASK {:type :invoke, :f :txn, :process 1, :value [[:append x]]}",
        "ASK {:type :invoke, :f :txn, :process 1, :value [[:append x 1.5]]}",
        "{:type :ok, :process 1, :value [[:r x (1 :two)]]}",
        "{:type :ok, :process 1, :value [[:r x #{1}]]}",
        "ASK {:type :invoke, :f :write, :process 1, :value 5}",
        "{:type :invoke, :f :txn, :process 0, :index 5, :value []}\n{:type :ok, :f :txn, :process 0, :index 5, :value []}",
        "ASK 7",
        "ASK }",
        "ASK {:type}",
        "ASK {:type \"ok",
        "[ASK",
        "[ASK] 5",
    ];
    let mut answers = String::new();
    for case in cases {
        let text = case.replace("ASK ", ASK).replace("ASK", ASK.trim_end());
        let error = judge(&text, &Options::default()).expect_err(case);
        answers.push_str(&format!("{case}\n  -> {error}\n"));
    }
    let deep = "[".repeat(100_000);
    answers.push_str(&format!("{}...\n  -> {}\n", &deep[..5], judge(&deep, &Options::default()).expect_err("deep")));
    insta::assert_snapshot!(answers);
}
