//! Faults outside the run, without effect, or without nodes.

use super::{Collector, no_such_node};
use crate::faults::kinds::{FaultKind, Tables, Whom, messages};
use crate::faults::table::FaultTable;
use crate::faults::times::{MOST_FAULTS, begin_times};
use crate::file::Scenario;
use crate::pattern::about::About;
use crate::reading::diagnostic::help_for;
use crate::tables::network;
use crate::tables::select::Selector;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::sim::fault::Targets;
use faultlab_core::sim::some_of::SomeOf;

/// What is wrong with faults whatever the cluster.
pub(super) fn timetables(file: &Scenario, about: &About, found: &mut Collector<'_>) {
    for (place, message, help) in network::problems(&file.network) {
        found.add(&place.iter().map(String::as_str).collect::<Vec<_>>(), message, help);
    }
    let tables = Tables { nodes: &file.nodes, disk: &file.disk, network: &file.network, works: about.works };
    for (index, fault) in file.fault.iter().enumerate() {
        let number = index.to_string();
        let place = |key: &'static str| ["fault", number.as_str(), key];
        timetable(fault, file.duration, &place, found);
        for (message, help) in fault.upon.iter().flat_map(|upon| upon.problems()) {
            found.add(&place("upon"), message, help);
        }
        let given = keys(fault.kinds());
        match given.as_slice() {
            [_] => {}
            [] => {
                let help = format!("add one of {}", keys(FaultTable::all_kinds()).join(", "));
                found.add(&["fault", &number], "this fault does nothing", help);
            }
            [.., last] => {
                let message = format!("a [[fault]] has one action, this one has {}", given.join(" and "));
                found.add(&["fault", &number, last], message, "write a [[fault]] of its own for each");
            }
        }
        for kind in FaultTable::all_kinds() {
            if let Some((Selector(Targets::Rest), Selector(Targets::Rest))) = kind.whom.ends(fault) {
                let message = "both ends are \"rest\", which means all servers that are not at the other end";
                found.add(&place(kind.name), message, "name the nodes at one end");
            }
            for (key, message, help) in (kind.problems)(fault, &tables) {
                found.add(&place(key), message, help);
            }
        }
    }
    contradictions(file, found);
}

/// The keys of kinds of faults: first those of nodes, then those of links, then those of the load.
fn keys(kinds: impl Iterator<Item = &'static FaultKind>) -> Vec<&'static str> {
    let mut kinds: Vec<_> = kinds.collect();
    kinds.order_by_key(|kind| match kind.whom {
        Whom::Groups => 0,
        Whom::Nodes { .. } => 1,
        Whom::LinksOf(_) | Whom::Links(_) => 2,
        Whom::Load => 3,
    });
    kinds.into_iter().map(|kind| kind.name).collect()
}

/// Whether the faults begin more often than a run allows. Then nothing else about them is worth a look.
pub(super) fn too_many(file: &Scenario, found: &mut Collector<'_>) -> bool {
    let begin = file.fault.iter().flat_map(|fault| begin_times(fault, file.duration));
    let too_many = begin.take(MOST_FAULTS + 1).count() > MOST_FAULTS;
    if too_many {
        let message = format!("the faults of this file begin more than {} times", MOST_FAULTS);
        found.add(&["fault"], message, "remove some, or repeat them less often");
    }
    too_many
}

/// Faults of nodes that another fault has taken down by then, where the file says so: both name the same nodes.
fn contradictions(file: &Scenario, found: &mut Collector<'_>) {
    let end = |fault: &FaultTable| fault.lasts.map_or(Span::MAX, |lasts| fault.at + lasts);
    // For each set of nodes: when it crashes, in order, and which of the crashes up to then lasts longest.
    let mut crashes: OrderedMap<&[String], Vec<(Span, &FaultTable)>> = OrderedMap::new();
    // When a fault begins that waits for a moment is not known.
    let timed = |fault: &&FaultTable| fault.upon.is_none();
    for fault in file.fault.iter().filter(timed) {
        if let Some(names) = fault.crash.as_ref().and_then(named) {
            crashes.entry(names).or_default().push((fault.at, fault));
        }
    }
    for crashes in crashes.values_mut() {
        crashes.order_by_key(|(at, _)| *at);
        for index in 1..crashes.len() {
            let before = crashes[index - 1].1;
            crashes[index].1 = if end(before) >= end(crashes[index].1) { before } else { crashes[index].1 };
        }
    }
    for (index, fault) in file.fault.iter().enumerate().filter(|(_, fault)| timed(fault)) {
        for (key, selector, verb) in [("crash", &fault.crash, "crashes"), ("pause", &fault.pause, "pauses")] {
            let Some(names) = selector.as_ref().and_then(named) else { continue };
            let Some(crashes) = crashes.get(names) else { continue };
            let earlier = crashes.partition_point(|(at, _)| *at < fault.at);
            let Some((_, crash)) = earlier.checked_sub(1).map(|last| crashes[last]) else { continue };
            // A crash that lasts longer than the first keeps the nodes down for longer; one within it does nothing.
            let longer = key == "crash" && end(fault) > end(crash);
            if end(crash) > fault.at && !longer {
                let who = names.join(", ");
                let message =
                    format!("this {verb} {who} at {}, but another fault takes {who} down at {}", fault.at, crash.at);
                let help = "begin when the nodes are up again, or make the first one longer";
                found.add(&["fault", &index.to_string(), key], message, help);
            }
        }
    }
}

/// The names that a selector is, if it is names.
fn named(selector: &Selector) -> Option<&[String]> {
    match &selector.0 {
        Targets::Named(names) => Some(names),
        _ => None,
    }
}

fn timetable<'a>(
    fault: &FaultTable,
    duration: Span,
    place: &impl Fn(&'static str) -> [&'a str; 3],
    found: &mut Collector<'_>,
) {
    if fault.at >= duration {
        let message = format!("the fault begins at {}, but the run is over at {duration}", fault.at);
        found.add(&place("at"), message, "begin earlier or run longer");
    }
    if fault.lasts == Some(Span::ZERO) {
        found.add(&place("for"), "a fault of no length does nothing", "write such as for = \"2s\"");
    }
    match (fault.every, fault.length()) {
        (Some(every), Some(lasts)) if every <= lasts => {
            let message = format!("the fault begins every {every}, but lasts {lasts}");
            found.add(&place("every"), message, "make `every` longer than `for`");
        }
        (Some(_), None) => {
            found.add(&place("every"), "the fault repeats, but it never ends", "add `for`, shorter than `every`");
        }
        _ if fault.every.is_some() && fault.until.is_some_and(|until| until <= fault.at) => {
            found.add(&place("until"), "the repetition ends before the fault begins", "make `until` later than `at`");
        }
        (None, _) if fault.until.is_some() => {
            found.add(&place("until"), "`until` has no effect without `every`", "add `every`");
        }
        _ => {}
    }
}

