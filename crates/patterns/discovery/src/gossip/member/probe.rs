//! SWIM's failure detector: ping one member in each period, and ask others to try before suspecting it.
//!
//! Lifeguard adds *local health*. A helper that gets no answer either says so with a nack. A member that misses even the nacks is
//! probably slow itself, so it probes less often and waits longer.

use super::{Member, peers};
use crate::gossip::message::{Msg, Probe, Timer};
use crate::gossip::view::{Record, Status};
use crate::gossip::{Bug, INDIRECT_PROBES, PROBES, ProbeOrder};
use faultlab_core::actor::Context;
use faultlab_core::engine::{NodeId, Span};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Prober {
    /// 0 is healthy. Each point adds the configured time to the period, and with `scale_probe_timeout` to the timeout.
    pub(super) health: u32,
    begun: u32,
    /// The nodes that this pass has not probed yet.
    remaining: Vec<NodeId>,
    open: Option<Open>,
}

/// A probe without an answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    probe: Probe,
    /// The target's record when the probe began. A failure says nothing about a later incarnation.
    record: Record,
    /// The helpers that have not sent a nack; `None` if none was asked.
    silent_helpers: Option<Vec<NodeId>>,
}

impl Prober {
    pub(super) fn target(&self) -> Option<NodeId> {
        self.open.as_ref().map(|open| open.probe.target)
    }

    fn scaled(&self, span: Span) -> Span {
        span.times(u64::from(self.health) + 1)
    }
}

impl Member {
    /// Ends the probe of the last period, and begins the next one.
    pub(super) fn next_probe(&mut self, ctx: &mut Context<Msg>) {
        if let Some(Open { probe, record, silent_helpers }) = self.prober.open.take() {
            // A helper that sent a nack shows that the fault is not with this member.
            self.worsen_health(silent_helpers.map_or(1, |helpers| helpers.len() as u32));
            self.suspect(probe.target, record, ctx);
        }
        ctx.arm(Timer::Period, self.prober.scaled(self.config.probe_interval));
        let Some(target) = self.next_target(ctx) else { return };
        assert!(target != self.id && self.is_live(target), "a member probes only other live members");
        self.prober.begun += 1;
        let probe = Probe { origin: self.id, target, number: self.prober.begun };
        self.prober.open = Some(Open { probe, record: self.view.get(target), silent_helpers: None });
        ctx.count(PROBES, 1);
        ctx.send(target, Msg::Ping(probe, self.packet_for(target)));
        let timeout = self.config.probe_timeout;
        ctx.arm(Timer::Indirect, if self.config.scale_probe_timeout { self.prober.scaled(timeout) } else { timeout });
    }

    fn next_target(&mut self, ctx: &mut Context<Msg>) -> Option<NodeId> {
        if self.config.probe_order == ProbeOrder::Random {
            return self.random_peers(1, &|node| self.is_live(node), ctx).pop();
        }
        // One probe of each member in a pass bounds the time until a crash is noticed (SWIM, section 4.3).
        while let Some(node) = peers::draw(&mut self.prober.remaining, ctx) {
            if self.is_live(node) {
                return Some(node);
            }
        }
        self.prober.remaining = self.config.ids().filter(|node| *node != self.id && self.is_live(*node)).collect();
        peers::draw(&mut self.prober.remaining, ctx)
    }

    pub(super) fn probe_indirectly(&mut self, ctx: &mut Context<Msg>) {
        let Some(mut open) = self.prober.open.take() else { return };
        let can_help = |node| node != open.probe.target && self.view.get(node).status == Status::Alive;
        let helpers = self.random_peers(self.config.indirect_checks, &can_help, ctx);
        for helper in &helpers {
            ctx.send(*helper, Msg::PingRequest(open.probe, self.packet()));
        }
        if !helpers.is_empty() {
            ctx.count(INDIRECT_PROBES, 1);
            open.silent_helpers = Some(helpers);
        }
        self.prober.open = Some(open);
    }

    pub(super) fn on_ping_request(&mut self, probe: Probe, ctx: &mut Context<Msg>) {
        if self.config.has(Bug::HelperAnswersItself) {
            return ctx.send(probe.origin, Msg::Ack(probe, self.packet()));
        }
        ctx.send(probe.target, Msg::Ping(probe, self.packet_for(probe.target)));
        if self.config.awareness_max > 1 {
            // The nack must reach the origin before its period ends.
            ctx.arm(Timer::Nack(probe), (self.config.probe_interval - self.config.probe_timeout) * 4 / 5);
        }
    }

    pub(super) fn on_ack(&mut self, probe: Probe, ctx: &mut Context<Msg>) {
        if probe.origin != self.id {
            ctx.disarm(Timer::Nack(probe));
            ctx.send(probe.origin, Msg::Ack(probe, self.packet()));
        } else if self.prober.open.take_if(|open| open.probe == probe).is_some() {
            ctx.disarm(Timer::Indirect);
            self.prober.health = self.prober.health.saturating_sub(1);
        }
    }

    pub(super) fn on_nack(&mut self, helper: NodeId, probe: Probe) {
        let open = self.prober.open.as_mut().filter(|open| open.probe == probe);
        if let Some(silent) = open.and_then(|open| open.silent_helpers.as_mut()) {
            silent.retain(|node| *node != helper);
        }
    }

    pub(super) fn worsen_health(&mut self, points: u32) {
        self.prober.health = (self.prober.health + points).min(self.config.awareness_max - 1);
    }
}
