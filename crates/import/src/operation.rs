//! How a service is operated, as far as the files say it. Unlike the settings of a scenario, it tells a stated default from
//! silence, so that several files can complete each other.

use super::numbers::clamped;
use super::policy::Limit;
use faultlab_architecture::brief::Brief;
use faultlab_architecture::{Cores, Platform, Service};
use faultlab_core::engine::{Span, SpanRange};

pub(super) use faultlab_architecture::ServiceProfile;
pub(super) use faultlab_architecture::operations::{Probe, Ramp, Scale, Shutdown};
pub(super) use faultlab_architecture::rollout::*;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Operation {
    /// The product that answers requests.
    pub(super) profile: Option<ServiceProfile>,
    pub(super) workers: Option<u64>,
    pub(super) queue: Option<u64>,
    pub(super) limit: Option<Brief<Limit>>,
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

/// Why a check of the port alone is reported.
pub(super) const CONNECTS_ONLY: &str =
    "it only connects, so it misses a server that hangs; the simulated check finds that";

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
        self.workers.is_some() || self.profile == Some(ServiceProfile::Tomcat)
    }

    /// Whether the files say nothing about it but its product and its machine.
    pub(super) fn is_plain(&self) -> bool {
        *self == Self { profile: self.profile, machine: self.machine.clone(), ..Self::default() }
    }

    /// The settings of a service with this number of instances.
    pub(super) fn settings(&self, instances: u32) -> Service {
        // A pod is killed at the end of its grace period, even in its hook.
        let shutdown = self.pod.map(|pod| Shutdown { pre_stop: pod.pre_stop.min(pod.grace), ..pod });
        let probe = self.probe.map(|probe| Probe {
            // A probe ends before the next one begins, so those of a silent instance are as far apart as the timeout.
            every: probe.every.max(probe.timeout).max(Span::from_millis(1)),
            failures: probe.failures.max(1),
            successes: probe.successes.max(1),
            ..probe
        });
        let scale = self.scale.map(|scale| Scale {
            min: scale.min.filter(|min| *min < instances),
            max: scale.max.max(instances),
            ..scale
        });
        let cores = self.millicores.map(clamped).map(Cores::from_thousandths);
        let base = Service::of(self.profile);
        Service {
            instances,
            workers: self.workers.map_or(base.workers, |workers| clamped(workers).max(1)),
            queue: self.queue.map_or(base.queue, clamped),
            limit: self.limit,
            weights: self.weights.iter().take(instances as usize).copied().map(clamped).collect(),
            platform: self.pod.and(Some(Platform::Kubernetes)),
            known_after: self.pod.map_or(base.known_after, |_| Span::from_secs(1)),
            shutdown: shutdown.filter(|it| *it != Shutdown::default()).map(Brief),
            cores: cores.filter(|_| self.has_no_limit),
            cpu_limit: cores.filter(|_| !self.has_no_limit),
            rollout: self.rollout.map(Brief),
            startup: self.startup.map_or(base.startup, SpanRange::exactly),
            probe: probe.map(Brief),
            scale: scale.map(Brief),
            ..base
        }
    }
}
