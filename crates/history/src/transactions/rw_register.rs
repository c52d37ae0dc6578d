//! What histories of registers prove.
//!
//! Every value is written once. So it is certain which transaction wrote what a read returned (wr), and that a transaction
//! that read the initial state missed every write. All else depends on the order in which the versions of a register came,
//! which no read shows. It is worked out in [`versions`](super::versions).

use super::anomaly::{Anomaly, Dependency};
use super::history::{History, Key, Op, Status, Txn};
use super::inference::{Edge, Evidence, Inference, PROVED, Writes};
use super::versions::{Access, INITIAL, Registers, Version};

/// A read by a committed transaction of what others wrote.
#[derive(Clone, Copy)]
struct Observation {
    key: Key,
    /// `None` is the beginning.
    value: Option<i64>,
    txn: Txn,
    op: usize,
    /// Whether the transaction writes the key afterwards.
    updates: bool,
}

/// Fills in what the history proves, and returns who read and wrote which version.
pub(super) fn infer(history: &History, writes: &Writes, inference: &mut Inference) -> Registers {
    let mut observations = observe(history, inference);
    observations.sort_by_key(|observation| (observation.key, observation.value));
    for observation in &observations {
        judge_read(history, writes, observation, inference);
    }
    for same in observations.chunk_by(|left, right| (left.key, left.value) == (right.key, right.value)) {
        lost_updates(same, inference);
    }
    registers(history, writes, &observations, inference)
}

/// The reads of what others wrote, of all committed transactions. Contradictions within a transaction are booked.
fn observe(history: &History, inference: &mut Inference) -> Vec<Observation> {
    let mut observations: Vec<Observation> = Vec::new();
    for (txn, transaction) in history.numbered() {
        if transaction.status != Status::Ok {
            continue;
        }
        let first = observations.len();
        for (op, read) in transaction.ops.iter().enumerate() {
            let Some(value) = read.action.value() else { continue };
            let key = read.key;
            let same = |other: &&Op| other.key == key;
            let mut book = |anomaly| {
                inference.found(Evidence { anomaly, key, value, txns: vec![txn], op });
            };
            let own = transaction.ops[..op].iter().rev().filter(same).find_map(|other| other.action.written());
            let mut later = transaction.ops[op + 1..].iter().filter(same).filter_map(|other| other.action.written());
            if value.is_some() && later.clone().any(|later| Some(later) == value) {
                book(Anomaly::FutureRead);
                continue;
            }
            let earlier = observations[first..].iter().rev().find(|earlier| earlier.key == key);
            if own.is_some() && own == value {
                continue;
            }
            if own.is_some() || earlier.is_some_and(|earlier| earlier.value != value) {
                book(Anomaly::Internal);
            }
            // A read of an own value that is not the last one written shows nothing of the others.
            let of_own =
                |value: i64| transaction.ops[..op].iter().filter(same).any(|op| op.action.written() == Some(value));
            if own.is_none() || value.is_some_and(|value| !of_own(value)) {
                observations.push(Observation {
                    key,
                    value,
                    txn,
                    op,
                    updates: own.is_none() && later.next().is_some(),
                });
            }
        }
    }
    observations
}

/// wr, G1a, G1b, garbage.
fn judge_read(history: &History, writes: &Writes, read: &Observation, inference: &mut Inference) {
    let Observation { key, value: Some(value), txn, op, .. } = *read else { return };
    let book = |anomaly, other: Option<Txn>, inference: &mut Inference| {
        let txns = std::iter::once(txn).chain(other).collect();
        inference.found(Evidence { anomaly, key, value: Some(value), txns, op });
    };
    let Some(write) = writes.find(key, value) else {
        book(Anomaly::GarbageRead, None, inference);
        return;
    };
    inference.saw(history, write.txn);
    if history.transaction(write.txn).status == Status::Failed {
        book(Anomaly::AbortedRead, Some(write.txn), inference);
        return;
    }
    if !write.last && write.txn != txn {
        book(Anomaly::IntermediateRead, Some(write.txn), inference);
    }
    inference.edge(Edge { from: write.txn, to: txn, why: Dependency::Wr, key, before: 0, value, order: PROVED });
}

/// Transactions that read the same version and then replaced it.
fn lost_updates(same: &[Observation], inference: &mut Inference) {
    let mut updates: Vec<&Observation> = same.iter().filter(|read| read.updates).collect();
    updates.sort_by_key(|read| (read.txn, read.op));
    updates.dedup_by_key(|read| read.txn);
    if updates.len() > 1 {
        let Observation { key, value, op, .. } = *updates[0];
        let txns = updates.iter().map(|read| read.txn).collect();
        inference.found(Evidence { anomaly: Anomaly::LostUpdate, key, value, txns, op });
    }
}

/// The versions of all transactions that took effect, and who read them.
fn registers(history: &History, writes: &Writes, reads: &[Observation], inference: &Inference) -> Registers {
    let (mut versions, mut accesses) = (Vec::new(), Vec::new());
    for key in (0..history.keys.len() as u32).map(Key) {
        let first = versions.len();
        let seen = writes.of(key).iter().filter(|write| write.last && inference.is_present(write.txn));
        versions.extend(seen.map(|write| Version { key, txn: write.txn, value: write.value }));
        versions[first..].sort_unstable_by_key(|version| version.txn);
    }
    let of_writer =
        |key, txn| versions.binary_search_by_key(&(key, txn), |version: &Version| (version.key, version.txn));
    for (at, version) in (0..).zip(&versions) {
        accesses.push(Access { txn: version.txn, writes: true, key: version.key, version: at });
    }
    for Observation { key, value, txn, .. } in reads.iter().copied() {
        let version = match value {
            None => Some(INITIAL),
            // A read in the middle of a transaction is older than what that transaction wrote at last.
            Some(value) => writes.find(key, value).and_then(|write| of_writer(key, write.txn).ok()).map(|at| at as u32),
        };
        accesses.extend(version.map(|version| Access { txn, writes: false, key, version }));
    }
    Registers::new(history, versions, accesses)
}
