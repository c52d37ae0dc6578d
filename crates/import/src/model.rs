//! From the graph of facts to the typed settings of a scenario.

use super::branches::{self, Branches};
use super::concise::value;
use super::declared::is_broker;
use super::graph::{ALWAYS, Call, Failover, Graph, Service, Takes, Target, Way, Work};
use super::guesses;
use super::names::distinct;
use super::numbers::{clamped, length, rate, rounded};
use super::policy::{Brief, CallSettings, effective};
use super::sizing::Sizes;
use faultlab_architecture::calls::{self, Stage};
use faultlab_architecture::{self as architecture, Config, Database, Endpoint, Guessed, Load, MessageQueue};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::printable::printable;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::Latency;
use std::collections::BTreeMap;

/// A graph without cycles, with all that calls go to.
pub(super) struct Model<'s> {
    /// It has the endpoints of the branches.
    pub(super) graph: Graph,
    sizes: &'s Sizes,
    /// The names of queues by their consumers.
    queues: OrderedMap<Target, String>,
    branches: Branches,
    guessed: Vec<Guessed>,
}

impl<'s> Model<'s> {
    pub(super) fn of(graph: &Graph, sizes: &'s Sizes) -> Self {
        let guessed = guesses::names(graph, sizes);
        let mut graph = graph.clone();
        graph.add_limits(&sizes.limits);
        Self { queues: queues(&graph), branches: branches::split(&mut graph), graph, sizes, guessed }
    }

    pub(super) fn config(&self) -> Config {
        let graph = &self.graph;
        let services = graph.services.iter().enumerate().map(|(place, it)| (it.name.clone(), self.service(place)));
        let queue = |consumer: Target| MessageQueue {
            consumer: self.name(consumer),
            replicated: is_in_cluster(graph, consumer),
            ..MessageQueue::default()
        };
        let timeout = self.sizes.timeout.filter(|_| graph.mesh.is_none());
        Config {
            services: services.collect(),
            queues: self.queues.iter().map(|(consumer, name)| (name.clone(), queue(*consumer))).collect(),
            calls: CallSettings { profile: graph.mesh, timeout, ..Default::default() },
            guessed: self.guessed.clone(),
            unconfirmed: guesses::unconfirmed(graph, self.queues.values()),
            ..Config::default()
        }
    }

    pub(super) fn load(&self) -> Load {
        let graph = &self.graph;
        let mut load = Load { call: effective(graph.clients), ..Load::default() };
        load.pace.rate = Some(rate(self.sizes.pace));
        // Without a word, clients ask the services that no other calls, all alike.
        if graph.asked.len() == 1 && graph.asked.keys().copied().eq(graph.roots().into_iter().map(Target::service)) {
            return load;
        }
        // Weights in thousandths, so that they can be compared; in millionths if a rare one would be rounded too much.
        let total = graph.asked.values().map(|weight| u128::from(*weight)).sum::<u128>().max(1);
        let parts =
            if graph.asked.values().any(|weight| u128::from(*weight) * 100 < total) { 1_000_000 } else { 1_000 };
        let weight = |weight: u64| {
            if total < parts { weight } else { rounded((u128::from(weight) * parts).div_ceil(total) as u64) }
        };
        load.ask = graph.asked.iter().map(|(to, asked)| (self.name(*to), clamped(weight(*asked).max(1)))).collect();
        load
    }

    fn service(&self, place: usize) -> architecture::Service {
        let service = &self.graph.services[place];
        let base = service.operation.settings(clamped(service.instances.unwrap_or(1).max(1)));
        let computing = self.sizes.computing[place];
        let own = self.work(&service.work, computing);
        let endpoints = service.endpoints.iter().map(|endpoint| {
            let work = self.work(&endpoint.work, computing);
            // What an endpoint leaves out is as with the service.
            (endpoint.name.clone(), Endpoint { errors: work.errors.or(own.errors.and(Some(Share::NEVER))), ..work })
        });
        let machine = service.operation.machine.as_ref();
        let machine = machine.and_then(|own| self.graph.machines().iter().position(|it| it == own));
        let database = |failover| match failover {
            Failover::Automatic => Database::default(),
            Failover::Manual => Database { failover: Span::MAX, ..Database::default() },
        };
        architecture::Service {
            workers: self.sizes.workers[place]
                .filter(|_| service.operation.workers.is_none())
                .map_or(base.workers, clamped),
            blocking: base.blocking && !(service.event_driven && service.calls().next().is_some()),
            endpoints: endpoints.collect(),
            time: own.time.unwrap_or(base.time),
            wait: own.wait,
            errors: own.errors.unwrap_or(base.errors),
            calls: own.calls,
            stateful: service.is_stateful.then_some(true),
            database: service.failover_of_replicas().map(database),
            machine: machine.map(|index| index as u32 + 1),
            origin: service.origin.as_deref().map(|origin| printable(origin).into()),
            ..base
        }
    }

