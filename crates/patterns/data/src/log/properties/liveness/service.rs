//! In a long fault-free period producers and consumers wait for messages and disks, and never for a timeout.
//!
//! A producer may have thousands of open operations. So this monitor watches only the oldest one, and only now and then.

use super::{ROUND_TRIP, WRITE, config, is_fast, is_healthy_for, metadata, period, recovery, watermark};
use crate::log::consumer::Consumer;
use crate::log::coordinator::Coordinator;
use crate::log::producer::Producer;
use crate::log::protocol::{Msg, Offset, Partition};
use crate::log::{Acks, Config, ELECTIONS, Isolation, Load, REBALANCES, RETRIES, SHRINKS};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Counter, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const SERVED: Property = Property::always(
    "served-when-healthy",
    "Once nothing has gone wrong for a while, producers and consumers wait no longer than their messages and disk writes take",
    "A client that asks again hides that a server forgot to answer. It costs a timeout each time.",
);
const STABLE: Property = Property::always(
    "stable-when-healthy",
    "Once nothing has gone wrong for a while, no leader, in-sync replica or consumer is replaced, and no request times out",
    "Elections, rebalances and retries hide a forgotten heartbeat or answer, and each of them stops a partition.",
);

pub(super) struct Service {
    /// How long it takes until elections and both rounds of a rebalance are over.
    settled: Span,
    /// How many delays of messages and disks an operation takes.
    steps: u64,
    watched: &'static [Counter],
    looked: Time,
    /// The last look at which the servers could not serve.
    unable: Time,
    /// For each node, when an operation last succeeded there.
    served: Vec<Time>,
    last: Look,
    /// Whether the backlog has had to list all its tasks, and whether producers have had to be served.
    has_recovered: bool,
    has_judged: bool,
    /// Whether an operation has failed or waited in a queue although nothing was wrong.
    was_overloaded: bool,
}

/// What a look at a long fault-free period has found.
#[derive(Default)]
struct Look {
    /// The oldest operation of each producer, and since when the producer has got no further.
    waiting: OrderedMap<NodeId, (OpId, Time)>,
    unread: Vec<(NodeId, Partition, Offset)>,
    counts: Vec<u64>,
    outdated: bool,
}

impl Service {
    pub(super) fn new(config: &Config, load: &Load) -> Self {
        let fetches = u64::from((load.clients * config.max_in_flight).div_ceil(config.fetch_size));
        Self {
            settled: recovery(config) + period(config).times(2),
            steps: (WRITE + (fetches - 1) * ROUND_TRIP) * if config.transactions { 2 } else { 1 },
            // If a fetch cannot carry all batches in flight, followers may fall behind without any fault.
            watched: if fetches == 1 && config.acks == Acks::All {
                &[ELECTIONS, REBALANCES, SHRINKS, RETRIES]
            } else {
                &[ELECTIONS, REBALANCES]
            },
            looked: Time::ZERO,
            unable: Time::ZERO,
            served: vec![Time::ZERO; config.producer(load.clients).index()],
            last: Look::default(),
            has_recovered: false,
            has_judged: false,
            was_overloaded: false,
        }
    }

    /// How long an operation may take. It takes longer if its producer has not heard of an election.
    fn bound(&self, world: &World<Msg>, is_outdated: bool) -> Span {
        let detour = if is_outdated { period(config(world)).times(3) } else { Span::ZERO };
        detour + config(world).linger.times(2) + world.slowest().times(self.steps)
    }

    fn check_producers(&mut self, world: &World<Msg>, before: &Look, findings: &mut Findings) {
        for (producer, op) in world.open_ops() {
            let (oldest, _) = self.last.waiting.entry(producer).or_insert((op, world.now()));
            *oldest = op.min(*oldest);
        }
        let bound = self.bound(world, self.last.outdated);
        for (producer, (op, since)) in self.last.waiting.iter_mut() {
            let stuck = |(old, since): &&(OpId, Time)| old == op || self.served[producer.index()] < *since;
            *since = before.waiting.get(producer).filter(stuck).map_or(*since, |(_, since)| *since);
            if world.now().since(*since) > bound {
                let name = &world.info(*producer).name;
                findings.violated(
                    &SERVED,
                    text!("{name} has waited for more than {bound} without any fault, now for {op}"),
                );
            }
        }
    }

    fn check_consumers(&mut self, world: &World<Msg>, before: &Look, findings: &mut Findings) {
        self.last.unread = unread(world);
        if let Some((node, partition, offset)) = before.unread.iter().find(|old| self.last.unread.contains(old)) {
            let name = &world.info(*node).name;
            findings
                .violated(&SERVED, text!("{name} does not get offset {offset} of t-{partition}, which is committed"));
        }
    }

