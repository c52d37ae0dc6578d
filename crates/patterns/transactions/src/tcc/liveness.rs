//! What TCC owes when nothing goes wrong: an answer to each application, and an end to each transaction.

use super::config::Config;
use super::disk::{Global, Status};
use super::message::{Answer, Msg};
use super::{CALLS_AGAIN, CANCELLATIONS, EXPIRIES, TIMEOUTS, TRIES_REFUSED, TRIES_TIMED_OUT};
use crate::business::DealId;
use faultlab_check::{Backlog, Deadline, GoodPath, Monitor, Service, Task};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::{Stats, World};
use faultlab_core::text;

/// How many delays of messages and disks an application waits for: to begin, to try and to decide, each there and back.
const STEPS: u64 = 12;

pub(super) fn monitors(config: &Config) -> Vec<Box<dyn Monitor<Msg>>> {
    let answers = |answer: &Answer| !matches!(answer, Answer::Unknown(_));
    let service =
        Service::new(config.request_timeout.times(6), STEPS).answered_by(answers).giving_up_after(config.give_up);
    let manager = NodeId(config.business.parties());
    // A participant knows the age of a reservation only while it keeps the row of its try.
    let expiry = config.expiry.filter(|expiry| *expiry < config.keep);
    let backlog = Backlog::new(config.scan_interval.max + expiry.unwrap_or_default(), move |world| {
        let mut tasks = open(world, manager);
        if expiry.is_some() {
            tasks.extend(reserved(world, manager));
        }
        tasks
    });
    vec![
        Box::new(service),
        Box::new(backlog),
        Box::new(good_path(config)),
        Box::new(Deadline::new(config.give_up)),
        Box::new(super::expiry::monitor(config)),
    ]
}

fn good_path(config: &Config) -> GoodPath {
    let timeout = config.request_timeout;
    let shortest = timeout.min(config.timeout_to_fail).min(config.expiry.unwrap_or(timeout));
    let unfounded = |stats: &Stats| stats.failed.max(stats.note(CANCELLATIONS.name)) > stats.note(TRIES_REFUSED.name);
    let repeated = |stats: &Stats| GoodPath::sent(stats, "submit") + GoodPath::sent(stats, "abort") > stats.invoked;
    GoodPath::default()
        .zero(TRIES_TIMED_OUT, timeout, 1)
        .zero(CALLS_AGAIN, config.retry_interval, 1)
        .zero(TIMEOUTS, shortest, 3)
        .zero(EXPIRIES, shortest, 3)
        .never("a transaction failed that no participant had refused", unfounded, shortest, 3)
        .never("an application asked twice for a decision", repeated, timeout, 1)
}

/// Transactions that the manager has decided and not finished.
fn open(world: &World<Msg>, manager: NodeId) -> Vec<Task> {
    let task = |(deal, global): (DealId, &Global)| {
        let mut task = Task::new(manager, text!("has not finished {deal:?}"));
        task.due = global.due;
        task
    };
    world.node(manager).disk().log.open.iter().filter(|(_, global)| global.status != Status::Trying).map(task).collect()
}

/// Reservations of decided transactions. If they expire, their participants must not wait for the next call of the manager.
fn reserved(world: &World<Msg>, manager: NodeId) -> Vec<Task> {
    let open = &world.node(manager).disk().log.open;
    let is_decided = |deal: &DealId| open.get(*deal).is_some_and(|global| global.status != Status::Trying);
    let mut tasks = Vec::new();
    for node in (0..manager.0).map(NodeId) {
        let deals = world.node(node).disk().books.ledger.holds().map(|(deal, _)| deal).filter(is_decided);
        tasks.extend(deals.map(|deal| Task::new(node, text!("holds a reservation for {deal:?}"))));
    }
    tasks
}
