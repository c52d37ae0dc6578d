//! A replica of a partition, and how it follows its leader.
//!
//! A follower's high watermark is one fetch behind the leader's, so committed records may lie above it. The follower therefore keeps
//! its whole log until the leader says where the two differ. Leader epochs identify that place (KIP-101).

use crate::log::protocol::disk::{Change, Disk};
use crate::log::protocol::metadata::Leadership;
use crate::log::protocol::records::{Entry, Position, ReplicaLog};
use crate::log::protocol::{Fetched, Msg, Offset, Partition, Timer};
use crate::log::{Bug, Config, TRUNCATED};
use faultlab_core::actor::Context;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Replica {
    pub(super) config: Arc<Config>,
    pub(crate) partition: Partition,
    /// The latest word of the controller.
    pub(crate) state: Leadership,
    /// The high watermark: all offsets below it are committed.
    pub(crate) watermark: Offset,
}

impl Replica {
    pub(super) fn new(config: &Arc<Config>, partition: Partition, disk: &Disk) -> Self {
        Self {
            config: config.clone(),
            partition,
            state: Leadership::default(),
            watermark: disk.log(partition).checkpoint,
        }
    }

    pub(super) fn log<'c>(&self, ctx: &'c Context<Msg>) -> &'c ReplicaLog {
        ctx.disk().log(self.partition)
    }

    pub(super) fn has_enough_in_sync(&self) -> bool {
        self.state.isr.len() >= self.config.min_isr()
    }

    pub(super) fn append(&self, entry: Entry, ctx: &mut Context<Msg>) {
        let append = Change::Append { partition: self.partition, entry, watermark: self.watermark };
        if self.config.syncs() { ctx.write(append) } else { ctx.write_lazily(append) }
    }

    /// Begins an epoch as a follower.
    pub(super) fn follow(&mut self, ctx: &mut Context<Msg>) {
        if self.config.has(Bug::TruncateToWatermark)
            && self.state.leader.is_some()
            && self.watermark < self.log(ctx).end().offset
        {
            self.truncate(self.watermark, ctx);
        }
        self.fetch(ctx);
    }

    pub(super) fn fetch(&self, ctx: &mut Context<Msg>) {
        let Some(leader) = self.state.leader else { return };
        ctx.send(leader, Msg::Fetch { partition: self.partition, epoch: self.state.epoch, from: self.log(ctx).end() });
        ctx.arm(Timer::Fetch(self.partition), self.config.fetch_wait);
    }

    pub(super) fn on_fetched(&mut self, from: Position, result: Fetched, ctx: &mut Context<Msg>) {
        // The log has changed since this fetch, so the answer no longer fits.
        if from != self.log(ctx).end() {
            return;
        }
        match result {
            Fetched::Entries(entries, watermark) => {
                for entry in entries {
                    // The leader's high watermark may lie beyond what this replica has.
                    self.watermark = watermark.min(entry.end());
                    self.append(entry, ctx);
                }
            }
            // The epoch may end earlier here than in the leader's log.
            Fetched::Diverged(end) => self.truncate(end.offset.min(self.log(ctx).end_of(end.epoch).offset), ctx),
        }
        self.fetch(ctx);
    }

    fn truncate(&mut self, offset: Offset, ctx: &mut Context<Msg>) {
        ctx.count(TRUNCATED, self.log(ctx).end().offset - offset);
        ctx.write(Change::Truncate(self.partition, offset));
        self.watermark = self.watermark.min(self.log(ctx).end().offset);
    }
}
