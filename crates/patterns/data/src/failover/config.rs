//! `[config]`: the settings, the profiles of real products, and what sweeps vary.

use super::Bug;
use crate::replication::stream::Durability;
use crate::replication::{Persistence, SavePoint};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::problem;
use faultlab_scenario::{Class, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A product whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Redis with Sentinel: asynchronous replicas, no fencing, only snapshots on disk, a failover after 30 s.
    Sentinel,
    /// MySQL with Orchestrator: asynchronous replicas, no fencing, a failover after 5 s.
    Orchestrator,
}

/// Which servers answer reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Only the primary.
    Primary,
    /// The replicas in turn, however far they lag.
    Replica,
    /// The replicas in turn, if they have reached the latest position in the log that the client has seen. Otherwise the primary.
    CaughtUpReplica,
}

faultlab_scenario::settings! {
    /// `[config]` of a failover scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config with profiles {
        /// A product whose defaults apply to the settings that are left out.
        #[serde(skip_serializing_if = "Option::is_none")]
        profile: Option<Profile> = None;
        /// How many servers hold the data: n1, n2 and so on. n1 is the first primary.
        servers: u32 = 3;
        /// How many monitors watch them: s1, s2 and so on.
        monitors: u32 = 3;
        /// How many monitors must agree to a failover. Default: a majority. With fewer, both sides of a partition can have one.
        #[serde(skip_serializing_if = "Option::is_none")]
        quorum: Option<u32> = None;
        /// How many servers, counted from n1, may become the primary, such as those of one region. Default: all.
        #[serde(skip_serializing_if = "Option::is_none")]
        promotable: Option<u32> = None;
        /// How long the primary must be silent until a monitor suspects it.
        down_after: Span = Span::from_millis(300);
        /// How many replicas must have a write before it is acknowledged. 0 is asynchronous replication.
        wait: u32 = 1;
        /// Whether a failover first makes all but `wait` servers reject the old primary. Then no acknowledged write is lost.
        fencing: bool = true;
        /// The primary refuses writes unless so many replicas have answered within `max_lag`: min-replicas-to-write in Redis.
        min_replicas: u32 = 0;
        /// How long a silent replica still counts for `min_replicas`.
        max_lag: Span = Span::from_millis(300);
        /// When a server's data reaches its disk: "none", "snapshots", or an append-only file that is synced "everysec" or "always".
        /// A primary that restarts before it is replaced takes its replicas back to what it has saved.
        persistence: Persistence = Persistence::Always;
        /// With "snapshots": a server saves as soon as one of these rules applies.
        save: Vec<SavePoint> = SavePoint::defaults();
        /// Which servers answer reads. With replicas, `clients-read-their-writes` is checked.
        reads: Reads = Reads::Primary;
        /// How long a client waits until it asks the monitors for the primary, and repeats a read or a refused write.
        retry: Span = Span::from_millis(80);
        /// How long a client tries before it gives up.
        give_up: Span = Span::from_millis(500);
        /// A bug to plant: `faultlab explain failover` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

impl Config {
    /// The defaults under a profile. `faultlab explain sentinel` and `faultlab explain orchestrator` give their sources.
    pub fn of(profile: Option<Profile>) -> Self {
        let secs = Span::from_secs;
        let asynchronous = Self { profile, wait: 0, fencing: false, max_lag: secs(10), ..Self::default() };
        match profile {
            None => Self::default(),
            Some(Profile::Sentinel) => {
                Self { down_after: secs(30), persistence: Persistence::Snapshots, ..asynchronous }
            }
            Some(Profile::Orchestrator) => Self { down_after: secs(5), ..asynchronous },
        }
    }

    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let count = |name, value: u32, least, most| problem(["config", name], &value, &[], &[least], &[most]);
        let length = |name, value: Span| {
            problem(["config", name], &value, &[], &[Span::from_millis(10)], &[Span::from_secs(3_600)])
        };
        let replicas = |name, value: u32| {
            let message = format!("`{name}` is {value}, which is more than the primary has replicas");
            (value >= self.servers.max(1)).then(|| SettingProblem::config(name, message, "choose less than `servers`"))
        };
        let never = (self.fencing && self.wait == 0).then(|| {
            let message = "with `wait = 0`, fencing needs an answer from the failed primary, so no failover could end";
            SettingProblem::config(
                "wait",
                message,
                "set `fencing = false` for asynchronous replication, or wait for a replica",
            )
        });
        let found = [
            count("servers", self.servers, 2, 99),
            count("monitors", self.monitors, 1, 99),
            self.quorum.and_then(|quorum| count("quorum", quorum, 1, self.monitors)),
            self.promotable.and_then(|promotable| count("promotable", promotable, 1, self.servers)),
            replicas("wait", self.wait),
            replicas("min_replicas", self.min_replicas),
            length("down_after", self.down_after),
            length("max_lag", self.max_lag),
            length("retry", self.retry),
            length("give_up", self.give_up),
            SavePoint::problem(&self.save, self.persistence),
            never,
        ];
        found.into_iter().flatten().collect()
    }

    /// Draws other settings for a sweep. A profile stays as it is.
    pub(super) fn vary(&mut self, class: Class, rng: &mut Stream) {
        if class < Class::Swarm || self.profile.is_some() {
            return;
        }
        (self.servers, self.wait, self.fencing) = rng.one_of(&[
            (2, 1, true),
            (3, 1, true),
            (3, 1, true),
            (5, 2, true),
            (3, 1, false),
            (3, 0, false),
            (2, 0, false),
        ]);
        self.monitors = rng.one_of(&[1, 3, 3]);
        self.promotable = rng.one_of(&[None, None, None, Some(2)]);
        self.min_replicas = rng.one_of(&[0, 0, 1, self.servers - 1]);
        self.down_after = Span::from_millis(rng.one_of(&[120, 200, 300]));
        self.max_lag = self.down_after;
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(super) fn server_ids(&self) -> impl Iterator<Item = NodeId> + Clone + use<> {
        (0..self.servers).map(NodeId)
    }

    pub(super) fn monitor_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.servers..self.servers + self.monitors).map(NodeId)
    }

    pub(super) fn votes_needed(&self) -> u32 {
        self.quorum.unwrap_or(self.monitors / 2 + 1)
    }

    pub(super) fn may_promote(&self, server: NodeId) -> bool {
        self.promotable.is_none_or(|promotable| server.0 < promotable)
    }

    /// The shortest timeout of a server or a monitor.
    pub(super) fn timeout(&self) -> Span {
        if self.min_replicas > 0 { self.down_after.min(self.max_lag) } else { self.down_after }
    }

    /// How often monitors probe and the primary sends heartbeats.
    pub(super) fn tick(&self) -> Span {
        (self.timeout() / 3).min(Span::from_secs(1))
    }

    pub(super) fn durability(&self) -> Durability {
        Durability { wait: self.wait, min_replicas: self.min_replicas, max_lag: self.max_lag }
    }
}
