//! What continuous integration reads: annotations and a JUnit file.

use crate::support::{BAD, GOOD, Place, code, steady};

#[test]
fn each_complaint_names_the_line_that_says_what_is_expected() {
    let unmet = format!("{GOOD}\n[expect]\n# 100 %, and a comma\noperations_ok = \"< 3\"\n");
    let files =
        [("bad.toml", BAD), ("good.toml", GOOD), ("typo.toml", "title = 'A & B'\npattern = 'echo'\nsede = 1\n")];
    let place = Place::with(&files);
    place.write("unmet.toml", unmet);
    let ran =
        place.run(&["run", ".", "--no-files", "--quiet", "--github", "--junit", "ci/junit.xml"]).exits(code::BAD_INPUT);
    let annotations: Vec<&str> = ran.err.lines().filter(|line| line.starts_with("::")).collect();
    let said = format!("{}\n\n{}", annotations.join("\n"), place.read("ci/junit.xml"));
    steady(|| insta::assert_snapshot!("ci", said));
}

#[test]
fn the_passes_of_an_earlier_run_do_not_outlast_one_that_finds_no_scenario() {
    let place = Place::with(&[("all/calm.toml", "title = 'Calm'\npattern = 'echo'\nduration = '1s'\n")]);
    let run = || place.run(&["run", "all", "--no-files", "--junit", "junit.xml"]);
    run().exits(code::PASSED);
    std::fs::remove_file(place.path("all/calm.toml")).unwrap();
    run().exits(code::BAD_INPUT);
    assert!(place.read("junit.xml").contains(r#"errors="1""#));
}
