//! Requests that an instance begins by itself, on a schedule. They need its workers and make its calls like any other.

use super::{Instance, Job};
use crate::OWN_REQUESTS;
use crate::message::{Asked, Attempt, Msg, Timer};
use faultlab_core::actor::Context;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{LocalTime, Span};

/// No caller waits for these requests, so one number serves for all.
pub(super) const ATTEMPT: Attempt = Attempt { number: 0, place: u32::MAX - 1 };

impl Instance {
    pub(super) fn plan_own_request(&mut self, ctx: &mut Context<Msg>) {
        let Some(load) = self.options.own_load else { return };
        let now = ctx.clock().since(LocalTime::default());
        let gap = Distribution::exponential(load.rate.interval()).draw(ctx.choose(u64::MAX));
        if let Some(at) = load.next_active(now + gap) {
            ctx.arm(Timer::OwnLoad, at - now);
        }
    }

    pub(super) fn begin_own_request(&mut self, ctx: &mut Context<Msg>) {
        self.plan_own_request(ctx);
        if !self.phase.serves() {
            return;
        }
        ctx.count(OWN_REQUESTS, 1);
        let key = ctx.choose(self.options.keys.into()) as u32;
        let asked = Asked { visit: 0, endpoint: 0, key }.forked(ctx.choose(u64::MAX));
        self.books.came(ctx.steady());
        self.enqueue(Job::new(ctx.id(), ATTEMPT, asked, ctx.steady(), Span::MAX), ctx);
    }
}
