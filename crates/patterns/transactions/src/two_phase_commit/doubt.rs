//! In doubt: what a participant does between its vote and the decision.
//!
//! The participant has promised to do either, so it may do neither, and it holds its locks. It asks the coordinator again and
//! again. With *cooperative termination* it also asks the other participants (Bernstein, Hadzilacos and Goodman, 1987, 7.4).
//! One that has received the decision answers with it. One that has not voted yet promises never to vote, so that the
//! transaction is aborted. If all of them are in doubt as well, they cannot find out what the coordinator has decided, and all
//! wait. That is why two-phase commit *blocks*, and no protocol with two phases can avoid it (Skeen, 1981).
//!
//! Three-phase commit adds a state in between: a *pre-committed* participant knows that all have voted yes. After a timeout,
//! participants conclude from each other's states. If one is pre-committed, all may commit. If none is, all may abort, because
//! the coordinator cannot have committed before all participants that it could reach were pre-committed. The conclusion
//! assumes that a silent node is dead.

use super::bugs::Bug;
use super::config::{Phases, Termination};
use super::disk::{State, Write};
use super::message::{Msg, Timer};
use super::participant::{Participant, force, micros};
use super::txn::{Decision, Txn};
use super::{CONCLUDED, IN_DOUBT_US, INQUIRIES, LOCK_TIME_US};
use faultlab_core::actor::Context;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// A transaction that a participant has voted for without knowing the decision.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Doubt {
    /// Since when its locks are held, by this node's clock, as far as it was not counted yet.
    since: LocalTime,
    /// Since when it is in doubt, likewise.
    voted: LocalTime,
    /// Whether it was in doubt before this participant restarted. In three-phase commit only those that were up all the
    /// time may conclude anything.
    recovered: bool,
    /// Three-phase commit: whether it has asked, and what the others said since.
    asked: bool,
    heard: OrderedMap<NodeId, State>,
}

impl Doubt {
    pub(super) fn new(since: LocalTime, voted: LocalTime, recovered: bool) -> Self {
        Self { since, voted, recovered, asked: false, heard: OrderedMap::new() }
    }

    /// Counts the time that has passed. Not only in the end, because a doubt may have none.
    pub(super) fn count(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        ctx.count(LOCK_TIME_US, micros(self.since, now));
        ctx.count(IN_DOUBT_US, micros(self.voted, now));
        self.since = now;
        self.voted = now;
    }
}

impl Participant {
    /// The coordinator has been silent for too long.
    pub(super) fn still_in_doubt(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(branch) = ctx.disk().branches.get(txn) else { return };
        let coordinator = branch.coordinator;
        if self.config.has(Bug::AbortAfterYes) {
            return self.settle(txn, coordinator, Decision::Abort, ctx);
        }
        match self.config.phases {
            Phases::Two => self.inquire(txn, ctx),
            Phases::Three => self.conclude(txn, branch.state, coordinator, ctx),
        }
    }

    /// Asks those who may know.
    pub(super) fn inquire(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(branch) = ctx.disk().branches.get(txn) else { return };
        let coordinator = branch.coordinator;
        let peers = branch.peers.clone();
        ctx.count(INQUIRIES, 1);
        if let Some(doubt) = self.doubts.get_mut(txn) {
            doubt.count(ctx);
        }
        ctx.send(coordinator, Msg::Inquire { txn });
        if self.config.termination == Termination::Cooperative || self.config.phases == Phases::Three {
            let me = ctx.id();
            peers.iter().filter(|peer| **peer != me).for_each(|peer| ctx.send(*peer, Msg::Inquire { txn }));
        }
        ctx.arm(Timer::Participate(txn), self.config.inquire);
    }

    /// Another node asks for the outcome of a transaction.
    pub(super) fn on_inquire(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        let tell = |decision| Msg::Decide { txn, decision };
        match ctx.disk().branches.get(txn).map(|branch| branch.state) {
            Some(State::Committed) => ctx.send(from, tell(Decision::Commit)),
            Some(State::Aborted) => ctx.send(from, tell(Decision::Abort)),
            Some(state) => {
                if self.config.has(Bug::PeerGuesses) {
                    return ctx.send(from, tell(Decision::Abort));
                }
                if self.config.phases == Phases::Three {
                    ctx.send(from, Msg::Standing { txn, state });
                }
            }
            None => self.never_vote(from, txn, ctx),
        }
    }

    /// It has not voted, and promises not to, so that the sender may abort. If the transaction is so old that it may have been
    /// forgotten here, there is no answer.
    fn never_vote(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        if ctx.disk().marks.get(&txn.coordinator()).is_some_and(|mark| txn < *mark) {
            return;
        }
        let coordinator = self.drop_work(txn, ctx).map_or(ctx.id(), |work| work.coordinator);
        self.touch(txn);
        force(ctx, Write::Aborted { txn, coordinator });
        ctx.send(from, Msg::Decide { txn, decision: Decision::Abort });
    }

    /// Three-phase commit: all participants have voted yes.
    pub(super) fn on_pre_commit(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        match ctx.disk().branches.get(txn).map(|branch| branch.state) {
            Some(State::Prepared) => {
                self.touch(txn);
                force(ctx, Write::PreCommitted(txn));
                ctx.arm(Timer::Participate(txn), self.config.inquire);
            }
            Some(State::PreCommitted | State::Committed) => {}
            Some(State::Aborted) | None => return,
        }
        ctx.send(from, Msg::Ready { txn });
    }

    /// Three-phase commit: what another participant said about itself.
    pub(super) fn on_standing(&mut self, from: NodeId, txn: Txn, state: State, _: &mut Context<Msg>) {
        if let Some(doubt) = self.doubts.get_mut(txn) {
            doubt.heard.insert(from, state);
        }
    }

    /// Three-phase commit: asks the others how far they have got, or concludes from what they said when it asked.
    fn conclude(&mut self, txn: Txn, own: State, coordinator: NodeId, ctx: &mut Context<Msg>) {
        let Some(doubt) = self.doubts.get_mut(txn) else { return };
        let heard = std::mem::take(&mut doubt.heard);
        if !std::mem::replace(&mut doubt.asked, true) || doubt.recovered {
            return self.inquire(txn, ctx);
        }
        let ready = heard.values().any(|state| *state == State::PreCommitted);
        match (own, ready) {
            // One participant is ready, so all have voted yes. First all that can be reached are made ready too: if this
            // participant fails, the others must find them in this state.
            (State::Prepared, true) => {
                force(ctx, Write::PreCommitted(txn));
                self.touch(txn);
                self.inquire(txn, ctx);
            }
            (State::PreCommitted, _) => {
                let behind: Vec<NodeId> =
                    heard.iter().filter(|(_, state)| **state == State::Prepared).map(|(peer, _)| *peer).collect();
                if behind.is_empty() {
                    ctx.count(CONCLUDED, 1);
                    return self.settle(txn, coordinator, Decision::Commit, ctx);
                }
                behind.into_iter().for_each(|peer| ctx.send(peer, Msg::PreCommit { txn }));
                self.inquire(txn, ctx);
            }
            // No participant that answers is ready, so the silent coordinator has committed nowhere.
            _ => {
                ctx.count(CONCLUDED, 1);
                self.settle(txn, coordinator, Decision::Abort, ctx);
            }
        }
    }
}
