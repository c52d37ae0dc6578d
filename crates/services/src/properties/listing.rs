//! Callers are told of the instances that are ready and pass their probes, and of no others.

use super::super::controller::{Controller, Known, Probing, Stage};
use super::super::deeds::Deed;
use super::super::healing::Talk;
use super::super::message::{Alarm, Msg, Status};
use super::{Event, demand};
use faultlab_check::Property;

pub(super) const LISTED: Property = Property::always(
    "healthy-instances-are-listed",
    "A controller lists exactly the instances that are ready and pass their probes, and tells callers of each change",
    "An instance too many fails requests, and one too few overloads the others.",
);
pub(super) const HEALTH: Property = Property::always(
    "probes-decide-on-restarts",
    "Each ready instance is probed, and a liveness probe restarts it after as many failures in a row as its settings say",
    "A restart that comes early cuts off requests of an instance that was only slow.",
);

/// The probes of an instance.
#[derive(Clone, Copy, Default)]
struct Probes {
    awaited: bool,
    passed: u32,
    failed: u32,
    ill: bool,
}

/// What a controller has heard from probes and told callers.
pub(super) struct Listing {
    probes: Vec<Probes>,
    round: u64,
    /// The list before this event, and whether a change of it has not been sent.
    list: Vec<u32>,
    untold: bool,
    /// Whether the controller still collects reports after a restart.
    restarted: bool,
}

impl Listing {
    pub(super) fn new(controller: &Controller, restarted: bool) -> Self {
        let probes = vec![Probes::default(); controller.known.len()];
        Self { probes, round: 0, list: controller.usable().to_vec(), untold: false, restarted }
    }

    pub(super) fn look(&mut self, controller: &Controller, before: &[Known], event: &mut Event) {
        let (plan, transcript, list) = (&controller.plan, &controller.calls.transcript, controller.usable());
        if let Some(probing) = plan.probing {
            self.round += u64::from(transcript.rang == Some(Alarm::Probe));
            demand!(event, HEALTH, event.is_armed(Alarm::Probe), "will never probe again");
            before
                .iter()
                .enumerate()
                .for_each(|(place, before)| self.probe(place, *before, probing, controller, event));
        }
        // `some-instance-is-asked` judges an empty list where it arrives.
        if list.is_empty() {
            return;
        }
        let repeats = transcript.rang == Some(Alarm::Repeat);
        self.restarted &= !repeats && controller.known.contains(&Known::Unknown);
        let shared = plan.release.is_some_and(|release| release.step.is_some()) && controller.stage != Stage::Rolling;
        let fit = |place: &u32| {
            let known = controller.known[*place as usize];
            (known == Known::Ready(1) || known == Known::Ready(2) && !shared) && !self.probes[*place as usize].ill
        };
        let (fit, activator) =
            (controller.guard.choose((0..before.len() as u32).filter(fit).collect()), [before.len() as u32]);
        let due: &[u32] = match fit.is_empty() {
            false if !self.restarted => &fit,
            true if !self.restarted && plan.activator.is_some() => &activator,
            _ => &self.list,
        };
        demand!(event, LISTED, list == due, "lists the instances {list:?} in place of {due:?}");
        self.untold |= self.list != list;
        list.clone_into(&mut self.list);
        let waits = self.untold && !plan.known_after.is_zero() && transcript.rang != Some(Alarm::Tell);
        demand!(event, LISTED, !waits || event.is_armed(Alarm::Tell), "will never send the list {list:?}");
        let due = !waits && (self.untold || repeats);
        for node in plan.callers.iter().chain(&plan.workers) {
            let told =
                transcript.has_sent(*node, &|sent| matches!(sent, Msg::Endpoints { .. } | Msg::Heal(Talk::Plan(_))));
            demand!(event, LISTED, told || !due, "does not send the list {list:?} to {}", event.name(*node));
            demand!(event, LISTED, due || !told, "sends the list {list:?} before a change is due");
        }
        self.untold = waits;
    }

    fn probe(&mut self, place: usize, before: Known, probing: Probing, controller: &Controller, event: &mut Event) {
        let (node, transcript, deeds) =
            (controller.plan.to[place], &controller.calls.transcript, &controller.calls.deeds);
        let (probes, name) = (&mut self.probes[place], event.name(node));
        if !matches!(before, Known::Ready(_)) {
            *probes = Probes::default();
        }
        let passes = transcript.heard == Some((node, Msg::Alive { number: self.round }))
            || deeds
                .iter()
                .any(|deed| matches!(deed, Deed::Ended { route, status: Status::Ok, .. } if *route as usize == place));
        if passes && std::mem::take(&mut probes.awaited) {
            (probes.passed, probes.failed) = (probes.passed + 1, 0);
            probes.ill &= probes.passed < probing.successes;
        }
        if matches!(transcript.rang, Some(Alarm::Probe | Alarm::Unanswered)) {
            if std::mem::take(&mut probes.awaited) {
                (probes.passed, probes.failed) = (0, probes.failed + 1);
                probes.ill |= probes.failed >= probing.failures;
            }
            let restarts = transcript.has_sent(node, &|sent| matches!(sent, Msg::Restart(_)));
            let verb = if restarts { "restarts" } else { "does not restart" };
            demand!(
                event,
                HEALTH,
                restarts == (probes.ill && probing.restart),
                "{verb} {name} after {} failed probes",
                probes.failed
            );
        }
        if transcript.rang == Some(Alarm::Probe) {
            probes.awaited = match probing.deep {
                true => deeds.iter().any(|deed| matches!(deed, Deed::Called { route, .. } if *route as usize == place)),
                false => transcript.has_sent(node, &|sent| matches!(sent, Msg::Probe { .. })),
            };
            match controller.known[place] {
                Known::Ready(_) => {
                    let probed = probes.awaited && event.is_armed(Alarm::Unanswered);
                    demand!(event, HEALTH, probed, "does not probe {name} with a timeout");
                }
                _ => demand!(event, HEALTH, !probes.awaited, "probes {name}, which is not ready"),
            }
        }
    }
}
