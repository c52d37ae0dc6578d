//! Results as JSON. The command prints the same with `--json`.

pub mod capacity;
pub mod impact;
pub mod judge;
pub mod limit;
pub mod run;
pub mod shrink;
pub mod study;
