//! The autoscaler's part of a controller: it asks instances about their load, and decides how many there should be.
//!
//! What it is told at one look decides at the next one, or later if the numbers take a while to arrive.

use super::super::events::NodeEvent;
use super::super::message::{Msg, Timer};
use super::{Controller, Known};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, Share, Span};
use faultlab_policy::scaling::{Hpa, Kpa};

#[derive(Clone, Copy, Debug)]
pub struct Scaling {
    /// How often it looks at the load.
    pub every: Span,
    /// How old the numbers are by which it decides.
    pub lag: Span,
    /// The fewest and the most instances.
    pub bounds: (u32, u32),
    /// How busy instances should be, and for how long fewer must have been enough before some are stopped, if the rule is that of Kubernetes.
    pub target: Option<(Share, Span)>,
    /// How far they may be from that without a change.
    pub tolerance: Share,
}

/// The rule by which a controller scales.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Scaler {
    /// Kubernetes': by how busy the cores or the workers are, or by a backlog.
    Hpa(Hpa),
    /// Knative's: by how many requests there are.
    Kpa(Kpa),
}

/// What was told until a look.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Look {
    /// How busy each instance was in parts per million, or how many requests it had, or how many messages each queue had.
    pub(super) told: Vec<u64>,
    /// How many requests were held because there was no instance.
    held: Option<u64>,
    /// How often it has asked since it started, up to two.
    asked: u8,
    /// What was told at earlier looks and has not arrived yet.
    before: Vec<(LocalTime, Vec<u64>, Option<u64>)>,
}

impl Controller {
    /// Decides by what it was told, and asks for the next look.
    pub(super) fn look_at_load(&mut self, ctx: &mut Context<Msg>) {
        let Some(scaling) = self.plan.scaling else { return };
        ctx.arm(Timer::Look, scaling.every);
        let now = ctx.steady();
        let mut told = std::mem::take(&mut self.look.told);
        let is_measured = matches!(self.scaler, Some(Scaler::Hpa(_))) && self.backlog.is_none();
        if is_measured && self.look.asked == 1 {
            // The first question only begins the measurement. Its answers cover no time, and would say that all instances are idle.
            told.clear();
        }
        self.look.asked = 2.min(self.look.asked + 1);
        let held = self.look.held.take();
        self.look.before.push((now, told, held));
        let arrived = self.look.before.iter().rposition(|(at, ..)| now.since(*at) >= scaling.lag);
        if let Some((_, told, held)) = arrived.and_then(|place| self.look.before.drain(..=place).next_back()) {
            self.decide(&told, held, ctx);
        }
        if let Some((queues, _)) = &self.backlog {
            return queues.iter().for_each(|queue| ctx.send(*queue, Msg::Count));
        }
        let question = if matches!(self.scaler, Some(Scaler::Kpa(_))) { Msg::Count } else { Msg::Measure };
        for (place, known) in self.known.iter().enumerate() {
            if matches!(known, Known::Ready(_)) {
                ctx.send(self.plan.to[place], question.clone());
            }
        }
        if let Some(activator) = self.plan.activator {
            ctx.send(activator, question);
        }
    }

    fn decide(&mut self, told: &[u64], held: Option<u64>, ctx: &mut Context<Msg>) {
        if told.is_empty() && held.is_none() {
            return;
        }
        let now = ctx.steady();
        let sum = told.iter().sum::<u64>() + held.unwrap_or(0);
        let ready = match held {
            Some(_) => self.known.iter().filter(|known| matches!(known, Known::Ready(_))).count() as u32,
            None => told.len() as u32,
        };
        self.wanted = match (&mut self.scaler, &self.backlog) {
            // Without the numbers of all queues the backlog is unknown.
            (_, Some((queues, _))) if told.len() != queues.len() => return,
            (Some(Scaler::Hpa(hpa)), Some((_, each))) => hpa.desired_for_total(now, self.wanted, sum, *each),
            (Some(Scaler::Hpa(hpa)), None) => {
                let busy = (sum / u64::from(ready.max(1))) as u32;
                self.calls.deeds.push(NodeEvent::Looked { ready, busy });
                hpa.desired(now, ready, Share::from_ppm(busy))
            }
            (Some(Scaler::Kpa(kpa)), _) => {
                self.calls.deeds.push(NodeEvent::Counted { ready, requests: sum });
                kpa.record(now, sum);
                kpa.desired(now, ready)
            }
            (None, _) => return,
        };
        self.reconcile(ctx);
    }

    /// The activator holds so many requests. The first of them does not wait for the next look.
    pub(super) fn held(&mut self, requests: u64, ctx: &mut Context<Msg>) {
        self.look.held = Some(requests);
        if self.wanted == 0 && requests > 0 {
            self.decide(&[], Some(requests), ctx);
        }
    }
}
