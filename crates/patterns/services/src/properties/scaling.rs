//! An autoscaler keeps its bounds and its stabilization window, and an activator loses no request.

use super::Step;
use crate::activator::Activator;
use crate::controller::{Controller, Scaling};
use crate::events::NodeEvent;
use faultlab_check::Property;
use faultlab_core::engine::{LocalTime, Share};
use faultlab_core::text;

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
pub(super) const PROPERTIES: &[Property] = &[BOUNDS, WINDOW, HELD];

/// What an autoscaler has decided since its controller started.
pub(super) struct Autoscaler {
    /// How many instances the controller wanted before this step.
    wanted: u32,
    /// What the autoscaler asked for at its last look. A runbook may have changed the number since.
    decided: u32,
    /// How many instances each look within the window needed.
    needed: Vec<(LocalTime, u32)>,
}

impl Autoscaler {
    pub(super) fn new(controller: &Controller) -> Self {
        Self { wanted: controller.wanted, decided: 0, needed: Vec::new() }
    }

    pub(super) fn check(&mut self, controller: &Controller, step: &mut Step) {
        let Some(scaling) = controller.plan.scaling else { return };
        step.subjects.autoscaler = true;
        let wanted = controller.wanted;
        for event in &controller.calls.deeds {
            if let NodeEvent::Looked { ready, busy } = *event {
                self.check_window(ready, busy, wanted, scaling, step);
            }
        }
        let (least, most) = scaling.bounds;
        // Runbooks that add instances have a maximum of their own.
        let most = controller.guard.plan.as_ref().map_or(most, |plan| most.max(plan.table.most()));
        if wanted != self.wanted && !(least..=most).contains(&wanted) {
            step.violated(&BOUNDS, text!("wants {wanted} instances, which is not between {least} and {most}"));
        }
        self.wanted = wanted;
    }

    /// The autoscaler has seen how busy the `ready` instances are, and wants so many now.
    fn check_window(&mut self, ready: u32, busy: u32, wanted: u32, scaling: Scaling, step: &mut Step) {
        let Scaling { target: Some((target, window)), tolerance, bounds: (least, most), .. } = scaling else { return };
        self.needed.retain(|(at, _)| step.now.since(*at) < window);
        // How busy an instance will be is unknown while it starts. Outside its bounds the autoscaler does not look at the load.
        if ready == self.wanted && (least.max(self.decided)..=most).contains(&ready) {
            self.needed.push((step.now, needed(ready, busy, target, tolerance)));
        }
        step.subjects.window |= !self.needed.is_empty();
        self.decided = wanted;
        let peak = self.needed.iter().map(|(_, needed)| *needed).max().unwrap_or(0).min(self.wanted);
        if wanted < peak.min(most) {
            step.violated(&WINDOW, text!("wants {wanted} instances, and {peak} were needed within {window}"));
        }
    }
}

/// How many instances are needed if `ready` ones are so busy, as the documentation of Kubernetes defines it.
fn needed(ready: u32, busy: u32, target: Share, tolerance: Share) -> u32 {
    // Kubernetes reads whole percents.
    let busy = u64::from(busy) / 10_000 * 10_000;
    let target = u64::from(target.as_ppm()).max(1);
    if busy.abs_diff(target) * 1_000_000 <= target * u64::from(tolerance.as_ppm()) {
        return ready;
    }
    u32::try_from((u64::from(ready) * busy).div_ceil(target)).unwrap_or(u32::MAX)
}

pub(super) fn check_activator(activator: &Activator, step: &mut Step) {
    let (came, answered, here) = activator.books();
    if came != answered + here {
        step.violated(&HELD, text!("got {came} requests, answered {answered} and has {here}"));
    }
}
