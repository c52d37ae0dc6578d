//! The targets of a fault: the nodes that it selects when it begins, the links between them, and their names in the trace.
//!
//! None of this depends on a protocol, so it stands outside the world and is compiled once.

use super::fault::{Action, Candidate, Targets, choose_groups};
use super::{links, names};
use crate::engine::Text;
use crate::engine::network::reach::Cut;
use crate::engine::network::window::{Change, Scope};
use crate::engine::random::Stream;
use crate::engine::trace::RecordKind;
use crate::engine::{NodeId, SpanRange};
use crate::text;

/// The nodes that the fault affects now: the groups of a partition; the two sides of a bridge, then the bridge; the
/// senders and the receivers of links; else one group. A surge affects the clients that are `paced`.
pub(super) fn choose(
    action: &Action,
    candidates: &[Candidate],
    paced: Vec<NodeId>,
    rng: &mut Stream,
) -> Vec<Vec<NodeId>> {
    match action {
        Action::Surge(_) => vec![paced],
        Action::Partition(groups) => choose_groups(groups, candidates, rng),
        Action::Crash(who) | Action::Pause(who) | Action::Node(who, _) | Action::Ring(who) => {
            vec![who.choose(candidates, rng)]
        }
        Action::Bridge(who) => {
            let bridge = who.choose(candidates, rng);
            let mut groups = links::sides_of_bridge(&bridge, candidates);
            groups.push(bridge);
            groups
        }
        Action::Window(links, Change::Phases(_)) => vec![links.from.choose(candidates, rng); 2],
        Action::OneWay(links) | Action::Window(links, _) => {
            let (from, to) = links.choose(candidates, rng);
            vec![from, to]
        }
    }
}

/// The record of a fault that begins. `late` is how much later the copies that it makes arrive.
pub(super) fn record(
    fault: u32,
    action: &Action,
    groups: &[Vec<NodeId>],
    nodes: &[Candidate],
    late: Option<SpanRange>,
) -> RecordKind {
    let (mut text, (groups, ends)) = (describe(action, groups, nodes), picture(action, groups));
    if let Some(by) = late {
        text = text!("{text}, the copy {by} later");
    }
    RecordKind::FaultBegin { fault, text, groups, ends }
}

/// What a fault does, with the names of its targets: `crash n2 (the leader)`.
fn describe(action: &Action, groups: &[Vec<NodeId>], nodes: &[Candidate]) -> Text {
    let names = |group: &[NodeId]| match group {
        [] => text!("no node"),
        _ => {
            let some: Vec<&str> = group.iter().map(|node| nodes[node.index()].info.name.as_str()).collect();
            names::told(&some, nodes.iter().map(|node| node.info.name.as_str())).into()
        }
    };
    let whom = |who: &Targets| match who {
        Targets::Named(_) => names(&groups[0]),
        _ => text!("{} ({})", names(&groups[0]), who.text()),
    };
    match action {
        Action::Surge(times) => text!("{times} times as many operations"),
        Action::Partition(_) => text!("partition {}", Text::join(groups.iter().map(|group| names(group)), " | ")),
        Action::Crash(who) => text!("crash {}", whom(who)),
        Action::Pause(who) => text!("pause {}", whom(who)),
        Action::Node(who, node_fault) => node_fault.describe(&whom(who)),
        Action::Bridge(who) => {
            text!("{} joins {}", whom(who), text!("{} | {}", names(&groups[0]), names(&groups[1])))
        }
        Action::Window(_, change @ Change::Phases(_)) => links::describe(change, &names(&groups[0])),
        Action::Ring(_) => text!("ring {}", names(&groups[0])),
        Action::OneWay(links) | Action::Window(links, _) => {
            let end = |group: &[NodeId], who: &Targets| match who {
                Targets::Named(_) => names(group),
                _ if group.len() > 3 => who.text(),
                _ => text!("{} ({})", names(group), who.text()),
            };
            let arrow = if links.both_ways { " <-> " } else { " -> " };
            let which = Text::join([end(&groups[0], &links.from), end(&groups[1], &links.to)], arrow);
            match action {
                Action::Window(_, change) => links::describe(change, &which),
                _ => text!("cut {which}"),
            }
        }
    }
}

/// What stops messages while the fault lasts; `None` if it stops none.
pub(super) fn cut(action: &Action, groups: Vec<Vec<NodeId>>) -> Option<Cut> {
    let mut groups = groups.into_iter();
    Some(match action {
        Action::Partition(_) => Cut::Groups(groups.collect()),
        // The bridge itself comes last and belongs to no side.
        Action::Bridge(_) => Cut::Groups(groups.take(2).collect()),
        Action::OneWay(_) => Cut::OneWay(groups.next()?, groups.next()?),
        Action::Ring(_) => Cut::Ring(groups.next()?),
        _ => return None,
    })
}

/// How many nodes or links the fault meets.
pub(super) fn meets(action: &Action, groups: &[Vec<NodeId>]) -> u64 {
    let parted = groups.iter().filter(|group| !group.is_empty()).count();
    let nodes = groups.iter().map(Vec::len).sum::<usize>();
    let met = match action {
        Action::Partition(_) if parted < 2 => 0,
        Action::Bridge(_) if parted < 3 => 0,
        Action::Ring(_) if nodes < 4 => 0,
        Action::OneWay(links) | Action::Window(links, _) => scope(groups, links.both_ways).links(),
        _ => nodes,
    };
    met as u64
}

/// What pictures show of the fault: groups that cannot reach each other, or the ends of the links that it changes.
fn picture(action: &Action, groups: &[Vec<NodeId>]) -> (Vec<Vec<NodeId>>, Vec<NodeId>) {
    match action {
        Action::Partition(_) => (groups.to_vec(), Vec::new()),
        Action::Bridge(_) => (groups[..2].to_vec(), Vec::new()),
        Action::OneWay(_) | Action::Ring(_) | Action::Window(..) => {
            let mut ends = groups.concat();
            ends.sort_unstable();
            ends.dedup();
            (Vec::new(), ends)
        }
        Action::Crash(_) | Action::Pause(_) | Action::Node(..) | Action::Surge(_) => Default::default(),
    }
}

/// The links from the first group to the second.
pub(super) fn scope(groups: &[Vec<NodeId>], both_ways: bool) -> Scope {
    Scope { from: groups[0].clone(), to: groups[1].clone(), both_ways }
}
