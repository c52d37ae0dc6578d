//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

use crate::calling::{Breaker, GoZeroBreaker, Outliers, RetryThrottle, Throttle};
use crate::serving::Probe;
use faultlab_core::engine::{LocalTime, Span};

#[doc(hidden)]
impl Breaker {
    pub fn heard(&mut self, now: LocalTime, ok: bool) {
        self.record(now, ok);
    }

    pub fn with_longest_rest(self, longest: Span) -> Self {
        self.with_max_open_for(longest)
    }
}

#[doc(hidden)]
impl GoZeroBreaker {
    pub fn heard(&mut self, now: LocalTime, ok: bool) {
        self.record(now, ok);
    }
}

#[doc(hidden)]
impl Outliers {
    pub fn heard(&mut self, now: LocalTime, instance: usize, ok: bool) {
        self.record(now, instance, ok);
    }
}

#[doc(hidden)]
impl RetryThrottle {
    pub fn heard(&mut self, ok: bool) {
        self.record(ok);
    }
}

#[doc(hidden)]
impl Throttle {
    pub fn heard(&mut self, now: LocalTime, accepted: bool) {
        self.record(now, accepted);
    }
}

#[doc(hidden)]
impl Probe {
    pub fn heard(&mut self, ok: bool) -> bool {
        self.record(ok)
    }
}
