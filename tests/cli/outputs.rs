//! An output never replaces what the user wrote or edited, and has no character that a terminal obeys.

use crate::support::{BAD, GOOD, Place, Ran, code};
use std::fs;

const COMPOSE: &str = "services:\n  shop:\n    image: shop\n    ports: ['80:80']\n";

fn run(place: &Place, line: &str) -> Ran {
    place.run(&line.split(' ').collect::<Vec<_>>())
}

fn prepared() -> Place {
    let place = Place::with(&[("good.toml", GOOD), ("bad.toml", BAD), ("compose.yml", COMPOSE)]);
    run(&place, "run good.toml --no-page --out ran").exits(code::PASSED);
    run(&place, "sweep good.toml --seeds 2 --shard 1/1 --out parts");
    place
}

/// Commands with a file that the user names.
const NAMED: [(&str, &str); 8] = [
    ("show good.toml --out a.toml", "a.toml"),
    ("import compose.yml --no-check --out b.toml", "b.toml"),
    ("export ran/echo/good --format csv --out c.csv", "c.csv"),
    ("run good.toml --no-page --write-explicit d.toml", "d.toml"),
    ("run good.toml --no-files --junit e.xml", "e.xml"),
    ("sweep good.toml --seeds 2 --junit f.xml --out f", "f.xml"),
    ("shrink bad.toml --runs 3 --out g.toml", "g.failure.txt"),
    ("merge parts/echo/good --out h", "h/summary.json"),
];

#[test]
fn a_file_of_the_user_is_replaced_only_with_force() {
    let place = prepared();
    for (line, file) in NAMED {
        place.write(file, "mine");
        let said = run(&place, line).exits(code::BAD_INPUT).err;
        assert!(said.contains(&format!("{file} exists, and may be yours")), "{line}: {said}");
        assert_eq!(place.read(file), "mine");
        assert_ne!(run(&place, &format!("{line} --force")).code, code::BAD_INPUT, "{line}");
        assert_ne!(place.read(file), "mine");
    }
}

#[test]
fn an_output_is_replaced_until_it_is_edited() {
    let place = prepared();
    let in_results = [
        ("shrink bad.toml --runs 3", "out/echo/bad/shrunk.toml"),
        ("run bad.toml --no-page", "out/echo/bad/failure.txt"),
        ("sweep good.toml --seeds 2 --fresh", "out/echo/good/sweep/summary.json"),
    ];
    for (line, file) in NAMED.into_iter().chain(in_results) {
        let first = run(&place, line);
        assert_ne!(first.code, code::BAD_INPUT, "{line}: {}", first.err);
        run(&place, line).exits(first.code);
        let edited = place.read(file) + "# mine\n";
        place.write(file, &edited);
        let refused = run(&place, line).exits(code::BAD_INPUT);
        assert!(refused.err.contains(&format!("{file} has changed since")), "{line}: {}", refused.err);
        assert_eq!((refused.out, place.read(file)), (String::new(), edited), "{line}");
        // The others go on beside an edited scenario.
        if !file.ends_with(".toml") {
            fs::remove_file(place.path(file)).unwrap();
        }
    }
}

#[test]
fn an_empty_file_and_the_same_bytes_are_not_in_the_way() {
    let place = Place::with(&[("good.toml", GOOD), ("bad.toml", BAD), ("empty", ""), ("same", GOOD)]);
    for file in ["empty", "same"] {
        run(&place, &format!("show good.toml --out {file}")).exits(code::PASSED);
        run(&place, &format!("show bad.toml --out {file}")).exits(code::PASSED);
        assert_eq!(place.read(file), BAD);
    }
}

/// Released versions kept no record.
#[test]
fn results_without_a_record_are_set_aside_once() {
    let place = Place::with(&[("it.toml", BAD)]);
    run(&place, "run it.toml --no-page").exits(code::VIOLATED);
    fs::remove_file(place.path("out/echo/it/.faultlab-written")).unwrap();
    place.write("out/echo/it/failure.txt", "my notes");
    place.write("it.toml", GOOD);
    run(&place, "run it.toml --no-page").exits(code::PASSED);
    assert_eq!(place.read("out/echo/it/.earlier-1/failure.txt"), "my notes");
    run(&place, "run it.toml --no-page --seed 5").exits(code::PASSED);
    assert!(!place.path("out/echo/it/failure.txt").exists() && !place.path("out/echo/it/.earlier-2").exists());
}

#[test]
fn control_characters_are_codes_in_files_and_data_keeps_its_value() {
    let title = "a\u{1b}[2J\u{9b}31m\u{202e}\"b\"";
    let text = BAD.replace("Too many requests are lost", r#"a\u001b[2J\u009b31m\u202e\"b\""#);
    let place = Place::with(&[("bad.toml", &text)]);
    run(&place, "run bad.toml --junit out/junit.xml --write-explicit out/explicit.toml").exits(code::VIOLATED);
    run(&place, "sweep bad.toml --seeds 3 --mix written");
    run(&place, "shrink bad.toml --runs 3").exits(code::PASSED);
    for format in ["csv", "shiviz", "perfetto", "mermaid"] {
        run(&place, &format!("export out/echo/bad --format {format} --out out/{format}")).exits(code::PASSED);
    }
    let is_for_people = |name: &&String| !name.ends_with('/') && !name.ends_with(".jsonl");
    for name in place.tree().iter().filter(is_for_people) {
        assert!(!place.read(name).contains(['\u{1b}', '\u{9b}', '\u{202e}']), "{name}");
    }
    let summary: serde_json::Value = serde_json::from_str(&place.read("out/echo/bad/summary.json")).unwrap();
    assert_eq!(summary["title"], title);
    let explicit: toml::Table = place.read("out/explicit.toml").parse().unwrap();
    assert!(explicit["title"].as_str().unwrap().contains(title));
}

#[test]
fn a_copy_of_a_scenario_keeps_its_line_ends_and_literal_strings() {
    for text in [GOOD.replace('\n', "\r\n"), GOOD.replace("\"Every request is answered\"", "'a\u{200f}b'")] {
        let place = Place::with(&[("good.toml", &text)]);
        run(&place, "show good.toml --out copy.toml").exits(code::PASSED);
        assert_eq!(place.read("copy.toml"), text);
    }
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn escapes_of_a_program_stay_text_and_its_tape_stays_exact() {
    let scenario = r#"
        title    = "A service clears the screen"
        pattern  = "process"
        duration = "1s"
        config.services.web = { command = "printf '\\033[2J order-1\\n'; echo up; exec sleep 9", ready = "up" }
        config.test.command = "echo faultlab: always paid false order-1"
    "#;
    let place = Place::with(&[("app.toml", scenario)]);
    run(&place, "run app.toml --no-page").exits(code::VIOLATED);
    for name in ["failure.txt", "story.txt", "nodes.log"] {
        let text = place.read(&format!("out/process/app/{name}"));
        assert!(text.contains(r"\u{1b}[2J") && !text.contains('\u{1b}'), "{name}: {text}");
    }
    assert!(place.read("out/process/app/tape.jsonl").contains(r"\u001b[2J"));
}
