//! `[check]` as the search needs it, and as a report says it.

use crate::running::blueprint::Blueprint;
use crate::tables::check::{CheckTable, Clocks, When};
use crate::tables::select::Selector;
use faultlab_check::exhaustive::bounds::Bounds;
use faultlab_core::engine::NodeId;

pub(super) fn of(table: &CheckTable, run: &Blueprint, ignored: Vec<String>) -> Bounds {
    let nodes = |selector: &Option<Selector>| selector.as_ref()?.fixed_nodes(&run.nodes);
    let crashing = nodes(&table.may_crash);
    let may_crash = |node: usize| crashing.as_ref().map_or(!run.nodes[node].client, |all| all.contains(&node));
    let mut fifo = vec![if run.network.fifo { u32::MAX } else { 0 }; run.nodes.len()];
    for (from, to, link) in &run.links {
        fifo[to.index()] = fifo[to.index()] & !(1 << from.0) | u32::from(link.fifo) << from.0;
    }
    Bounds {
        names: run.nodes.iter().map(|info| info.name.clone()).collect(),
        is_client: run.nodes.iter().map(|info| info.client).collect(),
        crashes: table.crashes,
        may_crash: (0..run.nodes.len()).map(may_crash).collect(),
        losses: table.losses,
        duplicates: table.duplicates.0,
        timers: table.timers.0,
        named_timers: table.timer.iter().map(|(name, most)| (name.clone(), most.0)).collect(),
        messages: table.messages.0,
        late_messages: table.late_messages,
        fifo,
        choices: table.choices.into(),
        clocks_run: table.clocks == Clocks::Running,
        syncs_at_once: table.syncs.map_or(run.machines.barrier, |when| when == When::AtOnce),
        asks_at_once: table.requests == When::AtOnce,
        alike: nodes(&table.alike).into_iter().flatten().map(|node| NodeId(node as u32)).collect(),
        liveness: table.liveness,
        ignored,
    }
}

/// Everything that limits the runs of a search, also where the file left it to a default.
pub(super) fn words(table: &CheckTable, bounds: &Bounds, operations: usize, choices_left_out: bool) -> Vec<String> {
    let count = |most: Option<usize>, thing: &str, ending: &str| match most {
        None => format!("any {thing}{ending}"),
        Some(0) => format!("no {thing}"),
        Some(1) => format!("1 {thing}"),
        Some(most) => format!("{most} {thing}{ending}"),
    };
    let most = |most: Option<u8>, thing: &str, ending| count(most.map(usize::from), thing, ending);
    let mut all = vec![count(Some(operations), "operation", "s")];
    all.extend(bounds.named_timers.iter().map(|(name, bound)| most(*bound, &format!("`{name}` timer"), "s")));
    all.push(most(bounds.timers, if table.timer.is_empty() { "timer" } else { "other timer" }, "s"));
    let whose = table.may_crash.as_ref().map(|nodes| format!(" of {}", nodes.0)).unwrap_or_default();
    all.push(most(Some(bounds.crashes), "crash", "es") + &whose);
    let (fifo, losses) = (bounds.fifo.iter().any(|senders| *senders != 0), most(Some(bounds.losses), "loss", "es"));
    all.push(match (bounds.liveness, fifo) {
        (true, false) => losses,
        (true, true) => format!("{losses}, ordered links"),
        (false, true) => format!("{losses} on ordered links"),
        (false, false) => most(None, "loss", "es"),
    });
    all.push(most(bounds.duplicates, "duplicate", "s"));
    all.extend(bounds.messages.map(|messages| most(Some(messages), "message", "s") + " on a link"));
    all.extend((!bounds.late_messages).then(|| "no message outlasts a timer".into()));
    all.extend(table.at_most.iter().map(|(gauge, most)| format!("{gauge} up to {most}")));
    all.extend(choices_left_out.then(|| format!("at most {} values of a choice", bounds.choices)));
    all.push(if bounds.clocks_run { "only timers take time" } else { "stopped clocks" }.into());
    all.extend(bounds.syncs_at_once.then(|| "syncs at once".into()));
    all.extend(bounds.asks_at_once.then(|| "requests at once".into()));
    all.extend(table.alike.as_ref().map(|nodes| format!("{} alike", nodes.0)));
    all
}
