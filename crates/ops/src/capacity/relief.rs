//! Which settings must grow for a system to take more load.
//!
//! The numbers of a run only suggest a bottleneck: a service that waits for another looks as full as that one. So this doubles what is
//! used most, until runs meet the objective. Then it takes back each change that they can do without.

use super::answer::{Answer, Trial};
use super::question::{Detail, objective};
use super::search::rounded;
use super::setting::{self, Setting};
use crate::changes::{Intervention, Key, as_arguments};
use crate::what_if::Subject;
use faultlab_architecture::brief::Brief;
use faultlab_architecture::calls::{CallSettings, Limit, Pool};
use faultlab_architecture::mesh::Mesh;
use faultlab_architecture::{Connections, Cores, Memory, service_in};
use faultlab_core::engine::{Bytes, Share, Span};
use faultlab_core::sim::End;
use faultlab_experiment::minimal;
use faultlab_report::graph::{CallGraph, Kind, Numbers, Service};
use serde::Serialize;

/// By how many percent a relief must raise the limit of the rate. Nearer to the limit, any change may pass by chance.
const GAIN: u64 = 20;

/// Under how many seeds it must hold. A short run may meet the objective although another service is just beyond its own limit.
const SEEDS: u64 = 3;

/// How many settings are doubled at most.
const MOST_CHANGES: usize = 6;

/// From this share on, a resource is so well used that it may be the limit.
const SCARCE: Share = Share::from_ppm(700_000);

/// Below this share, more of a resource is not worth a run.
const AMPLE: Share = Share::from_ppm(250_000);

/// Changes with which a run beyond the limit has met the objective.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Relief {
    /// The value of the searched setting in that run.
    pub value: u64,
    /// The changes, as `--set` takes them. Each doubles a setting. Empty if no such changes were found.
    pub changes: Vec<String>,
    /// The services that they relieve.
    pub(crate) services: Vec<String>,
    /// If those are several: a service for which they all wait, and without whose time the run needs none of the changes. It may be
    /// one of them.
    pub(crate) awaited: Option<String>,
}

/// Something of which a service may have too little.
#[derive(Clone, PartialEq)]
struct Resource {
    service: String,
    /// The changes that double it.
    changes: Vec<Intervention>,
}

/// Adds the relief to the run that an answer explains. If the searched setting is one of the bottleneck, it is the relief itself.
pub(super) fn add(answer: &mut Answer, subject: &Subject, setting: &Setting) {
    let (failed, value) = match (answer.median(), &setting.path) {
        (Some((limit, _)), None) => (answer.failing(), Some(rounded(limit.saturating_mul(100 + GAIN) / 100))),
        (None, _) => (answer.best_failure().filter(|trial| is_short_of_something(trial)), None),
        (Some(_), Some(key)) => {
            // The key may also be that of a call, such as the size of a pool.
            let is_about = |service: &str| key.0.iter().skip(2).any(|key| service_in(key) == service);
            let is_of_another = |trial: &&Trial| trial.suspect().is_some_and(|it| !is_about(&it.name));
            (answer.failing().filter(is_of_another).filter(|trial| is_short_of_something(trial)), None)
        }
    };
    let Some(failed) = failed.filter(|trial| trial.report.graph().is_some()) else { return };
    let relief = find(subject, setting, failed, value.unwrap_or(failed.value));
    let run = (failed.value, failed.report.seed);
    let mut trials = answer.0.iter_mut().flat_map(|search| &mut search.trials);
    if let Some(trial) = trials.find(|trial| (trial.value, trial.report.seed) == run) {
        trial.relief = Some(relief);
    }
}

/// More resources do not help against errors, or against work that takes too long.
fn is_short_of_something(trial: &Trial) -> bool {
    trial.report.graph().is_some_and(|graph| graph.saturated().is_some() || graph.limited().is_some())
}

