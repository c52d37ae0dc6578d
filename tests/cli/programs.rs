//! Programs as nodes. These tests need a system with simulated time. Those that need more than `cc` are ignored.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::support::code::{BAD_INPUT, PASSED, UNKNOWN, VIOLATED};
use super::support::{Place, Ran};
use std::process::{Command, Stdio};
use std::sync::LazyLock;
use std::time::Duration;

pub(super) const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/programs");
const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/nodes");

/// The interpreter itself: a version manager's wrapper takes longer than a run.
pub(super) static PYTHON: LazyLock<String> = LazyLock::new(|| {
    let asked = Command::new("python3").args(["-c", "import sys; print(sys.executable, end='')"]).output();
    Ran::from(asked.expect("this test needs `python3` in PATH")).exits(0).out
});

/// A scenario of the test node. `more` has further keys with dots, or tables.
fn scenario(kind: &str, flaw: &str, more: &str) -> String {
    let nodes = if more.contains("config.nodes") { "" } else { "config.nodes = 1" };
    format!(
        "title = 'T'\npattern = 'process'\nduration = '12s'\nconfig.command = ['{}', '-S', '{FIXTURES}/node.py', '{flaw}']
config.env.KIND = '{kind}'\nworkload.kind = '{kind}'\nworkload.clients = 3\nworkload.pace.rate = '200/s'
workload.until = '1s'\nworkload.finish = '1s'\nworkload.timeout = '500ms'\n{nodes}\n{more}",
        *PYTHON
    )
}

fn run(text: &str) -> Ran {
    Place::with(&[("s.toml", text)]).run(&["run", "s.toml", "--no-files"])
}

/// Asserts that the command printed this, wherever its lines were wrapped.
#[track_caller]
pub(super) fn says(ran: &Ran, part: &str) {
    let all = ran.out.split_whitespace().chain(ran.err.split_whitespace()).collect::<Vec<_>>().join(" ");
    assert!(all.contains(part), "no `{part}` in:\n{}{}", ran.out, ran.err);
}

/// Timeouts fit every history, so only the silence itself shows that something is wrong.
#[test]
#[ignore = "needs Python 3"]
fn a_node_that_hangs_after_many_right_answers_does_not_pass() {
    says(&run(&scenario("lin-kv", "hangs-late", "")).exits(UNKNOWN), "n0 did not answer its last request");
}

#[test]
#[ignore = "needs Python 3"]
fn every_workload_passes_a_right_node_and_fails_each_wrong_one() {
    let set = [("loses", "lost:"), ("doubles", "duplicated:"), ("invents", "unexpected:"), ("denies", "failed:")];
    let log = [
        ("reuses", "conflicting:"),
        ("truncates", "unseen:"),
        ("rewinds", "backwards:"),
        ("skips", "skipped:"),
        ("falls", "logs-are"),
    ];
    let sums = ["loses", "doubles", "denies"].map(|flaw| (flaw, "impossible sum:"));
    let isolation = [("stale", "✗ transactions-are-isolated"), ("denies", "G1a"), ("shortens", "✗ answers-fit")];
    let workloads: [(&str, &[(&str, &str)]); 10] = [
        ("echo", &[("invents", "different:"), ("ignores", "unanswered:"), ("no-field", "needs a value in `echo`")]),
        ("unique-ids", &[("doubles", "✗ ids-are-unique")]),
        ("broadcast", &set),
        ("g-set", &[set[0], ("hangs", "although no fault")]),
        ("g-counter", &sums),
        ("pn-counter", &sums[..1]),
        ("lin-kv", &[("loses", "✗ linearizable"), ("blind-cas", "✗ linearizable")]),
        ("txn-list-append", &isolation),
        ("txn-rw-register", &isolation[..2]),
        ("kafka", &[&set[..], &log].concat()),
    ];
    for (kind, flaws) in workloads {
        // An error that leaves the outcome open is no flaw.
        run(&scenario(kind, "doubts", "")).exits(PASSED);
        for (flaw, finding) in flaws {
            println!("{kind} {flaw}");
            says(&run(&scenario(kind, flaw, "")).exits(VIOLATED), finding);
        }
    }
    run(&scenario("txn-list-append", "stale", "workload.isolation = ['read-committed']")).exits(PASSED);
    run(&scenario("kafka", "none", "workload.resume = true")).exits(PASSED);
    says(&run(&scenario("unique-ids", "refuses", "")).exits(UNKNOWN), "no `generate` succeeded");
}

