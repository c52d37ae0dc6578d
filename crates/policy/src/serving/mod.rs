//! What a server decides: which request to take next, and which ones to refuse.
//!
//! A server that takes all requests does well until there are too many. From then on it is late with every answer, its callers give up
//! and ask again, and it works for no result. What helps, in the order in which a request meets it:
//!
//! 1. a **limit** on how many each client may send ([`limiter`]: [`TokenBucket`] and others);
//! 2. a **shedder** that notices when there is too much to do ([`shedder`]: [`Codel`], [`Vegas`] and others), or a fixed bound on what runs at
//!    once ([`Bulkhead`]);
//! 3. a short **queue** that drops what has become pointless ([`Queue`]);
//! 4. a **cache** that protects what lies behind ([`Cache`]).
//!
//! [`Usage`], [`Window`] and [`Probe`] measure what these and others decide by: how busy workers are, what happened in the last seconds,
//! and whether a server is up.

mod bulkhead;
pub mod cache;
pub mod limiter;
mod probe;
pub mod queue;
pub mod shedder;
mod usage;
mod window;

pub use bulkhead::Bulkhead;
pub use cache::{Cache, Found};
pub use limiter::{CoarseBucket, FixedWindow, Gcra, LeakyBucket, SlidingCounter, SlidingLog, TokenBucket};
pub use probe::Probe;
pub use queue::{Next, Order, Queue};
pub use shedder::{AdaptiveShedder, Aimd, Codel, Gradient2, Vegas};
pub use usage::Usage;
pub use window::Window;

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};
    use faultlab_core::engine::{LocalTime, Rate, Share, Span};

    /// Clocks jump to both ends of time and back, and no policy panics.
    #[test]
    fn no_clock_breaks_a_policy() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let (span, rate) = (Span::from_nanos(700), Rate::per_second(3));
        let mut queue = Queue::new(3).dropping_late(span);
        let mut usage = Usage::default();
        let (mut bucket, mut gcra, mut leaky) =
            (TokenBucket::new(rate, 9), Gcra::new(rate, 9), LeakyBucket::new(rate, 9));
        let (mut fixed, mut coarse) = (FixedWindow::new(3, span), CoarseBucket::new(3, 9));
        let (mut log, mut counter) = (SlidingLog::new(3, span), SlidingCounter::new(3, span));
        let (mut codel, mut shedder) = (Codel::default(), AdaptiveShedder::default());
        let mut window: Window<u32> = Window::new(span, 700);
        let mut cache: Cache<u64, (), ()> = Cache::new(9, span).with_stale(Span::MAX);
        for _ in 0..5_000 {
            let shift = rng.below(64);
            let now = LocalTime::from_nanos([0, u64::MAX, rng.bits() >> shift][rng.below(3) as usize]);
            let (left, key) = (Span::from_nanos(rng.bits() >> shift), rng.below(20));
            let _ = queue.push(now, left, ());
            queue.pop(now);
            usage.set(now, shift as usize);
            assert!(usage.take(now, 64) < Share::ALWAYS);
            let _ = (bucket.take(now), gcra.take(now), leaky.take(now), fixed.take(now), coarse.take(now));
            let _ = (log.take(now), counter.take(now), bucket.wait(now, 3), codel.drops(now, left, 1));
            if shedder.admits(now, Share::ALWAYS) {
                shedder.ended(now, left, true);
            }
            *window.bucket(now) += 1;
            assert!(window.iter(now).sum::<u32>() > 0);
            if matches!(cache.get(now, &key, ()), Found::Fetch | Found::Refresh(_)) {
                cache.fetched(now, key, (shift > 9).then_some(()), &mut rng);
            }
        }
    }
}
