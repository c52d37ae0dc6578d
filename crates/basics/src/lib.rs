//! What every other pattern is built from: requests, replies, and the uncertainty between them.

pub mod echo;
mod old_names;

use faultlab_scenario::Group;

/// The patterns of this crate.
pub static GROUP: Group = Group::new("basics", "requests and replies", &[&echo::Echo]);
