//! What a node decided during one step.
//!
//! Monitors read messages from [`World::last_exchange`](faultlab_core::sim::World::last_exchange). These events add what no message shows:
//! that an attempt timed out, that a retry was decided on, or which numbers an autoscaler used. No decision of a node reads them.

use super::context::{Aside, SpanContext};
use super::message::{Asked, Attempt, Status};
use super::slab::SlabKey;
use crate::config::healing::Action;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};

/// One thing that a node did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
// A tag of its own is quicker to read than one that hides in a field.
#[repr(u8)]
pub enum NodeEvent {
    Called {
        route: u32,
        /// The call; none if a limit refused it.
        call: Option<SlabKey>,
    },
    /// It decided on another attempt.
    Repeats {
        route: u32,
        call: SlabKey,
        /// Whether it is a hedge, and not a retry.
        hedge: bool,
    },
    /// It did not make an attempt that was due.
    Withheld {
        call: SlabKey,
        status: Status,
    },
    Closed {
        call: SlabKey,
        /// How; none if it was abandoned.
        status: Option<Status>,
    },
    /// It finished the work on a request, or began to refresh a cached answer.
    Worked {
        job: SlabKey,
        asked: Asked,
    },
    /// It drew whether a request makes a call that only a share of the requests makes.
    Drew {
        share: Share,
        /// Whether this request makes it.
        calls: bool,
    },
    /// It needs the call that it begins next.
    Needs {
        job: SlabKey,
        /// Whether the request goes on if the call fails.
        optional: bool,
    },
    /// A request ended that a worker had taken.
    Left {
        job: SlabKey,
        status: Status,
        /// How long it was here.
        took: Span,
    },
    /// It did not let a request in.
    Rejected {
        from: NodeId,
    },
    Asked {
        call: SlabKey,
        /// About which key.
        key: u32,
        route: u32,
        instance: u32,
        /// The number of the attempt, unique for this node.
        attempt: Attempt,
        /// Whether it was the first for its call, the second ..
        number: u32,
        /// How long it waits for the answer.
        left: Span,
        /// When what needs the answer has no time left.
        until: LocalTime,
        /// The operation of a client that needs it.
        visit: u64,
        /// What the request says about its trace.
        context: Aside<SpanContext>,
    },
    /// It got an answer, perhaps too late.
    Answered {
        /// The number that the answer names.
        attempt: Attempt,
    },
    Ended {
        route: u32,
        /// Which instance had been asked.
        instance: u32,
        attempt: Attempt,
        status: Status,
    },
    Accepted {
        from: NodeId,
    },
    /// It let the other instances follow a canary.
    Promoted {
        /// How many requests the canary had answered.
        requests: u64,
    },
    /// It did what a runbook asked for.
    Acted {
        action: Action,
        instances: u32,
    },
    /// It looked at the load of its instances.
    Looked {
        /// How many told how busy they are.
        ready: u32,
        /// How busy they are on average, in parts per million.
        busy: u32,
    },
    /// It looked at the number of requests of its service.
    Counted {
        ready: u32,
        /// How many requests they and the activator have.
        requests: u64,
    },
    /// It judged the answers of a new version.
    Checked {
        requests: u64,
        failed: u64,
    },
    Replied {
        to: NodeId,
        /// The number that the caller gave it.
        attempt: Attempt,
        status: Status,
    },
}

/// What else a node met with in its last step. The call graph names these as causes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Mishap {
    /// A call on this route has to wait for a connection.
    PoolExhausted(u32),
    /// A request on this route took a connection that the service had closed.
    ClosedIdle(u32),
    /// A replica got a request that only the primary may answer.
    ReadOnly,
    OutOfMemory,
    /// A request failed by itself after a wait without a worker, and so in a later step than its work.
    FailedAfterWait,
}
