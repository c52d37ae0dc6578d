//! The CAP laboratory: the same clients and the same partition for several stores.
//!
//! An `experiment` fixes sites, partition and operations. `stores` makes a scenario of it for each store, and `outcomes` reads from the
//! history of the run what became of each operation. The laboratory knows a store only by its scenario text, so users can run and change
//! everything that it runs.

mod experiment;
mod numbers;
mod outcomes;
mod stores;
pub mod theory;

pub use experiment::{Experiment, Request};
pub use numbers::{Availability, Numbers, latencies};
pub use outcomes::{Mark, OpOutcome};
pub use stores::{CRDT, LOCAL, RAFT, Run, STORES, Store, TRACED, anti_entropy, give_up};
