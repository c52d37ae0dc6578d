//! Files that the first release wrote still open. They lie in `stored/`, as that release left them.

use crate::support::{Place, code};
use std::path::Path;

fn stored(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cli/stored").join(name);
    path.to_str().expect("a plain path").to_owned()
}

#[test]
fn a_trace() {
    let place = Place::new();
    let trace = stored("trace.jsonl");
    let table = place.run(&["export", &trace, "--format", "csv"]).exits(code::PASSED).out;
    assert_eq!(table.lines().count(), std::fs::read_to_string(&trace).unwrap().lines().count());
    place.run(&["diff", &trace, &trace]).exits(code::PASSED);
}

#[test]
fn a_history() {
    let ran = Place::new().run(&["judge", &stored("history.jsonl")]).exits(code::PASSED);
    assert!(ran.out.contains("PASS"), "{}", ran.out);
}

#[test]
fn a_sweep() {
    let place = Place::new();
    let merge = ["merge", &stored("sweep.jsonl"), "--out", "whole", "--quiet"];
    let ran = place.run(&merge).exits(code::VIOLATED);
    assert!(ran.out.starts_with("FAIL votes.toml: 3 seeds, 2 failed"), "{}", ran.out);
    // Fields that a later version adds are passed over, and so is what editors add.
    let journal = std::fs::read_to_string(stored("sweep.jsonl")).unwrap();
    let newer = journal.replace("{\"seed\":", "{\"added\":1,\"seed\":").replacen('{', "{\"added\":[],", 1);
    place.write("newer.jsonl", format!("\u{feff}{}\r\n\r\n", newer.replace('\n', "\r\n")));
    place.run(&["merge", "newer.jsonl", "--out", "newer", "--quiet"]).exits(code::VIOLATED);
    assert_eq!(place.read("newer/summary.json"), place.read("whole/summary.json"));
}

#[test]
fn a_sweep_in_the_folder_of_an_older_version_sets_its_journal_aside() {
    let place = Place::new();
    let old = std::fs::read_to_string(stored("sweep.jsonl")).unwrap();
    let journal = |name: &str| format!("out/echo/exactly_once_remembers/sweep/{name}");
    // A sweep of programs always begins anew, as one with --fresh does.
    for (aside, more) in [("sweep-0.1.0.jsonl", &[][..]), ("sweep-0.1.0-2.jsonl", &["--fresh"])] {
        place.write(&journal("sweep.jsonl"), &old);
        let sweep = ["sweep", "echo/exactly_once_remembers", "--seeds", "2", "--mix", "written"];
        let ran = place.run(&[&sweep, more].concat()).exits(code::PASSED);
        assert!(ran.err.contains("Faultlab 0.1.0 swept here") && ran.err.contains(aside), "{}", ran.err);
        assert_eq!(place.read(&journal(aside)), old);
        assert_eq!(place.read(&journal("sweep.jsonl")).lines().count(), 3);
    }
    place.run(&["merge", &journal("sweep-0.1.0.jsonl"), "--out", "old"]).exits(code::VIOLATED);
    assert!(place.read("old/summary.json").contains("\"version\": \"0.1.0\""));
}

#[test]
fn a_regression() {
    let place = Place::new();
    place.run(&["run", &stored("regression.toml"), "--no-files"]).exits(code::PASSED);
    let text = std::fs::read_to_string(stored("regression.toml")).unwrap();
    place.write("edited.toml", format!("\u{feff}{}", text.replace('\n', "\r\n")));
    place.run(&["run", "edited.toml", "--no-files"]).exits(code::PASSED);
}
