//! Stages: a revision reaches a part of the instances first, and the next part only if all is well.
//!
//! The first server asks the instances of the stage again and again how they are. One that is not well ends the rollout: the settings before
//! are released again, to all instances. A stage also needs a report from each of its instances that was asked for after the time of the stage
//! was over. Silence is no good news, because an instance that a bad value has stopped cannot report.

use super::Server;
use crate::configuration::bugs::Bug;
use crate::configuration::disk::Write;
use crate::configuration::message::{Msg, Timer};
use crate::configuration::release::Version;
use crate::configuration::{STAGES, WITHDRAWN};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_scenario::kit::client::numbers_after;

/// What the first server remembers of a stage. After a restart it begins the stage again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Rollout {
    /// The last round of probes.
    round: u64,
    /// The first round after the time of the stage was over.
    closing: Option<u64>,
    /// The instances that have reported since that they are well.
    well: OrderedSet<NodeId>,
}

impl Rollout {
    /// Reports of earlier rounds may still arrive, so no number is used twice.
    pub(super) fn start(&mut self, starts: u32) {
        self.round = numbers_after(starts);
    }
}

impl Server {
    /// Whether the latest revision has not reached all instances.
    fn is_rolling_out(&self, ctx: &Context<Msg>) -> bool {
        ctx.disk().book.as_ref().is_some_and(|book| book.stage() < self.config.last_stage())
    }

    /// A stage begins, unless the revision is for all instances.
    pub(super) fn begin_stage(&mut self, ctx: &mut Context<Msg>) {
        self.rollout.closing = None;
        self.rollout.well = OrderedSet::new();
        ctx.disarm(Timer::Stall);
        if !self.is_rolling_out(ctx) {
            ctx.disarm(Timer::Check);
            return ctx.disarm(Timer::Stage);
        }
        ctx.arm(Timer::Stage, self.config.stage_time);
        if self.config.check {
            ctx.arm(Timer::Check, self.config.check_every);
        }
    }

    /// Asks the instances of the stage how they are.
    pub(super) fn check(&mut self, ctx: &mut Context<Msg>) {
        let Some(book) = ctx.disk().book.clone().filter(|_| self.is_rolling_out(ctx)) else { return };
        self.rollout.round += 1;
        for instance in self.config.members(book.stage()) {
            ctx.send(instance, Msg::Probe(self.rollout.round));
        }
        ctx.arm(Timer::Check, self.config.check_every);
    }

    /// The stage has lasted long enough.
    pub(super) fn close_stage(&mut self, ctx: &mut Context<Msg>) {
        if !self.config.check || self.config.has(Bug::SilenceIsHealth) {
            return self.advance(ctx);
        }
        self.rollout.closing = Some(self.rollout.round + 1);
        ctx.arm(Timer::Stall, self.config.stalls_after);
        self.check(ctx);
    }

    /// An instance reports.
    pub(super) fn hear(&mut self, instance: NodeId, round: u64, version: Version, works: bool, ctx: &mut Context<Msg>) {
        let Some(book) = ctx.disk().book.clone().filter(|_| self.is_rolling_out(ctx)) else { return };
        // It has not received the revision yet.
        if version != book.latest().version {
            return;
        }
        if !works {
            return self.withdraw(ctx);
        }
        if self.rollout.closing.is_some_and(|closing| round >= closing) {
            self.rollout.well.insert(instance);
            if self.config.members(book.stage()).all(|member| self.rollout.well.contains(&member)) {
                self.advance(ctx);
            }
        }
    }

    fn advance(&mut self, ctx: &mut Context<Msg>) {
        let Some(book) = ctx.disk().book.clone().filter(|_| self.is_rolling_out(ctx)) else { return };
        ctx.count(STAGES, 1);
        ctx.write(Write::Stage(book.latest().version, book.stage() + 1));
        self.begin_stage(ctx);
        self.spread(ctx);
    }

    /// Releases the settings before the latest ones again.
    pub(super) fn withdraw(&mut self, ctx: &mut Context<Msg>) {
        let Some(book) = ctx.disk().book.clone().filter(|_| self.is_rolling_out(ctx)) else { return };
        ctx.count(WITHDRAWN, 1);
        self.release(self.back(&book), self.config.last_stage(), None, ctx);
    }
}
