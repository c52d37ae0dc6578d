//! Training goes on: rounds end, and no client is shut out.

use crate::federated::client::Client;
use crate::federated::config::Secure;
use crate::federated::message::{Job, Msg, SERVER};
use crate::federated::{Federation, LATE_UPDATES};
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::actor::{Effect, Exchange, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::kit::Fixed;

const ROUNDS_END: Property = Property::always(
    "rounds-end-when-healthy",
    "While nothing goes wrong, a round ends by its deadline, and sooner if all clients are up and none trains",
    "A server that waits for ever looks healthy, and wastes every client that has answered.",
);

const CATCH_UP: Property = Property::always(
    "late-clients-catch-up",
    "A client that answers while the server still collects the updates of that round is not rejected as late",
    "A client that was late once must count again, or its data is missing from every later model.",
);

/// How many delays of messages and disks a round may take besides its training.
const STEPS: u64 = 16;

pub(in crate::federated) struct Progress {
    federation: Fixed<Federation>,
    /// The server's round, and since when.
    round: (u64, Time),
    /// The clients that train, and when one last began or ceased to.
    training: OrderedSet<NodeId>,
    trained_at: Time,
    /// The jobs that the server has given out in this round and still collects.
    asked: OrderedMap<NodeId, Job>,
    /// How often it has sent a job again.
    repeats: u64,
}

impl Progress {
    pub(in crate::federated) fn new(federation: &Fixed<Federation>) -> Self {
        Self {
            federation: federation.clone(),
            round: (0, Time::ZERO),
            training: OrderedSet::new(),
            trained_at: Time::ZERO,
            asked: OrderedMap::new(),
            repeats: 0,
        }
    }

    fn check_bounds(&self, world: &World<Msg>, findings: &mut Findings) {
        let config = &self.federation.config;
        let Some(healthy) = world.fault_free_since() else { return };
        if !world.is_up(SERVER) || self.federation.is_finished(world.node(SERVER).disk()) {
            return;
        }
        let (round, begun) = self.round;
        let phases = if config.secure == Secure::Off { 1 } else { 3 };
        let bound = |timeout: Span| world.on_slowest_clock(timeout.times(phases)) + world.slowest().times(STEPS);
        let lasted = world.now().since(begun.max(healthy));
        let idle = world.now().since(begun.max(healthy).max(self.trained_at));
        if config.buffer.is_none() && lasted > bound(config.deadline) {
            let what =
                text!("round {round} has lasted {lasted} without a fault, and its deadline is {}", config.deadline);
            findings.violated(&ROUNDS_END, what);
        } else if self.training.is_empty() && idle > bound(config.retry.times(2)) && self.is_attainable(world) {
            findings.violated(&ROUNDS_END, text!("round {round} is open, but no client has trained for {idle}"));
        }
    }

    /// An asynchronous server replaces jobs at their deadline, so that must leave time to deliver one.
    fn is_attainable(&self, world: &World<Msg>) -> bool {
        let deadline = world.on_fastest_clock(self.federation.config.deadline);
        world.ids().all(|id| world.is_up(id)) && deadline > world.slowest().times(STEPS)
    }

    fn check_answer(&self, exchange: &Exchange<Msg>, findings: &mut Findings) {
        let Input::Message { from, message: Msg::Update { job, .. } } = &exchange.input else { return };
        let is_late = |effect: &Effect<Msg>| matches!(effect, Effect::Note { name, .. } if *name == LATE_UPDATES.name);
        if self.asked.get(from) == Some(job)
            && self.federation.config.buffer.is_none()
            && exchange.effects.iter().any(is_late)
        {
            let what =
                text!("c{} was asked in round {} and answers in it, but is rejected as late", from.0, self.round.0);
            findings.violated(&CATCH_UP, what);
        }
    }
}

impl Monitor<Msg> for Progress {
    fn claims(&self) -> Vec<Property> {
        vec![ROUNDS_END, CATCH_UP]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            let has_changed = match world.actor::<Client>(*node).is_some_and(Client::is_training) {
                true => self.training.insert(*node),
                false => self.training.remove(node),
            };
            if has_changed {
                self.trained_at = world.now();
            }
        }
        let exchange = world.last_exchange().filter(|(node, _)| *node == SERVER).map(|(_, exchange)| exchange);
        if let Some(exchange) = exchange {
            self.check_answer(exchange, findings);
        }
        let round = world.node(SERVER).disk().round;
        if round != self.round.0 {
            self.round = (round, world.now());
            self.asked.clear();
        }
        for (client, message) in exchange.into_iter().flat_map(Exchange::sent) {
            match message {
                Msg::Train { job, .. } => self.repeats += u64::from(self.asked.insert(client, *job) == Some(*job)),
                Msg::Unmask(..) => self.asked.clear(),
                _ => {}
            }
        }
        self.check_bounds(world, findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let config = &self.federation.config;
        let sent = world.stats().kinds().get("train").map_or(0, |counts| counts.sent);
        if config.model_size.is_some() && 2 * self.repeats > sent {
            let note = "most models that the server sent were repeats; make `retry` longer than a transfer takes";
            findings.remark(Remark::note(note));
        }
        if self.federation.is_finished(world.node(SERVER).disk()) || world.ids().all(|id| world.is_up(id)) {
            return;
        }
        if !world.is_up(SERVER) || config.buffer.is_some() {
            findings.untested(ROUNDS_END.name, "it does not apply while a node is down, and one stayed down");
        } else if config.deadline > world.now().since(world.last_fault_change().unwrap_or(Time::ZERO)) {
            findings.untested(ROUNDS_END.name, "a client stayed down, and the `deadline` outlasts the run");
        }
    }
}
