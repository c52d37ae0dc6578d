//! What the template of a pod says: its CPU, its probes, and how it stops.

use super::injection;
use crate::declared::{patterns, repository};
use crate::document::Node;
use crate::numbers::clamped;
use crate::operation::{CONNECTS_ONLY, Operation, Probe, Shutdown};
use crate::words::has;
use faultlab_core::engine::Span;
use std::rc::Rc;

/// How long the pattern lets an instance start.
const DEFAULT_STARTUP: Span = Span::from_secs(10);

/// The containers that no mesh has added.
pub(super) fn containers(pod: &Node) -> impl Iterator<Item = &Node> {
    let all = pod.items_at("spec.containers").iter().map(|container| &**container);
    all.filter(|container| injection::sidecar(container).is_none())
}

/// The container that answers requests: that with the name of the workload, or with one of the `ports` to which Services lead,
/// or else the first with a probe or a port. A proxy beside a program is only its sidecar.
pub(super) fn main_container<'p>(pod: &'p Node, workload: &str, ports: &[&str]) -> &'p Node {
    let is_target = |port: &Rc<Node>| {
        ["containerPort", "name"].iter().filter_map(|key| port.text_at(key)).any(|own| ports.contains(&own))
    };
    let is_helper = |container: &Node| {
        let name = container.text_at("name").unwrap_or_default();
        let only_reports = matches!(container.items_at("ports"), [port] if port.text_at("name") == Some("metrics"));
        only_reports || patterns().background_container.matches(name) || has(name, "proxy sidecar agent")
    };
    let has_program = containers(pod).any(|container| !is_proxy(container) && !is_helper(container));
    let lacks = |container: &&Node| {
        let name = container.text_at("name").unwrap_or_default();
        (
            is_proxy(container) && has_program,
            name != workload,
            is_helper(container),
            !container.items_at("ports").iter().any(is_target),
            container.text_at("image").is_some_and(crate::declared::is_product),
            container.at("readinessProbe").is_none(),
            container.at("ports").is_none(),
        )
    };
    containers(pod).min_by_key(lacks).unwrap_or(pod)
}

/// Whether no request waits for a container beside the main one.
pub(super) fn works_in_background(container: &Node) -> bool {
    let image = container.text_at("image").unwrap_or_default();
    let names = [container.text_at("name").unwrap_or_default(), repository(image).1];
    crate::declared::is_tool_image(image) || names.iter().any(|name| patterns().background_container.matches(name))
}

pub(super) fn is_proxy(container: &Node) -> bool {
    container.text_at("image").is_some_and(crate::declared::is_proxy_image)
}

/// A quantity, which is written as `500m` or `0.5`.
fn quantity(text: &str) -> Option<f64> {
    let (number, unit) = text.strip_suffix('m').map_or((text, 1e3), |number| (number, 1.0));
    Some(number.parse::<f64>().ok()? * unit)
}

pub(super) fn thousandths(node: &Node) -> Option<u64> {
    node.parsed(quantity).map(|number| number.round().min(1e12) as u64)
}

/// An amount of CPU.
pub(super) fn millicores(owner: &Node, path: &str) -> Option<u64> {
    owner.at(path)?.parsed(|text| crate::numbers::millicores(quantity(text)?))
}

/// The init containers that keep running beside the others.
pub(super) fn native_sidecars(pod: &Node) -> impl Iterator<Item = &Node> {
    let all = pod.items_at("spec.initContainers").iter().map(|container| &**container);
    all.filter(|container| container.text_at("restartPolicy") == Some("Always"))
}

pub(super) fn operation(pod: &Node, container: &Node) -> Operation {
    if native_sidecars(pod).any(|container| injection::sidecar(container).is_none()) {
        pod.ignore_at("spec.initContainers", "one keeps running as a sidecar, and its addresses and probes are not read, except for a proxy of Cloud SQL");
    }
    let limits = [millicores(container, "resources.limits.cpu"), millicores(pod, "spec.resources.limits.cpu")];
    Operation {
        millicores: limits.into_iter().flatten().min(),
        startup: Some(startup(pod, container)).filter(|time| *time > DEFAULT_STARTUP),
        probe: probe(container),
        pod: Some(Shutdown {
            pre_stop: pre_stop(container).unwrap_or_default(),
            grace: pod.number_at("spec.terminationGracePeriodSeconds").map_or(Shutdown::default().grace, seconds),
        }),
        ..Operation::default()
    }
}

