//! Guided sweeps of real programs, and their sweeps in parts.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::says;
use super::support::Place;
use super::support::code::{BAD_INPUT, PASSED, VIOLATED};

/// After a stop it recovers, and for an instant has its state only in memory. A second stop must come just then.
const SERVICE: &str = r#"
if [ -e started ]; then
    [ -e state ] && has_state=true || has_state=false
    echo "faultlab: always state-survives $has_state the state is gone"
    rm -f state
    echo "recovering"
    sleep 0.0002
fi
: > state
: > started
exec sleep 100
"#;

const SCENARIO: &str = "title = 'T'\npattern = 'process'\nduration = '8s'\nconfig.tolerates = ['terminate']\n\
    config.services.store.command = 'sh store.sh'\n\
    config.test = { command = 'sleep 100', load_only = true }\nexpect.ignores = ['test-succeeds']\n";

fn place(service: &str) -> Place {
    Place::with(&[("s.toml", SCENARIO), ("store.sh", service)])
}

#[test]
#[ignore = "long"]
fn a_fault_in_the_recovery_from_another_is_found_replayed_and_shrunk() {
    let place = place(SERVICE);
    place.run(&["sweep", "s.toml", "--seeds", "64"]).exits(PASSED);
    let swept = place.run(&["sweep", "s.toml", "--seeds", "64", "--guided", "--fail-fast"]).exits(VIOLATED);
    let command = |label| {
        let line = swept.out.lines().find_map(|line| line.strip_prefix(label)).unwrap();
        Vec::from_iter(line.split_whitespace().skip(1))
    };
    let replay = command("Replay");
    let ran = place.run(&[&replay[..], &["--no-page", "--verify", "--write-explicit", "whole.toml"]].concat());
    says(&ran.exits(VIOLATED), "follows from the runs of the seeds 0 to");
    says(&place.run(&[&replay[..], &["--tape", "tape.jsonl"]].concat()).exits(BAD_INPUT), "not on the tape");
    says(&place.run(&["run", "whole.toml", "--no-page"]).exits(VIOLATED), "the state is gone");
    place.run(&[&command("Shrink")[..], &["--out", "small.toml", "--runs", "40"]].concat()).exits(PASSED);
    assert_eq!(place.read("small.toml").matches("[[fault]]").count(), 2);
    assert!(!place.read("small.toml").contains("needs less"), "shrinking tries no other seeds of programs");
}

#[test]
#[ignore = "long"]
fn neither_jobs_nor_parts_change_a_guided_sweep() {
    let place = Place::with(&[("s.toml", &format!("{SCENARIO}config.guided = true")), ("store.sh", SERVICE)]);
    let sweep = |more: &[&str]| place.run(&[&["sweep", "s.toml", "--seeds", "40", "--quiet"], more].concat());
    sweep(&["--jobs", "1", "--out", "whole"]);
    sweep(&["--jobs", "4", "--part", "1/2"]);
    sweep(&["--jobs", "4", "--part", "2/2"]);
    place.run(&["merge", "out/process/s"]);
    let seeds = |out| {
        Vec::from_iter(place.read(&format!("{out}/process/s/sweep/sweep.jsonl")).lines().skip(1).map(String::from))
    };
    assert_eq!(seeds("whole").len(), 40);
    assert_eq!(seeds("whole"), seeds("out"));
}

#[test]
fn each_kind_of_fault_hits_each_server_alone_and_for_long() {
    let three = "config.tolerates = ['kill', 'pause']\nconfig.services.store.instances = 3";
    let text = SCENARIO.replace("config.tolerates = ['terminate']", three);
    let place = Place::with(&[("s.toml", &text), ("store.sh", "exec sleep 100")]);
    let mut tried = Vec::new();
    for seed in (3..24).step_by(4).map(|seed| seed.to_string()) {
        let run = ["run", "s.toml", "--set", "config.guided=true", "--seed", &seed, "--no-page"];
        place.run(&[&run[..], &["--write-explicit", "plan.toml"]].concat());
        let plan: toml::Table = place.read("plan.toml").parse().unwrap();
        let [fault] = &plan["fault"].as_array().unwrap()[..] else { panic!("{plan}") };
        let lasts: faultlab::prelude::Span = fault["for"].as_str().unwrap().parse().unwrap();
        assert!(lasts.as_nanos() >= 1_000_000_000, "{plan}");
        tried
            .extend(["kill", "pause"].iter().filter_map(|kind| Some(format!("{kind} {}", fault.get(kind)?.as_str()?))));
    }
    tried.sort();
    let all = ["kill store-1", "kill store-2", "kill store-3", "pause store-1", "pause store-2", "pause store-3"];
    assert_eq!(tried, all);
}

#[test]
fn faults_that_can_only_go_together_are_shrunk_away() {
    let service = r#"
case $(cat past) in sstsst | stst) echo "faultlab: always past-is-allowed false it is not" ;; esac
printf s >> past
trap 'printf t >> past; exit' TERM
sleep 100 & wait
"#;
    let faults = "fault = [{ at = '1s', kill = 'store' }, { at = '2s', terminate = 'store' },
        { at = '3s', kill = 'store' }, { at = '4s', terminate = 'store' }]";
    let place = Place::with(&[("s.toml", &format!("{SCENARIO}{faults}")), ("store.sh", service)]);
    place.run(&["shrink", "s.toml", "--out", "small.toml", "--runs", "200"]).exits(PASSED);
    assert_eq!(place.read("small.toml").matches("[[fault]]").count(), 2);
}

#[test]
fn a_guided_sweep_cannot_keep_to_a_nemesis() {
    let place =
        Place::with(&[("s.toml", &format!("{SCENARIO}nemesis = {{ kinds = ['kill'], keep_majority = false }}"))]);
    says(&place.run(&["sweep", "s.toml", "--guided"]).exits(BAD_INPUT), "name its kinds in `tolerates`");
}

/// The change shows in no run, so only the bytes of the file can tell.
#[test]
fn parts_that_ran_different_programs_are_not_merged() {
    // Without faults, the service never reaches its statement.
    let scenario = SCENARIO.replace("'test-succeeds'", "'test-succeeds', 'workload-is-tested'");
    let place = Place::with(&[("s.toml", &scenario), ("store.sh", SERVICE)]);
    let part = |part| place.run(&["sweep", "s.toml", "--seeds", "2", "--mix", "calm", "--part", part]).exits(PASSED);
    part("1/2");
    part("2/2");
    place.run(&["merge", "out/process/s"]).exits(PASSED);
    std::fs::write(place.path("store.sh"), format!("{SERVICE}# changed\n")).unwrap();
    part("2/2");
    says(
        &place.run(&["merge", "out/process/s"]).exits(BAD_INPUT),
        "the programs differ: store.sh is not the same file",
    );
}
