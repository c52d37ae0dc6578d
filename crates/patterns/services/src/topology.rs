//! From the names in a scenario file to the nodes of a run.
//!
//! Clients come first, then the instances of each service, callers before those whom they call, then the controllers, and after them the nodes of
//! meshes, directories and runbooks. Random numbers are drawn by
//! the number of a node, so the same visitors come to a graph with more instances or another balancer.

mod instances;
mod placement;
mod ways;

use super::activator::{self, Activator};
use super::bugs::Bug;
use super::calls::Calls;
use super::client::{Client, Targets};
use super::config::calls::{Balancing, CallSettings};
use super::config::operations::Scale;
use super::config::{Config, Load, ScaleProfile, Service, service_in};
use super::context::Propagation;
use super::controller::{self, Controller, Probing, ReleasePlan, Scaler, Scaling};
use super::fixed::Fixed;
use super::healing::directory::{Directory, Worker};
use super::healing::{guard, runbook};
use super::mesh;
use super::mesh::control::ControlPlane;
use super::message::{List, Msg};
use faultlab_architecture::Route;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_core::sim::Cluster;
use faultlab_policy::scaling::Kpa;
use std::borrow::Cow;
use ways::Ways;

/// The graph with all its nodes as services: the proxies of a mesh, and the brokers of queues.
pub fn expanded(config: &Config) -> Cow<'_, Config> {
    let mut graph = mesh::expanded(config);
    if !config.queues.is_empty() {
        graph.to_mut().add_brokers();
    }
    graph
}

/// What a name in the file stands for: a service and one of its endpoints.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The service, by its place among the callers and called.
    pub service: u32,
    /// The endpoint: 0 is the service itself.
    pub endpoint: u32,
}

/// The services of a scenario, and where their instances are.
pub struct Topology<'c> {
    config: &'c Config,
    load: &'c Load,
    /// Callers before those whom they call.
    names: Vec<&'c str>,
    /// The place of each name among those.
    indexes: OrderedMap<&'c str, u32>,
    /// The services that call each service.
    called_by: Vec<OrderedSet<u32>>,
    /// The first instance of each service.
    first: Vec<u32>,
    /// The controller of each service that has one.
    controllers: Vec<Option<NodeId>>,
    /// The activator of each service that may have no instance.
    activators: Vec<Option<NodeId>>,
    /// The control plane of a mesh.
    control_plane: Option<NodeId>,
    /// The directory of each service that has one; its workers follow it.
    directories: Vec<Option<NodeId>>,
    /// What one operation may ask more than once, if any call depends on chance.
    repeated: OrderedSet<&'c str>,
}

impl<'c> Topology<'c> {
    /// The services of [`expanded`] settings without problems.
    pub fn new(config: &'c Config, load: &'c Load) -> Self {
        let names = callers_first(config);
        let tables = || names.iter().map(|name| &config.services[*name]);
        let place = |next: &mut u32, table: &Service| Some(std::mem::replace(next, *next + table.places()));
        let first: Vec<u32> = tables().scan(load.clients, place).collect();
        let mut next = load.clients + tables().map(Service::places).sum::<u32>();
        let mut node = |exists: bool| {
            exists.then(|| {
                next += 1;
                NodeId(next - 1)
            })
        };
        let controllers = tables().map(|table| node(table.is_operated())).collect();
        let activators = tables().map(|table| node(table.sleeps())).collect();
        let mut place = |nodes: u32| {
            next += nodes;
            NodeId(next - nodes)
        };
        let control_plane = mesh::proxies(config).map(|_| place(1));
        let directory = |table: &Service| table.directory.as_ref().map(|directory| place(1 + directory.0.workers));
        let directories = tables().map(directory).collect();
        let repeated = repeated(config);
        let indexes: OrderedMap<&str, u32> = names.iter().copied().zip(0..).collect();
        let mut called_by = vec![OrderedSet::new(); names.len()];
        for (table, caller) in tables().zip(0..) {
            for called in table.called().filter_map(|name| indexes.get(name)) {
                called_by[*called as usize].insert(caller);
            }
        }
        Self {
            config,
            load,
            names,
            indexes,
            called_by,
            first,
            controllers,
            activators,
            control_plane,
            directories,
            repeated,
        }
    }

