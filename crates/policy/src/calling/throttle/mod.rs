//! Throttles: a client that sends less, the more of its requests fail.
//!
//! A [`Breaker`](super::Breaker) sends all or nothing. These let a share pass, so a server that can answer half of the
//! requests gets about as many as it can answer, and clients never stop and start all at once.
//!
//! | | refuses | when |
//! |---|---|---|
//! | [`Throttle`] | requests | more than K times as many were made as accepted (Google) |
//! | [`GoZeroBreaker`] | requests | the same, with a guard for few requests and a probe each second (go-zero) |
//! | [`RetryThrottle`] | retries | about one in ten requests fails (gRPC) |

mod go_zero;
mod google;
mod grpc;
#[cfg(test)]
mod tests;

pub use go_zero::GoZeroBreaker;
pub use google::Throttle;
pub use grpc::RetryThrottle;
