//! The graph that every notation becomes, before it is written as a scenario.

use super::declared::Rank;
use super::numbers::listing;
use super::operation::Operation;
use super::policy::Failure::{Error, Refused, Reset, Timeout};
use super::policy::{Balancing, Brief, CallProfile, CallSettings, Limit, any_of};
use super::{Ignored, Recorded};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use serde::Serialize;

/// How many calls of one kind are made in a row. More are made at once, since each in a row takes a line of the scenario.
pub(super) const MOST_TURNS: usize = 200;

/// Services, who asks them, and what the reader of the file should know.
#[derive(Clone, Debug, Default)]
pub(super) struct Graph {
    /// Where the numbers are from, in sentences. They stand at the top of the file.
    pub(super) about: Vec<String>,
    pub(super) ignored: Vec<Ignored>,
    pub(super) services: Vec<Service>,
    /// What clients ask, each with its weight. If it is empty, they ask the services that no other calls.
    pub(super) asked: OrderedMap<Target, u64>,
    pub(super) pace: Pace,
    /// How clients call.
    pub(super) clients: CallSettings,
    /// The profile of the mesh that makes all calls.
    pub(super) mesh: Option<CallProfile>,
    /// How long a message travels, if that was measured.
    pub(super) hop: Option<Span>,
    /// Whether the way between clients and services takes no time.
    pub(super) clients_are_near: bool,
    /// Whether the times of services are known.
    pub(super) has_times: bool,
    /// Whether it is only known that calls are made, and not how often or whether requests need them.
    pub(super) calls_are_guessed: bool,
    /// The calls that no address states, by the places of the caller and of the called.
    pub(super) weak_calls: OrderedMap<(usize, usize), Rank>,
    /// Whether each retry was recorded as a call of its own.
    pub(super) counts_attempts: bool,
    /// Whether recorded calls are left out already, because they form cycles.
    pub(super) lacks_cycles: bool,
    pub(super) recorded: Option<Recorded>,
}

/// How often clients ask.
#[derive(Clone, Debug, Default)]
pub(super) struct Pace {
    /// Requests in 1,000 seconds.
    pub(super) per_thousand_seconds: u64,
    /// Whether fewer will do.
    pub(super) is_guess: bool,
    /// Where the number is from.
    pub(super) note: String,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Service {
    pub(super) name: String,
    /// Its name in the files, which may be none that a scenario allows.
    pub(super) known_as: String,
    /// Where a recording has seen it, or nothing.
    pub(super) namespace: String,
    /// The names of its workloads in Kubernetes, if the recording has them.
    pub(super) workloads: Vec<String>,
    /// For the services that it calls, the Service of Kubernetes that the recording names.
    pub(super) through: OrderedMap<usize, String>,
    pub(super) operation: Operation,
    /// The kind and the name of what declares it, as in `Deployment/shop`.
    pub(super) origin: Option<String>,
    /// Whether traces have spans of its own.
    pub(super) has_spans: bool,
    pub(super) is_stateful: bool,
    /// How the rules of a mesh have it called, whoever calls it.
    pub(super) called: CallSettings,
    /// How it gets a new primary, if only one of its instances can take writes.
    pub(super) failover: Option<Failover>,
    /// Whether a mesh sees only the connections to it, and no requests.
    pub(super) is_opaque: bool,
    /// What the reader should know about it.
    pub(super) notes: Vec<String>,
    /// How many instances there are, if the file says so.
    pub(super) instances: Option<u64>,
    /// Whether it works on other requests while it waits for the answers to its calls.
    pub(super) event_driven: bool,
    pub(super) rejections: Option<Rejections>,
    /// What it does for a request that names no endpoint.
    pub(super) work: Work,
    pub(super) endpoints: Vec<Endpoint>,
}

/// What a recording shows of a rate limit: answers such as 429.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rejections {
    /// How many requests the service got for one of a client, retries included.
    pub(super) requests: f64,
    /// The share of them that it rejected.
    pub(super) share: f64,
}