/// Faults that select no node of this cluster.
pub(super) fn victims(file: &Scenario, about: &About, infos: &[NodeInfo], found: &mut Collector<'_>) {
    for (index, fault) in file.fault.iter().enumerate() {
        let fault_number = index.to_string();
        groups(&fault_number, fault.partition.as_deref().unwrap_or_default(), infos, found);
        for kind in fault.kinds() {
            for (within, selector) in kind.whom.selectors(fault) {
                let place: Vec<&str> =
                    ["fault", &fault_number, kind.name].into_iter().chain(within.as_deref()).collect();
                if fault.upon.is_none() || !selector.0.is_there() {
                    victim(&place, selector, about, infos, found);
                }
            }
            if kind.whom.ends(fault).is_some_and(|ends| is_one_node(ends, infos)) {
                let message = "both ends of this link are the same node";
                found.add(&["fault", &fault_number, kind.name], message, "name two different nodes");
            }
            if let Some((key, message, help)) = (kind.misfit)(fault, infos) {
                found.add(&["fault", &fault_number, key], message, help);
            }
        }
        if let Some(upon) = &fault.upon {
            victim(&["fault", &fault_number, "upon", "on"], &upon.on, about, infos, found);
        }
        let awaited = fault.upon.as_ref().and_then(|upon| upon.message());
        let awaited = awaited.map(|(key, kind)| (["upon", key], kind));
        let selected = messages::kind(fault).map(|(key, kind)| ([key, "kind"], kind));
        for ([key, within], kind) in awaited.into_iter().chain(selected) {
            let kinds = &about.kinds;
            if !kind.trim().is_empty() && !kinds.is_empty() && !kinds.contains(&kind) {
                let help = help_for("kinds", kind, kinds.iter().copied());
                let message = format!("{} has no messages of the kind `{kind}`", about.name);
                found.add(&["fault", &fault_number, key, within], message, help);
            }
        }
        if fault.errors.is_some() && !about.fails_requests {
            let message = format!("the nodes of {} cannot be told to fail requests", about.name);
            let help = "use `crash`, `pause` or `drop`; `errors` is for the pattern `services`";
            found.add(&["fault", &fault_number, "errors"], message, help);
        }
        let cue = fault.upon.as_ref().and_then(|upon| upon.cue()).map(|_| "upon");
        if let Some(key) = fault.of_processes().or(cue).filter(|_| !about.runs_programs) {
            let message = format!("this needs real programs, and the nodes of {} are models", about.name);
            let help = match key {
                "upon" => "wait for `received`, `sent` or `write`",
                _ => "use `crash` or `partition`; this fault is for the pattern `process`",
            };
            found.add(&["fault", &fault_number, key], message, help);
        }
        if fault.partition_by_phase.is_some() && !about.has_phases {
            let message = format!("the messages of {} belong to no phases", about.name);
            found.add(&["fault", &fault_number, "partition_by_phase"], message, "use `partition` or `delay`");
        }
        if fault.corrupt_silently.is_some() && !about.corruptible {
            let message = format!("the messages of {} cannot be changed unnoticed", about.name);
            let help = "use `corrupt`, which a checksum finds out; `faultlab explain corrupt_silently` names a scenario that can";
            found.add(&["fault", &fault_number, "corrupt_silently"], message, help);
        }
    }
}

