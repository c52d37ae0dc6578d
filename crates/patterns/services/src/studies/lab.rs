//! How the studies run graphs of services: requests at random moments, a network that takes no time, and the means of parts of a run.
//!
//! A queue that begins empty needs a while to fill, so the first tenth of each run does not count. The rest is cut into parts, and each part
//! gives a measurement. How long requests stay is not taken from single requests. By Little's law it is the number of those who are there,
//! over time, divided by how many come.

use crate::Services;
use crate::client::Client;
use crate::config::{Config, Load};
use crate::instance::Instance;
use crate::message::{Msg, Visit};
use crate::topology::Topology;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Cluster, Limits, Setup, World};
use faultlab_policy::calling::Balancer;
use faultlab_scenario::{Latency, Pattern, made};
use std::any::Any;

/// The mean time between two requests, wherever only ratios count.
const GAP: Span = Span::from_millis(1);

/// How long the work on a request takes on average, in the results of studies.
const WORK: f64 = 100.0;

/// Into how many parts a run is cut, each of which gives a measurement.
const PARTS: u64 = 4;

/// The client that asks for everything.
pub(super) const CLIENT: NodeId = NodeId(0);

/// The settings that a scenario file with this text would have.
pub(super) fn config(text: &str) -> Config {
    let read = text.parse().ok().and_then(|table| made(&table));
    read.unwrap_or_else(|| panic!("a study has wrong settings:\n{text}"))
}

/// A run of these services with one client. Messages and disks take no time, and each operation has its moment.
pub(super) fn world(config: &Config, balancer: Option<&Balancer>, operations: Vec<Time>, seed: u64) -> World<Msg> {
    let load = Load { keys: 1, ..Load::default() };
    let mut cluster = Topology::new(config, &load).cluster();
    if let Some(balancer) = balancer {
        cluster = balanced(cluster, balancer);
    }
    let last = operations.last().map_or(Span::ZERO, |last| last.since(Time::ZERO));
    let mut setup = Setup::new(cluster, seed, last + Span::from_secs(3_600));
    setup.network.latency = Distribution::Constant(Span::ZERO);
    setup.sync = Distribution::Constant(Span::ZERO);
    setup.limits = Limits { events: u64::MAX, in_flight: u32::MAX, inbox: u32::MAX, cancellation: None };
    let (workload, pace) = <Services as Pattern>::load(config, &load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    let op = Visit { ask: 0, key: 0 };
    setup.operations = operations.into_iter().map(|at| Asking { at, client: CLIENT, op }).collect();
    World::new(setup)
}

/// The same cluster, whose client has another balancer.
fn balanced(cluster: Cluster<Msg>, balancer: &Balancer) -> Cluster<Msg> {
    let mut changed = Cluster::new();
    for (name, actor) in cluster.into_actors() {
        let actor: Box<dyn Any> = actor;
        match actor.downcast::<Client>() {
            Ok(mut client) => {
                client.calls.routes.iter_mut().for_each(|route| route.balancer = balancer.clone());
                changed.client(name, *client);
            }
            Err(other) => {
                changed.server(name, *other.downcast::<Instance>().expect("there are clients and instances"));
            }
        }
    }
    changed
}

/// So many moments with gaps that remember nothing.
pub(super) fn moments(gap: Span, count: u64, seed: u64) -> Vec<Time> {
    let gaps = Distribution::memoryless(gap);
    let mut rng = Stream::new(seed, Domain::Client, u64::MAX);
    let next = |now: &mut Time, _| {
        *now += gaps.draw(rng.bits());
        Some(*now)
    };
    (0..count).scan(Time::ZERO, next).collect()
}

/// The mean of a distribution, and of its square, in nanoseconds: what a table of quantiles says, and not what it stands for.
pub(super) fn mean_and_square(distribution: &Distribution) -> (f64, f64) {
    const DRAWS: u64 = 1 << 18;
    let draws = (0..DRAWS).map(|n| distribution.draw((2 * n + 1) << 45).as_nanos() as f64);
    let (sum, squares) = draws.fold((0.0, 0.0), |(sum, squares), drawn| (sum + drawn, squares + drawn * drawn));
    (sum / DRAWS as f64, squares / DRAWS as f64)
}

/// How long the work on requests takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Work {
    Constant,
    Exponential,
    /// Log-normal, with a 99th percentile of so many thousandths of the median.
    LongTail(u64),
}

impl Work {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Constant => "constant work",
            Self::Exponential => "exponential work",
            Self::LongTail(_) => "work with a long tail",
        }
    }

    /// The distribution with this mean, as a scenario file has it.
    fn latency(self, mean: Span) -> Latency {
        let Self::LongTail(p99) = self else {
            return if self == Self::Constant {
                Latency::from(SpanRange::exactly(mean))
            } else {
                Latency::exponential(mean)
            };
        };
        let with_median = |median: u64| -> Latency {
            let p99 = u128::from(median) * u128::from(p99) / 1_000;
            let numbers = serde_json::json!({ "median": format!("{median}ns"), "p99": format!("{p99}ns") });
            serde_json::from_value(numbers).expect("a median and a greater percentile")
        };
        // The distribution scales with its median.
        let (of_the_same_median, _) = mean_and_square(with_median(mean.as_nanos()).distribution());
        with_median((mean.as_nanos() as f64 * mean.as_nanos() as f64 / of_the_same_median) as u64)
    }

    /// The mean of the square, relative to the square of the mean: 1 for constant work, 2 for exponential.
    pub(super) fn second_moment(self) -> f64 {
        let (mean, square) = mean_and_square(self.latency(Span::from_millis(100)).distribution());
        square / (mean * mean)
    }
}

