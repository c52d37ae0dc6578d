//! The world: pop an event, let a node handle it, interpret its effects.

use super::cluster::{Limits, Settle, Setup};
use super::fault_free::FaultFree;
use super::host::Host;
use super::stats::Stats;
use super::timetable::Timetable;
use super::workload::Driver;
use crate::actor::history::HistoryEvent;
use crate::actor::{Effect, Exchange, Node, Protocol};
use crate::engine::clock::Clock;
use crate::engine::digest::Digest;
use crate::engine::network::Network;
use crate::engine::ordered::OrderedMap;
use crate::engine::queue::Queue;
use crate::engine::survival::OnCrash;
use crate::engine::trace::{Record, RecordId, RecordKind, Sink};
use crate::engine::{LocalTime, NodeId, Span, Time};

mod bounces;
mod clocks;
mod connections;
mod delays;
mod disk;
mod drive;
mod exchange;
mod faults;
mod handle;
mod links;
mod look;
mod moments;
mod node_faults;
mod ops;
mod retransmit;
mod settle;
mod surge;

#[cfg(test)]
mod tests;

pub use drive::Injected;
pub use handle::panic_text;

/// What is going to happen.
// A tag of its own is quicker to read than one that hides among the variants of the message.
#[repr(u32)]
enum Event<P: Protocol> {
    /// A node starts or starts again; the second is the fault that had stopped it.
    Start(NodeId, Option<RecordId>),
    /// A message reaches its receiver.
    Arrive { to: NodeId, from: NodeId, cause: RecordId, message: P },
    /// A message that was lost is sent again.
    Retransmit(Box<retransmit::Lost<P>>),
    /// A shared connection that a partition has stopped tries again.
    TryConnection(Box<connections::Segment>),
    /// A timer fires.
    Timer(NodeId, P::Timer),
    /// A node is done with its work, or should look into its inbox.
    Wake(NodeId),
    /// A sync ends.
    Synced(NodeId),
    /// The workload asks a client.
    Ask(usize),
    /// A fault of the timetable begins.
    FaultBegin(usize),
    /// It ends.
    FaultEnd(usize),
    /// From now on the core must converge.
    Settle,
}

/// One event that was handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// When it happened.
    pub time: Time,
    /// The number of the last record up to then.
    pub record: RecordId,
    /// A number that no record has: for what an observer has to say about this event.
    pub remark: RecordId,
}

/// Why a run is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Its time is up, or nothing can happen any more.
    Finished,
    /// It handled as many events as it may.
    EventLimit,
    /// A node's handler panicked.
    Panicked,
}

/// The second phase of a run: a core is healed and must converge, everything else stays as it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settled {
    pub since: Time,
    /// The servers that must converge, ascending.
    pub core: Vec<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Panic {
    pub node: NodeId,
    pub text: String,
}

/// A running simulation.
pub struct World<P: Protocol> {
    now: Time,
    until: Time,
    overtime: fn(&mut Self) -> Option<Span>,
    seed: u64,
    limits: Limits,
    on_crash: OnCrash,
    barrier: bool,
    queue: Queue<Event<P>>,
    hosts: Vec<Host<P>>,
    network: Network,
    driver: Option<Driver<P>>,
    timetable: Timetable,
    settle: Option<Settle>,
    settled: Option<Settled>,
    fault_free: FaultFree,
    /// Clocks with the least and the greatest drift that any node has throughout the run.
    slowest_clock: Clock,
    fastest_clock: Clock,
    driven: drive::Driven<P>,
    /// Messages that faults hold up.
    clogged: Vec<links::Clogged<P>>,
    stalled: OrderedMap<connections::Connection, connections::Stalled<P>>,
    past_stalls: Vec<(NodeId, std::ops::Range<Time>)>,
    stats: Stats,
    digest: Digest,
    records: u64,
    last_record: RecordId,
    ops: u64,
    sink: Option<Box<dyn Sink>>,
    /// Whether there is a sink that gets all records, and not only the outline.
    is_traced: bool,
    panic: Option<Panic>,
    end: Option<End>,
    /// Scratch space for the effects of one handler.
    effects: Vec<Effect<P>>,
    /// The nodes whose memory, disk or state the last step changed.
    changed: Vec<NodeId>,
    /// Whether it only made durable what a node had written before.
    only_synced: bool,
    /// What clients saw during the last step.
    history: Vec<HistoryEvent<P>>,
    /// The input and the effects of the last handler, if the cluster asks for them.
    exchange: Option<Box<Exchange<P>>>,
    /// The node of that handler, if it ran in the last step.
    exchanged: Option<NodeId>,
}

