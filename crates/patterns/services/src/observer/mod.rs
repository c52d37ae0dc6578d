//! Gathers the numbers of the [call graph](CallGraph) while a run goes on.
//!
//! It reads the [events](crate::events) and the levels of each node that acts, as metrics in a real system would. It changes nothing, and a
//! run has one only if its caller asks.
//!
//! | module | what it measures |
//! |---|---|
//! | `faults` | when the faults began, and which services they struck |
//! | `requests` | what callers send, and what comes of it |
//! | `usage` | workers, cores and queues of instances, weighted by time |

mod faults;
mod requests;
mod usage;

use crate::client::Client;
use crate::config::{Config, Service as Table, service_in};
use crate::instance::Instance;
use crate::mesh;
use crate::message::Msg;
use crate::topology::Topology;
use faultlab_core::actor::{Effect, Input};
use faultlab_core::engine::metrics::Histogram;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_report::graph::{Call, CallGraph, CallNumbers, Kind, Numbers, Service, USERS};
use requests::Caller;
use std::collections::BTreeMap;
use usage::{Meter, Usage};

/// A run has at most so many slices.
const SLICES: u64 = 150;

/// Watches all clients and instances.
pub(crate) struct Observer {
    slice: Span,
    /// When the slice began that is being filled, and when the next begins.
    began: Time,
    next: Time,
    /// When the slice began in which the warm-up ended, once it has. Earlier ones have no numbers.
    first: Option<Time>,
    services: Vec<Watched>,
    /// Ordered by caller and callee. The last slice of each is being filled.
    calls: Vec<Call>,
    /// By service: where its own begin among them.
    first_calls: Vec<usize>,
    /// The ends of the calls that are [optional behind a proxy](optional_through_proxies).
    optional: Vec<(usize, usize)>,
    /// By node: its place among the services, unless it is a controller or the like.
    service_of: Vec<Option<usize>>,
    callers: Vec<Caller>,
    meters: Vec<Meter>,
    /// When each fault of the timetable began. Some wait for a moment first.
    faults_began: Vec<Option<Time>>,
}

/// A node of the graph while it is measured.
struct Watched {
    service: Service,
    /// The slice that is being filled.
    now: Numbers,
    latency: Histogram,
    whole_latency: Histogram,
    whole_usage: Usage,
    /// How many requests wait at all its instances.
    queue: u64,
    /// The mean time of the work at each endpoint.
    usual_work: Vec<Span>,
}

impl Watched {
    fn new(name: &str, kind: Kind, usual_work: Vec<Span>) -> Self {
        Self {
            service: Service::new(name, kind),
            now: Numbers::default(),
            latency: Histogram::default(),
            whole_latency: Histogram::default(),
            whole_usage: Usage::default(),
            queue: 0,
            usual_work,
        }
    }

    /// Reads the levels of one of its instances.
    #[inline(always)]
    fn read(&mut self, meter: &mut Meter, world: &World<Msg>, node: NodeId, instance: Option<&Instance>, at: Time) {
        self.queue -= meter.queue();
        meter.read(world, node, instance, at);
        self.queue += meter.queue();
        self.now.queue = self.now.queue.max(self.queue);
    }

    /// The work on a request is done, so long after the slice began. Work that is longer than a slice counts in all that it has filled.
    /// Otherwise those would look slow.
    fn add_usual_work(&mut self, endpoint: u32, slice: Span, since: Span) {
        let mut rest = self.usual_work[endpoint as usize];
        let own = if rest > slice { since } else { rest };
        let earlier = self.service.slices.iter_mut().rev().map(|numbers| (numbers, slice));
        for (numbers, most) in [(&mut self.now, own)].into_iter().chain(earlier) {
            let part = rest.min(most);
            numbers.usual_work = numbers.usual_work + part;
            rest = rest - part;
            if rest.is_zero() {
                break;
            }
        }
    }
}

