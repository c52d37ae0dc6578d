//! The login service, and the web servers that ask it.

use super::*;
use std::collections::VecDeque;

/// What it takes to log a visitor in.
const WORK: Span = Span::from_millis(50);

/// How long a web server waits for an answer.
const PATIENCE: Span = Span::from_secs(1);

/// How often it asks for one visitor, if it may.
const ATTEMPTS: u32 = 4;

/// The time over which it counts its requests.
const WINDOW: Span = Span::from_secs(10);

/// Whether an account is one that can never be logged in, if one in so many is.
pub(super) fn is_broken(visitor: u64, broken: u64) -> bool {
    (visitor / 10).is_multiple_of(broken)
}

/// Logs visitors in, one after the other. What arrives in the meantime waits in its inbox; scenarios say how much fits in.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Login {
    /// One account in so many fails.
    pub(super) broken: u64,
}

impl Actor<Msg> for Login {
    fn on_message(&mut self, web: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::LogIn(visitor, attempt) = message {
            ctx.work(WORK);
            ctx.send(web, Msg::Result(visitor, attempt, !is_broken(visitor, self.broken)));
        }
    }

    fn role(&self) -> &'static str {
        "login"
    }

    fn show(&self, (): &()) -> Vec<Line> {
        let broken = if self.broken == 0 { "none".to_owned() } else { format!("one in {}", self.broken) };
        vec![Line::new("accounts that fail", broken)]
    }
}

/// Asks the login service for each visitor.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Web {
    version: Version,
    /// How often a visitor comes, on average.
    every: Span,
    visitors: u64,
    breaker: Breaker,
    /// The visitors who wait, each with the number of the attempt.
    open: OrderedMap<u64, u32>,
    /// The requests of the last ten seconds, and whether each was sent again.
    sent: VecDeque<(LocalTime, bool)>,
    /// How many visitors are gone, who was the last, and whether that one got in.
    pub(super) gone: (u64, u64, bool),
    /// How many answers came too late, and for which visitor the last one.
    pub(super) late: (u64, u64),
}

impl Web {
    pub(super) fn new(version: Version, every: Span) -> Self {
        let (breaker, open, sent) = (Breaker::Closed { failures: 0 }, OrderedMap::new(), VecDeque::new());
        Self { version, every, visitors: 0, breaker, open, sent, gone: (0, 0, true), late: (0, 0) }
    }

    fn ask(&mut self, visitor: u64, attempt: u32, ctx: &mut Context<Msg>) {
        let now = crate::bridge::rounded(ctx.clock());
        if !PART.get(self.version).may_pass(&mut self.breaker, now) {
            return self.leave(visitor, false, ctx);
        }
        if attempt > 1 {
            ctx.count(SENT_AGAIN, 1);
        }
        self.sent.push_back((now, attempt > 1));
        self.open.insert(visitor, attempt);
        ctx.send(LOGIN, Msg::LogIn(visitor, attempt));
        ctx.arm(Alarm::Late(visitor), PATIENCE);
    }

    /// A request has ended. If it has failed, sends it again or gives up.
    fn ended(&mut self, visitor: u64, ok: bool, ctx: &mut Context<Msg>) {
        let Some(attempt) = self.open.remove(&visitor) else { return };
        let (part, now) = (PART.get(self.version), crate::bridge::rounded(ctx.clock()));
        part.on_result(&mut self.breaker, now, ok);
        if ok {
            return self.leave(visitor, true, ctx);
        }
        while self.sent.front().is_some_and(|(at, _)| now.since(*at) > WINDOW) {
            self.sent.pop_front();
        }
        let retries = self.sent.iter().filter(|(_, again)| *again).count() as u64;
        if attempt < ATTEMPTS && part.may_retry(self.sent.len() as u64 - retries, retries) {
            self.ask(visitor, attempt + 1, ctx);
        } else {
            self.leave(visitor, false, ctx);
        }
    }

    fn leave(&mut self, visitor: u64, ok: bool, ctx: &mut Context<Msg>) {
        self.gone = (self.gone.0 + 1, visitor, ok);
        ctx.count(if ok { LOGGED_IN } else { TURNED_AWAY }, 1);
    }
}

impl Actor<Msg> for Web {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Visitor, Span::ZERO..=self.every.times(2));
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Result(visitor, attempt, ok) = message else { return };
        // The web server has stopped listening for answers to earlier attempts.
        if self.open.get(&visitor) == Some(&attempt) {
            ctx.disarm(Alarm::Late(visitor));
            self.ended(visitor, ok, ctx);
        } else {
            self.late = (self.late.0 + 1, visitor);
            ctx.count(TOO_LATE, 1);
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        match alarm {
            Alarm::Visitor => {
                self.visitors += 1;
                // The last digit is that of the web server.
                self.ask(self.visitors * 10 + u64::from(ctx.id().0), 1, ctx);
                ctx.arm(Alarm::Visitor, Span::ZERO..=self.every.times(2));
            }
            Alarm::Late(visitor) => {
                ctx.count(IN_VAIN, 1);
                self.ended(visitor, false, ctx);
            }
        }
    }

    /// What its breaker does, so that a story shows when it changes.
    fn role(&self) -> &'static str {
        match self.breaker {
            Breaker::Closed { .. } => "closed",
            Breaker::Open { .. } => "open",
            Breaker::HalfOpen => "half-open",
        }
    }

    fn show(&self, (): &()) -> Vec<Line> {
        vec![
            Line::new("breaker", format!("{:?}", self.breaker)),
            Line::new("waiting visitors", self.open.len().to_string()),
        ]
    }
}
