//! Stopping long work from another thread.
//!
//! The loops that take long, such as a run or the search for a legal order, lie below released traits and structs that cannot carry one
//! more argument. So the token belongs to the thread for the time of a [`scope`](Cancellation::scope), and those loops ask for the
//! [`current`](Cancellation::current) one. A loop that finds it cancelled ends as if it had reached a limit.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

thread_local! {
    static CURRENT: RefCell<Cancellation> = RefCell::default();
}

/// A token that stops the operation to which it was given, and no other. Its clones share one state, so another thread can cancel it.
#[derive(Clone, Debug, Default)]
pub struct Cancellation(Arc<AtomicBool>);

impl Cancellation {
    /// Stops the operations that have this token, now and in the future.
    pub fn cancel(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    /// Whether [`cancel`](Self::cancel) was called.
    #[inline]
    pub fn is_cancelled(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// The token of the work that this thread does. Outside of a scope it is one that nobody cancels.
    pub fn current() -> Self {
        CURRENT.with_borrow(Self::clone)
    }

    /// Does some work with this token as the current one. If it is cancelled meanwhile, the result is incomplete and must be discarded.
    pub fn scope<T>(&self, work: impl FnOnce() -> T) -> T {
        let _outer = Restore(CURRENT.replace(self.clone()));
        work()
    }
}

/// Makes a token the current one again when a scope ends, also by a panic.
struct Restore(Cancellation);

impl Drop for Restore {
    fn drop(&mut self) {
        CURRENT.set(self.0.clone());
    }
}
