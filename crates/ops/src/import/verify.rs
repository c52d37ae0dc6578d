//! An import checks itself: it runs the scenario beside what was recorded, and tries another value for each guess.

use crate::{Cancellation, Control, Error, Limits, Result, Source, load};
use faultlab_core::engine::Span;
use faultlab_core::engine::metrics::Histogram;
use faultlab_core::sim::End;
use faultlab_import::{Guess, Imported, Recorded};
use faultlab_scenario::{Catalogue, RunOptions};

/// How far a simulated number may be from the recorded one: as a part of it, and for errors as a part of all requests.
const RATE: f64 = 0.1;
const ERRORS: f64 = 0.01;
const P50: f64 = 0.1;
const P99: f64 = 0.25;

/// How far an imported scenario can be trusted.
#[derive(Clone, Debug)]
pub struct Verification {
    /// How much each guess matters; `None` if the load is too high to try them.
    pub trials: Option<Trials>,
    /// The scenario beside the recording; `None` if nothing was recorded, or the load is too high to compare them.
    pub comparison: Option<Comparison>,
}

/// What the clients of a run saw.
#[derive(Clone, Copy, Debug)]
pub struct Seen {
    /// Requests in a second.
    pub rate: f64,
    /// The share of requests that failed, from 0 to 1.
    pub errors: f64,
    pub p50: Option<Span>,
    /// The 99th percentile of the latency.
    pub p99: Option<Span>,
}

/// What happens if the [busiest service](Imported::slowed) is slow.
#[derive(Clone, Debug)]
pub struct Trials {
    /// With the scenario as it was imported.
    pub usual: Seen,
    /// With another value for one guess.
    pub guesses: Vec<(Guess, Seen)>,
}

/// What another value of a guess changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Effect {
    /// How many requests fail.
    Errors,
    /// The 99th percentile of the latency.
    Latency,
}

impl Trials {
    /// The guess that changes the answer most. Failed requests count first, and the latency decides only if they hardly change.
    pub fn most_important(&self) -> Option<(&Guess, Effect)> {
        let most = |change: &dyn Fn(&Seen) -> f64, least: f64| {
            // In reverse, so that the first of equal guesses wins.
            let changes = self.guesses.iter().rev().map(|(guess, seen)| (guess, change(seen)));
            let most = changes.filter(|(_, change)| *change > least).max_by(|one, other| one.1.total_cmp(&other.1));
            most.map(|(guess, _)| guess)
        };
        let by_errors = most(&|seen| (seen.errors - self.usual.errors).abs(), ERRORS);
        let by_latency = most(&|seen| apart(nanos(self.usual.p99), nanos(seen.p99)), P99);
        by_errors.map(|guess| (guess, Effect::Errors)).or(by_latency.map(|guess| (guess, Effect::Latency)))
    }
}

/// The real system beside the scenario, both without faults.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Comparison {
    /// What the traces or metrics show.
    pub recorded: Recorded,
    /// What the scenario does.
    pub simulated: Seen,
}

/// A number that both a recording and a run have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    /// It may differ by a tenth.
    Rate,
    /// It may differ by one request in a hundred.
    Errors,
    /// It may differ by a tenth.
    P50,
    /// It may differ by a quarter.
    P99,
}

impl Comparison {
    /// Whether the measure was recorded, and the scenario differs from it by more than is allowed.
    pub fn differs(&self, measure: Measure) -> bool {
        let Self { recorded, simulated } = self;
        let latency = |recorded: Option<Span>, simulated, tolerance| {
            recorded.is_some() && apart(nanos(recorded), nanos(simulated)) > tolerance
        };
        match measure {
            Measure::Rate => recorded.rate.is_some_and(|recorded| apart(recorded, simulated.rate) > RATE),
            Measure::Errors => (recorded.errors - simulated.errors).abs() > ERRORS,
            Measure::P50 => latency(recorded.p50, simulated.p50, P50),
            Measure::P99 => latency(recorded.p99, simulated.p99, P99),
        }
    }
}

/// Runs an imported scenario with other values for its guesses, and beside what was recorded. `patterns` must have `services`.
///
/// # Errors
/// If a run does not fit the limits, or the caller stops the operation.
pub fn verify(patterns: &Catalogue, imported: &Imported, control: &mut Control) -> Result<Verification> {
    control.perform(|control| {
        let trial = imported.trial();
        let guesses = if trial.is_some() { imported.guesses() } else { Vec::new() };
        let replay = imported.recorded().and_then(|_| imported.replay());
        let texts: Vec<&String> = trial.iter().chain(guesses.iter().map(|guess| &guess.trial)).chain(&replay).collect();
        let (limits, token) = (control.limits, control.cancellation.clone());
        let mut all = Vec::new();
        control.each(
            texts.len(),
            &|number| simulate(patterns, texts[number], &limits, token.as_ref()),
            &mut |control, seen| {
                all.push(seen?);
                control.step(all.len(), Some(texts.len()))
            },
        )?;
        let simulated = replay.and_then(|_| all.pop());
        let comparison =
            imported.recorded().zip(simulated).map(|(recorded, simulated)| Comparison { recorded, simulated });
        let mut all = all.into_iter();
        let trials = all.next().map(|usual| Trials { usual, guesses: guesses.into_iter().zip(all).collect() });
        Ok(Verification { trials, comparison })
    })
}

fn simulate(patterns: &Catalogue, text: &str, limits: &Limits, token: Option<&Cancellation>) -> Result<Seen> {
    let loaded = load(patterns, Source::new("the imported scenario", text), limits)?;
    let report = loaded.scenario().with_cancellation(token).run(&RunOptions::default());
    if report.end == End::EventLimit {
        let message = "the imported scenario reaches the limit of events, so it cannot be checked";
        return Err(Error::input(message, "import it with --no-check"));
    }
    let stats = &report.stats;
    let failed = stats.failed + stats.unknown;
    // The percentiles of traces are those of their successes.
    let mut successes = Histogram::default();
    stats.series.bins().iter().for_each(|bin| successes.add(&bin.latency));
    Ok(Seen {
        rate: stats.invoked as f64 * 1e9 / report.duration.as_nanos() as f64,
        errors: failed as f64 / (failed + stats.ok).max(1) as f64,
        p50: successes.quantile(500),
        p99: successes.quantile(990),
    })
}

/// How far a number is from another, as a part of that.
fn apart(base: f64, number: f64) -> f64 {
    (number - base).abs() / base.max(f64::MIN_POSITIVE)
}

fn nanos(span: Option<Span>) -> f64 {
    span.map_or(0.0, |span| span.as_nanos() as f64)
}
