//! `[schedule]`: every event of a run, as `faultlab check` writes a counterexample.

use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::schedule::{Cue, Label, Schedule, Scheduled};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Every event of the run, in place of random choices. A message that no step receives is lost. `faultlab check` writes this table.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ScheduleTable {
    /// The steps after so many are a cycle in which a node waits for ever.
    pub(crate) repeats_after: Option<usize>,
    /// The timers that need not fire in that cycle: ["c1 GiveUp"].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    timers_off: Vec<String>,
    /// The events, in their order.
    pub(crate) steps: Vec<StepTable>,
}

/// One event at one node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct StepTable {
    /// When it happens.
    pub(crate) at: Span,
    /// The name of the node.
    pub(crate) node: String,
    /// What happens.
    event: StepKind,
    /// The kind of the message, or the name of the timer.
    name: Option<String>,
    /// The sender of the message.
    pub(crate) from: Option<String>,
    /// Which message of this kind from this sender, or which operation of the workload. Default: 1, the first.
    number: Option<u16>,
    /// The results of the handler's random choices. For a crash: 1 for each write that survives, and 0 for each that does not.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    choices: Vec<u64>,
}

/// What happens to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum StepKind {
    /// It starts, or restarts.
    Start,
    /// A message arrives.
    Receive,
    /// A copy of a message arrives, and the message stays in flight.
    ReceiveCopy,
    /// A message to it is lost.
    Lose,
    /// A timer fires.
    Timer,
    /// It begins an operation.
    Operation,
    /// Its writes become durable.
    Sync,
    /// It crashes.
    Crash,
}

impl ScheduleTable {
    pub(crate) fn of(schedule: &Schedule, nodes: &[NodeInfo]) -> Self {
        let steps = schedule.steps.iter().map(|step| StepTable::of(step, nodes)).collect();
        Self { repeats_after: schedule.repeats_after, timers_off: schedule.timers_off.clone(), steps }
    }

    /// The schedule of a valid table.
    pub(crate) fn schedule(&self, nodes: &[NodeInfo]) -> Schedule {
        let steps = self.steps.iter().filter_map(|step| step.scheduled(nodes)).collect();
        Schedule { steps, repeats_after: self.repeats_after, timers_off: self.timers_off.clone() }
    }
}

impl StepTable {
    fn of(step: &Scheduled, nodes: &[NodeInfo]) -> Self {
        let node = |node: NodeId| nodes[node.index()].name.clone();
        let of = |event, label: &Label| (event, Some(label.kind.clone()), Some(node(label.from)), label.number as u16);
        let (event, name, from, number) = match &step.cue {
            Cue::Start => (StepKind::Start, None, None, 1),
            Cue::Receive { message, duplicated: false } => of(StepKind::Receive, message),
            Cue::Receive { message, duplicated: true } => of(StepKind::ReceiveCopy, message),
            Cue::Lose(message) => of(StepKind::Lose, message),
            Cue::Timer(name) => (StepKind::Timer, Some(name.clone()), None, 1),
            Cue::Ask(number) => (StepKind::Operation, None, None, *number as u16),
            Cue::Sync => (StepKind::Sync, None, None, 1),
            Cue::Crash => (StepKind::Crash, None, None, 1),
        };
        let (at, number) = (step.at.since(Time::ZERO), (number != 1).then_some(number));
        Self { at, node: node(step.node), event, name, from, number, choices: step.choices.clone() }
    }

    /// `None` if it names no node, or lacks what its event needs.
    pub(crate) fn scheduled(&self, nodes: &[NodeInfo]) -> Option<Scheduled> {
        let node = |name: &String| nodes.iter().position(|info| info.name == *name).map(|place| NodeId(place as u32));
        let number = self.number.unwrap_or(1);
        let label =
            || Some(Label { from: node(self.from.as_ref()?)?, kind: self.name.clone()?, number: number.into() });
        let cue = match self.event {
            StepKind::Start => Cue::Start,
            StepKind::Receive => Cue::Receive { message: label()?, duplicated: false },
            StepKind::ReceiveCopy => Cue::Receive { message: label()?, duplicated: true },
            StepKind::Lose => Cue::Lose(label()?),
            StepKind::Timer => Cue::Timer(self.name.clone()?),
            StepKind::Operation => Cue::Ask(number.into()),
            StepKind::Sync => Cue::Sync,
            StepKind::Crash => Cue::Crash,
        };
        Some(Scheduled { at: Time::ZERO + self.at, node: node(&self.node)?, cue, choices: self.choices.clone() })
    }
}
