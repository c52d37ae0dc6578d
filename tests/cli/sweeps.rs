//! `faultlab sweep`, `faultlab merge` and `faultlab bugs`.

use crate::support::{Place, code, steady};
use faultlab_consensus::raft::Raft;
use faultlab_search::explore::mix::Mix;
use std::fs::OpenOptions;

const DOUBLE: &str = r#"
title    = "Everybody gets a vote"
pattern  = "raft"
duration = "3s"

[config]
bug = "double-vote"
"#;

const CORRECT: &str = r#"
title    = "Nothing is planted"
pattern  = "raft"
duration = "2s"
"#;

const SWEEP: &str = "out/raft/double/sweep";

#[test]
#[ignore = "long"]
fn a_sweep_names_the_causes_of_other_seeds_too() {
    let text = "title = 'T'\npattern = 'two_phase_commit'\nduration = '15s'\nconfig.termination = 'coordinator'\n\
        fault = [{ at = '2s', partition = ['coordinator', 'bank1'] }]";
    let place = Place::with(&[("s.toml", text)]);
    let out = place.run(&["sweep", "s.toml", "--seeds", "20", "--mix", "written"]).exits(code::VIOLATED).out;
    assert!(out.contains("phases = \"two\" gives up") && out.contains("failing seeds: termination = "), "{out}");
}

#[test]
fn a_sweep_names_what_it_varied_and_the_setting_behind_a_failure() {
    let text = "title = 'T'\npattern = 'echo'\nduration = '2s'\nconfig.delivery = 'at-least-once'";
    let place = Place::with(&[("s.toml", text)]);
    let sweep = ["sweep", "s.toml", "--seeds", "8", "--mix", "swarm"];
    let out = place.run(&sweep).exits(code::VIOLATED).out;
    assert!(out.contains("delivery = \"at-least-once\" gives up this property"), "{out}");
    assert!(out.contains("Varied      [config] give_up, timeout; [workload] "), "{out}");
    assert!(place.read("out/echo/s/sweep/failure.txt").contains("Cure:"));
    let summary: serde_json::Value = serde_json::from_str(&place.read("out/echo/s/sweep/summary.json")).unwrap();
    assert_eq!(summary["weak_settings"][0]["cure"], "delivery = \"exactly-once\"");
}

#[test]
fn a_run_tells_scripts_which_setting_is_to_blame_and_which_guarantee_was_lucky() {
    let text = "title = 'T'\npattern = 'echo'\nduration = '2s'\nconfig.delivery = 'at-least-once'";
    let unfenced = "title = 'T'\npattern = 'lock'\nduration = '2s'\nconfig.fencing = false";
    let place = Place::with(&[("lucky.toml", unfenced), ("lossy.toml", &format!("{text}\nnetwork.loss = '30%'"))]);
    let json = |text: &str| serde_json::from_str::<serde_json::Value>(text).unwrap();
    let lossy =
        json(&place.run(&["run", "lossy.toml", "--seed", "5", "--json", "--no-page"]).exits(code::VIOLATED).out);
    assert_eq!(lossy["weak_settings"][0]["cure"], "delivery = \"exactly-once\"");
    assert_eq!(json(&place.read("out/echo/lossy/summary.json"))["weak_settings"], lossy["weak_settings"]);
    let lucky = json(&place.run(&["run", "lucky.toml", "--json", "--no-files"]).exits(code::PASSED).out);
    assert_eq!(lucky["unpromised"][0]["setting"], "fencing = false");
    assert!(lucky["weak_settings"].is_null());
}

#[test]
fn a_sweep_that_misses_a_known_weakness_names_it() {
    let text = "title = 'T'\npattern = 'redlock'\nduration = '10s'\nconfig.mode = 'failover'";
    let place = Place::with(&[("s.toml", text)]);
    let out = place.run(&["sweep", "s.toml", "--seeds", "3", "--mix", "calm"]).exits(code::PASSED).out;
    assert!(out.contains("! held in these seeds, but given up by a setting: no-stale-write, one-holder"), "{out}");
    assert!(place.read("out/redlock/s/sweep/summary.json").contains("unpromised"));
    place.run(&["sweep", "s.toml", "--seeds", "100", "--fresh"]).exits(code::VIOLATED);
}

