//! `[config]`: the topic, and the settings of brokers, producers and consumers.

use super::bugs::Bug;
use super::profile::Profile;
use crate::log::protocol::Partition;
use faultlab_core::engine::{NodeId, Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

faultlab_scenario::settings! {
    /// Settings of a replicated log. The defaults are safe and have short timeouts, unless `profile` names a product whose defaults apply.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config with profiles {
        /// The product whose defaults apply to settings that are left out: "kafka".
        #[serde(skip_serializing_if = "Option::is_none")]
        profile: Option<Profile> = None;
        /// How many brokers there are.
        brokers: u32 = 3;
        /// How many partitions the topic has. At first b1 leads partition 0, b2 leads partition 1, and so on.
        partitions: u32 = 2;
        /// How many brokers store each partition. Default: 3, or all brokers if there are fewer.
        #[serde(skip_serializing_if = "Option::is_none")]
        replication_factor: Option<u32> = None;
        /// How many replicas must be in sync for a record to be committed. A value above the replication factor means all of them.
        min_insync_replicas: u32 = 2;
        /// Whether a replica that is not in sync may lead when no other can.
        unclean_election: bool = false;
        /// Whether replicas stay eligible as leaders if they leave too few in-sync replicas behind (KIP-966).
        eligible_leaders: bool = true;
        /// How often a broker flushes its page cache. A crash loses the rest. With "0s" it syncs each record before it confirms it.
        flush_every: Span = Span::ZERO;
        /// How often a broker sends a heartbeat to the controller.
        heartbeat: Span = Span::from_millis(150);
        /// How long the controller waits for a heartbeat before it takes a broker for dead.
        session_timeout: Span = Span::from_millis(400);
        /// How long a follower may fail to catch up and still be in sync: `replica.lag.time.max.ms`.
        replica_lag: Span = Span::from_millis(400);
        /// How long followers and consumers wait for records before they ask again.
        fetch_wait: Span = Span::from_millis(150);
        /// How many batches they get at most in one answer.
        fetch_size: u32 = 100;
        /// What a producer waits for: nothing ("0"), the leader ("1"), or "all" in-sync replicas.
        acks: Acks = Acks::All;
        /// Whether leaders check sequence numbers, so that retries neither duplicate nor reorder records. Default: true with acks = "all".
        #[serde(skip_serializing_if = "Option::is_none")]
        idempotence: Option<bool> = None;
        /// How many records a batch has at most.
        batch_size: u32 = 160;
        /// How long a producer waits for more records before it sends a batch that is not full.
        linger: Span = Span::ZERO;
        /// How many batches a producer sends to a partition without waiting for an acknowledgement.
        max_in_flight: u32 = Self::REMEMBERED_BATCHES;
        /// How many operations may wait in a producer. Further ones fail at once.
        buffer: u32 = 10_000;
        /// How long producers and the coordinator wait for an answer before they repeat a request.
        request_timeout: Span = Span::from_millis(200);
        /// How long they wait after an error.
        retry_backoff: Span = Span::from_millis(50);
        /// How long a producer tries before it gives an operation up. For a transaction it counts from the end of the one before.
        delivery_timeout: Span = Span::from_millis(2_000);
        /// Whether each operation is a transaction.
        transactions: bool = false;
        /// With 2 each transaction has an epoch of its own, as since Kafka 4 (KIP-890). With 1 the coordinator cannot tell which
        /// transaction a request to commit or abort means, so a late request ends the next one.
        transaction_version: u32 = 2;
        /// How many transactional ids the producers share. Producers with the same id fence each other. Default: each has its own.
        #[serde(skip_serializing_if = "Option::is_none")]
        transactional_ids: Option<u32> = None;
        /// How long a transaction may be open before the coordinator aborts it.
        transaction_timeout: Span = Span::from_millis(1_000);
        /// How many consumers read the topic as a group.
        consumers: u32 = 2;
        /// What they see of transactions: "read-committed" or "read-uncommitted".
        isolation: Isolation = Isolation::ReadCommitted;
        /// Which partitions they give up in a rebalance: all ("eager"), or those that move ("cooperative").
        rebalance: Rebalance = Rebalance::Cooperative;
        /// How long a consumer needs to give partitions up.
        revoke_time: SpanRange = SpanRange::new(Span::from_millis(5), Span::from_millis(50));
        /// How often a consumer sends a heartbeat, which also commits its offsets.
        group_heartbeat: Span = Span::from_millis(150);
        /// How long the coordinator waits for a heartbeat before it expels a consumer.
        group_session_timeout: Span = Span::from_millis(400);
        /// How long a rebalance waits for consumers to join: `max.poll.interval.ms`.
        rebalance_timeout: Span = Span::from_millis(600);
        /// A bug to plant: `faultlab explain log` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

/// What a producer waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, JsonSchema)]
pub enum Acks {
    /// Nothing.
    #[serde(rename = "0")]
    None,
    /// The leader has appended the records.
    #[serde(rename = "1")]
    Leader,
    /// All in-sync replicas have them.
    #[serde(rename = "all")]
    All,
}

/// Kafka's users write the numbers without quotes, and -1 for all.
impl<'de> Deserialize<'de> for Acks {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        match toml::Value::deserialize(from)?.to_string().trim_matches('"') {
            "0" => Ok(Self::None),
            "1" => Ok(Self::Leader),
            "all" | "-1" => Ok(Self::All),
            other => Err(serde::de::Error::unknown_variant(other, &["0", "1", "all"])),
        }
    }
}

/// What consumers see of transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Isolation {
    /// Only committed ones. An open transaction holds back all records after it.
    ReadCommitted,
    /// Open and aborted ones too.
    ReadUncommitted,
}

