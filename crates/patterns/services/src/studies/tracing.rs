//! Which traces are kept: samplers that decide for a whole trace or for each span, and how fast Jaeger's share follows the load.

use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_policy::tracing::{Adaptive, Ratio};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// A share of all traces.
pub(super) const HEAD_SAMPLING: Model = Model::new(
    "head-sampling",
    "Which share of the traces is kept, and which of these are whole, if the identifier of the trace decides or each span for itself",
    |values| {
        let (share, spans) = (values.float("share"), values.float("spans"));
        let (whole, none) = (libm::pow(share, spans), libm::pow(1.0 - share, spans));
        let trials = values.float("traces") * f64::from(TRIALS);
        let case = |name: &str, expected: f64, of: f64| {
            let case = Prediction::new(name, Measurement::Happens);
            // Four standard errors. Of something too rare to be seen nothing is expected.
            match expected * of * trials {
                seen if seen < 100.0 => case.with_remark("Too rare to be measured with so few traces"),
                seen => case.mean(expected, 4.0 * libm::sqrt((1.0 - expected) / seen), By::Formula),
            }
        };
        vec![
            case("by the trace: a trace is kept", share, 1.0),
            case("by the trace: a kept trace is whole", 1.0, share),
            case("by the span: something of a trace is kept", 1.0 - none, 1.0),
            case("by the span: all of a trace is kept", whole, 1.0),
        ]
    },
    kept,
)
.with_source(
    "If a share p of N traces is kept, their number has the binomial distribution with the mean N p. If each of k spans is kept with \
     the probability p by itself, the whole trace is kept with the probability p^k, and nothing of it with (1 - p)^k",
    "The sampler is driven directly, with random identifiers",
)
.with_parameters(&[
    Parameter::percent("share", "Which share is kept", 10, 1, 100),
    Parameter::count("spans", "How many spans a trace has", 3, 1, 100),
    Parameter::count("traces", "How many traces there are in a run", 50_000, 100, 1_000_000),
])
.with_trials(TRIALS);

const TRIALS: u32 = 20;

fn kept(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let sampler = Ratio::new(values.share("share"));
    let mut rng = Stream::new(seed, Domain::Node, case as u64);
    let (mut all, mut some, mut whole) = (0, 0, 0);
    let spans = u64::from(values.count("spans"));
    for _ in 0..values.count("traces") {
        let trace = u128::from(rng.bits());
        // A sampler that decides for single spans looks at the identifier of the span.
        let kept = match case {
            0 | 1 => (0..spans).filter(|_| sampler.keeps(trace)).count() as u64,
            _ => (0..spans).filter(|_| sampler.keeps(rng.bits().into())).count() as u64,
        };
        all += u64::from(case != 1 || kept > 0);
        some += u64::from(kept > 0);
        whole += u64::from(kept == spans);
    }
    vec![ratio(if matches!(case, 0 | 2) { some } else { whole }, all)]
}

pub(super) const ADAPTIVE_SAMPLING: Model = Model::new(
    "adaptive-sampling",
    "How many minutes Jaeger's adaptive sampling takes to find the share that fits a new load",
    |values| {
        let (times, tolerance) = (values.float("times"), values.float("tolerance"));
        let up = |times: f64| libm::ceil(libm::log(times) / libm::log(1.5) - 1e-9).max(0.0);
        let case = |name: String, minutes: f64| Prediction::new(name, Measurement::Count).mean(minutes, 0.0, By::Formula);
        vec![
            case(format!("a share {times:.0} times as great, exactly"), up(times)),
            case(format!("the same within {:.0} %", 100.0 * tolerance), up(times * (1.0 - tolerance))),
            case(format!("a share {times:.0} times as small"), 1.0),
        ]
    },
    |values, case, _| {
        const MINUTE: Span = Span::from_secs(60);
        // Enough for counts to be exact: a million traces are wanted each second.
        let wanted = 1_000_000;
        let exact = Share::from_ppm(1);
        let tolerance = if case == 1 { values.share("tolerance") } else { exact };
        let mut sampler = Adaptive::new(Rate::per_second(wanted)).with_tolerance(tolerance);
        let fitting = wanted * 60 * 1_000;
        let requests = match case {
            2 => fitting * u64::from(values.count("times")),
            _ => fitting / u64::from(values.count("times")),
        };
        let minutes = (0..1_000).take_while(|_| sampler.kept(sampler.expected(requests), MINUTE)).count();
        vec![ratio(minutes as u64, 1)]
    },
)
.with_source(
    "Jaeger's `adaptive` package: each minute the share is multiplied by the number of traces that are wanted and divided by that of the last \
     minute. It grows by half at most, so n times as much takes ln n / ln 1.5 minutes, rounded up. It shrinks at once. Within a \
     tolerance of 30 % it stays, so it stops up to two steps earlier",
    "The share is a thousandth at first, and cannot be less than a hundred-thousandth. Jaeger works with numbers that are two minutes old, which \
     comes on top. The rule is driven directly, with exact numbers of traces",
)
.with_parameters(&[
    Parameter::count("times", "By which factor the fitting share differs from the first one", 100, 2, 1_000),
    Parameter::percent("tolerance", "How far off the number of traces may be", 30, 1, 90),
]);
