//! `faultlab diff`: where two runs part.

use super::Exit;
use super::output::{self, BAD, BOLD, DIM, DOUBTFUL, Failure, GOOD, styled};
use faultlab_report::diff::{Difference, diff};
use faultlab_report::jsonl;
use serde::Serialize;
use serde_json::Value;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};

/// Compare two traces and show the first event that differs
///
/// The exit code is 0 if the runs are the same, 1 if they differ, and 4 if they agree as far as a limit let them be recorded.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The first trace, or the folder of a run
    #[arg(value_name = "A")]
    left: PathBuf,

    /// The second trace, or the folder of a run
    #[arg(value_name = "B")]
    right: PathBuf,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub(super) fn run(arguments: &Arguments) -> super::Result {
    let found = compare(&arguments.left, &arguments.right)?;
    match arguments.json {
        true => output::data(&json(&found))?,
        false => output::result(&describe(&found))?,
    }
    Ok(match found.first {
        Some(_) => Exit::Violated,
        None if found.is_cut => Exit::Unknown,
        None => Exit::Passed,
    })
}

/// Compares two traces on disk.
pub(super) fn compare(left: &Path, right: &Path) -> super::Result<Difference> {
    let unreadable = |error: io::Error| {
        Failure::input(format!("a trace cannot be read: {error}"), "it must be text, one record a line")
    };
    let (left, right) = (open(left)?, open(right)?);
    let mut found = diff(left.1, right.1).map_err(unreadable)?;
    found.is_cut |= found.is_none() && (was_stopped(&left.0) || was_stopped(&right.0));
    Ok(found)
}

/// Whether the run of a trace reached its limit of events. Only the summary beside it says so.
fn was_stopped(trace: &Path) -> bool {
    summary(trace).is_some_and(|summary| summary["end"] == "event-limit")
}

/// The `summary.json` beside a trace.
pub(super) fn summary(trace: &Path) -> Option<Value> {
    serde_json::from_slice(&std::fs::read(trace.with_file_name("summary.json")).ok()?).ok()
}

/// Opens a trace, or that of the folder which a run left; says where it lies.
pub(super) fn open(path: &Path) -> super::Result<(PathBuf, impl BufRead + use<>)> {
    let path = if path.is_dir() { path.join("trace.jsonl") } else { path.to_path_buf() };
    let help = "name a trace.jsonl, or the folder that `faultlab run` left";
    let fail = |what: String| Failure::input(format!("{}: {what}", path.display()), help);
    let file = File::open(&path).map_err(|error| fail(super::files::said(&error)))?;
    match jsonl::recognised(BufReader::new(file)) {
        Ok(Some(trace)) => Ok((path, trace)),
        Err(error) if error.kind() != io::ErrorKind::InvalidData => Err(fail(super::files::said(&error))),
        _ => Err(fail("this is not a faultlab trace".into())),
    }
}

/// The difference as a person reads it.
pub(super) fn describe(found: &Difference) -> String {
    let mut out = String::new();
    if let Some((left, right)) = &found.headers {
        let _ = writeln!(out, "{}\n  A {left}\n  B {right}", styled(BOLD, "The headers of the traces differ"));
    }
    if found.is_cut {
        let cure = "raise `trace` or `events` in [limits] to compare the rest";
        let _ = writeln!(out, "{}: the first {} records agree; {cure}", styled(DOUBTFUL, "UNKNOWN"), found.common);
        return out;
    }
    let Some((left, right)) = &found.first else {
        let _ = writeln!(out, "{}: all {} records agree", styled(GOOD, "SAME"), found.common);
        return out;
    };
    let _ = writeln!(out, "{}: after {} records in common", styled(BAD, "DIFFERENT"), found.common);
    for record in &found.before {
        let _ = writeln!(out, "    {}", styled(DIM, record));
    }
    for (side, record) in [("A", left), ("B", right)] {
        let _ = writeln!(out, "  {} {}", styled(BOLD, side), record.as_deref().unwrap_or("the trace ends here"));
    }
    out
}

#[derive(Serialize)]
struct Json {
    same: bool,
    cut: bool,
    common: u64,
    headers_differ: bool,
    first: Option<Records>,
}

/// The first records that differ. A trace that has ended has none.
#[derive(Serialize)]
struct Records {
    a: Option<Value>,
    b: Option<Value>,
}

fn json(found: &Difference) -> String {
    let record = |text: &Option<String>| serde_json::from_str(text.as_ref()?).ok();
    crate::json::line(&Json {
        same: found.is_none() && !found.is_cut,
        cut: found.is_cut,
        common: found.common,
        headers_differ: found.headers.is_some(),
        first: found.first.as_ref().map(|(left, right)| Records { a: record(left), b: record(right) }),
    })
}