/// Searches the changes with which the objective holds at this value.
fn find(subject: &Subject, setting: &Setting, failed: &Trial, value: u64) -> Relief {
    // The first run that misses the objective, or else the last.
    let run = |changes: &[Intervention]| {
        let changed = subject.with(changes).ok()?;
        let with_seed = |number| {
            let seed = failed.report.seed.wrapping_add(number);
            let (holds, report) = objective(&changed, setting, value, seed, Detail::Graph).ok()?;
            (report.end == End::Finished).then_some(Trial { value, report, relief: None, holds })
        };
        (1..SEEDS).try_fold(with_seed(0)?, |last, number| if last.holds { with_seed(number) } else { Some(last) })
    };
    let changes = |resources: &[Resource]| resources.iter().flat_map(|it| it.changes.clone()).collect::<Vec<_>>();
    let is_varied = |change: &Intervention| setting.path.as_ref().is_some_and(|it| it.0.starts_with(&change.key.0));
    let mut doubled: Vec<Resource> = Vec::new();
    let mut latest: Option<Trial> = None;
    while !latest.as_ref().is_some_and(|trial| trial.holds) {
        let is_open = |resource: &Resource| !doubled.contains(resource) && !resource.changes.iter().any(is_varied);
        match scarcest(subject, latest.as_ref().unwrap_or(failed), &is_open) {
            Some(resource) if doubled.len() < MOST_CHANGES => doubled.push(resource),
            _ => return Relief { value, changes: Vec::new(), services: Vec::new(), awaited: None },
        }
        latest = run(&changes(&doubled));
    }
    // Without the last one the run has failed already.
    let last = Vec::from_iter(doubled.pop());
    let is_enough = |others: &[Resource]| run(&changes(&[others, &last].concat())).is_some_and(|trial| trial.holds);
    let doubled = [minimal(doubled, is_enough), last].concat();
    let changes = as_arguments(&changes(&doubled));
    let mut services: Vec<String> = Vec::new();
    for resource in doubled {
        if !services.contains(&resource.service) {
            services.push(resource.service);
        }
    }
    // One cause says more than several.
    let is_cause = |name: &&str| run(&instant(subject, name)).is_some_and(|trial| trial.holds);
    let awaited = awaited_by_all(failed, &services).into_iter().find(is_cause).map(str::to_owned);
    Relief { value, changes, services, awaited }
}

/// The services for which all of several callers wait, apart from that service itself.
fn awaited_by_all<'t>(trial: &'t Trial, callers: &[String]) -> Vec<&'t str> {
    let Some(graph) = trial.report.graph().filter(|_| callers.len() > 1) else { return Vec::new() };
    let waits = |caller: &String, name: &str| graph.awaited_by(caller).iter().any(|other| other.name == name);
    let names = graph.services().iter().map(|service| service.name.as_str());
    names.filter(|name| callers.iter().all(|caller| caller == name || waits(caller, name))).collect()
}

/// The changes with which the work of a service takes no time.
fn instant(subject: &Subject, service: &str) -> Vec<Intervention> {
    let endpoints = subject.service(service).into_iter().flat_map(|service| &service.endpoints);
    let timed = endpoints.filter(|(_, endpoint)| endpoint.time.is_some());
    let keys = timed.map(|(name, _)| Key::service(service, &["endpoints", name, "time"]));
    keys.chain([Key::service(service, &["time"])]).map(|key| key.set(Span::ZERO)).collect()
}

/// The resource that a run most likely lacks: a scarce one of the suspected service, or else of the deepest.
fn scarcest(subject: &Subject, trial: &Trial, is_open: &dyn Fn(&Resource) -> bool) -> Option<Resource> {
    let graph = trial.report.graph()?;
    let suspect = trial.suspect().map(|service| &service.name);
    // Of equals `max_by_key` takes the last, and callers come first.
    let all = graph.services().iter().flat_map(|service| resources(subject, graph, service).into_iter().rev());
    all.filter(|(used, resource)| *used >= AMPLE && !resource.changes.is_empty() && is_open(resource))
        .max_by_key(|(used, resource)| (SCARCE.min(*used), Some(&resource.service) == suspect))
        .map(|(_, resource)| resource)
}

