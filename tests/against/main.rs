//! The tests that `faultlab new --against` writes, and those of the book. They take minutes without optimisation,
//! so `cargo test` leaves them out. Run them with `cargo test --profile thorough --test against`.

mod catalogue;
mod chapter;
mod fixed_settings;
mod views;

#[path = "../../crates/cli/src/new/against/bft.rs"]
mod bft;
#[path = "../../crates/cli/src/new/against/cache.rs"]
mod cache;
#[path = "../../crates/cli/src/new/against/chain.rs"]
mod chain;
#[path = "../../crates/cli/src/new/against/configuration.rs"]
mod configuration;
#[path = "../../crates/cli/src/new/against/crdt.rs"]
mod crdt;
#[path = "../../crates/cli/src/new/against/echo.rs"]
mod echo;
#[path = "../../crates/cli/src/new/against/failover.rs"]
mod failover;
#[path = "../../crates/cli/src/new/against/federated.rs"]
mod federated;
#[path = "../../crates/cli/src/new/against/gossip.rs"]
mod gossip;
#[path = "../../crates/cli/src/new/against/ids.rs"]
mod ids;
#[path = "../../crates/cli/src/new/against/lock.rs"]
mod lock;
#[path = "../../crates/cli/src/new/against/log.rs"]
mod log;
#[path = "../../crates/cli/src/new/against/operator.rs"]
mod operator;
#[path = "../../crates/cli/src/new/against/outbox.rs"]
mod outbox;
#[path = "../../crates/cli/src/new/against/paxos.rs"]
mod paxos;
#[path = "../../crates/cli/src/new/against/quantum.rs"]
mod quantum;
#[path = "../../crates/cli/src/new/against/queue.rs"]
mod queue;
#[path = "../../crates/cli/src/new/against/quorum.rs"]
mod quorum;
#[path = "../../crates/cli/src/new/against/raft.rs"]
mod raft;
#[path = "../../crates/cli/src/new/against/redlock.rs"]
mod redlock;
#[path = "../../crates/cli/src/new/against/registry.rs"]
mod registry;
#[path = "../../crates/cli/src/new/against/saga.rs"]
mod saga;
#[path = "../../crates/cli/src/new/against/services.rs"]
mod services;
#[path = "../../crates/cli/src/new/against/shards.rs"]
mod shards;
#[path = "../../crates/cli/src/new/against/spiking.rs"]
mod spiking;
#[path = "../../crates/cli/src/new/against/tcc.rs"]
mod tcc;
#[path = "../../crates/cli/src/new/against/trust.rs"]
mod trust;
#[path = "../../crates/cli/src/new/against/twin.rs"]
mod twin;
#[path = "../../crates/cli/src/new/against/two_phase_commit.rs"]
mod two_phase_commit;
