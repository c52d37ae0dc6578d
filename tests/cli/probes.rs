//! Linux is the oracle: small probes run directly and under the tracer, and must print the same.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::programs::{FIXTURES, PYTHON};
use super::support::code::PASSED;
use super::support::{Place, Ran};
use std::collections::BTreeMap;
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
    let ran = place.run(&["run", "s.toml", "--no-page", "--verify"]).exits(PASSED);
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