impl Observer {
    /// Watches a run of [`expanded`](crate::expanded) settings.
    pub(crate) fn new(config: &Config, topology: &Topology, world: &World<Msg>) -> Self {
        let place = |name: &str| topology.find(name).map(|place| place.service as usize + 1);
        let mut services = vec![Watched::new("users", Kind::Users, Vec::new())];
        let mut ends: Vec<_> = topology.asked().iter().map(|(place, _)| (USERS, place.service as usize + 1)).collect();
        for name in topology.names() {
            let table = &config.services[*name];
            ends.extend(table.called().filter_map(place).map(|callee| (services.len(), callee)));
            services.push(Watched::new(name, kind(config, name), usual_work(table)));
        }
        ends.sort_unstable();
        ends.dedup();
        let mut calls: Vec<Call> = ends.into_iter().map(|(from, to)| Call::new(from, to)).collect();
        calls.iter_mut().for_each(|call| call.slices.push(CallNumbers::default()));

        let names = topology.services();
        let name = |node: NodeId| names.get(node.index()).copied().filter(|name| !name.is_empty());
        let service_of = |node| if world.info(node).client { Some(USERS) } else { name(node).and_then(place) };
        let cores = |node| name(node).and_then(|name| config.services[name].cpu());
        let room = |node| name(node).map_or(0, |name| config.services[name].queue);
        let slice = slice_of(world.until());
        Self {
            slice,
            began: Time::ZERO,
            next: Time::ZERO + slice,
            first: (world.stats().measured_from() == Time::ZERO).then_some(Time::ZERO),
            first_calls: (0..services.len()).map(|from| calls.partition_point(|call| call.from < from)).collect(),
            services,
            calls,
            optional: optional_through_proxies(config)
                .iter()
                .filter_map(|(from, to)| place(from).zip(place(to)))
                .collect(),
            service_of: world.ids().map(service_of).collect(),
            callers: world.ids().map(|_| Caller::default()).collect(),
            meters: world.ids().map(|node| Meter::new(cores(node), room(node))).collect(),
            faults_began: vec![None; world.faults().len()],
        }
    }

    /// Reads the levels of a node, if it is an instance.
    fn measure(&mut self, world: &World<Msg>, node: NodeId, at: Time) {
        let Some(service) = self.service_of[node.index()].filter(|service| *service != USERS) else { return };
        self.services[service].read(&mut self.meters[node.index()], world, node, world.actor(node), at);
    }

    #[inline(never)]
    fn measure_changed(&mut self, world: &World<Msg>) {
        world.changed().iter().for_each(|node| self.measure(world, *node, world.now()));
    }

    /// An instance has taken a step with these effects.
    fn see_instance(&mut self, world: &World<Msg>, node: NodeId, service: usize, effects: &[Effect<Msg>]) {
        let Some(instance) = world.actor::<Instance>(node) else { return };
        self.services[service].count_limits(effects);
        self.count_work(world, node, service, &instance.calls.deeds);
        self.services[service].read(&mut self.meters[node.index()], world, node, Some(instance), world.now());
        if !instance.calls.routes.is_empty() || !instance.calls.mishaps.is_empty() {
            self.count_calls(world, node, service, &instance.calls);
        }
    }

    /// Ends the slice that is being filled.
    fn close(&mut self, world: &World<Msg>, end: Time) {
        let length = end.since(self.began);
        let mut usages = vec![Usage::default(); self.services.len()];
        for node in world.ids() {
            let Some(service) = self.service_of[node.index()].filter(|service| *service != USERS) else { continue };
            let numbers = &mut self.services[service].now;
            let usage = self.meters[node.index()].take(end);
            usage.add_instance_to(numbers, length);
            usages[service].add(&usage);
            if let Some(backlog) = world.actor::<Instance>(node).and_then(Instance::backlog) {
                numbers.oldest = backlog.age(world.steady_clock(node));
                self.see_cut_consumers(world, node, service);
            }
        }
        for (watched, usage) in self.services.iter_mut().zip(&usages) {
            let mut numbers = std::mem::take(&mut watched.now);
            let latency = std::mem::take(&mut watched.latency);
            watched.whole_latency.add(&latency);
            numbers.p50 = latency.quantile(500);
            numbers.p99 = latency.quantile(990);
            usage.write_to(&mut numbers, length);
            watched.allow_for_cut_work(&mut numbers);
            watched.whole_usage.add(usage);
            watched.service.slices.push(numbers);
            watched.now.queue = watched.queue;
        }
        self.began = end;
        self.next = end + self.slice;
    }