impl Rejections {
    /// Only some shares tell a rate. A rare rejection is as likely the quota of one client, and if nothing passes, any load is too high.
    pub(super) fn of_limit(requests: f64, share: f64) -> Option<Self> {
        (0.01..1.0).contains(&share).then_some(Self { requests, share })
    }
}

/// Who makes a replica of a database its primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Failover {
    Manual,
    /// A program such as Patroni.
    Automatic,
}

/// Requests that a service answers in a way of their own.
#[derive(Clone, Debug, Default)]
pub(super) struct Endpoint {
    pub(super) name: String,
    pub(super) work: Work,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Work {
    pub(super) time: Option<Takes>,
    /// Requests that fail by themselves, in parts per million.
    pub(super) errors: u64,
    /// One stage after the other; the calls of a stage are made at once.
    pub(super) stages: Vec<Vec<Call>>,
}

/// In a run, a request that fails by itself makes no call. This says so, for a work with such `errors`.
pub(super) fn note_of_lost_calls(errors: u64) -> String {
    let percent = errors.div_ceil(10_000);
    format!(
        "Its failed requests make no calls here, so what it calls gets up to {percent}% less load than was recorded."
    )
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub(super) enum Takes {
    Always(Span),
    LongTail { median: Span, p99: Span },
}

impl Takes {
    /// That of a service that says nothing.
    pub(super) const DEFAULT: Self = Self::Always(Span::from_millis(1));

    /// The median and the 99th percentile.
    pub(super) fn quantiles(self) -> (Span, Span) {
        match self {
            Self::Always(span) => (span, span),
            Self::LongTail { median, p99 } => (median, p99),
        }
    }
}

/// A service, or one endpoint of it, by their places.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Target {
    pub(super) service: usize,
    pub(super) endpoint: Option<usize>,
}

impl Target {
    pub(super) fn service(service: usize) -> Self {
        Self { service, endpoint: None }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Call {
    pub(super) to: Target,
    /// How many requests make it, in parts per million.
    pub(super) share: u64,
    pub(super) times: u64,
    /// Whether those follow each other, so that each gets a stage of its own in the end.
    pub(super) in_a_row: bool,
    /// Whether the request goes on without it if it fails.
    pub(super) optional: bool,
    /// How sure or how frequent it is. Where calls form a cycle, the one with the least weight is left out.
    pub(super) weight: u64,
    pub(super) way: Way,
    /// Whether it is one of the calls that a request makes all or none of.
    pub(super) is_in_branch: bool,
    pub(super) policy: CallSettings,
    /// Whether a sidecar retries each of its attempts too, which a scenario cannot say.
    pub(super) hides_retries: bool,
}

/// How a call relates to its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    /// The request waits for the answer.
    Waited,
    /// The same, but it makes exactly one call of this stage. The shares are their weights.
    OneOf,
    /// The request puts a message into a queue, from which the called service takes it later.
    Queued,
}

pub(super) const ALWAYS: u64 = 1_000_000;

impl Call {
    /// A call that each request makes once.
    pub(super) fn to(service: usize, weight: u64) -> Self {
        let policy = CallSettings::default();
        Self {
            to: Target::service(service),
            share: ALWAYS,
            times: 1,
            in_a_row: false,
            optional: false,
            weight,
            way: Way::Waited,
            is_in_branch: false,
            policy,
            hides_retries: false,
        }
    }

    /// The same mean number of calls without a request that makes none. Of 1.1, each request makes one, and a tenth make a second.
    pub(super) fn spread_evenly(&self) -> Vec<Self> {
        if self.times == 1 || self.way != Way::Waited {
            return vec![*self];
        }
        let mean = self.share.saturating_mul(self.times).saturating_add(ALWAYS / 200);
        let always = Self { share: ALWAYS, times: mean / ALWAYS, ..*self };
        let rest = Self { share: (mean % ALWAYS).saturating_sub(ALWAYS / 200), times: 1, ..*self };
        let (always, count) = if self.in_a_row { (Self { times: 1, ..always }, always.times) } else { (always, 1) };
        let calls = std::iter::repeat_n(always, count as usize).chain([rest]);
        calls.filter(|call| call.times > 0 && call.share > ALWAYS / 200).collect()
    }

