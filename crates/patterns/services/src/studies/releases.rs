//! Releases: how many instances there are meanwhile, how long a canary takes, and what its checks can tell.

use super::lab::{config, moments, world};
use crate::controller::{Controller, Stage};
use crate::instance::{Instance, Phase};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Share, Span, Time};
use faultlab_policy::scaling::{Canary, Verdict};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, ratio};

pub(super) const ROLLING_UPDATE: Model = Model::new(
    "rolling-update",
    "How many instances are ready and how many there are at any moment of a rolling update",
    |values| {
        let instances = values.parts("instances");
        let part = |name| instances * values.parts(name);
        let (surge, missing) = (part("surge").div_ceil(1_000_000), part("missing") / 1_000_000);
        let missing = if surge == 0 { missing.max(1) } else { missing };
        let case = |name, count: u64| Prediction::new(name, Measurement::Count).mean(count as f64, 0.0, By::Formula);
        vec![case("the fewest that are ready", instances - missing.min(instances)), case("the most that there are", instances + surge)]
    },
    |values, case, seed| {
        let instances = values.count("instances");
        let text = format!(
            "[services.s]\ninstances = {instances}\nstartup = '1s..5s'\nrelease = {{ at = '1s', drain = '1s', surge = '{}', missing = '{}' }}",
            values.share("surge"),
            values.share("missing")
        );
        let mut world = world(&config(&text), None, vec![Time::ZERO + Span::from_secs(1)], seed);
        let places = world.len() as u32 - 2;
        let count = |world: &faultlab_core::sim::World<_>, is: fn(Phase) -> bool| {
            let phase = |place| world.actor::<Instance>(NodeId(place)).map(Instance::phase);
            (1..=places).filter_map(phase).filter(|phase| is(*phase)).count() as u64
        };
        let (mut fewest, mut most, mut done) = (u64::from(instances), 0, false);
        // The instances there report that they are ready before the release begins.
        while !done && world.step().is_some() {
            fewest = fewest.min(count(&world, |phase| phase == Phase::Ready));
            most = most.max(count(&world, |phase| matches!(phase, Phase::Ready | Phase::Starting)));
            let controller = world.actor::<Controller>(NodeId(places + 1));
            done = controller.is_some_and(|controller| controller.is_done(2));
        }
        vec![ratio(if case == 0 { fewest } else { most }, 1)]
    },
)
.with_source(
    "The documentation of Kubernetes' Deployment: maxUnavailable is rounded down and maxSurge is rounded up. If both are zero, one may be missing",
    "Instances that were told to stop count neither as ready nor as there, as in Kubernetes",
)
.with_parameters(&[
    Parameter::count("instances", "How many instances there should be", 10, 1, 200),
    Parameter::percent("surge", "How many more there may be", 25, 0, 100),
    Parameter::percent("missing", "How many may be missing", 25, 0, 100),
]);

