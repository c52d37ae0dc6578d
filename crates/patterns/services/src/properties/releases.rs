//! A release keeps enough instances ready, promotes no version unseen, and takes back a bad one.

use super::Step;
use crate::client::Client;
use crate::controller::{Controller, Known, Stage};
use crate::events::NodeEvent;
use crate::instance::Instance;
use crate::message::Msg;
use faultlab_check::Property;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Share};
use faultlab_core::sim::{Remark, World, names};
use faultlab_core::text;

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
pub(super) const PROPERTIES: &[Property] = &[ENOUGH, BOUNDED, GONE, TRAFFIC, ROLLBACK, STICKY];

/// What a controller has done since it started.
pub(super) struct Release {
    /// What it knew before this step.
    before: Vec<Known>,
    failed_checks: u32,
}

impl Release {
    pub(super) fn new(controller: &Controller) -> Self {
        Self { before: controller.known.clone(), failed_checks: 0 }
    }

    pub(super) fn check(&mut self, controller: &Controller, step: &mut Step) {
        for event in &controller.calls.deeds {
            match *event {
                NodeEvent::Promoted { requests } => {
                    step.subjects.promotion = true;
                    if requests == 0 {
                        step.violated(&TRAFFIC, "promotes a version whose canary has answered no request");
                    }
                }
                NodeEvent::Checked { requests, failed } => self.check_rollback(requests, failed, controller, step),
                _ => {}
            }
        }
        if self.before != controller.known {
            (0..self.before.len()).for_each(|place| self.check_change(place, controller, step));
            self.before.clone_from(&controller.known);
        }
    }

    fn check_rollback(&mut self, requests: u64, failed: u64, controller: &Controller, step: &mut Step) {
        let Some(release) = controller.plan.release else { return };
        let tolerated = u128::from(requests) * u128::from(release.tolerates.as_ppm());
        self.failed_checks += u32::from(u128::from(failed) * 1_000_000 > tolerated);
        let share = controller.share();
        let checks = self.failed_checks;
        step.subjects.rollback |= checks >= release.failures;
        if checks >= release.failures && share > Share::NEVER {
            let what = text!("still gives the new version {share} of the requests after failed check number {checks}");
            step.violated(&ROLLBACK, what);
        }
    }

    /// Judges the start or the stop of an instance, if there was one in this place.
    fn check_change(&self, place: usize, controller: &Controller, step: &mut Step) {
        let count = |is: fn(&Known) -> bool| controller.known.iter().filter(|known| is(known)).count();
        match (self.before[place], controller.known[place]) {
            (Known::Ready(_), Known::Stopping) => {
                step.subjects.stop = true;
                let ready = count(|known| matches!(known, Known::Ready(_)));
                let fewest = controller.rollout().fewest();
                if ready < fewest {
                    step.violated(
                        &ENOUGH,
                        text!("stops an instance, {ready} are left, and the release demands {fewest}"),
                    );
                }
            }
            // A restart of the same version is meant to end what runs.
            (Known::Ready(old), Known::Starting(new)) if old == new => {}
            (before @ (Known::Absent | Known::Stopping | Known::Ready(_)), Known::Starting(version)) => {
                step.subjects.start = true;
                let running = count(|known| matches!(known, Known::Ready(_) | Known::Starting(_)));
                let most = controller.rollout().most();
                if running > most {
                    step.violated(&BOUNDED, text!("runs {running} instances, and the limit is {most}"));
                }
                // Orders and reports overtake each other, so a place may be reported as free and be in use again.
                let node = controller.plan.to[place];
                let reported_free = before == Known::Absent || step.received() == Some((node, &Msg::Gone));
                let serves_other = |instance: &Instance| instance.phase().serves() && instance.version() != version;
                if !reported_free && step.world.is_up(node) && step.world.actor(node).is_some_and(serves_other) {
                    step.violated(&GONE, text!("starts {} anew while it still serves", step.name(node)));
                }
            }
            _ => {}
        }
    }
}

/// Says which releases are neither done nor rolled back at the end of a run. The verdict tells nothing about the rest of them.
pub(super) fn unfinished(world: &World<Msg>) -> Option<Remark> {
    let is_unfinished = |controller: &&Controller| {
        let is_old = |known: &Known| matches!(known, Known::Ready(version) if *version != controller.version);
        let is_updated = controller.known.contains(&Known::Ready(controller.version)) || controller.wanted == 0;
        match controller.stage {
            Stage::RolledBack => false,
            Stage::Rolling => !is_updated || controller.known.iter().any(is_old),
            _ => controller.plan.release.is_some(),
        }
    };
    let controllers = world.ids().filter_map(|node| world.actor::<Controller>(node)).filter(is_unfinished);
    let instances = controllers.filter_map(|controller| Some(world.info(*controller.plan.to.first()?).name.as_str()));
    let services: Vec<&str> = instances.map(|name| names::family(name).unwrap_or(name)).collect();
    let text = format!("the run ends before the release of {} is done", services.join(", "));
    (!services.is_empty())
        .then(|| Remark::new("Release", text).with_counts([("unfinished_releases", services.len() as u64)]))
}

/// For each client and route: the share of a new version, and which users have it.
#[derive(Default)]
pub(super) struct Users(OrderedMap<(NodeId, usize), (Share, Vec<u32>)>);

impl Users {
    /// So many users are looked at.
    const SAMPLE: u32 = 256;

    pub(super) fn check(&mut self, client: &Client, step: &mut Step) {
        let Some((_, Msg::Split { .. })) = step.received() else { return };
        for (place, route) in client.calls.routes.iter().enumerate() {
            let split = &route.split;
            if !split.sticky || split.new.is_empty() {
                continue;
            }
            let (share, users) = self.0.entry((step.node, place)).or_default();
            step.subjects.sticky_users |= split.share > *share && !users.is_empty();
            if split.share > *share
                && let Some(user) = users.iter().find(|user| !route.has_user(**user))
            {
                let new = split.share;
                let what =
                    text!("sends user {user} back to the old version when the new one gets {new} of the requests");
                step.violated(&STICKY, what);
            }
            if split.share != *share {
                *share = split.share;
                *users = (0..Self::SAMPLE).filter(|user| route.has_user(*user)).collect();
            }
        }
    }
}
