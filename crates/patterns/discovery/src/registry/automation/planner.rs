//! The planner: asks the registry who there is, and makes plans of it.

use super::{Automated, Automation, Plan, Version};
use crate::registry::config::Config;
use crate::registry::counters::PLANS;
use crate::registry::disk::{Disk, Write};
use crate::registry::message::{Msg, Timer};
use crate::registry::name::Service;
use crate::registry::words::listed;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Planner {
    config: Arc<Config>,
    registries: Arc<[NodeId]>,
    registry: usize,
    /// Since when that registry owes an answer.
    asked: Option<LocalTime>,
    zone: NodeId,
    boot: u32,
    plans: u32,
    query: u32,
    /// Which record it asks about, while it gathers a plan.
    gathers: Option<u32>,
    /// What it knows, from this round or an earlier one.
    plan: Plan,
}

impl Planner {
    /// A planner for `zone` that asks `registries`.
    pub fn new(registries: &Arc<[NodeId]>, zone: NodeId, config: &Arc<Config>) -> Self {
        Self {
            config: Arc::clone(config),
            registries: Arc::clone(registries),
            registry: 0,
            asked: None,
            zone,
            boot: 0,
            plans: 0,
            query: 0,
            gathers: None,
            plan: Plan::new(),
        }
    }

    fn automation(&self) -> Automation {
        self.config.automation.unwrap_or_default()
    }

    fn next_registry(&mut self) {
        self.registry = (self.registry + 1) % self.registries.len();
        self.asked = None;
    }

    /// Asks for the next service's list, or makes the plan if there is none left.
    fn gather(&mut self, record: u32, ctx: &mut Context<Msg>) {
        if record < self.config.services {
            self.gathers = Some(record);
            self.query += 1;
            self.asked.get_or_insert(ctx.steady());
            let to = self.registries[self.registry];
            ctx.send(to, Msg::List { query: self.query, service: Service(record) });
            return ctx.arm(Timer::Retry, self.config.request_timeout);
        }
        self.gathers = None;
        ctx.disarm(Timer::Retry);
        if self.plan.is_empty() {
            return;
        }
        self.plans += 1;
        ctx.count(PLANS, 1);
        let version = Version::new(self.boot, self.plans);
        ctx.send(self.zone, Msg::Zone(Automated::Put { version, plan: self.plan.clone() }));
    }
}

impl Actor<Msg> for Planner {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
        self.boot = ctx.disk().boots;
        ctx.arm(Timer::Round, self.automation().plan_every);
    }

    /// A list that is empty is left out: no plan takes away the last that answers.
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match (message, self.gathers) {
            (Msg::Listed { query, list, .. }, Some(record)) if query == self.query => {
                self.asked = None;
                if !list.is_empty() {
                    self.plan.insert(record, list);
                }
                self.gather(record + 1, ctx);
            }
            (Msg::Elsewhere { query, .. }, Some(_)) if query == self.query => {
                self.next_registry();
            }
            // A plan that was lost is made good by the next one.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match (timer, self.gathers) {
            (Timer::Round, _) => {
                ctx.arm(Timer::Round, self.automation().plan_every);
                // Each round sets the timeout anew, so it never fires if rounds are shorter.
                if self.asked.is_some_and(|asked| ctx.steady().since(asked) >= self.config.request_timeout) {
                    self.next_registry();
                }
                self.gather(0, ctx);
            }
            (Timer::Retry, Some(record)) => {
                self.next_registry();
                self.gather(record, ctx);
            }
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "helper"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let mut lines = vec![Line::new("plans", self.plans.to_string())];
        lines.extend(self.plan.iter().map(|(record, list)| Line::new(format!("record {record}"), listed(list))));
        lines
    }
}
