//! The decision and what follows: informing all participants, answering those in doubt, recovery after a restart.
//!
//! Before the commit record is durable, the coordinator can still abort the transaction by doing nothing at all. From then on
//! it is committed, whatever crashes.

use super::bugs::Bug;
use super::coordinator::{Active, Coordinator, Member, Stage};
use super::disk::Write;
use super::message::{Answer, Msg, Timer};
use super::participant::force;
use super::txn::{Decision, Txn, Why};
use super::{ABORTS, COMMITS};
use faultlab_core::actor::Context;
use faultlab_core::engine::{NodeId, Span};

impl Coordinator {
    /// Three-phase commit: a participant is ready to commit without being told.
    pub(super) fn on_ready(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        if self.last_one(from, txn, Stage::PreCommitting) {
            self.commit(txn, ctx);
        }
    }

    /// The decision: it must be on disk before it is sent.
    pub(super) fn commit(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        self.touched.push(txn);
        self.stage(txn, Stage::Committing);
        let Some(active) = self.active.get(txn) else { return };
        let client = active.client;
        let logged = active.client_to_log();
        let seen = active.seen();
        let participants = active.parts.iter().map(|member| member.node).collect();
        let answer = Answer::Committed { txn, seen };
        if self.config.has(Bug::ReplyBeforeDecision)
            && let Some((client, serial)) = client
        {
            self.tell(client, serial, answer.clone(), ctx);
        }
        if !self.config.has(Bug::DecisionNotLogged) {
            force(ctx, Write::Decided { txn, participants, client: logged });
        }
        self.ask_again(txn, self.config.resend, ctx);
        if !self.config.has(Bug::ReplyBeforeDecision)
            && let Some((client, serial)) = client
        {
            self.tell(client, serial, answer, ctx);
        }
        ctx.count(COMMITS, 1);
        if self.config.has(Bug::ForgetBeforeAcks) {
            self.forget(txn, ctx);
        }
    }

    /// Gives a transaction up. Nothing is written down: what is in no log was aborted.
    pub(super) fn abort(&mut self, txn: Txn, refused: Option<NodeId>, why: Why, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.remove(txn) else { return };
        self.touched.push(txn);
        ctx.disarm(Timer::Coordinate(txn));
        for member in active.parts.iter().filter(|member| !member.left && Some(member.node) != refused) {
            ctx.send(member.node, Msg::Decide { txn, decision: Decision::Abort });
        }
        if let Some((client, serial)) = active.client {
            self.tell(client, serial, Answer::Aborted(why), ctx);
        }
        ctx.count(ABORTS, 1);
    }

    /// Says again to those who have not answered what this stage is about, and waits.
    pub(super) fn ask_again(&mut self, txn: Txn, patience: Span, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.get(txn) else { return };
        let mark = self.mark();
        for Member { node, lines, .. } in active.parts.iter().filter(|member| !member.done) {
            let message = match active.stage {
                Stage::PreCommitting => Msg::PreCommit { txn },
                Stage::Committing => Msg::Decide { txn, decision: Decision::Commit },
                Stage::Asking => Msg::Inquire { txn },
                Stage::Local => {
                    let Some((client, serial)) = active.client else { continue };
                    Msg::Local { txn, client, serial, lines: lines.clone(), mark }
                }
                Stage::Locking | Stage::Voting => continue,
            };
            ctx.send(*node, message);
        }
        ctx.arm(Timer::Coordinate(txn), patience);
    }

    /// A participant has carried a commit out.
    pub(super) fn on_ack(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        if self.last_one(from, txn, Stage::Committing) {
            self.forget(txn, ctx);
        }
    }

    /// All participants have carried it out, so none will ask.
    pub(super) fn forget(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        self.touched.push(txn);
        self.active.remove(txn);
        ctx.disarm(Timer::Coordinate(txn));
        // If a crash loses this record, the decision is only sent once more.
        ctx.write_lazily(Write::Ended(txn));
    }

    /// A participant in doubt asks. What is in the log was committed, what is under way is not decided, and anything else was
    /// aborted.
    pub(super) fn on_inquire(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        let decision = match ctx.disk().log.get(txn) {
            Some(logged) if logged.decided => Decision::Commit,
            Some(_) => return,
            None if self.active.contains(txn) => return,
            None if self.config.has(Bug::PresumeCommit) => Decision::Commit,
            None => Decision::Abort,
        };
        ctx.send(from, Msg::Decide { txn, decision });
    }

    /// Three-phase commit, after a restart: a participant knows the decision.
    pub(super) fn on_decide(&mut self, txn: Txn, decision: Decision, ctx: &mut Context<Msg>) {
        if self.active.get(txn).is_none_or(|active| active.stage != Stage::Asking) {
            return;
        }
        match decision {
            Decision::Commit => self.commit(txn, ctx),
            Decision::Abort => {
                self.abort(txn, None, Why::Forgotten, ctx);
                ctx.write_lazily(Write::Ended(txn));
            }
        }
    }

    /// Three-phase commit, after a restart: a participant does not know the decision either. If none does, none has concluded
    /// anything, and the coordinator may decide again.
    pub(super) fn on_standing(&mut self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        if self.last_one(from, txn, Stage::Asking) {
            self.commit(txn, ctx);
        }
    }

    /// Goes on with what the log says is not over.
    pub(super) fn recover(&mut self, ctx: &mut Context<Msg>) {
        let logged: Vec<_> = ctx.disk().log.iter().map(|(txn, logged)| (txn, logged.clone())).collect();
        for (txn, logged) in logged {
            let stage = if logged.decided { Stage::Committing } else { Stage::Asking };
            let parts = logged.participants.iter().map(|node| Member::new(*node, [].into())).collect();
            // A client that asks again is not to begin it again while it may still come to be committed.
            if let Some((client, serial)) = logged.client.filter(|_| !logged.decided) {
                self.told.insert(client, (serial, None));
            }
            self.active.insert(txn, Active { client: logged.client, parts, stage, looks: false });
            self.ask_again(txn, self.config.resend, ctx);
        }
    }
}
