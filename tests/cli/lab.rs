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
#[ignore = "needs Node.js"]
fn an_answer_is_decoded_like_any_other_file() {
    let place = Place::new();
    place.run(&["lab", "start", "warm-up", "--language", "javascript"]).exits(code::VIOLATED);
    let file = "exercises/warm-up.js";
    let solution = place.run(&["lab", "solution", "--give-up"]).exits(code::PASSED).out;
    let marked = format!("\u{feff}{}{solution}", place.read(file));
    for bytes in [marked.clone().into_bytes(), marked.encode_utf16().flat_map(u16::to_le_bytes).collect()] {
        place.write(file, bytes);
        place.run(&["lab", "check", "warm-up"]).exits(code::PASSED);
    }
    place.write(file, b"\n// Gr\xf6\xdfe\n");
    let said = place.run(&["lab", "check", "warm-up"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("warm-up.js:2: this is not UTF-8 text"), "{said}");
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

#[test]
#[ignore = "needs Python"]
fn notes_in_a_lesson_outlast_a_change_of_the_language() {
    let place = Place::new();
    place.run(&["lab", "start", "locks", "--language", "python"]).exits(code::VIOLATED);
    let notes = format!("My notes\n{}", place.read("exercises/locks.md"));
    for file in ["exercises/locks.md", "exercises/locks.svg", "graph.svg"] {
        place.write(file, &notes);
    }
    place.run(&["lab", "start", "locks", "--language", "python"]).exits(code::VIOLATED);
    place.run(&["lab", "start", "locks", "--language", "javascript"]);
    place.run(&["lab", "graph", "--svg", "graph.svg"]).exits(code::BAD_INPUT);
    for file in ["exercises/locks.md", "exercises/locks.svg", "graph.svg"] {
        assert_eq!(place.read(file), notes, "{file}");
    }
    assert!(place.read("exercises/locks.javascript.md").contains("```javascript"));
    assert!(!place.path("exercises/locks.python.md").exists());
}

/// The answer starts a second process, and its loop in C never lets the host's own watchdog run.
#[test]
#[cfg(target_os = "linux")]
#[ignore = "needs Python"]
fn no_process_of_an_answer_outlives_the_lab() {
    use std::process::{Command, Stdio};
    const ENDLESS: &str = r#"
def acquire(lock, now):
    import itertools, os, subprocess
    with open("pids", "a") as file:
        print(os.getpid(), subprocess.Popen(["sleep", "100"]).pid, file=file)
    sum(itertools.repeat(0))
"#;
    let runs = |pid: &str| {
        std::fs::read_to_string(format!("/proc/{pid}/status")).is_ok_and(|status| !status.contains("State:\tZ"))
    };
    for (command, signal) in [("check", "-TERM"), ("check", "-HUP"), ("check", "-KILL"), ("grade", "-KILL")] {
        let place = Place::new();
        place.run(&["lab", "start", "locks", "--language", "python"]).exits(code::VIOLATED);
        place.write("exercises/locks.py", place.read("exercises/locks.py") + ENDLESS);
        let mut lab = place.command(&["lab", command, "locks"]).stdout(Stdio::null()).spawn().unwrap();
        let has_begun = place.wait_for_lines("pids", 1);
        Command::new("kill").args([signal, &lab.id().to_string()]).status().unwrap();
        lab.wait().unwrap();
        assert!(has_begun);
        let pids = place.read("pids");
        let have_ended = (0..500).any(|_| {
            std::thread::sleep(std::time::Duration::from_millis(20));
            !pids.split_whitespace().any(runs)
        });
        assert!(have_ended, "{command} {signal}: {pids}");
    }
}
