//! The answers as text.

use crate::layout::{FACT, fact, one_line, wrapped};
use crate::output::{BOLD, DIM, styled};
use crate::{Context, text};
use faultlab_core::engine::Text;
use faultlab_ops::api::results::limit;
use faultlab_ops::capacity::{Answer, Capacity, Edge, Side, Unit};
use std::fmt::Write as _;
use std::path::Path;

pub(crate) fn text(cx: &Context, findings: &Capacity, file: Option<&Path>, chart: Option<&Path>) -> String {
    let Capacity { setting, written, .. } = findings;
    let mut out = format!("{}\n", styled(BOLD, &one_line(&written.title)));
    let bounds = written.expectations.iter().map(|bound| format!("{} {}", bound.name, bound.bound));
    let settles = findings.expected_properties().map(str::to_owned);
    let objective = bounds.chain(settles).collect::<Vec<_>>().join(", ");
    let name = setting.key().unwrap_or("the rate".into());
    let about = if setting.is_measured { "about " } else { "" };
    let start = format!("In the file, {name} is {about}{}.", setting.unit.show(setting.start));
    let head = match findings.rate {
        Some(rate) if !setting.is_rate() => format!("Objective: {objective} at {rate}. {start}"),
        Some(rate) => format!("Objective: {objective}. The search begins at {rate}."),
        None => format!("Objective: {objective}. {start}"),
    };
    let _ = writeln!(out, "{}", styled(DIM, &wrapped(&head, "")));
    let mut paragraph = |title: String, lines: Vec<Text>| {
        let _ = writeln!(out, "\n{}", styled(BOLD, &title));
        for line in lines {
            // An indented line is for pasting, and stays whole.
            let _ = writeln!(out, "  {}", if line.starts_with(' ') { line.into() } else { wrapped(&line, "  ") });
        }
    };
    for (name, answer) in answers(findings) {
        paragraph(format!("{name}: {}", limit(answer, setting.unit)), limit::details(findings, answer, as_options));
    }
    if findings.has_conflict() {
        let reason = "What the second answer needs misses the objective when nothing fails.".to_owned();
        paragraph("No value suits both".to_owned(), vec![reason.into()]);
    }
    if let Some((overload, answer)) = &findings.recovery {
        paragraph(format!("After an overload: {}", recovery(answer)), limit::after_overload(overload, answer));
    }
    out.push('\n');
    out.extend(findings.notes.iter().map(|note| fact("Assumed", &wrapped(note, FACT))));
    out.push_str(&fact("Chart", &chart.map(|chart| chart.display().to_string()).unwrap_or_default()));
    out.push_str(&fact("Replay", &file.and_then(|file| replay(cx, findings, file)).unwrap_or_default()));
    out.trim_end().to_owned() + "\n"
}

/// The answer in a few words.
pub(super) fn limit(answer: &Answer, unit: Unit) -> String {
    match (answer.median(), answer.edge()) {
        (Some((limit, search)), _) if search.edge.and_then(Edge::side) == Some(Side::Above) => {
            format!("at least {}", unit.show(limit))
        }
        (Some((limit, _)), _) => format!("up to {}", unit.show(limit)),
        (None, Some(Edge::Always(_))) => format!("the objective holds {}", tried(answer, unit)),
        (None, Some(Edge::Never(_))) if answer.is_unknown() => {
            format!("unknown; the objective fails {}", tried(answer, unit))
        }
        (None, Some(Edge::Never(_))) => format!("the objective fails {}", tried(answer, unit)),
        (None, _) => unknown(answer),
    }
}

fn tried(answer: &Answer, unit: Unit) -> String {
    let values = || answer.searches()[0].trials.iter().map(|trial| trial.value);
    let [least, most] = [values().min(), values().max()].map(|value| unit.show(value.unwrap_or(0)));
    format!("at all values that were tried, from {least} to {most}")
}

fn recovery(answer: &Answer) -> String {
    match (answer.median(), answer.edge()) {
        (Some((limit, _)), _) => format!("the load must fall to {}", Unit::Millihertz.show(limit)),
        (None, Some(Edge::Always(rate))) => {
            format!("it recovers as soon as the load is back at {}", Unit::Millihertz.show(rate))
        }
        (None, Some(Edge::Never(rate))) if !answer.is_unknown() => {
            format!("it does not recover in time, not even at {}", Unit::Millihertz.show(rate))
        }
        _ => unknown(answer),
    }
}

/// Any other reason follows in the details or the notes.
fn unknown(answer: &Answer) -> String {
    let is_stopped = answer.cut_short_at().is_some();
    if is_stopped { "unknown, because a run was stopped before its end" } else { "unknown" }.to_owned()
}

/// Each answer about the objective, with its name.
pub(super) fn answers(findings: &Capacity) -> impl Iterator<Item = (String, &Answer)> {
    let name = match findings.lost.as_deref() {
        Some(kind @ ("zone" | "machine")) => format!("With a {kind} lost"),
        Some(name) => format!("With {name} lost"),
        None => "With the faults".to_owned(),
    };
    [("Without faults".to_owned(), &findings.healthy)]
        .into_iter()
        .chain(findings.faulty.iter().map(move |answer| (name.clone(), answer)))
}

/// The changes that relieve the bottleneck, for pasting.
fn as_options(value: &str, changes: &[String]) -> Vec<Text> {
    let options = changes.iter().map(|change| format!("  --set {}", text::quoted(change)));
    [format!("Checked: a run at {value} meets the objective with")].into_iter().chain(options).map(Text::from).collect()
}

/// The command for the first run that fails.
fn replay(cx: &Context, findings: &Capacity, file: &Path) -> Option<String> {
    let (changes, seed) = findings.first_failure()?;
    let changes: String = changes.iter().map(|change| format!(" --set {}", text::quoted(change))).collect();
    Some(text::replay(cx, file, &format!("{changes} --seed {seed}")))
}
