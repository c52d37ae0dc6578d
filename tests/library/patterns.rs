//! What holds for all patterns alike: what follows from a formula is what is measured, settings are described, and those that cannot be are
//! refused with a reason.
//!
//! What one pattern has of its own is tested in its folder in `crates/patterns/`.

use faultlab::patterns;
use faultlab_scenario as scenario;
use faultlab_search::explore::study;

/// Patterns whose studies take little time; `studies` measures those of the others, with fewer trials.
const QUICK: [&str; 3] = ["tcc", "saga", "outbox"];

#[test]
#[ignore = "long"]
fn what_is_measured_is_what_the_formula_gives() {
    for pattern in patterns::ALL.iter().filter(|pattern| QUICK.contains(&pattern.name())) {
        assert!(!pattern.studies().is_empty(), "{} has no study", pattern.name());
        for known in pattern.studies() {
            for case in 0..(known.cases)().len() {
                let measured = study::measure(known, case, 1_000, 2);
                for comparison in &measured.comparisons {
                    // Fewer trials than the study asks for: an interval twice as wide must cover the value.
                    let near = comparison.measured.is_some_and(|estimate| {
                        let off = (estimate.value - comparison.published.value).abs();
                        off <= (estimate.high - estimate.low) + 1e-9
                    });
                    assert!(near, "{}, {}: {comparison:?}", known.name, measured.case);
                }
            }
        }
    }
}

#[test]
fn every_pattern_has_a_group() {
    let grouped = patterns::GROUPS.iter().flat_map(|group| group.patterns).map(|pattern| pattern.name());
    assert!(grouped.eq(patterns::ALL.iter().map(|pattern| pattern.name())));
}

#[test]
fn every_setting_is_described() {
    for pattern in patterns::ALL {
        for setting in pattern.config_settings().into_iter().chain(pattern.load_settings()) {
            assert!(!setting.about.is_empty(), "`{}` of {} needs a description", setting.name, pattern.name());
        }
    }
}

#[test]
fn settings_that_cannot_be_are_refused_with_a_reason() {
    for (pattern, settings, reason) in [
        ("raft", "[config]\nnodes = 100", "between 1 and 99"),
        ("raft", "[config]\nheartbeat = '1s'", "abandon a healthy leader"),
        ("raft", "[config]\nbug = 'no-such-bug'", "no-such-bug"),
        ("registry", "[config]\ninstances = 0", "between 1 and 500"),
        ("registry", "[config]\nregistry = 'gossip'", "unknown value `gossip`"),
        ("registry", "[config]\nrenew = '20s'", "expire between two renewals"),
        ("registry", "[config]\nregistry = 'single'", "has one server"),
        ("registry", "[config]\nchecks = { rise = 0 }", "at least one"),
        ("configuration", "[config]\nservers = 0", "between 1 and 99"),
        ("configuration", "[config]\nstages = ['20%', '10%']", "grow from each stage to the next"),
        ("configuration", "[config]\nwait = '0s'", "`wait` is 0s"),
        ("configuration", "[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'Publish(Bad)'", "unknown variant `Bad`"),
        ("bft", "[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'pay'", "bft has no clients"),
        ("two_phase_commit", "[config]\nbusiness = { banks = 1 }", "transactions need 2 banks"),
        ("two_phase_commit", "[config]\nbug = 'no-such-bug'", "no-such-bug"),
        ("two_phase_commit", "[config]\ninquire = '0s'", "`inquire` is 0s"),
        ("two_phase_commit", "[config]\ncoordinators = 0", "`coordinators` is 0"),
        ("two_phase_commit", "[config]\ngive_up = '10ms'", "before they ask again"),
        ("two_phase_commit", "[workload]\ndeals = { mix = { order = 1 } }", "the business has no products"),
        ("two_phase_commit", "[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'pay a1'", "transfer 30 a1 -> a2"),
        ("tcc", "[config]\nrequest_timeout = '0s'", "less than 1ms"),
        ("tcc", "[config]\nrequest_timeout = '9s'\ngive_up = '1s'", "before it has waited 9s"),
        ("tcc", "[workload]\ndeals = { mix = { look = 1 } }", "reserves nothing"),
        ("tcc", "[workload]\ndeals = { spread = 9 }", "transactions need 9 banks"),
        ("tcc", "[config]\nbug = 'no-such-bug'", "no-such-bug"),
        ("saga", "[config]\ncoordination = 'choreographed'\nconcurrency = 'parallel'", "cannot run in parallel"),
        ("saga", "[config]\ncoordination = 'choreographed'\nretry_limit = 1", "settings of the orchestrator"),
        ("saga", "[config]\npivot = true\norder = 'by-party'", "a pivot needs sequential steps"),
        ("saga", "[workload]\ndeals = { mix = { order = 1 } }", "no products"),
        ("operator", "[config]\nsilence = '500ms'", "opened anew all the time"),
        (
            "operator",
            "[[operation]]\nat = '1s'\nclient = 'u1'\nask = 'Scale { cluster: 1, members: 101 }'",
            "at most 100",
        ),
        ("outbox", "[config]\nbusiness = { products = 1 }", "no warehouse and no courier"),
        ("outbox", "[workload]\ndeals = { mix = { order = 1 } }", "only transfers are such"),
        ("outbox", "[workload]\ndeals = { surety = '10%' }", "guarantor's bank"),
    ] {
        let text = format!("title = 'A test'\npattern = '{pattern}'\nduration = '1s'\n{settings}\n");
        let error = scenario::load(patterns::ALL, "test.toml", &text).map(|_| ()).unwrap_err();
        let said = format!("{error:?}");
        assert!(said.contains(reason), "{settings}: {said}");
    }
}

/// Autoscalers and releases have settings that contradict each other, or do nothing without another one.
#[test]
fn operations_that_cannot_be_are_refused_with_a_cause() {
    for (shop, cause) in [
        ("scale = { max = 5, min = 7 }", "`min` is 7, which is more than `max`, 5"),
        ("scale = { max = 5, min = 0 }", "it cannot start the first one"),
        ("scale = { profile = 'knative', up = 2 }", "settings of Kubernetes' autoscaler"),
        ("scale = { down = { instances = 1, per = '0s' } }", "needs a period"),
        ("release = { canary = '5s', step = '120%' }", "more than the whole"),
        ("release = { canary = '5s', step = '20%', most = '10%' }", "the first share is 20%"),
        ("release = { sticky = true }", "`sticky` does nothing"),
        ("connections = { most = 5, each = 10 }", "each caller opens 10 connections"),
        ("known_after = '1s'", "callers have nothing to learn"),
    ] {
        let head = "title = 'A test'\npattern = 'services'\nduration = '20s'\n[config.services]\n";
        let refused = scenario::load(patterns::ALL, "test.toml", &format!("{head}shop = {{ {shop} }}"));
        let said = refused.err().map(|error| format!("{error:?}")).unwrap_or_default();
        assert!(said.contains(cause), "{shop}: {said}");
    }
}
