//! The orchestrator: one node knows the next step of each saga, and its log preserves this knowledge in a crash.
//!
//! A saga is in one of three phases. *Forward*: steps are called one after the other, or all at once. *Onward*: all steps are done,
//! and those that are still pending are made final. *Back*: the steps that were or may have been taken are compensated, the last
//! first. In each phase the log names the participants that have not answered. They are called again when they are due, by the same
//! code whether the orchestrator has crashed meanwhile or not.

use super::bugs::Bug;
use super::config::Config;
use super::disk::{Disk, Due, Saga, Write};
use super::message::{Msg, Timer};
use super::slip::Slip;
use super::{
    CALLS_AGAIN, CALLS_FAILED, COMPENSATIONS, SAGAS_COMPENSATED, SAGAS_DONE, SAGAS_STARTED, SAGAS_TURNED_BACK,
    STEPS_FAILED, STEPS_TRIED, STEPS_UNKNOWN,
};
use crate::barrier::Phase;
use crate::business::DealId;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId};

/// The orchestrator's memory: nothing but its settings. All it knows is in its log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Orchestrator {
    config: Config,
}

impl Orchestrator {
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone() }
    }

    /// When those who do not answer are called again for the first time.
    fn due(&self, now: LocalTime) -> Due {
        Due { at: now + self.config.retry_interval, interval: self.config.retry_interval.times(2), again: 0 }
    }

    /// The steps to call now: in a parallel saga all that are left, otherwise the first on the way, or the last on the way back.
    fn turn_of(&self, saga: &Saga) -> u128 {
        let last = saga.phase == Phase::Back && !self.config.has(Bug::CompensateInOrder);
        match saga.left {
            0 => 0,
            // Making final commutes, so it needs no order.
            left if !self.config.sequential() || saga.phase == Phase::Onward => left,
            left if last => 1 << left.ilog2(),
            left => 1 << left.trailing_zeros(),
        }
    }

    /// Calls whose turn it is.
    fn call(&self, deal: DealId, ctx: &mut Context<Msg>) {
        let Some(saga) = ctx.disk().log.open.get(deal) else { return };
        let slip = saga.slip.clone();
        self.call_these(deal, self.turn_of(saga), saga.phase, &slip, ctx);
    }

    fn call_these(&self, deal: DealId, these: u128, phase: Phase, slip: &Slip, ctx: &mut Context<Msg>) {
        for place in places(these) {
            let lines = slip.steps[place].lines.clone();
            let retriable = slip.retriable(place);
            let call = Msg::Call { deal, phase, place: place as u8, lines, retriable };
            ctx.send(slip.node(place), call);
        }
    }

    /// A saga begins, or its application asks what became of it.
    fn on_start(&mut self, client: NodeId, deal: DealId, slip: Slip, ctx: &mut Context<Msg>) {
        let log = &ctx.disk().log;
        if let Some(done) = log.done(deal) {
            return ctx.send(client, Msg::Ended { deal, done });
        }
        if log.open.contains(deal) {
            return;
        }
        let due = self.due(ctx.clock());
        if self.config.has(Bug::CallBeforeDurable) {
            self.call_these(deal, 1, Phase::Forward, &slip, ctx);
        }
        ctx.write(Write::Start { deal, client, slip, due });
        ctx.count(SAGAS_STARTED, 1);
        self.called_first(deal, ctx);
    }

    /// Calls whose turn it is for the first time, which is what counts.
    fn called_first(&self, deal: DealId, ctx: &mut Context<Msg>) {
        let Some(saga) = ctx.disk().log.open.get(deal) else { return };
        let turn = self.turn_of(saga);
        match saga.phase {
            Phase::Forward => ctx.count(STEPS_TRIED, turn.count_ones().into()),
            Phase::Back => ctx.count(COMPENSATIONS, turn.count_ones().into()),
            Phase::Onward => {}
        }
        self.call(deal, ctx);
    }

    fn on_called(&mut self, from: NodeId, deal: DealId, phase: Phase, done: bool, ctx: &mut Context<Msg>) {
        let Some(saga) = ctx.disk().log.open.get(deal).filter(|saga| saga.phase == phase) else { return };
        let Some(place) = saga.slip.place_of(from).filter(|place| saga.left & 1 << place != 0) else { return };
        let retriable = saga.slip.retriable(place) && !self.config.has(Bug::BackPastThePivot);
        match (phase, done) {
            (_, true) => self.answered(deal, place, ctx),
            (Phase::Back, false) if self.config.has(Bug::CompensationSwallowed) => self.answered(deal, place, ctx),
            // It failed for good, and before the pivot: the saga goes back.
            (Phase::Forward, false) if !retriable => {
                ctx.count(STEPS_FAILED, 1);
                self.turn_back(deal, Some(place), ctx);
            }
            // It will be called again when it is due.
            _ => ctx.count(CALLS_FAILED, 1),
        }
    }

    /// One more is done; the next is called, or the phase is over.
    fn answered(&mut self, deal: DealId, place: usize, ctx: &mut Context<Msg>) {
        let due = self.due(ctx.clock());
        ctx.write(Write::Answered { deal, place: place as u8, due });
        let Some(saga) = ctx.disk().log.open.get(deal) else { return };
        match saga.phase {
            phase if saga.left == 0 => self.phase_over(deal, phase, ctx),
            Phase::Forward | Phase::Back if self.config.sequential() => self.called_first(deal, ctx),
            // The others are being called already.
            _ => {}
        }
    }

    /// All participants have answered: what was pending is made final, or the saga ends.
    fn phase_over(&mut self, deal: DealId, phase: Phase, ctx: &mut Context<Msg>) {
        let Some(left) = ctx.disk().log.open.get(deal).map(|saga| saga.slip.all()) else { return };
        if phase == Phase::Forward && self.config.locks() {
            let due = self.due(ctx.clock());
            ctx.write(Write::Turn { deal, phase: Phase::Onward, left, due });
            self.call(deal, ctx);
        } else {
            self.end(deal, phase != Phase::Back, ctx);
        }
    }

    /// Turns back: every participant that was called is compensated, unless it is known to have changed nothing.
    fn turn_back(&mut self, deal: DealId, failed: Option<usize>, ctx: &mut Context<Msg>) {
        let Some(saga) = ctx.disk().log.open.get(deal) else { return };
        // A step without an answer may have been taken, so it is compensated too.
        let unknown = self.turn_of(saga);
        let mut left = (saga.slip.all() & !saga.left) | unknown;
        if let Some(place) = failed.filter(|_| !self.config.compensate_failed) {
            left &= !(1 << place);
        }
        if failed.is_none() && self.config.has(Bug::UnknownIsFailure) {
            left &= !unknown;
        }
        let due = self.due(ctx.clock());
        ctx.count(SAGAS_TURNED_BACK, 1);
        ctx.write(Write::Turn { deal, phase: Phase::Back, left, due });
        match left {
            0 => self.end(deal, false, ctx),
            _ => self.called_first(deal, ctx),
        }
    }

    fn end(&self, deal: DealId, done: bool, ctx: &mut Context<Msg>) {
        let Some(client) = ctx.disk().log.open.get(deal).map(|saga| saga.client) else { return };
        ctx.write(Write::End { deal, done });
        ctx.count(if done { SAGAS_DONE } else { SAGAS_COMPENSATED }, 1);
        ctx.send(client, Msg::Ended { deal, done });
    }

    /// Takes up what is due.
    fn scan(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let due = ctx.disk().log.open.iter().filter(|(_, saga)| saga.due.at <= now);
        let due: Vec<_> = due.map(|(deal, saga)| (deal, saga.clone())).collect();
        for (deal, saga) in due {
            // A crash may have kept the last answer and lost what was to follow from it.
            if saga.left == 0 {
                self.phase_over(deal, saga.phase, ctx);
                continue;
            }
            let Due { interval, again, .. } = saga.due;
            let turn = self.turn_of(&saga);
            let past = places(turn).any(|place| saga.slip.retriable(place));
            let enough = self.config.retry_limit.is_some_and(|limit| again >= limit);
            // Past the pivot there is no way back, so the limit does not apply.
            if saga.phase == Phase::Forward && enough && !past {
                ctx.count(STEPS_UNKNOWN, 1);
                self.turn_back(deal, None, ctx);
            } else {
                ctx.count(CALLS_AGAIN, 1);
                let due = Due { at: now + interval, interval: interval.times(2), again: again + 1 };
                ctx.write(Write::Later { deal, due });
                self.call(deal, ctx);
            }
        }
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }
}

