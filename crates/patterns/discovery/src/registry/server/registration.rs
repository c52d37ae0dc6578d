//! Who is listed: registrations, renewals, goodbyes.

use super::replicated::Open;
use super::{Hold, Server};
use crate::registry::bugs::Bug;
use crate::registry::counters::{GOODBYES, REGISTRATIONS};
use crate::registry::message::{Msg, Request, Told};
use crate::registry::name::{Occupant, Service};
use crate::registry::store::{Command, Output, Query};
use faultlab_consensus::raft::message::CoreOp;
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId};

/// The change that a request asks for; a renewal asks for none.
pub(super) fn command(request: Request, occupant: Occupant, service: Service) -> Option<Command> {
    match request {
        Request::Register => Some(Command::Register { occupant, service }),
        Request::Deregister => Some(Command::Deregister { occupant, service }),
        Request::Check(ready) => Some(Command::Check { occupant, service, ready }),
        Request::Renew => None,
    }
}

impl Server {
    /// An instance or a checker asks for something.
    #[expect(clippy::too_many_arguments, reason = "the fields of the message")]
    pub(super) fn on_ask(
        &mut self,
        from: NodeId,
        nonce: u32,
        serial: u64,
        occupant: Occupant,
        service: Service,
        request: Request,
        ctx: &mut Context<Msg>,
    ) {
        if matches!(request, Request::Register | Request::Renew) {
            self.hear(occupant);
        }
        self.count_renewal(request, ctx.clock());
        let came = ctx.clock();
        match (command(request, occupant, service), &self.hold) {
            (None, Hold::Local(_)) => self.renew_here(from, nonce, service, occupant, ctx),
            (None, Hold::Log(_)) => self.renew_in_log(from, nonce, service, occupant, ctx),
            (Some(command), Hold::Local(_)) => {
                let output = self.apply_here(&command, ctx);
                self.copy(occupant, service, request, ctx);
                if let Some(output) = output {
                    self.changed(from, nonce, request, occupant, came, &output, ctx);
                }
            }
            (Some(command), Hold::Log(_)) => {
                let open = Open::Change { to: from, nonce, request, occupant, came };
                self.ask(open, CoreOp::Propose { client: from, sequence: serial, command }, ctx);
            }
        }
    }

    /// A change has taken effect. A registration's lease begins when it was asked for, or when it turns out to be listed.
    #[expect(clippy::too_many_arguments, reason = "a change and whom to tell")]
    pub(super) fn changed(
        &mut self,
        to: NodeId,
        nonce: u32,
        request: Request,
        occupant: Occupant,
        came: LocalTime,
        output: &Output,
        ctx: &mut Context<Msg>,
    ) {
        let answer = match (request, output) {
            (_, Output::Departed) => Told::Departed,
            // It may have expired again while the log was slow.
            (Request::Register, _) if !self.leases.renew(occupant, came) => Told::Unknown,
            (Request::Register, _) => {
                ctx.count(REGISTRATIONS, 1);
                Told::Done
            }
            (Request::Deregister, _) => {
                ctx.count(GOODBYES, 1);
                Told::Done
            }
            _ => Told::Done,
        };
        ctx.send(to, Msg::Told { nonce, answer });
    }

    fn renew_here(&mut self, from: NodeId, nonce: u32, service: Service, occupant: Occupant, ctx: &mut Context<Msg>) {
        let listed = self.renews(service, occupant, ctx.clock());
        if listed {
            self.copy(occupant, service, Request::Renew, ctx);
        }
        let answer = if listed { Told::Done } else { Told::Unknown };
        ctx.send(from, Msg::Told { nonce, answer });
    }

    /// Renews the lease of an instance that is listed.
    pub(super) fn renews(&mut self, service: Service, occupant: Occupant, from: LocalTime) -> bool {
        let renewed = self.leases.renew(occupant, from);
        renewed && self.catalog().holds(service, occupant)
    }

    /// Only a leader may renew, and one that was deposed may not know it. So it asks its core, which asks a majority: the
    /// answer comes only from a leader that led after the renewal had come. etcd learnt it the hard way (issue 15247: an
    /// isolated member that took itself for the leader confirmed renewals that the cluster never heard of).
    fn renew_in_log(&mut self, from: NodeId, nonce: u32, service: Service, occupant: Occupant, ctx: &mut Context<Msg>) {
        let came = ctx.clock();
        let leader = self.core().and_then(|core| core.leads().then_some(ctx.id()));
        if leader.is_none() {
            let hint = self.leader_hint();
            return ctx.send(from, Msg::Told { nonce, answer: Told::Elsewhere(hint) });
        }
        if self.planted(Bug::RenewsUnconfirmed) {
            let answer = if self.renews(service, occupant, came) { Told::Done } else { Told::Unknown };
            return ctx.send(from, Msg::Told { nonce, answer });
        }
        self.query(Open::Renewal { to: from, nonce, service, occupant, came }, Query::Holds(service, occupant), ctx);
    }

    /// This server led after the renewal came.
    #[expect(clippy::too_many_arguments, reason = "a renewal and whom to tell")]
    pub(super) fn renewal_confirmed(
        &mut self,
        to: NodeId,
        nonce: u32,
        service: Service,
        occupant: Occupant,
        came: LocalTime,
        output: &Output,
        ctx: &mut Context<Msg>,
    ) {
        let listed = *output == Output::Holds(true) && self.renews(service, occupant, came);
        let answer = match (listed, self.minds_leases()) {
            (true, true) => Told::Done,
            (false, true) => Told::Unknown,
            (_, false) => Told::Elsewhere(self.leader_hint()),
        };
        ctx.send(to, Msg::Told { nonce, answer });
    }

    /// Who leads, as far as this server knows.
    fn leader_hint(&self) -> Option<NodeId> {
        self.core().and_then(|core| core.leader_hint())
    }
}
