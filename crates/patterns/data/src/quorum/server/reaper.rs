//! Riak's way to remove tombstones. A read that finds the same tombstone at all replicas lets each of them remove it a little later.
//!
//! So a replica that is down keeps the tombstone alive. But a stand-in may still have a hint with the old value, which then returns.

use super::Server;
use super::round::{Purpose, Round};
use crate::keyspace::Key;
use crate::quorum::PURGED;
use crate::quorum::message::{Msg, Timer};
use crate::quorum::object::Object;
use faultlab_core::actor::Context;

impl Server {
    /// A round has ended. If it was about a tombstone and reached all replicas, the next step follows.
    pub(super) fn consider_reaping(&mut self, round: &Round, ctx: &mut Context<Msg>) {
        if self.config.reap_after.is_none() || round.object.deleted_at().is_none() {
            return;
        }
        let reached_all =
            round.slots.len() == self.config.n as usize && round.slots.iter().all(|slot| slot.server == slot.home);
        match round.purpose {
            // Only a read shows whether a replica has a sibling beside the tombstone.
            Purpose::Write if reached_all => {
                let mut read =
                    Round { request: None, purpose: Purpose::Read, object: Object::default(), ..round.clone() };
                read.slots.iter_mut().for_each(|slot| slot.answer = None);
                read.spares.clear();
                self.open(read, ctx);
            }
            Purpose::Read if reached_all && round.stale().next().is_none() => {
                for slot in &round.slots {
                    ctx.send(slot.home, Msg::Reap(round.key, round.object.clone()));
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_reap(&mut self, key: Key, tombstone: Object, ctx: &mut Context<Msg>) {
        let Some(delay) = self.config.reap_after else { return };
        // Further reads of the same tombstone do not postpone its removal.
        if self.reaping.get(&key) != Some(&tombstone) {
            self.reaping.insert(key, tombstone);
            ctx.arm(Timer::Reap(key), delay);
        }
    }

    /// The tombstone stays if a write has changed the key since.
    pub(super) fn reap(&mut self, key: Key, ctx: &mut Context<Msg>) {
        if self.reaping.remove(&key).is_some_and(|tombstone| ctx.disk().objects.get(&key) == Some(&tombstone)) {
            ctx.count(PURGED, 1);
            self.set(key, None, ctx);
        }
    }
}
