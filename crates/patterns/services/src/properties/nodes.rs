//! One monitor hands each step to the checks for its node, so that a request costs nothing for the properties of controllers.

use super::Step;
use super::bypass;
use super::callers::{self, Caller};
use super::instances::{self, Requests};
use super::outcomes::Tally;
use super::piles::{Began, Piles};
use super::recovery::{ANSWERED, RECOVERS, Recovery};
use super::releases::{self, Release, Users};
use super::scaling::{self, Autoscaler};
use super::subjects::Subjects;
use crate::activator::Activator;
use crate::client::Client;
use crate::config::{Curve, Load, Service};
use crate::controller::Controller;
use crate::healing::properties::Healing;
use crate::instance::Instance;
use crate::message::Msg;
use crate::topology::Topology;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::actor::Input;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::World;
use std::sync::Arc;

/// What is known of a node since it last started.
#[derive(Default)]
struct Seen {
    caller: Caller,
    requests: Requests,
    controller: Option<Box<(Release, Autoscaler)>>,
}

#[derive(Default)]
pub(crate) struct Nodes {
    services: Vec<Service>,
    /// The service of each instance, by node.
    service_of: Vec<usize>,
    seen: Vec<Seen>,
    users: Users,
    healing: Healing,
    recovery: Recovery,
    piles: Piles,
    tally: Tally,
    answered: bool,
    subjects: Subjects,
    callers_in_mesh: Vec<(NodeId, Vec<NodeId>)>,
    /// How the file of the curve was read.
    curve: Option<Arc<str>>,
}

impl Nodes {
    /// Watches a graph under this load.
    pub(crate) fn new(topology: &Topology, load: &Load) -> Self {
        let curve = load.curve.as_ref();
        let mut nodes = Self { tally: Tally::new(topology), curve: curve.and_then(Curve::as_read), ..Self::default() };
        for same in topology.tables().chunk_by(|one, other| std::ptr::eq(one.1, other.1)) {
            nodes.service_of.resize(same[0].0.index() + same.len(), nodes.services.len());
            nodes.services.push(same[0].1.clone());
        }
        nodes.callers_in_mesh = topology.callers_in_mesh();
        nodes.recovery = Recovery::new(&nodes.services, load);
        let period = nodes.services.iter().filter_map(|service| service.load.as_ref()?.0.every).max();
        nodes.piles = Piles::new(curve.is_some(), period);
        nodes
    }

    fn check(&mut self, step: &mut Step) {
        let Step { world, node, .. } = *step;
        if self.seen.len() <= node.index() {
            self.seen.resize_with(world.len(), Seen::default);
        }
        let seen = &mut self.seen[node.index()];
        if matches!(step.exchange.input, Input::Start) {
            *seen = Seen::default();
        }
        if let Some(instance) = world.actor::<Instance>(node) {
            seen.requests.check(instance, &self.services[self.service_of[node.index()]], step);
            if !instance.calls.routes.is_empty() {
                seen.caller.check(&instance.calls, step);
            }
            self.piles.step(world, node, instance, matches!(step.received(), Some((_, Msg::Request { .. }))));
            if let Some(backlog) = instance.backlog() {
                self.tally.step(world, node, backlog);
            }
        } else if let Some(client) = world.actor::<Client>(node) {
            seen.caller.check(&client.calls, step);
            self.users.check(client, step);
        } else {
            self.check_automation(step);
        }
    }

    /// An operation has begun or ended.
    #[inline(never)]
    fn saw(&mut self, event: &HistoryEvent<Msg>, world: &World<Msg>, findings: &mut Findings) {
        if !self.answered && matches!(event, HistoryEvent::Return { outcome: Outcome::Ok, .. }) {
            self.answered = true;
            findings.reached(&ANSWERED);
        }
        self.tally.saw(event, world);
        self.recovery.saw(event, self.tally.endpoint(event), world);
    }

    #[inline(never)]
    fn check_automation(&mut self, step: &mut Step) {
        let Step { world, node, .. } = *step;
        let seen = &mut self.seen[node.index()];
        if let Some(activator) = world.actor::<Activator>(node) {
            scaling::check_activator(activator, step);
        } else if let Some(controller) = world.actor::<Controller>(node) {
            let new = || Box::new((Release::new(controller), Autoscaler::new(controller)));
            let (release, autoscaler) = &mut **seen.controller.get_or_insert_with(new);
            release.check(controller, step);
            self.healing.step(world, step.findings);
            autoscaler.check(controller, step);
            seen.caller.check(&controller.calls, step);
        }
    }
}

impl Monitor<Msg> for Nodes {
    fn claims(&self) -> Vec<Property> {
        let controllers = [releases::PROPERTIES, scaling::PROPERTIES, &self.healing.claims()].concat();
        [instances::PROPERTIES, &[RECOVERS, ANSWERED], callers::PROPERTIES, &controllers].concat()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // A write that fails crashes its node in the same step, and its memory is gone then.
        if let Some((node, exchange)) = world.last_exchange().filter(|(node, _)| world.is_up(*node)) {
            let mut subjects = self.subjects;
            let now = world.steady_clock(node);
            self.check(&mut Step { world, findings, subjects: &mut subjects, node, exchange, now });
            self.subjects = subjects;
        }
        for event in world.history() {
            self.saw(event, world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if let Some(curve) = &self.curve {
            findings.remark(Remark::of_file("Curve", &**curve));
        }
        self.subjects.note_untested(world.stats(), findings);
        self.healing.end(world, findings);
        bypass::note(&self.callers_in_mesh, world, findings);
        let pile = self.piles.highest(world, self.recovery.disturbed());
        let lasting = pile.as_ref().filter(|pile| pile.began == Began::Early);
        self.tally.finish(world, lasting.map(|pile| pile.node), findings);
        if let Some(pile) = lasting {
            findings.remark(Remark::new("Backlog", pile.text.as_str()).with_counts([("piles_up", 1)]));
        }
        if let Some(why) = self.recovery.disturbed().and_then(|_| self.piles.doubt(world)) {
            findings.untested(RECOVERS.name, why);
        }
        if let Some(remark) = releases::unfinished(world) {
            findings.untested(RECOVERS.name, "the run ends before a release is done");
            findings.remark(remark);
        }
        self.recovery.judge(world, &self.tally.endpoints, pile.filter(|pile| pile.is_growing), findings);
    }
}