#[test]
#[ignore = "needs Python 3"]
fn every_field_is_checked_and_a_pass_needs_evidence() {
    let weak = "workload.isolation = ['read-committed']";
    let apart = &format!("{weak}\nconfig.nodes = 2");
    let late_crash = "fault = [{ at = '500ms', for = '2s', crash = 'n0' }]";
    let late_partition = "config.nodes = 2\nfault = [{ at = '3s', for = '1s', partition = ['n0', 'n1'] }]";
    for (kind, flaw, more, code, message) in [
        ("echo", "no-type", "", PASSED, "every answer is what was sent"),
        ("echo", "race", "", VIOLATED, "n0 logged a data race: write at main.go:31, previous read at main.go:40;"),
        ("broadcast", "surplus-broadcast", "", VIOLATED, "the surplus field `message`"),
        ("broadcast", "surplus-topology", "", VIOLATED, "`topology_ok` has no other field"),
        ("broadcast", "doubles", "", VIOLATED, "Maelstrom does not check this"),
        ("broadcast", "guesses", "", VIOLATED, "before any client sent it"),
        ("g-counter", "guesses", "", VIOLATED, "the additions so far allow 0 to"),
        ("lin-kv", "shy-cas", "", VIOLATED, "Maelstrom does not check that the errors 20 and 22 are true"),
        (
            "kafka",
            "needs-key",
            "workload.keys = 10\nworkload.key_distribution = 'exponential'",
            UNKNOWN,
            "the log is right",
        ),
        ("kafka", "starts-late", "", VIOLATED, "from offset 0 begins at"),
        ("kafka", "invents-commits", "", VIOLATED, "which no client committed"),
        ("kafka", "forgets-commits", "workload.max_writes_per_key = 99", UNKNOWN, "had a committed offset"),
        ("txn-rw-register", "zero", weak, VIOLATED, "reads as 0, and the protocol demands null"),
        ("txn-rw-register", "stores-nothing", weak, UNKNOWN, "no read saw another transaction's write"),
        ("txn-rw-register", "none", apart, UNKNOWN, "saw a write from another server"),
        // The clients ask again after the restart, and the node has forgotten its counter.
        ("unique-ids", "none", late_crash, VIOLATED, "was given twice"),
        ("unique-ids", "none", late_partition, UNKNOWN, "no request was made during a partition"),
    ] {
        println!("{kind} {flaw}");
        let ran = run(&scenario(kind, flaw, more)).exits(code);
        says(&ran, message);
        assert!(!ran.out.contains("--initial"), "{}", ran.out);
    }
}

#[test]
#[ignore = "needs Python 3"]
fn each_service_is_as_consistent_as_its_name_says() {
    run(&scenario("unique-ids", "lin-tso", "config.nodes = 2")).exits(PASSED);
    for (service, linearizable, sequential) in [("lin-kv", PASSED, PASSED), ("seq-kv", VIOLATED, PASSED)] {
        let place = Place::with(&[("s.toml", &scenario("lin-kv", service, "config.nodes = 2"))]);
        place.run(&["run", "s.toml", "--no-page"]).exits(linearizable);
        place.run(&["judge", "out/process/s/history.jsonl", "--consistency", "sequential"]).exits(sequential);
    }
    // A single node sees its own writes in a sequential store, but not on two replicas.
    run(&scenario("lin-kv", "seq-kv", "")).exits(PASSED);
    run(&scenario("lin-kv", "lww-kv", "")).exits(VIOLATED);
}

