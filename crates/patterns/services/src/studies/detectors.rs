//! Detectors: how many samples pass until a false alarm, and until a real one.

use faultlab_core::engine::random::{Domain, Stream};
use faultlab_policy::detecting::{Cusum, EwmaChart, Normal, Side, ThreeSigma};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// Samples until an alarm.
pub(super) const RUN_LENGTHS: Model = Model::new(
    "run-lengths",
    "How many samples pass until a detector raises a false alarm, and until it finds a shift",
    |values| {
        let case = |case: usize| {
            let shifted = if case.is_multiple_of(2) { "a false alarm" } else { "the shift is found" };
            let name = ["three sigma", "EWMA", "CUSUM above the mean", "CUSUM on both sides"][case / 2];
            Prediction::new(format!("{name}: {shifted}"), Measurement::Count).mean(expected(values, case), ERROR, By::Formula)
        };
        (0..8).map(case).collect()
    },
    |values, case, seed| {
        let mut rng = Stream::new(seed, Domain::Node, case as u64);
        (0..RUNS).map(|_| ratio(run(values, case, &mut rng), 1)).collect()
    },
)
.with_source(
    "Page (1954), Roberts (1959), and Brook and Evans (1972), who compute run lengths by a Markov chain: the range of the sum or average is cut into \
     100 parts, and the mean length solves a system of linear equations. For three sigma it is one divided by the probability of an alarm",
    "Samples are independent and normal, and their mean and deviation are known. An alarm every n samples means one every n looks of a runbook",
)
.with_parameters(&[
    Parameter::number("shift", "By how many standard deviations the mean shifts", 1_000, 250, 5_000),
    Parameter::number("sigmas", "How many deviations three sigma allows", 3_000, 1_000, 3_500),
    Parameter::percent("weight", "How much a sample counts for the EWMA", 20, 5, 100),
    Parameter::number("reach", "How many of its own deviations the EWMA may be off", 3_000, 1_000, 3_500),
    Parameter::number("slack", "How many deviations CUSUM takes off each sample", 500, 0, 2_000),
    Parameter::number("limit", "How many deviations the sum of CUSUM may reach", 5_000, 500, 10_000),
])
.with_trials(40)
.with_problem(|values| {
    let longest = (0..8).map(|case| expected(values, case)).fold(0.0, f64::max);
    let message = format!("an alarm would come once in {longest:.0} samples, which takes too long to measure");
    (longest > 5_000.0).then(|| (message, "choose smaller limits, or a smaller `slack`".into()))
});

/// How many alarms each trial waits for.
const RUNS: usize = 250;
/// Four standard errors of the mean of 10,000 lengths that vary as much as they are long, and a little for the parts of the chain.
const ERROR: f64 = 0.045;
/// The deviation of the samples, which are whole numbers.
const DEVIATION: f64 = 1e6;

/// By how much the samples of a case are shifted.
fn shift(values: &Values, case: usize) -> f64 {
    if case.is_multiple_of(2) { 0.0 } else { values.float("shift") }
}

/// The samples until the first alarm.
fn run(values: &Values, case: usize, rng: &mut Stream) -> u64 {
    let normal = Normal::new(0, DEVIATION as u64);
    let parts = |name| values.parts(name) as u32;
    let three_sigma = ThreeSigma::new(normal).with_limit(parts("sigmas"));
    let mut ewma = EwmaChart::new(normal).with_weight(values.share("weight")).with_limit(parts("reach"));
    let mut cusum = Cusum::new(normal).with_slack(parts("slack")).with_limit(parts("limit"));
    cusum = if case / 2 == 2 { cusum.with_side(Side::Above) } else { cusum };
    let shift = shift(values, case);
    let mut alarm = |sample: i64| match case / 2 {
        0 => three_sigma.observe(sample),
        1 => ewma.observe(sample),
        _ => cusum.observe(sample),
    };
    let alarms = (1..).find(|_| alarm(libm::round((gauss(rng) + shift) * DEVIATION) as i64));
    alarms.expect("an alarm comes some day")
}

/// A number from the standard normal distribution, by Box and Muller.
fn gauss(rng: &mut Stream) -> f64 {
    let mut uniform = || ((rng.bits() >> 11) as f64 + 0.5) / (1_u64 << 53) as f64;
    let (length, angle) = (libm::sqrt(-2.0 * libm::log(uniform())), uniform());
    length * libm::cos(std::f64::consts::TAU * angle)
}

/// How often a standard normal value is below `x`.
fn below(x: f64) -> f64 {
    0.5 * libm::erfc(-x / std::f64::consts::SQRT_2)
}

/// The mean number of samples until an alarm.
fn expected(values: &Values, case: usize) -> f64 {
    let shift = shift(values, case);
    let cusum = |shift: f64| cusum(values.float("slack"), values.float("limit"), shift);
    match case / 2 {
        0 => {
            let sigmas = values.float("sigmas");
            1.0 / (below(shift - sigmas) + below(-shift - sigmas))
        }
        1 => ewma(values.float("weight"), values.float("reach"), shift),
        2 => cusum(shift),
        // Each side raises its alarms as if it were alone.
        _ => 1.0 / (1.0 / cusum(shift) + 1.0 / cusum(-shift)),
    }
}

/// Into how many parts a range is cut.
const PARTS: usize = 101;

/// The mean run length of a one-sided CUSUM. A part stands for the sums around its middle, and the first one for all that are zero.
fn cusum(slack: f64, limit: f64, shift: f64) -> f64 {
    let width = 2.0 * limit / (2 * PARTS - 1) as f64;
    let moves = |from: usize, to: usize| {
        let distance = (to as f64 - from as f64) * width + slack - shift;
        let upper = below(distance + width / 2.0);
        if to == 0 { upper } else { upper - below(distance - width / 2.0) }
    };
    run_length(moves, 0)
}

/// The mean run length of an EWMA on both sides.
fn ewma(weight: f64, reach: f64, shift: f64) -> f64 {
    let end = reach * libm::sqrt(weight / (2.0 - weight));
    let width = 2.0 * end / PARTS as f64;
    let middle = |part: usize| -end + (part as f64 + 0.5) * width;
    let moves = |from: usize, to: usize| {
        let sample = |average: f64| (average - (1.0 - weight) * middle(from)) / weight - shift;
        below(sample(middle(to) + width / 2.0)) - below(sample(middle(to) - width / 2.0))
    };
    run_length(moves, PARTS / 2)
}

/// The mean number of steps until a Markov chain leaves its states: L = 1 + P L, solved by elimination.
fn run_length(moves: impl Fn(usize, usize) -> f64, start: usize) -> f64 {
    let row = |from: usize| -> Vec<f64> {
        let entry = |to: usize| f64::from(u8::from(from == to)) - moves(from, to);
        (0..PARTS).map(entry).chain([1.0]).collect()
    };
    let mut rows: Vec<Vec<f64>> = (0..PARTS).map(row).collect();
    for pivot in 0..PARTS {
        // The diagonal is the greatest entry of its row, so no rows need to change places.
        let (done, rest) = rows.split_at_mut(pivot + 1);
        let known = &done[pivot];
        for row in rest {
            let factor = row[pivot] / known[pivot];
            row.iter_mut().zip(known).skip(pivot).for_each(|(entry, known)| *entry -= factor * known);
        }
    }
    let mut lengths = vec![0.0; PARTS];
    for place in (0..PARTS).rev() {
        let others: f64 = (place + 1..PARTS).map(|other| rows[place][other] * lengths[other]).sum();
        lengths[place] = (rows[place][PARTS] - others) / rows[place][place];
    }
    lengths[start]
}
