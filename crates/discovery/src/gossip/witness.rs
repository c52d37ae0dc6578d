//! The member whose single steps are judged. All members run the same code, so one is enough. The README names the three numbers.

use super::{Config, Msg};
use faultlab_core::actor::Transcript;
use faultlab_core::engine::NodeId;

pub(super) const WITNESS: NodeId = NodeId(1);

/// The largest cluster that has a witness.
const NODES: u32 = 10;

/// How many steps it records after each start.
const STEPS: u32 = 200;

/// The transcript that each member keeps.
pub(super) fn transcript(config: &Config) -> Transcript<Msg> {
    Transcript::new(if config.nodes() <= NODES { STEPS } else { 0 }, |node| node == WITNESS)
}
