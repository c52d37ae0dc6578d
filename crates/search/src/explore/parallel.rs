//! The thread pool: numbered tasks run on several threads, and their results are handed over in the order of the numbers.
//!
//! So the number of threads changes no result. The calling thread works too, and with one job no thread is started, which WebAssembly
//! needs.

use faultlab_core::engine::ordered::OrderedMap;
use std::ops::{ControlFlow, Range};
use std::panic::{self, AssertUnwindSafe};
use std::sync::{Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;

/// How many results for each thread may wait for an earlier one. This bounds the memory of a sweep.
const AHEAD: u64 = 64;

/// Does the task of a number.
pub type Work<'a, T> = &'a (dyn Fn(u64) -> T + Sync);

/// Takes the result of a number, and decides whether to go on.
pub type Hear<'a, T> = &'a mut dyn FnMut(u64, T) -> ControlFlow<()>;

/// What a listener answers if the work is over, or not.
pub fn stop_if(is_over: bool) -> ControlFlow<()> {
    if is_over { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
}

/// How many threads can run at once. In WebAssembly that is one.
pub fn cores() -> usize {
    // Linux reads several files to answer.
    static CORES: OnceLock<usize> = OnceLock::new();
    *CORES.get_or_init(|| thread::available_parallelism().map_or(1, usize::from))
}

/// The results of `work` for the numbers below `count`.
pub fn map<T: Send>(count: usize, jobs: usize, work: impl Fn(usize) -> T + Sync) -> Vec<T> {
    let mut results = Vec::with_capacity(count);
    let _ = in_order(0..count as u64, jobs, &|number| work(number as usize), &mut |_, result| {
        results.push(result);
        ControlFlow::Continue(())
    });
    results
}

/// Does the tasks until `hear` breaks, and tells whether it did.
pub fn in_order<T: Send>(numbers: Range<u64>, jobs: usize, work: Work<T>, hear: Hear<T>) -> ControlFlow<()> {
    Pool::new(numbers, jobs, work, |_| false).run(jobs, hear)
}

/// Does the tasks for the numbers below `count` until `hear` fails.
///
/// # Errors
/// The first error of `hear`.
pub fn try_each<T: Send, E>(
    count: usize,
    jobs: usize,
    work: &(dyn Fn(usize) -> T + Sync),
    hear: &mut dyn FnMut(usize, T) -> Result<(), E>,
) -> Result<(), E> {
    let mut heard = Ok(());
    let _ = in_order(0..count as u64, jobs, &|number| work(number as usize), &mut |number, result| {
        heard = hear(number as usize, result);
        stop_if(heard.is_err())
    });
    heard
}

/// [`in_order`] for a search that ends at its first hit, so that tasks after a hit are wasted. It begins with two threads, and adds one with
/// each miss.
pub fn until_hit<T: Send>(numbers: Range<u64>, jobs: usize, work: Work<T>, is_hit: fn(&T) -> bool, hear: Hear<T>) {
    let _ = Pool::new(numbers, jobs, work, is_hit).run(2, hear);
}

struct Pool<'a, T> {
    numbers: Range<u64>,
    jobs: usize,
    work: Work<'a, T>,
    is_hit: fn(&T) -> bool,
    state: Mutex<State<T>>,
    changed: Condvar,
}

struct State<T> {
    /// The numbers that no thread has taken. It is emptied when no more are wanted.
    free: Range<u64>,
    /// The number whose result is handed over next.
    due: u64,
    /// A panic is kept like a result, so it counts only if a single thread would have come to that task too.
    done: OrderedMap<u64, thread::Result<T>>,
    /// How many threads sleep. Waking takes a system call even if there is none.
    sleepers: usize,
}

type Locked<'a, T> = MutexGuard<'a, State<T>>;

impl<'a, T: Send> Pool<'a, T> {
    fn new(numbers: Range<u64>, jobs: usize, work: Work<'a, T>, is_hit: fn(&T) -> bool) -> Self {
        let tasks = usize::try_from(numbers.end.saturating_sub(numbers.start)).unwrap_or(usize::MAX);
        let state = State { free: numbers.clone(), due: numbers.start, done: OrderedMap::new(), sleepers: 0 };
        Self { numbers, jobs: jobs.min(tasks).max(1), work, is_hit, state: Mutex::new(state), changed: Condvar::new() }
    }

    fn run(&self, first_threads: usize, hear: Hear<T>) -> ControlFlow<()> {
        if self.jobs == 1 {
            return self.numbers.clone().try_for_each(|number| hear(number, (self.work)(number)));
        }
        thread::scope(|scope| {
            // The scope waits for its threads, also if `hear` breaks or panics.
            let _close = Close(self);
            let mut threads = 1;
            for (heard, number) in self.numbers.clone().enumerate() {
                while threads < self.jobs.min(first_threads.saturating_add(heard)) {
                    scope.spawn(|| self.serve());
                    threads += 1;
                }
                let result = self.result_of(number).unwrap_or_else(|panic| panic::resume_unwind(panic));
                let is_hit = (self.is_hit)(&result);
                hear(number, result)?;
                assert!(!is_hit, "no task is begun after a hit, so the search must end there");
            }
            ControlFlow::Continue(())
        })
    }

    /// What the other threads do.
    fn serve(&self) {
        let mut state = self.lock();
        while !state.free.is_empty() {
            state = self.work_or_sleep(state);
        }
    }

    /// What the calling thread does until this result is there.
    fn result_of(&self, number: u64) -> thread::Result<T> {
        let mut state = self.lock();
        loop {
            if let Some(result) = state.done.remove(&number) {
                state.due = number + 1;
                self.wake(&state);
                return result;
            }
            state = self.work_or_sleep(state);
        }
    }

    /// Does the next task if there is one and its result has room. Otherwise sleeps until something changes.
    fn work_or_sleep<'p>(&'p self, mut state: Locked<'p, T>) -> Locked<'p, T> {
        let has_room = state.free.start - state.due < AHEAD * self.jobs as u64;
        let Some(number) = has_room.then(|| state.free.next()).flatten() else {
            state.sleepers += 1;
            state = self.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
            state.sleepers -= 1;
            return state;
        };
        drop(state);
        let result = panic::catch_unwind(AssertUnwindSafe(|| (self.work)(number)));
        let mut state = self.lock();
        if result.as_ref().is_ok_and(self.is_hit) {
            state.free.end = state.free.start;
        }
        state.done.insert(number, result);
        self.wake(&state);
        state
    }
}

impl<T> Pool<'_, T> {
    /// No thread panics while it holds the lock.
    fn lock(&self) -> Locked<'_, T> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wake(&self, state: &State<T>) {
        if state.sleepers > 0 {
            self.changed.notify_all();
        }
    }
}

/// When this is dropped, the threads of the pool end after their present task.
struct Close<'p, 'a, T>(&'p Pool<'a, T>);

impl<T> Drop for Close<'_, '_, T> {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.free.end = state.free.start;
        self.0.wake(&state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_come_in_order_and_a_search_ends_at_its_first_hit() {
        for jobs in [0, 1, 2, 7] {
            assert!(map(1_000, jobs, |number| number).into_iter().eq(0..1_000));
            let mut heard = Vec::new();
            // Tasks after the hit may run, but their panics must not count.
            let work = |number| if number <= 40 { number } else { panic::resume_unwind(Box::new(())) };
            until_hit(3..u64::MAX, jobs, &work, |number| *number == 40, &mut |number, _| {
                heard.push(number);
                stop_if(number == 40)
            });
            assert!(heard.into_iter().eq(3..=40));
        }
    }

    #[test]
    #[should_panic = "the listener"]
    fn a_panic_of_the_listener_ends_the_threads() {
        let _ = in_order(0..u64::MAX, 3, &|number| number, &mut |_, _| panic!("the listener"));
    }
}
