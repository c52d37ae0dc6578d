//! Plans: what a seed leads to is a scenario like any other, and can be written down.

use crate::beginnings;
use crate::common;
use faultlab::patterns;
use faultlab_check::{PropertyStatus, Verdict};
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, Class, Orders, PropertyReport, RunOptions, Status};
use std::thread;

fn load(name: &str, text: &str) -> Box<dyn AnyScenario> {
    scenario::load(patterns::ALL, name, text).unwrap_or_else(|error| panic!("{name}: {error:?}\n{text}"))
}

/// Ten seconds of a pattern with its defaults.
fn plain(pattern: &str) -> Box<dyn AnyScenario> {
    load(pattern, &format!("title = 'Plain'\npattern = '{pattern}'\nduration = '10s'\n"))
}

#[test]
#[ignore = "long"]
fn a_scenario_that_is_written_down_gives_the_same_run() {
    for (name, text) in common::scenarios() {
        let scenario = load(&name, &beginnings::beginning(&text));
        let written = scenario.document().text(&["A copy.".into()]);
        let again = load(&name, &written);
        assert_eq!(again.document().text(&["A copy.".into()]), written, "{name} is not written as it is read");
        let digest = |scenario: &dyn AnyScenario| scenario.run(&RunOptions::default()).digest.to_string();
        assert_eq!(digest(&*again), digest(&*scenario), "{name} became another run:\n{written}");
    }
}

#[test]
#[ignore = "long"]
fn a_drawn_plan_is_a_file_and_gives_the_same_run_from_there() {
    let scenarios = common::scenarios();
    let check = &|class: Class| {
        for ((name, text), seed) in scenarios.iter().zip(0..) {
            let plan = load(name, &beginnings::beginning(text)).draw(class, Orders::default(), seed);
            let written = plan.document().text(&[]);
            let again = load(&format!("{name}, {class}, {seed}"), &written);
            let digest = |plan: &dyn AnyScenario| plan.run(&RunOptions::default()).digest;
            assert_eq!(digest(&*again), digest(&*plan), "{name}, {class}, {seed}:\n{written}");
        }
    };
    thread::scope(|scope| {
        for class in Class::ALL {
            scope.spawn(move || check(class));
        }
    });
}

#[test]
fn the_faults_of_a_run_of_days_are_few_and_spread_over_it() {
    let scenario = load("days", "title = 'Days'\npattern = 'trust'\nduration = '3d'");
    for class in [Class::Faults, Class::Storm, Class::Zombies] {
        let plan = scenario.draw(class, Orders::default(), 1).document();
        let begin = |fault: &toml::Value| fault["at"].as_str().unwrap().parse::<faultlab_core::engine::Span>().unwrap();
        let faults = plan.0["fault"].as_array().unwrap();
        assert!(faults.len() < 1_000, "{class}: {}", faults.len());
        assert!(faults.iter().map(begin).max() > "1d".parse().ok(), "{class}");
    }
}

/// A replayed seed shows what the sweep saw, and is not held to a bound that was meant for milder conditions.
#[test]
#[ignore = "long"]
fn a_drawn_plan_is_not_held_to_what_the_file_expects_of_itself() {
    let scenario = load(
        "strict",
        "title = \"Strict\"\npattern = \"raft\"\nduration = \"5s\"\n[expect]\nelections = \"1\"\nsettles_within = \"1s\"",
    );
    for class in Class::ALL.into_iter().filter(|class| *class != Class::Written) {
        for seed in 0..6 {
            let report = scenario.draw(class, Orders::default(), seed).run(&RunOptions::default());
            // A short storm may leave no time for an operation. That breaks nothing.
            let is_broken = |property: &&PropertyReport| matches!(property.judged.standing, PropertyStatus::Broken(_));
            let broken: Vec<_> = report.properties.iter().filter(is_broken).collect();
            assert!(broken.is_empty() && report.expectations.is_empty(), "seed {seed} of class {class}: {broken:?}");
        }
    }
}

