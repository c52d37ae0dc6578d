//! The log of a partition's latest leader, and how far each replica agrees with it.

use super::claims::{AGREE, COMPLETE, ELECTED, OFFSETS, WRITTEN};
use crate::log::Config;
use crate::log::protocol::metadata::Leadership;
use crate::log::protocol::records::{Entry, Record};
use crate::log::protocol::{Epoch, Msg, Offset, Partition};
use faultlab_check::Findings;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use std::sync::Arc;

/// All counts are in entries.
#[derive(Clone, Hash)]
pub(super) struct Ledger {
    config: Arc<Config>,
    pub(super) partition: Partition,
    pub(super) epoch: Epoch,
    /// The incarnation of the broker that leads in this epoch.
    incarnation: u32,
    pub(super) entries: Vec<Entry>,
    /// How many have been below a high watermark.
    committed: usize,
    /// How many each broker has ever had. A broker that loses its disk has still done its part.
    received: Vec<usize>,
    /// How many below each broker's high watermark were compared.
    compared: Vec<usize>,
}

/// The offset after these entries.
fn end(entries: &[Entry]) -> Offset {
    entries.last().map_or(0, Entry::end)
}

impl Ledger {
    pub(super) fn new(config: &Arc<Config>, partition: Partition) -> Self {
        let none = vec![0; config.brokers as usize];
        Self {
            config: config.clone(),
            partition,
            epoch: 0,
            incarnation: 0,
            entries: Vec::new(),
            committed: 0,
            received: none.clone(),
            compared: none,
        }
    }

    pub(super) fn watermark(&self) -> Offset {
        end(&self.entries[..self.committed])
    }

    /// How many offsets lie above the high watermark.
    pub(super) fn uncommitted(&self) -> Offset {
        end(&self.entries) - self.watermark()
    }

    /// The entries that begin within these offsets.
    pub(super) fn between(&self, from: Offset, next: Offset) -> impl Iterator<Item = &Entry> {
        let first = self.entries.partition_point(|entry| entry.offset < from);
        self.entries[first..].iter().take_while(move |entry| entry.offset < next)
    }

    pub(super) fn record_at(&self, offset: Offset) -> Option<Record> {
        let entry = self.entries.iter().rfind(|entry| entry.offset <= offset)?;
        entry.batch.records().get(usize::try_from(offset - entry.offset).ok()?).copied()
    }

