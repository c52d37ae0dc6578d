//! What must hold: of the objects in the store, of what users are told, of the nodes and their copies, in fault-free periods, and of the clusters in the end.

mod answers;
mod convergence;
mod copies;
mod liveness;
mod lookahead;
mod nodes;
mod records;
mod rules;
mod traffic;
mod work;

pub use answers::Answers;
pub use convergence::unfinished;
pub(super) use liveness::Liveness;
pub(super) use lookahead::monitor as lookahead;
pub use nodes::{GAUGES, Nodes};
pub use records::Records;
