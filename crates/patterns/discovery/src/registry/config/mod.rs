//! `[config]`: the settings of the pattern.
//!
//! `problems` finds settings that contradict each other. `profile` has the defaults of four real systems.

mod problems;
mod profile;

pub use profile::Profile;

use super::automation::Automation;
use super::bugs::Bug;
use super::instance::third_of;
use faultlab_consensus::raft;
use faultlab_core::engine::{Share, Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Where the list of instances is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// In the memory of one server: simple, fast, and a single point of failure.
    Single,
    /// In a replicated log, as in etcd and Consul: consistent, but unavailable without a majority.
    Raft,
    /// In the memory of several servers that copy to each other, as in Eureka and Nacos: always available, but
    /// sometimes outdated.
    Peers,
}

/// How clients learn of changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Discovery {
    /// They request the list before each call and cache nothing.
    PerCall,
    /// They request the list every `poll_every`.
    Poll,
    /// The registry answers when the list changes or `wait` has passed, and they then request the list.
    LongPoll,
    /// The registry answers with the new list when it changes or `wait` has passed: Consul's blocking queries.
    Blocking,
    /// They receive every change.
    Watch,
}

/// Whether a health check of an instance includes its dependency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Deep {
    /// Never: a check concerns only the instance itself.
    Never,
    /// Readiness checks do. If the dependency fails, all instances become unready together.
    Readiness,
    /// Liveness checks do too. If the dependency fails, all instances are restarted, which does not help.
    Both,
}

/// How a checker probes instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Checks {
    /// How often each instance is probed. Kubernetes: 10 s.
    pub every: Span,
    /// How long a probe may take. Kubernetes: 1 s.
    pub timeout: Span,
    /// How many successes in a row make an instance ready again. Kubernetes: 1.
    #[schemars(range(min = 1))]
    pub rise: u32,
    /// How many failures in a row make it unready. Kubernetes: 3.
    #[schemars(range(min = 1))]
    pub fall: u32,
    /// After how many failed liveness probes in a row an instance is restarted; 0 for never.
    pub restart_after: u32,
    /// Which probes include the dependency of an instance: "never", "readiness" or "both".
    pub deep: Deep,
}

impl Default for Checks {
    fn default() -> Self {
        Self {
            every: Span::from_secs(10),
            timeout: Span::from_secs(1),
            rise: 1,
            fall: 3,
            restart_after: 0,
            deep: Deep::Never,
        }
    }
}

faultlab_scenario::settings! {
/// Settings of a registry, its instances and its clients. The defaults are those of a registry in the manner of etcd, with
/// the leases of go-zero's discovery, unless `profile` names a system whose defaults apply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config with profiles {
    /// The system whose defaults apply to settings that are left out: "etcd", "consul", "eureka" or "nacos".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// Where the list of instances is stored: "single", "raft" or "peers".
    pub registry: Kind,
    /// How many registry servers there are.
    #[schemars(range(min = 1, max = 99))]
    pub registries: u32,
    /// How many services there are. Client and instance number k belong to service k modulo this.
    #[schemars(range(min = 1, max = 100))]
    pub services: u32,
    /// How many instances there are, of all services.
    #[schemars(range(min = 1, max = 500))]
    pub instances: u32,
    /// How long a lease lasts after a renewal.
    pub lease: Span,
    /// How often instances renew; a third of the lease if left out. The profile "etcd" rounds that up to the next half second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renew: Option<Span>,
    /// How often a registry looks for expired leases.
    pub sweep: Span,
    /// The share of expected renewals below which no instance is expired. If left out, leases always expire. Eureka: 85 %.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub self_preservation: Option<Share>,
    /// The period over which renewals are counted for `self_preservation`. Eureka: a minute.
    pub preserve_window: Span,
    /// How many changes a registry stores for watchers that fall behind.
    #[schemars(range(min = 1))]
    pub retention: u32,
    /// How long an in-memory registry caches its answers. Eureka: 30 s.
    pub response_cache: Span,
    /// The election timeout of the registries that share a log.
    pub election_timeout: SpanRange,
    /// How often the leader of a log sends heartbeats.
    pub heartbeat: Span,
    /// How long an instance needs to start up.
    pub startup: SpanRange,
    /// How long an instance runs before it is replaced; for ever if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lifetime: Option<SpanRange>,
    /// Whether an instance registers again when the registry answers that its lease has expired. Otherwise it goes on renewing in vain.
    pub register_again: bool,
    /// Whether an instance deregisters before it is replaced.
    pub say_goodbye: bool,
    /// How long an instance still serves calls after it has deregistered.
    pub drain: Span,
    /// How long the address of a replaced instance stays unused.
    pub downtime: SpanRange,
    /// Whether the next instance at an address belongs to another service.
    pub reuse: bool,
    /// Whether instances refuse calls for another service.
    pub verify: bool,
    /// When an instance starts to hang: it renews its lease but does not answer. Never if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hang: Option<SpanRange>,
    /// How clients learn of changes: "per-call", "poll", "long-poll", "blocking" or "watch".
    pub discovery: Discovery,
    /// The polling interval of clients.
    pub poll_every: Span,
    /// How long a registry may hold the request of a client that waits for changes: discovery "long-poll" and "blocking".
    pub wait: Span,
    /// How often a watcher checks that its watch is alive.
    pub ping_every: Span,
    /// Whether clients continue with their last list if there is no newer one or the new one is empty.
    pub keep_last_good: bool,
    /// How long a list counts as fresh without a confirmation. If left out, the time that the discovery method needs without
    /// faults, plus a few timeouts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stale_after: Option<Span>,
    /// How long clients and instances wait for the answer of a registry.
    pub request_timeout: Span,
    /// How long a client waits for the answer of an instance.
    pub call_timeout: Span,
    /// How long a call waits for the first list if the client has never had one.
    pub patience: Span,
    /// How many instances a client tries for one call.
    #[schemars(range(min = 1))]
    pub attempts: u32,
    /// After how many failures in a row a client avoids an instance; 0 for never. Envoy: 5.
    pub eject_after: u32,
    /// How long a client avoids an instance after `eject_after` failures. Envoy: 30 s.
    pub eject_for: Span,
    /// If fewer than this share of instances are ready, clients use all of them. Envoy's panic threshold: 50 %.
    pub fail_open: Share,
    /// How a checker probes instances, as in { every = "10s", timeout = "1s", rise = 1, fall = 3 }. No checks if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checks: Option<Checks>,
    /// How automation copies the registry into a DNS zone that clients use instead, as in { enactors = 2 }. No zone if left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub automation: Option<Automation>,
    /// A bug to plant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug: Option<Bug>,
}
}

