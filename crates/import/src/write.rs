//! From the graph to the text of a scenario, as a person would have written it.

use super::branches::{self, Branches};
use super::declared::is_broker;
use super::graph::{ALWAYS, Call, Failover, Graph, Service, Takes, Target, Way, Work};
use super::guesses;
use super::names::distinct;
use super::numbers::{length, rate, rounded};
use super::policy::table;
use super::sizing::Sizes;
use faultlab_core::engine::Share;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::printable::printable;
use std::fmt::Write as _;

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
    let title = toml::Value::from(printable(title).replace(['\n', '\t'], " "));
    let mut out = format!("title    = {title}\npattern  = \"services\"\nduration = \"{}\"\n", sizes.duration);
    let guessed = toml::Value::from(guesses::names(graph, sizes));
    out.push_str(&format!(
        "\n[config]\n# `impact` marks what rests on these. Take out what you have corrected.\nguessed = {guessed}\n"
    ));
    let mut graph = graph.clone();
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
    let is_operated = |service: &Service| !service.operation.written(1).iter().all(|(key, _)| *key == "profile");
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
        row(out, &service.name, width, &fields(graph, place, sizes, places));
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
        let width = widest(fields.iter().map(|(key, _)| *key));
        for (key, value) in &fields {
            let _ = writeln!(out, "{key:width$} = {}", value.in_a_line(width + 3));
        }
        if service.endpoints.is_empty() {
            continue;
        }
        let gap = if fields.is_empty() { "" } else { "\n" };
        let _ = writeln!(out, "{gap}[config.services.{}.endpoints]", service.name);
        let width = widest(service.endpoints.iter().map(|endpoint| &*endpoint.name));
        for endpoint in &service.endpoints {
            let mut fields = times(&endpoint.work, sizes.computing[place]);
            fields.extend(work(graph, &endpoint.work, places));
            // What an endpoint leaves out is as with the service.
            if service.work.errors > 0 && endpoint.work.errors == 0 {
                fields.push(("errors", Value::Plain("0".to_owned())));
            }
            row(out, &endpoint.name, width, &fields);
        }
    }
}

/// The width of a column of names. A few long ones may stand out.
fn widest<'n>(names: impl Iterator<Item = &'n str>) -> usize {
    names.map(str::len).max().unwrap_or(0).min(28)
}

/// The value of a setting. Lists can be broken into lines, even within a table.
enum Value {
    Plain(String),
    List(Vec<String>),
}

impl Value {
    fn in_a_line(&self, before: usize) -> String {
        let Self::List(items) = self else { return self.whole() };
        let whole = self.whole();
        if before + whole.len() <= WIDTH { whole } else { format!("[\n    {},\n]", items.join(",\n    ")) }
    }

    fn whole(&self) -> String {
        match self {
            Self::Plain(text) => text.clone(),
            Self::List(items) => format!("[{}]", items.join(", ")),
        }
    }
}

fn row(out: &mut String, name: &str, width: usize, fields: &[(&str, Value)]) {
    let line = |value: fn(&Value) -> String| {
        let fields: Vec<String> = fields.iter().map(|(key, field)| format!("{key} = {}", value(field))).collect();
        if fields.is_empty() { "{}".to_owned() } else { format!("{{ {} }}", fields.join(", ")) }
    };
    let whole = line(Value::whole);
    let fits = width.max(name.len()) + 3 + whole.len() <= WIDTH;
    let _ = writeln!(out, "{name:width$} = {}", if fits { whole } else { line(|value| value.in_a_line(WIDTH)) });
}

