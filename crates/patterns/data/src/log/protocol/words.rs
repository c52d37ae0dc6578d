//! Messages, writes and states as traces and failure cards show them.

use super::disk::{Change, Generation, Member, Phase, Transaction};
use super::metadata::{Leadership, Metadata};
use super::records::{Batch, BatchId, Body, Entry, Position, Record};
use super::set::Set;
use super::{Delivery, Error, Fetched, Msg, Offsets, Step};
use std::fmt::{Debug, Display, Formatter, Result};

/// Explains the abbreviations to the reader of a failure.
pub(crate) const NOTATION: &str = "`t-0` is partition 0 of the topic, and the ISR are its in-sync replicas. `k3=op7` is the record with key 3 \
    that operation 7 wrote. `5@e2` is offset 5 in leader epoch 2. `batch 1.4.0` has producer id 1, producer epoch 4 and sequence number 0.";

fn list(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(", "))
}

pub(crate) fn brokers(set: Set) -> String {
    list(set.iter().map(|broker| format!("b{}", broker + 1)))
}

pub(crate) fn partitions(set: Set) -> String {
    list(set.iter().map(|partition| format!("t-{partition}")))
}

pub(crate) fn positions(offsets: &Offsets) -> String {
    list(offsets.iter().map(|(partition, offset)| format!("t-{partition} at {offset}")))
}

/// The last few of many items.
pub(crate) fn tail(items: &[impl Display]) -> String {
    let hidden = items.len().saturating_sub(3);
    let before = (hidden > 0).then(|| format!("{hidden} more"));
    list(before.into_iter().chain(items[hidden..].iter().map(ToString::to_string)))
}

pub(crate) fn decision(commit: bool) -> &'static str {
    if commit { "commit" } else { "abort" }
}

impl Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Heartbeat(incarnation) => write!(f, "heartbeat of start {}", incarnation.starts),
            Self::AlterIsr { partition, version, isr } => {
                write!(f, "change the ISR of t-{partition} from version {version} to {}", brokers(*isr))
            }
            Self::Describe(version) => write!(f, "get metadata after version {version}"),
            Self::Metadata(metadata) => write!(f, "{metadata}"),
            Self::Produce { partition, batch, .. } => write!(f, "produce to t-{partition}: {} {batch}", batch.id),
            Self::Produced { partition, batch, result: Ok(offset) } => {
                write!(f, "{batch} is at offset {offset} of t-{partition}")
            }
            Self::Produced { partition, batch, result: Err(error) } => write!(f, "{batch} for t-{partition}: {error}"),
            Self::Fetch { partition, epoch, from } => write!(f, "fetch t-{partition} in epoch {epoch} from {from}"),
            Self::Fetched { partition, result, .. } => write!(f, "t-{partition} {result}"),
            Self::Transact { step, .. } => write!(f, "{step}"),
            Self::Status { epoch, open: true, .. } => write!(f, "transaction {epoch} is open"),
            Self::Status { epoch, committed: true, .. } => write!(f, "committed; the next transaction is {epoch}"),
            Self::Status { epoch, .. } => write!(f, "nothing committed; the next transaction is {epoch}"),
            Self::Fenced { session } => write!(f, "the session of {session} is fenced"),
            Self::Poll { partition, from } => write!(f, "poll t-{partition} from {from}"),
            Self::Records(Delivery { partition, from, next, entries }) => {
                write!(f, "offsets {from}..{next} of t-{partition}: {}", tail(entries))
            }
            Self::Join { generation, offsets, .. } => {
                write!(f, "join after generation {generation}, commit {}", positions(offsets))
            }
            Self::Assign { generation, offsets, .. } => {
                write!(f, "generation {generation} assigns {}", positions(offsets))
            }
            Self::Commit { generation, offsets } => {
                write!(f, "heartbeat in generation {generation}, commit {}", positions(offsets))
            }
            Self::Rejoin { generation, expelled: true } => write!(f, "expelled after generation {generation}"),
            Self::Rejoin { generation, .. } => write!(f, "generation {generation} is ending, join again"),
        }
    }
}

impl Debug for Change {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Start(_) => f.write_str("start"),
            Self::Append { partition, entry, .. } => write!(f, "append to t-{partition}: {entry}"),
            Self::Truncate(partition, offset) => write!(f, "truncate t-{partition} to offset {offset}"),
            Self::Flush => f.write_str("flush"),
            Self::Metadata(metadata) => write!(f, "{metadata}"),
            Self::Transaction(id, transaction) => write!(f, "id {id}: {transaction}"),
            Self::Generation(generation) => write!(f, "{generation}"),
            Self::Fence(id, epoch) => write!(f, "id {id} ignores requests from before transaction {epoch}"),
            Self::Commit(partition, offset) => write!(f, "commit offset {offset} of t-{partition}"),
        }
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            Self::NotLeader => "not the leader",
            Self::NotEnoughReplicas => "not enough in-sync replicas",
            Self::OutOfOrder => "an earlier batch is missing",
            Self::Stale => "stale epoch or sequence number",
        })
    }
}

impl Display for Fetched {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Entries(entries, watermark) => {
                write!(f, "continues with {}, high watermark {watermark}", tail(entries))
            }
            Self::Diverged(Position { offset, epoch }) => write!(f, "has diverged: epoch {epoch} ends at {offset}"),
        }
    }
}

impl Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match *self {
            Self::Init => f.write_str("take the transactional id"),
            Self::Begin { epoch, partitions: set } => write!(f, "begin transaction {epoch} in {}", partitions(set)),
            Self::End { epoch, commit } => write!(f, "{} transaction {epoch}", decision(commit)),
        }
    }
}

impl Display for Record {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "k{}={}", self.key, self.op)
    }
}

impl Display for BatchId {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self.sequence {
            u32::MAX => write!(f, "marker {}.{}", self.producer, self.epoch),
            sequence => write!(f, "batch {}.{}.{sequence}", self.producer, self.epoch),
        }
    }
}

impl Display for Batch {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match &self.body {
            Body::Records(records) => f.write_str(&tail(records)),
            Body::Marker { commit } => f.write_str(decision(*commit)),
        }
    }
}

impl Display for Entry {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}@e{} {}", self.offset, self.epoch, self.batch)
    }
}

impl Display for Position {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}@e{}", self.offset, self.epoch)
    }
}

impl Display for Leadership {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let leader = self.leader.map_or("no leader".into(), |leader| format!("leader b{}", leader.0 + 1));
        write!(f, "{leader} in epoch {}, ISR {}", self.epoch, brokers(self.isr))?;
        if self.eligible.is_empty() { Ok(()) } else { write!(f, ", eligible {}", brokers(self.eligible)) }
    }
}

impl Display for Metadata {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "metadata {}", self.version)?;
        self.partitions.iter().enumerate().try_for_each(|(partition, state)| write!(f, "; t-{partition}: {state}"))
    }
}

impl Display for Transaction {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "owner {}, transaction {} ", self.owner, self.epoch)?;
        match self.phase {
            Phase::Empty => f.write_str("has not begun"),
            Phase::Open => write!(f, "is open in {}", partitions(self.partitions)),
            Phase::Decided => write!(f, "will {} in {}", decision(self.commit), partitions(self.partitions)),
        }
    }
}

impl Display for Generation {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let member = |member: &Member| format!("{} reads {}", member.node, partitions(member.assigned));
        write!(f, "generation {} {}", self.number, list(self.members.iter().map(member)))
    }
}
