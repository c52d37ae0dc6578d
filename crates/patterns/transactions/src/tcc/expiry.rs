//! What `expiry` promises: a participant asks about each reservation that has expired, and about no other.
//!
//! The manager repeats its calls anyway, so all transactions end even if participants never ask. This monitor therefore watches the
//! scans themselves. It judges only those that begin on time and take no time, because it must know what the participant's clock showed.

use super::EXPIRIES;
use super::config::{Config, OnExpiry};
use super::disk::Write;
use super::message::{Msg, Timer};
use crate::barrier::Phase;
use crate::business::DealId;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;

const ON_TIME: Property = Property::always(
    "reservations-expire-on-time",
    "A participant keeps scanning, and asks the manager about exactly those reservations that are older than `expiry`",
    "If it asks late, money stays reserved until the manager's next call. If it asks early, it loads the manager for nothing.",
);

/// What has been seen of a participant.
#[derive(Clone, Default)]
struct Seen {
    /// When it made its reservations, by its own clock.
    reserved: Vec<(DealId, LocalTime)>,
    /// The time of its next scan, its incarnation, and how far its clock was set. The last two move the timer without a scan.
    plan: Option<(Time, (u32, u64))>,
    /// Since when it has planned no scan.
    unplanned: Option<Time>,
}

/// Watches participants that ask about expired reservations.
pub(super) struct Expiry {
    expiry: Option<Span>,
    participants: Vec<Seen>,
    /// How many expiries all participants had counted before this step.
    counted: u64,
}

impl Expiry {
    pub(super) fn new(config: &Config) -> Self {
        let expiry = config.expiry.filter(|_| config.on_expiry == OnExpiry::Ask);
        Self { expiry, participants: vec![Seen::default(); config.business.parties() as usize], counted: 0 }
    }
}

impl Seen {
    /// Follows the participant's timer, and tells whether this step was a whole scan.
    fn has_scanned(&mut self, node: NodeId, world: &World<Msg>) -> bool {
        let armed = world.timers(node).find(|(timer, _)| *timer == Timer::Scan);
        self.unplanned = (armed.is_none() && world.is_up(node)).then(|| self.unplanned.unwrap_or(world.now()));
        let set = world.local_clock(node).as_nanos().wrapping_sub(world.steady_clock(node).as_nanos());
        let epoch = (world.incarnation(node), set);
        let plan = armed.and_then(|(_, at)| Some((at?, epoch)));
        std::mem::replace(&mut self.plan, plan) == Some((world.now(), epoch))
            && plan.is_some_and(|(at, _)| at > world.now())
    }

    /// How many reservations have expired, if the participant and the monitor know the age of each.
    fn expired(&mut self, node: NodeId, expiry: Span, world: &World<Msg>) -> Option<u64> {
        let books = &world.node(node).disk().books;
        self.reserved.retain(|(deal, _)| books.ledger.held(*deal).is_some());
        let dated = |(deal, since): &(DealId, LocalTime)| {
            books.barrier.rows(*deal).has(Phase::Forward) && *since > LocalTime::default()
        };
        let known = self.reserved.len() == books.ledger.holds().count() && self.reserved.iter().all(dated);
        let expired = self.reserved.iter().filter(|(_, since)| *since + expiry <= world.local_clock(node));
        known.then(|| expired.count() as u64)
    }
}

impl Monitor<Msg> for Expiry {
    fn claims(&self) -> Vec<Property> {
        vec![ON_TIME]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(expiry) = self.expiry else { return };
        // A busy participant counts and sets its timer when its work is done, in a step that need not list it as changed.
        let before = std::mem::replace(&mut self.counted, world.stats().note(EXPIRIES.name));
        for (node, seen) in world.ids().zip(&mut self.participants) {
            seen.unplanned.take_if(|_| world.timers(node).next().is_some());
        }
        for &node in world.changed() {
            let Some(seen) = self.participants.get_mut(node.index()) else { continue };
            for write in world.became_durable(node) {
                if let Write::Call { deal, phase, now, .. } = write {
                    seen.reserved.retain(|(known, _)| known != deal);
                    seen.reserved.extend((*phase == Phase::Forward).then_some((*deal, *now)));
                }
            }
            let (name, asked) = (&world.info(node).name, self.counted - before);
            if seen.has_scanned(node, world)
                && world.unsynced(node) == 0
                && let Some(expired) = seen.expired(node, expiry, world).filter(|expired| *expired != asked)
            {
                let text = format!("{name} asked about {asked} reservations, but {expired} are older than {expiry}");
                findings.violated(&ON_TIME, text);
            }
            if let Some(since) = seen.unplanned.filter(|_| !seen.reserved.is_empty() && world.waiting(node) == 0)
                && let Some(healed) = world.fault_free_since()
                && world.now() > since.max(healed) + expiry + world.slowest().times(10)
            {
                findings
                    .violated(&ON_TIME, format!("{name} holds a reservation, but has planned no scan since {since}"));
            }
        }
    }
}
