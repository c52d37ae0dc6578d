//! Shrinking real failures to the least that shows them.

use faultlab::patterns;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyPattern, AnyScenario, Awaited, Class, Cutoff, Orders, RunOptions};
use faultlab_search::explore::shrink::{Budget, ShrinkError, Shrunk, shrink, shrink_on};

fn load(text: &str) -> Box<dyn AnyScenario> {
    scenario::load(patterns::ALL, "test.toml", text).unwrap_or_else(|error| panic!("{error:?}\n{text}"))
}

fn raft() -> &'static dyn AnyPattern {
    *patterns::ALL.iter().find(|pattern| pattern.name() == "raft").unwrap()
}

/// Shrinks, and makes sure that what is left passes as a demonstration of the same failure.
fn shrunk(scenario: &dyn AnyScenario) -> (Shrunk, String) {
    let shrunk = shrink(raft(), scenario, None, Budget::default(), &mut |_| true).unwrap();
    let text = shrunk.document.text(&[]);
    println!("{text}\n{} {:?} {:?} {} runs", shrunk.property, shrunk.sizes, shrunk.events, shrunk.runs);
    let report = load(&text).run(&RunOptions::default());
    assert!(report.violations().any(|(name, _)| name == shrunk.property), "{text}");
    assert_eq!(report.verdict, faultlab_check::Verdict::Pass, "{text}");
    (shrunk, text)
}

#[test]
fn what_is_left_breaks_the_same_property_and_little_more_is_left() {
    let scenario = load(
        r#"
title = "Votes without a look at the log"
pattern = "raft"
seed = 3
duration = "20s"
[config]
bug = "vote-without-log-check"
pre_vote = false
[network]
loss = "1%"
[[fault]]
at = "1s"
for = "800ms"
every = "1600ms"
partition = ["minority", "rest"]
"#,
    );
    let (shrunk, text) = shrunk(&*scenario);
    assert!(shrunk.finished, "{text}");
    assert!(shrunk.sizes.1.faults + shrunk.sizes.1.operations.unwrap_or(99) <= 4, "{text}");
    assert!(!text.contains("loss"), "{text}");
}

/// One lost reply is all that it takes to carry a request out twice.
#[test]
fn chance_on_the_network_is_narrowed_down_to_single_messages() {
    let scenario = load(
        r#"
title = "Retries without memory"
pattern = "echo"
seed = 7
duration = "10s"
[config]
delivery = "at-least-once"
[network]
loss = "5%"
duplicate = "1%"
"#,
    );
    let echo = *patterns::ALL.iter().find(|pattern| pattern.name() == "echo").unwrap();
    let shrunk =
        shrink(echo, &*scenario, Some("no-request-is-executed-twice"), Budget::default(), &mut |_| true).unwrap();
    let text = shrunk.document.text(&[]);
    assert!(!text.contains("loss") && !text.contains("[network]"), "{text}");
    assert_eq!((shrunk.sizes.1.faults, shrunk.sizes.1.operations), (1, Some(1)), "{text}");
    assert!(text.contains("drop = { from = \"server\"") || text.contains("duplicate = {"), "{text}");
}

#[test]
fn a_run_in_which_nothing_breaks_cannot_be_shrunk() {
    let calm = load("title = \"Calm\"\npattern = \"raft\"\nduration = \"2s\"");
    let error = shrink(raft(), &*calm, None, Budget::default(), &mut |_| true).unwrap_err();
    assert_eq!(error, ShrinkError::NothingBreaks);
}

/// A storm that elects two leaders in one term.
fn storm() -> Box<dyn AnyScenario> {
    let scenario = load("title = 'Two votes'\npattern = 'raft'\nduration = '4s'\nconfig.bug = 'double-vote'");
    let mut plans = (0..20).map(|seed| scenario.draw(Class::Storm, Orders::default(), seed));
    plans.find(|plan| plan.run(&RunOptions::default()).violations().any(|(name, _)| name == "election-safety")).unwrap()
}

#[test]
fn the_result_and_its_cost_do_not_depend_on_the_number_of_jobs() {
    let plan = storm();
    let on = |jobs, runs| {
        let mut steps = Vec::new();
        let mut watch = |progress: &_| {
            steps.push(*progress);
            true
        };
        let (shrunk, cost) =
            shrink_on(jobs, raft(), &*plan, None, Budget { runs, cancellation: None }, &mut watch).unwrap();
        (shrunk.document.text(&[]), cost, steps)
    };
    for runs in [9, 200] {
        assert_eq!(on(1, runs), on(5, runs));
    }
}

/// The browser and programs as nodes have time for few runs.
#[test]
fn the_first_runs_take_most_faults_away() {
    let shrunk = shrink(raft(), &*storm(), None, Budget { runs: 10, cancellation: None }, &mut |_| true).unwrap();
    let (before, after) = shrunk.sizes;
    assert!(before.faults > 40 && after.faults * 4 <= before.faults, "{before:?} {after:?}");
}

#[test]
fn a_run_that_is_cut_off_at_its_violation_has_the_same_violation() {
    let plan = storm();
    let whole = plan.run(&RunOptions::default());
    let cut = plan.run_until(plan.seed(), Cutoff { events: u64::MAX, violation: Awaited::Property("election-safety") });
    let seen = |report: &scenario::RunReport| report.violations().find(|(name, _)| *name == "election-safety");
    assert_eq!(seen(&cut), seen(&whole));
    assert!(cut.stats.events < whole.stats.events);
}

/// Without its settings the file would be shorter, and have five servers and three clients.
#[test]
fn no_node_is_added_for_a_shorter_file() {
    let file = "title = 'T'\npattern = 'raft'\nduration = '10s'\nconfig = { nodes = 3, bug = 'double-vote' }\nworkload.clients = 1\n\
        nemesis = { kinds = ['crash', 'partition'] }\nnetwork.latency = '5ms..80ms'";
    let mut seeded = (1..100).map(|seed| load(&format!("seed = {seed}\n{file}")));
    let failing =
        seeded.find(|it| it.run(&RunOptions::default()).violations().any(|(name, _)| name == "election-safety"));
    let (_, text) = shrunk(&*failing.unwrap());
    let small = load(&text);
    let clients = small.nodes().iter().filter(|(_, is_client)| *is_client).count();
    assert!(clients <= 1 && small.nodes().len() - clients <= 3, "{text}");
}
