//! A controller decides on each order of a runbook that it can carry out, and an action has its effect.

use super::super::controller::{Controller, Known, Stage};
use super::super::deeds::Deed;
use super::super::healing::guard::{Answer, Plan};
use super::super::healing::settings::Action;
use super::super::healing::{Order, Talk};
use super::super::message::{Alarm, Msg};
use super::control::CONVERGES;
use super::{Event, demand};

/// What runbooks have changed before an event.
pub(super) struct Actions {
    /// For each instance that gets no requests, whether it is restarted afterwards.
    away: Vec<Option<bool>>,
    active: Option<u32>,
    version: u32,
}

impl Actions {
    pub(super) fn new(controller: &Controller) -> Self {
        Self { away: vec![None; controller.known.len()], active: controller.guard.active, version: controller.version }
    }

    /// `before` is what the controller knew before this event, and `wanted` how many instances it wanted.
    pub(super) fn look(&mut self, controller: &Controller, before: &[Known], wanted: u32, event: &mut Event) {
        let (guard, transcript) = (&controller.guard, &controller.calls.transcript);
        let Some(plan) = &*guard.plan else { return };
        let waits = guard.next(event.now).is_none() || event.is_armed(Alarm::Heal);
        demand!(event, CONVERGES, waits, "leaves an instance out for ever");
        let mut drains = false;
        if let Some((_, Msg::Heal(Talk::Order(order)))) = transcript.heard
            && let Some((_, runbook)) = plan.runbook(order.runbook)
        {
            let instances = self.scope(runbook.action, order, controller, (before, wanted), plan);
            let decided = guard.record().last().filter(|entry| entry.at == event.now && entry.order == order);
            let acts = matches!(controller.calls.deeds.first(), Some(Deed::Acted { .. }));
            let right = match (instances, decided) {
                (Some(0), _) => !acts,
                (Some(instances), Some(entry)) => {
                    entry.instances == instances && acts == (entry.answer == Answer::Done)
                }
                (Some(_), None) => false,
                (None, _) => true,
            };
            let words = runbook.action.words();
            demand!(event, CONVERGES, right, "does not decide on the order to {words} by what is possible");
            let done = !acts || Self::is_done(runbook.action, order.about, controller, (before, wanted), plan);
            demand!(event, CONVERGES, done, "accepts the order to {words}, and does not carry it out");
            drains = runbook.action == Action::Restart;
        }
        for (place, away) in self.away.iter_mut().enumerate() {
            let (node, stays) = (controller.plan.to[place], guard.is_away(place as u32));
            if let Some(due) = away.filter(|_| !stays && matches!(before[place], Known::Ready(_))) {
                let restarts = transcript.has_sent(node, &|sent| matches!(sent, Msg::Restart(_)));
                demand!(event, CONVERGES, restarts == due, "mixes up whether {} is restarted now", event.name(node));
            }
            *away = stays.then_some(away.unwrap_or(drains));
        }
        (self.active, self.version) = (guard.active, controller.version);
    }

    /// On how many instances an order acts: 0 if it is impossible, and `None` if that depends on probes.
    fn scope(
        &self,
        action: Action,
        order: Order,
        controller: &Controller,
        (before, wanted): (&[Known], u32),
        plan: &Plan,
    ) -> Option<u32> {
        let (about, places) = (order.about, before.len() as u32);
        let is_ready = |place: &u32| matches!(before[*place as usize], Known::Ready(_));
        let serves = |place: &u32| is_ready(place) && self.away[*place as usize].is_none();
        Some(match action {
            Action::ScaleUp => (wanted < plan.table.max).into(),
            Action::ScaleDown => (wanted > controller.plan.instances).into(),
            Action::RollBack => (self.version > 1).into(),
            Action::Restart => serves(&about).into(),
            Action::LeaveZone => (about..places).step_by(plan.zones as usize).filter(serves).count() as u32,
            Action::FailOver if self.active != Some(about) => 0,
            Action::FailOver if controller.plan.probing.is_some() => return None,
            Action::FailOver => {
                (1..places).map(|step| (about + step) % places).find(is_ready).filter(serves).is_some().into()
            }
        })
    }

    fn is_done(
        action: Action,
        about: u32,
        controller: &Controller,
        (before, wanted): (&[Known], u32),
        plan: &Plan,
    ) -> bool {
        let (guard, is_ready) = (&controller.guard, |place: u32| matches!(before[place as usize], Known::Ready(_)));
        match action {
            Action::ScaleUp => controller.wanted == wanted + 1,
            Action::ScaleDown => controller.wanted + 1 == wanted,
            Action::RollBack => controller.stage == Stage::RolledBack,
            Action::Restart if plan.table.drain.is_zero() => controller.known != before,
            Action::Restart => guard.is_away(about),
            Action::FailOver => guard.active.is_some_and(|active| active != about && is_ready(active)),
            Action::LeaveZone => {
                let mut zone = (about..before.len() as u32).step_by(plan.zones as usize);
                zone.all(|place| !is_ready(place) || guard.is_away(place))
            }
        }
    }
}
