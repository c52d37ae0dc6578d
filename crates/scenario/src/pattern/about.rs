//! What is known of a pattern whatever its settings.

use super::{Counter, Pattern};
use crate::actor::Protocol as _;
use crate::scenario::file::usual::Usual;
use crate::scenario::tables::measure::{MEASURES, Measure};

/// What is known of a pattern whatever its settings.
pub(in crate::scenario) struct About {
    pub(in crate::scenario) name: &'static str,
    pub(in crate::scenario) notation: &'static str,
    pub(in crate::scenario) roles: &'static [&'static str],
    /// The roles that drawn faults aim at.
    pub(in crate::scenario) aims: &'static [&'static str],
    pub(in crate::scenario) clients_fail: bool,
    pub(in crate::scenario) clocks_step: bool,
    /// The roles whose servers drawn plans may leave down.
    pub(in crate::scenario) stay_down: &'static [&'static str],
    pub(in crate::scenario) counters: &'static [Counter],
    own_measures: &'static [Measure],
    /// The names of its gauges.
    pub(in crate::scenario) gauges: Vec<&'static str>,
    /// The kinds of its messages; empty if they are not listed.
    pub(in crate::scenario) kinds: Vec<&'static str>,
    /// Whether its messages can be corrupted without being detected.
    pub(in crate::scenario) corruptible: bool,
    /// Whether its nodes work even if `[nodes] work` is zero.
    pub(in crate::scenario) works: bool,
    /// What holds if a file says nothing else.
    pub(in crate::scenario) usual: Usual,
}

impl About {
    /// The measures of every run, and its own.
    pub(in crate::scenario) fn measures(&self) -> impl Iterator<Item = &'static Measure> + use<> {
        MEASURES.iter().chain(self.own_measures)
    }

    pub(in crate::scenario) fn of<P: Pattern>() -> Self {
        Self {
            name: P::NAME,
            notation: P::NOTATION,
            roles: P::ROLES,
            aims: P::AIMS,
            clients_fail: P::CLIENTS_FAIL,
            clocks_step: P::CLOCKS_STEP,
            stay_down: P::STAY_DOWN,
            counters: P::counters(),
            own_measures: P::measures(),
            gauges: P::gauges().iter().map(|gauge| gauge.name).collect(),
            kinds: P::Protocol::kinds(),
            corruptible: P::Protocol::CORRUPTIBLE,
            works: P::WORKS,
            usual: Usual { latency: P::latency(), max_in_flight: P::MAX_IN_FLIGHT, inbox: P::INBOX },
        }
    }
}
