//! A run in plain words: which servers have whose key, and which clients believe that they hold the lock.

use super::client::{Client, Stage};
use super::message::{Answer, Key, Msg};
use super::properties::trusted;
use super::server::Server;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Actor, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const SERVERS: &str = "The key on each server";
const CLIENTS: &str = "What the clients believe";

#[derive(Default)]
pub(super) struct Keys {
    /// The key of each server when it last ran, unless that had expired.
    keys: OrderedMap<NodeId, Option<Key>>,
    /// The stage of each client after the last step.
    stages: OrderedMap<NodeId, Option<Stage>>,
    epoch: u64,
}

impl Keys {
    fn follow_server(&mut self, id: NodeId, server: &Server, world: &World<Msg>, step: &mut Step) {
        if !world.is_up(id) {
            return step.show(SERVERS, id.to_string(), vec![Cell::new("down", Ink::Quiet)]);
        }
        let key = server.live_key(world.local_clock(id));
        let mut cells = vec![match key {
            Some(key) => Cell::new(text!("key of {}", key.value.client), Ink::Series(key.value.client.index())),
            None => Cell::new("no key", Ink::Quiet),
        }];
        cells.extend((server.role() == "replica").then(|| Cell::new("replica", Ink::Plain)));
        cells.extend(server.is_waiting.then(|| Cell::new("waits after its restart", Ink::Pending)));
        step.show(SERVERS, id.to_string(), cells);

        if server.epoch > self.epoch {
            self.epoch = server.epoch;
            step.key(text!("{id} has not heard from the primary, and becomes the primary."));
        }
        let (Some(Some(old)), None) = (self.keys.insert(id, key), key) else { return };
        let owner = old.value.client;
        let input = finished_exchange(world).filter(|(node, _)| *node == id).map(|(_, exchange)| &exchange.input);
        match input {
            Some(Input::Start) => step.key(text!("{id} restarts without the key of {owner}.")),
            _ if server.key == Some(old) => step.key(text!("By the clock of {id}, the key of {owner} has expired.")),
            Some(Input::Message { from, message: Msg::Delete(_) }) if *from != owner => {
                step.key(text!("{from} deletes the key of {owner} on {id}."));
            }
            _ => {}
        }
    }

    fn follow_client(&mut self, id: NodeId, client: &Client, world: &World<Msg>, step: &mut Step) {
        let stage = client.attempt.as_ref().map(|attempt| attempt.stage);
        let before = self.stages.insert(id, stage).flatten();
        let rival = trusted(world).map(|value| value.client).find(|other| *other != id);
        match (before, stage) {
            (Some(Stage::Asking), Some(Stage::Holding(_))) => {
                step.routine(text!("{id} gets the lock."));
                if let Some(rival) = rival {
                    step.harm(text!("{rival} still trusts its lock, so {id} is a second holder."));
                }
            }
            (Some(Stage::Asking), Some(Stage::BackingOff)) => step.routine(text!("{id} fails to get the lock.")),
            (Some(Stage::Holding(old)), Some(Stage::Holding(new))) if old < new => {
                step.routine(text!("The watchdog of {id} extends the lock."));
            }
            _ => {}
        }
        let cell = match (stage, client.holds(world.steady_clock(id))) {
            _ if !world.is_up(id) => Cell::new("down", Ink::Quiet),
            (_, Some(_)) if rival.is_some() => Cell::new("holds the lock, but not alone", Ink::Wrong),
            (_, Some(_)) => Cell::new("holds the lock", Ink::Series(id.index())),
            (Some(Stage::Holding(_)), None) => Cell::new("is in its job, and its lock has expired", Ink::Pending),
            (Some(_), None) => Cell::new("waits for the lock", Ink::Quiet),
            (None, None) => Cell::new("idle", Ink::Quiet),
        };
        step.show(CLIENTS, id.to_string(), vec![cell]);
    }
}

impl Narrator<Msg> for Keys {
    const TABLES: &[&str] = &[SERVERS, CLIENTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        for (id, server) in world.actors::<Server>() {
            self.follow_server(id, server, world, step);
        }
        for (id, client) in world.actors::<Client>() {
            self.follow_client(id, client, world, step);
        }
        for event in world.history() {
            let HistoryEvent::Return { client, ret: Some(answer), .. } = event else { continue };
            match answer {
                Answer::Written => step.routine(text!("{client} writes its result, and releases the lock.")),
                Answer::Expired => step.key(text!("{client} finds that its lock has expired, and does not write.")),
                Answer::Busy => {}
            }
        }
    }
}
