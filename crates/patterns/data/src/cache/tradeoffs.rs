//! The settings that give up a guarantee, and their cures.

use super::properties::LEAVES;
use super::{Config, OnWrite};
use faultlab_scenario::Tradeoff;

const STALE: &[&str] = &[LEAVES.name];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    // A short TTL removes an old value, however it got into the cache.
    let lives_long = config.ttl + config.jitter > config.max_stale;
    vec![
        Tradeoff::when(lives_long && config.on_write == OnWrite::Update, &["on_write"])
            .gives_up(STALE, "the values of two writers can reach the cache in another order than the database")
            .cure("on_write = \"write-then-delete\""),
        Tradeoff::when(lives_long && !config.leases, &["leases"])
            .gives_up(STALE, "a slow reader can store an old value after the last delete")
            .cure("leases = true; or a `ttl` and `jitter` whose sum is within `max_stale`"),
        Tradeoff::when(lives_long && !config.capture, &["capture"])
            .gives_up(STALE, "nothing makes up for a delete that is lost, missing or too early")
            .cure("capture = true; or a `ttl` and `jitter` whose sum is within `max_stale`"),
        Tradeoff::when(
            !config.replica_lag.is_zero() && config.replica_lag + config.ttl + config.jitter > config.max_stale,
            &["replica_lag"],
        )
        .gives_up(STALE, "after the last delete, a reader can store the old value of a replica")
        .cure("replica_lag = \"0s\"; a `second_delete` that is longer than the lag helps too, unless it is lost"),
        Tradeoff::when(lives_long && config.capture && config.retry > config.max_stale, &["retry", "max_stale"])
            .gives_up(STALE, "change capture reads the log too rarely")
            .cure("a `retry` within `max_stale`"),
    ]
}
