//! Runs many seeds on many threads, and reports their outcomes in order.
//!
//! Each run is single-threaded, and a thread that is free takes the next seed. Outcomes are handed over in the order of
//! their seeds, through a buffer of fixed size. So the number of threads does not change the results: sums, first
//! failures and files are equal to the byte.

use super::mix::Mix;
use super::outcome::Outcome;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_scenario::{AnyScenario, Orders};
use std::ops::{ControlFlow, Range};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

/// How many seeds for each thread may be done before the oldest that is not.
const AHEAD: u64 = 64;

/// How often finished runs and a request to stop are looked for, unless many runs have ended.
const GLANCE: Duration = Duration::from_millis(50);

/// What is swept.
#[derive(Clone, Copy)]
pub struct Sweep<'a> {
    /// The scenario whose plans are drawn.
    pub scenario: &'a dyn AnyScenario,
    /// Of which class each seed is.
    pub mix: Mix,
    /// In which order messages come.
    pub orders: Orders,
    /// How many threads work.
    pub jobs: usize,
}

impl Sweep<'_> {
    /// Runs these seeds. `hear` gets each outcome, in the order of the seeds, and decides whether to go on; `stop` is called now and
    /// then and returns whether to stop. Returns whether all seeds were run.
    pub fn run(
        &self,
        seeds: Range<u64>,
        stop: &dyn Fn() -> bool,
        hear: &mut dyn FnMut(Outcome) -> ControlFlow<()>,
    ) -> bool {
        let jobs = self.jobs.max(1);
        let desk = Desk::new(seeds, AHEAD * jobs as u64);
        thread::scope(|scope| {
            for _ in 0..jobs {
                scope.spawn(|| self.work(&desk));
            }
            let result = collect(&desk, stop, hear);
            desk.close();
            result
        })
    }

    fn work(&self, desk: &Desk) {
        while let Some(seed) = desk.take() {
            desk.put(seed, Outcome::guarded(self.scenario, self.mix.class(seed), self.orders, seed));
        }
    }
}

fn collect(desk: &Desk, stop: &dyn Fn() -> bool, hear: &mut dyn FnMut(Outcome) -> ControlFlow<()>) -> bool {
    while let Some(outcome) = desk.next(stop) {
        if hear(outcome).is_break() {
            return false;
        }
    }
    desk.lock().all_handed_over()
}

/// Where seeds are given out and outcomes are laid down.
struct Desk {
    state: Mutex<State>,
    /// Something was laid down or taken away.
    moved: Condvar,
    ahead: u64,
}

struct State {
    /// Seeds that no thread has taken.
    free: Range<u64>,
    /// The seed whose outcome is handed over next.
    next: u64,
    done: OrderedMap<u64, Outcome>,
    closed: bool,
}

impl State {
    fn all_handed_over(&self) -> bool {
        self.next >= self.free.end
    }
}

impl Desk {
    fn new(seeds: Range<u64>, ahead: u64) -> Self {
        let state = State { next: seeds.start, free: seeds, done: OrderedMap::new(), closed: false };
        Self { state: Mutex::new(state), moved: Condvar::new(), ahead }
    }

    /// No thread panics while it holds the lock, so a poisoned lock can be used like any other.
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A seed to run, as soon as there is room for its outcome; none if there is nothing left to do.
    fn take(&self) -> Option<u64> {
        let full =
            |state: &mut State| !state.closed && !state.free.is_empty() && state.free.start - state.next >= self.ahead;
        let mut state = self.moved.wait_while(self.lock(), full).unwrap_or_else(PoisonError::into_inner);
        if state.closed { None } else { state.free.next() }
    }

    fn put(&self, seed: u64, done: Outcome) {
        let mut state = self.lock();
        state.done.insert(seed, done);
        // Waking a thread takes as long as a hundred events, so this happens only for the last outcomes, and when many
        // are ready.
        if state.free.is_empty() || state.done.len() as u64 == self.ahead / 4 {
            self.moved.notify_all();
        }
    }

    /// The next outcome in order; `None` after the last, or if `stop` returns true.
    fn next(&self, stop: &dyn Fn() -> bool) -> Option<Outcome> {
        let mut state = self.lock();
        loop {
            if state.all_handed_over() || stop() {
                return None;
            }
            let next = state.next;
            if let Some(done) = state.done.remove(&next) {
                state.next += 1;
                // Waking those who wait for room is worth it only once there is some.
                if state.next.is_multiple_of(self.ahead / 4) {
                    self.moved.notify_all();
                }
                return Some(done);
            }
            state = self.moved.wait_timeout(state, GLANCE).unwrap_or_else(PoisonError::into_inner).0;
        }
    }

    fn close(&self) {
        self.lock().closed = true;
        self.moved.notify_all();
    }
}
