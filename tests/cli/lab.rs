//! `faultlab lab` in an empty folder, without a clone. The lessons' own tests have the rest.

use crate::support::{Place, code};

#[test]
fn the_lessons_are_in_the_command() {
    let place = Place::new();
    assert!(place.run(&["lab"]).exits(code::PASSED).out.contains("rate-limiting"));
    let ran = place.run(&["lab", "run", "5", "calm", "--as", "reference"]).exits(code::PASSED);
    assert!(ran.out.contains("visitors-get-in"), "{}", ran.out);
    let ran = place.run(&["lab", "start", "ping", "--language", "rust"]).exits(code::BAD_INPUT);
    assert!(ran.err.contains("in a clone"), "{}", ran.err);
}

#[test]
fn a_missing_compiler_gets_the_command_that_installs_it() {
    for (language, file) in [("go", "go"), ("java", "java"), ("python", "py"), ("javascript", "js")] {
        let place = Place::new();
        let ran = place.run_with(&["lab", "start", "warm-up", "--language", language], &[("PATH", "/nowhere")]);
        let ran = ran.exits(code::BAD_INPUT);
        assert!(ran.err.contains("Install it with:"), "{}", ran.err);
        assert!(place.read(&format!("exercises/warm-up.{file}")).contains("Your answer to the lesson warm-up"));
    }
}

#[test]
#[ignore = "needs Python"]
fn a_reader_passes_a_lesson_in_python() {
    let place = Place::new();
    place.run(&["lab", "start", "rate-limiting", "--language", "python"]).exits(code::VIOLATED);
    let solution = place.run(&["lab", "solution", "--give-up"]).exits(code::PASSED).out;
    let file = "exercises/rate-limiting.py";
    place.write(file, place.read(file) + &solution);
    assert!(place.run(&["lab", "check"]).exits(code::PASSED).out.contains("All checks pass."));
}

#[test]
#[ignore = "needs Python"]
fn checks_that_run_side_by_side_give_the_grade_of_the_same_version_in_rust() {
    let place = Place::new();
    let grade = |version| place.run(&["lab", "grade", "commit", "--json", "--as", version]);
    place.run(&["lab", "start", "commit", "--language", "python"]).exits(code::VIOLATED);
    let believes_all = "\ndef on_told(committed, leader, agreed):\n    return max(committed, leader)\n";
    let solution = place.run(&["lab", "solution", "--give-up"]).exits(code::PASSED).out;
    place.write("exercises/commit.py", place.read("exercises/commit.py") + &solution + believes_all);
    let yours = grade("yours").exits(code::VIOLATED).out;
    assert_eq!(yours.replace(r#","files":["exercises/commit.py"]"#, ""), grade("believes-all").out);
}
