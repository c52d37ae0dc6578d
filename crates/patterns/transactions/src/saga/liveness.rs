//! What a saga owes when nothing goes wrong: an answer to each application, and an end to each saga.

use super::answers::Answers;
use super::config::Config;
use super::disk::Due;
use super::message::{Answer, Msg, Timer};
use super::policies::Policies;
use super::{CALLS_AGAIN, CALLS_FAILED, SAGAS_STARTED, STEPS_FAILED, STEPS_TRIED, STEPS_UNKNOWN};
use crate::business::{DealId, Scans};
use faultlab_check::{Backlog, Deadline, GoodPath, Monitor, Service, Task};
use faultlab_core::engine::{NodeId, Share};
use faultlab_core::sim::{Stats, World};
use faultlab_core::text;

/// How many delays of messages and disks a step takes, there and back.
const STEPS: u64 = 8;

pub(super) fn monitors(config: &Config) -> Vec<Box<dyn Monitor<Msg>>> {
    // Steps and compensations that fail for the moment are called again only when they are due.
    let awaits = config.stumble == Share::NEVER && (config.refuse == Share::NEVER || !config.pivot);
    let answers = |answer: &Answer| !matches!(answer, Answer::Unknown(_));
    let retry = config.retry_interval + config.scan_interval.max;
    // Each step is taken, and then settled or compensated. If that may fail, each may have to be repeated.
    let steps = 2 * u64::from(config.business.parties());
    let within = config.request_timeout.times(4) + retry.times(if awaits { 4 } else { 4 * steps });
    let service =
        Service::new(within, STEPS * steps).answered_by(answers).giving_up_after(config.give_up).under(at_first_try);
    let scan = config.scan_interval.max;
    vec![
        Box::new(service),
        Box::new(Backlog::new(scan, move |world| open(world, awaits))),
        Box::new(good_path(config, steps)),
        Box::new(Deadline::new(config.give_up)),
        Box::new(Scans::new(Timer::Scan, scan, |world, node| calls(world, node).map(|(_, due)| due.at).min())),
        Box::new(Answers::new(config.request_timeout)),
        Box::new(Policies::new(config)),
    ]
}

fn good_path(config: &Config, steps: u64) -> GoodPath {
    let retry = config.retry_interval;
    let called_again = |stats: &Stats| stats.note(CALLS_AGAIN.name) > stats.note(CALLS_FAILED.name);
    let asked_again =
        |stats: &Stats| stats.note(CALLS_FAILED.name) == 0 && GoodPath::sent(stats, "start") > stats.invoked;
    let unfounded = |stats: &Stats| stats.failed > stats.note(STEPS_FAILED.name);
    let parties = u64::from(config.business.parties());
    let too_many = move |stats: &Stats| stats.note(STEPS_TRIED.name) > stats.note(SAGAS_STARTED.name) * parties;
    GoodPath::default()
        .never("more steps were requested than the sagas have", too_many, retry, 1)
        .zero(STEPS_UNKNOWN, retry, 1)
        .never("a call was repeated that had not failed", called_again, retry, 1)
        .never("a saga failed although none of its steps had", unfounded, retry, 1)
        .never("an application repeated its request", asked_again, config.request_timeout, steps + 1)
}

/// Sagas for which a server waits. If `awaits`, each call must succeed.
fn open(world: &World<Msg>, awaits: bool) -> Vec<Task> {
    let mut tasks = Vec::new();
    for node in world.ids() {
        for (deal, due) in calls(world, node) {
            let mut task = Task::new(node, text!("has not finished {deal:?}")).until(due.at);
            task.awaits = awaits;
            tasks.push(task);
        }
        // In a choreography, one participant or another must be passing each open saga on.
        let is_lost = |deal: &&DealId| !world.ids().any(|other| world.node(other).disk().hops.open.contains_key(deal));
        let lost = world.node(node).disk().hops.begun.keys().filter(is_lost);
        tasks.extend(lost.map(|deal| Task::new(node, text!("waits for {deal:?}, which no participant passes on"))));
    }
    tasks
}

/// What the servers call again until it is answered.
pub(super) fn calls(world: &World<Msg>, node: NodeId) -> impl Iterator<Item = (DealId, Due)> {
    let disk = world.node(node).disk();
    let sagas = disk.log.open.iter().map(|(deal, saga)| (deal, saga.due));
    sagas.chain(disk.hops.open.iter().map(|(deal, hop)| (*deal, hop.due)))
}

/// Sagas end within a bound if all servers are up and none waits for its second repetition or a later one: the intervals double, and after
/// a long fault a saga rests for as long.
fn at_first_try(world: &World<Msg>) -> Option<u64> {
    let servers = || world.ids().filter(|id| !world.info(*id).client);
    servers().all(|id| world.is_up(id) && calls(world, id).all(|(_, due)| due.again <= 1)).then_some(0)
}
