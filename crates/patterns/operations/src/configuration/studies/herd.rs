//! The thundering herd that reconnects when the centre is back.

use super::world;
use crate::configuration::QUESTIONS;
use crate::configuration::config::{Config, Follow};
use crate::configuration::message::Msg;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange, Time};
use faultlab_core::sim::World;
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// With and without jitter.
pub(super) const HERD: Model = Model::new(
    "configuration-crowd",
    "How many instances ask in the first second after the centre was away",
    |values| {
        let (clients, jitter) = (values.float("clients"), values.length("jitter").as_nanos() as f64 / 1e9);
        let count = |name, mean, within| Prediction::new(name, Measurement::Count).mean(mean, within, By::Formula);
        vec![
            count("no jitter", clients, 0.0),
            count("jitter, after all lost the centre at once", clients / jitter, 0.05),
            count("jitter, after all had tried in vain for a while", clients * asks_soon(jitter), 0.05),
        ]
    },
    |values, case, seed| vec![ratio(asked(case, values, seed), 1)],
)
.with_source(
    "M instances that pause for a time drawn between 0 and J come back at a rate of M/J. While a centre is away for longer, each instance asks \
     again after a timeout T and another pause, so at any moment they ask at a rate of M/(T + J/2): the longer outage has up to twice the peak",
    "The timeout T is half a second, and messages take 0.1 ms",
)
.with_parameters(&[
    Parameter::count("clients", "How many instances there are", 1_000, 10, 5_000),
    Parameter::length(
        "jitter",
        "The longest pause before an instance asks again",
        Span::from_secs(10),
        Span::from_secs(2),
        Span::from_secs(120),
    ),
])
.with_trials(200);

const TIMEOUT: Span = Span::from_millis(500);
const SECOND: Span = Span::from_secs(1);

/// The share of instances that ask within a second, if each asks again and again after a timeout and a pause of up to `jitter` seconds.
/// This is how much of a cycle is left at a random moment.
fn asks_soon(jitter: f64) -> f64 {
    let timeout = TIMEOUT.as_nanos() as f64 / 1e9;
    let after = 1.0 - timeout;
    (timeout + after - after * after / (2.0 * jitter)) / (timeout + jitter / 2.0)
}

/// How many ask in the first second.
fn asked(case: usize, values: &Values, seed: u64) -> u64 {
    let jitter = values.length("jitter");
    // All instances check their watches at the same moment, and the centre is away just then.
    let ping = Span::from_secs(3_600);
    let config = Config {
        servers: 1,
        instances: values.count("clients"),
        startup: SpanRange::exactly(Span::ZERO),
        follow: Follow::Watch,
        ping_every: ping,
        request_timeout: TIMEOUT,
        reconnect: if case == 0 { SpanRange::exactly(Span::ZERO) } else { SpanRange::new(Span::ZERO, jitter) },
        ..Config::default()
    };
    let away = Time::ZERO + ping;
    let lasts = match case {
        // It is back before the first instance asks again.
        0 | 1 => TIMEOUT / 2,
        _ => Stream::new(seed, Domain::Fault, u64::MAX).span(SpanRange::new(jitter.times(5), jitter.times(6))),
    };
    let from = if case < 2 { away + TIMEOUT } else { away + lasts };
    let fault = Fault { at: away, lasts: Some(lasts), action: Action::Crash(Targets::Named(vec!["s1".into()])) };
    let mut world = world(&config, Span::from_micros(100), None, vec![fault], seed);
    let before = asked_until(from, &mut world);
    asked_until(from + SECOND, &mut world) - before
}

/// How many questions were asked before `time`.
fn asked_until(time: Time, world: &mut World<Msg>) -> u64 {
    let mut asked = 0;
    world.run_until(|world| {
        if world.now() < time {
            asked = world.stats().note(QUESTIONS.name);
        }
        world.now() >= time
    });
    asked
}
