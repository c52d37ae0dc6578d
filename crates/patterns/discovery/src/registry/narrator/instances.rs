//! The life of the instances, and what health checks find.

use crate::registry::checker::Checker;
use crate::registry::counters::{HEALTH_CHANGES, RESTARTS};
use crate::registry::instance::{Instance, Phase};
use crate::registry::message::Msg;
use crate::registry::name::Occupant;
use faultlab_core::actor::Exchange;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;

/// Instances that must register again within this time of each other count as one event.
const WAVE: Span = Span::from_secs(5);

#[derive(Default)]
pub(super) struct Instances {
    /// The start, the phase and whether it hangs, for each instance.
    states: OrderedMap<NodeId, (u32, Phase, bool)>,
    last_refusal: Option<Time>,
    /// The instances that health checks count as not ready.
    unready: OrderedSet<Occupant>,
}

impl Instances {
    /// Returns whether anything has changed that lists show.
    pub(super) fn follow(
        &mut self,
        node: NodeId,
        instance: &Instance,
        exchange: Option<&Exchange<Msg>>,
        now: Time,
        step: &mut Step,
    ) -> bool {
        let new = (instance.boot(), instance.phase(), instance.hangs());
        let Some((_, phase, hung)) = self.states.insert(node, new).filter(|old| *old != new) else { return false };
        let hangs = instance.hangs() && instance.phase() != Phase::Away;
        self.show_trouble(node, instance, step);
        let Some(exchange) = exchange else { return true };
        match (phase, instance.phase()) {
            _ if hangs && !hung => {
                step.key(text!("{node} hangs. It answers no calls, but that does not end its lease."))
            }
            _ if exchange.has_counted(RESTARTS) => {
                step.key(text!("{node} has failed its liveness probes, so the health checker restarts it."));
            }
            (_, Phase::Starting) => step.routine(text!("A new instance starts at the address of {node}.")),
            (Phase::Listed, Phase::Registering) => {
                let sentence = text!("The registry refuses to renew the lease of {node}, so {node} registers again.");
                match self.last_refusal.replace(now).is_some_and(|last| now.since(last) < WAVE) {
                    true => step.routine(sentence),
                    false => step.key(sentence),
                }
            }
            (_, Phase::Listed) => step.routine(text!("{node} has registered, and has a lease.")),
            (Phase::Listed, Phase::Leaving) => step.routine(text!("{node} begins to shut down, and deregisters.")),
            (Phase::Listed, Phase::Draining) => {
                step.routine(text!("{node} begins to shut down, without deregistering."))
            }
            (_, Phase::Away) => step.routine(text!("{node} stops.")),
            _ => {}
        }
        true
    }

    pub(super) fn follow_checks(
        &mut self,
        node: NodeId,
        exchange: Option<&Exchange<Msg>>,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        let Some(finding) = world.actor::<Checker>(node).and_then(Checker::finding) else { return };
        let address = finding.occupant.address;
        if finding.healthy {
            self.unready.remove(&finding.occupant);
        } else {
            self.unready.insert(finding.occupant);
        }
        if let Some(instance) = world.actor::<Instance>(address).filter(|_| world.is_up(address)) {
            self.show_trouble(address, instance, step);
        }
        if exchange.is_some_and(|exchange| exchange.has_counted(HEALTH_CHANGES)) {
            step.key(match finding.healthy {
                true => text!("{address} passes its health checks again, and is reported as ready."),
                false => text!("{address} fails its health checks, and is reported as not ready."),
            });
        }
    }

    fn show_trouble(&self, address: NodeId, instance: &Instance, step: &mut Step) {
        let trouble = match instance.phase() {
            Phase::Away => None,
            _ if instance.hangs() => Some("hangs"),
            _ => self.unready.contains(&Occupant { address, boot: instance.boot() }).then_some("not ready"),
        };
        step.trouble(address, trouble);
    }
}
