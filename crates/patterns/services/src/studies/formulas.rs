//! What theory says about queues. Lengths of time are in units of the mean work on a request.

use libm::pow;

/// The share of requests that a service with so many workers and no queue refuses, if `load` requests would be worked on at once on average
/// (Erlang B).
pub(super) fn erlang_b(workers: u32, load: f64) -> f64 {
    (1..=workers).fold(1.0, |refused, worker| load * refused / (f64::from(worker) + load * refused))
}

/// The share of requests that wait for one of so many workers that are `busy` on average (Erlang C).
pub(super) fn erlang_c(workers: u32, busy: f64) -> f64 {
    let refused = erlang_b(workers, busy * f64::from(workers));
    refused / (1.0 - busy * (1.0 - refused))
}

/// How long requests wait on average, those that do not wait included.
pub(super) fn waiting(workers: u32, busy: f64) -> f64 {
    erlang_c(workers, busy) / (f64::from(workers) * (1.0 - busy))
}

/// How long a request waits for a single worker, if the mean square of the work is `square` (Pollaczek and Khinchine).
pub(super) fn one_worker(busy: f64, square: f64) -> f64 {
    busy * square / (2.0 * (1.0 - busy))
}

/// The share of requests that find so many `places` taken, at `workers` that could be as busy as this.
pub(super) fn full(places: u32, workers: u32, busy: f64) -> f64 {
    let load = busy * f64::from(workers);
    // How likely each number of requests is, relative to the number before; large terms are scaled down with all others.
    let (mut last, mut sum) = (1.0, 1.0);
    for here in 1..=places {
        last *= load / f64::from(here.min(workers));
        sum += last;
        if sum > 1e200 {
            last /= sum;
            sum = 1.0;
        }
    }
    last / sum
}

/// How long a request stays if it joins the shortest of `choices` queues, of infinitely many (the supermarket model).
pub(super) fn supermarket(choices: u32, busy: f64) -> f64 {
    if choices == 1 {
        return 1.0 / (1.0 - busy);
    }
    let d = f64::from(choices);
    let term = |place: i32| pow(busy, (pow(d, f64::from(place)) - d) / (d - 1.0));
    (1..).map(term).take_while(|term| *term > 1e-12).sum()
}

/// How long a request stays if so many servers take turns. Each gets every n-th request, so the gaps between its requests are a sum of n
/// gaps: the time until a server's next request is shorter than n pieces of work with the probability s, the root of an equation.
pub(super) fn in_turn(servers: u32, busy: f64) -> f64 {
    let n = f64::from(servers);
    let next = |s: f64| pow(n * busy / (n * busy + 1.0 - s), n);
    let root = (0..20_000).fold(0.0, |s, _| next(s));
    1.0 / (1.0 - root)
}

/// How far the mean of so many requests in a row may be from the true mean: four standard errors. Requests that follow each other meet the
/// same queue, the more so the busier the servers are.
pub(super) fn noise(busy: f64, requests: f64) -> f64 {
    4.0 * 2.0 / ((1.0 - busy) * libm::sqrt(requests))
}

/// How many requests it takes until so many separate queues have long forgotten how they began.
pub(super) fn memory(queues: u32, busy: f64) -> f64 {
    24.0 * f64::from(queues) / ((1.0 - busy) * (1.0 - busy))
}
