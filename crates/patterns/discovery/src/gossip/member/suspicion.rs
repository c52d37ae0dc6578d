//! What news does to a view.
//!
//! A detector only *suspects*. The suspect can refute that with a higher incarnation, and is declared dead if it does not. With
//! Lifeguard the time for this begins long and shrinks when other members confirm the suspicion. A slow member hears no
//! confirmations, so it waits longest.

use super::Member;
use crate::gossip::message::{Msg, Rumour, Timer};
use crate::gossip::view::{Record, Status};
use crate::gossip::{Bug, DEATHS, Detector, REFUTATIONS, SUSPICIONS};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Suspicion {
    since: LocalTime,
    /// The size of the cluster at that time.
    members: u32,
    /// The first accuser, and those that have confirmed.
    accusers: Vec<NodeId>,
}

impl Member {
    /// This member's own detector has no sign of life from a member with this record.
    pub(super) fn suspect(&mut self, node: NodeId, mut record: Record, ctx: &mut Context<Msg>) {
        if !self.is_live(node) {
            return;
        }
        ctx.count(SUSPICIONS, 1);
        if self.config.has(Bug::NoSuspicion) {
            return self.declare_dead(node, ctx);
        }
        if self.config.has(Bug::AccuserRaisesIncarnation) {
            record.incarnation += 1;
        }
        self.hear(Rumour::accusation(node, record, self.id), ctx);
    }

    /// Applies a rumour, and passes it on if it is news.
    pub(super) fn hear(&mut self, rumour: Rumour, ctx: &mut Context<Msg>) {
        let known = self.view.get(rumour.about);
        if rumour.about == self.id {
            if rumour.record > known {
                self.refute(rumour.record, ctx);
            }
        } else if self.overrides(rumour.record, known) {
            self.adopt(rumour, ctx);
            self.spread(rumour, ctx);
        } else if rumour.record == known && (self.confirm(rumour, ctx) || self.config.has(Bug::RepeatsOldNews)) {
            self.spread(rumour, ctx);
        }
    }

    fn overrides(&self, heard: Record, known: Record) -> bool {
        match heard.status {
            Status::Alive if self.config.has(Bug::AliveWinsTies) => {
                heard != known && heard.incarnation >= known.incarnation
            }
            Status::Dead if self.config.has(Bug::DeathIgnoresIncarnation) => known.is_live() || heard > known,
            Status::Dead if self.config.has(Bug::NoTombstone) => known.is_live() && heard > known,
            _ => heard > known,
        }
    }

    fn adopt(&mut self, Rumour { about, record, accuser }: Rumour, ctx: &mut Context<Msg>) {
        self.view.set(about, record);
        self.deaths.remove(&about);
        let survives = self.config.has(Bug::TimerSurvivesRefutation) && record.status == Status::Alive;
        if !survives && self.suspicions.remove(&about).is_some() {
            ctx.disarm(Timer::Suspicion(about));
        }
        match record.status {
            Status::Alive => self.await_heartbeat(about, ctx),
            Status::Suspect => {
                let since = ctx.steady();
                let members = self.view.live();
                self.suspicions.insert(about, Suspicion { since, members, accusers: Vec::from_iter(accuser) });
                ctx.arm(Timer::Suspicion(about), self.config.suspicion_timeout(members, 0));
            }
            Status::Dead if self.config.has(Bug::NoTombstone) => self.view.set(about, Record::default()),
            Status::Dead => _ = self.deaths.insert(about, ctx.steady()),
            Status::Left | Status::Unknown => {}
        }
    }

    /// Shortens a suspicion if the rumour has a new accuser, and tells whether it has.
    fn confirm(&mut self, rumour: Rumour, ctx: &mut Context<Msg>) -> bool {
        let Some(accuser) = rumour.accuser.filter(|_| self.config.suspicion_max_mult > 1) else { return false };
        let Some(Suspicion { since, members, accusers }) = self.suspicions.get_mut(&rumour.about) else { return false };
        let confirmations = accusers.len() as u32;
        if confirmations > self.config.confirmations_needed(*members) || accusers.contains(&accuser) {
            return false;
        }
        accusers.push(accuser);
        let remaining = self.config.suspicion_timeout(*members, confirmations) - ctx.steady().since(*since);
        ctx.arm(Timer::Suspicion(rumour.about), remaining);
        true
    }

    /// Contradicts an accusation, or a record from before this member's restart.
    fn refute(&mut self, heard: Record, ctx: &mut Context<Msg>) {
        ctx.count(REFUTATIONS, 1);
        // Lifeguard: a member that is accused was probably too slow to answer.
        if self.config.detector == Detector::Swim {
            self.worsen_health(1);
        }
        let incarnation = heard.incarnation + u32::from(!self.config.has(Bug::RefutesWithSameIncarnation));
        self.announce(Record { incarnation, ..self.own() }, ctx);
    }

    /// Changes what this member says about itself.
    pub(super) fn announce(&mut self, record: Record, ctx: &mut Context<Msg>) {
        assert!(record.incarnation >= self.own().incarnation, "a member never lowers its incarnation");
        self.view.set(self.id, record);
        self.spread(Rumour::new(self.id, record), ctx);
    }

    pub(super) fn on_suspicion_timeout(&mut self, node: NodeId, ctx: &mut Context<Msg>) {
        // The timer may be from before this member left and joined again.
        if self.suspicions.contains_key(&node) {
            self.declare_dead(node, ctx);
        }
    }

    fn declare_dead(&mut self, node: NodeId, ctx: &mut Context<Msg>) {
        ctx.count(DEATHS, 1);
        self.hear(Rumour::new(node, self.view.get(node).with(Status::Dead)), ctx);
    }
}
