//! Programs that were written against the released library go on compiling.
//!
//! `stored/paths.txt` has the public paths of commit 7d3d61f4 as rustdoc lists them, each with its fields, variants and methods.
//! `stored/0.4.0/paths.txt` has what commit b63abf34 added. Neither is ever changed. `promises.rs` guards the command.

use crate::support::Place;
use std::fmt::Write as _;
use std::process::Command;

/// Released commits, and the programs in them that use the library as a user does.
const PROGRAMS: &[(&str, &[&str])] = &[
    (
        "cb7be72",
        &[
            "examples/lock_service.rs",
            "examples/primary_backup.rs",
            "examples/token_bucket.rs",
            "tests/fates.rs",
            "tests/nemesis.rs",
            "tests/panicking_handler.rs",
            "tests/patterns.rs",
            "tests/semantics.rs",
            "tests/shrink.rs",
            "tests/sweep.rs",
        ],
    ),
    ("7d3d61f4", &["examples"]),
    ("b63abf34", &["examples", "lessons/course"]),
];

const PATHS: &str = concat!(include_str!("stored/paths.txt"), include_str!("stored/0.4.0/paths.txt"));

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

/// A library that imports every path. Members cannot be imported, so its documentation links to them.
fn library_of_all_paths() -> String {
    let mut code = String::from("#![allow(unused_imports)]\n#![deny(rustdoc::broken_intra_doc_links)]\n");
    for (number, line) in PATHS.lines().enumerate() {
        let mut words = line.split(' ');
        let path = words.next().unwrap();
        for member in words {
            writeln!(code, "/// [faultlab::{path}::{member}]").unwrap();
        }
        writeln!(code, "pub mod m{number} {{ use faultlab::{path}; }}").unwrap();
    }
    code
}

/// A program with the released solution of each lesson. Readers' answers in Rust use the same names of the lab.
fn program_of_all_answers() -> String {
    let mut code = String::from("#![allow(dead_code, unused_extern_crates)]\n");
    code += "extern crate faultlab_lessons as faultlab;\nfn main() {}\n";
    let files = git(&["ls-tree", "-r", "--name-only", "b63abf34", "lessons/course"]);
    for (number, file) in files.lines().filter(|file| file.ends_with("/reference.rs")).enumerate() {
        writeln!(code, "#[path = \"../{file}\"]\nmod answer{number};").unwrap();
    }
    code
}

#[test]
#[ignore = "long, and needs git with the history of the repository"]
fn released_paths_and_programs_compile() {
    let library = toml::Value::String(env!("CARGO_MANIFEST_DIR").into());
    let lessons = toml::Value::String(concat!(env!("CARGO_MANIFEST_DIR"), "/lessons").into());
    let features: Vec<&str> = FEATURES.split(' ').collect();
    let place = Place::with(&[("Cargo.toml", "[workspace]\nmembers = [\"at-*\"]\nresolver = \"3\"\n")]);
    for (commit, programs) in PROGRAMS {
        let manifest = format!(
            "[package]\nname = \"at-{commit}\"\nedition = \"2024\"\n[features]\ndefault = [\"patterns\"]\npatterns = []\n\
             [dependencies]\nfaultlab = {{ path = {library}, features = {features:?} }}\n\
             faultlab-lessons = {{ path = {lessons} }}{DEPENDENCIES}"
        );
        place.write(&format!("at-{commit}/Cargo.toml"), manifest);
        let files = git(&[&["ls-tree", "-r", "--name-only", commit], *programs].concat());
        for file in files.lines().filter(|file| file.ends_with(".rs")) {
            place.write(&format!("at-{commit}/{file}"), git(&["show", &format!("{commit}:{file}")]));
        }
    }
    place.write("at-7d3d61f4/src/lib.rs", library_of_all_paths());
    place.write("at-b63abf34/examples/answers.rs", program_of_all_answers());
    place.assert_compiles("");
    place.assert_cargo("", &["doc", "--release", "--no-deps", "--lib", "--package", "at-7d3d61f4"]);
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
