//! What is judged alike for all models: failures, first values, keys, and histories that show nothing.

use super::*;
use crate::history::Datum;

fn assessed(model: &str, request: &Request, lines: &str) -> Assessment {
    let text: String = lines.split("; ").map(|line| line.replacen(' ', "\t", 3) + "\n").collect();
    assess(&text, None, Some(model), request).unwrap_or_else(|bad| panic!("{bad:?}\n{text}"))
}

fn verdict(model: &str, lines: &str) -> Verdict {
    assessed(model, &Request::default(), lines).judged.judgement.verdict
}

const ZERO: &str = "0 :invoke :read nil; 0 :ok :read 0; 1 :invoke :cas [0 3]; 1 :ok :cas [0 3]";

#[test]
fn a_failure_shows_nothing_about_the_value() {
    let write = "0 :invoke :write 7; 0 :ok :write 7; ";
    assert_eq!(verdict("cas-register", &format!("{write}1 :invoke :cas [7 8]; 1 :fail :cas [7 8]")), Verdict::Pass);
    // An answer does.
    assert_eq!(verdict("cas-register", &format!("{write}1 :invoke :cas [7 8]; 1 :ok :cas false")), Verdict::Fail);
    let swapped = format!("{write}1 :invoke :cas [7 8]; 1 :fail :cas [7 8]; 0 :invoke :read nil; 0 :ok :read 8");
    assert_eq!(verdict("cas-register", &swapped), Verdict::Fail);
}

#[test]
fn an_object_begins_with_the_value_that_is_given() {
    let from = |value| Request::default().initial(value);
    let judged = |value| assessed("cas-register", &from(value), ZERO).judged.judgement.verdict;
    assert_eq!((judged(Datum::Int(0)), judged(Datum::Int(1))), (Verdict::Pass, Verdict::Fail));
    let begins = [("counter", "5", "5"), ("set", "[1 2]", "[2 1]"), ("list", "[1 2]", "[1 2]"), ("register", "1", "1")];
    for (model, initial, seen) in begins {
        let read = format!("0 :invoke :read nil; 0 :ok :read {seen}");
        let request = from(initial.parse().expect("a value"));
        for (_, consistency) in [Consistency::ALL[0], Consistency::ALL[1]] {
            let request = request.clone().consistency(consistency);
            assert_eq!(assessed(model, &request, &read).judged.judgement.verdict, Verdict::Pass, "{model}");
        }
    }
}

#[test]
fn the_only_model_that_fits_needs_no_name() {
    let append = "0\t:invoke\t:txn\t[[:append :x 1]]\n0\t:ok\t:txn\t[[:append :x 1]]\n";
    let judged = assess(append, None, None, &Request::default()).expect("only lists are appended to").judged;
    assert_eq!((judged.model, judged.judgement.verdict), ("list-append", Verdict::Pass));
    let write = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n";
    assert!(matches!(assess(write, None, None, &Request::default()), Err(NotJudged::NoModel)));
}

#[test]
fn a_contradiction_of_the_first_value_alone_names_the_flag() {
    let judgement = assessed("cas-register", &Request::default(), ZERO).judged.judgement;
    assert_eq!(judgement.verdict, Verdict::Fail);
    assert!(judgement.headline.contains("--initial 0"), "{}", judgement.headline);
    let read = "0 :invoke :txn [[:read :x nil] [:read :y nil]]; 0 :ok :txn [[:read :x 0] [:read :y 0]]";
    let judgement = assessed("multi-register", &Request::default(), read).judged.judgement;
    assert!(judgement.headline.contains("--initial 0"), "{}", judgement.headline);
    let also_stale = format!("{ZERO}; 0 :invoke :read nil; 0 :ok :read 0");
    let judgement = assessed("cas-register", &Request::default(), &also_stale).judged.judgement;
    assert!(!judgement.headline.contains("--initial"), "{}", judgement.headline);
}

#[test]
fn a_history_without_a_success_is_unknown_for_every_model() {
    let nothing = |function: &str, value: &str| {
        format!(
            "0 :invoke :{function} {value}; 0 :fail :{function} {value}; 1 :invoke :{function} {value}; 1 :info :{function} {value}"
        )
    };
    for subject in MODELS {
        let Ok(Datum::Map(example)) = subject.example.parse::<Datum>() else { panic!("{}", subject.example) };
        let example = Datum::Map(example);
        let function = example.get("f").and_then(Datum::word).expect("an operation has a function");
        let value = example.get("value").cloned().unwrap_or_default();
        for (_, consistency) in Consistency::ALL {
            let request = Request::default().consistency(consistency);
            let text = nothing(function, &value.to_string()).replace("; ", "\n");
            match assess(&text, None, Some(subject.name), &request) {
                Ok(assessment) => {
                    // An echo promises an answer, so silence breaks it.
                    let expected = if subject.name == "echo" { Verdict::Fail } else { Verdict::Unknown };
                    assert_eq!(assessment.judged.judgement.verdict, expected, "{text}");
                }
                // What writes no whole value has no session guarantees.
                Err(bad) => assert_eq!(consistency, Consistency::Session, "{bad:?}\n{text}"),
            }
        }
    }
}

