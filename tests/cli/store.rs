//! `faultlab store` without a store that runs. `tests/store/run.py` has the tests with one.

use super::support::{Place, code};
use crate::common::walk;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

#[test]
fn each_stage_has_its_text_its_hints_and_its_solution_in_both_languages() {
    let place = Place::new();
    let track: toml::Table = read("book/src/store/stages.toml").parse().unwrap();
    for stage in track["stage"].as_array().unwrap() {
        let name = stage["name"].as_str().unwrap();
        let text = place.run(&["store", "show", name]).exits(code::PASSED).out;
        let (_, described) = text.split_once("\nScenarios\n").unwrap();
        let described: Vec<_> = described.lines().filter_map(|it| it.strip_prefix("- `")?.split('`').next()).collect();
        let scenarios = stage["scenario"].as_array().unwrap().iter().map(|it| it["name"].as_str().unwrap());
        assert_eq!(described, scenarios.collect::<Vec<_>>());

        let hints = place.run(&["store", "hint", name, "-n", "3"]).exits(code::PASSED).out;
        assert!(hints.contains("Hint 3 of 3"), "{hints}");
        assert!(!text.contains(hints.lines().next().unwrap().trim_start_matches("Hint 1 of 3 ")), "{text}");
        assert!(place.run(&["store", "solution", name]).exits(code::PASSED).out.contains("\nfunc "));
    }
    let chinese = place.run(&["store", "show", "4", "--lang", "zh-CN"]).exits(code::PASSED).out;
    assert!(chinese.contains("选举") && !chinese.contains("candidate that"), "{chinese}");
}

#[test]
fn each_mistake_that_a_rule_names_has_advice() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut files = walk::files(&root.join("crates/programs/src/store/rules"), "rs");
    files.push(root.join("crates/ops/src/store/diagnosis.rs"));
    let code: String = files.iter().map(|file| fs::read_to_string(file).unwrap()).collect();
    let is_name = |text: &&str| text.contains('-') && text.chars().all(|it| it.is_ascii_lowercase() || it == '-');
    let is_other = |name: &&str| name.starts_with("store-") || *name == "cas-register";
    let named: BTreeSet<&str> = code.split('"').filter(is_name).filter(|name| !is_other(name)).collect();

    let page = read("book/src/store/mistakes.md");
    let advised = page.lines().filter_map(|line| line.strip_prefix("### `")?.strip_suffix('`'));
    assert_eq!(named, advised.filter(is_name).collect());
}

#[test]
fn start_keeps_what_is_there_and_remembers_the_language() {
    let place = Place::with(&[("main.go", "mine")]);
    place.run(&["store", "start", "--lang", "zh-CN"]).exits(code::PASSED);
    assert_eq!(place.read("main.go"), "mine");
    assert!(place.run(&["store", "start"]).exits(code::BAD_INPUT).err.contains("store.toml exists already"));

    place.write("progress.txt", "server\r\nsessions\r\n");
    let list = place.run(&["store"]).exits(code::PASSED).out;
    assert!(list.contains("faultlab store show disk") && list.contains("选举"), "{list}");
}

#[test]
fn bad_input_gets_its_cause() {
    for (settings, words, expected) in [
        (None, "store check", "there is no store.toml here"),
        (None, "store show elektion", "did you mean `election`?"),
        (None, "store show 0", "there is no stage `0`"),
        (Some("run = 'x'\nbiuld = 'y'"), "store check", "store.toml:2"),
        (Some("run = 'x'\nbuild = 'false'"), "store check", "does not compile"),
        (Some("run = 'x'"), "store check --scenario clam", "has no scenario `clam`"),
        (Some("run = ''"), "store check", "correct `run` in store.toml"),
        (Some("run = './missing'"), "store check", "correct `run` in store.toml"),
    ] {
        let place = Place::new();
        settings.into_iter().for_each(|text| place.write("store.toml", text));
        let ran = place.run(&words.split(' ').collect::<Vec<_>>()).exits(code::BAD_INPUT);
        assert!(ran.err.contains(expected), "{words}: {}", ran.err);
    }
}
