//! Many runs of one scenario.
//!
//! - [`explore`]: sweeps over seeds, shrinking of failures, and studies;
//! - [`testing`]: the same as property tests in an ordinary `#[test]`, and conversations.

pub mod explore;
pub mod testing;
