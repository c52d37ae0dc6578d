//! Linux is the oracle: small probes run directly and under the tracer, and must print the same.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::{FIXTURES, PYTHON, says};
use super::support::code::{BAD_INPUT, PASSED, UNKNOWN, VIOLATED};
use super::support::{Place, Ran};
use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::process::Command;

/// The probes that show a known difference from Linux. The manual must name each.
const DIFFERENT: &[&str] = &[
    "file_copies_in_the_kernel",
    "stopped_process_is_reported",
    "tcp_refused_is_an_error_for_poll",
    "tcp_urgent_data",
];

/// What each probe has printed, by its name.
fn results(text: &str) -> BTreeMap<&str, &str> {
    text.lines().filter_map(|line| line.split_once("probe ")?.1.split_once(": ")).collect()
}

#[test]
#[ignore = "needs Python 3"]
fn probes_print_the_same_on_linux_and_under_the_tracer() {
    let python = &*PYTHON;
    let scenario = format!(
        "title = 'T'\npattern = 'process'\nduration = '600s'\nworkload.until = '2s'\n[config]
nodes = 1\nsimulate_disk = true\nmax_time = '60s'
command = ['sh', '-c', '$0 $1 >&2 & exec $0 -S $2 none', '{python}', '{FIXTURES}/probes.py', '{FIXTURES}/node.py']"
    );
    let place = Place::with(&[("s.toml", &scenario)]);
    let direct = Command::new(python).arg(format!("{FIXTURES}/probes.py")).env("TMPDIR", place.path("")).output();
    let direct = Ran::from(direct.unwrap()).exits(0).out;
    let ran = place.run(&["run", "s.toml", "--no-page", "--verify"]).exits(UNKNOWN);
    says(&ran, "was refused urgent data");
    says(&ran, "Verified");
    assert!(!ran.out.contains("--verify"), "the watchdog was needed:\n{}", ran.out);
    let traced = place.read("out/process/s/nodes.log");

    let direct = results(&direct);
    let traced = results(&traced);
    assert!(direct.len() >= 100 + DIFFERENT.len());
    for (name, result) in direct {
        assert!(!result.contains("raised") && !result.contains("hangs"), "{name} is broken: {result}");
        let is_same = traced.get(name) == Some(&result);
        assert_eq!(is_same, !DIFFERENT.contains(&name), "{name}: {result} on Linux, and {:?}", traced.get(name));
    }
}

/// The command that runs a function of `machine.py`.
fn machine(arguments: &str) -> String {
    format!("{} -S {FIXTURES}/machine.py {arguments}", *PYTHON)
}

/// Runs a command without Faultlab, and returns its log.
fn directly(command: &str) -> String {
    let place = Place::new();
    let output = Command::new("sh").args(["-c", command]).env("TMPDIR", place.path("")).output();
    Ran::from(output.unwrap()).exits(0).err
}

/// An application with a test, and a service `server` that has these further keys.
fn application(server: &str, test: &str, more: &str) -> Place {
    let server = if server.is_empty() { "command = 'sleep 100'" } else { server };
    let text = format!(
        "title = 'T'\npattern = 'process'\nduration = '5s'\n{more}\n[config]\nmax_time = '60s'
services.server = {{ {server} }}\ntest.command = '{test}'"
    );
    Place::with(&[("s.toml", &text)])
}

/// A node without a simulated disk, which first runs this command.
fn node(command: &str) -> Place {
    let text = format!(
        "title = 'T'\npattern = 'process'\nduration = '5s'\nworkload = {{ until = '1s', finish = '1s', timeout = '1s' }}
[config]\nnodes = 1\nmax_time = '60s'\nenv.KIND = 'echo'
command = ['sh', '-c', '{command} && exec {} -S {FIXTURES}/node.py none']",
        *PYTHON
    );
    Place::with(&[("s.toml", &text)])
}

#[test]
#[ignore = "needs Python 3"]
fn no_way_of_changing_a_file_works_outside_the_machine() {
    let prepared = || {
        let outside = Place::new();
        let command = machine(&format!("change {}", outside.path("").display()));
        directly(&format!("{command} prepare"));
        (outside, command)
    };
    let (_outside, command) = prepared();
    let on_linux = directly(&command);
    assert!(!on_linux.contains("fails:"), "{on_linux}");

    let (outside, command) = prepared();
    // Every change of a file moves its `ctime`.
    let state = || {
        let changed = |name: &str| outside.path(name).metadata().map(|file| (file.ctime(), file.ctime_nsec())).unwrap();
        (changed(""), outside.tree().into_iter().map(|name| (changed(&name), name)).collect::<Vec<_>>())
    };
    let before = state();
    for place in [node(&command), application("", &command, "")] {
        says(&place.run(&["run", "s.toml", "--no-page"]).exits(UNKNOWN), "which is outside its folder");
        let log = place.read("out/process/s/nodes.log");
        assert_eq!(log.matches("fails:").count(), on_linux.matches("works:").count(), "{log}");
    }
    let setup = application(&format!("setup = '{command}', command = 'sleep 100'"), "true", "");
    says(&setup.run(&["run", "s.toml"]).exits(BAD_INPUT), "which is outside its folder");
    // The tracer makes this file anew at each start.
    let planted = format!("command = 'ln -sf {} /run/faultlab.log; sleep 100'", outside.path("open").display());
    application(&planted, "sleep 2", "fault = [{ at = '1s', kill = 'server' }]").run(&["run", "s.toml", "--no-files"]);
    assert_eq!(state(), before);
}

