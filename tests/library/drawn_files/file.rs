//! A whole scenario file, drawn from its number.

use super::values::Schema;
use faultlab::engine::Span;
use faultlab::engine::random::{Domain, Stream};
use faultlab::scenario::AnyPattern;
use toml::{Table, Value};

/// How many events a run may handle. A file that needs more is judged up to there.
const EVENTS: u64 = 60_000;

/// What a file may say about its machines and links: the table, the setting, one in how many files says it, and its values.
const SURROUNDINGS: &[(&str, &str, u64, &[&str])] = &[
    (
        "network",
        "latency",
        2,
        &[
            "'100us..500us'",
            "'100us..500us'",
            "'1ms'",
            "{ mean = '3ms' }",
            "{ median = '2ms', p99 = '40ms' }",
            "'20ms..40ms'",
            "{ median = '40ms', p99 = '150ms' }",
            "'100ms..200ms'",
        ],
    ),
    ("network", "loss", 3, &["'0%'", "'0%'", "'0.1%'", "'1%'", "'5%'"]),
    ("network", "duplicate", 3, &["'0%'", "'0%'", "'0.1%'", "'5%'"]),
    ("network", "reorder", 6, &["'0%'", "'1%'", "'10%'"]),
    ("network", "fifo", 6, &["true"]),
    ("network", "bandwidth", 6, &["'100kB/s'", "'1MB/s'", "'12MB/s'"]),
    ("disk", "sync", 3, &["'0s'", "'50us'", "'5ms..10ms'", "'50ms'", "{ median = '2ms', p99 = '100ms' }"]),
    ("network", "reorder_delay", 12, &["'0s..5ms'", "'100ms..1s'"]),
    ("network", "max_in_flight", 20, &["10", "100"]),
    ("disk", "on_crash", 8, &["'lose'", "'prefix'", "'torn'", "'subset'"]),
    ("disk", "barrier", 40, &["false"]),
    ("disk", "lying_sync", 40, &["'100ms'", "'5s'"]),
    ("limits", "inbox", 20, &["10", "100"]),
    ("nemesis", "kinds", 10, &["['crash', 'partition']", "['pause', 'isolate', 'restart']"]),
    ("nodes", "work", 3, &["'10us'", "'100us'", "'100us'", "'1ms'", "'1ms'", "'5ms'"]),
];

/// Faults that end, and that every pattern survives.
const FAULTS: &[&str] = &[
    "crash = 'random'",
    "crash = 'all'",
    "pause = 'random'",
    "partition = ['minority', 'rest']",
    "slow = { who = 'random', disk = 10 }",
    "surge = 3",
    "one_way = { from = 'random', to = 'all' }",
    "bridge = 'random'",
    "ring = 'all'",
    "stall = 'random'",
    "disk_full = 'random'",
    "disk_error = 'random'",
    "clog = { from = 'random' }",
    "degrade = { from = 'random', loss = '30%' }",
    "duplicate = '20%'",
    "corrupt = { share = '10%' }",
];

/// The text of the file with this number. It is valid, and plants no bug.
pub(crate) fn draw(pattern: &dyn AnyPattern, number: u64) -> String {
    let name = pattern.name();
    let rng = &mut Stream::new(number, Domain::Plan, name.bytes().map(u64::from).sum());
    let duration = Span::from_secs(rng.one_of(&[3, 5, 10, 10, 10, 30, 30, 60, 300]));
    let head =
        format!("title = '{name} {number}'\npattern = '{name}'\nduration = '{duration}'\nlimits.events = {EVENTS}");
    let mut file = File { pattern, table: head.parse().unwrap() };
    file.draw_settings(rng);
    for (table, setting, rarity, values) in SURROUNDINGS {
        if rng.below(*rarity) == 0 {
            file.try_setting(table, setting, value(rng.one_of(values)));
        }
    }
    if rng.below(3) == 0 {
        file.draw_clock(rng);
    }
    if rng.below(8) == 0 {
        file.draw_region(rng);
    }
    // How soon someone on call must find a cause is a demand of the user, like the bounds of `[expect]`.
    file.try_setting("expect", "ignores", value("['the-cause-is-found-in-time']"));
    for _ in 0..rng.one_of(&[0, 0, 1, 1, 2]) {
        let at = duration.times(1 + rng.below(6)) / 10;
        let lasts = duration / rng.one_of(&[100, 30, 10, 5]);
        file.try_entry("fault", &format!("{{ at = '{at}', for = '{lasts}', {} }}", rng.one_of(FAULTS)));
    }
    file.table.to_string()
}

