//! The measures that a pattern is about.

use super::Pattern;
use crate::tables::expect::Limit;
use crate::tables::measure::Unit;
use faultlab_core::engine::Span;
use faultlab_core::sim::{Remark, Stats, World};

/// What the remark is about that has the last values of gauges.
const AT_END: &str = "At the end";

/// A measure that the users of a pattern ask about, such as its lost writes.
///
/// It is in the summary of a run, in its JSON and in tables of variants, and `[expect]` can bound it by its [name](Self::name).
///
/// ```
/// use faultlab::scenario::Headline;
///
/// const HEADLINES: &[Headline] = &[
///     Headline::remark("lost writes", "Data", "lost").out_of("acknowledged"),
///     Headline::counter("blocked time", "in_doubt_us").in_units_of(faultlab::engine::Span::from_micros(1)),
///     Headline::gauge("backlog at end", "backlog"),
/// ];
/// assert_eq!(HEADLINES[0].name(), "lost_writes");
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

    /// The value of one of the pattern's gauges at the end of a run, added up over all nodes. Charts show how it got there.
    pub const fn gauge(label: &'static str, name: &'static str) -> Self {
        Self::remark(label, AT_END, name)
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

    /// The gauge that it shows, if it is one.
    pub fn gauge_name(&self) -> Option<&'static str> {
        (self.remark == Some(AT_END)).then_some(self.name)
    }

    /// Its name in `[expect]`: that of its counter if it shows one as it is, or else its label with underscores.
    pub fn name(&self) -> String {
        if let Some(counter) = self.counter_name().filter(|_| self.unit.is_none() && !self.is_in_thousandths) {
            return counter.to_owned();
        }
        let words = self.label.to_lowercase().replace('\'', "").replace(' ', "_");
        if self.is_in_thousandths { words + "_thousandths" } else { words }
    }

    /// Whether a run's counters or the text of a remark say it already.
    pub fn is_told(&self, stats: &Stats) -> bool {
        match self.remark {
            Some(about) => stats.remarks().iter().any(|remark| remark.about == about && !remark.text.is_empty()),
            None => self.name() == self.name,
        }
    }

    pub(crate) fn unit(&self) -> Unit {
        if self.unit.is_some() { Unit::Time } else { Unit::Count }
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

/// The last values of the gauges that the headlines of a pattern show, if there are any.
pub(crate) fn gauges_at_end<P: Pattern>(world: &World<P::Protocol>) -> Option<Remark> {
    let mut counts = Vec::new();
    for gauge in P::gauges().iter().filter(|gauge| P::HEADLINES.iter().any(|it| it.gauge_name() == Some(gauge.name))) {
        // Under some settings no node has the gauge, and 0 would be a wrong answer.
        let sum = world.ids().filter_map(|node| (gauge.read)(world, node)).reduce(u64::saturating_add);
        counts.extend(sum.map(|sum| (gauge.name, sum)));
    }
    (!counts.is_empty()).then(|| Remark::new(AT_END, "").with_counts(counts))
}
