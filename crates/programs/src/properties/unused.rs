//! Settings that have had no effect. Otherwise a run that passes would seem to have tested them.

use crate::node::Session;
use crate::settings::{Load, Timing};
use crate::workload::Kind;

pub(super) fn settings(session: &Session) -> Vec<String> {
    let of_files = files(session)
        .into_iter()
        .map(|name| format!("no program opened the file `{name}` of [config.files], so its text had no effect"));
    let of_workload =
        workload(&session.plan.load).map(|key| format!("`{key}` in [workload] has no effect on this kind of workload"));
    of_files.chain(of_workload).collect()
}

fn files(session: &Session) -> Vec<&String> {
    let config = &session.plan.config;
    // The tape has nothing of a setup, and tapes of version 1 have no opened files.
    let has_setup = config.services.values().any(|service| service.setup.is_some());
    if config.time != Timing::Simulated || has_setup || session.tape.rules().is_version_1 || session.stopped().is_some()
    {
        return Vec::new();
    }
    config.files.keys().filter(|name| !session.tape.has_opened(name)).collect()
}

fn workload(load: &Load) -> impl Iterator<Item = &'static str> {
    let usual = Load::default();
    let (has_transactions, has_keys) = (load.kind.has_transactions(), load.kind.has_keys());
    let settings = [
        ("keys", load.keys != usual.keys, has_keys),
        ("key_distribution", load.key_distribution != usual.key_distribution, has_keys),
        ("max_writes_per_key", load.max_writes_per_key != usual.max_writes_per_key, has_keys),
        ("isolation", load.isolation != usual.isolation, has_transactions),
        ("old_reads", load.old_reads != usual.old_reads, has_transactions),
        ("max_txn_length", load.max_txn_length != usual.max_txn_length, has_transactions),
        ("resume", load.resume, load.kind == Kind::Kafka),
        ("lease", load.lease.is_some(), load.kind == Kind::Lock),
    ];
    settings.into_iter().filter(|(_, is_set, is_used)| *is_set && !is_used).map(|(key, ..)| key)
}
