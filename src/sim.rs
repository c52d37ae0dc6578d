//! The simulator. A [`Cluster`] lists the nodes, and a [`World`] runs them over a network, disks and clocks.

pub use faultlab_core::sim::{Cluster, End, Injected, Setup, Stats, Step, World};

/// The faults that [`World::inject`] takes.
pub mod fault {
    pub use faultlab_core::sim::fault::{Action, Fault, Links, Targets};
}

/// Faults of single nodes.
pub mod node_fault {
    pub use faultlab_core::sim::node_fault::{NodeFault, Slowness};
}

/// What clients are asked, and how often.
pub mod workload {
    pub use faultlab_core::sim::workload::{Load, Nothing, Pace, Workload};
}
