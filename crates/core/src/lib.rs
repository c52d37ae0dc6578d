//! Runs actors in simulated time.
//!
//! Each module uses only those above it in this list:
//!
//! - [`engine`]: time, random choices, the event queue, the network, disks, metrics and traces;
//! - [`actor`]: the program of one node as a plain value;
//! - [`sim`]: the simulator, which carries out what actors ask for and injects faults.

pub mod actor;
pub mod engine;
#[cfg(feature = "files")]
mod quantities;
pub mod sim;
