//! The call graph of a run: numbers by service and by call over slices of time, and the causes of what went wrong.
//!
//! The numbers need no trace, so they cover the whole run. A pattern gathers them, and this module reads them in two steps:
//! `health` says how each service was in each slice, and `causes` follows each trouble up the calls to the users.
//! If the caller can repeat the run, `controls` finds the causes by experiment instead, and the numbers only describe them.

mod background;
mod blocking;
mod bottleneck;
mod causes;
mod controls;
mod health;
mod network;
mod numbers;
mod paths;
mod sentence;
mod summary;
mod times;
mod variation;

pub use causes::{Cause, Effect, Phase};
pub use controls::{Controls, FaultControl};
pub use health::Health;
pub use numbers::{CallNumbers, Errors, Numbers};
pub use summary::GraphSummary;

use crate::timeline::Interval;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{NodeId, Share, Span, Text, Time};
use std::cmp::Reverse;
use std::ops::Range;

/// The place of the users among [`CallGraph::nodes`].
pub const USERS: usize = 0;

/// Who called whom in a run, and how that went.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallGraph {
    /// How long a slice is. The last may be shorter.
    pub slice: Span,
    pub end: Time,
    /// The [`USERS`], then the services. Callers come before those whom they call, unless calls form a cycle.
    pub nodes: Vec<Service>,
    /// The calls, in the order of their callers.
    pub calls: Vec<Call>,
    /// The faults that began: what each did, and when.
    pub faults: Vec<(Text, Interval)>,
    /// What went wrong, the worst first. A healthy run has none.
    pub causes: Vec<Cause>,
    /// What control runs have shown, if any have checked the causes.
    pub controls: Option<Controls>,
    /// One for each of the faults, if the pattern tells.
    pub targets: Vec<FaultTarget>,
}

/// The services that a fault was aimed at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultTarget {
    /// The number of the fault in its run.
    pub fault: usize,
    /// The places of the services, in order. Those of a partition are the ones whose callers it has stopped.
    pub services: Vec<usize>,
    /// How many instances of each of these it has hit, unless it is a partition.
    pub instances: Vec<u32>,
    /// The calls that cross it, if it is a fault of the network.
    pub calls: Vec<PartedCall>,
    /// The trouble that it is to them.
    pub health: Option<Health>,
}

impl FaultTarget {
    /// A fault of the network counts for the service that is called.
    fn hits(&self, service: usize) -> bool {
        match self.health {
            Some(Health::CutOff | Health::Network) => self.calls.iter().any(|call| call.to == service),
            _ => self.services.contains(&service),
        }
    }
}

/// The calls from one service to another that cross a partition or a bad link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartedCall {
    /// The place of the caller.
    pub from: usize,
    /// That of the service.
    pub to: usize,
    /// The instances of the caller that cannot reach all of the service.
    pub callers: Vec<NodeId>,
    /// The instances of the service that not all of the caller can reach.
    pub instances: Vec<NodeId>,
}

/// What a node of the graph is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Kind {
    /// All clients together. Their numbers count calls, however many requests each took.
    Users,
    /// A service with all its instances.
    Service,
    /// A queue of messages. Its callers do not wait for its consumer.
    Queue,
    /// Proxies of a mesh.
    Proxy,
}

/// A node of the graph.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Service {
    /// Its name.
    pub name: String,
    /// What it is.
    pub kind: Kind,
    /// Its numbers over the whole run.
    pub total: Numbers,
    /// Its numbers in each slice.
    pub slices: Vec<Numbers>,
    /// How it was in each slice.
    pub health: Vec<Health>,
}

impl Service {
    /// A node without numbers.
    pub fn new(name: &str, kind: Kind) -> Self {
        Self { name: name.to_owned(), kind, total: Numbers::default(), slices: Vec::new(), health: Vec::new() }
    }

    /// Whether its workers were nearly always taken, if only to wait for calls.
    pub fn is_full(&self) -> bool {
        self.total.occupied >= health::FULL
    }

