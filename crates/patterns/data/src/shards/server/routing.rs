//! Whether a server executes a request, redirects it or refuses it.

use super::Server;
use super::migration::outgoing;
use crate::keyspace::{Key, Op};
use crate::replication::message::{Call, Reply};
use crate::shards::disk::Write;
use crate::shards::map::Map;
use crate::shards::message::Msg;
use crate::shards::{ASKED, Bug, MOVED};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId};

impl Server {
    pub(super) fn on_request(
        &mut self,
        client: NodeId,
        number: u64,
        op: Op,
        asking: Option<u32>,
        ctx: &mut Context<Msg>,
    ) {
        // A second copy of a write could overwrite a later value.
        if op.written().is_some() {
            if ctx.disk().received.contains(client, number) {
                return;
            }
            ctx.write(Write::Received(client, number));
        }
        let response = |reply| Msg::Call(Call::Response(number, reply));
        match (self.objection(op.key(), asking, ctx), &mut self.primary) {
            (None, Some(primary)) => primary.execute(client, number, op, ctx),
            // The client will write to the target, so no later primary of this shard may still serve the key.
            (Some(ask @ Reply::Ask(..)), Some(primary)) => {
                ctx.count(ASKED, 1);
                primary.append(None, ctx);
                primary.send_when_replicated(client, response(ask), ctx);
            }
            (Some(refusal @ Reply::Refused(_)), _) => ctx.send(client, response(refusal)),
            _ => {
                ctx.count(MOVED, 1);
                ctx.send(client, response(Reply::Moved(ctx.disk().map.server(op.key()))));
            }
        }
    }

    /// Why this server does not execute a request for the key; `None` if it does.
    fn objection(&self, key: Key, asking: Option<u32>, ctx: &Context<Msg>) -> Option<Reply> {
        let map = &ctx.disk().map;
        if !self.is_serving(ctx.steady(), map) {
            return Some(Reply::Refused("CLUSTERDOWN"));
        }
        let owner = map.server(key);
        if owner != ctx.id() {
            // Only the source knows whether the key has left, so the target serves only clients that the source has sent.
            return (asking != Some(map.layout.version)).then_some(Reply::Moved(owner));
        }
        let migration = map.layout.migration.filter(|migration| migration.contains(key))?;
        if self.config.has(Bug::NoAsk) {
            return None;
        }
        // The key has left this server, and the target may not have it yet.
        if outgoing(ctx.disk()).is_some_and(|batch| batch.values.contains_key(&key)) {
            return Some(Reply::Refused("TRYAGAIN"));
        }

        let is_here = ctx.disk().log.contents.values.contains_key(&key);
        (!is_here).then_some(Reply::Ask(map.terms[migration.to].primary, map.layout.version))
    }

    pub(in super::super) fn is_serving(&self, now: LocalTime, map: &Map) -> bool {
        if !self.config.gossips() {
            return now < self.lease_ends;
        }
        let uncovered = || map.primaries().any(|primary| self.has_failed(primary));
        now >= self.rejoins && !(self.config.full_coverage && uncovered())
    }
}
