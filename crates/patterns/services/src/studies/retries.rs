//! What retries do to a service that fails: how many requests they make of one, and when it never recovers.

use super::lab::{config, moments, world};
use crate::instance::Instance;
use crate::message::Msg;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const ATTEMPTS: Parameter = Parameter::count("attempts", "How often a caller asks at most", 3, 1, 10);
const FOUR_ATTEMPTS: Parameter = Parameter::count("attempts", ATTEMPTS.about, 4, 1, 10);

/// Retries at several layers.
pub(super) const AMPLIFICATION: Model = Model::new(
    "retry-amplification",
    "How many requests reach the last of several services that call each other, for each request from outside",
    |values| {
        let (layers, attempts, failed) = (values.count("layers"), values.count("attempts"), values.float("failed"));
        let case = |name, layers| {
            Prediction::new(name, Measurement::Count).mean(amplified(layers, attempts, failed), 0.03, By::Formula)
        };
        vec![case("every caller retries", layers), case("only the last caller retries", 1)]
    },
    |values, case, seed| {
        let (layers, attempts) = (values.count("layers"), values.count("attempts"));
        let expected = amplified(if case == 0 { layers } else { 1 }, attempts, values.float("failed"));
        let visits = (100_000.0 / expected).clamp(100.0, 20_000.0) as u64;
        let only_last = case == 1 && layers > 1;
        let mut text = format!("calls = {{ timeout = '1h', retries = {} }}\n", if only_last { 0 } else { attempts - 1 });
        for layer in 1..=layers {
            text += &format!("[services.s{layer}]\ntime = '1us'\nworkers = 1000\n");
            text += &match layer + 1 {
                next if next > layers => format!("errors = '{}'\n", values.share("failed")),
                next if next == layers && only_last => format!("calls = [{{ to = 's{next}', retries = {} }}]\n", attempts - 1),
                next => format!("calls = ['s{next}']\n"),
            };
        }
        let mut world = world(&config(&text), None, moments(Span::from_millis(100), visits, seed), seed);
        while world.step().is_some() {}
        vec![ratio(came(&world, layers), visits)]
    },
)
.with_source(
    "Beyer et al., Site Reliability Engineering (2016), chapter 22: if nothing succeeds, r attempts at each of n layers make r^n requests of one. \
     If a share p fails, a single layer makes (1 - p^r) / (1 - p), and the next one sees a share of p^r fail",
    "Requests fail independently of each other and at once; only the last service fails by itself",
)
.with_parameters(&[
    Parameter::count("layers", "How many services call each other", 3, 1, 5),
    FOUR_ATTEMPTS,
    Parameter::percent("failed", "Which share of its requests the last service fails", 100, 0, 100),
])
.with_trials(16)
.with_problem(|values| {
    let all = u64::from(values.count("attempts")).pow(values.count("layers"));
    let message = || format!("so many attempts make up to {all} requests of one, which takes too long to simulate");
    (all > 10_000).then(|| (message(), "choose fewer `layers` or `attempts`: at most 10,000 together".to_owned()))
});

/// How many requests so many layers of retries make of one.
fn amplified(layers: u32, attempts: u32, mut failed: f64) -> f64 {
    let mut all = 1.0;
    for _ in 0..layers {
        all *= (0..attempts).map(|earlier| libm::pow(failed, earlier.into())).sum::<f64>();
        failed = libm::pow(failed, attempts.into());
    }
    all
}

fn came(world: &World<Msg>, node: u32) -> u64 {
    world.actor::<Instance>(NodeId(node)).expect("instances follow the client").books.came
}

pub(super) const BUDGET: Model = Model::new(
    "retry-budget",
    "How many requests a second a service gets that fails all of them, with and without a bound for retries",
    |values| {
        let (rate, unbounded) = (values.float("rate"), values.float("rate") * values.float("attempts"));
        let bounded = rate * (1.0 + values.float("share")) + values.float("least");
        let case = |name, sent| Prediction::new(name, Measurement::Count).mean(sent, 0.02, By::Formula);
        vec![case("with a retry budget", bounded.min(unbounded)), case("without", unbounded)]
    },
    |values, case, seed| {
        const SECONDS: u64 = 200;
        let rate = values.parts("rate");
        let (share, least) = (values.share("share"), values.float("least"));
        let budget = format!(", budget = {{ share = '{share}', least = '{least}/s' }}");
        let text = format!(
            "calls = {{ timeout = '1h', retries = {}{} }}\n[services.s]\ntime = '1us'\nworkers = 1000\nerrors = '100%'",
            values.count("attempts") - 1,
            if case == 0 { &budget } else { "" }
        );
        let gap = Span::from_nanos(1_000_000_000_000 / rate);
        let mut world = world(&config(&text), None, moments(gap, rate * SECONDS / 1_000, seed), seed);
        world.run_for(Span::from_secs(SECONDS / 10));
        let before = came(&world, 1);
        world.run_for(Span::from_secs(SECONDS * 8 / 10));
        vec![ratio(came(&world, 1) - before, SECONDS * 8 / 10)]
    },
)
.with_source(
    "The rule of Finagle and Linkerd: retries may add a share to the requests, and a number a second in any case. So 100 requests a second \
     become at most 130 with a share of 20 % and 10 a second, and not as many as there are attempts",
    "Every request fails at once",
)
.with_parameters(&[
    Parameter::rate("rate", "How many requests callers have", 100, 1, 2_000),
    FOUR_ATTEMPTS,
    Parameter::percent("share", "How many retries there may be, as a share of the requests", 20, 0, 100),
    Parameter::rate("least", "How many there may be in any case", 10, 1, 1_000),
])
.with_trials(8);