    /// The highest [busy share](Numbers::busy) of a slice.
    pub fn peak_busy(&self) -> Share {
        self.slices.iter().map(|slice| slice.busy).max().unwrap_or(Share::NEVER)
    }
}

/// All calls from one node to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The caller, by its place among the nodes.
    pub from: usize,
    pub to: usize,
    pub slices: Vec<CallNumbers>,
}

impl Call {
    /// Calls without numbers.
    pub fn new(from: usize, to: usize) -> Self {
        Self { from, to, slices: Vec::new() }
    }
}

impl CallGraph {
    /// Finds health and causes from the numbers. All nodes and calls have the same slices, and at least one.
    pub fn with_targets(
        slice: Span,
        end: Time,
        nodes: Vec<Service>,
        calls: Vec<Call>,
        faults: Vec<(Text, Interval)>,
        targets: Vec<FaultTarget>,
    ) -> Self {
        let mut graph = Self { slice, end, nodes, calls, faults, causes: Vec::new(), controls: None, targets };
        health::judge(&mut graph);
        causes::find(&mut graph);
        graph
    }

    pub fn users(&self) -> &Service {
        &self.nodes[USERS]
    }

    /// The services, queues and proxies.
    pub fn services(&self) -> &[Service] {
        &self.nodes[USERS + 1..]
    }

    pub fn service(&self, name: &str) -> Option<&Service> {
        self.services().iter().find(|service| service.name == name)
    }

    pub fn slices(&self) -> usize {
        self.users().slices.len()
    }

    /// When a slice begins; the end of the run for the one after the last.
    pub fn start_of(&self, slice: usize) -> Time {
        (Time::ZERO + self.slice.times(slice as u64)).min(self.end)
    }

    /// The services for which one waits, directly or through others.
    pub fn awaited_by(&self, service: &str) -> Vec<&Service> {
        let place = self.nodes.iter().rposition(|node| node.name == service);
        place.into_iter().flat_map(|place| health::awaited(self, place)).map(|place| &self.nodes[place]).collect()
    }

    /// The places of the services, those that matter first: the causes, then by failed requests, then by busy share.
    pub fn ranking(&self) -> Vec<usize> {
        let mut places: Vec<usize> = (USERS + 1..self.nodes.len()).collect();
        places.order_by_key(|place| {
            let cause = self.causes.iter().position(|cause| cause.service == *place);
            let total = &self.nodes[*place].total;
            (cause.unwrap_or(usize::MAX), Reverse(total.errors.sum()), Reverse(total.busy))
        });
        places
    }

    /// The slice that shows most: the one in which users fared worst while the first cause lasted.
    pub fn worst_slice(&self) -> usize {
        let culprit = self.causes.first().map(|cause| &self.nodes[cause.service]);
        let badness = |slice: &usize| {
            let users = &self.users().slices[*slice];
            let is_troubled = culprit.is_some_and(|culprit| culprit.health[*slice].is_trouble());
            let oldest = self.nodes.iter().map(|node| node.slices[*slice].oldest).max();
            (is_troubled, users.errors.sum(), oldest.max(users.p99))
        };
        (0..self.slices()).max_by_key(badness).unwrap_or(0)
    }

    /// The slices that have a part of this time.
    fn slices_of(&self, during: &Interval) -> Range<usize> {
        during.slices(self.slice, self.slices())
    }

    /// The faults that are this trouble to a service, with their slices.
    fn faults_at(&self, service: usize, health: Health) -> impl Iterator<Item = (Range<usize>, &FaultTarget)> {
        let all = self.faults.iter().zip(&self.targets).map(|((_, during), target)| (self.slices_of(during), target));
        all.filter(move |(_, target)| target.health == Some(health) && target.hits(service))
    }

    /// How many slices a length of time can reach across.
    fn slices_in(&self, span: Span) -> usize {
        span.as_nanos().div_ceil(self.slice.as_nanos()).min(self.slices() as u64) as usize
    }
}