/// The shortest time in which a pod can become ready.
fn startup(pod: &Node, container: &Node) -> Span {
    let probes = ["startupProbe", "readinessProbe"].map(|probe| container.at(probe));
    let period = probes[0].and_then(|probe| probe.at("periodSeconds"));
    if let Some(period) = period.filter(|it| it.number().is_some_and(|count| seconds(count) > DEFAULT_STARTUP)) {
        period.ignore("a pod that misses its first probe starts this much later: correct `startup`");
    }
    let script = |container| {
        outside_loops(&words(["command", "args"].into_iter().flat_map(|key| Node::items_at(container, key))))
    };
    let mut before = Span::ZERO;
    for init in pod.items_at("spec.initContainers").iter().filter(|it| it.at("restartPolicy").is_none()) {
        let script = script(init);
        let first_condition = script.iter().position(|word| matches!(*word, "||" | "if" | "case"));
        let (certain, conditional) = script.split_at(first_condition.unwrap_or(script.len()));
        for sleep in sleeps(certain).chain(sleeps(conditional).map(|_| None)) {
            match sleep {
                Some(time) => before = (before + time).min(seconds(u64::MAX)),
                None => pod.ignore_at("spec.initContainers", "how long one sleeps is not known: correct `startup`"),
            }
        }
    }
    // The delays of probes count from the start of the container, as does a sleep before its program.
    let delays = probes.into_iter().flatten().filter_map(|probe| probe.number_at("initialDelaySeconds")).map(seconds);
    let own = script(container);
    let first = own.iter().position(|word| *word == "-c").and_then(|at| own.get(at + 1..at + 4));
    let sleep = first.and_then(|words| sleeps(&words[..2]).next()?);
    if sleeps(&own).flatten().skip(sleep.is_some().into()).any(|time| time > DEFAULT_STARTUP) {
        for key in ["command", "args"] {
            container.ignore_at(
                key,
                "only a `sleep` at its beginning counts: if another delays the program, correct `startup`",
            );
        }
    }
    before + delays.chain(sleep).max().unwrap_or_default()
}

/// A service has one probe. That for readiness decides where requests go, so beside it the one for liveness stays unread.
fn probe(container: &Node) -> Option<Probe> {
    let readiness = container.at("readinessProbe");
    let probe = readiness.or_else(|| container.at("livenessProbe"))?;
    if readiness.is_some() {
        container.at("livenessProbe").inspect(|liveness| liveness.skip());
    }
    if readiness.is_none()
        && probe.number_at("initialDelaySeconds").is_some_and(|delay| seconds(delay) > DEFAULT_STARTUP)
    {
        probe.ignore_at("initialDelaySeconds", "if a start takes this long, correct `startup`");
    }
    probe.ignore_at("tcpSocket", CONNECTS_ONLY);
    let clients = ["curl", "wget", "grpc", "pg_isready", "-cli", "mysql", "mongo"];
    if !words(probe.items_at("exec.command")).iter().any(|word| clients.iter().any(|client| word.contains(client))) {
        probe.ignore_at("exec", "its command may miss a server that hangs; the simulated check finds that");
    }
    // Kubernetes takes 0 for a field that is not set.
    let setting = |key: &str, default: u64| probe.number_at(key).filter(|value| *value > 0).unwrap_or(default);
    let every = seconds(setting("periodSeconds", 10));
    let timeout = seconds(setting("timeoutSeconds", 1));
    if timeout > every {
        probe.ignore_at("periodSeconds", "probes are as far apart as their longer timeout here");
    }
    Some(Probe {
        every,
        timeout,
        failures: clamped(setting("failureThreshold", 3)),
        successes: clamped(setting("successThreshold", 1)),
        restart: readiness.is_none(),
        ..Probe::default()
    })
}

pub(super) fn seconds(count: u64) -> Span {
    Span::from_secs(count.min(24 * 3_600))
}

/// How long the `preStop` hook sleeps, by the action `sleep` or by the command.
fn pre_stop(container: &Node) -> Option<Span> {
    let hook = container.at("lifecycle.preStop")?;
    let words = words(hook.items_at("exec.command"));
    // A program serves only until it is told to stop.
    let signal = words.iter().position(|word| word.ends_with("kill") || *word == "quit").unwrap_or(words.len());
    let (before, after) = words.split_at(signal);
    let has_loop = before.contains(&"do");
    let slept = sleeps(before).reduce(|sum, length| Some(sum? + length?)).flatten().filter(|_| !has_loop);
    let slept = hook.number_at("sleep.seconds").map(seconds).or(slept);
    if slept.is_none() {
        hook.ignore("how long the pod serves during it is not known, so pods stop at once here");
    } else if after.iter().any(|word| word.ends_with("sleep")) {
        hook.ignore("only its sleep before it signals the program counts");
    }
    slept
}

/// The words of a command that run. A shell takes only one argument as its script, and no program is called `sleep 5`.
fn words<'n>(command: impl IntoIterator<Item = &'n Rc<Node>>) -> Vec<&'n str> {
    let mut texts = Vec::from_iter(command.into_iter().filter_map(|item| item.text()));
    match *texts {
        [shell, option, _, ..] if shell.ends_with("sh") && option.starts_with('-') && option.ends_with('c') => {
            texts.truncate(3)
        }
        [program, ..] if program.starts_with("sleep ") => texts.clear(),
        _ => {}
    }
    texts.iter().flat_map(|text| text.split([' ', ';', '&', '\n'])).filter(|word| !word.is_empty()).collect()
}

/// The words of a script without its loops.
fn outside_loops<'w>(words: &[&'w str]) -> Vec<&'w str> {
    let mut outside = Vec::new();
    let mut rest = words;
    while let Some(start) = rest.iter().position(|word| *word == "do") {
        let Some(length) = rest[start..].iter().position(|word| *word == "done") else { break };
        outside.extend(&rest[..start]);
        rest = &rest[start + length..];
    }
    outside.extend(rest);
    outside
}

/// The time of each `sleep`; none for one that is not a number.
fn sleeps<'w>(words: &'w [&str]) -> impl Iterator<Item = Option<Span>> + 'w {
    let sleeps = words.windows(2).filter(|pair| pair[0].rsplit('/').next() == Some("sleep"));
    let length = |text: &str| text.parse::<Span>().or_else(|_| format!("{text}s").parse()).ok();
    sleeps.map(move |pair| Some(length(pair[1])?.min(seconds(u64::MAX))))
}
