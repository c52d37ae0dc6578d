//! The rules of dissemination: which rumours a member keeps, what its packets carry, and which members get them.

use super::{Ruling, Step, WITNESS, must};
use crate::gossip::Dissemination;
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::Status;
use faultlab_core::actor::Effect;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Default)]
pub(super) struct Rumours {
    /// The rumours from before the step, and how often each had been sent.
    queue: Vec<(Rumour, u32)>,
    /// When each record last changed.
    changed: OrderedMap<NodeId, LocalTime>,
    is_scheduled: bool,
    /// Whether the step before was a round of gossip.
    follows_round: bool,
}

/// How many messages of the step carry a rumour about this node.
fn copies(step: &Step, about: NodeId) -> u32 {
    let packets = step.exchange.sent().filter(|(_, message)| !matches!(message, Msg::Known(_)));
    packets.flat_map(|(_, message)| message.rumours()).filter(|rumour| rumour.about == about).count() as u32
}

impl Rumours {
    pub(super) fn judge(&mut self, step: &Step) -> Ruling {
        for node in &step.changed {
            self.changed.insert(*node, step.clock);
        }
        let packets = step.exchange.sent().try_for_each(|(to, message)| self.packet(step, to, message));
        let ruling = self.keeps(step).and(packets).and(self.rounds(step)).and(self.answers(step));
        self.queue.clear();
        self.queue.extend(step.member.rumours());
        self.follows_round = step.fired(Timer::Gossip);
        ruling
    }

    /// News, which includes a confirmation, stays until it has been sent often enough.
    fn keeps(&self, step: &Step) -> Ruling {
        let limit = |members| step.config.retransmit_mult * if members < 10 { 1 } else { 2 };
        for (rumour, sent) in step.member.rumours() {
            must(rumour.record >= step.record(rumour.about), "drop a rumour that is out of date")?;
            must(sent < limit(step.config.nodes()), "drop a rumour that it has sent often enough")?;
        }
        let known = if let Some((_, Msg::Known(known))) = step.received() { &known[..] } else { &[] };
        let confirmed = step.exchange.effects.iter().filter_map(|effect| match effect {
            Effect::Arm { timer: Timer::Suspicion(node), .. } => Some(node),
            _ => None,
        });
        let news = step.changed.iter().chain(confirmed).map(|node| (*node, 0));
        news.chain(self.queue.iter().map(|(rumour, sent)| (rumour.about, *sent))).try_for_each(|(about, sent)| {
            let is_served = step.member.rumours().any(|(rumour, _)| rumour.about == about)
                || sent + copies(step, about) >= limit(step.member.view().live())
                || known.iter().any(|rumour| rumour.about == about);
            must(is_served, "keep a rumour until it has sent it as often as `retransmit_mult` says")
        })
    }

    fn packet(&self, step: &Step, to: NodeId, message: &Msg) -> Ruling {
        let packet = message.rumours();
        let count = |node| packet.iter().filter(|rumour| rumour.about == node).count();
        must(packet.iter().all(|rumour| count(rumour.about) == 1), "send at most one rumour about each member")?;
        must(!packet.is_empty() || !matches!(message, Msg::Push(_) | Msg::Known(_)), "stay silent without rumours")?;
        match message {
            Msg::Heartbeat(_) if !step.record(to).is_live() => return Ok(()),
            Msg::Ping(..) | Msg::Heartbeat(_) if step.record(to).status == Status::Suspect => {
                must(count(to) == 1, "tell the suspect about the suspicion")?;
            }
            Msg::Ping(..) | Msg::Heartbeat(_) if step.fired(Timer::Period) && count(to) > 0 => {
                must(self.queue.iter().any(|(rumour, _)| rumour.about == to), "send only news")?;
            }
            Msg::Ping(..) | Msg::Heartbeat(_) | Msg::PingRequest(..) | Msg::Ack(..) => {}
            _ if step.fired(Timer::Gossip) && step.config.dissemination != Dissemination::Pull => {}
            _ => return Ok(()),
        }
        let left_behind = step.member.rumours().filter(|(rumour, _)| count(rumour.about) == 0);
        let Some(least) = left_behind.map(|(_, sent)| sent).min() else { return Ok(()) };
        must(packet.len() >= step.config.packet_rumours as usize, "fill its packet")?;
        // The records of the sender and the receiver may travel out of turn.
        let mut taken =
            step.member.rumours().filter(|(it, _)| count(it.about) > 0 && ![to, WITNESS].contains(&it.about));
        must(
            taken.all(|(it, sent)| sent <= least + copies(step, it.about)),
            "prefer the rumours that it has sent least",
        )
    }

    fn rounds(&mut self, step: &Step) -> Ruling {
        let (config, is_round, arms) = (step.config, step.fired(Timer::Gossip), step.armed(Timer::Gossip).is_some());
        let has_work = config.dissemination != Dissemination::Push || step.member.backlog() > 0;
        let was_scheduled = self.is_scheduled && !is_round;
        self.is_scheduled = was_scheduled || arms;
        must(self.is_scheduled || !has_work, "schedule a round of gossip")?;
        must(!(was_scheduled && arms), "keep the time of its next round")?;
        if !is_round {
            return Ok(());
        }
        must(
            step.armed(Timer::Gossip) == has_work.then_some(config.gossip_interval),
            "go on with rounds just while it needs them",
        )?;
        let is_recent = |node| self.changed.get(&node).is_some_and(|at| step.clock.since(*at) < config.gossip_to_dead);
        let listens = |node| step.record(node).is_live() || step.record(node).status == Status::Dead && is_recent(node);
        let count = if has_work { config.fanout } else { config.fanout.min(step.exchange.sent().count() as u32) };
        must(step.contacts(count, &listens), "gossip to `fanout` members that are live or have died lately")
    }

    fn answers(&self, step: &Step) -> Ruling {
        let answer = step.exchange.sent().next().map_or(&[][..], |(_, message)| message.rumours());
        match step.received() {
            Some((_, Msg::Pull(brought))) => {
                must(answer.iter().all(|it| !step.changed.contains(&it.about)), "leave out what the pull has brought")?;
                let is_owed = self.follows_round && brought.is_empty() && !self.queue.is_empty();
                must(!is_owed || !answer.is_empty(), "answer with its rumours")
            }
            Some((_, Msg::Push(pushed))) => {
                let is_old =
                    |it: &&Rumour| step.config.lose_interest.is_some() && step.before.get(it.about) >= it.record;
                must(
                    pushed.iter().filter(is_old).eq(answer),
                    "name the rumours that it knew, if and only if `lose_interest` is set",
                )
            }
            Some((_, Msg::Known(known))) if step.config.lose_interest == Some(1) => {
                must(step.member.rumours().all(|(rumour, _)| !known.contains(&rumour)), "lose interest")
            }
            _ => Ok(()),
        }
    }
}
