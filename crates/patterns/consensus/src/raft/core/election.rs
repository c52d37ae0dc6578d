//! Becoming the leader: sections 5.2 and 5.4.1 of the paper, and section 9.6 of the dissertation.
//!
//! Two rules make an election safe. A server votes once in a term, and its disk remembers the vote, so a term has at most
//! one leader. And it votes only for a candidate whose log is at least as complete as its own, so a leader has every
//! committed entry.
//!
//! The preliminary vote (`pre_vote`) is not needed for safety. It prevents disruption: without it, a server that was cut
//! off would return with a high term and depose a leader that serves all others well.

use super::bugs::Bug;
use super::disk::RaftWrite;
use super::leader::Leader;
use super::log::{Content, Position, Term};
use super::message::{CoreTimer, Message};
use super::slots::Slots;
use super::{Core, Reads, Role, StateMachine, Watch};
use crate::raft::counters::{CANDIDACIES, ELECTIONS, PRE_VOTES};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

impl<S: StateMachine> Core<S> {
    /// Nothing was heard of a leader for too long, or an election came to nothing: try to become the leader.
    pub(super) fn on_election_timeout(&mut self, ctx: &mut Context<Message<S>>) {
        if self.leads() {
            return;
        }
        if let (Watch::Polling { heard }, Role::Follower { leader: Some(_), .. }) = (self.watch, &self.role)
            && ctx.steady().since(heard) < self.settings.election_timeout.min
        {
            return self.await_leader(ctx);
        }
        // A server without a vote only forgets the silent leader, so that it sends no clients there.
        if !self.may_lead() {
            self.follow(ctx.disk().term, None, ctx);
            return self.await_leader(ctx);
        }
        if self.settings.pre_vote { self.request_pre_votes(ctx) } else { self.campaign(false, ctx) }
    }

    /// Restarts the election timeout.
    pub(super) fn await_leader(&self, ctx: &mut Context<Message<S>>) {
        self.arm(CoreTimer::Election, self.settings.election_timeout, ctx);
    }

    /// Asks all servers whether they would vote for this one. This promises nothing and uses up no term.
    fn request_pre_votes(&mut self, ctx: &mut Context<Message<S>>) {
        ctx.count(PRE_VOTES, 1);
        self.role = Role::PreCandidate { votes: Slots::NONE };
        let term = ctx.disk().term + 1;
        self.ask_for_votes(term, true, false, ctx);
    }

    /// Begins a new term, votes for itself in it, and requests votes from all other servers. `transfer` means that the
    /// leader asked for this election.
    pub(super) fn campaign(&mut self, transfer: bool, ctx: &mut Context<Message<S>>) {
        assert!(self.may_lead(), "a server without a vote calls no election");
        ctx.count(CANDIDACIES, 1);
        let votes = match self.role {
            Role::Candidate { votes, .. } if self.planted(Bug::VotesKeptAcrossTerms) => votes,
            Role::PreCandidate { votes } if self.planted(Bug::PreVotesCount) => votes,
            _ => Slots::NONE,
        };
        self.role = Role::Candidate { votes, told: transfer };
        let term = ctx.disk().term + 1;
        ctx.write(RaftWrite::Term { term, vote: Some(ctx.id()) });
        self.ask_for_votes(term, false, transfer, ctx);
    }

    /// Sends the request, waits for another election timeout at most, and counts this server's own vote.
    fn ask_for_votes(&mut self, term: Term, pre: bool, transfer: bool, ctx: &mut Context<Message<S>>) {
        let own = ctx.id();
        let last = ctx.disk().last();
        for slot in self.parts().electors().without(self.own()).iter() {
            ctx.send(self.members[slot], Message::RequestVote { term, last, pre, transfer });
        }
        self.await_leader(ctx);
        // Its own vote counts when it is durable. That is certain by the time any other vote arrives; a server on its own
        // waits for it by way of a message to itself.
        if self.alone() {
            return ctx.send(own, Message::Vote { term, granted: true, pre });
        }
        if let Some(own) = self.slot(own) {
            self.count(own, ctx);
        }
    }

    /// Handles a preliminary request. The answer is honest and changes nothing: not the term, not the vote, and no timer.
    pub(super) fn on_request_pre_vote(
        &mut self,
        from: NodeId,
        term: Term,
        last: Position,
        ctx: &mut Context<Message<S>>,
    ) {
        let current = ctx.disk().term;
        let granted = term > current && self.complete_enough(last, ctx) && !self.has_live_leader(ctx);
        // A refusal carries the current term, so that a server that is behind learns it.
        let term = if granted { term } else { current };
        ctx.send(from, Message::Vote { term, granted, pre: true });
    }

