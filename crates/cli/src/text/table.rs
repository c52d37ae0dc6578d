//! Several runs as a table: a row of numbers for each, and below it what broke.

use super::columns::{Column, columns, fit};
use super::{causes, rounded, setting, unpromised_in_words, verdict};
use crate::layout::{self, one_line, wrapped};
use crate::numbers::{count, first_of};
use crate::output::{BAD, BOLD, DIM, DOUBTFUL, GOOD, styled};
use crate::{Context, files};
use faultlab_check::{PropertyStatus, Verdict};
use faultlab_core::engine::Text;
use faultlab_core::sim::Remark;
use faultlab_report::words::clip;
use faultlab_scenario::{RunReport, Status};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

/// Where the names of runs begin, and what is said below them.
const INDENT: &str = "        ";

/// The numbers of a run with a longer name go to the next line.
const LONGEST_NAME: usize = 44;

/// Up to this many runs are compared with each other. More are printed file by file, as they end.
const MOST_COMPARED: usize = 16;

/// One line for a run.
pub(crate) fn line(path: &Path, report: &RunReport) -> String {
    let mut why = causes(report);
    if report.verdict == Verdict::Pass && !report.violates.is_empty() {
        why.push(format!("expected violation: {}", first_of(&report.violates)));
    }
    let why = if why.is_empty() { String::new() } else { format!("  ({})", one_line(&why.join(", "))) };
    format!("{}{}{why}\n", padded(report.verdict), one_line(&path.display().to_string()))
}

/// A verdict in a column of its own.
fn padded(of: Verdict) -> String {
    format!("{}{}", verdict(of), " ".repeat(INDENT.len() - of.word().len()))
}

/// A run in a table.
#[derive(Clone, Copy)]
pub(crate) struct Run<'a> {
    /// `None` if the scenario could not be read.
    pub(crate) report: Option<&'a RunReport>,
    /// What it means that a self-check broke.
    pub(crate) blame: Option<&'a str>,
    /// The guarantees that hold although a setting gives them up, each with that setting.
    pub(crate) unpromised: &'a [(&'static str, String)],
}

/// A table of runs, which can be printed in parts while they run.
pub(crate) struct Table<'a> {
    cx: &'a Context,
    paths: &'a [PathBuf],
    names: Vec<String>,
    /// The width of the column of names.
    width: usize,
    /// What the file says, if the runs are one file and its variants.
    file: Option<toml::Table>,
    /// How many runs were printed, and the head that they stand under.
    printed: usize,
    head: String,
}

impl<'a> Table<'a> {
    /// A table for the runs of these scenarios.
    pub(crate) fn of(cx: &'a Context, paths: &'a [PathBuf]) -> Self {
        let is_variant = |place: usize| place > 0 && files::is_variant_of(&paths[place], &paths[place - 1]);
        let is_one_file = files::name_of(&paths[0]).is_none() && (1..paths.len()).all(is_variant);
        let name = |(place, path): (usize, &PathBuf)| match files::name_of(path) {
            name if is_one_file => one_line(name.unwrap_or("as written")),
            Some(name) if is_variant(place) => format!("  #{}", one_line(name)),
            _ => one_line(&path.display().to_string()),
        };
        let names: Vec<String> = paths.iter().enumerate().map(name).collect();
        let lengths = names.iter().map(|name| layout::columns(name)).filter(|length| *length <= LONGEST_NAME);
        let width = lengths.fold("Scenario".len(), usize::max);
        let file = is_one_file.then(|| files::table_of(cx, &paths[0]));
        Self { cx, paths, names, width, file, printed: 0, head: String::new() }
    }

