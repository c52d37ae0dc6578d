//! Anti-entropy: slow and complete, where rumours are quick and may miss a member.
//!
//! Two members exchange their whole views. The same exchange with a seed joins a cluster, and with a dead member it heals a partition.
//! Each member also repeats its report to the catalog, as an agent of Consul does.

use super::{Member, Phase};
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::{Status, View};
use crate::gossip::{Bug, CATALOG_SYNCS};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

/// The member that keeps the catalog.
pub(crate) const CATALOG: NodeId = NodeId(0);

/// The last partner of each kind. The first is random and the others follow in turn, which bounds the time until views agree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Partners {
    live: Option<NodeId>,
    missing: Option<NodeId>,
}

impl Member {
    pub(super) fn sync(&mut self, ctx: &mut Context<Msg>) {
        self.partners.live = self.send_view(self.partners.live, &|node| self.is_live(node), ctx);
        ctx.arm(Timer::Sync, self.config.sync_period(self.view.live()));
    }

    pub(super) fn reconnect(&mut self, ctx: &mut Context<Msg>) {
        let is_throttled = self.config.throttle_reconnects && !self.draws_reconnect(ctx);
        let is_missing = |node: NodeId| match self.view.get(node).status {
            Status::Alive | Status::Suspect => false,
            Status::Dead => !is_throttled && !self.config.has(Bug::NoReconnect),
            Status::Unknown | Status::Left => node.0 < self.config.seeds,
        };
        let partner = self.send_view(self.partners.missing, &is_missing, ctx);
        if partner.is_some() || !is_throttled {
            self.partners.missing = partner;
        }
        // A member that has not joined yet is of no use, so it tries again sooner.
        let wait = match self.phase {
            Phase::Joining => self.config.reconnect_interval.min(self.config.probe_interval),
            _ => self.config.reconnect_interval,
        };
        ctx.arm(Timer::Reconnect, wait);
    }

    /// True with a chance of dead to live members. So the smaller side of a partition tries in every interval.
    fn draws_reconnect(&self, ctx: &mut Context<Msg>) -> bool {
        let dead = self.config.ids().filter(|node| self.view.get(*node).status == Status::Dead).count() as u64;
        dead > 0 && ctx.choose(self.view.live().max(1).into()) < dead
    }

    /// Begins an exchange with the next suitable node, and returns that node.
    fn send_view(
        &self,
        last: Option<NodeId>,
        suits: &dyn Fn(NodeId) -> bool,
        ctx: &mut Context<Msg>,
    ) -> Option<NodeId> {
        let partner = match last {
            Some(last) => self.others_after(last).find(|node| suits(*node)),
            None => self.random_peers(1, suits, ctx).pop(),
        }?;
        ctx.send(partner, Msg::Sync(self.view.clone()));
        Some(partner)
    }

    pub(super) fn on_sync(&mut self, from: NodeId, view: &View, ctx: &mut Context<Msg>) {
        self.merge(view, ctx);
        ctx.send(from, Msg::SyncReply(self.view.clone()));
    }

    pub(super) fn merge(&mut self, view: &View, ctx: &mut Context<Msg>) {
        self.phase = Phase::Joined;
        for node in self.view.differences(view) {
            let mut record = view.get(node);
            // After a partition each side lists the other as dead. If they believed each other, all members would be dead.
            if record.status == Status::Dead && self.is_live(node) {
                record.status = Status::Suspect;
            }
            self.hear(Rumour::new(node, record), ctx);
        }
    }

    pub(super) fn sync_catalog(&self, ctx: &mut Context<Msg>) {
        ctx.count(CATALOG_SYNCS, 1);
        self.report(ctx);
    }

    /// Sends the tag to the catalog, if there is one. A lost report is repaired by the next one.
    pub(super) fn report(&self, ctx: &mut Context<Msg>) {
        if let Some(period) = self.config.catalog_period(self.view.live()) {
            ctx.send(CATALOG, Msg::Report(self.own().tag));
            ctx.arm(Timer::Catalog, period);
        }
    }
}
