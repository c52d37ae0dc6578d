//! The files in `etc/` of go-zero's services: one program each. Keys match in any case.
//!
//! The defaults are those of `rest/config.go` and `zrpc/config.go`. The profile `grpc-go` is go-zero without its shedder and breaker.

mod clients;

use super::File;
use super::address::port_alias;
use crate::Refusal;
use crate::declared::{Build, Component, Entry, Fact, Inventory};
use crate::document::{Harmless, Ledger, Node};
use crate::names::file_name;
use crate::operation::{Operation, ServiceProfile};
use crate::policy::{Balancing, CallProfile, CallSettings, NO_TIMEOUT, with_timeouts_as_answers};
use clients::Clients;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::rc::Rc;

const RPC_TIMEOUT: Span = Span::from_secs(2);
const HTTP_TIMEOUT: Span = Span::from_secs(3);
const MAX_CONNS: u64 = 10_000;

/// When a server gives up a request, however long its caller would wait.
pub(super) struct Deadline {
    after: Span,
    root: Rc<Node>,
    /// Whether other kinds of files declare services too.
    has_containers: bool,
}

/// Whether a file has the keys of a service of go-zero. Many other files have `name` and `port` in lower case.
pub(super) fn is_one(root: &Node) -> bool {
    let has = |key: &&str| root.at(key).is_some();
    let is_usual = ["~ListenOn", "Port", "Mode", "Log", "Telemetry", "Brokers"].iter().any(has);
    let has_client = root.entries().iter().any(|(key, _)| key.to_lowercase().trim_end_matches("conf").ends_with("rpc"));
    let is_http =
        has(&"~Port") && (has_client || ["~Host", "~Upstreams", "~MaxConns", "~CpuThreshold"].iter().any(has));
    root.at("~Name").and_then(Node::peek).is_some() && (is_usual || has_client || is_http) && !has(&"image")
}

pub(super) fn name(root: &Node) -> Result<&str, Refusal> {
    let refusal = || Refusal::at(root.line, "the service has no name", "add a line such as `Name: order.rpc`");
    root.text_at("~Name").ok_or_else(refusal)
}

