//! A broker stores replicas of partitions. The controller says which of them it leads.
//!
//! `replica` is what every replica does, following included. `leader` appends and serves, `isr` tracks the followers, and
//! `producers` recognises repeated batches and open transactions.

mod isr;
mod leader;
mod producers;
mod replica;

use super::Config;
use super::protocol::disk::{Change, Disk};
use super::protocol::metadata::Metadata;
use super::protocol::{Error, Msg, Partition, Timer, words};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use leader::Leader;
pub(super) use replica::Replica;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Broker {
    pub(super) config: Arc<Config>,
    /// Each replica, with what the broker knows as its leader.
    hosted: Vec<(Replica, Option<Leader>)>,
}

impl Broker {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self { config: config.clone(), hosted: Vec::new() }
    }

    pub(super) fn replicas(&self) -> impl Iterator<Item = &Replica> {
        self.hosted.iter().map(|(replica, _)| replica)
    }

    /// The replicas that it leads without waiting for a decision of the controller.
    pub(super) fn settled_leaders(&self) -> impl Iterator<Item = &Replica> {
        self.hosted.iter().filter_map(|(replica, leader)| leader.as_ref()?.isr.proposed.is_none().then_some(replica))
    }

    fn find(&mut self, partition: Partition) -> Option<&mut (Replica, Option<Leader>)> {
        self.hosted.iter_mut().find(|(replica, _)| replica.partition == partition)
    }

    fn heartbeat(&self, ctx: &mut Context<Msg>) {
        ctx.send(self.config.controller(), Msg::Heartbeat(ctx.disk().incarnation));
        ctx.arm(Timer::Heartbeat, self.config.heartbeat);
        for (replica, leader) in &self.hosted {
            if let Some(leader) = leader {
                leader.isr.request(replica, ctx);
            }
        }
    }

    fn on_metadata(&mut self, metadata: &Metadata, ctx: &mut Context<Msg>) {
        // The controller must know of a restart before the broker takes any role.
        if metadata.registered[ctx.id().index()] != Some(ctx.disk().incarnation) {
            return;
        }
        for (replica, leader) in &mut self.hosted {
            let state = metadata.partitions[replica.partition as usize];
            if state.version <= replica.state.version {
                continue;
            }
            if std::mem::replace(&mut replica.state, state).epoch != state.epoch {
                if let Some(leader) = leader.take() {
                    leader.resign(replica, ctx);
                }
                match state.leader == Some(ctx.id()) {
                    true => *leader = Some(Leader::new(replica, ctx)),
                    false => replica.follow(ctx),
                }
            }
            if let Some(leader) = leader {
                leader.isr.decided();
                leader.advance(replica, ctx);
            }
        }
    }
}

impl Actor<Msg> for Broker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Change::Start(ctx.clock()));
        let open = |partition| (Replica::new(&self.config, partition, ctx.disk()), None);
        self.hosted = self.config.hosted(ctx.id()).map(open).collect();
        self.heartbeat(ctx);
        if !self.config.syncs() {
            ctx.arm(Timer::Flush, self.config.flush_every);
        }
    }

    fn on_message(&mut self, sender: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Metadata(metadata) => self.on_metadata(&metadata, ctx),
            Msg::Produce { partition, batch, oldest } => {
                let id = batch.id;
                let result = match self.find(partition) {
                    Some((replica, Some(leader))) => leader.on_produce(replica, sender, batch, oldest, ctx),
                    _ => Err(Error::NotLeader),
                };
                if let Err(error) = result {
                    ctx.send(sender, Msg::Produced { partition, batch: id, result: Err(error) });
                }
            }
            Msg::Fetch { partition, epoch, from } => {
                if let Some((replica, Some(leader))) = self.find(partition)
                    && replica.state.epoch == epoch
                {
                    leader.isr.on_fetch(replica, sender, from, ctx);
                    leader.advance(replica, ctx);
                }
            }
            Msg::Fetched { partition, epoch, from, result } => {
                if let Some((replica, _)) = self.find(partition)
                    && replica.state.epoch == epoch
                {
                    replica.on_fetched(from, result, ctx);
                }
            }
            Msg::Poll { partition, from } => {
                if let Some((replica, Some(leader))) = self.find(partition) {
                    leader.on_poll(replica, sender, from, ctx);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Heartbeat => self.heartbeat(ctx),
            Timer::Flush => {
                ctx.write(Change::Flush);
                ctx.arm(Timer::Flush, self.config.flush_every);
            }
            Timer::Fetch(partition) => {
                if let Some((replica, None)) = self.find(partition) {
                    replica.fetch(ctx);
                }
            }
            Timer::Lag(partition, follower) => {
                if let Some((replica, Some(leader))) = self.find(partition) {
                    leader.isr.on_lag(follower);
                    leader.advance(replica, ctx);
                }
            }
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        if self.hosted.iter().any(|(_, leader)| leader.is_some()) { "leader" } else { "follower" }
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let mut lines = Vec::new();
        for partition in 0..self.config.partitions {
            let entries = &disk.log(partition).entries;
            let replica = self.replicas().find(|it| it.partition == partition);
            if let Some(Replica { state, watermark, .. }) = replica {
                lines.push(Line::new(format!("t-{partition}"), state.to_string()));
                lines.push(Line::new(format!("t-{partition} high watermark"), watermark.to_string()));
            }
            // A broker that is down has no replicas in memory, but still its logs.
            if replica.is_some() || self.hosted.is_empty() {
                lines.push(Line::new(format!("t-{partition} log"), words::tail(entries)));
            }
        }
        lines
    }
}
