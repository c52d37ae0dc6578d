//! An application waits only for a saga that is under way.
//!
//! A whole saga may take many repetitions, so the bound on it is loose. Its two ends have a tight one: a single request begins a saga,
//! and a single request fetches its outcome.

use super::application::Application;
use super::message::Msg;
use crate::business::DealId;
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const HEARD: Property = Property::always(
    "requests-are-heard",
    "While nothing goes wrong, a repeated request begins its saga, or is answered if the saga has ended",
    "Otherwise one lost message leaves an application without an outcome.",
);

/// How many delays of messages and disks a request and its answer take.
const STEPS: u64 = 12;

/// An application, the saga that it waits for, and whether that saga has ended or has not begun.
type Wait = (NodeId, DealId, bool);

/// Watches the latest request of each application.
pub(super) struct Answers {
    timeout: Span,
    look_at: Time,
    /// Each wait with when it was first seen, and what the application's clock showed then.
    waits: Vec<(Wait, Time, LocalTime)>,
}

impl Answers {
    /// Applications repeat their requests after this time.
    pub(super) fn new(timeout: Span) -> Self {
        Self { timeout, look_at: Time::ZERO, waits: Vec::new() }
    }
}

fn wait_of(client: NodeId, world: &World<Msg>) -> Option<Wait> {
    let (_, deal) = world.actor::<Application>(client)?.latest()?;
    let disks = || world.ids().take_while(|id| !world.info(*id).client).map(|id| world.node(id).disk());
    let open = disks().any(|disk| disk.log.open.contains(deal) || disk.hops.begun.contains_key(&deal));
    (!open).then(|| {
        (client, deal, disks().any(|disk| disk.log.ended.contains(deal) || disk.hops.ended.contains_key(&deal)))
    })
}

impl Monitor<Msg> for Answers {
    fn claims(&self) -> Vec<Property> {
        vec![HEARD]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let now = world.now();
        if now < self.look_at {
            return;
        }
        self.look_at = now + self.timeout.times(2);
        let known = std::mem::take(&mut self.waits);
        let ready = |id| world.is_up(id) && world.waiting(id) == 0;
        let Some(healed) = world.fault_free_since().filter(|_| world.ids().all(ready)) else { return };
        for wait @ (client, deal, ended) in world.ids().filter_map(|id| wait_of(id, world)) {
            let clock = world.steady_clock(client);
            let first = known.iter().find(|(old, since, _)| *old == wait && healed < *since);
            let first @ (_, since, shown) = first.copied().unwrap_or((wait, now, clock));
            let waited = now.since(since).min(clock.since(shown));
            if waited > self.timeout.times(3) + world.slowest().times(STEPS) {
                let (name, state) = (&world.info(client).name, if ended { "ended" } else { "not begun" });
                findings.violated(&HEARD, text!("{name} has waited {waited} for {deal:?}, which has {state}"));
            }
            self.waits.push(first);
        }
    }
}
