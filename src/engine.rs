//! Time, quantities and random choices. All of them are integers, so a run is the same on every machine.

pub use faultlab_core::engine::{
    ByteRate, Bytes, Drift, Factor, LocalTime, NodeId, Rate, Share, SignedSpan, Span, SpanRange, Text, Time,
};

/// What faults can do to links.
pub mod network {
    /// A line with a limited rate.
    pub mod pipe {
        pub use faultlab_core::engine::network::pipe::Bandwidth;
    }

    /// How a fault changes the messages on some links.
    pub mod window {
        pub use faultlab_core::engine::network::window::{
            Change, Degraded, MessageFault, PhaseSplit, Release, Selection, Which,
        };
    }
}

/// Random choices that repeat under the same seed.
pub mod random {
    pub use faultlab_core::engine::random::Stream;
}

/// What a trace says about nodes, events and operations.
pub mod trace {
    pub use faultlab_core::engine::trace::{NodeInfo, Outcome, RecordId};
}
