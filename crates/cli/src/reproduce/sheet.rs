//! What was expected and what was measured, as a table and as JSON.

use crate::layout::wrapped;
use crate::numbers::{count, thousands};
use crate::output::{BAD, BOLD, DIM, GOOD, styled};
use faultlab_scenario::study::{Figure, Law, Measurement, Statistic, Values};
use faultlab_search::explore::study::{Comparison, Estimate, Measured, estimate, written_as};
use std::fmt::Write as _;

/// A published result, measured.
pub(super) struct Sheet {
    pub(super) name: &'static str,
    pub(super) about: &'static str,
    pub(super) source: &'static str,
    pub(super) assumes: &'static str,
    /// The parameters, if it has any.
    pub(super) values: Option<Values>,
    pub(super) parts: Vec<Part>,
    pub(super) figures: &'static [Figure],
    pub(super) law: Option<Law>,
}

/// One of its cases.
pub(super) struct Part {
    pub(super) measures: Measurement,
    /// What readers should know of this case in addition to what it always says.
    pub(super) remark: String,
    pub(super) measured: Measured,
}

impl Part {
    fn remark(&self) -> &str {
        if self.remark.is_empty() { self.measured.remark } else { &self.remark }
    }

    /// What was measured where nothing was published.
    fn alone(&self) -> Option<Estimate> {
        let measurements = &self.measured.lengths;
        let is_alone = self.measured.comparisons.is_empty();
        is_alone.then(|| estimate(Statistic::Mean, measurements, measurements.len() as u32)).flatten()
    }

    fn write(&self, statistic: Statistic, value: f64) -> String {
        written_as(self.measures, statistic, value)
    }

    fn name_of(&self, statistic: Statistic) -> String {
        match (self.measures, statistic) {
            (_, Statistic::Share) => "probability".into(),
            (Measurement::Happens, Statistic::Mean) => "share".into(),
            _ => word(statistic),
        }
    }

    /// What a comparison says: what, published, measured with its interval, the difference, whether it is close enough.
    fn row(&self, comparison: &Comparison) -> [String; 6] {
        let published = &comparison.published;
        let (measured, difference) = match comparison.measured {
            None => ("no trial ended".into(), String::new()),
            Some(estimate) => {
                let off = (estimate.value - published.value) / published.value * 100.0;
                let off = if published.value == 0.0 { String::new() } else { format!("{off:+.1} %") };
                (self.with_interval(published.statistic, estimate), off)
            }
        };
        let mark = if comparison.agrees { styled(GOOD, "✓") } else { styled(BAD, "✗ deviates") };
        let expected = format!("{} ({})", self.write(published.statistic, published.value), published.by.words());
        [self.name_of(published.statistic), expected, "here".into(), measured, difference, mark]
    }

    fn with_interval(&self, statistic: Statistic, estimate: Estimate) -> String {
        let [value, low, high] =
            [estimate.value, estimate.low, estimate.high].map(|value| self.write(statistic, value));
        format!("{value} [{low}, {high}]")
    }

    fn rows(&self) -> Vec<[String; 6]> {
        let alone = |estimate| {
            let measured = self.with_interval(Statistic::Mean, estimate);
            let name = self.name_of(Statistic::Mean);
            [name, "not published".into(), "here".into(), measured, String::new(), String::new()]
        };
        self.measured.comparisons.iter().map(|comparison| self.row(comparison)).chain(self.alone().map(alone)).collect()
    }

    fn json(&self) -> serde_json::Value {
        let comparison = |comparison: &Comparison| {
            let published = &comparison.published;
            serde_json::json!({
                "statistic": word(published.statistic),
                "published": published.value,
                "by": published.by.words(),
                "measured": comparison.measured.map(|estimate| estimate.value),
                "low": comparison.measured.map(|estimate| estimate.low),
                "high": comparison.measured.map(|estimate| estimate.high).filter(|high| high.is_finite()),
                "agrees": comparison.agrees,
            })
        };
        let alone = |estimate: Estimate| {
            serde_json::json!({
                "statistic": word(Statistic::Mean),
                "published": null,
                "measured": estimate.value,
                "low": estimate.low,
                "high": estimate.high,
            })
        };
        let comparisons = self.measured.comparisons.iter().map(comparison).chain(self.alone().map(alone));
        serde_json::json!({
            "case": self.measured.case,
            "unit": unit(self.measures),
            "trials": self.measured.trials,
            "comparisons": comparisons.collect::<Vec<_>>(),
            "remark": self.remark(),
        })
    }
}