impl Default for Config {
    fn default() -> Self {
        let (millis, secs) = (Span::from_millis, Span::from_secs);
        Self {
            profile: None,
            registry: Kind::Raft,
            registries: 3,
            services: 1,
            instances: 5,
            lease: secs(10),
            renew: None,
            sweep: millis(500),
            self_preservation: None,
            preserve_window: secs(60),
            retention: 1_000,
            response_cache: Span::ZERO,
            election_timeout: SpanRange::new(millis(1_000), millis(2_000)),
            heartbeat: millis(100),
            startup: SpanRange::new(millis(100), millis(500)),
            lifetime: None,
            register_again: true,
            say_goodbye: true,
            drain: secs(2),
            downtime: SpanRange::new(secs(1), secs(3)),
            reuse: false,
            verify: true,
            hang: None,
            discovery: Discovery::Watch,
            poll_every: secs(5),
            wait: secs(30),
            ping_every: secs(1),
            keep_last_good: true,
            stale_after: None,
            request_timeout: millis(500),
            call_timeout: millis(200),
            patience: secs(10),
            attempts: 3,
            eject_after: 0,
            eject_for: secs(30),
            fail_open: Share::NEVER,
            checks: None,
            automation: None,
            bug: None,
        }
    }
}

impl Config {
    /// How often instances renew.
    pub fn renew_every(&self) -> Span {
        const LOOK: Span = Span::from_millis(500);
        let due = third_of(self.lease);
        self.renew.unwrap_or_else(|| match self.profile {
            // etcd's client renews at its first look after that time. The limit is for leases that are shorter than etcd's can be.
            Some(Profile::Etcd) => LOOK.times(due.as_nanos() / LOOK.as_nanos() + 1).min(self.lease / 2),
            _ => due,
        })
    }

    /// How long a list that was not confirmed counts as fresh.
    pub fn stale_after(&self) -> Span {
        let usual = match self.discovery {
            Discovery::PerCall => Span::ZERO,
            Discovery::Poll => self.poll_every,
            Discovery::LongPoll | Discovery::Blocking => self.wait + Span::from_nanos(self.wait.as_nanos() / 16),
            Discovery::Watch => self.ping_every,
        };
        self.stale_after.unwrap_or(usual + self.request_timeout.times(4))
    }

    /// The settings of a core that shares the catalogue.
    pub(super) fn core(&self) -> raft::Settings {
        let raft = raft::Config {
            nodes: self.registries,
            election_timeout: self.election_timeout,
            heartbeat: self.heartbeat,
            follower_reads: true,
            snapshot_after: 1_000,
            snapshot_keep: 500,
            ..raft::Config::default()
        };
        raft.settings()
    }
}