#[test]
fn a_sweep_says_when_its_runs_complete_almost_nothing() {
    let place = Place::with(&[("s.toml", &format!("{CORRECT}network.latency = '2s'"))]);
    let out = place.run(&["sweep", "s.toml", "--seeds", "4", "--quiet"]).out;
    assert!(out.contains("of 4 runs completed almost no operation"), "{out}");
}

#[test]
fn no_sweep_passes_a_file_that_misses_its_objective() {
    let text = "title = 'T'\npattern = 'services'\nduration = '2s'\nconfig.services.shop.errors = '20%'\n\
        expect.success_rate = '>= 99%'";
    let place = Place::with(&[("s.toml", text)]);
    let out = place.run(&["sweep", "s.toml", "--seeds", "2", "--mix", "written"]).exits(code::VIOLATED).out;
    assert!(out.contains("expected success_rate >= 99%") && out.contains("--seed") && !out.contains("Shrink"), "{out}");
    // None of these seeds runs the file as written.
    for mix in [&[][..], &["--mix", "calm"]] {
        let ran = place.run(&[&["sweep", "s.toml", "--seeds", "10", "--fresh"], mix].concat()).exits(code::UNKNOWN);
        assert!(ran.out.contains("does not pass success_rate under its own seed"), "{}", ran.out);
    }
    // The parts give the verdict even where the file is missing.
    for part in ["1/2", "2/2"] {
        place.run(&["sweep", "s.toml", "--seeds", "10", "--part", part]).exits(code::UNKNOWN);
    }
    std::fs::remove_file(place.path("s.toml")).unwrap();
    place.run(&["merge", "out/services/s"]).exits(code::UNKNOWN);
}

fn journal(place: &Place) -> String {
    place.read(&format!("{SWEEP}/sweep.jsonl"))
}

fn summary(place: &Place) -> String {
    place.read(&format!("{SWEEP}/summary.json"))
}

/// A sweep of 60 seeds that was never interrupted: its journal and its summary.
fn whole() -> (String, String) {
    let place = Place::with(&[("double.toml", DOUBLE)]);
    place.run(&["sweep", "double.toml", "--seeds", "60", "--jobs", "1"]).exits(code::VIOLATED);
    (journal(&place), summary(&place))
}

#[test]
#[ignore = "long"]
fn what_a_sweep_says_and_leaves_does_not_depend_on_the_number_of_jobs() {
    let sweep = |jobs: &str| {
        let place = Place::with(&[("double.toml", DOUBLE)]);
        let ran = place.run(&["sweep", "double.toml", "--seeds", "60", "--jobs", jobs]).exits(code::VIOLATED);
        let full = ["sweep", "double.toml", "--seeds", "60", "--verbose"];
        let full = place.run(&full).exits(code::VIOLATED).out;
        let charts = ["rates", "spreads"].map(|name| place.read(&format!("{SWEEP}/charts/{name}.svg")));
        (ran.out, journal(&place), summary(&place), charts, full)
    };
    let alone = sweep("1");
    assert!(alone == sweep("2") && alone == sweep("3"), "the number of threads shows in the result");
    for class in (0..60).map(|seed| Mix::of(&Raft).class(seed)) {
        assert!(alone.3[1].contains(&format!("seeds of class {class}")), "no chart tells of the class {class}");
    }
    assert!(alone.0.lines().count() <= 24, "{}", alone.0);
    steady(|| insta::assert_snapshot!("sweep", alone.0));
    steady(|| insta::assert_snapshot!("sweep_verbose", alone.4));
}

#[test]
fn the_commands_at_the_end_show_what_was_found() {
    let place = Place::with(&[("double.toml", DOUBLE)]);
    let out = place.run(&["sweep", "double.toml", "--seeds", "20"]).exits(code::VIOLATED).out;
    let replay =
        out.lines().find_map(|line| line.strip_prefix("Replay      faultlab run ")).expect("a command to go on with");
    let arguments: Vec<&str> = ["run"].into_iter().chain(replay.split(' ')).chain(["--no-files"]).collect();
    let ran = place.run(&arguments).exits(code::VIOLATED);
    assert!(ran.out.contains("both elected in term"), "{}", ran.out);
}

