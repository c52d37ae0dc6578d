//! The captions of a story find their moments in a run, or the story says why they do not.

use crate::common;
use faultlab::patterns;
use faultlab_check::Verdict;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, RunOptions, RunReport, Story};
use serde_json::Value;

const LOCK: &str = include_str!("../../../scenarios/lock/stories/two_holders.toml");

fn load(text: &str) -> Box<dyn AnyScenario> {
    scenario::load(patterns::ALL, "story", text).unwrap_or_else(|error| panic!("{error}"))
}

fn run(scenario: &dyn AnyScenario) -> (RunReport, Option<Story>) {
    let report = scenario.run(&RunOptions { seed: None, trace: true });
    let story = scenario.story_in(&report);
    (report, story)
}

/// The story as the page gets it.
#[track_caller]
fn fitting(story: Option<Story>) -> Value {
    let story = story.expect("the run has a story");
    assert!(story.misfit.is_none(), "{:?}", story.misfit);
    serde_json::to_value(story).unwrap()
}

#[test]
#[ignore = "long"]
fn every_shipped_story_fits_its_run_in_eight_steps_and_so_does_its_cure() {
    let stories = Vec::from_iter(common::scenarios().into_iter().filter(|(name, _)| name.contains("/stories/")));
    assert!(stories.len() >= patterns::ALL.len());
    for (name, text) in stories {
        println!("{name}");
        let file: toml::Table = text.parse().unwrap();
        let failing = load(&text);
        let cured = failing.variant(file["story"]["cure"].as_str().unwrap()).unwrap();
        assert_eq!(cured.violates(), [""; 0]);
        for (scenario, list) in [(failing, "step"), (cured, "cured")] {
            let (report, story) = run(&*scenario);
            assert_eq!(report.verdict, Verdict::Pass);
            assert!(fitting(story)["steps"].as_array().unwrap().len() <= 8);
            for caption in file["story"][list].as_array().unwrap() {
                let is_tied =
                    ["event", "cell", "fault", "violation", "when"].iter().any(|key| caption.get(key).is_some());
                assert!(is_tied, "nothing checks {caption}");
            }
        }
    }
}

#[test]
fn a_story_that_does_not_fit_names_its_step_and_what_the_run_has() {
    for (old, new, index, message, help) in [
        ("fencing = false", "fencing = true", 5, "`no-addition-is-lost` is not violated", "no violated properties"),
        ("look  = \"c1\"", "look = \"c9\"", 1, "nothing that is called \"c9\"", "did you mean `c"),
        (
            "event = \"c1 gets the lock",
            "event = \"c1 has the lock",
            0,
            "no sentence has",
            "c1 gets the lock, with token 1",
        ),
        ("fault = \"begins\"", "at = \"1h\"", 2, "the trace ends at", "an earlier `at`"),
        ("fault = \"begins\"", "when = { queue = 1 }", 2, "keeps `when`", "needs a call graph"),
    ] {
        assert!(LOCK.contains(old), "{old}");
        let misfit = run(&*load(&LOCK.replacen(old, new, 1))).1.unwrap().misfit.unwrap();
        assert!(misfit.index == index && misfit.message.contains(message) && misfit.help.contains(help), "{misfit:?}");
    }
}

#[test]
fn another_seed_and_a_variant_that_is_not_the_cure_have_no_story() {
    let scenario = load(&LOCK.replace("[variants]", "[variants]\nslow.config.work = \"1s\""));
    assert!(run(&*scenario.variant("slow").unwrap()).1.is_none());
    assert!(scenario.story_in(&scenario.run(&RunOptions { seed: Some(99), trace: true })).is_none());
}

#[test]
fn a_condition_is_met_at_the_first_slice_that_keeps_all_its_bounds_and_asking_twice_means_the_next_fault() {
    let text = r#"
        title = "Two pauses"
        pattern = "services"
        duration = "10s"
        config.services.api = {}
        config.calls.timeout = "100ms"
        fault = [{ at = "2s", for = "2s", pause = "api" }, { at = "7s", for = "1s", pause = "api" }]
        story.step = [
            { say = "a", fault = "begins" },
            { say = "b", when = { failed = "100%" } },
            { say = "c", service = "api", when = { instances = 1, failed = 0 } },
            { say = "d", fault = "begins" },
        ]
    "#;
    let story = fitting(run(&*load(text)).1);
    let seconds =
        story["steps"].as_array().unwrap().iter().map(|step| step["time_ns"].as_u64().unwrap() / 1_000_000_000);
    assert_eq!(Vec::from_iter(seconds), [2, 2, 4, 7]);
    let misfit = run(&*load(&text.replace("instances = 1, failed = 0", "instances = 2"))).1.unwrap().misfit.unwrap();
    assert!(misfit.help.starts_with("for api, `instances` is from ") && misfit.help.ends_with(" to 1"), "{misfit:?}");
}

#[test]
fn a_number_in_a_caption_is_no_part_of_a_longer_one() {
    let head = "title = 'Bill'\npattern = 'echo'\nduration = '1s'\n[[story.step]]\nsay = 'a'\n";
    let fits = |cell| run(&*load(&format!("{head}cell = '{cell}'"))).1.unwrap().misfit.is_none();
    assert!(fits("ordered for $10") && !fits("ordered for $1"));
}
