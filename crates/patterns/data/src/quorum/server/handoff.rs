//! Hinted handoff: a server keeps the writes for a replica that does not answer, and delivers them when it is back.

use super::Server;
use super::round::{Purpose, Round};
use crate::keyspace::Key;
use crate::quorum::disk::Record;
use crate::quorum::message::{Batch, Msg};
use crate::quorum::object::Object;
use crate::quorum::{Bug, HANDOFFS, HINTS};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

impl Server {
    /// Stores an object that is meant for `home`: as a replica, or as a hint.
    pub(super) fn keep_for(&mut self, home: NodeId, key: Key, object: &Object, ctx: &mut Context<Msg>) {
        if home == ctx.id() {
            self.store(key, object, ctx);
        } else if let Some(hint) = self.newer(ctx.disk().hints.get(&(home, key)), object) {
            ctx.count(HINTS, 1);
            self.log(Record::Hint(home, key, hint), ctx);
        }
    }

    /// The coordinator keeps a write for the replicas that it cannot reach. These hints do not count towards the quorum.
    pub(super) fn leave_hints(&mut self, round: &Round, homes: &[NodeId], ctx: &mut Context<Msg>) {
        for home in homes {
            if round.purpose == Purpose::Write && !self.detector.is_silent_for(*home, self.config.hint_window, ctx) {
                self.keep_for(*home, round.key, &round.object, ctx);
            }
        }
    }

    /// An old hint could bring back a value whose tombstone is purged by now.
    fn expire_hints(&self, ctx: &mut Context<Msg>) {
        let Some(ttl) = self.config.hint_ttl() else { return };
        let is_expired = |hint: &Object| hint.versions.iter().all(|version| version.timestamp + ttl <= ctx.clock());
        let expired = ctx.disk().hints.iter().filter(|(_, hint)| is_expired(hint));
        for (home, key) in expired.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.log(Record::Expired(home, key), ctx);
        }
    }

    pub(super) fn hand_off(&mut self, ctx: &mut Context<Msg>) {
        self.expire_hints(ctx);
        for home in self.config.servers() {
            let hints = ctx.disk().hints.range((home, Key(0))..=(home, Key(u32::MAX)));
            if self.is_down(home, ctx) || hints.clone().next().is_none() {
                continue;
            }
            let batch: Batch = hints.map(|((_, key), hint)| (*key, hint.clone())).collect();
            if self.config.has(Bug::HintDroppedEarly) {
                self.drop_hints(home, &batch, ctx);
            }
            self.detector.ask(home, Msg::Handoff(batch), ctx);
        }
    }

    /// A hint stays if another write has changed it since it was sent.
    pub(super) fn drop_hints(&self, home: NodeId, delivered: &Batch, ctx: &mut Context<Msg>) {
        for (key, object) in delivered {
            if ctx.disk().hints.get(&(home, *key)) == Some(object) {
                ctx.count(HANDOFFS, 1);
                self.log(Record::Delivered(home, *key), ctx);
            }
        }
    }
}
