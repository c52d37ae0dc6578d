//! While nothing goes wrong, clients are served and servers finish their work.

use crate::quorum::Config;
use crate::quorum::message::Msg;
use crate::quorum::object::Version;
use crate::quorum::server::Server;
use faultlab_check::{Backlog, Service, Task};
use faultlab_core::engine::{NodeId, Span, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

/// How many delays of messages and disks the answer of a replica may take.
const ROUND: u64 = 6;
/// The same for an operation: a read, its repair and a write.
const OPERATION: u64 = 4 * ROUND;

fn config(world: &World<Msg>) -> &Config {
    &world.actor::<Server>(NodeId(0)).expect("the first node is a server").config
}

pub(super) fn all_up(world: &World<Msg>, config: &Config) -> bool {
    config.servers().all(|server| world.is_up(server))
}

/// Whether answers arrive before their timeouts.
pub(super) fn is_quick(world: &World<Msg>, config: &Config) -> bool {
    let slowest = world.slowest();
    slowest.times(ROUND) < config.timeout.min(config.suspect_after) && slowest.times(OPERATION) < config.give_up
}

/// How long after a fault no running server is considered down any more. Clocks may run at half the speed.
fn recovery(config: &Config) -> Span {
    config.handoff_every.times(2) + config.timeout
}

pub(crate) fn service(settings: &Config) -> Service<Msg> {
    let can_serve = |world: &World<Msg>| {
        let config = config(world);
        // A client must get past a coordinator that is down, and the quorums must not need that server.
        let spare = usize::from(!config.sticky && config.r.max(config.w) < config.n);
        let down = config.servers().filter(|server| !world.is_up(*server)).count();
        (down <= spare && is_quick(world, config)).then_some(world.fault_free_since()?.as_nanos())
    };
    let within = recovery(settings) + settings.retry.times(2);
    Service::new(within, OPERATION).under(can_serve).promptly(within, OPERATION)
}

pub(crate) fn backlog(config: &Config) -> Backlog<Msg> {
    let retries = config.handoff_every.times(2);
    let round = config.timeout.times(config.attempts());
    // A step of a join waits for the open rounds, and is then repeated.
    Backlog::new(if config.join.is_empty() { retries.max(round) } else { retries + round }, tasks)
}

/// Open rounds, hints, steps of a join, and tombstones that are due. They are listed only if answers arrive in time, because otherwise new hints arise all the time.
fn tasks(world: &World<Msg>) -> Vec<Task> {
    let (config, mut tasks) = (config(world), Vec::new());
    for node in config.servers().filter(|_| world.fault_free_since().is_some() && is_quick(world, config)) {
        let (disk, now) = (world.node(node).disk(), world.local_clock(node));
        let due =
            |it: &Version| it.value.is_none() && config.tombstone_grace.is_some_and(|grace| it.timestamp + grace < now);
        let round = world.actor::<Server>(node).and_then(|server| server.rounds.keys().next());
        let tombstone = disk.objects.iter().find(|(_, object)| object.versions.iter().all(due));
        let step =
            world.actor::<Server>(node).and_then(|server| server.step.as_ref()).filter(|_| all_up(world, config));
        let names = [
            step.map(|step| text!("waits for {}: {}", if step.copies { "keys" } else { "confirmations" }, disk.ring)),
            round.map(|round| text!("coordinates round {round}")),
            disk.hints
                .first_key_value()
                .map(|((home, key), hint)| text!("keeps {key}={hint} for {}", world.info(*home).name)),
            tombstone.map(|(key, object)| text!("keeps the expired {key}={object}")),
        ];
        tasks.extend(names.into_iter().flatten().map(|name| Task::new(node, name)));
    }
    tasks
}

/// The servers that differ from another replica among them, or keep a hint for one.
pub(crate) fn unsettled(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
    let config = config(world);
    let waits = |node: &NodeId| {
        let disk = world.node(*node).disk();
        let differing = disk.objects.iter().find_map(|(key, object)| {
            let ring = config.read_ring(disk.ring);
            let range = config.range(*key);
            let mut peers = ring.replicas(range).filter(|peer| core.contains(peer) && ring.is_replica(*node, range));
            Some((peers.find(|peer| world.node(*peer).disk().objects.get(key) != Some(object))?, *key))
        });
        let (peer, key) = differing.or_else(|| disk.hints.keys().copied().find(|(home, _)| core.contains(home)))?;
        Some((*node, text!("has another version of {key} than {}", world.info(peer).name)))
    };
    core.iter().filter_map(waits).collect()
}
