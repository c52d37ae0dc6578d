//! What is measured of a service or a call, in one slice or in the whole run.

use faultlab_core::engine::{Share, Span};
use serde::Serialize;

/// Failed requests by kind, as their callers saw them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Errors {
    pub refused: u64,
    pub reset: u64,
    pub timeout: u64,
    /// The service was full, shed load or had reached a limit.
    pub overloaded: u64,
    /// The service failed, or a call that it needs.
    pub error: u64,
}

impl Errors {
    /// Each kind by its name in scenario files, with its count.
    pub fn kinds(&self) -> [(&'static str, u64); 5] {
        let Self { refused, reset, timeout, overloaded, error } = *self;
        [("refused", refused), ("reset", reset), ("timeout", timeout), ("overloaded", overloaded), ("error", error)]
    }

    pub fn sum(&self) -> u64 {
        self.refused + self.reset + self.timeout + self.overloaded + self.error
    }
}

/// The numbers of a service. A request counts in the slice in which it is sent, and its result in the one in which it ends.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Numbers {
    /// Requests that callers sent, retries and hedges included.
    pub requests: u64,
    /// Those of them that were retries.
    pub retries: u64,
    /// Those of them that were hedges.
    pub hedges: u64,
    /// Those of them that met a partition on their way or on that back, and more if messages or tries to connect waited behind one.
    pub cut: u64,
    /// Whether a connection to it waited for TCP's next retransmission, although its partition had ended.
    pub is_stalled: bool,
    /// Requests that callers did not send because of a breaker or a limit.
    pub held_back: u64,
    /// Those of them whose caller had no connection, and waited to connect again.
    pub unconnected: u64,
    /// Calls that had to wait for a connection of their caller's pool.
    pub pool_waits: u64,
    /// Requests that were reset because the service had closed their idle connection.
    pub closed_idle: u64,
    /// Requests that a replica of a database failed because only the primary may answer them.
    pub read_only: u64,
    /// How often an instance was killed because it exceeded its memory.
    pub oom_kills: u64,
    /// Requests that it turned down by a limit on their rate or on its connections.
    pub limited: u64,
    /// The periods in which an instance used up its CPU limit.
    pub throttled: u64,
    pub ok: u64,
    pub errors: Errors,
    /// Requests that their callers cancelled as needless. They have neither succeeded nor failed.
    pub needless: u64,
    /// Errors of its own, which no failed call explains.
    pub own_errors: u64,
    /// Timeouts while the request or its answer was in the network, or lost there.
    pub lost: u64,
    /// Timeouts that came before the caller's own, because its deadline had passed or it had cancelled the request.
    pub out_of_time: u64,
    /// The median of how long callers waited, whatever the result.
    pub p50: Option<Span>,
    /// The 99th percentile of the same.
    pub p99: Option<Span>,
    /// The sum of the same.
    pub waited: Span,
    /// The longest that one call spent between its attempts.
    pub backoff: Span,
    /// The part of `waited` which answered requests spent in the network.
    pub in_network: Span,
    /// The same for requests that timed out.
    pub lost_in_network: Span,
    /// How many requests it has worked on.
    pub worked: u64,
    /// How many ended before the work on them was done.
    pub cut_short: u64,
    /// How long the work on both took.
    pub work: Span,
    /// How long it takes on average by the settings.
    pub usual_work: Span,
    /// The share of its workers, or of its cores if that is higher, that did its own work.
    pub busy: Share,
    /// The same with the workers that waited for calls.
    pub occupied: Share,
    /// The share of its cores that computed; zero if it has no limit on those.
    pub computing: Share,
    /// The share of the occupied workers that waited for calls.
    pub blocked: Share,
    /// The occupied share of its fullest instance.
    pub fullest: Share,
    /// The most requests that waited at once for a worker or a core; of a queue, messages that waited for a consumer.
    pub queue: u64,
    /// How many waited on average, rounded down.
    pub mean_queue: u64,
    /// Of a queue: the age of its oldest message.
    pub oldest: Span,
    pub instances: u32,
    /// Instances that had crashed.
    pub down: u32,
    pub paused: u32,
}

