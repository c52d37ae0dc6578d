//! What is read, and what is refused.

use super::*;

fn read(text: &str) -> Result<History, BadHistory> {
    History::read(text, None)
}

const HEAD: &str = "{\"format\":\"faultlab-history\",\"format_version\":1,\"model\":\"register\",\"events\":2}\n";

/// Everything that can be wrong with a file, by name.
fn bad() -> Vec<(&'static str, String)> {
    let jepsen = |lines: &[&str]| lines.iter().map(|line| format!("INFO  jepsen.util - {line}\n")).collect::<String>();
    let jsonl = |lines: &str| format!("{}{lines}", HEAD.replace(",\"events\":2", ""));
    vec![
        ("an empty file", "\n\n".into()),
        ("a head and no operations", jsonl("")),
        ("no format", "once upon a time\n".into()),
        (
            "jsonl: a file that was cut at a line's end",
            format!("{HEAD}{}", r#"{"type":"invoke","process":0,"f":"read"}"#),
        ),
        ("jsonl: a file that was cut inside a line", jsonl(r#"{"type":"invoke","process":0,"f":"re"#)),
        ("jsonl: a newer version", HEAD.replace("version\":1", "version\":9")),
        ("jsonl: a misspelt field", jsonl(r#"{"type":"invoke","process":0,"f":"read","valeu":3}"#)),
        ("jsonl: an unknown type", jsonl(r#"{"type":"begin","process":0,"f":"read"}"#)),
        ("jsonl: no function", jsonl(r#"{"type":"invoke","process":0}"#)),
        ("jsonl: a negative time", jsonl(r#"{"type":"invoke","process":0,"f":"read","t":-5}"#)),
        (
            "jsonl: time that runs backwards",
            jsonl(
                "{\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"t\":5000000000}\n{\"type\":\"ok\",\"process\":0,\"t\":4}",
            ),
        ),
        ("an end without a beginning", jepsen(&["4 :ok :read nil"])),
        ("two operations at once", jepsen(&["4 :invoke :read nil", "4 :invoke :write 1"])),
        ("an end of something else", jepsen(&["4 :invoke :read nil", "4 :ok :write 1"])),
        ("jepsen: an unknown type", jepsen(&["4 :begin :read nil"])),
        ("jepsen: a line that was cut", jepsen(&["4 :invoke :read nil", "4 :ok :read"])),
        ("jepsen: a value that was cut", jepsen(&["4 :invoke :cas [1 2"])),
        ("jepsen: a text without quotes", jepsen(&["4 :invoke :write hello world"])),
        ("jepsen: no process", jepsen(&["four :invoke :read nil"])),
        ("jepsen: a line from elsewhere", format!("{}hello\n", jepsen(&["4 :invoke :read nil"]))),
        ("mixed formats", format!("{}{{:process 4, :type :ok, :f :read}}\n", jepsen(&["4 :invoke :read nil"]))),
        ("edn: a map that was cut", "{:process 0, :type :invoke, :f :get, :key \"7".into()),
        ("edn: no type", "{:process 0, :f :get}".into()),
        ("edn: another key", "{:process 0 :type :invoke :f :get :key 1}\n{:process 0 :type :ok :f :get :key 2}".into()),
        (
            "edn: events in another order",
            "{:process 0 :type :invoke :f :get :index 7}\n{:process 0 :type :ok :f :get :index 6}".into(),
        ),
        ("edn: no function", "{:process 0, :type :invoke, :value 1}".into()),
        ("edn: an escape that is none", "{:process 0, :type :invoke, :f :get, :value \"\\q\"}".into()),
        ("edn: a number that is none", "{:process 0, :type :invoke, :f :write, :value 1x}".into()),
        ("json: an array that was cut", r#"[{"type":"invoke","process":0,"f":"read"},"#.into()),
        ("json: no type", "[\n{\"process\":0,\"f\":\"read\"}]".into()),
        ("edn: too deep", format!("{{:process 0 :type :invoke :f :get :value {}", "[".repeat(1000))),
    ]
}

#[test]
fn bad_input_is_named_with_its_line() {
    let report = bad().into_iter().map(|(name, text)| match read(&text) {
        Ok(history) => panic!("{name} was read: {history:?}"),
        Err(error) => format!("{name}\n  {error}\n  help: {}\n", error.help),
    });
    insta::assert_snapshot!(report.collect::<String>());
}

#[test]
fn what_a_model_does_not_know_is_named_with_its_line() {
    use crate::judgement::{Request, Subject};
    let lines = [
        ("register", "0 :invoke :pop nil"),
        ("register", "0 :invoke :write nil"),
        ("cas-register", "0 :invoke :cas 5"),
        ("counter", "0 :invoke :add [1]"),
        ("key-value", "0 :invoke :append 5"),
    ];
    let report = lines.map(|(model, line)| {
        let history = read(&format!("INFO  jepsen.util - 1 :invoke :read nil\nINFO  jepsen.util - {line}\n"));
        let history = history.expect("a sound history");
        let history = History { operations: history.operations[1..].to_vec(), ..history };
        let subject = Subject::named(model).expect("a known model");
        subject.judge(&history, &Request::default()).expect_err("what the model does not know").to_string()
    });
    insta::assert_snapshot!(report.join("\n"));
}

#[test]
fn our_format_reads_back_as_it_was_written() {
    let text = "{:process 0, :type :invoke, :f :put, :key \"a b\", :value [1 nil true], :time 5}
        {:process 1, :type :invoke, :f :get, :key 7, :time 5}
        {:process 0, :type :ok, :f :put, :key \"a b\", :value [1 nil true], :time 9}
        {:process 1, :type :info, :f :get, :key 7, :time 12}";
    let mut history = read(text).expect("four events");
    history.model = Some("key-value".into());
    let mut bytes = Vec::new();
    jsonl::write(&history, &mut bytes).expect("memory takes everything");
    let mut again = read(std::str::from_utf8(&bytes).expect("JSON is text")).expect("what was just written");
    // The lines are those of another file.
    for operation in &mut again.operations {
        operation.invoked.line -= 1;
        if let Some(end) = &mut operation.completion {
            end.at.line -= 1;
        }
    }
    assert_eq!(again, history);
}

#[test]
fn an_unknown_outcome_leaves_the_operation_open_and_the_process_free() {
    let lines = ["1 :invoke :write 5", "1 :info :write :timed-out", "1 :invoke :read nil", "1 :ok :read 5"];
    let text: String = lines.iter().map(|line| format!("INFO  jepsen.util - {line}\n")).collect();
    let history = read(&text).expect("four events");
    assert_eq!(history.operations[0].ended(), None);
    assert_eq!(history.tell(&history.operations[0]), "process 1: write 5 → unknown (line 1 given up at line 2)");
    assert_eq!(history.tell(&history.operations[1]), "process 1: read → 5 (line 3 to line 4)");
}

/// Tests of Knossos record a crash under a name of its own, also of a process that waits for nothing.
#[test]
fn a_crash_may_have_a_name_of_its_own() {
    let crash = "{:process 1, :type :info, :f :crash, :value nil}\n";
    let history = read(&format!("{crash}{{:process 1, :type :invoke, :f :write, :value 3}}\n{crash}")).unwrap();
    assert_eq!(history.operations.len(), 1);
    assert_eq!(history.operations[0].outcome(), Outcome::Unknown);
}

#[test]
fn transactions_are_read_as_lists_of_lists() {
    let text =
        "#jepsen.history.Op{:index 0, :time 1, :type :invoke, :process 3, :f :txn, :value [[:append 5 1] [:r 5 nil]]}
        {:index 1, :time 2, :type :ok, :process 3, :f :txn, :value [[:append 5 1] [:r 5 [1]]]} ; done";
    let history = read(text).expect("a transaction");
    let answer = &history.operations[0].completion.as_ref().expect("it ended").value;
    assert_eq!(answer.to_string(), "[[:append 5 1] [:r 5 [1]]]");
}

#[test]
fn equal_values_are_equal_however_they_are_written() {
    let equal = [
        (r#""\u0041\u00e9\ud83d\ude00\101""#, r#""Aé😀A""#),
        ("#{3 1 2}", "#{1 2 3}"),
        ("{:a 1, :b #{2 1}}", "{:b #{1 2} :a 1}"),
        ("\\u0041", "\\A"),
        ("\\space", "\\u0020"),
        ("1.50", "1.5"),
        ("2/4", "1/2"),
        ("4/2", "2"),
        ("7N", "+7"),
        ("##Inf", "##Inf"),
        ("^{:line 3} [1 #_2 3]", "(1\u{a0}3)"),
        ("123456789012345678901234567890N", "123456789012345678901234567890"),
    ];
    let value = |text: &str| text.parse::<Datum>().unwrap_or_else(|bad| panic!("{text}: {bad}"));
    for (one, other) in equal {
        assert_eq!(value(one), value(other), "{one} and {other}");
    }
    for (one, other) in [("1.0", "1"), ("##Inf", "##-Inf"), ("\"a\"", "\\a"), ("[1 2]", "[2 1]"), ("1.5", "15")] {
        assert_ne!(value(one), value(other), "{one} and {other}");
    }
    for text in ["1.5", "##NaN", "\\a", "[1 :b nil]"] {
        assert_eq!(value(text).to_string(), text);
    }
    assert!(
        ["007", "1x", "\\lemon", "##Infinity", "\"\\ud83d\"", "1/0"].iter().all(|text| text.parse::<Datum>().is_err())
    );
}

/// The same four events as every year of Jepsen, and other tools, write them.
#[test]
fn a_history_is_the_same_in_every_notation() {
    let events = ["3 :invoke :write 1", "3 :ok :write 1", "4 :invoke :read nil", "4 :ok :read 1"];
    let each = |line: fn(&str) -> String| events.iter().map(|event| line(event) + "\n").collect::<String>();
    let edn = |event: &str| {
        let words: Vec<&str> = event.split(' ').collect();
        format!("{{:type {}, :f {}, :value {}, :process {}}}", words[1], words[2], words[3], words[0])
    };
    let json = |event: &str| {
        let words: Vec<String> =
            event.split(' ').map(|word| word.trim_start_matches(':').replace("nil", "null")).collect();
        format!(r#"{{"type":"{}","f":"{}","value":{},"process":{}}}"#, words[1], words[2], words[3], words[0])
    };
    let files = [
        each(|event| event.replace(' ', "\t")),
        each(|event| format!("INFO  jepsen.util - {event}")),
        each(|event| format!("INFO [2017-03-30 15:28:17,423] jepsen worker 2 - jepsen.util {event}")),
        each(|event| {
            format!("2024-05-06 10:00:00,001{{GMT}}\tINFO\t[jepsen worker 0] jepsen.util: {}", event.replace(' ', "\t"))
        }),
        each(|event| {
            format!(
                "2024-05-06 10:00:00,001\tWARN\t[jepsen worker 0] jepsen.core: crashed\r\njava.lang.Exception: no\r\n\tat a.b(c.clj:5)\r\n2024-05-06 10:00:00,001\tINFO\t[x] jepsen.print: {event}\r"
            )
        }),
        each(edn),
        format!("; a remark\n[{}]", each(edn)),
        each(json),
        format!("[\n  {}\n]\n", events.map(json).join(",\n  ")),
    ];
    let told = |text: &str| {
        let history = read(text).unwrap_or_else(|bad| panic!("{bad}\n{text}"));
        history
            .operations
            .iter()
            .map(|operation| (history.process(operation).to_owned(), history.asked(operation)))
            .collect::<Vec<_>>()
    };
    for file in files {
        assert_eq!(told(&file), [("3".into(), "write 1".into()), ("4".into(), "read → 1".to_owned())], "{file}");
    }
}

#[test]
fn what_the_nemesis_does_is_kept_and_no_operation() {
    let text = "\
        :nemesis\t:info\t:start\t\"Cut off #<node 1>\"\n\
        0\t:invoke\t:write\t1\n\
        0\t:info\t:write\t1\tjava.net.SocketTimeoutException: Read timed out\n  at line two\n\
        :nemesis\t:info\t:stop\tnil\n";
    let Recording { history, nemesis } = Recording::read(text, None).expect("a sound file");
    assert_eq!(
        (history.operations.len(), history.operations[0].outcome()),
        (1, faultlab_core::engine::trace::Outcome::Unknown)
    );
    let told: Vec<_> =
        nemesis.iter().map(|incident| (&*incident.function, incident.at.order, incident.at.line)).collect();
    assert_eq!(told, [("start", 0, 1), ("stop", 2, 5)]);
}

#[test]
fn pairs_are_taken_apart_only_if_they_are_keys_and_values() {
    let keys = |events: &str| {
        let text: String = events.split("; ").map(|event| event.replacen(' ', "\t", 3) + "\n").collect();
        let mut history = read(&text).expect("sound events");
        if keys::are_pairs(&history) {
            keys::separate(&mut history).expect("pairs");
        }
        history.keys()
    };
    let one = "0 :invoke :write [1 5]; 0 :ok :write [1 5]; ";
    let two = "1 :invoke :write [2 5]; 1 :ok :write [2 5]; ";
    for (events, expected) in [
        ("2 :invoke :read [1 nil]; 2 :ok :read [1 5]", 2),
        ("2 :invoke :cas [1 [5 6]]; 2 :ok :cas [1 [5 6]]", 2),
        ("2 :invoke :cas [1 [5 6]]; 2 :fail :cas [1 [5 6]]", 2),
        // A register of pairs is looked at without a key.
        ("2 :invoke :read nil; 2 :ok :read [2 5]", 1),
        ("2 :invoke :read [1 nil]; 2 :ok :read [2 5]", 1),
        ("2 :invoke :cas [[1 5] [2 5]]; 2 :ok :cas [[1 5] [2 5]]", 1),
        ("2 :invoke :write [3 5]; 2 :info :write [3 5]", 1),
    ] {
        assert_eq!(keys(&format!("{one}{two}{events}")), expected, "{events}");
    }
}
