//! A whole scenario file, drawn from its number.

use super::faults::has_lasting_fault;
use super::schema::Schema;
use faultlab_core::engine::Span;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::trace::RecordKind;
use faultlab_scenario::{AnyPattern, RunOptions};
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
    ("network", "queue", 4, &["'16kB'", "'1MB'"]),
    (
        "network",
        "order",
        12,
        &["{ by = 'pos', within = '10ms' }", "{ by = 'pct', within = '40ms', depth = 2, every = '200ms' }"],
    ),
    ("disk", "on_crash", 8, &["'lose'", "'prefix'", "'torn'", "'subset'"]),
    ("disk", "barrier", 40, &["false"]),
    ("disk", "lying_sync", 40, &["'all'"]),
    ("limits", "inbox", 20, &["10", "100"]),
    ("limits", "trace", 40, &["1000"]),
    ("nodes", "work", 3, &["'10us'", "'100us'", "'100us'", "'1ms'", "'1ms'", "'5ms'"]),
];

/// The names of regions, and how each is selected.
const REGIONS: &[(&str, &str)] = &[("far", "region = 'far'"), ("zone-1", "zone = 1"), ("machine-1", "machine = 1")];

/// What may be special about the links of a node that lies far from the others.
const LINKS: &[&str] = &[
    "latency = '5ms'",
    "latency = '20ms..40ms', loss = '5%', duplicate = '5%'",
    "latency = '100ms', fifo = true",
    "bandwidth = '100kB/s', queue = '16kB'",
    "reorder = '30%', reorder_delay = '0s..200ms'",
];

/// The text of the file with this number. It is valid, and plants no bug.
pub(crate) fn draw(pattern: &dyn AnyPattern, number: u64) -> String {
    let name = pattern.name();
    let rng = &mut Stream::new(number, Domain::Plan, name.bytes().map(u64::from).sum());
    let duration = Span::from_secs(rng.one_of(&[3, 5, 10, 10, 10, 30, 30, 60, 300]));
    let head =
        format!("title = '{name} {number}'\npattern = '{name}'\nduration = '{duration}'\nlimits.events = {EVENTS}");
    let mut file = File { pattern, table: head.parse().unwrap() };
    let schema = Schema(pattern.schema().to_value());
    file.draw_settings(&schema, rng);
    file.draw_turn(&schema, number, rng);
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
    if rng.below(10) == 0 {
        file.draw_nemesis(rng);
    }
    file.draw_faults(number, duration, rng);
    if rng.below(10) == 0 {
        file.draw_operations(duration, rng);
    }
    if rng.below(4) == 0 {
        file.table.insert("measure_from".into(), (duration / 2).to_string().into());
    }
    // How soon someone on call must find a cause is a demand of the user, like the bounds of `[expect]`.
    file.try_to_ignore("the-cause-is-found-in-time");
    // Nothing needs to recover from a fault that never ends.
    if has_lasting_fault(&file.table) {
        file.try_to_ignore("it-recovers");
    }
    file.table.to_string()
}

pub(super) fn value(text: &str) -> Value {
    text.parse().unwrap_or_else(|error| panic!("{text}: {error}"))
}

/// A file that is valid after each change.
pub(super) struct File<'p> {
    pub(super) pattern: &'p dyn AnyPattern,
    table: Table,
}

