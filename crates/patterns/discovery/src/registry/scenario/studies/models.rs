//! The same results at parameters that the reader chooses: `faultlab reproduce registry-crash-known --set polls=60s`.
//!
//! The formulas live here, and the studies take their expected values from them.

use super::availability::{AVAILABILITY, available, up};
use super::crash_known::{CRASH_KNOWN, Times, until_known};
use super::{LEASE_DETECTION, PROBE_DETECTION, PROPAGATION, WAYS, probe_detected, until_expired, until_propagated};
use crate::registry::config::{Config, Discovery, Kind};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(in super::super) const ALL: &[Model] =
    &[LEASE_DETECTION_AT, PROPAGATION_AT, CRASH_KNOWN_AT, AVAILABILITY_AT, PROBE_DETECTION_AT];

const LEASE: Parameter = Parameter::length(
    "lease",
    "How long a lease lasts after a renewal",
    Span::from_secs(10),
    Span::from_secs(1),
    Span::from_secs(600),
);
const RENEW: Parameter = Parameter::length(
    "renew",
    "How often an instance renews its lease",
    Span::from_secs(3),
    Span::from_millis(100),
    Span::from_secs(300),
);
const SWEEP: Parameter = Parameter::length(
    "sweep",
    "How often the registry looks for leases that have ended",
    Span::from_millis(500),
    Span::from_millis(10),
    Span::from_secs(300),
);

fn length(case: impl Into<String>, mean: f64, within: f64) -> Prediction {
    Prediction::new(case, Measurement::Length).mean(mean, within, By::Formula)
}

fn millis(span: Span) -> f64 {
    span.as_nanos() as f64 / 1e6
}

/// How long a registry lists an instance that has crashed, on average. With a log, all registries but the leader learn from the next
/// heartbeat that an entry is committed.
pub(super) fn unnoticed(config: &Config) -> f64 {
    let hears = match config.registry {
        Kind::Raft => millis(config.heartbeat) * (1.0 - 1.0 / f64::from(config.registries)),
        Kind::Single | Kind::Peers => 0.0,
    };
    millis(config.lease) + (millis(config.sweep) - millis(config.renew_every()) + hears) / 2.0
}

fn renews_too_rarely(values: &Values) -> Option<(String, String)> {
    let (lease, renew) = (values.length("lease"), values.length("renew"));
    (renew >= lease).then(|| {
        let message =
            format!("`renew` is {renew}, not shorter than `lease`, {lease}: the lease would end between two renewals");
        (message, "a third of the lease is usual".to_owned())
    })
}

const LEASE_DETECTION_AT: Model = Model::new(
    LEASE_DETECTION.name,
    LEASE_DETECTION.about,
    |values| {
        let config = one_lease(values);
        vec![length(format!("{} registries", config.registries), unnoticed(&config), 0.02)]
    },
    |values, _, seed| until_expired(&one_lease(values), seed).into_iter().collect(),
)
.with_source(LEASE_DETECTION.source, LEASE_DETECTION.assumes)
.with_parameters(&[
    LEASE,
    RENEW,
    SWEEP,
    Parameter::count("registries", "How many registries share a log", 1, 1, 9),
    Parameter::length(
        "heartbeat",
        "How often their leader sends heartbeats",
        Span::from_millis(100),
        Span::from_millis(10),
        Span::from_secs(1),
    ),
])
.with_problem(renews_too_rarely)
.with_trials(2_000);

/// One instance, which starts at any moment between two looks.
fn one_lease(values: &Values) -> Config {
    let (registries, heartbeat) = (values.count("registries"), values.length("heartbeat"));
    Config {
        registry: if registries == 1 { Kind::Single } else { Kind::Raft },
        registries,
        heartbeat,
        election_timeout: SpanRange::new(heartbeat.times(10), heartbeat.times(20)),
        instances: 1,
        lease: values.length("lease"),
        renew: Some(values.length("renew")),
        sweep: values.length("sweep"),
        startup: SpanRange::new(Span::ZERO, values.length("sweep")),
        ..Config::default()
    }
}

