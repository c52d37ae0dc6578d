//! Every scenario that Faultlab ships meets its expectations, and gives the run that is on record.
//!
//! The record is a snapshot with the version and a digest for each scenario. It holds on every machine, in debug and in release. A change
//! that alters a run needs a new version in Cargo.toml. Then `INSTA_UPDATE=always cargo test --profile thorough --test scenarios -- --ignored` writes it anew.
#![cfg(feature = "patterns")]

#[path = "common/beginnings.rs"]
mod beginnings;
mod common;

use faultlab::check::Verdict;
use faultlab::patterns;
use faultlab::scenario::{self, AnyScenario, RunOptions};
use std::fmt::Write as _;

/// The first line of the record.
const VERSION: &str = concat!("version ", env!("CARGO_PKG_VERSION"));

fn load((name, text): (String, String)) -> (String, Box<dyn AnyScenario>) {
    let scenario = scenario::load(patterns::ALL, &name, &text).unwrap_or_else(|error| panic!("{error}"));
    (name, scenario)
}

fn scenarios() -> Vec<(String, Box<dyn AnyScenario>)> {
    common::scenarios().into_iter().map(load).collect()
}

fn beginnings() -> impl Iterator<Item = (String, Box<dyn AnyScenario>)> {
    common::scenarios().into_iter().map(|(name, text)| load((name, beginnings::beginning(&text))))
}

#[test]
#[ignore = "long"]
fn every_scenario_meets_its_expectations_and_gives_the_run_on_record() {
    let mut record = format!("{VERSION}\n");
    let with_variants = scenarios().into_iter().flat_map(|(name, scenario)| {
        let variant = |variant: &&str| (format!("{name}#{variant}"), scenario.variant(variant).unwrap());
        let variants: Vec<_> = scenario.variants().iter().map(variant).collect();
        std::iter::once((name, scenario)).chain(variants)
    });
    for (name, scenario) in with_variants {
        let report = scenario.run(&RunOptions::default());
        let violations: Vec<_> = report.violations().collect();
        assert_eq!(report.verdict, Verdict::Pass, "{name}: {violations:?} {:?}", report.expectations);
        let kinds = patterns::ALL.iter().find(|pattern| pattern.name() == scenario.pattern()).unwrap().kinds();
        let unlisted = report.stats.kinds().into_keys().find(|kind| !kinds.is_empty() && !kinds.contains(kind));
        assert_eq!(unlisted, None, "{name}: faults cannot select this kind of message");
        let _ = writeln!(record, "{} {:>7} events  {name}", report.digest, report.stats.events);
    }
    // This comes before the snapshot is compared, so that it cannot be overwritten under the same version.
    let changed = changed_without_a_new_version(include_str!("snapshots/scenarios__digests.snap"), &record);
    assert!(changed.is_empty(), "these runs have changed, so the version in Cargo.toml must change: {changed:?}");
    insta::with_settings!({ omit_expression => true }, { insta::assert_snapshot!("digests", record) });
}

/// The scenarios whose digests differ between two records of the present version. A new scenario is no change.
fn changed_without_a_new_version<'r>(old: &'r str, new: &'r str) -> Vec<&'r str> {
    if !old.lines().any(|line| line == VERSION) {
        return Vec::new();
    }
    let runs = |record: &'r str| record.lines().filter_map(|line| line.split_once(" events  "));
    let differs = |(digest, name): &(&str, &str)| runs(old).any(|run| run.1 == *name && run.0 != *digest);
    runs(new).filter(differs).map(|(_, name)| name).collect()
}

#[test]
fn a_digest_changes_only_with_the_version() {
    let record = |version: &str, digest: &str| format!("{version}\n{digest} 7 events  a.toml\n");
    let now = record(VERSION, "beef") + "f00d 9 events  new.toml\n";
    assert_eq!(changed_without_a_new_version(&record(VERSION, "cafe"), &now), ["a.toml"]);
    assert!(changed_without_a_new_version(&record(VERSION, "beef"), &now).is_empty());
    assert!(changed_without_a_new_version(&record("version 0.0.1", "cafe"), &now).is_empty());
}

#[test]
fn every_pattern_has_scenarios_and_one_that_breaks_a_property() {
    let scenarios = scenarios();
    for pattern in patterns::ALL {
        let own = scenarios.iter().filter(|(_, scenario)| scenario.pattern() == pattern.name());
        assert!(own.clone().count() >= 4, "{} has too few scenarios", pattern.name());
        assert!(own.clone().any(|(_, scenario)| !scenario.violates().is_empty()), "{} breaks nothing", pattern.name());
    }
}

#[test]
#[ignore = "long"]
fn another_seed_gives_another_run_and_the_same_seed_the_same_with_or_without_a_trace() {
    for (name, scenario) in beginnings() {
        let run = |seed, trace| scenario.run(&RunOptions { seed: Some(seed), trace }).digest;
        let first = run(1, false);
        assert_eq!(first, run(1, true), "{name}: a trace changes the run");
        assert_ne!(first, run(2, false), "{name}: the seed makes no difference");
    }
}

#[test]
fn a_trace_is_the_same_bytes_twice() {
    let (_, scenario) = scenarios().into_iter().find(|(name, _)| name == "raft/leader_isolated.toml").unwrap();
    let write = || {
        let report = scenario.run(&RunOptions { seed: None, trace: true });
        let mut bytes = Vec::new();
        faultlab::report::jsonl::write(&report.trace.unwrap(), &mut bytes).unwrap();
        bytes
    };
    assert_eq!(write(), write());
}

#[test]
#[ignore = "long"]
fn every_record_of_a_trace_names_a_cause_that_came_before_it() {
    for (name, scenario) in beginnings() {
        let trace = scenario.run(&RunOptions { seed: None, trace: true }).trace.unwrap();
        let mut known = std::collections::BTreeSet::new();
        for record in &trace.records {
            if let Some(cause) = record.cause {
                assert!(known.contains(&cause), "{name}: {record:?} is caused by what is not in the trace");
            }
            known.insert(record.id);
        }
    }
}
