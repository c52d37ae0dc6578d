//! Reads transactions from the ledgers, and compares them with their operations.

use super::claims::{ATOMIC, FENCING, TRUE};
use super::ledger::Ledger;
use super::records::Records;
use crate::log::protocol::disk::{Change, Phase, Transaction};
use crate::log::protocol::records::{BatchId, Body, Entry};
use crate::log::protocol::set::Set;
use crate::log::protocol::{Epoch, Partition};
use crate::log::{Answer, Op};
use faultlab_check::Findings;
use faultlab_core::actor::OpId;
use faultlab_core::engine::Text;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::text;

/// Producer id and epoch.
type Name = (u32, Epoch);

#[derive(Clone, Default, Hash)]
pub(super) struct Transactions {
    seen: OrderedMap<Name, Seen>,
    names: OrderedMap<OpId, Name>,
    /// The session that has each transactional id, and those that have lost one.
    sessions: OrderedMap<u32, OpId>,
    replaced: OrderedSet<OpId>,
}

#[derive(Clone, Copy, Default, Hash)]
struct Seen {
    op: Option<OpId>,
    /// What the coordinator has decided, and which partitions have a marker.
    commit: Option<bool>,
    marked: Set,
}

impl Transactions {
    /// Whether the transaction of a batch was committed; `None` while it is open.
    pub(super) fn outcome(&self, id: BatchId) -> Option<bool> {
        self.seen.get(&(id.producer, id.epoch))?.commit
    }

    /// The partitions that lack the marker of a commit which another partition has.
    pub(super) fn unmarked(&self, id: u32, state: &Transaction) -> Set {
        let marked = self.seen.get(&(id, state.epoch)).map_or(Set::EMPTY, |seen| seen.marked);
        if state.commit && !marked.is_empty() { state.partitions - marked } else { Set::EMPTY }
    }

    pub(super) fn append(
        &mut self,
        partition: Partition,
        entry: &Entry,
        records: &Records,
        ledgers: &[Ledger],
        findings: &mut Findings,
    ) {
        let name @ (id, epoch) = (entry.batch.id.producer, entry.batch.id.epoch);
        let seen = self.seen.entry(name).or_default();
        let about = |what: Text| text!("transaction {epoch} of id {id} {what}");
        for record in entry.batch.records() {
            self.names.insert(record.op, name);
            if seen.marked.contains(partition) {
                findings.violated(&FENCING, about(text!("has ended in t-{partition}, and then gets {record}")));
            }
            if let Some(other) = seen.op.replace(record.op).filter(|other| *other != record.op) {
                findings.violated(&ATOMIC, about(text!("has records of {other} and of {}", record.op)));
            }
        }
        let Body::Marker { commit } = entry.batch.body else { return };
        seen.marked = seen.marked | Set::of(partition);
        if seen.commit != Some(commit) {
            findings.violated(&ATOMIC, about(text!("has a marker in t-{partition} that differs from its decision")));
        }
        if commit && let Some(objection) = objection(seen.op, records, ledgers) {
            findings.violated(&ATOMIC, about(text!("is committed {objection}")));
        }
    }

    pub(super) fn roll_back(&mut self, partition: Partition, dropped: &[Entry]) {
        for marker in dropped.iter().filter(|entry| entry.batch.records().is_empty()) {
            let seen = self.seen.entry((marker.batch.id.producer, marker.batch.id.epoch)).or_default();
            seen.marked = seen.marked - Set::of(partition);
        }
    }

    pub(super) fn on_write(&mut self, change: &Change, records: &Records, findings: &mut Findings) {
        let Change::Transaction(id, state) = change else { return };
        self.replaced.extend(self.sessions.insert(*id, state.session).filter(|before| *before != state.session));
        if self.replaced.contains(&state.session) {
            findings.violated(&FENCING, text!("the session of {} has lost id {id}, and gets it back", state.session));
        }
        let seen = self.seen.entry((*id, state.epoch)).or_default();
        if state.phase != Phase::Decided || seen.commit.is_some() {
            return;
        }
        seen.commit = Some(state.commit);
        if let Some(op) = seen.op.filter(|op| state.commit && records.operation(*op).producer != state.owner) {
            findings.violated(&FENCING, text!("{op} is committed after another producer has taken id {id} over"));
        }
    }

    pub(super) fn answer(&self, id: OpId, records: &Records, findings: &mut Findings) {
        let seen = self.names.get(&id).map(|name| self.seen[name]).unwrap_or_default();
        let (operation, committed) = (records.operation(id), seen.commit == Some(true));
        let marked = records.of(id).all(|(_, partition, _)| seen.marked.contains(partition));
        let wrong = match (operation.answer, operation.op) {
            (Some(Answer::Committed), _) if !(committed && marked) => {
                "is reported as committed, but lacks a commit marker"
            }
            (Some(Answer::Failed | Answer::Aborted), _) if committed => "is committed, but its producer denies it",
            (Some(Answer::Aborted), Op::Send { .. }) => "is aborted, but is not reported as failed",
            (Some(Answer::Unknown), _) if seen.op.is_none() => "has written nothing, but is not reported as failed",
            (Some(Answer::Written { .. }), _) => "is reported as written without a commit",
            _ => return,
        };
        findings.violated(&TRUE, text!("{id} {wrong}"));
    }
}

/// Why the transaction of this operation must not be committed.
fn objection(id: Option<OpId>, records: &Records, ledgers: &[Ledger]) -> Option<Text> {
    let Some(id) = id else { return Some("without any record".into()) };
    let operation = records.operation(id);
    if matches!(operation.op, Op::Abort { .. }) || operation.answer == Some(Answer::Failed) {
        return Some(text!("with the records of {id}, which was aborted"));
    }
    let (missing, ..) =
        records.of(id).find(|(_, partition, place)| !place.is_committed(&ledgers[*partition as usize]))?;
    Some(text!("without {missing}"))
}
