//! Which acknowledged records are lost, and which are written twice. What counts is the log of each partition's latest leader.

use crate::log::broker::{Broker, Replica};
use crate::log::protocol::records::{Entry, Record};
use crate::log::protocol::{Epoch, Msg, Partition};
use crate::log::{Acks, Answer, Config, DEDUPLICATED, Op};
use crate::narration::{Once, after_arrivals};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

pub(super) const TITLE: &str = "What the producers were told";

#[derive(Default)]
pub(super) struct Records {
    /// The epoch and the log of the latest leader of each partition.
    logs: OrderedMap<Partition, (Epoch, Vec<Entry>)>,
    /// How often each record is in these logs.
    copies: OrderedMap<Record, u32>,
    open: OrderedMap<OpId, (NodeId, Op)>,
    /// The records whose operations have succeeded, and those of them that are in none of these logs.
    reported: OrderedSet<Record>,
    missing: OrderedSet<Record>,
    duplicated: OrderedSet<Record>,
    /// Reported records that the latest leader had, and that no disk has any more. They count as missing once another leads.
    on_no_disk: OrderedSet<Record>,
    /// When the copies that a crashed broker had sent have arrived.
    search_at: Option<Time>,
    /// How often the controller had lost confirmed writes at the last step.
    rollbacks: u32,
    once: Once,
}

impl Records {
    /// The oldest open operation of a producer, and whether all its records are written.
    pub(super) fn oldest_of(&self, producer: NodeId) -> Option<(Op, bool)> {
        let (&id, &(_, op)) = self.open.iter().find(|(_, (client, _))| *client == producer)?;
        Some((op, op.keys().all(|key| self.is_written(Record { op: id, key }))))
    }

    fn is_written(&self, record: Record) -> bool {
        self.copies.get(&record).is_some_and(|copies| *copies > 0)
    }

    pub(super) fn step(&mut self, config: &Config, world: &World<Msg>, step: &mut Step) {
        // A controller that has lost its disk counts the epochs from the beginning again.
        if std::mem::replace(&mut self.rollbacks, world.rollbacks(config.controller())) < self.rollbacks {
            self.logs.values_mut().for_each(|(epoch, _)| *epoch = Epoch::default());
        }
        for &node in world.changed() {
            if !world.is_up(node) && config.acks != Acks::None {
                self.search_at.get_or_insert(after_arrivals(world));
            }
            let replicas = world.actor::<Broker>(node).into_iter().flat_map(Broker::replicas);
            for replica in replicas.filter(|replica| replica.state.leader == Some(node)) {
                self.follow_leader(config, world, node, replica, step);
            }
        }
        for event in world.history() {
            match *event {
                HistoryEvent::Invoke { id, client, op, .. } => _ = self.open.insert(id, (client, op)),
                HistoryEvent::Return { id, ret, .. } => self.end(config, world, id, ret, step),
            }
        }
        if self.search_at.take_if(|time| *time <= world.now()).is_some() {
            self.search_disks(world, step);
        }
        self.tell_batches(config, world, step);
        self.show(config, step);
    }

    fn follow_leader(&mut self, config: &Config, world: &World<Msg>, node: NodeId, replica: &Replica, step: &mut Step) {
        let partition = replica.partition;
        let own = &world.node(node).disk().log(partition).entries;
        let (epoch, log) = self.logs.entry(partition).or_default();
        if replica.state.epoch < *epoch {
            return;
        }
        let mut dropped = Vec::new();
        let has_lost_records = world.is_up(node) && world.rollbacks(node) > 0 && own.len() < log.len();
        if std::mem::replace(epoch, replica.state.epoch) < replica.state.epoch || has_lost_records {
            // The leader's log now decides, even about a copy that was delayed for longer than expected.
            records(log).for_each(|record| _ = self.on_no_disk.remove(&record));
            dropped = log.split_off(common_prefix(log, own));
        }
        let added = own.get(log.len()..).unwrap_or_default();
        log.extend_from_slice(added);

        for record in records(&dropped) {
            let copies = self.copies.entry(record).or_default();
            *copies = copies.saturating_sub(1);
            self.duplicated.remove(&record);
        }
        let duplicated = self.duplicated.len();
        for record in records(added) {
            let copies = self.copies.entry(record).or_default();
            *copies += 1;
            self.duplicated.extend((*copies > 1).then_some(record));
            self.missing.remove(&record);
        }
        if self.duplicated.len() > duplicated {
            step.harm(text!(
                "Partition {partition} now has a batch more than once: the leader has appended a copy as a new batch."
            ));
        }

        let missing = self.missing.len();
        let gone = records(&dropped).filter(|record| self.reported.contains(record) && !self.is_written(*record));
        self.missing.extend(gone.collect::<Vec<_>>());
        match self.missing.len() - missing {
            _ if config.acks == Acks::None => {}
            0 => {}
            1 => step.harm(text!("An acknowledged record is lost: {node} now leads partition {partition} without it.")),
            lost => step.harm(text!(
                "{lost} acknowledged records are lost: {node} now leads partition {partition} without them."
            )),
        }
    }

