//! What no notation says, but a run needs: how many workers an instance has, and how long callers wait.
//!
//! A graph that is overloaded from its first second on shows nothing. So each service gets workers for twice the requests that are in it at a
//! time, which is the rate at which they come times how long they stay (Little's law), and for all calls that one request makes at once. The default
//! of ten is enough for most.

use super::graph::{ALWAYS, Call, Graph, Row, Service, Takes, Target, Way, Work};
use super::numbers::{length, rate};
use super::policy::Limit;
use faultlab_core::engine::Span;

/// The defaults of the pattern.
pub(super) const WORKERS: f64 = 10.0;
pub(super) const TIMEOUT: Span = Span::from_secs(1);

/// How long a message travels in the pattern, if the file does not say it.
const HOP: f64 = 600e3;

/// The most requests of services that a run should simulate, so that it ends within seconds; and in a second, if the pace is a guess.
const MOST_REQUESTS: f64 = 1e6;
const BUSY: f64 = 2e4;

/// The highest rate that a scenario may have.
const FASTEST: f64 = 1e6;

/// The most workers that are guessed.
const MOST_WORKERS: f64 = 1_000.0;

/// A run passes if nine of ten requests succeed in the end. With more failures than this it does not, by chance or for sure.
const FAILURES: f64 = 0.07;

/// Where cores are limited: the part of a request's time that is guessed to need one, and how busy they are at most.
const COMPUTING: f64 = 0.2;
const BUSY_CORES: f64 = 0.2;

/// What the file should say beside what was read.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Sizes {
    /// For each service, if the default is too small.
    pub(super) workers: Vec<Option<u64>>,
    /// For each service with a limit on its cores: the part of its median time in which a request computes.
    pub(super) computing: Vec<Option<f64>>,
    /// For each service that has rejected requests, unless a file states its limit.
    pub(super) limits: Vec<Option<Limit>>,
    /// How many requests of services one of a client leads to.
    pub(super) fan_out: f64,
    /// How long the slowest answers take, in seconds.
    pub(super) slowest: f64,
    /// If answers take longer than callers wait by default.
    pub(super) timeout: Option<Span>,
    /// The service whose own work takes longest.
    pub(super) slowest_service: usize,
    /// How many requests clients make in 1,000 seconds.
    pub(super) pace: u64,
    pub(super) duration: Span,
    /// Whether so many requests fail without any fault that the run would not pass.
    pub(super) fails: bool,
}

/// What becomes of a request.
#[derive(Clone, Copy, Debug, Default)]
struct Answer {
    /// How long it takes, in nanoseconds.
    mean: f64,
    /// How much longer one in a hundred takes. Not all parts are slow at once, so the squares add up.
    more: f64,
    /// How likely it succeeds.
    good: f64,
}

