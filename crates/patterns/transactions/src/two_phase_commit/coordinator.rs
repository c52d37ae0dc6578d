//! The coordinator: takes deals from clients, collects locks and votes, and decides.
//!
//! Its decision is one record in its log; what follows from it is in [`outcome`](super::outcome).

use super::bugs::Bug;
use super::config::{Config, Phases};
use super::disk::{Write, latest};
use super::message::{Answer, Msg, Seen, Timer, Vote};
use super::participant::force;
use super::txn::{Decision, Serial, Ticket, Txn, Why};
use super::{ABORTS, COMMITS, RESENDS, TIMEOUTS};
use crate::business::{Amount, Deal, Lines, Part};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::table::Table;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Coordinator {
    /// Its place among the coordinators.
    place: u32,
    pub(super) config: Config,
    pub(super) next: Txn,
    pub(super) active: Table<Txn, Active>,
    /// What each client was told last, since this start.
    pub(super) told: BTreeMap<NodeId, (Serial, Option<Answer>)>,
    /// Transactions that the last input was about: for properties, not for decisions.
    pub(super) touched: Vec<Txn>,
}

/// A transaction under way.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Active {
    pub(super) client: Option<(NodeId, Serial)>,
    pub(super) parts: Vec<Member>,
    pub(super) stage: Stage,
    /// Whether a look was asked for.
    pub(super) looks: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Member {
    pub(super) node: NodeId,
    pub(super) lines: Lines,
    /// Its number for its locks.
    ticket: Ticket,
    /// Whether it has done what this stage asks for.
    pub(super) done: bool,
    /// Whether it has left: it had nothing to change.
    pub(super) left: bool,
    seen: Seen,
}

/// What a transaction waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Stage {
    Locking,
    Voting,
    /// Three-phase commit: the readiness of all participants.
    PreCommitting,
    /// Three-phase commit, after a restart: what the participants have made of it meanwhile.
    Asking,
    /// Acknowledgements of the commit.
    Committing,
    /// The only participant.
    Local,
}

impl Member {
    pub(super) fn new(node: NodeId, lines: Lines) -> Self {
        Self { node, lines, ticket: Ticket::default(), done: false, left: false, seen: None }
    }
}

impl Coordinator {
    /// The coordinator at this place among the coordinators.
    pub fn new(place: u32, config: &Config) -> Self {
        Self {
            place,
            config: config.clone(),
            next: Txn::first(place, 0),
            active: Table::default(),
            told: BTreeMap::new(),
            touched: Vec::new(),
        }
    }

    /// The transactions that the last input was about.
    pub fn touched(&self) -> &[Txn] {
        &self.touched
    }

    /// Whether it knows a transaction that is not decided, or not over everywhere.
    pub fn knows(&self, txn: Txn) -> bool {
        self.active.contains(txn)
    }

    /// Whose transaction it is, and the client's number for it, while it is under way: for properties.
    pub fn client_of(&self, txn: Txn) -> Option<(NodeId, Serial)> {
        self.active.get(txn)?.client
    }

    /// All older transactions are aborted, or committed everywhere.
    pub fn mark(&self) -> Txn {
        self.active.iter().next().map_or(self.next, |(txn, _)| txn)
    }

    pub(super) fn on_begin(&mut self, client: NodeId, serial: Serial, epoch: u32, deal: &Deal, ctx: &mut Context<Msg>) {
        // What it committed it knows for good, whenever it was.
        if let Some((last, txn)) = ctx.disk().sessions.get(&client) {
            if serial < *last {
                return;
            }
            if serial == *last {
                let seen = self.told.get(&client).and_then(|(_, answer)| match answer {
                    Some(Answer::Committed { seen, .. }) => seen.clone(),
                    _ => None,
                });
                let txn = *txn;
                return ctx.send(client, Msg::End { serial, answer: Answer::Committed { txn, seen } });
            }
        }
        // What it refused it has forgotten if it restarted since.
        if epoch != ctx.disk().boots {
            return ctx.send(client, Msg::Restarted { serial, epoch: ctx.disk().boots });
        }
        match self.told.get(&client) {
            Some((last, answer)) if *last == serial => {
                if let Some(answer) = answer.clone() {
                    ctx.send(client, Msg::End { serial, answer });
                }
                return;
            }
            Some((last, _)) if *last > serial => return,
            _ => {}
        }
        self.told.insert(client, (serial, None));
        match deal.check(&self.config.business) {
            Ok(()) => self.begin(client, serial, deal, ctx),
            Err(_) => self.tell(client, serial, Answer::Aborted(Why::Impossible), ctx),
        }
    }

