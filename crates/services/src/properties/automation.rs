//! Autoscalers, activators and releases that share requests between two versions.

use super::super::activator::Activator;
use super::super::client::Client;
use super::super::controller::{Controller, Scaling};
use super::super::deeds::Deed;
use super::super::message::Msg;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Share};
use faultlab_core::sim::World;

const BOUNDS: Property = Property::always(
    "instances-within-bounds",
    "An autoscaler asks for no fewer instances than the least number, and for no more than the most",
    "The bounds are there for the case that the load or the autoscaler is wrong.",
);
const WINDOW: Property = Property::always(
    "a-window-is-kept",
    "An autoscaler goes down to no fewer instances than were needed at any look within its window",
    "Otherwise the number goes up and down with each change of the load, and each time instances must start anew.",
);
const HELD: Property = Property::always(
    "held-requests-are-answered",
    "Each request that came to an activator was answered, waits there, or was passed on",
    "A service that scales to zero must not lose the requests that wake it up.",
);
const ROLLBACK: Property = Property::always(
    "a-rollback-takes-the-traffic",
    "After as many failed checks as a release allows, the new version gets no more requests",
    "Until then users meet the mistake that is already known.",
);
const STICKY: Property = Property::always(
    "users-keep-their-version",
    "While the share of the new version grows, no user who has it goes back to the old one",
    "Users who see two versions in turn may lose what they have just entered.",
);

/// So many users are looked at.
const USERS: u32 = 256;

/// What is known of a controller.
#[derive(Clone, Debug, Default)]
struct Scaled {
    incarnation: u32,
    wanted: u32,
    /// What the autoscaler asked for at its last look. A runbook may have changed the number since.
    decided: u32,
    /// How many instances each look within the window needed.
    needed: Vec<(LocalTime, u32)>,
    failed_checks: u32,
}

/// Watches what goes on without people.
#[derive(Default)]
pub(super) struct Automation {
    controllers: OrderedMap<NodeId, Scaled>,
    /// For each client and route the share of a new version, and which users have it.
    users: OrderedMap<(NodeId, usize), (Share, Vec<u32>)>,
}

/// How many instances are needed if `ready` ones are so busy, by the rule of three and without a change within the tolerance.
fn needed(ready: u32, busy: u32, target: Share, tolerance: Share) -> u32 {
    // Kubernetes reads whole percents.
    let (busy, target) = (u64::from(busy) / 10_000 * 10_000, u64::from(target.as_ppm()).max(1));
    if busy.abs_diff(target) * 1_000_000 <= target * u64::from(tolerance.as_ppm()) {
        return ready;
    }
    u32::try_from((u64::from(ready) * busy).div_ceil(target)).unwrap_or(u32::MAX)
}

impl Automation {
    fn controller(&mut self, node: NodeId, controller: &Controller, world: &World<Msg>, findings: &mut Findings) {
        let (name, incarnation) = (&world.info(node).name, world.incarnation(node));
        let new = || Scaled { incarnation, wanted: controller.wanted, ..Scaled::default() };
        let seen = self.controllers.entry(node).or_insert_with(new);
        if seen.incarnation != incarnation {
            *seen = new();
        }
        for deed in &controller.calls.deeds {
            match deed {
                Deed::Looked { ready, busy } => {
                    let Some(Scaling { target: Some((target, window)), tolerance, bounds: (least, bound), .. }) =
                        controller.plan.scaling
                    else {
                        continue;
                    };
                    let now = world.steady_clock(node);
                    seen.needed.retain(|(at, _)| now.since(*at) < window);
                    // How busy an instance will be is unknown while it starts. Outside its bounds the autoscaler does not look at the load.
                    let decided = std::mem::replace(&mut seen.decided, controller.wanted);
                    if *ready == seen.wanted && (least.max(decided)..=bound).contains(ready) {
                        seen.needed.push((now, needed(*ready, *busy, target, tolerance)));
                    }
                    let most = seen.needed.iter().map(|(_, needed)| *needed).max().unwrap_or(0).min(seen.wanted);
                    if controller.wanted < most.min(bound) {
                        let text = format!(
                            "{name} wants {} instances, and {most} were needed within {window}",
                            controller.wanted
                        );
                        findings.violated(&WINDOW, text);
                    }
                }
                Deed::Checked { requests, failed } => {
                    let Some(release) = controller.plan.release else { continue };
                    let tolerated = u128::from(*requests) * u128::from(release.tolerates.as_ppm());
                    seen.failed_checks += u32::from(u128::from(*failed) * 1_000_000 > tolerated);
                    if seen.failed_checks >= release.failures && controller.share() > Share::NEVER {
                        let text = format!(
                            "{name} still gives the new version {} of the requests after {} failed checks",
                            controller.share(),
                            seen.failed_checks
                        );
                        findings.violated(&ROLLBACK, text);
                    }
                }
                _ => {}
            }
        }
        if let Some(scaling) = controller.plan.scaling
            && controller.wanted != seen.wanted
        {
            let (least, most) = scaling.bounds;
            // Runbooks that add instances have a maximum of their own.
            let most = controller.guard.plan.as_ref().map_or(most, |plan| most.max(plan.table.most()));
            if !(least..=most).contains(&controller.wanted) {
                let text =
                    format!("{name} wants {} instances, which is not between {least} and {most}", controller.wanted);
                findings.violated(&BOUNDS, text);
            }
        }
        seen.wanted = controller.wanted;
    }

    fn client(&mut self, node: NodeId, client: &Client, world: &World<Msg>, findings: &mut Findings) {
        for (place, route) in client.calls.routes.iter().enumerate() {
            let split = &route.split;
            if !split.sticky || split.new.is_empty() {
                continue;
            }
            let (share, before) = self.users.entry((node, place)).or_default();
            if *share == split.share {
                continue;
            }
            let now: Vec<u32> = (0..USERS).filter(|user| route.has_user(*user)).collect();
            if split.share > *share
                && let Some(user) = before.iter().find(|user| !now.contains(user))
            {
                let text = format!(
                    "{} sends user {user} back to the old version when the new one gets {} of the requests",
                    world.info(node).name,
                    split.share
                );
                findings.violated(&STICKY, text);
            }
            (*share, *before) = (split.share, now);
        }
    }
}

impl Monitor<Msg> for Automation {
    fn claims(&self) -> Vec<Property> {
        vec![BOUNDS, WINDOW, HELD, ROLLBACK, STICKY]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            if let Some(controller) = world.actor::<Controller>(*node) {
                self.controller(*node, controller, world, findings);
            } else if let Some(activator) = world.actor::<Activator>(*node) {
                let (came, answered, here) = activator.books();
                if came != answered + here {
                    let name = &world.info(*node).name;
                    let text = format!("{came} requests came to {name}, {answered} were answered and {here} are there");
                    findings.violated(&HELD, text);
                }
            } else if let Some(client) = world.actor::<Client>(*node) {
                self.client(*node, client, world, findings);
            }
        }
    }
}
