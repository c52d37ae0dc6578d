//! A request at an instance.

use crate::context::{Aside, Spent};
use crate::message::{Asked, Attempt};
use faultlab_core::engine::{LocalTime, NodeId, Span};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    pub(super) from: NodeId,
    pub(super) attempt: Attempt,
    pub(super) asked: Asked,
    pub(super) came: LocalTime,
    /// When a worker took it, and when the work was done.
    pub(super) taken: Option<LocalTime>,
    pub(super) done: Option<LocalTime>,
    /// When its caller gives up.
    pub(super) until: LocalTime,
    pub(super) stage: u32,
    /// How many of its calls have not ended.
    pub(super) open: u32,
    pub(super) has_worker: bool,
    /// Whether the answer that it fetches goes into the cache.
    pub(super) fetches: bool,
    /// Whether it waits for an answer that another request fetches.
    pub(super) waits: bool,
    /// Whether it has a place in the bulkhead of its endpoint.
    pub(super) in_bulkhead: bool,
    /// Whether its answer comes from the program. Otherwise its connection is refused or reset.
    pub(super) connected: bool,
}

impl Job {
    /// A request that comes `now`, and whose caller waits for the time `left`.
    #[inline]
    pub(super) fn new(from: NodeId, attempt: Attempt, asked: Asked, now: LocalTime, left: Span) -> Self {
        Self {
            from,
            attempt,
            asked,
            came: now,
            taken: None,
            done: None,
            until: now + left,
            stage: 0,
            open: 0,
            has_worker: false,
            fetches: false,
            waits: false,
            in_bulkhead: false,
            connected: true,
        }
    }

    /// Where its time went, if it ends now.
    pub(super) fn spent(&self, now: LocalTime) -> Spent {
        if !self.connected {
            return Spent::ConnectionFailed;
        }
        let taken = self.taken.unwrap_or(now);
        Spent::Handled { queued: Aside(taken.since(self.came)), worked: Aside(self.done.unwrap_or(now).since(taken)) }
    }
}
