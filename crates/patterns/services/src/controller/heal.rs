//! Actions that runbooks ask for.

use super::super::events::NodeEvent;
use super::super::healing::Order;
use super::super::healing::guard::Answer;
use super::super::message::{Msg, Timer};
use super::super::{ACTIONS, ACTIONS_HELD_BACK, RESTARTS};
use super::{Controller, Known};
use crate::config::healing::Action;
use faultlab_core::actor::Context;

impl Controller {
    /// Does what a runbook asks for, unless it is impossible or forbidden.
    pub(super) fn heal(&mut self, order: Order, ctx: &mut Context<Msg>) {
        let plan = self.guard.plan.clone();
        let Some(plan) = &*plan else { return };
        let Some((_, runbook)) = plan.runbook(order.runbook) else { return };
        let now = ctx.steady();
        let action = runbook.action;
        let about = order.about;
        let places: Vec<u32> = match action {
            Action::Restart => vec![about],
            Action::LeaveZone => (0..self.known.len() as u32).filter(|place| place % plan.zones == about).collect(),
            Action::FailOver => self.next_active(about).into_iter().collect(),
            Action::ScaleUp | Action::ScaleDown | Action::RollBack => Vec::new(),
        };
        let ready = |place: &u32| matches!(self.known[*place as usize], Known::Ready(_)) && !self.guard.is_away(*place);
        let places: Vec<u32> = places.into_iter().filter(ready).collect();
        let possible = match action {
            Action::ScaleUp => self.wanted < plan.table.max,
            Action::ScaleDown => self.wanted > self.plan.instances,
            Action::RollBack => self.version > 1,
            Action::Restart | Action::LeaveZone | Action::FailOver => !places.is_empty(),
        };
        // An impossible order is not recorded, so that it does not use up the limit.
        if !possible {
            return;
        }
        let instances = (places.len() as u32).max(1);
        if self.guard.decide(now, order, instances) != Answer::Done {
            return ctx.count(ACTIONS_HELD_BACK, 1);
        }
        ctx.count(ACTIONS, 1);
        self.calls.deeds.push(NodeEvent::Acted { action, instances });
        match action {
            Action::Restart if plan.table.drain.is_zero() => self.restart_for_runbook(about, ctx),
            Action::Restart => self.guard.leave(about, now + plan.table.drain, true),
            Action::LeaveZone => places.iter().for_each(|place| self.guard.leave(*place, now + plan.table.away, false)),
            Action::FailOver => self.guard.active = places.first().copied(),
            Action::ScaleUp => self.wanted += 1,
            Action::ScaleDown => self.wanted -= 1,
            Action::RollBack => {
                self.roll_back(ctx);
                self.tell_shares(ctx);
            }
        }
        self.wait_for_the_next(ctx);
        self.reconcile(ctx);
    }

    /// The instance to which requests go if `ill` fails: the next one that is ready. None if others are asked anyway.
    fn next_active(&self, ill: u32) -> Option<u32> {
        let count = self.known.len() as u32;
        let ready = |place: &u32| {
            matches!(self.known[*place as usize], Known::Ready(_)) && !self.health.is_ill(*place as usize)
        };
        (self.guard.active == Some(ill)).then(|| (1..count).map(|step| (ill + step) % count).find(ready))?
    }

    fn restart_for_runbook(&mut self, place: u32, ctx: &mut Context<Msg>) {
        ctx.count(RESTARTS, 1);
        self.restart(place as usize, ctx);
    }

    fn wait_for_the_next(&self, ctx: &mut Context<Msg>) {
        if let Some(after) = self.guard.next(ctx.steady()) {
            ctx.arm(Timer::Heal, after);
        }
    }

    /// Instances that were left are used again, or have finished their requests and are restarted.
    pub(super) fn come_back(&mut self, ctx: &mut Context<Msg>) {
        for (place, restarts) in self.guard.back(ctx.steady()) {
            if restarts {
                self.restart_for_runbook(place, ctx);
            }
        }
        self.wait_for_the_next(ctx);
        self.reconcile(ctx);
    }
}
