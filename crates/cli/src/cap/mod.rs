//! `faultlab cap`: the same clients and the same partition for several stores.
//!
//! The experiment is in `faultlab_ops::api::cap`. Here `table`, `picture` and `page` show it.

mod page;
mod picture;

mod table;

use super::explorer::{self, Ready};
use super::files::Batch;
use super::output::{self, Failure};
use super::{Context, Exit, Result};
use faultlab_check::Verdict;
use faultlab_core::engine::Span;
use faultlab_ops::api::cap::{Experiment, OpOutcome, Run, STORES, Store, TRACED};
use std::path::{Path, PathBuf};

/// Compare what stores give up in a network partition
///
/// The same clients send the same reads and writes to Raft, two quorum stores, a CRDT, a sharded store and a primary with failover. Each
/// store has servers at several sites, and a partition cuts off the first sites with their clients. The command prints what each store
/// refused, returned stale or lost, and its latency before the partition. It writes a page with a picture of every operation, and the
/// scenario of each store.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// How long the partition lasts
    #[arg(long, value_name = "TIME", default_value_t = Experiment::USUAL.partition, allow_hyphen_values = true)]
    partition: Span,

    /// Number of sites; they lie on a line, and each has two clients
    #[arg(long, value_name = "N", default_value_t = Experiment::USUAL.sites)]
    sites: u32,

    /// Number of sites that are cut off; the first has the leader [default: the largest minority]
    #[arg(long, value_name = "N")]
    minority: Option<u32>,

    /// How long a message takes from one site to the next
    #[arg(long, value_name = "TIME", default_value_t = Experiment::USUAL.latency, allow_hyphen_values = true)]
    latency: Span,

    /// How long a server must be silent until the stores give up on it
    #[arg(long, value_name = "TIME", default_value_t = Experiment::USUAL.detection, allow_hyphen_values = true)]
    detection: Span,

    /// The seed of all runs
    #[arg(long, value_name = "N", default_value_t = Experiment::USUAL.seed, value_parser = crate::run::seed, allow_negative_numbers = true)]
    seed: u64,

    /// Folder for the page and the scenarios: DIR/cap/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Write no files
    #[arg(long, conflicts_with_all = ["out", "open"])]
    no_files: bool,

    /// Open the page in a browser
    #[arg(long)]
    open: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

const PAGE: &str = "index.html";

pub(super) fn run(cx: &Context, arguments: &Arguments) -> Result {
    let Arguments { partition, sites, minority, latency, detection, seed, .. } = *arguments;
    let experiment = &Experiment { partition, sites, minority, latency, detection, seed };
    if let Some((message, help)) = experiment.problem() {
        return Err(Failure::input(message, help));
    }
    let requests = experiment.requests();
    let run = |store: &'static Store| {
        store.run(&cx.patterns, experiment, &requests).map_err(|error| Failure::Scenario(Box::new(error)))
    };
    let runs = STORES.iter().map(run).collect::<Result<Vec<_>>>()?;
    match arguments.json {
        true => output::data(&table::json(experiment, &runs))?,
        false => output::result(&table::text(experiment, &runs))?,
    }
    if !arguments.no_files {
        let folder = arguments.out.join("cap");
        write(cx, &folder, experiment, &runs)?;
        output::note(&format!("Wrote {}, and the scenario of each store beside it", folder.join(PAGE).display()));
        if arguments.open {
            explorer::open(&folder.join(PAGE));
        }
    }
    Ok(runs.iter().map(exit).max().unwrap_or(Exit::Passed))
}

/// Stale reads and lost writes are results. A run fails only if its store breaks what it promises.
fn exit(run: &Run) -> Exit {
    let (exit, what) = match run.report.verdict {
        Verdict::Pass if run.count(OpOutcome::Unverified) == 0 => return Exit::Passed,
        Verdict::Pass => (Exit::Unknown, "did not answer all final reads, so it may have lost more writes"),
        Verdict::Unknown => (Exit::Unknown, "was not judged to the end"),
        Verdict::Fail => (Exit::Violated, "violated one of its own properties"),
    };
    output::note(&format!("`{}` {what}; run its scenario for the details", run.store.name));
    exit
}

fn write(cx: &Context, folder: &Path, experiment: &Experiment, runs: &[Run]) -> Result<()> {
    let mut batch = Batch::new(cx, folder)?;
    let picture = picture::draw(experiment, runs);
    batch.put(PAGE, page::html(experiment, runs, &picture))?;
    batch.put("cap.svg", picture)?;
    for run in runs {
        batch.put(&format!("{}.toml", run.store.name), &run.text)?;
        if let Some(ready) = Ready::new(cx, &*run.scenario, &TRACED, &run.report, None, || None) {
            batch.put(&format!("{}.html", run.store.name), ready.page())?;
        }
    }
    batch.finish()
}
