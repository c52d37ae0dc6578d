//! `faultlab run --verify`: the same run once more, in a fresh process.
//!
//! A second run in the same process would share its memory layout, its environment and whatever it keeps in statics. The
//! fresh process gets another environment and, thanks to the operating system, other addresses; what still agrees does so
//! because it was computed and not met by chance.

use super::output::{self, Failure, GOOD, styled};
use super::{Context, Exit, diff, files};
use faultlab_programs::Scenario;
use faultlab_scenario::{Class, Orders};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Runs the scenario again in a fresh process and compares its trace and its digest with those in `folder`.
pub(super) fn verify(cx: &Context, scenario: &Path, seed: u64, drawn: (Class, Orders), folder: &Path) -> super::Result {
    let again = faultlab_ptrace::Folder::new().map_err(|trouble| failed(&trouble.to_string()))?;
    let trace = run_again(cx, scenario, seed, drawn, &again.path().join("out"))?;
    let first = folder.join("trace.jsonl");
    let found = diff::compare(&first, &trace)?;
    // A trace ends at its limit, but the digest covers the whole run.
    let digest = |trace| diff::summary(trace).map(|summary| summary["digest"].to_string());
    let (a, b) = digest(&first).zip(digest(&trace)).ok_or_else(|| failed("its summary.json cannot be read"))?;
    if found.is_none() && a == b {
        let text = format!("Verified: a fresh process made the same {} records and the same digest", found.common);
        output::note(&styled(GOOD, &text));
        return Ok(Exit::Passed);
    }
    let cause = match Scenario::of(&*files::load(cx, scenario)?) {
        Some(_) => {
            "the program uses something that is not simulated, such as the inode of a file, or a file outside its folder"
        }
        None => "this is a fault of faultlab or of the pattern",
    };
    output::note(&format!("The run is not deterministic; {cause}. A is the first run, B the second."));
    if found.is_none() {
        output::note(&format!("The digests differ after the {} records of the trace: A {a}, B {b}", found.common));
        output::note("Raise `trace` in [limits] to see where the runs part.");
    } else {
        output::note(diff::describe(&found).trim_end());
    }
    Ok(Exit::OurFault)
}

fn failed(what: &str) -> Failure {
    Failure::input(format!("the run cannot be repeated: {what}"), "run without --verify")
}

/// The trace of a second run, in a process of its own.
fn run_again(
    cx: &Context,
    scenario: &Path,
    seed: u64,
    (class, orders): (Class, Orders),
    out: &Path,
) -> super::Result<PathBuf> {
    let program = std::env::current_exe().map_err(|error| failed(&error.to_string()))?;
    let mut command = Command::new(program);
    command
        .arg("run")
        .arg(scenario)
        .args([
            "--quiet",
            // The first run had the consent.
            "--yes",
            "--seed",
            &seed.to_string(),
            "--class",
            class.word(),
            "--order",
            &orders.to_string(),
            "--out",
        ])
        .arg(out)
        .args(cx.changes.iter().map(|change| format!("--set={change}")))
        .env("FAULTLAB_VERIFY", "another environment")
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    let output = cx.interrupt.run(&mut command).map_err(|error| failed(&error.to_string()))?;
    let find = |folder: &Path| std::fs::read_dir(folder).ok()?.next()?.ok().map(|entry| entry.path());
    let trace = find(out).map(|pattern| pattern.join(files::results_of(cx, scenario)).join("trace.jsonl"));
    trace.ok_or_else(|| failed(&String::from_utf8_lossy(&output.stderr)))
}
