//! From what instances tell to "this is not normal".

use super::{Groups, Told};
use crate::config::healing::{Gauge, Rule, Runbook};
use faultlab_core::engine::{LocalTime, Span};
use faultlab_policy::detecting::{Cusum, EwmaChart, Learning, Normal, Side, ThreeSigma};

/// What a group of instances did between two looks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Sum {
    done: u64,
    failed: u64,
    stayed: u64,
    waiting: u64,
    /// The time of all workers, in nanoseconds.
    time: u64,
    instances: u64,
    /// Instances that served and do not answer any more.
    silent: u64,
}

impl Sum {
    /// Adds an instance that told this, and that before, a `while_` ago.
    pub(super) fn add(&mut self, told: &Told, before: &Told, while_: Span) {
        // An instance whose machine has restarted counts from zero again.
        let restarted = told.done < before.done || told.stayed < before.stayed;
        let before = if restarted { Told::default() } else { *before };
        self.done += told.done - before.done;
        self.failed += told.failed.saturating_sub(before.failed);
        self.stayed = self.stayed.saturating_add(told.stayed - before.stayed);
        self.waiting += told.waiting;
        self.time += while_.as_nanos().saturating_mul(told.workers);
        self.instances += 1;
    }

    pub(super) fn add_silent(&mut self) {
        self.silent += 1;
    }

    /// The value of a gauge. `None` if nothing is known.
    pub fn read(&self, gauge: Gauge) -> Option<i64> {
        let ratio = |part: u64, whole: u64| {
            (whole > 0).then(|| (u128::from(part) * 1_000_000 / u128::from(whole)).min(i64::MAX as u128) as i64)
        };
        match gauge {
            Gauge::Errors if self.instances == 0 && self.silent > 0 => Some(1_000_000),
            Gauge::Errors => ratio(self.failed, self.done),
            // By Little's law the time that all requests spend there is the number of requests times their mean latency. If none has ended,
            // all of it is the latency of one.
            Gauge::Latency => (self.stayed > 0).then(|| (self.stayed / self.done.max(1) / 1_000) as i64),
            Gauge::Queue => (self.instances > 0).then(|| (self.waiting * 1_000 / self.instances) as i64),
            Gauge::Load => ratio(self.stayed, self.time),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Detector {
    ThreeSigma(ThreeSigma),
    Ewma(EwmaChart),
    Cusum(Cusum),
}

/// What a runbook remembers of a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Watch {
    /// In how many looks in a row something was wrong.
    wrong: u32,
    learning: Learning,
    detector: Option<Detector>,
}

impl Watch {
    /// Takes in a value. Whether the runbook should act.
    pub fn observe(&mut self, runbook: &Runbook, value: i64) -> bool {
        let wrong = match runbook.when.rule.holds(value) {
            Some(wrong) => wrong,
            None => self.detect(runbook, value),
        };
        self.wrong = if wrong { self.wrong + 1 } else { 0 };
        let acts = self.wrong >= runbook.looks;
        if acts {
            self.wrong = 0;
            // What is normal stays known.
            match &mut self.detector {
                Some(Detector::Ewma(chart)) => chart.reset(),
                Some(Detector::Cusum(chart)) => chart.reset(),
                Some(Detector::ThreeSigma(_)) | None => {}
            }
        }
        acts
    }

    /// Learns what is normal first, and then compares.
    fn detect(&mut self, runbook: &Runbook, value: i64) -> bool {
        let Some(detector) = &mut self.detector else {
            self.learning.observe(value);
            if self.learning.count() >= runbook.learn {
                let learned = self.learning.normal();
                let normal = Normal::new(learned.mean(), learned.deviation().max(runbook.when.gauge.noise()));
                self.detector = Some(match runbook.when.rule {
                    Rule::Ewma => Detector::Ewma(EwmaChart::new(normal).with_side(Side::Above)),
                    Rule::Cusum => Detector::Cusum(Cusum::new(normal).with_side(Side::Above)),
                    _ => Detector::ThreeSigma(ThreeSigma::new(normal).with_side(Side::Above)),
                });
            }
            return false;
        };
        match detector {
            Detector::ThreeSigma(chart) => chart.observe(value),
            Detector::Ewma(chart) => chart.observe(value),
            Detector::Cusum(chart) => chart.observe(value),
        }
    }
}

/// The sums of all groups, from what each instance told now and a look before.
pub(super) fn sums(
    now: &[Option<(LocalTime, Told)>],
    before: &[Option<(LocalTime, Told)>],
    group: impl Fn(u32) -> u32,
) -> Groups<Sum> {
    let mut sums: Groups<Sum> = Groups::default();
    for (place, (now, before)) in now.iter().zip(before).enumerate() {
        let Some((since, before)) = before.as_ref().filter(|(_, before)| before.serves) else { continue };
        match now {
            Some((at, told)) if told.serves => {
                sums.entry(group(place as u32)).or_default().add(told, before, at.since(*since));
            }
            // It has stopped or starts again, and takes no requests.
            Some(_) => {}
            None => sums.entry(group(place as u32)).or_default().add_silent(),
        }
    }
    sums
}
