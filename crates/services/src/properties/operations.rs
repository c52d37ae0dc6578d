//! Controllers: enough instances are ready, none is replaced before it is gone, and no version is promoted unseen.

use super::super::controller::{Controller, Known};
use super::super::deeds::Deed;
use super::super::instance::Instance;
use super::super::message::Msg;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;

const ENOUGH: Property = Property::always(
    "enough-instances-stay",
    "A controller stops an instance only if as many others are ready as the release demands",
    "A release that stops too many instances at once is an overload of those that are left.",
);
const BOUNDED: Property = Property::always(
    "not-too-many-instances",
    "A controller runs no more instances than are needed, plus those that a release may add",
    "Each costs money, and connections that a database may not have.",
);
const GONE: Property = Property::always(
    "replaced-when-gone",
    "A controller starts another version only in a place that was reported as free",
    "Otherwise the start ends the program that was still serving there, and cuts off its requests.",
);
const TRAFFIC: Property = Property::always(
    "a-canary-served-requests",
    "The other instances follow a canary only after it has answered requests",
    "A canary without requests has no failures, and so looks healthy.",
);

/// Watches the controllers.
#[derive(Default)]
pub(super) struct Operations {
    before: OrderedMap<NodeId, (u32, Vec<Known>)>,
}

impl Monitor<Msg> for Operations {
    fn claims(&self) -> Vec<Property> {
        vec![ENOUGH, BOUNDED, GONE, TRAFFIC]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            let Some(controller) = world.actor::<Controller>(*node) else { continue };
            let name = &world.info(*node).name;
            if let Some(Deed::Promoted { requests: 0 }) =
                controller.calls.deeds.iter().find(|deed| matches!(deed, Deed::Promoted { .. }))
            {
                findings.violated(&TRAFFIC, format!("{name} promotes a version whose canary has answered no request"));
            }
            let incarnation = world.incarnation(*node);
            let (since, before) = self.before.entry(*node).or_insert_with(|| (incarnation, controller.known.clone()));
            if *since != incarnation {
                (*since, *before) = (incarnation, controller.known.clone());
            }
            if *before == controller.known {
                continue;
            }
            let ready = |known: &[Known]| known.iter().filter(|known| matches!(known, Known::Ready(_))).count() as u32;
            let running =
                controller.known.iter().filter(|known| matches!(known, Known::Ready(_) | Known::Starting(_))).count()
                    as u32;
            let rollout = controller.rollout();
            let (most, least) = (rollout.most() as u32, rollout.fewest() as u32);
            let stopped = before
                .iter()
                .zip(&controller.known)
                .any(|(before, now)| matches!((before, now), (Known::Ready(_), Known::Stopping)));
            if stopped && ready(&controller.known) < least {
                let text = format!(
                    "{name} stops an instance, {} are left, and the release demands {least}",
                    ready(&controller.known)
                );
                findings.violated(&ENOUGH, text);
            }
            let started = |place: usize| match (before[place], controller.known[place]) {
                (Known::Absent | Known::Stopping, Known::Starting(_)) => true,
                // A restart of the same version is meant to end what runs.
                (Known::Ready(old), Known::Starting(new)) => old != new,
                _ => false,
            };
            let starts: Vec<usize> = (0..before.len()).filter(|place| started(*place)).collect();
            if !starts.is_empty() && running > most {
                findings.violated(&BOUNDED, format!("{name} runs {running} instances, and {most} are allowed"));
            }
            for place in starts {
                let there = controller.plan.to[place];
                // Orders and reports overtake each other, so a place may be reported as free and be in use again.
                if before[place] == Known::Absent || controller.calls.transcript.heard == Some((there, Msg::Gone)) {
                    continue;
                }
                let replaced = |instance: &Instance| controller.known[place] != Known::Starting(instance.version());
                let serves = world
                    .actor::<Instance>(there)
                    .is_some_and(|instance| instance.phase().serves() && replaced(instance));
                if serves && world.is_up(there) {
                    findings.violated(
                        &GONE,
                        format!("{name} starts {} anew while it still serves", world.info(there).name),
                    );
                }
            }
            before.clone_from(&controller.known);
        }
    }
}
