//! From the graph to the text of a scenario, as a person would have written it.

use super::branches::{self, Branches};
use super::declared::is_broker;
use super::graph::{ALWAYS, Call, Failover, Graph, Service, Takes, Target, Way, Work};
use super::guesses;
use super::names::distinct;
use super::numbers::{clamped, length, rate, rounded};
use super::sizing::Sizes;
use faultlab_core::engine::Share;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::printable::printable;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::Write as _;
use toml::{Table, Value};

/// How long a line may be before its calls get lines of their own.
const WIDTH: usize = 120;

/// The names of queues by their consumers.
type Queues = OrderedMap<Target, String>;

/// What calls go to, beside services and their endpoints.
struct Places {
    queues: Queues,
    branches: Branches,
}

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
    let title = Value::from(printable(title).replace(['\n', '\t'], " "));
    let mut out = format!("title    = {title}\npattern  = \"services\"\nduration = \"{}\"\n", sizes.duration);
    let guessed = Value::from(guesses::names(graph, sizes));
    out.push_str(&format!(
        "\n[config]\n# `impact` marks what rests on these. Take out what you have corrected.\nguessed = {guessed}\n"
    ));
    let mut graph = graph.clone();
    graph.add_limits(&sizes.limits);
    let places = Places { queues: queues(&graph), branches: branches::split(&mut graph) };
    let graph = &graph;
    let queues = &places.queues;
    out.push_str(&guesses::unconfirmed(graph, queues.values()));
    services(&mut out, graph, sizes, &places);
    if !queues.is_empty() {
        out.push_str("\n[config.queues]\n");
        comment(&mut out, "A queue that is not `replicated` is one broker.");
        let width = widest(queues.values().map(String::as_str));
        for (consumer, queue) in queues {
            let replicated = if is_in_cluster(graph, *consumer) { ", replicated = true" } else { "" };
            let _ = writeln!(out, "{queue:width$} = {{ consumer = \"{}\"{replicated} }}", name(graph, *consumer));
        }
    }
    if let Some(mesh) = graph.mesh {
        let _ = writeln!(out, "\n[config.calls]\nprofile = \"{mesh}\"");
    } else if let Some(timeout) = sizes.timeout {
        out.push_str("\n[config.calls]\n");
        let slowest = &graph.services[sizes.slowest_service].name;
        let note = format!(
            "A guess: twice as long as slow answers take, such as those of {slowest}. A long timeout hides the harm that a slow \
             service does, so set what your callers have."
        );
        comment(&mut out, &note);
        let _ = writeln!(out, "timeout = \"{timeout}\"");
    }
    network(&mut out, graph);
    workload(&mut out, graph, sizes.pace);
    out
}

/// A queue for each service or endpoint that gets messages.
fn queues(graph: &Graph) -> Queues {
    let calls = graph.services.iter().flat_map(Service::calls);
    let consumers: OrderedSet<Target> = calls.filter(|call| call.way == Way::Queued).map(|call| call.to).collect();
    let wanted = consumers.iter().map(|consumer| format!("{}-queue", graph.services[consumer.service].name));
    let names = distinct(graph.services.iter().map(|service| service.name.clone()).chain(wanted));
    consumers.iter().copied().zip(names.into_iter().skip(graph.services.len())).collect()
}

/// Whether the messages for a consumer come from several brokers.
fn is_in_cluster(graph: &Graph, consumer: Target) -> bool {
    let sends = |service: &&Service| service.calls().any(|call| call.way == Way::Queued && call.to == consumer);
    // In a recording, the producer sends to the queue and calls the broker.
    let called = graph.services.iter().filter(|service| !service.is_stateful).filter(sends).flat_map(Service::calls);
    let called: OrderedSet<usize> = called.map(|call| call.to.service).collect();
    let called = called.into_iter().map(|place| &graph.services[place]).filter(|service| is_broker(&service.known_as));
    let brokers = graph.services.iter().filter(sends).chain(called).filter(|service| service.is_stateful);
    brokers.map(|broker| broker.instances.unwrap_or(1)).fold(0, u64::saturating_add) > 1
}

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

