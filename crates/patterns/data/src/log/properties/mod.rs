//! Judges a run as a log.
//!
//! For each partition a `ledger` copies the log of the latest leader, and compares the replicas with it. `records` and `transactions`
//! compare it with what producers were asked and have answered, and `group` with what consumers have processed. Each entry is judged
//! when it is appended, so the cost of an event does not grow with the log. `elections` judges the controller.
//!
//! `liveness` demands progress while nothing goes wrong. `waits` and `limits` demand timeouts, whatever goes wrong. `lookahead` tries on copies
//! of the nodes what a timeout would otherwise hide.

mod claims;
mod elections;
mod group;
mod ledger;
mod limits;
mod liveness;
mod lookahead;
mod records;
mod transactions;
mod waits;

use super::broker::{Broker, Replica};
use super::protocol::Msg;
use super::protocol::disk::Change;
use super::protocol::metadata::Metadata;
use super::{Acks, Config, Load};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use ledger::Ledger;
pub(super) use liveness::unfinished;
use std::sync::Arc;

pub(super) fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
    let config = Arc::new(config.clone());
    let audit = Audit {
        ledgers: (0..config.partitions).map(|partition| Ledger::new(&config, partition)).collect(),
        records: records::Records::new(&config),
        transactions: transactions::Transactions::default(),
        group: group::Group::new(&config),
        metadata: Arc::new(Metadata::initial(&config)),
        config: config.clone(),
    };
    let mut monitors: Vec<Box<dyn Monitor<Msg>>> = vec![
        Box::new(audit),
        Box::new(waits::Waits::new(&config, load.clients)),
        Box::new(limits::Limits::new(&config, load.clients)),
    ];
    monitors.extend(liveness::monitors(&config, load));
    monitors.push(Box::new(lookahead::monitor(&config)));
    monitors
}

#[derive(Clone, Hash)]
struct Audit {
    config: Arc<Config>,
    metadata: Arc<Metadata>,
    ledgers: Vec<Ledger>,
    records: records::Records,
    transactions: transactions::Transactions,
    group: group::Group,
}

/// Whether a partition has a leader that works and can talk to this server.
fn is_in_touch(world: &World<Msg>, leader: Option<NodeId>, server: NodeId) -> bool {
    let works = |node: NodeId| world.is_up(node) && !world.is_paused(node);
    let is_cut = |leader: NodeId| world.is_cut(leader, server) || world.is_cut(server, leader);
    leader.is_some_and(|leader| works(leader) && works(server) && !is_cut(leader))
}

impl Audit {
    /// The run may end between a fault and the harm that it does.
    fn note_open_outcomes(&self, world: &World<Msg>, findings: &mut Findings) {
        for (ledger, state) in self.ledgers.iter().zip(&self.metadata.partitions) {
            if !is_in_touch(world, state.leader, self.config.controller()) {
                let at_risk = ledger.at_risk(world, *state);
                let why = "at the end, a leader was away, and a replica that may succeed it lacked records";
                if self.records.has_acknowledged(at_risk) {
                    findings.untested(claims::KEPT.name, why);
                }
                if at_risk.first().is_some_and(|entry| entry.offset < ledger.watermark()) {
                    findings.untested(claims::AGREE.name, why);
                }
            }
            if self.config.transactions && !is_in_touch(world, state.leader, self.config.coordinator()) {
                let mut all = world.confirmed(self.config.coordinator()).transactions.iter();
                if all.any(|(id, it)| self.transactions.unmarked(*id, it).contains(ledger.partition)) {
                    findings.untested(claims::ATOMIC.name, "at the end, a commit had reached only some partitions");
                }
            }
        }
    }

    /// Brings a ledger up to date with the log of its latest leader.
    fn copy(&mut self, world: &World<Msg>, leader: NodeId, replica: &Replica, findings: &mut Findings) {
        let (partition, log) = (replica.partition, &world.node(leader).disk().log(replica.partition).entries);
        let ledger = &mut self.ledgers[partition as usize];
        let dropped = if replica.state.epoch > ledger.epoch {
            ledger.succeed(world, leader, replica.state.epoch, findings)
        } else {
            Vec::new()
        };
        ledger.check_leader(world, leader, findings);
        if let Some(first) = dropped.first() {
            self.records.roll_back(ledger, &dropped);
            self.group.roll_back(partition, first.offset);
            self.transactions.roll_back(partition, &dropped);
        }
        for entry in log.iter().skip(ledger.entries.len()) {
            self.ledgers[partition as usize].append(entry, findings);
            self.records.append(partition, entry, findings);
            if self.config.transactions {
                self.transactions.append(partition, entry, &self.records, &self.ledgers, findings);
            }
        }
        let tell = |lost| text!("{} now leads t-{partition} and lacks {lost}", world.info(leader).name);
        self.records.check_dropped(&dropped, tell, findings);
    }

    fn on_server(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        if let Some(broker) = world.actor::<Broker>(node) {
            for replica in broker.replicas() {
                let partition = replica.partition as usize;
                if replica.state.leader == Some(node) && replica.state.epoch >= self.ledgers[partition].epoch {
                    self.copy(world, node, replica, findings);
                }
                self.ledgers[partition].compare(world, node, replica.watermark, findings);
            }
        } else if node == self.config.controller() {
            for change in world.became_confirmed(node) {
                let Change::Metadata(after) = change else { continue };
                elections::check(&self.config, &self.metadata, after, findings);
                self.metadata = after.clone();
                self.ledgers.iter_mut().for_each(|ledger| ledger.check_candidates(world, findings));
            }
        } else if node == self.config.coordinator() {
            for change in world.became_confirmed(node) {
                self.transactions.on_write(change, &self.records, findings);
                self.group.on_write(change, findings);
            }
        } else {
            self.group.on_consumer(world, node, &self.ledgers, &self.transactions, findings);
        }
    }
}

impl Monitor<Msg> for Audit {
    fn claims(&self) -> Vec<Property> {
        claims::ALL.into()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed().iter().filter(|node| !world.info(**node).client) {
            self.on_server(world, *node, findings);
        }
        for event in world.history() {
            match *event {
                HistoryEvent::Invoke { client, op, .. } => self.records.invoke(client, op),
                HistoryEvent::Return { id, ret: Some(answer), .. } => {
                    self.records.answer(id, answer, &self.ledgers, findings);
                    if self.config.transactions {
                        self.transactions.answer(id, &self.records, findings);
                    }
                }
                HistoryEvent::Return { .. } => {}
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.group.end(world, &self.ledgers, &self.metadata, findings);
        let consumed = (self.config.consumers > 0).then(|| self.group.remark(&self.ledgers));
        for ledger in &mut self.ledgers {
            let dropped = ledger.close(world);
            if !dropped.is_empty() {
                self.records.roll_back(ledger, &dropped);
                let tell = |lost| text!("every replica of t-{} has lost {lost}", ledger.partition);
                self.records.check_dropped(&dropped, tell, findings);
            }
        }
        self.note_open_outcomes(world, findings);
        let log = self.records.remark();
        if self.config.acks == Acks::None {
            // A record succeeds when it is sent, even if no broker takes it.
            let [lost, sent] = ["lost", "reported"].map(|name| log.counts[name].into());
            findings.observations().limit_uptime(lost, sent);
        }
        findings.remark(log);
        consumed.into_iter().for_each(|remark| findings.remark(remark));
    }
}
