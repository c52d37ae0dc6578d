//! How long a change takes until an instance runs it.

use super::{millis, world};
use crate::configuration::config::{Config, Follow};
use crate::configuration::instance::Instance;
use crate::configuration::message::{Change, FIRST};
use crate::configuration::release::{Quality, Version};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange, Time};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Published, Statistic, Values};

/// By poll, long poll, blocking query and watch, and through a chain of caches.
pub(super) const PROPAGATION: Model = Model::new(
    "configuration-propagation",
    "How long a change takes until an instance runs it",
    |values| (0..=Follow::ALL.len()).map(|case| predicted(case, values)).collect(),
    |values, case, seed| until_known(&config(case, values), values.length("latency"), seed).into_iter().collect(),
)
.with_source(
    "An instance that polls waits for P after each answer, and a message takes w: between w and P + 3 w, P/2 + 2 w on average. A watch and a \
     blocking query need one message, and a long poll three, because it reports only that something has changed. Each cache that refreshes \
     every c adds between w and c + w, c/2 + w on average",
    "One change, no faults, and disks that take no time. Caches refresh at moments that have nothing to do with each other",
)
.with_parameters(&[
    Parameter::length(
        "polls",
        "How long an instance that polls waits after an answer",
        Span::from_secs(30),
        Span::from_millis(100),
        Span::from_secs(600),
    ),
    Parameter::count("caches", "How many caches lie between the centre and the instance of the last row", 2, 0, 9),
    Parameter::length(
        "refresh",
        "How often each cache refreshes",
        Span::from_secs(30),
        Span::from_millis(100),
        Span::from_secs(600),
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

/// The settings of a case: one for each way, and the chain at the end.
fn config(case: usize, values: &Values) -> Config {
    let follow = Follow::ALL.get(case).copied();
    let caches = if follow.is_some() { 0 } else { values.count("caches") };
    let (polls, refresh) = (values.length("polls"), values.length("refresh"));
    // The instance comes when all caches have a copy, and at any moment between two refreshes.
    let warm = refresh.times(u64::from(caches) + 1);
    Config {
        servers: 1 + caches,
        chained: true,
        copy_every: refresh,
        instances: 1,
        startup: SpanRange::new(warm, warm + refresh),
        follow: follow.unwrap_or(Follow::Poll),
        poll_every: polls,
        ..Config::default()
    }
}

fn predicted(case: usize, values: &Values) -> Prediction {
    let (config, way) = (config(case, values), millis(values.length("latency")));
    let caches = f64::from(config.servers - 1);
    let (polls, refresh) = (millis(config.poll_every), millis(config.copy_every));
    let name = match Follow::ALL.get(case) {
        Some(Follow::Poll) => format!("a poll every {}", config.poll_every),
        Some(Follow::LongPoll) => "a long poll".to_owned(),
        Some(Follow::Blocking) => "a blocking query".to_owned(),
        Some(Follow::Watch) => "a watch".to_owned(),
        None => format!("a poll every {} behind {caches} caches", config.poll_every),
    };
    let (mean, most) = match config.follow {
        Follow::Poll => {
            (polls / 2.0 + 2.0 * way + caches * (refresh / 2.0 + way), polls + 3.0 * way + caches * (refresh + way))
        }
        Follow::LongPoll => (3.0 * way, 0.0),
        Follow::Blocking | Follow::Watch => (way, 0.0),
    };
    let mut case = Prediction::new(name, Measurement::Length).mean(mean, 0.03, By::Formula);
    if most > 0.0 {
        let most = Span::from_nanos((most * 1e6) as u64);
        case.published.push(Published { statistic: Statistic::Longer(most), value: 0.0, within: 0.0, by: By::Formula });
    }
    case
}

/// How long it takes from the release of a revision until the instance runs it.
fn until_known(config: &Config, latency: Span, seed: u64) -> Option<Span> {
    let cycle = config.poll_every + latency.times(2);
    // The change comes at any moment between two polls.
    let begin = config.startup.max + Span::from_secs(2);
    let moment = Stream::new(seed, Domain::Fault, u64::MAX).span(SpanRange::new(begin, begin + cycle));
    let mut world =
        world(config, latency, Some((Time::ZERO + moment, Change::Publish(Quality::Good))), Vec::new(), seed);
    let instance = config.all_instances().next()?;
    let next = Version::FIRST.next();
    let is_released = |book: &crate::configuration::release::Book| book.latest().version == next;
    let released =
        world.run_until(|world| world.node(FIRST).disk().book.as_ref().is_some_and(|book| is_released(book)));
    let since = world.now();
    let runs = |instance: &Instance| instance.running().is_some_and(|running| running.version == next);
    let known = world.run_until(|world| world.actor::<Instance>(instance).is_some_and(runs));
    (released && known).then(|| world.now().since(since))
}
