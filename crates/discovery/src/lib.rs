//! How services find each other, and how soon they notice that one is gone.

pub mod gossip;
pub mod registry;
