//! What operators ask for: new values, a rollback, a restored backup.
//!
//! One request leads to one revision, however often it arrives: the number of each operator's last request is on disk, together with the
//! revision.

use super::{Server, written};
use crate::configuration::bugs::Bug;
use crate::configuration::disk::Write;
use crate::configuration::message::{Answer, Change, Msg};
use crate::configuration::release::{Book, Quality, Release, Version};
use crate::configuration::{REFUSED, RELEASED};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

impl Server {
    /// The first server starts. It has the settings with which the service was deployed, or continues where it stopped.
    pub(super) fn start_first(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Start);
        self.rollout.start(ctx.disk().starts);
        match &ctx.disk().book {
            None => ctx.write(written(Release::first(self.config.keys), self.config.last_stage(), None, &self.config)),
            Some(_) if self.config.has(Bug::ForgetsRollout) => {}
            Some(_) => self.begin_stage(ctx),
        }
    }

    pub(super) fn decide(&mut self, operator: NodeId, number: u64, change: Change, ctx: &mut Context<Msg>) {
        let answer = |decided: Option<Version>| decided.map_or(Answer::Refused, Answer::Released);
        match ctx.disk().decided.get(&operator) {
            // The operator no longer waits for this one.
            Some((last, _)) if number < *last => return,
            Some((last, decided)) if number == *last && !self.config.has(Bug::RepeatsRequests) => {
                return ctx.send(operator, Msg::Decided(number, answer(*decided)));
            }
            _ => {}
        }
        let Some(book) = ctx.disk().book.clone() else { return };
        let next = self.next(&book, change);
        let decided = next.as_ref().map(|(release, _)| release.version);
        match next {
            Some((release, stage)) => self.release(release, stage, Some((operator, number)), ctx),
            None => {
                ctx.count(REFUSED, 1);
                ctx.write(Write::Refuse(operator, number));
            }
        }
        ctx.send(operator, Msg::Decided(number, answer(decided)));
    }

    /// The revision that a change leads to, and the stage in which it begins; `None` if it is refused.
    fn next(&self, book: &Book, change: Change) -> Option<(Release, u32)> {
        let latest = book.latest();
        let last = self.config.last_stage();
        match change {
            // A second rollout would leave no tested revision to fall back to.
            Change::Publish(_) if book.stage() < last => None,
            Change::Publish(Quality::Malformed) if self.config.validate => None,
            Change::Publish(quality) => {
                let stage = if self.config.has(Bug::InheritsStage) { book.stage() } else { 0 };
                Some((latest.changed(latest.version.next(), quality), stage))
            }
            Change::Rollback => book.has_before().then(|| (self.back(book), last)),
            Change::Restore => {
                // Revisions start again from the backup. The new history keeps the version above all earlier ones.
                let Version { history, revision } = book.oldest().version;
                Some((book.oldest().again(Version { history: history + 1, revision }), last))
            }
        }
    }

    /// The settings before the latest ones, under a new number. The old number would be smaller than that of the revision that is withdrawn,
    /// and no instance that has that one would take it over.
    pub(super) fn back(&self, book: &Book) -> Release {
        let before = book.before();
        let version = if self.config.has(Bug::ReusesNumber) { before.version } else { book.latest().version.next() };
        before.again(version)
    }

    pub(super) fn release(&mut self, release: Release, stage: u32, by: Option<(NodeId, u64)>, ctx: &mut Context<Msg>) {
        ctx.count(RELEASED, 1);
        ctx.write(written(release, stage, by, &self.config));
        self.begin_stage(ctx);
        self.spread(ctx);
    }
}
