//! Transactions: the coordinator stores its decision, and then appends a marker to each partition.
//!
//! Every transaction has an epoch of its own (KIP-890), so a late request cannot affect the next one. With transaction version 1 the
//! coordinator does not see this number when it is asked to end a transaction.
//!
//! A producer that takes a transactional id over aborts what its predecessor has left open. The markers then fence the predecessor at
//! the brokers.

use crate::log::protocol::disk::{Change, Phase, Transaction};
use crate::log::protocol::metadata::{Metadata, Routes};
use crate::log::protocol::records::{Batch, BatchId};
use crate::log::protocol::set::Set;
use crate::log::protocol::{Epoch, Error, Msg, Offset, Partition, Step, Timer};
use crate::log::{ABORTS, Bug, COMMITS, Config};
use faultlab_core::actor::{Context, OpId};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Transactions {
    config: Arc<Config>,
    pub(super) routes: Routes,
    /// For each id, the partitions that have not acknowledged the marker of its decision.
    unmarked: OrderedMap<u32, Set>,
}

fn stored(id: u32, ctx: &Context<Msg>) -> Transaction {
    ctx.disk().transactions.get(&id).copied().unwrap_or_default()
}

/// Tells the owner where its transaction stands. It hears of a decision only when all markers are written.
fn report(state: Transaction, ctx: &mut Context<Msg>) {
    let Transaction { owner, session, epoch, phase, commit, .. } = state;
    if phase != Phase::Decided {
        ctx.send(owner, Msg::Status { session, epoch, open: phase == Phase::Open, committed: commit });
    }
}

impl Transactions {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self { config: config.clone(), routes: Routes::new(config), unmarked: OrderedMap::new() }
    }

    pub(super) fn recover(&mut self, ctx: &mut Context<Msg>) {
        for (id, state) in ctx.disk().transactions.clone() {
            self.pursue(id, state, ctx);
        }
    }

    pub(super) fn on_step(&mut self, producer: NodeId, session: OpId, step: Step, ctx: &mut Context<Msg>) {
        let id = self.config.producer_id(producer);
        let state = stored(id, ctx);
        match (step, state.phase) {
            // Only a newer session takes the id over. A late copy would fence its own successor.
            (Step::Init, _) if ctx.disk().sessions.get(&producer) < Some(&session) => {
                self.take_over(id, Transaction { owner: producer, session, ..state }, ctx)
            }
            _ if state.session != session => ctx.send(producer, Msg::Fenced { session }),
            (Step::Begin { epoch, partitions }, Phase::Empty) if epoch == state.epoch => {
                self.store(id, Transaction { phase: Phase::Open, partitions, ..state }, ctx)
            }
            (Step::End { epoch, commit }, Phase::Open) if self.seems_current(id, epoch, state, ctx) => {
                self.decide(id, state, commit, ctx)
            }
            _ => report(state, ctx),
        }
    }

    /// Whether a request to end transaction `epoch` looks like one for the open transaction.
    fn seems_current(&self, id: u32, epoch: Epoch, open: Transaction, ctx: &Context<Msg>) -> bool {
        if self.config.transaction_version >= 2 {
            return epoch == open.epoch;
        }
        // Before Kafka 4 only a new session or a timeout raises the producer's epoch. All transactions in between look alike.
        let first = ctx.disk().fences.get(&id).copied().unwrap_or(0);
        (first..=open.epoch).contains(&epoch)
    }

    fn take_over(&mut self, id: u32, state: Transaction, ctx: &mut Context<Msg>) {
        if state.phase == Phase::Open && !self.config.has(Bug::InheritsTransaction) {
            self.decide(id, state, false, ctx);
        } else {
            self.store(id, state, ctx);
        }
    }

    fn decide(&mut self, id: u32, state: Transaction, commit: bool, ctx: &mut Context<Msg>) {
        ctx.count(if commit { COMMITS } else { ABORTS }, 1);
        self.store(id, Transaction { phase: Phase::Decided, commit, ..state }, ctx);
    }

    fn store(&mut self, id: u32, state: Transaction, ctx: &mut Context<Msg>) {
        ctx.write(Change::Transaction(id, state));
        report(state, ctx);
        self.pursue(id, state, ctx);
    }

    /// Begins what leads out of a phase.
    fn pursue(&mut self, id: u32, state: Transaction, ctx: &mut Context<Msg>) {
        match state.phase {
            Phase::Empty => {}
            Phase::Open => ctx.arm(Timer::Transaction(id), self.config.transaction_timeout),
            Phase::Decided => {
                self.unmarked.insert(id, state.partitions);
                self.mark(id, state.partitions, ctx);
                ctx.arm(Timer::Transaction(id), self.config.request_timeout);
            }
        }
    }

    fn mark(&self, id: u32, partitions: Set, ctx: &mut Context<Msg>) {
        let state = stored(id, ctx);
        for partition in partitions.iter() {
            let batch = Batch::marker(id, state.epoch, state.commit);
            self.routes.send(partition, Msg::Produce { partition, batch, oldest: true }, ctx);
        }
    }

    pub(super) fn on_marked(
        &mut self,
        partition: Partition,
        marker: BatchId,
        result: Result<Offset, Error>,
        ctx: &mut Context<Msg>,
    ) {
        let id = marker.producer;
        let state = stored(marker.producer, ctx);
        let Some(unmarked) = self.unmarked.get_mut(&id).filter(|_| marker.epoch == state.epoch) else { return };
        if result.is_err() {
            return ctx.arm(Timer::Transaction(id), self.config.retry_backoff);
        }
        *unmarked = *unmarked - Set::of(partition);
        if unmarked.is_empty() {
            self.store(id, Transaction { phase: Phase::Empty, epoch: state.epoch + 1, ..state }, ctx);
        }
    }

    pub(super) fn on_metadata(&mut self, metadata: Arc<Metadata>, ctx: &mut Context<Msg>) {
        let moved = self.routes.learn(metadata);
        for (id, unmarked) in &self.unmarked {
            self.mark(*id, *unmarked & moved, ctx);
        }
    }

    pub(super) fn on_timeout(&mut self, id: u32, ctx: &mut Context<Msg>) {
        let state = stored(id, ctx);
        match state.phase {
            Phase::Empty => {}
            Phase::Open => {
                if self.config.transaction_version < 2 {
                    ctx.write(Change::Fence(id, state.epoch + 1));
                }
                self.decide(id, state, false, ctx);
            }
            Phase::Decided => {
                self.routes.refresh(ctx);
                self.pursue(id, Transaction { partitions: self.unmarked[&id], ..state }, ctx);
            }
        }
    }
}
