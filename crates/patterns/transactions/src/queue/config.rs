//! The settings of scenario files, and the bugs that they can plant.

use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::{MAX_CLIENTS, Pace};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Which messages may be in flight together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    /// Any messages: a free worker gets the oldest visible one.
    None,
    /// One for each key: a message waits until all earlier ones with its key have left the queue.
    PerKey,
}

faultlab_scenario::settings! {
    /// `[config]` of a queue scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// How many workers compete for the messages. Each processes one at a time.
        workers: u32 = 3, from 1, to 100, sweep [1, 2, 3, 5];
        /// How long a worker needs for a message, whether it succeeds or fails.
        work: SpanRange = SpanRange::new(Span::from_millis(10), Span::from_millis(50));
        /// Which messages may be in flight together: one for each key ("per-key"), or any ("none").
        order: Order = Order::PerKey;
        /// How long a delivered message stays hidden. Without an answer by then, it is delivered again.
        visibility_timeout: Span = Span::from_millis(500), from Span::from_millis(1),
            sweep [40, 200, 500].map(Span::from_millis);
        /// How often a worker starts the visibility timeout of its message anew, as with `ChangeMessageVisibility` of SQS. "0s" is never.
        extend_every: Span = Span::ZERO, sweep [0, 0, 15].map(Span::from_millis);
        /// How long a message stays hidden after a worker has reported a failure.
        retry_delay: Span = Span::from_millis(100), sweep [0, 20, 100].map(Span::from_millis);
        /// Whether a message moves to a dead-letter queue after `max_deliveries`. Otherwise it is retried for ever.
        dead_letter_queue: bool = true;
        /// How often a message is delivered at most, if there is a dead-letter queue.
        max_deliveries: u32 = 3, from 1, to 1_000, sweep [1, 2, 3, 5];
        /// How long a producer or an idle worker waits for the broker before it asks again.
        request_timeout: Span = Span::from_millis(200), from Span::from_millis(1),
            sweep [50, 200].map(Span::from_millis);
        /// A bug to plant: `faultlab explain queue` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a queue scenario.
    pub struct Load in "workload" {
        /// How many producers there are.
        clients: u32 = 2, from 1, to MAX_CLIENTS, sweep [1, 2, 3];
        /// When they send messages: { think = "50ms..150ms" } after each answer, or at a fixed { rate = "20/s" }.
        pace: Pace = Pace::closed(Span::from_millis(50)..=Span::from_millis(150));
        /// How many keys there are. Each message has one, drawn at random.
        keys: u32 = 10, from 1, sweep [1, 3, 10];
        /// The share of messages on which every delivery fails.
        poison: Share = Share::from_ppm(10_000);
        /// The share of the other messages on which only the first delivery fails.
        flaky: Share = Share::from_ppm(100_000);
    }
}

faultlab_scenario::planted_bugs! {
    "queue";
    AckBeforeWork = "ack-before-work", caught by "no-message-is-lost" in "ack_before_work":
        "A worker acknowledges a message when it arrives. The broker deletes it, so a failure or a crash of the worker loses it.";
        "RabbitMQ's automatic acknowledgement, which its guide to acknowledgements calls unsafe.";
    RetryFreesKey = "retry-frees-key", caught by "each-key-keeps-its-order" in "retry_frees_key":
        "A message that waits for its retry does not hold back later messages with its key, so they overtake it. Needs a failed delivery and a `retry_delay`.";
        "Retry topics beside a Kafka topic do this by design: the partition goes on while the failed record waits elsewhere.";
    DropsDeadLetters = "drops-dead-letters", caught by "no-message-is-lost" in "drops_dead_letters":
        "The broker deletes a message after its last delivery, and keeps no copy. Needs a message that fails every time.";
        "A quorum queue of RabbitMQ drops a message at its delivery limit unless a dead-letter exchange is configured.";
}
