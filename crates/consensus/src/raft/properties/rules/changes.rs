//! A leader carries out what the operator asks, or refuses for a true reason: section 3.10 and chapter 4 of the dissertation.

use super::leader::Leader;
use super::step::{Group, Set, Step, only, set_of};
use super::{Ruling, demand};
use crate::raft::disk::Index;
use crate::raft::membership::Refusal;
use crate::raft::message::{CoreOp, CoreRet, CoreTimer, Message};
use crate::raft::{CatchUp, Change, Changes};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::{LocalTime, NodeId};

/// A newcomer gets so many rounds, and so many election timeouts for one round.
const ROUNDS: u64 = 10;

/// What a leader has accepted from the operator.
#[derive(Default)]
pub(super) struct Orders {
    /// The request, and its target until that is told to call an election.
    transfer: Option<(OpId, Option<NodeId>)>,
    /// Whether the leader has told any server to call an election.
    pub(super) called_election: bool,
    change: Option<(OpId, Group)>,
    /// The round in which newcomers catch up: its number, its last index, and when it began.
    round: Option<(u64, Index, LocalTime)>,
    /// Whether the leader accepted a change while another may be unfinished. The properties of safety judge what follows.
    pub(super) overlap: bool,
}

impl Orders {
    pub(super) fn transfers(&self) -> bool {
        self.transfer.is_some()
    }

    pub(super) fn changes(&self) -> bool {
        self.change.is_some() || self.overlap
    }

    pub(super) fn judge(&mut self, step: &Step, leader: &Leader) -> Ruling {
        if !step.after.leads() {
            let Self { transfer, change, .. } = std::mem::take(self);
            let mut waiting = transfer.map(|(op, _)| op).into_iter().chain(change.map(|(op, _)| op));
            return demand(
                waiting.all(|op| step.exchange.answer(op).is_some()),
                "a leader that steps down tells the operator",
            );
        }
        match &step.exchange.input {
            Input::Op { id, op: CoreOp::Transfer { to } } => self.begin_transfer(step, *id, *to)?,
            Input::Op { id, op: CoreOp::Change { change } } => self.begin_change(step, *id, change, leader)?,
            Input::Timer(CoreTimer::Transfer) => {
                let answer = self.transfer.take().and_then(|(op, _)| step.exchange.answer(op));
                demand(
                    answer == Some(&CoreRet::Refused { why: Refusal::TransferTimedOut }),
                    "a leader gives up a transfer after an election timeout",
                )?;
            }
            _ => self.continue_change(step, leader)?,
        }
        let Some((_, target)) = &mut self.transfer else { return Ok(()) };
        let ready = target.take_if(|to| leader.peers[to.index()].flow.matched >= step.after.last.index);
        let told = step.exchange.sent().find(|(_, sent)| matches!(sent, Message::TimeoutNow { .. })).map(|(to, _)| to);
        self.called_election |= told.is_some();
        demand(told == ready, "a leader tells its successor once to call an election, when that has the whole log")
    }

    fn begin_transfer(&mut self, step: &Step, op: OpId, to: NodeId) -> Ruling {
        if to == step.node {
            return demand(step.exchange.answer(op) == Some(&CoreRet::Leads), "a leader confirms a transfer to itself");
        }
        let reasons = [
            (Refusal::Impossible, step.before.group.voters & only(to) == 0),
            (Refusal::TransferUnderWay, self.transfers()),
            (Refusal::ChangeUnderWay, self.changes()),
        ];
        if !refused(step, op, &reasons)? {
            demand(reasons.iter().all(|(_, holds)| !holds), "a leader refuses a transfer that it cannot begin")?;
            self.transfer = Some((op, Some(to)));
        }
        Ok(())
    }

