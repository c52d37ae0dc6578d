//! What a cluster waits for: a leader that can reach a majority, and its log.

use crate::raft::counters::{MEMBERSHIP_ENTRIES, TRANSFERS};
use crate::raft::disk::{Content, RaftDisk};
use crate::raft::server::core_of;
use crate::raft::{Core, Msg, Store};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

/// The server that leads in the latest term, with its core and its disk.
pub(super) fn leader(world: &World<Msg>) -> Option<(NodeId, &Core<Store>, &RaftDisk<Store>)> {
    let servers = world.ids().filter(|node| !world.info(*node).client && world.is_up(*node));
    let servers = servers.filter_map(|node| core_of(world, node).map(|(core, disk)| (node, core, disk)));
    servers.filter(|(_, core, _)| core.leads()).max_by_key(|(_, _, disk)| disk.term)
}

/// Who decides by this log: the voters, and in a joint membership also those until now.
pub(super) fn voters(core: &Core<Store>, disk: &RaftDisk<Store>) -> [Vec<NodeId>; 2] {
    let (latest, _) = core.membership_indices();
    let membership = match disk.entry(latest).map(|entry| &entry.content) {
        Some(Content::Membership(membership)) => Some(membership),
        _ => disk.snapshot().and_then(|snapshot| snapshot.membership.as_ref()),
    };
    membership.map_or_else(|| [core.electors(), Vec::new()], |all| [all.voters.clone(), all.outgoing.clone()])
}

/// Whether these servers are a majority of those who decide.
pub(super) fn suffice(voters: &[Vec<NodeId>; 2], present: impl Fn(NodeId) -> bool) -> bool {
    voters
        .iter()
        .all(|voters| voters.is_empty() || 2 * voters.iter().filter(|node| present(**node)).count() > voters.len())
}

/// Under which leadership operations are answered; `None` while there is no leader, or none with a majority. Each time
/// that an operator hands over counts as another leadership. The same goes for each step of servers that the majority needs and that
/// still catch up: this may take long. Once an operator has changed the members, nothing is promised: clients also ask servers
/// that were removed.
pub(crate) fn leadership(world: &World<Msg>) -> Option<u64> {
    if world.stats().note(MEMBERSHIP_ENTRIES.name) > 0 {
        return None;
    }
    let (_, core, disk) = leader(world)?;
    let voters = voters(core, disk);
    let length = |node: NodeId| core_of(world, node).map_or(0, |(_, disk)| disk.last_index());
    if !suffice(&voters, |node| world.is_up(node)) {
        return None;
    }
    // A leader that has committed nothing of its term does not know how much is committed.
    let opened = disk.term_at(core.commit()) == Some(disk.term);
    let catching_up = !opened || !suffice(&voters, |node| world.is_up(node) && length(node) >= core.commit());
    let steps: u64 = if catching_up { voters.iter().flatten().map(|node| length(*node)).sum() } else { 0 };
    // Clients that ask again sooner than the network answers fill the log with copies. Then it is enough that the leader gets further.
    let overloaded = disk.last_index() > core.commit() + world.len() as u64;
    let steps = steps + if overloaded { core.commit() } else { 0 };
    Some(disk.term << 48 | (world.stats().note(TRANSFERS.name) & 0xffff) << 32 | steps)
}

/// Who of the core has not come to rest, and what it waits for. Its leader may be any server that it can hear. Servers that are not
/// members wait for nothing.
pub(crate) fn unsettled(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
    let servers = || core.iter().filter_map(|node| core_of(world, *node).map(|(state, disk)| (*node, state, disk)));
    let Some((latest, voters)) =
        servers().max_by_key(|(_, _, disk)| disk.last()).map(|(_, state, disk)| (state, voters(state, disk)))
    else {
        return Vec::new();
    };
    // The operator may have taken the majority from these servers.
    if !suffice(&voters, |node| core.contains(&node)) {
        return Vec::new();
    }
    let members = latest.electors();
    let leader = leader(world);
    let waits = |(node, state, disk): (NodeId, &Core<Store>, &RaftDisk<Store>)| {
        let Some((leader, _, log)) =
            leader.filter(|(leader, ..)| node == *leader || state.leader_hint() == Some(*leader))
        else {
            return Some((node, text!("waits for a leader in term {}", disk.term)));
        };
        let (last, name) = (log.last().index, &world.info(leader).name);
        (state.commit() < last)
            .then(|| (node, text!("has committed {} of the {last} entries of {name}", state.commit())))
    };
    servers().filter(|(node, ..)| members.contains(node)).filter_map(waits).collect()
}
