//! What monitors hand to the report of a run, beside their verdicts and remarks.

use super::outcomes::Outcomes;
use super::witness::FailedHistory;
use faultlab_core::engine::{Share, Text};

/// What the monitors of a run have observed.
#[derive(Clone, Debug, Default)]
pub struct Observations {
    /// Why properties are unknown, by their names.
    pub unknown: Vec<(&'static str, Text)>,
    /// Why the run has not put properties to the test, by their names.
    pub untested: Vec<(&'static str, &'static str)>,
    /// The keys of settings that did no harm. A replay alone may convict one, because a cure that changes the timing can make a
    /// violation with another cause go away.
    pub harmless_settings: Vec<&'static str>,
    /// An upper limit for the availability, where operations can succeed while the service is down.
    pub max_uptime: Option<Share>,
    /// What became of requests and messages, in a run of services that came to its end.
    pub outcomes: Outcomes,
    /// A history of real programs that does not fit its model.
    pub failed_history: Option<FailedHistory>,
}

impl Observations {
    /// The service failed for `failed` of `all`, which may be lengths of time or counts.
    pub fn limit_uptime(&mut self, failed: u128, all: u128) {
        let down = (failed.min(all) * 1_000_000).div_ceil(all.max(1)) as u32;
        self.max_uptime = Some(Share::from_ppm(1_000_000 - down));
    }
}
