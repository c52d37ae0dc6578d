//! Disks that stand still, lie or fail.

use super::{Draw, Drawn, FaultKind, Whom, at_nodes, fits, no_problems, nodes_in};
use faultlab_core::sim::node_fault::NodeFault;

pub(crate) static STALL: FaultKind = FaultKind {
    name: "stall",
    whom: nodes_in!(stall),
    harms: true,
    action: |fault| fault.stall.as_ref().map(|who| at_nodes(who, NodeFault::Stall)),
    problems: |fault, tables| {
        let is_idle = fault.stall.is_some() && tables.disk.sync.distribution().is_zero();
        let help = "give syncs a length, such as [disk] sync = \"1ms\"";
        let wrong = is_idle.then(|| ("stall", "syncs take no time, so none can stall".to_owned(), help));
        wrong.into_iter().collect()
    },
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 4,
        servers: 1,
        fill: |fault, targets, rng| fault.stall = Some(targets.some(rng)),
    }]),
};

pub(crate) static LYING_SYNC: FaultKind = FaultKind {
    name: "lying_sync",
    whom: nodes_in!(lying_sync),
    harms: false,
    action: |fault| fault.lying_sync.as_ref().map(|who| at_nodes(who, NodeFault::LyingSync)),
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Never,
};

pub(crate) static DISK_FULL: FaultKind = FaultKind {
    name: "disk_full",
    whom: nodes_in!(disk_full),
    harms: true,
    action: |fault| fault.disk_full.as_ref().map(|who| at_nodes(who, NodeFault::DiskFull)),
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 16,
        servers: 1,
        fill: |fault, targets, rng| fault.disk_full = Some(targets.some(rng)),
    }]),
};

pub(crate) static DISK_ERROR: FaultKind = FaultKind {
    name: "disk_error",
    whom: nodes_in!(disk_error),
    harms: true,
    action: |fault| fault.disk_error.as_ref().map(|who| at_nodes(who, NodeFault::DiskError)),
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 17,
        servers: 1,
        fill: |fault, targets, rng| fault.disk_error = Some(targets.some(rng)),
    }]),
};