impl<P: Protocol> World<P> {
    /// The world at the moment before its first event.
    ///
    /// # Panics
    /// If the cluster has no nodes: an empty world satisfies every property. If a disk is of a node that is not there.
    pub fn new(setup: Setup<P>) -> Self {
        let Setup { cluster, seed, duration, network, links, order, sync, disks, nodes, .. } = setup;
        let Setup { faults, settle, load, operations, limits, .. } = setup;
        assert!(!cluster.members.is_empty(), "a world needs at least one node");
        let mut fabric = Network::new(seed, cluster.members.len() as u32, network, limits.in_flight);
        cluster.wiring.connect(&mut fabric, &links, order);
        let mut hosts = Vec::with_capacity(cluster.members.len());
        let mut clients = Vec::new();
        for (info, actor) in cluster.members {
            let id = NodeId(hosts.len() as u32);
            if info.client && !cluster.bystanders.contains(&id) {
                clients.push(id);
            }
            hosts.push(Host::new(seed, info, Node::boxed(id, actor), sync.clone()));
        }
        for (node, disk) in disks {
            hosts[node.index()].begin_with(disk);
        }
        let driver = match load {
            Some(load) if !clients.is_empty() => Some(Driver::new(load, operations, &clients, seed)),
            _ => None,
        };
        let mut world = Self {
            now: Time::ZERO,
            until: Time::ZERO + duration,
            overtime: |_| None,
            seed,
            limits,
            on_crash: nodes.on_crash,
            barrier: nodes.barrier,
            queue: Queue::new(),
            hosts,
            network: fabric,
            driver,
            timetable: Timetable::new(seed, faults),
            settle,
            settled: None,
            fault_free: FaultFree::default(),
            slowest_clock: Clock::default(),
            fastest_clock: Clock::default(),
            driven: drive::Driven::default(),
            clogged: Vec::new(),
            stalled: OrderedMap::new(),
            past_stalls: Vec::new(),
            stats: Stats::new(duration),
            digest: Digest::default(),
            records: 0,
            last_record: RecordId::default(),
            ops: 0,
            sink: None,
            is_traced: false,
            panic: None,
            end: None,
            effects: Vec::new(),
            changed: Vec::new(),
            only_synced: false,
            history: Vec::new(),
            exchange: cluster.keeps_exchanges.then(|| Box::new(Exchange::start())),
            exchanged: None,
        };
        world.digest.word(seed);
        world.equip(&nodes);
        world.schedule_beginning();
        world
    }

    fn schedule_beginning(&mut self) {
        for index in 0..self.hosts.len() {
            self.queue.push(Time::ZERO, Event::Start(NodeId(index as u32), None));
        }
        for (index, fault) in self.timetable.faults.iter().enumerate() {
            self.queue.push(fault.at, Event::FaultBegin(index));
        }
        if let Some(settle) = &self.settle {
            self.queue.push(settle.at, Event::Settle);
        }
        if let Some(driver) = &mut self.driver {
            for client in 0..driver.clients() {
                if let Some(at) = driver.first(client) {
                    driver.asks(client, self.queue.push(at, Event::Ask(client)));
                }
            }
        }
    }

    /// Sends every record to `sink` from now on. It does not change the run.
    pub fn record_into(&mut self, sink: Box<dyn Sink>) {
        self.sink = Some(sink);
        self.is_traced = true;
    }

    /// Sends only the outline of the run: faults, crashes, roles, notes, and operations without their texts. That is enough for charts
    /// over time, and much cheaper, because no message is formatted.
    pub fn outline_into(&mut self, sink: Box<dyn Sink>) {
        self.sink = Some(sink);
        self.is_traced = false;
    }

    /// Before the run: a percentile of the latency will be held against this bound, so rounding must not take it across.
    pub fn mark_latency(&mut self, bound: Span) {
        self.stats.latency.mark(bound);
        self.stats.in_vain.mark(bound);
    }

    /// Before the run: the operations that end before this moment do not count in its [`Stats`].
    pub fn measure_from(&mut self, start: Time) {
        self.stats.measure_from(start);
    }

    /// The sink, as its own type.
    pub fn sink_mut<S: Sink>(&mut self) -> Option<&mut S> {
        let sink: &mut dyn std::any::Any = &mut **self.sink.as_mut()?;
        sink.downcast_mut()
    }

