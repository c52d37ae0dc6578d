//! What an instance is, for the whole run.

use super::Flaw;
use crate::bugs::Bug;
use crate::config::{Cores, OwnLoad, Warmup};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{NodeId, Share, Span, SpanRange};

/// What an instance is, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// How many requests it works on at a time.
    pub workers: u32,
    /// What its requests need, by endpoint.
    pub endpoints: Vec<Endpoint>,
    /// Whether a worker waits for the calls of its request.
    pub blocking: bool,
    /// How long it takes to start.
    pub startup: SpanRange,
    /// How long it finishes its requests before it stops.
    pub finish: Span,
    /// What is wrong with the new version beside the share of requests that it fails.
    pub flaw: Flaw,
    /// The instances that count its connections.
    pub connected: Vec<NodeId>,
    /// Whether it runs from the beginning.
    pub there: bool,
    /// The node that starts and stops it.
    pub controller: Option<NodeId>,
    /// After which time it fails until it is restarted, and how often a restart helps.
    pub breaks: Option<(Distribution, Share)>,
    /// The proxy that makes its calls and starts with it.
    pub sidecar: Option<NodeId>,
    /// The control plane that a proxy needs when it starts.
    pub control_plane: Option<NodeId>,
    pub bug: Option<Bug>,
}

/// What the requests of an endpoint need.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// How long a worker takes.
    pub time: Distribution,
    /// The share that fails.
    pub errors: Share,
    /// The calls after that: those of a stage at once, the stages one after the other.
    pub stages: Vec<Vec<Step>>,
}

/// A call that a share of the requests makes.
#[derive(Clone, Copy, Debug)]
pub struct Step {
    /// The way to the service.
    pub route: u32,
    pub endpoint: u32,
    /// The share of requests that need it.
    pub share: Share,
    pub times: u32,
    /// Whether the request goes on without it if it fails.
    pub optional: bool,
}

impl Step {
    /// The `route` of a call that goes to one of several services. Its `endpoint` is then a place in [`Options::one_of`].
    pub(crate) const ONE_OF: u32 = u32::MAX;
}

/// The parts of a plan that most instances do without.
#[derive(Clone, Debug, Default)]
pub(crate) struct Options {
    /// Its service, and which of its instances it is.
    pub(crate) service: u32,
    pub(crate) place: u32,
    /// The cores that its requests share.
    pub(crate) cores: Option<Cores>,
    /// Whether its autoscaler measures them, and not the workers.
    pub(crate) scales_on_cpu: bool,
    /// For how long it keeps them busy when it starts.
    pub(crate) startup_work: Span,
    pub(crate) warmup: Option<Warmup>,
    /// By endpoint: how long a request waits after its work, and how many requests there may be.
    pub(crate) waits: Vec<Option<Distribution>>,
    pub(crate) bulkheads: Vec<Option<u32>>,
    /// Whether a request gives its worker back during its `wait`.
    pub(crate) waits_without_worker: bool,
    /// Whether it goes on with a request that its caller has cancelled.
    pub(crate) ignores_cancel: bool,
    /// Whether it cancels a request by itself when the caller's time is up, as a gRPC server does.
    pub(crate) keeps_deadlines: bool,
    pub(crate) one_of: Vec<Vec<Alternative>>,
    /// The routes and endpoints that one operation may ask more than once. Each of these requests draws its own shares.
    pub(crate) forks: Vec<(u32, u32)>,
    pub(crate) cpu_limit: Option<Cores>,
    /// How many requests and messages fit into its memory.
    pub(crate) most_requests: Option<u64>,
    /// Whether its controller learns at once that its process has ended.
    pub(crate) is_supervised: bool,
    /// Whether it waits longer and longer before it starts again after a kill.
    pub(crate) backs_off: bool,
    /// The requests that it begins by itself, and how many keys they choose from.
    pub(crate) own_load: Option<OwnLoad>,
    pub(crate) keys: u32,
    /// If it is a database: by endpoint, whether a replica may answer.
    pub(crate) reads: Option<Vec<bool>>,
}

impl Options {
    /// The route and the endpoint of a call that goes to one of several services, by a random number.
    pub(super) fn choose(&self, call: u32, random: u64) -> (u32, u32) {
        let alternatives = &self.one_of[call as usize];
        let drawn = random % alternatives.last().map_or(1, |last| last.until);
        let chosen = alternatives[alternatives.partition_point(|alternative| alternative.until <= drawn)];
        (chosen.route, chosen.endpoint)
    }
}

/// One of several services that a call may go to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Alternative {
    /// The sum of the weights up to this one.
    pub(crate) until: u64,
    pub(crate) route: u32,
    pub(crate) endpoint: u32,
}
