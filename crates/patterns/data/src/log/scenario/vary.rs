//! The settings that sweeps draw: small batches, short timeouts, and every kind of producer and consumer.
//!
//! Settings that give up durability are not drawn, because a record that is lost under them shows no bug.

use crate::log::{Acks, Config, Isolation, Load, Rebalance};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_scenario::{Class, Pace};

/// A profile stands for written settings, so it stays as it is.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    if class < Class::Swarm || config.profile.is_some() {
        return;
    }
    timeouts(config, rng);
    config.brokers = rng.one_of(&[2, 3, 3, 3, 4]);
    config.partitions = rng.one_of(&[1, 1, 2, 3]);
    config.min_insync_replicas = rng.one_of(&[1, 2]);
    config.eligible_leaders = rng.one_of(&[true, false]);
    config.fetch_size = rng.one_of(&[1, 2, 100, 100]);
    config.batch_size = rng.one_of(&[1, 3, 160]);
    config.max_in_flight = rng.one_of(&[1, 2, 5, 5]);
    config.buffer = rng.one_of(&[8, 10_000]);
    config.consumers = rng.one_of(&[0, 1, 2, 3]);
    config.isolation = rng.one_of(&[Isolation::ReadCommitted, Isolation::ReadCommitted, Isolation::ReadUncommitted]);
    config.rebalance = rng.one_of(&[Rebalance::Eager, Rebalance::Cooperative]);
    if config.acks == Acks::All && config.idempotence.is_none() && !config.transactions {
        match rng.below(10) {
            0 => config.idempotence = Some(false),
            1..=3 => config.transactions = true,
            4 => (config.transactions, config.transactional_ids) = (true, Some(1)),
            _ => {}
        }
    }
}

fn timeouts(config: &mut Config, rng: &mut Stream) {
    let mut length = |choices: &[u64]| Span::from_millis(rng.one_of(choices));
    config.session_timeout = config.heartbeat + length(&[70, 250]);
    config.replica_lag = config.fetch_wait + length(&[70, 250]);
    config.group_session_timeout = config.group_heartbeat + length(&[70, 250]);
    config.request_timeout = length(&[80, 200]);
    config.delivery_timeout = length(&[400, 2_000]);
    config.transaction_timeout = length(&[200, 600]);
    config.linger = length(&[0, 0, 0, 20]);
}

pub(super) fn load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    load.vary(class, rng);
    load.records = rng.one_of(&[1, 1, 2, 4]).min(config.batch_size * config.partitions);
    if config.transactions {
        load.aborts = Share::from_ppm(200_000);
    }
    // Only an open loop has several batches of a producer in flight.
    if rng.below(2) == 0 {
        let rate = Rate::per_second(if config.transactions { 5 } else { 20 });
        load.pace = Pace { think: None, rate: Some(rate), arrivals: None };
    }
}
