//! What limiters let in when a client asks as often as it can.

use faultlab_core::engine::{LocalTime, Rate, Span};
use faultlab_policy::serving::{FixedWindow, Gcra, SlidingCounter, SlidingLog, TokenBucket};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, ratio};

/// Bursts and a rate.
pub(super) const TOKEN_BUCKET: Model = Model::new(
    "token-bucket",
    "How many requests of a client that always asks are let in by a limit on their rate with a burst",
    |values| {
        // A token that is complete at the last moment may come a nanosecond too late.
        let admitted = values.float("burst") + libm::floor(values.float("rate") * values.float("time") / 1_000.0);
        let case = |name: &str| Prediction::new(name, Measurement::Count).mean(admitted, 1.01 / admitted, By::Formula);
        vec![case("a token bucket"), case("the generic cell rate algorithm")]
    },
    |values, case, _| {
        let (rate, burst) = (values.parts("rate"), values.parts("burst"));
        let per_second: Rate = format!("{}.{:03}/s", rate / 1_000, rate % 1_000).parse().expect("a rate was read");
        let (mut bucket, mut cells) = (TokenBucket::new(per_second, burst), Gcra::new(per_second, burst));
        let mut take = |now| if case == 0 { bucket.take(now) } else { cells.take(now) };
        let end = LocalTime::default() + values.length("time");
        let (mut now, mut admitted) = (LocalTime::default(), 0);
        while now <= end {
            // Moments between two tokens change nothing, so it is enough to ask four times as often as tokens come.
            admitted += (0..).take_while(|_| take(now)).count() as u64;
            now = now + Span::from_nanos((per_second.interval().as_nanos() / 4).max(1));
        }
        vec![ratio(admitted, 1)]
    },
)
.with_source(
    "Within a time t at most b + r t requests pass, for a rate r and a burst b. A client that always asks gets exactly the burst and \
     the whole tokens of that time",
    "The limiters are driven directly, without a network",
)
.with_parameters(&[
    Parameter::rate("rate", "How many requests are let in in the long run", 100, 1, 10_000),
    Parameter::count("burst", "How many at once", 10, 2, 10_000),
    Parameter::length("time", "For how long the client asks", Span::from_secs(60), Span::from_secs(1), Span::from_secs(600)),
]);

/// Limits that count by windows.
pub(super) const WINDOW_LIMITS: Model = Model::new(
    "window-limits",
    "How many requests limiters let in within a time, if they allow a number of requests in each such time",
    |values| {
        let (limit, after) = (values.float("limit"), values.float("after"));
        let case = |name: &str, admitted: f64| {
            Prediction::new(name, Measurement::Count).mean(admitted, 0.0, By::Formula)
        };
        vec![
            case("fixed windows, around an edge", 2.0 * limit),
            case("sliding log, in any time of this length", limit),
            case("sliding counter, up to this time after an edge", limit + libm::floor(limit * after)),
            case("sliding counter, in the worst time of this length", 2.0 * limit - 1.0),
        ]
    },
    |values, case, _| vec![ratio(greedy(values.parts("limit"), values.parts("after"), case), 1)],
)
.with_source(
    "A fixed window lets in its limit L just before an edge and again just after it. A sliding log never does. A sliding counter takes the \
     requests of the last window for evenly spread: after a share x of the next one L x more have come in, and less than 2 L in all",
    "The client asks as often as it can, from just before the edge of a window on. The limiters are driven directly, without a network",
)
.with_parameters(&[
    Parameter::count("limit", "How many requests are allowed in a window", 100, 1, 10_000),
    Parameter::percent("after", "For which share of the next window the client goes on", 10, 0, 99),
]);

/// Asks at the end of a window and then again and again up to some moment of the next one.
fn greedy(limit: u64, after: u64, case: usize) -> u64 {
    const WINDOW: Span = Span::from_secs(1);
    let (mut fixed, mut log) = (FixedWindow::new(limit, WINDOW), SlidingLog::new(limit as usize, WINDOW));
    let mut counter = SlidingCounter::new(limit, WINDOW);
    let mut take = |now| match case {
        0 => fixed.take(now),
        1 => log.take(now),
        _ => counter.take(now),
    };
    let mut admitted = |nanos| (0..).take_while(|_| take(LocalTime::from_nanos(nanos))).count() as u64;
    let edge = 10 * WINDOW.as_nanos();
    let until = match case {
        2 => WINDOW.as_nanos() * after / 1_000_000,
        _ => WINDOW.as_nanos() - 2,
    };
    let steps = 4 * limit;
    admitted(edge - 1) + (0..=steps).map(|step| admitted(edge + until * step / steps)).sum::<u64>()
}
