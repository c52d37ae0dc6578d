//! What the world of a lesson needs, in one `use crate::prelude::*`.

pub use faultlab_check::{Findings, Property};
pub use faultlab_core::actor::{Counter, Durable, Line, OpId, Protocol};
pub use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
pub use faultlab_core::engine::random::Stream;
pub use faultlab_core::engine::trace::{Outcome, RecordId};
pub use faultlab_core::engine::{LocalTime, NodeId, Rate, Share, Span, SpanRange, Text, Time};
pub use faultlab_core::sim::workload::Pace;
pub use faultlab_core::{protocol, text};
pub use faultlab_scenario::{NoSettings, SettingProblem, counters, settings};

pub use crate::Lesson;
pub use crate::bridge::{Millis, clock, millis, span};
pub use crate::cases::Cases;
pub use crate::part::{REFERENCE, Version};
pub(crate) use crate::worlds::erased::{Actor, AnyMonitor, Cluster, Context, Monitor, World, always, invariant};
pub(crate) use crate::worlds::small::{Number, Numbered, Plain, Simulated, Small, Turn};