const PROPAGATION_AT: Model = Model::new(
    PROPAGATION.name,
    PROPAGATION.about,
    |values| {
        let (polls, way) = (values.length("polls"), values.length("latency"));
        let case = |(by, name): &(Discovery, &str)| {
            let name = if *by == Discovery::Poll { "polling" } else { name };
            length(name, propagates(*by, polls, way), 0.04)
        };
        WAYS.iter().map(case).collect()
    },
    |values, case, seed| {
        let (polls, way) = (values.length("polls"), values.length("latency"));
        // The instance starts at any moment between two answers.
        let first = Span::from_secs(20);
        let startup = SpanRange::new(first, first + (polls + way.times(2)).times(2));
        until_propagated(WAYS[case].0, polls, way, startup, seed).into_iter().collect()
    },
)
.with_source(PROPAGATION.source, "One registry, and no message is lost; the first way is timed from the listing")
.with_parameters(&[
    Parameter::length(
        "polls",
        "How long a client that polls waits after an answer",
        Span::from_secs(5),
        Span::from_millis(100),
        Span::from_secs(300),
    ),
    Parameter::length(
        "latency",
        "How long a message takes one way",
        Span::from_millis(5),
        Span::from_micros(100),
        Span::from_millis(200),
    ),
])
.with_trials(2_000);

/// How soon a client learns of a change, on average in milliseconds. A client that polls waits after each answer, so the round trip adds to its
/// period, and the answer takes one way back.
pub(super) fn propagates(by: Discovery, polls: Span, way: Span) -> f64 {
    let way = millis(way);
    match by {
        Discovery::Poll => (millis(polls) + 2.0 * way) / 2.0 + way,
        Discovery::LongPoll => 3.0 * way,
        Discovery::PerCall | Discovery::Blocking | Discovery::Watch => way,
    }
}

const CRASH_KNOWN_AT: Model = Model::new(
    CRASH_KNOWN.name,
    CRASH_KNOWN.about,
    |values| {
        let config = polled(values);
        let mean = unnoticed(&config) + learns(config.response_cache, config.poll_every);
        vec![length("two clients that poll one registry", mean, 0.02)]
    },
    |values, _, seed| {
        let config = polled(values);
        let (second, polls) = (Span::from_secs(1), config.poll_every);
        // The instance is listed before the clients are there, and they have a list before it crashes.
        let other = second + config.sweep;
        let first = other + config.response_cache + polls + second;
        let crash = first + polls + second;
        // New answers come once in so long. The crash must fall anywhere between two of them with equal chance.
        let questions = config.response_cache.as_nanos().div_ceil(polls.as_nanos()).max(1);
        let spread = config.renew_every().max(polls.times(questions)).times(6);
        let times = Times {
            other: SpanRange::new(other, other + config.response_cache + polls),
            first: SpanRange::new(first, first + polls),
            crash: SpanRange::new(crash, crash + spread),
        };
        until_known(&config, &times, seed).into_iter().collect()
    },
)
.with_source(CRASH_KNOWN.source, "One registry, no self-preservation, messages take 0.1 ms")
.with_parameters(&[
    LEASE,
    RENEW,
    SWEEP,
    Parameter::length(
        "kept",
        "How long the registry keeps its answers",
        Span::from_secs(30),
        Span::ZERO,
        Span::from_secs(300),
    ),
    Parameter::length(
        "polls",
        "How often each client asks",
        Span::from_secs(30),
        Span::from_millis(100),
        Span::from_secs(300),
    ),
])
.with_problem(renews_too_rarely)
.with_trials(2_000);