    /// `calls` calls by `requests` requests: below one a share, above it several times. Their product is exact, and a little more than a
    /// whole number is that number.
    pub(super) fn counted(to: Target, calls: u64, requests: u64) -> Self {
        let requests = u128::from(requests.max(1));
        let per_request = (u128::from(calls) * u128::from(ALWAYS) / requests) as u64;
        let times = (per_request.saturating_sub(ALWAYS / 20)).div_ceil(ALWAYS).max(1);
        Self { to, share: (per_request / times).min(ALWAYS), times, ..Self::to(to.service, calls) }
    }
}

impl Service {
    pub(super) fn set_rejections(&mut self, rejections: Rejections) {
        self.rejections = Some(rejections);
        self.notes.push(format!(
            "It rejected {:.1}% of its requests, as with the status 429. Unless a file states its `limit`, that is a guess which \
             rejects as many. Take it out if the real one holds for each client.",
            rejections.share * 100.0
        ));
    }

    /// The share of its requests that its rate limit lets in.
    pub(super) fn admits(&self) -> f64 {
        1.0 - self.rejections.map_or(0.0, |rejections| rejections.share)
    }

    /// How it gets a new primary, if it has a fixed number of replicas.
    pub(super) fn failover_of_replicas(&self) -> Option<Failover> {
        self.failover.filter(|_| self.instances > Some(1) && self.operation.scale.is_none())
    }

    /// What it does for each kind of request.
    pub(super) fn works(&self) -> impl Iterator<Item = &Work> {
        std::iter::once(&self.work).chain(self.endpoints.iter().map(|endpoint| &endpoint.work))
    }

    pub(super) fn works_mut(&mut self) -> impl Iterator<Item = &mut Work> {
        std::iter::once(&mut self.work).chain(self.endpoints.iter_mut().map(|endpoint| &mut endpoint.work))
    }

    pub(super) fn calls(&self) -> impl Iterator<Item = &Call> {
        self.works().flat_map(|work| work.stages.iter().flatten())
    }
}

impl Graph {
    /// The works of all services, in the order of [`Row`].
    pub(super) fn works(&self) -> Vec<&Work> {
        self.services.iter().flat_map(Service::works).collect()
    }

    pub(super) fn calls_mut(&mut self) -> impl Iterator<Item = &mut Call> {
        self.services.iter_mut().flat_map(Service::works_mut).flat_map(|work| work.stages.iter_mut().flatten())
    }

    /// Sets what clients ask: each target with its weight, and how it is called. A scenario has one policy for all clients, so different ones
    /// need a gateway.
    pub(super) fn set_clients(&mut self, routes: Vec<(Target, u64, CallSettings)>) {
        self.asked.clear();
        let in_mesh = |policy: CallSettings| CallSettings {
            profile: policy.profile.filter(|it| Some(*it) != self.mesh),
            ..policy
        };
        if routes.windows(2).all(|pair| in_mesh(pair[0].2) == in_mesh(pair[1].2)) {
            self.clients = routes.first().map(|(.., policy)| in_mesh(*policy)).unwrap_or_default();
            routes.into_iter().for_each(|(target, weight, _)| *self.asked.entry(target).or_default() += weight);
            return;
        }
        let all = routes.iter().map(|(_, weight, _)| u128::from(*weight)).sum::<u128>().max(1);
        let call = |(to, weight, policy): (Target, u64, CallSettings)| {
            let share = (u128::from(weight) * u128::from(ALWAYS) / all) as u64;
            Call { to, share, way: Way::OneOf, policy, ..Call::to(to.service, weight) }
        };
        let stages = vec![routes.into_iter().map(call).collect()];
        let note = "Stands for all ways by which clients come in, because these differ in timeouts or retries. Its two instances are a guess.";
        self.clients = CallSettings { timeout: Some(super::policy::NO_TIMEOUT), ..Default::default() };
        self.asked.insert(Target::service(self.services.len()), 1);
        self.services.push(Service {
            name: "ingress".to_owned(),
            notes: vec![note.to_owned()],
            instances: Some(2),
            event_driven: true,
            work: Work { time: Some(Takes::Always(Span::from_micros(10))), errors: 0, stages },
            ..Service::default()
        });
    }

