//! The formulas of queueing theory, which say how long requests wait and how many are refused.

use super::balancing::BUSY;
use super::formulas::{erlang_b, erlang_c, full, noise, one_worker, waiting};
use super::lab::{Part, Station, Work};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values};

const WORKERS: Parameter = Parameter::count("workers", "How many requests are worked on at once", 10, 1, 100);
const TAIL: Parameter = Parameter::number(
    "tail",
    "How many times its median the 99th percentile of work with a long tail is",
    20_000,
    2_000,
    100_000,
);
/// What is refused does not wait, so more work may come than can be done.
const LOAD: Parameter = Parameter::percent("busy", "How much work comes, as a share of what can be done", 90, 1, 1_000);

const RUNS: u32 = 16;

/// Waiting for one of several workers.
pub(super) const ERLANG_C: Model = Model::new(
    "erlang-c",
    "How long a request waits for one of several workers that share a queue",
    |values| {
        let (workers, busy) = (values.count("workers"), values.float("busy"));
        let case = Prediction::new(if workers == 1 { "1 worker".into() } else { format!("{workers} workers") }, Measurement::Length);
        vec![case.mean(100.0 * waiting(workers, busy), rare(erlang_c(workers, busy)) + allowance(busy), By::Formula)]
    },
    |values, _, seed| {
        let station = Station::workers(values.count("workers"), values.parts("busy"));
        station.run(None, seed).iter().map(Part::waiting).collect()
    },
)
.with_source(
    "Erlang (1917): with B the share that would be refused without a queue, C = B / (1 - b (1 - B)) of the requests wait, and the mean of all \
     is C / (c (1 - b)) times the work, for c workers that are busy for a share b of the time",
    "Requests come at random moments, and the work on one is exponential with a mean of 100 ms",
)
.with_parameters(&[WORKERS, BUSY])
.with_trials(RUNS);

/// How the wait depends on the distribution of the work.
pub(super) const POLLACZEK_KHINCHINE: Model = Model::new(
    "pollaczek-khinchine",
    "How long a request waits for a single worker, with even and with uneven work",
    |values| {
        let busy = values.float("busy");
        let case = |work: Work| {
            let square = work.second_moment();
            // Uneven work makes for uneven measurements.
            let within = rare(busy) + allowance(busy) * libm::sqrt(square.max(1.0) / 2.0);
            Prediction::new(work.name(), Measurement::Length).mean(100.0 * one_worker(busy, square), within, By::Formula)
        };
        distributions(values).map(case).to_vec()
    },
    |values, case, seed| {
        let station = Station { work: distributions(values)[case], ..Station::workers(1, values.parts("busy")) };
        station.run(None, seed).iter().map(Part::waiting).collect()
    },
)
.with_source(
    "Pollaczek (1930), Khinchine (1932): b s / (2 (1 - b)) times the mean work, for a worker that is busy for a share b of the time, where s is \
     the mean square of the work divided by the square of its mean: 1 if it is constant, 2 if it is exponential",
    "Requests come at random moments, and the work on one takes 100 ms on average. The long tail is log-normal, up to the 99.99th percentile",
)
.with_parameters(&[BUSY_AT_80, TAIL])
.with_trials(RUNS);

const BUSY_AT_80: Parameter =
    Parameter::percent("busy", "How much of the time the worker works", 80, 1, 99).because(BUSY.bound);

/// Refusals without a queue.
pub(super) const ERLANG_B: Model = Model::new(
    "erlang-b",
    "How many requests are refused if none can wait, with even and with uneven work",
    |values| {
        let workers = values.count("workers");
        let refused = erlang_b(workers, values.float("busy") * f64::from(workers));
        let case = |work: Work| Prediction::new(work.name(), Measurement::Happens).mean(refused, rare(refused), By::Formula);
        distributions(values).map(case).to_vec()
    },
    |values, case, seed| {
        let station = Station { queue: 0, work: distributions(values)[case], ..Station::workers(values.count("workers"), values.parts("busy")) };
        station.run(None, seed).iter().map(Part::refused).collect()
    },
)
.with_source(
    "Erlang (1917): a^c / c! divided by the sum over k from 0 to c of a^k / k!, for c workers and a load of a requests at once. Sevastyanov \
     (1957) showed that only the mean of the work matters, and not its distribution",
    "Requests come at random moments, and one that is refused does not come again",
)
.with_parameters(&[WORKERS, LOAD, TAIL])
.with_trials(RUNS);

/// Refusals by a queue that is full.
pub(super) const BOUNDED_QUEUE: Model = Model::new(
    "bounded-queue",
    "How many requests are refused because the queue is full",
    |values| {
        let (places, workers) = (values.count("places"), values.count("workers"));
        let refused = full(places + workers, workers, values.float("busy"));
        let case = Prediction::new(format!("{places} places to wait"), Measurement::Happens);
        vec![case.mean(refused, rare(refused), By::Formula)]
    },
    |values, _, seed| {
        let station = Station::workers(values.count("workers"), values.parts("busy"));
        let station = Station { queue: values.count("places"), ..station };
        station.run(None, seed).iter().map(Part::refused).collect()
    },
)
.with_source(
    "For a single worker and k requests that can be there, (1 - b) b^k / (1 - b^(k+1)), and 1 / (k + 1) if exactly as much work comes as can \
     be done; for several workers the same balance of what comes and what goes",
    "Requests come at random moments, the work on one is exponential, and one that is refused does not come again",
)
.with_parameters(&[
    Parameter::count("places", "How many requests can wait", 10, 0, 1_000),
    Parameter::count("workers", "How many requests are worked on at once", 1, 1, 100),
    LOAD,
])
.with_trials(RUNS);

fn distributions(values: &Values) -> [Work; 3] {
    [Work::Constant, Work::Exponential, Work::LongTail(values.parts("tail"))]
}

fn allowance(busy: f64) -> f64 {
    noise(busy, f64::from(RUNS) * Station::workers(1, 0).requests as f64)
}

/// How far off a measurement may be that depends on a share of the requests. They come in clusters, so rare ones are counted less exactly.
fn rare(share: f64) -> f64 {
    let requests = f64::from(RUNS) * Station::workers(1, 0).requests as f64;
    0.01 + 4.0 * 5.0 / libm::sqrt(requests * share.max(1e-9))
}
