//! What a client does when its coordinator fails.

use crate::keyspace::Answer;
use crate::quorum::client::Client;
use crate::quorum::message::{Msg, Timer};
use crate::quorum::{Config, RETRIES};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::sim::World;

const PERSISTS: Property = Property::always(
    "clients-fail-over",
    "A client tries until it is refused or its time is over, and after each failure it turns to another coordinator unless it is sticky",
    "A store without a leader is available only to clients that use more than one server.",
);

/// The operation that a client is carrying out.
#[derive(Clone, Copy)]
struct Attempt {
    op: OpId,
    began: LocalTime,
    coordinator: NodeId,
    retries: u64,
    /// The number of its write, once that is sent.
    write: Option<u64>,
}

pub(crate) struct Failover {
    config: Config,
    attempts: OrderedMap<NodeId, Attempt>,
    retries: u64,
}

impl Failover {
    pub(crate) fn new(config: &Config) -> Self {
        Self { config: config.clone(), attempts: OrderedMap::new(), retries: 0 }
    }

    /// Notes what the client does now, and returns what it did before and whether it has just repeated a request.
    fn follow(&mut self, world: &World<Msg>, node: NodeId, client: &Client) -> (Option<Attempt>, bool) {
        let (before, retries) = (self.attempts.remove(&node), world.stats().note(RETRIES.name));
        let repeats = std::mem::replace(&mut self.retries, retries) < retries;
        if let Some(&(op, _)) = client.ops.front() {
            let same = before.filter(|before| before.op == op);
            let (began, retries) =
                same.map_or((world.steady_clock(node), 0), |it| (it.began, it.retries + u64::from(repeats)));
            let write = client.request.as_ref().and_then(|it| Some(it.write.as_ref()?.versions.first()?.dot.number));
            self.attempts.insert(node, Attempt { op, began, coordinator: client.coordinator, retries, write });
        }
        (before, repeats)
    }

    fn judge(&mut self, world: &World<Msg>, node: NodeId, client: &Client) -> Option<&'static str> {
        let (before, repeats) = self.follow(world, node, client);
        let answer = world.history().iter().find_map(|event| match event {
            HistoryEvent::Return { id, ret, .. } if before.is_none_or(|before| before.op == *id) => ret.as_ref(),
            _ => None,
        });
        let Some(Attempt { began, coordinator, retries, write, .. }) = before else {
            return answer.map(|_| "answers an operation that it has not sent");
        };
        let config = &self.config;
        let (refused, timed_out) = (answer == Some(&Answer::Refused), answer == Some(&Answer::TimedOut));
        let moves = (repeats || refused || timed_out) && !config.sticky && config.nodes > 1;
        // A refusal says nothing about copies of a write that another server, or an earlier life of this one, has received.
        let in_doubt = write.is_some() && (retries > 0 || world.incarnation(coordinator) > 0);
        let is_early = world.steady_clock(node).since(began) < config.give_up - config.give_up / 100;
        let reads_first =
            write.is_none() && answer.is_none() && client.ops.front().is_some_and(|(_, op)| op.written().is_some());
        let will_repeat = world.timers(node).any(|(timer, _)| timer == Timer::Retry);
        let flaws = [
            (client.request.is_some() && !will_repeat, "waits for an answer without a timeout"),
            (reads_first && !config.has_vector_clocks(), "reads before a write that needs no context"),
            (moves && client.coordinator == coordinator, "stays with a coordinator that has failed it"),
            (!moves && client.coordinator != coordinator, "leaves its coordinator"),
            (timed_out && is_early && !in_doubt, "gives up before its time is over"),
            (config.retry.times(retries) > config.give_up + config.retry, "repeats a request after its time is over"),
            (
                refused
                    && world.incarnation(coordinator) == 0
                    && world.node(coordinator).disk().refused.get(&node).copied() < write,
                "reports a write as refused that its coordinator may still accept",
            ),
        ];
        flaws.into_iter().find(|(found, _)| *found).map(|(_, flaw)| flaw)
    }
}

impl Monitor<Msg> for Failover {
    fn claims(&self) -> Vec<Property> {
        vec![PERSISTS]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (node, client) in world.acted().iter().filter_map(|node| Some((*node, world.actor::<Client>(*node)?))) {
            if !world.is_up(node) {
                self.attempts.remove(&node);
            } else if let Some(flaw) = self.judge(world, node, client) {
                findings.violated(&PERSISTS, format!("{} {flaw}", world.info(node).name));
            }
        }
    }
}
