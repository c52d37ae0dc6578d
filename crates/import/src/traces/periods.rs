//! When the requests of clients were recorded. Monday's traces beside Tuesday's tell nothing about the night between them.

use super::graph::{ENOUGH, asked};
use super::visits::Visit;
use super::{Name, quantile};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// A gap between requests ends a period if it is this many times as long as nine in ten. Chance makes none of that length.
const UNUSUAL: u64 = 50;

/// Within one file it must last so long too, because clients may have paused.
const SHORTEST_BREAK: Span = Span::from_secs(30);

/// The first and the last moment of something, in nanoseconds.
type Range = (u64, u64);

pub(super) struct Periods {
    all: Vec<Range>,
    /// When requests began, by a clock that stops between the periods.
    begins: Vec<u64>,
    pub(super) requests: u64,
    /// For how many requests each one stands, by the service that clients ask.
    weights: OrderedMap<Name, f64>,
}

fn extend(range: &mut Range, (first, last): Range) {
    *range = (range.0.min(first), range.1.max(last));
}

/// The time that the visits of each group cover.
fn ranges<K: Ord>(visits: &[Visit], group: impl Fn(&Visit) -> K) -> OrderedMap<K, Range> {
    let mut ranges = OrderedMap::new();
    for visit in visits.iter().filter(|visit| visit.begin > 0) {
        let moment = (visit.begin, visit.begin);
        extend(ranges.entry(group(visit)).or_insert(moment), moment);
    }
    ranges
}

impl Periods {
    pub(super) fn of(visits: &[Visit]) -> Self {
        let mut begins = Vec::from_iter(asked(visits).map(|visit| visit.begin).filter(|begin| *begin > 0));
        begins.sort_unstable();
        let usual = quantile(&Vec::from_iter(begins.windows(2).map(|pair| pair[1] - pair[0])), 90);
        let files = ranges(visits, |visit| visit.file);
        let is_break = |from: u64, to: u64| {
            let is_in_file = || files.values().any(|(first, last)| *first <= from && to <= *last);
            to - from > usual.saturating_mul(UNUSUAL) && (to - from > SHORTEST_BREAK.as_nanos() || !is_in_file())
        };
        let mut parts = Vec::from_iter(begins.chunk_by(|from, to| !is_break(*from, *to)));
        // Parts of less than a second are bursts, and the load is their mean.
        let time: u64 = parts.iter().map(|part| part[part.len() - 1] - part[0]).sum();
        if Span::from_nanos(time) < Span::from_secs(parts.len().saturating_sub(1) as u64) {
            parts = vec![&begins];
        }
        let requests = asked(visits).count() as u64;
        let mut periods = Self { all: Vec::new(), begins: Vec::new(), requests, weights: OrderedMap::new() };
        for part in parts {
            let before = periods.time().as_nanos();
            periods.all.push((part[0], part[part.len() - 1]));
            periods.begins.extend(part.iter().map(|begin| before + (begin - part[0])));
        }
        periods.weights = periods.weigh(visits);
        periods
    }

    /// A service that was exported by itself may have been recorded for a part of the time. Its requests then stand for more.
    fn weigh(&self, visits: &[Visit]) -> OrderedMap<Name, f64> {
        let export = |visit: &Visit| (self.index(visit), visit.file);
        let ranges = ranges(visits, export);
        let mut exports: OrderedMap<_, OrderedSet<Name>> = OrderedMap::new();
        let mut counts: OrderedMap<Name, u64> = OrderedMap::new();
        for visit in asked(visits).filter(|visit| visit.begin > 0) {
            exports.entry(export(visit)).or_default().insert(visit.service);
            *counts.entry(visit.service).or_default() += 1;
        }
        let weight = |service: Name| {
            // An export with the services that were recorded beside this one would have had it too.
            let beside: OrderedSet<&Name> = exports.values().filter(|all| all.contains(&service)).flatten().collect();
            let mut covered: OrderedMap<usize, Range> = OrderedMap::new();
            for (key, _) in exports.iter().filter(|(_, all)| all.iter().any(|other| beside.contains(&other))) {
                let (first, last) = self.all[key.0];
                let range = (ranges[key].0.max(first), ranges[key].1.min(last));
                extend(covered.entry(key.0).or_insert(range), range);
            }
            let time: u64 = covered.values().map(|(first, last)| last - first).sum();
            (time > 0).then(|| (service, self.time().as_nanos() as f64 / time as f64))
        };
        counts
            .into_iter()
            .filter(|(_, count)| *count >= 2 * ENOUGH)
            .filter_map(|(service, _)| weight(service))
            .collect()
    }

    pub(super) fn count(&self) -> usize {
        self.all.len()
    }

    /// The period that is nearest to a visit.
    pub(super) fn index(&self, visit: &Visit) -> usize {
        let next = self.all.partition_point(|(first, _)| *first <= visit.begin).max(1);
        let is_nearer = |(first, _): &Range| visit.begin > self.all[next - 1].1.midpoint(*first);
        if self.all.get(next).is_some_and(is_nearer) { next } else { next - 1 }
    }

    /// How long requests came.
    pub(super) fn time(&self) -> Span {
        Span::from_nanos(self.begins.last().copied().unwrap_or(0))
    }

    /// For how many requests one to this service stands.
    pub(super) fn weight(&self, service: Name) -> f64 {
        self.weights.get(&service).copied().unwrap_or(1.0)
    }

    /// The requests in 1,000 seconds, each counted once.
    pub(super) fn per_thousand_seconds(&self) -> u64 {
        let gaps = u128::from(self.requests.saturating_sub(self.count() as u64)) * 1_000_000_000_000;
        gaps.checked_div(self.time().as_nanos().into()).unwrap_or(0).min(u64::MAX.into()) as u64
    }

    /// The rate without the first and the last twentieth of the requests. The scenario's rate rests on the times of the very
    /// first and last, so one stray trace can spoil it.
    pub(super) fn inner_rate(&self) -> Option<f64> {
        let margin = self.begins.len() / 20;
        let inner = &self.begins[margin..self.begins.len() - margin];
        let nanos = inner.last()? - inner.first()?;
        (margin > 0 && nanos > 0).then(|| (inner.len() - 1) as f64 * 1e9 / nanos as f64)
    }
}