#[test]
#[ignore = "needs Python 3"]
fn a_node_that_misbehaves_is_stopped_with_its_log_and_a_cure() {
    let real = "config.time = 'real'";
    for (flaw, more, code, message) in [
        ("rubbish", "", VIOLATED, "n0 wrote a line that is not JSON: hello"),
        ("no-object", "", VIOLATED, "a `body` that is no object"),
        ("storm", "config.max_messages = 500", UNKNOWN, "the commonest message is `again`"),
        ("other-src", "", VIOLATED, "own name as its `src`"),
        ("no-dest", "", VIOLATED, "a `dest` that does not exist"),
        ("mute", "", VIOLATED, "did not answer `init` within 10s"),
        ("ends", "", VIOLATED, "log: KeyError: 'the last words'"),
        ("ends", real, VIOLATED, "ended by itself (exit status: 1)"),
        ("socket", "", UNKNOWN, "was refused a socket that is neither TCP nor UDP"),
        ("spins", "config.max_time = '1500ms'", UNKNOWN, "a loop that never sleeps"),
        ("none", "config.max_time = '1500ms'\nconfig.time = 'told'", UNKNOWN, "write {\"done\": 1}"),
        ("floods", "config.max_lines = 100\nexpect.succeeded = '100%'", UNKNOWN, "raise `max_lines`"),
        ("long-line", "", UNKNOWN, "raise `max_line`"),
        ("long-line", real, UNKNOWN, "raise `max_line`"),
        ("long-log", "config.max_log = '50KB'", UNKNOWN, "raise `max_log`"),
        ("forks", "", UNKNOWN, "too many threads or processes"),
    ] {
        let ran = run(&scenario("echo", flaw, more)).exits(code);
        [message, "log: started", "help:"].iter().for_each(|part| says(&ran, part));
    }
    says(&run(&scenario("echo", "twice", "")).exits(PASSED), "a second answer");
}

#[test]
#[ignore = "needs Python 3"]
fn what_cannot_run_is_refused_with_its_line() {
    let with = |more| scenario("broadcast", "none", more);
    for (text, line, message) in [
        (with("").replace(&*PYTHON, "./absent"), 4, "there is no such file"),
        (with("").replace(&*PYTHON, "absent"), 4, "not in PATH"),
        (with("").replace(&*PYTHON, "./s.toml"), 4, "not an executable file"),
        (with("").replace("12s", "2s"), 3, "the workload needs more than 2s"),
        (with("[[fault]]\nat = '1s'\nstall = 'n0'"), 15, "has real files"),
        (with("config.tolerates = ['disk-full']"), 13, "has real files"),
        (with("config.time = 'real'\nconfig.tolerates = ['clock-step']"), 14, "reads the real clock"),
        (with("workload.isolation = ['serialisable']"), 13, "did you mean `serializable`"),
        (with("[[operation]]\nat = '1s'\nclient = 'c1'\nask = 'broadcast'"), 16, "broadcast MESSAGE"),
    ] {
        let ran = run(&text).exits(BAD_INPUT);
        says(&ran, message);
        says(&ran, &format!("s.toml:{line}:"));
    }
    let place = Place::with(&[("real.toml", &with("config.time = 'real'")), ("all/s.toml", &with(""))]);
    for command in ["sweep", "shrink"] {
        says(&place.run(&[command, "real.toml"]).exits(BAD_INPUT), "needs runs that repeat");
    }
    says(&place.run(&["run", "all"]).exits(BAD_INPUT), "node.py none");
    place.run(&["run", "all", "--yes", "--no-files"]).exits(PASSED);
}

