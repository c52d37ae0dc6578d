//! What two-phase commit owes when nothing goes wrong: an answer to each client, and an end to each transaction.

use super::config::Config;
use super::coordinator::{Coordinator, Stage};
use super::message::{Answer, Msg};
use super::participant::Participant;
use super::stalls::Stalls;
use super::{IDLE_ABORTS, INQUIRIES, LOCK_REFUSALS, LOCK_WAITS, RESENDS, RETRIES, TIMEOUTS};
use faultlab_check::{Backlog, Deadline, GoodPath, Monitor, Service, Task};
use faultlab_core::actor::Counter;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::{Stats, World};
use faultlab_core::text;

/// How many delays of messages and disks a client waits for: locks, votes and the decision, each there and back, and once for those
/// whom it meets.
const STEPS: u64 = 24;

pub(super) fn monitors(config: &Config) -> Vec<Box<dyn Monitor<Msg>>> {
    let answers = |answer: &Answer| *answer != Answer::Unknown;
    // Locks and votes; locks that a forgotten transaction holds; repetitions.
    let locks = config.vote_timeout.times(2) + config.idle_timeout + config.inquire;
    let within = locks + config.resend.times(2);
    let service = Service::new(within.times(2) + config.retry.times(2), STEPS)
        .answered_by(answers)
        .giving_up_after(config.give_up)
        .under(no_queue);
    let servers = config.business.parties() + config.coordinators;
    vec![
        Box::new(service),
        Box::new(Backlog::new(within, move |world| open(world, servers))),
        Box::new(Stalls::default()),
        Box::new(good_path(config)),
        Box::new(Deadline::new(config.give_up)),
    ]
}

/// A transaction that waits for a lock may outlast any timeout, and an abort may overtake the request for locks. So most timeouts are judged
/// only until two transactions meet.
fn good_path(config: &Config) -> GoodPath {
    let uncontended = |counter: Counter| {
        move |stats: &Stats| {
            stats.note(counter.name) > 0 && stats.note(LOCK_WAITS.name) + stats.note(LOCK_REFUSALS.name) == 0
        }
    };
    let patience = config.vote_timeout.min(config.idle_timeout);
    GoodPath::default()
        .zero(INQUIRIES, config.inquire, 2)
        .never("a coordinator timed out", uncontended(TIMEOUTS), patience, 2)
        .never("a participant timed out", uncontended(IDLE_ABORTS), patience, 2)
        .never("a coordinator repeated a message", uncontended(RESENDS), config.resend, 1)
        .never("a client repeated its request", uncontended(RETRIES), config.retry, 4)
}

/// Clients are served within a bound if all servers are up and no transaction waits for a lock. Where many want the same account, one may
/// wait for long while others are served.
fn no_queue(world: &World<Msg>) -> Option<u64> {
    let free = |node| world.actor::<Participant>(node).is_none_or(|node| node.locks().waiting().next().is_none());
    world.ids().all(|id| world.info(id).client || world.is_up(id) && free(id)).then_some(0)
}

/// Transactions that a server has not finished. Those that a single participant decides may wait in a queue again and again.
fn open(world: &World<Msg>, servers: u32) -> Vec<Task> {
    let mut tasks = Vec::new();
    for node in (0..servers).map(NodeId) {
        if let Some(participant) = world.actor::<Participant>(node) {
            for (txn, work) in participant.working.iter() {
                let task = Task::new(node, text!("has not voted for {txn}"));
                // Each stay in the queue is a task of its own.
                tasks.push(if work.local.is_some() { task.until(work.since) } else { task });
            }
            tasks.extend(participant.doubts.iter().map(|(txn, _)| Task::new(node, text!("is in doubt about {txn}"))));
        } else if let Some(coordinator) = world.actor::<Coordinator>(node) {
            let active = coordinator.active.iter().filter(|(_, active)| active.stage != Stage::Local);
            tasks.extend(active.map(|(txn, _)| Task::new(node, text!("has not finished {txn}"))));
        }
    }
    tasks
}
