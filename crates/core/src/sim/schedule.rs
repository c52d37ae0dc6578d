//! A run that leaves nothing to chance: every event, with its moment.
//!
//! A model checker writes its counterexample as a schedule. A world that [follows](super::World::follow) one draws no delay and no
//! choice. It takes exactly these steps, and a message that no step receives is lost.

use crate::engine::trace::Delivery;
use crate::engine::{NodeId, Time};

#[derive(Clone, Debug, Default)]
pub struct Schedule {
    pub steps: Vec<Scheduled>,
    /// The steps after so many repeat for ever. If there are none, nothing happens any more.
    pub repeats_after: Option<usize>,
    /// The timers that need not fire in that cycle, each behind the name of its node.
    pub timers_off: Vec<String>,
}

#[derive(Clone, Debug)]
pub struct Scheduled {
    pub at: Time,
    pub node: NodeId,
    pub cue: Cue,
    /// What the handler chooses, or which writes a crash keeps. Further choices are 0.
    pub choices: Vec<u64>,
}

/// What happens to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Cue {
    Start,
    /// A message arrives. If it is `duplicated`, a copy stays in flight.
    Receive {
        message: Label,
        duplicated: bool,
    },
    /// A message to the node is lost.
    Lose(Label),
    /// The timer with this name fires.
    Timer(String),
    /// The operation with this number begins.
    Ask(u64),
    Sync,
    Crash,
}

/// Names a message for its receiver: the second `vote` from n1.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Label {
    pub from: NodeId,
    pub kind: String,
    /// Counts from one.
    pub number: u32,
}

/// Gives labels to messages in the order in which they are sent.
#[derive(Debug, Default)]
pub struct Labels(Vec<(NodeId, NodeId, &'static str)>);

impl Labels {
    pub fn next(&mut self, from: NodeId, to: NodeId, kind: &'static str) -> Label {
        self.0.push((from, to, kind));
        let number = self.0.iter().filter(|sent| **sent == (from, to, kind)).count() as u32;
        Label { from, kind: kind.to_owned(), number }
    }
}

impl Schedule {
    /// How many operations of the workload it needs.
    pub(super) fn operations(&self) -> u64 {
        let asked = |step: &Scheduled| if let Cue::Ask(number) = step.cue { number } else { 0 };
        self.steps.iter().map(asked).max().unwrap_or(0)
    }

    /// What the trace says of a message when it is sent.
    pub(super) fn passage(&self, to: NodeId, label: &Label, end: Time) -> Delivery {
        let steps = || self.steps.iter().filter(|step| step.node == to);
        let mut arrivals = steps().filter(|step| matches!(&step.cue, Cue::Receive { message, .. } if message == label));
        let lost = steps().any(|step| matches!(&step.cue, Cue::Lose(message) if message == label));
        match (arrivals.next(), arrivals.next()) {
            (Some(first), Some(second)) => Delivery::Duplicated { at: first.at, again: second.at },
            (Some(first), None) => Delivery::Arrives { at: first.at },
            // It arrives in the next round of the cycle.
            (None, _) if self.repeats_after.is_some() && !lost => Delivery::Arrives { at: end },
            (None, _) => Delivery::Lost,
        }
    }
}
