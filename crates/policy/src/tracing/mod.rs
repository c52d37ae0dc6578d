//! Distributed tracing: what a request says about its trace, and which traces are kept.
//!
//! A trace has one span for each thing that was done for a request. To find the spans again, each request carries a
//! [`TraceContext`] in a header. Most systems cannot keep all traces, so they sample:
//!
//! | when is it decided? | policies | what is lost |
//! |---|---|---|
//! | when a request begins (head sampling) | [`Ratio`], [`RateLimited`], [`Guaranteed`], [`Adaptive`] | failures are as rare among the kept traces as among all |
//! | some time later (tail sampling) | [`Tail`] | traces that end after the decision, and those for which the buffer has no room |
//!
//! A service that gets a context follows the decision in it. If each service decides by itself, traces are incomplete, unless all
//! decide by the same rule from the identifier of the trace, as [`Ratio`] does.
//!
//! ```
//! use faultlab_policy::tracing::{Ratio, TraceContext};
//! use faultlab_policy::*;
//!
//! let context = TraceContext::new(0x4bf92f3577b34da6a3ce929d0e0e4736, 0x00f067aa0ba902b7, true);
//! assert!(context.sampled && Ratio::new(Share::ALWAYS).keeps(context.trace));
//! assert_eq!(context.b3(), "4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-1");
//! ```

mod adaptive;
mod context;
mod head;
mod tail;

pub use adaptive::Adaptive;
pub use context::TraceContext;
pub use head::{Guaranteed, RateLimited, Ratio};
pub use tail::Tail;
