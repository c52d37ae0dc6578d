//! A load that changes over time: points that are joined by straight lines.

use faultlab_core::engine::printable::count;
use faultlab_core::engine::{Rate, Span};
use faultlab_scenario::kit::csv;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

/// Rates by time. Before its first point and after its last one the rate is constant.
#[derive(Clone, Debug, Eq)]
pub struct Curve {
    /// At least one, in the order of their times.
    points: Arc<[(Span, Rate)]>,
    peak: Rate,
    as_read: Option<Arc<str>>,
}

impl PartialEq for Curve {
    fn eq(&self, other: &Self) -> bool {
        self.points == other.points
    }
}

const FASTEST: Rate = Rate::per_second(1_000_000);

impl Curve {
    fn new(mut points: Vec<(Span, Rate)>) -> Result<Self, String> {
        points.sort_unstable();
        if let Some(pair) = points.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            return Err(format!("the curve has two rates at {}: leave one of them out", pair[0].0));
        }
        let peak = points.iter().map(|(_, rate)| *rate).max().filter(|peak| peak.as_millihertz() > 0);
        let peak = peak.ok_or("the curve has no rate above 0, so no client ever asks: add a point with one")?;
        if peak > FASTEST {
            return Err(format!("the curve rises to {peak}, and {FASTEST} is the most: choose lower rates"));
        }
        Ok(Self { points: points.into(), peak, as_read: None })
    }

    fn of_file(csv::Series { points, column, repairs, .. }: csv::Series) -> Result<Self, String> {
        let curve = Self::new(points)?;
        let (end, _) = curve.points[curve.points.len() - 1];
        let highest = curve.points.iter().find(|(_, rate)| *rate == curve.peak);
        let rates = count(curve.points.len() as u64, "rate");
        let (start, _) = curve.points[0];
        let first = if start.is_zero() { String::new() } else { format!(" the first holds until {start},") };
        let as_read = highest.map(|(time, peak)| {
            format!("{rates} from {column},{first} the last at {end}; the highest is {peak} at {time}{repairs}").into()
        });
        Ok(Self { as_read, ..curve })
    }

    /// In the order of their times.
    pub fn points(&self) -> &[(Span, Rate)] {
        &self.points
    }

    pub fn peak(&self) -> Rate {
        self.peak
    }

    /// How its file was read, so that a wrong column or unit shows.
    pub fn as_read(&self) -> Option<Arc<str>> {
        self.as_read.clone()
    }

    /// How long it takes from `now` until as many requests have come as would come within `gap` at the peak. `Span::MAX` if they never do.
    pub fn stretch(&self, now: Span, gap: Span) -> Span {
        // Requests are the area under the curve. It is doubled here, so that the area of a trapezoid needs no division.
        let mut needed = 2 * u128::from(gap.as_nanos()) * u128::from(self.peak.as_millihertz());
        let mut from = now.as_nanos();
        let first = self.points.partition_point(|(at, _)| *at <= now);
        for next in first..self.points.len() {
            let end = self.points[next].0.as_nanos();
            let rate = self.rate(next, from);
            let area = |until: u64| u128::from(until - from) * (rate + self.rate(next, until));
            if area(end) < needed {
                needed -= area(end);
                from = end;
                continue;
            }
            let mut low = from;
            let mut high = end;
            while low < high {
                let middle = low + (high - low) / 2;
                match area(middle) < needed {
                    true => low = middle + 1,
                    false => high = middle,
                }
            }
            return Span::from_nanos(low - now.as_nanos());
        }
        let last = u128::from(self.points[self.points.len() - 1].1.as_millihertz());
        let rest = needed.checked_div(2 * last).and_then(|rest| u64::try_from(rest).ok());
        rest.map_or(Span::MAX, |rest| Span::from_nanos((from - now.as_nanos()).saturating_add(rest)))
    }

    /// The rate in millihertz at a moment on the line that leads to the point `next`.
    fn rate(&self, next: usize, at: u64) -> u128 {
        let (end, after) = self.points[next];
        let after = u128::from(after.as_millihertz());
        let Some((begin, before)) = next.checked_sub(1).map(|last| self.points[last]) else { return after };
        let passed = u128::from(at - begin.as_nanos());
        let left = u128::from(end.as_nanos() - at);
        (u128::from(before.as_millihertz()) * left + after * passed) / (passed + left)
    }
}

/// A rate as a curve has it: with a unit or per second, and perhaps 0.
fn rate(text: &str) -> Option<Rate> {
    let (number, unit) = text.split_once('/').unwrap_or((text, "s"));
    let (whole, fraction) = number.trim().split_once('.').unwrap_or((number.trim(), ""));
    if whole.is_empty() || !whole.chars().chain(fraction.chars()).all(|digit| digit.is_ascii_digit() || digit == '_') {
        return None;
    }
    // Monitoring systems export averages with many digits, and a rate has three.
    let number = format!("{whole}.{fraction:0<3.3}");
    match number.chars().all(|digit| matches!(digit, '0' | '.')) {
        true => Some(Rate::per_second(0)),
        false => format!("{number}/{unit}").parse().ok(),
    }
}

struct Points;

impl<'de> Visitor<'de> for Points {
    type Value = Curve;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("points such as { \"0s\" = \"10/s\", \"1m\" = \"500/s\" }, or a file such as \"load.csv\"")
    }

    /// The loader has put the text of a file in place of its name.
    fn visit_str<E: de::Error>(self, text: &str) -> Result<Curve, E> {
        if !text.contains(['\n', '\r']) {
            return Err(E::invalid_value(de::Unexpected::Str(text), &self));
        }
        let explain = |error: csv::CsvError| format!("line {} of the CSV: {}: {}", error.line, error.cause, error.cure);
        let read = || csv::rates_over_time(text).map_err(explain).and_then(Curve::of_file);
        csv::remembered(&text, read).map_err(E::custom)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Curve, A::Error> {
        let mut points = Vec::new();
        while let Some(at) = map.next_key::<String>()? {
            let at: Span = at.parse().map_err(de::Error::custom)?;
            let Written(rate) = map.next_value()?;
            points.push((at, rate));
        }
        Curve::new(points).map_err(de::Error::custom)
    }
}

/// The rate of a point in a scenario file.
struct Written(Rate);

impl<'de> Deserialize<'de> for Written {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = deserializer.deserialize_any(super::brief::Text("a rate, such as \"200/s\""))?;
        let wrong = || de::Error::custom(format!("`{text}` is no rate: write one such as \"200/s\" or \"0/s\""));
        rate(&text).map(Self).ok_or_else(wrong)
    }
}

impl<'de> Deserialize<'de> for Curve {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Points)
    }
}

/// Always as points, so that a scenario that is written down needs no other file.
impl Serialize for Curve {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.points.iter().map(|(at, rate)| (at.to_string(), rate.to_string())))
    }
}

impl JsonSchema for Curve {
    fn schema_name() -> Cow<'static, str> {
        "Curve".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let points = json_schema!({ "type": "object", "additionalProperties": { "type": ["string", "number"] } });
        json_schema!({ "anyOf": [{ "type": "string" }, points] })
    }
}
