//! Paths that lead nowhere, and files that are written whole or not at all.

use crate::support::{BAD, GOOD, Place, Ran, code, steady};
use std::io::Read;
use std::process::Stdio;

fn error(ran: &Ran) -> String {
    assert_eq!(ran.out, "");
    ran.err.clone()
}

#[test]
fn a_missing_file_is_answered_with_the_nearest_one() {
    let place = Place::with(&[("scenarios/echo/exactly_once.toml", GOOD)]);
    let said = |path| error(&place.run(&["run", path]).exits(code::BAD_INPUT));
    insta::assert_snapshot!(said("scenarios/echo/exactly_one.toml"), @r"
    error: scenarios/echo/exactly_one.toml: there is no such file or folder
      help: did you mean scenarios/echo/exactly_once.toml?
    ");
    insta::assert_snapshot!(said("scenarios/ecko/exactly_once.toml"), @r"
    error: scenarios/ecko/exactly_once.toml: there is no such file or folder
      help: did you mean scenarios/echo/exactly_once.toml?
    ");
    insta::assert_snapshot!(said("elsewhere.toml"), @r"
    error: elsewhere.toml: there is no such file or folder
      help: `faultlab list` shows the scenarios that are here
    ");
}

#[test]
fn paths_that_hold_no_scenario_say_why() {
    let place = Place::with(&[("notes/readme.md", "nothing"), ("good.toml", GOOD)]);
    place.write("latin.toml", b"title = \"x\"\npattern = \"ech\xf6\"\n");
    place.write("huge.toml", vec![b'#'; 5 << 20]);
    let said = |path| error(&place.run(&["run", path]).exits(code::BAD_INPUT));
    insta::assert_snapshot!(said("notes"), @r"
    error: there is no scenario in the folder notes
      help: a scenario is a file that ends in .toml
    ");
    insta::assert_snapshot!(said("good.toml/good.toml"), @r"
    error: good.toml/good.toml: a file is in the place of a folder
      help: did you mean good.toml?
    ");
    insta::assert_snapshot!(said("latin.toml"), @r"
    error: latin.toml:2: this is not UTF-8 text
      help: save the file as UTF-8, which Excel calls `CSV UTF-8`; if it is an archive, unpack it
    ");
    insta::assert_snapshot!(said("huge.toml"), @r"
    error: huge.toml is larger than 4 MiB, the most for a scenario
      help: check that it is the file that you mean
    ");
}

#[test]
fn a_run_leaves_a_summary_a_trace_and_charts() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let ran = place.run(&["run", "good.toml", "--png"]).exits(code::PASSED);
    insta::assert_snapshot!(place.tree().join("\n"), @r"
    good.toml
    out/
    out/echo/
    out/echo/good/
    out/echo/good/charts/
    out/echo/good/charts/messages.png
    out/echo/good/charts/messages.svg
    out/echo/good/charts/performance.png
    out/echo/good/charts/performance.svg
    out/echo/good/charts/timeline.png
    out/echo/good/charts/timeline.svg
    out/echo/good/report.html
    out/echo/good/summary.json
    out/echo/good/trace.jsonl
    ");
    assert!(ran.out.contains("Details     out/echo/good/report.html\n"), "{}", ran.out);
    let picture = std::fs::read(place.path("out/echo/good/charts/timeline.png")).unwrap();
    assert_eq!(&picture[..8], b"\x89PNG\r\n\x1a\n");
    let summary: serde_json::Value = serde_json::from_str(&place.read("out/echo/good/summary.json")).unwrap();
    assert_eq!(summary["verdict"], "pass");
}

#[test]
fn no_files_means_no_files() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let ran = place.run(&["run", "good.toml", "--no-files"]).exits(code::PASSED);
    assert_eq!(place.tree(), ["good.toml"]);
    assert!(!ran.out.contains("Details"));
    place.run(&["run", "good.toml", "--no-files", "--png"]).exits(code::BAD_INPUT);
}

#[test]
fn scenarios_of_the_same_name_do_not_overwrite_each_other() {
    let place = Place::with(&[("a/same.toml", GOOD), ("b/same.toml", BAD)]);
    place.run(&["run", "a/same.toml", "b/same.toml", "--quiet"]).exits(code::VIOLATED);
    let verdict = |folder: &str| {
        let text = place.read(&format!("out/echo/{folder}/summary.json"));
        serde_json::from_str::<serde_json::Value>(&text).unwrap()["verdict"].as_str().unwrap().to_string()
    };
    assert_eq!([verdict("same"), verdict("same-2")], ["pass", "fail"]);
}

#[test]
fn a_folder_that_cannot_be_written_is_left_as_it_was() {
    let place = Place::with(&[("good.toml", GOOD), ("in_the_way", "a file")]);
    let before = place.tree();
    let ran = place.run(&["run", "good.toml", "--out", "in_the_way/results"]).exits(code::BAD_INPUT);
    insta::assert_snapshot!(error(&ran), @r"
    error: in_the_way/results/echo/good cannot be written: a file is in the place of a folder
      help: choose another folder with --out, or --no-files to write nothing
    ");
    assert_eq!(place.tree(), before);
    assert_eq!(place.read("in_the_way"), "a file");
}

/// The last file of several is the one that cannot be written: those before it must not appear either.
#[test]
fn output_is_written_whole_or_not_at_all() {
    let place = Place::with(&[("good.toml", GOOD), ("out/echo/good/summary.json", "old")]);
    std::fs::create_dir_all(place.path("out/echo/good/charts/timeline.svg")).unwrap();
    let before = place.tree();
    let ran = place.run(&["run", "good.toml"]).exits(code::BAD_INPUT);
    insta::assert_snapshot!(error(&ran), @r"
    error: out/echo/good/charts/timeline.svg cannot be written: a folder is in the place of a file
      help: choose another folder with --out, or --no-files to write nothing
    ");
    assert_eq!(place.tree(), before, "neither temporary files nor some of the results");
    assert_eq!(place.read("out/echo/good/summary.json"), "old");
}

/// `faultlab run .. | head -c 1` is no error, and the files are complete all the same.
#[test]
fn a_pipe_closed_early_is_no_fault() {
    let place = Place::with(&[("lost.toml", BAD)]);
    for arguments in [&["run", "lost.toml"][..], &["list"], &["explain", "echo"], &["schema"], &["--help"]] {
        let mut child = place.command(arguments).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        drop(child.stdout.take());
        let mut said = String::new();
        child.stderr.take().unwrap().read_to_string(&mut said).unwrap();
        let code = child.wait().unwrap().code();
        assert!(!said.contains("panicked") && !said.contains("this is a fault of faultlab"), "{arguments:?}: {said}");
        let expected = if arguments[0] == "run" { code::VIOLATED } else { code::PASSED };
        assert_eq!(code, Some(expected), "{arguments:?}: {said}");
    }
    let trace = place.read("out/echo/lost/trace.jsonl");
    assert!(trace.ends_with('\n') && trace.lines().all(|line| serde_json::from_str::<serde_json::Value>(line).is_ok()));
    assert!(place.tree().iter().all(|file| !file.contains(".tmp")));
}

#[test]
fn mistakes_read_the_same_in_a_folder_of_scenarios() {
    let place = Place::with(&[("all/one.toml", "pattern = \"ecco\"\n"), ("all/two.toml", GOOD)]);
    let ran = place.run(&["list", "all"]).exits(code::BAD_INPUT);
    steady(|| insta::assert_snapshot!("list_with_a_mistake", ran.err));
    assert!(ran.out.contains("all/two.toml\n"), "{}", ran.out);
}

/// By whatever path, link or second name: what a command reads it does not replace.
#[cfg(unix)]
#[test]
fn an_output_never_replaces_an_input() {
    let stale = "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 7}\n";
    let place = Place::with(&[("bad.toml", BAD), ("h.edn", stale), ("store/history.edn", stale)]);
    place.run(&["run", "bad.toml", "--quiet"]).exits(code::VIOLATED);
    let trace = "out/echo/bad/trace.jsonl";
    let original = place.read(trace);
    std::os::unix::fs::symlink("bad.toml", place.path("link.toml")).unwrap();
    std::fs::hard_link(place.path("bad.toml"), place.path("twin.toml")).unwrap();
    for (arguments, result) in [
        (&["run", "bad.toml", "--write-explicit"][..], "bad.toml"),
        (&["run", "bad.toml", "--write-explicit"], "out/../link.toml"),
        (&["run", "link.toml", "--write-explicit"], "twin.toml"),
        (&["shrink", "bad.toml", "--out"], "./bad.toml"),
        (&["export", "out/echo/bad", "--format", "csv", "--out"], trace),
        (&["judge", "h.edn", "--model", "register", "--svg"], "h.edn"),
        (&["judge", "store", "--model", "register", "--report"], "store/history.edn"),
    ] {
        let said = place.run(&[arguments, &[result]].concat()).exits(code::BAD_INPUT).err;
        assert!(said.contains("is an input, and the result would replace it"), "{arguments:?}: {said}");
    }
    assert_eq!((place.read("bad.toml").as_str(), place.read(trace)), (BAD, original));
    assert_eq!((place.read("h.edn").as_str(), place.read("store/history.edn").as_str()), (stale, stale));
}

#[cfg(unix)]
#[test]
fn a_pipe_gets_the_result_and_stays_a_pipe() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let pipe = place.path("pipe");
    assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    #[expect(clippy::disallowed_methods, reason = "the pipe needs a reader while the command writes")]
    let reader = std::thread::spawn(move || std::fs::read_to_string(pipe).unwrap());
    place.run(&["run", "good.toml", "--quiet", "--write-explicit", "pipe"]).exits(code::PASSED);
    assert!(!place.path("pipe").is_file());
    assert!(reader.join().unwrap().contains("pattern"));
}

/// Wherever a kill comes, files of two runs never lie side by side, and the next run removes what was left.
#[cfg(unix)]
#[test]
#[ignore = "long"]
fn files_of_a_run_that_is_killed_belong_together() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let folder = place.path("out/echo/good");
    let seed_of = |name: &str| {
        let text = std::fs::read_to_string(folder.join(name)).ok()?;
        let value: serde_json::Value =
            serde_json::from_str(text.lines().next().filter(|_| name.ends_with('l')).unwrap_or(&text)).unwrap();
        value["seed"].as_u64()
    };
    place.run(&["run", "good.toml", "--quiet", "--seed", "0"]).exits(code::PASSED);
    for round in 1..=40_u64 {
        let seed = round.to_string();
        let mut child = place.command(&["run", "good.toml", "--quiet", "--seed", &seed]).spawn().unwrap();
        std::thread::sleep(std::time::Duration::from_millis(round * 7 % 120));
        let signal = if round % 4 == 0 { "-INT" } else { "-KILL" };
        std::process::Command::new("kill").args([signal, &child.id().to_string()]).status().unwrap();
        child.wait().unwrap();
        let seeds: Vec<u64> = ["summary.json", "trace.jsonl"].into_iter().filter_map(seed_of).collect();
        assert!(seeds.windows(2).all(|pair| pair[0] == pair[1]), "round {round}: {seeds:?}");
    }
    place.run(&["run", "good.toml", "--quiet", "--png"]).exits(code::PASSED);
    assert!(place.tree().iter().all(|name| !name.contains(".tmp")), "{:#?}", place.tree());
    // A run without pictures of pixels does not keep those of another.
    place.run(&["run", "good.toml", "--quiet"]).exits(code::PASSED);
    assert!(place.tree().iter().all(|name| !name.contains(".png")), "{:#?}", place.tree());
}

#[test]
fn what_users_write_stays_text() {
    let hostile = GOOD.replace("Every request", "\\u001b[2J\\u009b31m\\u001b]0;owned\\u0007 Every request");
    let place = Place::with(&[("good.toml", &hostile)]);
    for arguments in
        [&["run", "good.toml", "--no-files"][..], &["run", "good.toml", "--verbose"], &["list", "good.toml"]]
    {
        for colour in ["CLICOLOR_FORCE", "NO_COLOR"] {
            let output = place.command(arguments).env(colour, "1").output().unwrap();
            let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
            assert!(text.contains("\\u{1b}[2J") && text.contains("owned\\u{7}"), "{arguments:?}: {text:?}");
            assert!(
                !text.contains("\x1b[2J") && !text.contains("\x1b]") && !text.contains(['\x07', '\u{9b}']),
                "{arguments:?}: {text:?}"
            );
        }
    }
}

#[cfg(unix)]
#[test]
fn leftovers_of_killed_processes_go_and_nothing_else() {
    use rustix::fs::{FlockOperation, flock};
    let place = Place::with(&[("good.toml", GOOD)]);
    let folder = "out/echo/good";
    let left = [".summary.json.2-3.tmp", ".summary.json.tmp", ".summary.json.x.tmp", "notes.txt", "summary.json.1.tmp"];
    for name in left.iter().chain(&[".summary.json.1.tmp"]) {
        place.write(&format!("{folder}/{name}"), "left");
    }
    // A process that lives holds a lock.
    let alive = std::fs::File::open(place.path(&format!("{folder}/{}", left[0]))).unwrap();
    flock(&alive, FlockOperation::NonBlockingLockExclusive).unwrap();
    place.run(&["run", "good.toml", "--quiet"]).exits(code::PASSED);
    let written = [".faultlab-written", "charts", "report.html", "summary.json", "trace.jsonl"];
    let mut found: Vec<String> = std::fs::read_dir(place.path(folder))
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|name| !written.contains(&&**name))
        .collect();
    found.sort();
    assert_eq!(found, left);
}

/// The disk is full after the first files. The folders that were made for them go as well.
#[cfg(unix)]
#[test]
fn what_is_not_finished_leaves_nothing() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let command =
        format!("trap '' XFSZ; ulimit -f 8; exec {} run good.toml --out deep/down", env!("CARGO_BIN_EXE_faultlab"));
    let full = std::process::Command::new("bash").args(["-c", &command]).current_dir(place.path("")).output().unwrap();
    let said = String::from_utf8(full.stderr).unwrap();
    assert_eq!(full.status.code(), Some(code::BAD_INPUT), "{said}");
    assert!(said.contains("cannot be written"), "{said}");
    assert_eq!(place.tree(), ["good.toml"]);
}
