//! Which calls are retries: a call of the same operation that begins after one has failed.
//!
//! A loop that goes on after a failure looks the same. But in a loop the failure is sometimes the last call, and a first attempt that is
//! retried never is. So all visits of one kind decide together.

use super::visits::{Made, TOLERANCE, To, Visit};
use super::{Name, Side, Span, quantile};
use faultlab_core::engine::ordered::OrderedMap;

/// The attempts of one call, in their order.
pub(super) type Attempts<'v> = Vec<&'v Made>;

/// Some tracers mark a call that its program has aborted only by leaving out the status that most of its kind have.
pub(super) fn fail_aborted_calls(spans: &mut [Span]) {
    let may_be_aborted = |span: &Span| span.side == Side::Client && !span.failed && !span.is_cancelled;
    let mut answered: OrderedMap<_, i64> = OrderedMap::new();
    for span in spans.iter().filter(|span| may_be_aborted(span)) {
        let Some(is_answered) = span.is_answered else { continue };
        *answered.entry((span.service, span.operation, span.peer)).or_default() += if is_answered { 1 } else { -1 };
    }
    for span in spans.iter_mut().filter(|span| may_be_aborted(span) && span.is_answered == Some(false)) {
        span.failed = answered[&(span.service, span.operation, span.peer)] > 0;
    }
}

/// Some programs limit the time of a call by cancelling it. Its request goes on, and all such calls end after the same time.
pub(super) fn fail_cancelled_calls(spans: &mut [Span], tree: &[(usize, Option<usize>)]) {
    let mut is_within_cancelled = vec![false; spans.len()];
    let mut calls: OrderedMap<_, (Vec<usize>, Vec<u64>)> = OrderedMap::new();
    for &(place, parent) in tree {
        is_within_cancelled[place] =
            parent.is_some_and(|parent| is_within_cancelled[parent] || spans[parent].is_cancelled);
        let span = &spans[place];
        if span.side == Side::Client && !span.failed && !is_within_cancelled[place] {
            let (cancelled, successes) = calls.entry((span.service, span.operation, span.peer)).or_default();
            if span.is_cancelled { cancelled.push(place) } else { successes.push(span.length) }
        }
    }
    for (cancelled, successes) in calls.into_values() {
        if have_timeout(&Vec::from_iter(cancelled.iter().map(|place| spans[*place].length)), &successes) {
            for place in cancelled {
                spans[place] = Span { failed: true, is_cancelled: false, is_answered: Some(false), ..spans[place] };
            }
        }
    }
}

/// Attempts that are given up after the same time have a timeout, and a busy program notices some late. If successes take
/// longer, they were cancelled.
pub(super) fn have_timeout(given_up: &[u64], successes: &[u64]) -> bool {
    let shortest = quantile(given_up, 10);
    given_up.len() >= 3 && quantile(given_up, 55).max(quantile(successes, 99)) <= shortest + shortest / 10
}

/// The service that a call goes to.
pub(super) fn service(call: &Made, visits: &[Visit]) -> Name {
    match call.to {
        To::Visit(place) => visits[place].service,
        To::Peer(name) => name,
    }
}

/// The calls of a visit. Those of services for which `is_retried` holds are joined with the failed attempts before them.
pub(super) fn attempts<'v>(visit: &'v Visit, visits: &[Visit], is_retried: impl Fn(Name) -> bool) -> Vec<Attempts<'v>> {
    /// How many failed calls are remembered for each service, so that thousands of them take no time.
    const REMEMBERED: usize = 100;
    let operation = |call: &Made| if let To::Visit(place) = call.to { Some(visits[place].operation) } else { None };
    let mut calls: Vec<Attempts<'v>> = Vec::new();
    let mut failed: OrderedMap<Name, Vec<usize>> = OrderedMap::new();
    for call in &visit.calls {
        let service = service(call, visits);
        let open = failed.entry(service).or_default();
        let is_repeated = |place: &usize| {
            let last = calls[*place][calls[*place].len() - 1];
            let pairs = [operation(last).zip(operation(call)), last.request.zip(call.request)];
            let is_same = pairs.iter().flatten().all(|(one, other)| one == other);
            is_same && !call.is_queued && last.end <= call.begin + TOLERANCE
        };
        let place = open.iter().position(is_repeated).map_or(calls.len(), |at| open.remove(at));
        if place == calls.len() {
            calls.push(Vec::new());
        }
        calls[place].push(call);
        if call.failed && is_retried(service) && open.len() < REMEMBERED {
            open.push(place);
        }
    }
    calls
}

/// What visits of one kind do when a call of one service fails.
#[derive(Debug, Default)]
pub(super) struct Habit {
    /// How many visits call the service, how many calls and attempts they make, and how many attempts fail.
    pub(super) visits: u64,
    calls: u64,
    attempts: u64,
    failures: u64,
    /// How many first attempts failed, and how many of these no other followed.
    failed: u64,
    given_up: u64,
    /// The most attempts of one call.
    pub(super) longest: u64,
    /// Whether a call was seen to fail after a retry. Otherwise there may be more retries than were needed.
    pub(super) was_exhausted: bool,
    /// How long it waited before first retries.
    pub(super) waits: Vec<u64>,
    /// The same before second ones.
    pub(super) later_waits: Vec<u64>,
    /// How long the attempts took that succeeded.
    pub(super) successes: Vec<u64>,
    /// After how long it gave up on attempts that were still at work.
    pub(super) timeouts: Vec<u64>,
}

impl Habit {
    pub(super) fn add(&mut self, attempts: &[&Made]) {
        self.calls += 1;
        self.failures += attempts.iter().filter(|made| made.failed).count() as u64;
        self.attempts += attempts.len() as u64;
        self.longest = self.longest.max(attempts.len() as u64);
        self.timeouts.extend(attempts.iter().filter(|made| made.timed_out).map(|made| made.end - made.begin));
        self.successes.extend(attempts.iter().filter(|made| !made.failed).map(|made| made.end - made.begin));
        self.later_waits.extend(attempts.get(2).map(|third| third.begin.saturating_sub(attempts[1].end)));
        self.failed += u64::from(attempts[0].failed);
        match attempts {
            [only] => self.given_up += u64::from(only.failed),
            [first, second, ..] => {
                self.waits.push(second.begin.saturating_sub(first.end));
                self.was_exhausted |= attempts.iter().all(|made| made.failed);
            }
            [] => {}
        }
    }

    /// How many retries the scenario needs: as many as were seen, unless they succeeded far more often than first attempts.
    ///
    /// In a scenario all attempts fail alike. If that would fail calls that in fact never failed, further retries make up for it.
    pub(super) fn needed_retries(&self) -> u64 {
        const MOST_ADDED: u64 = 5;
        let calls = self.calls as f64;
        let failing = self.failures as f64 / self.attempts as f64;
        // Three failures that did not happen are no chance, and one in 200 calls shows in the errors.
        let is_too_many = |attempts: u64| libm::pow(failing, attempts as f64) * calls > f64::max(3.0, calls / 200.0);
        let mut attempts = self.longest;
        while !self.was_exhausted && attempts < self.longest + MOST_ADDED && is_too_many(attempts) {
            attempts += 1;
        }
        attempts - 1
    }

    /// Whether failures end a visit's calls less than half as often as they would in a loop.
    pub(super) fn retries(&self) -> bool {
        self.longest > 1 && 2 * self.given_up * self.attempts < self.failed * self.visits
    }
}