#[test]
#[ignore = "long"]
fn a_killed_sweep_goes_on_as_if_nothing_had_happened() {
    let (journal_of_whole, summary_of_whole) = whole();
    let place = Place::with(&[("double.toml", DOUBLE)]);
    let arguments = ["sweep", "double.toml", "--seeds", "60", "--jobs", "2", "--quiet"];
    let mut child = place.command(&arguments).spawn().unwrap();
    let name = format!("{SWEEP}/sweep.jsonl");
    let path = place.path(&name);
    assert!(place.wait_for_lines(&name, 8), "the sweep does not get going");
    child.kill().unwrap();
    child.wait().unwrap();
    // However fast the machine is, some of it is left to do, and the last line is torn.
    let written = std::fs::metadata(&path).unwrap().len();
    let keep = written.min(journal_of_whole.len() as u64 / 2 + 7);
    OpenOptions::new().write(true).open(&path).unwrap().set_len(keep - 3).unwrap();
    let ran = place.run(&arguments).exits(code::VIOLATED);
    assert!(ran.err.contains("Continuing"), "{}", ran.err);
    assert!(summary(&place) == summary_of_whole && journal(&place) == journal_of_whole);
    // Once more there is nothing left to do.
    let again = place.run(&["sweep", "double.toml", "--seeds", "60"]).exits(code::VIOLATED);
    assert!(!again.err.contains("Ran "), "{}", again.err);
    assert!(summary(&place) == summary_of_whole && journal(&place) == journal_of_whole);
}

#[test]
fn a_sweep_goes_on_with_more_seeds() {
    let (journal_of_whole, summary_of_whole) = whole();
    let place = Place::with(&[("double.toml", DOUBLE)]);
    place.run(&["sweep", "double.toml", "--seeds", "9", "--quiet"]);
    let ran = place.run(&["sweep", "double.toml", "--seeds", "60", "--quiet"]).exits(code::VIOLATED);
    assert!(ran.err.contains("9 of 60 seeds are done"), "{}", ran.err);
    assert!(summary(&place) == summary_of_whole && journal(&place) == journal_of_whole);
}

#[test]
fn a_sweep_has_the_mix_of_its_pattern_and_continues_no_other() {
    const GENERAL: &str = "written=3,calm=5,faults=10,swarm=27,storm=40,zombies=15";
    let place = Place::with(&[("double.toml", DOUBLE)]);
    let sweep = |more: &[&str]| place.run(&[&["sweep", "double.toml", "--json"], more].concat());
    sweep(&["--seeds", "2", "--mix", GENERAL]);
    assert!(sweep(&["--seeds", "4"]).exits(code::BAD_INPUT).err.contains("the mix differs"));
    let fresh: serde_json::Value = serde_json::from_str(&sweep(&["--seeds", "2", "--fresh"]).out).unwrap();
    assert_eq!(fresh["mix"], Mix::of(&Raft).to_string());
}

/// The probe in the header shows a change at the start of runs. A later one shows when the last seed runs again.
#[test]
fn a_sweep_does_not_go_on_with_changed_code() {
    let place = Place::with(&[("double.toml", DOUBLE)]);
    let sweep = ["sweep", "double.toml", "--seeds", "2", "--quiet"];
    place.run(&sweep);
    let stored = journal(&place);
    for field in ["\"probe\":\"", "\"digest\":\""] {
        place.write(&format!("{SWEEP}/sweep.jsonl"), stored.replace(field, &format!("{field}0")));
        let ran = place.run(&sweep).exits(code::BAD_INPUT);
        assert!(ran.err.contains("the code differs"), "{}", ran.err);
    }
}

