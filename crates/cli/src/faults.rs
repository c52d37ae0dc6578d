//! `faultlab explain faults`: what a `[[fault]]` can be, from the types that read it, each with a scenario to run.

use super::files::carried;
use super::layout::{Table, width, wrapped};
use super::list::{self, ScenarioRow};
use super::output::{BOLD, DIM, styled};
use super::text::{command, replay};
use crate::Context;
use faultlab_core::engine::ordered::Sorting;
use faultlab_scenario::{FaultInfo, FaultSetting};
use std::fmt::Write as _;
use std::path::Path;

/// The faults of this name: all for `faults`, none if there is no such fault.
pub(super) fn named(name: &str) -> Option<Vec<FaultInfo>> {
    let all = faultlab_scenario::faults();
    match name {
        "faults" => Some(all),
        _ => all.into_iter().find(|fault| fault.name == name).map(|fault| vec![fault]),
    }
}

/// The faults for people.
pub(super) fn text(cx: &Context, faults: &[FaultInfo], scenarios: &Path) -> String {
    let known = list::known(cx, scenarios);
    let mut out = String::new();
    for fault in faults {
        one(cx, &mut out, fault, &examples(cx, fault, &known, if faults.len() == 1 { usize::MAX } else { 1 }));
    }
    let _ = writeln!(out, "{}", styled(BOLD, "When: beside every fault"));
    settings(&mut out, &faultlab_scenario::timetable());
    let _ = writeln!(out, "\n{}\n    {}", styled(BOLD, "Whom"), wrapped(&faultlab_scenario::whom(), "    "));
    let about = "The targets of a fault are chosen at the moment when it begins. Roles, \"random\", \"minority\", \"majority\" and \"all\" \
        choose among servers; names, globs and regions among all nodes.";
    let _ = writeln!(out, "    {}", styled(DIM, &wrapped(about, "    ")));
    out
}

/// Random faults for people: the settings of `[nemesis]` and its kinds.
pub(super) fn nemesis(cx: &Context, scenarios: &Path) -> String {
    let about = "Random faults, drawn from the seed before the run begins. `faultlab run FILE --write-explicit OUT` writes the \
        same run down with every fault at its moment.";
    section(cx, ("[nemesis]", about, "Kinds"), faultlab_scenario::nemesis_info(), "\n[nemesis]", scenarios)
}

/// The order of messages for people: the settings of `[network] order` and its rules.
pub(super) fn order(cx: &Context, scenarios: &Path) -> String {
    let about = "Messages are held back so that they come in orders that latency alone seldom leads to. `faultlab sweep FILE --order \
        ORDER` draws it for each seed, and `faultlab bugs PATTERN --compare random pct pos` measures whether that finds bugs sooner.";
    section(cx, ("[network] order", about, "Rules"), faultlab_scenario::order_info(), "\norder ", scenarios)
}

type Info = (Vec<FaultSetting>, Vec<(String, String)>);

/// A section of scenario files: what it is, its settings, its choices, and the scenarios that hold `mark`.
fn section(
    cx: &Context,
    (name, about, choices): (&str, &str, &str),
    (own, kinds): Info,
    mark: &str,
    scenarios: &Path,
) -> String {
    let mut out = format!("{}\n  {}\n", styled(BOLD, name), wrapped(about, "  "));
    settings(&mut out, &own);
    let _ = writeln!(out, "\n{}", styled(BOLD, choices));
    out += &Table::list()
        .indent(2)
        .widths(&[12])
        .gap(1)
        .wrap(width())
        .rows(kinds.into_iter().map(<[String; 2]>::from))
        .to_string();
    let with = |row: &&ScenarioRow| std::fs::read_to_string(&row.file).is_ok_and(|text| text.contains(mark));
    for row in list::known(cx, scenarios).iter().filter(with) {
        example(cx, &mut out, row);
    }
    out
}

fn one(cx: &Context, out: &mut String, fault: &FaultInfo, examples: &[ScenarioRow]) {
    let _ = writeln!(out, "{}\n  {}", styled(BOLD, &fault.name), wrapped(&fault.about, "  "));
    if !fault.written.is_empty() {
        let _ = writeln!(out, "  {}", styled(DIM, &wrapped(&fault.written, "  ")));
    }
    settings(out, &fault.settings);
    if !fault.beside.is_empty() {
        let _ = writeln!(out, "  beside it");
        settings(out, &fault.beside);
    }
    for row in examples {
        example(cx, out, row);
    }
    let _ = writeln!(out);
}

fn example(cx: &Context, out: &mut String, row: &ScenarioRow) {
    let file = Path::new(&row.file);
    let command = if carried::starts_programs(cx, file) { command(cx, "show", file, "") } else { replay(cx, file, "") };
    let _ = writeln!(out, "  {command}\n      {}", styled(DIM, &wrapped(&row.title, "      ")));
}

fn settings(out: &mut String, settings: &[FaultSetting]) {
    for FaultSetting { name, written, required, about } in settings {
        let must = if *required { ", required" } else { "" };
        let _ = writeln!(out, "    {}", wrapped(&format!("{name} ({written}{must})"), "      "));
        let _ = writeln!(out, "      {}", styled(DIM, &wrapped(about, "      ")));
    }
}

/// Scenarios that show the fault, those with the fewest others first.
fn examples(cx: &Context, fault: &FaultInfo, known: &[ScenarioRow], most: usize) -> Vec<ScenarioRow> {
    let mut rows: Vec<_> = known.iter().filter(|row| row.faults.contains(&fault.name.as_str())).cloned().collect();
    if rows.is_empty() {
        // Some faults exist only for real programs. The text is searched, since a variant may have the fault.
        rows = list::with_programs(cx, |text| text.contains(&format!("{} =", fault.name)));
    }
    rows.order_by_key(|row| row.faults.len());
    rows.truncate(most);
    rows
}

/// The faults for programs.
pub(super) fn json(cx: &Context, faults: &[FaultInfo], scenarios: &Path) -> String {
    let known = list::known(cx, scenarios);
    let value = |fault: &FaultInfo| {
        let files: Vec<String> = examples(cx, fault, &known, usize::MAX).into_iter().map(|row| row.file).collect();
        serde_json::json!({ "fault": fault, "scenarios": files })
    };
    let all = serde_json::json!({
        "faults": faults.iter().map(value).collect::<Vec<_>>(),
        "timetable": faultlab_scenario::timetable(),
        "whom": faultlab_scenario::whom(),
    });
    crate::json::pretty(&all)
}
