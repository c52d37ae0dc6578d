//! Which consumer reads which partition, and from where.

use crate::log::broker::Broker;
use crate::log::consumer::Consumer;
use crate::log::protocol::set::Set;
use crate::log::protocol::{Msg, Offset, Partition, Timer};
use crate::log::{Config, EXPIRED};
use faultlab_core::actor::{Actor, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{finished_exchange, has_drifted};

pub(super) const TITLE: &str = "The consumers, and the offsets that they have reached";
const MOST_ROWS: u32 = 4;
const MOST_PARTITIONS: usize = 6;

#[derive(Default)]
pub(super) struct Group {
    /// The partitions of each consumer after the last step, and whether it was outside of a rebalance.
    members: OrderedMap<NodeId, (Set, bool)>,
    /// Up to where any consumer has processed each partition.
    processed: OrderedMap<Partition, Offset>,
    /// The offsets beyond the end of a log at which consumers have polled.
    beyond: OrderedSet<(Partition, Offset)>,
}

impl Group {
    pub(super) fn step(&mut self, config: &Config, world: &World<Msg>, step: &mut Step) {
        if let Some((_, exchange)) = finished_exchange(world)
            && let Input::Timer(Timer::Session(consumer)) = exchange.input
            && exchange.has_counted(EXPIRED)
        {
            let timeout = config.group_session_timeout;
            step.key(match has_drifted(world, config.coordinator()) {
                true => text!("The coordinator has not heard from {consumer} for {timeout} by its own clock, and removes it from the group."),
                false => text!("The coordinator has not heard from {consumer} for {timeout}, and removes it from the group."),
            });
        }
        self.follow_broker(world, step);
        for &node in world.changed() {
            let Some(consumer) = world.actor::<Consumer>(node) else { continue };
            self.follow_member(world, node, consumer, step);
            self.follow_offsets(node, consumer, step);
            self.members.insert(node, (consumer.owned, consumer.role() == "consumer"));
            self.show(config, world, step);
        }
    }

    fn follow_broker(&mut self, world: &World<Msg>, step: &mut Step) {
        let Some((node, exchange)) = finished_exchange(world) else { return };
        match exchange.input {
            Input::Message { from: consumer, message: Msg::Poll { partition, from } } => {
                self.check_offset(world, node, consumer, (partition, from), step);
            }
            // By the time of the next poll, new records may have filled the gap.
            Input::Message { message: Msg::Metadata(_), .. } => {
                for (consumer, state) in world.running::<Consumer>() {
                    for position in state.offsets(state.owned) {
                        self.check_offset(world, node, consumer, position, step);
                    }
                }
            }
            _ => {}
        }
    }

    /// Tells of a consumer that has read further than the latest leader's log goes.
    fn check_offset(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        consumer: NodeId,
        (partition, from): (Partition, Offset),
        step: &mut Step,
    ) {
        let state = |broker: &Broker| broker.replicas().find(|it| it.partition == partition).map(|it| it.state);
        let Some(own) = world.actor(node).and_then(state).filter(|own| own.leader == Some(node)) else { return };
        let end = world.node(node).disk().log(partition).end().offset;
        if end >= from {
            return;
        }
        let is_latest = world.running().filter_map(|(_, broker)| state(broker)).all(|other| other.epoch <= own.epoch);
        if is_latest && self.beyond.insert((partition, from)) {
            step.harm(text!(
                "{consumer} has read partition {partition} up to offset {from}, but the leader's log now ends at {end}. It will skip the new records in between."
            ));
        }
    }

    fn follow_member(&self, world: &World<Msg>, node: NodeId, consumer: &Consumer, step: &mut Step) {
        let (owned, was_stable) = self.members.get(&node).copied().unwrap_or_default();
        let revoked = owned - consumer.owned;
        let sentence = match (was_stable, consumer.role() == "consumer") {
            _ if !world.is_up(node) => return,
            (_, false) if !revoked.is_empty() => {
                text!("For a rebalance, {node} stops reading these partitions: {}.", listed(revoked))
            }
            (true, false) => text!("{node} takes part in a rebalance, and gives up no partition yet."),
            (false, true) if consumer.owned.is_empty() => text!("The coordinator assigns no partition to {node}."),
            (false, true) => text!("The coordinator assigns these partitions to {node}: {}.", listed(consumer.owned)),
            _ => return,
        };
        // Every group forms with a few rebalances.
        if world.last_fault_change().is_some() { step.key(sentence) } else { step.routine(sentence) }
    }

    fn follow_offsets(&mut self, node: NodeId, consumer: &Consumer, step: &mut Step) {
        let (owned, _) = self.members.get(&node).copied().unwrap_or_default();
        for (partition, offset) in consumer.offsets(consumer.owned) {
            let processed = self.processed.entry(partition).or_default();
            if offset < *processed && !owned.contains(partition) {
                step.key(text!(
                    "{node} resumes partition {partition} at the committed offset {offset}. It was read up to offset {processed}, so {node} fetches that part again."
                ));
            }
            *processed = offset.max(*processed);
        }
    }

    fn show(&self, config: &Config, world: &World<Msg>, step: &mut Step) {
        for node in (0..config.consumers.min(MOST_ROWS)).map(|place| config.consumer(place)) {
            let Some(consumer) = world.actor::<Consumer>(node) else { continue };
            let offsets = consumer.offsets(consumer.owned);
            let cell = |&(partition, offset): &(Partition, Offset)| {
                Cell::new(text!("partition {partition} at {offset}"), Ink::Series(partition as usize))
            };
            let mut cells: Vec<_> = offsets.iter().take(MOST_PARTITIONS).map(cell).collect();
            if offsets.len() > MOST_PARTITIONS {
                cells.push(Cell::new(text!("+{}", offsets.len() - MOST_PARTITIONS), Ink::Quiet));
            }
            if !world.is_up(node) {
                cells.push(Cell::new("down", Ink::Quiet));
            } else if consumer.role() != "consumer" {
                cells.push(Cell::new("rebalancing", Ink::Pending));
            } else if cells.is_empty() {
                cells.push(Cell::new("idle", Ink::Quiet));
            }
            step.show(TITLE, node.to_string(), cells);
        }
        let all: Set = (0..config.partitions).collect();
        let unread = self.members.values().fold(all, |unread, (owned, _)| unread - *owned);
        let cell = |partition: u32| Cell::new(text!("partition {partition}"), Ink::Pending);
        step.show(TITLE, "nobody reads", unread.iter().map(cell).collect());
    }
}

/// Partitions as in `0, 2, 5`.
fn listed(partitions: Set) -> Text {
    partitions.iter().map(|partition| partition.to_string()).collect::<Vec<_>>().join(", ").into()
}
