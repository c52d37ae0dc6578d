//! Plays the conversations of a pattern, as its tests do.

use faultlab::patterns::*;
use faultlab::testing::conversations::Conversations;

/// Whether the nodes answer as is recorded in this folder.
pub fn pass(pattern: &str, folder: &str) -> bool {
    let play = || match pattern {
        #[cfg(feature = "basics")]
        "echo" => Conversations::of(&echo::Echo, folder).check(),
        #[cfg(feature = "consensus")]
        "lock" => Conversations::of(&lock::Lock, folder).check(),
        #[cfg(feature = "consensus")]
        "raft" => Conversations::of(&raft::Raft, folder).stage(raft::stage::RaftStage).check(),
        #[cfg(feature = "data")]
        "crdt" => Conversations::of(&crdt::Crdt, folder).check(),
        #[cfg(feature = "data")]
        "failover" => Conversations::of(&failover::Failover, folder).check(),
        #[cfg(feature = "data")]
        "log" => Conversations::of(&log::Log, folder).check(),
        #[cfg(feature = "data")]
        "quorum" => Conversations::of(&quorum::Quorum, folder).check(),
        #[cfg(feature = "data")]
        "shards" => Conversations::of(&shards::Shards, folder).check(),
        #[cfg(feature = "discovery")]
        "gossip" => Conversations::of(&gossip::Gossip, folder).check(),
        #[cfg(feature = "discovery")]
        "registry" => Conversations::of(&registry::Registry, folder).stage(registry::stage::RegistryStage).check(),
        #[cfg(feature = "edge")]
        "federated" => Conversations::of(&federated::Federated, folder).check(),
        #[cfg(feature = "edge")]
        "twin" => Conversations::of(&twin::Twin, folder).check(),
        #[cfg(feature = "operations")]
        "configuration" => Conversations::of(&configuration::Configuration, folder).check(),
        #[cfg(feature = "operations")]
        "operator" => Conversations::of(&operator::ControlPlane, folder).check(),
        #[cfg(feature = "physics")]
        "quantum" => Conversations::of(&quantum::Quantum, folder).check(),
        #[cfg(feature = "physics")]
        "spiking" => Conversations::of(&spiking::Spiking, folder).check(),
        #[cfg(feature = "security")]
        "bft" => Conversations::of(&bft::Bft, folder).check(),
        #[cfg(feature = "security")]
        "chain" => Conversations::of(&chain::Chain, folder).check(),
        #[cfg(feature = "security")]
        "trust" => Conversations::of(&trust::Trust, folder).check(),
        #[cfg(feature = "services")]
        "services" => Conversations::of(&architecture::Services, folder).check(),
        #[cfg(feature = "transactions")]
        "outbox" => Conversations::of(&outbox::Outbox, folder).check(),
        #[cfg(feature = "transactions")]
        "saga" => Conversations::of(&saga::Saga, folder).check(),
        #[cfg(feature = "transactions")]
        "tcc" => Conversations::of(&tcc::Tcc, folder).check(),
        #[cfg(feature = "transactions")]
        "two_phase_commit" => Conversations::of(&two_phase_commit::TwoPhaseCommit, folder).check(),
        _ => panic!("this file does not list the pattern {pattern}"),
    };
    std::panic::catch_unwind(play).is_ok()
}
