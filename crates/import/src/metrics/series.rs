//! Series of Prometheus: as a program exposes them, or as the API answers a query.

use super::rates::{Sample, Window};
use crate::Refusal;
use crate::json::{self, Many, Word};
use faultlab_core::engine::ordered::OrderedSet;
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::collections::BTreeMap;

/// One series with its value.
#[derive(Debug, Default)]
pub(super) struct Series {
    /// Empty for the result of a function such as `rate`.
    pub(super) name: String,
    pub(super) labels: BTreeMap<String, String>,
    pub(super) value: Value,
    /// Whether it ends before the others do, as that of a pod which was replaced.
    pub(super) has_ended: bool,
    /// The time that its answer is about.
    pub(super) window: Option<Window>,
    pub(super) samples: Vec<Sample>,
    /// The number of its period, among the series of its kind.
    pub(super) period: usize,
}

/// What the samples of a series amount to.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Value {
    /// A counter at one moment. It counts from a start that is not known.
    Count(f64),
    /// A rate that Prometheus has computed.
    Rate(f64),
    /// A counter over a range of time. `counted` is its rate once more, computed in another way.
    Range { rate: f64, counted: Option<f64> },
    #[default]
    TooFewSamples,
    /// An earlier series has the same labels and covers its time.
    Repeated,
}

/// Whole numbers without a name that reach this size are taken for counts. Real rates have fractions.
const LARGE_COUNT: f64 = 1_000.0;

impl Series {
    /// The first of these labels that says something.
    pub(super) fn label(&self, names: &[&str]) -> Option<&str> {
        let mut values = names.iter().filter_map(|name| self.labels.get(*name)).map(String::as_str);
        values.find(|value| !matches!(*value, "" | "unknown"))
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.labels.contains_key(name)
    }
}

/// Whether a text is in the format of exposition.
pub(crate) fn is_exposition(text: &str) -> bool {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let first = lines.find(|line| !line.starts_with('#') || line.starts_with("# TYPE "));
    first.is_some_and(|line| line.starts_with("# TYPE ") || line.contains("=\"") && exposed(line).is_some())
}

/// Reads all series of a text. Returns whether its server says that some may be missing.
pub(super) fn read(text: &str, take: &mut dyn FnMut(Series)) -> Result<bool, Refusal> {
    if text.trim_start().starts_with(['{', '[']) {
        let mut answers = Vec::new();
        json::each(text, |Many(more): Many<Answer<'_>>| answers.extend(more))?;
        let is_partial =
            answers.iter().any(|answer| answer.is_partial || answer.warnings.iter().flatten().next().is_some());
        answers.into_iter().try_for_each(|answer| queried(answer.data.result.0, take))?;
        return Ok(is_partial);
    }
    for (place, line) in
        text.lines().map(str::trim).enumerate().filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
    {
        let help = "a line looks like `name{label=\"value\"} 12`; the file may have been cut off";
        take(exposed(line).ok_or_else(|| Refusal::at(place + 1, "this is no series of Prometheus", help))?);
    }
    Ok(false)
}

/// A line such as `requests_total{code="200"} 12`.
fn exposed(line: &str) -> Option<Series> {
    let end = line.find(|letter: char| !letter.is_ascii_alphanumeric() && !matches!(letter, '_' | ':'))?;
    let mut rest = &line[end..];
    let mut labels = BTreeMap::new();
    if let Some(inner) = rest.strip_prefix('{') {
        rest = inner;
        while !rest.starts_with('}') {
            let (name, after) = rest.split_once("=\"")?;
            let length = quoted(after)?;
            labels.insert(name.trim().to_owned(), after[..length].to_owned());
            rest = after[length + 1..].trim_start_matches([',', ' ']);
        }
        rest = &rest[1..];
    }
    let value = rest.split_whitespace().next()?.parse().ok()?;
    Some(Series { name: line[..end].to_owned(), labels, value: Value::Count(value), ..Series::default() })
}

/// How long a text is up to its closing quote.
fn quoted(text: &str) -> Option<usize> {
    let mut is_escaped = false;
    text.bytes().position(|byte| {
        let ends = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        ends
    })
}

#[derive(Deserialize)]
struct Answer<'t> {
    #[serde(borrow, default)]
    data: Data<'t>,
    /// Thanos warns of a store that did not answer, and VictoriaMetrics says `isPartial`.
    #[serde(default)]
    warnings: Option<Vec<IgnoredAny>>,
    #[serde(default, rename = "isPartial")]
    is_partial: bool,
}

#[derive(Default, Deserialize)]
struct Data<'t> {
    #[serde(borrow, default)]
    result: Many<Queried<'t>>,
}

