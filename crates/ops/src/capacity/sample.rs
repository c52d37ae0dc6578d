//! How long a run must be to have a sample.
//!
//! Twenty seconds at 5 requests a second say little about a 99th percentile. If nothing in a file depends on the length of its run, each
//! rate gets the time for the same number of requests.

use super::answer::Answer;
use super::setting;
use crate::Result;
use crate::changes::{entries, get};
use crate::what_if::{SERVICES, Subject};
use faultlab_architecture::Service;
use faultlab_core::engine::Span;
use faultlab_scenario::{Bound, Limit, RunReport};

/// The requests of a run at first, and unless several seeds then agree. With the latter, the limit of an M/M/c queue is found to a few percent.
const REQUESTS: u64 = 2_500;
const MORE_REQUESTS: u64 = 40_000;

/// A request to a large system takes hundreds of events, so its runs get fewer requests.
const MAX_EVENTS: u64 = 500_000;

/// Probes and autoscalers go on while no request comes. A run is not lengthened beyond this number of their events, or beyond a day.
const MAX_IDLE_EVENTS: u64 = 300_000;
const DAY: Span = Span::from_secs(24 * 3_600);

#[derive(Clone, Copy, Debug)]
pub(super) struct Sampling {
    /// Zero if the file's runs keep their length.
    longest: Span,
    requests: u64,
    /// The requests that fit into the events of a run.
    affordable: u64,
    /// Whether the faults of its runs are a loss that happened long ago.
    pub(super) is_after_loss: bool,
}

impl Sampling {
    pub(super) fn of(file: &Subject, pattern: &str, is_after_loss: bool) -> Result<Self> {
        let mut longest = Span::ZERO;
        if pattern == SERVICES && is_steady(file) {
            let idle = file.without_faults().run(&file.at_rate(setting::rate(1)), None)?;
            longest = idle.duration.times(MAX_IDLE_EVENTS / idle.stats.events.max(1)).min(DAY);
        }
        Ok(Self { longest, requests: REQUESTS, affordable: u64::MAX, is_after_loss })
    }

    /// The same for a system whose requests take as many events as in this run. An overloaded one takes more, so half is left spare.
    pub(super) fn within_events(self, file: &Subject, run: &RunReport) -> Self {
        let events = (file.max_events() / 2).min(MAX_EVENTS);
        Self { affordable: events * run.stats.invoked.max(1) / run.stats.events.max(1), ..self }
    }

    pub(super) fn with_requests(self, requests: u64) -> Self {
        Self { requests, ..self }
    }

    /// A larger sample, if the runs of an answer can be longer, unless several seeds agree on it to 2 %.
    pub(super) fn refined(self, file: &Subject, answer: &Answer) -> Option<Self> {
        let (least, most) = answer.interval()?;
        let refined = self.with_requests(MORE_REQUESTS);
        let is_agreed = answer.limits().len() > 1 && most - least <= least / 50;
        (!is_agreed && refined.duration(file, most) > self.duration(file, most)).then_some(refined)
    }

    /// The time for its requests at a rate, if the file's is shorter and may change. A longer run would dilute faults.
    pub(super) fn duration(self, file: &Subject, millihertz: u64) -> Option<Span> {
        let is_free = self.is_after_loss || !file.has_faults();
        let needed =
            Span::from_secs((self.requests.min(self.affordable) * 1_000).div_ceil(millihertz.max(1))).min(self.longest);
        Some(file.measure_from + needed).filter(|duration| is_free && *duration > file.duration)
    }
}

/// Whether a longer run shows only more of the same. It would dilute a release or a batch job, raise a count in the objective, and let
/// messages gather for an autoscaler that goes by their number.
fn is_steady(file: &Subject) -> bool {
    let is_count = |bound: &toml::Value| matches!(bound.clone().try_into(), Ok(Bound { limit: Limit::Count(1..), .. }));
    let mut bounds = entries(get(&file.written, &["expect"])).filter(|(name, _)| !name.starts_with("backlog"));
    let is_timed = |service: &Service| {
        let is_job = service.load.is_some_and(|load| load.0.lasts.is_some());
        let gathers = service.scale.is_some_and(|scale| scale.0.backlog.is_some());
        service.release.is_some() || service.breaks.is_some() || is_job || gathers
    };
    file.curve().is_empty()
        && !file.written.contains_key("operation")
        && !bounds.any(|(_, bound)| is_count(bound))
        && !file.services().any(|(_, settings)| is_timed(settings))
}