#[test]
fn waits_clocks_random_bytes_and_files_follow_the_simulation() {
    let text = "title = 'T'\npattern = 'process'\nduration = '8s'\nworkload.until = '0s'
config = { command = ['sh', '-c', 'echo $(echo wrapped | cat) >&2; $0; exit', 'waits'], nodes = 1 }
fault = [
    { at = '1500ms', clock_step = { who = 'n0', by = '60s' } },
    { at = '2500ms', for = '2s', pause = 'n0' },
    { at = '4500ms', for = '1s', clock_drift = { who = 'n0', by = '100%' } },
    { at = '6s', for = '100ms', crash = 'n0' },
    { at = '7s', for = '100ms', crash = 'n0', wipe = true },
]";
    let place = Place::with(&[("s.toml", text)]);
    let compiled = Command::new("cc")
        .args(["-w", "-pthread", &format!("{FIXTURES}/waits.c"), "-o"])
        .arg(place.path("waits"))
        .status();
    assert!(compiled.unwrap().success());
    let log_of = |seed| {
        let ran = place.run(&["run", "s.toml", "--no-page", "--seed", seed]).exits(UNKNOWN);
        (place.read("out/process/s/nodes.log"), ran.out.contains("may not repeat"))
    };
    let (log, is_warned) = log_of("1");
    let after = |word: &str| log.lines().filter_map(|line| Some(line.split_once(word)?.1)).collect::<Vec<_>>();
    assert_eq!(after(" took "), ["20"; 33], "{log}");
    assert_eq!(after(" clocks "), ["1 1", "2 62", "4 64", "5 65", "6 66"]);
    assert_eq!(after(" file "), ["new", "kept", "new"]);
    assert_eq!((log_of("1").0, is_warned), (log.clone(), false));
    assert!(!log_of("2").0.contains(&after(" random ")[0][..12]));
}

#[test]
#[ignore = "needs Python 3"]
fn a_run_that_may_not_repeat_says_so() {
    for flaw in ["alarm", "busy-wait"] {
        says(&run(&scenario("echo", flaw, "config.max_time = '60s'")).exits(PASSED), "this run may not repeat");
    }
    // The number of a pipe's inode is among the few things that a program still learns from the real machine.
    let place = Place::with(&[("s.toml", &scenario("unique-ids", "inode", ""))]);
    says(&place.run(&["run", "s.toml", "--verify", "--no-page"]).exits(3), "something that is not simulated");
    // This trace ends before the first inode.
    let place = Place::with(&[("s.toml", &scenario("unique-ids", "inode", "limits.trace = 3"))]);
    says(&place.run(&["run", "s.toml", "--verify", "--no-page"]).exits(3), "The digests differ");
}

