//! What became of the requests to each endpoint and of the messages in each queue, by the time at which they began.

use faultlab_core::engine::Span;
use faultlab_core::engine::metrics::Series;

/// The outcomes of a run of services. In their slices, `unknown` counts what has not ended.
#[derive(Clone, Debug, Default)]
pub struct Outcomes {
    /// What clients ask, by name.
    pub endpoints: Vec<(String, Series)>,
    /// The queues by name. A message succeeds when a consumer has finished it, and fails as a dead letter. One that a crash has lost
    /// never ends.
    pub queues: Vec<(String, Series)>,
    /// For each queue, how long its oldest message has waited at the end. Older ones that have not ended were lost in a crash.
    pub oldest: Vec<Span>,
    /// The queue in which most piles up at the end, if that is in one.
    pub piling_queue: Option<String>,
}