fn polled(values: &Values) -> Config {
    Config {
        registry: Kind::Single,
        registries: 1,
        instances: 2,
        lease: values.length("lease"),
        renew: Some(values.length("renew")),
        sweep: values.length("sweep"),
        startup: SpanRange::new(Span::ZERO, values.length("sweep")),
        response_cache: values.length("kept"),
        discovery: Discovery::Poll,
        poll_every: values.length("polls"),
        ..Config::default()
    }
}

/// How soon one of two clients learns of a change, on average in milliseconds, if both ask every `polls` and the registry keeps its answers for
/// `kept`. It makes a new answer for the first question after that time. It depends on how long after the other client this one
/// asks, so this is the mean over all such delays.
pub(super) fn learns(kept: Span, polls: Span) -> f64 {
    const PARTS: u32 = 1_000;
    let (kept, polls) = (millis(kept), millis(polls));
    if kept == 0.0 {
        return polls / 2.0;
    }
    // An answer to a client's own question is still kept for all its questions but the last of so many.
    let questions = libm::ceil(kept / polls);
    let rest = kept - (questions - 1.0) * polls;
    let after = |part: u32| {
        let after = (f64::from(part) + 0.5) / f64::from(PARTS) * polls;
        let before = polls - after;
        match (after >= rest, before >= rest) {
            // Every new answer is made for the other client, and this one gets it when it asks next.
            (false, _) => questions * polls / 2.0 + after,
            // Every new answer is made for this client.
            (true, false) => questions * polls / 2.0,
            // They take turns.
            (true, true) => {
                let (own, others) = ((questions - 1.0) * polls + after, (questions - 1.0) * polls + before);
                (own * own / 2.0 + others * others / 2.0 + others * after) / (own + others)
            }
        }
    };
    (0..PARTS).map(after).sum::<f64>() / f64::from(PARTS)
}

const AVAILABILITY_AT: Model = Model::new(
    AVAILABILITY.name,
    AVAILABILITY.about,
    |values| {
        let registries = values.count("registries");
        let share = up(registries, values.float("down"));
        vec![Prediction::new(format!("{registries} registries"), Measurement::Happens).share(share, By::Formula)]
    },
    |values, _, seed| {
        let down = (1_000_000, u64::from(values.share("down").as_ppm()));
        vec![ratio(u64::from(available(values.count("registries"), down, false, seed)), 1)]
    },
)
.with_source(AVAILABILITY.source, AVAILABILITY.assumes)
.with_parameters(&[
    Parameter::count("registries", "How many registries there are", 3, 1, 9),
    Parameter::percent("down", "How likely each of them is down", 10, 0, 100),
])
.with_trials(5_000);

const PROBE_DETECTION_AT: Model = Model::new(
    PROBE_DETECTION.name,
    PROBE_DETECTION.about,
    |values| {
        let failures = values.float("failures");
        let mean = (failures - 0.5) * values.float("every") + values.float("timeout");
        vec![length("one checker", mean, 0.03)]
    },
    |values, _, seed| {
        let (every, timeout) = (values.length("every"), values.length("timeout"));
        probe_detected(every, timeout, values.count("failures"), seed).into_iter().collect()
    },
)
.with_source(PROBE_DETECTION.source, PROBE_DETECTION.assumes)
.with_parameters(&[
    Parameter::length(
        "every",
        "How often an instance is probed",
        Span::from_secs(10),
        Span::from_secs(1),
        Span::from_secs(120),
    ),
    Parameter::length(
        "timeout",
        "How long a probe may take",
        Span::from_secs(1),
        Span::from_millis(10),
        Span::from_secs(120),
    ),
    Parameter::count("failures", "How many failures in a row count", 3, 1, 20),
])
.with_problem(|values| {
    let (every, timeout) = (values.length("every"), values.length("timeout"));
    (timeout > every).then(|| {
        let message = format!("a probe every {every} may take {timeout}: each must end before the next begins");
        (message, "make `timeout` at most `every`".to_owned())
    })
})
.with_trials(2_000);
