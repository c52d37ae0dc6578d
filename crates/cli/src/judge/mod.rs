//! `faultlab judge`: judge recorded histories from anywhere.

pub(super) mod bytes;
mod etcd;
pub(super) mod inputs;
pub(super) mod print;
mod report;
mod run_folder;

use super::files::{self, Place};
use super::output::{self, Failure, Report as _};
use super::{Context, Exit, Result};
use faultlab_history::history::{BadHistory, Datum, Format};
use faultlab_history::judgement::{Assessment, Consistency, Keys, MODELS, Request, Subject};
use faultlab_history::transactions::{Level, Visibility};
use faultlab_ops::Control;
use faultlab_ops::judge::{Options, Ruling, judge};
use faultlab_render::charts;
use print::Row;
use report::Report;
use std::path::{Path, PathBuf};

/// Judge recorded histories: linearizable or not, serializable or not, and why not
///
/// FILE is a history, or the folder of a Jepsen run, such as store/latest. These are read: Jepsen's history.edn, history.txt
/// and jepsen.log; the same events as JSON, in one array or one a line; and the history.jsonl of a Faultlab run. The folder of one
/// of etcd's robustness tests is read with all its clients. A file may be packed with gzip or zstd. It may have up to 256 MiB of text, some 2.5 million events; a larger one is refused.
///
/// The history is held against a model. The verdict is `pass`, `violation`, or `unknown` if the search reached its limits or no
/// operation succeeded; `unknown` is never a pass. Histories of transactions (`list-append`, `rw-register`) are searched for
/// anomalies, which rule out isolation levels.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// Histories, or folders of runs
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// What the history is a history of; not needed if a file of the run says so, or if only one model fits
    #[arg(long, short, value_name = "M", value_parser = models())]
    model: Option<String>,

    /// The notation of the file, if it is not to be detected
    #[arg(long, short, value_name = "F", value_parser = names(&Format::ALL))]
    format: Option<String>,

    /// What it is held against; `linearizable` if nothing is said
    #[arg(long, short, value_name = "C", value_parser = names(&Consistency::ALL))]
    consistency: Option<String>,

    /// The isolation level that transactions are held against; without it, the one that the run names, or `strict-serializable`
    #[arg(long, short, value_name = "LEVEL", value_parser = levels(), hide_possible_values = true, long_help = isolation_help())]
    isolation: Option<String>,

    /// The first value of the object, or of each of its keys, such as `0`, `"a"` or `[1 2]`
    #[arg(long, value_name = "VALUE", value_parser = value, allow_hyphen_values = true)]
    initial: Option<Datum>,

    /// Whether each value is a pair of a key and a value, as Jepsen's `independent` writes them; detected if nothing is said
    #[arg(long, value_name = "HOW", value_parser = names(&Keys::ALL))]
    keys: Option<String>,

    /// How many steps a search may take before it ends in `unknown`
    #[arg(long, value_name = "N")]
    budget: Option<u64>,

    /// Print JSON, one line a file
    #[arg(long)]
    json: bool,

    /// Draw the (first) violation as SVG
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,

    /// Write a page that shows the history on a timeline; of several histories the first one in violation
    #[arg(long, value_name = "FILE.html")]
    report: Option<PathBuf>,
}

impl Arguments {
    fn options(&self) -> Options {
        let mut options = Options::default();
        options.model.clone_from(&self.model);
        options.format = self.format.as_deref().and_then(|name| named(&Format::ALL, name));
        options.consistency = self.consistency.as_deref().and_then(|name| named(&Consistency::ALL, name));
        options.isolation.clone_from(&self.isolation);
        options.initial.clone_from(&self.initial);
        options.keys = self.keys.as_deref().and_then(|name| named(&Keys::ALL, name)).unwrap_or_default();
        options.budget = self.budget;
        options.keeps_history = self.report.is_some();
        options
    }
}

fn models() -> clap::builder::PossibleValuesParser {
    let value = |subject: &Subject| {
        let help = format!("{}; {}", subject.about, subject.example);
        clap::builder::PossibleValue::new(subject.name).aliases(subject.aliases.iter().copied()).help(help)
    };
    MODELS.iter().map(value).collect::<Vec<_>>().into()
}

