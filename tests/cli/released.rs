//! What the release shows, and what readers have written with it, goes on working. `promises.rs` guards the command.

use crate::support::Place;
use std::fmt::Write as _;
use std::process::Command;

/// The latest release. Its examples and its solutions of lessons show the library.
const RELEASE: &str = "cddf07d7";

/// The released features. Cargo refuses a dependency that asks for one that is gone.
const FEATURES: &str = "basics cli consensus data discovery edge lab operations page patterns physics process proptest \
                        security services transactions";

const DEPENDENCIES: &str = r#"
bytes = { version = "1", default-features = false }
foca = { version = "2", features = ["serde"] }
proptest = { version = "1", default-features = false, features = ["std"] }
rand = { version = "0.10", default-features = false }
rand_chacha = { version = "0.10", default-features = false }
schemars = "1.2"
serde = { version = "1", features = ["derive"] }
serde_json = "1"
toml = "1"
"#;

fn git(arguments: &[&str]) -> String {
    let output = Command::new("git").args(arguments).current_dir(env!("CARGO_MANIFEST_DIR")).output().unwrap();
    assert!(output.status.success(), "git {arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// A program with the solutions among these files. Readers' answers in Rust use the same names of the lab.
fn program_of_answers(files: &str) -> String {
    let mut code = String::from("#![allow(dead_code, unused_extern_crates)]\n");
    code += "extern crate faultlab_lessons as faultlab;\nfn main() {}\n";
    for (number, file) in files.lines().filter(|file| file.ends_with("/reference.rs")).enumerate() {
        writeln!(code, "#[path = \"../{file}\"]\nmod answer{number};").unwrap();
    }
    code
}

#[test]
#[ignore = "long, and needs git with the history of the repository"]
fn released_examples_and_answers_compile() {
    let library = toml::Value::String(env!("CARGO_MANIFEST_DIR").into());
    let lessons = toml::Value::String(concat!(env!("CARGO_MANIFEST_DIR"), "/lessons").into());
    let features: Vec<&str> = FEATURES.split(' ').collect();
    let manifest = format!(
        "[workspace]\n[package]\nname = \"released\"\nedition = \"2024\"\n\
         [features]\ndefault = [\"patterns\"]\npatterns = []\n\
         [dependencies]\nfaultlab = {{ path = {library}, features = {features:?} }}\n\
         faultlab-lessons = {{ path = {lessons} }}{DEPENDENCIES}"
    );
    let place = Place::with(&[("Cargo.toml", &manifest)]);
    let files = git(&["ls-tree", "-r", "--name-only", RELEASE, "examples", "lessons/course"]);
    for file in files.lines().filter(|file| file.ends_with(".rs")) {
        place.write(file, git(&["show", &format!("{RELEASE}:{file}")]));
    }
    place.write("examples/answers.rs", program_of_answers(&files));
    place.assert_compiles("");
}

/// Links and scripts name scenarios and their variants. `tests/scenarios.rs` keeps the list of digests complete.
#[test]
#[ignore = "needs git with the history of the repository"]
fn released_scenarios_and_variants_are_shipped() {
    let names = |digests: &str| -> Vec<String> {
        digests.lines().filter_map(|line| Some(line.split_once(" events  ")?.1.to_owned())).collect()
    };
    let present = names(include_str!("../snapshots/scenarios__digests.snap"));
    let mut released = names(&git(&["show", "b63abf34:tests/snapshots/scenarios__digests.snap"]));
    assert!(!released.is_empty());
    released.retain(|name| !present.contains(name));
    assert!(released.is_empty(), "no longer shipped: {released:?}");
}
