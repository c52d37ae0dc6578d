//! What continuous integration shows of several runs: annotations on the lines of a scenario, and a JUnit file.
//!
//! Both say what did not come out as the scenario expects. The file has no times, so the same runs give the same bytes.

use crate::output::{self, Failure, Report as _};
use crate::text;
use crate::{Context, files};
use faultlab_render::export::escaped;
use faultlab_scenario::RunReport;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use toml::de::{DeTable, DeValue};

/// Something that is not as it should be, and the line of the file that says how it should be.
#[derive(Clone)]
pub(crate) struct Complaint {
    pub(crate) line: usize,
    /// A property, a bound, or `scenario` for a mistake in the file.
    pub(crate) about: String,
    pub(crate) message: String,
}

/// What became of a scenario file or a variant.
#[derive(Clone)]
pub(crate) enum Outcome {
    /// It ran; the complaints say why it did not pass.
    Ran { title: String, pattern: String, is_unknown: bool, complaints: Vec<Complaint> },
    /// It could not run.
    Mistaken(Vec<Complaint>),
}

impl Outcome {
    pub(crate) fn of(cx: &Context, path: &Path, result: Result<&RunReport, &Failure>) -> Self {
        match result {
            Ok(report) => {
                let text = files::text_of(cx, path).unwrap_or_default();
                let complaint = |(about, keys, message): (String, Vec<String>, String)| {
                    let line = line_of(&text, &keys).unwrap_or(1);
                    Complaint { line, about, message }
                };
                let complaints = text::complaints(report).into_iter().map(complaint).collect();
                let is_unknown = report.verdict == faultlab_check::Verdict::Unknown;
                Self::Ran { title: report.title.clone(), pattern: report.pattern.into(), is_unknown, complaints }
            }
            Err(failure) => {
                let complaint = |(line, message)| Complaint { line, about: "scenario".to_owned(), message };
                Self::Mistaken(failure.lines().into_iter().map(complaint).collect())
            }
        }
    }

    fn complaints(&self) -> &[Complaint] {
        match self {
            Self::Ran { complaints, .. } | Self::Mistaken(complaints) => complaints,
        }
    }
}

/// The line, from 1 on, of the last of these keys that the text has. A number is a place in a list.
pub(super) fn line_of(text: &str, keys: &[String]) -> Option<usize> {
    let mut table = DeTable::parse(text).ok()?;
    faultlab_scenario::apply_changes(table.get_mut()).ok()?;
    let mut value = &DeValue::Table(table.get_ref().clone());
    let mut place = None;
    for key in keys {
        value = match value {
            DeValue::Table(table) => {
                let Some((name, value)) = table.iter().find(|(name, _)| name.get_ref().as_ref() == key.as_str()) else {
                    break;
                };
                place = Some(name.span().start);
                value.get_ref()
            }
            DeValue::Array(list) => {
                let Some(value) = key.parse().ok().and_then(|index: usize| list.get(index)) else { break };
                place = Some(value.span().start);
                value.get_ref()
            }
            _ => break,
        };
    }
    Some(text[..place?].matches('\n').count() + 1)
}

/// Annotations as GitHub reads them from the log of a step.
pub(super) fn annotate(path: &Path, outcome: &Outcome) {
    let property = |text: &str| value(text).replace(':', "%3A").replace(',', "%2C");
    let level = if matches!(outcome, Outcome::Ran { is_unknown: true, .. }) { "warning" } else { "error" };
    // GitHub finds no file whose path begins with a dot.
    let file = files::file_of(path);
    let file = file.strip_prefix(".").unwrap_or(file).display().to_string();
    for Complaint { line, about, message } in outcome.complaints() {
        let (file, about) = (property(&file), property(about));
        output::workflow_command(&format!("::{level} file={file},line={line},title={about}::{}", value(message)));
    }
}

/// A text within such an annotation.
fn value(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// The JUnit file: a test suite with a test for each scenario and variant.
pub(crate) fn junit(runs: &[(PathBuf, Outcome)]) -> String {
    let errors = runs.iter().filter(|(_, outcome)| is_error(outcome)).count();
    let failures = runs.iter().filter(|(_, outcome)| !is_error(outcome) && !outcome.complaints().is_empty()).count();
    let counts = format!("tests=\"{}\" failures=\"{failures}\" errors=\"{errors}\"", runs.len());
    let mut out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    let _ = writeln!(out, "<testsuites {counts}>\n  <testsuite name=\"faultlab\" {counts} skipped=\"0\">");
    for (path, outcome) in runs {
        let name = escaped(&path.display().to_string());
        let class = if let Outcome::Ran { pattern, .. } = outcome { pattern } else { "scenario" };
        let _ = write!(out, "    <testcase classname=\"{class}\" name=\"{name}\"");
        out +=
            &failure_element(path, outcome).map_or("/>\n".into(), |element| format!(">\n{element}    </testcase>\n"));
    }
    out + "  </testsuite>\n</testsuites>\n"
}

fn is_error(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Mistaken(_) | Outcome::Ran { is_unknown: true, .. })
}

fn failure_element(path: &Path, outcome: &Outcome) -> Option<String> {
    let complaints = outcome.complaints();
    let said: Vec<String> = complaints.iter().map(|said| format!("{}: {}", said.about, said.message)).collect();
    let message = escaped(said.first()?);
    let element = if is_error(outcome) { "error" } else { "failure" };
    let title = if let Outcome::Ran { title, .. } = outcome { format!("{title}\n") } else { String::new() };
    let file = files::file_of(path).display().to_string();
    let places = complaints.iter().zip(&said).map(|(at, said)| format!("{file}:{}: {said}", at.line));
    let body = title + &places.collect::<Vec<_>>().join("\n");
    let lines: Vec<String> = body.lines().map(escaped).collect();
    Some(format!("      <{element} message=\"{message}\">{}</{element}>\n", lines.join("\n")))
}
