//! A client: acquires the lock, reads the number, works, writes it back, and releases the lock.
//!
//! It does not use [`faultlab_scenario::kit::client`], which repeats one unchanged request for each operation. An addition is three requests to
//! two servers under one deadline, and each attempt to get the lock carries the time at which it was sent.

use super::message::{Add, Answer, Disk, LOCK, Msg, STORAGE, Timer, Token};
use super::{Bug, Config, LOST, RETRIES};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    current: Option<Current>,
}

/// An addition under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Current {
    op: OpId,
    stage: Stage,
    lease: Option<Lease>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Stage {
    Acquiring,
    Reading,
    Working { number: u64 },
    Writing { number: u64 },
}

/// The right to use the storage, until a moment on the client's monotonic clock. A timer alone would not do: it fires late after a
/// pause, and a late grant can arrive after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Lease {
    token: Token,
    /// When the client asked for it. This also names the timer.
    sent: LocalTime,
    until: LocalTime,
}

impl Client {
    /// A client that does nothing yet.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), current: None }
    }

    /// What it is carrying out.
    pub(super) fn op(&self) -> Option<OpId> {
        self.current.map(|current| current.op)
    }

    pub(super) fn stage(&self) -> Option<Stage> {
        self.current.map(|current| current.stage)
    }

    /// The token of its lease, even if that has run out.
    pub(super) fn token(&self) -> Option<Token> {
        self.current?.lease.map(|lease| lease.token)
    }

    /// The token of the lease that the client trusts when its two clocks show these times.
    pub fn holds(&self, wall: LocalTime, steady: LocalTime) -> Option<Token> {
        let now = self.config.clock(wall, steady);
        self.current?.lease.filter(|lease| now < lease.until).map(|lease| lease.token)
    }

    /// Asks for a lease, the first or another one.
    fn acquire(&self, op: OpId, ctx: &mut Context<Msg>) {
        let sent = self.config.clock(ctx.clock(), ctx.steady());
        if !self.config.has(Bug::WallClock) {
            ctx.arm(Timer::Lapse(sent), self.config.trusted());
        }
        ctx.send(LOCK, Msg::Acquire(op, sent));
    }

    /// Sends the request of the current stage.
    fn ask(&mut self, ctx: &mut Context<Msg>) {
        let Some(Current { op, stage, lease }) = self.current else { return };
        match (stage, lease) {
            (Stage::Acquiring, _) => self.acquire(op, ctx),
            (Stage::Reading, Some(lease)) => ctx.send(STORAGE, Msg::Read(lease.token)),
            (Stage::Writing { number }, Some(lease)) => {
                ctx.send(STORAGE, Msg::Write(lease.token, number + 1));
            }
            _ => return,
        }
        ctx.arm(Timer::Retry, self.config.retry);
    }

    fn granted(&mut self, sent: LocalTime, token: Token, ctx: &mut Context<Msg>) {
        let Some(current) = &mut self.current else { return };
        // A new token means that the lock was free in between. Another client may have changed the number that this one has read.
        let is_new = current.lease.is_some_and(|lease| lease.token != token);
        // The lock service began the lease at some time after the request was sent. Counting from then is safe.
        let mut until = sent + self.config.trusted();
        if self.config.has(Bug::LeaseFromAnswer) {
            until = self.config.clock(ctx.clock(), ctx.steady()) + self.config.trusted();
            ctx.arm(Timer::Lapse(sent), self.config.trusted());
        }
        current.lease = Some(Lease { token, sent, until });
        match current.stage {
            Stage::Working { .. } if is_new => return self.end(Answer::NotAdded, ctx),
            Stage::Writing { .. } if is_new => return self.end(Answer::Unknown, ctx),
            _ => {}
        }
        // Early enough that a lost renewal can be repeated before the lease ends.
        ctx.arm(Timer::Renew, self.config.renew_every());
        if current.stage == Stage::Acquiring {
            current.stage = Stage::Reading;
            self.ask(ctx);
        }
    }

    /// Ends the operation, and gives the lock back if the client has it.
    fn end(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        let Some(Current { op, lease, .. }) = self.current.take() else { return };
        for timer in [Timer::Retry, Timer::Renew, Timer::Worked, Timer::Write, Timer::GiveUp] {
            ctx.disarm(timer);
        }
        if let Some(lease) = lease {
            ctx.send(LOCK, Msg::Release(lease.token));
        }
        if answer == Answer::NotAdded && lease.is_some() {
            ctx.count(LOST, 1);
        }
        ctx.reply(op, answer);
    }
}