    /// A candidate asks for a vote. It gets it if it asks for the current term, this server has not voted for another
    /// in that term, and the candidate's log holds at least what this one's does.
    pub(super) fn on_request_vote(
        &mut self,
        from: NodeId,
        term: Term,
        last: Position,
        transfer: bool,
        ctx: &mut Context<Message<S>>,
    ) {
        let current = ctx.disk().term;
        // A server that hears from a leader does not help to depose it, and does not even adopt the term: the candidate
        // may be a server that was removed and does not know it (section 4.2.3 of the dissertation). This needs
        // `check_quorum`: it must remain possible to depose a leader that receives no answers.
        if self.settings.check_quorum && !transfer && term > current && self.has_live_leader(ctx) {
            return ctx.send(from, Message::Vote { term: current, granted: false, pre: false });
        }
        // A new term, a new vote.
        let vote = ctx.disk().vote.filter(|_| term <= current);
        let free = vote.is_none() || vote == Some(from) || self.planted(Bug::DoubleVote);
        let vouched = transfer && self.planted(Bug::TransferSkipsLogCheck);
        let granted = term >= current && free && (vouched || self.complete_enough(last, ctx));
        let answer = Message::Vote { term: term.max(current), granted, pre: false };
        if granted && self.planted(Bug::VoteBeforeDurable) {
            ctx.send(from, answer.clone());
        }
        if granted && vote != Some(from) {
            ctx.write(RaftWrite::Term { term, vote: Some(from) });
        }
        if term > current {
            self.follow(term, None, ctx);
        }
        // Only a granted vote restarts the timeout. Otherwise a candidate that cannot win would hold back those that can.
        if granted {
            self.await_leader(ctx);
        }
        ctx.send(from, answer);
    }

    /// An answer to a request for a pre-vote. With a majority of them the election begins.
    pub(super) fn on_pre_vote(&mut self, slot: usize, term: Term, granted: bool, ctx: &mut Context<Message<S>>) {
        let current = ctx.disk().term;
        // The voter knows a later term than this server does: learn it, and wait.
        if !granted && term > current {
            return self.follow(term, None, ctx);
        }
        // A pre-vote counts only for the term that this server asks about now.
        if granted && term == current + 1 && matches!(self.role, Role::PreCandidate { .. }) {
            self.count(slot, ctx);
        }
    }

    /// A vote, or the refusal of one. Votes of other terms are void.
    pub(super) fn on_vote(&mut self, slot: usize, term: Term, granted: bool, ctx: &mut Context<Message<S>>) {
        let current = ctx.disk().term;
        // The voter knows a later term: this election is lost.
        if term > current {
            return self.follow(term, None, ctx);
        }
        if granted && term == current && matches!(self.role, Role::Candidate { .. }) {
            self.count(slot, ctx);
        }
    }

    /// Counts a yes for the role that this server plays; a majority moves it on.
    fn count(&mut self, slot: usize, ctx: &mut Context<Message<S>>) {
        let electorate = self.electorate();
        match &mut self.role {
            Role::PreCandidate { votes } => {
                votes.add(slot);
                if electorate.wins(*votes) {
                    self.campaign(false, ctx);
                }
            }
            Role::Candidate { votes, .. } => {
                votes.add(slot);
                if electorate.wins(*votes) {
                    self.lead(ctx);
                }
            }
            Role::Follower { .. } | Role::Leader(_) => {}
        }
    }

    /// A majority voted for this server: it leads. An empty entry opens the term; once it is committed, so is
    /// everything before it.
    fn lead(&mut self, ctx: &mut Context<Message<S>>) {
        ctx.count(ELECTIONS, 1);
        let opening = ctx.disk().last_index() + 1;
        self.role = Role::Leader(Box::new(Leader::new(self.members.len(), opening, ctx.clock())));
        ctx.disarm(CoreTimer::Election);
        self.arm(CoreTimer::Heartbeat, self.settings.heartbeat, ctx);
        if self.settings.check_quorum {
            self.arm(CoreTimer::Quorum, self.settings.quorum_timeout(), ctx);
        }
        self.append(Content::Empty, ctx);
    }

    /// Whether a log that ends at `last` holds every entry that this server knows to be committed, and perhaps more.
    fn complete_enough(&self, last: Position, ctx: &Context<Message<S>>) -> bool {
        last >= ctx.disk().last() || self.planted(Bug::VoteWithoutLogCheck)
    }

    /// Whether this server leads, or has heard a leader so recently that wanting another one is premature.
    pub(super) fn has_live_leader(&self, ctx: &Context<Message<S>>) -> bool {
        if self.planted(Bug::RemovedServerDisrupts) {
            return false;
        }
        let recent = |heard| ctx.clock().since(heard) < self.settings.election_timeout.min;
        match self.role {
            Role::Leader(_) => true,
            Role::Follower { leader: Some(_), heard } => self.watch != Watch::Restarting || recent(heard),
            // A server that restarted does not know when it last heard from a leader. If reads depend on leases, assume
            // the worst.
            Role::Follower { .. } => self.settings.reads == Reads::Lease && recent(self.started),
            _ => false,
        }
    }
}
