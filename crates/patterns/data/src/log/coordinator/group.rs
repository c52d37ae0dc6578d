//! The consumer group: its members, their committed offsets, and rebalances.
//!
//! A rebalance begins when a consumer joins or a session expires. The other members learn of it from the answer to their next
//! heartbeat. When all have joined again, a new generation begins. Only its members can commit offsets.

use super::assignor;
use crate::log::protocol::disk::{Change, Disk, Generation, Member};
use crate::log::protocol::set::Set;
use crate::log::protocol::{Msg, Offsets, Ticket, Timer, words};
use crate::log::{Config, EXPIRED, REBALANCES, Rebalance};
use faultlab_core::actor::{Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Group {
    config: Arc<Config>,
    /// During a rebalance: the consumers that have joined, and `None` for those whose sessions have expired.
    pub(super) next: OrderedMap<NodeId, Option<Member>>,
}

/// Stores the offsets of a consumer's own partitions. Returns `None` if it is not a member of the present generation.
fn commit(node: NodeId, generation: u32, offsets: &Offsets, ctx: &mut Context<Msg>) -> Option<Member> {
    let group = &ctx.disk().group;
    let member = group.member(node).filter(|_| group.number == generation)?;
    for &(partition, offset) in offsets {
        // Heartbeats can overtake each other, and an offset must not go back.
        if (member.assigned | member.owned).contains(partition) && offset > ctx.disk().committed(partition) {
            ctx.write(Change::Commit(partition, offset));
        }
    }
    Some(member)
}

fn announce(member: Member, ctx: &mut Context<Msg>) {
    let offsets = member.assigned.iter().map(|partition| (partition, ctx.disk().committed(partition))).collect();
    ctx.send(member.node, Msg::Assign { ticket: member.ticket, generation: ctx.disk().group.number, offsets });
}

impl Group {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self { config: config.clone(), next: OrderedMap::new() }
    }

    pub(super) fn recover(&self, ctx: &mut Context<Msg>) {
        for member in ctx.disk().group.members.clone() {
            self.extend_session(member.node, ctx);
        }
    }

    fn extend_session(&self, node: NodeId, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Session(node), self.config.group_session_timeout);
    }

    pub(super) fn on_heartbeat(&self, node: NodeId, generation: u32, offsets: &Offsets, ctx: &mut Context<Msg>) {
        if commit(node, generation, offsets, ctx).is_none() {
            return ctx.send(node, Msg::Rejoin { generation, expelled: true });
        }
        self.extend_session(node, ctx);
        if !self.next.is_empty() {
            ctx.send(node, Msg::Rejoin { generation, expelled: false });
        }
    }

    pub(super) fn on_join(
        &mut self,
        node: NodeId,
        ticket: Ticket,
        generation: u32,
        offsets: &Offsets,
        ctx: &mut Context<Msg>,
    ) {
        self.extend_session(node, ctx);
        // A repeated join must not start another rebalance.
        if let Some(member) = ctx.disk().group.member(node).filter(|member| ticket <= member.ticket) {
            return announce(member, ctx);
        }
        let keeps = commit(node, generation, offsets, ctx).filter(|_| self.config.rebalance == Rebalance::Cooperative);
        let owned = keeps.map_or(Set::EMPTY, |member| member.assigned);
        self.rebalance(node, Some(Member { node, ticket, owned, assigned: Set::EMPTY }), ctx);
    }

    pub(super) fn on_expiry(&mut self, node: NodeId, ctx: &mut Context<Msg>) {
        if ctx.disk().group.member(node).is_some() || self.next.contains_key(&node) {
            ctx.count(EXPIRED, 1);
            self.rebalance(node, None, ctx);
        }
    }

    /// Notes what a consumer will be in the next generation.
    fn rebalance(&mut self, node: NodeId, member: Option<Member>, ctx: &mut Context<Msg>) {
        if self.next.is_empty() {
            ctx.arm(Timer::Rebalance, self.config.rebalance_timeout);
        }
        self.next.insert(node, member);
        if ctx.disk().group.members.iter().all(|member| self.next.contains_key(&member.node)) {
            ctx.disarm(Timer::Rebalance);
            self.complete(ctx);
        }
    }

    /// Begins the next generation with the consumers that have joined.
    pub(super) fn complete(&mut self, ctx: &mut Context<Msg>) {
        let mut members: Vec<Member> = std::mem::take(&mut self.next).into_values().flatten().collect();
        assignor::assign(&self.config, &mut members);
        ctx.count(REBALANCES, 1);
        ctx.write(Change::Generation(Generation { number: ctx.disk().group.number + 1, members: members.clone() }));
        for member in members {
            announce(member, ctx);
        }
    }

    pub(super) fn show(&self, disk: &Disk) -> Vec<Line> {
        let offsets = (0..self.config.partitions).map(|partition| (partition, disk.committed(partition))).collect();
        let phase = if self.next.is_empty() { "stable" } else { "rebalancing" };
        vec![Line::new("group", format!("{phase}, {}", disk.group)), Line::new("committed", words::positions(&offsets))]
    }
}
