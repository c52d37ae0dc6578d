//! The vote: a participant's last chance to say no, and its promise if it says yes.
//!
//! Every check belongs here. Whatever could make a commit impossible later must be found now, and what the commit needs must
//! be held from now on.

use super::bugs::Bug;
use super::disk::{Disk, State, Write};
use super::doubt::Doubt;
use super::message::{Msg, Seen, Timer, Vote};
use super::participant::{Participant, Work, force};
use super::txn::{Serial, Ticket, Txn, Why};
use crate::business::{Amount, Ledger, Lines};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use std::cmp::Ordering;
use std::sync::Arc;

impl Participant {
    /// The first phase.
    pub(super) fn on_prepare(
        &mut self,
        from: NodeId,
        txn: Txn,
        ticket: Ticket,
        peers: Arc<[NodeId]>,
        ctx: &mut Context<Msg>,
    ) {
        // Asked twice: the vote is the same.
        if let Some(branch) = ctx.disk().branches.get(txn) {
            let held = ctx.disk().ledger().held(txn.deal());
            let seen = held.and_then(|lines| see(ctx.disk().ledger(), lines));
            let vote = if branch.state == State::Aborted { Vote::No(Why::Forgotten) } else { Vote::Yes(seen) };
            return ctx.send(from, Msg::Vote { txn, vote });
        }
        let known = self.working.get(txn).filter(|work| work.locked == work.lines.len() && work.ticket == ticket);
        let Some(work) = known else {
            return ctx.send(from, Msg::Vote { txn, vote: Vote::No(Why::Forgotten) });
        };
        let unchecked = self.config.has(Bug::VoteUnchecked);
        if let Some(refusal) = ctx.disk().ledger().refusal(&work.lines).filter(|_| !unchecked) {
            if self.config.has(Bug::RefusalKeepsLocks) {
                self.working.remove(txn);
                ctx.disarm(Timer::Participate(txn));
            } else {
                self.drop_work(txn, ctx);
            }
            return ctx.send(from, Msg::Vote { txn, vote: Vote::No(Why::Refused(refusal)) });
        }
        let seen = see(ctx.disk().ledger(), &work.lines);
        if self.config.read_only && work.lines.iter().all(|line| line.only_looks()) {
            self.drop_work(txn, ctx);
            return ctx.send(from, Msg::Vote { txn, vote: Vote::ReadOnly(seen) });
        }
        self.vote_yes(txn, peers, seen, ctx);
    }

    /// Promises to do as is decided. The promise is on disk before it is given.
    pub(super) fn vote_yes(&mut self, txn: Txn, peers: Arc<[NodeId]>, seen: Seen, ctx: &mut Context<Msg>) {
        let Some(Work { coordinator, lines, mark, since, .. }) = self.working.remove(txn) else { return };
        self.touch(txn);
        let vote = Msg::Vote { txn, vote: Vote::Yes(seen) };
        if self.config.has(Bug::VoteBeforeDurable) {
            ctx.send(coordinator, vote.clone());
        }
        if self.config.has(Bug::UnlockAtVote) {
            self.unlock(txn, &lines);
        }
        force(ctx, Write::Prepared { txn, coordinator, peers, lines, mark });
        if !self.config.has(Bug::VoteBeforeDurable) {
            ctx.send(coordinator, vote);
        }
        self.doubts.insert(txn, Doubt::new(since, ctx.clock(), false));
        ctx.arm(Timer::Participate(txn), self.config.inquire);
    }

    /// The only participant of a transaction decides by itself, in one write.
    pub(super) fn decide_alone(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(Work { lines, local: Some(request), coordinator, .. }) = self.working.get(txn).cloned() else {
            return;
        };
        // While it waited for its locks, another transaction may have answered the same request.
        if let Some(refused) = answered(ctx.disk(), request) {
            return self.answer_again(txn, coordinator, refused, ctx);
        }
        if let Some(refusal) = ctx.disk().ledger().refusal(&lines) {
            return self.refuse(txn, Why::Refused(refusal), ctx);
        }
        let seen = see(ctx.disk().ledger(), &lines);
        if seen.is_none() {
            let (client, serial) = request;
            force(ctx, Write::Local { client, serial, lines });
        }
        ctx.send(coordinator, Msg::LocalEnd { txn, refused: None, seen });
        self.drop_work(txn, ctx);
    }

    /// A local transaction, or a copy of one.
    pub(super) fn on_local(&mut self, txn: Txn, work: Work, ctx: &mut Context<Msg>) {
        let Some(request) = work.local else { return };
        match answered(ctx.disk(), request) {
            Some(refused) => self.answer_again(txn, work.coordinator, refused, ctx),
            None => self.on_work(txn, work, ctx),
        }
    }

    fn answer_again(&mut self, txn: Txn, coordinator: NodeId, refused: Option<Why>, ctx: &mut Context<Msg>) {
        self.drop_work(txn, ctx);
        ctx.send(coordinator, Msg::LocalEnd { txn, refused, seen: None });
    }
}

/// What became of a client's request for a local transaction, if it was answered: why it was not carried out, or `None` if it was. Several
/// transactions may be about one request, because a coordinator that has restarted begins it anew.
pub(super) fn answered(disk: &Disk, (client, serial): (NodeId, Serial)) -> Option<Option<Why>> {
    let (last, done) = disk.locals.get(&client)?;
    match last.cmp(&serial) {
        Ordering::Less => None,
        Ordering::Equal => Some((!done).then_some(Why::Forgotten)),
        // The client has moved on and does not wait for the outcome.
        Ordering::Greater => Some(Some(Why::Forgotten)),
    }
}

/// What the accounts of these lines hold, if they are only looked at.
fn see(ledger: &Ledger, lines: &Lines) -> Seen {
    let looks = lines.iter().all(|line| line.only_looks());
    let amount = |line: &crate::business::Line| -> Amount { ledger.balance(line.item).free };
    looks.then(|| lines.iter().map(amount).collect())
}
