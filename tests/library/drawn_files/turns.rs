//! The settings of a pattern take turns, so that each is in some file.
//!
//! Chance alone hardly reaches a setting that lies deep within tables, or that is refused without certain others.

use super::file::File;
use super::schema::{ENTRY, NAME, Schema, Setting, is_required, properties};
use faultlab_core::engine::random::Stream;
use toml::{Table, Value};

/// So many files in a row have all settings of their pattern.
pub(super) const ROUND: u64 = 100;

/// How many values a setting tries.
const ATTEMPTS: u32 = 20;

const SHOP_CALLS: &str = "config.services = { shop.calls = [{ to = 'cart' }], cart = {} }";

/// What a setting needs elsewhere in its file, by a part of its path.
const NEEDS: &[(&str, &str)] = &[
    ("aborts", "config.transactions = true"),
    ("automation", "config.discovery = 'poll'"),
    ("config.save", "config.persistence = 'snapshots'"),
    ("reconfigure.[].members", "config.changes = 'joint'"),
    ("transactional_ids", "config.transactions = true"),
    ("*.cache", SHOP_CALLS),
    ("*.calls", SHOP_CALLS),
    ("*.idle_timeout", "config.calls.pool = 4"),
    ("*.known_after", "config.services.shop.probe = '1s'"),
    ("*.load", "workload.ask.shop = 1\nconfig.services.shop.load.rate = '10/s'"),
    ("*.machines", "config = { zones = 1, machines = 6, services.shop.instances = 1 }"),
    ("*.weights", "config.calls.balancer = 'weighted-round-robin'\nconfig.services.shop.instances = 2"),
    ("database.reads", "config.services.shop = { instances = 2, endpoints.shop = {} }\nworkload.ask.'shop/shop' = 1"),
    ("healing.owner", "config.services.shop = { scale = 4, healing.runbooks.shop.action = 'scale-up' }"),
    ("load.every", "config.services.shop.load.for = '1ms'"),
    ("max_connection_age", "config.calls.balancer = 'per-connection'"),
    ("release.errors", "config.services.shop.release.errors = '20%'"),
    ("release.most", "config.services.shop.release = { step = '5%', canary = '1s' }"),
    ("release.sticky", "config.services.shop.release.step = '10%'"),
    ("scale.backlog", "config.queues.orders.consumer = 'shop'\nworkload.ask.orders = 1"),
    ("queues", "config = { services = { shop.calls = ['orders'], billing = {} }, queues.orders.consumer = 'billing' }"),
];

impl File<'_> {
    /// The settings whose turn it is in the file with this number.
    pub(super) fn draw_turn(&mut self, schema: &Schema, number: u64, rng: &mut Stream) {
        let settings: Vec<_> = schema.all_settings().into_iter().filter(Setting::is_own).collect();
        let round = ROUND.min(settings.len() as u64);
        for setting in settings.iter().skip((number % round) as usize).step_by(round as usize) {
            for attempt in 0..ATTEMPTS {
                let drawn = draw(schema, setting, attempt, rng);
                if drawn.is_some_and(|drawn| self.try_change(|file| put(file, setting, drawn))) {
                    break;
                }
            }
        }
    }
}

/// The setting with those that its table requires. After the first attempt it has one neighbour, which it may need.
fn draw(schema: &Schema, setting: &Setting, attempt: u32, rng: &mut Stream) -> Option<Table> {
    let own = *setting.path.last()?;
    let neighbours: Vec<_> = properties(setting.table).filter(|(key, _)| *key != "bug").collect();
    let (neighbour, _) = rng.one_of(&neighbours);
    let is_wanted = |key: &String| key == own || is_required(setting.table, key) || attempt > 0 && key == neighbour;
    let wanted = neighbours.into_iter().filter(|(key, _)| is_wanted(key));
    wanted.map(|(key, setting)| Some((key.clone(), schema.draw_setting(key, setting, rng)?))).collect()
}

fn put(file: &mut Table, setting: &Setting, drawn: Table) {
    let path = setting.path.join(".");
    for (_, needs) in NEEDS.iter().filter(|(part, _)| path.contains(part)) {
        merge(file, needs.parse().unwrap());
    }
    let [first, between @ .., _] = &setting.path[..] else { return };
    let name = if between.contains(&"queues") { "orders" } else { "shop" };
    let mut place = file.entry(*first).or_insert(Table::new().into());
    for step in between {
        place = match *step {
            ENTRY => first_entry(place),
            NAME => as_table(place).entry(name).or_insert(Table::new().into()),
            key => as_table(place).entry(key).or_insert(Table::new().into()),
        };
    }
    let table = as_table(place);
    // A call goes to one service, or to one of several.
    if drawn.contains_key("one_of") {
        table.remove("to");
    }
    table.extend(drawn);
}

fn merge(table: &mut Table, other: Table) {
    for (key, value) in other {
        match (table.get_mut(&key), value) {
            (Some(Value::Table(inner)), Value::Table(other)) => merge(inner, other),
            (_, value) => _ = table.insert(key, value),
        }
    }
}

/// A table takes the place of its short form.
fn as_table(place: &mut Value) -> &mut Table {
    if !place.is_table() {
        *place = Table::new().into();
    }
    place.as_table_mut().unwrap()
}

fn first_entry(place: &mut Value) -> &mut Value {
    if place.as_array().is_none_or(Vec::is_empty) {
        *place = vec![Table::new()].into();
    }
    &mut place[0]
}
