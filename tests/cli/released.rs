//! Programs that were written against the released library go on compiling.
//!
//! `stored/paths.txt` has the public paths of commit 7d3d61f4 as rustdoc lists them, each with its fields, variants and methods. It is
//! never changed.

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
];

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
    for (number, line) in include_str!("stored/paths.txt").lines().enumerate() {
        let mut words = line.split(' ');
        let path = words.next().unwrap();
        for member in words {
            writeln!(code, "/// [faultlab::{path}::{member}]").unwrap();
        }
        writeln!(code, "pub mod m{number} {{ use faultlab::{path}; }}").unwrap();
    }
    code
}

#[test]
#[ignore = "long, and needs git with the history of the repository"]
fn released_paths_and_programs_compile() {
    let library = toml::Value::String(env!("CARGO_MANIFEST_DIR").into());
    let place = Place::with(&[("Cargo.toml", "[workspace]\nmembers = [\"at-*\"]\nresolver = \"3\"\n")]);
    for (commit, programs) in PROGRAMS {
        let manifest = format!(
            "[package]\nname = \"at-{commit}\"\nedition = \"2024\"\n[features]\ndefault = [\"patterns\"]\npatterns = []\n\
             [dependencies]\nfaultlab = {{ path = {library}, features = [\"proptest\"] }}{DEPENDENCIES}"
        );
        place.write(&format!("at-{commit}/Cargo.toml"), manifest);
        for file in git(&[&["ls-tree", "-r", "--name-only", commit], *programs].concat()).lines() {
            place.write(&format!("at-{commit}/{file}"), git(&["show", &format!("{commit}:{file}")]));
        }
    }
    place.write("at-7d3d61f4/src/lib.rs", library_of_all_paths());
    place.assert_compiles("");
    place.assert_cargo("", &["doc", "--no-deps", "--lib", "--package", "at-7d3d61f4"]);
}
