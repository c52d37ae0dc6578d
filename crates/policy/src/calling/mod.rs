//! What a caller decides: which instance to ask, whether to ask at all, and when to ask again.
//!
//! | question | policies |
//! |---|---|
//! | Which instance? | [`Balancer`], [`WeightedRoundRobin`] |
//! | Which instance for this key? | [`Ring`], [`Maglev`] |
//! | Which instances at all? | [`Outliers`], [`Zones`] |
//! | Whether to ask? | [`Breaker`], [`Throttle`], [`GoZeroBreaker`] |
//! | Whether to ask again? | [`Budget`], [`RetriesAtOnce`], [`RetryThrottle`] |
//! | How long to wait before? | [`Backoff`] |
//! | How long to wait for an answer? | [`Deadlines`] |
//!
//! [`Ewma`], [`Window`] and [`decay`](decay::decay) are what some of them are made of.
//!
//! A client that uses several of them asks them in this order:
//!
//! ```
//! use faultlab_policy::calling::{Balancer, Breaker, Choose, Ejection, Outliers};
//! use faultlab_policy::*;
//!
//! struct Client { breaker: Breaker, outliers: Outliers, balancer: Balancer }
//!
//! impl Client {
//!     /// Which instance gets the next request; none while the breaker is open.
//!     fn ask(&mut self, now: LocalTime, rng: &mut dyn Choices) -> Option<usize> {
//!         self.breaker.admits(now).then(|| self.balancer.pick(now, self.outliers.usable(now), rng))
//!     }
//!
//!     /// A request has been answered or has timed out.
//!     fn record(&mut self, now: LocalTime, instance: usize, took: Span, ok: bool) {
//!         self.balancer.ended(now, instance, took, ok);
//!         self.outliers.record(now, instance, ok);
//!         self.breaker.record(now, ok);
//!     }
//! }
//!
//! let mut client = Client {
//!     breaker: Breaker::new(20, Span::from_secs(5)),
//!     outliers: Outliers::new(3, Ejection::default()),
//!     balancer: Balancer::new(Choose::LeastOf(2), 3),
//! };
//! let now = LocalTime::default();
//! let instance = client.ask(now, &mut FirstChoice).unwrap();
//! client.record(now, instance, Span::from_millis(3), true);
//! ```
//!
//! All of them see time as an argument, and that time may jump. A clock that is set back never makes a policy panic,
//! and never makes it wait for the clock to catch up: what was to take a second takes at most one more second from the
//! jump on.

pub mod at_once;
pub mod backoff;
pub mod balancer;
pub mod breaker;
pub mod budget;
pub mod deadlines;
pub mod decay;
pub mod ewma;
pub mod hashing;
pub mod outlier;
mod rates;
pub mod throttle;
pub mod weighted;
pub mod window;
pub mod zones;

pub use at_once::RetriesAtOnce;
pub use backoff::{Backoff, Jitter};
pub use balancer::{Balancer, Choose};
pub use breaker::{Breaker, State};
pub use budget::Budget;
pub use deadlines::Deadlines;
pub use ewma::Ewma;
pub use hashing::{Maglev, Ring};
pub use outlier::{Ejection, Outliers};
pub use rates::{Rates, Recent};
pub use throttle::{GoZeroBreaker, RetryThrottle, Throttle};
pub use weighted::WeightedRoundRobin;
pub use window::Window;
pub use zones::Zones;
