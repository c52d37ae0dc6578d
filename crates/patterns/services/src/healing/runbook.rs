//! The node that carries out a runbook: it looks at the instances of a service, and asks their controller to act.

use super::watch::{Watch, sums};
use super::{Groups, Order, Talk, Told};
use crate::config::healing::{Action, Runbook as Table};
use crate::fixed::Fixed;
use crate::message::{Installed, Msg, Timer};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// What a runbook is, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// Which one of its service, by the order of their names.
    pub number: u32,
    /// What the scenario file says.
    pub table: Table,
    /// The places for instances.
    pub to: Vec<NodeId>,
    /// Over how many zones they are spread.
    pub zones: u32,
    /// Who starts and stops them.
    pub controller: NodeId,
}

impl Plan {
    /// Which instances are judged together: each alone if an action is about one, or those of a zone, or all.
    fn group(&self, place: u32) -> u32 {
        match self.table.action {
            Action::Restart | Action::FailOver => place,
            Action::LeaveZone => place % self.zones,
            Action::ScaleUp | Action::ScaleDown | Action::RollBack => 0,
        }
    }

    /// How long instances may take to answer.
    fn patience(&self) -> Span {
        Span::from_nanos(self.table.every.as_nanos() / 2).min(Span::from_secs(1))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Runbook {
    plan: Fixed<Plan>,
    /// What each instance told in this look and the one before.
    now: Vec<Option<(LocalTime, Told)>>,
    before: Vec<Option<(LocalTime, Told)>>,
    watches: Groups<Watch>,
    /// The last value of its gauge, of the group with the highest one.
    value: Option<i64>,
}

impl Runbook {
    /// A runbook that has seen nothing.
    pub fn new(plan: Plan) -> Self {
        let nothing = vec![None; plan.to.len()];
        Self { now: nothing.clone(), before: nothing, watches: Groups::default(), value: None, plan: Fixed::new(plan) }
    }

    fn look(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Look, self.plan.table.every);
        ctx.arm(Timer::Unanswered, self.plan.patience());
        self.now.fill(None);
        for instance in &self.plan.to {
            ctx.send(*instance, Msg::Heal(Talk::Ask));
        }
    }

    /// All instances had time to answer.
    fn judge(&mut self, ctx: &mut Context<Msg>) {
        let plan = self.plan.clone();
        self.value = None;
        for (about, sum) in sums(&self.now, &self.before, |place| plan.group(place)).iter() {
            let Some(value) = sum.read(plan.table.when.gauge) else { continue };
            self.value = self.value.max(Some(value));
            if self.watches.entry(*about).or_default().observe(&plan.table, value) {
                let order = Order { runbook: plan.number, about: *about, value };
                ctx.send(plan.controller, Msg::Heal(Talk::Order(order)));
            }
        }
        for (before, now) in self.before.iter_mut().zip(&self.now).filter(|(_, now)| now.is_some()) {
            *before = *now;
        }
    }
}

impl Actor<Msg> for Runbook {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.look(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let place = self.plan.to.iter().position(|instance| *instance == from);
        if let (Some(place), Msg::Heal(Talk::Told(told))) = (place, message) {
            self.now[place] = Some((ctx.steady(), told));
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Look => self.look(ctx),
            Timer::Unanswered => self.judge(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "runbook"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        let gauge = self.plan.table.when.gauge;
        if let Some(value) = self.value {
            lines.line(gauge.name(), value, |words| words.text(&gauge.write(value)));
        }
    }
}