/// Adds the programs of files, and returns the deadlines of servers by their indexes.
pub(super) fn declare<'f>(
    files: impl Iterator<Item = &'f File>,
    inventory: &mut Inventory,
    ledger: &mut Ledger,
) -> Result<OrderedMap<usize, Deadline>, Refusal> {
    // A service may have a file for each environment. The first counts, so mounted ones come first, then those that a
    // command names, and those for developers last.
    let mut files: Vec<&File> = files.collect();
    files.order_by_key(|file| {
        (
            file.runner.is_none(),
            !inventory.components.iter().any(|container| file.is_argument_of(container)),
            file.name.split(['/', '-', '_', '.']).any(|word| matches!(word, "dev" | "test" | "local")),
        )
    });
    let mut programs: Vec<(Component, _, _)> = Vec::new();
    let mut seen: OrderedMap<_, usize> = OrderedMap::new();
    let mut taken = OrderedSet::new();
    for (file, root) in files.iter().flat_map(|file| file.documents.iter().map(move |root| (file, root))) {
        ledger.add(&file.name, "go-zero", root, Harmless(include_str!("harmless.txt")));
        let name = name(root)?;
        // Generated names such as `mq` repeat, so the folder or the port must agree too.
        let folder = file.name.rsplit_once(['/', '\\']).map_or("", |(folder, _)| folder);
        let signs = port(root).map(port_alias).into_iter().chain([folder.to_owned()]);
        let keys: Vec<_> = signs.map(|sign| (name.replace('.', "-"), is_http(root), file.runner, sign)).collect();
        let of_mounted = (name.replace('.', "-"), is_http(root), None, "mounted".to_owned());
        let replacing = seen.get(&of_mounted).filter(|_| file.runner.is_none());
        if let Some(first) = keys.iter().find_map(|key| seen.get(key)).or(replacing) {
            root.ignore("another file configures the same service");
            programs[*first].0.aliases.push(name.to_owned());
            continue;
        }
        seen.extend(keys.into_iter().chain(file.runner.map(|_| of_mounted)).map(|key| (key, programs.len())));
        taken.extend(file.runner);
        let with_suffix = format!("{name}-{}", if is_http(root) { "api" } else { "rpc" });
        let named = || {
            let runner =
                inventory.runner_named(&[&with_suffix, name]).or_else(|| inventory.runner_built_from(&file.name));
            let is_unique = files.iter().filter(|other| file_name(&other.name) == file_name(&file.name)).count() == 1;
            let by_command = || inventory.components.iter().position(|it| is_unique && file.is_argument_of(it));
            let by_build =
                || (files.len() == 1).then(|| inventory.runners_of_only_program(&file.name).first().copied())?;
            runner.or_else(by_command).or_else(by_build).filter(|runner| taken.insert(*runner))
        };
        let runner = file.runner.or_else(named);
        programs.push((program(name, root, runner.map(|runner| &inventory.components[runner])), runner, root));
    }
    for index in 0..programs.len() {
        let (first, Some(runner), root) = programs[index].clone() else { continue };
        for twin in inventory.twins(runner).into_iter().filter(|twin| taken.insert(*twin)) {
            let program = program(&first.name, root, Some(&inventory.components[twin]));
            programs.push((
                Component { aliases: Vec::new(), notes: vec![super::twin_of(&first.name)], ..program },
                Some(twin),
                root,
            ));
        }
    }
    let has_containers = !inventory.components.is_empty();
    let mut deadlines = OrderedMap::new();
    for (program, runner, root) in programs {
        let deadline = Deadline { after: deadline(root), root: Rc::clone(root), has_containers };
        deadlines.insert(inventory.join(program, runner), deadline);
    }
    Ok(deadlines)
}

/// A scenario has timeouts only at callers, so each of them gets the deadline of its server. One with a single address reaches
/// one of its instances.
pub(super) fn limit_callers(deadlines: &OrderedMap<usize, Deadline>, inventory: &mut Inventory) {
    let mut called = OrderedSet::new();
    let has_several = |it: &Component| it.instances > Some(1) || it.operation.scale.is_some();
    let have_several: Vec<bool> = inventory.components.iter().map(has_several).collect();
    for (backend, reached) in inventory.backends_mut() {
        if backend.is_pinned && reached.iter().any(|place| have_several[*place]) {
            backend.policy.balancer = Some(Balancing::PerConnection);
        }
        for deadline in reached.iter().filter_map(|place| deadlines.get(place)) {
            shorten(&mut backend.policy, deadline.after);
        }
        called.extend(reached);
    }
    let is_asked = |(place, deadline): &(&usize, &Deadline)| !called.contains(*place) && listens(&deadline.root);
    let asked: Vec<_> = deadlines.iter().filter(is_asked).collect();
    // Clients have one timeout. And where there are containers, more callers may be found later by their addresses.
    let is_for_clients =
        asked.iter().all(|(_, deadline)| !deadline.has_containers && deadline.after == asked[0].1.after);
    for (place, deadline) in asked {
        if is_for_clients {
            let policy = CallSettings { timeout: Some(deadline.after), ..Default::default() };
            // An API and its RPC server often have one name.
            let alias = format!("asked#{place}");
            inventory.components[*place].aliases.push(alias.clone());
            inventory.entries.push(Entry::to(alias, policy));
        } else if deadline.after != NO_TIMEOUT {
            deadline.root.ignore_at("~Timeout", "it bounds each call of the service, and not their sum");
        }
    }
}