#[test]
#[ignore = "needs Python 3 and Node.js"]
fn the_examples_repeat_their_runs() {
    for name in ["languages.toml#", "languages.toml#javascript", "told.toml#", "told.toml#javascript"] {
        says(
            &Place::new().run(&["run", &format!("{EXAMPLES}/{name}"), "--verify", "--no-page"]).exits(PASSED),
            "Verified",
        );
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_tape_replays_a_run_in_real_time_without_the_program() {
    let text = scenario("unique-ids", "none", "config.time = 'real'").replace("12s", "1500ms");
    let place = Place::with(&[("s.toml", &text)]);
    says(&place.run(&["run", "s.toml"]).exits(PASSED), "does not repeat");
    place.write("s.toml", text.replace(&*PYTHON, "absent"));
    let replay =
        |seed| place.run(&["run", "s.toml", "--tape", "out/process/s/tape.jsonl", "--out", "again", "--seed", seed]);
    replay("1").exits(PASSED);
    assert!(place.read("out/process/s/trace.jsonl") == place.read("again/process/s/trace.jsonl"));
    says(&replay("2").exits(3), "of the tape does not have");
    says(&place.run(&["run", "s.toml", "--tape", "s.toml"]).exits(BAD_INPUT), "is not a tape");
}

#[test]
#[ignore = "needs Python 3"]
fn a_sweep_draws_only_tolerated_faults_and_shrinking_keeps_the_cause() {
    let text = |more| scenario("g-set", "none", more).replace("200/s", "10/s");
    let place = Place::with(&[("s.toml", &text("")), ("crashes.toml", &text("config.tolerates = ['restart']"))]);
    place.run(&["sweep", "s.toml", "--seeds", "4"]).exits(PASSED);
    place.run(&["sweep", "crashes.toml", "--seeds", "4", "--mix", "storm"]).exits(VIOLATED);
    let shrunk = place.run(&["shrink", "crashes.toml", "--class", "storm", "--runs", "30"]).exits(PASSED).out;
    assert_eq!((shrunk.matches("crash =").count(), shrunk.matches("[[operation]]").count()), (1, 1), "{shrunk}");
    assert!(shrunk.contains("KIND") && shrunk.contains("finish = \"1s\""), "{shrunk}");
    place.run(&["run", "out/process/crashes/shrunk.toml", "--no-files"]).exits(PASSED);
}

#[test]
#[ignore = "needs Python 3"]
fn glomers_takes_levels_and_the_options_of_maelstrom() {
    let (place, node) = (Place::new(), format!("{FIXTURES}/node.py"));
    let glomers = |line: &str| {
        let words = ["glomers", "--bin", &PYTHON].into_iter().chain(line.split(' ')).chain(["--", "-S", &node, "none"]);
        place.run(&words.collect::<Vec<_>>())
    };
    for level in "1 2 3a 3b 3c 3d 3e 4 5a 5b 5c 6a 6b 6c lin-kv".split(' ') {
        glomers(&format!("{level} --print")).exits(PASSED);
    }
    says(&glomers("3c --print"), "\"ring\"");
    let line = "test -w kafka --node-count 3 --concurrency 2n --rate 0.5 --latency 20 --latency-dist uniform --nemesis kill,pause --log-stderr --print";
    let printed = glomers(line).exits(PASSED);
    ["clients = 6", "0.5/s", "0s..40ms", "[\"crash\", \"pause\"]"].iter().for_each(|part| says(&printed, part));
    says(&glomers("3d --node-count 1 --time-limit 1").exits(PASSED), "✓ messages_per_operation < 30: found 0");
    place.run(&["run", "out/process/3d.toml", "--no-files"]).exits(PASSED);
    says(&glomers("3e --node-count 2 --time-limit 1").exits(VIOLATED), "✗ spread_max < 2s");
    says(&glomers("3b --nodes n1,n2 --rate 9 --rate 0 --print").exits(PASSED), "nodes = 2");
    says(&glomers("test --print").exits(PASSED), "kind = \"lin-kv\"");
    says(&glomers("6a --consistency-models strong-serializable --print").exits(PASSED), "strict-serializable");
    assert!(!glomers("5b --print").exits(PASSED).out.contains("max_writes_per_key"));
    says(&glomers("1 --time-limit 1 --test-count 2").exits(PASSED), "seed 2");
    says(&glomers("2 --node-count 1 --rate 20 --time-limit 5 --nemesis kill").exits(VIOLATED), "given twice");
    says(&glomers("brodcast").exits(BAD_INPUT), "did you mean `broadcast`");
}

/// The command may be killed right after it has started a launcher, whose parent is then another process.
#[test]
fn a_launcher_ends_if_its_command_is_gone() {
    Place::new().run(&["--ptrace-traced", "0", "/bin/true"]).exits(127);
}

#[test]
fn no_process_or_folder_outlives_a_command_that_is_killed() {
    let soon = |holds: &dyn Fn() -> bool| {
        (0..1_000).any(|_| {
            std::thread::sleep(Duration::from_millis(10));
            holds()
        })
    };
    for time in ["simulated", "told", "real"] {
        let script = "trap \"\" HUP TERM; sleep 60 & while :; do :; done";
        let text = format!(
            "title = 'T'\npattern = 'process'\nduration = '60s'\n[config]\nnodes = 1\ntime = '{time}'\ncommand = ['sh', '-c', '{script}']"
        );
        let place = Place::with(&[("s.toml", &text)]);
        // A traced program does not know its real process id, so its processes are found by their folder.
        let own = place.path("").canonicalize().unwrap();
        let is_node = |process: &std::fs::DirEntry| {
            process.path().join("cwd").read_link().is_ok_and(|folder| folder.starts_with(&own) && folder != own)
        };
        let alive = || std::fs::read_dir("/proc").unwrap().flatten().filter(is_node).count();
        let mut command =
            place.command(&["run", "s.toml"]).env("TMPDIR", place.path("")).stdout(Stdio::null()).spawn().unwrap();
        let has_started = soon(&|| alive() == 2);
        let has_folder = || {
            let mut entries = std::fs::read_dir(place.path("")).unwrap().flatten();
            entries.any(|entry| entry.file_name().to_string_lossy().starts_with("faultlab-"))
        };
        let had_folder = has_folder();
        command.kill().unwrap();
        command.wait().unwrap();
        assert!(has_started && soon(&|| alive() == 0), "{time}");
        assert!(had_folder && soon(&|| !has_folder()), "{time}");
    }
}
