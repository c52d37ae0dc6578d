//! Terms, votes and candidates: figure 2 of the paper, and sections 4.2.3 and 9.6 of the dissertation.

use super::step::{Group, Role, Set, Step, only};
use super::{Ruling, demand};
use crate::raft::Reads;
use crate::raft::disk::{Position, Term};
use crate::raft::message::{CoreTimer, Message};
use faultlab_core::actor::Input;
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Default)]
pub(super) struct Elections {
    started: LocalTime,
    /// When the server last heard a leader.
    heard: LocalTime,
    /// The servers that granted its latest request.
    votes: Set,
}

impl Elections {
    pub(super) fn judge(&mut self, step: &Step) -> Ruling {
        let Step { before, after, .. } = step;
        if let Some(leader) = step.heard_leader() {
            self.heard = step.now;
            let follows = (after.leader, step.core.heard_leader()) == (Some(leader), Some(step.now));
            demand(follows, "a server follows the leader of its term, and notes when it heard it")?;
        } else if step.exchange.fired(CoreTimer::Election) || after.term != before.term {
            demand(after.leader.is_none(), "a server names no leader that is silent or of an earlier term")?;
        } else if !before.leads() {
            let same = (after.role, after.leader) == (before.role, before.leader);
            demand(same || after.leads(), "a server keeps its role and its leader until it has a reason")?;
        }
        match step.exchange.input {
            Input::Start => self.started = step.now,
            Input::Timer(CoreTimer::Election) => self.stand(step, may_lead(step), step.config.pre_vote, false)?,
            Input::Message { from, ref message } => match *message {
                Message::RequestVote { term, last, pre, transfer } => {
                    self.request(step, from, term, last, pre, transfer)?
                }
                Message::Vote { term, granted: true, pre } if pre || term <= before.term => {
                    self.vote(step, from, term, pre)?
                }
                Message::TimeoutNow { term } => {
                    self.stand(step, term == before.term && !before.leads() && may_lead(step), false, true)?
                }
                Message::Vote { term, .. }
                | Message::Append { term, .. }
                | Message::Appended { term, .. }
                | Message::InstallSnapshot { term, .. } => adopt(step, term)?,
                Message::ReadIndex { .. } | Message::ReadReady { .. } => {}
            },
            _ => {}
        }
        Ok(())
    }

    /// The server must ask for votes now if that is `due`, and must not otherwise.
    fn stand(&mut self, step: &Step, due: bool, pre: bool, transfer: bool) -> Ruling {
        let Step { before, after, node, .. } = *step;
        if !due {
            let quiet = step.exchange.sent().next().is_none() && !step.wrote();
            return demand(quiet, "only a voter calls an election, after a timeout or when its leader asks");
        }
        let (term, alone) = (before.term + 1, before.group.electors() == only(node));
        let request = Message::RequestVote { term, last: before.last, pre, transfer };
        let asked = after.role != Role::Follower && step.sent_to_all(before.group.electors(), |sent| *sent == request);
        demand(asked, "a server that calls an election asks all voters, with `pre_vote` for a pre-vote first")?;
        demand(pre || (after.term, after.vote) == (term, Some(node)), "a candidate writes its term and its own vote")?;
        demand(step.sent_to(node).is_some() == alone, "a sole voter, and no other, sends its vote to itself")?;
        self.votes = only(node);
        let hasty = pre && step.campaigned() && before.group.far_too_few(self.votes);
        demand(!hasty, "with `pre_vote`, a server raises its term only after a majority has agreed")
    }

    /// The server is granted a vote.
    fn vote(&mut self, step: &Step, from: NodeId, term: Term, pre: bool) -> Ruling {
        let Step { before, after, .. } = step;
        let wanted = if pre { (Role::PreCandidate, before.term + 1) } else { (Role::Candidate, before.term) };
        if (before.role, term) != wanted {
            return demand(after.role == before.role && !step.wrote(), "a vote counts only in its own election");
        }
        self.votes |= only(from);
        let won = before.group.majority(self.votes);
        if pre && (won || step.campaigned()) {
            return self.stand(step, true, false, false);
        }
        demand(!won || after.leads(), "a candidate with the votes of a majority leads")
    }

    /// The server is asked for its vote.
    fn request(&self, step: &Step, from: NodeId, term: Term, last: Position, pre: bool, transfer: bool) -> Ruling {
        let Step { before, after, config, .. } = step;
        let Some(&Message::Vote { term: named, granted, pre: kind }) = step.sent_to(from) else {
            return Err("a server answers every request for a vote");
        };
        demand(
            kind == pre && named == if granted { term } else { after.term },
            "a vote names its election, and a refusal the voter's term",
        )?;
        let changed = (after.term, after.vote) != (before.term, before.vote);
        demand(step.wrote() == changed && !(pre && changed), "a voter writes only a new term or a new vote")?;
        // After a restart a server may have forgotten a leader that holds a lease.
        let heard = before.leader.map(|_| self.heard).or((config.reads == Reads::Lease).then_some(self.started));
        let content = before.leads() || heard.is_some_and(|heard| step.now.since(heard) < config.election_timeout.min);
        let later = term > before.term;
        demand(
            !granted || if pre { later } else { (after.term, after.vote) == (term, Some(from)) },
            "a vote is on the voter's disk, and a pre-vote is for a later term",
        )?;
        if content && (pre || config.check_quorum && !transfer && later) {
            return Ok(());
        }
        let free = later || !pre && term == before.term && before.vote.is_none_or(|vote| vote == from);
        demand(
            granted || !free || last < before.last,
            "a server that is free to vote grants a candidate with a complete log",
        )?;
        if pre { Ok(()) } else { adopt(step, term) }
    }
}

fn adopt(Step { before, after, .. }: &Step, term: Term) -> Ruling {
    let adopted = after.term == term.max(before.term) && (term <= before.term || after.role == Role::Follower);
    demand(adopted, "a server that hears of a later term adopts it as a follower")
}

/// Until its removal is committed, the cluster may need a server as its leader (section 4.2.2 of the dissertation).
fn may_lead(step: &Step) -> bool {
    let votes = |group: Group| group.electors() & only(step.node) != 0;
    votes(step.before.group) || votes(Group::at(step.config, step.disk, step.before.commit).1)
}
