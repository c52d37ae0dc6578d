//! One slow or missing server among many: what it does to requests that need all, and to those that remain.

use super::lab::{config, world};
use crate::instance::Instance;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// Waiting for the slowest.
pub(super) const FAN_OUT: Model = Model::new(
    "fan-out",
    "How often a request is slow that needs the answers of many servers, of which each is rarely slow",
    |values| {
        let (calls, slow, hedged) = (values.float("calls"), values.float("slow"), values.float("hedged"));
        let any = |slow: f64| 1.0 - libm::pow(1.0 - slow, calls);
        let case = |name: &str, share: f64| {
            Prediction::new(name, Measurement::Happens).mean(share, 0.02 + 0.02 / libm::sqrt(share.max(1e-6)), By::Formula)
        };
        vec![
            case("slow requests", any(slow)),
            case("slow requests, if a second server is asked after a while", any(slow * slow / hedged)),
            case("additional calls for that", hedged),
        ]
    },
    wait_for_all,
)
.with_source(
    "Dean and Barroso, The Tail at Scale (2013): if one call in 100 is slow, 63 % of the requests are that need 100 of them: 1 - (1 - p)^n. If \
     the slowest share h of the calls is asked for a second time, a call is slow if both answers are: p^2 / h for exponential times",
    "No call waits for another, and times are exponential. A call is slow if it takes longer than all but the share p",
)
.with_parameters(&[
    Parameter::count("calls", "How many servers a request needs", 100, 1, 1_000),
    Parameter::percent("slow", "Which share of the calls is slow", 1, 0, 50),
    Parameter::percent("hedged", "Which share of the calls is asked for a second time", 5, 1, 100),
])
.with_trials(32)
.with_problem(|values| {
    let (slow, hedged) = (values.parts("slow"), values.parts("hedged"));
    if slow == 0 {
        return Some(("with `slow` at 0% no call is slow".into(), "choose more, such as slow=0.1%".into()));
    }
    let message = "a second call that is made when the first is slow already cannot prevent that";
    (slow >= hedged).then(|| (message.into(), "choose a greater share for `hedged` than for `slow`".into()))
});

fn wait_for_all(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let calls = values.count("calls");
    let mean = Span::from_millis(10);
    // The time that a share of exponential times exceeds.
    let exceeded_by = |share: f64| Span::from_nanos((-libm::log(share) * mean.as_nanos() as f64) as u64);
    let hedge = match case {
        0 => String::new(),
        _ => format!(", hedge = '{}ns'", exceeded_by(values.float("hedged")).as_nanos()),
    };
    let servers = calls.max(2);
    let text = format!(
        "calls = {{ timeout = '1h' }}\n[services.page]\ntime = '0s'\ncalls = [{{ to = 'part', times = {calls}{hedge} }}]\n\
         [services.part]\ninstances = {servers}\nworkers = 1000\ntime = {{ mean = '{}' }}",
        mean
    );
    let visits = (100_000 / u64::from(calls)).clamp(100, 5_000);
    let moments = (1..=visits).map(|second| Time::ZERO + Span::from_secs(second)).collect();
    let mut world = world(&config(&text), None, moments, seed);
    let limit = exceeded_by(values.float("slow"));
    let mut slow = 0;
    while world.step().is_some() {
        for event in world.history() {
            if let HistoryEvent::Return { invoked, time, .. } = event {
                slow += u64::from(time.since(*invoked) > limit);
            }
        }
    }
    if case < 2 {
        return vec![ratio(slow, visits)];
    }
    let came = |server: u32| world.actor::<Instance>(NodeId(server + 2)).map_or(0, |instance| instance.books.came);
    let (came, needed) = ((0..servers).map(came).sum::<u64>(), visits * u64::from(calls));
    vec![ratio(came - needed, needed)]
}

/// Too few are left.
pub(super) const CASCADE: Model = Model::new(
    "cascade",
    "Whether the failure of some servers takes down all others, if a server fails as soon as too many requests wait there",
    |values| {
        let (servers, holds) = (values.count("servers"), holds(values));
        let case = |failed: u32, all: f64| {
            let name = format!("{failed} of {servers} servers fail, the others follow");
            Prediction::new(name, Measurement::Happens).share(all, By::Formula)
        };
        // If a single server can do all the work, there is no cascade.
        if holds + 1 < servers { vec![case(holds, 0.0), case(holds + 1, 1.0)] } else { vec![case(servers - 1, 0.0)] }
    },
    |values, case, seed| vec![ratio(collapses(values, holds(values) + case as u32, seed).into(), 1)],
)
.with_source(
    "Of n servers that are busy for a share b of the time, n b could do all the work. So the others hold if at most n (1 - b) fail, and with one \
     failure more each of them gets more than it can do, until none is left",
    "Requests and their work are even, and callers learn from health checks who has failed. A server fails when eight requests wait there",
)
.with_parameters(&[
    Parameter::count("servers", "How many servers there are", 10, 2, 100),
    Parameter::percent("busy", "How much of the time they work", 70, 1, 99)
        .because("servers that are always busy have failed before any of them does"),
])
.with_trials(2)
.with_problem(|values| {
    let message = "so little work would be too much after one failure more that the others would hold for hours";
    (requests(values) > MOST).then(|| (message.into(), "choose `busy` so that its product with `servers` is a whole number".into()))
});

/// At how many waiting requests a server fails.
const FULL: usize = 8;
/// The longest run, in requests.
const MOST: u64 = 1_500_000;

/// How many servers can fail.
fn holds(values: &Values) -> u32 {
    let servers = u64::from(values.count("servers"));
    ((servers * (1_000_000 - values.parts("busy")) / 1_000_000) as u32).min(values.count("servers") - 1)
}

/// How many requests it takes until one failure too many shows.
fn requests(values: &Values) -> u64 {
    let left = u64::from(values.count("servers") - holds(values)).saturating_sub(1);
    // Millionths of servers that would be needed, and that are missing.
    let needed = u64::from(values.count("servers")) * values.parts("busy");
    let missing = needed.saturating_sub(left * 1_000_000).max(1);
    if left == 0 { 5_000 } else { 5_000 + 2 * FULL as u64 * left * needed / missing }
}

fn collapses(values: &Values, failed: u32, seed: u64) -> bool {
    let servers = values.count("servers");
    // One request comes each millisecond.
    let work = u64::from(servers) * values.parts("busy");
    let text = format!(
        "calls = {{ timeout = '10s' }}\n[services.s]\ninstances = {servers}\nworkers = 1\nqueue = 1000\ntime = '{work}ns'\n\
         probe = {{ every = '100ms', timeout = '50ms', failures = 1 }}"
    );
    let moments = (1..=requests(values)).map(|milli| Time::ZERO + Span::from_millis(milli)).collect();
    let mut world = world(&config(&text), None, moments, seed);
    let end = Span::from_millis(requests(values));
    world.run_for(Span::from_secs(2));
    (1..=failed).for_each(|server| _ = world.crash(NodeId(server)));
    let mut left = servers - failed;
    while left > 0 && world.step().is_some_and(|step| step.time < Time::ZERO + end) {
        let is_full = |node: &&NodeId| world.actor::<Instance>(**node).is_some_and(|server| server.waiting() >= FULL);
        if let Some(node) = world.changed().iter().find(is_full).copied() {
            world.crash(node);
            left -= 1;
        }
    }
    left == 0
}