fn services(out: &mut String, graph: &Graph, sizes: &Sizes, places: &Places) {
    out.push('\n');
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
    let kinds = Vec::from_iter(replicated.map(failover));
    for (_, remark) in REPLICAS.iter().filter(|(kind, _)| kinds.contains(kind)) {
        comment(out, remark);
    }
    let order = graph.order();
    // Sizes, probes and autoscalers are too much for one line, so then each service gets a table.
    let is_operated = |service: &Service| !service.operation.written(1).keys().all(|key| key == "profile");
    let has_rows = !graph.services.iter().any(is_operated);
    let (plain, with_tables): (Vec<usize>, Vec<usize>) =
        order.into_iter().partition(|place| has_rows && graph.services[*place].endpoints.is_empty());
    let width = widest(plain.iter().map(|place| &*graph.services[*place].name));
    if !plain.is_empty() {
        out.push_str("[config.services]\n");
    }
    for place in plain.iter().copied() {
        let service = &graph.services[place];
        service.notes.iter().for_each(|note| comment(out, note));
        row(out, &service.name, width, fields(graph, place, sizes, places));
    }
    for (number, place) in with_tables.into_iter().enumerate() {
        let service = &graph.services[place];
        let fields = fields(graph, place, sizes, places);
        if number > 0 || !plain.is_empty() {
            out.push('\n');
        }
        service.notes.iter().for_each(|note| comment(out, note));
        if !fields.is_empty() || service.endpoints.is_empty() {
            let _ = writeln!(out, "[config.services.{}]", service.name);
        }
        let width = widest(fields.keys().map(String::as_str));
        for (key, value) in &fields {
            let _ = writeln!(out, "{key:width$} = {}", in_a_line(value, width + 3));
        }
        if service.endpoints.is_empty() {
            continue;
        }
        let gap = if fields.is_empty() { "" } else { "\n" };
        let _ = writeln!(out, "{gap}[config.services.{}.endpoints]", service.name);
        let width = widest(service.endpoints.iter().map(|endpoint| &*endpoint.name));
        for endpoint in &service.endpoints {
            let mut fields = work(graph, &endpoint.work, sizes.computing[place], places);
            // What an endpoint leaves out is as with the service.
            if service.work.errors > 0 && endpoint.work.errors == 0 {
                fields.insert("errors".to_owned(), value(0));
            }
            row(out, &endpoint.name, width, fields);
        }
    }
}

/// A setting as a scenario has it.
pub(super) fn value(setting: impl Serialize) -> Value {
    Value::try_from(setting).expect("TOML can express every setting")
}

/// The same without the keys that it has by default. Those that are `shown` stay, because a reader looks for them.
pub(super) fn concise<T: Serialize + DeserializeOwned + PartialEq>(setting: T, shown: &[&str]) -> Value {
    let whole = value(&setting);
    let Some(mut table) = whole.as_table().cloned() else { return whole };
    let is_default = |key: &str| {
        let mut without = whole.clone();
        without.as_table_mut().map(|table| table.remove(key));
        without.try_into::<T>().is_ok_and(|read| read == setting)
    };
    table.retain(|key, _| shown.contains(&key) || !is_default(key));
    table.into()
}

/// The settings that have a value.
pub(super) fn table<const N: usize>(settings: [(&str, Option<Value>); N]) -> Table {
    settings.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))).collect()
}

/// The width of a column of names. A few long ones may stand out.
fn widest<'n>(names: impl Iterator<Item = &'n str>) -> usize {
    names.map(str::len).max().unwrap_or(0).min(28)
}

/// A value after so many columns. A list that does not fit there gets a line for each item.
fn in_a_line(value: &Value, before: usize) -> String {
    let whole = value.to_string();
    match value.as_array().filter(|_| before + whole.len() > WIDTH) {
        Some(items) => items.iter().fold("[\n".to_owned(), |text, item| format!("{text}    {item},\n")) + "]",
        None => whole,
    }
}