fn shorten(policy: &mut CallSettings, deadline: Span) {
    let default = if policy.profile == Some(CallProfile::GoZero) { RPC_TIMEOUT } else { NO_TIMEOUT };
    if deadline < policy.timeout.unwrap_or(default) {
        policy.timeout = Some(deadline);
        // The server ends such a request with the status 503, so its caller sees no timeout.
        if let Some(kinds) = policy.retry_on {
            policy.retry_on = with_timeouts_as_answers(kinds);
            policy.retries = policy.retry_on.map_or(Some(0), |_| policy.retries);
        }
    }
}

fn program(name: &str, root: &Rc<Node>, container: Option<&Component>) -> Component {
    let keys = ["~Name", "~Etcd.Key", "~Consul.Key"].into_iter().filter_map(|key| root.text_at(key));
    let reads_messages = clients::only_consumes(root);
    let clients = Clients { container, deadline: deadline(root), listens: listens(root), reads_messages };
    let upstreams = clients.upstreams(root);
    Component {
        name: name.to_owned(),
        origin: Some(format!("go-zero/{name}")),
        aliases: keys.map(str::to_owned).chain(port(root).map(port_alias)).collect(),
        build: Some(Build::default()),
        listens: clients.listens,
        reads_messages,
        facts: Vec::from_iter((!clients.listens).then(Fact::consumer)),
        is_proxy: !upstreams.is_empty(),
        operation: operation(root),
        backends: if upstreams.is_empty() { clients.all(root) } else { upstreams },
        sources: vec![Rc::clone(root)],
        ..Component::default()
    }
}

fn is_http(root: &Node) -> bool {
    root.at("~Port").is_some()
}

fn listens(root: &Node) -> bool {
    is_http(root) || root.at("~ListenOn").is_some()
}

fn port(root: &Node) -> Option<u16> {
    root.at("~ListenOn").or_else(|| root.at("~Port"))?.parsed(|text| text.rsplit(':').next()?.parse().ok())
}

fn is_on(node: &Node, middleware: &str) -> bool {
    node.flag_at(&format!("~Middlewares.{middleware}")) != Some(false)
}

/// It is in milliseconds, and zero switches it off.
fn timeout(node: &Node) -> Option<Span> {
    let millis = node.number_at("~Timeout")?;
    Some(if millis == 0 { NO_TIMEOUT } else { Span::from_nanos(millis.saturating_mul(1_000_000)) })
}

fn deadline(root: &Node) -> Span {
    match is_http(root) {
        true if is_on(root, "Timeout") => timeout(root).unwrap_or(HTTP_TIMEOUT),
        false if listens(root) => timeout(root).unwrap_or(RPC_TIMEOUT),
        _ => NO_TIMEOUT,
    }
}

fn operation(root: &Node) -> Operation {
    let is_production = |mode| ["dev", "test", "rt", "pre", "pro"].contains(&mode).then_some(mode == "pro");
    let is_production = root.at("~Mode").and_then(|mode| mode.parsed(is_production)).unwrap_or(true);
    let threshold = root.number_at("~CpuThreshold").unwrap_or(900);
    let has_shedder = if is_http(root) { is_on(root, "Shedding") } else { listens(root) };
    let sheds = has_shedder && is_production && threshold > 0;
    if sheds && threshold != 900 {
        root.ignore_at("~CpuThreshold", "the simulated shedder begins at 900");
    }
    if is_on(root, "Breaker") {
        root.ignore_at("~Middlewares.Breaker", "only the breakers of clients are simulated");
    }
    let queue = is_http(root).then(|| max_conns(root)).filter(|max| !sheds || *max != MAX_CONNS);
    Operation {
        profile: Some(if sheds { ServiceProfile::GoZero } else { ServiceProfile::GrpcGo }),
        queue,
        ..Operation::default()
    }
}

fn max_conns(root: &Node) -> u64 {
    let max = if is_on(root, "MaxConns") { root.number_at("~MaxConns").unwrap_or(MAX_CONNS) } else { 0 };
    if (1..MAX_CONNS).contains(&max) {
        root.ignore_at("~MaxConns", "it bounds the queue here, without the requests that wait for a call");
    }
    if max == 0 { u64::MAX } else { max }
}
