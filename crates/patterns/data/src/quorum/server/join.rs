//! A server joins the ring while clients read and write.
//!
//! 1. Coordinators send it the writes of its ranges too, and wait for one more answer. So a write has a quorum of the old replicas and
//!    one of the new replicas.
//! 2. It copies each range from the replica that it replaces. Another replica might lack a write that only this one adds to a quorum.
//! 3. Coordinators read from it.
//! 4. Coordinators stop writing to the replicas that it has replaced.
//!
//! Each step begins when all members have confirmed the one before it. So a member that is down delays the join.

use super::Server;
use crate::quorum::disk::Record;
use crate::quorum::message::{Batch, Msg, Timer};
use crate::quorum::ring::{Phase, Version};
use crate::quorum::{JOINS, STREAMED};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;

/// The step of a join that is under way.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Step {
    /// The version of the ring that the step belongs to.
    version: Version,
    /// Whether the server waits for keys. Otherwise it waits for confirmations of the version.
    pub(crate) copies: bool,
    waits_for: OrderedSet<NodeId>,
}

impl Server {
    /// How many servers join before this one; `None` if it is a member from the start.
    fn place(&self, ctx: &Context<Msg>) -> Option<u32> {
        ctx.id().0.checked_sub(self.config.nodes)
    }

    pub(super) fn schedule_join(&self, ctx: &mut Context<Msg>) {
        let Some(place) = self.place(ctx) else { return };
        let has_begun = ctx.disk().ring > Version { joined: place, phase: Phase::Outside };
        ctx.arm(Timer::Join, if has_begun { self.config.handoff_every } else { self.config.join[place as usize].at });
    }

    /// Begins the join if its turn has come, and repeats the requests of the current step.
    pub(super) fn pursue_join(&mut self, ctx: &mut Context<Msg>) {
        let Some(place) = self.place(ctx) else { return };
        ctx.arm(Timer::Join, self.config.handoff_every);
        let version = ctx.disk().ring;
        if version == (Version { joined: place, phase: Phase::Outside }) {
            return match self.config.join[place as usize].bootstrap {
                true => self.announce(Version { joined: place, phase: Phase::Pending }, ctx),
                false => self.finish_join(place, ctx),
            };
        }
        if version.joined == place {
            match self.step.as_ref().filter(|step| step.version == version) {
                Some(step) => step.ask(ctx),
                // After a restart it does not know who has confirmed.
                None => self.announce(version, ctx),
            }
        } else if version == (Version { joined: place + 1, phase: Phase::Outside }) {
            self.gossip_ring(ctx);
        }
    }

    fn announce(&mut self, version: Version, ctx: &mut Context<Msg>) {
        learn(version, ctx);
        let members = self.config.ring(version.joined).preference_list(0);
        self.begin(Step { version, copies: false, waits_for: members.collect() }, ctx);
    }

    fn begin(&mut self, step: Step, ctx: &mut Context<Msg>) {
        step.ask(ctx);
        self.step = Some(step);
    }

    fn finish_join(&mut self, place: u32, ctx: &mut Context<Msg>) {
        ctx.count(JOINS, 1);
        self.step = None;
        learn(Version { joined: place + 1, phase: Phase::Outside }, ctx);
        self.gossip_ring(ctx);
    }

    /// The newest member keeps telling the others of the ring. No step waits for that, and a server that has lost its disk learns it again.
    fn gossip_ring(&self, ctx: &mut Context<Msg>) {
        let me = ctx.id();
        for server in self.config.servers().filter(|server| *server != me) {
            ctx.send(server, Msg::Ring(ctx.disk().ring));
        }
    }

    /// A coordinator confirms a version when none of its open rounds follows an earlier one.
    pub(super) fn on_ring(&self, from: NodeId, version: Version, ctx: &mut Context<Msg>) {
        learn(version, ctx);
        if version.phase != Phase::Outside && self.rounds.values().all(|round| round.ring >= version) {
            ctx.send(from, Msg::RingKnown(version));
        }
    }

    /// Whether a server gives a range to the one that joins in this version.
    fn gives_up(&self, server: NodeId, range: u32, version: Version) -> bool {
        self.config.ring(version.joined).is_replica(server, range)
            && !self.config.ring(version.joined + 1).is_replica(server, range)
    }

    pub(super) fn on_fetch(&self, from: NodeId, version: Version, ctx: &mut Context<Msg>) {
        let objects = ctx.disk().objects.iter();
        let given = objects.filter(|(key, _)| self.gives_up(ctx.id(), self.config.range(**key), version));
        let batch: Batch = given.map(|(key, object)| (*key, object.clone())).collect();
        ctx.send(from, Msg::Stream(version, batch));
    }

    /// A member has confirmed a version, or has sent its keys.
    pub(super) fn on_progress(&mut self, from: NodeId, version: Version, keys: Option<&Batch>, ctx: &mut Context<Msg>) {
        let is_awaited = |step: &mut Step| step.version == version && step.copies == keys.is_some();
        let Some(mut step) = self.step.take_if(is_awaited) else { return };
        step.waits_for.remove(&from);
        if let Some(batch) = keys {
            ctx.count(STREAMED, batch.len() as u64);
            self.store_all(batch, ctx);
        }
        if !step.waits_for.is_empty() {
            self.step = Some(step);
        } else if version.phase == Phase::Readable {
            self.finish_join(version.joined, ctx);
        } else if step.copies {
            self.announce(Version { phase: Phase::Readable, ..version }, ctx);
        } else {
            let is_source =
                |server: &NodeId| (0..self.config.all_nodes()).any(|range| self.gives_up(*server, range, version));
            let sources = self.config.servers().filter(is_source).collect();
            self.begin(Step { version, copies: true, waits_for: sources }, ctx);
        }
    }
}

impl Step {
    fn ask(&self, ctx: &mut Context<Msg>) {
        for server in &self.waits_for {
            ctx.send(*server, if self.copies { Msg::Fetch(self.version) } else { Msg::Ring(self.version) });
        }
    }
}

fn learn(version: Version, ctx: &mut Context<Msg>) {
    if version > ctx.disk().ring {
        ctx.write(Record::Ring(version));
    }
}
