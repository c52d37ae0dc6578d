//! What liveness needs: the length of the fault-free period, and what nodes still wait for.
//!
//! A property such as "within two seconds" can hold only while no fault is active, most messages arrive and the leader stays.
//! [`FaultFree`] measures how long that has been so. [`World::fault_free_since`] starts again at each lost message, so it would never
//! judge a lossy network. This clock accepts a loss of up to a twentieth in each second, and the properties allow for that.

use crate::registry::instance::{Instance, Phase};
use crate::registry::layout::Layout;
use crate::registry::message::Msg;
use crate::registry::server::Server;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::sim::fault::Action;
use faultlab_core::text;

/// How often losses are counted.
const SECOND: Span = Span::from_secs(1);

/// How long nothing has been wrong.
#[derive(Debug, Default)]
pub struct FaultFree {
    since: Time,
    now: Time,
    /// When each fault begins and ends, by beginning; `None` until the first step.
    faults: Option<Vec<(Time, Time)>>,
    /// When it was looked at last, and what had been sent and lost then.
    known: Time,
    counted: (u64, u64),
    /// Which registries lead, and since which election.
    leaders: OrderedMap<NodeId, Option<u64>>,
    restarts: u32,
}

impl FaultFree {
    /// Since when nothing has been wrong.
    pub fn since(&self) -> Time {
        self.since
    }

    /// Up to when that is known: what has happened since the last count is not.
    pub fn known(&self) -> Time {
        self.known
    }

    /// Looks at the clock and, each second, at the network.
    pub fn step(&mut self, world: &World<Msg>, layout: Layout) {
        self.now = world.now();
        if self.now < self.known + SECOND {
            return;
        }
        let from = std::mem::replace(&mut self.known, self.now);
        let faults = self.faults.get_or_insert_with(|| timetable(world));
        // Those that are over for good need not be looked at again.
        faults.retain(|(_, end)| *end >= from);
        let at_work = faults.iter().any(|(begin, _)| *begin <= self.now);
        let restarts = layout.registries().map(|node| world.incarnation(node)).sum();
        let restarted = std::mem::replace(&mut self.restarts, restarts) != restarts;
        if self.losses(world) || at_work || restarted {
            self.since = self.now;
        }
    }

    /// Whether more than a twentieth of what was sent since the last count did not arrive.
    fn losses(&mut self, world: &World<Msg>) -> bool {
        let kinds = world.stats().kinds();
        let sent = kinds.values().map(|kind| kind.sent).sum();
        let gone = |kind: &faultlab_core::sim::KindCounts| {
            // What is dropped because its receiver is down is no trouble of the network.
            kind.lost + kind.cut + kind.capped + kind.picked + kind.overflowed + kind.corrupted + kind.clogged
        };
        let lost = kinds.values().map(gone).sum();
        let before = std::mem::replace(&mut self.counted, (sent, lost));
        (lost - before.1) * 20 > sent - before.0
    }

    /// A registry has changed: a change of leaders is a disturbance.
    pub fn look_at(&mut self, node: NodeId, server: &Server) {
        if server.core().is_some() {
            let leads = self.leaders.entry(node).or_default();
            if *leads != server.leads() {
                *leads = server.leads();
                self.since = self.now;
            }
        }
    }
}

/// From when to when each fault is at work. A crash for good is over at once: the rest must do without; whatever else
/// never ends leaves no fault-free period.
fn timetable(world: &World<Msg>) -> Vec<(Time, Time)> {
    let span = |fault: &faultlab_core::sim::fault::Fault| match (&fault.action, fault.lasts) {
        (Action::Crash(_), None) => (fault.at, fault.at),
        (_, lasts) => (fault.at, lasts.map_or(Time::MAX, |lasts| fault.at + lasts)),
    };
    world.faults().iter().map(span).collect()
}

/// The nodes of the core that wait for a leader or for a registry, and what each waits for.
pub(crate) fn unsettled(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
    let servers = || core.iter().filter_map(|node| Some((*node, world.actor::<Server>(*node)?)));
    let led = servers().next().is_none() || servers().any(|(_, server)| server.core().is_none_or(|core| core.leads()));
    let leaderless = servers().filter(|_| !led).map(|(node, _)| (node, text!("waits for a leader")));
    let unlisted = core.iter().filter_map(|node| {
        let instance = world.actor::<Instance>(*node)?;
        let waits = match instance.phase() {
            Phase::Registering => "waits to be listed",
            Phase::Leaving => "waits to say goodbye",
            _ => return None,
        };
        Some((*node, waits.into()))
    });
    leaderless.chain(unlisted).collect()
}
