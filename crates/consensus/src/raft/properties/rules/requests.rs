//! A server answers each request in the first step in which it can: section 8 of the paper, and chapter 6 of the dissertation.

use super::changes::Orders;
use super::leader::Leader;
use super::step::{Role, Step, only};
use super::{Ruling, demand};
use crate::raft::counters::LEASE_READS;
use crate::raft::disk::Index;
use crate::raft::membership::Refusal;
use crate::raft::message::{CoreOp, CoreRet, Message};
use crate::raft::{Reads, Store};
use faultlab_core::actor::{Effect, Input, OpId};
use faultlab_core::engine::{LocalTime, NodeId};

/// A request that waits until the entry at `index` is applied.
struct Open {
    op: OpId,
    index: Index,
    /// The round of heartbeats that a majority must also confirm.
    round: Option<u64>,
    /// The follower that forwarded it.
    follower: Option<NodeId>,
}

/// The index of a forwarded read until the leader names one.
const UNKNOWN: Index = Index::MAX;

#[derive(Default)]
pub(super) struct Requests {
    asked: Vec<OpId>,
    open: Vec<Open>,
    lease: Lease,
}

impl Requests {
    pub(super) fn judge(&mut self, step: &Step, leader: &Leader, orders: &Orders) -> Ruling {
        let Step { before, after, .. } = step;
        if step.config.reads == Reads::Lease {
            self.lease.note(step, leader);
        }
        let known = self.open.len();
        match step.exchange.input {
            Input::Op { id, ref op } => {
                self.asked.push(id);
                self.request(step, id, op, leader, orders)?;
            }
            Input::Message { from, message: Message::ReadIndex { op } } if before.leads() => {
                self.confirm(step, op, Some(from), leader)?;
            }
            Input::Message { message: Message::ReadReady { op, index }, .. } => {
                let waiting = self.open.iter_mut().filter(|open| (open.op, open.index) == (op, UNKNOWN));
                waiting.for_each(|open| open.index = index);
            }
            _ => {}
        }
        let new_round = self.open[known..].iter().any(|open| open.round.is_some());
        for effect in &step.exchange.effects {
            let answered = match *effect {
                Effect::Reply { op, ref ret } => {
                    let settled =
                        before.leader.is_some() && step.heard_leader() == before.leader && after.term == before.term;
                    demand(
                        !settled || matches!(ret, CoreRet::Done { .. }),
                        "a follower keeps its reads while its leader stays",
                    )?;
                    demand(
                        self.asked.iter().rev().any(|asked| *asked == op),
                        "a server answers only what it was asked",
                    )?;
                    (op, None)
                }
                Effect::Send { to, message: Message::ReadReady { op, .. } } => (op, Some(to)),
                _ => continue,
            };
            self.open.retain(|open| (open.op, open.follower) != answered);
        }
        if self.open.is_empty() {
            return Ok(());
        }
        self.open.retain(|open| !superseded(step, open));
        if (after.term, after.role, after.leader) != (before.term, before.role, before.leader) {
            let released = self.open.drain(..).all(|open| open.follower.is_some());
            return demand(
                released || after.role != Role::Follower,
                "a server tells waiting clients that the leader has changed",
            );
        }
        // A new membership may complete a majority. The leader need not notice that before the next answer.
        let counts =
            after.group == before.group && (new_round || leader.echo.is_some() || after.commit > before.commit);
        let due = |open: &Open| {
            open.index <= after.commit && open.round.is_none_or(|round| counts && leader.confirmed(step, round))
        };
        demand(
            !self.open.iter().any(due),
            "a server answers a request as soon as it is confirmed and its entry is applied",
        )
    }