/// A series of an instant query has a `value`, and one of a range has `values`. Each is a time in seconds and a number.
#[derive(Deserialize)]
struct Queried<'t> {
    #[serde(default)]
    metric: BTreeMap<String, String>,
    #[serde(borrow, default)]
    value: Option<(f64, Word<'t>)>,
    #[serde(borrow, default)]
    values: Vec<(f64, Word<'t>)>,
}

impl Queried<'_> {
    /// The samples that are numbers, in the order of time.
    fn samples(&self) -> Vec<Sample> {
        let written = self.value.iter().chain(&self.values);
        let parsed = written.filter_map(|(time, value)| Some(Sample { time: *time, value: value.parse().ok()? }));
        let mut samples: Vec<Sample> = parsed.filter(|sample| sample.value.is_finite()).collect();
        samples.sort_by(|one, other| one.time.total_cmp(&other.time));
        samples.dedup_by_key(|sample| sample.time);
        samples
    }
}

/// Reads the series of one answer. They share its range of time.
fn queried(answer: Vec<Queried<'_>>, take: &mut dyn FnMut(Series)) -> Result<(), Refusal> {
    let all: Vec<Vec<Sample>> = answer.iter().map(Queried::samples).collect();
    let is_range = all.iter().any(|samples| samples.len() > 1);
    let windows = Vec::from_iter(Window::of(&all).into_iter().map(|window| (window, window.inner(&all))));
    let nameless = answer.iter().zip(&all).filter(|(series, _)| !series.metric.contains_key("__name__"));
    let nameless: Vec<&[Sample]> = nameless.map(|(_, samples)| &samples[..]).collect();
    let are_rates = !are_counters(&nameless)?;
    let steps: OrderedSet<u64> = nameless.into_iter().flatten().map(|sample| sample.time.to_bits()).collect();
    for (mut series, samples) in answer.into_iter().zip(all) {
        let name = series.metric.remove("__name__").unwrap_or_default();
        let own = samples.first().and_then(|first| windows.iter().find(|(window, _)| first.time <= window.end));
        let range = own.map(|(window, _)| *window).filter(|window| is_range && window.length() > 0.0);
        let inner = own.and_then(|(_, inner)| *inner);
        let value = if name.is_empty() && are_rates {
            // At a step where a series has no value, it had no requests.
            let is_within = |window: Window, step: u64| (window.begin..=window.end).contains(&f64::from_bits(step));
            let steps = range.map_or(1, |window| steps.iter().filter(|step| is_within(window, **step)).count());
            let sum = samples.iter().map(|sample| sample.value).reduce(|sum, rate| sum + rate);
            sum.map(|sum| Value::Rate(sum / steps as f64))
        } else if is_range {
            let counted = inner.map(|inner| inner.counted_rate(&samples));
            range.and_then(|window| window.rate(&samples)).map(|rate| Value::Range { rate, counted })
        } else {
            samples.first().map(|sample| Value::Count(sample.value))
        };
        let has_ended = inner.is_some_and(|inner| inner.outlasts(&samples));
        let window = range.or(samples.first().filter(|_| value.is_some()).map(Window::before));
        let value = value.unwrap_or_default();
        take(Series { name, labels: series.metric, value, has_ended, window, samples, period: 0 });
    }
    Ok(())
}

/// Whether series without names are counters. Both `sum` and `rate` drop the name, so only the numbers can tell.
fn are_counters(all: &[&[Sample]]) -> Result<bool, Refusal> {
    let values = || all.iter().copied().flatten().map(|sample| sample.value);
    if values().any(|value| value.fract() != 0.0) {
        return Ok(false);
    }
    let pairs = || all.iter().flat_map(|samples| samples.windows(2));
    let rises = pairs().filter(|pair| pair[1].value > pair[0].value).count();
    let falls = pairs().filter(|pair| pair[1].value < pair[0].value).count();
    let are_counters = rises > falls || values().any(|value| value >= LARGE_COUNT);
    // A sum falls when one of its pods ends, and what the others counted meanwhile is lost.
    if are_counters && falls > 0 {
        return Err(Refusal::whole(
            "the series have no names, and may be rates or sums of counters that were reset",
            "query the counters without `sum`, as in `istio_requests_total[10m]`",
        ));
    }
    Ok(are_counters)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(text: &str) -> Result<Vec<Series>, Refusal> {
        let mut all = Vec::new();
        read(text, &mut |series| all.push(series)).map(|_| all)
    }

    #[test]
    fn a_label_may_hold_braces_and_quotes_and_a_line_may_end_with_a_timestamp() {
        let series = all("# TYPE up gauge\nup{path=\"/a},\\\"b\",code=\"200\",} 1.5e3 1700000000\n").unwrap();
        assert_eq!((series[0].label(&["code"]), series[0].value), (Some("200"), Value::Count(1_500.0)));
        assert_eq!(all("up 1\nup{code=\"2").err().map(|refusal| refusal.line), Some(2));
    }
}
