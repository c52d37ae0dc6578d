//! What calls do when their time has come: attempts time out, and hedges and retries begin.

use super::Calls;
use crate::events::NodeEvent;
use crate::message::{Failure, Msg, Timer};
use crate::{HEDGES, RETRIES};
use faultlab_core::actor::Context;

impl<T: Copy> Calls<T> {
    /// One of the timers for calls has fired.
    pub fn fire(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Late(route) => self.late(route, ctx),
            Timer::Hedge(route) => self.hedge(route, ctx),
            Timer::Pool(route) => self.stop_waiting(route, ctx),
            Timer::Again(route) => self.again(route, ctx),
            Timer::Reconnect => self.reconnect(ctx),
            _ => {}
        }
    }

    /// Ends the attempts on a route whose time is over.
    fn late(&mut self, route: u32, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let at = route as usize;
        while let Some(attempt) = self.routes[at].timeouts.late(now, |attempt| self.attempts.get(attempt).is_some()) {
            self.end(attempt, Some(Failure::Timeout), ctx);
        }
        if let Some(after) = self.routes[at].timeouts.again(now) {
            ctx.arm(Timer::Late(route), after);
        }
    }

    /// Asks a second instance where the first takes long.
    fn hedge(&mut self, route: u32, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let at = route as usize;
        while let Some(call) =
            self.routes[at].hedges.late(now, |call| self.calls.get(call).is_some_and(|call| call.open > 0))
        {
            // A hedge adds load as a retry does, so it draws on the same budget.
            if self.routes[at].budget.as_mut().is_none_or(|budget| budget.withdraw(now)) {
                self.deeds.push(NodeEvent::Repeats { route, call, hedge: true });
                self.attempt(call, Some(HEDGES), ctx);
            }
        }
        if let Some(after) = self.routes[at].hedges.again(now) {
            ctx.arm(Timer::Hedge(route), after);
        }
    }

    /// Makes the attempts that have waited long enough: retries, and first ones that a leaky bucket has delayed.
    fn again(&mut self, route: u32, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let at = route as usize;
        while let Some(call) = self.routes[at].retries.late(now, |call| self.calls.get(call).is_some()) {
            self.routes[at].refresh(now);
            let is_retry = self.calls.get(call).is_some_and(|call| call.made > 0);
            self.attempt(call, is_retry.then_some(RETRIES), ctx);
        }
        if let Some(after) = self.routes[at].retries.again(now) {
            ctx.arm(Timer::Again(route), after);
        }
    }
}