/// What Ctrl-C leaves is never a pass.
#[cfg(unix)]
#[test]
fn an_interrupted_sweep_says_that_the_verdict_is_unknown() {
    let place = Place::with(&[("correct.toml", CORRECT)]);
    place.command(&["sweep", "correct.toml", "--seeds", "2"]).output().unwrap();
    assert!(place.path("out/raft/correct/sweep/summary.json").exists());
    let endless = ["sweep", "correct.toml", "--seeds", "1000000", "--quiet"];
    let ran = place.interrupt_sweep(&endless, "out/raft/correct/sweep/sweep.jsonl").exits(code::UNKNOWN);
    assert!(
        ran.out.starts_with("UNKNOWN") && ran.err.contains("run the same command again to continue"),
        "{} {}",
        ran.out,
        ran.err
    );
    assert!(!place.path("out/raft/correct/sweep/summary.json").exists());
}

#[cfg(unix)]
#[test]
fn a_full_disk_loses_nothing() {
    let (journal_of_whole, _) = whole();
    let place = Place::with(&[("double.toml", DOUBLE)]);
    let command = format!(
        "trap '' XFSZ; ulimit -f 8; exec {} sweep double.toml --seeds 60 --quiet",
        env!("CARGO_BIN_EXE_faultlab")
    );
    let full = std::process::Command::new("bash").args(["-c", &command]).current_dir(place.path("")).output().unwrap();
    let said = String::from_utf8(full.stderr).unwrap();
    assert_eq!(full.status.code(), Some(code::BAD_INPUT), "{said}");
    assert!(said.contains("cannot be extended") && said.contains("run the same command again to continue"), "{said}");
    assert!(journal_of_whole.starts_with(&journal(&place)) && journal(&place).ends_with('\n'));
    place.run(&["sweep", "double.toml", "--seeds", "60", "--quiet"]).exits(code::VIOLATED);
    assert_eq!(journal(&place), journal_of_whole);
}

#[test]
#[ignore = "long"]
fn parts_make_the_whole() {
    let (journal_of_whole, summary_of_whole) = whole();
    let place = Place::with(&[("double.toml", DOUBLE)]);
    for part in ["1/3", "2/3", "3/3"] {
        place.run(&["sweep", "double.toml", "--seeds", "60", "--shard", part, "--quiet"]);
    }
    let [one, two, three] = [1, 2, 3].map(|part| format!("out/raft/double/sweep-{part}of3"));
    let three = format!("{three}/sweep.jsonl");
    place.run(&["merge", &three, &one, &two, "--out", "whole"]).exits(code::VIOLATED);
    assert_eq!(place.read("whole/summary.json"), summary_of_whole);
    assert_eq!(place.read("whole/sweep.jsonl"), journal_of_whole);
    place.run(&["sweep", "double.toml", "--seeds", "60"]).exits(code::VIOLATED);
    assert_eq!(place.read("whole/failure.txt"), place.read(&format!("{SWEEP}/failure.txt")));
    // What was swept is not here any more, so the failure cannot be explained.
    place.write("double.toml", DOUBLE.replace("3s", "2s"));
    let ran = place.run(&["merge", &three, &one, &two, "--out", "whole"]).exits(code::VIOLATED);
    assert!(ran.err.contains("double.toml is missing or has changed since the sweep"), "{}", ran.err);
    assert!(!place.path("whole/failure.txt").exists());
}

#[test]
fn a_merge_that_passes_says_that_its_scenario_has_changed() {
    let place = Place::new();
    place.run(&["show", "echo/exactly_once_remembers", "--out", "s.toml"]).exits(code::PASSED);
    place.run(&["sweep", "s.toml", "--seeds", "40", "--shard", "1/1", "--quiet"]).exits(code::PASSED);
    place.write("s.toml", format!("seed = 77\n{}", place.read("s.toml").replace("seed ", "# seed ")));
    let part = place.tree().into_iter().find(|name| name.ends_with("sweep.jsonl")).unwrap();
    let ran = place.run(&["merge", &part, "--out", "whole"]).exits(code::PASSED);
    assert!(ran.err.contains("s.toml is missing or has changed since the sweep"), "{}", ran.err);
}

