//! `faultlab run --verify` and `faultlab diff`: is it the same run, and if not, where does it part?

use crate::support::{GOOD, Place, code};

#[test]
fn a_run_is_verified_in_a_fresh_process_which_leaves_nothing_behind() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let ran = place.run(&["run", "good.toml", "--verify", "--seed", "3"]).exits(code::PASSED);
    assert!(ran.err.contains("Verified: a fresh process made the same"), "{}", ran.err);
    assert!(!place.tree().iter().any(|name| name.contains(".tmp")), "{:?}", place.tree());
    place.run(&["run", "good.toml", "--verify", "--class", "swarm", "--order", "pos"]).exits(code::PASSED);
    place.run(&["run", "good.toml", "--verify", "--set", "limits.trace=20"]).exits(code::PASSED);
}

#[test]
fn the_same_run_is_the_same_and_another_seed_parts_somewhere() {
    let place = Place::with(&[("good.toml", GOOD)]);
    for (out, seed) in [("a", "1"), ("b", "1"), ("c", "2")] {
        place.run(&["run", "good.toml", "--quiet", "--seed", seed, "--out", out]).exits(code::PASSED);
    }
    let same = place.run(&["diff", "a/echo/good", "b/echo/good/trace.jsonl"]).exits(code::PASSED);
    assert!(same.out.starts_with("SAME: all "), "{}", same.out);
    let parted = place.run(&["diff", "a/echo/good", "c/echo/good"]).exits(code::VIOLATED);
    assert!(
        parted.out.contains("The headers of the traces differ") && parted.out.contains("records in common"),
        "{}",
        parted.out
    );
}

#[test]
fn runs_that_reached_a_limit_are_not_the_same() {
    for limit in ["trace = 20", "events = 20"] {
        let calm = format!("{GOOD}limits.{limit}\n");
        let late = format!("{calm}fault = [{{ at = '1500ms', for = '100ms', crash = 'server' }}]\n");
        let place = Place::with(&[("calm.toml", &calm), ("late.toml", &late)]);
        place.run(&["run", "calm.toml", "late.toml", "--no-page"]);
        let found = place.run(&["diff", "out/echo/calm", "out/echo/late"]).exits(code::UNKNOWN);
        assert!(found.out.contains("UNKNOWN: the first "), "{}", found.out);
        let told = place.run(&["compare", "calm.toml", "late.toml"]).out;
        assert!(told.contains("They part after") || told.contains("the rest is unknown"), "{told}");
    }
}

#[test]
fn a_single_changed_record_is_shown_from_both_sides() {
    let place = Place::with(&[("good.toml", GOOD)]);
    place.run(&["run", "good.toml", "--quiet"]).exits(code::PASSED);
    let trace = place.read("out/echo/good/trace.jsonl");
    let changed = trace.replacen("\"event\":\"deliver\",\"from\":\"c1\"", "\"event\":\"deliver\",\"from\":\"c9\"", 1);
    place.write("changed.jsonl", &changed);
    let ran = place.run(&["diff", "out/echo/good", "changed.jsonl", "--json"]).exits(code::VIOLATED);
    let found: serde_json::Value = serde_json::from_str(&ran.out).unwrap();
    assert_eq!((&found["first"]["a"]["from"], &found["first"]["b"]["from"]), (&"c1".into(), &"c9".into()));
}

/// `jq` writes an object over many lines, editors a mark and other line ends.
#[test]
fn a_trace_that_another_tool_wrote_is_the_same() {
    let place = Place::with(&[("good.toml", GOOD)]);
    place.run(&["run", "good.toml", "--quiet"]).exits(code::PASSED);
    let trace = place.read("out/echo/good/trace.jsonl");
    let values = trace.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    // This library sorts keys, which ours are not.
    let pretty: String = values.map(|value| format!("{value:#}\n")).collect();
    place.write("pretty.json", pretty);
    place.write("edited.jsonl", format!("\u{feff}{}\r\n\r\n", trace.replace('\n', "\r\n")));
    for other in ["pretty.json", "edited.jsonl"] {
        let same = place.run(&["diff", "out/echo/good", other]).exits(code::PASSED);
        assert!(same.out.starts_with("SAME: all "), "{other}: {}", same.out);
        let table = |trace: &str| place.run(&["export", trace, "--format", "csv"]).exits(code::PASSED).out;
        assert_eq!(table(other), table("out/echo/good"));
    }
    place.write("longer.jsonl", format!("{trace}{{\"id\":999999999}}\n"));
    // The reader of a pipe may close it: the exit code still tells what was found.
    let mut child =
        place.command(&["diff", "out/echo/good", "longer.jsonl"]).stdout(std::process::Stdio::piped()).spawn().unwrap();
    drop(child.stdout.take());
    assert_eq!(child.wait().unwrap().code(), Some(code::VIOLATED));
}

#[test]
fn what_is_no_trace_is_refused() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let ran = place.run(&["diff", "good.toml", "good.toml"]).exits(code::BAD_INPUT);
    assert!(ran.err.contains("good.toml: this is not a faultlab trace"), "{}", ran.err);
    place.run(&["diff", "missing.jsonl", "good.toml"]).exits(code::BAD_INPUT);
}
