//! What came to an instance and what left it, for its controller and for properties.

use super::super::message::Status;
use faultlab_core::engine::LocalTime;

/// The books of an instance since it last started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Books {
    pub came: u64,
    pub ok: u64,
    /// Requests that failed or were refused.
    pub failed: u64,
    /// How long those who have left had been here, all together, less the moments at which the others came. Sums of readings of the
    /// clock that wrap around: with the number of those who are here they give the time that all of them have spent.
    balance: u64,
    /// What the controller was told.
    told: (u64, u64),
}

impl Books {
    pub(super) fn came(&mut self, now: LocalTime) {
        self.came += 1;
        self.balance = self.balance.wrapping_sub(now.as_nanos());
    }

    pub(super) fn went(&mut self, now: LocalTime, status: Status) {
        match status {
            Status::Ok => self.ok += 1,
            _ => self.failed += 1,
        }
        self.balance = self.balance.wrapping_add(now.as_nanos());
    }

    /// How many requests succeeded and how many failed since the last call.
    pub(super) fn news(&mut self) -> (u64, u64) {
        let told = std::mem::replace(&mut self.told, (self.ok, self.failed));
        (self.ok - told.0, self.failed - told.1)
    }

    /// How long all requests have been here up to now, together, if `here` of them still are. In nanoseconds, and it wraps around.
    pub fn stayed(&self, now: LocalTime, here: u64) -> u64 {
        self.balance.wrapping_add(here.wrapping_mul(now.as_nanos()))
    }
}
