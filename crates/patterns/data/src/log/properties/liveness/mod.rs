//! While nothing goes wrong, producers are served, servers finish their work, and nothing changes hands.
//!
//! All of this is demanded only of a network that is fast enough for the timeouts.

mod backlog;
mod service;

use crate::log::broker::Broker;
use crate::log::protocol::metadata::Metadata;
use crate::log::protocol::{Msg, Offset, Partition};
use crate::log::{Config, Load};
pub(crate) use backlog::unfinished;
use faultlab_check::{Backlog, Monitor, Task};
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;

/// How many delays of messages and disks a request and its answer take, and how many a replicated write takes.
const ROUND_TRIP: u64 = 6;
const WRITE: u64 = 3 * ROUND_TRIP;

pub(super) fn monitors(config: &Config, load: &Load) -> [Box<dyn Monitor<Msg>>; 2] {
    [Box::new(service::Service::new(config, load)), Box::new(Backlog::new(period(config), due))]
}

/// The tasks that must get further now.
fn due(world: &World<Msg>) -> Vec<Task> {
    if !is_fast(world) {
        return Vec::new();
    }
    let mut tasks = backlog::unanswered(world);
    if is_healthy_for(world, recovery(config(world))) {
        tasks.extend(backlog::unblocked(world));
    }
    tasks
}

/// The longest that a node waits before it repeats a message.
fn period(config: &Config) -> Span {
    let round = config.group_heartbeat + config.revoke_time.max;
    [config.heartbeat, config.fetch_wait, config.request_timeout, config.retry_backoff]
        .into_iter()
        .fold(round, Span::max)
        + config.linger
}

/// How long it takes to notice a failure and to try again.
fn recovery(config: &Config) -> Span {
    let group = config.group_session_timeout + config.revoke_time.max;
    let detection = [
        (true, config.session_timeout),
        (true, config.replica_lag),
        (config.transactions, config.transaction_timeout),
        (config.consumers > 0, group),
    ];
    let detection =
        detection.into_iter().filter_map(|(applies, span)| applies.then_some(span)).fold(Span::ZERO, Span::max);
    detection + config.request_timeout + config.retry_backoff + config.linger
}

fn is_healthy_for(world: &World<Msg>, span: Span) -> bool {
    world.fault_free_since().is_some_and(|since| world.now().since(since) >= span + world.slowest().times(WRITE))
}

fn config(world: &World<Msg>) -> &Config {
    &world.actor::<Broker>(NodeId(0)).expect("the first node is a broker").config
}

fn metadata(world: &World<Msg>) -> Option<&Metadata> {
    world.confirmed(config(world).controller()).metadata.as_deref()
}

/// The high watermark of a partition's leader.
fn watermark(world: &World<Msg>, partition: Partition) -> Option<Offset> {
    let leader = world.actor::<Broker>(metadata(world)?.partitions[partition as usize].leader?)?;
    Some(leader.replicas().find(|replica| replica.partition == partition)?.watermark)
}

/// Whether every timeout leaves room for the slowest message, and for a clock that is wrong.
fn is_fast(world: &World<Msg>) -> bool {
    let (config, slowest) = (config(world), world.slowest());
    let fits = |period: Span, steps, timeout| period + period / 8 + slowest.times(steps) < timeout;
    let group = || {
        fits(config.group_heartbeat, ROUND_TRIP, config.group_session_timeout)
            && fits(config.group_heartbeat + config.revoke_time.max, 2 * ROUND_TRIP, config.rebalance_timeout)
    };
    fits(config.heartbeat, ROUND_TRIP, config.session_timeout)
        && fits(config.fetch_wait, ROUND_TRIP, config.replica_lag)
        && fits(Span::ZERO, 2 * ROUND_TRIP, config.request_timeout)
        && fits(config.linger, 2 * WRITE, config.delivery_timeout)
        && (!config.transactions || fits(config.linger, WRITE, config.transaction_timeout))
        && (config.consumers == 0 || group())
}