/// Thousands of plans are drawn in a sweep, and each that fails is written down to be shrunk.
#[test]
#[ignore = "long"]
fn every_plan_is_a_sound_file() {
    for pattern in ["echo", "raft", "lock"] {
        let scenario = plain(pattern);
        for seed in 0..150 {
            for class in [Class::Faults, Class::Swarm, Class::Storm, Class::Zombies] {
                let written = scenario.draw(class, Orders::default(), seed).document().text(&[]);
                load(&format!("{pattern}, {class}, {seed}"), &written);
            }
        }
    }
}

/// The order of messages is part of the plan, and of the file that says it.
#[test]
fn an_order_that_is_drawn_is_written_down() {
    let text = "title = \"T\"\npattern = \"raft\"\nduration = \"5s\"\n";
    let scenario = load("plain", text);
    let digest = |plan: &dyn AnyScenario| plan.run(&RunOptions::default()).digest;
    let mut digests = Vec::new();
    for order in ["random", "pct:4", "pos"] {
        let plan = scenario.draw(Class::Faults, order.parse().unwrap(), 1);
        let written = plan.document().text(&[]);
        assert_eq!(written.contains("order = "), order != "random", "{written}");
        assert_eq!(digest(&*load(order, &written)), digest(&*plan), "{written}");
        digests.push(digest(&*plan));
    }
    assert!(digests[0] != digests[1] && digests[1] != digests[2] && digests[0] != digests[2]);
    let said = load("said", &format!("{text}[network]\norder = {{ by = \"pos\", within = \"7ms\" }}\n"));
    for seed in 0..10 {
        let plan = said.draw(Class::Storm, "pct".parse().unwrap(), seed).document().0;
        assert_eq!(plan["network"]["order"]["within"].as_str(), Some("7ms"));
    }
}

/// What the file says outlives every draw.
#[test]
fn what_a_file_says_is_not_drawn() {
    let text = "title = \"T\"\npattern = \"raft\"\nduration = \"5s\"\n[config]\nnodes = 7\nbug = \"quorum-off-by-one\"\n[network]\nloss = \"1%\"\n";
    let scenario = load("said", text);
    for seed in 0..50 {
        let plan = scenario.draw(Class::Storm, Orders::default(), seed);
        assert_eq!(plan.nodes().iter().filter(|(_, client)| !client).count(), 7);
        let document = plan.document().0;
        assert_eq!(document["config"]["bug"].as_str(), Some("quorum-off-by-one"));
        assert_eq!(document["network"]["loss"].as_str(), Some("1%"));
    }
}

/// A registry applied the end of a lease and the instance's return in one batch, which was longer than the changes that it keeps, and
/// mistook the new lease for the one that was ending: the lease could not be renewed, and it never ended.
#[test]
fn a_lease_that_is_new_ends_like_any_other() {
    let text = std::fs::read_to_string("scenarios/registry/goodbye.toml").unwrap();
    // The plan had another kind of registry, which a file with a profile does not get.
    let text = text.replace("profile   = \"etcd\"", "election_timeout = \"1s..1900ms\"");
    let report = load("goodbye", &text).draw(Class::Swarm, Orders::default(), 700_011).run(&RunOptions::default());
    assert_eq!(report.verdict, Verdict::Pass, "{:?}", report.violations().collect::<Vec<_>>());
}

/// A client of the lock got a new token when it renewed its lease, and wrote a number that it had read under the old one.
#[test]
fn a_new_token_ends_an_addition() {
    let scenario = faultlab_search::explore::scoreboard::scenario(&faultlab_consensus::lock::Lock, None).unwrap();
    let class = faultlab_search::explore::mix::Mix::default().class(739);
    let report = scenario.draw(class, Orders::default(), 739).run(&RunOptions::default());
    assert_eq!(report.violations().count(), 0, "{:?}", report.violations().collect::<Vec<_>>());
}