fn value(text: &str) -> Value {
    text.parse().unwrap_or_else(|error| panic!("{text}: {error}"))
}

/// A file that is valid after each change.
struct File<'p> {
    pattern: &'p dyn AnyPattern,
    table: Table,
}

impl File<'_> {
    /// About four settings of `[config]`, and two of `[workload]`. Half of the files name a profile, if there is one.
    fn draw_settings(&mut self, rng: &mut Stream) {
        let schema = Schema(self.pattern.schema().to_value());
        for (table, wanted) in [("config", 4), ("workload", 2)] {
            let mut settings = schema.settings(table);
            // Other settings name services, so those come first.
            settings.sort_by_key(|(name, _)| *name != "services");
            for (name, setting) in settings.iter().filter(|(name, _)| *name != "bug") {
                let drawn = match name.as_str() {
                    "services" if setting["type"] == "object" => Some(schema.services(setting, rng)),
                    "queues" => {
                        self.draw_queue(&schema, setting, rng);
                        continue;
                    }
                    "profile" | "pace" | "calls" => schema.draw(setting, rng).filter(|_| rng.below(2) == 0),
                    _ => schema.draw(setting, rng).filter(|_| rng.below(settings.len() as u64 + 2) < wanted),
                };
                if let Some(drawn) = drawn {
                    self.try_setting(table, name, drawn);
                }
            }
        }
    }

    /// A queue between the shop and a consumer.
    fn draw_queue(&mut self, schema: &Schema, setting: &serde_json::Value, rng: &mut Stream) {
        let Some(Value::Table(mut queue)) = schema.draw(&setting["additionalProperties"], rng) else { return };
        let mut changed = self.table.clone();
        let Some(Value::Table(config)) = changed.get_mut("config").filter(|_| rng.below(3) == 0) else { return };
        let Some(Value::Table(services)) = config.get_mut("services") else { return };
        services.insert("billing".into(), Table::new().into());
        let calls = services["shop"].as_table_mut().unwrap().entry("calls").or_insert(Value::Array(Vec::new()));
        calls.as_array_mut().unwrap().push("orders".into());
        queue.insert("consumer".into(), "billing".into());
        config.insert("queues".into(), Table::from_iter([("orders".to_owned(), queue.into())]).into());
        self.keep_if_valid(changed);
    }

    /// One node lies far from the others.
    fn draw_region(&mut self, rng: &mut Stream) {
        let node = self.draw_node(rng);
        self.try_setting("regions", "far", vec![node].into());
        let latency = rng.one_of(&["5ms", "20ms..40ms", "100ms"]);
        let link = format!("[{{ from = {{ region = 'far' }}, to = '*', both_ways = true, latency = '{latency}' }}]");
        self.try_setting("network", "link", value(&link));
    }

    fn draw_node(&self, rng: &mut Stream) -> String {
        let mut nodes = self.pattern.load("drawn", &self.table.to_string()).unwrap().nodes();
        nodes.swap_remove(rng.below(nodes.len() as u64) as usize).0
    }

    /// A clock that is off, and runs as wrong as a good crystal, a bad one, or a broken one.
    fn draw_clock(&mut self, rng: &mut Stream) {
        let one = &self.draw_node(rng);
        let node = rng.one_of(&["all", one, one]);
        let offset = rng.one_of(&["0s", "0s", "50ms", "-2s", "10m"]);
        let drift = rng.one_of(&["200ppm", "-200ppm", "200ppm", "-200ppm", "1%", "-1%", "4%", "-4%", "30%", "-30%"]);
        self.try_entry("clock", &format!("{{ node = '{node}', offset = '{offset}', drift = '{drift}' }}"));
    }

    fn try_setting(&mut self, table: &str, setting: &str, value: Value) {
        let mut changed = self.table.clone();
        let table = changed.entry(table).or_insert_with(|| Table::new().into());
        table.as_table_mut().unwrap().insert(setting.to_owned(), value);
        self.keep_if_valid(changed);
    }

    fn try_entry(&mut self, list: &str, entry: &str) {
        let mut changed = self.table.clone();
        changed.entry(list).or_insert_with(|| Value::Array(Vec::new())).as_array_mut().unwrap().push(value(entry));
        self.keep_if_valid(changed);
    }

    fn keep_if_valid(&mut self, changed: Table) {
        if self.pattern.load("drawn", &changed.to_string()).is_ok() {
            self.table = changed;
        }
    }
}
