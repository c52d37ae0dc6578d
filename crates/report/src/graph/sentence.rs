//! A cause in words.

use super::health::{
    awaited, is_rest_saturated, is_saturated, is_steadily_slow, lacks_connections, mostly, mostly_rejects,
};
use super::numbers::lower_quartile;
use super::variation::{self, Peak};
use super::{CallGraph, Cause, Effect, Health, Kind, Numbers, PartedCall, Phase, Service, USERS, background, network};
use crate::words::{seconds, short};
use faultlab_core::engine::printable::{count, thousands};
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::text;
use faultlab_experiment::Count;
use std::collections::BTreeSet;
use std::ops::Range;

/// A slice of this length can hide a trouble, or make it look much longer.
const COARSE: Span = Span::from_secs(5);

/// Fewer failures than this are a detail beside many slow requests.
const FEW: u64 = 10;

/// As in "db was saturated from 20 s to 35 s (queue up to 900), so requests failed along users → shop → db."
///
/// The worst cause of a run has the `rank` 0. Any other may be doubtful.
pub(super) fn of(graph: &CallGraph, cause: &Cause, rank: usize, is_doubtful: bool) -> Text {
    let service = &graph.nodes[cause.service];
    let phases: Vec<Text> = cause.phases.iter().map(|phase| trouble(graph, cause.service, phase)).collect();
    let names: Vec<&str> = cause.path.iter().map(|node| graph.nodes[*node].name.as_str()).collect();
    let path = names.join(" → ");
    let began = cause.phases.iter().map(|phase| phase.slices.start).min().unwrap_or(0);
    let is_unexplained = graph.users().slices[began..].iter().any(|slice| slice.errors.sum() > 0);
    let is_mostly_late =
        graph.controls.as_ref().is_some_and(|it| it.late_after_ns.is_some() && it.bad > it.without_faults);
    let failed = graph.users().total.errors.sum();
    let effect = match cause.effect {
        Effect::Failed if rank == 0 && is_mostly_late && (1..FEW).contains(&failed) => {
            text!("so requests took longer along {path}, and {failed} failed")
        }
        Effect::Failed if rank > 0 && is_doubtful => text!("which may have added to the failures along {path}"),
        Effect::Failed => text!("so requests failed along {path}"),
        Effect::Slowed => text!("so requests took longer along {path}"),
        Effect::Backlog => backlog(graph, cause),
        Effect::Background => background::in_words(graph, &cause.path),
        // The numbers show no way from here to the failures, which does not prove that there is none.
        Effect::None if is_unexplained => text!("and it is not clear whether that is why requests failed"),
        Effect::None => text!("but no request of users failed because of it"),
    };
    let mut phases = Text::join(phases, " and ");
    if graph.slice >= COARSE {
        phases = text!("{phases} (times are rounded to {})", seconds(Time::ZERO + graph.slice));
    }
    let sentence = text!("{} {phases}, {effect}.", service.name);
    Text::join([sentence].into_iter().chain(aftermath(graph, cause, rank)), " ")
}

