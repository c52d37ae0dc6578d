//! The good path: until the first fault, a protocol needs none of its means of recovery.
//!
//! Retries and timeouts hide mistakes. If a node forgets a message, a timer sends it later, and all other properties hold. So a pattern
//! lists its detours: what happens only after a timeout. [`GoodPath`] reports a detour if nothing has gone wrong since the run began, and
//! if the timeout was long enough for the slowest messages and disk writes so far.

use crate::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::{Counter, Protocol};
use faultlab_core::engine::{LocalTime, Span, Text, Time};
use faultlab_core::sim::{Stats, World};
use faultlab_core::text;

const DIRECT: Property = Property::always(
    "no-retry-without-a-fault",
    "Until the first fault, no node repeats a message or gives up, unless its timeout is too short for the network",
    "A retry hides that a node forgot to send a message. Each operation then costs a timeout and more messages.",
);

/// The delays of a round trip. Each way has a message, the wait in an inbox, work, a sync that is running, and the next sync.
const ROUND_TRIP: u64 = 10;

/// What happens only after a timeout.
struct Detour {
    text: Text,
    taken: Box<dyn Fn(&Stats) -> bool + Send>,
    timeout: Span,
    round_trips: u64,
}

/// Demands that a run without faults takes no detour.
#[derive(Default)]
pub struct GoodPath {
    detours: Vec<Detour>,
    during: Option<Span>,
    /// The clocks of the nodes when the run began.
    clocks: Vec<LocalTime>,
    look_at: Time,
    /// Whether a timeout that was long enough has had the time to expire, and whether all were too short at the last look.
    has_judged: bool,
    is_hasty: bool,
}

impl GoodPath {
    /// This counter stays at zero, if so many round trips fit into the timeout.
    pub fn zero(self, counter: Counter, timeout: Span, round_trips: u64) -> Self {
        let text = text!("the counter `{}` is above zero", counter.name);
        self.never(text, move |stats| stats.note(counter.name) > 0, timeout, round_trips)
    }

    /// An operation needs at most one message of this kind, if so many round trips fit into the timeout.
    pub fn once(self, kind: &'static str, timeout: Span, round_trips: u64) -> Self {
        let text = text!("a message of the kind `{kind}` was repeated");
        self.never(text, move |stats| Self::sent(stats, kind) > stats.invoked, timeout, round_trips)
    }

    /// The counts of the run never show what `text` says, if so many round trips fit into the timeout.
    pub fn never(
        mut self,
        text: impl Into<Text>,
        taken: impl Fn(&Stats) -> bool + Send + 'static,
        timeout: Span,
        round_trips: u64,
    ) -> Self {
        self.detours.push(Detour { text: text.into(), taken: Box::new(taken), timeout, round_trips });
        self
    }

    /// Only so much of the run is judged, on the fastest clock.
    pub fn during(mut self, span: Span) -> Self {
        self.during = Some(span);
        self
    }

    /// How many messages of a kind were sent.
    pub fn sent(stats: &Stats, kind: &str) -> u64 {
        stats.kinds().get(kind).map_or(0, |counts| counts.sent)
    }

    fn look<P: Protocol>(&mut self, world: &World<P>, findings: &mut Findings) {
        if self.clocks.is_empty() {
            self.clocks = world.ids().map(|id| world.steady_clock(id)).collect();
        }
        let elapsed = world.now().since(Time::ZERO);
        let counted = world.ids().map(|id| world.steady_clock(id).since(self.clocks[id.index()]));
        let fastest = counted.fold(elapsed, Span::max);
        if world.fault_free_since() != Some(Time::ZERO) || self.during.is_some_and(|during| fastest >= during) {
            self.look_at = Time::MAX;
            return;
        }
        // Counts only grow, so rare looks miss only what happens just before the first fault.
        self.look_at = world.now() + elapsed / 4 + Span::from_millis(20);
        // The world knows how long an input has waited only when the node takes it.
        if world.ids().all(|id| world.is_up(id) && world.waiting(id) == 0) {
            let percent = fastest.times(100).as_nanos().div_ceil(elapsed.as_nanos().max(1)).max(100);
            self.judge(world.stats(), world.slowest().times(ROUND_TRIP * percent) / 100, fastest, findings);
        }
    }