    /// The warm-up is over, so all that was counted goes. Requests that are still open count as sent now.
    #[cold]
    fn forget_warm_up(&mut self) {
        for Watched { service, now, latency, whole_latency, whole_usage, queue, .. } in &mut self.services {
            let earlier = Numbers::over(&[Numbers::over(&service.slices), now.clone()]);
            let requests = earlier.requests.saturating_sub(earlier.ended() + earlier.needless);
            *now = Numbers { requests, queue: *queue, ..Numbers::default() };
            for slice in &mut service.slices {
                *slice = Numbers { instances: slice.instances, ..Numbers::default() };
            }
            (*latency, *whole_latency, *whole_usage) = Default::default();
        }
        self.calls.iter_mut().for_each(|call| call.slices.fill(CallNumbers::default()));
        self.first = Some(self.began);
    }

    /// A queue sends no more to a consumer that does not answer, so no request would show that a partition lies between them.
    fn see_cut_consumers(&mut self, world: &World<Msg>, queue: NodeId, service: usize) {
        for consumer in self.calls.iter().filter(|call| call.from == service).map(|call| call.to) {
            let mut instances = world.ids().filter(|node| self.service_of[node.index()] == Some(consumer));
            let is_cut = instances.any(|node| world.is_cut(queue, node) || world.is_cut(node, queue));
            self.services[consumer].now.cut += u64::from(is_cut && self.services[service].queue > 0);
        }
    }

    /// Marks the slices in which a connection to a service only waited for TCP.
    fn mark_stalls(&mut self, world: &World<Msg>) {
        let slice = self.slice.as_nanos();
        for (to, during) in world.stalls().filter(|(_, during)| !during.is_empty()) {
            let Some(service) = self.service_of[to.index()] else { continue };
            let slices = self.services[service].service.slices.iter_mut();
            let (first, end) = (during.start.as_nanos() / slice, during.end.as_nanos().div_ceil(slice));
            slices.take(end as usize).skip(first as usize).for_each(|numbers| numbers.is_stalled = true);
        }
    }

    /// Begins the slice that holds the present moment. What happens at the very end counts to the last slice.
    #[cold]
    fn catch_up(&mut self, world: &World<Msg>) {
        while self.next <= world.now() && self.next < world.until() {
            self.close(world, self.next);
            self.calls.iter_mut().for_each(|call| call.slices.push(CallNumbers::default()));
            // A paused node takes no steps, and its inbox grows all the same.
            for node in world.ids() {
                if self.meters[node.index()].is_paused() && world.is_paused(node) {
                    self.measure(world, node, self.began);
                }
            }
        }
    }

    /// A fault has begun or ended. A pause changes no node, so all are read.
    #[cold]
    fn see_faults(&mut self, world: &World<Msg>) {
        world.ids().for_each(|node| self.measure(world, node, world.now()));
        for (fault, began) in self.faults_began.iter_mut().enumerate() {
            if began.is_none() && !world.fault_targets(fault).is_empty() {
                *began = Some(world.now());
            }
        }
    }
}

impl faultlab_scenario::Observer<Msg, CallGraph> for Observer {
    fn step(&mut self, world: &World<Msg>) {
        if self.next <= world.now() {
            self.catch_up(world);
        }
        if self.first.is_none() && world.now() >= world.stats().measured_from() {
            self.forget_warm_up();
        }
        let Some((node, exchange)) = world.last_exchange().filter(|(node, _)| world.is_up(*node)) else {
            if world.has_fault_changed() {
                self.see_faults(world);
            }
            return self.measure_changed(world);
        };
        if let Input::Message { from, message: Msg::Request { attempt, .. } } = &exchange.input {
            self.callers[from.index()].arrived(*attempt, world.now());
        }
        match self.service_of[node.index()] {
            None => {}
            Some(USERS) => {
                if let Some(client) = world.actor::<Client>(node) {
                    self.count_calls(world, node, USERS, &client.calls);
                }
            }
            Some(service) => self.see_instance(world, node, service, &exchange.effects),
        }
        if world.changed() != [node] {
            self.measure_changed(world);
        }
    }

