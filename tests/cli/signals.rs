//! Ctrl-C, SIGTERM and SIGHUP stop a command. It keeps what it has, leaves nothing behind, and does not pass.

use crate::support::{GOOD, Place, Ran, code};
use std::process::{Child, Command, Stdio};

const JOURNAL: &str = "out/echo/good/sweep/sweep.jsonl";
const SWEEP: [&str; 8] = ["sweep", "good.toml", "--seeds", "100000000", "--jobs", "1", "--mix", "written"];

fn start(command: &mut Command) -> Child {
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
}

fn send(signal: &str, child: &Child) {
    Command::new("kill").args([signal, &child.id().to_string()]).status().unwrap();
}

/// Sends the signal twice, as `timeout` does.
fn stop(signal: &str, child: Child) -> Ran {
    let id = child.id().to_string();
    Command::new("kill").args([signal, &id, &id]).status().unwrap();
    child.wait_with_output().unwrap().into()
}

#[test]
fn a_sweep_prints_what_it_has_after_each_signal() {
    for signal in ["-INT", "-TERM", "-HUP"] {
        let place = Place::with(&[("good.toml", GOOD)]);
        let child = start(place.command(&SWEEP).arg("--json"));
        place.wait_for_lines(JOURNAL, 5);
        let ran = stop(signal, child).exits(code::UNKNOWN);
        let summary: serde_json::Value = serde_json::from_str(&ran.out).unwrap();
        assert_eq!(summary["verdict"], "unknown", "{signal}");
    }
}

#[test]
#[ignore = "long"]
fn an_interrupted_check_does_not_pass_for_the_searches_that_it_has_finished() {
    let place = Place::with(&[("s.toml", "title = 'T'\npattern = 'lock'\nduration = '3s'\n")]);
    let child = start(&mut place.command(&["check", "s.toml", "--no-files", "--json", "--jobs", "1"]));
    std::thread::sleep(std::time::Duration::from_secs(5));
    let result: serde_json::Value = serde_json::from_str(&stop("-INT", child).exits(code::UNKNOWN).out).unwrap();
    assert_eq!([&result["verdict"], &result["stopped_by"]], ["unknown", "Ctrl-C"]);
}

#[test]
fn a_sweep_under_nohup_outlives_its_terminal() {
    let place = Place::with(&[("good.toml", GOOD)]);
    let child =
        start(Command::new("nohup").arg(env!("CARGO_BIN_EXE_faultlab")).args(SWEEP).current_dir(place.path("")));
    place.wait_for_lines(JOURNAL, 5);
    send("-HUP", &child);
    let goes_on = place.wait_for_lines(JOURNAL, place.read(JOURNAL).lines().count() + 500);
    stop("-TERM", child).exits(code::UNKNOWN);
    assert!(goes_on);
}

#[test]
fn an_interrupted_run_reports_the_scenarios_that_it_did_not_finish() {
    let endless = GOOD.replace("2s", "1000h") + "workload.pace.rate = '1000/s'\nlimits.events = 4000000000\n";
    let place = Place::with(&[("good.toml", GOOD), ("endless.toml", &endless)]);
    let mut command = place.command(&["run", "good.toml", "endless.toml", "--no-files", "--quiet", "--junit", "j.xml"]);
    let child = command.stdout(std::fs::File::create(place.path("said")).unwrap()).spawn().unwrap();
    place.wait_for_lines("said", 1);
    stop("-TERM", child).exits(143);
    assert!(place.read("j.xml").contains(r#"tests="2" failures="0" errors="1""#), "{}", place.read("j.xml"));
}

#[test]
fn a_verification_ends_with_the_command() {
    let place = Place::with(&[("good.toml", &(GOOD.replace("2s", "10s") + "workload.pace.rate = '500/s'\n"))]);
    std::fs::create_dir(place.path("tmp")).unwrap();
    let child = start(place.command(&["run", "good.toml", "--no-page", "--verify"]).env("TMPDIR", place.path("tmp")));
    let is_empty = || std::fs::read_dir(place.path("tmp")).unwrap().next().is_none();
    let wait_until = |wanted| {
        (0..60_000).any(|_| {
            std::thread::sleep(std::time::Duration::from_millis(2));
            is_empty() == wanted
        })
    };
    wait_until(false);
    stop("-HUP", child).exits(129);
    assert!(wait_until(true));
}

#[test]
fn a_build_ends_with_the_command() {
    let place = Place::with(&[("store.toml", "build = 'sleep 100 & echo $! > child; wait'\nrun = 'true'\n")]);
    let child = start(&mut place.command(&["store", "check"]));
    place.wait_for_lines("child", 1);
    // The output ends only when `sleep` has closed it too.
    stop("-TERM", child).exits(143);
    let modified = std::fs::metadata(place.path("child")).unwrap().modified().unwrap();
    assert!(modified.elapsed().unwrap().as_secs() < 90, "`sleep` went on");
}
