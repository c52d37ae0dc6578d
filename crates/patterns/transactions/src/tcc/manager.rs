//! The transaction manager: decides once, and calls all participants until they have answered.
//!
//! It needs only its log. Each transaction in the log has a time at which it is due, and a scan handles the transactions that are
//! due. There is no special code for crashes: a manager that starts again scans like one that never stopped. A transaction that
//! its application has abandoned is cancelled when it is due for the first time. A decided one is called again after 10, 20, 40 s
//! and so on, until all participants have answered.

use super::bugs::Bug;
use super::config::Config;
use super::disk::{Global, Standing, Status, Write};
use super::message::{Msg, Parts, Timer, node_of};
use super::{BROKEN_PROMISES, CALLS_AGAIN, CANCELLATIONS, CONFIRMATIONS, TIMEOUTS};
use crate::business::DealId;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Manager {
    config: Config,
    /// The participants that have answered since the manager started, by their place among the transaction's parts. The others are
    /// called again, which does no harm.
    answered: Table<DealId, u128>,
    /// When it scanned last since it started: for properties, not for decisions.
    scanned: Option<LocalTime>,
}

impl Manager {
    /// A manager that has nothing to do yet.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), answered: Table::default(), scanned: None }
    }

    /// When it scanned last since it started, by its own clock.
    pub fn scanned(&self) -> Option<LocalTime> {
        self.scanned
    }

    /// A transaction begins, or its application has not heard that it has.
    fn on_begin(&mut self, client: NodeId, deal: DealId, parts: Parts, ctx: &mut Context<Msg>) {
        match ctx.disk().log.standing(deal) {
            Standing::Unknown => {
                let due = ctx.clock() + self.config.timeout_to_fail;
                ctx.write(Write::Begin { deal, parts, due });
                ctx.send(client, Msg::Begun { deal });
            }
            Standing::Open => ctx.send(client, Msg::Begun { deal }),
            Standing::Decided(confirmed) => ctx.send(client, Msg::Decided { deal, confirmed }),
        }
    }

    /// The application asks for a decision. The first decision is final, whether the application or the manager made it.
    fn on_request(&mut self, client: NodeId, deal: DealId, confirm: bool, ctx: &mut Context<Msg>) {
        let standing = match ctx.disk().log.standing(deal) {
            Standing::Decided(false) if confirm && self.config.has(Bug::LateSubmitWins) => Standing::Open,
            standing => standing,
        };
        let confirmed = match standing {
            Standing::Open => {
                if self.config.has(Bug::AnswerBeforeDurable) {
                    ctx.send(client, Msg::Decided { deal, confirmed: confirm });
                }
                self.decide(deal, confirm, ctx);
                confirm
            }
            Standing::Decided(confirmed) => confirmed,
            // Nothing was begun, so no participant was called.
            Standing::Unknown => false,
        };
        ctx.send(client, Msg::Decided { deal, confirmed });
    }

    /// Decides, and calls all participants once the decision is on disk.
    fn decide(&mut self, deal: DealId, confirm: bool, ctx: &mut Context<Msg>) {
        ctx.count(if confirm { CONFIRMATIONS } else { CANCELLATIONS }, 1);
        let due = ctx.clock() + self.config.retry_interval;
        let interval = self.config.retry_interval.times(2);
        if self.config.has(Bug::CallBeforeDurable) {
            self.call(deal, confirm, ctx);
        }
        ctx.write(Write::Decide { deal, confirm, due, interval });
        self.call(deal, confirm, ctx);
        if !confirm && self.config.has(Bug::CancelOnce) {
            let now = ctx.clock();
            ctx.write(Write::End { deal, now });
        }
    }

    /// Calls all participants that have not answered.
    fn call(&self, deal: DealId, confirm: bool, ctx: &mut Context<Msg>) {
        let Some(Global { parts, .. }) = ctx.disk().log.open.get(deal) else { return };
        let answered = self.answered.get(deal).copied().unwrap_or_default();
        for (place, part) in parts.clone().iter().enumerate().filter(|(place, _)| answered & 1 << place == 0) {
            assert!(place < 128, "a business has at most 102 parties");
            let lines = part.lines.clone();
            ctx.send(node_of(part), if confirm { Msg::Confirm { deal, lines } } else { Msg::Cancel { deal, lines } });
        }
    }

    /// A participant has answered; the last answer ends the transaction.
    fn on_done(&mut self, from: NodeId, deal: DealId, kept: bool, ctx: &mut Context<Msg>) {
        let Some(Global { parts, status, .. }) = ctx.disk().log.open.get(deal) else { return };
        let Some(place) = parts.iter().position(|part| node_of(part) == from) else { return };
        // Before the decision no participant was called, so this answers nothing.
        if *status == Status::Trying {
            return;
        }
        let everybody = (1 << parts.len()) - 1;
        let answered = self.answered.get_or_insert_with(deal, u128::default);
        *answered |= 1 << place;
        if *answered == everybody {
            self.answered.remove(deal);
            let now = ctx.clock();
            ctx.write(Write::End { deal, now });
        }
        if !kept {
            ctx.count(BROKEN_PROMISES, 1);
        }
    }

    /// A participant asks what to do about its reservation. If the transaction is decided, the participant is called again. If it
    /// is unknown, there is nothing to confirm, and the participant must cancel.
    fn on_overdue(&mut self, from: NodeId, deal: DealId, ctx: &mut Context<Msg>) {
        let log = &ctx.disk().log;
        let part = |global: &Global| global.parts.iter().find(|part| node_of(part) == from).cloned();
        let lines = log.open.get(deal).and_then(part).map_or_else(|| [].into(), |part| part.lines);
        match log.standing(deal) {
            Standing::Open => {}
            Standing::Decided(true) => ctx.send(from, Msg::Confirm { deal, lines }),
            Standing::Decided(false) | Standing::Unknown => ctx.send(from, Msg::Cancel { deal, lines }),
        }
    }

    /// Takes up what is due.
    fn scan(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let skips = |global: &Global| global.status == Status::Trying && self.config.has(Bug::ScanSkipsTrying);
        let due = ctx.disk().log.open.iter().filter(|(_, global)| global.due <= now && !skips(global));
        let due: Vec<_> = due.map(|(deal, global)| (deal, global.status, global.interval)).collect();
        for (deal, status, interval) in due {
            if status == Status::Trying {
                ctx.count(TIMEOUTS, 1);
                self.decide(deal, false, ctx);
            } else {
                ctx.count(CALLS_AGAIN, 1);
                ctx.write(Write::Later { deal, due: now + interval, interval: interval.times(2) });
                self.call(deal, status == Status::Confirming, ctx);
            }
        }
        let before = LocalTime::from_nanos(now.as_nanos().saturating_sub(self.config.keep.as_nanos()));
        if ctx.disk().log.ended.has_older_than(before) {
            ctx.write(Write::Forget { before });
        }
        self.scanned = Some(now);
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }
}

