//! `[config]`: the settings of the pattern, and what they promise.

use super::{Bug, Profile};
use crate::keyspace::Guarantee;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::SettingProblem;
use faultlab_scenario::kit::problem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const MOST_JOINS: usize = 100;

/// What becomes of two writes of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Conflicts {
    /// The last writer wins, by its timestamp.
    Timestamps,
    /// Vector clocks order the writes, and a read returns all concurrent ones.
    Siblings,
    /// Vector clocks order the writes, and timestamps choose among concurrent ones.
    NewestSibling,
}

/// Whose clock gives a write its timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Timestamps {
    /// The client's. A repeated request keeps its timestamp.
    Client,
    /// The coordinator's. A repeated request gets a new one, and can overwrite a later write.
    Coordinator,
}

/// What a read does about replicas that are out of date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReadRepair {
    /// Nothing.
    Off,
    /// It answers first, and then repairs all of them.
    Background,
    /// It repairs those in its quorum, and then answers.
    Blocking,
}

/// A server that joins the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Join {
    /// How long after its start it begins, if the server before it has joined.
    pub at: Span,
    /// Whether it copies its keys before it answers reads: auto_bootstrap in Cassandra.
    #[serde(default = "yes")]
    pub bootstrap: bool,
}

fn yes() -> bool {
    true
}

