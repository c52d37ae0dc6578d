//! Who leads each partition, who is in sync, and how far the replicas are.

use crate::log::Config;
use crate::log::broker::Broker;
use crate::log::protocol::disk::Change;
use crate::log::protocol::metadata::{Leadership, Metadata};
use crate::log::protocol::{Msg, Offset, Partition};
use faultlab_core::actor::Input;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{finished_exchange, has_drifted};
use std::sync::Arc;

pub(super) const TITLE: &str = "The replicas, and the offsets at which their logs end";
const MOST_ROWS: u32 = 6;

pub(super) struct Brokers {
    /// What the controller has decided last.
    metadata: Arc<Metadata>,
    /// Where each replica ended after the last step, and whether it led.
    replicas: OrderedMap<(NodeId, Partition), (Offset, bool)>,
    /// The high watermark that the chosen leader of each partition had last.
    watermarks: OrderedMap<Partition, Offset>,
    /// So many partitions have rows.
    shown: u32,
}

impl Brokers {
    pub(super) fn new(config: &Config) -> Self {
        let shown = (MOST_ROWS / config.copies().max(1)).max(1).min(config.partitions);
        Self {
            metadata: Arc::new(Metadata::initial(config)),
            replicas: OrderedMap::new(),
            watermarks: OrderedMap::new(),
            shown,
        }
    }

    pub(super) fn step(&mut self, config: &Config, world: &World<Msg>, step: &mut Step) {
        let mut has_changed = false;
        for &node in world.changed() {
            if let Some(broker) = world.actor::<Broker>(node) {
                for partition in config.hosted(node) {
                    self.follow_replica(world, (node, broker), partition, step);
                }
                has_changed = true;
            }
            for change in world.became_confirmed(node) {
                let Change::Metadata(next) = change else { continue };
                // A controller that has lost its disk begins anew, which is no decision.
                if next.version > self.metadata.version {
                    self.follow_controller(config, world, next, step);
                }
                self.metadata = next.clone();
                has_changed = true;
            }
        }
        for partition in (0..self.shown).filter(|_| has_changed) {
            for node in config.replicas(partition).map(NodeId) {
                let name = match config.partitions {
                    1 => node.to_string().into(),
                    _ => text!("partition {partition} on {node}"),
                };
                step.show(TITLE, &name, self.cells(world, node, partition));
            }
        }
    }

    fn follow_replica(
        &mut self,
        world: &World<Msg>,
        (node, broker): (NodeId, &Broker),
        partition: Partition,
        step: &mut Step,
    ) {
        let end = world.node(node).disk().log(partition).end().offset;
        let replica = broker.replicas().find(|replica| replica.partition == partition);
        let state = replica.map(|replica| replica.state);
        let leads = state.is_some_and(|state| state.leader == Some(node));
        let is_chosen = self.metadata.partitions.get(partition as usize).is_some_and(|it| it.leader == Some(node));
        if let Some(replica) = replica.filter(|_| leads && is_chosen) {
            self.watermarks.insert(partition, replica.watermark);
        }
        let (before, led) = self.replicas.insert((node, partition), (end, leads)).unwrap_or_default();
        if leads && !led {
            let sentence =
                text!("{node} hears from the controller, and leads partition {partition} from offset {end} on.");
            if state.is_some_and(|state| state.epoch > 1) { step.key(sentence) } else { step.routine(sentence) }
        } else if led && !leads && world.is_up(node) {
            step.key(text!("{node} hears from the controller that it no longer leads partition {partition}."));
        }
        if end >= before {
            return;
        }
        step.key(match finished_exchange(world).map(|(_, exchange)| &exchange.input) {
            Some(Input::Message { from, message: Msg::Fetched { .. } }) => text!(
                "{node} truncates partition {partition} from offset {before} back to {end}, to match the log of its leader {from}."
            ),
            Some(Input::Message { message: Msg::Metadata(_), .. }) => {
                text!("{node} truncates partition {partition} from offset {before} back to its high watermark {end}.")
            }
            _ => text!("In the crash, the log of {node} for partition {partition} falls from offset {before} back to {end}."),
        });
    }

