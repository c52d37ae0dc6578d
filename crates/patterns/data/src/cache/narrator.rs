//! A run in plain words: what the database and the cache hold, and who changes it.

use super::REJECTED_FILLS;
use super::message::{ABSENT, Answer, CACHE, DATABASE, Key, Msg, Timer, Version};
use super::store::{Entry, Store};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const COPIES: &str = "The database and the cache";
/// The table has room for the first keys only.
const SHOWN: Key = 4;

pub(super) struct Copies {
    pub(super) rows: u32,
}

impl Copies {
    fn current(&self, world: &World<Msg>, key: Key) -> Version {
        world.confirmed(DATABASE).version(key, self.rows)
    }

    fn show(&self, world: &World<Msg>, cache: &Store, key: Key, step: &mut Step) {
        let current = self.current(world, key);
        let row = match current {
            ABSENT => Cell::new("database: no row", Ink::Quiet),
            _ => Cell::new(text!("database: version {current}"), Ink::Plain),
        };
        let ink = |version| if version < current { Ink::Wrong } else { Ink::Done };
        let entry = match cache.entries.get(&key) {
            None => Cell::new("cache: empty", Ink::Quiet),
            Some(Entry::Leased(_)) => Cell::new("cache: leased to a reader", Ink::Pending),
            Some(&Entry::Value(ABSENT)) => Cell::new("cache: no row", ink(ABSENT)),
            Some(&Entry::Value(version)) => Cell::new(text!("cache: version {version}"), ink(version)),
        };
        step.show(COPIES, text!("key {key}"), vec![row, entry]);
    }

    fn tell_message(&self, world: &World<Msg>, from: NodeId, message: &Msg, exchange: &Exchange<Msg>, step: &mut Step) {
        let answer = exchange.sent().next().map(|(_, answer)| answer);
        match (message, answer) {
            (Msg::Get { key, .. }, Some(Msg::Miss { .. })) => {
                step.routine(text!("{from} misses key {key} in the cache."));
            }
            (Msg::Select { key, .. }, Some(Msg::Row { version: version @ 1.., .. })) => {
                step.routine(text!("The database reads version {version} of key {key} for {from}."));
            }
            (Msg::Update { key, .. }, Some(Msg::Row { version, .. })) => {
                step.routine(text!("The database writes version {version} of key {key} for {from}."));
            }
            (Msg::Fill { key, .. }, _) if exchange.has_counted(REJECTED_FILLS) => {
                step.key(text!("The cache rejects a value of key {key} from {from}, whose lease is not valid."));
            }
            (Msg::Fill { key, version: version @ 1.., .. } | Msg::Set { key, version }, _) => {
                if *version < self.current(world, *key) {
                    step.key(text!("The cache stores the old version {version} of key {key} from {from}."));
                } else {
                    step.routine(text!("The cache stores version {version} of key {key} from {from}."));
                }
            }
            (Msg::Delete { key, .. }, _) => step.routine(text!("The cache gets a delete of key {key} from {from}.")),
            (Msg::Invalidate { .. }, _) => step.routine("The cache gets deletes from change capture."),
            _ => {}
        }
    }
}

impl Narrator<Msg> for Copies {
    const TABLES: &[&str] = &[COPIES];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some((_, exchange)) = finished_exchange(world) {
            match &exchange.input {
                Input::Message { from, message } => self.tell_message(world, *from, message, exchange, step),
                Input::Timer(Timer::Expire(key)) => step.routine(text!("The entry of key {key} expires.")),
                _ => {}
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { client, ret: Some(Answer::Read { key, version }), .. } = event
                && *version < self.current(world, *key)
            {
                step.routine(text!("{client} returns the old version {version} of key {key}."));
            }
        }
        if world.changed().iter().any(|node| [CACHE, DATABASE].contains(node)) {
            let cache = world.actor::<Store>(CACHE).expect("the second node is the cache");
            for key in 1..=self.rows.clamp(1, SHOWN) {
                self.show(world, cache, key, step);
            }
        }
    }
}
