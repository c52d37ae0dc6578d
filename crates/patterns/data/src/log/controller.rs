//! The controller watches the brokers, elects leaders and keeps the list of in-sync replicas (ISR).
//!
//! It never looks at a log. An election is safe because a leader commits only what all in-sync replicas have, and only the
//! controller changes who they are. One node with a disk stands for Kafka's quorum of controllers.

use super::protocol::disk::{Change, Disk};
use super::protocol::metadata::{Incarnation, Leadership, Metadata};
use super::protocol::set::Set;
use super::protocol::{Msg, Partition, Timer, words};
use super::{Config, ELECTIONS, SHRINKS, UNCLEAN};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Controller {
    config: Arc<Config>,
}

impl Controller {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self { config: config.clone() }
    }

    fn metadata(&self, disk: &Disk) -> Arc<Metadata> {
        disk.metadata.clone().unwrap_or_else(|| Arc::new(Metadata::initial(&self.config)))
    }

    fn on_heartbeat(&self, broker: NodeId, incarnation: Incarnation, ctx: &mut Context<Msg>) {
        let metadata = self.metadata(ctx.disk());
        let known = metadata.registered[broker.index()];
        // This heartbeat was sent before the broker's last restart.
        if known > Some(incarnation) {
            return;
        }
        ctx.arm(Timer::Session(broker), self.config.session_timeout);
        if known == Some(incarnation) && metadata.live.contains(broker.0) {
            return ctx.send(broker, Msg::Metadata(metadata));
        }
        let mut next = Arc::unwrap_or_clone(metadata);
        next.registered[broker.index()] = Some(incarnation);
        next.live = next.live | Set::of(broker.0);
        if let Some(known) = known.filter(|known| *known != incarnation) {
            let intact = self.config.syncs() && known.formatted == incarnation.formatted;
            for partition in self.config.hosted(broker) {
                self.restarted(&mut next.partitions[partition as usize], Set::of(broker.0), intact);
            }
        }
        self.publish(next, ctx);
    }

    /// A new epoch voids all that a broker said before its restart. If it may have lost records, it leads only as the last resort.
    fn restarted(&self, state: &mut Leadership, broker: Set, intact: bool) {
        state.epoch += 1;
        if !intact && state.isr | state.eligible != broker {
            self.set_isr(state, state.isr - broker);
            state.eligible = state.eligible - broker;
        }
    }

    fn on_alter_isr(&self, partition: Partition, version: u32, isr: Set, ctx: &mut Context<Msg>) {
        let mut next = Arc::unwrap_or_clone(self.metadata(ctx.disk()));
        let state = &mut next.partitions[partition as usize];
        // A proposal for an older version may come from a deposed leader.
        if state.version == version {
            // The leader waits for a new version, even if all that it has asked for is to add a dead broker.
            state.version += 1;
            self.set_isr(state, isr & next.live);
            self.publish(next, ctx);
        }
    }

    /// Nothing is committed while the ISR is too small. So the replicas that leave it then remain fit to lead.
    fn set_isr(&self, state: &mut Leadership, isr: Set) {
        let enough = if self.config.eligible_leaders { self.config.min_isr() } else { 1 };
        state.eligible = if isr.len() < enough { (state.eligible | state.isr) - isr } else { Set::EMPTY };
        state.isr = isr;
    }

    /// Elects an in-sync replica, or else an eligible one, or else any if that is allowed.
    fn elect(&self, partition: Partition, state: &mut Leadership, live: Set, ctx: &mut Context<Msg>) {
        let first = |among: Set| self.config.replicas(partition).find(|broker| (among & live).contains(*broker));
        let clean = first(state.isr).or_else(|| first(state.eligible));
        state.leader = clean.or_else(|| first(live).filter(|_| self.config.unclean_election)).map(NodeId);
        let Some(leader) = state.leader else { return };
        ctx.count(ELECTIONS, 1);
        if clean.is_none() {
            ctx.count(UNCLEAN, 1);
            state.eligible = Set::EMPTY;
        }
        self.set_isr(state, state.isr | Set::of(leader.0));
    }

    /// Fills vacancies, stores the new state and sends it to the brokers.
    fn publish(&self, mut next: Metadata, ctx: &mut Context<Msg>) {
        let before = self.metadata(ctx.disk());
        for ((partition, state), old) in (0..).zip(&mut next.partitions).zip(&before.partitions) {
            if state.leader.is_none_or(|leader| !state.isr.contains(leader.0)) {
                self.elect(partition, state, next.live, ctx);
            }
            if state.leader != old.leader {
                state.epoch = old.epoch + 1;
            }
            if state != old {
                state.version = old.version + 1;
            }
            if !(old.isr - state.isr).is_empty() {
                ctx.count(SHRINKS, (old.isr - state.isr).len().into());
            }
        }
        next.version += 1;
        let next = Arc::new(next);
        ctx.write(Change::Metadata(next.clone()));
        for (broker, _) in (0..).zip(&next.registered).filter(|(_, registered)| registered.is_some()) {
            ctx.send(NodeId(broker), Msg::Metadata(next.clone()));
        }
    }
}

impl Actor<Msg> for Controller {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // Sessions are not on disk, so each broker gets a whole new one.
        for broker in self.metadata(ctx.disk()).live.iter() {
            ctx.arm(Timer::Session(NodeId(broker)), self.config.session_timeout);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Heartbeat(incarnation) => self.on_heartbeat(from, incarnation, ctx),
            Msg::AlterIsr { partition, version, isr } => self.on_alter_isr(partition, version, isr, ctx),
            Msg::Describe(known) => {
                let metadata = self.metadata(ctx.disk());
                if metadata.version > known {
                    ctx.send(from, Msg::Metadata(metadata));
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Timer::Session(broker) = timer else { return };
        let mut next = Arc::unwrap_or_clone(self.metadata(ctx.disk()));
        next.live = next.live - Set::of(broker.0);
        for state in &mut next.partitions {
            self.set_isr(state, state.isr & next.live);
        }
        self.publish(next, ctx);
    }

    fn role(&self) -> &'static str {
        "controller"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let metadata = self.metadata(disk);
        let partitions = metadata.partitions.iter().enumerate();
        let partitions = partitions.map(|(partition, state)| Line::new(format!("t-{partition}"), state.to_string()));
        [Line::new("alive", words::brokers(metadata.live))].into_iter().chain(partitions).collect()
    }
}