/// A breaker that opens for a short trouble, or for that of one instance, can cost far more than the trouble.
fn aftermath(graph: &CallGraph, cause: &Cause, rank: usize) -> Option<Text> {
    let start = cause.phases.iter().map(|phase| phase.slices.start).min()?;
    let end = cause.phases.iter().map(|phase| phase.slices.end).max()?;
    let culprit = &graph.nodes[cause.service];
    // Its callers' breakers also open for the trouble of a service that it calls.
    let has_trouble = |node: usize| graph.nodes[node].health[start..].iter().any(|health| health.is_trouble());
    if rank > 0 && awaited(graph, cause.service).into_iter().any(has_trouble) {
        return None;
    }
    let could_serve = |slice: &usize| {
        let (health, numbers) = (culprit.health[*slice], &culprit.slices[*slice]);
        let is_partly_away = matches!(health, Health::Down | Health::Paused) && numbers.instances > 0;
        // A partition does not show in a slice in which a breaker has held all calls back.
        let is_cut = cause.phases.iter().any(|it| it.health == Health::CutOff && it.slices.contains(slice));
        !is_cut && (!health.is_trouble() || is_partly_away && !is_saturated(numbers))
    };
    let held_back = |node: &Service| {
        let meanwhile: u64 = (start..end).filter(could_serve).map(|slice| node.slices[slice].held_back).sum();
        (meanwhile, Numbers::over(&node.slices[end..]).held_back)
    };
    // What is held back from a caller that was away itself is the aftermath of that. Otherwise it is that of the worst cause.
    let was_away = |node: usize| graph.nodes[node].health[start..].iter().any(|health| health.is_absence());
    let services =
        cause.path.iter().filter(|node| **node == cause.service || rank == 0 && **node != USERS && !was_away(**node));
    let services = services.map(|node| &graph.nodes[*node]);
    let ((meanwhile, afterwards), node) =
        services.map(|node| (held_back(node), node)).max_by_key(|((one, other), _)| one + other)?;
    let other_failures = Numbers::over(&graph.users().slices[..end]).errors.sum().saturating_sub(meanwhile);
    if cause.effect != Effect::Failed || meanwhile + afterwards <= (other_failures / 2).max(4) {
        return None;
    }
    let why = why_held_back(graph, node, if afterwards >= meanwhile { end } else { start }..graph.slices());
    let name = &node.name;
    Some(match afterwards >= meanwhile {
        true => text!("Afterwards callers held back {} to {name} ({why}).", count(afterwards, "request")),
        false => {
            let requests = count(meanwhile + afterwards, "request");
            text!("While instances could serve, callers held back {requests} to {name} ({why}).")
        }
    })
}

/// Why callers held back requests to a service in these slices.
fn why_held_back(graph: &CallGraph, service: &Service, slices: Range<usize>) -> Text {
    let Numbers { held_back, unconnected, .. } = Numbers::over(&service.slices[slices.clone()]);
    let others = held_back - unconnected;
    match slices.into_iter().rfind(|slice| service.slices[*slice].unconnected > 0) {
        None => text!("a breaker, a limit, or no known instance"),
        Some(_) if others * 50 < held_back => text!("they waited to reconnect"),
        Some(last) => {
            let (until, share) = (seconds(graph.start_of(last + 1)), percent(others, held_back));
            text!("they waited to reconnect until {until}, a breaker or a limit held back {share}")
        }
    }
}

/// Whether its callers did without the answers that failed, so that at most it has made them wait.
pub(super) fn is_dispensable(graph: &CallGraph, service: usize) -> bool {
    graph.nodes[service].total.errors.sum() > 0 && graph.calls_to(service).failed_calls == 0
}

fn backlog(graph: &CallGraph, cause: &Cause) -> Text {
    let nodes = cause.path.iter().map(|node| &graph.nodes[*node]);
    // The service itself, and the nearest queue in front of it.
    let mut nodes = nodes.rev();
    let nearest = [nodes.next(), nodes.find(|node| node.kind == Kind::Queue)].into_iter().flatten();
    let queue = nearest.max_by_key(|node| node.total.oldest).expect("the path leads through a queue");
    // Messages that are being delivered, or wait for another delivery, are not in that number.
    let messages = match queue.total.queue {
        0 => text!("messages"),
        most => text!("up to {}", count(most, "message")),
    };
    text!("so {messages} waited in {}, the oldest for {}", queue.name, short(queue.total.oldest))
}

