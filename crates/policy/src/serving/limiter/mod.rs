//! Limits on how many requests are let in.
//!
//! All of them answer `take(now)` with yes or no; the leaky bucket lets a request wait instead. They differ in what they promise for a
//! limit of `L` requests in a time `W`, and in what they keep:
//!
//! | limiter | most requests within any time `W` | keeps |
//! |---|---|---|
//! | [`TokenBucket`] | burst + `L` | a balance and a time |
//! | [`Gcra`] | the same, request for request | one time |
//! | [`SlidingLog`] | `L` | a time for each request |
//! | [`SlidingCounter`] | less than 2 `L` | two counts |
//! | [`FixedWindow`] | 2 `L` | one count |
//! | [`CoarseBucket`] | burst + `L` + the rate of one second | a balance and a second |
//! | [`LeakyBucket`] | `L`, evenly spaced | one time |
//!
//! Take the token bucket unless there is a reason for another one.
//!
//! No limiter rounds a rate: 3 requests a second are 3,000 in 1,000 seconds, and not one in 333 ms. When a clock was set back, each goes on
//! from the new time; what it forgets or forgives then stands in its documentation.

mod coarse_bucket;
mod fixed_window;
mod gcra;
mod leaky;
mod sliding_counter;
mod sliding_log;
mod token_bucket;

pub use coarse_bucket::CoarseBucket;
pub use fixed_window::FixedWindow;
pub use gcra::Gcra;
pub use leaky::LeakyBucket;
pub use sliding_counter::SlidingCounter;
pub use sliding_log::SlidingLog;
pub use token_bucket::TokenBucket;

/// What one request counts where a rate in events in 1,000 seconds is multiplied by nanoseconds: 1,000 seconds have so many.
const EVENT: u128 = 1_000_000_000_000;
