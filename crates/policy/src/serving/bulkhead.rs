//! A bound on what runs at once: a bulkhead keeps one flooded compartment from sinking the ship.
//!
//! If each callee of a service may only hold a few of its workers, a callee that hangs stops its own requests and no others. The bound is
//! fixed. [`Gradient2`](super::Gradient2) measures what the server can take instead.
//!
//! ```
//! use faultlab_policy::serving::Bulkhead;
//!
//! let mut payments = Bulkhead::new(2);
//! assert_eq!([(); 3].map(|()| payments.enter()), [true, true, false]);
//! payments.leave();
//! assert!(payments.enter());
//! ```

/// Lets in requests as long as fewer than a number of them run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bulkhead {
    most: usize,
    running: usize,
}

impl Bulkhead {
    /// At most `most` requests run at once.
    pub fn new(most: usize) -> Self {
        Self { most, running: 0 }
    }

    /// Whether a request may begin. If so, it runs until [`leave`](Self::leave) is called.
    #[inline]
    pub fn enter(&mut self) -> bool {
        let free = self.running < self.most;
        self.running += usize::from(free);
        free
    }

    /// A request that was let in has ended, whether it was answered or given up.
    #[inline]
    pub fn leave(&mut self) {
        self.running = self.running.saturating_sub(1);
    }

    /// How many requests run.
    pub fn running(&self) -> usize {
        self.running
    }
}
