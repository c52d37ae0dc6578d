//! What a cluster owes when nothing goes wrong: an answer to each client, the log to each follower, and an end to what an operator asked.
//!
//! Safety says nothing about these. A leader that replicates only by its heartbeats, or never to one of its followers, breaks no other
//! property.

use super::quiescence::{leader, leadership, suffice, voters};
use crate::raft::disk::RaftDisk;
use crate::raft::message::CoreTimer;
use crate::raft::server::{Timer, core_of};
use crate::raft::{Config, Core, Msg, Reads, Store};
use faultlab_check::{Backlog, Monitor, Service, Task};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// How many delays of messages and disks make up the longest way from a request to its answer: two redirections, an append that is
/// refused once, and a read that waits for the leader's first entry.
const STEPS: u64 = 16;

/// How many it takes when the client asks the leader: to the leader and back, the leader's disk and a follower's, each perhaps busy with
/// another write, and to the follower and back. Twice that, for appends that overtake each other.
const PROMPT: u64 = 24;

/// By how many the entry of another client holds it up, where a follower is sent one append at a time.
const QUEUED: u64 = 12;

/// The monitors of a cluster with so many clients.
pub(crate) fn monitors(config: &Config, clients: u32) -> Vec<Box<dyn Monitor<Msg>>> {
    // No timer fires before the next tick.
    let heartbeat = config.heartbeat.max(config.tick.unwrap_or_default());
    let coarseness = heartbeat - config.heartbeat;
    let mut service = Service::new(config.answers_within() + coarseness.times(6), STEPS)
        .giving_up_after(config.op_timeout)
        .under(leadership);
    // A follower that answers reads itself waits for the leader's next message to hear what is committed. A client that has asked again too
    // soon may turn to a standby server, which cannot tell it who leads.
    if !config.follower_reads && config.reads != Reads::Local && config.standby == 0 {
        let settled = config.election_timeout.max.times(2) + heartbeat.times(4);
        service = service.promptly(settled, PROMPT + QUEUED * u64::from(clients));
    }
    // A snapshot that was lost is sent again after an election timeout, an append after two heartbeats.
    let within = config.election_timeout.max + heartbeat.times(4);
    let patience = config.election_timeout.max + coarseness;
    let tasks = move |world: &World<Msg>| {
        let Some((leader, core, disk)) = leader(world) else { return Vec::new() };
        // Two leaders of one term break `election-safety`. No follower can serve both.
        let rival = |node| core_of(world, node).is_some_and(|(other, its)| other.leads() && its.term == disk.term);
        if world.ids().any(|node| node != leader && rival(node)) {
            return Vec::new();
        }
        let mut tasks = followers(world, leader, core, disk);
        tasks.extend(admin_requests(world, leader, core, patience));
        tasks
    };
    vec![Box::new(service), Box::new(Backlog::new(within, tasks))]
}

/// Voters that have not committed what their leader has, or do not know it, and an entry that a majority holds and that is not committed.
fn followers(world: &World<Msg>, leader: NodeId, core: &Core<Store>, disk: &RaftDisk<Store>) -> Vec<Task> {
    let mut tasks = Vec::new();
    // The first entry of the leader's own term commits those before it.
    let own = (core.commit() + 1..=disk.last_index()).find(|index| disk.term_at(*index) == Some(disk.term));
    let holds = |node, index| core_of(world, node).is_some_and(|(_, disk)| disk.last_index() >= index);
    if own.is_some_and(|index| suffice(&voters(core, disk), |node| holds(node, index))) {
        tasks.push(Task::new(leader, text!("has not committed entry {}, which a majority holds", core.commit() + 1)));
    }
    for node in core.electors().into_iter().filter(|node| *node != leader) {
        let Some((follower, _)) = core_of(world, node) else { continue };
        if follower.leader_hint() != Some(leader) {
            // With the term, because the same server may lead again at the next look.
            tasks.push(Task::new(node, text!("does not follow {} in term {}", world.info(leader).name, disk.term)));
        } else if follower.commit() < core.commit() {
            tasks.push(Task::new(node, text!("lacks entry {} of what is committed", follower.commit() + 1)));
        }
    }
    tasks
}

/// What an operator asked for and the leader has not finished.
fn admin_requests(world: &World<Msg>, leader: NodeId, core: &Core<Store>, patience: Span) -> Vec<Task> {
    let mut tasks = Vec::new();
    if let Some((op, learning)) = core.change_under_way() {
        // A majority may need servers that join with an empty log. They may take long, as long as they get further.
        let (at, _) = core.membership_indices();
        let lengths =
            core.electors().into_iter().filter_map(|node| core_of(world, node)).map(|(_, disk)| disk.last_index());
        let held: u64 = lengths.filter(|length| *length < at).sum();
        let task =
            Task::new(leader, text!("has not finished the change of members {op} (newcomers hold {held} entries)"));
        // Newcomers may take ten election timeouts to catch up.
        tasks.push(match learning {
            Some(since) => task.until(since + patience.times(10)),
            None => task,
        });
    }
    let waits = |(timer, at): (Timer, Option<Time>)| timer == Timer::Raft(CoreTimer::Transfer) && at.is_some();
    if let Some(op) = core.transfer_under_way().filter(|_| !world.timers(leader).any(waits)) {
        tasks.push(Task::new(leader, text!("has not finished the transfer {op}")));
    }
    tasks
}
