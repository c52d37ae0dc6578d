//! From typed settings to the text of a scenario, with the comments and the layout that a person would give it.

use super::concise::{self, changed, value};
use super::graph::{Failover, Graph, Service};
use super::model::Model;
use super::sizing::Sizes;
use faultlab_architecture::{Config, Endpoint, Load, MessageQueue};
use faultlab_core::engine::Span;
use faultlab_core::engine::printable::printable;
use serde::Serialize;
use std::fmt::Write as _;
use std::mem::take;
use toml_edit::ser::ValueSerializer;
use toml_edit::{Array, Decor, DocumentMut, Item, Key, Table};

/// How long a line may be before its calls get lines of their own.
const WIDTH: usize = 120;

/// The scenario of a graph without cycles.
pub(super) fn scenario(graph: &Graph, sizes: &Sizes, title: &str) -> String {
    let mut out = String::new();
    graph.about.iter().for_each(|line| comment(&mut out, line));
    out.push_str(&model(graph, sizes, title));
    if sizes.fails {
        out.push_str("\n[expect]\n");
        comment(&mut out, "So many requests fail without any fault that the run would not pass.");
        out.push_str("ignores = [\"it-recovers\"]\n");
    }
    if !graph.ignored.is_empty() {
        out.push_str("\n# Ignored: the scenario does not follow these fields of your files.\n");
        graph.ignored.iter().for_each(|field| comment(&mut out, &format!("- {field}")));
    }
    what_next(&mut out, graph, sizes.fails);
    out
}

/// The system and its load, without faults and expectations.
pub(super) fn model(graph: &Graph, sizes: &Sizes, title: &str) -> String {
    let title = value(printable(title).replace(['\n', '\t'], " "));
    let mut out = format!("title    = {title}\npattern  = \"services\"\nduration = \"{}\"\n", sizes.duration);
    let model = Model::of(graph, sizes);
    print(&mut out, "config", config(model.config(), &model.graph, sizes));
    network(&mut out, graph);
    print(&mut out, "workload", workload(&model.load(), graph));
    out
}

fn config(mut config: Config, graph: &Graph, sizes: &Sizes) -> Table {
    let services = services(&mut config, graph, sizes);
    let queue = |(name, queue)| (name, changed(&queue, &MessageQueue::default(), &[]).into());
    let mut queues = section(take(&mut config.queues).into_iter().map(queue).collect(), "");
    let first = queues.iter().next().map_or(String::new(), |(name, _)| name.to_owned());
    annotate(&mut queues, &first, ["A queue that is not `replicated` is one broker."]);
    let mut calls = section(concise::policy(take(&mut config.calls)), "");
    let slowest = &graph.services[sizes.slowest_service].name;
    let note = format!(
        "A guess: twice as long as slow answers take, such as those of {slowest}. A long timeout hides the harm that a slow \
         service does, so set what your callers have."
    );
    annotate(&mut calls, "timeout", [note]);
    let mut table = section(changed(&config, &Config { services: [].into(), ..Config::default() }, &[]), "");
    annotate(&mut table, "guessed", ["`impact` marks what rests on these. Take out what you have corrected."]);
    table.extend([("services", services), ("queues", queues), ("calls", calls)]);
    table
}

