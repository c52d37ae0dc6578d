//! Each limit that `faultlab explain limits` lists: what it allows, and what happens beyond it.

use crate::support::{Place, Ran, code};
use std::fs::File;
use std::process::Command;

const HEAD: &str = "title = \"A test\"\npattern = \"echo\"\nduration = \"2s\"\n";

/// Runs a scenario with these lines.
fn run(lines: &str) -> Ran {
    Place::with(&[("s.toml", &format!("{HEAD}{lines}\n"))]).run(&["run", "s.toml", "--no-files", "--json"])
}

/// Asserts that the last value is accepted and the next one refused with the limit.
#[track_caller]
fn ends_at(last: &str, next: &str, limit: &str) {
    let ran = run(last);
    assert!([code::PASSED, code::VIOLATED, code::UNKNOWN].contains(&ran.code), "{last}\n{}", ran.err);
    let refused = run(next).exits(code::BAD_INPUT);
    assert!(refused.err.contains(limit), "{}", refused.err);
}

#[test]
fn the_list_has_the_numbers_of_the_checks() {
    let list = Place::new().run(&["explain", "limits"]).exits(code::PASSED).out;
    for number in ["4 MiB", "256 MiB", "10,000", "9,223,372,036,854,775,807", "500,000", "1,000", " 80 ", " 20 "] {
        assert!(list.contains(number), "{number}:\n{list}");
    }
    let json = Place::new().run(&["explain", "limits", "--json"]).exits(code::PASSED).out;
    assert_eq!(serde_json::from_str::<serde_json::Value>(&json).unwrap()[0]["most"], "4 MiB");
}

#[test]
fn numbers_and_counts_end_where_the_list_says() {
    ends_at("seed = 9223372036854775807", "seed = 9223372036854775808", "9223372036854775807");
    ends_at("workload.clients = 1000\nlimits.events = 100", "workload.clients = 1001", "1000");
    let faults = |count: u32| {
        let every = 1_000_000_000 / count;
        format!(
            "limits.events = 100\n[[fault]]\nat = \"0s\"\nfor = \"1ns\"\nevery = \"{every}ns\"\nuntil = \"1s\"\npause = \"server\""
        )
    };
    ends_at(&faults(10_000), &faults(20_000), "10000");
    let nested = |levels: usize| format!("title2 = {}{}", "[".repeat(levels), "]".repeat(levels));
    assert!(run(&nested(70)).err.contains("unknown setting `title2`"));
    assert!(run(&nested(81)).err.contains("more than 80"));
}

#[test]
fn a_run_ends_at_its_limit_of_events_without_a_verdict() {
    let ran = run("limits.events = 100").exits(code::UNKNOWN);
    assert!(ran.out.contains("\"unknown\""), "{}", ran.out);
}

/// The command with no more memory than this; it would fail if it read the whole file.
fn with_memory(place: &Place, kibibytes: u32, arguments: &[&str]) -> Ran {
    let within = format!("ulimit -v {kibibytes}; exec \"$0\" \"$@\"");
    let mut command = Command::new("sh");
    command.args(["-c", &within, env!("CARGO_BIN_EXE_faultlab")]).args(arguments).current_dir(place.path(""));
    Ran::from(command.output().unwrap())
}

#[test]
#[cfg(target_os = "linux")]
fn files_that_are_too_large_are_not_read() {
    let place = Place::new();
    for (name, size) in [("large.toml", 1_u64 << 40), ("large.edn", 1 << 40)] {
        // A file with a hole takes no room on the disk.
        File::create(place.path(name)).and_then(|file| file.set_len(size)).unwrap();
    }
    let scenario = with_memory(&place, 1_500_000, &["run", "large.toml"]).exits(code::BAD_INPUT);
    assert!(scenario.err.contains("4 MiB"), "{}", scenario.err);
    let history = with_memory(&place, 1_500_000, &["judge", "large.edn", "-m", "register"]).exits(code::BAD_INPUT);
    assert!(history.err.contains("256 MiB"), "{}", history.err);
}