impl File<'_> {
    /// About four settings of `[config]`, and two of `[workload]`. Half of the files name a profile, if there is one.
    fn draw_settings(&mut self, schema: &Schema, rng: &mut Stream) {
        for (table, wanted) in [("config", 4), ("workload", 2)] {
            let mut settings = schema.settings(table);
            // Other settings name services, so those come first.
            settings.sort_by_key(|(name, _)| *name != "services");
            for (name, setting) in settings.iter().filter(|(name, _)| *name != "bug") {
                let drawn = match name.as_str() {
                    "services" if setting["type"] == "object" => {
                        self.draw_services(schema, rng);
                        continue;
                    }
                    "queues" => {
                        self.draw_queue(schema, setting, rng);
                        continue;
                    }
                    "data" if table == "workload" => {
                        self.draw_examples(rng);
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

    /// One to three services, of which each calls the next. Settings are tried one by one, since many contradict each other.
    fn draw_services(&mut self, schema: &Schema, rng: &mut Stream) {
        let names = &["shop", "cart", "database"][..=rng.below(3) as usize];
        let services = names.iter().enumerate().map(|(index, name)| match names.get(index + 1) {
            Some(next) => format!("{name}.calls = [{{ to = '{next}' }}]"),
            None => format!("{name} = {{}}"),
        });
        self.try_setting("config", "services", value(&format!("{{ {} }}", Vec::from_iter(services).join(", "))));
        for name in names {
            for (setting, drawn) in schema.some_of("Service", rng).into_iter().filter(|(key, _)| key != "calls") {
                self.try_change(|file| {
                    file["config"]["services"][name].as_table_mut().unwrap().insert(setting, drawn);
                });
            }
        }
        for name in &names[..names.len() - 1] {
            for (setting, drawn) in schema.some_of("Call", rng).into_iter().filter(|(key, _)| key != "to") {
                self.try_change(|file| {
                    file["config"]["services"][name]["calls"][0].as_table_mut().unwrap().insert(setting, drawn);
                });
            }
        }
    }

    /// A queue between the shop and a consumer.
    fn draw_queue(&mut self, schema: &Schema, setting: &serde_json::Value, rng: &mut Stream) {
        let Some(Value::Table(mut queue)) = schema.draw(&setting["additionalProperties"], rng) else { return };
        if !self.table.contains_key("config") || rng.below(3) > 0 {
            return;
        }
        self.try_change(|file| {
            let config = file["config"].as_table_mut().unwrap();
            let Some(Value::Table(services)) = config.get_mut("services") else { return };
            services.insert("billing".into(), Table::new().into());
            let calls = services["shop"].as_table_mut().unwrap().entry("calls").or_insert(Value::Array(Vec::new()));
            calls.as_array_mut().unwrap().push("orders".into());
            queue.insert("consumer".into(), "billing".into());
            config.insert("queues".into(), Table::from_iter([("orders".to_owned(), queue.into())]).into());
        });
    }

    /// A table of examples to learn from, in one of four files.
    fn draw_examples(&mut self, rng: &mut Stream) {
        if rng.below(4) > 0 {
            return;
        }
        let mut data = "note,site,age,weight,ill\n".to_owned();
        for row in 0..rng.one_of(&[40, 200]) {
            let age = rng.below(90);
            data += &format!("{row},{},{age},{},{}\n", row % 4, 40 + rng.below(60), age + rng.below(30) > 60);
        }
        let mut settings: Table = "label = 'ill'\nignore = ['note']".parse().unwrap();
        settings.insert("data".into(), data.into());
        if rng.below(2) == 0 {
            settings.insert("client".into(), "site".into());
        }
        self.try_change(|file| {
            file.entry("workload").or_insert_with(|| Table::new().into()).as_table_mut().unwrap().extend(settings);
        });
    }

    /// Operations that the workload might ask for, in another order and at other times, some of them at once.
    fn draw_operations(&mut self, duration: Span, rng: &mut Stream) {
        let mut short = self.table.clone();
        short["limits"]["events"] = 3_000.into();
        let scenario = self.pattern.load("drawn", &short.to_string()).unwrap();
        let trace = scenario.run(&RunOptions { trace: true, seed: None }).trace.unwrap();
        let asked = trace.records.iter().filter_map(|record| match &record.what {
            RecordKind::Invoke { text, .. } => Some((&trace.header.nodes[record.node?.index()].name, text)),
            _ => None,
        });
        let asked: Vec<_> = asked.collect();
        for _ in 0..asked.len().min(rng.one_of(&[1, 4, 12])) {
            let (client, ask) = rng.one_of(&asked);
            let at = duration.times(rng.below(16)) / 20;
            let ask = Value::from(ask.as_str());
            self.try_entry("operation", &format!("{{ at = '{at}', client = '{client}', ask = {ask} }}"));
        }
    }

    /// One node lies far from the others.
    fn draw_region(&mut self, rng: &mut Stream) {
        let node = self.draw_node(rng);
        let (region, from) = rng.one_of(REGIONS);
        self.try_setting("regions", region, vec![node].into());
        let link = format!("[{{ from = {{ {from} }}, to = '*', both_ways = true, {} }}]", rng.one_of(LINKS));
        self.try_setting("network", "link", value(&link));
    }

    pub(super) fn draw_node(&self, rng: &mut Stream) -> String {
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

    pub(super) fn try_setting(&mut self, table: &str, setting: &str, value: Value) {
        self.try_change(|file| {
            let table = file.entry(table).or_insert_with(|| Table::new().into());
            table.as_table_mut().unwrap().insert(setting.to_owned(), value);
        });
    }

    pub(super) fn try_entry(&mut self, list: &str, entry: &str) {
        self.try_change(|file| {
            file.entry(list).or_insert_with(|| Value::Array(Vec::new())).as_array_mut().unwrap().push(value(entry));
        });
    }

    fn try_to_ignore(&mut self, property: &str) {
        let known = self.table.get("expect").and_then(|expect| expect["ignores"].as_array());
        let mut ignores = known.cloned().unwrap_or_default();
        ignores.push(property.into());
        self.try_setting("expect", "ignores", ignores.into());
    }

    /// Keeps a change if the file is valid with it, and tells whether it is.
    pub(super) fn try_change(&mut self, change: impl FnOnce(&mut Table)) -> bool {
        let mut changed = self.table.clone();
        change(&mut changed);
        let is_valid = self.pattern.load("drawn", &changed.to_string()).is_ok();
        if is_valid {
            self.table = changed;
        }
        is_valid
    }
}
