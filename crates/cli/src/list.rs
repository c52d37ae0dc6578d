//! `faultlab list`: the patterns, and the scenarios below a folder.

use super::layout::wrapped;
use super::output::{self, BOLD, DIM, Report as _, styled};
use super::{Context, Exit, files, numbers};
use faultlab_ops::Loaded;
use faultlab_scenario::AnyPattern;
use faultlab_scenario::Group;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

/// So many scenarios are listed without being asked for.
const FEW: usize = 5;

/// List the patterns, or the scenarios of a pattern or a folder
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// A pattern such as `raft`, or a folder with scenarios [default: count those below `scenarios`]
    #[arg(value_name = "PATH")]
    path: Option<PathBuf>,

    /// List the patterns and every scenario
    #[arg(long, conflicts_with = "path")]
    all: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(serde::Serialize)]
struct PatternRow {
    name: &'static str,
    group: &'static str,
    summary: &'static str,
}

#[derive(Clone, serde::Serialize)]
pub(super) struct ScenarioRow {
    pub(super) file: String,
    pub(super) pattern: &'static str,
    pub(super) title: String,
    pub(super) violates: Vec<String>,
    pub(super) faults: Vec<&'static str>,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let row = |&group: &Group| {
        let row = move |pattern: &&'static dyn AnyPattern| PatternRow {
            name: pattern.name(),
            group: group.name,
            summary: pattern.summary(),
        };
        group.patterns.iter().map(row)
    };
    let rows: Vec<_> = cx.groups.iter().flat_map(row).collect();
    let path = arguments.path.as_deref().unwrap_or(Path::new("scenarios"));
    // A pattern may have no scenarios here, and that is no mistake.
    let may_be_absent = path == Path::new("scenarios") || rows.iter().any(|row| path == Path::new(row.name));
    let (mut scenarios, broken) =
        match !may_be_absent || is_there(cx, path) || Path::new("scenarios").join(path).exists() {
            true => scenarios(cx, path)?,
            false => (Vec::new(), 0),
        };
    // The built-in folder `scenarios` leaves these out, since it also names what `run` can run.
    if arguments.path.is_none() && !path.exists() {
        scenarios.extend(with_programs(cx, |_| true));
    }
    match arguments.json {
        true => {
            let all = serde_json::json!({ "patterns": rows, "scenarios": scenarios });
            output::data(&crate::json::pretty(&all))?;
        }
        false => output::result(&text(cx, arguments, &rows, &scenarios))?,
    }
    Ok(if broken == 0 { Exit::Passed } else { Exit::BadInput })
}

/// The built-in scenarios that start programs, as far as their text is wanted.
pub(super) fn with_programs(cx: &Context, is_wanted: impl Fn(&str) -> bool) -> Vec<ScenarioRow> {
    let names = files::carried::below(cx, Path::new(files::carried::PROGRAMS));
    let wanted = names.iter().filter(|name| files::carried::text(cx, name).is_some_and(&is_wanted));
    wanted.flat_map(|name| scenarios(cx, name)).flat_map(|(rows, _)| rows).collect()
}

/// Whether there is a folder, on disk or in the program.
fn is_there(cx: &Context, path: &Path) -> bool {
    path.exists() || !files::carried::below(cx, path).is_empty()
}

/// The scenarios below a folder that can be read; none if there is no such folder.
pub(super) fn known(cx: &Context, path: &Path) -> Vec<ScenarioRow> {
    match is_there(cx, path) {
        true => scenarios(cx, path).map(|(rows, _)| rows).unwrap_or_default(),
        false => Vec::new(),
    }
}

/// The scenarios below a folder that can be read, and how many cannot; those are reported.
pub(super) fn scenarios(cx: &Context, path: &Path) -> super::Result<(Vec<ScenarioRow>, usize)> {
    let (mut rows, mut broken) = (Vec::new(), 0);
    for file in files::find(cx, &[path.to_path_buf()])? {
        match files::inspect(cx, &file).map(Loaded::into_scenario) {
            Ok(scenario) => rows.push(ScenarioRow {
                file: file.display().to_string(),
                pattern: scenario.pattern(),
                title: scenario.title().to_string(),
                violates: scenario.violates().to_vec(),
                faults: scenario.faults(),
            }),
            Err(failure) => {
                broken += 1;
                failure.report();
            }
        }
    }
    Ok((rows, broken))
}

/// A line for each pattern, with the number of its scenarios.
fn overview(rows: &[PatternRow], scenarios: &[ScenarioRow]) -> String {
    let mut out = format!("{}\n", styled(BOLD, "Pattern      Scenarios"));
    for row in rows {
        let count = scenarios.iter().filter(|scenario| scenario.pattern == row.name).count();
        let _ = writeln!(out, "  {:16} {count:>3}  {}", row.name, styled(DIM, &wrapped(row.summary, &" ".repeat(24))));
    }
    out
}

/// The same on one screen: two lines for each group.
fn by_group(cx: &Context, scenarios: &[ScenarioRow]) -> String {
    let mut out = format!("{}\n", styled(BOLD, "Patterns, each with the number of its scenarios"));
    for group in &cx.groups {
        let counted = |pattern: &&dyn AnyPattern| {
            let count = scenarios.iter().filter(|scenario| scenario.pattern == pattern.name()).count();
            format!("{} ({count})", pattern.name())
        };
        let patterns = Vec::from_iter(group.patterns.iter().map(counted)).join(", ");
        let about = styled(DIM, &format!("{}: {}", group.name, group.about));
        let _ = writeln!(out, "  {about}\n      {}", wrapped(&patterns, "      "));
    }
    out
}

fn listing(scenarios: &[ScenarioRow]) -> String {
    let mut out = format!("{}\n", styled(BOLD, "Scenarios"));
    if scenarios.is_empty() {
        let _ = writeln!(out, "  none here: name a folder, as in `faultlab list my/scenarios`");
    }
    for row in scenarios {
        let breaks = match row.violates.is_empty() {
            true => String::new(),
            false => format!(" (violates {})", numbers::first_of(&row.violates)),
        };
        let title = wrapped(&format!("{}{breaks}", row.title), "      ");
        let _ = writeln!(out, "  {}\n      {}", row.file, styled(DIM, &title));
    }
    out
}

/// The scenarios of a folder that was named. Otherwise the patterns, and the scenarios only if they are few or all were asked for.
fn text(cx: &Context, arguments: &Arguments, rows: &[PatternRow], scenarios: &[ScenarioRow]) -> String {
    let copy = "`faultlab show SCENARIO --out my.toml` copies a scenario, to change it.";
    let (body, more) = match (&arguments.path, arguments.all || scenarios.len() <= FEW) {
        (Some(_), _) => (listing(scenarios), copy),
        (None, true) => (format!("{}\n{}", overview(rows, scenarios), listing(scenarios)), copy),
        (None, false) => (
            by_group(cx, scenarios),
            "`faultlab list raft` lists the scenarios of one pattern, and `faultlab list --all` all of them.",
        ),
    };
    let explain = "`faultlab explain NAME` explains a pattern, a product or a symptom.";
    format!("{body}\n{}\n{}\n", styled(DIM, more), styled(DIM, explain))
}