/// What the service did or was, when, and what else a reader should know.
fn trouble(graph: &CallGraph, service: usize, phase: &Phase) -> Text {
    let slices = &graph.nodes[service].slices[phase.slices.clone()];
    let numbers = Numbers::over(slices);
    // A trouble that comes and goes has its share of the requests of those times.
    let all = slices.iter().zip(&graph.nodes[service].health[phase.slices.clone()]);
    let troubled: Vec<Numbers> = all.filter(|(_, health)| **health == phase.health).map(|(it, _)| it.clone()).collect();
    let own = if phase.is_intermittent && !troubled.is_empty() { Numbers::over(&troubled) } else { numbers.clone() };
    let share = |part: u64| percent(part, own.handled());
    let what = match phase.health {
        Health::CutOff => text!("was cut off from callers"),
        Health::Backlog => text!("had a backlog"),
        Health::Failing if own.own_errors == 0 => text!("was set to fail requests"),
        Health::Failing => text!("failed {} of its requests", share(own.own_errors)),
        Health::Rejecting => text!("rejected {} of its requests", share(own.errors.overloaded)),
        Health::TimingOut => text!("answered {} of its requests too late", share(own.errors.timeout)),
        Health::Stalled => text!("waited for TCP to resend"),
        Health::Network => text!("had messages lost or delayed by the network"),
        Health::HeldBack => text!("had calls held back by its callers"),
        Health::OutOfMemory => text!("ran out of memory"),
        Health::PoolExhausted => text!("needed more connections than its callers' pools have"),
        Health::ClosedIdle => text!("closed idle connections that its callers still used"),
        other => text!("was {}", other.word()),
    };
    let from = seconds(graph.start_of(phase.slices.start));
    let to = if phase.slices.end == graph.slices() {
        text!("the end")
    } else {
        seconds(graph.start_of(phase.slices.end)).into()
    };
    // The other notes have averages over all instances, which would seem to be about those few.
    let mut notes = match part_of_instances(graph, service, phase) {
        Some(part) => vec![part],
        None => notes(graph, service, phase, &numbers),
    };
    if matches!(phase.health, Health::Slow | Health::Network) && lacks_connections(&numbers) {
        notes.push(text!("its callers' pools were exhausted"));
    }
    if matches!(phase.health, Health::Saturated | Health::Rejecting) {
        notes.extend(jobs(graph, service, phase).map(|job| text!("{job} added its own load")));
    }
    // Without this, a service would seem unable to carry its usual load.
    let is_overloaded = |surge: Range<usize>| match phase.health {
        Health::Saturated => phase.begins_in(&surge),
        Health::Down => phase.meets(&surge) && is_rest_saturated(slices),
        _ => false,
    };
    if surges(graph).any(is_overloaded) {
        notes.push(text!("the load had surged"));
    }
    notes.extend(peak(graph, &graph.nodes[service], phase));
    if phase.health == Health::HeldBack {
        notes.push(why_held_back(graph, &graph.nodes[service], phase.slices.clone()));
    }
    if phase.health == Health::Network {
        notes.extend(network::extent(graph, service, &phase.slices));
    }
    let when = match phase.is_intermittent {
        true => text!("{what} at times from {from} to {to}"),
        false => text!("{what} from {from} to {to}"),
    };
    if notes.is_empty() { when } else { text!("{when} ({})", Text::join(notes, ", ")) }
}

/// As in "1 of 3 instances", if faults tell that of a trouble that the numbers show only for the whole service.
fn part_of_instances(graph: &CallGraph, service: usize, phase: &Phase) -> Option<Text> {
    let faults = graph.faults_at(service, phase.health).filter(|(slices, _)| phase.meets(slices));
    let targets = faults.map(|(_, target)| target);
    match phase.health {
        Health::CutOff | Health::Network => {
            let calls = targets.flat_map(|target| &target.calls).filter(|call| call.to == service);
            part_cut_off(graph, service, phase, &Vec::from_iter(calls))
        }
        Health::Slow | Health::Failing => {
            let hits = targets.flat_map(|target| target.services.iter().zip(&target.instances));
            let [(_, &hit)] = Vec::from_iter(hits.filter(|(other, _)| **other == service))[..] else { return None };
            let all = all_instances(graph, service, phase);
            (hit < all).then(|| text!("{hit} of {all} instances"))
        }
        _ => None,
    }
}

/// Which instances and which callers the faults on these calls concern, unless that is all of them.
fn part_cut_off(graph: &CallGraph, service: usize, phase: &Phase, calls: &[&PartedCall]) -> Option<Text> {
    let hit = BTreeSet::from_iter(calls.iter().flat_map(|call| &call.instances)).len() as u32;
    let all = all_instances(graph, service, phase);
    let mut parts = Vec::from_iter((0 < hit && hit < all).then(|| text!("{hit} of {all} instances")));
    let mut named = Vec::new();
    let mut is_any_spared = false;
    for caller in graph.calls.iter().filter(|call| call.to == service).map(|call| call.from) {
        let own = calls.iter().filter(|call| call.from == caller).flat_map(|call| &call.callers);
        let (hit, all) = (BTreeSet::from_iter(own).len() as u32, all_instances(graph, caller, phase));
        let name = graph.nodes[caller].name.as_str();
        is_any_spared |= hit == 0 || hit < all;
        match hit {
            0 => {}
            _ if hit < all => named.push(text!("{hit} of the {all} instances of {name}")),
            _ => named.push(name.into()),
        }
    }
    parts.extend((is_any_spared && !named.is_empty()).then(|| text!("only from {}", Text::join(named, ", "))));
    (!parts.is_empty()).then(|| Text::join(parts, ", "))
}