impl Sheet {
    /// Whether everything is as close to what was published as it should be.
    pub(super) fn agrees(&self) -> bool {
        self.parts.iter().flat_map(|part| &part.measured.comparisons).all(|comparison| comparison.agrees)
    }

    pub(super) fn table(&self) -> String {
        let mut out = format!("{}: {}\n\n", styled(BOLD, self.name), wrapped(self.about, ""));
        for (head, text) in [("Source", self.source), ("Assumed", self.assumes)] {
            let _ = writeln!(out, "{} {}", styled(BOLD, head), wrapped(text, "  "));
        }
        if let Some(values) = &self.values {
            out.push_str(&parameters(values));
        }
        for part in &self.parts {
            let trials = format!("({})", count(part.measured.trials.into(), "trial"));
            let _ = writeln!(out, "\n{} {}", styled(BOLD, &part.measured.case), styled(DIM, &trials));
            out.push_str(&aligned(&part.rows()));
            if !part.remark().is_empty() {
                let _ = writeln!(out, "    {}", styled(DIM, &wrapped(part.remark(), "    ")));
            }
        }
        out
    }

    pub(super) fn json(&self) -> String {
        let first = self.parts.first().map(|part| unit(part.measures));
        let values = self.values.iter().flat_map(Values::written);
        let value = serde_json::json!({
            "study": self.name,
            "source": self.source,
            "assumes": self.assumes,
            "parameters": values.map(|(parameter, value)| (parameter.name.to_owned(), value.into())).collect::<serde_json::Map<_, _>>(),
            "unit": first.filter(|first| self.parts.iter().all(|part| unit(part.measures) == *first)),
            "cases": self.parts.iter().map(Part::json).collect::<Vec<_>>(),
        });
        crate::json::pretty(&value)
    }
}

/// The parameters with their values, and what else they can be.
fn parameters(values: &Values) -> String {
    let mut out = format!("{}\n", styled(BOLD, "Parameters, for --set"));
    let rows: Vec<_> =
        values.written().map(|(parameter, value)| (format!("{}={value}", parameter.name), parameter)).collect();
    let width = rows.iter().map(|(text, _)| text.chars().count()).max().unwrap_or(0);
    for (text, parameter) in rows {
        let (least, most) = (parameter.write(parameter.least), parameter.write(parameter.most));
        let about = wrapped(&format!("{}, from {least} to {most}", parameter.about), &" ".repeat(width + 4));
        let _ = writeln!(out, "  {text}{}  {about}", " ".repeat(width - text.chars().count()));
    }
    out
}

fn unit(measures: Measurement) -> &'static str {
    match measures {
        Measurement::Happens => "share",
        Measurement::Length => "ms",
        Measurement::Count => "count",
    }
}

fn word(statistic: Statistic) -> String {
    match statistic {
        Statistic::Share => "share".into(),
        Statistic::Mean => "mean".into(),
        Statistic::Quantile(500) => "median".into(),
        Statistic::Quantile(per_mille) => format!("p{}", f64::from(per_mille) / 10.0),
        Statistic::LongestOf(of) => format!("longest of {}", thousands(of.into())),
        Statistic::Longer(than) => format!("over {than}"),
    }
}

fn aligned(rows: &[[String; 6]]) -> String {
    let widths: Vec<usize> =
        (0..5).map(|at| rows.iter().map(|row| row[at].chars().count()).max().unwrap_or(0)).collect();
    let mut out = String::new();
    for row in rows {
        let _ = write!(out, " ");
        for (at, cell) in row.iter().enumerate() {
            let pad = widths.get(at).map_or(0, |width| width - cell.chars().count());
            let _ = write!(out, " {cell}{} ", " ".repeat(pad));
        }
        out.truncate(out.trim_end().len());
        out.push('\n');
    }
    out
}
