//! What follows from a formula about sagas, measured on this implementation.

use super::config::{Config, Isolation, Load};
use super::pattern::Saga;
use super::{COMPENSATIONS, SAGAS_DONE, STEPS_TRIED};
use crate::business::{Business, Deal};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{NodeId, Share, Span, Time};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Setup, Stats, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Measurement, Published, Statistic, Study};

pub(super) const ALL: &[Study] = &[SUCCESS, STEPS, EARLIER_COMPENSATIONS, ALL_COMPENSATIONS];

const SOURCE: &str = "k steps one after the other, each of which fails for good with chance p: all succeed with (1 - p)^k; on average \
                      (1 - (1 - p)^k) / p are tried, and the sum over j of (1 - p)^(j - 1) p (j - 1) are compensated: those before the one \
                      that failed. dtm and go-saga compensate that one too, which adds 1 - (1 - p)^k";
const ASSUMES: &str = "No message is lost, and every account has enough money";
const TRIALS: u32 = 10_000;

/// How many sagas succeed.
const SUCCESS: Study = Study {
    name: "saga-success",
    about: "How often all steps of a saga succeed",
    source: SOURCE,
    assumes: ASSUMES,
    measures: Measurement::Happens,
    trials: TRIALS,
    cases: || cases(Statistic::Share, |k, p| libm::pow(1.0 - p, k)),
    figures: &[],
    law: None,
    trial: |case, seed| Some(Span::from_nanos(run(case, seed, false).note(SAGAS_DONE.name))),
};

/// How many steps are tried.
const STEPS: Study = Study {
    name: "saga-steps",
    about: "How many steps of a saga are tried",
    measures: Measurement::Count,
    cases: || cases(Statistic::Mean, |k, p| (1.0 - libm::pow(1.0 - p, k)) / p),
    figures: &[],
    trial: |case, seed| Some(Span::from_millis(run(case, seed, false).note(STEPS_TRIED.name))),
    ..SUCCESS
};

/// How many compensations there are if the step that failed gets none.
const EARLIER_COMPENSATIONS: Study = Study {
    name: "saga-compensations",
    about: "How many steps of a saga are compensated when the step that failed is not",
    measures: Measurement::Count,
    cases: || cases(Statistic::Mean, compensated),
    figures: &[],
    trial: |case, seed| Some(Span::from_millis(run(case, seed, false).note(COMPENSATIONS.name))),
    ..SUCCESS
};

/// How many there are with the policy of dtm and go-saga.
const ALL_COMPENSATIONS: Study = Study {
    name: "saga-compensations-of-go-saga",
    about: "How many steps of a saga are compensated when the step that failed is as well (dtm, go-saga)",
    measures: Measurement::Count,
    cases: || cases(Statistic::Mean, |k, p| compensated(k, p) + 1.0 - libm::pow(1.0 - p, k)),
    figures: &[],
    trial: |case, seed| Some(Span::from_millis(run(case, seed, true).note(COMPENSATIONS.name))),
    ..SUCCESS
};

/// Steps, and the chance of each to fail in percent.
const CASES: [(u32, u32); 4] = [(2, 10), (3, 20), (5, 5), (5, 20)];

fn compensated(k: f64, p: f64) -> f64 {
    let all = (1..=k as u32).map(f64::from);
    all.map(|j| libm::pow(1.0 - p, j - 1.0) * p * (j - 1.0)).sum()
}

fn cases(statistic: Statistic, formula: impl Fn(f64, f64) -> f64) -> Vec<Case> {
    let case = |(steps, percent): &(u32, u32)| {
        let value = formula(f64::from(*steps), f64::from(*percent) / 100.0);
        let published = Published { statistic, value, within: 0.03, by: By::Formula };
        Case { name: format!("{steps} steps, each fails with {percent} %"), published: vec![published], remark: "" }
    };
    CASES.iter().map(case).collect()
}

/// One saga from its beginning to its end.
fn run(case: usize, seed: u64, compensate_failed: bool) -> Stats {
    let (steps, percent) = CASES[case];
    let config = Config {
        business: Business { banks: steps, accounts: 1, ..Business::default() },
        refuse: Share::from_ppm(percent * 10_000),
        isolation: Isolation::None,
        compensate_failed,
        ..Config::default()
    };
    let load = Load { clients: 1, ..Load::default() };
    let client = NodeId(config.business.parties() + 1);
    let mut setup = Setup::new(Saga::cluster(&config, &load), seed, Span::from_secs(2));
    setup.network.latency = Distribution::Constant(Span::from_millis(1));
    setup.sync = Distribution::Constant(Span::ZERO);
    let (workload, pace) = <Saga as Pattern>::load(&config, &load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    let op = Deal::Transfer { amount: 1, from: 1, to: (2..=steps).collect(), surety: None };
    setup.operations.push(Asking { at: Time::ZERO + Span::from_secs(1), client, op });
    let mut world = World::new(setup);
    while world.step().is_some() {}
    world.stats().clone()
}