    fn table(&self, service: u32) -> &'c Service {
        &self.config.services[self.names[service as usize]]
    }

    /// In which headers a service passes on trace context; `None` for clients and controllers.
    fn headers(&self, service: Option<u32>) -> Propagation {
        let Some(tracing) = &self.config.tracing else { return Propagation::default() };
        let own = service.and_then(|service| tracing.services.get(self.names[service as usize]));
        own.copied().unwrap_or(tracing.headers)
    }

    /// The names of the services, callers first.
    pub(crate) fn names(&self) -> &[&'c str] {
        &self.names
    }

    /// The service of each node; empty for clients and controllers.
    pub fn services(&self) -> Vec<&'c str> {
        let mut services = vec![""; self.load.clients as usize];
        for (service, name) in self.names.iter().enumerate() {
            services.extend(std::iter::repeat_n(*name, self.table(service as u32).places() as usize));
        }
        services.extend(self.controllers.iter().flatten().map(|_| ""));
        services
    }

    fn instances(&self, service: u32) -> Vec<NodeId> {
        let first = self.first[service as usize];
        (first..first + self.table(service).places()).map(NodeId).collect()
    }

    /// What a name stands for.
    pub fn find(&self, name: &str) -> Option<Place> {
        let (service, endpoint) =
            name.split_once('/').map_or((name, None), |(service, endpoint)| (service, Some(endpoint)));
        let place = *self.indexes.get(service)?;
        let endpoint = match endpoint {
            None => 0,
            Some(endpoint) => 1 + self.table(place).endpoints.keys().position(|known| known == endpoint)? as u32,
        };
        Some(Place { service: place, endpoint })
    }

    /// What clients ask, with weights: what the file says, or the services that no other calls and that have no load of their own.
    pub fn asked(&self) -> Vec<(Place, u32)> {
        if !self.load.ask.is_empty() {
            return self.load.ask.iter().filter_map(|(name, weight)| Some((self.find(name)?, *weight))).collect();
        }
        let roots = (0..self.names.len() as u32).filter(|service| self.is_asked(*service));
        roots.map(|service| (Place { service, endpoint: 0 }, 1)).collect()
    }

    /// Among how many instances the keys of a service are divided. That is one, unless all its callers balance by key.
    fn shards(&self, service: u32) -> u64 {
        let calls =
            self.config.routes().flat_map(Route::calls).filter(|call| call.reaches(self.names[service as usize]));
        let mut all = calls.map(|call| call.settings()).chain(self.is_asked(service).then_some(self.load.call));
        let is_by_key = all.all(|call| call.or(&self.config.calls).balancer.is_some_and(|it| it.is_by_key()));
        if is_by_key { self.table(service).instances.max(1).into() } else { 1 }
    }

    fn is_asked(&self, service: u32) -> bool {
        match self.load.ask.is_empty() {
            true => self.called_by[service as usize].is_empty() && self.table(service).load.is_none(),
            false => self.load.ask.keys().any(|name| service_in(name) == self.names[service as usize]),
        }
    }

    /// The name of a service or an endpoint.
    pub(crate) fn name(&self, Place { service, endpoint }: Place) -> String {
        let name = self.names[service as usize];
        let endpoint =
            endpoint.checked_sub(1).and_then(|index| self.table(service).endpoints.keys().nth(index as usize));
        endpoint.map_or(name.to_owned(), |endpoint| format!("{name}/{endpoint}"))
    }

    /// The brokers of the queues, with their names.
    pub(crate) fn queues(&self) -> impl Iterator<Item = (&'c str, NodeId)> {
        let broker = |name: &'c String| Some((name.as_str(), NodeId(self.first[self.find(name)?.service as usize])));
        self.config.queues.keys().filter_map(broker)
    }

    /// The settings of the service of each instance.
    pub(super) fn tables(&self) -> Vec<(NodeId, &'c Service)> {
        let of = |service| self.instances(service).into_iter().map(move |node| (node, self.table(service)));
        (0..self.names.len() as u32).flat_map(of).collect()
    }

    pub fn cluster(&self) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.keep_last_exchange();
        for client in 0..self.load.clients {
            let mut ways = Ways::new(self, client, None);
            let settings = self.load.call.or(&self.config.calls);
            let way = |(place, _): &(Place, u32)| (ways.to(*place, &settings), place.endpoint);
            let targets: Targets = self.asked().iter().map(way).collect();
            cluster.client(format!("c{}", client + 1), Client::new(Fixed::new(targets), Calls::new(ways.routes)));
        }
        for (service, name) in self.names.iter().enumerate() {
            let table = self.table(service as u32);
            for place in 0..table.places() {
                let title = if table.places() == 1 { (*name).to_owned() } else { format!("{name}-{}", place + 1) };
                cluster.server(title, self.instance(service as u32, place));
            }
        }
        for (service, name) in self.names.iter().enumerate().filter(|(service, _)| self.controllers[*service].is_some())
        {
            cluster.server(format!("{name}-controller"), self.controller(service as u32));
        }
        for (service, name) in self.names.iter().enumerate() {
            if let (Some(_), Some(controller)) = (self.activators[service], self.controllers[service]) {
                cluster.server(format!("{name}-activator"), self.activator(service as u32, controller));
            }
        }
        if self.control_plane.is_some() {
            cluster.server("control-plane", ControlPlane::new(self.proxies()));
        }
        for (service, name) in self.names.iter().enumerate() {
            let (Some(table), Some(node)) = (&self.table(service as u32).directory, self.directories[service]) else {
                continue;
            };
            let callers = self.callers(service as u32);
            cluster.server(format!("{name}-directory"), Directory::new(table.0, service as u32, callers));
            for worker in 1..=table.0.workers {
                cluster.server(format!("{name}-worker-{worker}"), Worker::new(table.0, node));
            }
        }
        for (service, name) in self.names.iter().enumerate() {
            for (runbook, plan) in self.runbooks(service as u32) {
                cluster.server(format!("{name}-{runbook}"), runbook::Runbook::new(plan));
            }
        }
        self.place_on_machines(&mut cluster);
        cluster
    }

    /// The instances that call through a mesh, each with the proxies that it may use.
    pub(crate) fn callers_in_mesh(&self) -> Vec<(NodeId, Vec<NodeId>)> {
        let uses_proxy = |service: &u32| self.table(*service).called().any(|name| mesh::is_proxy(self.config, name));
        let with_proxies = |service: u32| {
            let sidecars = self.sidecars(service).map(|sidecars| self.instances(sidecars));
            self.instances(service).into_iter().enumerate().map(move |(place, node)| {
                (node, sidecars.as_ref().map_or_else(|| self.proxies(), |all| vec![all[place]]))
            })
        };
        (0..self.names.len() as u32).filter(uses_proxy).flat_map(with_proxies).collect()
    }

    /// The proxies of a mesh.
    fn proxies(&self) -> Vec<NodeId> {
        let is_proxy = |service: &u32| mesh::is_proxy(self.config, self.names[*service as usize]);
        (0..self.names.len() as u32).filter(is_proxy).flat_map(|service| self.instances(service)).collect()
    }

    /// The sidecars of a service, if it has any.
    fn sidecars(&self, service: u32) -> Option<u32> {
        self.control_plane?;
        let name = self.names[service as usize];
        let owns = |other: &&str| mesh::is_proxy(self.config, other) && mesh::owner(other) == Some(name);
        self.names.iter().position(owns).map(|place| place as u32)
    }

    /// The service whose instances have these sidecars.
    fn owner(&self, service: u32) -> Option<u32> {
        let name = self.names[service as usize];
        let owner = mesh::owner(name).filter(|_| mesh::is_proxy(self.config, name))?;
        self.indexes.get(owner).copied()
    }

    fn runbooks(&self, service: u32) -> Vec<(&'c str, runbook::Plan)> {
        let (Some(healing), Some(controller)) = (&self.table(service).healing, self.controllers[service as usize])
        else {
            return Vec::new();
        };
        let plan = |(number, (name, table)): (usize, (&'c String, &crate::config::healing::Runbook))| {
            let to = self.instances(service);
            let zones = self.config.zones;
            (&**name, runbook::Plan { number: number as u32, table: table.clone(), to, zones, controller })
        };
        healing.runbooks.iter().enumerate().map(plan).collect()
    }

    /// Who must know which instances of a service there are.
    fn callers(&self, service: u32) -> Vec<NodeId> {
        let clients = if self.is_asked(service) { self.load.clients } else { 0 };
        let mut callers: Vec<NodeId> = (0..clients).map(NodeId).collect();
        for other in self.called_by[service as usize].iter() {
            let name = self.names[*other as usize];
            match self.control_plane.filter(|_| mesh::is_proxy(self.config, name)) {
                Some(control_plane) if callers.contains(&control_plane) => {}
                Some(control_plane) => callers.push(control_plane),
                None => callers.extend(self.instances(*other)),
            }
        }
        callers.extend(self.activators[service as usize]);
        callers
    }

    /// Where requests wait while there is no instance.
    fn activator(&self, service: u32, controller: NodeId) -> Activator {
        let table = self.table(service);
        let to = self.instances(service);
        let plan = activator::Plan {
            controller,
            places: to.len() as u32,
            workers: table.workers,
            room: table.queue as usize,
            bug: self.config.bug,
        };
        // It waits as long as the callers do, and asks another instance if one has just stopped.
        let settings = CallSettings {
            timeout: Some(Span::MAX),
            deadline: Some(true),
            retries: Some(2),
            balancer: Some(Balancing::Least),
            ..CallSettings::default()
        };
        let route = Ways::new(self, 0, Some(service)).route(List::Service(service), to, table.instances, &settings);
        Activator::new(plan, table.instances, Calls::new(vec![route]))
    }

    fn controller(&self, service: u32) -> Controller {
        let table = self.table(service);
        let pre_stop = table.stopping().map(|shutdown| shutdown.pre_stop);
        let release = table.release.as_ref().map(|release| ReleasePlan {
            at: release.0.at,
            errors: (release.0.errors > Share::NEVER).then_some(release.0.errors),
            drain: table.drain(),
            canary: release.0.canary,
            tolerates: release.0.tolerates,
            requests: release.0.requests,
            step: release.0.step,
            most: release.0.most.unwrap_or(Share::from_ppm(500_000)).max(release.0.step.unwrap_or(Share::NEVER)),
            failures: release.0.failures,
            sticky: release.0.sticky,
            rollout: table.replacing(),
        });
        let probe = table.probing();
        let scale = table.scale.as_ref().map(|scale| &scale.0);
        let plan = controller::Plan {
            service,
            to: self.instances(service),
            callers: if table.directory.is_some() { Vec::new() } else { self.callers(service) },
            instances: table.instances,
            known_after: table.known_after,
            scaling: scale.map(|scale| Scaling {
                every: scale.every,
                lag: scale.lag,
                bounds: (table.least(), scale.max),
                target: (scale.profile != Some(ScaleProfile::Knative)).then_some((scale.target, scale.window)),
                tolerance: scale.tolerated(),
            }),
            activator: self.activators[service as usize],
            release,
            probing: probe.map(|probe| Probing {
                every: probe.every,
                timeout: probe.timeout,
                failures: probe.failures,
                successes: probe.successes,
                restart: probe.restart,
                deep: probe.deep,
            }),
            healing: table.healing.clone().map(|table| guard::Plan {
                table,
                zones: self.config.zones,
                bug: self.config.bug,
            }),
            workers: match (&table.directory, self.directories[service as usize]) {
                (Some(table), Some(NodeId(directory))) => {
                    (1..=table.0.workers).map(|n| NodeId(directory + n)).collect()
                }
                _ => Vec::new(),
            },
            bug: self.config.bug,
        };
        let most = |scale: &Scale| if self.config.bug == Some(Bug::IgnoresTheMaximum) { u32::MAX } else { scale.max };
        let window = |scale: &Scale| match self.config.bug {
            Some(Bug::ForgetsTheWindow) => Span::ZERO,
            _ => scale.window,
        };
        let scaler = scale.map(|scale| match scale.profile {
            Some(ScaleProfile::Knative) => {
                let kpa = Kpa::new(table.workers).with_target(scale.target).with_window(scale.window);
                Scaler::Kpa(kpa.with_bounds(table.least(), most(scale)))
            }
            None | Some(ScaleProfile::Kubernetes) => {
                Scaler::Hpa(scale.hpa(table.least(), most(scale)).with_window(window(scale)))
            }
        });
        // A deep probe asks one certain instance, so each has a route of its own.
        let probe = probe.filter(|probe| probe.deep);
        let timeout = probe.map_or(Span::ZERO, |probe| probe.timeout);
        let settings =
            CallSettings { timeout: Some(timeout), balancer: Some(Balancing::First), ..CallSettings::default() };
        let ways = Ways::new(self, 0, None);
        let routes = plan
            .to
            .iter()
            .filter(|_| probe.is_some())
            .map(|node| ways.route(List::Service(service), vec![*node], 1, &settings));
        let calls = Calls::new(routes.collect());
        let failover = table.database.as_ref().map(|database| database.failover);
        let rests_after_timeout = table.rests_after_timeout();
        let habits = controller::Habits {
            may_list_none: table.may_list_none(),
            pre_stop,
            rests_after_timeout,
            supervises: table.is_supervised(),
            takes_fresh_places: table.needs_fresh_places(),
        };
        let controller = Controller::new(plan, scaler, calls).with(habits, failover);
        match scale.and_then(|scale| scale.backlog) {
            Some(each) => controller.following(self.queues_of(service), each),
            None => controller,
        }
    }

    /// The brokers of the queues that a service consumes.
    fn queues_of(&self, service: u32) -> Vec<NodeId> {
        let name = self.names[service as usize];
        let queues = self.config.queues.iter().filter(|(_, queue)| queue.consuming_service() == name);
        queues.filter_map(|(queue, _)| self.find(queue)).flat_map(|place| self.instances(place.service)).collect()
    }
}

/// The targets that several calls name, or that one call asks several times. None if no call depends on chance.
fn repeated(config: &Config) -> OrderedSet<&str> {
    let calls = || config.services.values().flat_map(Service::all_calls);
    let mut repeated = OrderedSet::new();
    if calls().all(|call| call.share == Share::ALWAYS && call.one_of.is_empty()) {
        return repeated;
    }
    let mut named = OrderedSet::new();
    for call in calls() {
        for target in call.targets() {
            if !named.insert(target) || call.times > 1 {
                repeated.insert(target);
            }
        }
    }
    repeated
}

/// The names of the services, callers before those whom they call as far as that is possible.
fn callers_first(config: &Config) -> Vec<&str> {
    fn visit<'c>(name: &'c str, config: &'c Config, seen: &mut OrderedSet<&'c str>, order: &mut Vec<&'c str>) {
        if !seen.insert(name) {
            return;
        }
        for service in config.services[name].called() {
            if let Some((known, _)) = config.services.get_key_value(service) {
                visit(known, config, seen, order);
            }
        }
        order.push(name);
    }
    let mut seen = OrderedSet::new();
    let mut order = Vec::new();
    config.services.keys().for_each(|name| visit(name, config, &mut seen, &mut order));
    order.reverse();
    order
}