faultlab_scenario::settings! {
    /// Settings of the servers and their clients.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config with profiles {
        /// The system whose defaults apply to settings that are left out: "dynamo", "cassandra" or "riak".
        #[serde(skip_serializing_if = "Option::is_none")]
        profile: Option<Profile> = None;
        /// How many servers there are at first. Clients use only these as coordinators.
        nodes: u32 = 5;
        /// More servers that join one after the other, as in [{ at = "2s" }]. With 5 nodes the first of them is n6.
        join: Vec<Join> = Vec::new();
        /// How many replicas each key has.
        n: u32 = 3;
        /// How many replicas must answer a read.
        r: u32 = 2;
        /// How many replicas must store a write.
        w: u32 = 2;
        /// Whether the next server on the ring stands in for a replica that does not answer, and counts towards the quorum.
        sloppy: bool = false;
        /// What becomes of two writes of a key: "timestamps" (the last writer wins), "siblings" or "newest-sibling".
        conflicts: Conflicts = Conflicts::Timestamps;
        /// Whose clock gives a write its timestamp: "client" or "coordinator".
        timestamps: Timestamps = Timestamps::Client;
        /// What a read does about replicas that are out of date: "off", "background" or "blocking".
        read_repair: ReadRepair = ReadRepair::Blocking;
        /// A coordinator keeps hints for a replica until that has been silent for this long. With "0s" it keeps none. A fallback node of a
        /// sloppy quorum always keeps them.
        hint_window: Span = Span::from_secs(3 * 3_600);
        /// How often a server delivers hints, probes silent servers, purges tombstones and repeats a step of its join.
        handoff_every: Span = Span::from_millis(250);
        /// How often a server compares its Merkle trees with all other replicas. With "0s" it never does.
        anti_entropy: Span = Span::from_secs(1);
        /// How many trees a server compares each time, each with one other replica and all in turn. Default: all at once.
        #[serde(skip_serializing_if = "Option::is_none")]
        exchanges: Option<u32> = None;
        /// How long a tombstone stays after a read has found it at all replicas. A read follows each deletion. Default: for ever.
        #[serde(skip_serializing_if = "Option::is_none")]
        reap_after: Option<Span> = None;
        /// The age at which a tombstone is purged, and a hint is dropped unless quorums are sloppy. Default: never.
        #[serde(skip_serializing_if = "Option::is_none")]
        tombstone_grace: Option<Span> = None;
        /// How often a server syncs its disk. With "0s" it syncs each write before it confirms it.
        sync_every: Span = Span::ZERO;
        /// How long a coordinator waits for a replica.
        timeout: Span = Span::from_millis(200);
        /// A server that has not answered for this long is considered down. Requests that need it are then refused.
        suspect_after: Span = Span::from_millis(600);
        /// Whether a client stays with its coordinator when that fails. Client c1 begins with n1, c2 with n2, and so on in turn.
        sticky: bool = false;
        /// How long a client waits before it repeats a request.
        retry: Span = Span::from_millis(300);
        /// How long a client tries before it gives up.
        give_up: Span = Span::from_secs(1);
        /// A bug to plant: `faultlab explain quorum` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

impl Config {
    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let within = |name, value: u32, limit: &str, most: u32| {
            let message = || format!("`{name}` is {value}, which is more than `{limit}`, {most}");
            let above = (value > most)
                .then(|| SettingProblem::config(name, message(), format!("lower `{name}`, or raise `{limit}`")));
            above.or_else(|| problem(["config", name], &value, &[], &[1], &[]))
        };
        let length = |name, value: Span| problem(["config", name], &value, &[], &[Span::from_millis(1)], &[]);
        let period = |name, value: Span| length(name, value).filter(|_| !value.is_zero());
        let no_spare = (self.sloppy && self.n == self.all_nodes() && self.profile.is_none()).then(|| {
            let message = "every server is a replica of every key, so no server can stand in for another";
            SettingProblem::config("sloppy", message, "raise `nodes` above `n`, or set sloppy = false")
        });
        let too_many = (self.join.len() > MOST_JOINS).then(|| {
            let message = format!("{} servers join, which is more than {MOST_JOINS}", self.join.len());
            SettingProblem::config("join", message, "raise `nodes`, and let fewer servers join")
        });
        let found = [
            too_many,
            self.exchanges.and_then(|count| problem(["config", "exchanges"], &count, &[], &[1], &[])),
            self.reap_after.and_then(|delay| length("reap_after", delay)),
            problem(["config", "nodes"], &self.nodes, &[], &[1], &[100]),
            within("n", self.n, "nodes", self.nodes),
            within("r", self.r, "n", self.n),
            within("w", self.w, "n", self.n),
            no_spare,
            length("handoff_every", self.handoff_every),
            period("anti_entropy", self.anti_entropy),
            period("sync_every", self.sync_every),
            length("timeout", self.timeout),
            length("suspect_after", self.suspect_after),
            length("retry", self.retry),
            length("give_up", self.give_up),
        ];
        found.into_iter().flatten().collect()
    }

    /// Whether these settings give a guarantee, provided that the clocks of the clients agree.
    pub(super) fn promises(&self, guarantee: Guarantee) -> bool {
        let ordered = self.conflicts == Conflicts::Siblings || self.timestamps == Timestamps::Client;
        let durable = ordered && self.keeps_all();
        let fresh = durable && !self.sloppy && self.r + self.w > self.n;
        // A read repairs a quorum of the old replicas, which need not overlap a quorum of the new ones.
        let monotonic = self.read_repair == ReadRepair::Blocking && 2 * self.r > self.n && self.join.is_empty();
        match guarantee {
            Guarantee::NoWriteIsLost => durable,
            Guarantee::NoReadIsStale => fresh,
            Guarantee::Linearizable => fresh && monotonic && !self.has_vector_clocks(),
        }
    }

    /// Whether the replicas keep what they have confirmed, until a newer version replaces it.
    pub(super) fn keeps_all(&self) -> bool {
        // A hint can reach the old replica after the new one has copied its keys.
        let hands_over = self.join.iter().all(|join| join.bootstrap && !self.sloppy);
        self.sync_every.is_zero() && !self.drops_tombstones() && hands_over
    }

    /// The hints of a sloppy quorum may be the only copies of a write, so they never expire.
    pub(super) fn hint_ttl(&self) -> Option<Span> {
        self.tombstone_grace.filter(|_| !self.sloppy)
    }

    pub(super) fn drops_tombstones(&self) -> bool {
        self.tombstone_grace.is_some() || self.reap_after.is_some()
    }

    /// How many servers there are when all have joined.
    pub(super) fn all_nodes(&self) -> u32 {
        self.nodes.saturating_add(self.join.len() as u32)
    }

    /// How often a round may time out: once for the replicas, and once for each fallback node.
    pub(super) fn attempts(&self) -> u64 {
        1 + if self.sloppy { u64::from(self.all_nodes() - self.n) } else { 0 }
    }

    pub(super) fn has_vector_clocks(&self) -> bool {
        self.conflicts != Conflicts::Timestamps
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(super) fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.all_nodes()).map(NodeId)
    }
}
