//! Published results at parameters that the reader chooses.
//!
//! A [`Study`](super::Study) compares a fixed list of settings. A [`Model`] has parameters, such as how busy a server is, and computes what is
//! expected for any value of them. So its formula is tested wherever a reader wants to look, and not only where it was once tried.

use super::{By, Measurement, Parameter, Published, Statistic, Values};
use crate::pattern::settings::SettingProblem;
use faultlab_core::engine::Span;

/// A published result with parameters.
///
/// ```
/// use faultlab::engine::Span;
/// use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};
///
/// /// Of a number of coins, how many show heads.
/// const COINS: Model = Model::new("coins", "How many coins show heads", expected, trial)
///     .with_parameters(&[Parameter::count("coins", "How many coins are thrown", 10, 1, 64)]);
///
/// fn expected(values: &Values) -> Vec<Prediction> {
///     let coins = values.count("coins");
///     vec![Prediction::new(format!("{coins} coins"), Measurement::Count).mean(f64::from(coins) / 2.0, 0.05, By::Formula)]
/// }
///
/// fn trial(values: &Values, _case: usize, seed: u64) -> Vec<Span> {
///     let thrown = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (64 - values.count("coins"));
///     vec![ratio(thrown.count_ones().into(), 1)]
/// }
///
/// let values = COINS.at(["coins=20"]).unwrap();
/// assert_eq!((COINS.cases)(&values)[0].published[0].value, 10.0);
/// assert!(COINS.at(["coins=99"]).is_err());
/// ```
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Model {
    /// Its name: `supermarket`.
    pub name: &'static str,
    /// What is measured, in a sentence.
    pub about: &'static str,
    /// Where the expected values come from.
    pub source: &'static str,
    /// What was assumed to make the two comparable, and where they deviate.
    pub assumes: &'static str,
    /// What the reader can choose.
    pub parameters: &'static [Parameter],
    /// How many runs a case needs for the tolerance.
    pub trials: u32,
    /// What is wrong with values of which each lies in its range; the text has the cause and then the cure.
    pub problem: fn(&Values) -> Option<(String, String)>,
    /// What is expected of each case.
    pub cases: fn(&Values) -> Vec<Prediction>,
    /// One run of the case at this place with this seed, and what it measured: a length, or for shares and counts a [`ratio`]. A long run
    /// gives the mean of each of its parts, and one that never came to an end gives nothing.
    pub trial: fn(&Values, usize, u64) -> Vec<Span>,
}

impl Model {
    /// A model without parameters, whose cases need a single run each.
    pub const fn new(
        name: &'static str,
        about: &'static str,
        cases: fn(&Values) -> Vec<Prediction>,
        trial: fn(&Values, usize, u64) -> Vec<Span>,
    ) -> Self {
        Self { name, about, source: "", assumes: "", parameters: &[], trials: 1, problem: |_| None, cases, trial }
    }

    /// Where the expected values come from, and what was assumed.
    pub const fn with_source(self, source: &'static str, assumes: &'static str) -> Self {
        Self { source, assumes, ..self }
    }

    /// What the reader can choose.
    pub const fn with_parameters(self, parameters: &'static [Parameter]) -> Self {
        Self { parameters, ..self }
    }

    /// How many runs a case needs.
    pub const fn with_trials(self, trials: u32) -> Self {
        Self { trials, ..self }
    }

    /// What is wrong with values that do not go together: the cause, and the cure.
    pub const fn with_problem(self, problem: fn(&Values) -> Option<(String, String)>) -> Self {
        Self { problem, ..self }
    }

    /// The defaults, changed by these settings: `busy=80%`.
    ///
    /// # Errors
    /// If a parameter does not exist, or cannot have its value.
    pub fn at<'t>(&self, settings: impl IntoIterator<Item = &'t str>) -> Result<Values, SettingProblem> {
        let mut values = Values::of(self.parameters);
        for setting in settings {
            values.set(setting)?;
        }
        match (self.problem)(&values) {
            Some((message, help)) => Err(SettingProblem::at([self.name], message, help)),
            None => Ok(values),
        }
    }
}

/// What is expected of one case of a [`Model`].
#[derive(Clone, Debug)]
pub struct Prediction {
    /// The case, in a few words.
    pub case: String,
    pub measures: Measurement,
    /// What is known about it; nothing if it was never computed or measured.
    pub published: Vec<Published>,
    /// What readers of the comparison should know; empty if nothing.
    pub remark: String,
}

impl Prediction {
    /// A case of which nothing is known yet.
    pub fn new(case: impl Into<String>, measures: Measurement) -> Self {
        Self { case: case.into(), measures, published: Vec::new(), remark: String::new() }
    }

    /// The mean of its measurements: a share, milliseconds or a count. A measured mean may be off by `within`, relative to the value.
    pub fn mean(mut self, value: f64, within: f64, by: By) -> Self {
        self.published.push(Published { statistic: Statistic::Mean, value, within, by });
        self
    }

    /// In which share of the runs it happens.
    pub fn share(mut self, value: f64, by: By) -> Self {
        self.published.push(Published { statistic: Statistic::Share, value, within: 0.0, by });
        self
    }

    /// What readers of the comparison should know.
    pub fn with_remark(self, remark: impl Into<String>) -> Self {
        Self { remark: remark.into(), ..self }
    }
}

/// A share or a count as a measurement: so many, divided by so many.
pub fn ratio(amount: u64, of: u64) -> Span {
    let parts = u128::from(amount) * 1_000_000 / u128::from(of.max(1));
    Span::from_nanos(u64::try_from(parts).unwrap_or(u64::MAX))
}