    /// No round trip has taken longer than `round_trip` on any clock.
    fn judge(&mut self, stats: &Stats, round_trip: Span, elapsed: Span, findings: &mut Findings) {
        let needless = || self.detours.iter().filter(|detour| round_trip.times(detour.round_trips) < detour.timeout);
        self.is_hasty = needless().next().is_none();
        let Some(Detour { text, timeout, .. }) = needless().find(|detour| (detour.taken)(stats)) else {
            self.has_judged |= needless().any(|detour| detour.timeout < elapsed);
            return;
        };
        self.look_at = Time::MAX;
        if stats.kinds().values().all(|counts| counts.duplicated + counts.altered + counts.dropped == 0) {
            self.has_judged = true;
            findings.violated(&DIRECT, text!("{text}, but there was no fault, and {timeout} was enough time"));
        }
    }
}

impl<P: Protocol> Monitor<P> for GoodPath {
    fn claims(&self) -> Vec<Property> {
        vec![DIRECT]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if world.now() >= self.look_at {
            self.look(world, findings);
        }
    }

    fn end(&mut self, _: &World<P>, findings: &mut Findings) {
        if self.has_judged {
            return;
        }
        let lack = match self.is_hasty {
            true => "the timeouts are too short for the delays",
            false => "the run did not begin with enough time without faults",
        };
        findings.untested(DIRECT.name, lack);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Deadline, Judge, PropertyStatus};
    use faultlab_core::actor::{Actor, Context, OpId};
    use faultlab_core::engine::NodeId;
    use faultlab_core::engine::distribution::Distribution;
    use faultlab_core::sim::{Cluster, Setup};

    const TIMEOUT: Span = Span::from_millis(100);

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Ask;
    faultlab_core::protocol!(Ask);

    /// Asks again and again, and never answers.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Deaf;

    impl Actor<Ask> for Deaf {
        fn on_op(&mut self, _: OpId, (): (), ctx: &mut Context<Ask>) {
            self.on_timer((), ctx);
        }

        fn on_timer(&mut self, (): (), ctx: &mut Context<Ask>) {
            ctx.send(NodeId(0), Ask);
            ctx.arm((), TIMEOUT);
        }

        fn on_message(&mut self, _: NodeId, _: Ask, _: &mut Context<Ask>) {}
    }

    /// Whether the good path and the deadline break, with this latency and with this node paused.
    fn broken(latency: u64, paused: Option<NodeId>) -> Vec<bool> {
        let mut cluster = Cluster::new();
        cluster.server("server", Deaf);
        let client = cluster.client("c1", Deaf);
        let mut setup = Setup::new(cluster, 1, Span::from_secs(2));
        setup.network.latency = Distribution::Constant(Span::from_millis(latency));
        let mut world = World::new(setup);
        world.run_for(Span::from_millis(1));
        world.request(client, ());
        if let Some(node) = paused {
            world.pause(node);
        }
        let good_path = GoodPath::default().once(Ask.kind(), TIMEOUT, 1);
        let mut judge = Judge::new(vec![Box::new(good_path), Box::new(Deadline::new(TIMEOUT))]);
        while let Some(step) = world.step() {
            judge.step(&world, step.record);
        }
        let broken =
            judge.finish(&world).into_iter().map(|judged| matches!(judged.standing, PropertyStatus::Broken(_)));
        broken.rev().take(2).rev().collect()
    }

    #[test]
    fn a_fault_or_a_slow_network_excuses_a_retry_but_not_a_missed_deadline() {
        assert_eq!(broken(1, None), [true, true]);
        assert_eq!(broken(60, None), [false, true]);
        assert_eq!(broken(1, Some(NodeId(0))), [false, true]);
    }
}