/// Takes the services out of the settings, callers before the called.
fn services(config: &mut Config, graph: &Graph, sizes: &Sizes) -> Table {
    // Sizes, probes and autoscalers are too much for one line, so then each service gets a table.
    let has_rows = graph.services.iter().all(|service| service.operation.is_plain());
    let mut plain = toml::Table::new();
    let mut with_tables = Vec::new();
    for place in graph.order() {
        let service = &graph.services[place];
        let mut settings = config.services.remove(&service.name).expect("services have distinct names");
        let endpoints = take(&mut settings.endpoints);
        // What a file states or a comment names stays, even if it is the default.
        let has_time = service.work.time.is_some() || settings.wait.is_some();
        let shown = [has_time.then_some("time"), service.operation.workers.map(|_| "workers")];
        let fields = concise::service(&settings, &Vec::from_iter(shown.into_iter().flatten()));
        if has_rows && endpoints.is_empty() {
            plain.insert(service.name.clone(), fields.into());
        } else {
            with_tables.push((service, fields, endpoints));
        }
    }
    // The comments that go before the next header.
    let mut above = String::new();
    remarks(&mut above, graph, sizes);
    let mut all = if plain.is_empty() { rows(plain, "") } else { rows(plain, &take(&mut above)) };
    graph.services.iter().for_each(|service| annotate(&mut all, &service.name, &service.notes));
    for (service, fields, endpoints) in with_tables {
        service.notes.iter().for_each(|note| comment(&mut above, note));
        let has_header = !fields.is_empty() || endpoints.is_empty();
        let mut table = section(fields, &if has_header { take(&mut above) } else { String::new() });
        table.set_implicit(!has_header);
        let endpoints = service.endpoints.iter().map(|endpoint| {
            let settings = &endpoints[&endpoint.name];
            let fields = changed(settings, &Endpoint::default(), &[]);
            (endpoint.name.clone(), concise::with_calls(fields, &settings.calls).into())
        });
        table.insert("endpoints", rows(endpoints.collect(), &take(&mut above)).into());
        all.insert(&service.name, table.into());
    }
    all
}

/// What the reader should know about the settings of all services.
fn remarks(out: &mut String, graph: &Graph, sizes: &Sizes) {
    if sizes.workers.iter().any(Option::is_some) {
        comment(out, "Where there are `workers`, their number is a guess: enough for twice the load.");
    }
    if sizes.computing.iter().any(Option::is_some) {
        comment(
            out,
            "Where there is a `cpu_limit`, a request computes for `time` and needs no core for `wait`. That split is a guess.",
        );
    }
    if graph.services.iter().any(|service| service.operation.has_no_limit) {
        comment(out, "A pod with an autoscaler and no CPU limit has `cores` in its place, which are a guess.");
    }
    if graph.services.iter().any(|service| service.operation.pod.is_some()) {
        comment(out, "How long callers go on asking a pod that is gone, `known_after`, is a guess.");
    }
    for (machine, number) in graph.machines().iter().zip(1..) {
        comment(out, &format!("Machine {number} is {machine}."));
    }
    let replicated = graph.services.iter().filter(|service| service.is_stateful && service.instances > Some(1));
    let kinds = Vec::from_iter(replicated.map(Service::failover_of_replicas));
    for (_, remark) in REPLICAS.iter().filter(|(kind, _)| kinds.contains(kind)) {
        comment(out, remark);
    }
}

/// What the scenario says if services that keep data have several instances.
const REPLICAS: [(Option<Failover>, &str); 3] = [
    (
        Some(Failover::Manual),
        "No file says that a replica of a `database` takes the place of its primary. If one does, set `failover`.",
    ),
    (Some(Failover::Automatic), "A `failover` of 30s is a guess: it is the default of Patroni."),
    (
        None,
        "The instances of a `stateful` service stand in for each other at once. If one is a primary, set `database`.",
    ),
];

fn network(out: &mut String, graph: &Graph) {
    const AT_ONCE: Span = Span::from_micros(1);
    let Some(hop) = graph.hop else { return };
    out.push_str("\n[network]\n");
    if hop <= AT_ONCE {
        comment(out, "The times of the services include the network.");
    }
    let _ = writeln!(out, "latency = \"{hop}\"");
    if graph.clients_are_near && hop > AT_ONCE {
        comment(out, "The traces do not show the way from the clients.");
        let _ = writeln!(out, "link    = [{{ from = \"c1\", to = \"*\", both_ways = true, latency = \"{AT_ONCE}\" }}]");
    }
}

