//! How a service is operated, as far as the files say it. The fields are those of a service in a scenario.

use super::policy::{Limit, number, pairs, quoted, table};
use faultlab_core::engine::{Share, Span};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Operation {
    /// The product that answers requests.
    pub(super) profile: Option<&'static str>,
    pub(super) workers: Option<u64>,
    pub(super) queue: Option<u64>,
    pub(super) limit: Option<Limit>,
    /// Of the instances. A scenario refuses them unless a call has the balancer `weighted-round-robin`.
    pub(super) weights: Vec<u64>,
    /// The limit of an instance, in thousandths of a core.
    pub(super) millicores: Option<u64>,
    /// Whether that is a guess of what its machine gives it. An autoscaler needs something to measure against.
    pub(super) has_no_limit: bool,
    pub(super) startup: Option<Span>,
    pub(super) probe: Option<Probe>,
    pub(super) scale: Option<Scale>,
    /// How a pod stops, if Kubernetes runs it.
    pub(super) pod: Option<Shutdown>,
    /// How its pods are replaced, where that differs from the default of a Deployment.
    pub(super) rollout: Option<Rollout>,
    /// The name of the machine to which all its pods are pinned.
    pub(super) machine: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Rollout {
    pub(super) recreate: bool,
    pub(super) max_surge: Amount,
    pub(super) max_unavailable: Amount,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Amount {
    Instances(u32),
    Share(Share),
}

impl Default for Rollout {
    fn default() -> Self {
        let quarter = Amount::Share(Share::from_ppm(250_000));
        Self { recreate: false, max_surge: quarter, max_unavailable: quarter }
    }
}

impl Rollout {
    fn written(self) -> String {
        let amount = |amount| match amount {
            Amount::Instances(count) => Some(count.to_string()),
            Amount::Share(share) => Some(quoted(share)),
        };
        let bounds = [("max_surge", amount(self.max_surge)), ("max_unavailable", amount(self.max_unavailable))];
        if self.recreate { quoted("recreate") } else { table(&pairs(bounds)) }
    }
}

/// How a pod stops, where that differs from the defaults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Shutdown {
    /// How long its `preStop` hook sleeps.
    pub(super) pre_stop: Option<Span>,
    pub(super) grace: Option<Span>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Probe {
    pub(super) profile: Option<&'static str>,
    pub(super) every: Span,
    pub(super) timeout: Span,
    pub(super) failures: u64,
    pub(super) successes: u64,
    pub(super) restarts: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Scale {
    pub(super) profile: Option<&'static str>,
    pub(super) min: u64,
    pub(super) max: u64,
    pub(super) target: Option<Share>,
    pub(super) window: Option<Span>,
    pub(super) up: Option<Ramp>,
    pub(super) down: Option<Ramp>,
}

/// How fast an autoscaler changes the number of instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Ramp {
    pub(super) instances: u64,
    pub(super) percent: u64,
    pub(super) per: Span,
}

impl Operation {
    /// Takes what another file says about the same service, where this one says nothing.
    pub(super) fn complete(&mut self, other: &Self) {
        self.profile = self.profile.or(other.profile);
        self.workers = self.workers.or(other.workers);
        self.queue = self.queue.or(other.queue);
        self.limit = self.limit.or(other.limit);
        self.probe = self.probe.or(other.probe);
    }

    /// Whether a file or a product says how many workers an instance has.
    pub(super) fn has_workers(&self) -> bool {
        self.workers.is_some() || self.profile == Some("tomcat")
    }

    /// The settings of a service with so many instances.
    pub(super) fn written(&self, instances: u64) -> Vec<(&'static str, String)> {
        let weights: Vec<String> = self.weights.iter().take(instances as usize).copied().map(number).collect();
        let fields = [
            ("profile", self.profile.map(quoted)),
            ("workers", self.workers.map(|workers| number(workers.max(1)))),
            ("queue", self.queue.map(number)),
            ("limit", self.limit.map(Limit::written)),
            ("weights", (!weights.is_empty()).then(|| format!("[{}]", weights.join(", ")))),
            ("platform", self.pod.map(|_| quoted("kubernetes"))),
            ("known_after", self.pod.map(|_| quoted("1s"))),
            ("shutdown", self.pod.filter(|pod| *pod != Shutdown::default()).map(Shutdown::written)),
            (
                if self.has_no_limit { "cores" } else { "cpu_limit" },
                self.millicores.map(|cores| format!("\"{cores}m\"")),
            ),
            ("rollout", self.rollout.map(Rollout::written)),
            ("startup", self.startup.map(quoted)),
            ("probe", self.probe.map(Probe::written)),
            ("scale", self.scale.map(|scale| scale.written(instances))),
        ];
        fields.into_iter().filter_map(|(key, value)| Some((key, value?))).collect()
    }
}

impl Shutdown {
    fn written(self) -> String {
        // A pod is killed at the end of its grace period, even in its hook.
        let pre_stop = self.pre_stop.map(|sleep| sleep.min(self.grace.unwrap_or(Span::from_secs(30))));
        table(&pairs([("pre_stop", pre_stop.map(quoted)), ("grace", self.grace.map(quoted))]))
    }
}

impl Probe {
    /// Why a check of the port alone is reported.
    pub(super) const CONNECTS_ONLY: &str =
        "it only connects, so it misses a server that hangs; the simulated check finds that";

    fn written(self) -> String {
        let differs = |is_default: bool| self.profile.is_some() || !is_default;
        table(&pairs([
            ("profile", self.profile.map(quoted)),
            // A probe ends before the next one begins, so those of a silent instance are as far apart as the timeout.
            ("every", Some(quoted(self.every.max(self.timeout).max(Span::from_millis(1))))),
            ("timeout", differs(self.timeout == Span::from_secs(1)).then(|| quoted(self.timeout))),
            ("failures", (self.failures != 3).then(|| number(self.failures.max(1)))),
            ("successes", differs(self.successes == 1).then(|| number(self.successes.max(1)))),
            ("restart", self.restarts.then(|| "true".to_owned())),
        ]))
    }
}

impl Scale {
    fn written(self, instances: u64) -> String {
        table(&pairs([
            ("profile", self.profile.map(quoted)),
            ("min", (self.min < instances).then(|| number(self.min))),
            ("max", Some(number(self.max.max(instances)))),
            ("target", self.target.map(quoted)),
            ("window", self.window.map(quoted)),
            ("up", self.up.map(Ramp::written)),
            ("down", self.down.map(Ramp::written)),
        ]))
    }
}

impl Ramp {
    fn written(self) -> String {
        format!(
            "{{ instances = {}, percent = {}, per = \"{}\" }}",
            number(self.instances),
            number(self.percent),
            self.per
        )
    }
}
