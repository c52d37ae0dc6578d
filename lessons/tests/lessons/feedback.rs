//! What a reader and a teacher are told: the smallest input, the harm in the cluster, the files of a grade, and the texts.

use crate::{exercises, home, lab, lessons, open, workplace};
use faultlab_lessons::generated::GENERATED;
use faultlab_lessons::language::Language::Python;
use std::fs;
use std::path::Path;

fn answer(place: &Path, lesson: &str, change: impl Fn(String) -> String) {
    let folder = open(lesson);
    let text = Python.stub(folder.lesson).unwrap().with(&change(folder.solution(Python).unwrap()));
    fs::create_dir_all(place.join("exercises")).unwrap();
    fs::write(place.join(format!("exercises/{lesson}.py")), text).unwrap();
}

#[test]
fn a_generated_input_is_shrunk() {
    let story = |lesson, version| {
        let folder = open(lesson);
        let check = folder.syllabus.check.iter().find(|check| check.name == GENERATED).unwrap();
        folder.trial(check, version, 0..0).unwrap().run(folder.lesson).unwrap().broke.unwrap().story
    };
    assert_eq!(
        story("commit", "half-of-four"),
        "`on_confirmed` gets `committed` = 0, `term` = 1, `log` = [1@1], `agreed` = [1, 0]: the result should be 0, yours is 1."
    );
    assert_eq!(
        story("breaker", "rounds-down"),
        "`may_retry` gets `requests` = 1, `retries` = 0: the result should be true, yours is false."
    );
}

#[test]
#[ignore = "needs Python"]
fn a_refused_answer_is_shown_failing_beside_the_reference() {
    let place = workplace("harm");
    let (code, output, _) = lab(&place, "start rate-limiting --language python");
    assert!(code == 1 && output.contains("your answer breaks `customers-are-served`"), "{output}");
    let again = output.split("Run it again: faultlab lab ").nth(1).unwrap().lines().next().unwrap();
    assert_eq!(lab(&place, again).0, 1, "{again}");
    let page = fs::read_to_string(place.join("out/lab/rate-limiting/report.html")).unwrap();
    assert!(page.contains("served, with your answer") && page.contains("served, with the reference"), "{page}");
    assert!(["yours", "reference"].iter().all(|run| place.join(format!("out/lab/rate-limiting/{run}.html")).exists()));
}

#[test]
#[ignore = "needs Python"]
fn a_run_that_fails_is_followed_by_the_smallest_input() {
    let place = workplace("input");
    answer(&place, "election", |right| right + "\ndef pays(last, term):\n    return term - last in (0, 1, 5)\n");
    let (code, output, _) = lab(&place, "check election");
    assert!(
        code == 1 && output.contains("report.html") && output.contains("`pays` gets `last` = 0, `term` = 2"),
        "{output}"
    );
    assert!(output.contains("The lab guesses"), "{output}");
}

#[test]
#[ignore = "needs Python"]
fn a_grade_takes_the_nearest_answers_and_names_them() {
    let teacher = workplace("class");
    answer(&teacher, "quorums", |right| right);
    assert_eq!(lab(&teacher, "check quorums").0, 0);
    let student = teacher.join("students/first");
    answer(&student, "quorums", |right| right.replace("// 2 + 1", "// 2"));
    let (code, output, notes) = lab(&student, "grade quorums sharding --language python --json");
    assert_eq!((code, notes.trim()), (1, "Grading exercises/quorums.py"), "{output}");
    assert!(output.contains(r#""files":["exercises/quorums.py"]"#) && output.contains("sharding.py is missing"));
    assert!(!student.join("exercises/sharding.py").exists());

    let loose = teacher.join("students/second");
    fs::create_dir_all(&loose).unwrap();
    let (code, _, notes) = lab(&loose, "grade quorums");
    assert!(code == 2 && notes.contains("there are no answers in"), "{notes}");
    fs::copy(student.join("exercises/quorums.py"), loose.join("quorums.py")).unwrap();
    let (code, _, notes) = lab(&loose, "grade quorums");
    assert!(code == 2 && notes.contains("would not be graded"), "{notes}");
}

#[test]
#[ignore = "needs Python"]
fn the_project_needs_each_of_its_defences() {
    let place = workplace("project");
    let needed = open("black-friday").lesson.parts;
    needed.iter().for_each(|lesson| answer(&place, lesson, |right| right));
    assert_eq!(lab(&place, "start black-friday").0, 1, "a new plan has no defences");
    let check = |defences: &[&str]| {
        fs::write(place.join("exercises/black-friday.toml"), format!("# Mine\ndefences = {defences:?}")).unwrap();
        lab(&place, "check black-friday")
    };
    assert_eq!(check(needed).0, 0);
    for left_out in needed {
        for other in ["hedging", "health-checks"] {
            let defences: Vec<&str> = needed.iter().map(|name| if name == left_out { other } else { name }).collect();
            assert_eq!(check(&defences).0, 1, "{defences:?}");
        }
    }
    for (defences, said) in [
        (&["retries"][..], "there is no defence `retries`"),
        (&["breaker", "breaker"], "chosen twice"),
        (&[needed, &["hedging"]].concat(), "can afford 4"),
    ] {
        let (code, _, notes) = check(defences);
        assert!(code == 2 && notes.contains("black-friday.toml:2: ") && notes.contains(said), "{notes}");
    }
}

#[test]
#[ignore = "needs Python"]
fn a_lesson_file_needs_no_book() {
    let place = workplace("handouts");
    for folder in lessons() {
        lab(&place, &format!("start {} --language python", folder.name()));
        let text = fs::read_to_string(place.join(format!("exercises/{}.md", folder.name()))).unwrap();
        for target in text.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0)) {
            assert!(place.join("exercises").join(target).exists(), "{}: {target}", folder.name());
        }
    }
}

#[test]
fn each_lesson_after_the_warm_up_names_a_demo() {
    for folder in exercises().into_iter().filter(|folder| folder.name() != "warm-up") {
        let demo = folder.syllabus.demo.as_deref().unwrap_or_else(|| panic!("{} names no demo", folder.name()));
        assert!(home().join("../demos").join(demo).join("README.md").exists(), "{demo}");
    }
}

#[test]
#[ignore = "needs Python"]
fn a_number_in_place_of_none_is_told_how_to_write_none() {
    let place = workplace("none");
    answer(&place, "replicated-log", |right| right + "\ndef elect(in_sync):\n    return -1\n");
    let (code, output, _) = lab(&place, "check replicated-log");
    assert!(code == 1 && output.contains("It must be 0 or more, or None for none"), "{output}");
}

#[test]
#[ignore = "needs Python"]
fn advice_for_a_known_result_does_not_claim_to_know_the_code() {
    let place = workplace("usual");
    answer(&place, "quorums", |right| right + "\ndef quorum(replicas):\n    return (replicas + 1) // 2\n");
    let (_, output, _) = lab(&place, "check quorums");
    assert!(output.contains("your mistake may be elsewhere") && output.contains("Half of the replicas"), "{output}");
}
