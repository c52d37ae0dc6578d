//! The command line, as a user meets it: what it says, what it writes and how it exits.
#![cfg(feature = "cli")]

mod applications;
mod cap;
mod capacity;
mod carried;
mod catalogue;
mod causes;
mod challenges;
mod check;
mod chinese;
mod ci;
mod clients;
#[path = "../common/mod.rs"]
mod common;
mod consent;
mod explorer;
mod exploring;
mod exports;
mod failures;
mod files;
mod former;
mod graph;
mod guided;
mod haproxy;
mod impact;
mod import;
mod judge;
mod lab;
mod limits;
mod measures;
mod mistakes;
mod new;
mod outputs;
mod parts;
mod probes;
mod programs;
mod promises;
mod released;
mod repeats;
mod runs;
mod schema;
mod servers;
mod settings;
#[cfg(target_os = "linux")]
mod signals;
mod sometimes;
mod store;
mod stored;
mod summaries;
mod support;
mod sweeps;
mod tracing;
mod workloads;
