//! Hands each event to the judges of its node, so that a request costs nothing for the properties of controllers.

use super::super::activator::Activator;
use super::super::calls::Calls;
use super::super::client::Client;
use super::super::config::Service;
use super::super::controller::Controller;
use super::super::deeds::Deed;
use super::super::healing::properties::Healing;
use super::super::instance::Instance;
use super::super::message::{Installed, Msg, Status};
use super::answers::{self, Answers};
use super::attempts::{self, Attempts, ENDS};
use super::automation::Automation;
use super::avoidance::AVOIDS;
use super::control::{self, Control};
use super::operations::Operations;
use super::phases::{self, Phases};
use super::recovery::{ANSWERED, RECOVERS, Recovery};
use super::requests::{self, Requests};
use super::{Event, callers, demand};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::World;

/// An audit goes through all that a node waits for. The next one comes after so many events, and later if this one was long.
const AUDIT: usize = 23;

/// The judges of a node since it last started.
#[derive(Default)]
struct Judges {
    incarnation: u32,
    until_audit: usize,
    attempts: Attempts,
    requests: Requests,
    answers: Answers,
    phases: Phases,
    control: Option<Box<Control>>,
}

/// Watches all nodes.
#[derive(Default)]
pub(in super::super) struct Nodes {
    services: Vec<Service>,
    /// The service of each instance, by node.
    service_of: Vec<usize>,
    judges: Vec<Judges>,
    /// What the last crash of each node left on its disk.
    left: Vec<Installed>,
    recovery: Recovery,
    answered: bool,
    operations: Operations,
    healing: Healing,
    automation: Automation,
}

impl Judges {
    fn calls<T>(&mut self, calls: &Calls<T>, instance: Option<(&Instance, &Service)>, event: &mut Event) {
        if !calls.routes.is_empty() {
            self.attempts.look(&calls.routes, &calls.deeds, &calls.transcript, event);
            demand!(event, ENDS, calls.ended.is_empty(), "does not act on a call that has ended");
        }
        self.until_audit = self.until_audit.checked_sub(1).unwrap_or_else(|| {
            let requests = instance.map_or(0, |(instance, table)| self.answers.audit(instance, table, event));
            AUDIT + 4 * (requests + self.attempts.audit(&calls.routes, event))
        });
    }
}

impl Nodes {
    /// Watches a graph with these instances, in the order of their nodes.
    pub(in super::super) fn new(instances: &[(NodeId, &Service)]) -> Self {
        let mut nodes = Self::default();
        for same in instances.chunk_by(|one, other| std::ptr::eq(one.1, other.1)) {
            nodes.service_of.resize(same[0].0.index() + same.len(), nodes.services.len());
            nodes.services.push(same[0].1.clone());
        }
        nodes
    }

    fn look(&mut self, event: &mut Event) {
        let (world, node) = (event.world, event.node);
        let (judges, incarnation) = (&mut self.judges[node.index()], world.incarnation(node));
        if judges.incarnation != incarnation {
            *judges = Judges { incarnation, attempts: judges.attempts.restarted(), ..Judges::default() };
        }
        if let Some(instance) = world.actor::<Instance>(node) {
            let table = &self.services[self.service_of[node.index()]];
            judges.requests.look(instance, table, event);
            judges.phases.look(instance, &self.left[node.index()], event);
            judges.answers.look(instance, table, judges.phases.ready_since, event);
            judges.calls(&instance.calls, Some((instance, table)), event);
            self.served(&instance.calls.deeds);
        } else if let Some(client) = world.actor::<Client>(node) {
            judges.calls(&client.calls, None, event);
            if client.calls.transcript.heard.is_some() {
                self.automation.step(world, event.findings);
            }
        } else if let Some(activator) = world.actor::<Activator>(node) {
            // It hands on answers, so its own are as real as those that it got.
            self.served(&activator.calls.deeds);
            self.automation.step(world, event.findings);
        } else if let Some(controller) = world.actor::<Controller>(node) {
            self.operations.step(world, event.findings);
            self.healing.step(world, event.findings);
            self.automation.step(world, event.findings);
            judges.calls(&controller.calls, None, event);
            let begin = || Box::new(Control::new(controller, self.left[node.index()], event));
            judges.control.get_or_insert_with(begin).look(controller, event);
        }
    }

    fn served(&mut self, deeds: &[Deed]) {
        for deed in deeds {
            if let Deed::Replied { to, attempt, status: Status::Ok } = deed {
                self.judges[to.index()].attempts.served(*attempt);
            }
        }
    }
}

impl Monitor<Msg> for Nodes {
    fn claims(&self) -> Vec<Property> {
        let instances = [requests::CLAIMS, &[RECOVERS, ANSWERED], answers::CLAIMS, phases::CLAIMS].concat();
        let controllers = [self.operations.claims(), self.healing.claims(), self.automation.claims()].concat();
        [&instances, attempts::CLAIMS, callers::CLAIMS, &[AVOIDS], &controllers, control::CLAIMS].concat()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.judges.is_empty() {
            self.judges.resize_with(world.len(), Judges::default);
            self.left.resize(world.len(), Installed::AsGiven);
        }
        for &node in world.acted() {
            match world.is_up(node) {
                true => self.look(&mut Event { world, findings, node, now: world.steady_clock(node) }),
                false => {
                    self.left[node.index()] = *world.synced(node);
                    self.judges.iter_mut().for_each(|judges| judges.attempts.may_have_served(node));
                }
            }
        }
        for event in world.history() {
            if !self.answered && matches!(event, HistoryEvent::Return { outcome: Outcome::Ok, .. }) {
                self.answered = true;
                findings.reached(&ANSWERED);
            }
            self.recovery.saw(event, world.until());
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        self.recovery.judge(findings);
    }
}