fn names<T>(all: &[(&'static str, T)]) -> clap::builder::PossibleValuesParser {
    all.iter().map(|(name, _)| *name).collect::<Vec<_>>().into()
}

fn levels() -> clap::builder::PossibleValuesParser {
    Request::levels().collect::<Vec<_>>().into()
}

fn isolation_help() -> String {
    let isolation: Vec<&str> = Level::ALL.iter().map(|level| level.name()).collect();
    let visibility: Vec<&str> = Visibility::ALL.iter().map(|level| level.name()).collect();
    format!(
        "The isolation level that transactions are held against; without it, the one that the run names, or \
         `strict-serializable`\n\n\
         From weak to strong: {}\n\n\
         Above read-committed, and without a ban on lost updates: {}",
        isolation.join(", "),
        visibility.join(", ")
    )
}

pub(super) fn value(text: &str) -> std::result::Result<Datum, String> {
    text.parse().map_err(|mistake: BadHistory| mistake.message)
}

pub(super) fn named<T: Copy>(all: &[(&'static str, T)], name: &str) -> Option<T> {
    all.iter().find(|(other, _)| *other == name).map(|(_, value)| *value)
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> Result {
    keep_inputs(cx, arguments)?;
    let mut rows = Vec::new();
    let mut drawn = false;
    let mut report = arguments.report.as_deref().map(Report::new);
    for path in &arguments.files {
        let ruling = inputs::read(path).and_then(|input| judge(input, &arguments.options(), &mut Control::default()));
        let mut outcome = ruling.map_err(|failure| inputs::with_advice(failure).report());
        if let Ok(Ruling { assessment, request, .. }) = &outcome {
            match arguments.json {
                true => output::data(&print::json(path, assessment, request))?,
                false => output::result(&print::summary(path, assessment))?,
            }
            drawn |= !drawn && draw(cx, assessment, arguments)?;
        }
        if let (Some(report), Ok(Ruling { assessment, request, .. })) = (&mut report, &mut outcome) {
            report.consider(path, assessment, request);
        }
        rows.push(Row { path, outcome: outcome.map(|ruling| ruling.assessment.judged) });
    }
    if rows.len() > 1 && !arguments.json {
        output::result(&print::table(&rows))?;
    }
    if let (Some(path), false) = (&arguments.svg, drawn) {
        output::note(&format!("There is no violation to draw, so {} was not written", path.display()));
    }
    if let Some(report) = report {
        report.write(cx)?;
    }
    Ok(exit(&rows))
}

/// Refuses results that would replace a history, or each other. Of a folder the history in it counts.
fn keep_inputs(cx: &Context, arguments: &Arguments) -> Result<()> {
    let found = arguments.files.iter().filter_map(|path| inputs::find(path).ok());
    let clients = arguments.files.iter().flat_map(|path| etcd::clients(path));
    let histories: Vec<PathBuf> = arguments.files.iter().cloned().chain(found).chain(clients).collect();
    for place in [&arguments.svg, &arguments.report].into_iter().flatten() {
        files::keep_inputs(place, &histories)?;
        files::check_file(cx, place)?;
    }
    if arguments.svg.is_some() && arguments.svg == arguments.report {
        return Err(Failure::input("--svg and --report name the same file", "choose another name for one of them"));
    }
    Ok(())
}

fn exit(rows: &[Row]) -> Exit {
    let exit = |row: &Row| match &row.outcome {
        Ok(judged) => judged.judgement.verdict.into(),
        Err(exit) => *exit,
    };
    rows.iter().map(exit).max().unwrap_or(Exit::Passed)
}

fn draw(cx: &Context, assessment: &Assessment, arguments: &Arguments) -> Result<bool> {
    let (Some(path), Some(picture)) = (&arguments.svg, &assessment.judged.judgement.picture) else { return Ok(false) };
    let chart = charts::draw_violation_during(picture, &assessment.nemesis, charts::Format::Svg)
        .map_err(|error| Failure::input(format!("the picture cannot be drawn: {error}"), "leave out --svg"))?;
    write(cx, path, &chart.bytes)?;
    Ok(true)
}

/// Writes a file whole or not at all.
fn write(cx: &Context, path: &Path, bytes: &[u8]) -> Result<()> {
    files::write_at(cx, path, Place::Named, bytes)?;
    output::wrote(path);
    Ok(())
}
