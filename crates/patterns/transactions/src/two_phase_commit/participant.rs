//! The participant: keeps a party's books, locks, votes, and does as is decided.
//!
//! Until it votes yes it is free to give a transaction up; from then on it is bound, and holds its locks until it learns the
//! decision. How it votes is in [`vote`](super::vote), what it does
//! while it waits in [`doubt`](super::doubt).

use super::bugs::Bug;
use super::config::Config;
use super::disk::Write;
use super::doubt::Doubt;
use super::locks::{Got, Locks};
use super::message::{Msg, Timer};
use super::txn::{Decision, Serial, Ticket, Txn, Why};
use super::vote::answered;
use super::{FORCED_WRITES, IDLE_ABORTS, LOCK_REFUSALS, LOCK_TIME_US, LOCK_WAITS};
use crate::business::{Ledger, Lines, Party};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{LocalTime, NodeId};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Participant {
    pub(super) config: Config,
    pub(super) opening: Arc<Ledger>,
    pub(super) locks: Locks,
    /// Transactions that it has not voted for.
    pub(super) working: Table<Txn, Work>,
    /// Those that it has voted for and knows no decision about.
    pub(super) doubts: Table<Txn, Doubt>,
    /// The number of the next locks.
    ticket: Ticket,
    /// Transactions that have just got a lock that they waited for, and have not gone on yet.
    granted: Vec<Txn>,
    /// Transactions that the last input was about: for properties, not for decisions.
    touched: Vec<Txn>,
}

/// A transaction that a participant has not voted for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Work {
    pub(super) coordinator: NodeId,
    pub(super) lines: Lines,
    pub(super) mark: Txn,
    pub(super) ticket: Ticket,
    /// How many of its lines are locked; it waits for the next one if there is one.
    pub(super) locked: usize,
    pub(super) since: LocalTime,
    /// The client and its number for the transaction, if there is no other participant.
    pub(super) local: Option<(NodeId, Serial)>,
}

impl Participant {
    /// The keeper of this party's books.
    pub fn new(party: Party, config: &Config) -> Self {
        Self {
            config: config.clone(),
            opening: Arc::new(config.business.opening(party)),
            locks: Locks::new(config.locks),
            working: Table::default(),
            doubts: Table::default(),
            ticket: Ticket::default(),
            granted: Vec::new(),
            touched: Vec::new(),
        }
    }

    /// The transactions that the last input was about.
    pub fn touched(&self) -> &[Txn] {
        &self.touched
    }

    pub fn locks(&self) -> &Locks {
        &self.locks
    }

    /// Whether it knows of a transaction that holds locks or may come to.
    pub fn knows(&self, txn: Txn) -> bool {
        self.working.contains(txn) || self.doubts.contains(txn)
    }

    pub(super) fn touch(&mut self, txn: Txn) {
        self.touched.push(txn);
    }

    /// A part to carry out, if the transaction is new.
    pub(super) fn on_work(&mut self, txn: Txn, mut work: Work, ctx: &mut Context<Msg>) {
        let over = ctx.disk().marks.get(&txn.coordinator()).is_some_and(|mark| txn < *mark);
        if over || ctx.disk().branches.contains(txn) || self.working.contains(txn) {
            return;
        }
        self.ticket.0 += 1;
        work.ticket = self.ticket;
        self.working.insert(txn, work);
        ctx.arm(Timer::Participate(txn), self.config.idle_timeout);
        self.lock(txn, ctx);
    }

    /// Asks for the next locks of a transaction until it has all or must wait.
    pub(super) fn lock(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        let Some(work) = self.working.get_mut(txn) else { return };
        while let Some(line) = work.lines.get(work.locked) {
            match self.locks.ask(txn, line.item, !line.only_looks()) {
                Got::Granted => work.locked += 1,
                Got::Waits => return ctx.count(LOCK_WAITS, 1),
                Got::Refused => {
                    ctx.count(LOCK_REFUSALS, 1);
                    return self.refuse(txn, Why::Locked, ctx);
                }
            }
        }
        self.locked(txn, ctx);
    }

