//! Policies for services that call each other: load balancers, circuit breakers, retry budgets, rate limiters, queues, autoscalers,
//! detectors.
//!
//! Each policy is a small state machine. It does no I/O, owns no thread and reads no clock: the program that holds it tells it what
//! happened and when, and asks it what to do. Time is a [`LocalTime`], randomness a source of
//! [`Choices`], and all arithmetic is on integers. So the same policy runs in a simulated service, in a test,
//! and in production code.
//!
//! - [`calling`]: what a caller decides. Which instance to ask, whether to ask at all, when to ask again.
//! - [`serving`]: what a server decides. Which request to take next, which ones to refuse.
//! - [`scaling`]: how many instances a service should have.
//! - [`detecting`]: when a measured value is no longer normal.
//! - [`tracing`]: which requests to keep traces of, and what requests say about their trace.

pub mod calling;
pub mod detecting;
pub mod scaling;
pub mod serving;
pub mod tracing;

// What the interfaces of the policies name, so that a service needs no other crate.
pub use faultlab_core::actor::{Choices, FirstChoice};
pub use faultlab_core::engine::random::{Domain, Stream};
pub use faultlab_core::engine::{LocalTime, Rate, Share, Span};