    /// Handles the next event; `None` when the run is over, and [`end`](Self::end) says why.
    pub fn step(&mut self) -> Option<Step> {
        self.forget_last_step();
        if self.end.is_some() {
            return None;
        }
        if let Some(step) = self.act_again() {
            return Some(step);
        }
        if self.panic.is_some() {
            return self.finish(End::Panicked);
        }
        if self.stats.events >= self.limits.events && self.queue.peek_time().is_some_and(|time| time <= self.until) {
            return self.finish(End::EventLimit);
        }
        self.queue.prefetch(|event| {
            if let Event::Arrive { to: node, .. } | Event::Timer(node, _) = event {
                self.hosts[node.index()].prefetch();
            }
        });
        let Some((time, event)) = self.queue.pop_until(self.until) else {
            return self.reach_end();
        };
        self.now = time;
        Some(self.handle(|world| world.dispatch(event)))
    }

    /// Whenever the run would end, `overtime` may give it more time. It must not do so for ever.
    pub fn allow_overtime(&mut self, overtime: fn(&mut Self) -> Option<Span>) {
        self.overtime = overtime;
    }

    #[cold]
    fn reach_end(&mut self) -> Option<Step> {
        self.now = self.until;
        let Some(more) = (self.overtime)(self) else { return self.finish(End::Finished) };
        self.until += more;
        self.step()
    }

    /// Observers have seen what the last step changed.
    #[inline(always)]
    fn forget_last_step(&mut self) {
        if !self.changed.is_empty() {
            while let Some(node) = self.changed.pop() {
                self.hosts[node.index()].observed();
            }
            self.only_synced = false;
            self.exchanged = None;
        }
        if !self.history.is_empty() {
            self.history.clear();
        }
    }

    #[inline]
    fn handle(&mut self, event: impl FnOnce(&mut Self)) -> Step {
        self.stats.events += 1;
        event(self);
        self.records += 1;
        Step { time: self.now, record: self.last_record, remark: RecordId(self.records) }
    }

    fn finish(&mut self, end: End) -> Option<Step> {
        self.end = Some(end);
        None
    }

    /// The way of a message is one function up to its handler, because an event is copied at each call. All other events are called, which
    /// keeps that function small. Hence the attributes of the methods below.
    #[inline(always)]
    fn dispatch(&mut self, event: Event<P>) {
        match event {
            Event::Arrive { to, from, cause, message } => self.arrive(to, from, cause, message),
            Event::Timer(node, timer) => self.fire(node, timer),
            Event::Retransmit(lost) => self.retransmit(*lost),
            Event::TryConnection(segment) => self.try_connection(*segment),
            Event::Wake(node) => self.wake(node),
            Event::Synced(node) => self.finish_sync(node),
            Event::Ask(client) => self.ask(client),
            Event::Start(node, cause) => self.start(node, cause),
            Event::FaultBegin(index) => self.begin_fault(index),
            Event::FaultEnd(index) => self.end_fault(index),
            Event::Settle => self.settle(),
        }
    }

    /// Counts a record, and writes it if the run is traced.
    #[inline(always)]
    fn trace(&mut self, cause: Option<RecordId>, node: Option<NodeId>, what: impl FnOnce() -> RecordKind) -> RecordId {
        let id = self.number_record();
        if self.is_traced {
            self.record(cause, node, what());
        }
        id
    }

    /// The same for a record that also belongs to the [outline](Self::outline_into).
    #[inline(always)]
    fn outline(
        &mut self,
        cause: Option<RecordId>,
        node: Option<NodeId>,
        what: impl FnOnce() -> RecordKind,
    ) -> RecordId {
        let id = self.number_record();
        if self.sink.is_some() {
            self.record(cause, node, what());
        }
        id
    }

    #[inline(always)]
    fn number_record(&mut self) -> RecordId {
        self.records += 1;
        self.last_record = RecordId(self.records);
        self.last_record
    }

    #[cold]
    fn record(&mut self, cause: Option<RecordId>, node: Option<NodeId>, what: RecordKind) {
        if let Some(sink) = &mut self.sink {
            sink.record(Record { id: self.last_record, time: self.now, cause, node, what });
        }
    }

    /// What the node's own clock shows now: the only way from simulated to local time.
    #[inline]
    pub fn local_clock(&self, node: NodeId) -> LocalTime {
        self.hosts[node.index()].clocks(self.now).0
    }

    /// What it would show if it had never been set: [`Context::steady`](crate::actor::Context::steady).
    #[inline]
    pub fn steady_clock(&self, node: NodeId) -> LocalTime {
        self.hosts[node.index()].clocks(self.now).1
    }
}