fn all_instances(graph: &CallGraph, node: usize, phase: &Phase) -> u32 {
    let slices = &graph.nodes[node].slices[phase.slices.clone()];
    slices.iter().map(|slice| slice.instances).fold(instances(&graph.nodes[node], slices), u32::max)
}

/// The slices of each surge of the load.
fn surges(graph: &CallGraph) -> impl Iterator<Item = Range<usize>> {
    graph.faults.iter().filter(|(words, _)| words == "surge").map(|(_, during)| graph.slices_of(during))
}

/// The batch jobs that sent requests towards a service during a trouble. Nothing calls a job, so no path from users shows it.
fn jobs<'g>(graph: &'g CallGraph, service: usize, phase: &Phase) -> impl Iterator<Item = &'g str> {
    let is_job = |node: &usize| background::is_job(graph, *node);
    let has_sent = move |job: &usize| {
        let calls = graph.calls.iter().filter(|call| call.from == *job);
        let mut towards = calls.filter(|call| call.to == service || awaited(graph, call.to).contains(&service));
        towards.any(|call| call.slices[phase.slices.clone()].iter().any(|slice| slice.requests > 0))
    };
    (USERS + 1..graph.nodes.len()).filter(is_job).filter(has_sent).map(|job| graph.nodes[job].name.as_str())
}

/// How many instances a service had in these of its slices, whether they served or not.
fn instances(service: &Service, slices: &[Numbers]) -> u32 {
    let all = |it: &Numbers| it.instances + it.down + it.paused;
    // In the slice in which a fault begins or ends, an instance counts as both serving and out.
    let inner = slices.get(1..slices.len() - 1).filter(|inner| !inner.is_empty());
    let steady = inner.and_then(|inner| lower_quartile(inner.iter().map(|it| all(it).into())));
    let most = service.slices.iter().map(|it| it.instances).max().unwrap_or(0);
    steady.map_or_else(|| slices.iter().map(all).max().unwrap_or(0).min(most), |steady| steady as u32)
}

/// As in "100% from 10 s to 15 s, else 2%", if the share of the requests that a trouble has hit was far from steady.
fn peak(graph: &CallGraph, service: &Service, phase: &Phase) -> Option<Text> {
    let hit: fn(&Numbers) -> u64 = match phase.health {
        Health::Failing => |it| it.own_errors,
        Health::Rejecting => |it| it.errors.overloaded,
        Health::TimingOut => |it| it.errors.timeout,
        _ => return None,
    };
    let part = |slice: usize| match &service.slices[slice] {
        _ if phase.is_intermittent && service.health[slice] != phase.health => Count::default(),
        // Errors come soon after their requests, while the other requests may end much later, all at once.
        numbers if phase.health == Health::Failing => {
            Count { bad: hit(numbers), all: numbers.requests.saturating_sub(numbers.needless).max(hit(numbers)) }
        }
        numbers => Count { bad: hit(numbers), all: numbers.handled() },
    };
    let Peak { slices, within, outside } = variation::peak(&Vec::from_iter(phase.slices.clone().map(part)))?;
    let [from, to] = [slices.start, slices.end].map(|slice| seconds(graph.start_of(phase.slices.start + slice)));
    let [within, outside] = [within, outside].map(|part| percent(part.bad, part.all));
    Some(text!("{within} between {from} and {to}, else {outside}"))
}

