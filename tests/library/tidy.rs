//! The rules of the architecture that cargo cannot check: those between the modules of one crate.

use crate::common::walk;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

fn sources(folder: &Path) -> Vec<PathBuf> {
    walk::files(folder, "rs")
}

/// The sources of a crate.
fn src(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("crates").join(name).join("src")
}

/// The first line of code in a folder that contains one of these texts, with its file.
fn find(folder: &Path, texts: &[&str]) -> Option<String> {
    sources(folder).into_iter().find_map(|path| {
        let source = std::fs::read_to_string(&path).unwrap();
        let mut code = source.lines().filter(|line| !line.trim_start().starts_with("//"));
        let line = code.find(|line| texts.iter().any(|text| line.contains(text)))?;
        Some(format!("{}: {line}", path.display()))
    })
}

#[test]
fn a_module_uses_none_that_stands_above_it_in_its_crate() {
    assert_eq!(find(&src("core").join("engine"), &["crate::actor", "crate::sim"]), None);
    assert_eq!(find(&src("core").join("actor"), &["crate::sim"]), None);
    assert_eq!(find(&src("search").join("explore"), &["crate::testing"]), None);
    assert!(find(&src("core").join("sim"), &["crate::actor"]).is_some(), "the search finds nothing at all");
}

/// The rooms of `faultlab-scenario`, from low to high, as its `lib.rs` lists them.
const ROOMS: &[&str] = &[
    "reading",
    "tables",
    "faults",
    "file",
    "pattern",
    "running",
    "validate",
    "plans",
    "catalogue",
    "schema",
    "load",
    "kit",
];

/// Macros are named at the root of their crate.
const MACROS: &[&str] = &["counters", "forward"];

/// What a line names directly behind a path. A longer path that ends in this one is another, and `super::*` is how a test module
/// imports the file that it stands in.
fn behind<'l>(line: &'l str, path: &str) -> Vec<&'l str> {
    let found = line.match_indices(path).filter(|(at, _)| !line[..*at].ends_with([':', '$']));
    let rest = found.map(|(at, _)| &line[at + path.len()..]).filter(|rest| !rest.starts_with('*'));
    rest.map(|rest| rest.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap()).collect()
}

#[test]
fn every_room_of_the_scenario_layer_uses_only_itself_and_those_below() {
    let folder = src("scenario");
    let rank = |room: &str| ROOMS.iter().position(|known| *known == room);
    let mut uses = 0;
    for path in sources(&folder) {
        let module = path.strip_prefix(&folder).unwrap().with_extension("");
        let module: Vec<&str> =
            module.iter().map(|part| part.to_str().unwrap()).filter(|part| !["mod", "lib"].contains(part)).collect();
        let Some(room) = module.first() else { continue };
        let own = rank(room).unwrap_or_else(|| panic!("`ROOMS` does not say where {room} belongs"));
        let source = std::fs::read_to_string(&path).unwrap();
        for line in source.lines().filter(|line| !line.trim_start().starts_with("//")) {
            let up = "super::".repeat(module.len());
            for other in
                behind(line, "crate::").into_iter().chain(behind(line, &up)).filter(|name| !MACROS.contains(name))
            {
                // An item of the crate's `lib.rs` or a group of rooms would hide which room is used.
                let other = rank(other).unwrap_or_else(|| panic!("{}: name the room: {line}", path.display()));
                assert!(other <= own, "{}: {room} must not use {}: {line}", path.display(), ROOMS[other]);
                uses += usize::from(other < own);
            }
        }
    }
    assert!(uses > 100, "the test has found hardly any use of one room by another: {uses}");
}

/// The groups that have a folder for each of several patterns.
const GROUPS: &[&str] =
    &["basics", "consensus", "data", "discovery", "edge", "operations", "physics", "security", "transactions"];

/// The folders of their patterns and components, by name.
fn folders() -> BTreeMap<String, PathBuf> {
    let entries = GROUPS.iter().flat_map(|group| std::fs::read_dir(src(&format!("patterns/{group}"))).unwrap());
    let folders = entries.map(|entry| entry.unwrap().path()).filter(|path| path.is_dir());
    folders.map(|path| (path.file_name().unwrap().to_str().unwrap().to_string(), path)).collect()
}

/// Components that belong to no pattern and know none.
const COMPONENTS: &[&str] = &["barrier", "business", "keyspace"];

/// What each pattern holds of other folders. A folder that is not named here stands for itself.
const HOLDS: &[(&str, &[&str])] = &[
    ("crdt", &["keyspace"]),
    ("failover", &["keyspace", "replication"]),
    ("outbox", &["business"]),
    ("quorum", &["keyspace"]),
    ("registry", &["raft"]),
    ("replication", &["keyspace"]),
    ("saga", &["barrier", "business"]),
    ("shards", &["keyspace", "raft", "replication"]),
    ("tcc", &["barrier", "business"]),
    ("two_phase_commit", &["business"]),
];

/// Patterns are read one at a time: what one takes from another is declared, and components take nothing.
#[test]
fn a_pattern_uses_what_it_declares_and_no_other_pattern() {
    let folders = folders();
    assert!(COMPONENTS.iter().all(|component| folders.contains_key(*component)), "{folders:?}");
    for (folder, path) in &folders {
        let declared = HOLDS.iter().find(|(holder, _)| holder == folder).map_or(&[][..], |(_, held)| *held);
        for path in sources(path).into_iter().filter(|path| !path.ends_with("tests.rs")) {
            let source = std::fs::read_to_string(&path).unwrap();
            let code: Vec<&str> =
                source.lines().filter(|line| line.contains("::") && !line.trim_start().starts_with("//")).collect();
            for other in folders.keys().filter(|other| *other != folder && !declared.contains(&other.as_str())) {
                let named = code.iter().find(|line| {
                    ["crate", "faultlab_consensus", "super::super"].iter().any(|path| names(line, path, other))
                });
                assert!(
                    named.is_none(),
                    "{} takes from {other}, which `HOLDS` does not declare: {named:?}",
                    path.display()
                );
            }
        }
    }
}

/// Whether a line of code names the folder behind this path.
fn names(line: &str, path: &str, folder: &str) -> bool {
    let name = format!("{path}::{folder}");
    line.match_indices(&name)
        .any(|(at, _)| !line[at + name.len()..].starts_with(|c: char| c.is_alphanumeric() || c == '_'))
}

/// The engine decides with integers alone.
#[test]
fn the_engine_knows_no_floating_point_number() {
    for module in ["engine", "actor", "sim"] {
        assert_eq!(find(&src("core").join(module), &["f64", "f32"]), None);
    }
}
