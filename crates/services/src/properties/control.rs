//! A controller keeps its decisions, and does not rest until its instances match them.

use super::super::controller::{Controller, Known, Stage};
use super::super::deeds::Deed;
use super::super::message::{Alarm, Installed, Msg, Progress};
use super::actions::Actions;
use super::listing::{HEALTH, LISTED, Listing};
use super::verdicts::{EVIDENCE, Verdicts};
use super::{Event, demand};
use faultlab_check::Property;
use faultlab_core::engine::LocalTime;

const KEPT: Property = Property::always(
    "decisions-survive-a-restart",
    "The number of instances and the verdict on a release are on the controller's disk, and it goes on with them after a crash",
    "A controller that forgets a rollback releases the bad version again.",
);
pub(super) const CONVERGES: Property = Property::always(
    "a-controller-converges",
    "A controller acts on reports and repeats its orders until as many instances as it wants run the right version",
    "A release or an autoscaler that is stuck fails no request, until the instances are needed.",
);
const SCALES: Property = Property::always(
    "scaling-follows-the-load",
    "An autoscaler asks its ready instances, decides by their latest numbers, and starts an instance for a request that waits",
    "Numbers that are old or incomplete give too few instances in a surge.",
);
pub(super) const CLAIMS: &[Property] = &[KEPT, CONVERGES, SCALES, LISTED, HEALTH, EVIDENCE];

/// How busy instances said they were or how many requests they had, and how many the activator held.
#[derive(Default)]
struct Reports {
    loads: Vec<u64>,
    held: Option<u64>,
}

/// A controller as it was before an event.
pub(super) struct Control {
    known: Vec<Known>,
    wanted: u32,
    /// The reports since the last look, and those up to each earlier look that has not been used.
    reports: Reports,
    looks: Vec<(LocalTime, Reports)>,
    actions: Actions,
    listing: Listing,
    verdicts: Verdicts,
}

impl Control {
    /// The controller has started and found `left` on its disk.
    pub(super) fn new(controller: &Controller, left: Installed, event: &mut Event) -> Self {
        let (plan, restarted) = (&controller.plan, matches!(left, Installed::Spec { .. }));
        for (place, node) in plan.to.iter().enumerate() {
            let known = controller.known[place];
            let right = match restarted {
                true => controller.calls.transcript.has_sent(*node, &|sent| *sent == Msg::Report),
                false => (known == Known::Ready(1)) == (place < plan.instances as usize),
            };
            demand!(event, KEPT, right, "starts and takes {} for {known:?} without asking", event.name(*node));
        }
        let (listing, verdicts) = (Listing::new(controller, restarted), Verdicts::new(controller));
        Self {
            known: controller.known.clone(),
            wanted: controller.wanted,
            reports: Reports::default(),
            actions: Actions::new(controller),
            looks: Vec::new(),
            listing,
            verdicts,
        }
    }

    pub(super) fn look(&mut self, controller: &Controller, event: &mut Event) {
        let (release, version) = match controller.stage {
            Stage::Before => (Progress::Pending, 1),
            Stage::Canary { .. } | Stage::Shift => (Progress::Watched, 2),
            Stage::Rolling => (Progress::Promoted, 2),
            Stage::RolledBack => (Progress::RolledBack, 1),
        };
        let (spec, disk) =
            (Installed::Spec { instances: controller.wanted, release }, event.world.node(event.node).disk());
        demand!(event, KEPT, spec == *disk, "acts on {spec:?}, and its disk has {disk:?}");
        demand!(
            event,
            KEPT,
            controller.version == version,
            "wants version {} of a release that is {release:?}",
            controller.version
        );
        demand!(event, CONVERGES, event.is_armed(Alarm::Repeat), "will never repeat an order");
        (0..self.known.len()).for_each(|place| self.place(place, controller, event));
        Self::rest(controller, event);
        self.scale(controller, event);
        self.actions.look(controller, &self.known, self.wanted, event);
        self.listing.look(controller, &self.known, event);
        self.verdicts.look(controller, &self.known, event);
        self.known.clone_from(&controller.known);
        self.wanted = controller.wanted;
    }

