//! Settings and operations that cannot work, with cause and cure.

use crate::log::protocol::set::Set;
use crate::log::{Acks, Config, Load, Op};
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{MAX_CLIENTS, SettingProblem};

pub(super) fn of(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let ranges: Vec<_> =
        counts(config).chain(lengths(config)).chain(load.problems()).chain(load.pace.problem()).collect();
    if !ranges.is_empty() {
        return ranges;
    }
    timeouts(config).chain(conflicts(config)).chain(of_load(config, load)).collect()
}

fn counts(config: &Config) -> impl Iterator<Item = SettingProblem> {
    let counts = [
        ("brokers", config.brokers, 1, Set::CAPACITY),
        ("partitions", config.partitions, 1, Set::CAPACITY),
        ("replication_factor", config.replication_factor.unwrap_or(1), 1, Set::CAPACITY),
        ("min_insync_replicas", config.min_insync_replicas, 1, Set::CAPACITY),
        ("fetch_size", config.fetch_size, 1, 10_000),
        ("batch_size", config.batch_size, 1, 10_000),
        ("max_in_flight", config.max_in_flight, 1, 1_000),
        ("buffer", config.buffer, 1, 1_000_000),
        ("transactional_ids", config.transactional_ids.unwrap_or(1), 1, MAX_CLIENTS),
        ("transaction_version", config.transaction_version, 1, 2),
        ("consumers", config.consumers, 0, 100),
    ];
    counts.into_iter().filter_map(|(name, value, least, most)| {
        faultlab_scenario::kit::problem(["config", name], &value, &[], &[least], &[most])
    })
}

fn lengths(config: &Config) -> impl Iterator<Item = SettingProblem> {
    let (tick, day) = (Span::from_millis(1), Span::from_secs(86_400));
    let lengths = [
        ("flush_every", config.flush_every, if config.syncs() { Span::ZERO } else { tick }),
        ("heartbeat", config.heartbeat, tick),
        ("session_timeout", config.session_timeout, tick),
        ("replica_lag", config.replica_lag, tick),
        ("fetch_wait", config.fetch_wait, tick),
        ("linger", config.linger, Span::ZERO),
        ("request_timeout", config.request_timeout, tick),
        ("retry_backoff", config.retry_backoff, tick),
        ("delivery_timeout", config.delivery_timeout, tick),
        ("transaction_timeout", config.transaction_timeout, tick),
        ("revoke_time", config.revoke_time.max, Span::ZERO),
        ("group_heartbeat", config.group_heartbeat, tick),
        ("group_session_timeout", config.group_session_timeout, tick),
        ("rebalance_timeout", config.rebalance_timeout, tick),
    ];
    lengths.into_iter().filter_map(move |(name, value, least)| {
        faultlab_scenario::kit::problem(["config", name], &value, &[], &[least], &[day])
    })
}

/// Timeouts that end before what they wait for.
fn timeouts(config: &Config) -> impl Iterator<Item = SettingProblem> {
    let pairs = [
        ("session_timeout", config.session_timeout, "heartbeat", config.heartbeat),
        ("replica_lag", config.replica_lag, "fetch_wait", config.fetch_wait),
        ("delivery_timeout", config.delivery_timeout, "linger", config.linger),
        ("group_session_timeout", config.group_session_timeout, "group_heartbeat", config.group_heartbeat),
        ("rebalance_timeout", config.rebalance_timeout, "group_heartbeat", config.group_heartbeat),
    ];
    pairs.into_iter().filter(|(_, timeout, _, period)| timeout <= period).map(|(name, timeout, other, period)| {
        let message =
            format!("`{name}` is {timeout} and `{other}` is {period}, so the time runs out although nothing is wrong");
        SettingProblem::config(name, message, format!("make `{name}` several times as long as `{other}`"))
    })
}

fn conflicts(config: &Config) -> impl Iterator<Item = SettingProblem> {
    let idempotent = config.is_idempotent();
    let conflicts = [
        (
            config.copies() > config.brokers,
            "replication_factor",
            "there are more replicas than brokers",
            "add `brokers`, or lower `replication_factor`",
        ),
        (
            idempotent && config.acks != Acks::All,
            "idempotence",
            "an idempotent producer must wait for all in-sync replicas",
            "write acks = \"all\", or leave `idempotence` out",
        ),
        (
            idempotent && config.max_in_flight > Config::REMEMBERED_BATCHES,
            "max_in_flight",
            "a leader remembers only 5 batches of an idempotent producer",
            "choose at most 5, or write idempotence = false",
        ),
        (
            config.transactions && !idempotent,
            "transactions",
            "transactions need idempotent producers",
            "write acks = \"all\" and idempotence = true",
        ),
        (
            config.transactional_ids.is_some() && !config.transactions,
            "transactional_ids",
            "`transactional_ids` does nothing without transactions",
            "write transactions = true",
        ),
    ];
    conflicts
        .into_iter()
        .filter(|(wrong, ..)| *wrong)
        .map(|(_, name, cause, cure)| SettingProblem::config(name, cause, cure))
}

fn of_load(config: &Config, load: &Load) -> Option<SettingProblem> {
    if load.aborts != Share::NEVER && !config.transactions {
        return Some(SettingProblem::workload(
            "aborts",
            "only transactions can be aborted",
            "write transactions = true in [config]",
        ));
    }
    if config.acks == Acks::None && load.pace.think.is_some_and(|think| think.max.is_zero()) {
        let cause = "a producer that waits neither for acknowledgements nor between operations lets no time pass";
        return Some(SettingProblem::workload("pace", cause, "write a time to think, or a `rate`"));
    }
    let cause = of_op(config, Op::Send { key: 0, records: load.records }).err()?;
    Some(SettingProblem::workload("records", cause, "lower `records`, or raise `batch_size` in [config]"))
}

pub(super) fn of_op(config: &Config, op: Op) -> Result<(), String> {
    let most = config.batch_size.saturating_mul(config.partitions);
    let (Op::Send { key, records } | Op::Abort { key, records }) = op;
    if matches!(op, Op::Abort { .. }) && !config.transactions {
        Err("only transactions can be aborted: write transactions = true in [config]".into())
    } else if !(1..=most).contains(&records) {
        Err(format!("an operation has 1 to {most} records, which is one batch for each partition"))
    } else if key.checked_add(records).is_none() {
        Err(format!("keys must be below {}", u32::MAX))
    } else {
        Ok(())
    }
}
