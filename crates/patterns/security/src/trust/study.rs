//! How many certificates expire while the authority is down.

use super::message::{Msg, proxy};
use super::proxy::Proxy;
use super::{CENTURY, Config, DAY, Load, Rotation, Trust, part_of};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

const PROXIES: u32 = 200;
const MINUTE: Span = Span::from_secs(60);

pub(super) const OUTAGE: Model = Model::new("trust-authority-outage", "How many certificates expire while the authority is down", cases, trial)
    .with_source(
        "Proxies renew after R of the lifetime L. When the authority fails, their certificates have between L - R and L left, evenly spread. \
         After the time D, the share (D - (L - R)) / R has expired. The defaults are Istio's",
        "200 proxies, so a count may be off by one of them. The cases are the outage, and a third less and more",
    )
    .with_parameters(&[
        Parameter::length("outage", "How long the authority is down", MINUTE.times(18 * 60), MINUTE, DAY.times(30)),
        Parameter::length("lifetime", "How long a certificate is valid", DAY, MINUTE.times(60), DAY.times(90)),
        Parameter::percent("renew_at", "After which share of its lifetime it is renewed", 50, 10, 90),
    ]);

fn outage(values: &Values, case: usize) -> Span {
    values.length("outage").times(2 + case as u64) / 3
}

fn cases(values: &Values) -> Vec<Prediction> {
    let lifetime = values.float("lifetime");
    let period = lifetime * values.float("renew_at");
    let case = |case| {
        let down = outage(values, case);
        let expired = 100.0 * ((down.as_nanos() as f64 / 1e6 - (lifetime - period)) / period).clamp(0.0, 1.0);
        let one_proxy = 100.0 / f64::from(PROXIES);
        let within = if expired > 0.0 { one_proxy / expired } else { 0.0 };
        Prediction::new(format!("expired after {down}, of 100"), Measurement::Count).mean(expired, within, By::Formula)
    };
    (0..3).map(case).collect()
}

fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (cert_lifetime, renew_at) = (values.length("lifetime"), values.share("renew_at"));
    let period = part_of(cert_lifetime, renew_at);
    let config = Config {
        proxies: PROXIES,
        cert_lifetime,
        renew_at,
        root_lifetime: CENTURY,
        rotation: Rotation::Never,
        retry: period / 2,
        ..Config::default()
    };
    // After one period every proxy has renewed once.
    let fails = Time::ZERO + period;
    let end = fails + outage(values, case);
    let mut setup = Setup::new(Trust::cluster(&config, &Load::default()), seed, end.since(Time::ZERO));
    setup.faults =
        vec![Fault { at: fails, lasts: None, action: Action::Crash(Targets::Named(vec!["authority".into()])) }];
    let mut world: World<Msg> = World::new(setup);
    while world.step().is_some() {}
    let is_valid = |number| {
        let certificate = world.actor::<Proxy>(proxy(number)).and_then(|proxy| proxy.certificate);
        certificate.is_some_and(|certificate| certificate.not_after.as_nanos() > end.as_nanos())
    };
    let expired = (1..=PROXIES).filter(|number| !is_valid(*number)).count() as u64;
    vec![ratio(100 * expired, PROXIES.into())]
}
