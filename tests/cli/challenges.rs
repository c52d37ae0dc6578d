//! `faultlab challenge`, and the challenges of the book.

use super::support::{Place, code};
use faultlab::patterns::ALL;
use faultlab_ops::api::Simulator;
use faultlab_ops::api::challenge::{Challenge, Grade};
use faultlab_ops::changes;
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};

const FIRST: &str = "checkout-timeout";

fn book(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("book/src").join(path)
}

fn text_of(name: &str) -> String {
    fs::read_to_string(book(&format!("challenges/{name}.toml"))).unwrap()
}

fn read(name: &str) -> Challenge {
    Challenge::read(name, &text_of(name)).unwrap()
}

fn names() -> Vec<String> {
    let files = fs::read_dir(book("challenges")).unwrap().map(|entry| entry.unwrap().file_name());
    let mut names: Vec<_> = files.filter_map(|file| Some(file.to_str()?.strip_suffix(".toml")?.to_owned())).collect();
    names.sort();
    names
}

/// The scenario of a challenge with these changes.
fn answer(challenge: &Challenge, set: &[String]) -> String {
    toml::to_string(&changes::table_of(&challenge.start(), set).unwrap()).unwrap()
}

fn grade(challenge: &Challenge, set: &[String]) -> Grade {
    challenge.grade(ALL, "answer.toml", &answer(challenge, set), &mut |_| {}).unwrap()
}

#[test]
fn each_challenge_has_a_page_and_words_for_its_goals() {
    assert!(names().len() >= 20);
    for name in names() {
        let challenge = read(&name);
        let brief = challenge.brief(ALL).unwrap();
        assert!(book(&format!("catalogue/{}/page.md", challenge.page)).exists(), "{name}");
        assert!(challenge.hints.len() >= 2 && challenge.wrong.len() >= 2, "{name}");
        let file: toml::Table = toml::from_str(&text_of(&name)).unwrap();
        for goal in file["goals"].as_table().unwrap().keys() {
            assert!(brief.goals.iter().any(|known| known.name == *goal), "{name}: nothing is called {goal}");
        }
    }
}

#[test]
#[ignore = "long"]
fn each_challenge_is_solved_by_its_solution_and_by_no_tempting_answer() {
    let mut surprises = Vec::new();
    for name in names() {
        let challenge = read(&name);
        if grade(&challenge, &[]).solved {
            surprises.push(format!("{name} passes as it starts"));
        }
        let solution = grade(&challenge, &challenge.solution);
        if !solution.solved {
            surprises.push(format!("{name}: the solution fails: {solution:?}"));
        }
        for wrong in &challenge.wrong {
            let grade = grade(&challenge, &wrong.set);
            let fails = match wrong.fails.as_str() {
                "budget" => grade.cost.as_ref().is_some_and(|cost| cost.spent > cost.most),
                goal => grade.goals.iter().any(|outcome| outcome.goal.name == goal && !outcome.met),
            };
            if grade.solved || !fails {
                surprises.push(format!("{name}: {wrong:?} gets {grade:?}"));
            }
        }
    }
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
}

#[test]
fn each_way_around_the_problem_is_refused_in_its_own_words() {
    let challenge = read(FIRST);
    let ways = [
        ("duration=1s", "a run of another length"),
        ("limits.events=10", "a run of another length"),
        ("fault=", "changing the faults"),
        ("fault.0.at=1h", "changing the faults"),
        ("workload.pace.rate=1/s", "changing the load"),
        ("workload=", "changing the load"),
        ("expect.success_rate=>= 1%", "changing the goals"),
        ("expect=", "changing the goals"),
        ("expect.ignores=['it-recovers']", "excusing a property"),
        ("expect.violates=['it-recovers']", "excusing a property"),
        ("config.services.prices.time=1us", "faster or more servers"),
        ("config.services.prices.instances=50", "faster or more servers"),
        ("network.latency=1us", "other machines or another network"),
        ("variants.easy.duration=1s", "changing the variants"),
        ("config.calls.hedge=1ms", "changing `config.calls.hedge`"),
        ("pattern=process", "changing `pattern`"),
    ];
    for (change, words) in ways {
        let set = [challenge.solution.clone(), vec![change.to_owned()]].concat();
        let mut run = |_: u64| panic!("{change} was run");
        let error = challenge.grade(ALL, "answer.toml", &answer(&challenge, &set), &mut run).unwrap_err();
        let messages: Vec<_> = error.problems().map(|problem| &problem.message).collect();
        assert!(messages[0].starts_with(words) && messages[0].contains("no solution"), "{change}: {messages:?}");
    }
}