    /// A partition may stay without a leader for long, so a loss must not wait for the next one to be told.
    fn search_disks(&mut self, world: &World<Msg>, step: &mut Step) {
        for (&partition, (_, log)) in &self.logs {
            let copies = (0..world.len() as u32).map(|node| &world.node(NodeId(node)).disk().log(partition).entries);
            let kept = copies.map(|own| common_prefix(log, own)).max();
            let before = self.on_no_disk.len();
            let gone = records(&log[kept.unwrap_or(0)..]);
            self.on_no_disk.extend(gone.filter(|record| self.reported.contains(record) && self.copies[record] == 1));
            if self.on_no_disk.len() > before {
                step.harm(text!("Some acknowledged records of partition {partition} are on no broker any more."));
            }
        }
    }

    fn end(&mut self, config: &Config, world: &World<Msg>, id: OpId, answer: Option<Answer>, step: &mut Step) {
        let Some((producer, op)) = self.open.remove(&id) else { return };
        match answer {
            Some(Answer::Written { offset }) => {
                let partition = config.partition_of(op.keys().start);
                step.routine(text!(
                    "{producer} is told that its write is stored at offset {offset} of partition {partition}."
                ));
            }
            Some(Answer::Sent | Answer::Committed) => {}
            Some(Answer::Unknown) => {
                let sentence = text!("{producer} gives up on a write, and does not know whether it takes effect.");
                return self.once.key(world, step, sentence);
            }
            _ => return,
        }
        let missing = self.missing.len();
        for record in op.keys().map(|key| Record { op: id, key }) {
            self.reported.insert(record);
            if !self.is_written(record) {
                self.missing.insert(record);
            }
        }
        // Without acknowledgements, an operation ends while its records are still under way.
        if self.missing.len() > missing && answer != Some(Answer::Sent) {
            step.harm(text!(
                "{producer} is told that its write has succeeded, but the latest leader lacks one of its records."
            ));
        }
    }

    fn tell_batches(&mut self, config: &Config, world: &World<Msg>, step: &mut Step) {
        let Some((node, exchange)) = finished_exchange(world) else { return };
        if exchange.has_counted(DEDUPLICATED) {
            self.once.key(world, step, text!("{node} recognises a repeated batch, and does not append it again."));
        }
        for (broker, message) in exchange.sent().filter(|_| config.acks == Acks::None) {
            if matches!(message, Msg::Produce { .. }) && !world.is_up(broker) {
                let sentence = text!(
                    "{node} sends records to {broker}, which is down. It asks for no acknowledgement, so it does not notice."
                );
                self.once.key(world, step, sentence);
            }
        }
    }

    fn show(&self, config: &Config, step: &mut Step) {
        let reported = self.reported.len();
        let missing = self.missing.len() + self.on_no_disk.len();
        let (total, damage) = match config.acks {
            Acks::None => (text!("{reported} sent"), Cell::new(text!("{missing} not in the log"), Ink::Pending)),
            _ => (text!("{reported} acknowledged"), Cell::new(text!("{missing} lost"), Ink::Wrong)),
        };
        let mut cells = vec![Cell::new(total, Ink::Plain)];
        cells.extend((missing > 0).then_some(damage));
        if !self.duplicated.is_empty() {
            cells.push(Cell::new(text!("{} written more than once", self.duplicated.len()), Ink::Wrong));
        }
        step.show(TITLE, "records", cells);
    }
}

fn common_prefix(one: &[Entry], other: &[Entry]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

fn records(entries: &[Entry]) -> impl Iterator<Item = Record> {
    entries.iter().flat_map(|entry| entry.batch.records()).copied()
}
