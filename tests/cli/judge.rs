//! `faultlab judge`: verdicts, exit codes, and what is said about files that are no history.

use super::support::{Place, Ran, code};

/// Two transactions that each read the key that the other appends to, before it does.
const WRITE_SKEW: &str = "\
{:type :invoke, :f :txn, :process 0, :value [[:r x nil] [:append y 1]]}
{:type :invoke, :f :txn, :process 1, :value [[:r y nil] [:append x 1]]}
{:type :ok, :f :txn, :process 0, :value [[:r x []] [:append y 1]]}
{:type :ok, :f :txn, :process 1, :value [[:r y []] [:append x 1]]}
{:type :invoke, :f :txn, :process 0, :value [[:r x nil] [:r y nil]]}
{:type :ok, :f :txn, :process 0, :value [[:r x [1]] [:r y [1]]]}
";

const STALE: &str = "\
{:process 0, :type :invoke, :f :write, :value 3, :time 1000000}
{:process 0, :type :ok, :f :write, :value 3, :time 2000000}
{:process 0, :type :invoke, :f :write, :value 5, :time 3000000}
{:process 0, :type :ok, :f :write, :value 5, :time 4000000}
{:process 1, :type :invoke, :f :read, :value nil, :time 5000000}
{:process 1, :type :ok, :f :read, :value 3, :time 6000000}
";

fn judge(text: &str, arguments: &[&str]) -> Ran {
    let place = Place::with(&[("h", text)]);
    place.run(&[&["judge", "h"], arguments].concat())
}

#[test]
fn the_exit_code_is_the_verdict() {
    let fresh = STALE.replace(":read, :value 3", ":read, :value 5");
    judge(&fresh, &["--model", "register"]).exits(code::PASSED);
    judge(STALE, &["--model", "register"]).exits(code::VIOLATED);
    judge(STALE, &["--model", "register", "--consistency", "sequential"]).exits(code::PASSED);
    judge(WRITE_SKEW, &["--model", "list-append"]).exits(code::VIOLATED);
    judge(WRITE_SKEW, &["--model", "list-append", "--isolation", "snapshot-isolation"]).exits(code::PASSED);
    // A budget of nothing finds nothing out. Values that are written twice leave no short cut.
    let busy: String =
        (0..8).map(|n| format!("{{:process {n}, :type :invoke, :f :write, :value {}}}\n", n % 2)).collect();
    let busy =
        format!("{busy}{{:process 9, :type :invoke, :f :read}}\n{{:process 9, :type :ok, :f :read, :value 1}}\n");
    judge(&busy, &["--model", "register", "--budget", "0"]).exits(code::UNKNOWN);
    judge(WRITE_SKEW, &["--model", "list-append", "--budget", "0"]).exits(code::UNKNOWN);
}

#[test]
fn a_violation_is_explained() {
    insta::with_settings!({ prepend_module_to_snapshot => false, snapshot_path => "snapshots" }, {
        insta::assert_snapshot!("judge_stale_read", judge(STALE, &["--model", "register"]).exits(code::VIOLATED).out);
        insta::assert_snapshot!(
            "judge_write_skew",
            judge(WRITE_SKEW, &["--model", "list-append"]).exits(code::VIOLATED).out
        );
    });
}

#[test]
fn a_violation_is_data_and_a_picture() {
    let place = Place::with(&[("h", WRITE_SKEW)]);
    let ran = place.run(&["judge", "h", "--model", "list-append", "--json", "--svg", "skew.svg"]).exits(code::VIOLATED);
    let value: serde_json::Value = serde_json::from_str(&ran.out).expect("one line of JSON");
    assert_eq!((&value["verdict"], &value["operations"]), (&"violation".into(), &3.into()));
    assert_eq!(value["detail"]["anomalies"][0]["anomaly"], "G2-item");
    assert_eq!(value["detail"]["ruled_out"][0], "repeatable-read");
    let svg = place.read("skew.svg");
    for text in ["G2-item: rules out repeatable-read", "T1", "T2", "rw"] {
        assert!(svg.contains(text), "{text} is not in the picture");
    }
}

#[test]
fn a_page_shows_the_first_history_in_violation() {
    let fresh = STALE.replace(":value 3, :time 6", ":value 5, :time 6");
    let place = Place::with(&[("fresh", &fresh), ("stale", STALE)]);
    let report = &["--model", "register", "--report", "page.html"];
    place.run(&[&["judge", "fresh", "stale"], &report[..]].concat()).exits(code::VIOLATED);
    assert!(place.read("page.html").contains("<title>stale - Faultlab</title>"));
    place.run(&[&["judge", "fresh"], &report[..]].concat()).exits(code::PASSED);
    assert!(
        place.read("page.html").contains("<title>fresh - Faultlab</title>"),
        "a history that passes has a page, too"
    );
}

