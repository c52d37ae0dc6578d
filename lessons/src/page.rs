//! The pages of runs. That of a failure shows the answer beside the reference, which meets the same faults.

use crate::folder::{Files, Folder};
use crate::part::{REFERENCE, YOURS};
use crate::{Lesson, exercises};
use faultlab_core::engine::text::templates;
use faultlab_core::engine::trace::{RecordId, RecordKind};
use faultlab_render::explorer::{self, Extent};
use faultlab_scenario::{AnyScenario, RunOptions, RunReport, Summary};
use serde_json::json;
use std::path::Path;

/// What `render` makes of a run, for the explorer.
pub(crate) fn explored<T>(scenario: &dyn AnyScenario, report: &RunReport, render: fn(&explorer::Shown) -> T) -> T {
    let trace = report.trace.as_ref().expect("runs that are looked at keep a trace");
    let extent = Extent::of(trace, None);
    let states = &scenario.states(&RunOptions::default(), extent.states, RecordId(u64::MAX));
    let mut summary = json!(Summary::from(report));
    summary["templates"] = json!(templates(report.texts()));
    render(&explorer::Shown { trace, states: &states, extent, about: scenario.about(), summary: &summary })
}

/// Writes the page of a run, whole or not at all.
pub(crate) fn write(page: &Path, scenario: &dyn AnyScenario, report: &RunReport) -> Result<(), String> {
    exercises::write(page, &explored(scenario, report, explorer::page))
}

/// Writes the page of a failure, with the two runs in files beside it. A plan that lists the order of its events fits only the version
/// that it was found with, so it cannot be `compared`.
pub(crate) fn write_failure(
    page: &Path,
    lesson: &Lesson,
    plan: &dyn AnyScenario,
    report: &RunReport,
    compared: bool,
) -> Result<(), String> {
    let mut document = plan.document();
    let config = document.0.get_mut("config").and_then(toml::Value::as_table_mut);
    let version = config.and_then(|config| config.insert("version".into(), REFERENCE.into()));
    if !compared || version.as_ref().and_then(toml::Value::as_str) != Some(YOURS) {
        return write(page, plan, report);
    }
    let folder = Folder::open(&Files::Embedded, Lesson::named(lesson.name()).ok_or("there is no such lesson")?)?;
    // The reference of a project is also its choice of defences.
    if folder.syllabus.plan.is_some() {
        let config = toml::toml!(config = { policies = (lesson.parts.to_vec()), given = [] });
        crate::folder::overlay(&mut document.0, &config);
    }
    let twin = lesson.pattern.load("the reference", &document.text(&[])).map_err(|error| error.to_string())?;
    let reference = twin.run(&RunOptions { trace: true, ..RunOptions::default() });
    write(&page.with_file_name("yours.html"), plan, report)?;
    write(&page.with_file_name("reference.html"), &*twin, &reference)?;
    let picture = folder.syllabus.picture.and_then(|picture| picture.compare(report, &reference));
    let html = include_str!("page.html")
        .replace("{lesson}", lesson.name())
        .replace("{seconds}", &seconds_of_failure(report))
        .replace("{picture}", &picture.unwrap_or_default());
    exercises::write(page, &html)
}

/// When the first property broke, or else the end of the run.
fn seconds_of_failure(report: &RunReport) -> String {
    let mut records = report.trace.iter().flat_map(|trace| &trace.records);
    let first = records.find(|record| matches!(record.what, RecordKind::Violation { .. }));
    let nanos = first.map_or(report.ended, |record| record.time).as_nanos();
    format!("{}.{:09}", nanos / 1_000_000_000, nanos % 1_000_000_000)
}
