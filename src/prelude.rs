//! What an actor and its test need, in one `use faultlab::prelude::*`.

#[doc(no_inline)]
pub use crate::actor::{Actor, Choices, Context, Durable, Effect, FirstChoice, Input, Node, OpId, Protocol};
#[doc(no_inline)]
pub use crate::check::Monitor;
#[doc(no_inline)]
pub use crate::engine::{LocalTime, NodeId, Rate, Share, Span, SpanRange, Time};
#[doc(no_inline)]
pub use crate::protocol;
#[doc(no_inline)]
pub use crate::scenario::System;
#[doc(no_inline)]
pub use crate::sim::{Cluster, World};
#[doc(no_inline)]
pub use crate::testing::{Test, always};
