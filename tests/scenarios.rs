//! Every scenario that Faultlab ships meets its expectations, and gives the run that is on record.
//!
//! The record is a snapshot with a digest for each scenario. It holds on every machine, in debug and in release. A change
//! that alters a run says why in its commit, and `INSTA_UPDATE=always cargo test --profile thorough --test scenarios -- --ignored` writes it anew.
#![cfg(feature = "patterns")]

#[path = "common/beginnings.rs"]
mod beginnings;
mod common;

use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, RunOptions};
use std::fmt::Write as _;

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
    let mut record = String::new();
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
    insta::with_settings!({ omit_expression => true }, { insta::assert_snapshot!("digests", record) });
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
        faultlab_report::jsonl::write(&report.trace.unwrap(), &mut bytes).unwrap();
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
