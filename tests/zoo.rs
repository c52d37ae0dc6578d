//! Every bug that a pattern can plant dies: in the scenario that its description names, by the property that it names, and
//! before any other property breaks. Without the bug the same scenario breaks nothing. Sweeps find every bug by chance, and nothing in
//! what is right.
#![cfg(feature = "patterns")]

use faultlab::patterns;
use faultlab_check::PropertyStatus;
use faultlab_check::Verdict;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyPattern, AnyScenario, Bug, Orders, RunOptions, RunReport};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::scoreboard;
use faultlab_search::explore::shrink::{Budget, shrink};
use faultlab_search::explore::sweep::Sweep;
use std::ops::{ControlFlow, Range};
use std::path::Path;

/// A bug's scenario, with the bug and without.
fn scenarios(bug: &Bug) -> [Box<dyn AnyScenario>; 2] {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(bug.scenario);
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut file: toml::Table = text.parse().unwrap();
    let config = file["config"].as_table_mut().unwrap();
    assert_eq!(config.remove("bug"), Some(bug.name.into()), "{} plants another bug", bug.scenario);
    let expect = file["expect"].as_table_mut().unwrap();
    expect.remove("violates");
    expect.remove("ignores");
    [text, file.to_string()].map(|text| {
        scenario::load(patterns::ALL, bug.scenario, &text).unwrap_or_else(|error| panic!("{}: {error}", bug.scenario))
    })
}

/// The property that broke first; of several at once the first in the pattern's own order.
fn first(report: &RunReport) -> Option<&'static str> {
    let broken = report.properties.iter().filter_map(|property| match &property.judged.standing {
        PropertyStatus::Broken(violation) => Some((violation.time, violation.record, property.judged.claim.name)),
        _ => None,
    });
    broken.min_by_key(|(time, record, _)| (*time, *record)).map(|(.., name)| name)
}

#[test]
#[ignore = "long"]
fn every_planted_bug_dies_by_the_property_that_its_description_names() {
    for bug in patterns::ALL.iter().flat_map(|pattern| pattern.bugs()) {
        let [with, without] = scenarios(bug);
        assert!(with.violates().iter().any(|name| name == bug.caught_by), "{} expects something else", bug.scenario);
        let report = with.run(&RunOptions::default());
        assert_eq!(report.verdict, Verdict::Pass, "{}: {:?}", bug.name, report.violations().collect::<Vec<_>>());
        assert_eq!(first(&report), Some(bug.caught_by), "{}", bug.name);
        let report = without.run(&RunOptions::default());
        let broken: Vec<_> = report.violations().collect();
        assert_eq!(report.verdict, Verdict::Pass, "without {}: {broken:?} {:?}", bug.name, report.expectations);
    }
}

#[test]
fn every_planted_bug_says_what_it_is_and_where_it_was_seen() {
    for pattern in patterns::ALL {
        let claims = pattern.claims();
        for bug in pattern.bugs() {
            assert!(claims.iter().any(|claim| claim.name == bug.caught_by), "{} names no property", bug.name);
            assert!(bug.about.ends_with('.') && bug.history.ends_with('.'), "{} lacks its story", bug.name);
        }
    }
}

/// A search that is cut short must be right as well, so none of these comes to its end.
#[test]
#[ignore = "long"]
fn what_is_left_of_every_planted_bug_dies_by_the_same_property() {
    for pattern in patterns::ALL {
        for bug in pattern.bugs() {
            let [with, _] = scenarios(bug);
            let shrunk = shrink(*pattern, &*with, None, Budget { runs: 60, cancellation: None }, &mut |_| true);
            let shrunk = shrunk.unwrap_or_else(|error| panic!("{}: {error}", bug.name));
            assert_eq!(shrunk.property, bug.caught_by, "{}", bug.name);
            let text = shrunk.document.text(&[]);
            let report = scenario::load(patterns::ALL, "shrunk.toml", &text).unwrap().run(&RunOptions::default());
            assert_eq!(report.verdict, Verdict::Pass, "{}:\n{text}", bug.name);
            assert_eq!(first(&report), Some(bug.caught_by), "{}:\n{text}", bug.name);
        }
    }
}

/// Hears of the plans of these seeds, in order, until `hear` has heard enough. Whether it heard all of them.
fn sweep(
    pattern: &dyn AnyPattern,
    bug: Option<&Bug>,
    seeds: Range<u64>,
    hear: &mut dyn FnMut(Outcome) -> ControlFlow<()>,
) -> bool {
    let scenario = scoreboard::scenario(pattern, bug).unwrap();
    let sweep = Sweep { scenario: &*scenario, mix: Mix::of(pattern), orders: Orders::default(), jobs: 2 };
    sweep.run(seeds, &|| false, hear)
}

#[test]
#[ignore = "long"]
fn nothing_breaks_under_drawn_faults() {
    for pattern in patterns::ALL {
        sweep(*pattern, None, 0..200, &mut |outcome| {
            assert_eq!(
                outcome.verdict,
                Verdict::Pass,
                "{}, seed {}: {:?}",
                pattern.name(),
                outcome.seed,
                outcome.first
            );
            ControlFlow::Continue(())
        });
    }
}

/// Figure 8 is found in one plan of 30, but by what leaders do next: an entry is lost in one of a thousand.
const FOUND_BY_OTHERS: &[&str] = &["count-old-terms"];

/// The first of these seeds whose plan lets the property break that the bug's description names.
fn finds(pattern: &dyn AnyPattern, bug: &Bug, seeds: Range<u64>) -> Option<u64> {
    let any = FOUND_BY_OTHERS.contains(&bug.name);
    let mut found = None;
    sweep(pattern, Some(bug), seeds, &mut |outcome| {
        if outcome.broken().any(|property| any || property == bug.caught_by) {
            found = Some(outcome.seed);
            return ControlFlow::Break(());
        }
        ControlFlow::Continue(())
    });
    found
}

/// The small scoreboard: for each bug the first seed that finds it, from a file. Replaying one seed takes milliseconds; the search takes
/// minutes. After a change to a pattern, or to what sweeps draw, `SEEDS=overwrite` searches the first thousand seeds again. The difference
/// shows which bugs have become harder to find, and a bug that is no longer found fails the search.
#[test]
#[allow(clippy::disallowed_methods, reason = "a test runner passes nothing else on to its tests")]
fn a_thousand_seeds_find_every_planted_bug_by_the_property_that_its_description_names() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/snapshots/zoo__seeds.tsv");
    let search = std::env::var("SEEDS").is_ok_and(|what| what == "overwrite");
    let known = std::fs::read_to_string(&path).unwrap_or_default();
    let mut found = String::new();
    for pattern in patterns::ALL {
        for bug in pattern.bugs() {
            let name = format!("{}\t{}\t", pattern.name(), bug.name);
            let seeds = if search {
                0..1_000
            } else {
                let seed = known.lines().find_map(|line| line.strip_prefix(&name));
                let seed =
                    seed.unwrap_or_else(|| panic!("{name} has no known seed: run this test with SEEDS=overwrite"));
                let seed = seed.parse().unwrap();
                seed..seed + 1
            };
            let seed = finds(*pattern, bug, seeds.clone()).unwrap_or_else(|| {
                panic!("{name} was not found by {} in seeds {seeds:?}: search with SEEDS=overwrite", bug.caught_by)
            });
            found += &format!("{name}{seed}\n");
        }
    }
    if search {
        std::fs::write(&path, found).unwrap();
    } else {
        assert_eq!(known, found, "the file names bugs that are no longer planted: run this test with SEEDS=overwrite");
    }
}