    pub(super) fn begin(&mut self, client: NodeId, serial: Serial, deal: &Deal, ctx: &mut Context<Msg>) {
        let txn = self.next;
        self.next = txn.next();
        let member = |Part { party, lines }| Member::new(NodeId(party.0), lines);
        let parts: Vec<Member> = deal.parts(&self.config.business).into_iter().map(member).collect();
        let stage = if parts.len() == 1 && self.config.one_phase { Stage::Local } else { Stage::Locking };
        self.active.insert(txn, Active { client: Some((client, serial)), parts, stage, looks: deal.only_looks() });
        self.touched.push(txn);
        let mark = self.mark();
        for Member { node, lines, .. } in self.active.get(txn).into_iter().flat_map(|active| &active.parts) {
            let lines = lines.clone();
            match stage {
                Stage::Local => ctx.send(*node, Msg::Local { txn, client, serial, lines, mark }),
                _ => ctx.send(*node, Msg::Work { txn, lines, mark }),
            }
        }
        ctx.arm(
            Timer::Coordinate(txn),
            if stage == Stage::Local { self.config.resend } else { self.config.vote_timeout },
        );
    }

    /// Tells a client what became of its deal.
    pub(super) fn tell(&mut self, client: NodeId, serial: Serial, answer: Answer, ctx: &mut Context<Msg>) {
        latest(&mut self.told, client, serial, Some(answer.clone()));
        ctx.send(client, Msg::End { serial, answer });
    }

    /// The same as [`Active::last_one`], for a participant that may speak of another stage.
    pub(super) fn last_one(&mut self, from: NodeId, txn: Txn, stage: Stage) -> bool {
        self.active.get_mut(txn).is_some_and(|active| active.stage == stage && active.last_one(from))
    }

    /// A participant has its locks, or will not get them.
    pub(super) fn on_worked(&mut self, from: NodeId, txn: Txn, locks: Result<Ticket, Why>, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.get_mut(txn) else { return self.tell_left_over(from, txn, ctx) };
        if active.stage != Stage::Locking {
            return;
        }
        match (locks, active.parts.iter_mut().find(|member| member.node == from)) {
            (Err(why), _) => return self.abort(txn, Some(from), why, ctx),
            (Ok(ticket), Some(member)) if !member.done => member.ticket = ticket,
            _ => {}
        }
        if !active.last_one(from) {
            return;
        }
        active.stage = Stage::Voting;
        active.parts.iter_mut().for_each(|member| member.done = false);
        // Read-only participants may leave after their vote and must not be asked about the outcome.
        let changing = active.parts.iter().filter(|member| member.lines.iter().any(|line| !line.only_looks()));
        let peers: Arc<[NodeId]> = changing.map(|member| member.node).collect();
        for Member { node, ticket, .. } in &active.parts {
            ctx.send(*node, Msg::Prepare { txn, ticket: *ticket, peers: peers.clone() });
        }
        ctx.arm(Timer::Coordinate(txn), self.config.vote_timeout);
    }

    /// A participant speaks of a transaction that this coordinator does not know. If it was aborted since this start the
    /// participant was told; if before, it was forgotten together with the participant, who waits.
    fn tell_left_over(&self, from: NodeId, txn: Txn, ctx: &mut Context<Msg>) {
        if txn.boot() < ctx.disk().boots && !ctx.disk().log.contains(txn) {
            ctx.send(from, Msg::Decide { txn, decision: Decision::Abort });
        }
    }

    pub(super) fn on_vote(&mut self, from: NodeId, txn: Txn, vote: Vote, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.get_mut(txn) else { return self.tell_left_over(from, txn, ctx) };
        if active.stage != Stage::Voting {
            return;
        }
        let Some(member) = active.parts.iter_mut().find(|member| member.node == from && !member.done) else {
            // Its vote came already. A copy of the question may have found it gone, which means nothing now.
            return;
        };
        match vote {
            Vote::No(why) => return self.abort(txn, Some(from), why, ctx),
            Vote::Yes(seen) => member.seen = seen,
            Vote::ReadOnly(seen) => {
                member.seen = seen;
                member.left = true;
            }
        }
        if active.last_one(from) {
            self.all_voted_yes(txn, ctx);
        }
    }

    pub(super) fn all_voted_yes(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.get(txn) else { return };
        if active.parts.iter().all(|member| member.left) {
            return self.end_look(txn, ctx);
        }
        if self.config.phases == Phases::Three {
            let changing = active.parts.iter().filter(|member| !member.left);
            let participants: Arc<[NodeId]> = changing.map(|member| member.node).collect();
            let client = active.client_to_log();
            force(ctx, Write::PreCommitting { txn, participants, client });
            self.stage(txn, Stage::PreCommitting);
            return self.ask_again(txn, self.config.vote_timeout, ctx);
        }
        self.commit(txn, ctx);
    }