fn notes(graph: &CallGraph, service: usize, phase: &Phase, numbers: &Numbers) -> Vec<Text> {
    let health = phase.health;
    let slices = &graph.nodes[service].slices[phase.slices.clone()];
    let mut notes = Vec::new();
    let middle = &slices[slices.len() / 2];
    let out = |numbers: &Numbers| if health == Health::Paused { numbers.paused } else { numbers.down };
    let out = variation::instances_out(slices, out).filter(|_| matches!(health, Health::Down | Health::Paused));
    if let Some((fewest, most)) = out {
        let all = instances(&graph.nodes[service], slices).max(most);
        notes.extend((all > 1).then(|| match fewest < most {
            true => text!("up to {most} of {all} instances"),
            false => text!("{most} of {all} instances"),
        }));
    }
    if health == Health::Down && middle.instances > 0 {
        // A saturated service exhausts any pool, and a larger one would only add to its load.
        if is_rest_saturated(slices) {
            notes.push(text!("the rest was saturated"));
            notes.extend((numbers.occupied.as_ppm() < 750_000).then(|| text!("not on all instances")));
        } else if lacks_connections(numbers) {
            notes.push(text!("its callers' pools were too small"));
        } else if mostly_rejects(numbers) {
            notes.push(text!(
                "the rest rejected {} of the requests",
                percent(numbers.errors.overloaded, numbers.handled())
            ));
        }
    }
    if let (Health::Saturated | Health::Slow, Some(how)) = (health, slowdown(graph, slices)) {
        notes.push(text!("its work took {how}"));
    } else if let Some(percent @ 130..200) = numbers.work_in_percent()
        && (health == Health::Slow || health == Health::Saturated && is_steadily_slow(slices, slices.len() / 2))
    {
        notes.push(text!("its work took about {}% longer", (percent - 95) / 10 * 10));
    } else if health == Health::Saturated && graph.faults_at(service, Health::Slow).any(|(it, _)| phase.begins_in(&it))
    {
        // Too little of its work was done to tell by how much.
        notes.push(text!("a fault had slowed it"));
    }
    if health == Health::Backlog && numbers.errors.overloaded > 0 {
        notes.push(text!("it was full, and refused {}", count(numbers.errors.overloaded, "message")));
    }
    if health == Health::OutOfMemory {
        notes.push(count(numbers.oom_kills, "kill"));
    }
    if health == Health::Failing && numbers.read_only * 2 > numbers.own_errors {
        notes.push(text!("writes reached a read-only replica"));
    }
    if health != Health::Saturated {
        return notes;
    }
    if mostly(slices, |slice| slice.throttled > 0) {
        notes.push(text!("its CPU limit throttled it"));
    }
    if numbers.occupied.as_ppm() < 750_000 {
        notes.push(text!("not on all instances"));
    } else if middle.mostly_waits() {
        notes.push(text!("its workers mostly waited for calls"));
    }
    if numbers.retries * 4 > numbers.requests {
        notes.push(text!("{} of its requests were retries", percent(numbers.retries, numbers.requests)));
    } else if numbers.hedges * 4 > numbers.requests {
        notes.push(text!("{} of its requests were hedges", percent(numbers.hedges, numbers.requests)));
    } else if numbers.queue > 0 {
        notes.push(text!("queue up to {}", thousands(numbers.queue)));
    }
    notes
}

/// The slowdown between the first slow slice and the last. These two are left out, since a service may be fast in a part of them.
fn slowdown(graph: &CallGraph, slices: &[Numbers]) -> Option<Text> {
    let last = slices.iter().rposition(|slice| slice.slowdown().is_some())?;
    let first = slices.iter().position(|slice| slice.worked == 0 || slice.slowdown().is_some())?;
    let slow = slices.get(first + 1..last)?;
    let numbers = Numbers::over(slow);
    let times = numbers.slowdown()?;
    // Work that is not done yet makes the rest seem slower, so the stretch must be several times as long as one request.
    let is_long = slow.len() >= graph.slices_in((numbers.work / numbers.worked).times(4));
    // So does work that was cut short.
    let is_exact = is_long && numbers.cut_short * 10 <= numbers.worked;
    Some(if is_exact { text!("about {times} times as long") } else { text!("far longer than usual") })
}

fn percent(part: u64, whole: u64) -> Text {
    match (part * 100 + whole / 2) / whole.max(1) {
        0 => text!("under 1%"),
        percent => text!("{}%", percent.min(100)),
    }
}
