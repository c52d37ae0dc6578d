//! Plays the conversations of a pattern, as its tests do.

use faultlab::testing::conversations::Conversations;

/// Whether the nodes answer as is recorded in this folder.
pub fn pass(pattern: &str, folder: &str) -> bool {
    let play = || match pattern {
        #[cfg(feature = "basics")]
        "echo" => Conversations::of(&faultlab_basics::echo::Echo, folder).check(),
        #[cfg(feature = "consensus")]
        "lock" => Conversations::of(&faultlab_consensus::lock::Lock, folder).check(),
        #[cfg(feature = "consensus")]
        "raft" => Conversations::of(&faultlab_consensus::raft::Raft, folder).stage(faultlab_consensus::raft::stage::RaftStage).check(),
        #[cfg(feature = "data")]
        "crdt" => Conversations::of(&faultlab_data::crdt::Crdt, folder).check(),
        #[cfg(feature = "data")]
        "failover" => Conversations::of(&faultlab_data::failover::Failover, folder).check(),
        #[cfg(feature = "data")]
        "log" => Conversations::of(&faultlab_data::log::Log, folder).check(),
        #[cfg(feature = "data")]
        "quorum" => Conversations::of(&faultlab_data::quorum::Quorum, folder).check(),
        #[cfg(feature = "data")]
        "shards" => Conversations::of(&faultlab_data::shards::Shards, folder).check(),
        #[cfg(feature = "discovery")]
        "gossip" => Conversations::of(&faultlab_discovery::gossip::Gossip, folder).check(),
        #[cfg(feature = "discovery")]
        "registry" => Conversations::of(&faultlab_discovery::registry::Registry, folder).stage(faultlab_discovery::registry::stage::RegistryStage).check(),
        #[cfg(feature = "edge")]
        "federated" => Conversations::of(&faultlab_edge::federated::Federated, folder).check(),
        #[cfg(feature = "edge")]
        "twin" => Conversations::of(&faultlab_edge::twin::Twin, folder).check(),
        #[cfg(feature = "operations")]
        "configuration" => Conversations::of(&faultlab_operations::configuration::Configuration, folder).check(),
        #[cfg(feature = "operations")]
        "operator" => Conversations::of(&faultlab_operations::operator::ControlPlane, folder).check(),
        #[cfg(feature = "physics")]
        "quantum" => Conversations::of(&faultlab_physics::quantum::Quantum, folder).check(),
        #[cfg(feature = "physics")]
        "spiking" => Conversations::of(&faultlab_physics::spiking::Spiking, folder).check(),
        #[cfg(feature = "security")]
        "bft" => Conversations::of(&faultlab_security::bft::Bft, folder).check(),
        #[cfg(feature = "security")]
        "chain" => Conversations::of(&faultlab_security::chain::Chain, folder).check(),
        #[cfg(feature = "security")]
        "trust" => Conversations::of(&faultlab_security::trust::Trust, folder).check(),
        #[cfg(feature = "services")]
        "services" => Conversations::of(&faultlab_services::Services, folder).check(),
        #[cfg(feature = "transactions")]
        "outbox" => Conversations::of(&faultlab_transactions::outbox::Outbox, folder).check(),
        #[cfg(feature = "transactions")]
        "saga" => Conversations::of(&faultlab_transactions::saga::Saga, folder).check(),
        #[cfg(feature = "transactions")]
        "tcc" => Conversations::of(&faultlab_transactions::tcc::Tcc, folder).check(),
        #[cfg(feature = "transactions")]
        "two_phase_commit" => Conversations::of(&faultlab_transactions::two_phase_commit::TwoPhaseCommit, folder).check(),
        _ => panic!("this file does not list the pattern {pattern}"),
    };
    std::panic::catch_unwind(play).is_ok()
}
