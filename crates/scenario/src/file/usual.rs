//! What holds in a file of a pattern that says nothing about its network and its limits.
//!
//! Most patterns are about servers that may be far from each other. Services in one rack need other defaults.

use super::Scenario;
use crate::tables::latency::Latency;

/// The defaults that a pattern may choose.
#[derive(Clone, Debug)]
pub(crate) struct Usual {
    pub(crate) latency: Latency,
    pub(crate) max_in_flight: u32,
    pub(crate) inbox: u32,
    pub(crate) trace: usize,
}

impl Usual {
    /// Puts the defaults in place of what the file does not say; `says` tells whether a table of it has a key.
    pub(crate) fn fill(&self, file: &mut Scenario, says: impl Fn(&str, &str) -> bool) {
        if !says("network", "latency") {
            file.network.latency = self.latency.clone();
        }
        if !says("network", "max_in_flight") {
            file.network.max_in_flight = self.max_in_flight;
        }
        if !says("limits", "inbox") {
            file.limits.inbox = self.inbox;
        }
        if !says("limits", "trace") {
            file.limits.trace = self.trace;
        }
    }
}
