//! The rules of SWIM's probes, and of Lifeguard's local health.

use super::{Ruling, Step, WITNESS, must};
use crate::gossip::ProbeOrder;
use crate::gossip::message::{Msg, Probe, Timer};
use crate::gossip::view::{Record, Status};
use faultlab_core::actor::Input;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;

#[derive(Default)]
pub(super) struct Probes {
    last: Option<Probe>,
    /// The record of its target when it began, until the answer comes.
    unanswered: Option<Record>,
    /// Its helpers, and whether each has sent a nack.
    helpers: OrderedMap<NodeId, bool>,
    /// How often each member was probed since the view last changed.
    turns: OrderedMap<NodeId, u32>,
    health: u32,
}

impl Probes {
    /// The member whose probe fails in this step.
    pub(super) fn missed(&self, step: &Step) -> Option<(NodeId, Record)> {
        step.fired(Timer::Period).then_some((self.last?.target, self.unanswered?))
    }

    pub(super) fn judge(&mut self, step: &Step) -> Ruling {
        if !step.changed.is_empty() {
            self.turns.clear();
        }
        self.score(step)?;
        if step.fired(Timer::Period) {
            self.begin(step)?;
        } else if step.fired(Timer::Indirect)
            && let Some(probe) = self.last
        {
            self.helpers = step.exchange.sent().map(|(helper, _)| (helper, false)).collect();
            let count = self.unanswered.map_or(0, |_| step.config.indirect_checks);
            let helps = |node| node != probe.target && step.record(node).status == Status::Alive;
            must(
                step.contacts(count, &helps),
                "ask `indirect_checks` alive members, if and only if the target is silent",
            )?;
        }
        answers(step)
    }

    /// Lifeguard: a refutation, a missing nack and a failed probe without helpers cost a point each. An answer earns one.
    fn score(&mut self, step: &Step) -> Ruling {
        let silent = if self.helpers.is_empty() { 1 } else { self.helpers.values().filter(|nack| !**nack).count() };
        let points = self.missed(step).map_or(step.is_accused().into(), |_| silent as u32);
        let mut due = (self.health + points).min(step.config.awareness_max - 1);
        match step.received() {
            Some((_, Msg::Ack(probe, _))) if Some(*probe) == self.last => {
                due = due.saturating_sub(self.unanswered.take().is_some().into());
            }
            Some((from, Msg::Nack(probe))) if Some(*probe) == self.last => {
                self.helpers.entry(from).and_modify(|nack| *nack = true);
            }
            _ => {}
        }
        self.health = step.member.health();
        must(self.health == due, "count answers, missing nacks and refutations in its health score")
    }

    fn begin(&mut self, step: &Step) -> Ruling {
        let (config, factor) = (step.config, u64::from(self.health) + 1);
        let is_live = |node| step.record(node).is_live();
        self.unanswered = None;
        self.helpers.clear();
        must(step.armed(Timer::Period) == Some(config.probe_interval * factor), "scale its period by its health")?;
        must(step.contacts(1, &is_live), "ping one other live member")?;
        let Some((target, Msg::Ping(probe, _))) = step.exchange.sent().next() else { return Ok(()) };
        self.unanswered = Some(step.record(target));
        must(self.last.replace(*probe).is_none_or(|last| last.number < probe.number), "give the probe a new number")?;
        must(step.armed(Timer::Indirect) == Some(config.probe_timeout * factor), "scale its timeout by its health")?;
        *self.turns.entry(target).or_default() += 1;
        // The count may begin in the middle of a pass, and each pass has its own order.
        let turns = |node| self.turns.get(&node).copied().unwrap_or(0);
        let is_fair = step.others().all(|node| !is_live(node) || turns(target) <= turns(node) + 2);
        must(is_fair || config.probe_order == ProbeOrder::Random, "probe each live member once in a pass")
    }
}

/// What a member does for the probes of others.
fn answers(step: &Step) -> Ruling {
    match (step.received(), &step.exchange.input) {
        (Some((from, Msg::Ping(..))), _) => must(step.sends(from, "ack"), "answer"),
        (Some((_, Msg::PingRequest(probe, _))), _) => {
            must(step.exchange.sent().next().is_some(), "help")?;
            let owes_nack = step.sends(probe.target, "ping") && step.config.awareness_max > 1;
            must(
                step.armed(Timer::Nack(*probe)).is_some() == owes_nack,
                "schedule a nack if and only if Lifeguard is on",
            )
        }
        (Some((_, Msg::Ack(probe, _))), _) if probe.origin != WITNESS => {
            must(step.sends(probe.origin, "ack") && step.disarmed(Timer::Nack(*probe)), "forward it in place of a nack")
        }
        (_, Input::Timer(Timer::Nack(probe))) => must(step.sends(probe.origin, "nack"), "send a nack"),
        _ => Ok(()),
    }
}
