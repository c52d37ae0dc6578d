//! What every other pattern is built from: requests, replies, and the uncertainty between them.

pub mod echo;
pub mod ids;

use faultlab_scenario::{AnyPattern, Group};

pub static GROUP: Group = Group::new("basics", "requests and replies", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 2] = [&echo::Echo, &ids::Ids];
