//! How nodes stood, and what an event changed on them.

use super::difference::difference;
use super::named::has;
use crate::words::{WIDTH, clip, wrap};
use faultlab_check::violation::{Change, Scene};
use faultlab_core::actor::Line;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::printable::count;
use std::fmt::{self, Formatter};

/// How many changes are told, how many nodes, how many lines of each, and how many elements at the end of a list.
const CHANGES: usize = 8;
const NODES: usize = 8;
const LINES: usize = 3;
const ELEMENTS: usize = 4;
/// How many open operations are named.
const OPEN: usize = 12;

/// Tells what an event changed on each node; `what` begins the sentence.
pub(super) fn changes(what: &str, nodes: &[(String, Vec<Change>)], out: &mut Formatter<'_>) -> fmt::Result {
    for (node, changes) in nodes {
        writeln!(out, "\n  {what} {node}")?;
        for change in changes.iter().take(CHANGES) {
            writeln!(out, "    {}", changed(change))?;
        }
        if let more @ 1.. = changes.len().saturating_sub(CHANGES) {
            writeln!(out, "    and {more} lines more")?;
        }
    }
    Ok(())
}

/// Writes the state of each node after the event. If they are too many, those that were `seen` to be part of it come first.
pub(super) fn standings(scene: &Scene, seen: &str, out: &mut Formatter<'_>) -> fmt::Result {
    writeln!(out, "\n  State of the nodes")?;
    let mut servers: Vec<_> = scene.nodes.iter().filter(|node| node.role != "client").collect();
    if servers.len() > NODES {
        let is_seen =
            |name: &str| seen.split(|letter: char| !letter.is_alphanumeric() && letter != '-').any(|word| word == name);
        servers.order_by_key(|node| !is_seen(&node.name));
    }
    for node in servers.iter().take(NODES) {
        let down = if node.up { "" } else { ", down" };
        writeln!(out, "    {} ({}{down})", node.name, node.role)?;
        write!(out, "{}", wrap(&standing(&node.state, seen), "      ", LINES))?;
    }
    if let more @ 1.. = servers.len().saturating_sub(NODES) {
        writeln!(out, "    and {} more", count(more as u64, "node"))?;
    }
    let open: Vec<String> =
        scene.open.iter().take(OPEN).map(|open| format!("op {} of {}", open.op, open.client)).collect();
    match open.as_slice() {
        [] if scene.nodes.iter().all(|node| node.role != "client") => Ok(()),
        [] => writeln!(out, "  No operation was in flight."),
        open => write!(out, "{}", wrap(&format!("Operations in flight: {}", open.join(", ")), "  ", LINES)),
    }
}

/// A state as text, of lists only the end. Entries whose keys were `seen` come first, then what lies near the surface, which says most.
fn standing(state: &[Line], seen: &str) -> String {
    let is_seen = |label: &str| {
        label.rsplit_once('.').is_some_and(|(_, key)| key.contains(|it: char| it.is_ascii_digit()) && has(seen, key))
    };
    let mut lines: Vec<&Line> = state.iter().filter(|line| !is_early(&line.label, state)).collect();
    lines.order_by_key(|line| (!is_seen(&line.label), line.label.matches(['.', '[']).count()));
    let text = lines.iter().map(|line| format!("{}: {}", line.label, line.value)).collect::<Vec<_>>().join("; ");
    if text.is_empty() { "as at the beginning".into() } else { text }
}

/// Whether a label belongs to an element of a list that has many more after it.
fn is_early(label: &str, state: &[Line]) -> bool {
    label.match_indices('[').any(|(open, _)| {
        let index = label[open + 1..].split(']').next().and_then(|index| index.parse::<usize>().ok());
        let later = |index: usize| format!("{}[{}]", &label[..open], index + ELEMENTS);
        index.map(later).is_some_and(|later| state.iter().any(|line| line.label.starts_with(&later)))
    })
}

fn or_nothing(text: String) -> String {
    if text.is_empty() { "nothing".into() } else { text }
}

/// A changed line in words. If it is long, only what differs; two lines if that is long too.
fn changed(change: &Change) -> String {
    let Change { label, before, after } = change;
    let nothing = || "nothing".to_owned();
    let (before, after) = (before.clone().unwrap_or_else(nothing), after.clone().unwrap_or_else(nothing));
    let room = WIDTH - 4;
    let short = format!("{label}: {after}, before: {before}");
    if short.chars().count() <= room {
        return short;
    }
    let (before, after) = match (&change.before, &change.after) {
        (Some(before), Some(after)) => difference(before, after),
        _ => (before, after),
    };
    let (before, after) = (or_nothing(before), or_nothing(after));
    let short = format!("{label}, where it differs: {after}, before: {before}");
    if short.chars().count() <= room {
        return short;
    }
    let after = clip(&format!("{label}: {after}"), room);
    format!("{after}\n      {}", clip(&format!("before: {before}"), room - 2))
}
