//! Releases that move requests and not instances: all instances of the new version start beside the old ones, and get a growing share.
//!
//! While both versions are there, callers know the old instances from the usual list and the new ones from [`Msg::Split`]. So a rollback is a
//! single message, and the old instances are still there to take the requests back.

use super::super::PROMOTED;
use super::super::bugs::Bug;
use super::super::events::NodeEvent;
use super::super::message::{Msg, Timer};
use super::{Controller, Known, ReleasePlan, Stage};
use faultlab_core::actor::Context;
use faultlab_core::engine::Share;
use faultlab_policy::scaling::{Canary, Verdict};
use std::sync::Arc;

/// How far a shift is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Shift {
    /// The share of requests that the new version gets.
    share: Share,
    canary: Option<Canary>,
    /// What the new version has answered since the last check, and how many instances have yet to tell.
    answered: u64,
    failed: u64,
    awaited: usize,
}

impl Shift {
    pub(super) fn new(release: Option<ReleasePlan>) -> Self {
        let canary = release.and_then(|release| {
            let step = release.step?.as_ppm().max(1);
            let most = release.most.as_ppm();
            let canary = Canary::new(release.tolerates, release.requests.into());
            Some(canary.with_checks(most.div_ceil(step)).forgiving(release.failures.saturating_sub(1)))
        });
        Self { share: Share::NEVER, canary, answered: 0, failed: 0, awaited: 0 }
    }

    /// The new version gets all requests.
    pub(super) fn finish(&mut self) {
        self.share = Share::ALWAYS;
    }

    /// It gets none.
    pub(super) fn take_back(&mut self, bug: Option<Bug>) {
        if bug != Some(Bug::RollbackKeepsTraffic) {
            self.share = Share::NEVER;
        }
    }
}

impl Controller {
    /// The share of requests that a new version gets beside the old one.
    pub fn share(&self) -> Share {
        self.shift.share
    }

    /// Whether instances of a version are not in the usual list, because they get a share of their own.
    pub(super) fn is_apart(&self, version: u32) -> bool {
        let shifts = self.plan.release.is_some_and(|release| release.step.is_some());
        shifts && version > 1 && matches!(self.stage, Stage::Shift | Stage::RolledBack)
    }

    /// Once all instances of the new version are ready, they get the first share.
    pub(super) fn begin_shift(&mut self, ctx: &mut Context<Msg>) {
        let Some(ReleasePlan { step: Some(step), canary: Some(every), .. }) = self.plan.release else { return };
        let ready = self.known.iter().filter(|known| **known == Known::Ready(self.version)).count();
        if self.stage == Stage::Shift && self.shift.share == Share::NEVER && ready >= self.wanted as usize {
            self.shift.share = step;
            self.tell_shares(ctx);
            ctx.arm(Timer::Release, every);
        }
    }

    /// Tells callers which instances are new, and which share of the requests they get.
    pub(super) fn tell_shares(&mut self, ctx: &mut Context<Msg>) {
        let Some(release) = self.plan.release.filter(|release| release.step.is_some()) else { return };
        if self.stage == Stage::Before {
            return;
        }
        // With a single version left there is nothing to share.
        let others = |known: &Known| matches!(known, Known::Ready(version) if *version != self.version);
        let both = self.known.iter().any(others);
        let is_new = |place: &u32| both && matches!(self.known[*place as usize], Known::Ready(version) if version > 1);
        let new: Arc<[u32]> = (0..self.known.len() as u32).filter(is_new).collect::<Vec<_>>().into();
        for caller in &self.plan.callers {
            let service = self.plan.service;
            let new = Arc::clone(&new);
            ctx.send(*caller, Msg::Split { service, new, share: self.shift.share, sticky: release.sticky });
        }
    }

    /// It is time for a check: asks the new instances what they have done.
    pub(super) fn ask_new_ones(&mut self, ctx: &mut Context<Msg>) {
        let Some(every) = self.plan.release.and_then(|release| release.canary) else { return };
        ctx.arm(Timer::Release, every);
        self.shift.awaited = 0;
        for (place, known) in self.known.iter().enumerate() {
            if *known == Known::Ready(self.version) {
                self.shift.awaited += 1;
                ctx.send(self.plan.to[place], Msg::Measure);
            }
        }
    }

    /// An instance of the new version has told what it did. After the last one the check is made.
    pub(super) fn check(&mut self, (ok, failed): (u64, u64), ctx: &mut Context<Msg>) {
        let Some(release) = self.plan.release else { return };
        let shift = &mut self.shift;
        shift.answered += ok + failed;
        shift.failed += failed;
        // The autoscaler asks too. Its answers count for the next check, and do not start one.
        if shift.awaited == 0 {
            return;
        }
        shift.awaited -= 1;
        let enough = shift.answered >= u64::from(release.requests.max(1));
        let Some(canary) = shift.canary.as_mut().filter(|_| shift.awaited == 0 && enough) else { return };
        let requests = std::mem::take(&mut shift.answered);
        let failed = std::mem::take(&mut shift.failed);
        self.calls.deeds.push(NodeEvent::Checked { requests, failed });
        match canary.check(requests, failed) {
            Verdict::Wait => return,
            Verdict::GoOn => {
                let next = shift.share.as_ppm() + release.step.unwrap_or(Share::ALWAYS).as_ppm();
                shift.share = Share::from_ppm(next.min(release.most.as_ppm()));
            }
            Verdict::Promote => {
                ctx.count(PROMOTED, 1);
                self.calls.deeds.push(NodeEvent::Promoted { requests });
                self.stage = Stage::Rolling;
                shift.finish();
            }
            Verdict::RollBack => self.roll_back(ctx),
        }
        self.tell_shares(ctx);
        self.reconcile(ctx);
    }
}