    /// The rows that can be printed now that these runs, from the first on, have ended.
    pub(crate) fn rows(&mut self, ended: &[Run<'_>]) -> String {
        let mut out = String::new();
        for end in self.printed + 1..=ended.len() {
            let is_apart =
                |next: &PathBuf| self.paths.len() > MOST_COMPARED && !files::is_variant_of(next, &self.paths[end - 1]);
            if self.paths.get(end).is_none_or(is_apart) {
                out += &self.part(&ended[self.printed..end]);
                self.printed = end;
            }
        }
        out
    }

    /// Runs that are compared with each other, under a head unless the one above fits them.
    fn part(&mut self, runs: &[Run<'_>]) -> String {
        let reports: Vec<&RunReport> = runs.iter().filter_map(|run| run.report).collect();
        let mut columns = columns(self.cx, &reports, self.file.is_some());
        fit(&mut columns, layout::width().saturating_sub(INDENT.len() + self.width));
        let mut out = match (&self.file, runs[0].report) {
            (Some(file), Some(report)) => setting::introduction(self.cx, file, report),
            _ => String::new(),
        };
        let kind = if self.file.is_some() { "Variant" } else { "Scenario" };
        let head = format!("Verdict {}", self.cells(kind, &columns, |column| column.head));
        if head != self.head {
            let gap = if self.head.is_empty() { "" } else { "\n" };
            let _ = writeln!(out, "{gap}{}", styled(BOLD, &head));
            self.head = head;
        }
        let mut row = 0;
        for (place, run) in (self.printed..).zip(runs) {
            let Some(report) = run.report else {
                let _ = writeln!(out, "{}   {}", styled(BAD, "ERROR"), self.names[place]);
                continue;
            };
            let cells = self.cells(&self.names[place], &columns, |column| &column.cells[row]);
            let _ = writeln!(out, "{}{cells}", padded(report.verdict));
            for note in self.notes(&self.paths[place], run, &reports, row) {
                let _ = writeln!(out, "{INDENT}{note}");
            }
            row += 1;
        }
        out
    }

    /// All but the first column.
    fn cells<'c>(&self, name: &'c str, columns: &'c [Column], cell: impl Fn(&'c Column) -> &'c str) -> String {
        let widths = Vec::from_iter([self.width].into_iter().chain(columns.iter().map(Column::width)));
        let line = |name| {
            let cells = [name].into_iter().chain(columns.iter().map(&cell));
            layout::Table::list().left(&[0]).widths(&widths).gap(0).rows([cells]).lines().concat()
        };
        if layout::columns(name) <= self.width { line(name) } else { format!("{name}\n{INDENT}{}", line("")) }
    }