    /// A transaction has all its locks.
    pub(super) fn locked(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        self.touch(txn);
        let Some(work) = self.working.get(txn) else { return };
        if work.local.is_some() {
            return self.decide_alone(txn, ctx);
        }
        ctx.send(work.coordinator, Msg::Worked { txn, locks: Ok(work.ticket) });
        let looks = work.lines.iter().all(|line| line.only_looks());
        if self.config.has(Bug::ReaderLeavesEarly) && looks && self.config.read_only {
            let lines = work.lines.clone();
            self.unlock(txn, &lines);
        }
    }

    /// A transaction that this participant will not vote for.
    pub(super) fn refuse(&mut self, txn: Txn, why: Why, ctx: &mut Context<Msg>) {
        let Some(work) = self.drop_work(txn, ctx) else { return };
        match work.local {
            None => ctx.send(work.coordinator, Msg::Worked { txn, locks: Err(why) }),
            Some(request) => {
                // Another transaction may have answered the same request.
                let known = answered(ctx.disk(), request);
                if known.is_none() {
                    let (client, serial) = request;
                    force(ctx, Write::LocalRefused { client, serial });
                }
                ctx.send(work.coordinator, Msg::LocalEnd { txn, refused: known.unwrap_or(Some(why)), seen: None });
            }
        }
    }

    /// Forgets a transaction that it has not voted for, and gives its locks back.
    pub(super) fn drop_work(&mut self, txn: Txn, ctx: &mut Context<Msg>) -> Option<Work> {
        let work = self.working.remove(txn)?;
        self.touch(txn);
        ctx.disarm(Timer::Participate(txn));
        ctx.count(LOCK_TIME_US, micros(work.since, ctx.clock()));
        self.unlock(txn, &work.lines);
        Some(work)
    }

    /// Releases locks. Transactions that waited for them will [go on](Self::go_on).
    pub(super) fn unlock(&mut self, txn: Txn, lines: &Lines) {
        for line in lines.iter() {
            self.locks.give_back(txn, line.item, &mut self.granted);
        }
    }

    /// Lets those go on that have got what they waited for, and those that this sets free.
    pub(super) fn go_on(&mut self, ctx: &mut Context<Msg>) {
        self.others_go_on(ctx);
        while let Some(next) = self.granted.pop() {
            self.goes_on(next, ctx);
            self.others_go_on(ctx);
        }
    }

    /// The same without those that have no other participant. They decide at once, by books that must be settled first.
    fn others_go_on(&mut self, ctx: &mut Context<Msg>) {
        let alone = |me: &Self, txn: &Txn| me.working.get(*txn).is_some_and(|work| work.local.is_some());
        while let Some(place) = self.granted.iter().rposition(|txn| !alone(self, txn)) {
            let next = self.granted.remove(place);
            self.goes_on(next, ctx);
        }
    }

    fn goes_on(&mut self, txn: Txn, ctx: &mut Context<Msg>) {
        if let Some(work) = self.working.get_mut(txn) {
            work.locked += 1;
            self.lock(txn, ctx);
        }
    }

    /// What was decided, as the coordinator or another participant says.
    pub(super) fn on_decide(&mut self, from: NodeId, txn: Txn, decision: Decision, ctx: &mut Context<Msg>) {
        let state = ctx.disk().branches.get(txn).map(|branch| (branch.state, branch.coordinator));
        match (state, decision) {
            (Some((state, coordinator)), _) if state.in_doubt() => self.settle(txn, coordinator, decision, ctx),
            // A repeated message, or all participants had confirmed and it was forgotten: the coordinator waits for the
            // confirmation.
            (_, Decision::Commit) => ctx.send(from, Msg::Ack { txn }),
            (_, Decision::Abort) => {
                self.drop_work(txn, ctx);
            }
        }
    }