/// How a consumer group moves partitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Rebalance {
    /// All consumers give up all partitions, and get new ranges.
    Eager,
    /// Consumers go on reading. They give up the partitions that move, and a second round assigns those.
    Cooperative,
}

/// The nodes are the brokers, the controller, the coordinator if it has work, the consumers and the producers, in this order.
impl Config {
    /// How many batches of each producer a leader remembers.
    pub(crate) const REMEMBERED_BATCHES: u32 = 5;

    pub(crate) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(crate) fn syncs(&self) -> bool {
        self.flush_every.is_zero()
    }

    pub(crate) fn is_idempotent(&self) -> bool {
        self.idempotence.unwrap_or(self.acks == Acks::All)
    }

    pub(crate) fn copies(&self) -> u32 {
        self.replication_factor.unwrap_or(self.brokers.min(3))
    }

    pub(crate) fn min_isr(&self) -> u32 {
        self.min_insync_replicas.min(self.copies())
    }

    pub(crate) fn partition_of(&self, key: u32) -> Partition {
        key % self.partitions
    }

    /// The brokers that store a partition, in the order in which they are preferred as its leader.
    pub(crate) fn replicas(&self, partition: Partition) -> impl Iterator<Item = u32> {
        (partition..partition + self.copies()).map(|place| place % self.brokers)
    }

    /// The partitions that a broker stores.
    pub(crate) fn hosted(&self, broker: NodeId) -> impl Iterator<Item = Partition> {
        (0..self.partitions).filter(move |partition| self.replicas(*partition).any(|replica| replica == broker.0))
    }

    pub(crate) fn controller(&self) -> NodeId {
        NodeId(self.brokers)
    }

    pub(crate) fn has_coordinator(&self) -> bool {
        self.transactions || self.consumers > 0
    }

    pub(crate) fn coordinator(&self) -> NodeId {
        NodeId(self.brokers + 1)
    }

    pub(crate) fn consumer(&self, place: u32) -> NodeId {
        NodeId(self.brokers + 1 + u32::from(self.has_coordinator()) + place)
    }

    pub(crate) fn producer(&self, place: u32) -> NodeId {
        self.consumer(self.consumers + place)
    }

    /// The id in a producer's batches, from 1. It is also its transactional id.
    pub(crate) fn producer_id(&self, producer: NodeId) -> u32 {
        (producer.0 - self.producer(0).0) % self.transactional_ids.unwrap_or(u32::MAX) + 1
    }
}
