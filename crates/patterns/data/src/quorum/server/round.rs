//! One question to the replicas of a key. The client is answered at the quorum, and the round goes on until all have answered or timed out.

use super::Server;
use super::coordinator::reply;
use crate::keyspace::Key;
use crate::quorum::message::{Msg, Reply, Timer};
use crate::quorum::object::Object;
use crate::quorum::ring::Version;
use crate::quorum::{Bug, CONFLICTS, READ_REPAIRS, ReadRepair};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use std::collections::VecDeque;
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Purpose {
    Read,
    Write,
    /// The write of a blocking read repair.
    Repair,
}

/// A replica, and the server that is asked for it: the replica itself or a stand-in.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Slot {
    pub(crate) home: NodeId,
    pub(crate) server: NodeId,
    /// The answer to a write is an empty object.
    pub(crate) answer: Option<Object>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Round {
    /// The client and the number of its request, until the quorum is complete.
    pub(crate) request: Option<(NodeId, u64)>,
    pub(crate) purpose: Purpose,
    pub(crate) key: Key,
    /// What is written, or the merge of what was read.
    pub(crate) object: Object,
    pub(crate) slots: Vec<Slot>,
    /// The stand-ins that have not been asked.
    pub(crate) spares: VecDeque<NodeId>,
    /// How many more answers the quorum needs.
    pub(crate) missing: usize,
    /// The version of the ring by which its servers were chosen.
    pub(crate) ring: Version,
}

impl Round {
    pub(super) fn stale(&self) -> impl Iterator<Item = &Slot> {
        self.slots.iter().filter(|slot| slot.answer.as_ref().is_some_and(|answer| *answer != self.object))
    }
}

impl Server {
    pub(super) fn open(&mut self, round: Round, ctx: &mut Context<Msg>) {
        self.last_round += 1;
        self.attempt(self.last_round, round, ctx);
    }

    fn attempt(&mut self, number: u64, round: Round, ctx: &mut Context<Msg>) {
        self.ask(number, &round, ctx);
        ctx.arm(Timer::Round(number), self.config.timeout);
        self.advance(number, round, ctx);
    }

    pub(super) fn on_answer(&mut self, number: u64, from: NodeId, answer: Object, ctx: &mut Context<Msg>) {
        let Some(mut round) = self.rounds.remove(&number) else { return };
        let slot = round.slots.iter_mut().find(|slot| slot.server == from);
        // A duplicated answer must not count twice towards the quorum.
        if let Some(slot) = slot.filter(|slot| slot.answer.is_none() || self.config.has(Bug::CountedTwice)) {
            match round.purpose {
                Purpose::Read if self.config.has(Bug::LastAnswerWins) => round.object = answer.clone(),
                Purpose::Read => round.object = round.object.merged(&answer, &self.config),
                Purpose::Write | Purpose::Repair => {}
            }
            slot.answer = Some(answer);
            round.missing = round.missing.saturating_sub(1);
        }
        self.advance(number, round, ctx);
    }

    /// Without a quorum the client gets no answer. It repeats its request, or gives up.
    pub(super) fn on_timeout(&mut self, number: u64, ctx: &mut Context<Msg>) {
        let mut round = self.rounds.remove(&number).expect("the timer of a round ends with it");
        let unreachable = self.replace(&mut round, &|slot| slot.answer.is_none(), ctx);
        self.leave_hints(&round, &unreachable, ctx);
        self.attempt(number, round, ctx);
    }

    fn advance(&mut self, number: u64, mut round: Round, ctx: &mut Context<Msg>) {
        if let Some(request) = round.request.take_if(|_| round.missing == 0) {
            self.on_quorum(request, &round, ctx);
        }
        if round.slots.iter().any(|slot| slot.answer.is_none()) {
            self.rounds.insert(number, round);
            return;
        }
        ctx.disarm(Timer::Round(number));
        if let (Purpose::Read, ReadRepair::Background) = (round.purpose, self.config.read_repair) {
            for slot in round.stale().filter(|slot| slot.server == slot.home) {
                ctx.count(READ_REPAIRS, 1);
                ctx.send(slot.home, Msg::Repair(round.key, round.object.clone()));
            }
        }
        self.consider_reaping(&round, ctx);
    }

    fn on_quorum(&mut self, request: (NodeId, u64), round: &Round, ctx: &mut Context<Msg>) {
        match (round.purpose, self.config.read_repair) {
            (Purpose::Write, _) => reply(request, Reply::Written, ctx),
            (Purpose::Read, ReadRepair::Blocking) => self.repair(request, round, ctx),
            (Purpose::Read | Purpose::Repair, _) => {
                if let [_, _, ..] = round.object.versions[..] {
                    ctx.count(CONFLICTS, 1);
                }
                reply(request, Reply::Found(round.object.shown(&self.config)), ctx);
            }
        }
    }

    /// Writes the result of a read to its whole quorum, so that no later read returns something older. If all of them have it,
    /// this round asks no server and ends at once.
    fn repair(&mut self, request: (NodeId, u64), read: &Round, ctx: &mut Context<Msg>) {
        let slots: Vec<Slot> = read.stale().map(|slot| Slot { answer: None, ..*slot }).collect();
        ctx.count(READ_REPAIRS, slots.len() as u64);
        let missing = if self.config.has(Bug::RepairNotAwaited) { 0 } else { slots.len() };
        self.open(Round { request: Some(request), purpose: Purpose::Repair, slots, missing, ..read.clone() }, ctx);
    }
}

impl fmt::Display for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let purpose = match self.purpose {
            Purpose::Read => "read",
            Purpose::Write => "write",
            Purpose::Repair => "repair",
        };
        write!(f, "{purpose} of {} (needs {} more)", self.key, self.missing)
    }
}