    /// No participant had anything to change: there is nothing to decide, and nothing to write to disk.
    pub(super) fn end_look(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.remove(txn) else { return };
        self.touched.push(txn);
        ctx.disarm(Timer::Coordinate(txn));
        if let Some((client, serial)) = active.client {
            let answer = Answer::Committed { txn, seen: active.seen() };
            self.tell(client, serial, answer, ctx);
        }
        ctx.count(COMMITS, 1);
    }

    /// A transaction enters its next stage; those who have left do not take part in it.
    pub(super) fn stage(&mut self, txn: Txn, stage: Stage) {
        if let Some(active) = self.active.get_mut(txn) {
            active.stage = stage;
            active.parts.retain(|member| !member.left);
            active.parts.iter_mut().for_each(|member| member.done = false);
        }
    }

    pub(super) fn on_local_end(&mut self, txn: Txn, refused: Option<Why>, seen: Seen, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.remove(txn) else { return };
        ctx.disarm(Timer::Coordinate(txn));
        let Some((client, serial)) = active.client else { return };
        ctx.count(if refused.is_none() { COMMITS } else { ABORTS }, 1);
        let answer = refused.map_or(Answer::Committed { txn, seen }, Answer::Aborted);
        self.tell(client, serial, answer, ctx);
    }

    /// An answer has been missing for too long.
    pub(super) fn on_overdue(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(active) = self.active.get(txn) else { return };
        match active.stage {
            Stage::Voting if self.config.has(Bug::SilenceIsConsent) => self.commit(txn, ctx),
            Stage::Locking | Stage::Voting => {
                ctx.count(TIMEOUTS, 1);
                self.abort(txn, None, Why::TooSlow, ctx);
            }
            // Silent participants are taken for dead; the others are ready.
            Stage::PreCommitting => self.commit(txn, ctx),
            Stage::Asking | Stage::Committing | Stage::Local => {
                ctx.count(RESENDS, 1);
                self.ask_again(txn, self.config.resend, ctx);
            }
        }
    }
}

impl Active {
    /// Notes that a participant has done what this stage asks for; tells whether it was the last.
    fn last_one(&mut self, from: NodeId) -> bool {
        let Some(member) = self.parts.iter_mut().find(|member| member.node == from && !member.done) else {
            return false;
        };
        member.done = true;
        self.parts.iter().all(|member| member.done)
    }

    /// The client that is still answered after a restart. A look that is asked for again is carried out again: its answer is what was
    /// seen, and that is not written down.
    pub(super) fn client_to_log(&self) -> Option<(NodeId, Serial)> {
        self.client.filter(|_| !self.looks)
    }

    /// What a look saw, account by account.
    pub(super) fn seen(&self) -> Seen {
        if !self.looks {
            return None;
        }
        let accounts = self.parts.iter().flat_map(|member| {
            let amounts = member.seen.iter().flat_map(|seen| seen.iter().copied());
            member.lines.iter().map(|line| line.item).zip(amounts)
        });
        let mut accounts: Vec<(_, Amount)> = accounts.collect();
        accounts.sort_unstable();
        Some(accounts.into_iter().map(|(_, amount)| amount).collect())
    }
}

impl Actor<Msg> for Coordinator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.touched.clear();
        ctx.write(Write::Boot);
        self.next = Txn::first(self.place, ctx.disk().boots);
        self.recover(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.touched.clear();
        match message {
            Msg::Begin { serial, epoch, deal } => self.on_begin(from, serial, epoch, &deal, ctx),
            Msg::Worked { txn, locks } => self.on_worked(from, txn, locks, ctx),
            Msg::Vote { txn, vote } => self.on_vote(from, txn, vote, ctx),
            Msg::Ready { txn } => self.on_ready(from, txn, ctx),
            Msg::Ack { txn } => self.on_ack(from, txn, ctx),
            Msg::Inquire { txn } => self.on_inquire(from, txn, ctx),
            Msg::LocalEnd { txn, refused, seen } => self.on_local_end(txn, refused, seen, ctx),
            Msg::Decide { txn, decision } => self.on_decide(txn, decision, ctx),
            Msg::Standing { txn, .. } => self.on_standing(from, txn, ctx),
            // What participants and clients hear.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.touched.clear();
        if let Timer::Coordinate(txn) = timer {
            self.on_overdue(txn, ctx);
        }
    }

    fn role(&self) -> &'static str {
        "coordinator"
    }

    fn show(&self, disk: &super::disk::Disk) -> Vec<Line> {
        super::show::coordinator(self, disk)
    }
}
