//! The file of `--junit`. It is written however the command ends, so that the passes of an earlier one never stand in for it.

use super::output::Failure;
use super::run::ci::{self, Outcome};
use super::{Context, Result, files};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

struct Report {
    cx: Context,
    place: PathBuf,
    tests: Vec<(PathBuf, Outcome)>,
}

/// It is a static because the handler of signals writes it too.
fn report() -> MutexGuard<'static, Option<Report>> {
    static REPORT: Mutex<Option<Report>> = Mutex::new(None);
    REPORT.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Begins the report, if there is a place for one. Each scenario is an error until it has an outcome.
pub(super) fn begin(cx: &Context, place: Option<&Path>, scenarios: &[PathBuf]) -> Result<()> {
    let Some(place) = place else { return Ok(()) };
    files::keep_inputs(place, scenarios)?;
    files::check_file(cx, place)?;
    let unfinished = |path: &PathBuf| (path.clone(), Outcome::of(cx, path, Err(&Failure::Cancelled)));
    *report() = Some(Report { cx: cx.clone(), place: place.into(), tests: scenarios.iter().map(unfinished).collect() });
    Ok(())
}

pub(super) fn note(index: usize, outcome: Outcome) {
    if let Some(report) = &mut *report() {
        report.tests[index].1 = outcome;
    }
}

pub(super) fn write() -> Result<()> {
    report().take().map_or(Ok(()), |Report { cx, place, tests }| files::write(&cx, &place, &ci::junit(&tests)))
}
