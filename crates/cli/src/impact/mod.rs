//! `faultlab impact`: every single failure of an architecture, ranked by what it costs.
//!
//! `report` makes documents of the `words`. Each row of the ranking is written as a scenario too.

pub(super) mod report;
pub(super) mod words;

use super::files::{self, Batch};
use super::layout::{Block, Document, wrapped};
use super::{Context, Result, explorer, json, numbers, output, progress, text};
use faultlab_check::Verdict;
use faultlab_core::engine::{Share, Span};
use faultlab_ops::api::results;
use faultlab_ops::impact::{self, Ranking};
use std::path::{Path, PathBuf};

/// Try every single failure of an architecture, and rank the failures
///
/// Each service, instance, machine and zone of a `services` scenario is slowed, made to return errors, crashed and cut off in turn. The
/// command ranks them by whether the system recovers and by the requests that fail or are late, and names the single points of failure.
/// It also tries a rollout of each service and a peak of load. For the worst ones it tries the usual cures. The faults of the file itself
/// are left out.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// A scenario of the pattern `services`
    file: PathBuf,

    /// Print what has become worse since this older version of the scenario, and exit with 1 if anything has
    #[arg(long, value_name = "OLD", conflicts_with = "cures")]
    against: Option<PathBuf>,

    /// How long each fault lasts [default: 10s, or longer if answers are slow]
    #[arg(long = "for", value_name = "TIME")]
    lasts: Option<Span>,

    /// How many times slower a slow instance works
    #[arg(long, value_name = "FACTOR", default_value_t = 20, value_parser = clap::value_parser!(u32).range(2..=1000))]
    slow: u32,

    /// How many times the usual load a peak has
    #[arg(long, value_name = "FACTOR", default_value_t = 2, value_parser = clap::value_parser!(u32).range(2..=100))]
    peak: u32,

    /// Try every instance of a service, and not only the first
    #[arg(long)]
    every_instance: bool,

    /// For how many of the worst instances and zones cures are tried. A third as many whole services and rollouts are tried too
    #[arg(long, value_name = "N", default_value_t = 3)]
    cures: usize,

    /// Exit with 1 if the failure of one instance or zone loses more than this share of the requests, or if the system does not recover
    /// from it
    #[arg(long, value_name = "SHARE")]
    tolerate: Option<Share>,

    /// Print every row, the rollouts and peaks, the lines of each cure, and all notes
    #[arg(long, short, conflicts_with = "json")]
    verbose: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,

    /// Print Markdown, as for a comment on a pull request
    #[arg(long, conflicts_with = "json")]
    markdown: bool,

    /// Folder for the page and the scenarios: DIR/services/NAME/impact/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Write no files
    #[arg(long, conflicts_with_all = ["out", "open"])]
    no_files: bool,

    /// Open the page in a browser
    #[arg(long)]
    open: bool,

    /// How many threads [default: all cores]
    #[arg(long, short, value_parser = numbers::jobs)]
    jobs: Option<u32>,
}

const PAGE: &str = "index.html";

pub(super) fn run(cx: &Context, arguments: &Arguments) -> Result {
    let loaded = files::open(cx, &arguments.file)?;
    let mut options = impact::Options::default();
    options.lasts = arguments.lasts;
    options.slow = arguments.slow;
    options.peak = arguments.peak;
    options.every_instance = arguments.every_instance;
    options.cures = arguments.cures;
    let folder =
        arguments.out.join(loaded.pattern().name()).join(files::results_of(cx, &arguments.file)).join("impact");
    files::check_results(cx, &folder, |_| !arguments.no_files)?;
    let folder = (!arguments.no_files).then_some(&*folder);
    let Arguments { verbose, json: is_json, markdown: is_markdown, .. } = *arguments;
    let (ranking, verdict, text) = match &arguments.against {
        Some(old) => {
            let comparison = impact::compare(
                &loaded,
                &files::open(cx, old)?,
                &options,
                &mut progress::counting_runs(arguments.jobs),
            )?;
            let text = match (is_json, is_markdown) {
                (true, _) => json::line(&json::value(results::impact::Comparison::of(&comparison, folder))),
                (_, true) => report::comment(&comparison, verbose).markdown(),
                _ => report::comparison(&comparison, verbose),
            };
            let verdict = comparison.verdict();
            (comparison.ranking, verdict, text)
        }
        None => {
            let ranking = impact::impact(&loaded, &options, &mut progress::counting_runs(arguments.jobs))?;
            let text = match (is_json, is_markdown) {
                (true, _) => json::line(&json::value(results::impact::Ranking::of(&ranking, folder))),
                (_, true) => report::markdown(&ranking, verbose),
                _ => report::text(cx, &ranking, folder, verbose),
            };
            let verdict = if ranking.is_complete() { Verdict::Pass } else { Verdict::Unknown };
            (Some(ranking), verdict, text)
        }
    };
    let written = ranking.as_ref().zip(folder);
    written.map(|(ranking, folder)| write(cx, folder, ranking)).transpose()?;
    let tolerance = ranking.as_ref().zip(arguments.tolerate).map(|(ranking, share)| report::tolerance(ranking, share));
    match &tolerance {
        _ if is_json => output::data(&text)?,
        Some((_, reason)) if is_markdown => {
            let tolerance = Document(vec![Block::Statement("Tolerance".into(), format!("{reason}."))]);
            output::data(&format!("{text}\n{}", tolerance.markdown()))?
        }
        None if is_markdown => output::data(&text)?,
        Some((verdict, reason)) => {
            output::result(&format!("{text}\n{} {}\n", text::verdict(*verdict), wrapped(reason, "     ")))?
        }
        None => output::result(&text)?,
    }
    if let Some((_, folder)) = written.filter(|_| arguments.open) {
        explorer::open(&folder.join(PAGE));
    }
    let verdicts = [verdict, tolerance.map_or(verdict, |(verdict, _)| verdict)];
    Ok([Verdict::Fail, Verdict::Unknown].into_iter().find(|bad| verdicts.contains(bad)).unwrap_or(verdict).into())
}

fn write(cx: &Context, folder: &Path, ranking: &Ranking) -> Result<()> {
    let mut batch = Batch::new(cx, folder)?;
    batch.put(PAGE, report::page(ranking))?;
    batch.put("impact.json", json::pretty(&json::value(results::impact::Ranking::of(ranking, Some(Path::new(""))))))?;
    for row in ranking.rows.iter().chain(&ranking.events) {
        batch.put(&row.target.file, ranking.scenario(row)?.text(&[]))?;
    }
    batch.finish()
}
