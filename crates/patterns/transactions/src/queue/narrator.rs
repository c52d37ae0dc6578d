//! A run in plain words: what is in the queue, and what the workers do with it.

use super::broker::{Broker, Hidden};
use super::message::{BROKER, Entry, MessageId, Msg, Write};
use super::worker::Worker;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

/// How many messages a row shows.
const SHOWN: usize = 6;

#[derive(Default)]
pub(super) struct Deliveries {
    processed: OrderedSet<MessageId>,
}

fn show_broker(world: &World<Msg>, step: &mut Step) {
    let broker = world.actor::<Broker>(BROKER).expect("the first node is the broker");
    let disk = world.confirmed(BROKER);
    let cell = |(id, entry): (&MessageId, &Entry)| {
        let key = entry.job.key;
        match broker.hidden.get(id) {
            Some(Hidden::LentTo(_)) => Cell::new(text!("m{id}, key {key}: in flight"), Ink::Series(0)),
            Some(Hidden::RetryDelay) => Cell::new(text!("m{id}, key {key}: failed"), Ink::Pending),
            None => Cell::new(text!("m{id}, key {key}"), Ink::Plain),
        }
    };
    let mut cells: Vec<_> = disk.queue.iter().take(SHOWN).map(cell).collect();
    if disk.queue.len() > SHOWN {
        cells.push(Cell::new(text!("and {} more", disk.queue.len() - SHOWN), Ink::Quiet));
    }
    step.show("The broker", "queue", cells);
    let latest = disk.dead_letters.iter().rev().take(SHOWN);
    step.show(
        "The broker",
        "latest dead letters",
        latest.map(|id| Cell::new(text!("m{id}"), Ink::Wrong)).collect::<Vec<_>>(),
    );
}

impl Narrator<Msg> for Deliveries {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        show_broker(world, step);
        for (node, worker) in world.actors::<Worker>() {
            let cell = match worker.attempt {
                _ if !world.is_up(node) => Cell::new("down", Ink::Quiet),
                Some(attempt) => Cell::new(text!("has m{}", attempt.id), Ink::Series(0)),
                None => Cell::new("idle", Ink::Quiet),
            };
            step.show("The workers", node.to_string(), vec![cell]);
        }
        if let Some((node, exchange)) = finished_exchange(world) {
            for (to, message) in exchange.sent() {
                match message {
                    Msg::Deliver { id, delivery, .. } => {
                        step.routine(text!("The broker picks {to} for delivery {delivery} of m{id}."));
                    }
                    Msg::Nack { id } => step.routine(text!("{node} fails to process m{id}.")),
                    _ => {}
                }
            }
        }
        for &node in world.changed() {
            for write in world.became_confirmed(node) {
                match *write {
                    Write::Store { id, job, .. } => {
                        // A broker that has lost its disk uses its numbers again.
                        self.processed.remove(&id);
                        step.routine(text!("The broker stores m{id}, with key {}.", job.key));
                    }
                    Write::Process(id) if self.processed.insert(id) => step.routine(text!("{node} processes m{id}.")),
                    Write::Process(id) => step.key(text!("{node} processes m{id}, which was processed before.")),
                    Write::DeadLetter(id) => step.key(text!("The broker moves m{id} to the dead-letter queue.")),
                    Write::Delete(id) if !self.processed.contains(&id) => {
                        step.harm(text!("The broker deletes m{id}, which no worker has processed."));
                    }
                    _ => {}
                }
            }
        }
    }
}
