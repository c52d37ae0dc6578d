//! Where and how the instances of a service run: their platform, their memory, and what they do unasked.

use super::brief::brief_settings;
use super::operations::Probe;
use super::{Amount, ProbeProfile, Rollout, Service, Shutdown};
use faultlab_core::engine::{Bytes, Rate, Share, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What runs the instances of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Platform {
    /// Pods behind a Service.
    Kubernetes,
}

/// Something that an import has guessed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Guessed {
    /// How often clients ask.
    Rate,
    /// How long services work.
    Time,
    /// Which calls a request makes, and whether it needs them.
    Calls,
    /// How many requests an instance works on at a time.
    Workers,
    /// How long callers wait.
    Timeout,
    /// Whether callers ask again.
    Retries,
}

brief_settings! {
    /// The memory of an instance. If it needs more than its limit, it is killed and starts again.
    pub struct Memory, as in "\"512Mi\" or { limit = \"512Mi\", base = \"200Mi\", per_request = \"1Mi\" }" {
        /// The limit.
        limit: Bytes = Bytes::new(1 << 30);
        /// What it needs without any request: nothing.
        #[serde(skip_serializing_if = "Option::is_none")]
        base: Option<Bytes> = None;
        /// What each request needs that waits or is worked on, and each message in a queue.
        per_request: Bytes = Bytes::new(1 << 20);
    }
}

impl Memory {
    /// How many requests fit.
    pub fn requests(self) -> u64 {
        self.limit.count().saturating_sub(self.base.map_or(0, Bytes::count)) / self.per_request.count()
    }
}

brief_settings! {
    /// Requests that each instance begins by itself, as a batch job does. They do not count among those of the clients.
    pub struct OwnLoad, as in "\"10/s\" or { rate = \"10/s\", from = \"20s\", for = \"10s\", every = \"1m\" }" {
        /// How many, at random moments.
        rate: Rate = Rate::per_second(10);
        /// When it begins.
        from: Span = Span::ZERO;
        /// How long it lasts: to the end of the run.
        #[serde(rename = "for", skip_serializing_if = "Option::is_none")]
        lasts: Option<Span> = None;
        /// After which time it begins again: never.
        #[serde(skip_serializing_if = "Option::is_none")]
        every: Option<Span> = None;
    }
}

impl OwnLoad {
    /// The first moment from this one on at which the load is there.
    pub fn next_active(self, moment: Span) -> Option<Span> {
        let moment = moment.max(self.from);
        let in_period = self.since_begin(moment);
        match self.lasts.is_none_or(|lasts| in_period < lasts) {
            true => Some(moment),
            false => self.every.map(|every| moment + (every - in_period)),
        }
    }

    /// How long before this moment the load last began. The moment is not before `from`.
    pub fn since_begin(self, moment: Span) -> Span {
        let passed = (moment - self.from).as_nanos();
        Span::from_nanos(self.every.map_or(passed, |every| passed % every.as_nanos()))
    }
}

/// A database whose first instance is the primary. The others are its replicas.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Database {
    /// How long the primary must be gone until a replica takes its place, or "none". Callers learn of it after `known_after`.
    #[serde(with = "super::timeout")]
    #[schemars(with = "super::timeout::Written")]
    pub failover: Span,
    /// The endpoints that the replicas answer. All other requests go to the primary, and a replica fails them as read-only.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reads: Vec<String>,
}

impl Default for Database {
    fn default() -> Self {
        Self { failover: Span::from_secs(30), reads: Vec::new() }
    }
}

impl Service {
    fn is_probed_by(&self, product: ProbeProfile) -> bool {
        self.probe.is_some_and(|probe| probe.0.profile == Some(product))
    }

    pub fn is_on_kubernetes(&self) -> bool {
        self.platform == Some(Platform::Kubernetes) || self.is_probed_by(ProbeProfile::Kubernetes)
    }

    /// Whether its controller learns at once that a process has ended.
    pub fn is_supervised(&self) -> bool {
        self.is_on_kubernetes() || self.database.is_some()
    }

    /// Whether callers have no instance to ask while none is ready. Other balancers keep the last one, or ask all.
    pub fn may_list_none(&self) -> bool {
        let fails_closed = self.is_on_kubernetes() || self.is_probed_by(ProbeProfile::Haproxy);
        fails_closed && self.database.is_none() && self.directory.is_none()
    }

    /// HAProxy counts the interval from the end of a check. So a long timeout delays the next check by about a round.
    pub fn rests_after_timeout(&self) -> bool {
        let is_long = self.probe.is_some_and(|probe| probe.0.timeout > probe.0.every / 2);
        is_long && self.is_probed_by(ProbeProfile::Haproxy)
    }

    /// Its probe. A database needs one to notice a primary that hangs.
    pub fn probing(&self) -> Option<Probe> {
        let of_database = Probe { every: Span::from_secs(1), failures: 1, ..Probe::default() };
        self.probe.map(|probe| probe.0).or(self.database.as_ref().map(|_| of_database))
    }

    /// How its instances stop, if the file or the platform says so. What a release says comes first.
    pub fn stopping(&self) -> Option<Shutdown> {
        self.shutdown.map(|shutdown| shutdown.0).or(self.platform.map(|_| Shutdown::default()))
    }

    /// How a release replaces its instances: as its `rollout` says, or else as that release does.
    pub fn replacing(&self) -> Rollout {
        let release = self.release.unwrap_or_default().0;
        let [max_surge, max_unavailable] = [release.surge, release.missing].map(Amount::Share);
        self.rollout.map_or(Rollout { recreate: false, max_surge, max_unavailable }, |rollout| rollout.0)
    }

    /// The zone of an instance, counted from 0.
    pub fn zone(&self, place: u32, zones: u32) -> u32 {
        self.machine.map_or(place, |machine| machine - 1) % zones
    }

    /// How long an instance still serves when a release stops it.
    pub fn drain(&self) -> Span {
        let of_release = self.release.as_ref().map(|release| release.0.drain).filter(|drain| !drain.is_zero());
        of_release.or(self.stopping().map(|shutdown| shutdown.pre_stop)).unwrap_or_default()
    }

    /// Whether a release could fill a place again before callers know that its instance has gone. They would reach the new one at once,
    /// although it has another address.
    pub fn needs_fresh_places(&self) -> bool {
        if self.release.is_none_or(|release| release.0.step.is_some()) {
            return false;
        }
        let is_in_place = self.replacing().bounds(1).0 == Share::NEVER && self.platform.is_none();
        !is_in_place && self.known_after > self.drain() + self.startup.min
    }

    /// Whether the replicas of a database answer an endpoint, where 0 is the service itself.
    pub fn is_read(&self, endpoint: u32) -> bool {
        let name = endpoint.checked_sub(1).and_then(|index| self.endpoints.keys().nth(index as usize));
        self.database.as_ref().zip(name).is_some_and(|(database, name)| database.reads.contains(name))
    }
}
