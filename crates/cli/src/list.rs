//! `faultlab list`: the patterns, and the scenarios below a folder.

use super::output::{self, BOLD, DIM, styled};
use super::{Exit, catalogue, files, numbers};
use faultlab_scenario::AnyPattern;
use faultlab_scenario::Group;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

/// List the patterns, and the scenarios below a folder
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The folder with the scenarios
    #[arg(value_name = "PATH", default_value = "scenarios")]
    path: PathBuf,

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

#[derive(serde::Serialize)]
pub(super) struct ScenarioRow {
    pub(super) file: String,
    pub(super) pattern: &'static str,
    pub(super) title: String,
    pub(super) violates: Vec<String>,
    pub(super) faults: Vec<&'static str>,
}

pub(super) fn run(arguments: &Arguments) -> super::Result {
    let row = |group: &'static Group| {
        let row = |pattern: &&'static dyn AnyPattern| PatternRow {
            name: pattern.name(),
            group: group.name,
            summary: pattern.summary(),
        };
        group.patterns.iter().map(row)
    };
    let rows: Vec<_> = catalogue::groups().iter().flat_map(row).collect();
    let (scenarios, broken) = match is_there(&arguments.path) || arguments.path != Path::new("scenarios") {
        true => scenarios(&arguments.path)?,
        false => (Vec::new(), 0),
    };
    match arguments.json {
        true => {
            let all = serde_json::json!({ "patterns": rows, "scenarios": scenarios });
            output::data(&crate::json::pretty(&all))?;
        }
        false => output::result(&listing(&rows, &scenarios))?,
    }
    Ok(if broken == 0 { Exit::Passed } else { Exit::BadInput })
}

/// Whether there is a folder, on disk or in the program.
fn is_there(path: &Path) -> bool {
    path.exists() || !files::carried::below(path).is_empty()
}

/// The scenarios below a folder that can be read; none if there is no such folder.
pub(super) fn known(path: &Path) -> Vec<ScenarioRow> {
    match is_there(path) {
        true => scenarios(path).map(|(rows, _)| rows).unwrap_or_default(),
        false => Vec::new(),
    }
}

/// The scenarios below a folder that can be read, and how many cannot; those are reported.
pub(super) fn scenarios(path: &Path) -> super::Result<(Vec<ScenarioRow>, usize)> {
    let (mut rows, mut broken) = (Vec::new(), 0);
    for file in files::find(&[path.to_path_buf()])? {
        match files::load(&file) {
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

fn listing(rows: &[PatternRow], scenarios: &[ScenarioRow]) -> String {
    let mut out = format!("{}\n", styled(BOLD, "Patterns"));
    for group in catalogue::groups() {
        let _ = writeln!(out, "  {}", styled(DIM, &format!("{}: {}", group.name, group.about)));
        for row in rows.iter().filter(|row| row.group == group.name) {
            let _ = writeln!(out, "    {:20}{}", row.name, row.summary);
        }
    }
    let _ = writeln!(out, "\n{}", styled(BOLD, "Scenarios"));
    if scenarios.is_empty() {
        let _ = writeln!(out, "  none here: name a folder, as in `faultlab list my/scenarios`");
    }
    for row in scenarios {
        let breaks = match row.violates.is_empty() {
            true => String::new(),
            false => format!(" (breaks {})", numbers::first_of(&row.violates)),
        };
        let _ = writeln!(
            out,
            "  {}\n      {}",
            row.file,
            styled(DIM, &super::layout::wrapped(&format!("{}{breaks}", row.title), "      "))
        );
    }
    let _ = writeln!(
        out,
        "\n{}\n{}",
        styled(DIM, "`faultlab explain NAME` tells more about a pattern or one of its properties."),
        styled(DIM, "`faultlab show SCENARIO --out my.toml` copies a scenario, to change it.")
    );
    out
}