fn workload(load: &Load, graph: &Graph) -> Table {
    let mut settings = changed(load, &Load::default(), &["pace"]);
    if let Some(call) = settings.get_mut("call") {
        *call = concise::policy(load.call).into();
    }
    let mut table = section(settings, "");
    annotate(&mut table, "pace", Some(&graph.pace.note).filter(|note| !note.is_empty()));
    if table.get("ask").is_some_and(|ask| "ask  = ".len() + ask.to_string().len() > WIDTH) {
        table.remove("ask");
        let weights = load.ask.iter().map(|(name, weight)| (name.clone(), value(weight)));
        table.insert("ask", section(weights.collect(), "").into());
    }
    table
}

/// How to go on: a fault in the service that most depends on, and expectations.
fn what_next(out: &mut String, graph: &Graph, expects: bool) {
    let name = &graph.services[graph.busiest()].name;
    let _ = write!(
        out,
        "\n# What happens if {name} is slow for ten seconds, and does it come back? Remove the marks to see it.\n\
         # [[fault]]\n# at   = \"20s\"\n# for  = \"10s\"\n# slow = {{ who = \"{name}\", work = 20 }}\n"
    );
    if !expects {
        out.push_str("#\n# [expect]\n# operations_failed = \"< 100\"\n# settles_within    = \"5s\"\n");
    }
}

fn print(out: &mut String, name: &str, table: Table) {
    let _ = write!(out, "{}", DocumentMut::from(Table::from_iter([(name, table)])));
}

/// A table with its values in a column, and with these comments before its header. An empty one has no header.
fn section(settings: toml::Table, above: &str) -> Table {
    // A few long names may stand out.
    let width = settings.keys().map(String::len).max().unwrap_or(0).min(28);
    let mut table = Table::new();
    table.set_implicit(true);
    table.decor_mut().set_prefix(format!("\n{above}"));
    for (name, setting) in settings {
        let mut value = setting.serialize(ValueSerializer::new()).expect("it is TOML already");
        if let Some(list) = value.as_array_mut().filter(|list| width + 3 + list.to_string().len() > WIDTH) {
            break_up(list);
        }
        let gap = " ".repeat(width.saturating_sub(name.len()) + 1);
        table.insert_formatted(&Key::new(name).with_leaf_decor(Decor::new("", gap)), Item::Value(value));
    }
    table
}

/// The same for a table of tables, each in one line. The lists of one that is too long are broken up.
fn rows(settings: toml::Table, above: &str) -> Table {
    let mut table = section(settings, above);
    for (name, row) in table.iter_mut() {
        let gap = name.leaf_decor().suffix().and_then(|gap| gap.as_str()).unwrap_or_default();
        let is_long = format!("{}{gap}= {row}", name.get()).len() > WIDTH;
        let fields = row.as_inline_table_mut().filter(|_| is_long).into_iter().flat_map(|row| row.iter_mut());
        fields.filter_map(|(_, field)| field.as_array_mut()).for_each(break_up);
    }
    table
}

/// Gives each item a line.
fn break_up(list: &mut Array) {
    list.iter_mut().for_each(|item| item.decor_mut().set_prefix("\n    "));
    list.set_trailing_comma(true);
    list.set_trailing("\n");
}

/// Puts comments before a key, if the table has it.
fn annotate(table: &mut Table, key: &str, notes: impl IntoIterator<Item: AsRef<str>>) {
    let Some(mut key) = table.key_mut(key) else { return };
    let mut above = String::new();
    notes.into_iter().for_each(|note| comment(&mut above, note.as_ref()));
    key.leaf_decor_mut().set_prefix(above);
}

/// Adds a comment, broken into lines. What it quotes from files cannot end it.
fn comment(out: &mut String, text: &str) {
    let mut width = 0;
    for word in printable(text).split_whitespace() {
        let length = word.chars().count();
        let begins = width == 0 || width + 1 + length > WIDTH;
        out.push_str(match (begins, width) {
            (true, 0) => "# ",
            (true, _) => "\n# ",
            (false, _) => " ",
        });
        out.push_str(word);
        width = if begins { 2 + length } else { width + 1 + length };
    }
    out.push('\n');
}