#[test]
fn independent_objects_are_judged_by_themselves() {
    let events = "0 :invoke :write [1 5]; 0 :ok :write [1 5]; 1 :invoke :write [2 6]; 1 :ok :write [2 6]; \
                  0 :invoke :read [1 nil]; 0 :ok :read [1 5]";
    let judge = |keys| {
        let Assessment { judged, keys, .. } = assessed("register", &Request::default().keys(keys), events);
        (judged.judgement.verdict, keys)
    };
    assert_eq!(judge(Keys::Auto), (Verdict::Pass, Some(2)));
    assert_eq!(judge(Keys::Independent), (Verdict::Pass, Some(2)));
    assert_eq!(judge(Keys::Whole), (Verdict::Fail, Some(1)));
}

#[test]
fn models_that_understand_a_history_are_named() {
    let fitting = |events: &str| {
        let text = events.replace("; ", "\n");
        super::fitting(&History::read(&text, None).expect("a sound history"))
    };
    assert_eq!(fitting("0 :invoke :write 1; 0 :ok :write 1")[..2], ["register", "cas-register"]);
    assert_eq!(fitting(ZERO)[0], "cas-register");
    assert!(fitting("0 :invoke :txn [[:append :x 1]]; 0 :ok :txn [[:append :x 1]]").contains(&"list-append"));
}

#[test]
fn a_value_of_another_shape_is_refused_with_its_line() {
    // Each case is a first operation, and the invocation and the answer of a second.
    for (model, first, asked, answer, line) in [
        ("leased-lock", ":acquire {:owner 1}", ":release {:owner 1}", "nil", 3),
        ("leased-lock", ":acquire {:owner 1}", ":release 33", "nil", 3),
        ("leased-lock", ":acquire {:owner 1}", ":release nil", "nil", 3),
        ("job-queue", ":enqueue 3", ":drain nil", "[]", 4),
        ("job-queue", ":enqueue 3", ":take nil", "{:job 3}", 4),
        ("job-queue", ":enqueue {:id 3, :to 4}", ":acknowledge {:id 3}", "nil", 3),
        ("queue", ":enqueue 3", ":dequeue nil", ":empty", 4),
        ("queue", ":enqueue 3", ":offer 4", "false", 3),
        ("unordered-queue", ":enqueue 3", ":dequeue nil", "[3]", 4),
        ("total-queue", ":enqueue 3", ":drain nil", "[[3]]", 4),
        ("register", ":write 3", ":read nil", "\"3\"", 4),
        ("register", ":write 3", ":read :x", "3", 3),
        ("cas-register", ":write 3", ":cas [\"3\" 4]", "true", 3),
        ("key-value", ":put 3", ":get nil", "{:value 3}", 4),
        ("set", ":add 3", ":contains [3]", "true", 3),
        ("list", ":append 3", ":read nil", "[\"3\"]", 4),
        ("growing-set", ":add {:message 3}", ":read nil", "[3]", 4),
        ("multi-register", ":txn [[:w :x 3]]", ":txn [[:r :x nil]]", "[[:r :x \"3\"]]", 4),
        ("log", ":send [[:send :x 3]]", ":poll [[:poll]]", "[[:poll {:x [[0 \"3\"]]}]]", 4),
        ("echo", ":echo 3", ":echo 4", "{:reply 4}", 4),
    ] {
        let event = |kind: &str, operation: &str, value: Option<&str>| {
            let (function, input) = operation.split_once(' ').unwrap();
            format!("{{:process 0, :type {kind}, :f {function}, :value {}}}\n", value.unwrap_or(input))
        };
        let text = event(":invoke", first, None)
            + &event(":ok", first, (model == "leased-lock").then_some("33"))
            + &event(":invoke", asked, None)
            + &event(":ok", asked, Some(answer));
        match assess(&text, None, Some(model), &Request::default()) {
            Err(NotJudged::Bad(bad)) => assert_eq!(bad.line, line, "{text}{bad:?}"),
            other => panic!("{text}{other:?}"),
        }
    }
}

#[test]
fn a_last_read_of_nil_is_no_pass() {
    let lines =
        "0 :invoke :add 1; 0 :ok :add 1; 0 :invoke :read nil; 0 :ok :read [1]; 1 :invoke :read nil; 1 :ok :read nil";
    for model in ["growing-set", "converging-set", "final-set"] {
        assert_eq!(verdict(model, lines), Verdict::Unknown, "{model}");
    }
}