/// A service that gets requests at random moments.
#[derive(Clone, Copy, Debug)]
pub(super) struct Station {
    pub(super) instances: u32,
    /// How many requests each works on at once.
    pub(super) workers: u32,
    /// How many more can wait there.
    pub(super) queue: u32,
    pub(super) work: Work,
    /// How much work comes, in millionths of what all workers can do.
    pub(super) busy: u64,
    /// How many requests come in a run.
    pub(super) requests: u64,
}

/// A part of a run.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Part {
    came: u64,
    /// How many of them were refused.
    refused: u64,
    /// How long requests were there, all together.
    stayed: u64,
    /// How long they waited, all together, if there is a single instance.
    waited: u64,
    /// The mean work of a request.
    work: f64,
}

impl Part {
    /// How long a request was there on average, where the work on it takes 100 ms.
    pub(super) fn time(&self) -> Span {
        self.mean(self.stayed)
    }

    pub(super) fn waiting(&self) -> Span {
        self.mean(self.waited)
    }

    /// The share that was refused.
    pub(super) fn refused(&self) -> Span {
        faultlab_scenario::study::ratio(self.refused, self.came)
    }

    fn mean(&self, sum: u64) -> Span {
        Span::from_nanos((sum as f64 / self.came.max(1) as f64 / self.work * WORK * 1e6) as u64)
    }
}

impl Station {
    /// One worker at each of so many instances, and room for all who wait.
    pub(super) fn servers(instances: u32, busy: u64) -> Self {
        Self { instances, workers: 1, queue: u32::MAX, work: Work::Exponential, busy, requests: 400_000 }
    }

    /// One instance with so many workers.
    pub(super) fn workers(workers: u32, busy: u64) -> Self {
        Self { instances: 1, workers, ..Self::servers(1, busy) }
    }

    /// The work on a request, so that the workers are as busy as they should be.
    pub(super) fn mean_work(&self) -> Span {
        let workers = u128::from(self.instances) * u128::from(self.workers);
        Span::from_nanos((u128::from(GAP.as_nanos()) * workers * u128::from(self.busy) / 1_000_000) as u64)
    }

    /// A run, part by part.
    pub(super) fn run(&self, balancer: Option<&Balancer>, seed: u64) -> Vec<Part> {
        let mut config = config("calls = { timeout = '10000h' }\n[services.s]");
        let service = config.services.get_mut("s").expect("it was named");
        service.instances = self.instances;
        service.workers = self.workers;
        service.queue = self.queue;
        service.time = self.work.latency(self.mean_work());
        let work = mean_and_square(service.time.distribution()).0;
        let moments = moments(GAP, self.requests, seed);
        let edges: Vec<Time> = (0..=PARTS).map(|part| edge(&moments, part)).collect();
        let mut world = world(&config, balancer, moments, seed);
        let mut waited = 0;
        let mut count_up_to = |edge: Time| {
            while world.now() < edge {
                let (since, waiting) = (world.now(), self.waiting(&world));
                if world.step().is_none() {
                    break;
                }
                waited += waiting * world.now().since(since).as_nanos();
            }
            Part { waited, ..self.count(&world) }
        };
        let mut before = count_up_to(edges[0]);
        let mut part = |edge: &Time| {
            let now = count_up_to(*edge);
            let part = Part {
                came: now.came - before.came,
                refused: now.refused - before.refused,
                stayed: now.stayed.wrapping_sub(before.stayed),
                waited: now.waited - before.waited,
                work,
            };
            before = now;
            part
        };
        edges[1..].iter().map(&mut part).collect()
    }

    /// How many requests wait just now, if there is a single instance.
    fn waiting(&self, world: &World<Msg>) -> u64 {
        if self.instances > 1 {
            return 0;
        }
        world.actor::<Instance>(NodeId(1)).map_or(0, |instance| instance.waiting() as u64)
    }

    /// What the instances have seen up to now.
    fn count(&self, world: &World<Msg>) -> Part {
        let mut sum = Part::default();
        for node in (1..=self.instances).map(NodeId) {
            let instance = world.actor::<Instance>(node).expect("instances follow the client");
            let here = (instance.requests() + instance.waiting()) as u64;
            sum.came += instance.books.came;
            sum.refused += instance.books.failed;
            sum.stayed = sum.stayed.wrapping_add(instance.books.stayed(world.steady_clock(node), here));
        }
        sum
    }
}

/// Where a part ends: the first tenth of a run is none.
fn edge(moments: &[Time], part: u64) -> Time {
    let (all, count) = (moments.len() as u64, moments.len() as u64 * 9 / 10);
    let place = all - count + count * part / PARTS;
    moments[(place as usize).min(moments.len() - 1)]
}
