//! What must hold: of the objects in the store, of what users are told, of the nodes and their copies, in the calm, and of the clusters in the end.

mod answers;
mod calm;
mod copies;
mod lookahead;
mod nodes;
mod records;
mod rules;
mod traffic;
mod wishes;
mod work;

pub use answers::Answers;
pub(super) use calm::Calm;
pub(super) use lookahead::monitor as lookahead;
pub use nodes::{GAUGES, Nodes};
pub use records::Records;
pub use wishes::unfinished;
