//! Maelstrom's options.

use faultlab_core::engine::{Share, Span};
use faultlab_ops::glomers::{self, Concurrency, WORKLOADS};

/// Makes the options, and `or`, which must know them all.
macro_rules! options {
    ($($(#[$about:meta])* $name:ident: ($($kind:tt)*),)*) => {
        #[derive(Clone, clap::Args)]
        pub(super) struct Options {
            $($(#[$about])* $name: Option<$($kind)*>,)*
            /// Accepted for old command lines: logs and messages are always recorded
            #[arg(long, aliases = ["log-net-send", "log-net-recv"], hide = true, action = clap::ArgAction::Count)]
            log_stderr: u8,
        }

        impl Options {
            /// These options, and those of a level where these say nothing.
            pub(super) fn or(self, mut level: glomers::Options) -> glomers::Options {
                // `--nodes` overrides the number of the level.
                level.node_count.take_if(|_| self.nodes.is_some());
                glomers::Options { $($name: self.$name.or(level.$name),)* }
            }
        }
    };
}

options! {
    /// The workload [default: lin-kv]
    #[arg(long, short, value_name = "NAME", value_parser = WORKLOADS)]
    workload: (String),
    /// Number of servers [default: 5]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    node_count: (u32),
    /// A server for each of these names, with commas; they are called n0, n1 and so on
    #[arg(long, short, alias = "node", value_name = "NAMES", value_delimiter = ',')]
    nodes: (Vec<String>),

    /// How long clients send requests [default: 60]
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    time_limit: (Span),
    /// Requests a second, of all clients together; 0 only starts the servers [default: 5]
    #[arg(long, value_name = "N", value_parser = rate)]
    rate: (f64),
    /// Number of clients; 2n is two for each server [default: 1n]
    #[arg(long, value_name = "N", value_parser = concurrency)]
    concurrency: (Concurrency),
    /// Mean latency between servers; 0 stands for 0.1 to 0.5 ms [default: 0]
    #[arg(long, value_name = "MILLIS")]
    latency: (u32),
    /// Its distribution [default: constant]
    #[arg(long, value_name = "KIND", value_parser = ["constant", "uniform", "exponential"])]
    latency_dist: (String),
    /// Faults, with commas: partition, kill, pause, or any kind of `faultlab explain nemesis`
    #[arg(long, value_name = "FAULTS", value_delimiter = ',')]
    nemesis: (Vec<String>),
    /// Mean length of a fault, and of the time between two [default: 10]
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    nemesis_interval: (Span),
    /// The neighbours that broadcast suggests [default: grid]
    #[arg(long, value_name = "KIND", value_parser = ["grid", "line", "tree", "tree2", "tree3", "tree4", "total"])]
    topology: (String),
    /// The share of requests that must succeed: total, or a number from 0 to 1
    #[arg(long, value_name = "SHARE", value_parser = availability)]
    availability: (Share),
    /// Isolation levels of transactions, with commas [default: strict-serializable]
    #[arg(long, value_name = "LEVELS", value_delimiter = ',')]
    consistency_models: (Vec<String>),
    /// Keys in use at a time, for transactions and logs [default: 10]
    #[arg(long, value_name = "N")]
    key_count: (u32),
    /// The most reads and writes in a transaction [default: 4]
    #[arg(long, value_name = "N")]
    max_txn_length: (u32),
    /// The most writes to one key [default: 16]
    #[arg(long, value_name = "N")]
    max_writes_per_key: (u32),
}

fn positive(text: &str) -> Result<f64, &'static str> {
    text.parse().ok().filter(|number| (0.001..=1e6).contains(number)).ok_or("expected a number from 0.001 to 1000000")
}

fn rate(text: &str) -> Result<f64, &'static str> {
    if text.parse() == Ok(0.0) {
        Ok(0.0)
    } else {
        positive(text).or(Err("expected 0, or a number from 0.001 to 1000000"))
    }
}

fn seconds(text: &str) -> Result<Span, &'static str> {
    positive(text).map(|seconds| Span::from_millis((seconds * 1e3).round() as u64))
}

fn concurrency(text: &str) -> Result<Concurrency, &'static str> {
    let number = |text: &str| text.parse().ok().filter(|number| *number > 0).ok_or("expected such as 6 or 2n");
    match text.strip_suffix('n') {
        Some(each) => number(each).map(Concurrency::PerServer),
        None => number(text).map(Concurrency::Total),
    }
}

fn availability(text: &str) -> Result<Share, &'static str> {
    let share = if text == "total" { Some(1.0) } else { text.parse().ok().filter(|share| (0.0..=1.0).contains(share)) };
    share
        .map(|share: f64| Share::from_ppm((share * 1e6).round() as u32))
        .ok_or("expected total, or a number from 0 to 1")
}
