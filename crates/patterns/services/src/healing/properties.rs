//! Runbooks act within their limits, do not undo each other's work at once, and leave a record.

use super::guard::{Answer, Entry};
use crate::config::healing::Action;
use crate::controller::Controller;
use crate::events::NodeEvent;
use crate::message::Msg;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;

const RECORDED: Property = Property::always(
    "actions-are-recorded",
    "Each action of a runbook is in the record, with a cause for which the runbook may act",
    "After an outage people must see what the automation did, and undo it.",
);
const WITHIN: Property = Property::always(
    "actions-stay-within-the-limit",
    "In any interval of its length, runbooks act on no more instances than the limit allows",
    "A runbook that is wrong about one instance is wrong about all of them.",
);
const OPPOSITE: Property = Property::always(
    "no-action-is-undone-at-once",
    "No runbook undoes an action before the pause after it is over",
    "Two runbooks that see different gauges would add and remove the same instance for ever.",
);

/// What a controller did for its runbooks.
#[derive(Clone, Debug, Default)]
struct Seen {
    incarnation: u32,
    /// How many actions since the controller has started.
    count: usize,
    actions: Vec<(LocalTime, Action, u32)>,
}

/// Watches the actions of runbooks.
#[derive(Default)]
pub struct Healing {
    seen: OrderedMap<NodeId, Seen>,
    /// Whether an action was taken under a limit, and with a pause.
    has_limit: bool,
    has_pause: bool,
}

impl Monitor<Msg> for Healing {
    fn claims(&self) -> Vec<Property> {
        vec![RECORDED, WITHIN, OPPOSITE]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            let Some(controller) = world.actor::<Controller>(*node) else { continue };
            let Some(plan) = &*controller.guard.plan else { continue };
            let now = world.steady_clock(*node);
            let incarnation = world.incarnation(*node);
            let name = &world.info(*node).name;
            let seen = self.seen.entry(*node).or_default();
            if seen.incarnation != incarnation {
                seen.incarnation = incarnation;
                seen.count = 0;
            }
            for event in &controller.calls.deeds {
                let NodeEvent::Acted { action, instances } = event else { continue };
                seen.count += 1;
                let pause = plan.table.pause;
                self.has_limit |= plan.table.limit.is_some();
                self.has_pause |= !pause.is_zero();
                let undone =
                    |(at, before, _): &&(LocalTime, Action, u32)| now.since(*at) < pause && action.undoes(*before);
                if let Some((at, before, _)) = seen.actions.iter().find(undone) {
                    let since = now.since(*at);
                    let text = text!(
                        "{name} has the order to {} {since} after that to {}, and the pause is {pause}",
                        action.words(),
                        before.words()
                    );
                    findings.violated(&OPPOSITE, text);
                }
                seen.actions.push((now, *action, *instances));
                let per = plan.table.limit.as_ref().map_or(Span::ZERO, |limit| limit.0.per);
                let recent = seen.actions.iter().filter(|(at, ..)| now.since(*at) < per);
                let acted: u32 = recent.map(|(.., instances)| instances).sum();
                if let Some(limit) = plan.table.limit.as_ref().filter(|limit| acted > limit.0.most) {
                    let text =
                        text!("{name} acted on {acted} instances within {per}, and the limit is {}", limit.0.most);
                    findings.violated(&WITHIN, text);
                }
                let done = |entry: &&Entry| entry.answer == Answer::Done;
                let recorded = controller.guard.record().iter().filter(done).count();
                let last = controller.guard.record().last().filter(|entry| entry.at == now && entry.action == *action);
                let cause = last.and_then(|entry| Some((entry.order.value, plan.runbook(entry.order.runbook)?.1)));
                if recorded < seen.count {
                    let text =
                        text!("{name} acted {} times, and {recorded} of the actions are in its record", seen.count);
                    findings.violated(&RECORDED, text);
                } else if cause.is_none_or(|(value, runbook)| runbook.when.rule.holds(value) == Some(false)) {
                    findings.violated(&RECORDED, text!("{name} records no cause for the order to {}", action.words()));
                }
            }
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        for (is_met, property, lack) in [
            (self.seen.values().any(|seen| !seen.actions.is_empty()), RECORDED, "no runbook acted"),
            (self.has_limit, WITHIN, "no runbook acted under a `limit`"),
            (self.has_pause, OPPOSITE, "no runbook acted with a `pause`"),
        ] {
            if !is_met {
                findings.untested(property.name, lack);
            }
        }
    }
}