impl Actor<Msg> for Client {
    fn on_op(&mut self, op: OpId, _: Add, ctx: &mut Context<Msg>) {
        if self.current.is_some() {
            return ctx.reply(op, Answer::NotAdded);
        }
        self.current = Some(Current { op, stage: Stage::Acquiring, lease: None });
        ctx.arm(Timer::GiveUp, self.config.give_up);
        self.ask(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Some(current) = self.current else {
            // A grant that comes after the operation was given up.
            if let Msg::Granted(.., token) = message {
                ctx.send(LOCK, Msg::Release(token));
            }
            return;
        };
        let own = |token| current.lease.is_some_and(|lease| lease.token == token);
        match (message, current.stage) {
            // A grant for an earlier operation.
            (Msg::Granted(op, _, token), _) if op != current.op => ctx.send(LOCK, Msg::Release(token)),
            // An answer may be overtaken by that to a later request.
            (Msg::Granted(_, sent, token), _) if current.lease.is_none_or(|lease| lease.sent < sent) => {
                self.granted(sent, token, ctx);
            }
            (Msg::Value(token, number), Stage::Reading) if own(token) => {
                ctx.disarm(Timer::Retry);
                ctx.arm(Timer::Worked, self.config.work);
                self.current = Some(Current { stage: Stage::Working { number }, ..current });
            }
            (Msg::Written(token), Stage::Writing { .. }) if own(token) => self.end(Answer::Added, ctx),
            (Msg::Rejected(token), Stage::Reading | Stage::Writing { .. }) if own(token) => {
                // If an earlier copy of the write was lost or is late, the storage has seen a larger token since.
                self.end(if current.stage == Stage::Reading { Answer::NotAdded } else { Answer::Unknown }, ctx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Some(current) = self.current else { return };
        match (timer, current.stage) {
            (Timer::Retry, _) => {
                ctx.count(RETRIES, 1);
                self.ask(ctx);
            }
            (Timer::Renew, _) => {
                self.acquire(current.op, ctx);
                ctx.arm(Timer::Renew, self.config.renew_every());
            }
            (Timer::Worked, Stage::Working { number }) => {
                // The best that a client can do, and not enough: it may be paused between this check and the write.
                if self.holds(ctx.clock(), ctx.steady()).is_none() {
                    return self.end(Answer::NotAdded, ctx);
                }
                self.current = Some(Current { stage: Stage::Writing { number }, ..current });
                ctx.arm(Timer::Write, self.config.gap);
            }
            (Timer::Write, _) => self.ask(ctx),
            // A renewal replaces the lease, so the timers of earlier leases mean nothing.
            (Timer::Lapse(sent), stage) if current.lease.is_some_and(|lease| lease.sent == sent) => {
                self.end(if matches!(stage, Stage::Writing { .. }) { Answer::Unknown } else { Answer::NotAdded }, ctx);
            }
            // The write may be in flight, and take effect later.
            (Timer::GiveUp, Stage::Writing { .. }) => self.end(Answer::Unknown, ctx),
            (Timer::GiveUp, _) => self.end(Answer::NotAdded, ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let Some(Current { stage, lease, .. }) = self.current else { return vec![Line::new("stage", "idle")] };
        let lease = lease.map_or_else(
            || "none".to_owned(),
            |lease| format!("token {} until {} on its clock", lease.token, lease.until.since(LocalTime::default())),
        );
        vec![Line::new("stage", format!("{stage:?}")), Line::new("lease", lease)]
    }
}