/// Sizes for a graph without cycles.
pub(super) fn sizes(graph: &Graph) -> Sizes {
    let (row, works) = (Row::of(graph), graph.works());
    let (_, order) = row.levels(&works);
    let hop = graph.hop.map_or(HOP, |hop| hop.as_nanos() as f64);
    let mut answers = vec![Answer::default(); works.len()];
    for place in order.iter().rev() {
        answers[*place] = answer(works[*place], hop, |call| answers[row.place(call.to)]);
        answers[*place].good *= graph.services[row.services[*place]].admits();
    }
    let asked = asked(graph);
    let good: f64 = asked.iter().map(|(to, share)| share * answers[row.place(*to)].good).sum();
    let counts = counts(graph, &row, &works, &order);
    // How many requests come to each work at once.
    let mut bursts = vec![0_f64; works.len()];
    asked.iter().for_each(|(to, _)| bursts[row.place(*to)] = 1.0);
    for from in order {
        for call in works[from].stages.iter().flatten() {
            let to = row.place(call.to);
            bursts[to] = bursts[to].max(bursts[from] * call.times as f64);
        }
    }
    let all: f64 = counts.iter().sum::<f64>().max(1.0);
    let told = graph.pace.per_thousand_seconds as f64 / 1e3;
    let pace = if graph.pace.is_guess { told.min((BUSY / all).ceil()) } else { told.min(FASTEST) };
    // Where both the load and the times are guesses, the load gives way to the CPU limits. Otherwise a lower limit would cost nothing.
    let is_free = graph.pace.is_guess && !graph.has_times;
    let pace = if is_free { pace.min(pace_for_cores(graph, &counts)) } else { pace };
    let (mut present, mut burst) = (vec![0.0; graph.services.len()], vec![0_f64; graph.services.len()]);
    let mut working = vec![0.0; graph.services.len()];
    for (place, service) in row.services.iter().enumerate() {
        working[*service] += pace * counts[place] * own(works[place]).0 / 1e9;
        let stays = if graph.services[*service].event_driven { own(works[place]).0 } else { answers[place].mean };
        present[*service] += pace * counts[place] * stays / 1e9;
        burst[*service] = burst[*service].max(bursts[place]);
    }
    let workers = graph.services.iter().zip(present.iter().zip(burst)).map(|(service, (present, burst))| {
        let needed = f64::max(2.0 * present, burst) / service.instances.unwrap_or(1).max(1) as f64;
        (needed > WORKERS && !service.operation.has_workers()).then(|| nice(needed).min(MOST_WORKERS) as u64)
    });
    let computing = graph.services.iter().zip(working).map(|(service, working)| {
        let bearable = BUSY_CORES * cores(service)? / working.max(1e-9);
        Some(if is_free && pace > 1.0 { COMPUTING } else { COMPUTING.min(bearable) })
    });
    let slowest = answers.iter().map(|answer| answer.mean + answer.more).fold(0.0, f64::max);
    let longest = (0..works.len()).max_by_key(|place| works[*place].time.map(|time| time.quantiles().1));
    let long = slowest * 2.0 > TIMEOUT.as_nanos() as f64;
    Sizes {
        workers: workers.collect(),
        computing: computing.collect(),
        limits: graph.services.iter().map(|service| limit(service, pace)).collect(),
        fan_out: all,
        slowest: slowest / 1e9,
        timeout: long.then(|| Span::from_secs(nice(slowest * 2.0 / 1e9) as u64)),
        slowest_service: longest.map_or(0, |place| row.services[place]),
        pace: (pace * 1e3) as u64,
        duration: Span::from_secs((MOST_REQUESTS / (pace * all).max(1.0)).clamp(10.0, 60.0) as u64),
        fails: 1.0 - good > FAILURES,
    }
}

/// The rate limit of an instance that rejects the recorded share of its requests, if clients ask at this `pace`.
fn limit(service: &Service, pace: f64) -> Option<Limit> {
    let is_stated = service.operation.limit.is_some() || service.calls().any(|call| call.policy.limit.is_some());
    let rejections = service.rejections.filter(|_| !is_stated)?;
    let instances = service.instances.unwrap_or(1).max(1) as f64;
    // Requests come at random, so a bucket runs empty now and then even below its rate. This is the loss of an M/M/1/K queue.
    // Tokens come evenly, which is worth twice the room, and instances that take turns even out the rest.
    let room = 2.0 * f64::from(Limit::default().burst) * instances;
    let loss = |ratio: f64| (1.0 - ratio) / (1.0 - libm::pow(ratio, room + 1.0));
    // The ratio of the limit to the load, by bisection.
    let (mut low, mut high) = (0.0, 3.0);
    for _ in 0..20 {
        let middle = f64::midpoint(low, high);
        if loss(middle) > rejections.share { low = middle } else { high = middle }
    }
    let per_second = high * pace * rejections.requests / instances;
    Some(Limit { rate: rate((per_second * 1e3) as u64), ..Limit::default() })
}

/// How many requests each work gets for one of a client. `order` has callers before the called.
fn counts(graph: &Graph, row: &Row, works: &[&Work], order: &[usize]) -> Vec<f64> {
    let mut counts = vec![0.0; works.len()];
    asked(graph).iter().for_each(|(to, share)| counts[row.place(*to)] += share);
    for from in order.iter().copied() {
        let admitted = counts[from] * graph.services[row.services[from]].admits();
        for call in works[from].stages.iter().flatten() {
            counts[row.place(call.to)] += admitted * part(call) * call.times as f64;
        }
    }
    counts
}

/// How many requests each service gets in a second. One in a cycle or behind it gets too few.
pub(super) fn loads(graph: &Graph) -> Vec<f64> {
    loads_of_works(graph).iter().map(|works| works.iter().sum()).collect()
}

/// The same for each work of each service.
pub(super) fn loads_of_works(graph: &Graph) -> Vec<Vec<f64>> {
    let row = Row::of(graph);
    let works = graph.works();
    let pace = graph.pace.per_thousand_seconds as f64 / 1e3;
    let mut loads = counts(graph, &row, &works, &row.levels(&works).1).into_iter().map(|count| pace * count);
    graph.services.iter().map(|service| loads.by_ref().take(service.works().count()).collect()).collect()
}