/// The time that a canary takes.
pub(super) const CANARY_TIME: Model = Model::new(
    "canary-time",
    "How long it takes until a canary release gets all requests, or none if it is bad",
    |values| {
        let every = values.float("every");
        let checks = values.parts("most").div_ceil(values.parts("step"));
        let case = |name, time| Prediction::new(name, Measurement::Length).mean(time, 0.001, By::Formula);
        vec![case("a good version is promoted", every * checks as f64), case("a bad one is rolled back", every * values.float("failures"))]
    },
    |values, case, seed| {
        let every = values.length("every");
        let text = format!(
            "[services.s]\ninstances = 2\ntime = '0s'\nstartup = '0s'\nrelease = {{ at = '1s', errors = '{}', canary = '{every}', step = '{}', most = '{}', failures = {} }}",
            if case == 0 { "0%" } else { "100%" },
            values.share("step"),
            values.share("most"),
            values.count("failures")
        );
        let checks = values.parts("most").div_ceil(values.parts("step")).max(values.parts("failures"));
        // Enough requests for each check, however small the first share is.
        let each = 20_000_000 / values.parts("step").max(1);
        let mut world = world(&config(&text), None, moments(every / each, each * (checks + 2), seed), seed);
        let last = NodeId(world.len() as u32 - 1);
        let mut began = None;
        while world.step().is_some() {
            let Some(controller) = world.actor::<Controller>(last) else { break };
            if began.is_none() && controller.share() > Share::NEVER {
                began = Some(world.now());
            }
            if matches!(controller.stage, Stage::Rolling | Stage::RolledBack) {
                return began.map(|began| world.now().since(began)).into_iter().collect();
            }
        }
        Vec::new()
    },
)
.with_source(
    "The documentation of Flagger: the time from check to check times the greatest share divided by the step until a version is promoted, and times the \
     number of failed checks until it is rolled back",
    "Each check has enough requests. Instances start at once, and the time begins with the first request for the new version",
)
.with_parameters(&[
    Parameter::length("every", "How long it takes from check to check", Span::from_secs(60), Span::from_secs(1), Span::from_secs(3_600)),
    Parameter::percent("step", "Which share of the requests is added after a check", 5, 1, 100),
    Parameter::percent("most", "The greatest share that is checked", 50, 1, 100),
    Parameter::count("failures", "After how many failed checks a version goes back", 5, 1, 20),
])
.with_problem(|values| {
    let message = || "the first share would be more than the greatest one".to_owned();
    (values.parts("step") > values.parts("most")).then(|| (message(), "choose a `step` up to `most`".to_owned()))
});

/// What a check can tell.
pub(super) const CANARY_POWER: Model = Model::new(
    "canary-power",
    "How often a check of a canary turns back a good version, and how often a bad one",
    |values| {
        let case = |name: &str, errors: &str| {
            let turned_back = more_than(values.count("requests"), values.float(errors), values.parts("limit"));
            let noise = 4.0 * libm::sqrt((1.0 - turned_back) / (turned_back.max(1e-6) * f64::from(CHECKS * SERIES)));
            let title = format!("{name} version, which fails {} of its requests", values.share(errors));
            Prediction::new(title, Measurement::Happens).mean(turned_back, noise, By::Formula)
        };
        vec![case("a good", "good"), case("a bad", "bad")]
    },
    |values, case, seed| {
        let errors = values.share(if case == 0 { "good" } else { "bad" });
        let requests = u64::from(values.count("requests"));
        let mut rng = Stream::new(seed, Domain::Plan, case as u64);
        let turned_back = |_: &u32| {
            let failed = (0..requests).filter(|_| rng.happens(errors)).count() as u64;
            Canary::new(values.share("limit"), requests).check(requests, failed) == Verdict::RollBack
        };
        vec![ratio((0..CHECKS).filter(turned_back).count() as u64, CHECKS.into())]
    },
)
.with_source(
    "The number of failed requests has a binomial distribution. A version is turned back if more fail than the limit allows",
    "Requests fail independently of each other. One check decides",
)
.with_parameters(&[
    Parameter::count("requests", "How many requests a check sees", 100, 1, 10_000),
    Parameter::percent("limit", "Which share of them may fail", 1, 0, 100),
    GOOD,
    Parameter::percent("bad", "Which share a bad version fails", 2, 0, 100),
])
.with_trials(SERIES);

/// Half a percent.
const GOOD: Parameter = {
    let mut good = Parameter::percent("good", "Which share a good version fails", 0, 0, 100);
    good.default = 5_000;
    good
};
const CHECKS: u32 = 500;
const SERIES: u32 = 40;

/// How likely it is that more than so many parts per million of the requests fail.
fn more_than(requests: u32, errors: f64, limit: u64) -> f64 {
    let most = u64::from(requests) * limit / 1_000_000;
    if errors <= 0.0 || errors >= 1.0 {
        return f64::from(errors >= 1.0 && most < u64::from(requests));
    }
    let n = f64::from(requests);
    let term = |failed: u64| {
        let k = failed as f64;
        let ways = libm::lgamma(n + 1.0) - libm::lgamma(k + 1.0) - libm::lgamma(n - k + 1.0);
        libm::exp(ways + k * libm::log(errors) + (n - k) * libm::log(1.0 - errors))
    };
    (1.0 - (0..=most).map(term).sum::<f64>()).clamp(0.0, 1.0)
}
