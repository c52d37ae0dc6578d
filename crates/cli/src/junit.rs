//! The file of `--junit`. It is written however the command ends, so that the passes of an earlier one never stand in for it.

use super::output::Failure;
use super::run::ci::{self, Outcome};
use super::{Context, Result, files};
use std::path::{Path, PathBuf};

pub(crate) struct Report {
    place: PathBuf,
    tests: Vec<(PathBuf, Outcome)>,
}

/// Begins the report, if there is a place for one. Each scenario is an error until it has an outcome.
pub(super) fn begin(cx: &Context, place: Option<&Path>, scenarios: &[PathBuf]) -> Result<()> {
    let Some(place) = place else { return Ok(()) };
    // A place that is refused must not be written.
    *cx.junit.lock() = None;
    files::keep_inputs(place, scenarios)?;
    files::check_file(cx, place)?;
    let unfinished = |path: &PathBuf| (path.clone(), Outcome::of(cx, path, Err(&Failure::Cancelled)));
    *cx.junit.lock() = Some(Report { place: place.into(), tests: scenarios.iter().map(unfinished).collect() });
    Ok(())
}

pub(super) fn note(cx: &Context, index: usize, outcome: Outcome) {
    if let Some(report) = &mut *cx.junit.lock() {
        report.tests[index].1 = outcome;
    }
}

pub(super) fn write(cx: &Context) -> Result<()> {
    cx.junit.lock().take().map_or(Ok(()), |Report { place, tests }| files::write(cx, &place, &ci::junit(&tests)))
}
