//! How a node calls others: a route for each service and each set of settings.

use super::super::calls::{self, Broken, Choice, Dropping, Pool, Route, SlowStart};
use super::super::config::CallProfile;
use super::super::config::calls::{Balancing, Call, CallSettings, Failures, Throttling};
use super::super::config::mesh::Placing;
use super::super::context::{Propagation, Target};
use super::super::fixed::Fixed;
use super::super::instance::{Alternative, Step};
use super::super::limiter::Limiter;
use super::super::mesh;
use super::super::message::List;
use super::{Place, Topology};
use crate::config::healing::Healing;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};
use faultlab_policy::calling::{Balancer, Budget, Choose, GoZeroBreaker, Outliers, RetriesAtOnce, Throttle, Zones};

/// The routes of one node. Calls of the same service with the same settings share one, and with it a balancer and a breaker.
pub(super) struct Ways<'t, 'c> {
    topology: &'t Topology<'c>,
    /// Which one of its kind the node is.
    place: u32,
    zone: u32,
    /// In which headers the node passes on trace context.
    headers: Propagation,
    known: OrderedMap<(List, String), u32>,
    is_broker: bool,
    pub(super) routes: Vec<Route>,
    /// The targets of its calls that take one of several.
    pub(super) one_of: Vec<Vec<Alternative>>,
    /// The routes and endpoints that one operation may ask more than once.
    pub(super) forks: Vec<(u32, u32)>,
}

impl<'t, 'c> Ways<'t, 'c> {
    /// The routes of the node that is the `place`-th of its kind, and an instance of a service or not.
    pub(super) fn new(topology: &'t Topology<'c>, place: u32, service: Option<u32>) -> Self {
        let zones = topology.config.zones;
        let owner = service.map(|service| topology.table(topology.owner(service).unwrap_or(service)));
        let zone = owner.map_or(place % zones, |table| table.zone(place, zones));
        let headers = topology.headers(service);
        let is_broker =
            service.is_some_and(|service| topology.config.queues.contains_key(topology.names[service as usize]));
        Self {
            topology,
            place,
            zone,
            headers,
            known: OrderedMap::new(),
            is_broker,
            routes: Vec::new(),
            one_of: Vec::new(),
            forks: Vec::new(),
        }
    }

    pub(super) fn step(&mut self, call: &Call) -> Step {
        let (route, endpoint) = match call.one_of.is_empty() {
            true => self.way(&call.to, call),
            false => (Step::ONE_OF, self.alternatives(call)),
        };
        Step { route, endpoint, share: call.share, times: call.times, optional: call.optional }
    }

    /// The route and the endpoint for one of the targets of a call.
    fn way(&mut self, name: &str, call: &Call) -> (u32, u32) {
        let place = self.topology.find(name).expect("names were checked");
        // How a service calls its proxy, or a broker its consumer, has nothing to do with how services call each other.
        let settings = match self.is_broker || mesh::is_proxy(self.topology.config, name) {
            true => call.settings(),
            false => call.settings().or(&self.topology.config.calls),
        };
        let way = (self.to(place, &settings), place.endpoint);
        if self.topology.repeated.contains(name) {
            self.forks.push(way);
        }
        way
    }

    /// Lists the targets of a call that takes one of several, and returns the place of the list.
    fn alternatives(&mut self, call: &Call) -> u32 {
        let mut until = 0;
        let mut alternatives = Vec::new();
        for (name, weight) in &call.one_of {
            let (route, endpoint) = self.way(name, call);
            until += u64::from(*weight);
            alternatives.push(Alternative { until, route, endpoint });
        }
        self.one_of.push(alternatives);
        self.one_of.len() as u32 - 1
    }

    pub(super) fn to(&mut self, Place { service, endpoint }: Place, settings: &CallSettings) -> u32 {
        let table = self.topology.table(service);
        let is_read = table.is_read(endpoint);
        let list = if is_read { List::Replicas(service) } else { List::Service(service) };
        let key = (list, format!("{settings:?}"));
        if let Some(route) = self.known.get(&key) {
            return *route;
        }
        let mut to = self.topology.instances(service);
        let mut there = table.instances;
        if table.healing.as_ref().is_some_and(Healing::stands_by) || table.database.is_some() {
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
        let mut route = self.route(list, to, there, settings);
        if is_read && places > 1 {
            route.list(LocalTime::default(), &Vec::from_iter(1..places));
        }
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

    /// A route that follows the `list` of a service or of its replicas.
    pub(super) fn route(&self, list: List, to: Vec<NodeId>, there: u32, settings: &CallSettings) -> Route {
        let (List::Service(service) | List::Replicas(service)) = list;
        let table = self.topology.table(service);
        let settings = &settings.with_profile();
        let balancing = settings.balancer.unwrap_or(Balancing::RoundRobin);
        let places = to.len();
        let zones = self.topology.config.zones;
        let in_zones: Vec<u32> = (0..places as u32).map(|place| table.zone(place, zones)).collect();
        let plan = calls::Plan {
            service,
            list,
            may_list_none: table.may_list_none(),
            to,
            targets: self.targets(service),
            timeout: settings.attempt_timeout(),
            total_timeout: settings.total_timeout,
            attempts: settings.retries.unwrap_or(0).saturating_add(1),
            retry_on: settings.retry_on.unwrap_or(Failures::ALL).into(),
            retry_elsewhere: settings.retry_elsewhere.unwrap_or(false),
            eject_on: settings.eject_on.unwrap_or(Failures::ALL).into(),
            may_eject_all: settings.eject.is_some_and(|eject| eject.0.panic == Some(Share::NEVER)),
            backoff: settings.backoff.map(|backoff| backoff.0.policy()),
            hedge: settings.hedge,
            at_once: settings.at_once.unwrap_or(u32::MAX),
            at_once_each: settings.at_once_each,
            budget: settings.budget.as_ref().map(|budget| budget.0),
            breaker: settings.breaker.as_ref().map(|breaker| breaker.0),
            deadline: settings.deadline.unwrap_or(false),
            cancel: settings.cancel.unwrap_or(false),
            has_calls: table.all_calls().next().is_some(),
            bug: self.topology.config.bug,
        };
        let balancer = Balancer::new(balancing.choose().unwrap_or(Choose::First), places);
        let mut route = Route::new(Fixed::new(plan), balancer, there);
        route.breaker = settings.breaker.map(|breaker| breaker.0.policy());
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
        match settings.limit.map(|limit| Limiter::new(limit.0)) {
            Some(Limiter::Token(bucket)) => route.limit = Some(bucket),
            other => route.other_limit = other.map(Box::new),
        }
        route.slow_start = settings.slow_start.map(SlowStart::new);
        route.broken = settings.waits_to_reconnect().map(Broken::new);
        route.is_multiplexed = settings.is_grpc() && settings.pool.is_none();
        route.pool = settings.pool.map(|pool| Box::new(Pool::new(pool.0, table.idle_timeout)));
        let outliers = settings.eject.as_ref().map(|eject| {
            let mut rules = eject.0.policy();
            rules.rounds_up = settings.profile == Some(CallProfile::GrpcGo);
            Outliers::new(places, rules)
        });
        let zones = (settings.own_zone == Some(true) && zones > 1).then(|| Zones::new(self.zone, &in_zones));
        let mut weights = table.weights.clone();
        weights.resize(places, 1);
        let choice = Choice::new(balancing, &weights, settings.max_connection_age, route.broken.is_some());
        route.with_rules(outliers, zones, choice)
    }
}
