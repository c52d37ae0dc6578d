//! Bounds of a check that contradict each other, and schedules that no run can follow.

use super::{Collector, no_such_node, node_names};
use crate::file::Scenario;
use crate::pattern::about::About;
use crate::reading::diagnostic::help_for;
use crate::tables::check::{CheckTable, Clocks, Most};
use faultlab_check::exhaustive::bounds::{MOST_ALIKE, MOST_NAMED};
use faultlab_core::engine::trace::NodeInfo;

/// Each step of a schedule is looked at for each message.
const MOST_STEPS: usize = 20_000;

/// What is wrong with `[check]`.
pub(super) fn bounds(file: &Scenario, about: &About, infos: &[NodeInfo], found: &mut Collector<'_>) {
    let Some(check) = &file.check else { return };
    let fifo = file.network.fifo || file.network.link.iter().any(|link| link.fifo == Some(true));
    let mut refuse = |wrong: bool, key, message: &str, help: &str| {
        if wrong {
            found.add(&["check", key], message, help);
        }
    };
    refuse(check.messages == Most(Some(0)), "messages", "`messages` is 0, so none arrives", "choose at least 1");
    refuse(check.choices < 2, "choices", "a choice needs its first and its last value", "choose at least 2");
    let many = format!("at most {MOST_NAMED} timers can have a bound of their own");
    refuse(check.timer.len() > MOST_NAMED, "timer", &many, "use a shorter text that several timers share");
    let covered = "without `liveness` or links that keep their order, a check covers any number of lost messages";
    refuse(check.losses > 0 && !fifo && !check.liveness, "losses", covered, "leave `losses` out");
    if check.liveness {
        let bounded = check.timer.values().chain([&check.timers]).all(|most| most.0.is_some());
        refuse(bounded, "liveness", "in a fair run timers go on firing", "write timers = \"any\"");
        let running = check.clocks == Clocks::Running;
        refuse(running, "liveness", "no state comes back while clocks run", "write clocks = \"stopped\"");
        refuse(check.duplicates.0.is_none(), "duplicates", "in a fair run faults come to an end", "write a number");
        refuse(!check.late_messages, "late_messages", "in a fair run messages arrive", "leave it out");
        refuse(check.alike.is_some(), "alike", "symmetry can hide a cycle", "leave out `alike` or `liveness`");
    }
    for name in check.at_most.keys().filter(|name| !about.gauges.contains(&name.as_str())) {
        let help = match about.gauges.is_empty() {
            true => "this pattern has no gauges: bound its timers".to_owned(),
            false => help_for("gauges", name, about.gauges.iter().copied()),
        };
        found.add(&["check", "at_most", name], format!("there is no gauge `{name}`"), help);
    }
    selectors(check, infos, found);
}

fn selectors(check: &CheckTable, infos: &[NodeInfo], found: &mut Collector<'_>) {
    for (key, selector) in [("may_crash", &check.may_crash), ("alike", &check.alike)] {
        let (place, Some(selector)) = (["check", key], selector) else { continue };
        let Some(nodes) = selector.fixed_nodes(infos) else {
            let help = "these nodes are named before a run begins: use names, globs or a region";
            found.add(&place, format!("`{key}` cannot be {}", selector.0), help);
            continue;
        };
        let are_servers = nodes.iter().all(|node| !infos[*node].client);
        if nodes.is_empty() {
            no_such_node(&place, selector, infos, found);
        } else if key == "alike" && !(are_servers && (2..=MOST_ALIKE).contains(&nodes.len())) {
            let message = format!("`alike` must name 2 to {MOST_ALIKE} servers, and no client");
            found.add(&place, message, "write such as alike = [\"n2\", \"n3\"]");
        }
    }
}

/// What is wrong with `[schedule]`.
pub(super) fn schedule(file: &Scenario, infos: &[NodeInfo], found: &mut Collector<'_>) {
    let Some(schedule) = &file.schedule else { return };
    if !file.fault.is_empty() || file.nemesis.is_some() || file.expect.settle.is_some() {
        let help = "leave out [[fault]], [nemesis] and `settle`, or the schedule";
        found.add(&["schedule"], "nothing happens in a run with a schedule but its steps", help);
    }
    let steps = 1..=schedule.steps.len();
    if steps.is_empty() || *steps.end() > MOST_STEPS {
        let message = format!("a schedule has 1 to {MOST_STEPS} steps");
        return found.add(&["schedule", "steps"], message, "`faultlab check` writes one when a property breaks");
    }
    if schedule.repeats_after.is_some_and(|stem| !steps.contains(&stem)) {
        found.add(&["schedule", "repeats_after"], "there is no such step", format!("choose 1 to {}", steps.end()));
    }
    for (index, step) in schedule.steps.iter().enumerate() {
        let place = ["schedule", "steps", &index.to_string()];
        let is_unknown = |name: &&String| !infos.iter().any(|info| info.name == **name);
        if let Some(name) = step.from.iter().chain([&step.node]).find(is_unknown) {
            found.add(&place, format!("no node is called `{name}`"), help_for("nodes", name, node_names(infos)));
        } else if step.scheduled(infos).is_none() {
            found.add(&place, "the step is incomplete", "a timer needs `name`, and a message needs `name` and `from`");
        } else if step.at > file.duration {
            found.add(&place, format!("the run is over at {}", file.duration), "run longer");
        } else if index > 0 && step.at < schedule.steps[index - 1].at {
            found.add(&place, "the step is earlier than the one before", "write the steps in their order");
        }
    }
}
