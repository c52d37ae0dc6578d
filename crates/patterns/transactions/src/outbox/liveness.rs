//! What an outbox owes when nothing goes wrong: an answer to each application, and each event to its consumer.

use super::config::Config;
use super::disk::Pending;
use super::message::{Answer, Msg, Timer};
use super::words::Id;
use super::{DELIVERED_AGAIN, PUBLISHED_AGAIN, PUBLISHED_TWICE};
use crate::business::Scans;
use faultlab_check::{Backlog, Deadline, GoodPath, Monitor, Service, Task};
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::sim::World;
use faultlab_core::text;

/// How many delays of messages and disks an application waits for.
const STEPS: u64 = 6;

pub(super) fn monitors(config: &Config) -> Vec<Box<dyn Monitor<Msg>>> {
    let broker = NodeId(config.business.parties());
    let answers = |answer: &Answer| !matches!(answer, Answer::Unknown(_));
    let service =
        Service::new(config.retry_interval.times(4), STEPS).answered_by(answers).giving_up_after(config.give_up);
    vec![
        Box::new(service),
        Box::new(Backlog::new(config.scan_interval.max, move |world| open(world, broker))),
        Box::new(good_path(config)),
        Box::new(Deadline::new(config.give_up)),
        Box::new(Scans::new(Timer::Scan, config.scan_interval.max, earliest)),
    ]
}

fn good_path(config: &Config) -> GoodPath {
    let retry = config.retry_interval;
    GoodPath::default().once("pay", retry, 1).zero(PUBLISHED_AGAIN, retry, 1).zero(PUBLISHED_TWICE, retry, 1).zero(
        DELIVERED_AGAIN,
        retry,
        1,
    )
}

/// When a node must next send an event again.
fn earliest(world: &World<Msg>, node: NodeId) -> Option<LocalTime> {
    let disk = world.node(node).disk();
    disk.bank.outbox.values().chain(disk.queue.open.values()).map(|pending| pending.due).min()
}

/// Events that are not published, or not delivered.
fn open(world: &World<Msg>, broker: NodeId) -> Vec<Task> {
    let task = |node, what: &str, pending: &Pending| {
        let name = text!("has to {what} event {}", Id(pending.event.id()));
        let mut task = Task::new(node, name);
        task.due = pending.due;
        task
    };
    let mut tasks = Vec::new();
    for bank in (0..broker.0).map(NodeId) {
        tasks.extend(world.node(bank).disk().bank.outbox.values().map(|pending| task(bank, "publish", pending)));
    }
    tasks.extend(world.node(broker).disk().queue.open.values().map(|pending| task(broker, "deliver", pending)));
    tasks
}
