//! From the graph to the text of a scenario, as a person would have written it.

use super::graph::{ALWAYS, Call, Graph, Service, Takes, Target, Work};
use super::numbers::{rate, rounded};
use super::sizing::{self, Sizes};
use faultlab_core::engine::Share;
use faultlab_core::engine::printable::printable;
use std::fmt::Write as _;

/// How long a line may be before its calls get lines of their own.
const WIDTH: usize = 120;

/// The scenario of a graph without cycles.
pub(super) fn scenario(graph: &Graph, title: &str) -> String {
    let sizes = sizing::sizes(graph);
    let mut out = String::new();
    graph.about.iter().for_each(|line| comment(&mut out, line));
    let title = toml::Value::from(printable(title).replace(['\n', '\t'], " "));
    let _ = writeln!(out, "title    = {title}\npattern  = \"services\"\nduration = \"{}\"", sizes.duration);
    services(&mut out, graph, &sizes);
    if let Some(timeout) = sizes.timeout {
        out.push_str("\n[config.calls]\n");
        comment(&mut out, "A guess: twice as long as slow answers take. Set what your callers have.");
        let _ = writeln!(out, "timeout = \"{timeout}\"");
    }
    workload(&mut out, graph, sizes.pace);
    if sizes.fails {
        out.push_str("\n[expect]\n");
        comment(&mut out, "So many requests fail without any fault that the run would not pass.");
        out.push_str("ignores = [\"it-recovers\"]\n");
    }
    what_next(&mut out, graph, sizes.fails);
    out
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

fn services(out: &mut String, graph: &Graph, sizes: &Sizes) {
    out.push('\n');
    if sizes.workers.iter().any(Option::is_some) {
        comment(out, "Where there are `workers`, their number is a guess: enough for twice the load.");
    }
    let order = graph.order();
    let (plain, with_endpoints): (Vec<usize>, Vec<usize>) =
        order.into_iter().partition(|place| graph.services[*place].endpoints.is_empty());
    let width = widest(plain.iter().map(|place| &*graph.services[*place].name));
    if !plain.is_empty() {
        out.push_str("[config.services]\n");
    }
    for place in plain.iter().copied() {
        let service = &graph.services[place];
        service.notes.iter().for_each(|note| comment(out, note));
        row(out, &service.name, width, &fields(graph, service, &service.work, sizes.workers[place]));
    }
    for (number, place) in with_endpoints.into_iter().enumerate() {
        let service = &graph.services[place];
        let fields = fields(graph, service, &service.work, sizes.workers[place]);
        if number > 0 || !plain.is_empty() {
            out.push('\n');
        }
        service.notes.iter().for_each(|note| comment(out, note));
        if !fields.is_empty() {
            let _ = writeln!(out, "[config.services.{}]", service.name);
        }
        let width = widest(fields.iter().map(|(key, _)| *key));
        for (key, value) in &fields {
            let _ = writeln!(out, "{key:width$} = {}", value.in_a_line(width + 3));
        }
        let gap = if fields.is_empty() { "" } else { "\n" };
        let _ = writeln!(out, "{gap}[config.services.{}.endpoints]", service.name);
        let width = widest(service.endpoints.iter().map(|endpoint| &*endpoint.name));
        for endpoint in &service.endpoints {
            let mut fields = work(graph, &endpoint.work);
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

fn fields(graph: &Graph, service: &Service, own: &Work, workers: Option<u64>) -> Vec<(&'static str, Value)> {
    let mut fields = Vec::new();
    if let Some(instances) = service.instances.filter(|instances| *instances != 1) {
        fields.push(("instances", Value::Plain(instances.to_string())));
    }
    if let Some(workers) = workers {
        fields.push(("workers", Value::Plain(workers.to_string())));
    }
    if service.event_driven && service.calls().next().is_some() {
        fields.push(("blocking", Value::Plain("false".to_owned())));
    }
    fields.extend(work(graph, own));
    fields
}

fn work(graph: &Graph, work: &Work) -> Vec<(&'static str, Value)> {
    let mut fields = Vec::new();
    match work.time {
        None => {}
        Some(Takes::LongTail { median, p99 }) if median < p99 => {
            fields.push(("time", Value::Plain(format!("{{ median = \"{median}\", p99 = \"{p99}\" }}"))));
        }
        Some(Takes::Always(span) | Takes::LongTail { median: span, .. }) => {
            fields.push(("time", Value::Plain(format!("\"{span}\""))));
        }
    }
    if work.errors > 0 {
        fields.push(("errors", Value::Plain(share(work.errors))));
    }
    if !work.stages.is_empty() {
        let stage = |calls: &Vec<Call>| match &**calls {
            [one] => call(graph, one),
            many => format!("[{}]", many.iter().map(|one| call(graph, one)).collect::<Vec<_>>().join(", ")),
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

fn call(graph: &Graph, call: &Call) -> String {
    let to = name(graph, call.to);
    let mut more = String::new();
    // A share that rounds to all of them is none.
    if call.share < ALWAYS - ALWAYS / 200 {
        let _ = write!(more, ", share = {}", share(call.share));
    }
    if call.times > 1 {
        let _ = write!(more, ", times = {}", rounded(call.times));
    }
    if call.optional {
        more.push_str(", optional = true");
    }
    if more.is_empty() { format!("\"{to}\"") } else { format!("{{ to = \"{to}\"{more} }}") }
}

fn workload(out: &mut String, graph: &Graph, pace: u64) {
    out.push_str("\n[workload]\n");
    if !graph.pace.note.is_empty() {
        comment(out, &graph.pace.note);
    }
    let _ = writeln!(out, "pace = {{ rate = \"{}\" }}", rate(pace));
    // Without a word, clients ask the services that no other calls, all alike.
    let told: Vec<Target> = graph.asked.keys().copied().collect();
    let roots: Vec<Target> = graph.roots().into_iter().map(Target::service).collect();
    if told.is_empty() || told == roots && told.len() == 1 {
        return;
    }
    // Weights in thousandths, so that they can be compared.
    let total = graph.asked.values().sum::<u64>().max(1);
    let weight = |weight: u64| if total < 1_000 { weight } else { rounded((weight * 1_000).div_ceil(total)) };
    let asked = graph.asked.iter().map(|(target, asked)| {
        let name = name(graph, *target);
        let key = if name.contains('/') { format!("\"{name}\"") } else { name };
        format!("{key} = {}", weight(*asked).max(1))
    });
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
    let mut callers = vec![0_usize; graph.services.len()];
    for service in &graph.services {
        service.calls().for_each(|call| callers[call.to.service] += 1);
    }
    // Of two, the one that calls others tells more.
    let calls = |place: usize| graph.services[place].calls().count();
    let busiest = (0..callers.len()).max_by_key(|place| (callers[*place], calls(*place), std::cmp::Reverse(*place)));
    let Some(name) = busiest.map(|place| &graph.services[place].name) else { return };
    let _ = write!(
        out,
        "\n# What happens if {name} is slow for ten seconds, and does it come back? Remove the marks to see it.\n\
         # [[fault]]\n# at   = \"20s\"\n# for  = \"10s\"\n# slow = {{ who = \"{name}\", work = 20 }}\n"
    );
    if !expects {
        out.push_str("#\n# [expect]\n# operations_failed = \"< 100\"\n# settles_within    = \"5s\"\n");
    }
}
