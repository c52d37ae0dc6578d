//! A registry whose catalogue is in a replicated log: what it asks its Raft core, and what it does with the answers.

use super::waiting::Waiter;
use super::{Hold, Server};
use crate::registry::bugs::Bug;
use crate::registry::message::{Msg, Request, Told, op_id};
use crate::registry::name::{Occupant, Service};
use crate::registry::store::{Catalog, Query};
use faultlab_consensus::raft::Core;
use faultlab_consensus::raft::message::{CoreOp, CoreRet, Message};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId};

/// What a core was asked, and for whom.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Open {
    /// A change for an instance or a checker.
    Change {
        to: NodeId,
        nonce: u32,
        request: Request,
        occupant: Occupant,
        came: LocalTime,
    },
    /// Whether an instance that renews is listed, and this server still leads.
    Renewal {
        to: NodeId,
        nonce: u32,
        service: Service,
        occupant: Occupant,
        came: LocalTime,
    },
    List {
        to: NodeId,
        query: u32,
    },
    /// A list or a notice for a question that has waited.
    Waited {
        to: NodeId,
        waiter: Waiter,
        asked: LocalTime,
    },
    /// How far the catalogue has come.
    Ping {
        to: NodeId,
        query: u32,
    },
    /// The end of these instances' leases.
    Expiry(Vec<Occupant>),
}

impl Server {
    /// Runs one of the core's handlers, follows what it has applied, and carries out what it answers.
    pub(super) fn drive(
        &mut self,
        ctx: &mut Context<Msg>,
        body: impl FnOnce(&mut Core<Catalog>, &mut Context<Message<Catalog>>),
    ) {
        let Hold::Log(core) = &mut self.hold else { return };
        let ((), replies) = ctx.embed(|inner| body(core, inner));
        let leads = core.leads().then_some(ctx.disk().raft.term);
        if leads != self.leads {
            self.leads = leads;
            self.leadership_changed(ctx);
        }
        // Leases must exist before the answers use them, and a watcher must get its events before a pong.
        self.follow(ctx);
        for (op, ret) in replies {
            if let Some(open) = self.open.remove(&op) {
                self.answered(open, ret, ctx);
            }
        }
    }

    /// A new leader does not know when instances renewed last, so all leases begin anew: they may end late, never early.
    /// etcd does the same (`lessor.Promote`).
    fn leadership_changed(&mut self, ctx: &mut Context<Msg>) {
        if self.leads.is_some() && !self.planted(Bug::NewLeaderTrustsOldLeases) {
            self.leases.extend_all(ctx.clock() + self.config.grace_after_election());
        }
    }

    pub(super) fn ask(&mut self, open: Open, asked: CoreOp<Catalog>, ctx: &mut Context<Msg>) {
        self.asked += 1;
        let op = op_id(ctx.id(), self.boot, self.asked);
        self.open.insert(op, open);
        self.drive(ctx, |core, inner| core.on_op(op, asked, inner));
    }

    pub(super) fn query(&mut self, open: Open, query: Query, ctx: &mut Context<Msg>) {
        self.ask(open, CoreOp::Read { query }, ctx);
    }

    fn answered(&mut self, open: Open, ret: CoreRet<Catalog>, ctx: &mut Context<Msg>) {
        let (output, leader) = match ret {
            CoreRet::Done { output, .. } => (Some(output), None),
            CoreRet::NotLeader { leader } | CoreRet::Deposed { leader } => (None, leader),
            // What only operators ask for.
            CoreRet::Changed { .. } | CoreRet::Leads | CoreRet::Refused { .. } => (None, None),
        };
        match (open, output) {
            (Open::Change { to, nonce, request, occupant, came }, Some(output)) => {
                self.changed(to, nonce, request, occupant, came, &output, ctx);
            }
            (Open::Renewal { to, nonce, service, occupant, came }, Some(output)) => {
                self.renewal_confirmed(to, nonce, service, occupant, came, &output, ctx);
            }
            (Open::Change { to, nonce, .. } | Open::Renewal { to, nonce, .. }, None) => {
                ctx.send(to, Msg::Told { nonce, answer: Told::Elsewhere(leader) });
            }
            (Open::List { to, query }, Some(output)) => self.list_found(to, query, output, ctx),
            (Open::Waited { to, waiter, asked }, Some(output)) => self.waiter_served(to, waiter, asked, output, ctx),
            (Open::Ping { to, query }, Some(_)) => self.pong(to, query, ctx),
            (Open::List { to, query } | Open::Ping { to, query }, None) => {
                ctx.send(to, Msg::Elsewhere { query, leader });
            }
            (Open::Waited { to, waiter, .. }, None) => {
                ctx.send(to, Msg::Elsewhere { query: waiter.query, leader });
            }
            // An instance that has a lease after that has registered again.
            (Open::Expiry(ended), Some(_)) => ended.into_iter().for_each(|occupant| self.leases.has_ended(occupant)),
            // The next leader extends all leases.
            (Open::Expiry(_), None) => {}
        }
    }
}