/// Whether links begin and end at the same node and nowhere else, as far as that is known before the run begins.
fn is_one_node((from, to): (&Selector, &Selector), infos: &[NodeInfo]) -> bool {
    let (Some(from), Some(to)) = (from.fixed_nodes(infos), to.fixed_nodes(infos)) else { return false };
    !from.is_empty() && !to.is_empty() && !from.iter().any(|from| to.iter().any(|to| from != to))
}

/// Nodes that are named in a group of a partition although an earlier group has them. Globs and "all" mean those that are left.
fn groups(fault: &str, groups: &[Selector], infos: &[NodeInfo], found: &mut Collector<'_>) {
    let mut taken = vec![false; infos.len()];
    for (index, group) in groups.iter().enumerate() {
        let place = index.to_string();
        let nodes = group.fixed_nodes(infos).unwrap_or_default();
        for node in nodes.iter().filter(|node| taken[**node]) {
            let name = &infos[*node].name;
            if let Some(at) = named(group).and_then(|names| names.iter().position(|written| written == name)) {
                let message = format!("`{name}` is in two groups of this partition");
                found.add(&["fault", fault, "partition", &place, &at.to_string()], message, "name it in one of them");
            }
        }
        nodes.into_iter().for_each(|node| taken[node] = true);
    }
}

const NONE_SELECTED: &str = "the number is 0, so no server is selected";

/// Servers of a role or region that cannot exist.
fn some_of(place: &[&str], some: &SomeOf, about: &About, infos: &[NodeInfo], found: &mut Collector<'_>) {
    if let Some(role) = some.role.as_ref().filter(|role| !about.roles.contains(&role.as_str())) {
        let help = help_for("roles", role, about.roles.iter().copied());
        found.add(place, format!("{} has no role `{role}`", about.name), help);
    }
    if let Some(region) = &some.region {
        let region = Selector(Targets::Region(region.clone()));
        if !region.0.can_match(infos.iter().filter(|info| !info.client)) {
            no_such_node(place, &region, infos, found);
        }
    }
    if some.count == Some(0) {
        found.add(place, NONE_SELECTED, "choose at least 1");
    }
}

pub(super) fn victim(
    place: &[&str],
    selector: &Selector,
    about: &About,
    infos: &[NodeInfo],
    found: &mut Collector<'_>,
) {
    match &selector.0 {
        Targets::Rest if !place.contains(&"partition") && !["from", "to"].iter().any(|end| place.ends_with(&[end])) => {
            found.add(
                place,
                "\"rest\" has a meaning only among the groups of a partition and at the ends of links",
                "name the nodes, or \"all\"",
            );
        }
        who if who.is_there() => {
            let help = "add such as upon = { received = \"vote\" } to the fault, or name the nodes";
            found.add(place, "\"there\" is the node where a moment comes, and nothing waits for one", help);
        }
        Targets::Role(text) | Targets::One(text) => some_of(place, &SomeOf::read(text), about, infos, found),
        Targets::Random(0) => found.add(place, NONE_SELECTED, "choose at least 1"),
        Targets::Minority if infos.iter().filter(|info| !info.client).count() < 3 => {
            let help = "name the node, or run at least three servers";
            found.add(place, "fewer than three servers have no minority", help);
        }
        Targets::Named(names) => {
            for (index, name) in names.iter().enumerate() {
                let one = Selector(Targets::Named(vec![name.clone()]));
                if one.0.can_match(infos.iter()) {
                    continue;
                }
                let index = index.to_string();
                let place: Vec<&str> = place.iter().copied().chain([index.as_str()]).collect();
                match about.roles.contains(&name.as_str()) {
                    true => {
                        let help = format!(
                            "write {{ role = \"{name}\" }} for all servers in this role, {{ one = \"{name}\" }} for one of them"
                        );
                        found.add(&place, format!("`{name}` is a role, not a node"), help);
                    }
                    false => no_such_node(&place, &one, infos, found),
                }
            }
        }
        who if !who.can_match(infos.iter()) => no_such_node(place, selector, infos, found),
        _ => {}
    }
}
