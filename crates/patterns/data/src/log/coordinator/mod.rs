//! The coordinator of transactions and of the consumer group.
//!
//! In Kafka both are brokers that keep their state in internal topics. Here one node with a disk stands for them.

mod assignor;
mod group;
mod transactions;

use super::Config;
use super::protocol::disk::Disk;
use super::protocol::metadata::Routes;
use super::protocol::{Msg, Timer};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use group::Group;
use std::sync::Arc;
use transactions::Transactions;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Coordinator {
    transactions: Transactions,
    group: Group,
}

impl Coordinator {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self { transactions: Transactions::new(config), group: Group::new(config) }
    }

    pub(super) fn routes(&self) -> &Routes {
        &self.transactions.routes
    }

    pub(super) fn rebalances(&self) -> bool {
        !self.group.next.is_empty()
    }
}

impl Actor<Msg> for Coordinator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.transactions.recover(ctx);
        self.group.recover(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Transact { session, step } => self.transactions.on_step(from, session, step, ctx),
            Msg::Produced { partition, batch, result } => self.transactions.on_marked(partition, batch, result, ctx),
            Msg::Metadata(metadata) => self.transactions.on_metadata(metadata, ctx),
            Msg::Join { ticket, generation, offsets } => self.group.on_join(from, ticket, generation, &offsets, ctx),
            Msg::Commit { generation, offsets } => self.group.on_heartbeat(from, generation, &offsets, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Transaction(id) => self.transactions.on_timeout(id, ctx),
            Timer::Session(consumer) => self.group.on_expiry(consumer, ctx),
            Timer::Rebalance => self.group.complete(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "coordinator"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let ids = disk.transactions.iter().map(|(id, state)| Line::new(format!("id {id}"), state.to_string()));
        self.group.show(disk).into_iter().chain(ids).collect()
    }
}
