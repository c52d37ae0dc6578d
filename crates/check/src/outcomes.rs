//! What became of the requests to each endpoint and of the messages in each queue, by the time at which they began.

use faultlab_core::engine::metrics::Series;
use faultlab_core::engine::{Span, Time};

/// The outcomes of a run of services. Their slices begin after its warm-up, and `unknown` counts what has not ended.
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

impl Outcomes {
    /// Adds those of the same scenario under another seed, slice by slice.
    pub fn add(&mut self, other: &Self) {
        let own = self.endpoints.iter_mut().chain(&mut self.queues);
        for ((_, own), (_, other)) in own.zip(other.endpoints.iter().chain(&other.queues)) {
            for (bin, index) in other.bins().iter().zip(0..) {
                let sum = own.at(Time::ZERO + other.width().times(index));
                sum.latency.add(&bin.latency);
                sum.failed += bin.failed;
                sum.unknown += bin.unknown;
            }
        }
        self.oldest.iter_mut().zip(&other.oldest).for_each(|(own, other)| *own = (*own).max(*other));
    }
}
