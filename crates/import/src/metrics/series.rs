//! Series of Prometheus: as a program exposes them, or as the API answers a query.

use crate::Refusal;
use crate::json::{self, Many, Word};
use serde::Deserialize;
use std::collections::BTreeMap;

/// One series with its value.
pub(super) struct Series {
    /// Empty for the result of a function such as `rate`.
    pub(super) name: String,
    labels: BTreeMap<String, String>,
    pub(super) value: f64,
    /// Whether the value is one for each second. Otherwise it counts from a start that is not known.
    pub(super) is_rate: bool,
}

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

/// Reads all series of a text.
pub(super) fn read(text: &str, take: &mut dyn FnMut(Series)) -> Result<(), Refusal> {
    if text.trim_start().starts_with(['{', '[']) {
        return json::each(text, |Many(answers): Many<Answer<'_>>| {
            answers.into_iter().flat_map(|answer| answer.data.result.0).filter_map(queried).for_each(&mut *take);
        });
    }
    for (place, line) in
        text.lines().map(str::trim).enumerate().filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
    {
        let help = "a line looks like `name{label=\"value\"} 12`; the file may have been cut off";
        take(exposed(line).ok_or_else(|| Refusal::at(place + 1, "this is no series of Prometheus", help))?);
    }
    Ok(())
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
    Some(Series { name: line[..end].to_owned(), labels, value, is_rate: false })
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

fn queried(mut series: Queried<'_>) -> Option<Series> {
    let name = series.metric.remove("__name__").unwrap_or_default();
    let samples = series.value.iter().chain(&series.values);
    let samples: Vec<(f64, f64)> = samples.filter_map(|(time, value)| Some((*time, value.parse().ok()?))).collect();
    let (begin, first) = *samples.first()?;
    let (end, _) = *samples.last()?;
    let (value, is_rate) = if name.is_empty() {
        (samples.iter().map(|(_, value)| value).sum::<f64>() / samples.len() as f64, true)
    } else if end > begin {
        // A counter that falls has begun again at zero.
        let step = |pair: &[(f64, f64)]| if pair[1].1 < pair[0].1 { pair[1].1 } else { pair[1].1 - pair[0].1 };
        (samples.windows(2).map(step).sum::<f64>() / (end - begin), true)
    } else {
        (first, false)
    };
    Some(Series { name, labels: series.metric, value, is_rate })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(text: &str) -> Result<Vec<Series>, Refusal> {
        let mut all = Vec::new();
        read(text, &mut |series| all.push(series)).map(|()| all)
    }

    #[test]
    fn a_label_may_hold_braces_and_quotes_and_a_line_may_end_with_a_timestamp() {
        let series = all("# TYPE up gauge\nup{path=\"/a},\\\"b\",code=\"200\",} 1.5e3 1700000000\n").unwrap();
        assert_eq!((series[0].label(&["code"]), series[0].value), (Some("200"), 1_500.0));
        assert_eq!(all("up 1\nup{code=\"2").err().map(|refusal| refusal.line), Some(2));
    }

    #[test]
    fn a_counter_that_falls_has_begun_again() {
        let range =
            r#"{"data": {"result": [{"metric": {"__name__": "n"}, "values": [[0, "100"], [10, "130"], [20, "10"]]}]}}"#;
        let series = all(range).unwrap();
        assert_eq!((series[0].value, series[0].is_rate), ((30.0 + 10.0) / 20.0, true));
    }
}
