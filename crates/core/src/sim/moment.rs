//! Moments that faults wait for: a node receives a message, sends one, or writes to its disk.
//!
//! Some bugs need a crash at one moment, such as between two steps of a transaction, and its time is not known before the run. So a fault
//! may wait from its time on. It begins right after the event in which the moment comes, and can target the node where that happened.

use super::fault::{Action, Targets};
use crate::actor::Cue;
use crate::engine::Span;

/// What a node does at a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeEvent {
    /// It receives a message.
    Receives,
    Sends,
    Writes,
}

/// What a fault waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    pub deed: NodeEvent,
    /// Only with messages of this kind.
    pub kind: Option<String>,
    /// In place of these two: what a real program does.
    pub cue: Option<Cue>,
    /// The nodes that count, chosen when the fault begins to wait.
    pub on: Targets,
    /// How often they do it until the fault begins, all together; at least once.
    pub nth: u64,
    /// How long after that the fault begins.
    pub after: Span,
    /// How long the fault waits; `None` is to the end of the run.
    pub within: Option<Span>,
}

impl Moment {
    /// The first time that any server does this.
    pub fn new(event: NodeEvent) -> Self {
        Self { deed: event, kind: None, cue: None, on: Targets::All, nth: 1, after: Span::ZERO, within: None }
    }
}

/// The role of the node where the moment comes. No node has it.
const THERE: &str = "where it happens";

impl Targets {
    /// The node where the moment comes that the fault waits for.
    ///
    /// It is written as a role. A variant would change the [keys](super::fault::Fault::keys) of faults, and so the runs of stored seeds.
    pub fn there() -> Self {
        Self::Role(THERE.into())
    }

    /// Whether this is the node where the moment comes.
    pub fn is_there(&self) -> bool {
        matches!(self, Self::Role(role) if role == THERE)
    }
}

/// Names the node where the moment came, wherever the action means it.
pub(super) fn aim(action: &mut Action, node: &str) {
    let whom: Vec<&mut Targets> = match action {
        Action::Surge(_) => Vec::new(),
        Action::Partition(groups) => groups.iter_mut().collect(),
        Action::Crash(who) | Action::Pause(who) | Action::Node(who, _) | Action::Bridge(who) | Action::Ring(who) => {
            vec![who]
        }
        Action::OneWay(links) | Action::Window(links, _) => vec![&mut links.from, &mut links.to],
    };
    for who in whom.into_iter().filter(|who| who.is_there()) {
        *who = Targets::Named(vec![node.to_owned()]);
    }
}