/// A service that does not recover.
pub(super) const METASTABLE: Model = Model::new(
    "metastability",
    "Whether a service recovers after it stood still for a while, if callers retry after a timeout of 1 s",
    |values| {
        let (capacity, rate) = (values.float("capacity"), values.float("rate"));
        let case = |cure: &Cure| {
            let case = Prediction::new(cure.0, Measurement::Happens);
            match offered(cure, values) {
                // A load just below the capacity recovers only after hours.
                Some(offered) if cure.1.contains("budget") && (offered / capacity - 1.0).abs() < 0.03 => {
                    case.with_remark("This is so near the capacity that hours would not decide it")
                }
                Some(offered) => case.share(if offered < capacity { 1.0 } else { 0.0 }, By::Formula),
                None if (70.0..=80.0).contains(&(rate * 100.0 / capacity)) => case.share(1.0, By::Simulation),
                _ => case.with_remark("A simulation was run for 70 to 80 % of the capacity: there it recovers"),
            }
        };
        CURES.iter().map(case).collect()
    },
    recovers,
)
.with_source(
    "Bronson et al., Metastable Failures in Distributed Systems (2021): requests that have timed out are still worked on, and so are their \
     retries. With r attempts a load l becomes r l, and the service never recovers if that is more than it can do. The last two rows \
     were simulated independently",
    "One worker, exponential work, an endless queue. A service has recovered if it answers most requests in time in the end",
)
.with_parameters(&[
    Parameter::rate("rate", "How many requests come", 40, 1, 1_000),
    Parameter::rate("capacity", "How many the service can do", 100, 50, 1_000),
    ATTEMPTS,
    Parameter::length("stall", "How long it stands still", Span::from_secs(10), Span::from_secs(5), Span::from_secs(60)),
])
.with_trials(10)
.with_problem(|values| {
    let (capacity, rate, attempts) = (values.float("capacity"), values.float("rate"), values.float("attempts"));
    let threshold = capacity / attempts;
    if rate > 0.95 * capacity {
        let message = format!("{rate} requests a second leave a service that can do {capacity} no room to recover");
        return Some((message, format!("choose a `rate` of at most {}/s", libm::floor(0.95 * capacity))));
    }
    ((rate / threshold - 1.0).abs() < 0.009).then(|| {
        let message = format!("{rate}/s is so near the threshold of {threshold:.1}/s that hours would not decide it");
        (message, format!("choose a `rate` below {:.1}/s or above {:.1}/s", 0.99 * threshold, 1.01 * threshold))
    })
});

/// A name, what it changes in the calls and in the service, and whether callers retry as often as they may.
type Cure = (&'static str, &'static str, &'static str);

const CURES: [Cure; 5] = [
    ("callers retry", "", ""),
    ("callers do not retry", ", retries = 0", ""),
    ("retries add at most 10 %", ", budget = '10%'", ""),
    ("the last request is served first", "", "order = 'last'"),
    ("requests that are too late are dropped", "", "drop_late = true"),
];

/// How many requests a second come while all time out; `None` if that does not decide.
fn offered(cure: &Cure, values: &Values) -> Option<f64> {
    let rate = values.float("rate");
    match (cure.1, cure.2) {
        ("", "") => Some(rate * values.float("attempts")),
        (", retries = 0", _) => Some(rate),
        (_, "") => Some(rate * 1.1_f64.min(values.float("attempts"))),
        _ => None,
    }
}

fn recovers(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (capacity, stall) = (values.float("capacity"), values.float("stall") / 1_000.0);
    let cure = &CURES[case];
    let retries = if cure.1.contains("retries") {
        String::new()
    } else {
        format!(", retries = {}", values.count("attempts") - 1)
    };
    let text = format!(
        "calls = {{ timeout = '1s'{retries}{} }}\n[services.s]\nworkers = 1\nqueue = 4000000000\ntime = {{ mean = '{}ns' }}\n{}",
        cure.1,
        1_000_000_000_000 / values.parts("capacity"),
        cure.2
    );
    // Time enough to work off what has piled up, if it can be.
    let offered = offered(cure, values).unwrap_or(values.float("rate") * values.float("attempts"));
    let drained: f64 = if offered < capacity { 1.5 * offered * stall / (capacity - offered) } else { 200.0 };
    let until_end = (stall + drained.min(5_000.0) + 100.0) as u64;
    let (begin, watched) = (10, 30);
    let count = values.parts("rate") * (begin + until_end + watched) / 1_000;
    let moments = moments(Span::from_nanos(1_000_000_000_000 / values.parts("rate")), count, seed);
    let end = moments.last().map_or(Time::ZERO, |last| *last);
    let mut world = world(&config(&text), None, moments, seed);
    world.run_for(Span::from_secs(begin));
    world.pause(NodeId(1));
    world.run_for(values.length("stall"));
    world.unpause(NodeId(1));
    let left = end.since(world.now());
    world.run_for(Span::from_nanos(left.as_nanos().saturating_sub(Span::from_secs(watched).as_nanos())));
    let (ok, failed) = (world.stats().ok, world.stats().failed);
    world.run_for(Span::from_secs(watched));
    let (ok, failed) = (world.stats().ok - ok, world.stats().failed - failed);
    vec![ratio(u64::from(ok > failed), 1)]
}
