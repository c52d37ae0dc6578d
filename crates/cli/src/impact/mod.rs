//! `faultlab impact`: every single failure of an architecture, ranked by what it costs.
//!
//! `report` and `page` show the ranking. Each of its rows is written as a scenario too.

mod page;
pub(super) mod report;

use super::files::{self, Batch};
use super::{Exit, Result, explorer, json, numbers, output, progress};
use faultlab_api::results;
use faultlab_core::engine::{Share, Span};
use faultlab_ops::impact::{self, Ranking};
use std::io::Write as _;
use std::path::{Path, PathBuf};

/// Try every single failure of an architecture, and rank the failures
///
/// Each service, instance and zone of a `services` scenario is slowed, made to return errors, crashed and cut off in turn. The command
/// ranks them by whether the system recovers and by the requests that are lost, and names the single points of failure. For the worst
/// ones it tries the usual cures. The faults and expectations of the file itself are left out.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// A scenario of the pattern `services`
    file: PathBuf,

    /// How long each fault lasts [default: 10s, or as long as 200 requests take]
    #[arg(long = "for", value_name = "TIME")]
    lasts: Option<Span>,

    /// How many times slower a slow instance works
    #[arg(long, value_name = "FACTOR", default_value_t = 20, value_parser = clap::value_parser!(u32).range(2..=1000))]
    slow: u32,

    /// Try every instance of a service, and not only the first
    #[arg(long)]
    every_instance: bool,

    /// For how many of the worst instances and zones cures are tried. A third as many whole services are tried too
    #[arg(long, value_name = "N", default_value_t = 3)]
    cures: usize,

    /// Exit with 1 if the failure of one instance or zone loses more than this share of the requests, or if the system does not recover
    /// from it
    #[arg(long, value_name = "SHARE")]
    tolerate: Option<Share>,

    /// Print every row, and not only the worst
    #[arg(long, short, conflicts_with = "json")]
    verbose: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,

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

pub(super) fn run(arguments: &Arguments) -> Result {
    let loaded = files::open(&arguments.file)?;
    let mut options = impact::Options::default();
    options.lasts = arguments.lasts;
    options.slow = arguments.slow;
    options.every_instance = arguments.every_instance;
    options.cures = arguments.cures;
    let ranking = impact::impact(&loaded, &options, &mut progress::counting_runs(arguments.jobs))?;
    let folder = arguments.out.join(loaded.pattern().name()).join(files::results_of(&arguments.file)).join("impact");
    let folder = (!arguments.no_files).then_some(folder);
    if let Some(folder) = &folder {
        write(folder, &ranking)?;
    }
    if arguments.json {
        output::data(&json::line(&results::impact::json(&ranking, folder.as_deref())))?;
    } else {
        let verdict = arguments.tolerate.map(|tolerated| report::verdict(&ranking, tolerated)).unwrap_or_default();
        output::result(&(report::text(&ranking, folder.as_deref(), arguments.verbose) + &verdict))?;
    }
    if let Some(folder) = folder.filter(|_| arguments.open) {
        explorer::open(&folder.join(PAGE));
    }
    Ok(match arguments.tolerate {
        Some(tolerated) => ranking.verdict(tolerated).into(),
        None if ranking.is_complete() => Exit::Passed,
        None => Exit::Unknown,
    })
}

fn write(folder: &Path, ranking: &Ranking) -> Result<()> {
    let mut batch = Batch::new(folder)?;
    let mut add = |name: &str, text: &str| batch.add(name, |file| file.write_all(text.as_bytes()));
    add(PAGE, &page::html(ranking))?;
    add("impact.json", &json::pretty(&results::impact::json(ranking, Some(Path::new("")))))?;
    for row in &ranking.rows {
        add(&row.target.file, &ranking.scenario(row)?.text(&[]))?;
    }
    batch.finish()
}
