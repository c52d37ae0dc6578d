//! Faults of links: which links they choose, and how they are told.

use super::fault::{Candidate, Targets};
use crate::engine::NodeId;
use crate::engine::Text;
use crate::engine::network::pipe::Bandwidth;
use crate::engine::network::window::{Change, Degraded, MessageFault, Release, Selection, Which};
use crate::engine::random::Stream;
use crate::text;

/// Links chosen by their ends, at the moment when a fault begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Links {
    /// The senders.
    pub from: Targets,
    /// The receivers.
    pub to: Targets,
    /// Whether the links back are meant too.
    pub both_ways: bool,
}

impl Links {
    /// The senders and the receivers chosen just now.
    pub(super) fn choose(&self, candidates: &[Candidate<'_>], rng: &mut Stream) -> (Vec<NodeId>, Vec<NodeId>) {
        let mut from = self.from.choose(candidates, rng);
        let mut taken = vec![false; candidates.len()];
        // The rest is what the other side leaves, so it takes no node away from that.
        from.iter().filter(|_| self.from != Targets::Rest).for_each(|node| taken[node.index()] = true);
        let mut to = self.to.choose_beside(&taken, candidates, rng);
        if self.from == Targets::Rest {
            from.retain(|node| !to.contains(node));
        } else if self.to == Targets::Rest {
            to.retain(|node| !from.contains(node));
        }
        (from, to)
    }
}

/// The two sides of a bridge: the servers that are not on it, the first half and the second, the bridge in neither.
pub(super) fn sides_of_bridge(bridge: &[NodeId], candidates: &[Candidate<'_>]) -> Vec<Vec<NodeId>> {
    let servers = candidates.iter().enumerate().filter(|(_, candidate)| !candidate.info.client);
    let others = servers.map(|(index, _)| NodeId(index as u32)).filter(|node| !bridge.contains(node));
    let others: Vec<_> = others.collect();
    let (one, other) = others.split_at(others.len() / 2);
    vec![one.to_vec(), other.to_vec()]
}

/// A change's kind in a word: the key under which scenario files have it.
pub(super) fn word(change: &Change) -> &'static str {
    match change {
        Change::Degrade(_) => "degrade",
        Change::Clog(_) => "clog",
        Change::Narrow(_) => "bandwidth",
        Change::Phases(_) => "partition_by_phase",
        Change::Corrupt { silently: false, .. } => "corrupt",
        Change::Corrupt { silently: true, .. } => "corrupt_silently",
        Change::Select(_, MessageFault::Drop) => "drop",
        Change::Select(_, MessageFault::Delay(_)) => "delay",
        Change::Select(_, MessageFault::Duplicate) => "duplicate",
    }
}

/// What a change does to the links `which`, for people: `clog n1 -> n3`.
pub(super) fn describe(change: &Change, which: &Text) -> Text {
    match change {
        Change::Degrade(degraded) => text!("degrade {which}: {}", settings(degraded)),
        Change::Phases(split) => {
            let fate = split.delay.map_or(text!("lost"), |by| text!("delayed by {by}"));
            text!("partition {which} by phase: {} groups, messages between them {fate}", split.groups)
        }
        Change::Clog(Release::InOrder) => text!("clog {which}"),
        Change::Clog(Release::Shuffled) => text!("clog {which}, shuffled"),
        Change::Narrow(Bandwidth { rate, queue: None }) => text!("narrow {which} to {rate}"),
        Change::Narrow(Bandwidth { rate, queue: Some(queue) }) => text!("narrow {which} to {rate}, queue {queue}"),
        Change::Corrupt { share, silently: false } => text!("corrupt {share} of {which}"),
        Change::Corrupt { share, silently: true } => text!("corrupt {share} of {which} unnoticed"),
        Change::Select(selection, MessageFault::Drop) => text!("drop {}", selected(selection, which)),
        Change::Select(selection, MessageFault::Duplicate) => text!("duplicate {}", selected(selection, which)),
        Change::Select(selection, MessageFault::Delay(by)) => text!("delay {} by {by}", selected(selection, which)),
    }
}

/// `latency 50ms, loss 10%`.
fn settings(degraded: &Degraded) -> Text {
    let Degraded { latency, loss, duplicate, reorder, reorder_delay } = degraded;
    let said = [
        latency.as_ref().map(|distribution| text!("latency {distribution}")),
        loss.map(|share| text!("loss {share}")),
        duplicate.map(|share| text!("duplicate {share}")),
        reorder.map(|share| text!("reorder {share}")),
        reorder_delay.map(|range| text!("held up {range}")),
    ];
    Text::join(said.into_iter().flatten(), ", ")
}

/// `append no. 2 n1 -> n2`, `one message in 3 n1 -> n2`.
fn selected(selection: &Selection, links: &Text) -> Text {
    let kind = selection.kind.as_deref().map_or_else(|| text!("message"), Text::from);
    match selection.which {
        Which::All => text!("every {kind} {links}"),
        Which::First(1) => text!("the first {kind} {links}"),
        Which::First(most) => text!("the first {most} {kind} {links}"),
        Which::Nth(nth) => text!("{kind} no. {nth} {links}"),
        Which::Every(every) => text!("one {kind} in {every} {links}"),
        Which::Share(share) => text!("{share} of {kind} {links}"),
    }
}