    /// Names the calls that both a program and its sidecar retry.
    pub(super) fn note_layers_of_retries(&mut self) {
        let names = Vec::from_iter(self.services.iter().map(|service| service.name.clone()));
        let title = "A call has one layer of retries here, so only its own count. Its sidecar really repeats each attempt too, \
                     which multiplies the load on";
        for service in &mut self.services {
            let called = service.calls().filter(|call| call.hides_retries).map(|call| &names[call.to.service]);
            let note = listing(title, OrderedSet::from_iter(called));
            service.notes.extend(note);
        }
    }

    /// Takes the retries of Istio's profile, and all of Linkerd's, from the calls of ports for TCP or TLS.
    pub(super) fn pass_connections_on(&mut self) {
        let opaque: Vec<bool> = self.services.iter().map(|service| service.is_opaque).collect();
        let mesh = self.mesh;
        let mut called = OrderedSet::new();
        for call in self.calls_mut().filter(|call| call.way != Way::Queued && opaque[call.to.service]) {
            if call.policy.profile.or(mesh) == Some(CallProfile::Istio) {
                call.policy.retries = call.policy.retries.or(Some(0));
                called.insert(call.to.service);
            } else if call.policy.profile == Some(CallProfile::Linkerd) {
                call.policy.profile = None;
            }
        }
        let note =
            "Its port is not for plain HTTP, so Istio retries nothing. It balances connections, and here requests.";
        called.into_iter().for_each(|place| self.services[place].notes.push(note.to_owned()));
    }

    /// Calls need not repeat the profile of a mesh that makes them all, and weights that no call follows are not allowed.
    pub(super) fn drop_needless_settings(&mut self) {
        if self.calls_mut().all(|call| call.policy.balancer != Some(Balancing::WeightedRoundRobin)) {
            for service in self.services.iter_mut().filter(|service| !service.operation.weights.is_empty()) {
                service.operation.weights.clear();
                service.notes.push("No call follows the weights of its instances.".to_owned());
            }
        }
        let mesh = self.mesh;
        self.calls_mut().filter(|call| call.policy.profile == mesh).for_each(|call| call.policy.profile = None);
    }

    /// Gives services the limits that their rejections stand for. Proxies eject for 5xx, so these answers must eject no instance.
    pub(super) fn add_limits(&mut self, limits: &[Option<Limit>]) {
        for (service, limit) in self.services.iter_mut().zip(limits) {
            service.operation.limit = service.operation.limit.or(limit.map(Brief));
        }
        for call in self.calls_mut().filter(|call| limits.get(call.to.service).is_some_and(Option::is_some)) {
            call.policy.eject_on = call.policy.eject_on.or(any_of(&[Refused, Reset, Timeout, Error]));
        }
    }

    /// The machines to which services are pinned. A scenario numbers them from 1 in this order.
    pub(super) fn machines(&self) -> OrderedSet<&str> {
        self.services.iter().filter_map(|service| service.operation.machine.as_deref()).collect()
    }

    /// The service that most others wait for. Of two, the one that calls others tells more.
    pub(super) fn busiest(&self) -> usize {
        let mut callers = vec![0_u64; self.services.len()];
        for call in self.services.iter().flat_map(Service::calls).filter(|call| call.way != Way::Queued) {
            callers[call.to.service] += call.share;
        }
        let asked: OrderedSet<usize> = self.asked.keys().map(|target| target.service).collect();
        let rank = |place: &usize| {
            (callers[*place], asked.contains(place), self.services[*place].calls().count(), std::cmp::Reverse(*place))
        };
        (0..callers.len()).max_by_key(rank).unwrap_or(0)
    }

