//! What acknowledgements and rebalances cost, by formula and measured on the real nodes.

mod acks;
mod durability;
mod rebalance;

use super::protocol::Msg;
use super::{Answer, Config, Load, Log};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::Model;

pub(super) const ALL: &[Model] =
    &[acks::LOSS, acks::LATENCY, durability::DURABILITY, rebalance::REBALANCE, rebalance::DETECTION];

/// One producer, messages that always take the same time, and disks that take none.
fn setup(config: &Config, latency: Span, seed: u64) -> Setup<Msg> {
    let mut setup =
        Setup::new(Log::cluster(config, &Load { clients: 1, ..Load::default() }), seed, Span::from_secs(86_400));
    setup.network.latency = Distribution::Constant(latency);
    setup.sync = Distribution::Constant(Span::ZERO);
    setup
}

fn one_partition() -> Config {
    Config { partitions: 1, consumers: 0, ..Config::default() }
}

/// Runs up to a moment, and returns the operations that were acknowledged meanwhile, with their latencies.
fn acknowledged(world: &mut World<Msg>, until: Time) -> Vec<(OpId, Span)> {
    let mut written = Vec::new();
    while world.now() < until && world.step().is_some() {
        for event in world.history() {
            if let HistoryEvent::Return { id, ret: Some(Answer::Written { .. }), invoked, time, .. } = event {
                written.push((*id, time.since(*invoked)));
            }
        }
    }
    written
}

/// How many of these operations the leader of the first partition lacks; `None` if it has no leader.
fn lost(world: &World<Msg>, config: &Config, written: &[(OpId, Span)]) -> Option<u64> {
    let leader = world.confirmed(config.controller()).metadata.as_ref()?.partitions[0].leader?;
    let records = world.confirmed(leader).log(0).entries.iter().flat_map(|entry| entry.batch.records());
    let kept: OrderedSet<OpId> = records.map(|record| record.op).collect();
    Some(written.iter().filter(|(op, _)| !kept.contains(op)).count() as u64)
}
