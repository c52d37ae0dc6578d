//! Nodes that crash, stand still or are slow.

use super::MAX_FACTOR;
use super::{Draw, Drawn, FaultKind, Tables, Whom, Wrong, at_nodes, fits, no_problems, nodes_in};
use crate::faults::table::FaultTable;
use crate::tables::select::Selector;
use faultlab_core::engine::{Factor, Span, SpanRange};
use faultlab_core::sim::fault::{Action, Targets};
use faultlab_core::sim::node_fault::{NodeFault, Slowness};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(crate) static CRASH: FaultKind = FaultKind {
    name: "crash",
    whom: nodes_in!(crash),
    harms: true,
    action: crash,
    problems: crash_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&DRAW_CRASH, &DRAW_RESTART_OF_ALL]),
};

pub(crate) static DRAW_CRASH: Draw =
    Draw { place: 2, servers: 1, fill: |fault, targets, rng| fault.crash = Some(targets.some(rng)) };

pub(crate) static DRAW_RESTART_OF_ALL: Draw =
    Draw { place: 6, servers: 1, fill: |fault, _, _| fault.crash = Some(Selector(Targets::All)) };

fn crash(fault: &FaultTable) -> Option<Action> {
    let who = fault.crash.as_ref()?;
    if !fault.wipe && fault.restart_delay.is_none() {
        return Some(Action::Crash(who.0.clone()));
    }
    let restart_delay = fault.restart_delay.unwrap_or(SpanRange::exactly(Span::ZERO));
    Some(at_nodes(who, NodeFault::Crash { wipe: fault.wipe, restart_delay }))
}

/// Looks at what belongs to a crash and stands beside it, so also at faults of other kinds.
fn crash_problems(fault: &FaultTable, _: &Tables<'_>) -> Vec<Wrong> {
    let mut problems = Vec::new();
    let mut wrong = |key, message: &str, help| problems.push((key, message.to_owned(), help));
    if fault.crash.is_none() && fault.wipe {
        wrong("wipe", "`wipe` has no effect without `crash`", "add `crash`, or leave it out");
    }
    match (&fault.restart_delay, &fault.crash, fault.lasts) {
        (Some(_), None, _) => {
            let message = "`restart_delay` has no effect without `crash`";
            wrong("restart_delay", message, "add `crash`, or leave it out");
        }
        (Some(_), Some(_), None) => {
            wrong("restart_delay", "these nodes never restart", "add `for`: how long they are down");
        }
        _ => {}
    }
    problems
}

pub(crate) static PAUSE: FaultKind = FaultKind {
    name: "pause",
    whom: nodes_in!(pause),
    harms: true,
    action: |fault| fault.pause.as_ref().map(|who| Action::Pause(who.0.clone())),
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&DRAW_PAUSE]),
};

pub(crate) static DRAW_PAUSE: Draw =
    Draw { place: 3, servers: 1, fill: |fault, targets, rng| fault.pause = Some(targets.some(rng)) };

/// Nodes that are slower by a factor.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SlowTable {
    /// The nodes.
    pub who: Selector,
    /// The factor for work, from 1 to 1000, such as 1.3. It multiplies `[nodes] work` and the work that the pattern itself
    /// does. Most patterns do none, and then `[nodes] work` must not be "0s". Default 1.
    #[serde(default)]
    #[schemars(with = "f64", range(min = 1, max = 1000))]
    pub work: Factor,
    /// The factor for disk syncs that begin during the fault, from 1 to 1000. Default 1.
    #[serde(default)]
    #[schemars(with = "f64", range(min = 1, max = 1000))]
    pub disk: Factor,
}

pub(crate) static SLOW: FaultKind = FaultKind {
    name: "slow",
    whom: nodes_in!(slow.who),
    harms: false,
    action: |fault| {
        let SlowTable { who, work, disk } = fault.slow.as_ref()?;
        Some(at_nodes(who, NodeFault::Slow(Slowness { work: *work, disk: *disk })))
    },
    problems: slow_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&DRAW_SLOW_DISK]),
};

pub(crate) static DRAW_SLOW_DISK: Draw = Draw {
    place: 5,
    servers: 1,
    fill: |fault, targets, rng| {
        let disk = Factor::whole(2 << rng.below(6));
        fault.slow = Some(SlowTable { who: targets.some(rng), work: Factor::ONE, disk });
    },
};

fn slow_problems(fault: &FaultTable, tables: &Tables<'_>) -> Vec<Wrong> {
    let Some(slow) = &fault.slow else { return Vec::new() };
    let mut problems = Vec::new();
    let mut wrong = |message: &str, help| problems.push(("slow", message.to_owned(), help));
    let SlowTable { work, disk, .. } = *slow;
    for (name, factor) in [("work", work), ("disk", disk)] {
        if !(Factor::ONE..=MAX_FACTOR).contains(&factor) {
            let message = format!("`{name}` is {factor}, but a factor lies between 1 and {MAX_FACTOR}");
            wrong(&message, "write such as slow = { who = \"n1\", disk = 10 }");
        }
    }
    if work == Factor::ONE && disk == Factor::ONE {
        let help = "give `work`, `disk` or both a factor, such as disk = 10";
        wrong("both factors are 1, so nothing is slower", help);
    }
    if work > Factor::ONE && tables.nodes.work.is_zero() && !tables.works {
        let message = "`work` multiplies the time of one input, and `[nodes] work` is 0s";
        wrong(message, "say how long an input takes, such as [nodes] work = \"100us\"");
    }
    if disk > Factor::ONE && tables.disk.sync.distribution().is_zero() {
        let help = "give syncs a length, such as [disk] sync = \"1ms\"";
        wrong("syncs take no time, however slow the disk is", help);
    }
    problems
}
