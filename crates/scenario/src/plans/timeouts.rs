//! Drawn timeouts on a network that the file has chosen.
//!
//! Patterns draw their timeouts for the default network. On a slower one, every request would time out. So all timeouts grow with the
//! round trip, by the same factor, which keeps a heartbeat shorter than the election timeout.

use crate::file::Scenario;
use crate::tables::latency::Latency;
use faultlab_core::engine::{ByteRate, Span, SpanRange};
use toml::{Table, Value};

/// The round trip by the defaults of scenario files: 10 ms each way, and a sync of 2 ms.
pub(super) const USUAL: Span = Span::from_millis(22);

/// The size of a small message, in bytes.
const MESSAGE: u64 = 100;

/// The settings that decide how long a round trip takes.
const CAUSES: [(&str, &str); 5] =
    [("network", "latency"), ("network", "link"), ("network", "bandwidth"), ("disk", "sync"), ("nodes", "work")];

/// How long a request, its write and its answer take on the slowest link, each at its 99th percentile. `None` if the file leaves all
/// this to the defaults.
pub(super) fn round_trip(file: &Scenario, said: &Table) -> Option<Span> {
    if !CAUSES.iter().any(|(section, key)| said.get(*section).is_some_and(|section| section.get(key).is_some())) {
        return None;
    }
    let network = &file.network;
    let p99 = |latency: &Latency| latency.distribution().draw(u64::MAX / 100 * 99);
    let way = |latency: &Latency, bandwidth: Option<ByteRate>| {
        p99(latency) + bandwidth.map_or(Span::ZERO, |rate| rate.time_for(MESSAGE))
    };
    let links = network.link.iter();
    let links =
        links.map(|link| way(link.latency.as_ref().unwrap_or(&network.latency), link.bandwidth.or(network.bandwidth)));
    let slowest = links.fold(way(&network.latency, network.bandwidth), Span::max);
    Some((slowest + file.nodes.work).times(2) + p99(&file.disk.sync))
}

/// The timeouts of a pattern, and the round trip that they must fit.
pub(super) struct Timeouts {
    /// [`Pattern::TIMEOUTS`](crate::Pattern::TIMEOUTS).
    pub(super) keys: &'static [&'static str],
    pub(super) round_trip: Span,
}

impl Timeouts {
    /// Versions of a drawn `[config]` that fit, the best first. Longer timeouts may contradict those that the file has `said`, so the
    /// last version has the file's `own`.
    pub(super) fn fit(&self, own: Table, mut drawn: Table, said: Option<&Table>) -> Vec<Table> {
        let mut plain = drawn.clone();
        for (key, value) in &drawn {
            let before = own.get(key);
            if self.within(key, value) != before.map(|value| self.within(key, value)).unwrap_or_default() {
                plain.remove(key);
                plain.extend(before.map(|value| (key.clone(), value.clone())));
            }
        }
        if plain == drawn {
            return vec![drawn];
        }
        for (key, value) in drawn.iter_mut().filter(|(key, _)| said.is_none_or(|said| !said.contains_key(*key))) {
            self.stretch(key, value);
        }
        vec![drawn, plain]
    }

    /// The timeouts in a setting: the setting itself, or those in its tables.
    fn within<'v>(&self, key: &str, value: &'v Value) -> Vec<&'v str> {
        match value {
            Value::String(text) if self.keys.contains(&key) => vec![text],
            Value::Table(table) => table.iter().flat_map(|(key, value)| self.within(key, value)).collect(),
            _ => Vec::new(),
        }
    }

    pub(super) fn stretch(&self, key: &str, value: &mut Value) {
        match value {
            Value::String(text) if self.keys.contains(&key) => {
                if let Ok(range) = text.parse::<SpanRange>() {
                    *text = SpanRange::new(self.stretched(range.min), self.stretched(range.max)).to_string();
                }
            }
            Value::Table(table) => table.iter_mut().for_each(|(key, value)| self.stretch(key, value)),
            _ => {}
        }
    }

    /// In whole milliseconds. Zero switches a mechanism off, so it stays.
    fn stretched(&self, length: Span) -> Span {
        if length.is_zero() {
            return length;
        }
        let nanos = |span: Span| u128::from(span.as_nanos());
        let grown = nanos(length) * nanos(self.round_trip.max(USUAL)) / nanos(USUAL);
        let millis = grown.max(nanos(self.round_trip)).div_ceil(1_000_000);
        Span::from_millis(1).times(u64::try_from(millis).unwrap_or(u64::MAX))
    }
}