#[test]
fn a_merge_takes_the_changed_settings_of_its_parts() {
    let place = Place::with(&[("double.toml", DOUBLE)]);
    let sweep = ["sweep", "double.toml", "--seeds", "6", "--set", "network.loss=2%"];
    let sweep = |more: &[&str]| place.run(&[&sweep, more].concat());
    sweep(&["--part", "1/2", "--out", "parts"]);
    sweep(&["--part", "2/2", "--out", "parts"]);
    sweep(&["--out", "one"]).exits(code::VIOLATED);
    let folder =
        |out: &str| std::fs::read_dir(place.path(&format!("{out}/raft"))).unwrap().next().unwrap().unwrap().path();
    let merged = place.run(&["merge", folder("parts").to_str().unwrap()]).exits(code::VIOLATED);
    assert!(merged.out.contains("run double.toml --set network.loss=2% --seed"), "{}", merged.out);
    for file in ["sweep/sweep.jsonl", "sweep/failure.txt"] {
        let read = |out| std::fs::read_to_string(folder(out).join(file)).unwrap();
        assert_eq!(read("parts"), read("one"));
    }
    let merge_with = |change| place.run(&["merge", folder("parts").to_str().unwrap(), "--set", change]);
    merge_with("network.loss=2%").exits(code::VIOLATED);
    let refused = merge_with("network.loss=9%").exits(code::BAD_INPUT);
    assert!(refused.err.contains("did not run with --set network.loss=9%"), "{}", refused.err);
}

#[test]
fn parts_that_do_not_fit_are_refused() {
    let place = Place::with(&[("double.toml", DOUBLE), ("other.toml", &DOUBLE.replace("3s", "2s"))]);
    let part = |arguments: &[&str]| {
        let common = ["sweep", "--seeds", "6", "--quiet"];
        place.run(&common.iter().chain(arguments).copied().collect::<Vec<_>>());
    };
    for shard in ["1/3", "2/3", "3/3"] {
        part(&["double.toml", "--shard", shard]);
    }
    part(&["other.toml", "--shard", "3/3"]);
    part(&["double.toml", "--shard", "3/3", "--mix", "storm", "--out", "storm"]);
    let cut = place.read("out/raft/double/sweep-2of3/sweep.jsonl");
    place.write("cut.jsonl", &cut[..cut.len() - 9]);
    place.write(
        "twice.jsonl",
        cut.lines().chain(cut.lines().skip(1)).map(|line| format!("{line}\n")).collect::<String>(),
    );
    place.write("none.jsonl", "");
    let [one, two, three] = [1, 2, 3].map(|part| format!("out/raft/double/sweep-{part}of3"));
    let said = place.run(&["merge", &one, &two, &three, "--out", &two]).exits(code::BAD_INPUT).err;
    assert!(
        said.contains("is an input, and the result would replace it")
            && place.read(&format!("{two}/sweep.jsonl")) == cut,
        "{said}"
    );
    let mut errors = String::new();
    for parts in [
        &[&one[..], &two][..],
        &[&one, &two, &two],
        &[&one, &two, "out/raft/other/sweep-3of3"],
        &[&one, &two, "storm/raft/double/sweep-3of3"],
        &[&one, "cut.jsonl", &three],
        &[&one, "twice.jsonl", &three],
        &["none.jsonl"],
        &["double.toml"],
        &["missing.jsonl"],
    ] {
        let arguments: Vec<&str> =
            ["merge"].into_iter().chain(parts.iter().copied()).chain(["--out", "whole"]).collect();
        let said = place.run(&arguments).exits(code::BAD_INPUT).err;
        errors.push_str(&format!("$ faultlab {}\n{said}\n", arguments.join(" ")));
    }
    assert!(!place.path("whole").exists(), "a refusal leaves nothing");
    steady(|| insta::assert_snapshot!("merge_mistakes", errors));
}

