//! Links: `[network]` and `[[network.link]]`.

use super::latency::Latency;
use super::order::OrderTable;
use super::select::Selector;
use faultlab_core::engine::{ByteRate, Bytes, Share, Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How messages travel, on all links that no `[[network.link]]` names.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NetworkTable {
    /// How long a message travels: "5ms", "1ms..8ms", { mean = "3ms" } for an exponential distribution, or
    /// { median = "2ms", p99 = "40ms" } for a long tail.
    pub latency: Latency,
    /// The ratio of messages that are lost.
    pub loss: Share,
    /// The ratio of messages that arrive twice.
    pub duplicate: Share,
    /// The ratio of messages that are delayed, so that later ones overtake them.
    pub reorder: Share,
    /// How long such a message is delayed.
    pub reorder_delay: SpanRange,
    /// Whether messages of a link arrive in the order in which they were sent.
    pub fifo: bool,
    /// Which messages are delayed to produce orders that latency alone seldom produces. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order: Option<OrderTable>,
    /// The bandwidth of each link, from "1B/s" to "1TB/s". Sending a message takes its size divided by the bandwidth,
    /// and the next message of the link waits. Default: unlimited.
    pub bandwidth: Option<ByteRate>,
    /// With `bandwidth`: how many bytes may wait on a link, from "1B" to "1TB". Messages that do not fit are dropped
    /// and counted. Default: unlimited.
    pub queue: Option<Bytes>,
    /// How many messages of one sender may be in flight; more are dropped and counted.
    #[schemars(range(min = 1))]
    pub max_in_flight: u32,
    /// Links with other settings. If several match a link, the last one counts.
    pub link: Vec<LinkTable>,
}

impl Default for NetworkTable {
    fn default() -> Self {
        Self {
            latency: SpanRange::new(Span::from_millis(1), Span::from_millis(10)).into(),
            loss: Share::NEVER,
            duplicate: Share::NEVER,
            reorder: Share::NEVER,
            reorder_delay: SpanRange::new(Span::ZERO, Span::from_millis(50)),
            fifo: false,
            order: None,
            bandwidth: None,
            queue: None,
            max_in_flight: faultlab_core::engine::network::MAX_IN_FLIGHT,
            link: Vec::new(),
        }
    }
}

/// Links with other settings. What is left out is as in `[network]`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkTable {
    /// The senders: a name or glob, a list of them, or { region = ".." }.
    pub from: Selector,
    /// The receivers, in the same way.
    pub to: Selector,
    /// Whether this holds in the other direction too.
    #[serde(default)]
    pub both_ways: bool,
    /// How long a message travels.
    pub latency: Option<Latency>,
    /// The ratio of messages that are lost.
    pub loss: Option<Share>,
    /// The ratio of messages that arrive twice.
    pub duplicate: Option<Share>,
    /// The ratio of messages that are delayed.
    pub reorder: Option<Share>,
    /// How long such a message is delayed.
    pub reorder_delay: Option<SpanRange>,
    /// Whether messages arrive in order.
    pub fifo: Option<bool>,
    /// The bandwidth of each of these links.
    pub bandwidth: Option<ByteRate>,
    /// How many bytes may wait on each of these links.
    pub queue: Option<Bytes>,
}

/// What is wrong with the order of messages and with limits of bandwidth: a place, what is wrong, a way out.
pub(crate) fn problems(network: &NetworkTable) -> Vec<(Vec<String>, String, &'static str)> {
    let help = "say how much passes in a second, such as bandwidth = \"1MB/s\"";
    let message = || "`queue` has no effect without `bandwidth`".to_string();
    let mut problems = Vec::new();
    if network.queue.is_some() && network.bandwidth.is_none() {
        problems.push((vec!["network".into(), "queue".into()], message(), help));
    }
    for (key, message, help) in network.order.iter().flat_map(OrderTable::problems) {
        problems.push((vec!["network".into(), "order".into(), key.into()], message, help));
    }
    for (index, link) in network.link.iter().enumerate() {
        if link.queue.is_some() && link.bandwidth.is_none() && network.bandwidth.is_none() {
            let place = ["network", "link", &index.to_string(), "queue"].map(String::from);
            problems.push((place.into(), message(), help));
        }
    }
    problems
}