    fn log<'w>(&self, world: &'w World<Msg>, broker: NodeId) -> &'w [Entry] {
        &world.node(broker).disk().log(self.partition).entries
    }

    /// How long the common prefix with a log is, if the first entries are `known` to be in it.
    fn common(&self, log: &[Entry], known: usize) -> usize {
        known
            + self
                .entries
                .iter()
                .skip(known)
                .zip(log.iter().skip(known))
                .take_while(|(own, other)| own == other)
                .count()
    }

    /// A new leader takes over. Returns the entries that it does not have.
    pub(super) fn succeed(
        &mut self,
        world: &World<Msg>,
        leader: NodeId,
        epoch: Epoch,
        findings: &mut Findings,
    ) -> Vec<Entry> {
        let common = self.common(self.log(world, leader), 0);
        if common < self.committed {
            let (name, partition, entry) = (&world.info(leader).name, self.partition, &self.entries[common]);
            findings.violated(
                &AGREE,
                text!("{name} leads t-{partition} in epoch {epoch} without {entry}, which was committed"),
            );
        }
        self.epoch = epoch;
        self.incarnation = world.incarnation(leader);
        for count in self.received.iter_mut().chain(&mut self.compared).chain([&mut self.committed]) {
            *count = common.min(*count);
        }
        self.entries.split_off(common)
    }

    /// The run is over. Returns the entries that crashes have taken from every broker, which no new leader has had to notice.
    pub(super) fn close(&mut self, world: &World<Msg>) -> Vec<Entry> {
        let kept = (0..self.config.brokers).map(|broker| self.common(self.log(world, NodeId(broker)), 0));
        let kept = kept.max().unwrap_or(0);
        self.committed = self.committed.min(kept);
        self.entries.split_off(kept)
    }

    /// The entries that the next election may drop, because a replica that can win it lacks them.
    pub(super) fn at_risk(&self, world: &World<Msg>, state: Leadership) -> &[Entry] {
        let may_lead = |broker: &u32| self.config.unclean_election || (state.isr | state.eligible).contains(*broker);
        let candidates = self.config.replicas(self.partition).filter(may_lead);
        let safe = candidates.map(|broker| self.common(self.log(world, NodeId(broker)), 0)).min();
        &self.entries[safe.unwrap_or(self.entries.len())..]
    }

    /// A leader that restarts has forgotten its followers and proposals, and perhaps entries.
    pub(super) fn check_leader(&self, world: &World<Msg>, leader: NodeId, findings: &mut Findings) {
        if world.incarnation(leader) != self.incarnation {
            let (name, Self { partition, epoch, .. }) = (&world.info(leader).name, self);
            findings.violated(&ELECTED, text!("{name} leads t-{partition} in epoch {epoch} again after a restart"));
        }
    }

    pub(super) fn append(&mut self, entry: &Entry, findings: &mut Findings) {
        let next = end(&self.entries);
        if entry.offset != next {
            findings.violated(&OFFSETS, text!("t-{} ends at offset {next} and continues with {entry}", self.partition));
        }
        self.entries.push(entry.clone());
    }

    /// Compares what a replica has newly committed.
    pub(super) fn compare(&mut self, world: &World<Msg>, broker: NodeId, watermark: Offset, findings: &mut Findings) {
        let (log, name, partition) = (self.log(world, broker), &world.info(broker).name, self.partition);
        self.receive(world, broker);
        if watermark > end(log) {
            findings.violated(
                &AGREE,
                text!("the high watermark of {name} in t-{partition} is {watermark}, beyond its log"),
            );
        }
        // A broker that syncs reveals nothing that is not durable, so such entries are not committed yet.
        let revealed = if self.config.syncs() { &world.confirmed(broker).log(partition).entries } else { log };
        let mut place = self.compared[broker.index()].min(log.len());
        while let Some(entry) =
            log.get(place).filter(|entry| entry.offset < watermark && revealed.get(place) == Some(entry))
        {
            if self.entries.get(place) != Some(entry) {
                let other = self.entries.get(place).map_or("nothing".into(), Entry::to_string);
                return findings.violated(
                    &AGREE,
                    text!("{name} has committed {entry} in t-{partition}, where the latest leader has {other}"),
                );
            }
            place += 1;
        }
        self.compared[broker.index()] = place;
        if place > self.committed {
            self.commit(world, place, findings);
        }
    }

    fn receive(&mut self, world: &World<Msg>, broker: NodeId) {
        self.received[broker.index()] = self.common(self.log(world, broker), self.received[broker.index()]);
    }

    fn commit(&mut self, world: &World<Msg>, count: usize, findings: &mut Findings) {
        if std::mem::replace(&mut self.committed, count) == 0 {
            findings.reached(&WRITTEN);
        }
        self.check_candidates(world, findings);
        let (copies, least) =
            (self.received.iter().filter(|received| **received >= count).count(), self.config.min_isr());
        if copies < least as usize {
            let (entry, partition) = (&self.entries[count - 1], self.partition);
            findings
                .violated(&COMPLETE, text!("{entry} of t-{partition} is committed with {copies} of {least} replicas"));
        }
    }

    /// Checks the replicas that the controller has elected or may elect.
    pub(super) fn check_candidates(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(metadata) = &world.confirmed(self.config.controller()).metadata else { return };
        let (state, partition) = (metadata.partitions[self.partition as usize], self.partition);
        for broker in (state.isr | state.eligible).iter().map(NodeId).chain(state.leader) {
            self.receive(world, broker);
            if let Some(entry) = self.entries[..self.committed].get(self.received[broker.index()]) {
                let name = &world.info(broker).name;
                findings.violated(
                    &COMPLETE,
                    text!("{name} may lead t-{partition} and has never received {entry}, which is committed"),
                );
            }
        }
    }
}
