//! The model checker: every order of events within bounds, on the actors that the simulator runs.
//!
//! A cluster has millions of states, but each node has only thousands. So every state of a node and every message gets a number, and a
//! handler runs once for each state and input. A state of the cluster is a short list of such numbers, and a step is a look into a table.
//! Only `subject` knows the types of a protocol. The rest is compiled once.
//!
//! | file | what it contains |
//! |---|---|
//! | `bounds` | what may happen in a run, and how often |
//! | `subject` | a world and its monitors, behind a trait without types |
//! | `tables` | the numbered states of nodes, messages and transitions |
//! | `transitions` | runs a handler with every choice, and with a crash before each sync |
//! | `symmetry` | what a state becomes when servers change places |
//! | `state` | a state of the cluster, and its fingerprint |
//! | `moves` | what one node can do next within the bounds |
//! | `successors` | the steps that a state allows, and partial-order reduction |
//! | `observer` | shows states and steps to the monitors |
//! | `round` | continues many states at once, with the same result on any number of threads |
//! | `search` | breadth-first and depth-first search |
//! | `cycles` | fair cycles in which a node waits |
//! | `witness` | from a path to a schedule |
//! | `replay` | the properties of a run that follows a schedule |
//! | `outcome` | what a search found, and what it covered |
//!
//! A scenario starts a search with `AnyScenario::check`, and a test with `Test::exhaustive`.

pub mod bounds;
mod cycles;
mod moves;
mod observer;
mod outcome;
pub mod replay;
mod round;
pub mod search;
mod state;
pub mod subject;
mod successors;
mod symmetry;
mod tables;
mod transitions;
pub mod witness;

pub use outcome::{Coverage, Ending, Explored, Options, Progress, Strategy};
