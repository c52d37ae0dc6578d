//! Peers: registries that copy what they are told to each other, as well as they can.
//!
//! Every peer answers from its own memory and accepts every registration, also when it is cut off from the others: available
//! rather than consistent. What it is told it copies once; copies that get lost are made good by the next renewal, whose
//! copy a peer that does not know the instance answers by asking for its registration. An expiry is not
//! copied: each peer finds out for itself. Eureka replicates in this way. Nacos does so too for ephemeral instances, but one peer is
//! responsible for each instance there, and copies its expiry to the others.
//!
//! A peer that starts copies the records of another one. Each record says how long ago the instance renewed, and the new peer adds
//! the time that its question took: a lease must not get longer when it is copied. Until then the new peer answers no questions,
//! because its empty list would be wrong, and clients might believe it. Eureka's peers open for traffic after their `syncUp`, and
//! Nacos' reject questions while they are starting.

use super::Server;
use super::registration::command;
use crate::registry::bugs::Bug;
use crate::registry::counters::SYNCED;
use crate::registry::message::{Msg, Request, Timer};
use crate::registry::name::{Occupant, Service};
use crate::registry::store::{Command, Record};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::sync::Arc;

/// How often a peer that starts asks before it begins with nothing.
const ATTEMPTS: u32 = 5;

/// The peers, and the question of a newcomer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Peers {
    all: Arc<[NodeId]>,
    /// The attempt that is open, and when it began.
    attempt: Option<(u32, LocalTime)>,
    attempts: u32,
}

impl Peers {
    /// These, this server included.
    pub fn new(all: Arc<[NodeId]>) -> Self {
        Self { all, attempt: None, attempts: 0 }
    }

    /// Whether this server is new and does not know yet what the others do.
    pub fn is_newcomer(&self) -> bool {
        self.attempt.is_some()
    }
}

impl Server {
    /// Copies what it was told.
    pub(super) fn copy(&mut self, occupant: Occupant, service: Service, request: Request, ctx: &mut Context<Msg>) {
        let own = ctx.id();
        for peer in self.peers.all.iter().filter(|peer| **peer != own) {
            ctx.send(*peer, Msg::Copy { occupant, service, wish: request });
        }
    }

    /// A peer was told something.
    pub(super) fn on_copy(
        &mut self,
        from: NodeId,
        occupant: Occupant,
        service: Service,
        request: Request,
        ctx: &mut Context<Msg>,
    ) {
        let now = ctx.clock();
        if matches!(request, Request::Register | Request::Renew) {
            self.hear(occupant);
        }
        self.count_renewal(request, now);
        match command(request, occupant, service) {
            None if self.renews(service, occupant, now) || self.planted(Bug::NeverAsksPeers) => {}
            None => ctx.send(from, Msg::Unheard { occupant, service }),
            Some(command) => {
                self.apply_here(&command, ctx);
                if request == Request::Register && self.catalog().holds(service, occupant) {
                    self.leases.grant(occupant, now);
                }
            }
        }
    }

    /// A peer got the copy of a renewal and does not know the instance.
    pub(super) fn on_unheard(&mut self, from: NodeId, occupant: Occupant, service: Service, ctx: &mut Context<Msg>) {
        if self.catalog().holds(service, occupant) {
            ctx.send(from, Msg::Copy { occupant, service, wish: Request::Register });
        }
    }

    /// A newcomer asks the next of its peers, and gives up after a few attempts.
    pub(super) fn ask_a_peer(&mut self, ctx: &mut Context<Msg>) {
        let own = ctx.id();
        let others: Vec<NodeId> = self.peers.all.iter().copied().filter(|peer| *peer != own).collect();
        self.peers.attempt = None;
        if others.is_empty() || self.peers.attempts >= ATTEMPTS {
            return;
        }
        self.peers.attempts += 1;
        // An answer to an earlier start's question must not be taken for one to this.
        let query = self.boot << 8 | self.peers.attempts;
        self.peers.attempt = Some((query, ctx.clock()));
        ctx.send(others[query as usize % others.len()], Msg::Sync { query });
        ctx.arm(Timer::Sync, self.config.request_timeout);
    }

    /// A newcomer wants to know everything. Another newcomer has nothing to tell.
    pub(super) fn on_sync(&mut self, from: NodeId, query: u32, ctx: &mut Context<Msg>) {
        if self.peers.is_newcomer() {
            return;
        }
        let now = ctx.clock();
        let aged = |(service, occupant, record): (Service, Occupant, Record)| {
            self.leases.age(occupant, now).map(|age| (service, occupant, record.ready, age))
        };
        let all = self.catalog().records().filter_map(aged).collect();
        ctx.send(from, Msg::Synced { query, all });
    }

    pub(super) fn on_synced(&mut self, query: u32, all: Vec<(Service, Occupant, bool, Span)>, ctx: &mut Context<Msg>) {
        let Some((_, asked)) = self.peers.attempt.take_if(|(attempt, _)| *attempt == query) else { return };
        ctx.disarm(Timer::Sync);
        let now = ctx.clock();
        let lease = self.config.lease;
        for (service, occupant, ready, age) in all {
            let age = match self.planted(Bug::SyncRestartsLeases) {
                true => Span::ZERO,
                false => age + now.since(asked),
            };
            let known = self.catalog().holds(service, occupant);
            // A copy that came meanwhile is newer than this list.
            if known || age >= lease {
                continue;
            }
            ctx.count(SYNCED, 1);
            self.apply_here(&Command::Register { occupant, service }, ctx);
            if !ready {
                self.apply_here(&Command::Check { occupant, service, ready }, ctx);
            }
            if self.catalog().holds(service, occupant) {
                self.leases.grant(occupant, LocalTime::from_nanos(now.as_nanos().saturating_sub(age.as_nanos())));
            }
        }
    }
}