    fn work(&self, work: &Work, computing: Option<f64>) -> Endpoint {
        let stage = |calls: &Vec<Call>| match &**calls {
            [first, _, ..] if first.way == Way::OneOf => Stage(vec![Brief(self.one_of(calls))]),
            calls => Stage(calls.iter().map(|call| Brief(self.call(call))).collect()),
        };
        let [time, wait] = times(work, computing).map(|takes| takes.map(latency));
        let errors = (work.errors > 0).then(|| share(work.errors));
        Endpoint { time, wait, errors, calls: work.stages.iter().map(stage).collect(), ..Endpoint::default() }
    }

    fn call(&self, call: &Call) -> calls::Call {
        let targets = self.branches.of(call.to, ALWAYS);
        let plain = match call.way {
            _ if targets.len() > 1 => self.choice(&targets),
            Way::Queued => calls::Call::to(&self.queues[&call.to]),
            _ => calls::Call::to(self.name(call.to)),
        };
        // A share that rounds to all of them is none. The only one of a choice is always chosen.
        let is_occasional = call.share < ALWAYS - ALWAYS / 200 && call.way != Way::OneOf;
        calls::Call {
            share: if is_occasional { share(call.share) } else { Share::ALWAYS },
            times: clamped(rounded(call.times.max(1))),
            optional: call.optional,
            ..plain.with(&effective(call.policy))
        }
    }

    /// A choice among calls. It has one policy, in which that of the most frequent call counts most.
    fn one_of(&self, calls: &[Call]) -> calls::Call {
        let shares = Vec::from_iter(calls.iter().flat_map(|call| self.branches.of(call.to, call.share)));
        let usual = calls.iter().rev().max_by_key(|call| call.share).map(|call| call.policy).unwrap_or_default();
        // What a product leaves out has its default, so the others have nothing to add.
        let others = calls.iter().filter(|_| usual.profile.is_none());
        let policy = others.fold(usual, |policy, call| policy.or(&call.policy));
        calls::Call {
            optional: calls.iter().all(|call| call.optional),
            ..self.choice(&shares).with(&effective(policy))
        }
    }

    /// A call of one of these targets, whose shares are in parts per million.
    fn choice(&self, shares: &[(Target, u64)]) -> calls::Call {
        let is_even = shares.iter().all(|(_, share)| *share == shares[0].1);
        let unit = if shares.iter().all(|(_, share)| share % 10_000 == 0) { 10_000 } else { 1_000 };
        let mut one_of: BTreeMap<String, u32> = BTreeMap::new();
        for (to, share) in shares {
            let sum = one_of.entry(self.name(*to)).or_default();
            *sum = sum.saturating_add(if is_even { 1 } else { clamped((share + unit / 2) / unit).max(1) });
        }
        calls::Call { one_of, ..calls::Call::to("") }
    }

    fn name(&self, target: Target) -> String {
        let service = &self.graph.services[target.service];
        match target.endpoint {
            None => service.name.clone(),
            Some(endpoint) => format!("{}/{}", service.name, service.endpoints[endpoint].name),
        }
    }
}

/// A queue for each service or endpoint that gets messages.
fn queues(graph: &Graph) -> OrderedMap<Target, String> {
    let consumers = graph.consumers();
    let wanted = consumers.iter().map(|consumer| format!("{}-queue", graph.services[consumer.service].name));
    let names = distinct(graph.services.iter().map(|service| service.name.clone()).chain(wanted));
    consumers.iter().copied().zip(names.into_iter().skip(graph.services.len())).collect()
}

/// Whether the messages for a consumer come from several brokers.
fn is_in_cluster(graph: &Graph, consumer: Target) -> bool {
    let sends = |service: &&Service| service.calls().any(|call| call.way == Way::Queued && call.to == consumer);
    // In a recording, the producer sends to the queue and calls the broker.
    let called = graph.services.iter().filter(|service| !service.is_stateful).filter(sends).flat_map(Service::calls);
    let called: OrderedSet<usize> = called.map(|call| call.to.service).collect();
    let called = called.into_iter().map(|place| &graph.services[place]).filter(|service| is_broker(&service.known_as));
    let brokers = graph.services.iter().filter(sends).chain(called).filter(|service| service.is_stateful);
    brokers.map(|broker| broker.instances.unwrap_or(1)).fold(0, u64::saturating_add) > 1
}

/// How long a request takes, and how long it waits. With a limit on cores, it computes for a part of that time and waits for the rest.
fn times(work: &Work, computing: Option<f64>) -> [Option<Takes>; 2] {
    let Some(part) = computing else { return [work.time, None] };
    let (median, p99) = work.time.unwrap_or(Takes::DEFAULT).quantiles();
    let lasts = (median.as_nanos() as f64 * part) as u64;
    let rest = |whole: Span| length(whole.as_nanos().saturating_sub(lasts));
    [Some(Takes::Always(length(lasts))), Some(Takes::LongTail { median: rest(median), p99: rest(p99) })]
}

fn latency(takes: Takes) -> Latency {
    let (median, p99) = takes.quantiles();
    if median >= p99 {
        return SpanRange::exactly(median).into();
    }
    // `Latency` has no constructor for a long tail, so it reads one.
    let tail = Takes::LongTail { median: median.max(Span::from_nanos(1)), p99 };
    value(tail).try_into().expect("the median is above zero, and at most the p99")
}

fn share(parts: u64) -> Share {
    Share::from_ppm(rounded(parts).clamp(1, ALWAYS) as u32)
}