#[test]
fn no_edit_changes_the_seeds() {
    let challenge = read(FIRST);
    let seed = |set: &[&str]| grade(&challenge, &set.iter().map(ToString::to_string).collect::<Vec<_>>()).seed;
    assert_eq!(seed(&[]), seed(&["seed=4", "title=Mine"]));
    assert_eq!(seed(&[]), seed(&["config.calls.timeout=4s"]));
}

#[test]
fn an_answer_from_before_a_variant_was_added_is_graded_with_it() {
    let challenge = read("careful-canary");
    let set = [challenge.solution.clone(), vec!["variants.'a release that is bad at once'=".to_owned()]].concat();
    assert!(!answer(&challenge, &set).contains("bad at once"));
    let grade = grade(&challenge, &set);
    assert!(grade.solved && grade.goals.iter().any(|outcome| outcome.goal.situation.contains("bad at once")));
}

#[test]
fn a_setting_with_a_price_cannot_be_left_out() {
    let challenge = read("cache-or-database");
    let text = answer(&challenge, &["config.services.pages.cache.entries=".to_owned()]);
    let error = challenge.grade(ALL, "answer.toml", &text, &mut |_| {}).unwrap_err();
    assert!(error.problems().any(|problem| problem.message.contains("counts towards the budget")));
}

#[test]
fn a_reader_starts_fails_and_solves_a_challenge_in_an_empty_folder() {
    let place = Place::new();
    let file = format!("{FIRST}.toml");
    let check = || place.run(&["challenge", "check"]);
    assert!(check().exits(code::BAD_INPUT).err.contains("no challenge is started here"));
    let misspelt = place.run(&["challenge", "start", "checkout-timout"]).exits(code::BAD_INPUT);
    assert!(misspelt.err.contains(FIRST));

    place.run(&["challenge", "start", FIRST]).exits(code::PASSED);
    assert_eq!(place.tree(), [file.as_str()]);
    assert!(check().exits(code::VIOLATED).out.contains("MISSED"));
    assert!(place.run(&["challenge", "hint", "-n", "2"]).exits(code::PASSED).out.contains("Hint 2 of"));

    let start = place.read(&file);
    place.write(&file, start.replace("retries =", "retrys ="));
    assert!(check().exits(code::BAD_INPUT).err.contains("did you mean `retries`"));
    place.write(&file, start.replace("duration = \"", "duration = \"1"));
    let refused = check().exits(code::BAD_INPUT).err;
    assert!(refused.contains("no solution") && refused.contains(&format!("{file}:")), "{refused}");

    let challenge = read(FIRST);
    let solution = answer(&challenge, &challenge.solution);
    place.write(&file, &solution);
    place.run(&["challenge", "start", FIRST]).exits(code::PASSED);
    assert_eq!(place.read(&file), solution, "starting again keeps the answer");
    assert!(place.run(&["challenge"]).exits(code::PASSED).out.contains("1 of "));

    // The playground sends this request, and gets the same grade.
    let printed = place.run(&["challenge", "check", &file, "--json"]).exits(code::PASSED).out;
    let request = json!({ "do": "challenge", "challenge": text_of(FIRST), "answer": solution }).to_string();
    let mut answered: Value = Simulator::new(ALL).answer(&request, &mut |_| true).parse().unwrap();
    let templates = answered.as_object_mut().unwrap().remove("templates").unwrap();
    assert_eq!(templates, json!([["Solved: all goals are met with {0} unseen seeds.", "10"]]));
    assert_eq!(serde_json::from_str::<Value>(&printed).unwrap(), answered);
}
