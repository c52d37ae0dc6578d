//! An instance loses no request and no worker, and admits what its limits allow.

use super::super::config::calls::Limit;
use super::super::config::{Service, Shedding};
use super::super::deeds::Deed;
use super::super::instance::Instance;
use super::super::message::{Msg, Status};
use super::phases::REPORTS;
use super::{Event, demand};
use faultlab_check::Property;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};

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
const ADMITS: Property = Property::always(
    "a-refusal-has-a-cause",
    "An instance that serves turns a request away only because of a limit or its load",
    "A limit that is stricter than its setting is an outage that no dashboard of load explains.",
);
pub(super) const CLAIMS: &[Property] = &[ADDS_UP, LITTLE, LIMITED, ADMITS];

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
    /// How many workers are busy, and for how long they have been together since the last report of that.
    busy: u64,
    worked: u128,
    reported: Option<LocalTime>,
    /// The adaptive limit before this event.
    most: Option<usize>,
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
        if table.shed.is_some() {
            self.adapt(instance, table, event);
        }
        Self::dismiss(instance, table, event);
        self.measure(instance, event);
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

    /// An adaptive limit is kept. That of AIMD falls after a bad or slow answer, and rises after a good one if half of it is used.
    fn adapt(&mut self, instance: &Instance, table: &Service, event: &mut Event) {
        let (now, deeds, here) = (instance.admission.most(), &instance.calls.deeds, self.here as usize);
        let Some((before, now)) = std::mem::replace(&mut self.most, now).zip(now) else { return };
        let accepts = matches!(deeds.first(), Some(Deed::Accepted { .. }));
        demand!(event, LIMITED, !accepts || here < before, "has {here} requests and accepts another, above its limit");
        let mut left = deeds.iter().filter_map(|deed| match deed {
            Deed::Left { status, took, .. } => Some(*status == Status::Ok && *took <= Span::from_secs(1)),
            _ => None,
        });
        // The refresh of a cache is no request, and does not count.
        if let (Some(good), None, Some(Shedding::Aimd), None) = (left.next(), left.next(), table.shed, table.cache) {
            let room = before < table.workers.saturating_add(table.queue) as usize;
            let right =
                if good { now == before + usize::from(room && 2 * here >= before) } else { now < before.max(2) };
            demand!(event, ADMITS, right, "changes its limit from {before} to {now} with {here} requests");
        }
    }

    /// A request that waits is refused only if it is late, is cancelled, or the instance stops.
    fn dismiss(instance: &Instance, table: &Service, event: &mut Event) {
        let (deeds, heard) = (&instance.calls.deeds, &instance.calls.transcript.heard);
        if deeds.iter().any(|deed| matches!(deed, Deed::Replied { status: Status::Refused, .. })) {
            let arrives = matches!(deeds[0], Deed::Accepted { .. } | Deed::Rejected { .. });
            let cause = arrives || heard.is_some() || table.drop_late || table.shed == Some(Shedding::Codel);
            demand!(event, ADMITS, cause, "refuses a request that has waited for a worker");
        }
    }

    /// The instance reports how busy its workers have been.
    fn measure(&mut self, instance: &Instance, event: &mut Event) {
        let busy = std::mem::replace(&mut self.busy, instance.busy().into());
        self.worked += u128::from(busy) * u128::from(event.now.since(self.since).as_nanos());
        let Some((from, Msg::Measure)) = instance.calls.transcript.heard else { return };
        let (worked, since) = (std::mem::take(&mut self.worked), self.reported.replace(event.now));
        let all =
            since.map_or(0, |since| u128::from(event.now.since(since).as_nanos()) * u128::from(instance.workers()));
        let Some(due) = (worked * 1_000_000).checked_div(all).filter(|due| *due <= 1_000_000) else { return };
        let due = Share::from_ppm(due as u32);
        let tells = instance
            .calls
            .transcript
            .has_sent(from, &|sent| matches!(sent, Msg::Measured { busy, .. } if *busy == due));
        demand!(event, REPORTS, tells, "does not report that its workers were busy for {due} of the time");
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
