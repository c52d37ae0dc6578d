//! An instance loses no request and no worker, and admits what its limits allow.

use super::super::config::Service;
use super::super::config::calls::Limit;
use super::super::deeds::Deed;
use super::super::instance::Instance;
use super::super::message::Msg;
use super::{Event, demand};
use crate::check::Claim;
use crate::engine::ordered::{OrderedMap, OrderedSet};
use crate::engine::{LocalTime, NodeId};

const ADDS_UP: Claim = Claim::always(
    "requests-add-up",
    "Each request that came to an instance was answered, waits, or is worked on",
    "A request in none of these places is lost, and its caller waits for nothing.",
);
const LITTLE: Claim = Claim::always(
    "littles-law",
    "The number of requests at an instance, added up over time, is the time that all of them have spent there",
    "Little's law without averages. It holds to the nanosecond, unless a worker is busy with a request that has left.",
);
const LIMITED: Claim = Claim::always(
    "a-limit-holds",
    "In any interval an instance accepts no more requests than its limit allows: the burst, and the rate times the length",
    "Otherwise the limit does not protect what is behind it, and least at the moment when all clients come at once.",
);
const ADMITS: Claim = Claim::always(
    "a-refusal-has-a-cause",
    "An instance that serves turns a request away only because of a limit or its load",
    "A limit that is stricter than its setting is an outage that no dashboard of load explains.",
);
pub(super) const CLAIMS: &[Claim] = &[ADDS_UP, LITTLE, LIMITED, ADMITS];

/// A limit on a rate, by the generic cell rate algorithm: when it would be free again if requests came evenly.
#[derive(Clone, Copy, Default)]
pub(super) struct Meter(u64);

impl Meter {
    /// Counts a request, and tells whether the limit allows it.
    pub(super) fn allows(&mut self, limit: Limit, now: LocalTime) -> bool {
        let (interval, burst) = (limit.rate.interval().as_nanos(), u64::from(limit.burst));
        self.0 = self.0.max(now.as_nanos()).saturating_add(interval);
        // One more nanosecond for each request: intervals are rounded down.
        self.0 - now.as_nanos() <= interval.saturating_mul(burst).saturating_add(burst + 1)
    }

    /// Whether the limit has room for a whole burst, with a second to spare.
    pub(super) fn is_idle(self, limit: Limit, now: LocalTime) -> bool {
        limit.burst > 0 && self.0.saturating_add(1_000_000_000) < now.as_nanos()
    }
}

/// The requests at an instance over time.
#[derive(Default)]
pub(super) struct Requests {
    here: u64,
    since: LocalTime,
    /// What their number adds up to, in nanoseconds; it wraps around.
    sum: u64,
    all: Meter,
    each: OrderedMap<NodeId, Meter>,
    connected: OrderedSet<NodeId>,
}

impl Requests {
    pub(super) fn look(&mut self, instance: &Instance, table: &Service, event: &mut Event) {
        if let Some((from, Msg::Disconnect)) = &instance.calls.transcript.heard {
            self.connected.remove(from);
        }
        match instance.calls.deeds.first() {
            Some(Deed::Accepted { from }) => self.admit(*from, true, table, event),
            Some(Deed::Rejected { from }) if instance.phase().serves() => self.admit(*from, false, table, event),
            _ => {}
        }
        let (now, books) = (event.now, &instance.books);
        self.sum = self.sum.wrapping_add(self.here.wrapping_mul(now.since(self.since).as_nanos()));
        let (waiting, busy, taken) =
            (instance.waiting() as u64, u64::from(instance.busy()), instance.requests() as u64);
        (self.here, self.since) = (waiting + busy + instance.calling() as u64, now);
        let (came, answered, here) = (books.came, books.ok + books.failed, waiting + taken);
        demand!(event, ADDS_UP, came == answered + here, "got {came} requests, answered {answered} and has {here}");
        demand!(event, LITTLE, books.stayed(now, here) == self.sum, "has {busy} busy workers and {taken} requests");
        let workers = u64::from(table.workers);
        demand!(
            event,
            LITTLE,
            busy == workers || busy < workers && waiting == 0,
            "has {busy} of {workers} workers busy while {waiting} requests wait"
        );
    }

    fn admit(&mut self, from: NodeId, accepted: bool, table: &Service, event: &mut Event) {
        let now = event.now;
        if let Some(limit) = table.connections {
            let callers = self.connected.len();
            if !self.connected.contains(&from) && callers >= (limit.0.most / limit.0.each) as usize {
                return demand!(
                    event,
                    LIMITED,
                    !accepted,
                    "accepts a new caller, but {callers} others hold all connections"
                );
            }
            self.connected.insert(from);
        }
        let own = table.limit_per_caller.map(|limit| (limit.0, self.each.entry(from).or_default()));
        let all = table.limit.map(|limit| (limit.0, &mut self.all));
        // A request that a later rule refuses has used up a token of an earlier one.
        let rules = u8::from(own.is_some()) + u8::from(all.is_some()) + u8::from(table.shed.is_some());
        let mut excused = accepted || rules > 1 || table.shed.is_some() && self.here > 0;
        for (limit, meter) in own.into_iter().chain(all) {
            excused |= !meter.is_idle(limit, now);
            demand!(
                event,
                LIMITED,
                !accepted || meter.allows(limit, now),
                "accepts more than {} with a burst of {}",
                limit.rate,
                limit.burst
            );
        }
        demand!(event, ADMITS, excused, "has {} requests and refuses another, although no limit is reached", self.here);
    }
}