    /// What stands below a row: what its variant changes, what broke, and what it cures.
    fn notes(&self, path: &Path, run: &Run<'_>, reports: &[&RunReport], row: usize) -> Vec<String> {
        let report = reports[row];
        let marked = |style, mark: &str, text: &str| {
            format!("  {} {}", styled(style, mark), wrapped(&one_line(text), &format!("{INDENT}    ")))
        };
        let mut notes = Vec::new();
        let changes = self.file.as_ref().zip(files::name_of(path)).map(|(file, name)| setting::changes(file, name));
        if let Some(changes) = changes.filter(|changes| !changes.is_empty()) {
            let room = layout::width() - INDENT.len() - 2;
            notes.push(format!("  {}", styled(DIM, &clip(&one_line(&changes.join(", ")), room))));
        }
        let expected: Vec<_> = broken_as_expected(report).collect();
        if let Some((first, seen)) = expected.first() {
            let names: Vec<&str> = expected.iter().map(|(name, _)| *name).collect();
            // The table of one file tells its story, so it gives an example of each violation, once.
            let is_new = !reports[..row].iter().any(|earlier| earlier.violates.iter().any(|name| name == first));
            let example = if self.file.is_some() && is_new { format!(": {seen}") } else { String::new() };
            notes.push(marked(DOUBTFUL, "✗", &format!("{} violated as expected{example}", names.join(", "))));
        }
        // Each weak setting of one file is explained once, too, and so is how any CSV file was read.
        let is_shown = |remark: &&Remark| remark.is_of_file || self.file.is_some() && remark.about == "Setting";
        let is_new = |remark: &&Remark| !reports[..row].iter().any(|earlier| earlier.stats.remarks().contains(remark));
        let remarks = report.stats.remarks().iter().filter(is_shown).filter(is_new);
        notes.extend(remarks.map(|remark| marked(DIM, " ", &remark.text)));
        let mut cured = if self.file.is_some() { cured(report, reports) } else { Vec::new() };
        let lucky: Vec<_> = run.unpromised.iter().filter(|(name, _)| cured.contains(name)).cloned().collect();
        cured.retain(|name| lucky.iter().all(|(other, _)| other != name));
        if !cured.is_empty() {
            let verb = if cured.len() == 1 { "holds" } else { "hold" };
            notes.push(marked(GOOD, "✓", &format!("{} {verb}", cured.join(", "))));
        }
        notes.extend(unpromised_in_words(lucky).map(|text| marked(DOUBTFUL, "!", &text)));
        let is_missing = |name: &String| report.violates.contains(name);
        let cause = |name: String| match report.expectations.iter().find(|bound| bound.name == name) {
            Some(missed) => format!("{name} {}: found {}", missed.bound, rounded(missed)),
            None if is_missing(&name) => format!("{name} (a violation was expected)"),
            None => name,
        };
        match (report.verdict, Vec::from_iter(causes(report).into_iter().map(cause)).join(", ")) {
            (_, causes) if causes.is_empty() => {}
            (Verdict::Fail, causes) => notes.push(marked(BAD, "✗", &causes)),
            (Verdict::Unknown, causes) => notes.push(marked(DOUBTFUL, "?", &causes)),
            (Verdict::Pass, _) => {}
        }
        if report.verdict == Verdict::Pass {
            notes.extend(report.stats.note_texts().map(|note| marked(DOUBTFUL, "!", note)));
        }
        notes.extend(run.blame.map(|blame| marked(BAD, "!", blame)));
        notes
    }

    /// How many runs came to which verdict.
    pub(crate) fn total(runs: &[Run<'_>]) -> String {
        let reports = || runs.iter().filter_map(|run| run.report);
        let with = |verdict: Verdict| reports().filter(move |report| report.verdict == verdict);
        let [passed, failed, unknown] = [Verdict::Pass, Verdict::Fail, Verdict::Unknown].map(|v| with(v).count());
        let expected = match with(Verdict::Pass).filter(|report| !report.violates.is_empty()).count() {
            0 => String::new(),
            number => format!(" ({number} with an expected violation)"),
        };
        let all = count(runs.len() as u64, "scenario");
        let mistaken = runs.len() - reports().count();
        let total =
            format!("{all}: {passed} passed{expected}, {failed} failed, {unknown} unknown, {mistaken} with mistakes");
        format!("\n{}\n", wrapped(&total, ""))
    }
}

/// The properties that a run was to break and broke, with what was seen.
fn broken_as_expected(report: &RunReport) -> impl Iterator<Item = (&'static str, Text)> {
    let is_met = |name: &str| report.properties.iter().any(|p| p.judged.claim.name == name && p.status == Status::Met);
    report.violations().filter(move |(name, _)| is_met(name))
}

/// The properties that hold in this run, and that another one breaks as expected.
fn cured(report: &RunReport, others: &[&RunReport]) -> Vec<&'static str> {
    let holding = report.properties.iter().filter(|property| {
        property.status == Status::Met
            && report.why_untested(property.judged.claim.name).is_none()
            && matches!(property.judged.standing, PropertyStatus::Held | PropertyStatus::Happened(_))
    });
    let breaks_elsewhere = |name: &&str| others.iter().any(|other| broken_as_expected(other).any(|(n, _)| n == *name));
    holding.map(|property| property.judged.claim.name).filter(breaks_elsewhere).collect()
}