/// The resources of a service, each with the share of it that a run used. A lack of the first ones also uses up the later ones.
fn resources(subject: &Subject, graph: &CallGraph, service: &Service) -> Vec<(Share, Resource)> {
    let Service { name, total, .. } = service;
    let own = subject.service(name);
    let key = |setting| Key::service(name, &[setting]);
    let cores = double(key("cores"), own.and_then(|it| it.cores));
    let cpu_limit = double(key("cpu_limit"), own.and_then(|it| it.cpu_limit));
    let workers = double(key("workers"), own.map(|it| it.workers));
    let used_up_if = |is_so: bool| Share::from_ppm(u32::from(is_so) * 1_000_000);
    let rejects = used_up_if(total.errors.overloaded + total.errors.refused > 0);
    let holds_back = used_up_if(total.held_back > 0);
    let mut callers = graph.calls.iter().filter(|call| graph.nodes[call.to].name == *name);
    let has_backlog = callers.any(|call| graph.nodes[call.from].total.mean_queue > 0);
    // A primary may be full while its replicas are idle, and a fault may fill a service only for a while.
    let fullest = busy_stretch(service, |slice| slice.fullest);
    let computing = busy_stretch(service, |slice| slice.computing).max(fullest.min(AMPLE));
    let all = [
        (computing, [cores, cpu_limit].concat()),
        (used_up_if(total.oom_kills > 0), double(key("memory"), own.and_then(|it| it.memory))),
        (fullest, if service.kind == Kind::Proxy { mesh_workers(subject) } else { workers }),
        (rejects, double(key("limit"), own.and_then(|it| it.limit))),
        (rejects, double(key("limit_per_caller"), own.and_then(|it| it.limit_per_caller))),
        (rejects, double(key("connections"), own.and_then(|it| it.connections))),
        (rejects, bulkheads(subject, name)),
        (used_up_if(total.pool_waits * 20 > total.requests), of_calls(subject, name, "pool", |call| call.pool)),
        (holds_back, of_calls(subject, name, "at_once", |call| call.at_once)),
        (holds_back, of_calls(subject, name, "limit", |call| call.limit)),
        (used_up_if(has_backlog), prefetches(subject, name)),
    ];
    all.into_iter().map(|(used, changes)| (used, Resource { service: name.clone(), changes })).collect()
}

/// The highest mean of a share over a tenth of the run.
fn busy_stretch(service: &Service, share: fn(&Numbers) -> Share) -> Share {
    let length = service.slices.len().div_ceil(10).max(1);
    let sums = service.slices.windows(length).map(|slices| slices.iter().map(|it| share(it).as_ppm()).sum::<u32>());
    Share::from_ppm(sums.max().unwrap_or(0) / length as u32)
}

/// The change that doubles a setting; none if it has no value.
fn double(key: Key, value: Option<impl Amount>) -> Vec<Intervention> {
    Vec::from_iter(value.map(|value| key.set(value.twice())))
}

/// The changes that double a setting in all calls to a service.
fn of_calls<A: Amount>(
    subject: &Subject,
    service: &str,
    setting: &str,
    value: fn(CallSettings) -> Option<A>,
) -> Vec<Intervention> {
    subject.call_settings(service).flat_map(|(key, call)| double(key.join(&[setting]), value(call))).collect()
}

fn bulkheads(subject: &Subject, service: &str) -> Vec<Intervention> {
    let endpoints = subject.service(service).into_iter().flat_map(|service| &service.endpoints);
    let key = |endpoint: &str| Key::service(service, &["endpoints", endpoint, "bulkhead"]);
    endpoints.flat_map(|(name, it)| double(key(name), it.bulkhead)).collect()
}

fn prefetches(subject: &Subject, service: &str) -> Vec<Intervention> {
    let queues = subject.config.queues.iter().filter(|(_, queue)| queue.consuming_service() == service);
    queues.flat_map(|(name, it)| double(Key::of(&["config", "queues", name, "prefetch"]), it.prefetch)).collect()
}

fn mesh_workers(subject: &Subject) -> Vec<Intervention> {
    let Some(Brief(mesh)) = subject.config.mesh.clone() else { return Vec::new() };
    let key = Key::of(&["config", "mesh"]);
    let doubled = subject.concise(&key, &Mesh { workers: mesh.workers.twice(), ..mesh });
    vec![key.set(doubled)]
}

/// A setting that says how much there is of something.
trait Amount: Serialize {
    fn twice(self) -> Self;
}

impl Amount for u32 {
    fn twice(self) -> Self {
        self.saturating_mul(2)
    }
}

impl Amount for Cores {
    fn twice(self) -> Self {
        Self::from_thousandths(self.thousandths().twice())
    }
}

impl Amount for Brief<Memory> {
    fn twice(self) -> Self {
        Self(Memory { limit: Bytes::new(self.0.limit.count().saturating_mul(2)), ..self.0 })
    }
}

impl Amount for Brief<Limit> {
    fn twice(self) -> Self {
        Self(Limit { rate: setting::rate(self.0.rate.as_millihertz().saturating_mul(2)), ..self.0 })
    }
}

impl Amount for Brief<Connections> {
    fn twice(self) -> Self {
        Self(Connections { most: self.0.most.twice(), ..self.0 })
    }
}

impl Amount for Brief<Pool> {
    fn twice(self) -> Self {
        Self(Pool { size: self.0.size.twice(), ..self.0 })
    }
}