#[test]
fn what_is_no_history_is_refused_with_its_line() {
    let cut = &WRITE_SKEW[..WRITE_SKEW.len() - 30];
    let line = |number: usize| WRITE_SKEW.lines().nth(number).expect("six lines");
    let backwards = STALE.replace("5000000", "5000000000");
    let mixed = format!("{}\n{{\"type\":\"ok\",\"process\":0}}\n", STALE.lines().next().expect("a line"));
    let log = "INFO  jepsen.util - ";
    let cases: Vec<(&str, String, &[&str])> = vec![
        ("an empty file", String::new(), &["--model", "register"]),
        ("no transactions", "; nothing happened\n".into(), &["--model", "list-append"]),
        ("no model", STALE.into(), &[]),
        ("truncated", cut.into(), &["--model", "list-append"]),
        ("truncated log", format!("{log}0 :invoke :read nil\n{log}0 :ok :re"), &["--model", "register"]),
        ("an end without its beginning", format!("{}\n{}", line(0), line(3)), &["--model", "list-append"]),
        ("an end alone in a log", format!("{log}0 :ok :read nil\n"), &["--model", "register"]),
        ("two at once", format!("{}\n{}", line(0), line(0)), &["--model", "list-append"]),
        (
            "two at once in a log",
            format!("{log}0 :invoke :read nil\n{log}0 :invoke :read nil\n"),
            &["--model", "register"],
        ),
        ("an unknown operation", STALE.replace(":read", ":pop"), &["--model", "register"]),
        ("an unknown operation of transactions", WRITE_SKEW.replace(":append", ":push"), &["--model", "list-append"]),
        ("registers as lists", WRITE_SKEW.replace(":append", ":w"), &["--model", "list-append"]),
        ("objects as transactions", STALE.into(), &["--model", "rw-register"]),
        ("mixed formats", mixed.clone(), &["--model", "register"]),
        ("mixed formats of transactions", format!("{WRITE_SKEW}{{\"type\":\"ok\"}}\n"), &["--model", "list-append"]),
        ("time runs backwards", backwards, &["--model", "register"]),
        ("an initial value that is none", STALE.into(), &["--model", "counter", "--initial", "[1]"]),
        ("an isolation level of a register", STALE.into(), &["--model", "register", "--isolation", "serializable"]),
        (
            "a consistency of transactions",
            WRITE_SKEW.into(),
            &["--model", "list-append", "--consistency", "sequential"],
        ),
    ];
    let said = cases.into_iter().map(|(name, text, arguments)| {
        let ran = judge(&text, arguments).exits(code::BAD_INPUT);
        assert!(ran.out.is_empty(), "{name}: {}", ran.out);
        format!("== {name}\n{}\n", ran.err)
    });
    insta::with_settings!({ prepend_module_to_snapshot => false, snapshot_path => "snapshots" }, {
        insta::assert_snapshot!("judge_bad_input", said.collect::<String>());
    });
}

/// A text packed with zstd, in which blocks may stand as they are.
fn zstd(text: &str) -> Vec<u8> {
    let block = (text.len() as u32) << 3 | 1;
    let head = [0x28, 0xb5, 0x2f, 0xfd, 0xa0];
    [&head[..], &(text.len() as u32).to_le_bytes(), &block.to_le_bytes()[..3], text.as_bytes()].concat()
}

fn gzip(text: &str) -> Vec<u8> {
    use std::io::Write as _;
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(text.as_bytes()).expect("memory takes everything");
    packed.finish().expect("memory takes everything")
}

#[test]
fn a_file_is_read_as_people_have_it() {
    let utf16 =
        |bytes: fn(u16) -> [u8; 2]| format!("\u{feff}{STALE}").encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
    let (first, second) = STALE.split_at(STALE.find("{:process 1").expect("a second client"));
    let files: [(&str, Vec<u8>); 8] = [
        ("bom", format!("\u{feff}{STALE}").into()),
        ("crlf", STALE.replace('\n', "\r\n").into()),
        ("cr", STALE.replace('\n', "\r").into()),
        ("utf16-le", utf16(u16::to_le_bytes)),
        ("utf16-be", utf16(u16::to_be_bytes)),
        ("gzip", gzip(STALE)),
        ("gzip-parts", [gzip(first), gzip(second)].concat()),
        ("zstd-parts", [zstd(first), zstd(second)].concat()),
    ];
    let place = Place::new();
    for (name, bytes) in &files {
        place.write(name, bytes);
    }
    let names: Vec<&str> = files.iter().map(|(name, _)| *name).collect();
    let ran = place.run(&[&["judge", "--model", "register"], &names[..]].concat()).exits(code::VIOLATED);
    assert!(ran.out.ends_with("0 passed, 8 in violation, 0 unknown, 0 in error\n"), "{}", ran.out);
}

