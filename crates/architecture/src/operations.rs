//! How a service is operated: health checks, an autoscaler, releases.

use super::brief::{Brief, brief_settings, short_form};
use super::profile::{ProbeProfile, ScaleProfile};
use faultlab_core::engine::{Share, Span};
use faultlab_policy::scaling::{Change, Hpa, Rules};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

faultlab_scenario::settings! {
    /// How instances are probed. The defaults are those of Kubernetes, unless `profile` names another product.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
    #[serde(deny_unknown_fields, default)]
    pub struct Probe with profiles {
        /// The product whose defaults apply to what is left out: "kubernetes", "haproxy" or "aws", for its load balancers.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub profile: Option<ProbeProfile>,
        /// How often each instance is probed.
        pub every: Span,
        /// How long a probe may take.
        pub timeout: Span,
        /// After how many failures in a row an instance gets no more requests.
        pub failures: u32,
        /// After how many successes in a row it gets requests again.
        pub successes: u32,
        /// Whether the instance is restarted after the failures: a liveness probe. Otherwise it is left in peace: a readiness probe.
        pub restart: bool,
        /// Whether a probe is a request like any other, which waits in the queue and makes all calls.
        pub deep: bool,
    }
}

impl Default for Probe {
    fn default() -> Self {
        Self::of(None)
    }
}

short_form! { Probe, every: Span, as in "\"10s\" or { every = \"10s\", restart = true }" }

faultlab_scenario::settings! {
    /// How the number of instances follows their load.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
    #[serde(deny_unknown_fields, default)]
    pub struct Scale with profiles {
        /// The autoscaler whose rule and defaults apply: "kubernetes" for its HorizontalPodAutoscaler (the default), or "knative".
        #[serde(skip_serializing_if = "Option::is_none")]
        pub profile: Option<ScaleProfile>,
        /// The most instances.
        pub max: u32,
        /// The fewest instances: `instances`. With 0, which only Knative's rule allows, an activator holds requests until one has started.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub min: Option<u32>,
        /// How busy instances should be. Knative counts requests, those that wait included.
        pub target: Share,
        /// What Kubernetes measures: "cpu", the default for a service with `cores`, or "workers".
        #[serde(skip_serializing_if = "Option::is_none")]
        pub on: Option<ScaleOn>,
        /// In place of `target`: how many messages there should be for each instance in the queues that the service consumes, as with KEDA.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub backlog: Option<u32>,
        /// How often the autoscaler looks.
        pub every: Span,
        /// For how long Kubernetes remembers a greater need before it removes instances, and over how long Knative takes the average.
        pub window: Span,
        /// How old the numbers are by which the autoscaler decides.
        pub lag: Span,
        /// How far the load may be from the target, as a share of it, before Kubernetes changes anything: 10%.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub tolerance: Option<Share>,
        /// How fast Kubernetes adds instances: { instances = 4, percent = 100, per = "15s" }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub up: Option<Brief<Ramp>>,
        /// How fast it removes them: { percent = 100, per = "15s" }.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub down: Option<Brief<Ramp>>,
    }
}

/// What an autoscaler measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ScaleOn {
    /// How busy the cores are. Requests that wait do not count.
    Cpu,
    /// How many workers have a request, whether it computes or waits.
    Workers,
}

brief_settings! {
    /// The greatest change of the number of instances: the `behavior` of a HorizontalPodAutoscaler. The greater of the two limits counts.
    /// Without any, the number never changes in this direction.
    pub struct Ramp, as in "2 or { percent = 50, per = \"1m\" }" {
        /// So many instances.
        instances: u32 = 0;
        /// So many percent of those that there are.
        percent: u32 = 0;
        /// Within this time.
        per: Span = Span::from_secs(15);
    }
}

impl Ramp {
    fn rules(self) -> Rules {
        let limits = [Change::Instances(self.instances), Change::Percent(self.percent)].into_iter();
        let given = limits.filter(|limit| !matches!(limit, Change::Instances(0) | Change::Percent(0)));
        given.fold(Rules::new(Span::ZERO), |rules, limit| rules.allowing(limit, self.per))
    }
}

impl Scale {
    pub fn tolerated(&self) -> Share {
        self.tolerance.unwrap_or(Share::from_ppm(100_000))
    }

    /// Kubernetes' rule with these settings, for a number of instances between two bounds.
    pub fn hpa(&self, least: u32, most: u32) -> Hpa {
        let mut hpa = Hpa::new(least, most, self.target).with_tolerance(self.tolerated());
        if let Some(Brief(up)) = self.up {
            hpa = hpa.with_rules_up(up.rules());
        }
        if let Some(Brief(down)) = self.down {
            hpa = hpa.with_rules_down(down.rules());
        }
        hpa.with_window(self.window)
    }
}

impl Default for Scale {
    fn default() -> Self {
        Self::of(None)
    }
}

short_form! { Scale, max: u32, as in "20 or { max = 20, target = \"80%\" }" }

brief_settings! {
    /// How an instance stops when a release or an autoscaler removes it.
    pub struct Shutdown, as in "\"5s\" or { pre_stop = \"5s\", grace = \"30s\" }" {
        /// How long it still serves, while its callers learn that it stops: the sleep of a `preStop` hook.
        pre_stop: Span = Span::ZERO;
        /// After which time it is killed, `pre_stop` included. Until then it refuses new requests and finishes those that it has.
        grace: Span = Span::from_secs(30);
    }
}

brief_settings! {
    /// A new version, which replaces the instances step by step.
    pub struct Release, as in "\"20s\" or { at = \"20s\", drain = \"5s\" }" {
        /// When it begins.
        at: Span = Span::from_secs(10);
        /// The share of requests that the new version fails, in place of the service's own `errors`.
        errors: Share = Share::NEVER;
        /// How long an instance still serves after it was told to stop. With 0s, the `shutdown` of the service decides this and `finish`.
        drain: Span = Span::ZERO;
        /// How long it then refuses new requests and finishes those that it has.
        finish: Span = Span::ZERO;
        /// How long one new instance is watched before the others follow, or with `step` how long it takes from check to check: not at all.
        #[serde(skip_serializing_if = "Option::is_none")]
        canary: Option<Span> = None;
        /// The share of requests that the canary may fail. Above it the release is rolled back.
        tolerates: Share = Share::from_ppm(10_000);
        /// How many requests a check needs.
        requests: u32 = 1;
        /// The share of requests that the new version gets first, and gets more after each check. All its instances start beside the old ones,
        /// which stay until it has passed. "100%" is a blue-green release. Without `step` all instances get equally many requests.
        #[serde(skip_serializing_if = "Option::is_none")]
        step: Option<Share> = None;
        /// The greatest share that is checked before the new version gets all: 50%, or `step` if that is more.
        #[serde(skip_serializing_if = "Option::is_none")]
        most: Option<Share> = None;
        /// After how many failed checks a release with `step` is rolled back.
        failures: u32 = 1;
        /// Whether each user, which is a key of the workload, stays with the version that it got.
        sticky: bool = false;
        /// How long an instance of the new version works before it fails requests.
        errors_after: Span = Span::ZERO;
        /// Which share of its workers must be busy for that.
        errors_above: Share = Share::NEVER;
        /// Whether the new version stores data in a form that the old one cannot read. The old one then fails requests for those keys.
        converts: bool = false;
        /// How many instances there may be beyond the number that is needed.
        surge: Share = Share::from_ppm(250_000);
        /// How many may be missing.
        missing: Share = Share::from_ppm(250_000);
    }
}
