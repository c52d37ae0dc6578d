//! Several runs, a line each.

use super::{availability, causes, quantile, verdict};
use crate::layout::{self, wrapped};
use crate::numbers::{count, thousands};
use crate::output::{BAD, BOLD, DIM, styled};
use faultlab_check::Verdict;
use faultlab_scenario::RunReport;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

/// One line for a run.
pub(crate) fn line(path: &Path, report: &RunReport) -> String {
    let why = causes(report);
    let why = if why.is_empty() { String::new() } else { format!("  ({})", why.join(", ")) };
    format!("{}{}{why}\n", padded(report.verdict), path.display())
}

/// A verdict in a column of its own.
fn padded(of: Verdict) -> String {
    format!("{}{}", verdict(of), " ".repeat(8 - of.word().len()))
}

/// The columns behind the scenario, and how wide they are. A narrow terminal shows the first of them.
const COLUMNS: [(&str, usize); 4] = [("ok", 10), ("p50", 10), ("p99", 10), ("availability", 14)];

/// A table of runs, which can be printed while they run.
pub(crate) struct Table {
    /// The width of the column of scenarios.
    width: usize,
    /// How many of the other columns there is room for.
    columns: usize,
}

impl Table {
    /// A table for the runs of these scenarios.
    pub(crate) fn of(paths: &[PathBuf]) -> Self {
        let width = paths.iter().map(|path| path.display().to_string().chars().count()).max();
        let width = width.unwrap_or(0).max("Scenario".len());
        let mut room = layout::width().saturating_sub(8 + width);
        let fits = |(_, column): &&(&str, usize)| room.checked_sub(*column).map(|left| room = left).is_some();
        Self { width, columns: COLUMNS.iter().take_while(fits).count() }
    }

    pub(crate) fn head(&self) -> String {
        let names = COLUMNS.map(|(name, _)| name.to_owned());
        format!("{}\n", styled(BOLD, &format!("{:8}{}", "Verdict", self.cells("Scenario", &names))))
    }

    /// A run, or a scenario that could not be read.
    pub(crate) fn row(&self, path: &Path, report: Option<&RunReport>) -> String {
        let path = path.display().to_string();
        let Some(report) = report else { return format!("{}   {path}\n", styled(BAD, "ERROR")) };
        let ok = thousands(report.stats.ok);
        let numbers = [ok, quantile(report, 500), quantile(report, 990), availability(report)];
        format!("{}{}\n", padded(report.verdict), self.cells(&path, &numbers))
    }

    /// All but the first column.
    fn cells(&self, scenario: &str, numbers: &[String; 4]) -> String {
        let numbers = numbers.iter().zip(COLUMNS).take(self.columns);
        let numbers: String = numbers.map(|(number, (_, width))| format!("{number:>width$}")).collect();
        format!("{scenario:width$}{numbers}", width = self.width)
    }

    /// Why a run did not pass; nothing if it did.
    pub(crate) fn reason(report: &RunReport) -> String {
        match causes(report) {
            causes if causes.is_empty() || report.verdict == Verdict::Pass => String::new(),
            causes => format!("{:8}{}\n", "", styled(DIM, &wrapped(&causes.join(", "), "        "))),
        }
    }

    /// How many runs came to which verdict; `None` is a scenario that could not be read.
    pub(crate) fn total(verdicts: &[Option<Verdict>]) -> String {
        let with = |wanted: Option<Verdict>| verdicts.iter().filter(|verdict| **verdict == wanted).count();
        let mut out = format!("\n{}: ", count(verdicts.len() as u64, "scenario"));
        let [passed, failed, unknown] = [Verdict::Pass, Verdict::Fail, Verdict::Unknown].map(|v| with(Some(v)));
        let _ = writeln!(out, "{passed} passed, {failed} failed, {unknown} unknown, {} with mistakes", with(None));
        out
    }
}