#[test]
#[ignore = "needs Python 3"]
fn temporary_and_home_folders_are_those_of_the_machine() {
    let name = format!("faultlab-scratch-{}", std::process::id());
    let command = machine(&format!("scratch {name}"));
    node(&command).run(&["run", "s.toml", "--no-files"]).exits(PASSED);
    // A test that asks no service proves nothing else.
    let ran = application("", &command, "").run(&["run", "s.toml", "--no-files"]).exits(UNKNOWN);
    assert!(ran.out.contains("scratch-works") && !ran.out.contains("could not change"), "{}", ran.out);
    for real in ["/tmp".into(), "/var/tmp".into(), std::env::home_dir().unwrap()] {
        assert!(!real.join(&name).exists());
    }
}

#[test]
#[ignore = "needs Python 3"]
fn connections_end_with_their_program_as_on_linux() {
    for ending in ["idle", "unread", "linger", "unaccepted"] {
        let on_linux = directly(&machine(&format!("kill_directly {ending}")));
        assert_eq!(on_linux.contains("ConnectionResetError"), ending != "idle", "{on_linux}");
        let serve = machine(&format!("serve {ending} 80"));
        // In the second case the server is a child, which goes when its shell ends.
        for (command, fault) in [(serve.clone(), "kill"), (format!("{serve} & wait"), "terminate")] {
            let place = application(
                &format!("command = '{command}', port = 80"),
                &machine(&format!("listen_to {ending} server 80")),
                &format!("fault = [{{ at = '1s', {fault} = 'server' }}]"),
            );
            place.run(&["run", "s.toml", "--no-page"]);
            let log = place.read("out/process/s/nodes.log");
            assert!(log.contains(&on_linux), "{fault}: {on_linux} on Linux, and:\n{log}");
        }
    }
}

/// Its test fails because the `kill` has reset its connection.
#[test]
fn a_tape_of_version_2_replays_under_the_rule_of_its_time() {
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/stored/tape-2");
    let [scenario, tape] = ["s.toml", "tape.jsonl"].map(|name| format!("{stored}/{name}"));
    says(&Place::new().run(&["run", &scenario, "--tape", &tape, "--no-files"]).exits(VIOLATED), "ConnectionResetError");
}

/// Runs a program that needs much of a resource, in a shell that has prepared a shortage.
fn assert_is_not_blamed(shell: &[&str], shortage: &str, resource: &str) {
    let command = machine(&format!("use {resource}"));
    for place in [node(&command), application("", &command, "")] {
        let script = format!("mkdir tmp && {shortage} && TMPDIR=$PWD/tmp exec $0 run s.toml --no-files");
        let mut limited = Command::new(shell[0]);
        limited.args(&shell[1..]).args(["-c", &script, env!("CARGO_BIN_EXE_faultlab")]).current_dir(place.path(""));
        says(&Ran::from(limited.output().unwrap()).exits(UNKNOWN), "the real machine");
    }
}

#[test]
#[ignore = "needs Python 3"]
fn a_limit_of_the_real_machine_is_not_a_violation() {
    for resource in ["descriptors", "pipes", "duplicates"] {
        assert_is_not_blamed(&["sh"], "ulimit -n 200", resource);
    }
    assert_is_not_blamed(&["sh"], "ulimit -v 2500000", "memory");
    assert_is_not_blamed(&["sh"], "ulimit -f 1000", "write");
    // This limit counts all threads of the user, and does not hold for root.
    if std::fs::metadata("/proc/self").unwrap().uid() != 0 {
        assert_is_not_blamed(&["bash"], "ulimit -u $(($(ps -Lu $UID | wc -l) + 500))", "threads");
    }
}

#[test]
#[ignore = "needs Python 3 and user namespaces"]
fn a_full_real_disk_is_not_a_violation() {
    if !Command::new("unshare").args(["-Urm", "true"]).status().is_ok_and(|status| status.success()) {
        return println!("this system has no user namespaces");
    }
    for resource in ["write", "map"] {
        assert_is_not_blamed(&["unshare", "-Urm", "sh"], "mount -t tmpfs -o size=2m none tmp", resource);
    }
}

#[test]
fn a_folder_that_a_program_has_sealed_is_removed() {
    let seal = "command = 'for at in . /run /tmp; do mkdir -p $at/a/b; chmod 0 $at/a; done; sleep 100'";
    let place = application(seal, "sleep 2", "fault = [{ at = '1s', for = '100ms', crash = 'server', wipe = true }]");
    place.write("tmp/kept", "");
    let ran = place.command(&["run", "s.toml", "--no-files"]).env("TMPDIR", place.path("tmp")).output().unwrap();
    assert!(!Ran::from(ran).err.contains("stopped"));
    let is_gone = |_| {
        std::thread::sleep(std::time::Duration::from_millis(10));
        place.path("tmp").read_dir().unwrap().count() == 1
    };
    assert!((0..1_000).any(is_gone));
}
