//! `[config]`: the settings of the pattern, and the values that sweeps try.

use super::Bug;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::problem;
use faultlab_scenario::{Class, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The data type that clients use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Data {
    /// A number: `increment 3`, `decrement 1`, `count`.
    Counter,
    /// A set of keys: `add k1`, `remove k1`, `contains k1`.
    Set,
    /// Keys with values: `put k1=7`, `delete k1`, `get k1`.
    Map,
    /// A sequence of letters: `insert a at 0`, `erase 0`, `text`.
    Text,
}

/// What replicas send to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Replication {
    /// Their whole state.
    State,
    /// The parts of the state that have changed.
    Deltas,
    /// Single updates.
    Operations,
}

/// A system whose defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Akka Distributed Data, with local writes.
    Akka,
}

faultlab_scenario::settings! {
    /// Settings of the replicas and their clients.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config with profiles {
        /// The system whose defaults apply to settings that are left out: "akka".
        #[serde(skip_serializing_if = "Option::is_none")]
        profile: Option<Profile> = None;
        /// How many replicas there are. Client c1 uses n1, c2 uses n2, and so on in turn.
        nodes: u32 = 3;
        /// The data type: "counter", "set", "map" or "text". The writes of the workload increment, add, put or insert. Its deletions
        /// decrement, remove, delete or erase.
        data: Data = Data::Map;
        /// What replicas send: "state", "deltas" or "operations".
        replication: Replication = Replication::Deltas;
        /// Whether a replica sends each update to its peers at once. If not, only anti-entropy spreads it.
        push: bool = true;
        /// How often a replica asks all peers for the updates that it lacks.
        anti_entropy: Span = Span::from_millis(500);
        /// How many deltas or operations a replica keeps for its peers, and how many it holds back because they arrived early. A peer
        /// that is further behind gets the whole state.
        buffer: u32 = 100;
        /// Whether replicas keep their data on disk. If not, a replica restarts empty and with a new identity.
        durable: bool = true;
        /// How many replicas must have an update before it is acknowledged.
        copies: u32 = 1;
        /// How long a client waits before it repeats a request.
        retry: Span = Span::from_millis(200);
        /// How long a client tries before it gives up.
        give_up: Span = Span::from_secs(1);
        /// A bug to plant: `faultlab explain crdt` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

impl Config {
    /// The defaults under a profile. `faultlab explain akka` gives their sources.
    pub fn of(profile: Option<Profile>) -> Self {
        let defaults = Self { profile, ..Self::default() };
        match profile {
            None => defaults,
            Some(Profile::Akka) => Self { anti_entropy: Span::from_secs(2), durable: false, ..defaults },
        }
    }

    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let count = |name, value: u32, most| problem(["config", name], &value, &[], &[1], &[most]);
        let length = |name, value: Span| problem(["config", name], &value, &[], &[Span::from_millis(1)], &[]);
        let too_many = (self.copies > self.nodes).then(|| {
            let message = format!("`copies` is {}, but there are only {} replicas", self.copies, self.nodes);
            SettingProblem::config("copies", message, "lower `copies`, or raise `nodes`")
        });
        let found = [
            count("nodes", self.nodes, 50),
            count("buffer", self.buffer, 10_000),
            too_many.or_else(|| count("copies", self.copies, self.nodes)),
            length("anti_entropy", self.anti_entropy),
            length("retry", self.retry),
            length("give_up", self.give_up),
        ];
        found.into_iter().flatten().collect()
    }

    /// Draws other settings. A profile stands for a product, so its settings stay.
    pub(super) fn vary(&mut self, class: Class, rng: &mut Stream) {
        if self.profile.is_some() || class < Class::Swarm {
            return;
        }
        self.nodes = rng.one_of(&[2, 3, 3, 4]);
        self.data = rng.one_of(&[Data::Counter, Data::Set, Data::Map, Data::Text]);
        self.replication = rng.one_of(&[Replication::State, Replication::Deltas, Replication::Operations]);
        self.push = rng.below(4) > 0;
        self.anti_entropy = Span::from_millis(rng.one_of(&[200, 500]));
        self.buffer = rng.one_of(&[2, 10, 100]);
        self.durable = rng.below(4) > 0;
        self.copies = rng.one_of(&[1, 1, 2, self.nodes]);
        self.give_up = Span::from_millis(rng.one_of(&[300, 1_000]));
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(super) fn replicas(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes).map(NodeId)
    }

    /// The replica that a client uses. Clients are numbered after the replicas.
    pub(super) fn replica_of(&self, client: NodeId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }
}