#[test]
fn counts_are_read_as_people_write_them() {
    let place = Place::with(&[("correct.toml", CORRECT)]);
    for seeds in ["1,0", "1_0", "10"] {
        let ran = place.run(&["sweep", "correct.toml", "--seeds", seeds, "--fresh"]).exits(code::PASSED);
        assert!(ran.out.contains("10 seeds"), "{}", ran.out);
    }
    for seeds in ["", "-5", "1e4", "10k", "99999999999999999999"] {
        let said = place.run(&["sweep", "correct.toml", &format!("--seeds={seeds}")]).exits(code::BAD_INPUT).err;
        assert!(said.contains("a whole number of at least 1"), "{said}");
    }
}

#[test]
fn a_sweep_that_makes_no_sense_is_refused() {
    let place = Place::with(&[("double.toml", DOUBLE), ("correct.toml", CORRECT)]);
    let mut errors = String::new();
    let mut refused = |arguments: &[&str]| {
        let said = place.run(arguments).exits(code::BAD_INPUT).err;
        errors.push_str(&format!("$ faultlab {}\n{said}\n", arguments.join(" ")));
    };
    for arguments in [
        &["sweep", "double.toml", "--seeds", "0"][..],
        &["sweep", "double.toml", "--seeds", "many"],
        &["sweep", "double.toml", "--from", "18446744073709551615"],
        &["sweep", "double.toml", "--jobs", "0"],
        &["sweep", "double.toml", "--jobs", "100000"],
        &["sweep", "double.toml", "--mix", "wild"],
        &["sweep", "double.toml", "--mix", "storm=1,storm=2"],
        &["sweep", "double.toml", "--mix", "storm=0"],
        &["sweep", "double.toml", "--order", "sorted"],
        &["sweep", "double.toml", "--order", "pct:0"],
        &["sweep", "double.toml", "--shard", "0/4"],
        &["sweep", "double.toml", "--shard", "5/4"],
        &["sweep", "double.toml", "--shard", "half"],
        &["sweep", "double.toml", "--seeds", "3", "--shard", "1/4"],
        &["sweep", "missing.toml"],
        &["bugs", "rafft"],
        &["bugs", "raft", "--bug", "double-votes"],
        &["bugs", "echo", "--bug", "double-vote"],
        &["bugs", "raft", "--compare", "pos"],
    ] {
        refused(arguments);
    }
    assert_eq!(place.tree(), ["correct.toml", "double.toml"], "a refusal leaves nothing");
    place.run(&["sweep", "correct.toml", "--seeds", "4", "--quiet"]).exits(code::PASSED);
    let path = "out/raft/correct/sweep/sweep.jsonl";
    let good = place.read(path);
    refused(&["sweep", "correct.toml", "--seeds", "4", "--mix", "storm"]);
    refused(&["sweep", "correct.toml", "--seeds", "4", "--order", "pos"]);
    refused(&["sweep", "correct.toml", "--seeds", "3"]);
    for (from, to) in
        [("\"format_version\":2", "\"format_version\":99"), ("\"seed\":2", "\"seed\":7"), ("\"events\"", "\"vents\"")]
    {
        place.write(path, good.replacen(from, to, 1));
        refused(&["sweep", "correct.toml", "--seeds", "4"]);
        assert_eq!(place.read(path), good.replacen(from, to, 1), "a journal that is refused stays as it is");
    }
    place.write("correct.toml", CORRECT.replace("2s", "1s"));
    place.write(path, &good);
    refused(&["sweep", "correct.toml", "--seeds", "4"]);
    place.run(&["sweep", "correct.toml", "--seeds", "4", "--fresh", "--quiet"]).exits(code::PASSED);
    assert_ne!(place.read(path), good);
    steady(|| insta::assert_snapshot!("sweep_mistakes", errors));
}

#[test]
fn a_sweep_can_end_at_the_first_failure() {
    let sweep = |jobs: &str| {
        let place = Place::with(&[("double.toml", DOUBLE)]);
        let arguments = ["sweep", "double.toml", "--seeds", "60", "--fail-fast", "--jobs", jobs, "--json"];
        let out = place.run(&arguments).exits(code::VIOLATED).out;
        // The journal is not complete, and the same command stays at what it found.
        assert_eq!(place.run(&arguments).exits(code::VIOLATED).out, out);
        out
    };
    let found: serde_json::Value = serde_json::from_str(&sweep("1")).unwrap();
    assert_eq!((found["failed"].as_u64(), found["verdict"].as_str()), (Some(1), Some("fail")));
    assert!(found["seeds"].as_u64() < Some(60) && found["complete"] == false, "{found}");
    assert_eq!(sweep("1"), sweep("3"));
}

