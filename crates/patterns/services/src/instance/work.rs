//! What a worker does with a request before its calls: it computes, perhaps waits, and perhaps fails.

use super::{Instance, Job};
use crate::THROTTLED;
use crate::events::{Mishap, NodeEvent};
use crate::message::{Msg, Status, Timer};
use crate::slab::SlabKey;
use faultlab_core::actor::Context;
use faultlab_core::engine::{Share, Span};

/// Whether something happens that happens to this share of the requests.
fn happens(share: Share, ctx: &mut Context<Msg>) -> bool {
    share > Share::NEVER && ctx.choose(1_000_000) < u64::from(share.as_ppm())
}

impl Instance {
    pub(super) fn work(&mut self, job: Job, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let mut time = self.plan.endpoints[job.asked.endpoint as usize].time.draw(ctx.choose(u64::MAX));
        if self.began_cold
            && let Some(warmup) = self.options.warmup
        {
            time = warmup.stretch(time, now.since(self.since));
        }
        let key = self.jobs.add(Job { has_worker: true, taken: Some(now), ..job });
        self.set_busy(self.busy + 1, ctx);
        match &mut self.processor {
            None => ctx.arm(Timer::Work(key.place), time),
            Some(processor) => {
                processor.begin(now, key.place, self.condition.takes(time));
                self.watch_processor(ctx);
            }
        }
    }

    /// Sets the timer for the next thing that the processor finishes.
    pub(super) fn watch_processor(&mut self, ctx: &mut Context<Msg>) {
        match self.processor.as_ref().and_then(|processor| processor.next(ctx.steady())) {
            Some(after) => ctx.arm(Timer::Processor, after),
            None => ctx.disarm(Timer::Processor),
        }
    }

    /// Goes on with the requests that have had all the processor time that they need.
    pub(super) fn computed(&mut self, ctx: &mut Context<Msg>) {
        while let Some(place) = self.processor.as_mut().and_then(|processor| processor.finished(ctx.steady())) {
            self.worked(place, ctx);
        }
        if let Some(throttles @ 1..) = self.processor.as_mut().map(|processor| processor.take_throttles()) {
            ctx.count(THROTTLED, throttles);
        }
        self.watch_processor(ctx);
    }

    /// Ends the work on a request before it is done.
    pub(super) fn interrupt(&mut self, id: SlabKey, ctx: &mut Context<Msg>) {
        ctx.disarm(Timer::Work(id.place));
        if let Some(processor) = &mut self.processor {
            processor.remove(ctx.steady(), id.place);
            self.watch_processor(ctx);
        }
    }

    /// The work on a request is done, or the wait after it. The calls come next.
    pub(super) fn worked(&mut self, place: u32, ctx: &mut Context<Msg>) {
        let Some(id) = self.jobs.key_at(place) else { return };
        let job = self.jobs.get_mut(id).expect("its key is valid");
        let asked = job.asked;
        let has_waited = job.done.replace(ctx.steady()).is_some();
        if let Some(Some(wait)) = self.options.waits.get(asked.endpoint as usize).filter(|_| !has_waited) {
            let wait: Span = wait.draw(ctx.choose(u64::MAX));
            ctx.arm(Timer::Work(place), wait);
            if self.options.waits_without_worker {
                self.calls.deeds.push(NodeEvent::Worked { job: id, asked });
                self.free_worker(id, ctx);
            }
            return;
        }
        let has_freed_worker = has_waited && self.options.waits_without_worker;
        if !has_freed_worker {
            self.calls.deeds.push(NodeEvent::Worked { job: id, asked });
        }
        let fails = !self.reads(asked.key, ctx)
            || self.broken
            || happens(self.errors_now(asked.endpoint, ctx.steady()), ctx)
            || !self.condition.fast && self.fails_by_fault(ctx);
        if fails {
            self.calls.mishaps.extend(has_freed_worker.then_some(Mishap::FailedAfterWait));
            self.answer(id, Status::Failed, ctx);
        } else if self.backlog.is_some() {
            self.store(id, ctx);
        } else {
            self.look_up(id, ctx);
        }
    }

    /// Whether the fault `errors` fails a request.
    #[inline]
    pub(super) fn fails_by_fault(&self, ctx: &mut Context<Msg>) -> bool {
        happens(self.condition.errors, ctx)
    }
}
