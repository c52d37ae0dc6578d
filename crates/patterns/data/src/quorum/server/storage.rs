//! A replica's own keys.

use super::Server;
use crate::keyspace::Key;
use crate::quorum::disk::{Disk, Record};
use crate::quorum::message::{Batch, Msg};
use crate::quorum::object::Object;
use crate::quorum::{Bug, PURGED};
use faultlab_core::actor::Context;

impl Server {
    /// What this server answers to a read. A stand-in answers from its hints.
    pub(super) fn lookup(&self, key: Key, disk: &Disk) -> Object {
        disk.objects.get(&key).cloned().unwrap_or_else(|| {
            let homes = self.config.holders(self.config.range(key)).filter(|_| self.config.sloppy);
            let hints = homes.filter_map(|home| disk.hints.get(&(home, key)));
            hints.fold(Object::default(), |all, hint| all.merged(hint, &self.config))
        })
    }

    /// The merge of a stored object and one that arrives, unless that changes nothing.
    pub(super) fn newer(&self, stored: Option<&Object>, object: &Object) -> Option<Object> {
        let Some(stored) = stored else { return Some(object.clone()) };
        Some(stored.merged(object, &self.config)).filter(|merged| merged != stored)
    }

    pub(super) fn store(&mut self, key: Key, object: &Object, ctx: &mut Context<Msg>) {
        let stored = ctx.disk().objects.get(&key);
        // Otherwise replicas would hand a purged tombstone back and forth.
        if stored.is_none() && self.is_expired(object, ctx) {
            return;
        }
        match self.newer(stored, object) {
            Some(new) if self.config.has(Bug::NoTombstone) && new.deleted_at().is_some() => self.set(key, None, ctx),
            Some(new) => self.set(key, Some(new), ctx),
            None => {}
        }
    }

    pub(super) fn store_all(&mut self, batch: &Batch, ctx: &mut Context<Msg>) {
        batch.iter().for_each(|(key, object)| self.store(*key, object, ctx));
    }

    pub(super) fn set(&mut self, key: Key, object: Option<Object>, ctx: &mut Context<Msg>) {
        self.trees.update(key, object.as_ref(), &self.config);
        self.log(object.map_or(Record::Purge(key), |object| Record::Object(key, object)), ctx);
    }

    pub(super) fn log(&self, record: Record, ctx: &mut Context<Msg>) {
        if self.config.sync_every.is_zero() { ctx.write(record) } else { ctx.write_lazily(record) }
    }

    fn is_expired(&self, object: &Object, ctx: &Context<Msg>) -> bool {
        let expiry = self.config.tombstone_grace.and_then(|grace| Some(object.deleted_at()? + grace));
        expiry.is_some_and(|expiry| expiry <= ctx.clock())
    }

    pub(super) fn purge(&mut self, ctx: &mut Context<Msg>) {
        let expired = ctx.disk().objects.iter().filter(|(_, object)| self.is_expired(object, ctx));
        for key in expired.map(|(key, _)| *key).collect::<Vec<_>>() {
            ctx.count(PURGED, 1);
            self.set(key, None, ctx);
        }
    }
}
