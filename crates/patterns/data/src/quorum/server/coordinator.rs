//! The beginning of a request: which servers are asked, and whether they are enough.

use super::Server;
use super::round::{Purpose, Round, Slot};
use crate::keyspace::Key;
use crate::quorum::disk::Record;
use crate::quorum::message::{Msg, Reply};
use crate::quorum::object::Object;
use crate::quorum::{Bug, FALLBACKS, Timestamps, UNAVAILABLE};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

pub(super) fn reply((client, number): (NodeId, u64), reply: Reply, ctx: &mut Context<Msg>) {
    ctx.send(client, Msg::Reply { number, life: ctx.disk().starts, reply });
}

impl Server {
    pub(super) fn on_request(
        &mut self,
        client: NodeId,
        number: u64,
        key: Key,
        write: Option<Object>,
        ctx: &mut Context<Msg>,
    ) {
        // A refusal promises that the write has no effect, so a late copy must be refused too.
        if ctx.disk().refused.get(&client) >= Some(&number) {
            return reply((client, number), Reply::Unavailable, ctx);
        }
        let mut round = self.plan((client, number), key, write, ctx);
        let unreachable = self.replace(&mut round, &|slot| self.is_down(slot.server, ctx), ctx);
        let accepted = self.accepted.entry(client).or_default();
        // A request that was accepted once may have reached a replica, and can no longer be refused.
        if round.slots.len() < round.missing && *accepted < number {
            ctx.count(UNAVAILABLE, 1);
            self.refusals += 1;
            if let Purpose::Write = round.purpose {
                ctx.write(Record::Refusal(client, number));
            }
            return reply((client, number), Reply::Unavailable, ctx);
        }
        *accepted = number.max(*accepted);
        self.leave_hints(&round, &unreachable, ctx);
        if self.config.has(Bug::HintCounts) && round.purpose == Purpose::Write {
            round.missing = round.missing.saturating_sub(unreachable.len());
        }
        self.open(round, ctx);
    }

    /// A round that asks all replicas of the key.
    fn plan(&self, request: (NodeId, u64), key: Key, write: Option<Object>, ctx: &Context<Msg>) -> Round {
        let config = &self.config;
        let (purpose, quorum, mut object) = match write {
            Some(object) => (Purpose::Write, config.w, object),
            None => (Purpose::Read, config.r, Object::default()),
        };
        if config.timestamps == Timestamps::Coordinator {
            object.versions.iter_mut().for_each(|version| version.timestamp = ctx.clock());
        }
        let range = config.range(if config.has(Bug::OwnRing) { Key(key.0 ^ ctx.id().0) } else { key });
        let version = ctx.disk().ring;
        let (ring, extra) = match purpose {
            Purpose::Write => config.write_ring(version, range),
            _ => (config.read_ring(version), 0),
        };
        let mut servers = ring.preference_list(range);
        let homes = servers.by_ref().take((config.n + extra) as usize);
        let slots = homes.map(|home| Slot { home, server: home, answer: None }).collect();
        let spares = servers.filter(|_| config.sloppy).collect();
        let missing = (quorum + extra) as usize;
        Round { request: Some(request), purpose, key, object, slots, spares, missing, ring: version }
    }

    pub(super) fn is_down(&self, server: NodeId, ctx: &Context<Msg>) -> bool {
        self.detector.is_silent_for(server, self.config.suspect_after, ctx)
    }

    /// Gives each slot whose server has failed to a stand-in. Returns the replicas for which there is none.
    pub(super) fn replace(&self, round: &mut Round, failed: &dyn Fn(&Slot) -> bool, ctx: &Context<Msg>) -> Vec<NodeId> {
        round.spares.retain(|spare| !self.is_down(*spare, ctx));
        let mut unreachable = Vec::new();
        for slot in round.slots.iter_mut().filter(|slot| failed(slot)) {
            match round.spares.pop_front() {
                Some(spare) => slot.server = spare,
                None => unreachable.push(slot.home),
            }
        }
        round.slots.retain(|slot| !unreachable.contains(&slot.home));
        unreachable
    }

    /// Sends the question of a round to the servers that have not answered.
    pub(super) fn ask(&mut self, number: u64, round: &Round, ctx: &mut Context<Msg>) {
        for &Slot { home, server, .. } in round.slots.iter().filter(|slot| slot.answer.is_none()) {
            if server != home {
                ctx.count(FALLBACKS, 1);
            }
            let message = match round.purpose {
                Purpose::Read => Msg::Read { round: number, key: round.key },
                _ => Msg::Write { round: number, key: round.key, object: round.object.clone(), home },
            };
            self.detector.ask(server, message, ctx);
        }
    }
}
