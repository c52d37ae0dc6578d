//! The numbers that a pattern is about, as tables of runs show them.

use crate::tables::expect::Limit;
use faultlab_core::engine::Span;
use faultlab_core::sim::Stats;

/// A number that tells a failure of a pattern from its cure, such as its lost writes.
///
/// ```
/// use faultlab::scenario::Headline;
///
/// const HEADLINES: &[Headline] = &[
///     Headline::remark("lost writes", "Data", "lost").out_of("acknowledged"),
///     Headline::counter("blocked time", "in_doubt_us").in_units_of(faultlab::engine::Span::from_micros(1)),
/// ];
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Headline {
    label: &'static str,
    /// What the remark with the number is about; `None` if the number is a counter.
    remark: Option<&'static str>,
    name: &'static str,
    whole: Option<&'static str>,
    /// A number that must not be zero if this one is to mean anything.
    given: Option<&'static str>,
    unit: Option<Span>,
    is_in_thousandths: bool,
}

/// What a [`Headline`] came to in one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    /// A count or a length of time.
    pub value: Limit,
    /// The whole that the count is a part of: 209 in "31 of 209".
    pub out_of: Option<u64>,
    /// Whether the count 143 stands for 0.143.
    pub is_in_thousandths: bool,
}

impl Headline {
    /// One of the pattern's counters, under a label of one or two words.
    pub const fn counter(label: &'static str, name: &'static str) -> Self {
        Self { label, remark: None, name, whole: None, given: None, unit: None, is_in_thousandths: false }
    }

    /// One of the counts of the [`Remark`](faultlab_check::Remark) that is `about` this.
    pub const fn remark(label: &'static str, about: &'static str, name: &'static str) -> Self {
        Self { label, remark: Some(about), name, whole: None, given: None, unit: None, is_in_thousandths: false }
    }

    /// The number is a part of this other counter, or of this other count of its remark.
    pub const fn out_of(self, whole: &'static str) -> Self {
        Self { whole: Some(whole), ..self.given(whole) }
    }

    /// The number means nothing if this other one is zero, as a mean of no values does.
    pub const fn given(self, other: &'static str) -> Self {
        Self { given: Some(other), ..self }
    }

    /// The number is a length of time, counted in this unit.
    pub const fn in_units_of(self, unit: Span) -> Self {
        Self { unit: Some(unit), ..self }
    }

    /// The number counts thousandths, and is shown as a decimal.
    pub const fn in_thousandths(self) -> Self {
        Self { is_in_thousandths: true, ..self }
    }

    /// Its name in the head of a column.
    pub const fn label(&self) -> &'static str {
        self.label
    }

    /// The counter that it shows, unless it comes from a remark.
    pub fn counter_name(&self) -> Option<&'static str> {
        self.remark.is_none().then_some(self.name)
    }

    /// Its value in a run; `None` if the run made no such remark, or if the number means nothing.
    pub fn read(&self, stats: &Stats) -> Option<Reading> {
        let number = self.number(stats, self.name)?;
        if self.given.is_some_and(|other| self.number(stats, other) == Some(0)) {
            return None;
        }
        let out_of = self.whole.and_then(|whole| self.number(stats, whole));
        let value = match self.unit {
            Some(unit) => Limit::Time(Span::from_nanos(unit.as_nanos().saturating_mul(number))),
            None => Limit::Count(number),
        };
        Some(Reading { value, out_of, is_in_thousandths: self.is_in_thousandths })
    }

    fn number(&self, stats: &Stats, name: &str) -> Option<u64> {
        let Some(about) = self.remark else { return Some(stats.note(name)) };
        stats.remarks().iter().find(|remark| remark.about == about)?.counts.get(name).copied()
    }
}
