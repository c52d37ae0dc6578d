//! Dissemination: news spreads like an infection.
//!
//! A member sends each rumour a limited number of times, in rounds of gossip and on the back of probes. A packet has limited room, and
//! the rumours that were sent least often come first.

use super::Member;
use crate::gossip::Dissemination;
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::Status;
use faultlab_core::actor::Context;
use faultlab_core::engine::{NodeId, Span, SpanRange};

/// The rumours that a member still spreads, at most one about each member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Queue {
    /// The most urgent one is the last.
    entries: Vec<Entry>,
    /// Whether the timer for the next round runs. A member that only pushes needs none while it has no rumours.
    is_scheduled: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Entry {
    rumour: Rumour,
    sent: u32,
    /// Whether it arrived after the last round began.
    is_fresh: bool,
}

impl Queue {
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Fills a packet, and forgets the rumours that have been sent `limit` times.
    fn take(&mut self, room: u32, limit: u32, with_fresh: bool) -> Vec<Rumour> {
        let due = self.entries.iter_mut().rev().filter(|entry| with_fresh || !entry.is_fresh);
        let send = |entry: &mut Entry| {
            entry.sent += 1;
            entry.rumour
        };
        let packet = due.take(room as usize).map(send).collect();
        self.entries.retain(|entry| entry.sent < limit);
        self.entries.sort_by_key(|entry| std::cmp::Reverse(entry.sent));
        packet
    }
}

impl Member {
    /// Queues a rumour in place of an older one about the same member.
    pub(super) fn spread(&mut self, rumour: Rumour, ctx: &mut Context<Msg>) {
        self.rumours.entries.retain(|entry| entry.rumour.about != rumour.about);
        self.rumours.entries.push(Entry { rumour, sent: 0, is_fresh: true });
        self.resume_gossip(ctx);
    }

    fn needs_rounds(&self) -> bool {
        self.config.dissemination != Dissemination::Push || self.backlog() > 0
    }

    /// Schedules the next round, unless it is scheduled or not needed.
    pub(super) fn resume_gossip(&mut self, ctx: &mut Context<Msg>) {
        if self.rumours.is_scheduled || !self.needs_rounds() {
            return;
        }
        self.rumours.is_scheduled = true;
        let interval = self.config.gossip_interval;
        let wait = match self.config.lockstep {
            true => SpanRange::exactly(interval - Span::from_nanos(ctx.clock().as_nanos() % interval.as_nanos())),
            false => SpanRange::new(Span::ZERO, interval),
        };
        ctx.arm(Timer::Gossip, wait);
    }

    /// One round of gossip.
    pub(super) fn gossip(&mut self, ctx: &mut Context<Msg>) {
        self.rumours.entries.iter_mut().for_each(|entry| entry.is_fresh = false);
        let now = ctx.steady();
        // A member that was declared dead by mistake must hear of it, so that it can refute.
        let died_lately = |node| self.deaths.get(&node).is_some_and(|at| now.since(*at) < self.config.gossip_to_dead);
        for peer in self.random_peers(self.config.fanout, &|node| self.is_live(node) || died_lately(node), ctx) {
            let message = match self.config.dissemination {
                Dissemination::Push if self.backlog() == 0 => break,
                Dissemination::Push => Msg::Push(self.packet()),
                Dissemination::Pull => Msg::Pull(Vec::new()),
                Dissemination::PushPull => Msg::Pull(self.packet()),
            };
            ctx.send(peer, message);
        }
        self.rumours.is_scheduled = self.needs_rounds();
        if self.rumours.is_scheduled {
            ctx.arm(Timer::Gossip, self.config.gossip_interval);
        }
    }

    /// Fresh rumours wait for the next round, so that the answer does not repeat what the question brought.
    pub(super) fn on_pull(&mut self, from: NodeId, ctx: &mut Context<Msg>) {
        let packet = self.rumours.take(self.config.packet_rumours, self.config.retransmits(self.view.live()), false);
        if !packet.is_empty() {
            ctx.send(from, Msg::Push(packet));
        }
    }

    /// The rumours for the next message.
    pub(super) fn packet(&mut self) -> Vec<Rumour> {
        self.rumours.take(self.config.packet_rumours, self.config.retransmits(self.view.live()), true)
    }

    /// The same, and a suspect always learns that it is one: Lifeguard's buddy system.
    pub(super) fn packet_for(&mut self, node: NodeId) -> Vec<Rumour> {
        let mut packet = self.packet();
        let record = self.view.get(node);
        if record.status == Status::Suspect && packet.iter().all(|rumour| rumour.about != node) {
            packet.push(Rumour::new(node, record));
        }
        packet
    }

    /// Rumour mongering: tells the sender which of its rumours are no news.
    pub(super) fn give_feedback(&self, from: NodeId, rumours: &[Rumour], ctx: &mut Context<Msg>) {
        if self.config.lose_interest.is_none() {
            return;
        }
        let known: Vec<_> = rumours.iter().copied().filter(|it| it.record <= self.view.get(it.about)).collect();
        if !known.is_empty() {
            ctx.send(from, Msg::Known(known));
        }
    }

    pub(super) fn lose_interest(&mut self, known: &[Rumour], ctx: &mut Context<Msg>) {
        let Some(odds) = self.config.lose_interest else { return };
        self.rumours.entries.retain(|entry| !known.contains(&entry.rumour) || ctx.choose(odds.into()) > 0);
    }
}