#[test]
fn a_run_that_was_cut_short_makes_a_sweep_unknown() {
    let place = Place::with(&[("cut.toml", &format!("{CORRECT}[limits]\nevents = 50\n"))]);
    let ran = place.run(&["sweep", "cut.toml", "--seeds", "4", "--mix", "calm", "--quiet"]).exits(code::UNKNOWN);
    assert!(ran.out.starts_with("UNKNOWN cut.toml: 4 seeds, 0 failed, 4 unknown"), "{}", ran.out);
}

#[test]
#[ignore = "long"]
fn orders_of_messages_are_compared() {
    let place = Place::new();
    let arguments = ["bugs", "raft", "--bug", "double-vote", "--seeds", "12", "--compare", "random", "pct:3", "pos"];
    let text = place.run(&arguments).exits(code::PASSED).out;
    assert!(text.contains("pct:3: sooner for") && text.contains("pos: sooner for"), "{text}");
    let json: serde_json::Value =
        serde_json::from_str(&place.run(&[&arguments[..], &["--json"]].concat()).exits(code::PASSED).out).unwrap();
    let found = |place: usize| json["rows"][0]["orders"][place]["found"].as_u64().unwrap();
    assert!((0..3).all(|order| (1..=12).contains(&found(order))), "{json}");
    let tells = &json["against_the_first"];
    assert_eq!((tells[0]["order"].as_str(), tells[1]["order"].as_str()), (Some("pct:3"), Some("pos")));
    // The same order compares with itself as no different.
    let same = ["bugs", "raft", "--bug", "double-vote", "--seeds", "6", "--compare", "pos", "pos", "--json"];
    let json: serde_json::Value = serde_json::from_str(&place.run(&same).exits(code::PASSED).out).unwrap();
    assert_eq!(json["against_the_first"][0]["factor"], 1.0);
    assert_eq!(json["against_the_first"][0]["alike"], 1);
}

/// A sweep that is at work, in a folder of its own.
#[cfg(unix)]
fn at_work(place: &Place) -> std::process::Child {
    let mut command = place.command(&["sweep", "correct.toml", "--seeds", "1000000", "--quiet"]);
    let child = command.stdout(std::process::Stdio::null()).stderr(std::process::Stdio::piped()).spawn().unwrap();
    assert!(place.wait_for_lines("out/raft/correct/sweep/sweep.jsonl", 3), "the sweep does not get going");
    child
}

#[cfg(unix)]
#[test]
fn two_sweeps_do_not_share_a_folder() {
    let place = Place::with(&[("correct.toml", CORRECT)]);
    let mut first = at_work(&place);
    for more in [&[][..], &["--fresh"]] {
        let arguments = [&["sweep", "correct.toml", "--seeds", "1000000", "--quiet"], more].concat();
        let said = place.run(&arguments).exits(code::BAD_INPUT).err;
        assert!(said.contains("another sweep is writing out/raft/correct/sweep/sweep.jsonl"), "{said}");
    }
    // A lock dies with its process.
    first.kill().unwrap();
    first.wait().unwrap();
    place.run(&["sweep", "correct.toml", "--seeds", "2", "--quiet", "--fresh"]).exits(code::PASSED);
}

#[cfg(unix)]
#[test]
fn a_folder_that_vanishes_ends_its_sweep() {
    let place = Place::with(&[("correct.toml", CORRECT)]);
    let sweep = at_work(&place);
    std::fs::rename(place.path("out"), place.path("elsewhere")).unwrap();
    let ran = crate::support::Ran::from(sweep.wait_with_output().unwrap()).exits(code::BAD_INPUT);
    assert!(ran.err.contains("sweep.jsonl was removed during the sweep"), "{}", ran.err);
}