    /// What the controller believes of an instance follows from reports and from its own orders.
    fn place(&self, place: usize, controller: &Controller, event: &mut Event) {
        let (node, now, transcript) =
            (controller.plan.to[place], controller.known[place], &controller.calls.transcript);
        let reported = match (transcript.heard.as_ref().filter(|(from, _)| *from == node), self.known[place]) {
            (Some((_, Msg::Gone)), _) => Known::Absent,
            (Some((_, Msg::Ready { version })), Known::Absent | Known::Starting(_) | Known::Unknown) => {
                Known::Ready(*version)
            }
            (_, before) => before,
        };
        let ordered = transcript.sent.iter().rev().filter(|(to, _)| *to == node).find_map(|(_, sent)| match sent {
            Msg::Start(version) | Msg::Restart(version) => Some(Known::Starting(version.number)),
            Msg::Stop { .. } => Some(Known::Stopping),
            Msg::Report => Some(Known::Unknown),
            _ => None,
        });
        let (name, due) = (event.name(node), ordered.unwrap_or(reported));
        demand!(event, CONVERGES, now == due, "takes {name} for {now:?}, and their last messages say {due:?}");
        let repeats = transcript.rang == Some(Alarm::Repeat) && !matches!(now, Known::Ready(_) | Known::Absent);
        demand!(event, CONVERGES, !repeats || ordered.is_some(), "does not repeat its order to {name}");
    }

    /// A controller that waits for no instance must have reached its aim.
    fn rest(controller: &Controller, event: &mut Event) {
        let count = |is: Known| controller.known.iter().filter(|known| **known == is).count() as u32;
        let (wanted, version) = (controller.wanted, controller.version);
        let (right, all, free) =
            (count(Known::Ready(version)), count(Known::Ready(1)) + count(Known::Ready(2)), count(Known::Absent));
        let done = match controller.stage {
            _ if ((all + free) as usize) < controller.known.len() || free == 0 && right < wanted => true,
            Stage::Canary { .. } => right >= wanted.min(1),
            Stage::Shift => right >= wanted,
            _ => right == wanted && all == wanted,
        };
        demand!(
            event,
            CONVERGES,
            done,
            "wants {wanted} instances of version {version}, and rests with {right} of {all}"
        );
    }

    fn scale(&mut self, controller: &Controller, event: &mut Event) {
        let (plan, transcript) = (&controller.plan, &controller.calls.transcript);
        let Some(scaling) = plan.scaling else { return };
        demand!(event, SCALES, event.is_armed(Alarm::Look), "will never look at the load again");
        match transcript.heard {
            Some((_, Msg::Measured { busy, .. })) if scaling.target.is_some() => {
                self.reports.loads.push(busy.as_ppm().into())
            }
            Some((from, Msg::Counted { requests })) if Some(from) == plan.activator => {
                self.reports.held = Some(requests);
                let (before, now) = (self.wanted, controller.wanted);
                let right = if before == 0 && requests > 0 { now >= scaling.bounds.1.min(1) } else { now == before };
                demand!(
                    event,
                    SCALES,
                    right,
                    "goes from {before} to {now} instances when {requests} requests are held"
                );
            }
            Some((_, Msg::Counted { requests })) => self.reports.loads.push(requests),
            _ => {}
        }
        if transcript.rang != Some(Alarm::Look) {
            return;
        }
        let question = if scaling.target.is_some() { Msg::Measure } else { Msg::Count };
        let ready = controller.known.iter().map(|known| matches!(known, Known::Ready(_)));
        for (node, due) in plan.to.iter().copied().zip(ready).chain(plan.activator.zip(Some(true))) {
            let (asks, verb) =
                (transcript.has_sent(node, &|sent| *sent == question), if due { "ignores" } else { "counts" });
            demand!(event, SCALES, asks == due, "{verb} the load of {}", event.name(node));
        }
        self.looks.push((event.now, std::mem::take(&mut self.reports)));
        let old = self.looks.partition_point(|(at, _)| event.now.since(*at) >= scaling.lag);
        let Reports { loads, held } = self.looks.drain(..old).next_back().unwrap_or_default().1;
        let (sum, reported) = (loads.iter().sum::<u64>(), loads.len() as u32);
        let due = match (scaling.target, held) {
            (_, None) if reported == 0 => None,
            (Some(_), _) => Some(Deed::Looked { ready: reported, busy: (sum / u64::from(reported.max(1))) as u32 }),
            (None, None) => Some(Deed::Counted { ready: reported, requests: sum }),
            (None, Some(held)) => {
                let ready = self.known.iter().filter(|known| matches!(known, Known::Ready(_))).count() as u32;
                Some(Deed::Counted { ready, requests: sum + held })
            }
        };
        demand!(
            event,
            SCALES,
            controller.calls.deeds.first() == due.as_ref(),
            "does not decide by the {} reports that are due",
            loads.len()
        );
    }
}
