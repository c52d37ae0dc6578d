//! The work that servers have not finished.

use super::{config, metadata, watermark};
use crate::log::Isolation;
use crate::log::broker::Broker;
use crate::log::coordinator::Coordinator;
use crate::log::producer::Producer;
use crate::log::protocol::disk::{Phase, Transaction};
use crate::log::protocol::{Msg, Offset, Partition, Timer};
use faultlab_check::Task;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

/// The name of a task says how far it has got, so a task that makes progress is a new one.
pub(crate) fn unfinished(world: &World<Msg>) -> Vec<Task> {
    unfinished_except(world, &[])
}

/// The unfinished tasks that do not wait for the timeout of a transaction.
pub(super) fn unblocked(world: &World<Msg>) -> Vec<Task> {
    unfinished_except(world, &abandoned(world))
}

/// Leaves out these open transactions, and the consumers that they hold back.
fn unfinished_except(world: &World<Msg>, open: &[(u32, Transaction)]) -> Vec<Task> {
    let (config, mut tasks) = (config(world), Vec::new());
    for partition in 0..config.partitions {
        let Some(watermark) = replication(world, partition, &mut tasks) else {
            tasks.push(Task::new(config.controller(), text!("has no leader for t-{partition}")));
            continue;
        };
        let committed = (config.consumers > 0).then(|| world.confirmed(config.coordinator()).committed(partition));
        let is_held_back = config.isolation == Isolation::ReadCommitted
            && open.iter().any(|(_, state)| state.partitions.contains(partition));
        if let Some(offset) = committed.filter(|offset| *offset < watermark && !is_held_back) {
            tasks.push(Task::new(
                config.coordinator(),
                text!("waits for the group to pass offset {offset} of t-{partition}"),
            ));
        }
    }
    if config.has_coordinator() {
        let disk = world.confirmed(config.coordinator());
        let is_due = |id: u32, state: Transaction| state.phase != Phase::Empty && !open.contains(&(id, state));
        for (id, state) in disk.transactions.iter().filter(|(id, state)| is_due(**id, **state)) {
            tasks.push(Task::new(config.coordinator(), text!("has not ended transaction {} of id {id}", state.epoch)));
        }
        let outside = |node: &NodeId| disk.group.member(*node).is_none() || world.node(*node).role() != "consumer";
        let outside = (0..config.consumers).map(|place| config.consumer(place)).filter(outside);
        tasks.extend(outside.map(|node| Task::new(node, "waits to join the group")));
    }
    tasks
}

/// The open transactions that their producers have given up, by id. They stay open until their timeouts.
fn abandoned(world: &World<Msg>) -> Vec<(u32, Transaction)> {
    let config = config(world);
    if !config.transactions {
        return Vec::new();
    }
    let is_abandoned = |(id, state): &(u32, Transaction)| {
        let session = world.actor::<Producer>(state.owner).and_then(|producer| producer.session);
        let has_timer = world.timers(config.coordinator()).any(|(timer, _)| timer == Timer::Transaction(*id));
        state.phase == Phase::Open && session != Some(state.session) && has_timer
    };
    let all = world.confirmed(config.coordinator()).transactions.iter();
    all.map(|(id, state)| (*id, *state)).filter(is_abandoned).collect()
}

/// Lists what the replicas of a partition have not finished. Returns the high watermark if the partition has a leader.
fn replication(world: &World<Msg>, partition: Partition, tasks: &mut Vec<Task>) -> Option<Offset> {
    let (config, state) = (config(world), metadata(world)?.partitions[partition as usize]);
    let (leader, log) = (state.leader?, |broker| world.node(broker).disk().log(partition));
    let watermark = watermark(world, partition)?;
    if watermark < log(leader).end().offset && state.isr.len() >= config.min_isr() {
        tasks.push(Task::new(leader, text!("has not committed offset {watermark} of t-{partition}")));
    }
    for broker in config.replicas(partition).map(NodeId) {
        let end = log(broker).end();
        if end != log(leader).end() {
            tasks.push(Task::new(broker, text!("has copied t-{partition} up to {end}")));
        } else if !state.isr.contains(broker.0) {
            tasks.push(Task::new(broker, text!("waits to join the ISR of t-{partition}")));
        }
    }
    Some(watermark)
}

/// What the next repetition of a request must end, however short the fault-free period has been.
pub(super) fn unanswered(world: &World<Msg>) -> Vec<Task> {
    let task = |node| {
        let name = proposal(world, node).or_else(|| rebalance(world, node)).or_else(|| zombie(world, node))?;
        Some(Task::new(node, name))
    };
    world.ids().filter_map(task).collect()
}

fn proposal(world: &World<Msg>, node: NodeId) -> Option<Text> {
    let broker = world.actor::<Broker>(node)?;
    let mut led = broker.replicas().filter(|replica| replica.state.leader == Some(node));
    let replica = led.find(|replica| broker.settled_leaders().all(|settled| settled.partition != replica.partition))?;
    Some(text!("waits for the controller in version {} of t-{}", replica.state.version, replica.partition))
}

fn rebalance(world: &World<Msg>, node: NodeId) -> Option<Text> {
    world
        .actor::<Coordinator>(node)?
        .rebalances()
        .then(|| text!("is ending generation {}", world.node(node).disk().group.number))
}

fn zombie(world: &World<Msg>, node: NodeId) -> Option<Text> {
    let producer = world.actor::<Producer>(node)?;
    let (session, (op, _)) = producer.session.zip(producer.oldest())?;
    let mut ids = world.confirmed(config(world).coordinator()).transactions.values();
    ids.all(|state| state.session != session).then(|| text!("works on {op} without a transactional id"))
}