    /// Ends a doubt: gives the locks back, then writes the decision down.
    ///
    /// In this order, because a transaction that gets a lock and has yet to vote need not wait for this write: the decision
    /// is final. Only the acknowledgement waits.
    pub(super) fn settle(&mut self, txn: Txn, coordinator: NodeId, decision: Decision, ctx: &mut Context<Msg>) {
        self.touch(txn);
        ctx.disarm(Timer::Participate(txn));
        if let Some(mut doubt) = self.doubts.remove(txn) {
            doubt.count(ctx);
        }
        if let Some(lines) = ctx.disk().ledger().held(txn.deal()) {
            self.unlock(txn, lines);
        }
        self.others_go_on(ctx);
        match decision {
            Decision::Commit => {
                let ack = Msg::Ack { txn };
                if self.config.has(Bug::AckBeforeDurable) {
                    ctx.send(coordinator, ack.clone());
                }
                force(ctx, Write::Committed(txn));
                if !self.config.has(Bug::AckBeforeDurable) {
                    ctx.send(coordinator, ack);
                }
            }
            Decision::Abort => ctx.write_lazily(Write::Aborted { txn, coordinator }),
        }
    }

    /// Takes the locks of transactions in doubt again and asks about them.
    pub(super) fn recover(&mut self, ctx: &mut Context<Msg>) {
        let in_doubt = ctx.disk().branches.iter().filter(|(_, branch)| branch.state.in_doubt());
        for txn in in_doubt.map(|(txn, _)| txn).collect::<Vec<_>>() {
            self.touch(txn);
            let lines = ctx.disk().ledger().held(txn.deal()).cloned().unwrap_or_default();
            if !self.config.has(Bug::RecoverWithoutLocks) {
                lines.iter().for_each(|line| self.locks.take(txn, line.item, !line.only_looks()));
            }
            self.doubts.insert(txn, Doubt::new(ctx.clock(), ctx.clock(), true));
            self.inquire(txn, ctx);
        }
    }
}

/// A record that must be on disk before anything else is said.
pub(super) fn force(ctx: &mut Context<Msg>, write: Write) {
    ctx.count(FORCED_WRITES, 1);
    ctx.write(write);
}

pub(super) fn micros(since: LocalTime, now: LocalTime) -> u64 {
    now.as_nanos().saturating_sub(since.as_nanos()) / 1_000
}

impl Actor<Msg> for Participant {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.touched.clear();
        ctx.write(Write::Boot);
        self.ticket = Ticket(u64::from(ctx.disk().boots) << 32);
        if ctx.disk().books.is_none() {
            ctx.write(Write::Open(self.opening.clone()));
        }
        self.recover(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.touched.clear();
        let work = |lines, mark, local, since| {
            let ticket = Ticket::default();
            Work { coordinator: from, lines, mark, ticket, locked: 0, since, local }
        };
        match message {
            Msg::Work { txn, lines, mark } => self.on_work(txn, work(lines, mark, None, ctx.clock()), ctx),
            Msg::Local { txn, client, serial, lines, mark } => {
                self.on_local(txn, work(lines, mark, Some((client, serial)), ctx.clock()), ctx);
            }
            Msg::Prepare { txn, ticket, peers } => self.on_prepare(from, txn, ticket, peers, ctx),
            Msg::PreCommit { txn } => self.on_pre_commit(from, txn, ctx),
            Msg::Decide { txn, decision } => self.on_decide(from, txn, decision, ctx),
            Msg::Inquire { txn } => self.on_inquire(from, txn, ctx),
            Msg::Standing { txn, state } => self.on_standing(from, txn, state, ctx),
            // What coordinators and clients hear; a participant that told others a decision gets their acknowledgements.
            _ => {}
        }
        self.go_on(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.touched.clear();
        let Timer::Participate(txn) = timer else { return };
        match self.doubts.contains(txn) {
            true => self.still_in_doubt(txn, ctx),
            // The coordinator has forgotten it or is gone, and nothing was promised.
            false => {
                ctx.count(IDLE_ABORTS, 1);
                self.drop_work(txn, ctx);
            }
        }
        self.go_on(ctx);
    }

    fn role(&self) -> &'static str {
        if self.doubts.is_empty() { "participant" } else { "in-doubt" }
    }

    fn show(&self, disk: &super::disk::Disk) -> Vec<Line> {
        super::show::participant(self, disk)
    }
}
