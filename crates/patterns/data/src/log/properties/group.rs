//! Compares what consumers own and process with the generations of the group and with the ledgers.
//!
//! A consumer that was expelled reads on until it learns of it. No protocol can prevent that, so such a zombie may repeat records.

use super::claims::{BALANCED, EXCLUSIVE, HANDOVER, READ};
use super::is_in_touch;
use super::ledger::Ledger;
use super::transactions::Transactions;
use crate::log::consumer::Consumer;
use crate::log::protocol::disk::{Change, Generation, Member};
use crate::log::protocol::metadata::Metadata;
use crate::log::protocol::records::Entry;
use crate::log::protocol::set::Set;
use crate::log::protocol::{Delivery, Msg, Offset, Partition, words};
use crate::log::{Config, Isolation, Rebalance};
use faultlab_check::{Findings, Remark};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use std::sync::Arc;

#[derive(Clone, Hash)]
pub(super) struct Group {
    config: Arc<Config>,
    generation: Generation,
    readers: Vec<Reader>,
    partitions: Vec<Progress>,
    repeated: u64,
    skipped: u64,
}

/// What is known of a consumer.
#[derive(Clone, Default, Hash)]
struct Reader {
    tenure: Tenure,
    owned: Set,
    deliveries: u64,
    /// The latest generation without it.
    absent: u32,
    /// How far it has ever read each partition.
    reached: Vec<Offset>,
}

/// A consumer in one incarnation and generation.
#[derive(Clone, Copy, Default, Hash)]
struct Tenure {
    node: NodeId,
    incarnation: u32,
    generation: u32,
}

/// How far the group is in a partition.
#[derive(Clone, Copy, Default, Hash)]
struct Progress {
    processed: Offset,
    by: Tenure,
    committed: Offset,
    was_truncated: bool,
}