    /// Leaves out calls. The function is told the place of the work that makes each.
    pub(super) fn keep_calls(&mut self, keeps: impl Fn(usize, &Call) -> bool) {
        let works = self.services.iter_mut().flat_map(Service::works_mut);
        for (from, work) in works.enumerate() {
            work.stages.iter_mut().for_each(|stage| stage.retain(|call| keeps(from, call)));
            work.stages.retain(|stage| !stage.is_empty());
        }
    }

    /// The places of the services that no other calls.
    pub(super) fn roots(&self) -> Vec<usize> {
        let mut called = vec![false; self.services.len()];
        for (place, service) in self.services.iter().enumerate() {
            for call in service.calls().filter(|call| call.to.service != place) {
                called[call.to.service] = true;
            }
        }
        (0..called.len()).filter(|place| !called[*place]).collect()
    }

    /// The services that the requests of clients reach.
    pub(super) fn reached(&self) -> OrderedSet<usize> {
        let mut reached = OrderedSet::new();
        self.reach(self.asked.keys().map(|target| target.service).collect(), &mut reached);
        reached
    }

    /// The services and endpoints that get messages from a queue.
    pub(super) fn consumers(&self) -> OrderedSet<Target> {
        let calls = self.services.iter().flat_map(Service::calls);
        calls.filter(|call| call.way == Way::Queued).map(|call| call.to).collect()
    }

    /// Adds these services to a set, and all that they call, directly or through others.
    pub(super) fn reach(&self, mut open: Vec<usize>, reached: &mut OrderedSet<usize>) {
        while let Some(place) = open.pop() {
            if reached.insert(place) {
                open.extend(self.services[place].calls().map(|call| call.to.service));
            }
        }
    }

    /// The services in an order in which callers come before the called, as far as that is possible.
    pub(super) fn order(&self) -> Vec<usize> {
        let row = Row::of(self);
        let (levels, _) = row.levels(&self.works());
        let level = |place: usize| {
            let service = &self.services[place];
            // Requests without an endpoint may not exist.
            let skipped = usize::from(!service.endpoints.is_empty() && service.work.time.is_none());
            let works = row.first[place] + skipped..row.first[place] + service.endpoints.len() + 1;
            works.map(|work| levels[work]).min().unwrap_or(0)
        };
        let mut order: Vec<usize> = (0..self.services.len()).collect();
        order.order_by_key(|place| (level(*place), *place));
        order
    }
}

/// The places of all works in one row. A service's own work comes before those of its endpoints.
///
/// Requests go from work to work. Two services may call each other, as long as no request comes back to the same endpoint.
pub(super) struct Row {
    /// The service of each work.
    pub(super) services: Vec<usize>,
    /// Where the works of each service begin.
    first: Vec<usize>,
}

impl Row {
    pub(super) fn of(graph: &Graph) -> Self {
        let mut row = Self { services: Vec::new(), first: Vec::new() };
        for (place, service) in graph.services.iter().enumerate() {
            row.first.push(row.services.len());
            row.services.extend(service.works().map(|_| place));
        }
        row
    }

    /// The place of what a call goes to.
    pub(super) fn place(&self, to: Target) -> usize {
        self.first[to.service] + to.endpoint.map_or(0, |endpoint| endpoint + 1)
    }

    /// How many steps each work is away from clients, on the longest way; and all works, callers before the called. Works in cycles are not
    /// among them.
    pub(super) fn levels(&self, works: &[&Work]) -> (Vec<usize>, Vec<usize>) {
        let called = |place: usize| works[place].stages.iter().flatten().map(|call| self.place(call.to));
        let mut callers = vec![0_usize; works.len()];
        (0..works.len()).flat_map(called).for_each(|to| callers[to] += 1);
        let mut levels = vec![0_usize; works.len()];
        let mut order: Vec<usize> = (0..works.len()).filter(|place| callers[*place] == 0).collect();
        let mut next = 0;
        while let Some(place) = order.get(next).copied() {
            next += 1;
            for to in called(place) {
                levels[to] = levels[to].max(levels[place] + 1);
                callers[to] -= 1;
                if callers[to] == 0 {
                    order.push(to);
                }
            }
        }
        (levels, order)
    }
}
