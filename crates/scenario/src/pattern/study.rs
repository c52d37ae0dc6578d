//! Published results, and how to measure them here.
//!
//! A [`Study`] names numbers that were published or that follow from a formula, and a trial: one small run that yields
//! one measurement. Running a study gathers thousands of measurements and compares them with these numbers. It is the
//! strictest test that a simulator can have, because the expected values come from elsewhere.
//!
//! A study has a fixed list of cases. A [`Model`] has parameters, and computes its cases from what the reader chooses.

mod model;
mod values;

pub use model::{Model, Prediction, ratio};
pub use values::{Parameter, Unit, Values};

/// A published result.
#[derive(Clone, Copy, Debug)]
pub struct Study {
    /// Its name: `raft-election-time`.
    pub name: &'static str,
    /// What is measured, in a sentence.
    pub about: &'static str,
    /// Where the published values come from.
    pub source: &'static str,
    /// What was assumed to make the two comparable, and where they deviate.
    pub assumes: &'static str,
    /// What a measurement is.
    pub measures: Measurement,
    /// How many trials a case needs for the published tolerance.
    pub trials: u32,
    /// The settings that are compared.
    pub cases: fn() -> Vec<Case>,
    /// The pictures that it leaves: distributions of lengths, so none where something [happens](Measurement::Happens).
    pub figures: &'static [Figure],
    /// Where something happens: how often, as a setting changes.
    pub law: Option<Law>,
    /// One trial of the case at this place with this seed: how long something took; for [`Measurement::Happens`] one
    /// nanosecond if it happened and zero if not; for [`Measurement::Count`] a millisecond for each. `None` if it never came to
    /// an end.
    pub trial: fn(case: usize, seed: u64) -> Option<faultlab_core::engine::Span>,
}

/// What a measurement is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measurement {
    /// Whether something happened.
    Happens,
    /// How long something took.
    Length,
    /// How many there were of something.
    Count,
}

/// A picture of the distributions of some cases.
#[derive(Clone, Copy, Debug)]
pub struct Figure {
    /// The end of its file's name, after the study's; empty if there is but one.
    pub name: &'static str,
    /// What it shows, in a sentence.
    pub title: &'static str,
    /// The cases, by their places, in the order of the legend; all of them if none is named.
    pub cases: &'static [usize],
}

/// A picture of how often something happens as one setting changes: formulas as lines, and the cases that measure them.
#[derive(Clone, Copy, Debug)]
pub struct Law {
    /// What it shows, in a sentence.
    pub title: &'static str,
    /// The setting, which is a share.
    pub across: &'static str,
    /// The greatest that is shown.
    pub upto: f64,
    /// The formulas.
    pub lines: &'static [Line],
}

/// One formula of a [`Law`].
#[derive(Clone, Copy, Debug)]
pub struct Line {
    /// Its name in the legend.
    pub name: &'static str,
    /// How often it happens with this setting.
    pub formula: fn(f64) -> f64,
    /// The cases that measure it, by their places, and the setting of each.
    pub cases: &'static [(usize, f64)],
}

/// One of the settings that are compared.
#[derive(Clone, Debug)]
pub struct Case {
    /// The settings, in a few words.
    pub name: String,
    /// What is known about them.
    pub published: Vec<Published>,
    /// What readers of the comparison should know: why it deviates, or what was not published. Empty if nothing.
    pub remark: &'static str,
}

/// A number that is known beforehand.
#[derive(Clone, Copy, Debug)]
pub struct Published {
    /// Of which statistic.
    pub statistic: Statistic,
    /// Its value: a share, milliseconds, or a count.
    pub value: f64,
    /// How far off a measurement may be, relative to the value. For a share, three standard errors and 0.002 are allowed in
    /// any case.
    pub within: f64,
    /// Where it comes from.
    pub by: By,
}

/// Where a number that is known beforehand comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum By {
    /// It was printed, in the publication that is named here in a few words.
    Print(&'static str),
    /// It follows from a formula.
    Formula,
    /// Another program simulated the same model. That tests this program, not the model.
    Simulation,
}

impl By {
    /// The origin in a few words.
    pub fn words(self) -> &'static str {
        match self {
            Self::Print(whom) => whom,
            Self::Formula => "formula",
            Self::Simulation => "independent simulation",
        }
    }
}

/// A statistic of many measurements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statistic {
    /// The share of trials in which it happened.
    Share,
    /// The mean.
    Mean,
    /// The value that so many thousandths of the measurements do not exceed.
    Quantile(u32),
    /// The longest of so many trials. That is a random draw itself, and what was published is one such draw: its median,
    /// and the interval in which 90 of 100 such draws lie. It takes twenty times so many trials to say.
    LongestOf(u32),
    /// The share of trials that took longer than this, those without an end included.
    Longer(faultlab_core::engine::Span),
}