impl Group {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        let partitions = vec![Progress::default(); config.partitions as usize];
        let reader = Reader { reached: vec![0; partitions.len()], ..Reader::default() };
        let readers = vec![reader; config.consumers as usize];
        Self { config: config.clone(), generation: Generation::default(), readers, partitions, repeated: 0, skipped: 0 }
    }

    fn place(&self, consumer: NodeId) -> usize {
        consumer.index() - self.config.consumer(0).index()
    }

    /// Whether the consumer has neither crashed nor been expelled since.
    fn lasts(&self, world: &World<Msg>, Tenure { node, incarnation, generation }: Tenure) -> bool {
        world.is_up(node)
            && world.incarnation(node) == incarnation
            && self.readers[self.place(node)].absent <= generation
    }

    pub(super) fn on_write(&mut self, change: &Change, findings: &mut Findings) {
        match change {
            Change::Commit(partition, offset) => self.on_commit(*partition, *offset, findings),
            Change::Generation(generation) => {
                for (place, reader) in (0..).zip(&mut self.readers) {
                    if generation.members.iter().all(|member| member.node != self.config.consumer(place)) {
                        reader.absent = generation.number;
                    }
                }
                if let Some(flaw) = flaw(self.config.partitions, &generation.members) {
                    findings.violated(&BALANCED, text!("{generation} {flaw}"));
                }
                self.generation = generation.clone();
            }
            _ => {}
        }
    }

    fn on_commit(&mut self, partition: Partition, offset: Offset, findings: &mut Findings) {
        let mut owners =
            self.generation.members.iter().filter(|member| (member.assigned | member.owned).contains(partition));
        if !owners.any(|owner| self.readers[self.place(owner.node)].reached[partition as usize] >= offset) {
            findings.violated(
                &EXCLUSIVE,
                text!("offset {offset} of t-{partition} is committed, but its owner has not read so far"),
            );
        }
        let before = std::mem::replace(&mut self.partitions[partition as usize].committed, offset);
        if offset < before {
            findings.violated(
                &HANDOVER,
                text!("the committed offset of t-{partition} goes back from {before} to {offset}"),
            );
        }
    }

    pub(super) fn on_consumer(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        ledgers: &[Ledger],
        transactions: &Transactions,
        findings: &mut Findings,
    ) {
        let Some(consumer) = world.actor::<Consumer>(node) else { return };
        let (place, tenure) =
            (self.place(node), Tenure { node, incarnation: world.incarnation(node), generation: consumer.generation });
        if consumer.owned != self.readers[place].owned {
            self.check_ownership(world, tenure, consumer.owned, findings);
        }
        let reader = &mut self.readers[place];
        reader.tenure = tenure;
        reader.owned = consumer.owned;
        let is_new = std::mem::replace(&mut reader.deliveries, consumer.deliveries) != consumer.deliveries;
        let Some(delivery @ Delivery { partition, from, next, .. }) = consumer.processed.as_ref().filter(|_| is_new)
        else {
            return;
        };
        let about =
            |what: Text| text!("{} processes offsets {from}..{next} of t-{partition}, {what}", world.info(node).name);
        let index = *partition as usize;
        reader.reached[index] = reader.reached[index].max(*next);
        let Progress { processed, by, .. } = self.partitions[index];
        if !consumer.owned.contains(*partition) {
            findings.violated(&EXCLUSIVE, about(text!("which it does not own")));
        } else if let Some(what) = self.misread(delivery, &ledgers[index], transactions) {
            findings.violated(&READ, about(what.into()));
        } else if *from < processed && self.lasts(world, tenure) && self.lasts(world, by) {
            findings.violated(&HANDOVER, about(text!("although {} has got to {processed}", world.info(by.node).name)));
        }
        self.repeated += processed.min(*next).saturating_sub(*from);
        self.skipped += from.saturating_sub(processed);
        if *next > processed {
            (self.partitions[index].processed, self.partitions[index].by) = (*next, tenure);
        }
    }

    /// A log has lost the entries from an offset on. What the group has read there says nothing about those that take their place.
    pub(super) fn roll_back(&mut self, partition: Partition, offset: Offset) {
        let progress = &mut self.partitions[partition as usize];
        progress.was_truncated |= offset < progress.processed;
        progress.processed = offset.min(progress.processed);
    }

    /// The run is over. A group whose committed offset lies beyond what it has read will never read what is between.
    pub(super) fn end(&self, world: &World<Msg>, ledgers: &[Ledger], metadata: &Metadata, findings: &mut Findings) {
        for (ledger, Progress { processed, committed, was_truncated, .. }) in ledgers.iter().zip(&self.partitions) {
            let next = ledger.watermark().min(*committed);
            let leader = metadata.partitions[ledger.partition as usize].leader;
            let reads = |reader: &Reader| {
                reader.owned.contains(ledger.partition) && is_in_touch(world, leader, reader.tenure.node)
            };
            if *was_truncated && *processed < next {
                let partition = ledger.partition;
                let text = text!(
                    "the group skips offsets {processed}..{next} of t-{partition}: it had read further before the log was truncated"
                );
                findings.violated(&READ, text);
            } else if *was_truncated && processed < committed {
                findings.untested(READ.name, "the group's offset lies beyond a truncated log, so it will skip records");
            } else if *processed < ledger.watermark() && !self.readers.is_empty() && !self.readers.iter().any(reads) {
                findings.untested(READ.name, "at the end, no consumer could fetch the unread records of a partition");
            }
        }
    }

    /// A consumer owns other partitions than before.
    fn check_ownership(&self, world: &World<Msg>, tenure: Tenure, owned: Set, findings: &mut Findings) {
        if !self.lasts(world, tenure) {
            return;
        }
        let (name, before) = (&world.info(tenure.node).name, &self.readers[self.place(tenure.node)]);
        for other in self.readers.iter().filter(|other| other.tenure.node != tenure.node) {
            if !(other.owned & owned).is_empty() && self.lasts(world, other.tenure) {
                let (both, other) = (words::partitions(other.owned & owned), &world.info(other.tenure.node).name);
                findings.violated(&EXCLUSIVE, text!("{name} and {other} both own {both}"));
            }
        }
        if self.config.rebalance == Rebalance::Cooperative && before.tenure.generation == tenure.generation {
            let stopped = words::partitions(before.owned - owned);
            findings.violated(&BALANCED, text!("{name} stops reading {stopped}, which are still assigned to it"));
        }
    }

    /// How a delivery differs from what the consumer should see.
    fn misread(&self, delivery: &Delivery, ledger: &Ledger, transactions: &Transactions) -> Option<&'static str> {
        let isolated = self.config.transactions && self.config.isolation == Isolation::ReadCommitted;
        let visible = |entry: &Entry| if isolated { transactions.outcome(entry.batch.id) } else { Some(true) };
        let batches = || ledger.between(delivery.from, delivery.next).filter(|entry| !entry.batch.records().is_empty());
        if delivery.from > self.partitions[delivery.partition as usize].processed {
            Some("and the group has skipped those before them")
        } else if delivery.next > ledger.watermark() {
            Some("which are not committed")
        } else if isolated && batches().any(|entry| visible(entry).is_none()) {
            Some("where a transaction is open")
        } else {
            batches()
                .filter(|entry| visible(entry) == Some(true))
                .ne(&delivery.entries)
                .then_some("and does not get the records that the log has there")
        }
    }

    pub(super) fn remark(&self, ledgers: &[Ledger]) -> Remark {
        let lags = ledgers
            .iter()
            .zip(&self.partitions)
            .map(|(ledger, read)| ledger.watermark().saturating_sub(read.processed));
        let (repeated, lag) = (self.repeated, lags.sum());
        let text = match self.skipped {
            0 => format!("{repeated} offsets processed again, {lag} not read yet"),
            skipped => format!("{repeated} offsets processed again, {skipped} skipped, {lag} not read yet"),
        };
        // A few records are always on their way to the followers.
        let hidden: u64 = ledgers.iter().map(Ledger::uncommitted).sum();
        let is_many = hidden > 20 && hidden * 20 > ledgers.iter().map(Ledger::watermark).sum();
        let text = if is_many {
            format!("{text}; {hidden} more cannot be read, because they are not committed")
        } else {
            text
        };
        Remark::new("Group", text).with_counts([("repeated", repeated), ("lag", lag)])
    }
}

/// What is wrong with an assignment.
fn flaw(partitions: u32, members: &[Member]) -> Option<&'static str> {
    let least = partitions.checked_div(members.len() as u32)?;
    let sum = |of: &dyn Fn(&Member) -> u32| members.iter().map(of).sum::<u32>();
    let covered = members.iter().fold(Set::EMPTY, |covered, member| covered | member.assigned | member.owned);
    let moving = sum(&|member| (member.owned - member.assigned).len());
    let may_stay = sum(&|member| u32::from(member.owned.len() > least)).min(partitions % members.len() as u32);
    let uneven = |member: &Member| member.assigned.len() > least + 1 || (moving == 0 && member.assigned.len() < least);
    if covered.len() != partitions {
        Some("leaves a partition out")
    } else if members.iter().any(uneven) {
        Some("is uneven")
    } else {
        (moving + may_stay > sum(&|member| member.owned.len().saturating_sub(least)))
            .then_some("moves more partitions than necessary")
    }
}
