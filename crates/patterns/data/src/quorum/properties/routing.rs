//! Which servers a coordinator asks, and when it refuses. This matters only while servers fail, so a fault-free period cannot show it.

use super::ever_replicas;
use crate::quorum::message::{Msg, Timer};
use crate::quorum::server::{Round, Server};
use crate::quorum::{Config, HINTS};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const ROUTED: Property = Property::always(
    "requests-go-to-healthy-servers",
    "A coordinator asks the replicas of a key or their fallback nodes, waits for a bounded time, and refuses only if too many servers are silent",
    "A store that waits without a bound, or refuses too soon, loses no data. It is only less available than its settings promise.",
);

const LOOK_EVERY: Span = Span::from_millis(50);

/// What is known about a coordinator since its last start.
#[derive(Clone, Default)]
struct View {
    last_round: u64,
    refusals: u64,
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

    fn judge(&mut self, world: &World<Msg>, node: NodeId, server: &Server) -> Option<Text> {
        let view = &mut self.views[node.index()];
        if let Some((number, round)) = server.rounds.last_key_value().filter(|(number, _)| **number > view.last_round) {
            view.last_round = *number;
            return self.judge_round(world, round);
        }
        if std::mem::replace(&mut view.refusals, server.refusals) == server.refusals {
            return None;
        }
        // How soon a silent server counts as down is the choice of the failure detector.
        let silent = server.detector.0.len() as u32;
        let has_enough = silent + self.config.r.max(self.config.w) <= self.candidates();
        has_enough.then(|| text!("refuses a request, although only {silent} of the servers owe it an answer"))
    }

    fn judge_round(&self, world: &World<Msg>, round: &Round) -> Option<Text> {
        let is_replica = |home| ever_replicas(&self.config, round.key).any(|replica| replica == home);
        let stranger = round.slots.iter().find(|slot| !is_replica(slot.home))?;
        Some(text!("begins a {round}, and takes {} for a replica of that key", world.info(stranger.home).name))
    }

    /// A round takes one timeout, and one more for each stand-in. Only the time counts in which its timer runs, because a server may be paused.
    fn judge_age(&mut self, world: &World<Msg>, node: NodeId) -> Option<Text> {
        let (number, round) = world.actor::<Server>(node)?.rounds.first_key_value()?;
        world.timers(node).find(|(timer, _)| *timer == Timer::Round(*number))?.1?;
        let (oldest, looks) = &mut self.views[node.index()].oldest;
        (*oldest, *looks) = (*number, if oldest == number { *looks + 1 } else { 0 });
        // Clocks may run at half the speed.
        let bound = (self.config.timeout + LOOK_EVERY).times(2 * self.config.attempts());
        (LOOK_EVERY.times(*looks) > bound).then(|| text!("still waits for a {round} after {bound}"))
    }
}

impl Monitor<Msg> for Routing {
    fn claims(&self) -> Vec<Property> {
        vec![ROUTED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let mut report = |node: NodeId, flaw: Option<Text>| {
            if let Some(flaw) = flaw {
                findings.violated(&ROUTED, text!("{} {flaw}", world.info(node).name));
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
