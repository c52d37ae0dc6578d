//! Which servers a coordinator asks, and when it refuses. This matters only while servers fail, so a fault-free period cannot show it.

use super::walk;
use crate::quorum::message::{Msg, Timer};
use crate::quorum::ring::Phase;
use crate::quorum::server::{Purpose, Round, Server};
use crate::quorum::{Config, HINTS, Timestamps};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;

const ROUTED: Property = Property::always(
    "requests-go-to-healthy-servers",
    "A coordinator asks the first healthy servers for a key, waits for a bounded time, and refuses exactly if they are too few",
    "A store that waits for failed servers, or refuses too soon, loses no data. It is only less available than its settings promise.",
);

const LOOK_EVERY: Span = Span::from_millis(50);

/// What is known about a coordinator since its last start.
#[derive(Clone, Default)]
struct View {
    last_round: u64,
    refusals: u64,
    /// The last request of each client that it has sent to replicas.
    accepted: OrderedMap<NodeId, u64>,
    /// Its oldest round, and at how many looks the timer of that round was running.
    oldest: (u64, u64),
}

pub(crate) struct Routing {
    config: Config,
    views: Vec<View>,
    look_at: Time,
}

impl Routing {
    pub(crate) fn new(config: &Config) -> Self {
        let views = vec![View::default(); config.all_nodes() as usize];
        Self { config: config.clone(), views, look_at: Time::ZERO }
    }

    /// How many servers may hold a key.
    fn candidates(&self) -> u32 {
        if self.config.sloppy { self.config.nodes } else { self.config.n }
    }

    fn is_healthy(&self, world: &World<Msg>, node: NodeId, server: &Server, other: NodeId) -> bool {
        server.detector.0.get(&other).is_none_or(|since| world.steady_clock(node) < *since + self.config.suspect_after)
    }

    fn judge(&mut self, world: &World<Msg>, node: NodeId, server: &Server) -> Option<String> {
        let view = &mut self.views[node.index()];
        if let Some((number, round)) = server.rounds.last_key_value().filter(|(number, _)| **number > view.last_round) {
            view.last_round = *number;
            return self.judge_round(world, node, server, round).map(|flaw| format!("begins a {round}, {flaw}"));
        }
        if std::mem::replace(&mut view.refusals, server.refusals) == server.refusals {
            return None;
        }
        if world.node(node).disk().refused.iter().any(|(client, number)| view.accepted.get(client) == Some(number)) {
            return Some("refuses a write that it has sent to replicas".into());
        }
        let down = self.config.servers().filter(|other| !self.is_healthy(world, node, server, *other)).count() as u32;
        (down + self.config.r.max(self.config.w) <= self.candidates())
            .then(|| format!("refuses a request, although it considers only {down} of the servers down"))
    }

    fn judge_round(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        server: &Server,
        round: &Round,
    ) -> Option<&'static str> {
        let (client, number) = round.request.filter(|_| round.purpose != Purpose::Repair)?;
        let accepted = self.views[node.index()].accepted.entry(client).or_default();
        let is_new = std::mem::replace(accepted, number.max(*accepted)) < number;
        let (config, first) = (&self.config, self.config.range(round.key));
        // A joining server gets writes before it gets reads, and besides the replica that it replaces.
        let version = world.node(node).disk().ring;
        let joining = NodeId(config.nodes + version.joined);
        let writes_to_both = version.phase != Phase::Outside && round.purpose == Purpose::Write;
        let ring = walk(first, joining.0 + u32::from(writes_to_both || version.phase == Phase::Readable));
        let is_added = writes_to_both && ring.clone().take(config.n as usize).any(|other| other == joining);
        let wanted = config.n as usize + usize::from(is_added);
        let candidates = ring.take(if config.sloppy { usize::MAX } else { wanted });
        let healthy = candidates.filter(|other| self.is_healthy(world, node, server, *other)).take(wanted);
        let asks = |other: NodeId| round.slots.iter().any(|slot| slot.server == other);
        let stamped = round.object.versions.iter().all(|version| version.timestamp == world.local_clock(node));
        let flaws = [
            (
                healthy.clone().count() != round.slots.len() || !healthy.clone().all(asks),
                "and asks other servers than the first healthy ones",
            ),
            (
                healthy.clone().any(|other| !server.detector.0.contains_key(&other)),
                "and does not watch the servers that it asks",
            ),
            (is_new && round.slots.len() < round.missing, "which cannot reach its quorum"),
            (world.node(node).disk().refused.get(&client) == Some(&number), "which it has refused before"),
            (config.timestamps == Timestamps::Coordinator && !stamped, "whose timestamp is not its own"),
        ];
        flaws.into_iter().find(|(found, _)| *found).map(|(_, flaw)| flaw)
    }

    /// A round takes one timeout, and one more for each stand-in. Only the time counts in which its timer runs, because a server may be paused.
    fn judge_age(&mut self, world: &World<Msg>, node: NodeId) -> Option<String> {
        let (number, round) = world.actor::<Server>(node)?.rounds.first_key_value()?;
        world.timers(node).find(|(timer, _)| *timer == Timer::Round(*number))?.1?;
        let (oldest, looks) = &mut self.views[node.index()].oldest;
        (*oldest, *looks) = (*number, if oldest == number { *looks + 1 } else { 0 });
        // Clocks may run at half the speed.
        let bound = (self.config.timeout + LOOK_EVERY).times(2 * self.config.attempts());
        (LOOK_EVERY.times(*looks) > bound).then(|| format!("still waits for a {round} after {bound}"))
    }
}

impl Monitor<Msg> for Routing {
    fn claims(&self) -> Vec<Property> {
        vec![ROUTED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let mut report = |node: NodeId, flaw: Option<String>| {
            if let Some(flaw) = flaw {
                findings.violated(&ROUTED, format!("{} {flaw}", world.info(node).name));
            }
        };
        for (node, server) in world.acted().iter().filter_map(|node| Some((*node, world.actor::<Server>(*node)?))) {
            if world.is_up(node) {
                report(node, self.judge(world, node, server));
            } else {
                self.views[node.index()] = View::default();
            }
        }
        if world.now() >= self.look_at {
            self.look_at = world.now() + LOOK_EVERY;
            self.config.servers().for_each(|node| report(node, self.judge_age(world, node)));
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.stats().note(HINTS.name) == 0 && world.stats().kinds().get("handoff").is_some_and(|it| it.sent > 0) {
            findings.violated(&ROUTED, "servers exchange handoff messages, although none has a hint");
        }
    }
}
