//! An instance loses no request and no worker, and keeps its rate limits.

use super::Step;
use crate::config::Service;
use crate::config::calls::{Limit, LimitKind};
use crate::instance::Instance;
use crate::message::{Attempt, Msg, Status};
use faultlab_check::Property;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::text;

const ADDS_UP: Property = Property::always(
    "requests-add-up",
    "Each request that came to an instance was answered, waits, or is worked on",
    "A request in none of these places is lost, and its caller waits for nothing.",
);
const LITTLE: Property = Property::always(
    "littles-law",
    "The number of requests at an instance, added up over time, is the time that all of them have spent there",
    "Little's law without averages. It holds to the nanosecond, unless a worker is busy with a request that has left.",
);
const LIMITED: Property = Property::always(
    "a-limit-holds",
    "In any interval an instance accepts no more requests than its limit allows: the burst, and the rate times the length",
    "Otherwise the limit does not protect what is behind it, and least at the moment when all clients come at once.",
);
pub(super) const PROPERTIES: &[Property] = &[ADDS_UP, LITTLE, LIMITED];

/// Checks a limit for all intervals at once, by the generic cell rate algorithm. It holds the moment at which the requests so far
/// would have ended if they had come evenly.
#[derive(Clone, Copy, Default)]
struct Meter(u64);

impl Meter {
    /// Counts a request, and tells whether the limit allows it.
    fn allows(&mut self, limit: Limit, now: LocalTime) -> bool {
        let interval = limit.rate.interval().as_nanos();
        let burst = u64::from(limit.burst);
        let burst = match limit.kind {
            LimitKind::TokenBucket => burst,
            // One request passes while the others wait.
            LimitKind::LeakyBucket => burst + 1,
            // The tokens of a second come up to a second early.
            LimitKind::CoarseBucket => burst + limit.rate.as_millihertz() / 1_000,
        };
        self.0 = self.0.max(now.as_nanos()).saturating_add(interval);
        // One more nanosecond for each request: intervals are rounded down.
        self.0 - now.as_nanos() <= interval.saturating_mul(burst).saturating_add(burst + 1)
    }
}

/// The requests at an instance over time.
#[derive(Default)]
pub(super) struct Requests {
    /// How many requests have occupied the instance since its last step.
    occupancy: u64,
    since: LocalTime,
    /// What that number adds up to, in nanoseconds; it wraps around.
    integral: u64,
    all: Meter,
    per_caller: OrderedMap<NodeId, Meter>,
}

impl Requests {
    pub(super) fn check(&mut self, instance: &Instance, table: &Service, step: &mut Step) {
        if let Some((from, Msg::Request { attempt, .. })) = step.received() {
            self.check_limits(from, *attempt, table, step);
        }

        let books = &instance.books;
        let answered = books.ok + books.failed;
        let here = (instance.waiting() + instance.requests()) as u64;
        if books.came != answered + here {
            step.violated(&ADDS_UP, text!("got {} requests, answered {answered} and has {here}", books.came));
        }

        self.integral = self.integral.wrapping_add(self.occupancy.wrapping_mul(step.now.since(self.since).as_nanos()));
        // Busy workers are counted in place of their requests, so that a worker which was not given back shows.
        self.occupancy = (instance.waiting() + instance.calling()) as u64 + u64::from(instance.busy());
        self.since = step.now;
        if books.stayed(step.now, here) != self.integral {
            step.violated(&LITTLE, text!("has {} busy workers and {} requests", instance.busy(), instance.requests()));
        }
    }

    /// A request has come. It counts as accepted unless the instance refuses it at once.
    fn check_limits(&mut self, from: NodeId, id: Attempt, table: &Service, step: &mut Step) {
        let refuses =
            |sent: &Msg| matches!(sent, Msg::Reply { attempt, status, .. } if *attempt == id && *status != Status::Ok);
        let is_limited = table.limit.is_some() || table.limit_per_caller.is_some();
        if !is_limited || step.exchange.sent().any(|(to, sent)| to == from && refuses(sent)) {
            return;
        }
        step.subjects.limit = true;
        let own = table.limit_per_caller.map(|limit| (limit.0, self.per_caller.entry(from).or_default()));
        let all = table.limit.map(|limit| (limit.0, &mut self.all));
        for (limit, meter) in own.into_iter().chain(all) {
            if !meter.allows(limit, step.now) {
                step.violated(&LIMITED, text!("accepts more than {} with a burst of {}", limit.rate, limit.burst));
            }
        }
    }
}