#[test]
fn a_run_folder_has_its_history_and_its_model() {
    let run = "store/etcd/20240506T100000.000Z";
    let place = Place::new();
    place.write(&format!("{run}/history.edn"), WRITE_SKEW);
    place.write(
        &format!("{run}/jepsen.log"),
        b"2024-05-06 10:00:00,001{GMT}\tINFO\t[main] jepsen.cli: {:workload :append}\nn1 said \xff\x80\n",
    );
    place.write(&format!("{run}/results.edn"), "{:valid? false}\n");
    place.write(&format!("{run}/test.jepsen"), "JEPSEN\0\0\0\u{1}");
    let ran = place.run(&["judge", run, "--json"]).exits(code::VIOLATED);
    let value: serde_json::Value = serde_json::from_str(&ran.out).expect("one line of JSON");
    assert_eq!((&value["model"], &value["anomaly"]), (&"list-append".into(), &"G2-item".into()));
    for other in ["test.jepsen", "results.edn"] {
        let ran = place.run(&["judge", &format!("{run}/{other}"), "-m", "list-append"]).exits(code::BAD_INPUT);
        assert!(ran.err.contains("history.edn"), "{}", ran.err);
    }
    let ran = place.run(&["judge", "store"]).exits(code::BAD_INPUT);
    assert!(ran.err.contains("there is no history in the folder store"), "{}", ran.err);
}

#[test]
fn the_model_is_told_by_name_or_by_workload() {
    // The first value counts, too: what this client reads was never written.
    let read = "{:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 0}\n";
    for (test, history, model, verdict) in [
        ("{:model #knossos.model.CASRegister{:value 0}}", read, "cas-register", code::PASSED),
        ("{:name \"x\", :workload :append, :nodes 5}", WRITE_SKEW, "list-append", code::VIOLATED),
        (
            "{:workload {:a 1}, :configs ({:model #knossos.model.Register{:value nil}})}",
            STALE,
            "register",
            code::VIOLATED,
        ),
    ] {
        let place = Place::with(&[("run/history.edn", history), ("run/test.edn", test)]);
        let ran = place.run(&["judge", "run", "--json"]).exits(verdict);
        let value: serde_json::Value = serde_json::from_str(&ran.out).expect("one line of JSON");
        assert_eq!(value["model"], model);
    }
    let place = Place::with(&[("run/history.edn", read), ("run/test.edn", "{:valid? true, :workload :hello}")]);
    let said = place.run(&["judge", "run"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("--model"), "{said}");
}

#[test]
fn json_says_what_scripts_ask() {
    let ran = judge(STALE, &["--model", "register", "--json"]).exits(code::VIOLATED);
    let value: serde_json::Value = serde_json::from_str(&ran.out).expect("one line of JSON");
    let expected = serde_json::json!({ "asked": "linearizable", "ruled_out": ["linearizable"] });
    assert_eq!((&value["levels"], &value["keys"]), (&expected, &1.into()));
    assert_eq!((&value["anomaly"], &value["culprits"][0]["line"]), (&"not linearizable".into(), &5.into()));
    let ran = judge(WRITE_SKEW, &["--model", "list-append", "--json"]).exits(code::VIOLATED);
    let value: serde_json::Value = serde_json::from_str(&ran.out).expect("one line of JSON");
    assert_eq!((&value["anomaly"], &value["levels"]["ruled_out"][0]), (&"G2-item".into(), &"repeatable-read".into()));
    assert_eq!(value["culprits"].as_array().map(Vec::len), Some(2));
}

#[test]
fn each_model_has_a_line_and_an_example() {
    // Long lines are wrapped.
    let help = judge("", &["--help"]).exits(code::PASSED).out.split_whitespace().collect::<Vec<_>>().join(" ");
    for text in ["cas-register:", "{:f :cas, :value [1 2]}", "256 MiB"] {
        assert!(help.contains(text), "{text} is missing:\n{help}");
    }
}
