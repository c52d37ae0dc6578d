//! What is known of a pattern whatever its settings.

use super::headline::Headline;
use super::{Counter, Pattern};
use crate::file::usual::Usual;
use crate::tables::measure::{MEASURES, Measure, Unit};
use faultlab_check::migrate;
use faultlab_core::actor::Protocol as _;
use faultlab_core::sim::Stats;

/// What is known of a pattern whatever its settings.
pub(crate) struct About {
    pub(crate) name: &'static str,
    pub(crate) notation: &'static str,
    pub(crate) writes_node_ids: bool,
    pub(crate) roles: &'static [&'static str],
    /// The roles that drawn faults aim at.
    pub(crate) aims: &'static [&'static str],
    pub(crate) clients_fail: bool,
    pub(crate) clocks_step: bool,
    /// The roles whose servers drawn plans may leave down.
    pub(crate) stay_down: &'static [&'static str],
    pub(crate) timeouts: &'static [&'static str],
    pub(crate) deployment: &'static [&'static str],
    pub(crate) counters: &'static [Counter],
    pub(crate) former_properties: migrate::Table,
    own_measures: &'static [Measure],
    pub(crate) headlines: &'static [Headline],
    pub(crate) gauges: Vec<&'static str>,
    /// The kinds of its messages; empty if they are not listed.
    pub(crate) kinds: Vec<&'static str>,
    /// Whether its messages can be corrupted without being detected.
    pub(crate) corruptible: bool,
    /// Whether its messages belong to phases.
    pub(crate) has_phases: bool,
    /// Whether its nodes can be told to fail requests.
    pub(crate) fails_requests: bool,
    /// Whether its nodes run real programs.
    pub(crate) runs_programs: bool,
    /// Whether its nodes work even if `[nodes] work` is zero.
    pub(crate) works: bool,
    /// What holds if a file says nothing else.
    pub(crate) usual: Usual,
}

/// A number of a run that `[expect]` can bound.
#[derive(Clone, Copy)]
pub(crate) enum Quantity {
    Measure(&'static Measure),
    Counter(&'static Counter),
    Headline(&'static Headline),
}

impl Quantity {
    pub(crate) fn name(self) -> String {
        match self {
            Self::Measure(measure) => measure.name.into(),
            Self::Counter(counter) => counter.name.into(),
            Self::Headline(headline) => headline.name(),
        }
    }

    pub(crate) fn about(self) -> &'static str {
        match self {
            Self::Measure(measure) => measure.about,
            Self::Counter(counter) => counter.about,
            Self::Headline(headline) => headline.label(),
        }
    }

    pub(crate) fn unit(self) -> Unit {
        match self {
            Self::Measure(measure) => measure.unit,
            Self::Counter(_) => Unit::Count,
            Self::Headline(headline) => headline.unit(),
        }
    }

    /// `None` if there was nothing to measure.
    pub(crate) fn read(self, stats: &Stats) -> Option<u64> {
        match self {
            Self::Measure(measure) => (measure.read)(stats),
            Self::Counter(counter) => Some(stats.note(counter.name)),
            Self::Headline(headline) => Some(headline.read(stats)?.value.number()),
        }
    }
}

impl About {
    /// All that `[expect]` can bound. Of two with one name, the first counts.
    pub(crate) fn quantities(&self) -> impl Iterator<Item = Quantity> + use<> {
        let measures = MEASURES.iter().chain(self.own_measures).map(Quantity::Measure);
        let headlines = self.headlines.iter().filter(|it| it.counter_name().is_none_or(|name| name != it.name()));
        measures.chain(self.counters.iter().map(Quantity::Counter)).chain(headlines.map(Quantity::Headline))
    }

    pub(crate) fn quantity(&self, name: &str) -> Option<Quantity> {
        self.quantities().find(|quantity| quantity.name() == name)
    }

    pub(crate) fn of<P: Pattern>() -> Self {
        Self {
            name: P::NAME,
            notation: P::NOTATION,
            writes_node_ids: P::WRITES_NODE_IDS,
            roles: P::ROLES,
            aims: P::AIMS,
            clients_fail: P::CLIENTS_FAIL,
            clocks_step: P::CLOCKS_STEP,
            stay_down: P::STAY_DOWN,
            timeouts: P::TIMEOUTS,
            deployment: P::DEPLOYMENT,
            counters: P::counters(),
            former_properties: P::FORMER_PROPERTIES,
            own_measures: P::measures(),
            headlines: P::HEADLINES,
            gauges: P::gauges().iter().map(|gauge| gauge.name).collect(),
            kinds: P::Protocol::kinds(),
            corruptible: P::Protocol::CORRUPTIBLE,
            has_phases: P::Protocol::HAS_PHASES,
            fails_requests: P::Protocol::FAILS_REQUESTS,
            runs_programs: P::Protocol::RUNS_PROGRAMS,
            works: P::WORKS,
            usual: Usual { latency: P::latency(), max_in_flight: P::MAX_IN_FLIGHT, inbox: P::INBOX, trace: P::TRACE },
        }
    }
}
