//! A run in plain words.
//!
//! | file | what it tells |
//! |---|---|
//! | `brokers` | who leads each partition, who is in sync, and how far the replicas are |
//! | `records` | which acknowledged records are lost, and which are written twice |
//! | `group` | which consumer reads which partition, and from where |
//! | `transactions` | why a transaction ends |

mod brokers;
mod group;
mod records;
mod transactions;

use super::Config;
use super::protocol::Msg;
use faultlab_core::sim::World;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::Step;

pub(super) struct Topic {
    config: Config,
    brokers: brokers::Brokers,
    records: records::Records,
    group: group::Group,
    transactions: transactions::Transactions,
}

impl Topic {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            brokers: brokers::Brokers::new(config),
            records: records::Records::default(),
            group: group::Group::default(),
            transactions: transactions::Transactions::default(),
        }
    }
}

impl Narrator<Msg> for Topic {
    const TABLES: &[&str] = &[brokers::TITLE, group::TITLE, records::TITLE];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        self.brokers.step(&self.config, world, step);
        self.records.step(&self.config, world, step);
        self.group.step(&self.config, world, step);
        if self.config.transactions {
            self.transactions.step(&self.config, &self.records, world, step);
        }
    }
}
