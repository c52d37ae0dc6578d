//! Instances that serve one request each and stay for a while after it, as functions in a cloud do.
//!
//! A request takes the instance that was used last. Without one it waits until a new instance has started: a cold start.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::scaling::KeepAlive;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let mut instances = KeepAlive::new(Span::from_secs(600));
//! assert!(!instances.begin(at(0)), "the first request needs a new instance");
//! instances.ended(at(1));
//! assert!(instances.begin(at(600)));
//! instances.ended(at(600));
//! assert!(!instances.begin(at(1_200)), "it was stopped after ten minutes");
//! ```

use faultlab_core::engine::{LocalTime, Span};

/// The instances that are free and not stopped.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct KeepAlive {
    keep: Span,
    /// Since when each is free, the latest last.
    free: Vec<LocalTime>,
}

impl KeepAlive {
    /// Instances are stopped when they were free for this time.
    pub fn new(keep: Span) -> Self {
        Self { keep, free: Vec::new() }
    }

    /// A request begins. Returns whether there is an instance for it that has started already.
    pub fn begin(&mut self, now: LocalTime) -> bool {
        self.free.retain(|since| now.since(*since) < self.keep);
        self.free.pop().is_some()
    }

    /// A request has ended, and its instance is free.
    pub fn ended(&mut self, now: LocalTime) {
        self.free.push(now);
    }

    /// How many instances are free.
    pub fn free(&self, now: LocalTime) -> usize {
        self.free.iter().filter(|since| now.since(**since) < self.keep).count()
    }
}
