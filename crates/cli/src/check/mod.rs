//! `faultlab check`: every order of events within bounds.

mod json;
mod report;

use super::files::{self, Batch, Place};
use super::numbers::{self, thousands};
use super::{Context, output, progress};
use faultlab_check::Verdict;
use faultlab_check::exhaustive::{Options, Progress, Strategy};
use faultlab_core::engine::{Bytes, Span};
use faultlab_scenario::Counterexample;
use report::Checked;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const COUNTEREXAMPLE: &str = "counterexample.toml";

/// Try every order of events within bounds, and report the shortest run that breaks a property
///
/// The `[check]` table of the scenario bounds operations, timers, crashes and messages. Within these bounds the search tries every
/// order of deliveries, every loss, every timer, a crash before every sync, and every random choice. It does not use the faults and
/// latencies of the file. A violation is written as a scenario that `faultlab run` replays. If the search stops before it has visited
/// all states, the verdict is unknown. Without `[check]`, the bounds rise step by step until the time is over.
/// Ctrl-C reports what was covered so far.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// Maximum number of steps in a run
    #[arg(long, value_name = "STEPS", value_parser = clap::value_parser!(u32).range(1..))]
    depth: Option<u32>,

    /// Stop after this time, such as 30s or 2h [default: 10m, or 1m without a `[check]` table]
    #[arg(long, value_name = "TIME")]
    time: Option<Span>,

    /// Stop when the search uses about this much memory, such as 500MB
    #[arg(long, value_name = "SIZE", default_value = "4GB")]
    memory: Bytes,

    /// Search depth-first: it needs less memory and reaches long runs early
    #[arg(long)]
    depth_first: bool,

    /// Check only this property; may be repeated
    #[arg(long, value_name = "NAME")]
    property: Vec<String>,

    /// Use neither symmetry nor partial-order reduction
    #[arg(long)]
    no_reduction: bool,

    /// Number of threads; the result does not depend on it [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = numbers::jobs)]
    jobs: Option<u32>,

    /// Folder for a counterexample: DIR/<pattern>/<scenario>/check/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Write no files
    #[arg(long, conflicts_with = "out")]
    no_files: bool,

    /// Print the result as JSON
    #[arg(long)]
    json: bool,

    /// Name every property, and print the speed
    #[arg(long, short, conflicts_with = "json")]
    verbose: bool,
}

impl Arguments {
    fn options(&self) -> Options {
        let mut options = Options::default();
        options.strategy = if self.depth_first { Strategy::DepthFirst } else { Strategy::BreadthFirst };
        options.depth = self.depth;
        options.jobs = progress::threads(self.jobs);
        options.reduce = !self.no_reduction;
        options.only = self.property.clone();
        options.raise_bounds = true;
        options
    }

    /// What stops the search now.
    fn limit(&self, cx: &Context, progress: &Progress, took: Duration, time: Span) -> Option<&'static str> {
        if cx.interrupt.asked() {
            Some("Ctrl-C")
        } else if took >= Duration::from_nanos(time.as_nanos()) {
            Some("--time")
        } else {
            (resident().unwrap_or(progress.bytes) >= self.memory.count()).then_some("--memory")
        }
    }
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let path = &arguments.file;
    let loaded = files::open(cx, path)?;
    let scenario = loaded.scenario();
    let folder = arguments.out.join(scenario.pattern()).join(files::results_of(cx, path)).join("check");
    if !arguments.no_files {
        // A long search must not end with no place for its result.
        files::keep_inputs(&folder.join(COUNTEREXAMPLE), &[path])?;
        files::check_results(cx, &folder, |_| true)?;
        Batch::new(cx, &folder)?;
    }
    let bar = progress::spinner();
    let begun = Instant::now();
    let mut limit = None;
    // Rising bounds use up whatever time they get.
    let time = arguments.time.unwrap_or(Span::from_secs(if scenario.has_check_table() { 600 } else { 60 }));
    cx.interrupt.listen();
    let follow = |progress: faultlab_ops::Progress<'_>| {
        if let faultlab_ops::Progress::Checking(progress) = progress {
            bar.set_message(line(progress, begun.elapsed()));
            limit = arguments.limit(cx, progress, begun.elapsed(), time);
        }
        progress::stop_if(limit.is_some())
    };
    let report = faultlab_ops::check(
        &loaded,
        &arguments.options(),
        &mut progress::control(arguments.jobs).with_progress(follow),
    );
    let took = begun.elapsed();
    bar.finish_and_clear();
    let mut report = report?;
    // Rising bounds end at a limit by design, but nobody has chosen the moment of a signal as one.
    if cx.interrupt.asked() && report.verdict == Verdict::Pass {
        report.verdict = Verdict::Unknown;
    }
    let written =
        report.counterexample.as_ref().filter(|_| !arguments.no_files).map(|found| write(cx, found, path, &folder));
    let files = written.as_ref().and_then(|written| written.as_ref().ok());
    let checked = Checked { cx, path, scenario, report: &report, limit, files };
    match arguments.json {
        true => output::data(&checked.json())?,
        false => output::result(&checked.text(arguments.verbose))?,
    }
    if arguments.verbose {
        output::note(&format!("{:.2} s: {}", took.as_secs_f64(), line(&report.explored.progress, took)));
    }
    // What was found is printed even if there is no room to write it down.
    written.transpose()?;
    Ok(report.verdict.into())
}

/// How far the search has come.
fn line(progress: &Progress, took: Duration) -> String {
    let rate = thousands((progress.states as f64 / took.as_secs_f64().max(1e-6)) as u64);
    let (states, open) = (thousands(progress.states), thousands(progress.open));
    format!("{states} states, {open} to continue, depth {}, {rate} states a second", progress.depth)
}

/// The memory of this process, where the system tells it.
pub(super) fn resident() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let size = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    size.trim().strip_suffix(" kB")?.parse().ok().map(|kibibytes: u64| kibibytes << 10)
}

/// Writes the scenario and all that a run of it leaves. Returns its place, and the address of its page.
fn write(cx: &Context, found: &Counterexample, path: &Path, folder: &Path) -> super::Result<(PathBuf, String)> {
    let place = folder.join(COUNTEREXAMPLE);
    let text = found.document.text(&[format!("Found by a check of {}:", path.display()), found.to_string()]);
    files::write_at(cx, &place, Place::Results, &text)?;
    let scenario = faultlab_scenario::load(&cx.patterns, &place.display().to_string(), &text);
    let page = super::run::record(cx, &*scenario?, &place, folder)?;
    Ok((place, page))
}
