//! How a node calls others: a route for each service and each set of settings.

use super::super::calls::{self, Dropping, Route};
use super::super::config::calls as calls_table;
use super::super::config::calls::{Balancing, Call, CallSettings, Throttling};
use super::super::context::{Propagation, Target};
use super::super::fixed::Fixed;
use super::super::healing::settings::Healing;
use super::super::instance::Step;
use super::super::mesh::{self, settings::Placing};
use super::Topology;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_policy::calling::{
    Backoff, Balancer, Breaker, Budget, Choose, Ejection, GoZeroBreaker, Outliers, RetriesAtOnce, Throttle, Zones,
};
use faultlab_policy::serving::TokenBucket;

/// The routes of one node. Calls of the same service with the same settings share one, and with it a balancer and a breaker.
pub(super) struct Ways<'t, 'c> {
    topology: &'t Topology<'c>,
    /// Which one of its kind the node is.
    place: u32,
    zone: u32,
    /// In which headers the node passes on trace context.
    headers: Propagation,
    known: OrderedMap<(u32, String), u32>,
    pub(super) routes: Vec<Route>,
}

impl<'t, 'c> Ways<'t, 'c> {
    /// The routes of the node that is the `place`-th of its kind, and an instance of a service or not.
    pub(super) fn new(topology: &'t Topology<'c>, place: u32, service: Option<u32>) -> Self {
        let zone = place % topology.config.zones;
        let headers = topology.headers(service);
        Self { topology, place, zone, headers, known: OrderedMap::new(), routes: Vec::new() }
    }

    pub(super) fn step(&mut self, call: &Call) -> Step {
        let place = self.topology.find(&call.to).expect("names were checked");
        // How a service calls its proxy has nothing to do with how the proxy calls others.
        let settings = match mesh::is_proxy(self.topology.config, &call.to) {
            true => call.settings(),
            false => call.settings().or(&self.topology.config.calls),
        };
        let route = self.to(place.service, &settings);
        Step { route, endpoint: place.endpoint, share: call.share, times: call.times, optional: call.optional }
    }

    pub(super) fn to(&mut self, service: u32, settings: &CallSettings) -> u32 {
        let key = (service, format!("{settings:?}"));
        if let Some(route) = self.known.get(&key) {
            return *route;
        }
        let table = self.topology.table(service);
        let mut to = self.topology.instances(service);
        let mut there = table.instances;
        if table.healing.as_ref().is_some_and(Healing::stands_by) {
            there = 1;
        }
        let place = mesh::proxies(self.topology.config).map(|mesh| mesh.place);
        let proxied = mesh::is_proxy(self.topology.config, self.topology.names[service as usize]);
        if proxied && matches!(place, Some(Placing::Sidecar | Placing::NodeProxy)) {
            to = vec![to[self.place as usize % to.len()]];
            there = 1;
        }
        // The activator comes after the instances. It holds the requests while there is none.
        let places = to.len() as u32;
        to.extend(self.topology.activators[service as usize]);
        let mut route = self.route(service, to, there, settings);
        if there == 0 {
            route.list(LocalTime::default(), &[places]);
        }
        self.routes.push(route);
        let route = self.routes.len() as u32 - 1;
        self.known.insert(key, route);
        route
    }

    /// What can be asked at a service: itself, and its endpoints.
    fn targets(&self, service: u32) -> Vec<&'static Target> {
        let name = self.topology.names[service as usize];
        let endpoints = self.topology.table(service).endpoints.keys().map(|endpoint| format!("{name}/{endpoint}"));
        let headers = self.headers;
        let is_read = self.topology.headers(Some(service)).reads(self.headers);
        let target = |name| Target { name, headers, is_read }.keep();
        std::iter::once(name.to_owned()).chain(endpoints).map(target).collect()
    }

    pub(super) fn route(&self, service: u32, to: Vec<NodeId>, there: u32, settings: &CallSettings) -> Route {
        let settings = &match settings.profile {
            Some(profile) => settings.or(&profile.settings()),
            None => settings.clone(),
        };
        let balancing = settings.balancer.unwrap_or(Balancing::RoundRobin);
        let places = to.len();
        let zones = self.topology.config.zones;
        let in_zones: Vec<u32> = (0..places as u32).map(|place| place % zones).collect();
        let plan = calls::Plan {
            service,
            to,
            targets: self.targets(service),
            timeout: settings.timeout.unwrap_or(Span::from_secs(1)),
            attempts: settings.retries.unwrap_or(0).saturating_add(1),
            backoff: settings.backoff.as_ref().map(|backoff| Backoff::exponential(backoff.0.first, backoff.0.most)),
            hedge: settings.hedge,
            at_once: settings.at_once.unwrap_or(u32::MAX),
            budget: settings.budget.as_ref().map(|budget| budget.0),
            breaker: settings.breaker.as_ref().map(|breaker| breaker.0),
            deadline: settings.deadline.unwrap_or(false),
            cancel: settings.cancel.unwrap_or(false),
            bug: self.topology.config.bug,
        };
        let balancer = Balancer::new(balancing.choose().unwrap_or(Choose::First), places);
        let mut route = Route::new(Fixed::new(plan), balancer, there);
        route.breaker = settings.breaker.as_ref().map(|breaker| Breaker::new(breaker.0.failures, breaker.0.rest));
        route.throttle = settings.throttle.map(|throttle| match throttle {
            Throttling::Google => Dropping::Google(Throttle::new(200, Span::from_secs(120))),
            Throttling::GoZero => Dropping::GoZero(GoZeroBreaker::new()),
        });
        route.budget = settings
            .budget
            .as_ref()
            .map(|budget| Budget::new(budget.0.share, budget.0.burst.into()).with_floor(budget.0.least));
        route.retries_at_once =
            settings.retries_at_once.as_ref().map(|retries| RetriesAtOnce::new(retries.0.share, retries.0.least));
        route.limit = settings.limit.as_ref().map(|limit| TokenBucket::new(limit.0.rate, limit.0.burst.into()));
        let outliers = settings.eject.as_ref().map(|eject| Outliers::new(places, ejection(&eject.0)));
        let zones = (settings.own_zone == Some(true) && zones > 1).then(|| Zones::new(self.zone, &in_zones));
        route.choosing(outliers, zones, balancing == Balancing::RingHash)
    }
}

/// The rules by which a caller leaves out instances.
fn ejection(table: &calls_table::Ejection) -> Ejection {
    let mut ejection = Ejection::default();
    ejection.in_a_row = table.failures;
    ejection.first = table.rest;
    ejection.share = table.most;
    ejection.always_one = table.always_one;
    if !table.by_rate {
        ejection.deviations = 0;
    }
    ejection
}
