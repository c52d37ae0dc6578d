//! How services find each other, and how soon they notice that one is gone.

pub mod gossip;
pub mod registry;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("discovery", "how services find each other", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&registry::Registry, &gossip::Gossip];
