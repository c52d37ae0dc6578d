//! What must hold in a run.
//!
//! A [`Monitor`] looks at the world after each event, and tells its [`Findings`] which [`Property`] broke. [`liveness`] has ready
//! monitors for what must happen in time. [`Linearizable`] compares what clients saw with one of the [`models`].

pub use faultlab_check::{
    Calls, Doubt, Findings, Fork, Interest, Judged, Kind, Linearizable, Lookahead, Memory, Monitor, Output, Packet,
    Property, PropertyStatus, Remark, Ruling, Verdict, Violation, Words, liveness,
};

#[doc(no_inline)]
pub use liveness::{Backlog, Deadline, GoodPath, Progress, Service, Settling};

/// What an object does when it is asked one thing after another.
pub mod models {
    pub use faultlab_check::models::{
        Asked, Model, cas_register, counter, key_value, list, lock, queue, register, set,
    };
}

/// What the model checker has found out.
pub mod exhaustive {
    pub use faultlab_check::exhaustive::{Coverage, Ending, Explored, Options, Progress, Strategy};
}

/// What clients saw.
pub mod history {
    pub use faultlab_check::history::{BadHistory, Datum, Format, History, Operation};
}

/// What a history is judged by, and the result.
pub mod judgement {
    pub use faultlab_check::judgement::{Consistency, Judgement, Keys};
}
