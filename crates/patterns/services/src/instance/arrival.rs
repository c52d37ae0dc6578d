//! How a request gets to a worker, and how it is taken back.

use super::{Instance, Job};
use crate::events::{Mishap, NodeEvent};
use crate::message::{Asked, Attempt, Cancelled, Failure, Msg, Status, Timer};
use crate::{CANCELLED, OUT_OF_SERVICE, PROXIED, READ_ONLY, REFUSED};
use faultlab_core::actor::Context;
use faultlab_core::engine::{NodeId, Span};

impl Instance {
    pub(super) fn request(&mut self, from: NodeId, attempt: Attempt, asked: Asked, left: Span, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let mut job = Job::new(from, attempt, asked, now, left);
        self.books.came(now);
        if self.plan.control_plane.is_some() {
            ctx.count(PROXIED, 1);
        }
        if !self.phase.serves() {
            ctx.count(OUT_OF_SERVICE, 1);
            return self.reject(job, Failure::Refused, ctx);
        }
        if self.options.reads.as_ref().is_some_and(|reads| !self.is_primary && !reads[asked.endpoint as usize]) {
            ctx.count(READ_ONLY, 1);
            self.calls.mishaps.push(Mishap::ReadOnly);
            return self.reject(job, Failure::Error, ctx);
        }
        if self.condition.fast && self.fails_by_fault(ctx) {
            return self.reject(job, Failure::Error, ctx);
        }
        let load = self.processor.as_ref().map_or((self.busy, self.plan.workers), |processor| processor.load());
        let Some(delay) = self.admission.admits(from, load, self.here(), ctx) else {
            return self.reject(job, Failure::Overloaded, ctx);
        };
        self.calls.deeds.push(NodeEvent::Accepted { from });
        if let Some(Some(bulkhead)) = self.bulkheads.get_mut(asked.endpoint as usize) {
            job.in_bulkhead = bulkhead.enter();
            if !job.in_bulkhead {
                ctx.count(REFUSED, 1);
                return self.dismiss(&job, Status::Refused, ctx);
            }
        }
        if self.options.keeps_deadlines && left != Span::MAX {
            if self.deadlines.first().is_none_or(|(first, ..)| job.until < *first) {
                ctx.arm(Timer::Deadline, left);
            }
            self.deadlines.insert((job.until, from, attempt));
        }
        if delay.is_zero() {
            return self.enqueue(job, ctx);
        }
        // With a bucket for each caller, a later request may leave first.
        let place = self.delayed.partition_point(|(due, _)| *due <= now + delay);
        self.delayed.insert(place, (now + delay, job));
        self.leak(ctx);
    }

    fn reject(&mut self, mut job: Job, failure: Failure, ctx: &mut Context<Msg>) {
        job.connected = failure != Failure::Refused;
        self.calls.deeds.push(NodeEvent::Rejected { from: job.from });
        self.reply(&job, Status::of(failure), ctx);
    }

    /// Gives a request to a worker, or lets it wait for one.
    #[inline]
    pub(super) fn enqueue(&mut self, job: Job, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        if self.busy < self.plan.workers {
            self.work(job, ctx);
        } else if self.queue.push(now, job.until.since(now), job).is_err() {
            ctx.count(REFUSED, 1);
            self.dismiss(&job, Status::Refused, ctx);
        }
    }

    /// Lets the requests go on whose turn in a leaky bucket has come.
    pub(super) fn leak(&mut self, ctx: &mut Context<Msg>) {
        while let Some((due, job)) = self.delayed.front().copied() {
            if due > ctx.steady() {
                return ctx.arm(Timer::Leak, due.since(ctx.steady()));
            }
            self.delayed.pop_front();
            self.enqueue(job, ctx);
        }
    }

    /// Cancels the requests whose deadline has passed. Their callers' own cancellations may be lost or late.
    pub(super) fn cancel_late(&mut self, ctx: &mut Context<Msg>) {
        while let Some((until, from, attempt)) = self.deadlines.first().copied() {
            if until > ctx.steady() {
                return ctx.arm(Timer::Deadline, until.since(ctx.steady()));
            }
            self.deadlines.pop_first();
            self.cancel(from, attempt, Cancelled::TooLate, Status::TimedOut, ctx);
        }
    }

    /// Ends a request whose result its caller no longer needs.
    pub(super) fn cancel(
        &mut self,
        from: NodeId,
        attempt: Attempt,
        why: Cancelled,
        status: Status,
        ctx: &mut Context<Msg>,
    ) {
        if self.options.ignores_cancel {
            return;
        }
        let is = |job: &Job| job.from == from && job.attempt == attempt;
        let delayed = self.delayed.iter().position(|(_, job)| is(job)).and_then(|place| self.delayed.remove(place));
        if let Some(job) = delayed.map(|(_, job)| job).or_else(|| self.queue.remove(is)) {
            ctx.count(CANCELLED, 1);
            return self.dismiss(&job, status, ctx);
        }
        let found = self.jobs.iter().find(|(_, job)| is(job)).map(|(id, _)| id);
        if let Some(id) = found {
            ctx.count(CANCELLED, 1);
            self.interrupt(id, ctx);
            if why == Cancelled::Needless {
                self.calls.abandon_as(why, |purpose| purpose.job == id, ctx);
            }
            self.answer(id, status, ctx);
        }
    }
}
