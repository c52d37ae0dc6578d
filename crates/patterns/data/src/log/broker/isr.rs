//! What a leader knows of its followers, and which of them it counts as in sync.
//!
//! The controller may elect any member of the ISR at any time. A leader that has proposed a change does not know which list the
//! controller has, so it waits for the members of both until it hears the decision.

use super::Replica;
use crate::log::Bug;
use crate::log::protocol::records::Position;
use crate::log::protocol::set::Set;
use crate::log::protocol::{Fetched, Msg, Offset, Timer};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Isr {
    /// Where the leader's log ended when its epoch began.
    epoch_start: Offset,
    followers: Vec<Follower>,
    pub(super) proposed: Option<Set>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Follower {
    node: NodeId,
    /// Up to where its log is known to equal the leader's.
    end: Offset,
    /// Where the leader's log ended at its last fetch. Under steady load a follower never gets closer than that.
    target: Offset,
    /// Whether it has failed to reach its target for too long.
    lags: bool,
    /// Whether it keeps up outside of the ISR. The high watermark then waits for it, or it might never reach it.
    joins: bool,
    /// Its fetch that is not answered yet.
    pending_fetch: Option<Position>,
}

impl Isr {
    pub(super) fn new(replica: &Replica, ctx: &mut Context<Msg>) -> Self {
        let leader = ctx.id();
        let epoch_start = replica.log(ctx).end().offset;
        let mut followers = Vec::new();
        for node in replica.config.replicas(replica.partition).map(NodeId).filter(|node| *node != leader) {
            followers.push(Follower { node, target: epoch_start, ..Follower::default() });
            ctx.arm(Timer::Lag(replica.partition, node), replica.config.replica_lag);
        }
        Self { epoch_start, followers, proposed: None }
    }

    fn follower(&mut self, node: NodeId) -> Option<&mut Follower> {
        self.followers.iter_mut().find(|follower| follower.node == node)
    }

    pub(super) fn on_fetch(&mut self, replica: &Replica, node: NodeId, from: Position, ctx: &mut Context<Msg>) {
        if let Some(end) = divergence(replica, from, ctx) {
            return answer(replica, node, from, Fetched::Diverged(end), ctx);
        }
        // A new leader's high watermark may be too low. All that earlier leaders committed lies before its epoch.
        let inherited = if replica.config.has(Bug::JoinsAtWatermark) { 0 } else { self.epoch_start };
        // A fetch from before the known end was overtaken by a later one.
        let Some(follower) = self.follower(node).filter(|follower| from.offset >= follower.end) else { return };
        if from.offset >= follower.target {
            follower.lags = false;
            follower.joins = !replica.state.isr.contains(node.0);
            ctx.arm(Timer::Lag(replica.partition, node), replica.config.replica_lag);
        }
        follower.end = from.offset;
        follower.target = replica.log(ctx).end().offset;
        follower.pending_fetch = Some(from);
        // A member of the ISR can be elected, so it must have every committed record before it joins.
        if !follower.lags && from.offset >= replica.watermark.max(inherited) {
            follower.joins = false;
            self.propose(replica, replica.state.isr | Set::of(node.0), ctx);
        }
    }

    pub(super) fn on_lag(&mut self, node: NodeId) {
        if let Some(follower) = self.follower(node) {
            follower.lags = true;
            follower.joins = false;
        }
    }

    /// Proposes to go on without the followers that lag.
    pub(super) fn shrink(&mut self, replica: &Replica, ctx: &mut Context<Msg>) {
        let lagging = self.followers.iter().filter(|follower| follower.lags).map(|follower| follower.node.0);
        self.propose(replica, replica.state.isr - lagging.collect(), ctx);
    }

    fn propose(&mut self, replica: &Replica, isr: Set, ctx: &mut Context<Msg>) {
        if self.proposed.is_none() && isr != replica.state.isr {
            self.proposed = Some(isr);
            self.request(replica, ctx);
        }
    }

    /// Sends the open proposal to the controller.
    pub(super) fn request(&self, replica: &Replica, ctx: &mut Context<Msg>) {
        if let Some(isr) = self.proposed {
            let request = Msg::AlterIsr { partition: replica.partition, version: replica.state.version, isr };
            ctx.send(replica.config.controller(), request);
        }
    }

    /// The partition has a new version, so the controller has accepted the proposal or never will.
    pub(super) fn decided(&mut self) {
        self.proposed = None;
    }

    /// Up to where all replicas that the controller might elect have the log.
    pub(super) fn replicated(&self, replica: &Replica, ctx: &Context<Msg>) -> Offset {
        let isr = match self.proposed {
            Some(proposed) if replica.config.has(Bug::ShrinksAlone) => proposed,
            Some(proposed) if !replica.config.has(Bug::IgnoresJoiner) => proposed | replica.state.isr,
            _ => replica.state.isr,
        };
        let members = self.followers.iter().filter(|follower| follower.joins || isr.contains(follower.node.0));
        members.map(|follower| follower.end).min().unwrap_or(replica.log(ctx).end().offset)
    }

    /// Answers the fetches for which there are entries.
    pub(super) fn feed(&mut self, replica: &Replica, ctx: &mut Context<Msg>) {
        let end = replica.log(ctx).end().offset;
        for follower in &mut self.followers {
            let Some(from) = follower.pending_fetch.take_if(|from| from.offset < end) else { continue };
            let entries = replica.log(ctx).since(from.offset).iter().take(replica.config.fetch_size as usize);
            answer(replica, follower.node, from, Fetched::Entries(entries.cloned().collect(), replica.watermark), ctx);
        }
    }
}

/// A follower's log is a prefix of the leader's if the leader has its last epoch, and at least as much of it.
fn divergence(replica: &Replica, from: Position, ctx: &Context<Msg>) -> Option<Position> {
    let log = replica.log(ctx);
    if replica.config.has(Bug::TruncateToWatermark) {
        return (log.end().offset < from.offset).then(|| Position { offset: log.end().offset, ..from });
    }
    let end = log.end_of(from.epoch);
    let unknown = end.epoch != from.epoch && !replica.config.has(Bug::AcceptsUnknownEpoch);
    (unknown || end.offset < from.offset).then_some(end)
}

fn answer(replica: &Replica, follower: NodeId, from: Position, result: Fetched, ctx: &mut Context<Msg>) {
    ctx.send(follower, Msg::Fetched { partition: replica.partition, epoch: replica.state.epoch, from, result });
}