impl Actor<Msg> for Manager {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Begin { deal, parts } => self.on_begin(from, deal, parts, ctx),
            Msg::Submit { deal } => self.on_request(from, deal, true, ctx),
            Msg::Abort { deal } => self.on_request(from, deal, false, ctx),
            Msg::Done { deal, kept } => self.on_done(from, deal, kept, ctx),
            Msg::Overdue { deal } => self.on_overdue(from, deal, ctx),
            // What is for applications and participants.
            Msg::Begun { .. } | Msg::Decided { .. } | Msg::Tried { .. } => {}
            Msg::Try { .. } | Msg::Confirm { .. } | Msg::Cancel { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Scan {
            self.scan(ctx);
        }
    }

    fn role(&self) -> &'static str {
        "manager"
    }

    fn show(&self, disk: &super::disk::Disk) -> Vec<Line> {
        let open = disk.log.open.iter().map(|(deal, global)| {
            let answered = self.answered.get(deal).copied().unwrap_or_default().count_ones();
            let Global { parts, status, due, .. } = global;
            Line::new(format!("{deal:?}"), format!("{status:?}, {answered} of {} answered, due at {due}", parts.len()))
        });
        [Line::new("ended", disk.log.ended.len().to_string())].into_iter().chain(open).collect()
    }
}
