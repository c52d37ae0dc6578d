//! Processes that are told to end, killed or suspended, and their connections and files. Only nodes that run real programs have these.

use super::{Drawn, FaultKind, Tables, Whom, Wrong, at_nodes, fits, no_problems, nodes_in};
use crate::faults::table::FaultTable;
use crate::tables::select::Selector;
use faultlab_core::actor::ProcessFault;
use faultlab_core::engine::Span;
use faultlab_core::sim::fault::Action;
use faultlab_core::sim::node_fault::NodeFault;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Docker waits 10 s and Kubernetes 30 s, which is longer than most runs.
const GRACE: Span = Span::from_secs(2);

fn of_processes(who: &Selector, fault: ProcessFault) -> Action {
    at_nodes(who, NodeFault::Process(fault))
}

pub(crate) static TERMINATE: FaultKind = FaultKind {
    name: "terminate",
    whom: nodes_in!(terminate),
    harms: true,
    action: |fault| {
        Some(of_processes(fault.terminate.as_ref()?, ProcessFault::Terminate(fault.grace.unwrap_or(GRACE))))
    },
    problems: beside_problems,
    misfit: fits,
    drawn: Drawn::ForPrograms,
};

pub(crate) static KILL: FaultKind = FaultKind {
    name: "kill",
    whom: nodes_in!(kill),
    harms: true,
    action: |fault| Some(of_processes(fault.kill.as_ref()?, ProcessFault::Kill)),
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::ForPrograms,
};

pub(crate) static SUSPEND: FaultKind = FaultKind {
    name: "suspend",
    whom: nodes_in!(suspend),
    harms: true,
    action: |fault| Some(of_processes(fault.suspend.as_ref()?, ProcessFault::Suspend)),
    problems: |fault, _| {
        let is_endless = fault.suspend.is_some() && fault.lasts.is_none();
        let problem = ("suspend", "this fault does not say how long it lasts".into(), "add such as for = \"2s\"");
        is_endless.then_some(problem).into_iter().collect()
    },
    misfit: fits,
    drawn: Drawn::ForPrograms,
};

pub(crate) static RESET: FaultKind = FaultKind {
    name: "reset",
    whom: nodes_in!(reset),
    harms: false,
    action: |fault| {
        let reset = ProcessFault::Reset { peer: fault.peer.clone(), port: fault.port };
        Some(of_processes(fault.reset.as_ref()?, reset))
    },
    problems: no_problems,
    misfit: |fault, nodes| {
        let peer = fault.peer.as_ref()?;
        let exists = faultlab_core::sim::fault::Targets::Named(vec![peer.clone()]).can_match(nodes.iter());
        (!exists).then(|| ("peer", format!("there is no service or node `{peer}`"), "name one, or leave `peer` out"))
    },
    drawn: Drawn::ForPrograms,
};

/// A file that is damaged.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CorruptFileTable {
    /// The nodes.
    pub who: Selector,
    /// The file within the node's folder, or a glob such as "data/*.wal". Of several that match, one is drawn.
    pub file: String,
    /// "flip" changes one bit, and "truncate" cuts the file short. The place is drawn. Default "flip".
    #[serde(default)]
    pub damage: Damage,
}

/// How a file is damaged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Damage {
    /// One bit changes.
    #[default]
    Flip,
    /// The file loses its end.
    Truncate,
}

pub(crate) static CORRUPT_FILE: FaultKind = FaultKind {
    name: "corrupt_file",
    whom: nodes_in!(corrupt_file.who),
    harms: false,
    action: |fault| {
        let CorruptFileTable { who, file, damage } = fault.corrupt_file.as_deref()?;
        Some(of_processes(
            who,
            ProcessFault::CorruptFile { file: file.clone(), truncates: *damage == Damage::Truncate },
        ))
    },
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::ForPrograms,
};

/// Looks at the settings that stand beside these kinds, so also at faults of other kinds.
fn beside_problems(fault: &FaultTable, _: &Tables<'_>) -> Vec<Wrong> {
    let mut problems = Vec::new();
    for (key, is_given, owner, has_owner) in [
        ("grace", fault.grace.is_some(), "terminate", fault.terminate.is_some()),
        ("peer", fault.peer.is_some(), "reset", fault.reset.is_some()),
        ("port", fault.port.is_some(), "reset", fault.reset.is_some()),
    ] {
        if is_given && !has_owner {
            problems.push((key, format!("`{key}` has no effect without `{owner}`"), "leave it out"));
        }
    }
    if fault.lasts.is_some() && (fault.reset.is_some() || fault.corrupt_file.is_some()) {
        let help = "leave `for` out; `every` repeats the fault";
        problems.push(("for", "this fault happens at one moment, and does not last".into(), help));
    }
    problems
}

impl FaultTable {
    /// The kind of this fault, if it is one of processes.
    pub(crate) fn of_processes(&self) -> Option<&'static str> {
        self.kinds().find(|kind| matches!(kind.drawn, Drawn::ForPrograms)).map(|kind| kind.name)
    }

    /// How long it lasts in a run. Without `for` a fault of processes is over at once, and others never end.
    pub(crate) fn length(&self) -> Option<Span> {
        self.lasts.or_else(|| self.of_processes().map(|_| Span::ZERO))
    }
}
