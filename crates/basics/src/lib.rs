//! What every other pattern is built from: requests, replies, and the uncertainty between them.

pub mod echo;