/// The places of a set, in order.
fn places(mut set: u128) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let place = (set != 0).then_some(set.trailing_zeros() as usize)?;
        set &= set - 1;
        Some(place)
    })
}

impl Actor<Msg> for Orchestrator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Start { deal, slip } => self.on_start(from, deal, slip, ctx),
            Msg::Called { deal, phase, done } => self.on_called(from, deal, phase, done, ctx),
            // What is for applications and participants.
            Msg::Ended { .. } | Msg::Call { .. } | Msg::Pass { .. } | Msg::Passed { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Scan {
            self.scan(ctx);
        }
    }

    fn role(&self) -> &'static str {
        "orchestrator"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let open = disk.log.open.iter().map(|(deal, saga)| {
            let way = match saga.phase {
                Phase::Forward => "to do",
                Phase::Back => "to compensate",
                Phase::Onward => "to settle",
            };
            let left: Vec<_> = places(saga.left).map(|place| saga.slip.steps[place].party.0 + 1).collect();
            Line::new(format!("{deal:?}"), format!("{way} by {left:?}, due at {}", saga.due.at))
        });
        let ended = disk
            .log
            .ended
            .iter()
            .map(|(deal, done)| Line::new(format!("{deal:?}"), if *done { "done" } else { "compensated" }));
        let counts =
            [Line::new("open", disk.log.open.len().to_string()), Line::new("ended", disk.log.ended.len().to_string())];
        counts.into_iter().chain(open).chain(ended.rev().take(3)).collect()
    }
}