    fn check_counters(&mut self, world: &World<Msg>, before: &Look, findings: &mut Findings) {
        self.last.counts = self.watched.iter().map(|counter| world.stats().note(counter.name)).collect();
        if let Some(place) = before.counts.iter().zip(&self.last.counts).position(|(old, new)| old != new) {
            let name = self.watched[place].name;
            findings
                .violated(&STABLE, text!("`{name}` has risen although nothing had gone wrong for {}", self.settled));
        }
    }
}

impl Monitor<Msg> for Service {
    fn claims(&self) -> Vec<Property> {
        vec![SERVED, STABLE]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            let HistoryEvent::Return { client, outcome, invoked, time, .. } = event else { continue };
            if *outcome == Outcome::Ok {
                self.served[client.index()] = *time;
            }
            let waited = time.since(*invoked);
            if *outcome != Outcome::Ok || waited > self.bound(world, true) {
                self.was_overloaded |= *invoked > self.unable && is_healthy_for(world, self.settled + waited);
            }
        }
        let pause = world.now().since(self.looked);
        if pause < (self.settled / 64).max(world.slowest().times(ROUND_TRIP)) {
            return;
        }
        self.looked = world.now();
        self.has_recovered |= is_fast(world) && is_healthy_for(world, recovery(config(world)));
        let mut before = std::mem::take(&mut self.last);
        if !can_serve(world) {
            self.unable = world.now();
        }
        if is_healthy_for(world, self.settled + pause)
            && world.now().since(self.unable) > period(config(world)).times(2)
        {
            self.last.outdated = outdated(world);
            if before.outdated {
                before.counts.clear();
                before.waiting.retain(|_, _| self.last.outdated);
            }
            self.check_producers(world, &before, findings);
            self.check_consumers(world, &before, findings);
            self.check_counters(world, &before, findings);
            self.has_judged = true;
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let lack = if !is_fast(world) {
            "the timeouts were too short for the heartbeats, messages or disks"
        } else if self.has_judged {
            "at the end, a fault or a missing server had suspended it"
        } else if self.has_recovered {
            "no healthy period in which all producers could be served was long enough"
        } else {
            "no healthy period outlasted the timeouts that detect a failure"
        };
        if !self.has_recovered {
            findings.untested("work-ends-when-healthy", lack);
        }
        if !self.has_judged || !can_serve(world) || world.fault_free_since().is_none() {
            findings.untested(SERVED.name, lack);
            findings.untested(STABLE.name, lack);
        } else if self.was_overloaded {
            findings.untested(SERVED.name, "producers were overloaded: without a fault, operations failed or queued");
        }
    }
}

/// Producers must be served if each partition has enough replicas in sync, and no two producers fence each other.
fn can_serve(world: &World<Msg>) -> bool {
    let config = config(world);
    let producers = world.len() as u32 - config.producer(0).0;
    let coordinated =
        || world.is_up(config.coordinator()) && config.transactional_ids.is_none_or(|ids| ids >= producers);
    let in_sync =
        metadata(world).is_none_or(|it| it.partitions.iter().all(|state| state.isr.len() >= config.min_isr()));
    in_sync && world.is_up(config.controller()) && (!config.transactions || coordinated()) && is_fast(world)
}

/// Whether a producer or the coordinator has not heard of an election yet. It does so only when a request fails.
fn outdated(world: &World<Msg>) -> bool {
    let coordinator = |node| world.actor(node).filter(|_| config(world).transactions).map(Coordinator::routes);
    let mut routes =
        world.ids().filter_map(|node| world.actor(node).map(Producer::routes).or_else(|| coordinator(node)));
    let partitions = metadata(world).map_or(&[][..], |metadata| &metadata.partitions);
    routes.any(|routes| (0..).zip(partitions).any(|(partition, state)| routes.leader(partition) != state.leader))
}

/// The consumers whose leaders have records for them, with partition and offset. An open transaction may hold those back.
fn unread(world: &World<Msg>) -> Vec<(NodeId, Partition, Offset)> {
    let config = config(world);
    if config.transactions && config.isolation == Isolation::ReadCommitted {
        return Vec::new();
    }
    let mut unread = Vec::new();
    for (node, consumer) in world.ids().filter_map(|node| Some((node, world.actor::<Consumer>(node)?))) {
        let behind = consumer
            .offsets(consumer.owned)
            .into_iter()
            .filter(|(partition, offset)| Some(*offset) < watermark(world, *partition));
        unread.extend(behind.map(|(partition, offset)| (node, partition, offset)));
    }
    unread
}
