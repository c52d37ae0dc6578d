//! A login service, three web servers that ask it, and the visitors who come to them.
//!
//! The service logs in 20 visitors a second, and 15 come. If it stops for a while, the web servers ask again and again, and that is more
//! than it can do when it is back. When a web server asks, and when it asks again, is the lesson's part, [`Calls`].

mod cases;
mod generated;
mod mistakes;
mod policy;
mod reference;
pub(crate) mod world;

pub use faultlab_core::engine::{LocalTime, Span};

use crate::prelude::*;
use cases::cases;

exercise! {
    /// A breaker opens after this many failures in a row.
    pub const LIMIT: u32 = 5;

    /// How long an open breaker rests before it lets a request pass.
    pub const REST: Span = Span::from_secs(5);

    /// The breaker of a web server. Each web server has its own.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub enum Breaker {
        /// Every request passes.
        Closed {
            /// How many requests have failed since the last success.
            failures: u32,
        },
        /// No request passes until the rest is over.
        Open {
            /// When it opened.
            since: LocalTime,
        },
        /// One request has passed to try the service. No other one passes until its result is known.
        HalfOpen,
    }

    /// The missing part.
    pub trait Calls: Sync {
        /// The web server wants to send a request. Does the breaker let it pass? This may change the breaker.
        fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool;

        /// A request that passed has ended. `ok` is false if it failed, or if no answer came within a second. While the breaker is open,
        /// results of requests from before may still arrive. They change nothing.
        fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool);

        /// A request has failed. May the web server send it again? In the last ten seconds it had so many `requests`, and sent so many
        /// `retries` besides. It may send one more if there were fewer retries than a tenth of the requests.
        fn may_retry(&self, requests: u64, retries: u64) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("breaker", &Simulated::<world::Site>::PATTERN, &PART).with_policy(policy::plug);
