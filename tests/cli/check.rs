//! `faultlab check`: its verdicts, its limits, and counterexamples that `run` replays.

use super::support::{Place, code};
use serde_json::Value;

const VOTE: &str = "raft/checks/forgotten_vote";
const FOUND: &str = "out/raft/forgotten_vote/check";

fn check(place: &Place, arguments: &[&str], code: i32) -> Value {
    serde_json::from_str(&place.run(&[&["check", "--json"], arguments].concat()).exits(code).out).unwrap()
}

fn raft(more: &str) -> Place {
    let head = "title = 'Raft'\npattern = 'raft'\nduration = '1s'\nconfig = { nodes = 3, pre_vote = false }\n";
    Place::with(&[("raft.toml", &format!("{head}{more}"))])
}

#[test]
fn a_counterexample_replays_to_the_same_violation() {
    for name in [VOTE, "saga/checks/empty_compensation", "log/checks/truncation"] {
        let place = Place::new();
        let violation = &check(&place, &[name], code::VIOLATED)["violation"];
        let file = violation["wrote"].as_str().unwrap();
        let ran = place.run(&["run", file, "--json", "--no-files"]).exits(code::PASSED);
        assert!(ran.out.contains(&violation["text"].to_string()), "{}", ran.out);
        assert!(["report.html", "failure.txt"].iter().all(|name| place.path(file).with_file_name(name).exists()));
    }
}

#[test]
fn a_schedule_says_when_it_no_longer_fits() {
    let place = Place::new();
    check(&place, &[VOTE], code::VIOLATED);
    place.write("mended.toml", place.read(&format!("{FOUND}/counterexample.toml")).replace("bug = ", "# "));
    let ran = place.run(&["run", "mended.toml", "--no-files"]).exits(code::VIOLATED);
    assert!(ran.out.contains("every-step-is-possible"), "{}", ran.out);
}

#[test]
fn every_search_finds_an_equally_short_run_and_threads_change_nothing() {
    let found = |option| check(&Place::new(), &[VOTE, "--no-files", option], code::VIOLATED);
    let one = found("-j1");
    assert_eq!(one, found("-j5"));
    for other in [one, found("--depth-first"), found("--no-reduction")] {
        assert_eq!(other["violation"]["steps"].as_array().unwrap().len(), 6);
    }
}

#[test]
fn only_a_whole_search_in_which_something_happens_passes() {
    let place = raft("check = {}");
    assert_eq!(check(&place, &["raft.toml"], code::PASSED)["complete"], true);
    for (option, value) in [("--depth", "3"), ("--time", "1ns"), ("--memory", "1KB")] {
        assert_eq!(check(&place, &["raft.toml", option, value], code::UNKNOWN)["stopped_by"], option);
    }
    assert_eq!(place.tree(), ["raft.toml"]);
    let idle = raft("check.at_most = { term = 0 }").run(&["check", "raft.toml"]).exits(code::UNKNOWN);
    assert!(idle.out.contains("never happened: a-leader-is-elected"), "{}", idle.out);
}

#[test]
fn a_property_that_is_asked_for_and_not_checked_is_unknown() {
    for bounds in ["check.operations = 0", ""] {
        let ran = raft(bounds).run(&["check", "raft.toml", "--property", "served-when-healthy"]).exits(code::UNKNOWN);
        assert!(ran.out.contains("served-when-healthy was not checked"), "{}", ran.out);
    }
}

#[test]
fn a_pass_names_its_operations() {
    let ran = raft("check = {}").run(&["check", "raft.toml"]).exits(code::PASSED);
    assert!(ran.out.contains("Operations  c1 ") && ran.out.contains("drew these"), "{}", ran.out);
}

#[test]
fn without_bounds_they_rise_until_a_crash_shows_the_bug() {
    let text = "title = 'Raft'\npattern = 'raft'\nduration = '1s'\n\
        config = { nodes = 3, pre_vote = false, check_quorum = false, bug = 'forget-vote' }";
    let place = Place::with(&[("raft.toml", text)]);
    let found = check(&place, &["raft.toml", "--no-files"], code::VIOLATED);
    assert_eq!(found["violation"]["property"], "election-safety");
    assert_eq!(found["searches"][0]["complete"], true);
    assert_eq!(check(&place, &["raft.toml", "--time", "1ns"], code::UNKNOWN)["stopped_by"], "--time");
}

#[test]
fn mistakes_have_a_cause_and_a_cure() {
    let mistakes = [
        ("check = 3", "expected a table"),
        ("check.crashs = 1", "did you mean `crashes`"),
        ("check.timers = 'all'", "or \"any\""),
        ("check.timer = { elektion = 1 }", "the timers are: Election"),
        ("check.at_most = { terms = 1 }", "did you mean `term`"),
        ("check.alike = 'n*'", "c1 acts differently"),
        ("check.may_crash = 'n9'", "no node is called `n9`"),
        ("check.liveness = true", "clocks = \"stopped\""),
        ("check.losses = 1", "any number of lost messages"),
        ("workload.clients = 40", "at most 32"),
        ("schedule.steps = [{ at = '0s', node = 'n1', event = 'timer' }]", "a timer needs `name`"),
    ];
    for (text, said) in mistakes {
        let ran = raft(text).run(&["check", "raft.toml"]).exits(code::BAD_INPUT);
        assert!(ran.err.contains(said), "{text}: {}", ran.err);
    }
}

/// The search moves a world back and forth, which neither the simulator nor a monitor may mind.
#[test]
#[ignore = "long"]
fn every_pattern_without_an_environment_can_be_checked() {
    for name in faultlab::patterns::ALL.iter().map(|pattern| pattern.name()) {
        let text = format!("title = 'A test'\npattern = '{name}'\nduration = '10s'\ncheck.choices = 2");
        let ran = Place::with(&[("plain.toml", &text)]).run(&[
            "check",
            "plain.toml",
            "--depth",
            "4",
            "--time",
            "1s",
            "--no-files",
        ]);
        let is_refused = ran.err.contains("has an environment");
        assert_eq!(is_refused, ["twin", "quantum"].contains(&name), "{name}: {}", ran.err);
        assert!(is_refused || ran.out.contains("\nStates "), "{name}: {}{}", ran.out, ran.err);
    }
}