    fn follow_controller(&self, config: &Config, world: &World<Msg>, next: &Metadata, step: &mut Step) {
        for broker in (self.metadata.live - next.live).iter().map(NodeId) {
            let timeout = config.session_timeout;
            step.key(match has_drifted(world, config.controller()) {
                true => text!("The controller has had no heartbeat from {broker} for {timeout} by its own clock, and takes it for dead."),
                false => text!("The controller has had no heartbeat from {broker} for {timeout}, and takes it for dead."),
            });
        }
        for (partition, (old, new)) in (0..).zip(self.metadata.partitions.iter().zip(&next.partitions)) {
            // The other partitions would mostly repeat the same story.
            if partition < self.shown {
                self.tell_in_sync(config, next, partition, (old, new), step);
            }
            let was_complete = |leader: NodeId| (old.isr | old.eligible).contains(leader.0);
            match new.leader {
                leader if leader == old.leader => {}
                Some(leader) if was_complete(leader) => {
                    step.key(text!("The controller elects {leader} as the leader of partition {partition}."));
                }
                Some(leader) => step.key(text!(
                    "The controller elects {leader} as the leader of partition {partition}, although it is not in sync. This is an unclean election."
                )),
                None => step.key(text!("Partition {partition} has no leader, because no in-sync replica is left.")),
            }
        }
    }

    fn tell_in_sync(
        &self,
        config: &Config,
        next: &Metadata,
        partition: Partition,
        (old, new): (&Leadership, &Leadership),
        step: &mut Step,
    ) {
        for broker in ((old.isr - new.isr) & next.live).iter().map(NodeId) {
            let has_restarted = self.metadata.registered.get(broker.index()) != next.registered.get(broker.index());
            step.key(match has_restarted {
                true => text!("{broker} may have lost records in its restart, so it is no longer in sync for partition {partition}."),
                false => text!("{broker} has not kept up with the leader, so it is no longer in sync for partition {partition}."),
            });
        }
        for broker in (new.isr - old.isr).iter().map(NodeId).filter(|broker| Some(*broker) != new.leader) {
            step.key(text!("{broker} has caught up, and is in sync again for partition {partition}."));
        }
        let Some(leader) = new.leader.filter(|_| new.isr.len() < old.isr.len()) else { return };
        let least = config.min_isr();
        if new.isr.len() < least {
            step.key(text!(
                "Partition {partition} has fewer than {least} in-sync replicas, so it commits no more records."
            ));
        } else if new.isr.len() == 1 {
            step.key(text!(
                "Only {leader} is in sync for partition {partition}, so a record needs no second copy to be committed."
            ));
        }
    }

    fn cells(&self, world: &World<Msg>, node: NodeId, partition: Partition) -> Vec<Cell> {
        let Some(decided) = self.metadata.partitions.get(partition as usize) else { return Vec::new() };
        let replica = world.actor::<Broker>(node).and_then(|it| it.replicas().find(|it| it.partition == partition));
        let leading = replica.filter(|replica| replica.state.leader == Some(node));
        let end = world.node(node).disk().log(partition).end().offset;
        let has_lost = world.rollbacks(node) > 0 && self.watermarks.get(&partition).is_some_and(|mark| end < *mark);
        let role = match leading {
            _ if !world.is_up(node) => Cell::new("down", Ink::Quiet),
            Some(_) if decided.leader == Some(node) => Cell::new("leader", Ink::Done),
            Some(_) => Cell::new("old leader", Ink::Pending),
            None if decided.isr.contains(node.0) && has_lost => {
                Cell::new("listed as in sync, but has lost records", Ink::Wrong)
            }
            None if decided.isr.contains(node.0) => Cell::new("in sync", Ink::Plain),
            None => Cell::new("out of sync", Ink::Pending),
        };
        let mut cells = vec![role, Cell::new(text!("offset {end}"), Ink::Plain)];
        cells.extend(leading.map(|replica| Cell::new(text!("high watermark {}", replica.watermark), Ink::Plain)));
        cells
    }
}
