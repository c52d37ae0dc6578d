//! Gossip Glomers and Maelstrom's workloads, as scenarios for a user's program.

mod levels;
mod scenario;

pub use levels::{Level, choose};
pub use scenario::{Program, scenario};

use faultlab_core::engine::{Share, Span};

pub const WORKLOADS: [&str; 10] = [
    "echo",
    "unique-ids",
    "broadcast",
    "g-set",
    "g-counter",
    "pn-counter",
    "lin-kv",
    "txn-list-append",
    "txn-rw-register",
    "kafka",
];

/// Maelstrom's options, under its names. `faultlab glomers --help` describes them.
#[derive(Clone, Default)]
pub struct Options {
    pub workload: Option<String>,
    pub node_count: Option<u32>,
    pub nodes: Option<Vec<String>>,
    pub time_limit: Option<Span>,
    pub rate: Option<f64>,
    pub concurrency: Option<Concurrency>,
    pub latency: Option<u32>,
    pub latency_dist: Option<String>,
    pub nemesis: Option<Vec<String>>,
    pub nemesis_interval: Option<Span>,
    pub topology: Option<String>,
    pub availability: Option<Share>,
    pub consistency_models: Option<Vec<String>>,
    pub key_count: Option<u32>,
    pub max_txn_length: Option<u32>,
    pub max_writes_per_key: Option<u32>,
}

#[derive(Clone, Copy)]
pub enum Concurrency {
    Total(u16),
    PerServer(u16),
}

impl Options {
    pub fn workload(&self) -> &str {
        self.workload.as_deref().unwrap_or("lin-kv")
    }

    fn servers(&self) -> u32 {
        self.node_count.or(self.nodes.as_ref().map(|names| names.len() as u32)).unwrap_or(5)
    }

    fn clients(&self) -> Option<u32> {
        self.concurrency.map(|concurrency| match concurrency {
            Concurrency::Total(clients) => clients.into(),
            Concurrency::PerServer(clients) => u32::from(clients) * self.servers(),
        })
    }

    /// Whether the nemesis kills servers.
    fn has_crashes(&self) -> bool {
        self.faults().any(|kind| ["crash", "blackout"].contains(&kind))
    }

    /// The kinds of faults, by the names of `[nemesis]`.
    fn faults(&self) -> impl Iterator<Item = &str> {
        self.nemesis.iter().flatten().map(|kind| kind.trim()).map(|kind| if kind == "kill" { "crash" } else { kind })
    }

    fn until(&self) -> Span {
        self.time_limit.unwrap_or(Span::from_secs(60))
    }
}
