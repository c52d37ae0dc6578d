//! `[config.queues]`: calls that return before their work is done.

use super::brief::Brief;
use super::calls::{Backoff, Balancing, Call, Stage};
use super::{Config, Memory, Service};
use faultlab_core::engine::{Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A queue of messages. A call of it succeeds as soon as the message is stored.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct MessageQueue {
    /// The service or endpoint that gets each message as a request: "billing" or "billing/charge".
    #[serde(skip_serializing_if = "String::is_empty")]
    pub consumer: String,
    /// How many messages it holds. It refuses more as overloaded.
    pub capacity: u32,
    /// How many messages each instance of the consumer has at a time: as many as it has workers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefetch: Option<u32>,
    /// How long the consumer has for a message. After that the delivery has failed, although the work may go on.
    pub timeout: Span,
    /// After how long a message is delivered again if its delivery has failed.
    pub redeliver_after: Span,
    /// After how many failed deliveries a message is given up as a dead letter: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deliveries: Option<u32>,
    /// How much memory it has, as in { limit = "1Gi", per_request = "100Ki" }: any amount. If it needs more, it is killed and loses its
    /// messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub memory: Option<Brief<Memory>>,
    /// Whether it survives the loss of any zone or machine, as a managed queue or a cluster of brokers does. Otherwise it is one broker
    /// in the first zone.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub replicated: bool,
}

impl Default for MessageQueue {
    fn default() -> Self {
        Self {
            consumer: String::new(),
            capacity: 1_000_000,
            prefetch: None,
            timeout: Span::from_secs(30),
            redeliver_after: Span::from_secs(1),
            deliveries: None,
            memory: None,
            replicated: false,
        }
    }
}

impl MessageQueue {
    /// The service whose instances consume it.
    pub fn consuming_service(&self) -> &str {
        super::service_in(&self.consumer)
    }

    /// The broker: a service of one instance, whose only call is the delivery of a message.
    fn broker(&self) -> Service {
        let second = Span::from_secs(1);
        let delivery = Call {
            timeout: Some(self.timeout),
            balancer: Some(Balancing::Least),
            // In reality consumers connect to the broker, so one that is down gets no messages.
            reconnect: Some(Brief(Backoff { first: second, most: second, ..Backoff::default() })),
            ..Call::to(&*self.consumer)
        };
        Service {
            workers: 1_000,
            queue: 100_000,
            time: SpanRange::exactly(Span::from_micros(100)).into(),
            startup: SpanRange::exactly(second),
            memory: self.memory,
            calls: vec![Stage(vec![Brief(delivery)])],
            ..Service::default()
        }
    }
}

impl Config {
    /// Adds a broker for each queue to the services.
    pub fn add_brokers(&mut self) {
        self.services.extend(self.queues.iter().map(|(name, queue)| (name.clone(), queue.broker())));
    }
}