/// The scoreboard is honest only if no drawing knows which bug is planted: a plan that suits the bug would find what sweeps of other
/// protocols miss.
#[test]
#[ignore = "long"]
fn a_seed_leads_to_the_same_plan_whichever_bug_is_planted() {
    for pattern in patterns::ALL {
        let plans = |config: &str| {
            let name = pattern.name();
            let text = format!("title = \"Plain\"\npattern = \"{name}\"\nduration = \"10s\"\n[config]\n{config}");
            let scenario = load(name, &text);
            let seeds = Class::ALL.into_iter().flat_map(|class| (0..4).map(move |seed| (class, seed)));
            let plan = |(class, seed)| scenario.draw(class, Orders::default(), seed).document().text(&[]);
            seeds.map(plan).collect::<Vec<_>>()
        };
        let right = plans("");
        for bug in pattern.bugs() {
            let planted = format!("bug = \"{}\"", bug.name);
            for (plan, right) in plans(&planted).iter().zip(&right) {
                // Columns are aligned, and a section may have nothing but the bug.
                let rest = |text: &str| -> Vec<String> {
                    let lines = text.lines().map(|line| line.split_whitespace().collect::<String>());
                    lines.filter(|line| !line.starts_with("bug=") && line != "[config]" && !line.is_empty()).collect()
                };
                assert_eq!(rest(plan), rest(right), "{} draws other plans with {}", pattern.name(), bug.name);
            }
        }
    }
}

/// Sweeps once took these runs of correct patterns for failures.
#[test]
fn rare_plans_raise_no_false_alarm() {
    for (pattern, class, seed) in [
        // A late append of a deposed leader replaced what had been committed in a later term.
        ("raft", Class::Faults, 29_996),
        // A server led in two terms and was taken to have led all the time; long elections counted as calm time of the leader before them.
        ("raft", Class::Swarm, 4_431),
        ("raft", Class::Swarm, 5_004),
        ("raft", Class::Swarm, 8_555),
        // Watches at former servers, a lost restoration, questions that always time out, a start that a stop has overtaken, and a late
        // acknowledgement.
        ("configuration", Class::Swarm, 68_695),
        ("configuration", Class::Storm, 63_938),
        ("configuration", Class::Swarm, 62_366),
        ("services", Class::Zombies, 67_197),
        ("crdt", Class::Storm, 10_578),
        ("failover", Class::Swarm, 22_232),
        ("shards", Class::Swarm, 27_755),
        ("shards", Class::Zombies, 40_217),
        ("shards", Class::Zombies, 87_736),
        ("shards", Class::Storm, 92_191),
        ("registry", Class::Zombies, 77_591),
        ("two_phase_commit", Class::Swarm, 40_770),
    ] {
        let report = plain(pattern).draw(class, Orders::default(), seed).run(&RunOptions::default());
        assert_eq!(report.verdict, Verdict::Pass, "{pattern} {seed}: {:?}", report.violations().collect::<Vec<_>>());
    }
}

/// A sweep does not count whether services recover from drawn faults in time, so the replay of one of its seeds must not either.
#[test]
fn a_drawn_plan_does_not_promise_recovery() {
    let status = |class| {
        let report = plain("services").draw(class, Orders::default(), 67_197).run(&RunOptions::default());
        report.properties.iter().find(|property| property.judged.claim.name == "it-recovers").unwrap().status
    };
    assert_eq!(status(Class::Zombies), Status::Ignored);
    assert_ne!(status(Class::Written), Status::Ignored);
}

#[test]
fn clocks_are_set_only_for_patterns_that_ask_for_it() {
    let steps = |pattern| {
        let plans = (0..20).map(|seed| plain(pattern).draw(Class::Storm, Orders::default(), seed).document().text(&[]));
        plans.filter(|plan| plan.contains("clock_step")).count()
    };
    assert!((1..20).contains(&steps("lock")));
    assert_eq!(steps("raft"), 0);
}