    fn finish(mut self: Box<Self>, world: &World<Msg>) -> CallGraph {
        self.catch_up(world);
        if self.first.is_none() {
            self.forget_warm_up();
        }
        self.close(world, world.now());
        self.mark_stalls(world);
        let measured = world.now().since(self.first.unwrap_or_default());
        let whole = |watched: Watched| {
            let mut service = watched.service;
            service.total = Numbers::over(&service.slices);
            service.total.p50 = watched.whole_latency.quantile(500);
            service.total.p99 = watched.whole_latency.quantile(990);
            watched.whole_usage.write_to(&mut service.total, measured);
            service
        };
        let Self { slice, services, calls, faults_began, service_of, .. } = *self;
        let services: Vec<Service> = services.into_iter().map(whole).collect();
        let run = faults::Run { world, service_of: &service_of, services: &services, calls: &calls, slice };
        let (faults, targets) = run.faults(&faults_began);
        CallGraph::with_targets(slice, world.now(), services, calls, faults, targets)
    }
}

/// The calls from proxies that only pass on optional calls. The proxy needs their answers, but the service behind it does not.
fn optional_through_proxies(config: &Config) -> Vec<(&str, &str)> {
    let mut is_optional = BTreeMap::new();
    for call in config.services.values().flat_map(Table::all_calls).filter(|call| mesh::is_proxy(config, &call.to)) {
        let Some((proxy, endpoint)) = call.to.split_once('/') else { continue };
        let passed_on = config.services[proxy].endpoints[endpoint].calls.iter().flat_map(|stage| &stage.0);
        for callee in passed_on.flat_map(|call| call.0.targets()).map(service_in) {
            *is_optional.entry((proxy, callee)).or_insert(true) &= call.optional;
        }
    }
    is_optional.into_iter().filter(|(_, is_optional)| *is_optional).map(|(ends, _)| ends).collect()
}

fn kind(config: &Config, name: &str) -> Kind {
    if config.queues.contains_key(name) {
        Kind::Queue
    } else if mesh::is_proxy(config, name) {
        Kind::Proxy
    } else {
        Kind::Service
    }
}

/// A round length for the slices of a run. In less than a tenth of a second, chance decides how busy a service looks.
fn slice_of(until: Time) -> Span {
    let least = until.as_nanos().div_ceil(SLICES);
    let powers = std::iter::successors(Some(Span::from_millis(100).as_nanos()), |power| power.checked_mul(10));
    let mut round = powers.flat_map(|power| [1, 2, 5].map(|digit| power.saturating_mul(digit)));
    Span::from_nanos(round.find(|length| *length >= least).unwrap_or(least))
}

/// The mean time of the work at each endpoint. A `wait` counts only if it holds a worker, and there is no limit on the cores.
fn usual_work(table: &Table) -> Vec<Span> {
    let endpoints = table.endpoints.values().map(|endpoint| (endpoint.time.as_ref(), endpoint.wait.as_ref()));
    let times = std::iter::once((None, None)).chain(endpoints).map(|(time, wait)| {
        let time = time.unwrap_or(&table.time).distribution();
        let wait = wait.or(table.wait.as_ref()).filter(|_| table.cpu().is_none() && !table.waits_without_worker());
        mean(|bits| time.draw(bits)) + wait.map_or(Span::ZERO, |wait| mean(|bits| wait.distribution().draw(bits)))
    });
    times.collect()
}

/// The mean of a distribution, from the middles of 256 equally likely parts.
fn mean(draw: impl Fn(u64) -> Span) -> Span {
    let sum: u128 = (0..256_u64).map(|part| u128::from(draw((part << 56) + (1 << 55)).as_nanos())).sum();
    Span::from_nanos((sum / 256) as u64)
}