/// The cores of all instances, if they are limited.
fn cores(service: &Service) -> Option<f64> {
    Some(service.operation.millicores? as f64 / 1e3 * service.instances.unwrap_or(1).max(1) as f64)
}

/// The highest rate of clients at which all CPU limits leave room for a peak. Each work gets `counts` requests for one of a client.
fn pace_for_cores(graph: &Graph, counts: &[f64]) -> f64 {
    let mut counts = counts.iter();
    let pace = |service: &Service| {
        let median = |work: &Work| work.time.unwrap_or(Takes::DEFAULT).quantiles().0.as_nanos() as f64 / 1e9;
        let working: f64 = service.works().zip(counts.by_ref()).map(|(work, count)| median(work) * count).sum();
        Some(2.0 * BUSY_CORES * cores(service)? / (COMPUTING * working))
    };
    graph.services.iter().filter_map(pace).fold(f64::INFINITY, f64::min).round().max(1.0)
}

/// What clients ask, each with its share.
fn asked(graph: &Graph) -> Vec<(Target, f64)> {
    let roots = graph.roots();
    if graph.asked.is_empty() {
        return roots.iter().map(|root| (Target::service(*root), 1.0 / roots.len() as f64)).collect();
    }
    let all = graph.asked.values().map(|weight| *weight as f64).sum::<f64>().max(1.0);
    graph.asked.iter().map(|(to, weight)| (*to, *weight as f64 / all)).collect()
}

/// The next number of 1, 2, 5, 10, 20 and so on.
fn nice(number: f64) -> f64 {
    let steps = (0..15).flat_map(|power| [1.0, 2.0, 5.0].map(|step| step * 10_f64.powi(power)));
    steps.into_iter().find(|step| *step >= number).unwrap_or(number)
}

/// Which part of the requests makes a call.
pub(super) fn part(call: &Call) -> f64 {
    call.share as f64 / ALWAYS as f64
}

/// How long a worker takes without the calls on average, and how much longer one in a hundred takes.
pub(super) fn own(work: &Work) -> (f64, f64) {
    match work.time {
        None => (1e6, 0.0),
        Some(Takes::Always(span)) => (span.as_nanos() as f64, 0.0),
        Some(Takes::LongTail { median, p99 }) => {
            let (median, p99) = (median.as_nanos() as f64, p99.as_nanos() as f64);
            let sigma = libm::log(p99 / median) / 2.326;
            let mean = (median * libm::exp(sigma * sigma / 2.0)).min(p99);
            (mean, p99 - mean)
        }
    }
}

/// A note if a median and a p99 give quite another amount of work than the `recorded` mean. Both leave out the time for which a
/// request `waits` for its calls. These are in nanoseconds.
pub(super) fn note_of_other_mean(recorded: f64, time: Takes, waits: f64) -> Option<String> {
    let (simulated, _) = own(&Work { time: Some(time), ..Work::default() });
    let [less, more] = [recorded.min(simulated), recorded.max(simulated)].map(|mean| mean + waits);
    (more > 1.3 * less && more > less + 1e6).then(|| {
        let capacity = if simulated < recorded { "high" } else { "low" };
        let [recorded, simulated] = [recorded, simulated].map(|mean| length(mean as u64));
        format!(
            "Its own work took {recorded} on average, and takes {simulated} here, since a median and a p99 do not describe it. \
             So its capacity may be too {capacity}: correct `time`, or give the slow requests an endpoint."
        )
    })
}

fn answer(work: &Work, hop: f64, called: impl Fn(&Call) -> Answer) -> Answer {
    let (mean, more) = own(work);
    let mut all = Answer { mean, more, good: 1.0 - work.errors as f64 / ALWAYS as f64 };
    for stage in &work.stages {
        let (mut mean, mut more) = (0_f64, 0_f64);
        for call in stage.iter().filter(|call| call.way != Way::Queued) {
            let answer = called(call);
            let waited = (answer.mean + 2.0 * hop) * part(call);
            mean = if call.way == Way::OneOf { mean + waited } else { mean.max(waited) };
            more = more.max(answer.more);
            if !call.optional {
                // Retries that are only for some kinds of failures may not cover errors.
                let retries =
                    call.policy.retries.filter(|_| call.policy.retry_on.is_none() && call.policy.profile.is_none());
                let good = 1.0 - libm::pow(1.0 - answer.good, retries.unwrap_or(0) as f64 + 1.0);
                all.good *= 1.0 - part(call) * (1.0 - libm::pow(good, call.times as f64));
            }
        }
        all = Answer { mean: all.mean + mean, more: libm::hypot(all.more, more), ..all };
    }
    all
}