fn fields(graph: &Graph, place: usize, sizes: &Sizes, places: &Places) -> Vec<(&'static str, Value)> {
    let service = &graph.services[place];
    let mut fields = Vec::new();
    let instances = service.instances.unwrap_or(1).max(1);
    if instances > 1 {
        fields.push(("instances", Value::Plain(instances.to_string())));
    }
    if let Some(workers) = sizes.workers[place] {
        fields.push(("workers", Value::Plain(workers.to_string())));
    }
    if service.event_driven && service.calls().next().is_some() {
        fields.push(("blocking", Value::Plain("false".to_owned())));
    }
    fields.extend(service.operation.written(instances).into_iter().map(|(key, value)| (key, Value::Plain(value))));
    let machine = service.operation.machine.as_ref().and_then(|own| graph.machines().iter().position(|it| it == own));
    fields.extend(machine.map(|index| ("machine", Value::Plain((index + 1).to_string()))));
    fields.extend(times(&service.work, sizes.computing[place]));
    fields.extend(work(graph, &service.work, places));
    if service.is_stateful {
        fields.push(("stateful", Value::Plain("true".to_owned())));
    }
    if let Some(failover) = failover(service) {
        let time = if failover == Failover::Automatic { "30s" } else { "none" };
        fields.push(("database", Value::Plain(format!("{{ failover = \"{time}\" }}"))));
    }
    let origin = service.origin.as_deref().map(|origin| toml::Value::from(&*printable(origin)).to_string());
    fields.extend(origin.map(|origin| ("origin", Value::Plain(origin))));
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

/// How long a request takes. With a limit on cores, it computes for a part of that time and waits for the rest.
fn times(work: &Work, computing: Option<f64>) -> Vec<(&'static str, Value)> {
    let written = |median: Span, p99: Span| match median < p99 {
        true => Value::Plain(format!("{{ median = \"{median}\", p99 = \"{p99}\" }}")),
        false => Value::Plain(format!("\"{median}\"")),
    };
    let Some(part) = computing else {
        return work
            .time
            .map(Takes::quantiles)
            .map(|(median, p99)| ("time", written(median, p99)))
            .into_iter()
            .collect();
    };
    let (median, p99) = work.time.unwrap_or(Takes::DEFAULT).quantiles();
    let lasts = (median.as_nanos() as f64 * part) as u64;
    let time = length(lasts);
    let rest = |whole: Span| length(whole.as_nanos().saturating_sub(lasts));
    vec![("time", written(time, time)), ("wait", written(rest(median), rest(p99)))]
}

fn work(graph: &Graph, work: &Work, places: &Places) -> Vec<(&'static str, Value)> {
    let mut fields = Vec::new();
    if work.errors > 0 {
        fields.push(("errors", Value::Plain(share(work.errors))));
    }
    if !work.stages.is_empty() {
        let stage = |calls: &Vec<Call>| match &**calls {
            [one] => call(graph, one, places),
            [first, ..] if first.way == Way::OneOf => one_of(graph, calls, places),
            many => format!("[{}]", many.iter().map(|one| call(graph, one, places)).collect::<Vec<_>>().join(", ")),
        };
        fields.push(("calls", Value::List(work.stages.iter().map(stage).collect())));
    }
    fields
}

fn share(parts: u64) -> String {
    format!("\"{}\"", Share::from_ppm(rounded(parts).clamp(1, ALWAYS) as u32))
}

fn name(graph: &Graph, target: Target) -> String {
    let service = &graph.services[target.service];
    match target.endpoint {
        None => service.name.clone(),
        Some(endpoint) => format!("{}/{}", service.name, service.endpoints[endpoint].name),
    }
}

/// The name as a key of a table.
fn key(graph: &Graph, target: Target) -> String {
    let name = name(graph, target);
    if name.contains('/') { format!("\"{name}\"") } else { name }
}

fn call(graph: &Graph, call: &Call, places: &Places) -> String {
    let to = if call.way == Way::Queued { places.queues[&call.to].clone() } else { name(graph, call.to) };
    let targets = places.branches.of(call.to, ALWAYS);
    let is_split = targets.len() > 1;
    let mut settings = vec![if is_split { weights(graph, &targets) } else { format!("to = \"{to}\"") }];
    // A share that rounds to all of them is none. The only one of a choice is always chosen.
    if call.share < ALWAYS - ALWAYS / 200 && call.way != Way::OneOf {
        settings.push(format!("share = {}", share(call.share)));
    }
    if call.times > 1 {
        settings.push(format!("times = {}", rounded(call.times)));
    }
    if call.optional {
        settings.push("optional = true".to_owned());
    }
    settings.extend(call.policy.written());
    if settings.len() == 1 && !is_split { format!("\"{to}\"") } else { table(&settings) }
}

/// The setting `one_of`, from shares in parts per million.
fn weights(graph: &Graph, shares: &[(Target, u64)]) -> String {
    let is_even = shares.iter().all(|(_, share)| *share == shares[0].1);
    let unit = if shares.iter().all(|(_, share)| share % 10_000 == 0) { 10_000 } else { 1_000 };
    let mut weights: OrderedMap<Target, u64> = OrderedMap::new();
    for (to, share) in shares {
        *weights.entry(*to).or_default() += if is_even { 1 } else { ((share + unit / 2) / unit).max(1) };
    }
    let weights: Vec<String> = weights.iter().map(|(to, weight)| format!("{} = {weight}", key(graph, *to))).collect();
    format!("one_of = {}", table(&weights))
}

/// A choice among calls. It has one policy, in which that of the most frequent call counts most.
fn one_of(graph: &Graph, calls: &[Call], places: &Places) -> String {
    let shares: Vec<(Target, u64)> = calls.iter().flat_map(|call| places.branches.of(call.to, call.share)).collect();
    let mut settings = vec![weights(graph, &shares)];
    if calls.iter().all(|call| call.optional) {
        settings.push("optional = true".to_owned());
    }
    let usual = calls.iter().rev().max_by_key(|call| call.share).map(|call| call.policy).unwrap_or_default();
    // What a product leaves out has its default, so the others have nothing to add.
    let others = calls.iter().filter(|_| usual.profile.is_none());
    settings.extend(others.fold(usual, |policy, call| policy.or(call.policy)).written());
    table(&settings)
}

fn workload(out: &mut String, graph: &Graph, pace: u64) {
    out.push_str("\n[workload]\n");
    if !graph.pace.note.is_empty() {
        comment(out, &graph.pace.note);
    }
    let _ = writeln!(out, "pace = {{ rate = \"{}\" }}", rate(pace));
    let policy = graph.clients.written();
    if !policy.is_empty() {
        let _ = writeln!(out, "call = {}", table(&policy));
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
    let asked =
        graph.asked.iter().map(|(target, asked)| format!("{} = {}", key(graph, *target), weight(*asked).max(1)));
    let asked: Vec<String> = asked.collect();
    let line = format!("ask  = {{ {} }}", asked.join(", "));
    match line.len() <= WIDTH {
        true => out.push_str(&line),
        false => out.push_str(&format!("\n[workload.ask]\n{}", asked.join("\n"))),
    }
    out.push('\n');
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
