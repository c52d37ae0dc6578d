//! From the table of a service to one of its instances.

use super::Topology;
use super::ways::Ways;
use crate::calls::Calls;
use crate::config::calls::Stage;
use crate::config::operations::ScaleOn;
use crate::config::{Order, Service, ServiceProfile};
use crate::fixed::Fixed;
use crate::instance::{self, Admission, Answers, Delivery, Flaw, Instance, Options, Step};
use crate::mesh;
use faultlab_core::engine::{NodeId, Span};
use faultlab_policy::serving::{self, Queue};

impl Topology<'_> {
    pub(super) fn instance(&self, service: u32, place: u32) -> Instance {
        let table = self.table(service);
        let mut ways = Ways::new(self, place, Some(service));
        let mut stages = |calls: &[Stage]| -> Vec<Vec<Step>> {
            calls.iter().map(|stage| stage.calls().map(|call| ways.step(call)).collect()).collect()
        };
        let own = instance::Endpoint {
            time: table.time.distribution().clone(),
            errors: table.errors,
            stages: stages(&table.calls),
        };
        let others = table.endpoints.values().map(|endpoint| instance::Endpoint {
            time: endpoint.time.as_ref().unwrap_or(&table.time).distribution().clone(),
            errors: endpoint.errors.unwrap_or(table.errors),
            stages: stages(&endpoint.calls),
        });
        let plan = instance::Plan {
            workers: table.workers,
            endpoints: std::iter::once(own).chain(others).collect(),
            blocking: table.blocking,
            startup: table.startup,
            finish: finish(table),
            flaw: self.flaw(service),
            connected: self.counting_connections(table),
            there: place < self.owner(service).map_or(table, |owner| self.table(owner)).instances,
            controller: match self.owner(service) {
                Some(owner) => Some(self.instances(owner)[place as usize]),
                None => self.controllers[service as usize],
            },
            breaks: table.breaks.as_ref().map(|breaks| (breaks.after.distribution().clone(), breaks.helps)),
            sidecar: self.sidecars(service).map(|sidecars| self.instances(sidecars)[place as usize]),
            control_plane: self.control_plane.filter(|_| mesh::is_proxy(self.config, self.names[service as usize])),
            bug: self.config.bug,
        };
        let order = if table.order == Order::Last { serving::Order::Last } else { serving::Order::First };
        let mut queue = Queue::new(table.queue as usize).with_order(order);
        if table.drop_late {
            queue = queue.dropping_late(way_back(table));
        }
        let answers = table.cache.as_ref().map(|cache| match table.aged_cache {
            Some(true) => Answers::aged(&cache.0, self.load, self.shards(service)),
            _ => Answers::new(&cache.0),
        });
        let admission = Admission::for_service(table, self.config.bug);
        let options =
            Options { service, place, keys: self.load.keys, one_of: ways.one_of, forks: ways.forks, ..options(table) };
        let instance = Instance::new(Fixed::new(plan), queue, admission, answers, Calls::new(ways.routes));
        instance.with(options, self.delivery(service))
    }

    /// How the broker of a queue delivers; `None` for other services.
    fn delivery(&self, service: u32) -> Option<Delivery> {
        let queue = self.config.queues.get(self.names[service as usize])?;
        Some(Delivery {
            capacity: queue.capacity,
            prefetch: queue.prefetch.unwrap_or(self.config.services[queue.consuming_service()].workers),
            redeliver_after: queue.redeliver_after,
            deliveries: queue.deliveries.unwrap_or(u32::MAX),
        })
    }

    /// What is wrong with the next version of a service.
    fn flaw(&self, service: u32) -> Flaw {
        let Some(release) = self.table(service).release.as_ref().map(|release| &release.0) else {
            return Flaw::default();
        };
        let converts_for = if release.converts { self.instances(service) } else { Vec::new() };
        Flaw { after: release.errors_after, above: release.errors_above, converts_for }
    }

    /// The instances that a service calls and that accept only so many connections.
    fn counting_connections(&self, table: &Service) -> Vec<NodeId> {
        let called = table.called().filter_map(|name| self.find(name));
        let mut services: Vec<u32> = called.map(|place| place.service).collect();
        services.retain(|service| self.table(*service).connections.is_some());
        services.sort_unstable();
        services.dedup();
        services.into_iter().flat_map(|service| self.instances(service)).collect()
    }
}

/// The settings that most services do without.
fn options(table: &Service) -> Options {
    let waits = table.endpoints.values().map(|endpoint| endpoint.wait.as_ref().or(table.wait.as_ref()));
    let waits = std::iter::once(table.wait.as_ref()).chain(waits);
    let bulkheads = std::iter::once(None).chain(table.endpoints.values().map(|endpoint| endpoint.bulkhead));
    Options {
        cores: table.cores,
        scales_on_cpu: table.scale.is_none_or(|scale| scale.0.on != Some(ScaleOn::Workers)),
        startup_work: table.startup_work.unwrap_or(Span::ZERO),
        warmup: table.warmup.map(|warmup| warmup.0),
        waits: waits.map(|wait| wait.map(|wait| wait.distribution().clone())).collect(),
        bulkheads: bulkheads.collect(),
        waits_without_worker: table.waits_without_worker(),
        ignores_cancel: !table.cancellable,
        keeps_deadlines: table.cancellable && table.profile == Some(ServiceProfile::GrpcGo),
        cpu_limit: table.cpu_limit,
        most_requests: table.memory.map(|memory| memory.0.requests()),
        is_supervised: table.is_supervised(),
        backs_off: table.is_on_kubernetes(),
        own_load: table.load.map(|load| load.0),
        reads: table
            .database
            .as_ref()
            .map(|_| (0..=table.endpoints.len() as u32).map(|it| table.is_read(it)).collect()),
        ..Options::default()
    }
}

/// For how long an instance that stops finishes its requests.
fn finish(table: &Service) -> Span {
    let of_release = table.release.map(|release| release.0.finish).filter(|finish| !finish.is_zero());
    of_release.or(table.stopping().map(|shutdown| shutdown.grace - shutdown.pre_stop)).unwrap_or_default()
}

/// What a request still needs once a worker takes it, and the answer on its way: about the mean time of the work.
fn way_back(table: &Service) -> Span {
    let wait = table.wait.as_ref().map_or(Span::ZERO, |wait| wait.distribution().draw(1 << 63));
    (table.time.distribution().draw(1 << 63) + wait).times(2) + Span::from_millis(5)
}
