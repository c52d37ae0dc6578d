//! Elections on top of the view: the highest live member shall lead.
//!
//! Both algorithms assume that a silent member is dead and that all live members reach each other. Gossip guarantees neither, and no
//! majority is asked. They are here to show how that fails.

use super::{Member, Phase};
use crate::gossip::message::{Msg, Timer};
use crate::gossip::{ELECTIONS, Election};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Ballot {
    pub(super) leader: Option<NodeId>,
    /// Ring: the highest candidate that this member has passed on in this period.
    passed: Option<NodeId>,
}

impl Member {
    pub(super) fn leads(&self) -> bool {
        self.leader() == Some(self.id)
    }

    fn may_lead(&self) -> bool {
        self.phase == Phase::Joined && self.own().is_live()
    }

    /// Calls an election in every period in which the leader is not the highest live member.
    pub(super) fn check_leader(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Election, self.config.probe_interval);
        self.ballot = Ballot { leader: self.leader().filter(|leader| self.is_live(*leader)), passed: None };
        if !self.may_lead() || self.leader() == self.config.ids().rfind(|node| self.is_live(*node)) {
            return;
        }
        if self.config.election == Some(Election::Ring) {
            return self.pass_on(self.id, ctx);
        }
        for node in self.config.ids().filter(|node| *node > self.id && self.is_live(*node)) {
            ctx.send(node, Msg::Challenge);
        }
        ctx.arm(Timer::Victory, self.config.probe_timeout);
    }

    pub(super) fn on_candidate(&mut self, candidate: NodeId, ctx: &mut Context<Msg>) {
        if candidate == self.id {
            self.win(ctx);
        } else if self.is_live(candidate) {
            self.pass_on(candidate.max(self.id), ctx);
        }
    }

    /// Sends a candidate to the next live member of the ring.
    fn pass_on(&mut self, candidate: NodeId, ctx: &mut Context<Msg>) {
        if self.ballot.passed < Some(candidate) {
            self.ballot.passed = Some(candidate);
            let next = self.others_after(self.id).find(|node| self.is_live(*node));
            ctx.send(next.unwrap_or(self.id), Msg::Candidate(candidate));
        }
    }

    pub(super) fn win(&mut self, ctx: &mut Context<Msg>) {
        if !self.may_lead() {
            return;
        }
        if !self.leads() {
            ctx.count(ELECTIONS, 1);
            self.ballot.leader = Some(self.id);
        }
        for node in self.others_after(self.id).filter(|node| self.is_live(*node)) {
            ctx.send(node, Msg::Elected);
        }
    }

    pub(super) fn on_elected(&mut self, winner: NodeId, ctx: &mut Context<Msg>) {
        if winner > self.id {
            self.ballot.leader = Some(winner);
            ctx.disarm(Timer::Victory);
        }
    }
}
