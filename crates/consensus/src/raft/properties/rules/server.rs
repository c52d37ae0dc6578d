//! All rules of one server, in the order in which they see a step.

use super::Ruling;
use super::changes::Orders;
use super::elections::Elections;
use super::follower::Follower;
use super::leader::Leader;
use super::requests::Requests;
use super::step::{State, Step};
use super::timers::Timers;
use crate::raft::disk::RaftDisk;
use crate::raft::message::Message;
use crate::raft::{Config, Core, Store};
use faultlab_core::actor::Exchange;
use faultlab_core::engine::{LocalTime, NodeId};

pub(super) struct ServerRules {
    state: State,
    elections: Elections,
    timers: Timers,
    follower: Follower,
    leader: Leader,
    orders: Orders,
    requests: Requests,
}

impl ServerRules {
    /// The rules of a server that has just started.
    pub(super) fn new(config: &Config, core: &Core<Store>, disk: &RaftDisk<Store>) -> Self {
        let (elections, timers, follower, leader, orders, requests) = Default::default();
        Self { state: State::of(config, core, disk, None), elections, timers, follower, leader, orders, requests }
    }

    /// Whether the rules still say what the server must do.
    pub(super) fn can_judge(&self) -> bool {
        !self.orders.overlap && !self.follower.diverged
    }

    pub(super) fn judge(
        &mut self,
        config: &Config,
        node: NodeId,
        now: LocalTime,
        core: &Core<Store>,
        disk: &RaftDisk<Store>,
        exchange: &Exchange<Message<Store>>,
    ) -> Ruling {
        let after = State::of(config, core, disk, Some(&self.state));
        let step = &Step { config, node, now, core, disk, exchange, before: &self.state, after: &after };
        self.elections.judge(step)?;
        self.follower.judge(step)?;
        if step.before.leads() || after.leads() {
            self.leader.judge(step)?;
            self.orders.judge(step, &self.leader)?;
        }
        self.requests.judge(step, &self.leader, &self.orders)?;
        self.timers.judge(step, self.orders.transfers())?;
        self.state = after;
        Ok(())
    }
}