    fn begin_change(&mut self, step: &Step, op: OpId, change: &Change, leader: &Leader) -> Ruling {
        let Step { before, after, config, .. } = step;
        let now = before.group;
        let (named, voters, learners) = match change {
            Change::Add(node) => (only(*node), only(*node), 0),
            Change::AddLearner(node) => (only(*node), 0, only(*node)),
            Change::Remove(node) => (only(*node), 0, 0),
            Change::Become(nodes) => (now.all() | set_of(nodes), set_of(nodes), 0),
        };
        let goal =
            Group { voters: now.voters & !named | voters, outgoing: 0, learners: now.learners & !named | learners };
        let (early, busy) =
            (before.commit < leader.opening, self.changes() || before.group_at > before.commit || now.outgoing != 0);
        let reasons = [
            (Refusal::OwnTermNotCommitted, early),
            (Refusal::ChangeUnderWay, busy),
            (Refusal::TransferUnderWay, self.transfers()),
            (Refusal::Impossible, goal.voters == 0 || named == 0 || named & !set_of(step.core.members()) != 0),
            (Refusal::OneAtATime, config.changes == Changes::Single && (goal.voters ^ now.voters).count_ones() > 1),
        ];
        if refused(step, op, &reasons)? {
            return Ok(());
        }
        self.overlap = early || busy;
        if self.overlap {
            let forgotten = step.exchange.effects.is_empty() && step.core.change_under_way().is_none();
            return demand(!forgotten || now.all() == only(step.node), "a leader begins a change or refuses it");
        }
        demand(reasons.iter().all(|(_, holds)| !holds), "a leader refuses a change that it cannot begin")?;
        demand(step.appended() == (after.group != now), "a leader appends only a membership that differs")?;
        self.change = (goal != now).then_some((op, goal));
        let newcomers = goal.voters & !now.voters;
        if newcomers == 0 || config.catch_up == CatchUp::Never {
            return changes_voters(step, goal);
        }
        self.round = Some((1, before.last.index, step.now));
        demand(after.group == Group { learners: now.learners | newcomers, ..now }, "a newcomer begins as a learner")
    }

    fn continue_change(&mut self, step: &Step, leader: &Leader) -> Ruling {
        let Step { before, after, config, .. } = step;
        let Some((op, goal)) = self.change.filter(|_| before.group_at <= after.commit) else { return Ok(()) };
        let answer = step.exchange.answer(op);
        let Some((number, until, began)) = self.round else {
            let done = self.change.take_if(|_| before.group == goal).is_some();
            return demand(
                !done || matches!(answer, Some(CoreRet::Changed { .. })),
                "a leader reports a change when it is committed",
            );
        };
        let newcomers: Set = goal.voters & !before.group.voters;
        let hold = |index| newcomers & !leader.those(|peer| peer.flow.matched >= index) == 0;
        let (last, age) = (before.last.index, step.now.since(began));
        let caught_up = match config.catch_up {
            CatchUp::NineTenths => hold(last - last / 10),
            _ => hold(last) || hold(until) && age < config.election_timeout.min,
        };
        let advanced = leader.advanced & newcomers != 0;
        let overdue = step.exchange.fired(CoreTimer::Heartbeat)
            && (number > ROUNDS || age > config.election_timeout.max.times(ROUNDS));
        if after.group.voters != before.group.voters || advanced && caught_up || overdue && hold(last) {
            self.round = None;
            demand(
                caught_up && step.appended() && after.group.voters == goal.voters,
                "a newcomer gets its vote when it has caught up",
            )?;
            return changes_voters(step, goal);
        }
        if advanced && hold(until) && config.catch_up == CatchUp::Rounds {
            self.round = Some((number + 1, last, step.now));
        }
        if overdue {
            (self.change, self.round) = (None, None);
        }
        let given_up =
            (answer == Some(&CoreRet::Refused { why: Refusal::TooSlow }), after.group.learners & newcomers == 0);
        demand(given_up == (overdue, overdue), "a leader gives up a newcomer after ten rounds or ten election timeouts")
    }
}

/// Whether the request was refused. `reasons` says which reasons would be true.
fn refused(step: &Step, op: OpId, reasons: &[(Refusal, bool)]) -> Result<bool, &'static str> {
    let Some(CoreRet::Refused { why }) = step.exchange.answer(op) else { return Ok(false) };
    demand(reasons.contains(&(*why, true)) && !step.wrote(), "a refusal has a true reason and no effect").map(|()| true)
}

fn changes_voters(Step { before, after, config, .. }: &Step, goal: Group) -> Ruling {
    let joint = config.changes == Changes::Joint && goal.voters != before.group.voters;
    let next = Group { outgoing: if joint { before.group.voters } else { 0 }, ..goal };
    demand(after.group == next, "a leader appends the membership that was asked for, in the way that `changes` names")
}