impl Numbers {
    /// Several slices as one. Counts and times add up, and levels take their highest value. Quantiles and shares are the highest too,
    /// since the true ones cannot be told from those of slices.
    pub fn over(slices: &[Self]) -> Self {
        let mut all = Self::default();
        for slice in slices {
            all.requests += slice.requests;
            all.retries += slice.retries;
            all.hedges += slice.hedges;
            all.cut += slice.cut;
            all.is_stalled |= slice.is_stalled;
            all.held_back += slice.held_back;
            all.unconnected += slice.unconnected;
            all.pool_waits += slice.pool_waits;
            all.closed_idle += slice.closed_idle;
            all.read_only += slice.read_only;
            all.oom_kills += slice.oom_kills;
            all.limited += slice.limited;
            all.throttled += slice.throttled;
            all.ok += slice.ok;
            all.errors.refused += slice.errors.refused;
            all.errors.reset += slice.errors.reset;
            all.errors.timeout += slice.errors.timeout;
            all.errors.overloaded += slice.errors.overloaded;
            all.errors.error += slice.errors.error;
            all.needless += slice.needless;
            all.own_errors += slice.own_errors;
            all.lost += slice.lost;
            all.out_of_time += slice.out_of_time;
            all.p50 = all.p50.max(slice.p50);
            all.p99 = all.p99.max(slice.p99);
            all.waited = all.waited + slice.waited;
            all.backoff = all.backoff.max(slice.backoff);
            all.in_network = all.in_network + slice.in_network;
            all.lost_in_network = all.lost_in_network + slice.lost_in_network;
            all.worked += slice.worked;
            all.cut_short += slice.cut_short;
            all.work = all.work + slice.work;
            all.usual_work = all.usual_work + slice.usual_work;
            all.busy = all.busy.max(slice.busy);
            all.occupied = all.occupied.max(slice.occupied);
            all.blocked = all.blocked.max(slice.blocked);
            all.computing = all.computing.max(slice.computing);
            all.fullest = all.fullest.max(slice.fullest);
            all.queue = all.queue.max(slice.queue);
            all.mean_queue = all.mean_queue.max(slice.mean_queue);
            all.oldest = all.oldest.max(slice.oldest);
            all.instances = all.instances.max(slice.instances);
            all.down = all.down.max(slice.down);
            all.paused = all.paused.max(slice.paused);
        }
        all
    }

    pub fn ended(&self) -> u64 {
        self.ok + self.errors.sum()
    }

    /// The requests of which a share is told. While a call of the service hangs, only those that fail before that call end.
    pub(super) fn handled(&self) -> u64 {
        self.ended().max(self.requests.saturating_sub(self.needless))
    }

    /// How long callers waited on average, in nanoseconds.
    pub(super) fn mean_latency(&self) -> Option<u64> {
        self.waited.as_nanos().checked_div(self.ended())
    }

    /// Whether the waits between the attempts of a call made up half of this latency of a caller.
    pub(super) fn is_backoff_in(&self, latency: Span) -> bool {
        !self.backoff.is_zero() && self.backoff.times(2) >= latency
    }

    /// Whether its workers spent more time on waiting for calls than on their own work.
    pub fn mostly_waits(&self) -> bool {
        self.blocked > Share::from_ppm(500_000)
    }

    /// How many times as long as usual its work took, if that is at least twice and more than chance explains.
    pub(super) fn slowdown(&self) -> Option<u64> {
        let tenths = self.work_in_percent()? / 10;
        // The mean of a few requests scatters widely.
        let least = 19 + 60_u64.checked_div(self.worked)?;
        (tenths >= least).then_some((tenths + 5) / 10)
    }

    /// How long its work took, in percent of the usual time.
    pub(super) fn work_in_percent(&self) -> Option<u64> {
        (u128::from(self.work.as_nanos()) * 100).checked_div(self.usual_work.as_nanos().into())?.try_into().ok()
    }
}

/// The numbers of the calls from one node to another. A call takes one request, or more with retries and hedges.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CallNumbers {
    pub calls: u64,
    /// Calls that failed and were not optional, so that their caller failed too.
    pub failed_calls: u64,
    pub requests: u64,
    pub failed_requests: u64,
    pub retries: u64,
    /// How long the calls that ended had taken in all.
    #[serde(skip)]
    pub waited: Span,
}

impl CallNumbers {
    /// The sums of several slices.
    pub fn over(slices: &[Self]) -> Self {
        let mut all = Self::default();
        for slice in slices {
            all.calls += slice.calls;
            all.failed_calls += slice.failed_calls;
            all.requests += slice.requests;
            all.failed_requests += slice.failed_requests;
            all.retries += slice.retries;
            all.waited = all.waited + slice.waited;
        }
        all
    }
}

/// The value that a quarter of all do not exceed: what is usual, even if trouble takes most of a run.
pub(super) fn lower_quartile(values: impl Iterator<Item = u64>) -> Option<u64> {
    let mut values: Vec<u64> = values.collect();
    values.sort_unstable();
    values.get(values.len() / 4).copied()
}