fn row(out: &mut String, name: &str, width: usize, fields: Table) {
    let mut line = Value::from(fields.clone()).to_string();
    if width.max(name.len()) + 3 + line.len() > WIDTH {
        let fields = Vec::from_iter(fields.iter().map(|(key, field)| format!("{key} = {}", in_a_line(field, WIDTH))));
        line = format!("{{ {} }}", fields.join(", "));
    }
    let _ = writeln!(out, "{name:width$} = {line}");
}

fn fields(graph: &Graph, place: usize, sizes: &Sizes, places: &Places) -> Table {
    let service = &graph.services[place];
    let instances = service.instances.unwrap_or(1).max(1);
    let machine = service.operation.machine.as_ref().and_then(|own| graph.machines().iter().position(|it| it == own));
    let failover = failover(service).map(|failover| if failover == Failover::Automatic { "30s" } else { "none" });
    let mut fields = table([
        ("instances", (instances > 1).then(|| value(clamped(instances)))),
        ("workers", sizes.workers[place].map(value)),
        ("blocking", (service.event_driven && service.calls().next().is_some()).then(|| value(false))),
    ]);
    fields.extend(service.operation.written(instances));
    fields.extend(work(graph, &service.work, sizes.computing[place], places));
    fields.extend(table([
        ("stateful", service.is_stateful.then(|| value(true))),
        ("database", failover.map(|time| table([("failover", Some(value(time)))]).into())),
        ("machine", machine.map(|index| value(index + 1))),
        ("origin", service.origin.as_deref().map(printable).map(value)),
    ]));
    fields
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

fn failover(service: &Service) -> Option<Failover> {
    service.failover.filter(|_| service.instances > Some(1) && service.operation.scale.is_none())
}

/// How long a request takes, and how long it waits. With a limit on cores, it computes for a part of that time and waits for the rest.
fn times(work: &Work, computing: Option<f64>) -> [Option<Value>; 2] {
    let written = |(median, p99): (Span, Span)| match median < p99 {
        true => table([("median", Some(value(median))), ("p99", Some(value(p99)))]).into(),
        false => value(median),
    };
    let Some(part) = computing else { return [work.time.map(Takes::quantiles).map(written), None] };
    let (median, p99) = work.time.unwrap_or(Takes::DEFAULT).quantiles();
    let lasts = (median.as_nanos() as f64 * part) as u64;
    let rest = |whole: Span| length(whole.as_nanos().saturating_sub(lasts));
    [Some(value(length(lasts))), Some(written((rest(median), rest(p99))))]
}

fn work(graph: &Graph, work: &Work, computing: Option<f64>, places: &Places) -> Table {
    let stage = |calls: &Vec<Call>| match &**calls {
        [one] => call(graph, one, places),
        [first, ..] if first.way == Way::OneOf => one_of(graph, calls, places),
        many => Value::Array(many.iter().map(|one| call(graph, one, places)).collect()),
    };
    let [time, wait] = times(work, computing);
    table([
        ("time", time),
        ("wait", wait),
        ("errors", (work.errors > 0).then(|| share(work.errors))),
        ("calls", (!work.stages.is_empty()).then(|| Value::Array(work.stages.iter().map(stage).collect()))),
    ])
}

fn share(parts: u64) -> Value {
    value(Share::from_ppm(rounded(parts).clamp(1, ALWAYS) as u32))
}

fn name(graph: &Graph, target: Target) -> String {
    let service = &graph.services[target.service];
    match target.endpoint {
        None => service.name.clone(),
        Some(endpoint) => format!("{}/{}", service.name, service.endpoints[endpoint].name),
    }
}

fn call(graph: &Graph, call: &Call, places: &Places) -> Value {
    let to = if call.way == Way::Queued { places.queues[&call.to].clone() } else { name(graph, call.to) };
    let targets = places.branches.of(call.to, ALWAYS);
    let is_split = targets.len() > 1;
    // A share that rounds to all of them is none. The only one of a choice is always chosen.
    let is_occasional = call.share < ALWAYS - ALWAYS / 200 && call.way != Way::OneOf;
    let mut settings = table([
        ("to", (!is_split).then(|| value(&to))),
        ("one_of", is_split.then(|| weights(graph, &targets))),
        ("share", is_occasional.then(|| share(call.share))),
        ("times", (call.times > 1).then(|| value(clamped(rounded(call.times))))),
        ("optional", call.optional.then(|| value(true))),
    ]);
    settings.extend(call.policy.settings());
    if settings.len() == 1 && !is_split { to.into() } else { settings.into() }
}

/// The value of `one_of`, from shares in parts per million.
fn weights(graph: &Graph, shares: &[(Target, u64)]) -> Value {
    let is_even = shares.iter().all(|(_, share)| *share == shares[0].1);
    let unit = if shares.iter().all(|(_, share)| share % 10_000 == 0) { 10_000 } else { 1_000 };
    let mut weights: OrderedMap<Target, u64> = OrderedMap::new();
    for (to, share) in shares {
        *weights.entry(*to).or_default() += if is_even { 1 } else { ((share + unit / 2) / unit).max(1) };
    }
    Value::Table(weights.into_iter().map(|(to, weight)| (name(graph, to), value(clamped(weight)))).collect())
}

/// A choice among calls. It has one policy, in which that of the most frequent call counts most.
fn one_of(graph: &Graph, calls: &[Call], places: &Places) -> Value {
    let shares: Vec<(Target, u64)> = calls.iter().flat_map(|call| places.branches.of(call.to, call.share)).collect();
    let is_optional = calls.iter().all(|call| call.optional);
    let mut settings =
        table([("one_of", Some(weights(graph, &shares))), ("optional", is_optional.then(|| value(true)))]);
    let usual = calls.iter().rev().max_by_key(|call| call.share).map(|call| call.policy).unwrap_or_default();
    // What a product leaves out has its default, so the others have nothing to add.
    let others = calls.iter().filter(|_| usual.profile.is_none());
    settings.extend(others.fold(usual, |policy, call| policy.or(call.policy)).settings());
    settings.into()
}

fn workload(out: &mut String, graph: &Graph, pace: u64) {
    out.push_str("\n[workload]\n");
    if !graph.pace.note.is_empty() {
        comment(out, &graph.pace.note);
    }
    let _ = writeln!(out, "pace = {{ rate = \"{}\" }}", rate(pace));
    let policy = graph.clients.settings();
    if !policy.is_empty() {
        let _ = writeln!(out, "call = {}", Value::from(policy));
    }
    // Without a word, clients ask the services that no other calls, all alike.
    let told: Vec<Target> = graph.asked.keys().copied().collect();
    let roots: Vec<Target> = graph.roots().into_iter().map(Target::service).collect();
    if told.is_empty() || told == roots && told.len() == 1 {
        return;
    }
    // Weights in thousandths, so that they can be compared; in millionths if a rare one would be rounded too much.
    let total = graph.asked.values().map(|weight| u128::from(*weight)).sum::<u128>().max(1);
    let parts = if graph.asked.values().any(|weight| u128::from(*weight) * 100 < total) { 1_000_000 } else { 1_000 };
    let weight =
        |weight: u64| if total < parts { weight } else { rounded((u128::from(weight) * parts).div_ceil(total) as u64) };
    let asked: Table = graph.asked.iter().map(|(to, asked)| (name(graph, *to), value(weight(*asked).max(1)))).collect();
    let line = format!("ask  = {}\n", Value::from(asked.clone()));
    out.push_str(&if line.trim_end().len() <= WIDTH { line } else { format!("\n[workload.ask]\n{asked}") });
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
