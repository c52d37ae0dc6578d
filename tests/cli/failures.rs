//! How a broken property is explained to a reader who did not write it.

use super::support::{Place, code};
use std::path::Path;

fn told(scenario: &str) -> String {
    let place = Place::new();
    let project = env!("CARGO_MANIFEST_DIR");
    let path = Path::new(project).join("scenarios").join(scenario);
    let ran = place.run(&["run", path.to_str().expect("a plain path"), "--verbose"]).exits(code::PASSED);
    // Where the project lies is no part of the story.
    let out = ran.out.replace(&format!("{project}/"), "");
    let lines = out.lines().skip_while(|line| !line.starts_with("How "));
    let lines = lines.take_while(|line| !matches!(*line, "Expectations" | "Operations"));
    lines.map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_violation_is_told_with_its_past() {
    insta::with_settings!({ prepend_module_to_snapshot => false, snapshot_path => "snapshots" }, {
        insta::assert_snapshot!("failure_half_is_a_majority", told("raft/bugs/quorum_off_by_one.toml"));
        insta::assert_snapshot!("failure_of_another_bug", told("raft/bugs/ack_before_durable.toml"));
    });
}
