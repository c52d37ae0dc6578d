//! Moving keys to another shard while clients use them.
//!
//! The source takes a batch out of its data, and sends it until the target confirms it. When no key is left, it hands the slots over.
//! Each step waits for the replicas as a write does, so `wait` protects a migration too.

use super::Server;
use crate::replication::log::Values;
use crate::shards::disk::{Batch, BatchId, Change, Disk};
use crate::shards::message::Msg;
use crate::shards::{Bug, KEYS_MIGRATED};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use std::sync::Arc;

/// The batch that is under way. After a failover the data may still hold one of an earlier migration.
pub(super) fn outgoing(disk: &Disk) -> Option<&Arc<Batch>> {
    disk.log.contents.outgoing.as_ref().filter(|batch| batch.id.version == disk.map.layout.version)
}

impl Server {
    /// The next step, if this server is the source of a migration.
    pub(super) fn migrate(&mut self, ctx: &mut Context<Msg>) {
        let map = ctx.disk().map.clone();
        let Some(primary) = &mut self.primary else { return };
        let Some(migration) = map.layout.migration.filter(|migration| migration.from == self.shard) else { return };
        let left = ctx.disk().log.contents.values.iter().filter(|(key, _)| migration.contains(**key));
        let values: Values = left.take(self.config.batch as usize).map(|(key, value)| (*key, *value)).collect();
        let mut batch = outgoing(ctx.disk()).cloned();
        if self.config.has(Bug::EarlyHandover) && values.is_empty() {
            batch = None;
        }
        if batch.is_none() && !values.is_empty() {
            let id = BatchId { version: map.layout.version, position: ctx.disk().log.position() };
            batch = Some(Arc::new(Batch { id, values }));
            primary.append(batch.clone().map(Change::Export), ctx);
        }
        if let Some(batch) = batch {
            return primary.send_when_replicated(map.terms[migration.to].primary, Msg::Restore(map, batch), ctx);
        }
        // A primary that was replaced does not know all keys. Its replicas do not confirm this marker.
        primary.append(None, ctx);
        for owner in self.config.map_owners() {
            primary.send_when_replicated(owner, Msg::Reshard(map.layout.handed_over(migration)), ctx);
        }
    }

    pub(super) fn on_restore(&mut self, source: NodeId, batch: Arc<Batch>, ctx: &mut Context<Msg>) {
        let Some(primary) = &mut self.primary else { return };
        let id = batch.id;
        if self.config.has(Bug::RestoresTwice) && id <= ctx.disk().log.contents.imported {
            primary.append(Some(Change::Import(batch.clone())), ctx);
        }
        // Importing a batch again would overwrite what clients have written here since.
        if id.version == ctx.disk().map.layout.version && id > ctx.disk().log.contents.imported {
            ctx.count(KEYS_MIGRATED, batch.values.len() as u64);
            primary.append(Some(Change::Import(batch)), ctx);
        }
        primary.send_when_replicated(source, Msg::Restored(id), ctx);
    }

    pub(super) fn on_restored(&self, id: BatchId, ctx: &mut Context<Msg>) {
        let Some(primary) = &self.primary else { return };
        if outgoing(ctx.disk()).is_some_and(|batch| batch.id == id) {
            primary.append(Some(Change::Exported), ctx);
        }
    }
}