    fn request(&mut self, step: &Step, id: OpId, op: &CoreOp<Store>, leader: &Leader, orders: &Orders) -> Ruling {
        let Step { before, config, .. } = step;
        let answer = step.exchange.answer(id);
        let done = matches!(answer, Some(CoreRet::Done { .. })) && !step.wrote();
        match (op, before.leader) {
            (CoreOp::Read { .. }, _) if config.reads == Reads::Local => {
                demand(done, "a server answers a local read at once")
            }
            (CoreOp::Read { .. }, Some(leader)) if config.follower_reads => {
                self.open.push(Open { op: id, index: UNKNOWN, round: None, follower: None });
                let forwarded = step.sent_to(leader) == Some(&Message::ReadIndex { op: id });
                demand(forwarded, "with `follower_reads`, a follower asks its leader for the index of a read")
            }
            (_, leader) if !before.leads() => {
                demand(answer == Some(&CoreRet::NotLeader { leader }), "a server that does not lead names its leader")
            }
            (CoreOp::Propose { client, sequence, .. }, _) if step.core.latest_of(*client) == Some(*sequence) => {
                demand(done, "a leader answers a repeated command from its session table")
            }
            (CoreOp::Propose { .. }, _) => self.append(step, id, orders),
            (CoreOp::Read { .. }, _) if done => {
                let leased =
                    |effect: &Effect<_>| matches!(effect, Effect::Note { name, .. } if *name == LEASE_READS.name);
                let void = orders.called_election || before.commit < leader.opening;
                demand(
                    !void || !step.exchange.effects.iter().any(leased),
                    "a lease counts only after the first commit of a term, and before a transfer",
                )
            }
            (CoreOp::Read { .. }, _) if config.reads == Reads::Log => self.append(step, id, orders),
            (CoreOp::Read { .. }, _) => {
                let leased = self.lease.lasts(step) && !orders.called_election && before.commit >= leader.opening;
                demand(!leased, "a leader with a lease answers a read at once")?;
                self.confirm(step, id, None, leader)
            }
            // The members are already as the operator wants them.
            (CoreOp::Change { .. }, _) if answer.is_none() && !orders.changes() => self.confirm(step, id, None, leader),
            _ => Ok(()),
        }
    }

    /// The request needs an entry.
    fn append(&mut self, step: &Step, op: OpId, orders: &Orders) -> Ruling {
        let refusal = orders.transfers().then_some(CoreRet::Refused { why: Refusal::TransferUnderWay });
        self.open.push(Open { op, index: step.after.last.index, round: None, follower: None });
        let right = step.exchange.answer(op) == refusal.as_ref() && step.appended() == refusal.is_none();
        demand(right, "a leader appends a request, or refuses it during a transfer")
    }

    /// The request needs a round of heartbeats.
    fn confirm(&mut self, step: &Step, op: OpId, follower: Option<NodeId>, leader: &Leader) -> Ruling {
        // A leader without followers sends nothing, so the number of its round is unknown.
        let round = if has_followers(step) { leader.round } else { u64::MAX };
        self.open.push(Open { op, index: step.before.commit.max(leader.opening), round: Some(round), follower });
        let asked = step.sent_to_all(step.before.group.electors(), |sent| matches!(sent, Message::Append { .. }));
        demand(asked, "before a read, a leader asks all voters whether it still leads")
    }
}

fn has_followers(step: &Step) -> bool {
    step.before.group.all() != only(step.node)
}

/// Whether the request is a command whose client has gone on to a later one. It gets no answer.
fn superseded(step: &Step, open: &Open) -> bool {
    let applied = step.before.leads() && open.round.is_none() && open.index <= step.after.commit;
    let command = applied.then(|| step.disk.entry(open.index)?.command()).flatten();
    command.is_some_and(|command| step.core.latest_of(command.client) > Some(command.sequence))
}

/// The lease that a leader has at least.
#[derive(Default)]
struct Lease {
    /// The latest round, and the time of the latest step.
    round: u64,
    now: LocalTime,
    /// The rounds that no majority has confirmed, and when each was sent.
    rounds: Vec<(u64, LocalTime)>,
    since: Option<LocalTime>,
}

impl Lease {
    fn note(&mut self, step: &Step, leader: &Leader) {
        if !step.after.leads() || step.now < self.now {
            self.rounds.clear();
            self.since = None;
        } else if leader.round > self.round && has_followers(step) {
            self.rounds.push((leader.round, step.now));
        } else if let Some(place) = self.rounds.iter().position(|(round, _)| Some(*round) == leader.echo)
            && leader.confirmed(step, self.rounds[place].0)
        {
            self.since = self.rounds.drain(..=place).next_back().map(|(_, sent)| sent);
        }
        (self.round, self.now) = (leader.round, step.now);
    }

    /// Whether no follower can have timed out, even if its clock is fast and the leader's is slow.
    fn lasts(&self, Step { config, now, .. }: &Step) -> bool {
        let Some(age) = self.since.map(|since| now.since(since)) else { return false };
        let (drift, timeout) = (i128::from(config.clock_drift.as_ppm()), config.election_timeout.min.as_nanos());
        let safe = i128::from(age.as_nanos() + 1) * (1_000_000 + drift) <= i128::from(timeout) * (1_000_000 - drift);
        safe && config.leader_lease.is_none_or(|lease| age < lease)
    }
}
