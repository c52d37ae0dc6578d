//! What was expected and what was measured, as a table.

use crate::layout::{Table, width, wrapped};
use crate::numbers::count;
use crate::output::{BAD, BOLD, DIM, GOOD, styled};
use faultlab_ops::api::results::study::{Part, Sheet, word};
use faultlab_scenario::study::{Measurement, Statistic, Values};
use faultlab_search::explore::study::{Comparison, Estimate, written_as};
use std::fmt::Write as _;

fn write(part: &Part, statistic: Statistic, value: f64) -> String {
    written_as(part.measures, statistic, value)
}

fn name_of(part: &Part, statistic: Statistic) -> String {
    match (part.measures, statistic) {
        (_, Statistic::Share) => "probability".into(),
        (Measurement::Happens, Statistic::Mean) => "share".into(),
        _ => word(statistic),
    }
}

/// What a comparison says: what, published, measured with its interval, the difference, whether it is close enough.
fn row(part: &Part, comparison: &Comparison) -> [String; 6] {
    let published = &comparison.published;
    let (measured, difference) = match comparison.measured {
        None => ("no trial ended".into(), String::new()),
        Some(estimate) => {
            let off = (estimate.value - published.value) / published.value * 100.0;
            let off = if published.value == 0.0 { String::new() } else { format!("{off:+.1} %") };
            (with_interval(part, published.statistic, estimate), off)
        }
    };
    let mark = if comparison.agrees { styled(GOOD, "✓") } else { styled(BAD, "✗ deviates") };
    let expected = format!("{} ({})", write(part, published.statistic, published.value), published.by.words());
    [name_of(part, published.statistic), expected, "here".into(), measured, difference, mark]
}

fn with_interval(part: &Part, statistic: Statistic, estimate: Estimate) -> String {
    let [value, low, high] = [estimate.value, estimate.low, estimate.high].map(|value| write(part, statistic, value));
    format!("{value} [{low}, {high}]")
}

fn rows(part: &Part) -> Vec<[String; 6]> {
    let alone = |estimate| {
        let measured = with_interval(part, Statistic::Mean, estimate);
        let name = name_of(part, Statistic::Mean);
        [name, "not published".into(), "here".into(), measured, String::new(), String::new()]
    };
    part.measured.comparisons.iter().map(|comparison| row(part, comparison)).chain(part.alone().map(alone)).collect()
}

pub(super) fn table(sheet: &Sheet) -> String {
    let mut out = format!("{}: {}\n\n", styled(BOLD, sheet.name), wrapped(sheet.about, ""));
    for (head, text) in [("Source", sheet.source), ("Assumed", sheet.assumes)] {
        let _ = writeln!(out, "{} {}", styled(BOLD, head), wrapped(text, "  "));
    }
    if let Some(values) = &sheet.values {
        out.push_str(&parameters(values));
    }
    for part in &sheet.parts {
        let trials = format!("({})", count(part.measured.trials.into(), "trial"));
        let _ = writeln!(out, "\n{} {}", styled(BOLD, &part.measured.case), styled(DIM, &trials));
        out += &Table::list().indent(2).rows(rows(part)).to_string();
        if !part.remark().is_empty() {
            let _ = writeln!(out, "    {}", styled(DIM, &wrapped(part.remark(), "    ")));
        }
    }
    out
}

/// The parameters with their values, and what else they can be.
fn parameters(values: &Values) -> String {
    let rows = values.written().map(|(parameter, value)| {
        let (least, most) = (parameter.write(parameter.least), parameter.write(parameter.most));
        [format!("{}={value}", parameter.name), format!("{}, from {least} to {most}", parameter.about)]
    });
    format!("{}\n{}", styled(BOLD, "Parameters, for --set"), Table::list().indent(2).wrap(width()).rows(rows))
}
