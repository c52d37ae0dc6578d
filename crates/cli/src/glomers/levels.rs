//! The levels of Gossip Glomers, each as the options that it stands for.

pub(super) struct Level {
    pub(super) name: &'static str,
    pub(super) options: &'static [&'static str],
    /// What it asks beyond correctness, as `[expect]` says it.
    pub(super) bounds: &'static [(&'static str, &'static str)],
}

const fn level(name: &'static str, options: &'static [&'static str]) -> Level {
    Level { name, options, bounds: &[] }
}

const PARTITIONS: &str = "--nemesis partition";
const AVAILABLE: &str = "--availability total";
const BROADCAST: &str = "-w broadcast --time-limit 20 --rate 10";
const LARGE: &str = "--node-count 25 --rate 100 --latency 100";
const BUSY: &str = "--time-limit 20 --rate 1000 --concurrency 2n";
const TRANSACTIONS: &str = "-w txn-rw-register --availability total";

pub(super) const LEVELS: [Level; 14] = [
    level("1", &["-w echo --node-count 1 --time-limit 10"]),
    level("2", &["-w unique-ids --node-count 3 --time-limit 30 --rate 1000", PARTITIONS, AVAILABLE]),
    level("3a", &[BROADCAST, "--node-count 1"]),
    level("3b", &[BROADCAST, "--node-count 5"]),
    level("3c", &[BROADCAST, "--node-count 5", PARTITIONS]),
    Level {
        bounds: &[("messages_per_operation", "< 30"), ("spread_p50", "< 400ms"), ("spread_max", "< 600ms")],
        ..level("3d", &[BROADCAST, LARGE])
    },
    Level {
        bounds: &[("messages_per_operation", "< 20"), ("spread_p50", "< 1s"), ("spread_max", "< 2s")],
        ..level("3e", &[BROADCAST, LARGE])
    },
    level("4", &["-w g-counter --node-count 3 --time-limit 20 --rate 100", PARTITIONS]),
    level("5a", &["-w kafka --node-count 1", BUSY]),
    level("5b", &["-w kafka --node-count 2", BUSY]),
    level("5c", &["-w kafka --node-count 2", BUSY]),
    level("6a", &[TRANSACTIONS, BUSY, "--node-count 1 --consistency-models read-uncommitted"]),
    level("6b", &[TRANSACTIONS, BUSY, "--node-count 2 --consistency-models read-uncommitted", PARTITIONS]),
    level("6c", &[TRANSACTIONS, BUSY, "--node-count 2 --consistency-models read-committed", PARTITIONS]),
];
