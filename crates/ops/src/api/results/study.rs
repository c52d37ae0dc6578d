//! The result of a study: what was expected, and what was measured.

use faultlab_core::engine::printable::thousands;
use faultlab_scenario::study::{Figure, Law, Measurement, Model, Prediction, Statistic, Study, Values};
use faultlab_search::explore::study::{Comparison, Estimate, Measured, estimate, measure, measure_at};
use serde::Serialize;
use std::collections::BTreeMap;

/// A published result, measured.
pub struct Sheet {
    pub name: &'static str,
    pub about: &'static str,
    pub source: &'static str,
    pub assumes: &'static str,
    /// The parameters, if it has any.
    pub values: Option<Values>,
    pub parts: Vec<Part>,
    pub figures: &'static [Figure],
    pub law: Option<Law>,
}

/// One of its cases.
pub struct Part {
    pub measures: Measurement,
    /// What readers should know of this case in addition to what it always says.
    pub remark: String,
    pub measured: Measured,
}

#[derive(Serialize)]
pub struct StudySummary<'a> {
    study: &'static str,
    source: &'static str,
    assumes: &'static str,
    parameters: BTreeMap<&'static str, String>,
    /// Null if the cases have different units.
    unit: Option<&'static str>,
    cases: Vec<Case<'a>>,
}

#[derive(Serialize)]
struct Case<'a> {
    case: &'a str,
    unit: &'static str,
    trials: u32,
    comparisons: Vec<Compared>,
    remark: &'a str,
}

#[derive(Serialize)]
struct Compared {
    statistic: String,
    published: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    by: Option<String>,
    measured: Option<f64>,
    low: Option<f64>,
    high: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    agrees: Option<bool>,
}

impl Part {
    pub fn remark(&self) -> &str {
        if self.remark.is_empty() { self.measured.remark } else { &self.remark }
    }

    /// What was measured where nothing was published.
    pub fn alone(&self) -> Option<Estimate> {
        let measurements = &self.measured.lengths;
        let is_alone = self.measured.comparisons.is_empty();
        is_alone.then(|| estimate(Statistic::Mean, measurements, measurements.len() as u32)).flatten()
    }

    fn case(&self) -> Case<'_> {
        let compared = |comparison: Option<&Comparison>, estimate: Option<Estimate>| Compared {
            statistic: word(comparison.map_or(Statistic::Mean, |it| it.published.statistic)),
            published: comparison.map(|it| it.published.value),
            by: comparison.map(|it| it.published.by.words().to_string()),
            measured: estimate.map(|it| it.value),
            low: estimate.map(|it| it.low),
            high: estimate.map(|it| it.high),
            agrees: comparison.map(|it| it.agrees),
        };
        let published = self.measured.comparisons.iter().map(|it| compared(Some(it), it.measured));
        Case {
            case: &self.measured.case,
            unit: unit(self.measures),
            trials: self.measured.trials,
            comparisons: published.chain(self.alone().map(|estimate| compared(None, Some(estimate)))).collect(),
            remark: self.remark(),
        }
    }
}

impl Sheet {
    /// Measures a study on `jobs` threads, with its own number of trials unless another is given.
    pub fn of_study(study: &'static Study, trials: Option<u32>, jobs: usize) -> Self {
        let trials = trials.unwrap_or(study.trials);
        let part = |case| Part {
            measures: study.measures,
            remark: String::new(),
            measured: measure(study, case, trials, jobs),
        };
        Self {
            name: study.name,
            about: study.about,
            source: study.source,
            assumes: study.assumes,
            values: None,
            parts: (0..(study.cases)().len()).map(part).collect(),
            figures: study.figures,
            law: study.law,
        }
    }

    /// The same for a model with these values.
    pub fn of_model(model: &'static Model, values: &Values, trials: Option<u32>, jobs: usize) -> Self {
        let trials = trials.unwrap_or(model.trials);
        let part = |(case, expected): (usize, Prediction)| Part {
            measures: expected.measures,
            remark: expected.remark,
            measured: measure_at(model, values, case, trials, jobs),
        };
        Self {
            name: model.name,
            about: model.about,
            source: model.source,
            assumes: model.assumes,
            values: Some(values.clone()),
            parts: (model.cases)(values).into_iter().enumerate().map(part).collect(),
            figures: &[],
            law: None,
        }
    }

    /// Whether everything is as close to what was published as it should be.
    pub fn agrees(&self) -> bool {
        self.parts.iter().flat_map(|part| &part.measured.comparisons).all(|comparison| comparison.agrees)
    }

    pub fn summary(&self) -> StudySummary<'_> {
        let first = self.parts.first().map(|part| unit(part.measures));
        let values = self.values.iter().flat_map(Values::written);
        StudySummary {
            study: self.name,
            source: self.source,
            assumes: self.assumes,
            parameters: values.map(|(parameter, value)| (parameter.name, value)).collect(),
            unit: first.filter(|first| self.parts.iter().all(|part| unit(part.measures) == *first)),
            cases: self.parts.iter().map(Part::case).collect(),
        }
    }
}

fn unit(measures: Measurement) -> &'static str {
    match measures {
        Measurement::Happens => "share",
        Measurement::Length => "ms",
        Measurement::Count => "count",
    }
}

pub fn word(statistic: Statistic) -> String {
    match statistic {
        Statistic::Share => "share".into(),
        Statistic::Mean => "mean".into(),
        Statistic::Quantile(500) => "median".into(),
        Statistic::Quantile(per_mille) => format!("p{}", f64::from(per_mille) / 10.0),
        Statistic::LongestOf(of) => format!("longest of {}", thousands(of.into())),
        Statistic::Longer(than) => format!("over {than}"),
    }
}
