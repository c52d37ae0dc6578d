//! Series from different periods. The rates of one moment add up, and those of Monday and Tuesday have a mean.

use super::rates::Window;
use super::series::{Series, Value};
use faultlab_core::engine::ordered::OrderedMap;

/// Takes all series of one metric of one service, and weighs each by its part of the time that they cover together. Returns the
/// number of periods.
pub(super) fn average(all: Vec<&mut Series>) -> usize {
    let mut all = Vec::from_iter(all.into_iter().filter_map(|series| Some((series.window?, series))));
    all.sort_by(|(one, _), (other, _)| one.begin.total_cmp(&other.begin));
    let mut periods = Vec::new();
    for (window, series) in &mut all {
        window.join(&mut periods, 0.0);
        series.period = periods.len();
    }
    let whole: f64 = periods.iter().map(|period| period.length()).sum();
    let latest = all.last().map_or(0.0, |(window, _)| window.begin);
    // Where two answers overlap, both have the same requests.
    let mut counted_until = OrderedMap::new();
    for (window, series) in all {
        series.has_ended |= window.end <= latest;
        let (Value::Rate(rate) | Value::Range { rate, .. }) = series.value else { continue };
        let until = counted_until.entry(&series.labels).or_insert(window.begin);
        let rest = Window { begin: window.begin.max(*until), ..window };
        *until = window.end.max(*until);
        let part = rest.length() / whole;
        series.value = match series.value {
            _ if rest.length() <= 0.0 => Value::Repeated,
            Value::Range { counted, .. } if rest == window => {
                Value::Range { rate: part * rate, counted: counted.map(|rate| part * rate) }
            }
            Value::Range { .. } => {
                let rate = part * rest.counted_rate(&series.samples);
                Value::Range { rate, counted: Some(rate) }
            }
            _ => Value::Rate(part * rate),
        };
    }
    periods.len()
}
