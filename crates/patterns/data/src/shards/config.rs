//! `[config]`: the settings, the profile of Redis, and what sweeps vary.

use super::Bug;
use super::map::{SLOTS, Shard};
use crate::replication::stream::Durability;
use crate::replication::{Persistence, SavePoint};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::problem;
use faultlab_scenario::{Class, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How often a primary of Redis pings its replicas. So much of a replica's age is normal.
pub(super) const REPLICA_PING_PERIOD: Span = Span::from_secs(10);

/// A product whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Redis Cluster: a node timeout of 15 s, an election after 0.5 to 1 s, and only snapshots on disk.
    Redis,
}

/// Slots that an operator moves to another shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Reshard {
    /// When the move begins, if the moves before it have ended.
    pub at: Span,
    /// The first slot.
    pub first: u16,
    /// The last slot, at most 16383.
    pub last: u16,
    /// The shard that gets them, counted from 1.
    pub to: u32,
}

faultlab_scenario::settings! {
    /// `[config]` of a scenario with shards.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config with profiles {
        /// A product whose defaults apply to the settings that are left out.
        #[serde(skip_serializing_if = "Option::is_none")]
        profile: Option<Profile> = None;
        /// How many shards share the slots. Their first primaries are n1, n2 and so on. Without controllers a failover needs at least 3.
        shards: u32 = 3;
        /// How many replicas each shard has. With 3 shards, n4 and n7 are replicas of n1.
        replicas: u32 = 1;
        /// How many controllers own the map and replicate it with Raft: m1, m2 and so on. With 0 the servers gossip and vote.
        controllers: u32 = 0;
        /// How long a server may be silent until it is suspected.
        node_timeout: Span = Span::from_millis(400);
        /// Without controllers: a replica waits one to two times this long before it asks for votes, and twice this for each better replica.
        election_delay: Span = Span::from_millis(30);
        /// Without controllers: whether all shards refuse requests while the primary of one has failed: cluster-require-full-coverage.
        full_coverage: bool = true;
        /// How many replicas must have a write before it is acknowledged, as with WAIT after each write. 0 is asynchronous replication.
        wait: u32 = 0;
        /// A primary refuses writes unless so many replicas have answered within `max_lag`: min-replicas-to-write.
        min_replicas: u32 = 0;
        /// How long a silent replica still counts for `min_replicas`.
        max_lag: Span = Span::from_millis(400);
        /// When a server's data reaches its disk: "none", "snapshots", or an append-only file that is synced "everysec" or "always".
        /// A primary that restarts before it is replaced takes its replicas back to what it has saved.
        persistence: Persistence = Persistence::Always;
        /// With "snapshots": a server saves as soon as one of these rules applies.
        save: Vec<SavePoint> = SavePoint::defaults();
        /// Without controllers: a replica asks for no votes if its primary has been silent for more than 10 s and this many node timeouts,
        /// plus one. Nor does it before it has first heard that primary after a restart. 0 sets no limit: cluster-replica-validity-factor.
        replica_validity_factor: u32 = 0;
        /// Slots that are moved, one entry after the other, as in [{ at = "2s", first = 0, last = 999, to = 2 }].
        reshard: Vec<Reshard> = Vec::new();
        /// How many keys a migration moves at a time.
        batch: u32 = 10;
        /// Whether a client also fetches the map when a request is not served in time. It always does after MOVED.
        refresh_on_timeout: bool = true;
        /// How long a client waits until it repeats a read or a refused write.
        retry: Span = Span::from_millis(80);
        /// How long a client tries before it gives up.
        give_up: Span = Span::from_millis(500);
        /// A bug to plant: `faultlab explain shards` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

impl Config {
    /// The defaults under a profile. `faultlab explain redis` gives their sources.
    pub fn of(profile: Option<Profile>) -> Self {
        match profile {
            None => Self::default(),
            Some(Profile::Redis) => Self {
                profile,
                node_timeout: Span::from_secs(15),
                max_lag: Span::from_secs(10),
                persistence: Persistence::Snapshots,
                replica_validity_factor: 10,
                election_delay: Span::from_millis(500),
                ..Self::default()
            },
        }
    }

    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let count = |name, value: u32, least, most| problem(["config", name], &value, &[], &[least], &[most]);
        let length = |name, value: Span| {
            problem(["config", name], &value, &[], &[Span::from_millis(10)], &[Span::from_secs(3_600)])
        };
        let replicas = |name, value: u32| {
            let message = format!("`{name}` is {value}, which is more than a shard has replicas");
            (value > self.replicas)
                .then(|| SettingProblem::config(name, message, "choose at most `replicas`, or add replicas"))
        };
        let found = [
            count("shards", self.shards, 1, 50),
            count("replicas", self.replicas, 0, 5),
            count("controllers", self.controllers, 0, 9),
            count("batch", self.batch, 1, 10_000),
            count("replica_validity_factor", self.replica_validity_factor, 0, 1_000),
            SavePoint::problem(&self.save, self.persistence),
            replicas("wait", self.wait),
            replicas("min_replicas", self.min_replicas),
            length("node_timeout", self.node_timeout),
            length("election_delay", self.election_delay),
            length("max_lag", self.max_lag),
            length("retry", self.retry),
            length("give_up", self.give_up),
        ];
        found.into_iter().flatten().chain(self.reshard.iter().filter_map(|step| self.reshard_problem(*step))).collect()
    }

    fn reshard_problem(&self, Reshard { first, last, to, .. }: Reshard) -> Option<SettingProblem> {
        if first > last || last >= SLOTS {
            let help = "slots go from 0 to 16383, and `first` is at most `last`";
            return Some(SettingProblem::config("reshard", format!("{first} to {last} is no range of slots"), help));
        }
        let help = format!("choose 1 to {} for `to`", self.shards);
        (!(1..=self.shards).contains(&to))
            .then(|| SettingProblem::config("reshard", format!("there is no shard {to}"), help))
    }

    /// Draws other settings for a sweep, and slots to move. A profile stays as it is.
    pub(super) fn vary(&mut self, class: Class, rng: &mut Stream) {
        if class >= Class::Swarm && self.profile.is_none() {
            (self.shards, self.replicas, self.controllers) =
                rng.one_of(&[(3, 1, 0), (3, 1, 0), (3, 1, 0), (3, 2, 0), (4, 0, 0), (2, 1, 3), (2, 2, 1)]);
            self.wait = rng.one_of(&[0, self.replicas]);
            self.min_replicas = rng.one_of(&[0, 0, 0, self.replicas]);
            self.node_timeout = Span::from_millis(rng.one_of(&[200, 400]));
            self.full_coverage = rng.below(2) == 0;
        }
        self.batch = rng.one_of(&[1, 1, 3]);
        let step = |number: u64| {
            let at = Span::from_millis(2_000 * number + rng.below(2_000));
            // The ends are few, so that ranges often touch or overlap by one slot.
            let [first, length] = [(); 2].map(|()| rng.below(4) as u16 * (SLOTS / 8) + rng.below(2) as u16);
            Reshard { at, first, last: SLOTS - 1 - length, to: 1 + rng.below(self.shards.into()) as u32 }
        };
        self.reshard = (0..4).map(step).collect();
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(super) fn gossips(&self) -> bool {
        self.controllers == 0
    }

    pub(super) fn servers(&self) -> u32 {
        self.shards * (self.replicas + 1)
    }

    pub(super) fn server_ids(&self) -> impl Iterator<Item = NodeId> + Clone + use<> {
        (0..self.servers()).map(NodeId)
    }

    pub(super) fn others(&self, own: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        self.server_ids().filter(move |server| *server != own)
    }

    /// The nodes that decide on the map: the controllers, or else all servers.
    pub(super) fn map_owners(&self) -> impl Iterator<Item = NodeId> + use<> {
        let first = if self.gossips() { 0 } else { self.servers() };
        (first..self.servers() + self.controllers).map(NodeId)
    }

    pub(super) fn shard_of(&self, server: NodeId) -> Shard {
        server.index() % self.shards as usize
    }

    pub(super) fn members(&self, shard: Shard) -> impl Iterator<Item = NodeId> + Clone + use<> {
        (shard as u32..self.servers()).step_by(self.shards as usize).map(NodeId)
    }

    /// How many primaries are a majority.
    pub(super) fn majority(&self) -> usize {
        self.shards as usize / 2 + 1
    }

    /// How long a replica may have heard nothing from its primary and still ask for votes; `None` if there is no limit.
    pub(super) fn max_replica_age(&self) -> Option<Span> {
        let factor = u64::from(self.replica_validity_factor);
        // One node timeout does not count, because it passes before any failure is known.
        (factor > 0).then(|| REPLICA_PING_PERIOD + self.node_timeout.times(factor + 1))
    }

    /// The shortest timeout of a server.
    pub(super) fn timeout(&self) -> Span {
        if self.min_replicas > 0 { self.node_timeout.min(self.max_lag) } else { self.node_timeout }
    }

    /// How often servers do their periodic work: ten times a second, as Redis does, or more often if timeouts are short.
    pub(super) fn tick(&self) -> Span {
        (self.timeout() / 4).min(Span::from_millis(100))
    }

    /// How long a server serves after a heartbeat that the controllers have answered. The last tenth covers clocks that differ.
    pub(super) fn lease(&self) -> Span {
        self.node_timeout - self.node_timeout / 10
    }

    /// How often a server renews its lease.
    pub(super) fn renew_every(&self) -> Span {
        self.node_timeout / 3
    }

    /// The longest election timeout of the controllers. An election should end before the leases do.
    pub(super) fn controller_timeout(&self) -> Span {
        (self.node_timeout / 2).min(Span::from_secs(2))
    }

    pub(super) fn durability(&self) -> Durability {
        let wait = self.wait.saturating_sub(self.has(Bug::AckBeforeWait).into());
        Durability { wait, min_replicas: self.min_replicas, max_lag: self.max_lag }
    }
}
